//! The messages between a runner and whoever started it.

use serde::{Deserialize, Serialize};

use crate::{Program, RunResult, Schedule};

/// An order to a runner. Before the first one, it gets the compiled module.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToRunner {
    /// The run to carry out.
    pub schedule: Schedule,
    /// Whether the result has all lines of the run.
    pub wants_lines: bool,
}

/// What a runner tells.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromRunner {
    /// It has the module, and what is packed into it.
    Opened(Result<Program, Refusal>),
    /// The run goes on, and came to this virtual time in milliseconds. A runner that says nothing
    /// for long has a program that never lets go.
    Alive(u64),
    /// The run has ended.
    Done(Box<RunResult>),
}

/// Why a file is not run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// It is no WebAssembly.
    NoModule,
    /// The kit did not build it.
    NoKit,
    /// Another version of the kit built it.
    OtherKit,
    /// It asks for a function that it may not have. This is its name.
    Forbidden(String),
}
