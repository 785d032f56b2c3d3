//! M15: the data of a recovered region is the survivor's applied data, changed only by the writes
//! that the recovery reports as forced. R5 checks the hash of the applied data.
//!
//! The client history takes the values of the damaged keys from the survivor, so it cannot show
//! that one of them is wrong.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use types::codec;
use types::id::{RegionId, StoreId};
use types::recovery::RecoveredState;
use types::sorted::SortedMap;
use types::store::{Change, ColumnFamily, Command, Request, RequestId};
use types::view::pair_hash;

use super::region_failure;
use crate::observation::DataKey;
use crate::violation::{CheckResult, Invariant};

/// The number of write requests that are remembered. An older forced write is taken on trust.
const MAX_SENT_WRITES: usize = 4_096;

type Pairs = BTreeMap<DataKey, Bytes>;

#[derive(Debug, Clone, Default)]
pub(super) struct RecoveredData {
    /// The newest write requests that reached a store, oldest first.
    sent: VecDeque<SentWrite>,
    /// The first data hash that each new peer of a survivor must report.
    expected: SortedMap<(StoreId, RegionId), u64>,
}

#[derive(Debug, Clone, Copy)]
struct SentWrite {
    id: RequestId,
    command_hash: u64,
}

fn wrong_data(message: String) -> CheckResult {
    Err(region_failure(Invariant::DataPreserved, message))
}

impl RecoveredData {
    pub(super) fn on_request(&mut self, request: &Request) {
        if !request.command.is_write() {
            return;
        }
        if self.sent.len() == MAX_SENT_WRITES {
            self.sent.pop_front();
        }
        let command_hash = codec::hash_of(&request.command);
        self.sent.push_back(SentWrite { id: request.id, command_hash });
    }

    /// Undoes the forced writes to get the survivor's data, and then executes them again.
    pub(super) fn check_recovery(&mut self, store: StoreId, state: &RecoveredState) -> CheckResult {
        let source = state.plan.source.id;
        self.check_forced_writes_were_sent(state)?;
        let mut recovered = Pairs::new();
        apply_changes(&mut recovered, &state.data);
        let mut pairs = recovered.clone();
        apply_changes(&mut pairs, &state.overwritten);
        if hash_pairs(pairs.iter()) != state.applied_hash {
            return wrong_data(format!(
                "the recovery of {source} changed a key that none of its forced writes changes"
            ));
        }
        for (_, request) in &state.forced {
            execute(&mut pairs, &request.command);
        }
        let mut keys = pairs.keys().chain(recovered.keys());
        if let Some(key) = keys.find(|key| pairs.get(key) != recovered.get(key)) {
            let (found, expected) = (recovered.get(key), pairs.get(key));
            return wrong_data(format!(
                "the recovery of {source} set {:?} to {found:?}, but its log gives {expected:?}",
                key.1
            ));
        }
        for region in &state.plan.regions {
            let own = recovered.iter().filter(|((_, key), _)| region.contains(key));
            self.expected.insert((store, region.id), hash_pairs(own));
        }
        Ok(())
    }

    fn check_forced_writes_were_sent(&self, state: &RecoveredState) -> CheckResult {
        let sent: BTreeMap<RequestId, u64> =
            self.sent.iter().map(|write| (write.id, write.command_hash)).collect();
        for (at, request) in &state.forced {
            if sent.get(&request.id).is_some_and(|hash| *hash != codec::hash_of(&request.command)) {
                return wrong_data(format!(
                    "the recovery of {} executed a write at {at} that {} did not send",
                    state.plan.source.id, request.id.client
                ));
            }
        }
        Ok(())
    }

    /// Checks that a peer that a recovery has created starts with the reported data.
    pub(super) fn check_apply(
        &mut self,
        store: StoreId,
        region: RegionId,
        hash: u64,
    ) -> CheckResult {
        match self.expected.remove(&(store, region)) {
            Some(expected) if expected != hash => wrong_data(format!(
                "the recovered data of {region} hashed to {expected:x}, but its peer has {hash:x}"
            )),
            _ => Ok(()),
        }
    }

    pub(super) fn on_down(&mut self, store: StoreId) {
        self.expected.retain(|(owner, _), _| *owner != store);
    }
}

fn hash_pairs<'a>(pairs: impl Iterator<Item = (&'a DataKey, &'a Bytes)>) -> u64 {
    pairs.map(|((cf, key), value)| pair_hash(*cf, key, value)).fold(0, u64::wrapping_add)
}

fn apply_changes(pairs: &mut Pairs, changes: &[Change]) {
    for Change { cf, key, value } in changes {
        match value {
            Some(value) => pairs.insert((*cf, key.clone()), value.clone()),
            None => pairs.remove(&(*cf, key.clone())),
        };
    }
}

/// Executes a command without the store's code, which is under test.
fn execute(pairs: &mut Pairs, command: &Command) {
    match command {
        Command::Put { cf, key, value } => {
            pairs.insert((*cf, key.clone()), value.clone());
        }
        Command::Delete { cf, key } => {
            pairs.remove(&(*cf, key.clone()));
        }
        Command::Append { key, value } => {
            let current = pairs.entry((ColumnFamily::Default, key.clone())).or_default();
            *current = [&current[..], &value[..]].concat().into();
        }
        Command::CompareAndSet { key, expected, new } => {
            let key = (ColumnFamily::Default, key.clone());
            if pairs.get(&key) == expected.as_ref() {
                pairs.insert(key, new.clone());
            }
        }
        Command::Batch { changes } => apply_changes(pairs, changes),
        Command::Get { .. } | Command::Scan { .. } | Command::ReplicaRead { .. } => {}
    }
}

#[cfg(test)]
mod tests {
    use types::id::ClientId;
    use types::raft::{LogIndex, LogPosition};
    use types::recovery::RecoveryPlan;
    use types::view::FactBody;

    use super::super::Regions;
    use super::super::test_regions::{S1, event_id, fact, region, violated_invariant};
    use super::*;
    use crate::observation::Observation;
    use crate::test_cluster::{REGION, TestCluster, expect_violation, index};

    fn pair(key: &'static str, value: &'static str) -> Change {
        Change { cf: ColumnFamily::Default, key: key.into(), value: Some(value.into()) }
    }

    fn hash(changes: &[Change]) -> u64 {
        let mut pairs = Pairs::new();
        apply_changes(&mut pairs, changes);
        hash_pairs(pairs.iter())
    }

    fn append(value: &'static str) -> Request {
        let source = region(1, "", "", (1, 1));
        Request {
            id: RequestId { client: ClientId::new(1), seq: 1 },
            region: source.id,
            epoch: source.epoch,
            command: Command::Append { key: "a".into(), value: value.into() },
            session: None,
        }
    }

    /// The survivor has `a = 1` and `x = 1`, an uncommitted append to `a`, and has missed a split.
    fn correct_state() -> RecoveredState {
        let mut regions = vec![region(1, "", "m", (2, 2)), region(2, "m", "", (2, 2))];
        regions.iter_mut().for_each(|region| region.epoch.generation = 1);
        RecoveredState {
            plan: RecoveryPlan { source: region(1, "", "", (1, 1)), regions },
            applied: LogIndex::ZERO,
            applied_hash: hash(&[pair("a", "1"), pair("x", "1")]),
            overwritten: vec![pair("a", "1")],
            forced: vec![(LogPosition::default(), append("+2"))],
            sessions: Vec::new(),
            data: vec![pair("a", "1+2"), pair("x", "1")],
        }
    }

    /// Reports the recovery as changed by `bug`, and then `right` as the data of the right half.
    fn check(bug: fn(&mut RecoveredState), right: &[Change]) -> Option<Invariant> {
        let mut state = correct_state();
        bug(&mut state);
        let recovering = fact(RegionId::new(1), FactBody::Recovering(Box::new(state)));
        let applied = FactBody::Applied { to: LogIndex::ZERO, data_hash: hash(right) };
        let applied = fact(RegionId::new(2), applied);
        let request = append("+2");
        let mut regions = Regions::default();
        let mut observations = [
            Observation::Request(&request),
            Observation::Fact(&recovering),
            Observation::Fact(&applied),
        ]
        .into_iter();
        violated_invariant(observations.try_for_each(|seen| regions.observe(event_id(1), S1, seen)))
    }

    #[test]
    fn detects_data_that_a_recovery_makes_up_or_drops() {
        let right = [pair("x", "1")];
        assert_eq!(check(|_| {}, &right), None);
        let bugs: [fn(&mut RecoveredState); 6] = [
            |state| state.data[0] = pair("a", "made up"),
            |state| state.data[0] = pair("a", "1+2+2"),
            |state| state.data[0] = pair("a", "1"),
            |state| state.data.insert(1, pair("b", "made up")),
            |state| drop(state.data.remove(0)),
            |state| {
                state.forced[0].1 = append("+made up");
                state.data[0] = pair("a", "1+made up");
            },
        ];
        for (nth, bug) in bugs.into_iter().enumerate() {
            assert_eq!(check(bug, &right), Some(Invariant::DataPreserved), "bug {nth}");
        }
    }

    #[test]
    fn detects_a_new_peer_with_other_data_than_reported() {
        assert_eq!(check(|_| {}, &[pair("x", "made up")]), Some(Invariant::DataPreserved));
        assert_eq!(check(|_| {}, &[]), Some(Invariant::DataPreserved));
    }

    #[test]
    fn detects_a_survivor_whose_data_differs_from_other_peers() {
        let mut cluster = TestCluster::settled();
        let state = RecoveredState { applied: index(3), ..correct_state() };
        let recovering = fact(REGION, FactBody::Recovering(Box::new(state)));
        let result = cluster.observe(2, Observation::Fact(&recovering));
        assert_eq!(expect_violation(result), Invariant::StateMachineSafety);
    }
}
