//! Messages between a runner and its parent.

use serde::{Deserialize, Serialize};

use crate::{Plan, Program, RunResult, Schedule};

/// A request to a runner. The compiled module must be sent before the first request.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToRunner {
    /// The run to execute.
    pub schedule: Schedule,
    /// Whether to include the full trace and output in the result.
    pub include_lines: bool,
    /// A shrunk plan of this generated schedule. The full plan runs only if this one passes.
    pub plan: Option<Plan>,
    /// Whether to shrink a failure of this generated schedule, and return the shrunk run.
    pub shrink: bool,
}

/// A message from a runner.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromRunner {
    /// The result of loading the module: its embedded metadata, or why it was rejected.
    Opened(Result<Program, Refusal>),
    /// A heartbeat with the current virtual time in milliseconds. Missing heartbeats indicate a
    /// program that never yields.
    Alive(u64),
    /// The run has ended.
    Done(Box<RunResult>),
}

/// Why a file was rejected.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// The file exceeds the page's limit.
    TooLarge,
    /// The file is not a WebAssembly module.
    NoModule,
    /// The module was not built by raftkit.
    NoKit,
    /// The module was built by a different version of raftkit.
    OtherKit,
    /// The module imports this forbidden function.
    Forbidden(String),
}
