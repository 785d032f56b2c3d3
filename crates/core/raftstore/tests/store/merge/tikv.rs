//! Interleavings that broke region merge in TiKV. The numbers are issues and pull requests in
//! <https://github.com/tikv/tikv>.

use raftstore::rows::PeerState;
use types::{
    admin::AdminError,
    codec,
    id::{PeerId, StoreId},
    io::{Input, Output},
    merge::MergeMessage,
    raft::MessageKind,
    scheduler::OperatorStep,
    store::{
        AdminCommand, AdminRequest, BusyReason, CommandResult, PeerMessage, ReadMode, ReplyError,
        Request, StoreMessage,
    },
    view::RegionChange::{CommitMerge, PrepareMerge, RollbackMerge, Snapshot},
};

use super::crash_at_every_write;
use harness::store::merge::{MergeSteps, R3, is_raft, member, two_regions};
use harness::store::{R1, R2, TestEnv, get, put, request};

const S3: StoreId = StoreId::new(3);
const S4: StoreId = StoreId::new(4);
const MERGE: OperatorStep = OperatorStep::Merge { target: R2 };

fn is_source_to_s3(message: &StoreMessage) -> bool {
    is_raft(message, R1) && message.to.store == S3
}

/// #5512: the tail was empty, so a source peer that had every entry never learned that they were
/// committed.
#[test]
fn source_applies_own_entries_when_tail_is_empty() {
    let mut env = two_regions(|_| {});
    let epoch = env.region_on(1, R1).epoch;
    let request = Request { epoch, ..request(1, put("b", "2")) };
    env.deliver(1, Input::Request(request));
    env.drop_messages(is_source_to_s3);
    env.run_ms(100);
    let peer = env.node(3).peer(R1).expect("no peer");
    assert!(peer.hard_state.commit < peer.last.index);
    assert_eq!(env.propose_prepare_merge(), 0);
    env.run_ms(300);
    assert_eq!((env.count(3, PrepareMerge), env.count(3, CommitMerge)), (0, 1));
    env.assert_merged(&["a", "b", "x"]);
}

/// #18204: the tail did not cover what a source peer lacked after a restart.
#[test]
fn restarted_source_catches_up_from_tail() {
    let mut env = two_regions(|_| {});
    env.drop_messages(is_source_to_s3);
    for key in ["b", "c"] {
        assert!(env.request(1, R1, put(key, "2")).is_ok());
    }
    assert_eq!(env.propose_prepare_merge(), 2);
    env.crash(3, false);
    env.run_ms(300);
    assert!(env.leader_of(R1).is_none());
    env.start(3);
    env.heal();
    assert_eq!((env.count(3, PrepareMerge), env.count(3, CommitMerge)), (0, 1));
    env.assert_merged(&["a", "b", "c", "x"]);
}

/// #6460: a slow peer mistook the `PrepareMerge` of a failed merge for that of the next one, and
/// lost the writes in between.
#[test]
fn second_merge_waits_for_peer_that_missed_rollback() {
    let mut env = two_regions(|_| {});
    env.start_doomed_merge();
    env.run_until(|env| env.count(3, PrepareMerge) == 1);
    env.drop_messages(|message| {
        is_raft(message, R1) && (message.to.store == S3 || message.from.store == S3)
    });
    env.run_ms(500);
    assert_eq!((env.count(1, RollbackMerge), env.count(3, RollbackMerge)), (1, 0));
    env.write(R1, "b", "2");
    env.run_step(R1, MERGE);
    env.run_ms(2_000);
    assert_eq!(env.take_admin_error(), Some(AdminError::PeerDown(S3)));
    env.heal();
    env.run_step(R1, MERGE);
    env.assert_merged(&["a", "b"]);
}

/// Freezes R1 on S3, then commits the merge and compacts R2's log while S3 is isolated.
fn merge_without_s3(env: &mut TestEnv) {
    env.propose_prepare_merge();
    env.drop_messages(|message| message.region == R2 && message.to.store == S3);
    env.run_ms(200);
    env.isolated.insert(S3);
    assert_eq!((env.count(3, PrepareMerge), env.count(1, CommitMerge)), (1, 1));
    env.write(R2, "b", "2");
    env.run_admin(R2, AdminCommand::CompactLog { keep: 0 });
}

/// #6584: the target had a newer epoch and no longer covered the source, so the source rolled back
/// a committed merge and accepted writes.
#[test]
fn committed_merge_is_not_rolled_back_after_split() {
    let mut env = two_regions(|_| {});
    merge_without_s3(&mut env);
    env.start_split(R2, "b");
    env.run_ms(300);
    env.run_admin(R2, AdminCommand::CompactLog { keep: 0 });
    env.heal();
    assert_eq!((env.count(3, Snapshot), env.count(3, CommitMerge)), (2, 0));
    assert_eq!(env.count(3, RollbackMerge), 0);
    assert_eq!(env.keys_on(3, R3), ["b", "x"]);
    env.assert_merged(&["a"]);
}

/// #7027: a store crashed after destroying the source but before starting to install the target's
/// snapshot, and then could not apply `CommitMerge`.
#[test]
fn snapshot_replaces_source_atomically() {
    crash_at_every_write(merge_without_s3, |env| {
        env.heal();
        // S3 can have merged only through the snapshot.
        assert_eq!(env.count(3, CommitMerge), 0);

        env.assert_merged(&["a", "b", "x"]);
    });
}

/// #4198: a source was destroyed because the merge was known to have committed, but the target
/// then caught up from its log and needed the source.
#[test]
fn source_is_kept_while_target_can_use_its_log() {
    let mut env = two_regions(|_| {});
    env.propose_prepare_merge();
    env.drop_messages(|message| {
        message.region == R2 && (message.to.store == S3 || message.from.store == S3)
    });
    env.trace.clear();
    env.run_ms(3_000);
    let is_notice = |message: &StoreMessage| {
        let merged = MergeMessage::Merged { target: R2 };
        message.to.store == S3 && message.body == PeerMessage::Merge(merged)
    };
    let mut outputs = env.trace.iter().flat_map(|bytes| codec::decode::<Output>(bytes));
    assert!(outputs.any(|output| output.messages.iter().any(is_notice)));
    assert!(env.node(3).peer(R1).is_some());
    env.heal();
    assert_eq!(env.count(3, CommitMerge), 1);
    env.assert_merged(&["a", "x"]);
}

/// #5868 and #15649: a restart lost the merging state, so a compaction deleted entries that
/// `CommitMerge` needed. #12663: a peer that was restored from a snapshot lacked those entries.
#[test]
fn merge_survives_restart_compaction_and_source_snapshot() {
    let mut env = two_regions(|_| {});
    env.freeze();
    env.restart(1);
    env.restart(2);
    env.run_ms(2_000);
    env.run_admin(R1, AdminCommand::CompactLog { keep: 0 });
    let (ahead, behind) = (env.node(1).view(), env.node(3).view());
    assert!(ahead.is_merging && ahead.truncated.index > behind.last.index);
    env.heal();
    // S3 leads the target, so it proposed `CommitMerge` after it had installed the snapshot.
    assert_eq!((env.count(3, Snapshot), env.count(3, PrepareMerge)), (1, 1));
    env.assert_merged(&["a", "x"]);
}

/// #8034: the source's leader served a lease read after the target had overwritten the key.
#[test]
fn source_lease_does_not_serve_stale_read() {
    let mut env = two_regions(|options| options.read_mode = ReadMode::Lease);
    env.make_leader(R2, 2);
    env.drop_messages(|message| message.region == R2 && message.to.store.get() == 1);
    env.start_merge(R1, R2);
    env.settle();
    assert_eq!(env.request(2, R2, put("a", "2")), Ok(CommandResult::Put));
    let store = env.node(1).store.as_ref().expect("S1 is down");
    let lease = store.groups().next().and_then(|(_, raft)| raft.lease_until_us());
    assert!(lease > Some(env.now), "{lease:?}");
    let reason = BusyReason::Merging;
    assert_eq!(env.request(1, R1, get("a")), Err(ReplyError::ServerIsBusy { reason }));
}

/// #17992 (fixed by #18032): a merge started although one store had no peer of the target yet.
#[test]
fn merge_waits_for_missing_target_peer() {
    let mut env = two_regions(|_| {});
    env.drop_messages(|message| message.region == R2 && message.to.store == S4);
    env.run_step(R1, OperatorStep::AddPeer { peer: member(4, 4) });
    env.run_step(R2, OperatorStep::AddPeer { peer: member(14, 4) });
    env.run_step(R1, MERGE);
    env.run_ms(2_000);
    assert_eq!(env.keys_on(4, R1), ["a"]);
    assert_eq!(env.take_admin_error(), Some(AdminError::PeerDown(S4)));
    assert_eq!(env.count(1, PrepareMerge), 0);
}

/// #7386: a learner that was removed while isolated stayed forever once its region was merged.
#[test]
fn removed_learner_is_destroyed_after_merge() {
    let mut env = two_regions(|_| {});
    let peer = member(4, 4);
    env.run_step(R1, OperatorStep::AddLearner { peer });
    env.isolated.insert(S4);
    env.run_step(R1, OperatorStep::RemovePeer { peer });
    env.run_step(R1, MERGE);
    env.assert_merged(&["a", "x"]);
    assert_eq!(env.keys_on(4, R1), ["a"]);
    env.heal();
    assert!(env.node(4).peer(R1).is_none());
}

/// #12232 (fixed by #12251): a frozen peer's tombstone recorded a merge that was later rolled
/// back, so its store could not rejoin the region.
#[test]
fn store_rejoins_source_after_missing_rollback() {
    let mut env = two_regions(|_| {});
    env.start_doomed_merge();
    env.run_until(|env| env.count(3, PrepareMerge) == 1);
    env.drop_messages(|message| {
        message.region == R1 && (message.to.store == S3 || message.from.store == S3)
    });
    env.run_ms(500);
    env.run_step(R1, OperatorStep::RemovePeer { peer: member(3, 3) });
    assert!(env.node(3).peer(R1).is_some_and(|peer| peer.is_merging));
    env.heal();
    assert!(matches!(env.state_on_disk(3, R1), Some(PeerState::Tombstone { .. })));
    env.run_step(R1, OperatorStep::AddPeer { peer: member(33, 3) });
    env.run_ms(1_000);
    assert_eq!(env.keys_on(3, R1), ["a"]);
}

/// #15625: the target's leader refused `CommitMerge` during a leadership transfer, so the source
/// rolled back while the next leader committed.
#[test]
fn target_leader_transfer_does_not_cause_rollback() {
    let mut env = two_regions(|_| {});
    env.drop_messages(|message| message.body.kind() == MessageKind::TimeoutNow);
    env.start_admin(R2, AdminCommand::TransferLeader { to: PeerId::new(12) });
    env.run_step(R1, MERGE);
    assert_eq!((env.count(1, PrepareMerge), env.count(1, CommitMerge)), (1, 0));
    let request = AdminRequest { region: R2, command: AdminCommand::Campaign };
    env.deliver(2, Input::Admin(request));
    env.heal();
    assert_eq!((env.leader_of(R2), env.count(1, RollbackMerge)), (Some(2), 0));
    env.assert_merged(&["a", "x"]);
}

/// #16111 (fixed by #16112): an isolated store's target peer was replaced by one with a higher ID,
/// and two mechanisms raced to destroy the source.
#[test]
fn source_is_destroyed_after_target_peer_is_replaced() {
    let mut env = two_regions(|_| {});
    merge_without_s3(&mut env);
    env.run_step(R2, OperatorStep::RemovePeer { peer: member(13, 3) });
    env.run_step(R2, OperatorStep::AddPeer { peer: member(33, 3) });
    assert!(env.node(3).peer(R1).is_some());
    env.heal();
    assert_eq!(env.node(3).peer(R2).map(|peer| peer.peer), Some(PeerId::new(33)));
    assert_eq!(env.count(3, CommitMerge), 0);
    env.assert_merged(&["a", "b", "x"]);
}
