//! Runs a script of all admin commands and crashes a store at each disk write: before the write,
//! after it, and after sending the messages that waited for it. The invariants must hold, no
//! acknowledged write may be lost, no batch may be partially applied, and every disk must be
//! consistent.
//!
//! `cargo test -p mutants --test crashes -- --nocapture` prints the number of crash points per
//! command.

#[path = "../../../../core/raftstore/tests/store/harness.rs"]
mod harness;
#[path = "../support/mod.rs"]
mod support;

use std::collections::BTreeMap;

use cluster::checker_adapter::{changes, data_change};
use invariants::{Checker, Moment, Observation};
use raftstore::RuleRegistry;
use types::{
    id::{ClientId, PeerId, RegionId, StoreId},
    io::{Input, StoreOptions},
    raft::{ConfState, Preset},
    scheduler::{FromScheduler, OperatorStep, ToScheduler},
    store::{
        AdminCommand, AdminRequest, Change, ColumnFamily, Command, CommandResult, PeerMeta, Region,
        Request, RequestId,
    },
    time::VirtualTime,
};

use harness::{CrashPlan, CrashPoint, Loop, Observer, R1, R2, StoreEvent, b, config};
use support::on_two_threads;

/// The region created by the "split in halves" step.
const R3: RegionId = RegionId::new(3);
/// Number of script commands to run after the one that crashes.
const AFTERMATH: usize = 2;

/// The only command without a disk write.
const FORGETS: &str = "a follower forgets its leader";

const fn on(id: u64, store: u64) -> PeerMeta {
    PeerMeta {
        id: PeerId::new(id),
        store: StoreId::new(store),
    }
}

/// A step of the script.
enum ScriptStep {
    /// A command for the leader of a region.
    Ask(RegionId, AdminCommand),
    /// A command for the first follower of a region.
    AskFollower(RegionId, AdminCommand),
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

/// Covers every `AdminCommand`, every `OperatorStep` and automatic log compaction.
static SCRIPTS: [Script; 2] = [
    Script {
        options: |options| options,
        steps: || {
            let step = AdminCommand::Step;
            let ask = ScriptStep::Ask;
            vec![
                (
                    "compaction by hand",
                    ask(R1, AdminCommand::CompactLog { keep: 1 }),
                ),
                (
                    "a learner joins",
                    ask(R1, step(OperatorStep::AddLearner { peer: on(7, 4) })),
                ),
                (
                    "a learner gets a vote",
                    ask(R1, step(OperatorStep::PromoteLearner { peer: on(7, 4) })),
                ),
                (
                    "split at a key",
                    ask(
                        R1,
                        AdminCommand::Split {
                            key: b("k5"),
                            new_region: R2,
                            new_peers: (11..=14).map(PeerId::new).collect(),
                        },
                    ),
                ),
                (
                    "a peer leaves",
                    ask(R2, step(OperatorStep::RemovePeer { peer: on(14, 4) })),
                ),
                (
                    "a peer joins",
                    ask(R2, step(OperatorStep::AddPeer { peer: on(21, 4) })),
                ),
                (
                    "several peers change at once",
                    ask(
                        R2,
                        AdminCommand::ChangeJointly(vec![
                            OperatorStep::RemovePeer { peer: on(21, 4) },
                            OperatorStep::RemovePeer { peer: on(13, 3) },
                            OperatorStep::AddPeer { peer: on(22, 5) },
                        ]),
                    ),
                ),
                (
                    "a snapshot is forced",
                    ask(
                        R2,
                        AdminCommand::SendSnapshot {
                            to: PeerId::new(22),
                        },
                    ),
                ),
                (
                    "transfer of the lead",
                    ask(
                        R2,
                        AdminCommand::TransferLeader {
                            to: PeerId::new(12),
                        },
                    ),
                ),
                (
                    "a follower campaigns",
                    ScriptStep::AskFollower(R1, AdminCommand::Campaign),
                ),
                (
                    FORGETS,
                    ScriptStep::AskFollower(R1, AdminCommand::ForgetLeader),
                ),
                (
                    "split in halves",
                    ask(R1, step(OperatorStep::Split { key: None })),
                ),
                (
                    "compaction by count",
                    ScriptStep::Set(|options| options.log_gc_entries = 5),
                ),
            ]
        },
    },
    Script {
        options: |options| StoreOptions {
            dialect: Preset::Mit6824.dialect(),
            ..options
        },
        steps: || {
            let set = ScriptStep::SetAndWrite(|options| options.max_raft_state_bytes = 200);
            vec![("compaction by bytes", set)]
        },
    },
];

/// Returns an observer that checks the invariants on every event. `what` labels failures.
fn check_invariants(what: String) -> Observer {
    let voters = (1..=3).map(PeerId::new).collect();
    let mut checker = Checker::new();
    checker.begin();
    checker.bootstrap(R1, &ConfState::of_voters(voters));
    Box::new(move |now, event, store, store_event| {
        let at = VirtualTime::new(now.get());
        let mut observe = |observation: Observation<'_>| {
            if let Err(violation) = checker.observe(Moment { at, event }, store, observation) {
                panic!("{what}: {violation}");
            }
        };
        match store_event {
            StoreEvent::Request(request) => observe(Observation::Asked(request)),
            StoreEvent::Output(output) => {
                for fact in &output.facts {
                    observe(Observation::Fact(fact));
                }
                for message in &output.messages {
                    observe(Observation::Sent(message));
                }
                for reply in &output.replies {
                    observe(Observation::Answered(reply));
                }
            }
            StoreEvent::Written(write) => {
                changes(write).for_each(|change| observe(Observation::Disk(&change)));
                observe(Observation::Data(&data_change(write)));
            }
            StoreEvent::Down => observe(Observation::Down),
        }
    })
}

/// Builds a batch that writes the same key and value to two column families.
fn in_two_families(key: &str, value: &str) -> Command {
    let put = |cf| Change {
        cf,
        key: b(key),
        value: Some(b(value)),
    };
    Command::Batch {
        changes: [ColumnFamily::Default, ColumnFamily::Lock].map(put).into(),
    }
}

/// The disk writes of a command, and how many of them had messages waiting.
#[derive(Debug, Default)]
struct Writes {
    numbers: Vec<u64>,
    with_messages: u64,
}

struct Run {
    all: Loop,
    what: String,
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
        let what = match plan {
            Some(CrashPlan { nth, point }) => format!("write {nth}, {point:?}"),
            None => "no crash".to_owned(),
        };
        let observer = check_invariants(what.clone());
        let mut all = Loop::with_observer(5, 3, (script.options)(options), Some(observer));
        all.crash = plan;
        Self {
            all,
            what,
            acknowledged: BTreeMap::new(),
            seq: 0,
        }
    }

    /// Returns the leader's store and the region that contains `key`.
    fn region_of(&self, key: &str) -> Option<(u64, Region)> {
        [R1, R2, R3].into_iter().find_map(|region| {
            let leader = self.all.leader_of(region)?;
            let view = self.all.nodes[leader as usize - 1].peer(region)?;
            let holds = view.region.contains(key.as_bytes());
            holds.then_some((leader, view.region))
        })
    }

    /// Retries a write until it is acknowledged.
    fn write(&mut self, key: &str) {
        for _ in 0..30 {
            if let Some((leader, region)) = self.region_of(key) {
                self.seq += 1;
                let value = self.seq.to_string();
                let id = RequestId {
                    client: ClientId::new(3),
                    seq: self.seq,
                };
                let request = Request {
                    id,
                    region: region.id,
                    epoch: region.epoch,
                    command: in_two_families(key, &value),
                    session: None,
                };
                self.all.deliver(leader, Input::Request(request));
                self.all.run_ms(100);
                self.assert_whole();
                let answers = self.all.answers(id);
                if answers
                    .iter()
                    .any(|reply| reply.result == Ok(CommandResult::Batch))
                {
                    self.acknowledged.insert(key.to_owned(), value);
                    return;
                }
            }
            self.all.run_ms(200);
        }
        panic!("{}: {key} is never written", self.what);
    }

    fn ask(&mut self, region: RegionId, command: AdminCommand, follows: bool) {
        let leader = self.all.elect_in(region);
        let view = self.all.nodes[leader as usize - 1].peer(region);
        let peers = view.map(|view| view.region.peers).unwrap_or_default();
        let others = peers.iter().map(|peer| peer.store.get());
        let other = others.filter(|store| *store != leader).min();
        let to = if follows { other } else { Some(leader) };
        let request = AdminRequest { region, command };
        self.all
            .deliver(to.expect("a region of several"), Input::Admin(request));
        self.give_split_ids();
    }

    /// Stands in for the scheduler by answering requests for split IDs.
    fn give_split_ids(&mut self) {
        for (store, message) in std::mem::take(&mut self.all.to_scheduler) {
            if let ToScheduler::AskSplit { region, key } = message {
                let ids = 31..31 + region.peers.len() as u64;
                let answer = FromScheduler::SplitIds {
                    region: region.id,
                    epoch: region.epoch,
                    key,
                    new_region: R3,
                    new_peers: ids.map(PeerId::new).collect(),
                };
                self.all.deliver(store.get(), Input::FromScheduler(answer));
            }
        }
    }

    fn set(&mut self, change: fn(&mut StoreOptions)) {
        change(&mut self.all.options);
        for n in 1..=5 {
            let options = self.all.options;
            self.all.deliver(n, Input::Options(options));
        }
    }

    fn carry_out(&mut self, step: ScriptStep) {
        match step {
            ScriptStep::Ask(region, command) => self.ask(region, command, false),
            ScriptStep::AskFollower(region, command) => self.ask(region, command, true),
            ScriptStep::Set(change) => self.set(change),
            ScriptStep::SetAndWrite(change) => {
                self.set(change);
                self.write("k2");
            }
        }
        self.all.run_ms(600);
    }

    /// Returns the writes after the first `done`.
    fn writes_since(&self, done: u64) -> Writes {
        let first = done + 1;
        let with_messages = self.all.writes_with_messages.range(first..).count() as u64;
        Writes {
            numbers: (first..=self.all.writes_done).collect(),
            with_messages,
        }
    }

    /// Runs the script, stopping [`AFTERMATH`] commands after a crash. Returns the disk writes
    /// caused by each command and by clients.
    fn play(&mut self, script: &Script) -> Vec<(&'static str, Writes)> {
        for key in ["k1", "k4", "k5", "k9"] {
            self.write(key);
        }
        let is_to_crash = self.all.crash.is_some();
        let mut left = AFTERMATH;
        let mut writes = Vec::new();
        let mut of_clients = Writes::default();
        for (name, step) in (script.steps)() {
            if is_to_crash && self.all.crash.is_none() {
                if left == 0 {
                    break;
                }
                left -= 1;
            }
            let done = self.all.writes_done;
            self.carry_out(step);
            writes.push((name, self.writes_since(done)));
            let done = self.all.writes_done;
            for key in ["k2", "k7"] {
                self.write(key);
            }
            let more = self.writes_since(done);
            of_clients.numbers.extend(more.numbers);
            of_clients.with_messages += more.with_messages;
        }
        writes.push(("writes of clients", of_clients));
        self.all.run_ms(4_000);
        // In 6.824, a new leader appends no no-op, so this write is needed to commit earlier
        // entries.
        self.write("k3");
        self.all.run_ms(1_000);
        writes
    }

    /// Asserts that no store has partially applied a batch.
    fn assert_whole(&self) {
        let nodes = self.all.nodes.iter();
        let peers = nodes.flat_map(|node| [R1, R2, R3].map(|region| node.peer(region)));
        for peer in peers.flatten() {
            let of = |wanted| {
                let pairs = peer.data.iter().filter(move |(cf, ..)| *cf == wanted);
                pairs.map(|(_, key, value)| (key, value))
            };
            let is_whole = of(ColumnFamily::Default).eq(of(ColumnFamily::Lock));
            assert!(is_whole, "{}: {:?}", self.what, peer.data);
        }
    }

    /// Asserts that all acknowledged writes survived and that the disks are consistent.
    fn check(&self) {
        self.assert_whole();
        let what = &self.what;
        for (key, value) in &self.acknowledged {
            let found = self.region_of(key);
            let (leader, region) = found.unwrap_or_else(|| panic!("{what}: nobody has {key}"));
            let view = self.all.nodes[leader as usize - 1].peer(region.id);
            let data = view.expect("it leads").data;
            let held = data.iter().find(|(_, known, _)| known == key.as_bytes());
            let held = held.map(|(.., value)| String::from_utf8_lossy(value).into_owned());
            assert_eq!(held.as_ref(), Some(value), "{what}: {key}");
        }
        self.all.assert_consistent();
    }
}

/// Enumerates every crash point in the scripts.
#[expect(clippy::print_stdout, reason = "the numbers of crashes are useful")]
fn all_crashes() -> Vec<(&'static Script, CrashPlan)> {
    let mut todo = Vec::new();
    for script in &SCRIPTS {
        let mut whole = Run::new(script, None);
        let writes = whole.play(script);
        whole.check();
        for (name, writes) in writes {
            let count = writes.numbers.len() as u64;
            assert!(name == FORGETS || count > 0, "{name} writes nothing");
            // If no message waits for a write, two of its three crash points are equivalent.
            println!(
                "{name}: {} crashes at {count} writes",
                2 * count + writes.with_messages
            );
            for nth in writes.numbers {
                let has_messages = whole.all.writes_with_messages.contains(&nth);
                let points = CrashPoint::ALL.into_iter();
                let points =
                    points.filter(|point| *point != CrashPoint::AfterMessages || has_messages);
                todo.extend(points.map(|point| (script, CrashPlan { nth, point })));
            }
        }
    }
    println!("{} crashes", todo.len());
    assert!(todo.len() >= 500, "{} crashes", todo.len());
    todo
}

fn crash_at(todo: Vec<(&'static Script, CrashPlan)>) {
    on_two_threads(todo, |(script, plan)| {
        let mut run = Run::new(script, Some(plan));
        run.play(script);
        run.check();
        assert!(run.all.crash.is_none(), "{}: no crash happened", run.what);
    });
}

/// Sampling stride for the default test. It is coprime with the number of crash point kinds.
const SHARE: usize = 7;

#[test]
fn admin_commands_survive_sampled_crash_points() {
    crash_at(all_crashes().into_iter().step_by(SHARE).collect());
}

#[test]
#[ignore = "further crashes"]
fn admin_commands_survive_remaining_crash_points() {
    let crashes = all_crashes().into_iter().enumerate();
    let others = crashes.filter(|(nth, _)| !nth.is_multiple_of(SHARE));
    crash_at(others.map(|(_, crash)| crash).collect());
}

#[test]
fn crash_harness_detects_injected_bug() {
    let broken = || {
        let mut run = Run::new(&SCRIPTS[0], None);
        run.all.rules = Some((
            RuleRegistry::new(mutants::rules),
            "peers_in_the_order_of_a_map",
        ));
        for n in 1..=5 {
            run.all.restart(n);
        }
        run.play(&SCRIPTS[0]);
    };
    let panic = std::panic::catch_unwind(broken).expect_err("replicas disagree on a new region");
    let message = panic.downcast_ref::<String>().expect("a message");
    assert!(message.starts_with("no crash: M8"), "{message}");
}
