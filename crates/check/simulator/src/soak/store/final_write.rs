//! The write that a healed group must accept.

use std::collections::BTreeSet;

use types::{
    action::OperationId,
    raft::{LogIndex, Term},
};

/// The term and the commit index of a group's leader.
pub(super) type Lead = (Term, LogIndex);

/// The last write to a group, which must succeed before the group can converge.
///
/// A new leader commits entries of earlier terms only together with an entry of its own (paper,
/// section 5.4.2). Leaders of MIT 6.824 append no such entry by themselves. So if the leader
/// changes after the write, another write is needed.
#[derive(Debug, Default)]
pub(super) struct FinalWrite {
    /// The attempts under the present leader.
    pub(super) tried: BTreeSet<OperationId>,
    done: Option<Lead>,
    /// The term of the last known leader.
    led: Option<Term>,
}

impl FinalWrite {
    /// Takes the present leader, and whether one of the attempts was answered.
    pub(super) fn update(&mut self, lead: Option<Lead>, is_answered: bool) {
        let Some((term, commit)) = lead else {
            return;
        };
        // If the leader is new, the answer may have come from the old one.
        let is_new = self.led.replace(term).is_some_and(|before| before < term);
        if is_new && (is_answered || self.done.is_some()) {
            self.tried.clear();
            self.done = None;
        } else if is_answered && self.done.is_none() {
            self.done = Some((term, commit));
        }
    }

    /// The leader's commit index when the write was answered.
    pub(super) fn written(&self) -> Option<LogIndex> {
        self.done.map(|(_, commit)| commit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lead(term: u64, commit: u64) -> Option<Lead> {
        Some((Term::new(term), LogIndex::new(commit)))
    }

    #[test]
    fn a_write_is_done_once_it_is_answered_and_there_is_a_leader() {
        let mut write = FinalWrite::default();
        write.update(lead(8, 474), false);
        write.update(None, true);
        assert_eq!(write.written(), None);
        write.update(lead(8, 475), true);
        write.update(lead(8, 480), true);
        write.update(None, true);
        assert_eq!(write.written(), Some(LogIndex::new(475)));
    }

    #[test]
    fn an_answer_that_comes_with_a_new_leader_is_not_its_own() {
        let mut write = FinalWrite::default();
        write.update(lead(38, 25), false);
        write.tried.insert(OperationId::new(1));
        write.update(lead(39, 25), true);
        assert_eq!(write.written(), None);
        assert!(write.tried.is_empty(), "another write is asked for");
    }

    #[test]
    fn a_leader_that_came_after_the_write_is_asked_for_another() {
        let mut write = FinalWrite::default();
        write.tried.insert(OperationId::new(1));
        write.update(lead(8, 475), true);
        write.update(lead(10, 474), true);
        assert_eq!(write.written(), None);
        assert!(
            write.tried.is_empty(),
            "the answer to the former write counts again"
        );
    }
}
