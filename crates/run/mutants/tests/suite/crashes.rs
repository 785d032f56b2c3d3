//! Runs a script of all admin commands and crashes a store at each disk write: before the write,
//! after it, and after sending the messages that waited for it. The invariants must hold, no
//! acknowledged write may be lost, no batch may be partially applied, and every disk must be
//! consistent.
//!
//! `cargo test -p mutants crashes:: -- --nocapture` prints the number of crash points per
//! command.

use std::collections::BTreeMap;

use raftstore::RuleRegistry;
use types::{
    id::{ClientId, PeerId, RegionId, StoreId},
    io::{Input, StoreOptions},
    raft::Preset,
    scheduler::{FromScheduler, OperatorStep, ToScheduler},
    store::{
        AdminCommand, AdminRequest, Change, ColumnFamily, Command, CommandResult, PeerMeta, Region,
        Request, RequestId,
    },
};

use harness::searches::map_on_two_threads;
use harness::store::observer::invariant_observer;
use harness::store::{CrashPlan, CrashPoint, R1, R2, TestEnv, config, to_bytes};

/// The region created by the "split in half" step.
const SPLIT_REGION: RegionId = RegionId::new(3);
/// Number of script commands to run after the one that crashes.
const COMMANDS_AFTER_CRASH: usize = 2;

/// The name of the only script step that causes no disk write.
const FORGET_LEADER_STEP: &str = "forget leader";

const fn peer_on_store(id: u64, store: u64) -> PeerMeta {
    PeerMeta { id: PeerId::new(id), store: StoreId::new(store) }
}

/// A step of the script.
enum ScriptStep {
    /// A command for the leader of a region.
    ToLeader(RegionId, AdminCommand),
    /// A command for the first follower of a region.
    ToFollower(RegionId, AdminCommand),
    /// Changes a setting on every store.
    Set(fn(&mut StoreOptions)),
    /// Changes a setting and then writes, since some settings take effect only when the log grows.
    SetAndWrite(fn(&mut StoreOptions)),
}

/// Store options and a list of named steps.
struct Script {
    options: fn(StoreOptions) -> StoreOptions,
    steps: fn() -> Vec<(&'static str, ScriptStep)>,
}

/// The scripts to run. Together they cover every `AdminCommand`, every `OperatorStep` and automatic
/// log compaction. Merges are covered by `tests/merge`.
static SCRIPTS: [Script; 2] = [
    Script {
        options: |options| options,
        steps: || {
            let step = AdminCommand::Step;
            let to_leader = ScriptStep::ToLeader;
            vec![
                ("manual compaction", to_leader(R1, AdminCommand::CompactLog { keep: 1 })),
                (
                    "add learner",
                    to_leader(R1, step(OperatorStep::AddLearner { peer: peer_on_store(7, 4) })),
                ),
                (
                    "promote learner",
                    to_leader(R1, step(OperatorStep::PromoteLearner { peer: peer_on_store(7, 4) })),
                ),
                (
                    "split at a key",
                    to_leader(
                        R1,
                        AdminCommand::Split {
                            key: to_bytes("k5"),
                            new_region: R2,
                            new_peers: (11..=14).map(PeerId::new).collect(),
                        },
                    ),
                ),
                (
                    "remove peer",
                    to_leader(R2, step(OperatorStep::RemovePeer { peer: peer_on_store(14, 4) })),
                ),
                (
                    "add peer",
                    to_leader(R2, step(OperatorStep::AddPeer { peer: peer_on_store(21, 4) })),
                ),
                (
                    "joint membership change",
                    to_leader(
                        R2,
                        AdminCommand::ChangeJointly(vec![
                            OperatorStep::RemovePeer { peer: peer_on_store(21, 4) },
                            OperatorStep::RemovePeer { peer: peer_on_store(13, 3) },
                            OperatorStep::AddPeer { peer: peer_on_store(22, 5) },
                        ]),
                    ),
                ),
                (
                    "force snapshot",
                    to_leader(R2, AdminCommand::SendSnapshot { to: PeerId::new(22) }),
                ),
                (
                    "transfer leader",
                    to_leader(R2, AdminCommand::TransferLeader { to: PeerId::new(12) }),
                ),
                ("a follower campaigns", ScriptStep::ToFollower(R1, AdminCommand::Campaign)),
                (FORGET_LEADER_STEP, ScriptStep::ToFollower(R1, AdminCommand::ForgetLeader)),
                ("split in half", to_leader(R1, step(OperatorStep::Split { key: None }))),
                ("compaction by count", ScriptStep::Set(|options| options.log_gc_entries = 5)),
            ]
        },
    },
    Script {
        options: |options| StoreOptions { dialect: Preset::Mit6824.dialect(), ..options },
        steps: || {
            let set = ScriptStep::SetAndWrite(|options| options.max_raft_state_bytes = 200);
            vec![("compaction by bytes", set)]
        },
    },
];

/// Builds a batch that writes the same key and value to two column families.
fn two_cf_batch(key: &str, value: &str) -> Command {
    let put = |cf| Change { cf, key: to_bytes(key), value: Some(to_bytes(value)) };
    Command::Batch { changes: [ColumnFamily::Default, ColumnFamily::Lock].map(put).into() }
}

/// Counts of the disk writes that a command caused, including how many of them had messages waiting
/// for their completion.
#[derive(Debug, Default)]
struct Writes {
    numbers: Vec<u64>,
    with_messages: u64,
}

struct Run {
    cluster: TestEnv,
    label: String,
    acknowledged: BTreeMap<String, String>,
    seq: u64,
}

impl Run {
    fn new(script: &Script, plan: Option<CrashPlan>) -> Self {
        let options = StoreOptions {
            log_gc_entries: 0,
            snapshot_chunk_bytes: 150,
            ..config(1, 1, 1).options
        };
        let label = match plan {
            Some(CrashPlan { nth, point }) => format!("write {nth}, {point:?}"),
            None => "no crash".to_owned(),
        };
        let observer = invariant_observer(label.clone());
        let mut cluster = TestEnv::with_observer(5, 3, (script.options)(options), Some(observer));
        cluster.crash = plan;
        Self { cluster, label, acknowledged: BTreeMap::new(), seq: 0 }
    }

    /// Finds the region that contains `key`. Returns the store ID of its leader, and the region.
    fn locate_key(&self, key: &str) -> Option<(u64, Region)> {
        [R1, R2, SPLIT_REGION].into_iter().find_map(|region| {
            let leader = self.cluster.leader_of(region)?;
            let view = self.cluster.nodes[leader as usize - 1].peer(region)?;
            let holds = view.region.contains(key.as_bytes());
            holds.then_some((leader, view.region))
        })
    }

    /// Retries a write until it is acknowledged.
    fn write_key(&mut self, key: &str) {
        for _ in 0..30 {
            if let Some((leader, region)) = self.locate_key(key) {
                self.seq += 1;
                let value = self.seq.to_string();
                let id = RequestId { client: ClientId::new(3), seq: self.seq };
                let request = Request {
                    id,
                    region: region.id,
                    epoch: region.epoch,
                    command: two_cf_batch(key, &value),
                    session: None,
                };
                self.cluster.deliver(leader, Input::Request(request));
                self.cluster.run_ms(100);
                self.assert_batches_atomic();
                let answers = self.cluster.replies_to(id);
                if answers.iter().any(|reply| reply.result == Ok(CommandResult::Batch)) {
                    self.acknowledged.insert(key.to_owned(), value);
                    return;
                }
            }
            self.cluster.run_ms(200);
        }
        panic!("{}: failed to write {key}", self.label);
    }

    fn send_admin_command(&mut self, region: RegionId, command: AdminCommand, to_follower: bool) {
        let leader = self.cluster.wait_for_leader_of(region);
        let view = self.cluster.nodes[leader as usize - 1].peer(region);
        let peers = view.map(|view| view.region.peers).unwrap_or_default();
        let others = peers.iter().map(|peer| peer.store.get());
        let other = others.filter(|store| *store != leader).min();
        let to = if to_follower { other } else { Some(leader) };
        let request = AdminRequest { region, command };
        self.cluster.deliver(to.expect("region has no follower"), Input::Admin(request));
        self.allocate_split_ids();
    }

    /// Stands in for the scheduler by answering requests for split IDs.
    fn allocate_split_ids(&mut self) {
        for (store, message) in std::mem::take(&mut self.cluster.to_scheduler) {
            if let ToScheduler::AskSplit { region, key } = message {
                let ids = 31..31 + region.peers.len() as u64;
                let answer = FromScheduler::SplitIds {
                    region: region.id,
                    epoch: region.epoch,
                    key,
                    new_region: SPLIT_REGION,
                    new_peers: ids.map(PeerId::new).collect(),
                };
                self.cluster.deliver(store.get(), Input::FromScheduler(answer));
            }
        }
    }

    fn update_store_options(&mut self, change: fn(&mut StoreOptions)) {
        change(&mut self.cluster.options);
        for n in 1..=5 {
            let options = self.cluster.options;
            self.cluster.deliver(n, Input::Options(options));
        }
    }

    fn run_step(&mut self, step: ScriptStep) {
        match step {
            ScriptStep::ToLeader(region, command) => {
                self.send_admin_command(region, command, false);
            }
            ScriptStep::ToFollower(region, command) => {
                self.send_admin_command(region, command, true);
            }
            ScriptStep::Set(change) => self.update_store_options(change),
            ScriptStep::SetAndWrite(change) => {
                self.update_store_options(change);
                self.write_key("k2");
            }
        }
        self.cluster.run_ms(600);
    }

    /// Returns the disk writes that completed after the first `done` writes.
    fn writes_since(&self, done: u64) -> Writes {
        let first = done + 1;
        let with_messages = self.cluster.writes_with_messages.range(first..).count() as u64;
        Writes { numbers: (first..=self.cluster.writes_done).collect(), with_messages }
    }

    /// Runs the script, stopping [`COMMANDS_AFTER_CRASH`] commands after a crash. Returns the disk
    /// writes caused by each command and by clients.
    fn run_script(&mut self, script: &Script) -> Vec<(&'static str, Writes)> {
        for key in ["k1", "k4", "k5", "k9"] {
            self.write_key(key);
        }
        let has_crash_plan = self.cluster.crash.is_some();
        let mut left = COMMANDS_AFTER_CRASH;
        let mut writes = Vec::new();
        let mut client_writes = Writes::default();
        for (name, step) in (script.steps)() {
            if has_crash_plan && self.cluster.crash.is_none() {
                if left == 0 {
                    break;
                }
                left -= 1;
            }
            let done = self.cluster.writes_done;
            self.run_step(step);
            writes.push((name, self.writes_since(done)));
            let done = self.cluster.writes_done;
            for key in ["k2", "k7"] {
                self.write_key(key);
            }
            let more = self.writes_since(done);
            client_writes.numbers.extend(more.numbers);
            client_writes.with_messages += more.with_messages;
        }
        writes.push(("client writes", client_writes));
        self.cluster.run_ms(4_000);
        // With the 6.824 preset, a new leader does not append a no-op entry, so this write is
        // needed to commit earlier entries.
        self.write_key("k3");
        self.cluster.run_ms(1_000);
        writes
    }

    /// Asserts that no store has partially applied a batch.
    fn assert_batches_atomic(&self) {
        let nodes = self.cluster.nodes.iter();
        let peers = nodes.flat_map(|node| [R1, R2, SPLIT_REGION].map(|region| node.peer(region)));
        for peer in peers.flatten() {
            let pairs_in = |wanted| {
                let pairs = peer.data.iter().filter(move |(cf, ..)| *cf == wanted);
                pairs.map(|(_, key, value)| (key, value))
            };
            let is_atomic = pairs_in(ColumnFamily::Default).eq(pairs_in(ColumnFamily::Lock));
            assert!(is_atomic, "{}: {:?}", self.label, peer.data);
        }
    }

    /// Asserts that all acknowledged writes survived and that the disks are consistent.
    fn assert_data_intact(&self) {
        self.assert_batches_atomic();
        let label = &self.label;
        for (key, value) in &self.acknowledged {
            let found = self.locate_key(key);
            let (leader, region) =
                found.unwrap_or_else(|| panic!("{label}: no leader found for {key}"));
            let view = self.cluster.nodes[leader as usize - 1].peer(region.id);
            let data = view.expect("leader has no peer").data;
            let held = data.iter().find(|(_, known, _)| known == key.as_bytes());
            let held = held.map(|(.., value)| String::from_utf8_lossy(value).into_owned());
            assert_eq!(held.as_ref(), Some(value), "{label}: {key}");
        }
        self.cluster.assert_consistent();
    }
}

/// Enumerates every crash point in the scripts.
#[expect(clippy::print_stdout, reason = "prints the crash point counts")]
fn all_crash_points() -> Vec<(&'static Script, CrashPlan)> {
    let mut cases = Vec::new();
    for script in &SCRIPTS {
        let mut baseline = Run::new(script, None);
        let writes = baseline.run_script(script);
        baseline.assert_data_intact();
        for (name, writes) in writes {
            let count = writes.numbers.len() as u64;
            assert!(name == FORGET_LEADER_STEP || count > 0, "{name} caused no disk write");
            // If no message waits for a disk write, crashing after the write is equivalent to
            // crashing after sending the messages.
            println!("{name}: {} crashes at {count} writes", 2 * count + writes.with_messages);
            for nth in writes.numbers {
                let has_messages = baseline.cluster.writes_with_messages.contains(&nth);
                let points = CrashPoint::ALL.into_iter();
                let points =
                    points.filter(|point| *point != CrashPoint::AfterMessages || has_messages);
                cases.extend(points.map(|point| (script, CrashPlan { nth, point })));
            }
        }
    }
    println!("{} crashes", cases.len());
    assert!(cases.len() >= 500, "{} crashes", cases.len());
    cases
}

fn run_crash_cases(cases: Vec<(&'static Script, CrashPlan)>) {
    map_on_two_threads(cases, |(script, plan)| {
        let mut run = Run::new(script, Some(plan));
        run.run_script(script);
        run.assert_data_intact();
        assert!(run.cluster.crash.is_none(), "{}: no crash happened", run.label);
    });
}

/// The default test runs only every nth crash point. This stride is coprime with the number of
/// crash point kinds, so that the sample includes every kind.
const SAMPLE_STRIDE: usize = 7;

#[test]
fn admin_commands_survive_sampled_crash_points() {
    run_crash_cases(all_crash_points().into_iter().step_by(SAMPLE_STRIDE).collect());
}

#[test]
fn crash_harness_detects_injected_bug() {
    let run_with_bug = || {
        let mut run = Run::new(&SCRIPTS[0], None);
        run.cluster.rules =
            Some((RuleRegistry::new(mutants::store_rules), "split_peer_order_inconsistent"));
        for n in 1..=5 {
            run.cluster.restart(n);
        }
        run.run_script(&SCRIPTS[0]);
    };
    let panic =
        std::panic::catch_unwind(run_with_bug).expect_err("replicas disagree on a new region");
    let message = panic.downcast_ref::<String>().expect("panic payload should be a string");
    assert!(message.starts_with("no crash: M8"), "{message}");
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more crash points"]
    fn admin_commands_survive_extended_crash_point_set() {
        let crashes = all_crash_points().into_iter().enumerate();
        let others = crashes.filter(|(nth, _)| !nth.is_multiple_of(SAMPLE_STRIDE));
        run_crash_cases(others.map(|(_, crash)| crash).collect());
    }
}
