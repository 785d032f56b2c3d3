//! Quorum computation, implemented separately from the Raft core so that they cannot share bugs.

use types::id::PeerId;
use types::raft::ConfState;

/// Whether the peers for which `has` is true are a quorum: a majority of the voters and, in a joint
/// configuration, also of the outgoing voters. Learners do not count. Without voters there is no
/// quorum.
pub(crate) fn is_quorum(membership: &ConfState, has: impl Fn(PeerId) -> bool) -> bool {
    let majority =
        |half: &[PeerId]| 2 * half.iter().filter(|&&peer| has(peer)).count() > half.len();
    majority(&membership.voters)
        && (membership.outgoing.is_empty() || majority(&membership.outgoing))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn peer_ids(ids: &[u64]) -> Vec<PeerId> {
        ids.iter().copied().map(PeerId::new).collect()
    }

    fn forms_quorum(voters: &[u64], outgoing: &[u64], learners: &[u64], has: &[u64]) -> bool {
        let membership = ConfState {
            voters: peer_ids(voters),
            outgoing: peer_ids(outgoing),
            learners: peer_ids(learners),
            ..ConfState::default()
        };
        let has = peer_ids(has);
        is_quorum(&membership, |peer| has.contains(&peer))
    }

    #[test]
    fn quorum_requires_majority_of_both_configs() {
        assert!(forms_quorum(&[1, 2, 3], &[], &[], &[1, 3]));
        assert!(!forms_quorum(&[1, 2, 3], &[], &[], &[1]));
        assert!(!forms_quorum(&[1, 2, 3, 4], &[], &[], &[1, 2]));
        assert!(!forms_quorum(&[1, 2, 3], &[3, 4, 5], &[], &[1, 2]));
        assert!(forms_quorum(&[1, 2, 3], &[3, 4, 5], &[], &[1, 3, 4]));
    }

    #[test]
    fn learners_and_empty_config_form_no_quorum() {
        assert!(!forms_quorum(&[1, 2, 3], &[], &[4], &[1, 4]));
        assert!(!forms_quorum(&[], &[], &[], &[]));
        assert!(!forms_quorum(&[], &[], &[1], &[1]));
    }
}
