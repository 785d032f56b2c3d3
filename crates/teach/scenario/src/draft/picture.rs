//! What a stage shows: how two stages are compared, and which conditions describe one.

use std::collections::BTreeMap;

use frames::{Frame, OperationState, ProcessStatus, RegionFrame, StoreFrame};
use teach_types::script::Difference;
use types::{id::StoreId, raft::Role};

use crate::{
    Condition,
    condition::{describe_leaders, describe_operation, is_leading, list_stores},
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

/// The condition for the stage `frame`. It always names the leaders and the logs, so that a script
/// that goes another way fails, instead of showing something else than its caption says.
/// Of the rest, it names what has changed since `previous`, or everything without that frame.
pub(super) fn condition(previous: Option<&Frame>, frame: &Frame) -> String {
    let mut operands = describe_leaders(frame);
    operands.extend(by_value("last", replicas(frame), |store| store.last.index.get()));
    operands.extend(by_value("applied", replicas(frame), |store| store.applied.get()));
    let unapplied = replicas(frame).filter(|store| store.commit != store.applied);
    operands.extend(by_value("commit", unapplied, |store| store.commit.get()));
    let known = previous.map(details).unwrap_or_default();
    for detail in details(frame) {
        // A key or a value may contain the syntax of conditions, or belong to a later request.
        let is_usable = !detail.contains([';', ':'])
            && !detail.contains(" within ")
            && !detail.contains(" or ")
            && Condition::try_from(detail.clone()).is_ok_and(|condition| condition.holds(frame));
        if is_usable && !known.contains(&detail) && !operands.contains(&detail) {
            operands.push(detail);
        }
    }
    operands.join(" and ")
}

/// The conditions that are worth stating only when they change.
fn details(frame: &Frame) -> Vec<String> {
    let mut all = by_value("truncated", replicas(frame), |store| store.truncated.index.get());
    all.push(format!("peers = {}", list_stores(replicas(frame).map(|store| store.id))));
    // A store that is down shows the data on its disk.
    let down = replicas(frame).filter(|store| store.status == ProcessStatus::Crashed);
    all.extend(by_value("flushed", down, |store| store.flushed.get()));
    let candidates = replicas(frame).filter(|store| store.role == Role::Candidate);
    all.extend(candidates.map(|store| format!("campaigns({})", store.id)));
    all.push(format!("regions = {}", frame.regions.len()));
    for found in &frame.regions {
        let id = found.region.id;
        all.push(format!("members({id}) = {}", members(found)));
        if id != frame.region.id {
            all.push(format!("leader({id}) = {}", list_stores(found.leader)));
        }
    }
    let ended = frame.operations.iter().filter(|operation| operation.state != OperationState::Open);
    all.extend(ended.filter_map(describe_operation));
    all
}

fn replicas(frame: &Frame) -> impl Iterator<Item = &StoreFrame> {
    frame.stores.iter().filter(|store| store.peer.is_some())
}

fn members(found: &RegionFrame) -> String {
    list_stores(found.region.peers.iter().map(|peer| peer.store))
}

/// One condition such as `last(S1 S2) = 3` for each value of a field.
fn by_value<'a>(
    field: &str,
    stores: impl Iterator<Item = &'a StoreFrame>,
    value: fn(&StoreFrame) -> u64,
) -> Vec<String> {
    let mut groups: BTreeMap<u64, Vec<StoreId>> = BTreeMap::new();
    for store in stores {
        groups.entry(value(store)).or_default().push(store.id);
    }
    let describe = |(value, stores)| format!("{field}({}) = {value}", list_stores(stores));
    groups.into_iter().rev().map(describe).collect()
}
