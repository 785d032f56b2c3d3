//! Runs a Go program, compiled for WASI, deterministically and in virtual time.
//!
//! A [`System`] provides the program's clock, seeded random numbers, arguments, environment and
//! in-memory files. There is no network. A run therefore depends only on its [`Settings`], and
//! sleeping takes no real time.
//!
//! This crate does not execute WebAssembly itself. `lab-worker` implements [`Machine`] with the
//! JavaScript `WebAssembly` API, in a web worker or in Node.

#![deny(clippy::float_arithmetic)]

mod clock;
mod files;
mod imports;
mod machine;
mod memory;
mod system;

pub use self::clock::Clock;
pub use self::files::FileError;
pub use self::imports::{ImportError, KIT, WASI, check_imports};
pub use self::machine::Machine;
pub use self::memory::Memory;
pub use self::system::{End, Settings, StringList, System};
