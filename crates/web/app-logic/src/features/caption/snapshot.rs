//! Snapshots, and why they are needed.

use frames::{Frame, RegionEvent, RegionEventKind, SnapshotNeed};
use types::{id::StoreId, raft::MessageKind};

use super::{
    Caption,
    leadership::{Leadership, are_connected, find_store, is_running},
    store_message,
};
use crate::text::Message;

/// Describes a snapshot of the shown region that is on its way from the leader.
pub(super) fn describe_transfer(frame: &Frame) -> Option<Caption> {
    let leader = Leadership::new(frame).leader()?;
    let receiver = frame
        .messages
        .iter()
        .filter(|message| message.region == frame.region.id)
        .filter_map(|message| match message.kind {
            MessageKind::Snapshot | MessageKind::Chunk if message.from == leader.id => {
                find_store(frame, message.to)
            }
            MessageKind::ChunkRequest if message.to == leader.id => find_store(frame, message.from),
            _ => None,
        })
        .find(|store| is_running(store) && are_connected(frame, leader.id, store.id))?;
    let compacted = leader.truncated.index;
    let need = if receiver.members.as_ref().is_none_or(|members| members.voters.is_empty()) {
        Some(SnapshotNeed::NewReplica)
    } else {
        (receiver.commit < compacted).then_some(SnapshotNeed::Compacted(compacted))
    };
    let caption = Caption::new(describe_sending(leader.id, receiver.id))
        .details(need.map(|need| describe_need(need, receiver.id)))
        .detail(Message::new("caption-snapshot-contents"));
    Some(caption)
}

pub(super) fn describe_sending(leader: StoreId, receiver: StoreId) -> Message {
    store_message("caption-snapshot-sending", receiver).with("leader", leader.to_string())
}

/// Returns `None` unless `event` is the installation of a snapshot.
pub(super) fn describe_installed(event: &RegionEvent) -> Option<Caption> {
    let RegionEventKind::SnapshotInstalled { index, need } = event.kind else {
        return None;
    };
    let caption =
        Caption::new(store_message("caption-installed", event.store).with("index", index.get()))
            .details(need.map(|need| describe_need(need, event.store)))
            .detail(Message::new("caption-snapshot-replaced"));
    Some(caption)
}

fn describe_need(need: SnapshotNeed, receiver: StoreId) -> Message {
    match need {
        SnapshotNeed::NewReplica => Message::new("caption-snapshot-for-new"),
        SnapshotNeed::Compacted(index) => {
            store_message("caption-snapshot-for-compacted", receiver).with("index", index.get())
        }
    }
}
