//! What a stage shows: how two stages are compared, and which conditions describe one.

use std::fmt::Display;

use frames::{Frame, MAX_FRAME_ENTRIES, OperationState, ProcessStatus, RegionFrame, StoreFrame};
use teach_types::script::Difference;
use types::{id::StoreId, raft::Role, sorted::SortedMap};

use crate::{
    Condition,
    condition::{
        describe_data, describe_leaders, describe_log, describe_operation, is_leading, list_stores,
        peers,
    },
};

/// The parts of `seen` that `frame` does not show.
#[must_use]
pub fn differences(seen: &Frame, frame: &Frame) -> Vec<Difference> {
    let leaders = |frame: &Frame| {
        let leading = frame.stores.iter().filter(|store| is_leading(store));
        let of_regions = frame.regions.iter().map(|region| region.leader);
        (
            leading.map(|store| (store.id, store.term)).collect::<Vec<_>>(),
            of_regions.collect::<Vec<_>>(),
        )
    };
    let logs = |frame: &Frame| {
        let log = |store: &StoreFrame| {
            let entries: Vec<_> = store.entries.iter().map(|entry| entry.term).collect();
            (store.id, store.last, store.commit, store.truncated, entries)
        };
        replicas(frame).map(log).collect::<Vec<_>>()
    };
    let data = |frame: &Frame| {
        let replicas = frame.regions.iter().flat_map(|region| &region.replicas);
        let summaries: Vec<_> = replicas.map(|replica| replica.data.clone()).collect();
        (frame.data.as_ref().map(|table| table.rows.clone()), summaries)
    };
    let regions = |frame: &Frame| {
        let shape = |found: &RegionFrame| {
            (found.region.id, found.region.start.clone(), members(found), found.joint.is_some())
        };
        frame.regions.iter().map(shape).collect::<Vec<_>>()
    };
    // A request that was still open may end at any time.
    let has_same_results = seen.operations.len() == frame.operations.len()
        && seen.operations.iter().zip(&frame.operations).all(|(seen, own)| {
            seen.state == OperationState::Open
                || describe_operation(seen) == describe_operation(own)
        });
    [
        (Difference::Leader, leaders(seen) == leaders(frame)),
        (Difference::Logs, logs(seen) == logs(frame)),
        (Difference::Data, data(seen) == data(frame)),
        (Difference::Regions, regions(seen) == regions(frame)),
        (Difference::Results, has_same_results),
    ]
    .into_iter()
    .filter_map(|(difference, is_same)| (!is_same).then_some(difference))
    .collect()
}

/// Which parts of a stage could turn out otherwise although its leaders and logs are the same.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Uncertain {
    Nothing,
    /// Requests overlap, so they may enter the log in another order.
    Data,
    /// The data, and also the regions, their members and their compaction.
    Regions,
}

/// The condition for the stage `frame`. It rules out all [`differences`], so that a script that
/// goes another way fails instead of showing something else than its caption says. It omits only
/// what is certain to be as in `previous`, the stage before.
pub(super) fn condition(previous: &Frame, frame: &Frame, uncertain: Uncertain) -> String {
    let mut operands = describe_leaders(frame);
    let leading = frame.stores.iter().filter(|store| is_leading(store)).count();
    let had_leader = previous.stores.iter().any(is_leading);
    let is_change = had_leader && operands != describe_leaders(previous);
    if leading > 0 && (is_change || uncertain > Uncertain::Nothing) {
        operands.push(format!("leaders = {leading}"));
    }
    operands.extend(logs(&replicas(frame).collect::<Vec<_>>()));
    let changes = |describe: fn(&Frame) -> Vec<String>| {
        let known = describe(previous);
        describe(frame).into_iter().filter(move |operand| !known.contains(operand))
    };
    operands.extend(changes(stores));
    if uncertain == Uncertain::Regions {
        operands.extend(regions(frame));
    } else {
        operands.extend(changes(regions));
    }
    if uncertain > Uncertain::Nothing && !frame.operations.is_empty() {
        for found in &frame.regions {
            let stores = found.replicas.iter().map(|replica| replica.store);
            operands.extend(describe_data(frame, found.region.id, stores));
        }
    }
    operands.extend(new_results(previous, frame));
    operands.join(" and ")
}

/// The conditions for the requests that have ended in `frame`, but not in `previous`.
pub(super) fn new_results(previous: &Frame, frame: &Frame) -> Vec<String> {
    let mut operands = Vec::new();
    let is_new = |id| {
        let mut earlier = previous.operations.iter().filter(|earlier| earlier.id == id);
        earlier.all(|earlier| earlier.state == OperationState::Open)
    };
    let ended = frame.operations.iter().filter(|operation| operation.state != OperationState::Open);
    for result in ended.filter(|operation| is_new(operation.id)).filter_map(describe_operation) {
        // A key or a value may contain the syntax of conditions, or belong to a later request.
        let is_usable = !result.contains([';', ':'])
            && !result.contains(" within ")
            && !result.contains(" or ")
            && Condition::try_from(result.clone()).is_ok_and(|condition| condition.holds(frame));
        if is_usable && !operands.contains(&result) {
            operands.push(result);
        }
    }
    operands
}

/// The conditions that determine the logs of `stores`.
pub(super) fn logs(stores: &[&StoreFrame]) -> Vec<String> {
    let all = || stores.iter().copied();
    let mut operands = by_value("log", all(), describe_log);
    let long = all().filter(|store| store.entries.len() == MAX_FRAME_ENTRIES);
    operands.extend(by_value("last", long, |store| store.last.index.get()));
    // The commit index lies between the applied and the last one.
    let unapplied = all().filter(|store| store.applied != store.last.index);
    operands.extend(by_value("commit", unapplied, |store| store.commit.get()));
    operands.extend(by_value("applied", all(), |store| store.applied.get()));
    operands
}

fn stores(frame: &Frame) -> Vec<String> {
    // A store that is down shows the data on its disk.
    let down = replicas(frame).filter(|store| store.status == ProcessStatus::Crashed);
    let mut all = by_value("flushed", down, |store| store.flushed.get());
    let candidates = replicas(frame)
        .filter(|store| store.role == Role::Candidate && store.status == ProcessStatus::Up);
    all.extend(candidates.map(|store| format!("campaigns({})", store.id)));
    all
}

fn regions(frame: &Frame) -> Vec<String> {
    let mut all = by_value("truncated", replicas(frame), |store| store.truncated.index.get());
    all.push(format!("regions = {}", frame.regions.len()));
    let is_changing = frame.admin.iter().any(|request| request.state.is_pending());
    for found in &frame.regions {
        let id = found.region.id;
        all.push(format!("members({id}) = {}", members(found)));
        all.push(format!("peers({id}) = {}", list_stores(peers(frame, Some(id)))));
        if id != frame.region.id {
            all.push(format!("leader({id}) = {}", list_stores(found.leader)));
        }
        if is_changing {
            all.push(format!("conf-ver({id}) = {}", found.region.epoch.conf_ver));
        }
    }
    all
}

pub(super) fn replicas(frame: &Frame) -> impl Iterator<Item = &StoreFrame> {
    frame.stores.iter().filter(|store| store.peer.is_some())
}

fn members(found: &RegionFrame) -> String {
    list_stores(found.region.peers.iter().map(|peer| peer.store))
}

/// One condition such as `applied(S1 S2) = 3` for each value of a field.
fn by_value<'a, T: Ord + Display>(
    field: &str,
    stores: impl Iterator<Item = &'a StoreFrame>,
    value: fn(&StoreFrame) -> T,
) -> Vec<String> {
    let mut groups: SortedMap<T, Vec<StoreId>> = SortedMap::new();
    for store in stores {
        groups.entry(value(store)).or_default().push(store.id);
    }
    let describe = |(value, stores)| format!("{field}({}) = {value}", list_stores(stores));
    groups.into_iter().rev().map(describe).collect()
}
