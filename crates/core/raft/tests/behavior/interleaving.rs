//! Property tests over random interleavings of messages, disk writes and crashes.

use std::collections::BTreeMap;

use bytes::Bytes;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{RngAlgorithm, TestRng, TestRunner};
use raft::rules::Release;
use raft::{CORRECT, Rules};
use types::id::PeerId;
use types::raft::{LogIndex, Message, Role, Term};

use super::group::group_with_rules;
use crate::harness::{Network, index};

/// A random event. The argument is a peer ID, or a message index that is taken modulo the number of
/// messages in flight.
#[derive(Debug, Clone)]
enum Step {
    Deliver(usize),
    Duplicate(usize),
    Drop(usize),
    FinishWrite(u64),
    Crash(u64),
    Campaign(u64),
    Propose(u64),
    Tick(u64),
}

fn any_step() -> impl Strategy<Value = Step> {
    prop_oneof![
        30 => (0_usize..8).prop_map(Step::Deliver),
        3 => (0_usize..8).prop_map(Step::Duplicate),
        3 => (0_usize..8).prop_map(Step::Drop),
        20 => (1_u64..=3).prop_map(Step::FinishWrite),
        2 => (1_u64..=3).prop_map(Step::Crash),
        2 => (1_u64..=3).prop_map(Step::Campaign),
        6 => (1_u64..=3).prop_map(Step::Propose),
        3 => (1_u64..=3).prop_map(Step::Tick),
    ]
}

/// The leader of each term, and the term of the entry committed at each index. Once recorded, these
/// values must never change.
#[derive(Default)]
struct History {
    leaders: BTreeMap<Term, PeerId>,
    committed: BTreeMap<LogIndex, Term>,
}

impl History {
    fn check_safety(&mut self, group: &Network) -> Result<(), String> {
        for member in group.members.values() {
            let node = &member.node;
            if node.role() == Role::Leader {
                let leader = *self.leaders.entry(node.term()).or_insert(node.id());
                if leader != node.id() {
                    return Err(format!("{leader} and {} lead {}", node.id(), node.term()));
                }
            }
            for entry in node.log().entries(index(1), node.commit()) {
                let known = self.committed.len();
                let term = *self.committed.entry(entry.index).or_insert(entry.term);
                if term != entry.term {
                    return Err(format!(
                        "{} committed with {term} and {}",
                        entry.index, entry.term
                    ));
                }
                if self.committed.len() > known {
                    check_persisted_on_quorum(group, entry.index, entry.term)?;
                }
            }
            let durable = member.disk.entries.last().map_or(LogIndex::ZERO, |last| last.index);
            if node.log().persisted() > durable {
                return Err(format!("{} reports a persisted index above {durable}", node.id()));
            }
        }
        Ok(())
    }
}

/// Checks that a majority of peers have persisted the given entry. This must hold as soon as the
/// entry is committed.
fn check_persisted_on_quorum(group: &Network, at: LogIndex, term_num: Term) -> Result<(), String> {
    let disks = group.members.values().map(|member| &member.disk);
    let holders = disks
        .filter(|disk| disk.entries.iter().any(|e| e.index == at && e.term == term_num))
        .count();
    if 2 * holders > group.members.len() {
        Ok(())
    } else {
        Err(format!("{at}@{term_num} is committed and on {holders} disks"))
    }
}

fn apply_step(group: &mut Network, step: &Step) -> Result<(), String> {
    let pick = |group: &Network, at: usize| match group.in_transit.len() {
        0 => None,
        messages => Some(at % messages),
    };
    match *step {
        Step::Deliver(at) => {
            if let Some(message) = pick(group, at).and_then(|at| group.in_transit.remove(at)) {
                deliver_message(group, message)?;
            }
        }
        Step::Duplicate(at) => {
            if let Some(at) = pick(group, at) {
                let message = group.in_transit[at].clone();
                deliver_message(group, message)?;
            }
        }
        Step::Drop(at) => {
            if let Some(at) = pick(group, at) {
                group.in_transit.remove(at);
            }
        }
        Step::FinishWrite(id) => group.finish_write(id),
        Step::Crash(id) => crash_peer(group, id),
        Step::Campaign(id) => group.member(id).node.campaign(),
        Step::Propose(id) => {
            let _ = group.member(id).node.propose(Bytes::from_static(b"word"));
        }
        Step::Tick(id) => group.member(id).node.advance_ticks(1),
    }
    group.process_all_readys();
    Ok(())
}

/// Crashes a peer and makes it reapply all entries. With an injected bug, the disk may be missing
/// committed entries, so the commit index is clamped to the log.
fn crash_peer(group: &mut Network, id: u64) {
    let disk = &mut group.member(id).disk;
    disk.applied = LogIndex::ZERO;
    let last = index(disk.entries.len() as u64);
    disk.hard_state.commit = disk.hard_state.commit.min(last);
    group.crash_and_restart(id);
}

fn deliver_message(group: &mut Network, message: Message) -> Result<(), String> {
    let to = message.to.get();
    let member = group.member(to);
    member.node.step(message).map_err(|error| error.to_string())?;
    group.process_readys(to);
    Ok(())
}

fn run_steps(rules: &'static Rules, steps: &[Step]) -> Result<History, String> {
    let mut group = group_with_rules(3, rules);
    for member in group.members.values_mut() {
        member.is_slow = true;
    }
    let mut history = History::default();
    for step in steps {
        apply_step(&mut group, step)?;
        history.check_safety(&group)?;
    }
    Ok(history)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, ..ProptestConfig::default() })]

    #[test]
    fn random_interleavings_are_safe(
        steps in prop::collection::vec(any_step(), 100..500),
    ) {
        let outcome = run_steps(&CORRECT, &steps);
        prop_assert!(outcome.is_ok(), "{:?}", outcome.err());
    }
}

/// An RNG seed that exposes each injected bug within one or two runs.
const FAST_FAILING_SEED: [u8; 32] = [58; 32];

/// Runs random interleavings until one fails a check. Returns the number of runs, or `None` if none
/// fails.
fn count_runs_until_failure(rules: &'static Rules) -> Option<usize> {
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &FAST_FAILING_SEED);
    let mut runner = TestRunner::new_with_rng(ProptestConfig::default(), rng);
    let strategy = prop::collection::vec(any_step(), 100..500);
    (1..=3_000).find(|_| {
        let tree = strategy.new_tree(&mut runner).expect("strategy failed");
        run_steps(rules, &tree.current()).is_err()
    })
}

#[test]
fn safety_checks_detect_injected_durability_bugs() {
    static RELEASE: Rules = Rules { decide_message_release: |_| Release::Immediate, ..CORRECT };
    static LATE_WRITE: Rules = Rules { durable_index: |written, _| written, ..CORRECT };
    for (name, rules) in [("decide_message_release", &RELEASE), ("durable_index", &LATE_WRITE)] {
        let runs = count_runs_until_failure(rules);
        assert!(runs.is_some(), "{name} was not caught");
    }
}

#[test]
fn random_interleavings_commit_and_change_leaders() {
    let mut runner = TestRunner::deterministic();
    let strategy = prop::collection::vec(any_step(), 500..501);
    let (mut commits, mut leaders) = (0, 0);
    for _ in 0..100 {
        let tree = strategy.new_tree(&mut runner).expect("strategy failed");
        let history = run_steps(&CORRECT, &tree.current()).expect("run failed");
        commits += history.committed.len();
        leaders += history.leaders.len();
    }
    assert!(commits > 100, "{commits} commits in 100 runs");
    assert!(leaders > 100, "{leaders} leaders in 100 runs");
}
