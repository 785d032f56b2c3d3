//! Reported cases in which a fault and a second request meet.

use frames::action::Action;
use types::{
    admin::{
        AdminError,
        AdminState::{Done, Failed, Interrupted},
    },
    id::{PeerId, StoreId},
    raft::Role,
    scheduler::OperatorRequest,
    store::{AdminCommand, Command},
};

use super::{R1, Run, remove, to_s1, to_scheduler};
use crate::support::{frame, store, submit};

pub(super) fn split(key: &'static str) -> Action {
    to_scheduler(OperatorRequest::Split { region: R1, key: Some(key.into()) })
}

pub(super) fn add(id: u64) -> Action {
    to_scheduler(OperatorRequest::AddPeer { region: R1, store: store(id) })
}

pub(super) fn move_replica(from: u64, to: u64) -> Action {
    to_scheduler(OperatorRequest::MovePeer { region: R1, from: store(from), to: store(to) })
}

pub(super) fn transfer(id: u64) -> Action {
    to_scheduler(OperatorRequest::TransferLeader { region: R1, to: store(id) })
}

fn compact() -> Action {
    to_s1(AdminCommand::CompactLog { keep: 0 })
}

pub(super) const fn crash(id: u64) -> Action {
    Action::Crash { store: store(id) }
}

pub(super) const fn restart(id: u64) -> Action {
    Action::Start { store: store(id) }
}

impl Run {
    /// Performs each action, and then waits for its milliseconds.
    pub(super) fn play(&mut self, script: impl IntoIterator<Item = (Action, u64)>) {
        for (action, ms) in script {
            self.act(action);
            self.wait(ms);
        }
    }
}

#[test]
fn both_splits_happen_when_the_majority_returns() {
    let mut run = Run::new(5);
    run.play([(crash(1), 0), (crash(2), 0), (crash(3), 0), (split("m"), 300), (split("e"), 300)]);
    run.play([(restart(1), 0), (restart(2), 0), (restart(3), 8_000)]);
    assert_eq!(run.results(2), [Done; 2]);
    assert_eq!(frame(&mut run.sim).regions.len(), 3);
}

#[test]
fn added_store_stays_after_a_later_transfer() {
    let start = Run::new(3);
    for gap_ms in (20..=80).step_by(10) {
        let mut run = start.clone();
        run.play([(add(4), gap_ms), (crash(4), 20), (restart(4), 0), (transfer(2), 8_000)]);
        assert_eq!(run.results(2), [Done; 2], "{gap_ms} ms");
        assert_eq!(run.members(), [1, 2, 3, 4], "{gap_ms} ms");
    }
}

#[test]
fn leader_can_be_removed_right_after_its_election() {
    let mut run = Run::new(5);
    run.play([(compact(), 1_000), (to_s1(AdminCommand::TransferLeader { to: PeerId::new(2) }), 0)]);
    while frame(&mut run.sim).regions[0].leader != Some(store(2)) {
        run.wait(1);
    }
    for gap_ms in [0, 5, 20] {
        let mut run = run.clone();
        run.wait(gap_ms);
        run.play([(remove(2), 3_000)]);
        assert_eq!(run.members(), [1, 3, 4, 5]);
    }
}

#[test]
fn compaction_on_a_paused_leader_does_not_hold_up_a_split() {
    let mut run = Run::new(5);
    run.play([(compact(), 0), (Action::Pause { store: store(1) }, 2_000), (split("m"), 2_000)]);
    assert_eq!(run.results(2), [Failed(AdminError::Paused(store(1))), Done]);
}

#[test]
fn snapshot_for_the_successor_says_that_it_leads() {
    let mut run = Run::new(5);
    let snapshot = run.snapshot(2);
    run.play([(remove(1), 5), (snapshot, 2_000)]);
    assert_eq!(run.results(2), [Done, Failed(AdminError::IsLeader(store(2)))]);
}

#[test]
fn move_to_a_crashed_store_says_that_it_stays() {
    let mut run = Run::new(5);
    run.play([(remove(5), 2_000), (move_replica(4, 5), 30), (crash(5), 15_000)]);
    assert_eq!(run.results(1), [Failed(AdminError::HalfMoved(store(5)))]);
    assert_eq!(run.members(), [1, 2, 3, 4, 5]);
}

#[test]
fn dead_store_that_blocks_a_request_can_be_removed() {
    for blocked in [add(4), move_replica(3, 4)] {
        let mut run = Run::new(3);
        run.play([(blocked, 30), (crash(4), 500), (remove(4), 1_500)]);
        assert_eq!(run.results(1), [Done]);
        assert_eq!(run.members(), [1, 2, 3]);
    }
}

#[test]
fn interrupted_compaction_that_succeeds_is_done() {
    let mut run = Run::new(3);
    run.play([(crash(2), 0), (crash(3), 0), (compact(), 100)]);
    assert_eq!(run.results(1), [Interrupted(AdminError::NoQuorum)]);
    run.play([(restart(2), 3_000)]);
    assert_eq!(run.results(1), [Done]);
}

/// The leader gives up after an election timeout, but its `TimeoutNow` still waits for S2.
#[test]
fn transfer_to_a_paused_store_can_still_succeed() {
    let mut start = Run::new(3);
    let transfer = to_s1(AdminCommand::TransferLeader { to: PeerId::new(2) });
    start.play([(Action::Pause { store: store(2) }, 0), (transfer, 1_000)]);
    assert_eq!(start.results(1), [Interrupted(AdminError::Paused(store(2)))]);

    let mut run = start.clone();
    run.play([(Action::Resume { store: store(2) }, 1_000)]);
    assert_eq!(run.results(1), [Done]);

    start.play([(split("m"), 1_000)]);
    assert_eq!(start.results(1), [Done], "the transfer holds up no later request");
}

#[test]
fn transfer_is_done_even_if_the_scheduler_misses_the_new_leader() {
    let mut run = Run::new(3);
    run.act(transfer(2));
    while frame(&mut run.sim).stores[1].role != Role::Candidate {
        run.wait(1);
    }
    let links = (1..=3).map(|id| (store(id), StoreId::SCHEDULER)).collect();
    run.play([(Action::Block { links }, 500), (crash(2), 12_000)]);
    assert_eq!(run.results(1), [Done]);
}

#[test]
fn long_outage_does_not_time_a_request_out() {
    let mut run = Run::new(5);
    run.play([(crash(3), 0), (crash(4), 0), (crash(5), 0), (remove(5), 21_000)]);
    run.play([(restart(3), 0), (restart(4), 0), (restart(5), 0)]);
    while !run.results(1)[0].is_final() {
        assert_ne!(run.results(1), [Interrupted(AdminError::TimedOut)]);
        run.wait(1);
    }
    assert_eq!(run.results(1), [Done]);
}

fn split_in_half() -> Action {
    to_scheduler(OperatorRequest::Split { region: R1, key: None })
}

#[test]
fn split_of_a_single_key_fails_at_once() {
    let mut run = Run::new(5);
    run.play([(split_in_half(), 0), (remove(5), 500)]);
    assert_eq!(run.results(2), [Failed(AdminError::TooFewKeys), Done]);
}

#[test]
fn split_counts_a_key_that_is_being_written() {
    let mut run = Run::new(5);
    submit(&mut run.sim, Command::put("b", "2"), Some(store(1)));
    run.play([(split_in_half(), 2_000)]);
    assert_eq!(run.results(1), [Done]);
}

#[test]
fn blocked_request_says_that_it_was_replaced() {
    let mut run = Run::new(5);
    run.play([(crash(2), 0), (transfer(2), 50), (split("m"), 3_000)]);
    assert_eq!(run.results(2), [Failed(AdminError::Replaced), Done]);
}
