use std::collections::BTreeMap;

use proptest::prelude::*;

use super::*;

/// Reference implementation: the highest index that more than half of the voters have.
fn quorum_index_naive(matched: &[LogIndex]) -> LogIndex {
    matched
        .iter()
        .copied()
        .filter(|&index| {
            2 * matched.iter().filter(|&&other| other >= index).count() > matched.len()
        })
        .max()
        .unwrap_or(LogIndex::ZERO)
}

/// Reference implementation: an election is decided if the outstanding votes cannot change its
/// result.
fn vote_result_naive(voters: usize, yes: usize, no: usize) -> VoteResult {
    let missing = voters - yes - no;
    if 2 * yes > voters {
        VoteResult::Won
    } else if 2 * (yes + missing) <= voters {
        VoteResult::Lost
    } else {
        VoteResult::Open
    }
}

/// Whether these peers have a majority in both voter sets.
fn is_quorum_naive(conf_state: &ConfState, peers: &[PeerId]) -> bool {
    [&conf_state.voters, &conf_state.outgoing]
        .into_iter()
        .filter(|voters| !voters.is_empty())
        .all(|voters| 2 * voters.iter().filter(|id| peers.contains(id)).count() > voters.len())
}

/// Reference implementation: the highest index that any quorum has replicated, found by trying all
/// subsets of peers.
fn joint_quorum_index_naive(
    conf_state: &ConfState,
    matched: &BTreeMap<PeerId, LogIndex>,
) -> LogIndex {
    let peers: Vec<PeerId> = matched.keys().copied().collect();
    (0_u32..1 << peers.len())
        .map(|mask| {
            let is_selected = |nth: usize| mask & (1 << nth) != 0;
            let all = peers.iter().enumerate();
            all.filter(|&(nth, _)| is_selected(nth)).map(|(_, &peer)| peer).collect::<Vec<_>>()
        })
        .filter(|subset| is_quorum_naive(conf_state, subset))
        .filter_map(|subset| subset.iter().map(|peer| matched[peer]).min())
        .max()
        .unwrap_or(LogIndex::ZERO)
}

fn voter_set_quorum_index(voters: &[PeerId], matched: &BTreeMap<PeerId, LogIndex>) -> LogIndex {
    quorum_index(&mut voters.iter().map(|voter| matched[voter]).collect::<Vec<_>>())
}

fn peers_from_mask(mask: u8) -> Vec<PeerId> {
    (0..7).filter(|nth| mask & (1 << nth) != 0).map(|nth| PeerId::new(nth + 1)).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(5_000))]

    #[test]
    fn quorum_index_matches_naive_implementation(
        matched in prop::collection::vec(0_u64..12, 0..10),
    ) {
        let mut matched: Vec<LogIndex> = matched.into_iter().map(LogIndex::new).collect();
        let naive = quorum_index_naive(&matched);
        prop_assert_eq!(quorum_index(&mut matched), naive);
    }

    #[test]
    fn joint_quorum_index_matches_naive_implementation(
        incoming in 1_u8..128,
        outgoing in 1_u8..128,
        matched in prop::collection::vec(0_u64..6, 7),
    ) {
        let conf_state = ConfState {
            voters: peers_from_mask(incoming),
            outgoing: peers_from_mask(outgoing),
            ..ConfState::default()
        };
        let matched: BTreeMap<PeerId, LogIndex> =
            (1..=7).map(PeerId::new).zip(matched.into_iter().map(LogIndex::new)).collect();
        let both = joint_quorum_index(
            voter_set_quorum_index(&conf_state.voters, &matched),
            voter_set_quorum_index(&conf_state.outgoing, &matched),
        );
        prop_assert_eq!(both, joint_quorum_index_naive(&conf_state, &matched));
        for index in 0..7 {
            let index = LogIndex::new(index);
            let quorum = EntryQuorum::new(&conf_state, index, |peer| matched[&peer]);
            prop_assert_eq!(quorum.is_reached(), index <= both, "at {}", index);
        }
    }

    #[test]
    fn joint_vote_result_matches_naive_implementation(
        incoming in 1_u8..128,
        outgoing in 1_u8..128,
        responses in prop::collection::vec(prop::option::of(any::<bool>()), 7),
    ) {
        let votes = |voters: &[PeerId], wanted: bool| {
            let has_vote = |voter: &&PeerId| responses[voter.get() as usize - 1] == Some(wanted);
            voters.iter().filter(has_vote).count()
        };
        let tally = |voters: &[PeerId]| (voters.len(), votes(voters, true), votes(voters, false));
        let incoming = tally(&peers_from_mask(incoming));
        let outgoing = tally(&peers_from_mask(outgoing));
        let naive = |(all, yes, no)| vote_result_naive(all, yes, no);
        let expected = match (naive(incoming), naive(outgoing)) {
            (VoteResult::Won, VoteResult::Won) => VoteResult::Won,
            (VoteResult::Lost, _) | (_, VoteResult::Lost) => VoteResult::Lost,
            _ => VoteResult::Open,
        };
        let actual = |(all, yes, no)| vote_result(all, yes, no);
        prop_assert_eq!(joint_vote_result(actual(incoming), actual(outgoing)), expected);
    }
}

#[test]
fn vote_result_matches_naive_implementation() {
    for voters in 1..=9 {
        for yes in 0..=voters {
            for no in 0..=voters - yes {
                assert_eq!(
                    vote_result(voters, yes, no),
                    vote_result_naive(voters, yes, no),
                    "{yes} yes and {no} no of {voters}"
                );
            }
        }
    }
}

#[test]
fn empty_group_cannot_elect_or_commit() {
    assert_ne!(vote_result(0, 0, 0), VoteResult::Won);
    assert_eq!(quorum_index::<LogIndex>(&mut []), LogIndex::ZERO);
}

#[test]
fn entry_quorum_lists_voters_with_and_without_entry() {
    let [one, two, three] = [1, 2, 3].map(PeerId::new);
    let conf_state =
        ConfState { voters: vec![one, two, three], outgoing: vec![one], ..ConfState::default() };
    let matched = |peer| LogIndex::new(if peer == three { 9 } else { 4 });
    let quorum = EntryQuorum::new(&conf_state, LogIndex::new(5), matched);
    assert_eq!((quorum.incoming.have, quorum.incoming.lack), (vec![three], vec![one, two]));
    assert_eq!(quorum.outgoing.expect("not joint").lack, [one]);
}
