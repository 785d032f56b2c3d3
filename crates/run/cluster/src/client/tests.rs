use bytes::Bytes;
use frames::OperationState;
use types::{
    id::{Incarnation, PeerId, RegionId},
    raft::Term,
    store::{Change, ColumnFamily, CommandResult, PeerMeta, RegionEpoch},
};

use super::*;
use crate::slot::ProcessState;

fn peer(id: u64) -> PeerMeta {
    PeerMeta { id: PeerId::new(id), store: StoreId::new(id) }
}

fn running_slot(id: u64) -> (StoreId, Slot) {
    let id = StoreId::new(id);
    (id, Slot::new(id, Incarnation::ZERO, ProcessState::Up))
}

/// A standalone client whose requests are answered by the test.
struct Fixture {
    client: Client,
    now: VirtualTime,
    settings: Settings,
    queue: Queue,
    rng: Rng,
    history: History,
    /// The keys whose routes the client requested from the scheduler.
    looked_up: Vec<Bytes>,
}

impl Fixture {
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
        client.last_reply_at = (1..=3).map(|id| (StoreId::new(id), now)).collect();
        Self {
            client,
            now: VirtualTime::ZERO,
            settings: Settings { election_ticks: 1_000, tick_ms: 1_000, ..Settings::default() },
            queue: Queue::default(),
            rng: Rng::new(&1_u64),
            history: History::default(),
            looked_up: Vec::new(),
        }
    }

    fn with_client<T>(&mut self, call: impl FnOnce(&mut Client, &mut ClientContext<'_>) -> T) -> T {
        let mut ctx = ClientContext {
            now: self.now,
            segment: 1,
            settings: &self.settings,
            stores: &(1..=3).map(running_slot).collect(),
            queue: &mut self.queue,
            rng: &mut self.rng,
            history: &mut self.history,
            latency_us: None,
        };
        call(&mut self.client, &mut ctx)
    }

    fn submit_put(&mut self, via: Option<u64>) -> OperationId {
        self.submit(Command::put("k", "v"), via)
    }

    /// Submits a batch that deletes two keys.
    fn submit_batch(&mut self) -> OperationId {
        let change =
            |key| Change { cf: ColumnFamily::Default, key: Bytes::from_static(key), value: None };
        let changes = [&b"k"[..], b"z"].map(change).into();
        self.submit(Command::Batch { changes }, None)
    }

    fn submit(&mut self, command: Command, via: Option<u64>) -> OperationId {
        let via = via.map(StoreId::new);
        self.with_client(|client, ctx| client.submit(command, via, ctx))
    }

    /// Runs the client's events until its next request arrives at a store. Returns `None` if the
    /// client sends no more.
    fn next_request(&mut self) -> Option<(StoreId, RequestId)> {
        while let Some((key, _)) = self.queue.first() {
            self.now = key.due;
            match self.queue.remove(key)? {
                Event::Request { store, request } => return Some((store, request.id)),
                Event::Retry { operation, .. } => {
                    self.with_client(|client, ctx| client.retry(operation, ctx));
                }
                Event::Deadline { operation, .. } => {
                    self.with_client(|client, ctx| client.on_deadline(operation, ctx));
                }
                Event::FindRoute { request } => self.looked_up.push(request.key),
                other => panic!("unexpected client event: {other:?}"),
            }
        }
        None
    }

    fn reply(&mut self, from: StoreId, id: RequestId, result: Result<CommandResult, ReplyError>) {
        self.with_client(|client, ctx| client.on_reply(from, Reply { id, result }, ctx));
    }

    fn operation_state(&self, id: OperationId) -> OperationState {
        self.client.operations[&id].frame.state.clone()
    }
}

fn not_leader(leader: Option<u64>) -> ReplyError {
    ReplyError::NotLeader { region: RegionId::new(1), leader: leader.map(peer) }
}

#[test]
fn follows_leader_hint_with_new_request_id() {
    let mut fixture = Fixture::new();
    let id = fixture.submit_put(None);
    let (first, request) = fixture.next_request().expect("no request");
    assert_eq!(first, StoreId::new(1));
    fixture.reply(first, request, Err(not_leader(Some(3))));
    let (second, retry) = fixture.next_request().expect("no retry");
    assert_eq!(second, StoreId::new(3));
    assert_ne!(retry, request);
    fixture.reply(second, retry, Ok(CommandResult::Put));
    assert!(matches!(fixture.operation_state(id), OperationState::Done { .. }));
    assert_eq!(fixture.next_request(), None, "unexpected request");
}

#[test]
fn rejection_without_hint_backs_off_and_tries_next_store() {
    let mut fixture = Fixture::new();
    fixture.submit_put(None);
    let (first, request) = fixture.next_request().expect("no request");
    let started_at = fixture.now;
    fixture.reply(first, request, Err(not_leader(None)));
    let (second, _) = fixture.next_request().expect("no retry");
    assert_eq!(second, StoreId::new(2));
    assert!(fixture.now.since(started_at) >= BACKOFF_STEP_MS * 1_000);
}

#[test]
fn queries_scheduler_when_no_leader_is_known() {
    // The cached region may have no leader while the key already belongs to another region, so the
    // client must ask the scheduler.
    let mut fixture = Fixture::new();
    fixture.settings.scheduler = true;
    fixture.submit_put(None);
    let (first, request) = fixture.next_request().expect("no request");
    fixture.reply(first, request, Err(not_leader(None)));
    fixture.next_request().expect("no retry");
    assert_eq!(fixture.looked_up, [Bytes::from_static(b"k")]);
}

#[test]
fn late_reply_resolves_unknown_outcome() {
    let mut fixture = Fixture::new();
    let id = fixture.submit_put(None);
    let (store, request) = fixture.next_request().expect("no request");
    assert_eq!(fixture.next_request(), None, "command must not be resent");
    assert!(matches!(fixture.operation_state(id), OperationState::Unknown { .. }));
    fixture.reply(store, request, Ok(CommandResult::Put));
    assert!(matches!(fixture.operation_state(id), OperationState::Done { .. }));
}

#[test]
fn late_rejection_fails_operation_with_unknown_outcome() {
    let mut fixture = Fixture::new();
    let id = fixture.submit_put(None);
    let (store, request) = fixture.next_request().expect("no request");
    assert_eq!(fixture.next_request(), None);
    let term = Term::new(7);
    fixture.reply(store, request, Err(ReplyError::StaleCommand { term }));
    assert!(matches!(fixture.operation_state(id), OperationState::Failed { .. }));
}

#[test]
fn stale_command_error_is_retried() {
    let mut fixture = Fixture::new();
    fixture.submit_put(None);
    let (store, request) = fixture.next_request().expect("no request");
    let term = Term::new(7);
    fixture.reply(store, request, Err(ReplyError::StaleCommand { term }));
    assert!(fixture.next_request().is_some());
}

#[test]
fn stale_command_error_is_not_retried_if_user_chose_store() {
    let mut fixture = Fixture::new();
    let id = fixture.submit_put(Some(1));
    let (store, request) = fixture.next_request().expect("no request");
    let term = Term::new(7);
    fixture.reply(store, request, Err(ReplyError::StaleCommand { term }));
    assert!(matches!(fixture.operation_state(id), OperationState::Failed { .. }));
    assert_eq!(fixture.next_request(), None);
}

#[test]
fn invalid_command_is_not_retried() {
    let mut fixture = Fixture::new();
    let id = fixture.submit_put(None);
    let (store, request) = fixture.next_request().expect("no request");
    let (bytes, limit) = (2, 1);
    let error = ReplyError::ValueTooLong { bytes, limit };
    fixture.reply(store, request, Err(error));
    assert!(matches!(fixture.operation_state(id), OperationState::Failed { .. }));
    assert_eq!(fixture.next_request(), None);
}

#[test]
fn key_not_in_region_is_retried_except_for_batches() {
    let region = RegionId::new(1);
    let mut fixture = Fixture::new();
    fixture.settings.scheduler = false;
    let id = fixture.submit_batch();
    let (store, request) = fixture.next_request().expect("no request");
    let error = ReplyError::KeyNotInRegion { region };
    fixture.reply(store, request, Err(error.clone()));
    let at = fixture.now;
    let failed = OperationState::Failed { at, error: error.clone() };
    assert_eq!(fixture.operation_state(id), failed);
    let id = fixture.submit_put(None);
    let (store, request) = fixture.next_request().expect("no request");
    fixture.reply(store, request, Err(error));
    assert_eq!(fixture.operation_state(id), OperationState::Open);
}

#[test]
fn final_error_with_pending_attempt_leaves_outcome_unknown() {
    let mut fixture = Fixture::new();
    (fixture.settings.sessions, fixture.settings.scheduler) =
        (types::settings::Override::On, false);
    let id = fixture.submit_batch();
    let (first, unanswered) = fixture.next_request().expect("no request");
    let (store, request) = fixture.next_request().expect("no retry");
    let next = fixture.submit_put(None);
    let region = RegionId::new(1);
    let error = ReplyError::KeyNotInRegion { region };
    fixture.reply(store, request, Err(error));
    assert!(matches!(fixture.operation_state(id), OperationState::Unknown { .. }));
    let (store, request) = fixture.next_request().expect("no next operation");
    fixture.reply(store, request, Ok(CommandResult::Put));
    assert!(matches!(fixture.operation_state(next), OperationState::Done { .. }));
    fixture.reply(first, unanswered, Ok(CommandResult::Batch));
    assert!(matches!(fixture.operation_state(id), OperationState::Done { .. }));
}

#[test]
fn operation_ends_as_never_sent_if_connections_are_refused() {
    let mut fixture = Fixture::new();
    let id = fixture.submit_put(None);
    let mut tries = 0;
    while let Some((store, request)) = fixture.next_request() {
        fixture.with_client(|client, ctx| client.on_connection_refused(store, request, ctx));
        tries += 1;
    }
    assert!(matches!(fixture.operation_state(id), OperationState::NeverSent { .. }));
    assert!(tries > 3, "{tries}");
}

#[test]
fn not_leader_error_fails_operation_if_user_chose_store() {
    let mut fixture = Fixture::new();
    let id = fixture.submit_put(Some(2));
    let (store, request) = fixture.next_request().expect("no request");
    assert_eq!(store, StoreId::new(2));
    fixture.reply(store, request, Err(not_leader(Some(1))));
    assert!(matches!(fixture.operation_state(id), OperationState::Failed { .. }));
}

#[test]
fn duplicate_reply_is_ignored() {
    let mut fixture = Fixture::new();
    let id = fixture.submit_put(None);
    let (store, request) = fixture.next_request().expect("no request");
    fixture.reply(store, request, Ok(CommandResult::Put));
    let state = fixture.operation_state(id);
    fixture.reply(store, request, Err(not_leader(None)));
    assert_eq!(fixture.operation_state(id), state);
}

/// The leader's response to a lookup.
fn leader_lookup_response() -> Result<CommandResult, ReplyError> {
    epoch_not_match(vec![region(1, "", "", 0)])
}

impl Fixture {
    /// Returns the IDs of the lookups that the client sends to the three stores.
    fn take_lookups(&mut self) -> [RequestId; 3] {
        let mut lookups = SortedMap::new();
        for _ in 0..3 {
            let (store, lookup) = self.next_request().expect("no lookup");
            assert!(!self.client.unanswered.contains_key(&lookup), "not a lookup");
            lookups.insert(store, lookup);
        }
        [1, 2, 3].map(|id| lookups[&StoreId::new(id)])
    }
}

#[test]
fn new_client_looks_up_leader_before_first_command() {
    let mut fixture = Fixture::new();
    fixture.client.last_reply_at.clear();
    let id = fixture.submit_put(None);
    let [_, second, third] = fixture.take_lookups();
    // Store 1 does not respond, but two of three responses are enough.
    let started_at = fixture.now;
    fixture.reply(StoreId::new(3), third, Err(not_leader(Some(2))));
    fixture.reply(StoreId::new(2), second, leader_lookup_response());
    let (store, request) = fixture.next_request().expect("no request");
    assert_eq!(store, StoreId::new(2));
    assert!(fixture.now.since(started_at) <= fixture.settings.latency_ms_max * 1_000);
    fixture.reply(store, request, Ok(CommandResult::Put));
    assert!(matches!(fixture.operation_state(id), OperationState::Done { .. }));
    // The leader has just replied, so the client does not search again.
    fixture.submit_put(None);
    let (store, request) = fixture.next_request().expect("no request");
    assert_eq!(store, StoreId::new(2));
    assert!(fixture.client.unanswered.contains_key(&request));
}

/// The scheduler's route arrives during a leader search, so the command is sent. The remaining
/// lookup responses must not send it a second time.
#[test]
fn late_lookup_response_does_not_resend_command() {
    let mut fixture = Fixture::new();
    fixture.settings.scheduler = true;
    fixture.client.routes = Routes::default();
    let id = fixture.submit_put(None);
    // The scheduler is slow, so the client starts a search.
    let [first, second, _] = fixture.take_lookups();
    fixture.reply(StoreId::new(1), first, leader_lookup_response());
    let route =
        Some(types::scheduler::Route { region: region(1, "", "", 0), leader: Some(peer(1)) });
    fixture.with_client(|client, ctx| client.on_route_reply(RouteReply { id: first, route }, ctx));
    assert_eq!(fixture.client.operations[&id].frame.sendings, 1);
    fixture.reply(StoreId::new(2), second, Err(not_leader(Some(1))));
    assert_eq!(fixture.client.operations[&id].frame.sendings, 1);
}

#[test]
fn search_prefers_leader_named_by_majority() {
    let mut fixture = Fixture::new();
    fixture.client.last_reply_at.clear();
    fixture.submit_put(None);
    let [first, second, third] = fixture.take_lookups();
    fixture.reply(StoreId::new(1), first, leader_lookup_response());
    fixture.reply(StoreId::new(2), second, leader_lookup_response());
    fixture.reply(StoreId::new(3), third, Err(not_leader(Some(2))));
    let (store, _) = fixture.next_request().expect("no request");
    assert_eq!(store, StoreId::new(2));
}

#[test]
fn search_prefers_leader_that_did_not_time_out() {
    for timed_out in [1, 2] {
        let mut fixture = Fixture::new();
        fixture.client.last_reply_at.clear();
        fixture.client.routes.on_timeout(RegionId::new(1), StoreId::new(timed_out));
        fixture.submit_put(None);
        let [first, second, third] = fixture.take_lookups();
        fixture.reply(StoreId::new(1), first, leader_lookup_response());
        fixture.reply(StoreId::new(2), second, leader_lookup_response());
        fixture.reply(StoreId::new(3), third, Err(not_leader(None)));
        let (store, _) = fixture.next_request().expect("no command");
        assert_eq!(store, StoreId::new(3 - timed_out));
    }
}

#[test]
fn circular_leader_hints_trigger_search() {
    let mut fixture = Fixture::new();
    fixture.submit_put(None);
    for _ in 0..REJECTIONS_BEFORE_LEADER_SEARCH {
        let (store, request) = fixture.next_request().expect("no request");
        fixture.reply(store, request, Err(not_leader(Some(3 - store.get()))));
    }
    let [_, _, third] = fixture.take_lookups();
    fixture.reply(StoreId::new(3), third, leader_lookup_response());
    let (store, _) = fixture.next_request().expect("no command");
    assert_eq!(store, StoreId::new(3));
}

#[test]
fn command_is_not_sent_to_unresponsive_leader() {
    let mut fixture = Fixture::new();
    fixture.client.last_reply_at.remove(&StoreId::new(1));
    let id = fixture.submit_put(None);
    while let Some((store, request)) = fixture.next_request() {
        if store == StoreId::new(1) {
            assert!(!fixture.client.unanswered.contains_key(&request), "not a lookup");
        } else {
            fixture.reply(store, request, Err(not_leader(Some(1))));
        }
    }
    let state = fixture.operation_state(id);
    let has_no_effect =
        matches!(state, OperationState::NeverSent { .. } | OperationState::Failed { .. });
    assert!(has_no_effect, "{state:?}");
}

#[test]
fn old_operations_are_evicted_unless_in_progress() {
    let mut fixture = Fixture::new();
    fixture.settings.client_timeout_ms = 600_000;
    let open = fixture.submit_put(None);
    let (_, unanswered) = fixture.next_request().expect("no request");
    for _ in 0..200 {
        fixture.submit_put(None);
        let (store, request) = fixture.next_request().expect("no request");
        assert_ne!(request, unanswered);
        fixture.reply(store, request, Ok(CommandResult::Put));
    }
    assert_eq!(fixture.operation_state(open), OperationState::Open);
    assert_eq!(fixture.client.operations.len(), MAX_FRAME_OPERATIONS + 1);
}

#[test]
fn session_operation_stays_open_while_attempt_is_pending() {
    for via in [None, Some(1)] {
        let mut fixture = Fixture::new();
        fixture.settings.sessions = types::settings::Override::On;
        let id = fixture.submit_put(via);
        let (first, unanswered) = fixture.next_request().expect("no request");
        for _ in 0..100 {
            let (store, request) = fixture.next_request().expect("no retry");
            fixture.reply(store, request, Err(not_leader(None)));
            assert_eq!(fixture.operation_state(id), OperationState::Open);
        }
        fixture.reply(first, unanswered, Ok(CommandResult::Put));
        assert!(matches!(fixture.operation_state(id), OperationState::Done { .. }));
    }
}

#[test]
fn session_abandons_overdue_operation_when_next_is_submitted() {
    let mut fixture = Fixture::new();
    fixture.settings.sessions = types::settings::Override::On;
    let stuck = fixture.submit_put(Some(2));
    let next = fixture.submit_put(None);
    let (store, unanswered) = fixture.next_request().expect("no request");
    assert_eq!(store, StoreId::new(2));
    let (store, request) = fixture.next_request().expect("no next operation");
    assert!(matches!(fixture.operation_state(stuck), OperationState::Unknown { .. }));
    fixture.reply(store, request, Ok(CommandResult::Put));
    assert!(matches!(fixture.operation_state(next), OperationState::Done { .. }));
    fixture.reply(StoreId::new(2), unanswered, Ok(CommandResult::Put));
    assert!(matches!(fixture.operation_state(stuck), OperationState::Done { .. }));

    // An operation that is already overdue ends as soon as the next one is submitted.
    let stuck = fixture.submit_put(Some(2));
    for _ in 0..3 {
        fixture.next_request().expect("no retry");
    }
    assert_eq!(fixture.operation_state(stuck), OperationState::Open);
    let started_at = fixture.now;
    fixture.submit_put(None);
    fixture.next_request().expect("no request");
    assert!(matches!(fixture.operation_state(stuck), OperationState::Unknown { .. }));
    assert!(fixture.now.since(started_at) <= fixture.settings.latency_ms_max * 1_000);
}

fn region(id: u64, start: &'static str, end: &'static str, version: u64) -> Region {
    Region {
        id: RegionId::new(id),
        start: Bytes::from_static(start.as_bytes()),
        end: Bytes::from_static(end.as_bytes()),
        epoch: RegionEpoch { conf_ver: 0, version },
        peers: (1..=3).map(peer).collect(),
    }
}

fn epoch_not_match(current: Vec<Region>) -> Result<CommandResult, ReplyError> {
    Err(ReplyError::EpochNotMatch { current })
}

#[test]
fn split_triggers_immediate_retry_at_same_store() {
    // Test both cases: after the split, the key is in the left region or in the right one.
    for (parts, expected) in
        [(vec![region(1, "", "m", 1)], 1), (vec![region(1, "", "a", 1), region(2, "a", "", 1)], 2)]
    {
        let mut fixture = Fixture::new();
        fixture.submit_put(None);
        let (first, request) = fixture.next_request().expect("no request");
        // The rejection has no leader hint, so the client tries the next store, which is store 2.
        fixture.reply(first, request, Err(not_leader(None)));
        let (mut store, mut request) = fixture.next_request().expect("no request");
        for version in 1..10 {
            let replied_at = fixture.now;
            let mut parts = parts.clone();
            parts.iter_mut().for_each(|part| part.epoch.version = version);
            fixture.reply(store, request, epoch_not_match(parts));
            (store, request) = fixture.next_request().expect("no retry");
            assert_eq!(store, StoreId::new(2));
            let max_latency_us = fixture.settings.latency_ms_max * 1_000;
            assert!(fixture.now.since(replied_at) <= max_latency_us, "retry was delayed");
        }
        let operation = fixture.client.operations.values().next();
        assert_eq!(operation.map(|operation| operation.region.get()), Some(expected));
    }
}

#[test]
fn client_skips_store_that_missed_split() {
    let mut fixture = Fixture::new();
    let id = fixture.submit_put(Some(2));
    let (store, request) = fixture.next_request().expect("no request");
    let parts = vec![region(1, "", "a", 1), region(2, "a", "", 1)];
    fixture.reply(store, request, epoch_not_match(parts));
    fixture.client.allow_any_store(id);
    let (store, request) = fixture.next_request().expect("no request");
    fixture.reply(store, request, Ok(CommandResult::Put));
    // Each store in turn acts as if it missed the split. The client moves on after one reply.
    for outdated in [1, 2, 3].map(StoreId::new) {
        fixture.client.routes.set_leader(RegionId::new(2), outdated);
        fixture.submit_put(None);
        let (store, request) = fixture.next_request().expect("no request");
        assert_eq!(store, outdated);
        let whole = vec![region(2, "", "", 0)];
        fixture.reply(store, request, epoch_not_match(whole));
        let (other, request) = fixture.next_request().expect("no retry");
        assert_ne!(other, outdated);
        fixture.reply(other, request, Ok(CommandResult::Put));
    }
}

/// The invocation times in the history, in milliseconds.
fn invocation_times(fixture: &Fixture) -> Vec<u64> {
    let invocation_times = |event: &HistoryEvent| match event {
        HistoryEvent::Invoked { at, .. } => Some(at.get() / 1_000),
        HistoryEvent::Returned { .. } => None,
    };
    fixture.history.events.iter().filter_map(invocation_times).collect()
}

#[test]
fn invocation_is_recorded_at_first_attempt() {
    let mut fixture = Fixture::new();
    (fixture.settings.sessions, fixture.settings.client_timeout_ms) =
        (types::settings::Override::On, 600_000);
    fixture.client.enable_history();
    fixture.submit_put(None);
    fixture.submit_put(None);
    let (store, request) = fixture.next_request().expect("no request");
    assert_eq!(invocation_times(&fixture), [0]);
    fixture.now = VirtualTime::new(2_000_000);
    fixture.reply(store, request, Ok(CommandResult::Put));
    assert_eq!(invocation_times(&fixture), [0, 2_000]);
    // A retry does not count as another invocation.
    let (store, request) = fixture.next_request().expect("no request");
    fixture.reply(store, request, Err(not_leader(None)));
    fixture.next_request().expect("no retry");
    assert_eq!(invocation_times(&fixture), [0, 2_000]);
}

#[test]
fn never_sent_operation_is_not_recorded() {
    let mut fixture = Fixture::new();
    fixture.client.enable_history();
    fixture.client.routes = Routes::default();
    let id = fixture.submit_put(None);
    // No store responds to the lookups.
    while fixture.next_request().is_some() {}
    assert!(matches!(fixture.operation_state(id), OperationState::NeverSent { .. }));
    assert_eq!(fixture.history.events, []);
}

#[test]
fn scan_retries_region_and_ignores_stale_reply() {
    let mut fixture = Fixture::new();
    let mut left = fixture.client.routes.find(&Bytes::new()).expect("no route").region.clone();
    let mut right = left.clone();
    (left.end, right.start) = (Bytes::from_static(b"m"), Bytes::from_static(b"m"));
    (left.epoch.version, right.epoch.version, right.id) = (2, 2, RegionId::new(2));
    assert!(fixture.client.routes.update(left) && fixture.client.routes.update(right));
    let pair = |key: &'static str| (Bytes::from(key), Bytes::from(key));
    let part = |key| Ok(CommandResult::Scan { pairs: vec![pair(key)] });

    let id = fixture.submit(Command::scan("", "", 10), None);
    let (store, first) = fixture.next_request().expect("no request");
    fixture.reply(store, first, part("a"));
    let (store, timed_out) = fixture.next_request().expect("no second request");
    let (other, retry) = fixture.next_request().expect("no retry");
    assert!(retry != timed_out && fixture.operation_state(id) == OperationState::Open);
    fixture.reply(store, timed_out, part("x"));
    assert_eq!(fixture.operation_state(id), OperationState::Open);
    fixture.reply(other, retry, part("z"));
    let pairs = vec![pair("a"), pair("z")];
    let (at, result) = (fixture.now, CommandResult::Scan { pairs });
    assert_eq!(fixture.operation_state(id), OperationState::Done { at, result });
    assert_eq!(fixture.next_request(), None);
}
