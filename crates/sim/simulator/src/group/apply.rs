//! Applies committed, persisted entries in order and exactly once.

use types::{
    codec,
    event::EventId,
    io::Output,
    raft::{Entry, EntryKind},
    store::{Reply, ReplyError, Request},
    view::FactBody,
};

use super::GroupNode;

impl GroupNode {
    /// Applies at most `budget` entries. Returns whether the applied index advanced.
    pub(super) fn apply_queued_entries(
        &mut self,
        budget: &mut u64,
        cause: EventId,
        output: &mut Output,
    ) -> bool {
        let before = self.state.index();
        while *budget > 0 {
            let Some(entry) = self.queue.pop_front() else {
                break;
            };
            *budget -= 1;
            self.apply_entry(&entry, output);
        }
        let advanced = self.state.index() > before;
        if advanced {
            self.raft.applied(self.state.index());
            let body =
                FactBody::Applied { to: self.state.index(), data_hash: self.state.data_hash() };
            self.report_fact(cause, body, output);
        }
        advanced
    }

    fn apply_entry(&mut self, entry: &Entry, output: &mut Output) {
        self.state.mark_applied(entry);
        let request = match entry.kind {
            EntryKind::Normal => codec::decode::<Request>(&entry.data).ok(),
            EntryKind::NoOp => None,
            EntryKind::ConfChange => {
                self.apply_conf_change_entry(entry);
                None
            }
        };
        let executed = request.map(|request| self.state.execute(request.command));
        let Some((term, id)) = self.waiting.remove(&entry.index) else {
            return;
        };
        let result = match executed {
            Some(result) if term == entry.term => result,
            _ => Err(ReplyError::StaleCommand { term: entry.term }),
        };
        output.replies.push(Reply { id, result });
    }

    /// Applies a membership change. An invalid change is a no-op on every peer.
    fn apply_conf_change_entry(&mut self, entry: &Entry) {
        let Some(change) = raft::decode_conf_change(entry) else {
            return;
        };
        if let Ok(conf_state) = self.raft.apply_conf_change(&change) {
            self.state.conf_state = conf_state;
        }
    }
}
