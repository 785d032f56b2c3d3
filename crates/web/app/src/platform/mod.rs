//! Wrappers around browser APIs. Any of them may fail, and the page must keep working.

pub mod clipboard;
pub mod downloads;
pub mod files;
pub mod links;
pub mod texts;
