//! Determines whether a healed cluster is expected to stay unavailable because it lost its quorum.

/// A reason why a cluster may stay unavailable without failing the test. It is derived from the
/// cluster state rather than the fault plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::Display)]
#[strum(serialize_all = "kebab-case")]
pub enum ExpectedUnavailable {
    /// Fewer than a quorum of voters are running and connected.
    QuorumLost,
    /// A quorum would require voters whose disks are full.
    DisksFull,
    /// A quorum would require voters whose disks are corrupt.
    DisksCorrupt,
    /// A quorum would require voters whose disks were wiped.
    DisksWiped,
}

/// The health of a store after the fault phase. It applies to every voter on that store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Condition {
    /// The store is running, has a working disk, and can reach the healed stores.
    Available,
    /// The store is down or cannot reach the healed stores.
    Unreachable,
    /// The store is running, but its disk is full.
    DiskFull,
    /// The store found a corrupt row and cannot start.
    DiskCorrupt,
    /// The store's disk was wiped, and its machine rejoined as a new store.
    DiskWiped,
}

/// Returns why these voters cannot form a quorum, or `None` if they can.
pub(crate) fn expected_unavailable(voters: &[Condition]) -> Option<ExpectedUnavailable> {
    let quorum = voters.len() / 2 + 1;
    let count = |wanted: Condition| voters.iter().filter(|found| **found == wanted).count();
    let available = count(Condition::Available);
    if available >= quorum {
        return None;
    }
    let would_reach_quorum = |lost: Condition| available + count(lost) >= quorum;
    Some(if would_reach_quorum(Condition::DiskFull) {
        ExpectedUnavailable::DisksFull
    } else if would_reach_quorum(Condition::DiskCorrupt) {
        ExpectedUnavailable::DisksCorrupt
    } else if would_reach_quorum(Condition::DiskWiped) {
        ExpectedUnavailable::DisksWiped
    } else {
        ExpectedUnavailable::QuorumLost
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn build_voter_conditions(available: usize, total: usize, others: Condition) -> Vec<Condition> {
        let mut all = vec![others; total];
        all[..available].fill(Condition::Available);
        all
    }

    #[test]
    fn unavailability_is_expected_only_below_quorum() {
        for (others, wanted) in [
            (Condition::Unreachable, ExpectedUnavailable::QuorumLost),
            (Condition::DiskFull, ExpectedUnavailable::DisksFull),
            (Condition::DiskCorrupt, ExpectedUnavailable::DisksCorrupt),
            (Condition::DiskWiped, ExpectedUnavailable::DisksWiped),
        ] {
            for size in 3..=9 {
                let quorum = size / 2 + 1;
                assert_eq!(
                    expected_unavailable(&build_voter_conditions(quorum - 1, size, others)),
                    Some(wanted)
                );
                assert_eq!(
                    expected_unavailable(&build_voter_conditions(quorum, size, others)),
                    None
                );
                assert_eq!(expected_unavailable(&build_voter_conditions(size, size, others)), None);
            }
        }
    }
}
