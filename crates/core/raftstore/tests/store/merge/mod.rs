//! Region merge under the invariant checker: crashes at every write, and the interleavings from
//! TiKV's bug reports ([`tikv`]).

mod tikv;

use types::{
    admin::AdminError,
    id::{RegionId, StoreId},
    replica_read::Consistency,
    scheduler::OperatorStep,
    store::{AdminCommand, BusyReason, Command, CommandResult, ReplyError},
    view::RegionChange::{CommitMerge, PrepareMerge, RollbackMerge, Snapshot},
};

use harness::store::merge::{MergeSteps, R3, is_raft, member, two_regions};
use harness::store::{CrashPlan, CrashPoint, R1, R2, TestEnv, get, put, to_bytes};

type Script = fn(&mut TestEnv);

/// Runs `script` once without a crash, and then once for each crash point of each of its writes.
fn crash_at_every_write(prepare: Script, script: Script) {
    let run = |plan: Option<(u64, CrashPoint)>| {
        let mut env = two_regions(|_| {});
        prepare(&mut env);
        let first = env.writes_done;
        env.crash = plan.map(|(nth, point)| CrashPlan { nth: first + nth, point });
        script(&mut env);
        assert!(env.crash.is_none(), "no crash at {plan:?}");
        env.writes_done - first
    };
    let writes = run(None);
    assert!(writes >= 4, "{writes}");
    for nth in 1..=writes {
        for point in CrashPoint::ALL {
            run(Some((nth, point)));
        }
    }
}

#[test]
fn merge_survives_crash_at_every_write() {
    crash_at_every_write(
        // The last write is applied but not flushed when the merge starts.
        |env| drop(env.request(1, R1, put("b", "2"))),
        |env| {
            // A crash of the leader can drop the request.
            for _ in 0..2 {
                if env.leader_of(R1).is_some() {
                    env.start_merge(R1, R2);
                }
                env.run_ms(3_000);
            }
            env.assert_merged(&["a", "b", "x"]);
        },
    );
}

#[test]
fn rollback_survives_crash_at_every_write() {
    crash_at_every_write(TestEnv::start_doomed_merge, |env| {
        env.run_ms(4_000);
        for n in 1..=3 {
            assert!(env.node(n).peer(R1).is_none_or(|peer| !peer.is_merging));
        }
        // A crash can lose either proposal, so every outcome is possible.
        let owner = if env.leader_of(R1).is_some() { R1 } else { R2 };
        for n in 1..=3 {
            assert_eq!(env.keys_on(n, owner).first().map(String::as_str), Some("a"));
        }
        env.assert_consistent();
    });
}

#[test]
fn frozen_region_rejects_requests_and_changes() {
    let mut env = two_regions(|_| {});
    env.freeze();
    let reason = BusyReason::Merging;
    assert_eq!(env.request(1, R1, put("b", "2")), Err(ReplyError::ServerIsBusy { reason }));
    for step in [
        OperatorStep::RemovePeer { peer: member(2, 2) },
        OperatorStep::Split { key: Some("c".into()) },
        OperatorStep::Merge { target: R2 },
    ] {
        env.run_step(R1, step);
        assert_eq!(env.take_admin_error(), Some(AdminError::Busy));
    }
    env.heal();
    env.assert_merged(&["a", "x"]);
}

#[test]
fn frozen_source_serves_only_stale_reads() {
    let mut env = two_regions(|_| {});
    env.make_leader(R2, 2);
    env.drop_messages(|message| message.region == R2 && message.to.store.get() == 1);
    env.start_merge(R1, R2);
    env.settle();
    assert_eq!(env.request(2, R2, put("a", "2")), Ok(CommandResult::Put));
    let stale = env.request(1, R1, get("a").with_consistency(Consistency::Stale));
    let value = Some(to_bytes("1"));
    assert_eq!(stale, Ok(CommandResult::Get { value }));

    let mut env = two_regions(|_| {});
    env.freeze();
    for n in 1..=2 {
        let result = env.request(n, R1, get("a").with_consistency(Consistency::Linearizable));
        let reason = BusyReason::Merging;
        assert_eq!(result, Err(ReplyError::ServerIsBusy { reason }), "S{n}");
    }
}

#[test]
fn membership_change_behind_prepare_merge_is_ignored() {
    let mut env = two_regions(|_| {});
    env.propose_prepare_merge();
    // A removal would be held until the followers have acknowledged `PrepareMerge`.
    env.run_step(R1, OperatorStep::AddLearner { peer: member(7, 4) });
    assert_eq!(env.take_admin_error(), None);
    env.heal();
    assert_eq!(env.count(1, types::view::RegionChange::Membership), 0);
    assert_eq!(env.count(3, CommitMerge), 1);
    env.assert_merged(&["a", "x"]);
}

#[test]
fn invalid_merge_is_rejected_and_changes_nothing() {
    let mut env = two_regions(|_| {});
    env.start_split(R2, "t");
    env.run_ms(500);
    env.run_step(R3, OperatorStep::RemovePeer { peer: member(23, 3) });
    for (source, target, error) in [
        (R1, R1, AdminError::NotAdjacent),
        (R1, R3, AdminError::NotAdjacent),
        (R2, R1, AdminError::NotAdjacent),
        (R3, R2, AdminError::NotAdjacent),
        (R2, R3, AdminError::NotAligned),
        (R1, RegionId::new(9), AdminError::NotAligned),
    ] {
        let last = |env: &mut TestEnv| env.node(1).peer(source).map(|peer| peer.last);
        let before = last(&mut env);
        env.run_step(source, OperatorStep::Merge { target });
        assert_eq!(env.take_admin_error(), Some(error), "{source} {target}");
        assert_eq!(last(&mut env), before);
    }
}

/// The first target merges away before it can commit the first merge.
#[test]
fn source_rolls_back_after_its_target_is_merged() {
    let mut env = two_regions(|_| {});
    env.start_split(R2, "t");
    env.run_ms(500);
    env.propose_prepare_merge();
    env.drop_messages(|message| is_raft(message, R1));
    env.start_merge(R2, R3);
    env.run_ms(300);
    assert!(env.leader_of(R2).is_none());
    env.heal();
    assert_eq!(env.count(2, RollbackMerge), 1);
    env.write(R1, "b", "2");
}

#[test]
fn snapshot_unfreezes_peer_that_missed_rollback() {
    let mut env = two_regions(|_| {});
    env.start_doomed_merge();
    env.run_until(|env| env.count(3, PrepareMerge) == 1);
    env.isolated.insert(StoreId::new(3));
    env.run_ms(300);
    env.write(R1, "b", "2");
    env.run_admin(R1, AdminCommand::CompactLog { keep: 0 });
    env.heal();
    assert_eq!((env.count(3, RollbackMerge), env.count(3, Snapshot)), (0, 1));
    assert!(!env.node(3).view().is_merging);
    assert_eq!(env.keys_on(3, R1), ["a", "b"]);
}

#[test]
fn hibernating_regions_merge() {
    let mut env = two_regions(|options| options.hibernate_above = 1);
    env.start_split(R2, "t");
    env.run_ms(5_000);
    for region in [R2, R3] {
        assert!(env.node(2).peer(region).is_some_and(|peer| peer.is_hibernating));
    }
    env.start_merge(R2, R3);
    env.run_ms(500);
    assert_eq!([1, 2, 3].map(|n| env.count(n, CommitMerge)), [1; 3]);
}

#[test]
fn merge_takes_over_source_that_is_installing_snapshot() {
    let mut env = two_regions(|options| options.snapshot_chunk_bytes = 4);
    env.make_leader(R2, 2);
    env.drop_messages(|message| is_raft(message, R1) && message.to.store.get() == 3);
    for key in ["b", "c", "d", "e", "f", "g"] {
        assert!(env.request(1, R1, put(key, "value")).is_ok());
    }
    // Keep `CommitMerge` pending until S3 needs a snapshot of the source.
    env.propose_prepare_merge();
    env.drop_messages(|message| {
        message.to.store.get() == 3 && is_raft(message, R1) || message.region == R2
    });
    env.settle();
    env.start_admin(R1, AdminCommand::CompactLog { keep: 0 });
    env.settle();
    env.drop_messages(|message| message.region == R2);
    let is_installing = |env: &mut TestEnv| {
        let state = env.node(3).peer(R1).map(|peer| peer.snapshot);
        matches!(state, Some(types::view::SnapshotState::Applying { .. }))
    };
    env.run_until(is_installing);
    env.node(3).disk_stalls = true;
    env.intercept = None;
    env.run_until(|env| env.count(1, CommitMerge) == 1);
    env.run_ms(300);
    env.node(3).disk_stalls = false;
    env.heal();
    assert_eq!((env.count(3, Snapshot), env.count(3, CommitMerge)), (0, 1));
    env.assert_merged(&["a", "b", "c", "d", "e", "f", "g", "x"]);
}

/// The target applies a write, a compaction and `CommitMerge` in one batch.
#[test]
fn target_reports_compaction_before_commit_merge() {
    let mut env = two_regions(|_| {});
    env.propose_prepare_merge();
    env.node(3).disk_stalls = true;
    env.drop_messages(|message| is_raft(message, R1));
    env.write(R2, "y", "2");
    env.start_admin(R2, AdminCommand::CompactLog { keep: 0 });
    env.intercept = None;
    env.run_until(|env| env.count(1, CommitMerge) == 1);
    env.settle();
    env.node(3).disk_stalls = false;
    env.heal();
    assert_eq!(env.count(3, CommitMerge), 1);
    env.assert_merged(&["a", "x", "y"]);
}

#[test]
fn scan_is_not_answered_from_the_source_session() {
    let mut env = two_regions(|_| {});
    let scan = |env: &mut TestEnv, region| match env.call_with_session(
        region,
        Command::scan("", "", 9),
        Some((5, 1)),
    ) {
        Ok(CommandResult::Scan { pairs }) => pairs.len(),
        other => panic!("{other:?}"),
    };
    assert_eq!(scan(&mut env, R1), 1);
    env.run_step(R1, OperatorStep::Merge { target: R2 });
    assert_eq!(scan(&mut env, R2), 2);
}

#[test]
fn lagging_source_catches_up_before_it_is_merged() {
    let mut env = two_regions(|_| {});
    env.drop_messages(|message| is_raft(message, R1) && message.to.store.get() == 3);
    env.write(R1, "b", "2");
    env.run_step(R1, OperatorStep::Merge { target: R2 });
    assert_eq!(env.keys_on(3, R2), ["a", "b", "x"]);
}

#[test]
fn retry_after_merge_takes_effect_once() {
    let mut env = two_regions(|_| {});
    let append = || Command::Append { key: to_bytes("a"), value: to_bytes("+") };
    assert!(env.call_with_session(R1, append(), Some((5, 1))).is_ok());
    env.run_step(R1, OperatorStep::Merge { target: R2 });
    env.restart(1);
    assert!(env.call_with_session(R2, append(), Some((5, 1))).is_ok());
    assert_eq!(env.read(R2, "a").as_deref(), Some("1+"));
}
