use frames::Significance::Notable;
use types::{
    event::EventId,
    id::{PeerId, RegionId},
    raft::{Entry, EntryKind, LogIndex, Message, Term},
    store::{PeerMessage, PeerMeta, RegionEpoch},
};

use super::*;
use types::link::LatencyShape;

fn heartbeat_message(from: u64, to: u64) -> StoreMessage {
    let peer = |id| PeerMeta { id: PeerId::new(id), store: StoreId::new(id) };
    StoreMessage {
        region: RegionId::new(1),
        epoch: RegionEpoch::default(),
        from: peer(from),
        to: peer(to),
        range: None,
        body: PeerMessage::Raft(Message {
            from: PeerId::new(from),
            to: PeerId::new(to),
            term: Term::new(1),
            body: MessageBody::Heartbeat { commit: LogIndex::ZERO, round: 0 },
        }),
    }
}

fn output_id(nth: u32) -> OutputId {
    OutputId { event: EventId { segment: 1, seq: 1 }, nth }
}

/// Sends `count` messages from S1 to S2 at the same instant.
fn send_messages(settings: &Settings, count: u32) -> Vec<Sent> {
    let (mut network, mut rng) = (Network::default(), Rng::new(&3_u64));
    let mut send = |nth| {
        let now = VirtualTime::new(1_234);
        network.send(heartbeat_message(1, 2), output_id(nth), Notable, now, settings, &mut rng)
    };
    (0..count).map(&mut send).collect()
}

fn arrival_times(sent: &[Sent]) -> Vec<VirtualTime> {
    let due = |sent: &Sent| match sent {
        Sent::InFlight(flight, _) => Some(flight.frame.due),
        Sent::Waiting | Sent::Lost(..) => None,
    };
    sent.iter().filter_map(due).collect()
}

#[test]
fn link_delivers_messages_in_order() {
    let due = arrival_times(&send_messages(&Settings::default(), 100));
    assert_eq!(due.len(), 100);
    assert!(due.is_sorted());
    assert!(due.iter().all(|due| (12_000..=27_000).contains(&due.get())));
}

#[test]
fn reordered_message_is_overtaken() {
    let settings = Settings { reorder_permille: 300, ..Settings::default() };
    assert!(!arrival_times(&send_messages(&settings, 100)).is_sorted());
}

#[test]
fn loss_and_duplication_match_configured_rates() {
    let settings = Settings { loss_permille: 250, duplicate_permille: 500, ..Settings::default() };
    let sent = send_messages(&settings, 1_000);
    let is_lost = |sent: &&Sent| matches!(sent, Sent::Lost(_, LossReason::Random));
    let is_doubled = |sent: &&Sent| matches!(sent, Sent::InFlight(_, Some(_)));
    let lost = sent.iter().filter(is_lost).count();
    let doubled = sent.iter().filter(is_doubled).count();
    assert!((200..300).contains(&lost), "{lost} of 1000 lost");
    assert!((320..430).contains(&doubled), "{doubled} of 750 duplicated");
}

#[test]
fn partition_drops_only_cross_group_messages() {
    let group = |stores: &[u64]| stores.iter().copied().map(StoreId::new).collect();
    let mut network = Network::new(vec![group(&[1, 2]), group(&[3])], &[], &[]);
    let mut rng = Rng::new(&3_u64);
    let now = VirtualTime::ZERO;
    let mut send = |network: &mut Network, from, to| {
        network.send(
            heartbeat_message(from, to),
            output_id(0),
            Notable,
            now,
            &Settings::default(),
            &mut rng,
        )
    };
    assert!(matches!(send(&mut network, 1, 2), Sent::InFlight(..)));
    assert!(matches!(send(&mut network, 1, 3), Sent::Lost(_, LossReason::Cut)));
    network.heal();
    assert!(matches!(send(&mut network, 1, 3), Sent::InFlight(..)));
}

#[test]
fn blocking_link_affects_only_one_direction() {
    let mut network = Network::default();
    network.set_blocked_links(vec![(StoreId::new(1), StoreId::new(2))]);
    assert!(network.is_cut(StoreId::new(1), StoreId::new(2)));
    assert!(!network.is_cut(StoreId::new(2), StoreId::new(1)));
    network.heal();
    assert!(!network.is_cut(StoreId::new(1), StoreId::new(2)));
}

/// Builds an append message with one entry that has `bytes` bytes of data.
fn append_message(from: u64, to: u64, bytes: usize) -> StoreMessage {
    let mut append = heartbeat_message(from, to);
    let PeerMessage::Raft(inner) = &mut append.body else {
        panic!("expected a Raft message");
    };
    inner.body = MessageBody::Append {
        prev: types::raft::LogPosition::default(),
        entries: vec![Entry {
            index: LogIndex::new(1),
            term: Term::new(1),
            kind: EntryKind::Normal,
            data: vec![0; bytes].into(),
        }]
        .into(),
        commit: LogIndex::ZERO,
    };
    append
}

/// Builds an append message without entries. Although it is short, it does not overtake other
/// appends.
fn empty_append() -> StoreMessage {
    let mut empty = append_message(1, 2, 0);
    let PeerMessage::Raft(inner) = &mut empty.body else {
        panic!("expected a Raft message");
    };
    if let MessageBody::Append { entries, .. } = &mut inner.body {
        *entries = Vec::new().into();
    }
    empty
}

/// Builds a snapshot chunk message with a total size of `bytes`.
fn chunk_message(bytes: usize) -> StoreMessage {
    let transfer =
        types::store::TransferMessage::Chunk { nth: 0, bytes: vec![0; bytes - 64].into(), crc: 0 };
    StoreMessage {
        body: PeerMessage::Transfer {
            last: types::raft::LogPosition::default(),
            message: transfer,
        },
        ..heartbeat_message(1, 2)
    }
}

/// Builds link settings with a fixed 10 ms latency, then applies `change`.
fn fixed_latency_plan(change: impl FnOnce(&mut LinkPlan)) -> LinkPlan {
    let mut plan = LinkPlan {
        latency_ms_min: 10,
        latency_ms_max: 10,
        ..LinkPlan::from_settings(&Settings::default())
    };
    change(&mut plan);
    plan
}

/// A network whose link from S1 to S2 has its own settings.
struct Fixture {
    network: Network,
    rng: Rng,
    sent: u32,
}

impl Fixture {
    fn new(plan: LinkPlan) -> Self {
        let mut network = Network::default();
        network.set_plan((StoreId::new(1), StoreId::new(2)), Some(plan));
        Self { network, rng: Rng::new(&3_u64), sent: 0 }
    }

    fn send(&mut self, message: StoreMessage, at_ms: u64) -> Sent {
        self.sent += 1;
        let (now, settings) = (VirtualTime::new(at_ms * 1_000), Settings::default());
        self.network.send(message, output_id(self.sent), Notable, now, &settings, &mut self.rng)
    }

    fn send_and_get_arrival_ms(&mut self, message: StoreMessage, at_ms: u64) -> u64 {
        match self.send(message, at_ms) {
            Sent::InFlight(flight, _) => flight.frame.due.get() / 1_000,
            Sent::Waiting => panic!("message is held by a clogged link"),
            Sent::Lost(_, reason) => panic!("lost: {reason:?}"),
        }
    }

    fn release_unclogged(&mut self, at_ms: u64) -> Vec<(u32, u64)> {
        let now = VirtualTime::new(at_ms * 1_000);
        let freed = self.network.release_unclogged(now, &Settings::default());
        let brief = |flight: &Flight| (flight.frame.id.nth, flight.frame.due.get() / 1_000);
        freed.iter().map(brief).collect()
    }
}

#[test]
fn link_override_does_not_affect_other_links() {
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.latency_ms_min = 10));
    assert_eq!(fixture.send_and_get_arrival_ms(heartbeat_message(1, 2), 0), 10);
    let mut lossy = Fixture::new(fixed_latency_plan(|plan| plan.loss_permille = 1_000));
    let lost = lossy.send(heartbeat_message(1, 2), 0);
    assert!(matches!(lost, Sent::Lost(_, LossReason::Random)));
    assert!(matches!(lossy.send(heartbeat_message(2, 1), 0), Sent::InFlight(..)));
    lossy.network.set_plan((StoreId::new(1), StoreId::new(2)), None);
    assert!(matches!(lossy.send(heartbeat_message(1, 2), 0), Sent::InFlight(..)));
}

#[test]
fn link_override_is_counted_only_if_it_changes_outcome() {
    let settings =
        Settings { latency_ms_max: Settings::default().latency_ms_max + 50, ..Settings::default() };
    let link_id = (StoreId::new(1), StoreId::new(2));
    let changed = |change: fn(&mut LinkPlan), cut: bool| {
        let (mut network, mut rng) = (Network::default(), Rng::new(&3_u64));
        let mut plan = LinkPlan::from_settings(&settings);
        change(&mut plan);
        network.set_plan(link_id, Some(plan));
        if cut {
            network.set_blocked_links(vec![link_id]);
        }
        for nth in 0..100 {
            let now = VirtualTime::ZERO;
            network.send(
                heartbeat_message(1, 2),
                output_id(nth),
                Notable,
                now,
                &settings,
                &mut rng,
            );
            network.send(
                heartbeat_message(2, 1),
                output_id(nth),
                Notable,
                now,
                &settings,
                &mut rng,
            );
        }
        network.counts.own_plan
    };
    assert_eq!(changed(|_| {}, false), 0);
    assert_eq!(changed(|plan| plan.clogged = true, false), 0);
    assert_eq!(changed(|plan| plan.loss_permille = 1_000, false), 100);
    assert_eq!(changed(|plan| plan.loss_permille = 1_000, true), 0);
    let duplicated = changed(|plan| plan.duplicate_permille = 300, false);
    assert!((15..45).contains(&duplicated), "{duplicated} of 100 duplicated");
}

#[test]
fn bandwidth_limit_spaces_messages_by_size() {
    // Each append has 64 bytes of message and packet overhead, 32 bytes of entry overhead and 104
    // bytes of data. Sending these 200 bytes takes 20 ms.
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.bytes_per_ms = 10));
    let due =
        [0, 0, 5, 100].map(|at| fixture.send_and_get_arrival_ms(append_message(1, 2, 104), at));
    // Queued messages share a packet, and so save its 40 bytes of overhead.
    assert_eq!(due, [30, 46, 62, 130]);
    assert_eq!(fixture.network.counts.queued, 4);
    assert_eq!(
        fixture.send_and_get_arrival_ms(empty_append(), 100),
        133,
        "an empty append should take 3 ms"
    );
    let mut free = Fixture::new(fixed_latency_plan(|_| {}));
    assert_eq!(
        [0, 0].map(|at| free.send_and_get_arrival_ms(append_message(1, 2, 104), at)),
        [10, 10]
    );
}

#[test]
fn link_drops_messages_when_backlog_is_full() {
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.bytes_per_ms = 1));
    for _ in 0..2 {
        assert!(matches!(fixture.send(append_message(1, 2, 5_000), 0), Sent::InFlight(..)));
    }
    let lost = fixture.send(empty_append(), 0);
    assert!(matches!(lost, Sent::Lost(_, LossReason::Full)));
    assert!(matches!(fixture.send(heartbeat_message(1, 2), 0), Sent::InFlight(..)));
    assert!(matches!(fixture.send(empty_append(), 6_000), Sent::InFlight(..)));
}

#[test]
fn heartbeat_overtakes_long_message() {
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.bytes_per_ms = 64));
    // The append takes 1,000 ms. A heartbeat takes 1 ms, or less if it shares a packet.
    assert_eq!(fixture.send_and_get_arrival_ms(append_message(1, 2, 64_000 - 96), 0), 1_010);
    assert_eq!(fixture.send_and_get_arrival_ms(heartbeat_message(1, 2), 100), 111);
    assert_eq!(fixture.send_and_get_arrival_ms(heartbeat_message(1, 2), 100), 111);
    // The two heartbeats delay the next append.
    assert_eq!(fixture.send_and_get_arrival_ms(empty_append(), 100), 1_012);
    assert_eq!(fixture.send_and_get_arrival_ms(heartbeat_message(1, 2), 1_100), 1_111);
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.bytes_per_ms = 64));
    assert_eq!(fixture.send_and_get_arrival_ms(chunk_message(6_400), 0), 110);
    assert_eq!(fixture.send_and_get_arrival_ms(heartbeat_message(1, 2), 50), 61);
}

#[test]
fn heartbeats_are_throttled_on_busy_link() {
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.bytes_per_ms = 5));
    assert_eq!(fixture.send_and_get_arrival_ms(chunk_message(20_000), 0), 4_010);
    let mut arrived = vec![Vec::new(); 12];
    for at in (0..3_000).step_by(100) {
        for (region, arrived) in (1..).zip(&mut arrived) {
            let heartbeat =
                StoreMessage { region: RegionId::new(region), ..heartbeat_message(1, 2) };
            if let Sent::InFlight(flight, _) = fixture.send(heartbeat, at) {
                arrived.push(flight.frame.due.get() / 1_000);
            }
        }
    }
    // One heartbeat per region is delivered every 300 ms. Sending all heartbeats would take 2 s.
    for arrived in arrived {
        assert_eq!(arrived.len(), 10);
        assert!(arrived.is_sorted_by(|before, after| after - before <= 300));
    }
    let next = fixture.send_and_get_arrival_ms(chunk_message(64), 3_000);
    assert!((4_600..4_700).contains(&next), "{next}");
}

#[test]
fn bandwidth_increase_reschedules_queued_messages() {
    let link_id = (StoreId::new(1), StoreId::new(2));
    let settings = Settings::default();
    for (limit, expected) in [(0, [60, 60, 60]), (20, [70, 80, 90]), (10, [0; 3])] {
        // Each append takes 20 ms, so the second and the third wait.
        let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.bytes_per_ms = 10));
        let mut flights: Vec<Flight> = Vec::new();
        for at in [50, 50, 50] {
            match fixture.send(append_message(1, 2, 104), at) {
                Sent::InFlight(flight, _) => flights.push(*flight),
                _ => panic!("message should be in flight"),
            }
        }
        let new = fixed_latency_plan(|plan| plan.bytes_per_ms = limit);
        fixture.network.set_plan(link_id, Some(new));
        let now = VirtualTime::new(50_000);
        let faster = fixture.network.links_with_increased_bandwidth(now, &settings);
        if limit == 10 {
            assert_eq!(faster, []);
            continue;
        }
        assert_eq!(faster, [link_id]);
        fixture.network.reschedule(link_id, &mut flights, now, &settings);
        let due = flights.iter().map(|flight| flight.frame.due.get() / 1_000);
        assert_eq!(due.collect::<Vec<_>>(), expected);
        assert_eq!(fixture.network.links_with_increased_bandwidth(now, &settings), []);
        let next = fixture.send_and_get_arrival_ms(append_message(1, 2, 104), 50);
        assert_eq!(next, if limit == 0 { 60 } else { 98 });
    }
}

#[test]
fn clogged_link_releases_messages_in_order() {
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.clogged = true));
    for at in [0, 1, 100] {
        assert!(matches!(fixture.send(heartbeat_message(1, 2), at), Sent::Waiting));
    }
    assert_eq!(fixture.network.held_messages().count(), 3);
    assert_eq!(fixture.release_unclogged(100), [], "link is still clogged");
    fixture.network.heal();
    assert_eq!(fixture.release_unclogged(105), [(1, 105), (2, 105), (3, 110)]);
    assert_eq!(fixture.network.held_messages().count(), 0);
    assert_eq!(fixture.send_and_get_arrival_ms(heartbeat_message(1, 2), 106), 116);
}

#[test]
fn unclogged_link_respects_bandwidth_limit() {
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| {
        plan.clogged = true;
        plan.bytes_per_ms = 10;
    }));
    for _ in 0..3 {
        assert!(matches!(fixture.send(append_message(1, 2, 104), 0), Sent::Waiting));
    }
    fixture.network.heal();
    assert_eq!(fixture.release_unclogged(200), [(1, 200), (2, 220), (3, 240)]);
    assert_eq!(fixture.send_and_get_arrival_ms(append_message(1, 2, 104), 200), 266);
}

#[test]
fn clogged_link_drops_messages_over_limit() {
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.clogged = true));
    for _ in 0..MAX_HELD_MESSAGES {
        assert!(matches!(fixture.send(heartbeat_message(1, 2), 0), Sent::Waiting));
    }
    let lost = fixture.send(heartbeat_message(1, 2), 0);
    assert!(matches!(lost, Sent::Lost(_, LossReason::Full)));
    assert_eq!(fixture.network.counts.clogged, MAX_HELD_MESSAGES as u64);
}

#[test]
fn store_rename_keeps_link_settings_and_releases_held_messages() {
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.clogged = true));
    assert!(matches!(fixture.send(heartbeat_message(1, 2), 0), Sent::Waiting));
    fixture.network.rename_store(StoreId::new(2), StoreId::new(9));
    assert_eq!(
        fixture.release_unclogged(50),
        [(1, 50)],
        "messages to the old store ID should be released"
    );
    assert!(matches!(fixture.send(heartbeat_message(1, 9), 50), Sent::Waiting));
}

#[test]
fn latency_shape_does_not_change_which_messages_are_lost() {
    let lost = |shape| {
        let mut fixture = Fixture::new(fixed_latency_plan(|plan| {
            plan.latency_ms_max = 500;
            plan.latency_shape = shape;
            plan.loss_permille = 300;
        }));
        let mut is_lost = |_| matches!(fixture.send(heartbeat_message(1, 2), 0), Sent::Lost(..));
        (0..200).map(&mut is_lost).collect::<Vec<bool>>()
    };
    assert_eq!(lost(LatencyShape::Uniform), lost(LatencyShape::LongTail));
}

#[test]
fn append_overtakes_and_delays_snapshot_chunks() {
    let mut fixture = Fixture::new(fixed_latency_plan(|plan| plan.bytes_per_ms = 64));
    // Each chunk takes 100 ms to send, and each empty append takes 1 ms.
    assert_eq!(fixture.send_and_get_arrival_ms(chunk_message(6_400), 0), 110);
    assert_eq!(fixture.send_and_get_arrival_ms(chunk_message(6_400), 0), 210);
    assert_eq!(fixture.send_and_get_arrival_ms(chunk_message(6_400), 0), 309);
    assert_eq!(fixture.send_and_get_arrival_ms(empty_append(), 50), 61);
    assert_eq!(fixture.send_and_get_arrival_ms(empty_append(), 60), 71);
    assert_eq!(fixture.send_and_get_arrival_ms(empty_append(), 150), 161);
    // The appends delay the next chunk by 3 ms.
    assert_eq!(fixture.send_and_get_arrival_ms(chunk_message(6_400), 150), 412);
}

#[test]
fn snapshot_chunks_and_other_messages_are_ordered_separately() {
    let plan = fixed_latency_plan(|plan| (plan.latency_ms_min, plan.latency_ms_max) = (1, 200));
    let mut fixture = Fixture::new(plan);
    let (mut ordinary, mut chunks) = (Vec::new(), Vec::new());
    for _ in 0..20 {
        chunks.push(fixture.send_and_get_arrival_ms(chunk_message(640), 0));
        ordinary.push(fixture.send_and_get_arrival_ms(heartbeat_message(1, 2), 0));
    }
    assert!(ordinary.is_sorted() && chunks.is_sorted());
    assert!(ordinary.iter().zip(&chunks).any(|(ordinary, chunk)| ordinary < chunk));
}
