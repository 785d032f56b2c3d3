//! The lines of one RPC in a finished trace.

use trace::{Fields, Kind, Request, Step};

/// The index of a line in a list of trace lines.
pub(super) type Position = usize;

/// A request and the progress of its round trip.
#[derive(Debug)]
pub(super) struct Rpc<'a> {
    pub(super) request: Request<'a>,
    pub(super) kind: Kind,
    pub(super) term: Option<u64>,
    pub(super) sent: Position,
    pub(super) arrived: Option<Position>,
    pub(super) responded: Option<Position>,
    pub(super) reply: Option<(Position, Fields<'a>)>,
    pub(super) lost: Option<Position>,
    /// The position of the state line that shows the receiver's vote for the sender of this
    /// request.
    pub(super) vote: Option<Position>,
    /// Whether the receiver responded before it had persisted its state.
    pub(super) is_unsaved: bool,
}

impl<'a> Rpc<'a> {
    pub(super) fn new(request: Request<'a>, sent: Position) -> Self {
        Self {
            kind: Kind::from_method(request.call),
            term: request.fields.term(),
            request,
            sent,
            arrived: None,
            responded: None,
            reply: None,
            lost: None,
            vote: None,
            is_unsaved: false,
        }
    }

    /// Records the stage that the request reached at line `at`.
    pub(super) fn record(&mut self, step: &Step<'a>, at: Position) {
        match step {
            Step::Delivered => self.arrived = Some(at),
            Step::Responded => self.responded = Some(at),
            Step::Returned(fields) => self.reply = Some((at, fields.clone())),
            Step::Lost => self.lost = Some(at),
            Step::Unsaved => self.is_unsaved = true,
            Step::Latency(_) | Step::Delayed(_) | Step::Held(_) => {}
        }
    }

    /// Whether the receiver accepted the request, or `None` if unknown. A response is only traced
    /// on arrival, so until then a vote is inferred from the voter's state.
    pub(super) fn is_accepted(&self) -> Option<bool> {
        match &self.reply {
            Some((_, reply)) => reply.is_success(self.kind),
            None => self.vote.map(|_| true),
        }
    }

    /// Returns the positions of this RPC's lines.
    pub(super) fn line_positions(&self) -> Vec<Position> {
        let reply = self.reply.as_ref().map(|(at, _)| *at);
        let all = [Some(self.sent), self.arrived, self.vote, reply, self.lost];
        all.into_iter().flatten().collect()
    }
}
