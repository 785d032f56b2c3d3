//! Runs a Go program, compiled for WASI, deterministically and in virtual time.
//!
//! The entry point is `Program`, which runs a module in a web worker or in Node. A [`System`]
//! provides its clock, seeded random numbers, arguments, environment and in-memory files. There is
//! no network. A run therefore depends only on its [`Settings`], and sleeping takes no real time.
//!
//! `Program` exists only on WebAssembly targets. The rest also compiles natively, for tests.

#![deny(clippy::float_arithmetic)]

mod clock;
mod files;
mod imports;
mod machine;
mod memory;
#[cfg(target_arch = "wasm32")]
mod program;
mod system;

pub use self::clock::Clock;
pub use self::files::FileError;
pub use self::imports::{ImportError, KIT, WASI, check_imports};
pub use self::machine::Machine;
pub use self::memory::Memory;
#[cfg(target_arch = "wasm32")]
pub use self::program::Program;
pub use self::system::{End, Settings, StringList, System};
