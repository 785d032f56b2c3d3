use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use frames::OperationState;
use types::{
    codec,
    event::EventId,
    id::{ClientId, OperationId},
    store::{ColumnFamily, Command, CommandResult},
    time::VirtualTime,
    verdict::HistoryVerdict,
};

use super::*;

fn new_generator(plan: WorkloadPlan) -> OperationGenerator {
    OperationGenerator::new(plan, KeyTable::new(&plan), 1, 1, ClientId::new(2))
}

/// Generates 1,000 random commands for one client.
fn generate_commands(plan: WorkloadPlan) -> Vec<Command> {
    let mut generator = new_generator(plan);
    let event = |seq| EventId { segment: 1, seq };
    let draw = |seq| generator.generate_command(ClientId::new(2), event(seq));
    (1..=1_000).map(draw).collect()
}

#[test]
fn command_mix_matches_plan() {
    let plan = WorkloadPlan {
        put_permille: 200,
        delete_permille: 100,
        append_permille: 250,
        scan_permille: 50,
        compare_and_set_permille: 150,
        batch_permille: 100,
        ..WorkloadPlan::default()
    };
    let mut counts = [0_u32; 7];
    for command in generate_commands(plan) {
        counts[match command {
            Command::Put { .. } => 0,
            Command::Delete { .. } => 1,
            Command::Append { .. } => 2,
            Command::Scan { .. } => 3,
            Command::CompareAndSet { .. } => 4,
            Command::Batch { .. } => 5,
            Command::Get { .. } | Command::ReplicaRead { .. } => 6,
        }] += 1;
    }
    for (count, share) in counts.into_iter().zip([200, 100, 250, 50, 150, 100, 150]) {
        assert!(count.abs_diff(share) < 40, "{counts:?}");
    }
}

#[test]
fn column_family_mix_matches_plan() {
    let plan =
        WorkloadPlan { batch_permille: 300, family_permille: 400, ..WorkloadPlan::default() };
    let mut counts: BTreeMap<ColumnFamily, usize> = BTreeMap::new();
    let commands = generate_commands(plan);
    for (cf, _) in commands.iter().flat_map(Command::keys) {
        *counts.entry(cf).or_default() += 1;
    }
    let all: usize = counts.values().sum();
    for (cf, share) in ColumnFamily::ALL.into_iter().zip([600, 200, 200]) {
        let permille = counts[&cf] * 1_000 / all;
        assert!(permille.abs_diff(share) < 40, "{permille} of {share}: {cf:?}");
    }
}

#[test]
fn written_values_are_unique() {
    let plan = WorkloadPlan {
        put_permille: 250,
        append_permille: 250,
        compare_and_set_permille: 250,
        batch_permille: 150,
        ..WorkloadPlan::default()
    };
    let values = |command: Command| match command {
        Command::Put { value, .. } | Command::Append { value, .. } => vec![value],
        Command::CompareAndSet { new, .. } => vec![new],
        Command::Batch { changes } => {
            let changes = changes.into_iter();
            changes.filter_map(|change| change.value).collect()
        }
        _ => Vec::new(),
    };
    let values: Vec<Bytes> = generate_commands(plan).into_iter().flat_map(values).collect();
    let distinct: BTreeSet<&Bytes> = values.iter().collect();
    assert!(values.len() > 800 && distinct.len() == values.len());
}

#[test]
fn key_frequencies_match_distribution() {
    let counts_of = |key_choice| {
        let plan = WorkloadPlan { keys: 50, key_choice, ..WorkloadPlan::default() };
        let mut counts: BTreeMap<Bytes, u32> = BTreeMap::new();
        for command in generate_commands(plan) {
            *counts.entry(command.key().clone()).or_default() += 1;
        }
        ["k000", "k001", "k049"].map(|key| counts.get(key.as_bytes()).copied().unwrap_or(0))
    };
    let [first, second, last] = counts_of(KeyChoice::Zipf);
    // The sum of 1/n for 50 keys is 4.499, so the first key should be chosen about 1000 / 4.499 =
    // 222 times.
    assert!((190..260).contains(&first), "{first} of 1000");
    assert!((90..135).contains(&second), "{second} of 1000");
    assert!(last < 15, "{last} of 1000");
    let even = counts_of(KeyChoice::Uniform);
    assert!(even.iter().all(|count| (8..35).contains(count)), "{even:?}");
}

#[test]
fn largest_zipf_table_has_no_zero_weights() {
    let plan = WorkloadPlan {
        keys: MAX_WORKLOAD_KEYS,
        key_choice: KeyChoice::Zipf,
        ..WorkloadPlan::default()
    };
    let KeyTable::Weights(sums) = KeyTable::new(&plan) else {
        panic!("expected a weighted table");
    };
    assert_eq!(sums.len() as u64, u64::from(MAX_WORKLOAD_KEYS));
    assert!(sums.is_sorted_by(|a, b| a < b), "a key has no weight");
}

#[test]
fn compare_and_set_expects_last_seen_value() {
    let mut generator = new_generator(WorkloadPlan {
        keys: 1,
        put_permille: 0,
        delete_permille: 0,
        compare_and_set_permille: 1_000,
        ..WorkloadPlan::default()
    });
    let mut seq = 0;
    let mut next = |generator: &mut OperationGenerator| {
        seq += 1;
        generator.generate_command(ClientId::new(2), EventId { segment: 1, seq })
    };
    let expected = |command: &Command| match command {
        Command::CompareAndSet { expected, .. } => expected.clone(),
        other => panic!("{other:?}"),
    };
    let cas_result = |swapped, found: Option<&'static str>| CommandResult::CompareAndSet {
        swapped,
        found: found.map(|value| Bytes::from_static(value.as_bytes())),
    };
    let first = next(&mut generator);
    assert_eq!(expected(&first), None);
    generator.cache_result(&first, &cas_result(false, Some("other")));
    let second = next(&mut generator);
    assert_eq!(expected(&second).as_deref(), Some(&b"other"[..]));
    generator.cache_result(&second, &cas_result(true, Some("other")));
    let third = next(&mut generator);
    assert_eq!(expected(&third).as_deref(), Some(&b"C2@1.2"[..]));
}

#[test]
fn out_of_range_plan_is_invalid() {
    type Mutation = fn(&mut WorkloadPlan);
    let mutate: [Mutation; 11] = [
        |plan| plan.clients = 0,
        |plan| plan.clients = MAX_WORKLOAD_CLIENTS + 1,
        |plan| plan.keys = 0,
        |plan| plan.keys = MAX_WORKLOAD_KEYS + 1,
        |plan| plan.think_ms_max = 0,
        |plan| plan.think_ms_max = MAX_WORKLOAD_THINK_MS + 1,
        |plan| plan.append_permille = 401,
        |plan| plan.family_permille = 1_001,
        |plan| plan.scan_permille = u32::MAX,
        |plan| plan.client_loop = ClientLoop::Open { open_max: 0 },
        |plan| plan.client_loop = ClientLoop::Open { open_max: 65 },
    ];
    assert!(WorkloadPlan::default().is_valid());
    for (nth, mutate) in mutate.iter().enumerate() {
        let mut plan = WorkloadPlan::default();
        mutate(&mut plan);
        assert!(!plan.is_valid(), "{nth}");
    }
}

/// Feeds the checker events from two clients. Client 2 runs many operations while client 1 waits
/// for each reply.
struct CheckedClients {
    checker: HistoryChecker,
    last: u64,
}

impl CheckedClients {
    fn record_invocation(&mut self, client: u64, command: Command) -> (ClientId, OperationId) {
        self.last += 1;
        let (client, operation) = (ClientId::new(client), OperationId::new(self.last));
        self.checker.observe(&HistoryEvent::Invoked {
            client,
            operation,
            at: VirtualTime::ZERO,
            command,
        });
        (client, operation)
    }

    fn record_return(
        &mut self,
        (client, operation): (ClientId, OperationId),
        state: OperationState,
    ) {
        self.checker.observe(&HistoryEvent::Returned {
            client,
            operation,
            at: VirtualTime::ZERO,
            state,
        });
    }

    fn record_success(&mut self, id: (ClientId, OperationId), result: CommandResult) {
        let at = VirtualTime::ZERO;
        self.record_return(id, OperationState::Done { at, result });
    }

    /// Records 2,000 puts by client 2 to a key that client 1 does not read.
    fn record_puts_to_other_key(&mut self) {
        for _ in 0..2_000 {
            let (key, value) = (Bytes::from_static(b"other"), Bytes::new());
            let put = self.record_invocation(2, Command::put(key, value));
            self.record_success(put, CommandResult::Put);
        }
    }
}

#[test]
fn reply_long_after_timeout_is_still_checked() {
    let key = || Bytes::from_static(b"k");
    let mut clients = CheckedClients { checker: HistoryChecker::new(true), last: 0 };
    for round in 0..20 {
        let get = clients.record_invocation(1, Command::get(key()));
        if round % 2 == 1 {
            // The client times out, but the reply still arrives.
            let since = VirtualTime::ZERO;
            clients.record_return(get, OperationState::Unknown { since });
        }
        clients.record_puts_to_other_key();
        // Simulate another worker resuming from the serialized checker.
        clients.checker =
            codec::decode(&codec::encode(&clients.checker)).expect("checker should round-trip");
        clients.record_success(get, CommandResult::Get { value: None });
        assert_eq!(clients.checker.check().verdict, HistoryVerdict::Linearizable);
    }
    let get = clients.record_invocation(1, Command::get(key()));
    clients.record_puts_to_other_key();
    let value = Some(Bytes::from_static(b"never written"));
    clients.record_success(get, CommandResult::Get { value });
    let HistoryVerdict::Broken(unplaced) = clients.checker.check().verdict else {
        panic!("the checker accepted a value that was never written");
    };
    assert_eq!((unplaced.operation.client, unplaced.operation.operation), get);
}

#[test]
fn wrong_reply_to_a_timed_out_write_is_reported() {
    let mut clients = CheckedClients::new();
    let found = Some(Bytes::from_static(b"never written"));
    let command = Command::CompareAndSet { key: "k".into(), expected: None, new: "1".into() };
    let write = clients.record_invocation(1, command);
    clients.record_return(write, OperationState::Unknown { since: VirtualTime::ZERO });
    clients.record_success(write, CommandResult::CompareAndSet { swapped: false, found });
    assert!(matches!(clients.checker.check().verdict, HistoryVerdict::Broken(_)));
}

impl CheckedClients {
    fn new() -> Self {
        let checker = HistoryChecker::new(true);
        Self { checker, last: 0 }
    }

    fn record_get(&mut self, command: Command, value: &'static str) -> OperationId {
        let get = self.record_invocation(1, command);
        let value = Some(Bytes::from_static(value.as_bytes()));
        self.record_success(get, CommandResult::Get { value });
        get.1
    }
}

fn stale_get() -> Command {
    Command::get("k").with_consistency(types::replica_read::Consistency::Stale)
}

#[test]
fn violation_after_stale_read_is_still_reported() {
    let mut clients = CheckedClients::new();
    for value in ["old", "new"] {
        let put = clients.record_invocation(1, Command::put("k", value));
        clients.record_success(put, CommandResult::Put);
    }
    clients.record_get(stale_get(), "new");
    assert_eq!(clients.checker.check().witness(), None);

    let stale = clients.record_get(stale_get(), "old");
    let check = clients.checker.check();
    let (witness, cause) = check.witness().expect("the read is stale");
    assert_eq!(cause, Some(types::verdict::Cause::StaleRead));
    assert_eq!((witness.operation.operation, witness.prefix.len()), (stale, 2));
    assert_eq!(check.verdict, HistoryVerdict::Linearizable);

    let consistency = types::replica_read::Consistency::Linearizable;
    let faulty = clients.record_get(Command::get("k").with_consistency(consistency), "old");
    let check = clients.checker.check();
    let (witness, cause) = check.witness().expect("the read is stale");
    assert_eq!((witness.operation.operation, cause), (faulty, None));
}

/// If the stale read counted, "a" would be the later write, and the correct get would be blamed.
#[test]
fn stale_read_does_not_order_concurrent_writes() {
    let mut clients = CheckedClients::new();
    let first = clients.record_invocation(2, Command::put("k", "a"));
    let second = clients.record_invocation(3, Command::put("k", "b"));
    clients.record_success(first, CommandResult::Put);
    clients.record_success(second, CommandResult::Put);
    clients.record_get(stale_get(), "a");
    clients.record_get(Command::get("k"), "b");
    assert_eq!(clients.checker.check().verdict, HistoryVerdict::Linearizable);
}

impl CheckedClients {
    fn record_put(&mut self, key: &'static str, value: &'static str) {
        let put = self.record_invocation(1, Command::put(key, value));
        self.record_success(put, CommandResult::Put);
    }

    fn is_broken(&self) -> bool {
        matches!(self.checker.check().verdict, HistoryVerdict::Broken(_))
    }
}

#[test]
fn stale_read_may_return_only_values_that_were_written() {
    let cases = [
        ("old", false),
        ("old+1", false),
        ("+1", false),
        ("ol", true),
        ("+1old", true),
        ("failed", true),
        ("", true),
    ];
    for (value, is_broken) in cases {
        let mut clients = CheckedClients::new();
        clients.record_put("k", "old");
        let append =
            clients.record_invocation(1, Command::Append { key: "k".into(), value: "+1".into() });
        clients.record_success(append, CommandResult::Append);
        let failed = clients.record_invocation(1, Command::put("k", "failed"));
        clients.record_return(failed, OperationState::NeverSent { at: VirtualTime::ZERO });
        clients.record_put("k", "new");
        clients.record_get(stale_get(), value);
        assert_eq!(clients.is_broken(), is_broken, "{value}");
        assert_eq!(clients.checker.check().attributed.is_some(), !is_broken, "{value}");
    }
}

/// Pairs of a key and a value.
type Pairs = &'static [(&'static str, &'static str)];

fn scan_result(pairs: Pairs) -> CommandResult {
    let pairs = pairs.iter().map(|(key, value)| (Bytes::from(*key), Bytes::from(*value)));
    CommandResult::Scan { pairs: pairs.collect() }
}

/// Checks a scan of `[b, e)` after puts to `a`, `b`, `c` and `e`, with both checkers.
fn is_scan_accepted(limit: u32, pairs: Pairs) -> bool {
    let puts = ["a", "b", "c", "e"].map(|key| (Command::put(key, "1"), CommandResult::Put));
    let scan = (Command::scan("b", "e", limit), scan_result(pairs));
    let mut history = History::default();
    for (nth, (command, result)) in (1..).zip(puts.into_iter().chain([scan])) {
        let (client, operation) = (ClientId::new(1), OperationId::new(nth));
        let at = VirtualTime::new(10 * nth);
        history.push(HistoryEvent::Invoked { client, operation, at, command });
        let state = OperationState::Done { at, result };
        history.push(HistoryEvent::Returned { client, operation, at, state });
    }
    let offline = history.convert().is_ok_and(|operations| {
        let history = linearizability::History::new(operations).expect("the history is valid");
        let report = linearizability::check(&history, linearizability::Budget::default());
        matches!(report.verdict, linearizability::Verdict::Linearizable { .. })
    });
    let mut live = HistoryChecker::new(true);
    history.events.iter().for_each(|event| live.observe(event));
    assert_eq!(live.check().verdict == HistoryVerdict::Linearizable, offline, "{pairs:?}");
    offline
}

#[test]
fn scan_is_checked_as_one_read_per_key() {
    assert!(is_scan_accepted(9, &[("b", "1"), ("c", "1")]));
    assert!(is_scan_accepted(1, &[("b", "1")]));
    assert!(is_scan_accepted(0, &[]));
    let wrong: [(u32, Pairs); 9] = [
        (9, &[]),
        (9, &[("b", "1")]),
        (1, &[("c", "1")]),
        (9, &[("b", "1"), ("c", "2")]),
        (9, &[("b", "1"), ("c", "1"), ("d", "1")]),
        (9, &[("b", "1"), ("c", "1"), ("e", "1")]),
        (9, &[("c", "1"), ("b", "1")]),
        (9, &[("b", "1"), ("b", "1"), ("c", "1")]),
        (1, &[("b", "1"), ("c", "1")]),
    ];
    for (limit, pairs) in wrong {
        assert!(!is_scan_accepted(limit, pairs), "{limit}: {pairs:?}");
    }
}

#[test]
fn scan_may_miss_a_key_that_is_created_meanwhile() {
    let results: [Pairs; 2] = [&[], &[("k", "1")]];
    for pairs in results {
        let mut clients = CheckedClients::new();
        let scan = clients.record_invocation(2, Command::scan("", "", 9));
        clients.record_put("k", "1");
        clients.record_success(scan, scan_result(pairs));
        assert!(!clients.is_broken(), "{pairs:?}");
    }
}
