//! The lines of one RPC in a finished trace.

use trace::{Fields, Request, Step};

/// The index of a line in a list of trace lines.
pub(crate) type Position = usize;

/// A request and the progress of its round trip.
#[derive(Debug)]
pub(crate) struct Rpc<'a> {
    pub(crate) request: Request<'a>,
    pub(crate) sent: Position,
    pub(crate) arrived: Option<Position>,
    pub(crate) responded: Option<Position>,
    pub(crate) reply: Option<(Position, Fields<'a>)>,
    pub(crate) lost: Option<Position>,
    /// Whether the receiver responded before it had persisted its state.
    pub(crate) is_unsaved: bool,
}

impl<'a> Rpc<'a> {
    pub(crate) fn new(request: Request<'a>, sent: Position) -> Self {
        Self {
            request,
            sent,
            arrived: None,
            responded: None,
            reply: None,
            lost: None,
            is_unsaved: false,
        }
    }

    /// Records the stage that the request reached at line `at`.
    pub(crate) fn record(&mut self, step: &Step<'a>, at: Position) {
        match step {
            Step::Delivered => self.arrived = Some(at),
            Step::Responded => self.responded = Some(at),
            Step::Returned(fields) => self.reply = Some((at, fields.clone())),
            Step::Lost => self.lost = Some(at),
            Step::Unsaved => self.is_unsaved = true,
        }
    }
}
