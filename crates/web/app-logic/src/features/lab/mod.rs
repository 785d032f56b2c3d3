//! The UI state of *Run your own Raft*. All other state is kept in the lab worker.

#[cfg(test)]
mod run_tests;
pub(crate) mod update;

use std::rc::Rc;

use js_sys::Object;
use lab_protocol::view::{Page, Run, RunKind, View};
use types::id::StoreId;

use crate::features::client::ClientForm;

pub use self::update::LabMsg;

/// The shell command that builds the student's program.
pub const BUILD_COMMAND: &str = "go run raftkit.go -watch";

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Lab {
    /// The latest view from the worker.
    pub view: Rc<View>,
    /// The number of the run that, according to the lab worker, is on the stage.
    staged: Option<u32>,
    /// The selected server, as last sent to the worker.
    pub(crate) selected: Option<StoreId>,
    /// The server command that the user is typing.
    pub command: String,
    /// The form of the TinyKV client.
    pub form: ClientForm,
    /// Whether to include the program's output when the user saves a run.
    pub saves_output: bool,
    /// The file that the user has chosen, until the worker has opened or rejected it.
    pub(crate) chosen_file: Option<Object>,
    /// The file of the loaded program, kept to reopen it if the worker crashes or hangs.
    pub(crate) program_file: Option<Object>,
    /// The number of reply batches received from the worker.
    pub(crate) reply_count: u32,
    /// Whether the search started over because the worker had to be replaced.
    pub has_restarted: bool,
}

impl Lab {
    /// The run that is open in the lab, if any.
    #[must_use]
    pub fn run(&self) -> Option<&Run> {
        match &self.view.page {
            Page::Run(run) => Some(run),
            Page::Start | Page::FirstBuild | Page::Tests(_) => None,
        }
    }

    #[must_use]
    pub fn page_name(&self) -> &'static str {
        match &self.view.page {
            Page::Start => "start",
            Page::FirstBuild => "first-build",
            Page::Tests(_) => "tests",
            Page::Run(run) if run.kind == RunKind::Servers => "servers",
            Page::Run(_) => "run",
        }
    }
}
