//! Wrappers for browser APIs: workers, files, storage, focus and test hooks.

pub mod animate;
pub mod browser;
pub mod embed;
pub mod explain;
pub mod focus;
pub mod helper;
pub mod hooks;
pub mod lab;
pub mod measure;
pub mod picture;
pub mod place;
pub mod reveal;
pub mod touch;
pub mod worker;
