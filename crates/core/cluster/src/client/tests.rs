use bytes::Bytes;
use types::{
    frame::OperationState,
    id::{Incarnation, PeerId, RegionId},
    raft::Term,
    store::{Change, ColumnFamily, CommandResult, PeerMeta, RegionEpoch},
};

use super::*;
use crate::slot::SlotLife;

fn peer(id: u64) -> PeerMeta {
    PeerMeta {
        id: PeerId::new(id),
        store: StoreId::new(id),
    }
}

fn slot(id: u64) -> (StoreId, Slot) {
    let id = StoreId::new(id);
    (id, Slot::new(id, Incarnation::ZERO, SlotLife::Up))
}

/// A standalone client whose requests are answered by the test.
struct Bench {
    client: Client,
    now: VirtualTime,
    settings: Settings,
    queue: Queue,
    rng: Rng,
    history: History,
    /// The keys for which the client asked the scheduler.
    looked_up: Vec<Bytes>,
}

impl Bench {
    fn new() -> Self {
        let region = Region {
            id: RegionId::new(1),
            start: Bytes::new(),
            end: Bytes::new(),
            epoch: RegionEpoch::default(),
            peers: (1..=3).map(peer).collect(),
        };
        let mut client = Client::new(ClientId::new(1), region, None);
        // Mark every store as recently responsive. With the very long election timeout, the client
        // never needs a leader search.
        let now = VirtualTime::ZERO;
        client.answered_at = (1..=3).map(|id| (StoreId::new(id), now)).collect();
        Self {
            client,
            now: VirtualTime::ZERO,
            settings: Settings {
                election_ticks: 1_000,
                tick_ms: 1_000,
                ..Settings::default()
            },
            queue: Queue::default(),
            rng: Rng::new(&1_u64),
            history: History::default(),
            looked_up: Vec::new(),
        }
    }

    fn with<T>(&mut self, call: impl FnOnce(&mut Client, &mut ClientContext<'_>) -> T) -> T {
        let mut ctx = ClientContext {
            now: self.now,
            segment: 1,
            settings: &self.settings,
            stores: &(1..=3).map(slot).collect(),
            queue: &mut self.queue,
            rng: &mut self.rng,
            history: &mut self.history,
            ended: None,
            latency_us: None,
        };
        call(&mut self.client, &mut ctx)
    }

    fn put(&mut self, via: Option<u64>) -> OperationId {
        self.submit(Command::put("k", "v"), via)
    }

    /// Changes two keys.
    fn batch(&mut self) -> OperationId {
        let change = |key| Change {
            cf: ColumnFamily::Default,
            key: Bytes::from_static(key),
            value: None,
        };
        let changes = [&b"k"[..], b"z"].map(change).into();
        self.submit(Command::Batch { changes }, None)
    }

    fn submit(&mut self, command: Command, via: Option<u64>) -> OperationId {
        let via = via.map(StoreId::new);
        self.with(|client, ctx| client.submit(command, via, ctx))
    }

    /// Runs the client's events until its next request arrives at a store. Returns `None` if the
    /// client sends no more.
    fn next_request(&mut self) -> Option<(StoreId, RequestId)> {
        while let Some((key, _)) = self.queue.first() {
            self.now = key.due;
            match self.queue.remove(key)? {
                Event::Request { store, request } => return Some((store, request.id)),
                Event::Retry { operation, .. } => {
                    self.with(|client, ctx| client.retry(operation, ctx));
                }
                Event::Deadline { operation, .. } => {
                    self.with(|client, ctx| client.deadline(operation, ctx));
                }
                Event::FindRoute { request } => self.looked_up.push(request.key),
                other => panic!("a client does not schedule {other:?}"),
            }
        }
        None
    }

    fn answer(&mut self, from: StoreId, id: RequestId, result: Result<CommandResult, ReplyError>) {
        self.with(|client, ctx| client.reply(from, Reply { id, result }, ctx));
    }

    fn state(&self, id: OperationId) -> OperationState {
        self.client.operations[&id].frame.state.clone()
    }
}

fn not_leader(leader: Option<u64>) -> ReplyError {
    ReplyError::NotLeader {
        region: RegionId::new(1),
        leader: leader.map(peer),
    }
}

#[test]
fn follows_leader_hint_with_new_request_id() {
    let mut bench = Bench::new();
    let id = bench.put(None);
    let (first, request) = bench.next_request().expect("sent");
    assert_eq!(first, StoreId::new(1));
    bench.answer(first, request, Err(not_leader(Some(3))));
    let (second, again) = bench.next_request().expect("sent again");
    assert_eq!(second, StoreId::new(3));
    assert_ne!(again, request);
    bench.answer(second, again, Ok(CommandResult::Put));
    assert!(matches!(bench.state(id), OperationState::Done { .. }));
    assert_eq!(bench.next_request(), None, "nothing is left to do");
}

#[test]
fn backs_off_and_tries_next_store_without_hint() {
    let mut bench = Bench::new();
    bench.put(None);
    let (first, request) = bench.next_request().expect("sent");
    let asked_at = bench.now;
    bench.answer(first, request, Err(not_leader(None)));
    let (second, _) = bench.next_request().expect("sent again");
    assert_eq!(second, StoreId::new(2));
    assert!(bench.now.since(asked_at) >= BACKOFF_STEP_MS * 1_000);
}

#[test]
fn queries_scheduler_when_no_leader_is_known() {
    // The region may have lost its quorum after the key moved to another one.
    let mut bench = Bench::new();
    bench.settings.scheduler = true;
    bench.put(None);
    let (first, request) = bench.next_request().expect("sent");
    bench.answer(first, request, Err(not_leader(None)));
    bench.next_request().expect("sent again");
    assert_eq!(bench.looked_up, [Bytes::from_static(b"k")]);
}

#[test]
fn late_reply_resolves_unknown_outcome() {
    let mut bench = Bench::new();
    let id = bench.put(None);
    let (store, request) = bench.next_request().expect("sent");
    assert_eq!(
        bench.next_request(),
        None,
        "a sent command is never sent again"
    );
    assert!(matches!(bench.state(id), OperationState::Unknown { .. }));
    bench.answer(store, request, Ok(CommandResult::Put));
    assert!(matches!(bench.state(id), OperationState::Done { .. }));
}

#[test]
fn late_rejection_turns_unknown_into_failure() {
    let mut bench = Bench::new();
    let id = bench.put(None);
    let (store, request) = bench.next_request().expect("sent");
    assert_eq!(bench.next_request(), None);
    let term = Term::new(7);
    bench.answer(store, request, Err(ReplyError::StaleCommand { term }));
    assert!(matches!(bench.state(id), OperationState::Failed { .. }));
}

#[test]
fn stale_command_is_retried() {
    let mut bench = Bench::new();
    bench.put(None);
    let (store, request) = bench.next_request().expect("sent");
    let term = Term::new(7);
    bench.answer(store, request, Err(ReplyError::StaleCommand { term }));
    assert!(bench.next_request().is_some());
}

#[test]
fn stale_command_for_fixed_store_is_not_retried() {
    let mut bench = Bench::new();
    let id = bench.put(Some(1));
    let (store, request) = bench.next_request().expect("sent");
    let term = Term::new(7);
    bench.answer(store, request, Err(ReplyError::StaleCommand { term }));
    assert!(matches!(bench.state(id), OperationState::Failed { .. }));
    assert_eq!(bench.next_request(), None);
}

#[test]
fn invalid_command_is_not_retried() {
    let mut bench = Bench::new();
    let id = bench.put(None);
    let (store, request) = bench.next_request().expect("sent");
    let (bytes, limit) = (2, 1);
    let error = ReplyError::ValueTooLong { bytes, limit };
    bench.answer(store, request, Err(error));
    assert!(matches!(bench.state(id), OperationState::Failed { .. }));
    assert_eq!(bench.next_request(), None);
}

#[test]
fn key_not_in_region_is_final_only_for_batches() {
    let region = RegionId::new(1);
    let mut bench = Bench::new();
    bench.settings.scheduler = false;
    let id = bench.batch();
    let (store, request) = bench.next_request().expect("sent");
    let error = ReplyError::KeyNotInRegion { region };
    bench.answer(store, request, Err(error.clone()));
    let at = bench.now;
    let failed = OperationState::Failed {
        at,
        error: error.clone(),
    };
    assert_eq!(bench.state(id), failed);
    let id = bench.put(None);
    let (store, request) = bench.next_request().expect("sent");
    bench.answer(store, request, Err(error));
    assert_eq!(bench.state(id), OperationState::Open);
}

#[test]
fn final_error_is_unknown_with_pending_attempt() {
    let mut bench = Bench::new();
    (bench.settings.sessions, bench.settings.scheduler) = (types::settings::Override::On, false);
    let id = bench.batch();
    let (first, unanswered) = bench.next_request().expect("sent");
    let (store, request) = bench.next_request().expect("sent again");
    let next = bench.put(None);
    let region = RegionId::new(1);
    let error = ReplyError::KeyNotInRegion { region };
    bench.answer(store, request, Err(error));
    assert!(matches!(bench.state(id), OperationState::Unknown { .. }));
    let (store, request) = bench.next_request().expect("the next operation is sent");
    bench.answer(store, request, Ok(CommandResult::Put));
    assert!(matches!(bench.state(next), OperationState::Done { .. }));
    bench.answer(first, unanswered, Ok(CommandResult::Batch));
    assert!(matches!(bench.state(id), OperationState::Done { .. }));
}

#[test]
fn refused_connections_end_as_never_sent() {
    let mut bench = Bench::new();
    let id = bench.put(None);
    let mut tries = 0;
    while let Some((store, request)) = bench.next_request() {
        bench.with(|client, ctx| client.connection_refused(store, request, ctx));
        tries += 1;
    }
    assert!(matches!(bench.state(id), OperationState::NeverSent { .. }));
    assert!(tries > 3, "{tries}");
}

#[test]
fn fixed_store_operation_fails_on_not_leader() {
    let mut bench = Bench::new();
    let id = bench.put(Some(2));
    let (store, request) = bench.next_request().expect("sent");
    assert_eq!(store, StoreId::new(2));
    bench.answer(store, request, Err(not_leader(Some(1))));
    assert!(matches!(bench.state(id), OperationState::Failed { .. }));
}

#[test]
fn duplicate_reply_is_ignored() {
    let mut bench = Bench::new();
    let id = bench.put(None);
    let (store, request) = bench.next_request().expect("sent");
    bench.answer(store, request, Ok(CommandResult::Put));
    let state = bench.state(id);
    bench.answer(store, request, Err(not_leader(None)));
    assert_eq!(bench.state(id), state);
}

/// The leader's response to a probe.
fn leader_answer() -> Result<CommandResult, ReplyError> {
    epoch_not_match(vec![region(1, "", "", 0)])
}

impl Bench {
    /// Returns the IDs of the probes that the client sends to the three stores.
    fn questions(&mut self) -> [RequestId; 3] {
        let mut asked = SortedMap::new();
        for _ in 0..3 {
            let (store, question) = self.next_request().expect("asked");
            assert!(!self.client.unanswered.contains_key(&question), "a command");
            asked.insert(store, question);
        }
        [1, 2, 3].map(|id| asked[&StoreId::new(id)])
    }
}

#[test]
fn new_client_probes_before_first_command() {
    let mut bench = Bench::new();
    bench.client.answered_at.clear();
    let id = bench.put(None);
    let [_, second, third] = bench.questions();
    // Store 1 does not respond, but two of three responses are enough.
    let asked_at = bench.now;
    bench.answer(StoreId::new(3), third, Err(not_leader(Some(2))));
    bench.answer(StoreId::new(2), second, leader_answer());
    let (store, request) = bench.next_request().expect("sent");
    assert_eq!(store, StoreId::new(2));
    assert!(bench.now.since(asked_at) <= bench.settings.latency_ms_max * 1_000);
    bench.answer(store, request, Ok(CommandResult::Put));
    assert!(matches!(bench.state(id), OperationState::Done { .. }));
    // The leader has just replied, so the client does not probe again.
    bench.put(None);
    let (store, request) = bench.next_request().expect("sent");
    assert_eq!(store, StoreId::new(2));
    assert!(bench.client.unanswered.contains_key(&request));
}

/// The scheduler's route arrives during a leader search, so the command is sent. The remaining
/// probe responses must not send it a second time.
#[test]
fn late_probe_response_does_not_resend_command() {
    let mut bench = Bench::new();
    bench.settings.scheduler = true;
    bench.client.routes = Routes::default();
    let id = bench.put(None);
    // The scheduler is slow, so the client starts to probe.
    let [first, second, _] = bench.questions();
    bench.answer(StoreId::new(1), first, leader_answer());
    let route = Some(types::scheduler::Route {
        region: region(1, "", "", 0),
        leader: Some(peer(1)),
    });
    bench.with(|client, ctx| client.routed(RouteReply { id: first, route }, ctx));
    assert_eq!(bench.client.operations[&id].frame.sendings, 1);
    bench.answer(StoreId::new(2), second, Err(not_leader(Some(1))));
    assert_eq!(bench.client.operations[&id].frame.sendings, 1);
}

#[test]
fn search_prefers_leader_named_by_majority() {
    let mut bench = Bench::new();
    bench.client.answered_at.clear();
    bench.put(None);
    let [first, second, third] = bench.questions();
    bench.answer(StoreId::new(1), first, leader_answer());
    bench.answer(StoreId::new(2), second, leader_answer());
    bench.answer(StoreId::new(3), third, Err(not_leader(Some(2))));
    let (store, _) = bench.next_request().expect("sent");
    assert_eq!(store, StoreId::new(2));
}

#[test]
fn search_prefers_leader_that_did_not_time_out() {
    for timed_out in [1, 2] {
        let mut bench = Bench::new();
        bench.client.answered_at.clear();
        bench
            .client
            .routes
            .on_timeout(RegionId::new(1), StoreId::new(timed_out));
        bench.put(None);
        let [first, second, third] = bench.questions();
        bench.answer(StoreId::new(1), first, leader_answer());
        bench.answer(StoreId::new(2), second, leader_answer());
        bench.answer(StoreId::new(3), third, Err(not_leader(None)));
        let (store, _) = bench.next_request().expect("the command");
        assert_eq!(store, StoreId::new(3 - timed_out));
    }
}

#[test]
fn circular_leader_hints_trigger_search() {
    let mut bench = Bench::new();
    bench.put(None);
    for _ in 0..REJECTIONS_PER_SEARCH {
        let (store, request) = bench.next_request().expect("an attempt");
        bench.answer(store, request, Err(not_leader(Some(3 - store.get()))));
    }
    let [_, _, third] = bench.questions();
    bench.answer(StoreId::new(3), third, leader_answer());
    let (store, _) = bench.next_request().expect("the command");
    assert_eq!(store, StoreId::new(3));
}

#[test]
fn command_is_not_sent_to_unresponsive_leader() {
    let mut bench = Bench::new();
    bench.client.answered_at.remove(&StoreId::new(1));
    let id = bench.put(None);
    while let Some((store, request)) = bench.next_request() {
        if store == StoreId::new(1) {
            assert!(!bench.client.unanswered.contains_key(&request), "a command");
        } else {
            bench.answer(store, request, Err(not_leader(Some(1))));
        }
    }
    let state = bench.state(id);
    let has_no_effect = matches!(
        state,
        OperationState::NeverSent { .. } | OperationState::Failed { .. }
    );
    assert!(has_no_effect, "{state:?}");
}

#[test]
fn old_operations_are_dropped_unless_open() {
    let mut bench = Bench::new();
    bench.settings.client_timeout_ms = 600_000;
    let open = bench.put(None);
    let (_, unanswered) = bench.next_request().expect("sent");
    for _ in 0..200 {
        bench.put(None);
        let (store, request) = bench.next_request().expect("sent");
        assert_ne!(request, unanswered);
        bench.answer(store, request, Ok(CommandResult::Put));
    }
    assert_eq!(bench.state(open), OperationState::Open);
    assert_eq!(bench.client.operations.len(), OPERATIONS_SHOWN + 1);
}

#[test]
fn session_stays_open_while_attempt_is_pending() {
    for via in [None, Some(1)] {
        let mut bench = Bench::new();
        bench.settings.sessions = types::settings::Override::On;
        let id = bench.put(via);
        let (first, unanswered) = bench.next_request().expect("sent");
        for _ in 0..100 {
            let (store, request) = bench.next_request().expect("sent again");
            bench.answer(store, request, Err(not_leader(None)));
            assert_eq!(bench.state(id), OperationState::Open);
        }
        bench.answer(first, unanswered, Ok(CommandResult::Put));
        assert!(matches!(bench.state(id), OperationState::Done { .. }));
    }
}

#[test]
fn session_abandons_overdue_operation_for_next() {
    let mut bench = Bench::new();
    bench.settings.sessions = types::settings::Override::On;
    let stuck = bench.put(Some(2));
    let next = bench.put(None);
    let (store, unanswered) = bench.next_request().expect("sent");
    assert_eq!(store, StoreId::new(2));
    let (store, request) = bench.next_request().expect("the next operation is sent");
    assert!(matches!(bench.state(stuck), OperationState::Unknown { .. }));
    bench.answer(store, request, Ok(CommandResult::Put));
    assert!(matches!(bench.state(next), OperationState::Done { .. }));
    bench.answer(StoreId::new(2), unanswered, Ok(CommandResult::Put));
    assert!(matches!(bench.state(stuck), OperationState::Done { .. }));

    // An operation that is already overdue ends as soon as the next one is submitted.
    let stuck = bench.put(Some(2));
    for _ in 0..3 {
        bench.next_request().expect("sent again and again");
    }
    assert_eq!(bench.state(stuck), OperationState::Open);
    let asked_at = bench.now;
    bench.put(None);
    bench.next_request().expect("sent");
    assert!(matches!(bench.state(stuck), OperationState::Unknown { .. }));
    assert!(bench.now.since(asked_at) <= bench.settings.latency_ms_max * 1_000);
}

fn region(id: u64, start: &'static str, end: &'static str, version: u64) -> Region {
    Region {
        id: RegionId::new(id),
        start: Bytes::from_static(start.as_bytes()),
        end: Bytes::from_static(end.as_bytes()),
        epoch: RegionEpoch {
            conf_ver: 0,
            version,
        },
        peers: (1..=3).map(peer).collect(),
    }
}

fn epoch_not_match(current: Vec<Region>) -> Result<CommandResult, ReplyError> {
    Err(ReplyError::EpochNotMatch { current })
}

#[test]
fn split_triggers_immediate_retry_at_same_store() {
    // The key is in the left or in the right region.
    for (parts, wanted) in [
        (vec![region(1, "", "m", 1)], 1),
        (vec![region(1, "", "a", 1), region(2, "a", "", 1)], 2),
    ] {
        let mut bench = Bench::new();
        bench.put(None);
        let (first, request) = bench.next_request().expect("sent");
        // No store named store 2 as the leader. The client just tries the stores in turn.
        bench.answer(first, request, Err(not_leader(None)));
        let (mut store, mut request) = bench.next_request().expect("sent");
        for version in 1..10 {
            let heard_at = bench.now;
            let mut parts = parts.clone();
            parts
                .iter_mut()
                .for_each(|part| part.epoch.version = version);
            bench.answer(store, request, epoch_not_match(parts));
            (store, request) = bench.next_request().expect("sent again");
            assert_eq!(store, StoreId::new(2));
            let way = bench.settings.latency_ms_max * 1_000;
            assert!(bench.now.since(heard_at) <= way, "it waited");
        }
        let operation = bench.client.operations.values().next();
        assert_eq!(operation.map(|one| one.region.get()), Some(wanted));
    }
}

#[test]
fn client_skips_store_with_pre_split_region() {
    let mut bench = Bench::new();
    let id = bench.put(Some(2));
    let (store, request) = bench.next_request().expect("sent");
    let parts = vec![region(1, "", "a", 1), region(2, "a", "", 1)];
    bench.answer(store, request, epoch_not_match(parts));
    bench.client.allow_any_store(id);
    let (store, request) = bench.next_request().expect("sent");
    bench.answer(store, request, Ok(CommandResult::Put));
    // Each store in turn acts as if it missed the split. The client moves on after one reply.
    for outdated in [1, 2, 3].map(StoreId::new) {
        bench.client.routes.set_leader(RegionId::new(2), outdated);
        bench.put(None);
        let (store, request) = bench.next_request().expect("sent");
        assert_eq!(store, outdated);
        let whole = vec![region(2, "", "", 0)];
        bench.answer(store, request, epoch_not_match(whole));
        let (other, request) = bench.next_request().expect("sent again");
        assert_ne!(other, outdated);
        bench.answer(other, request, Ok(CommandResult::Put));
    }
}

/// The invocation times in the history, in milliseconds.
fn invoked(bench: &Bench) -> Vec<u64> {
    let invoked = |event: &HistoryEvent| match event {
        HistoryEvent::Invoked { at, .. } => Some(at.get() / 1_000),
        HistoryEvent::Returned { .. } => None,
    };
    bench.history.events.iter().filter_map(invoked).collect()
}

#[test]
fn invocation_is_recorded_at_first_attempt() {
    let mut bench = Bench::new();
    (bench.settings.sessions, bench.settings.client_timeout_ms) =
        (types::settings::Override::On, 600_000);
    bench.client.record();
    bench.put(None);
    bench.put(None);
    let (store, request) = bench.next_request().expect("sent");
    assert_eq!(invoked(&bench), [0]);
    bench.now = VirtualTime::new(2_000_000);
    bench.answer(store, request, Ok(CommandResult::Put));
    assert_eq!(invoked(&bench), [0, 2_000]);
    // A retry does not count as another invocation.
    let (store, request) = bench.next_request().expect("sent");
    bench.answer(store, request, Err(not_leader(None)));
    bench.next_request().expect("sent again");
    assert_eq!(invoked(&bench), [0, 2_000]);
}

#[test]
fn never_sent_operation_is_not_recorded() {
    let mut bench = Bench::new();
    bench.client.record();
    bench.client.routes = Routes::default();
    let id = bench.put(None);
    // No store responds to the probes.
    while bench.next_request().is_some() {}
    assert!(matches!(bench.state(id), OperationState::NeverSent { .. }));
    assert_eq!(bench.history.events, []);
}

#[test]
fn scan_retries_region_and_ignores_stale_reply() {
    let mut bench = Bench::new();
    let mut left = bench
        .client
        .routes
        .find(&Bytes::new())
        .expect("one")
        .region
        .clone();
    let mut right = left.clone();
    (left.end, right.start) = (Bytes::from_static(b"m"), Bytes::from_static(b"m"));
    (left.epoch.version, right.epoch.version, right.id) = (2, 2, RegionId::new(2));
    assert!(bench.client.routes.learn(left) && bench.client.routes.learn(right));
    let pair = |key: &'static str| (Bytes::from(key), Bytes::from(key));
    let part = |key| {
        Ok(CommandResult::Scan {
            pairs: vec![pair(key)],
        })
    };

    let id = bench.submit(Command::scan("", "", 10), None);
    let (store, first) = bench.next_request().expect("sent");
    bench.answer(store, first, part("a"));
    let (store, silent) = bench.next_request().expect("the second region is asked");
    let (other, again) = bench.next_request().expect("it is asked again");
    assert!(again != silent && bench.state(id) == OperationState::Open);
    bench.answer(store, silent, part("x"));
    assert_eq!(bench.state(id), OperationState::Open);
    bench.answer(other, again, part("z"));
    let pairs = vec![pair("a"), pair("z")];
    let (at, result) = (bench.now, CommandResult::Scan { pairs });
    assert_eq!(bench.state(id), OperationState::Done { at, result });
    assert_eq!(bench.next_request(), None);
}
