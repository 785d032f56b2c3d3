//! Why a healed cluster may stay unavailable: the faults destroyed its quorum.

use serde::Serialize;

/// The only accepted reasons. The state of the cluster decides which one holds, not the plan of
/// faults.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, strum::Display)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum ExpectedUnavailable {
    /// Fewer than a quorum of the voters run and reach each other.
    QuorumLost,
    /// There is a quorum only with voters whose disks are full.
    DisksFull,
    /// There is a quorum only with voters whose disks were found corrupt.
    DisksCorrupt,
    /// There is a quorum only with voters whose disks were wiped.
    DisksWiped,
}

/// The condition of a store after the faults. All voters on a store share it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Condition {
    /// The store runs, its disk works, and its messages reach the healed stores.
    Available,
    /// The store is down, or its messages do not reach the healed stores.
    Unreachable,
    /// It runs, but its disk is full.
    DiskFull,
    /// It found a corrupt row and stays down.
    DiskCorrupt,
    /// Its disk was wiped; its machine is another store now.
    DiskWiped,
}

/// Whether a group of voters cannot work, and why. `None` if it can work.
pub(super) fn expected_unavailable(voters: &[Condition]) -> Option<ExpectedUnavailable> {
    let quorum = voters.len() / 2 + 1;
    let number = |wanted: Condition| voters.iter().filter(|found| **found == wanted).count();
    let available = number(Condition::Available);
    if available >= quorum {
        return None;
    }
    let would_do = |lost: Condition| available + number(lost) >= quorum;
    Some(if would_do(Condition::DiskFull) {
        ExpectedUnavailable::DisksFull
    } else if would_do(Condition::DiskCorrupt) {
        ExpectedUnavailable::DisksCorrupt
    } else if would_do(Condition::DiskWiped) {
        ExpectedUnavailable::DisksWiped
    } else {
        ExpectedUnavailable::QuorumLost
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn conditions(available: usize, of: usize, others: Condition) -> Vec<Condition> {
        let mut all = vec![others; of];
        all[..available].fill(Condition::Available);
        all
    }

    #[test]
    fn a_cluster_without_a_quorum_is_excused_by_what_it_lacks_and_a_bare_quorum_is_not() {
        for (others, wanted) in [
            (Condition::Unreachable, ExpectedUnavailable::QuorumLost),
            (Condition::DiskFull, ExpectedUnavailable::DisksFull),
            (Condition::DiskCorrupt, ExpectedUnavailable::DisksCorrupt),
            (Condition::DiskWiped, ExpectedUnavailable::DisksWiped),
        ] {
            for size in 3..=9 {
                let quorum = size / 2 + 1;
                assert_eq!(
                    expected_unavailable(&conditions(quorum - 1, size, others)),
                    Some(wanted)
                );
                assert_eq!(
                    expected_unavailable(&conditions(quorum, size, others)),
                    None
                );
                assert_eq!(expected_unavailable(&conditions(size, size, others)), None);
            }
        }
    }
}
