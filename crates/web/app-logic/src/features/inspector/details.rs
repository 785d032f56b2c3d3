//! The fields of the sections *Raft details* and *Process*.

use frames::StoreFrame;
use i18n::{Key, key, message};
use types::{
    id::StoreId,
    raft::{LogPosition, Role},
    store::Region,
    view::{PeerView, SnapshotState},
};

use super::{Field, FieldGroup, field::mark_changes, selected_peer, selected_store, selected_view};
use crate::{
    Page,
    cluster::{is_alive, store_state},
    features::inspector::changes::peer_before_action,
    text::{
        Arg, Message,
        format::{format_range, format_seconds, join_stores},
        variants,
    },
};

/// The state of the selected store's peer. Empty if the store has none or has not responded.
#[must_use]
pub fn raft_details(page: &Page) -> Vec<FieldGroup> {
    let (Some(store), Some(peer)) = (selected_store(page), selected_peer(page)) else {
        return Vec::new();
    };
    let mut groups = peer_groups(page, store, peer);
    if let Some((old_store, old_peer)) = peer_before_action(page, store, peer) {
        for (group, old) in groups.iter_mut().zip(peer_groups(page, &old_store, &old_peer)) {
            mark_changes(&mut group.fields, &old.fields);
        }
    }
    groups
}

fn peer_groups(page: &Page, store: &StoreFrame, peer: &PeerView) -> Vec<FieldGroup> {
    let region = message!("inspector-region", region = peer.region.id.to_string());
    vec![
        FieldGroup { heading: None, fields: raft_fields(store, peer) },
        FieldGroup { heading: Some(region), fields: region_fields(page, store, peer) },
    ]
}

fn raft_fields(store: &StoreFrame, peer: &PeerView) -> Vec<Field> {
    let mut fields = if is_alive(&store.status) { volatile_fields(peer) } else { Vec::new() };
    fields.extend([
        position_field(key!("field-last"), peer.last),
        Field::new(key!("field-persisted"), peer.persisted),
        position_field(key!("field-truncated"), peer.truncated),
        Field::new(key!("field-flushed"), peer.flushed),
        Field::new(key!("field-peer"), peer.peer.get()),
        snapshot_field(peer.snapshot),
    ]);
    fields
}

/// The fields that a crash erases.
fn volatile_fields(peer: &PeerView) -> Vec<Field> {
    let leader = peer.leader.and_then(|id| peer.region.peer(id)).map(|leader| leader.store);
    let (timer, (elapsed, timeout)) = if peer.role == Role::Leader {
        (key!("field-heartbeat"), peer.heartbeat)
    } else {
        (key!("field-election"), peer.election)
    };
    let ticks = message!("field-ticks", elapsed = elapsed.to_string(), ticks = timeout.to_string());
    vec![
        Field::new(key!("field-role"), variants::role_name(peer.role))
            .shown_as(Message::new(variants::role_key(peer.role))),
        Field::optional(key!("field-leader"), leader),
        Field::new(timer, elapsed).shown_as(ticks).wide(),
    ]
}

fn region_fields(page: &Page, store: &StoreFrame, peer: &PeerView) -> Vec<Field> {
    let region = &peer.region;
    let all_voters = page.cluster().voters_seen_by(store);
    // The polled list of peers can lag behind the frame, so skip stores that have just left.
    let learners: Vec<StoreId> = region
        .peers
        .iter()
        .map(|peer| peer.store)
        .filter(|id| !all_voters.contains(id) && page.cluster().is_member(*id))
        .collect();
    let joint = store_state::joint(store);

    let mut fields = vec![
        Field::new(key!("field-range"), format_range(region))
            .shown_as(describe_range(region))
            .wide(),
        stores_field(key!("field-voters"), joint.map_or(&all_voters, |joint| &joint.new)),
    ];
    if let Some(joint) = joint {
        fields.push(stores_field(key!("field-outgoing"), &joint.old));
    }
    if !learners.is_empty() {
        fields.push(stores_field(key!("field-learners"), &learners));
    }
    fields.push(Field::new(key!("field-conf-ver"), region.epoch.conf_ver));
    fields.push(Field::new(key!("field-version"), region.epoch.version));
    fields
}

pub(super) fn describe_range(region: &Region) -> Arg {
    if region.start.is_empty() && region.end.is_empty() {
        message!("inspector-all-keys").into()
    } else {
        format_range(region).into()
    }
}

fn stores_field(label: Key, stores: &[StoreId]) -> Field {
    Field::new(label, join_stores(stores, " ")).wide()
}

fn position_field(label: Key, position: LogPosition) -> Field {
    let text = format!("{} t{}", position.index, position.term.get());
    Field::new(label, position.index).shown_as(text)
}

fn snapshot_field(state: SnapshotState) -> Field {
    let (done, total) = match state {
        SnapshotState::Idle | SnapshotState::Generating => (0, 0),
        SnapshotState::Sending { chunks, receivers, .. } => (receivers.into(), chunks.into()),
        SnapshotState::Receiving { got, of, .. } => (got.into(), of.into()),
        SnapshotState::Applying { moved, of, .. } => (moved, of),
    };
    let text = message!(
        variants::snapshot_state_key(state),
        done = done.to_string(),
        of = total.to_string()
    );
    Field {
        is_wide: state != SnapshotState::Idle,
        ..Field::new(key!("field-snapshot"), variants::snapshot_state_name(state)).shown_as(text)
    }
}

/// The selected store's process and clock.
#[must_use]
pub fn process_details(page: &Page) -> Vec<FieldGroup> {
    let Some(store) = selected_store(page) else {
        return Vec::new();
    };
    let status = page.cluster().process_state(store.id).unwrap_or_else(|| store.status.clone());
    let tick_ms = page.cluster().settings().tick_ms;
    let mut fields = vec![
        Field::new(key!("field-process"), variants::process_state_name(&status))
            .shown_as(Message::new(variants::process_state_key(&status))),
        Field::new(key!("field-incarnation"), store.incarnation),
        Field::new(key!("field-tick"), tick_ms).shown_as(format!("{tick_ms} ms")),
    ];
    if let Some(view) = selected_view(page) {
        fields.push(
            Field::new(key!("field-now"), view.now)
                .shown_as(format!("{} s", format_seconds(view.now.get()))),
        );
    }
    vec![FieldGroup { heading: None, fields }]
}
