//! Runs a Go program in virtual time.
//!
//! The program is a WebAssembly module that was built for WASI. All that it learns of the world
//! comes from a [`System`]: a clock, random numbers from a seed, its arguments and environment. Its
//! files are in memory, and it has no network. So a run depends on its [`Settings`] alone, and an
//! hour in which everybody sleeps takes no time.
//!
//! `Program` runs a module in a browser's worker or in Node. Everything else is also compiled
//! natively, for tests.

#![deny(clippy::float_arithmetic)]

mod clock;
mod files;
mod imports;
mod memory;
#[cfg(target_arch = "wasm32")]
mod program;
mod system;

pub use self::clock::Clock;
pub use self::files::FileError;
pub use self::imports::{Import, KIT, Refused, WASI, check_imports};
pub use self::memory::Memory;
#[cfg(target_arch = "wasm32")]
pub use self::program::Program;
pub use self::system::{End, List, Settings, System};
