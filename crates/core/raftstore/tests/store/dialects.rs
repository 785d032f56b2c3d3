//! Tests for the 6.824 dialect, in which a new leader does not append a no-op entry.

use types::{
    id::{RegionId, StoreId},
    io::{Input, StoreOptions},
    raft::{LogPosition, MessageBody, Preset},
    store::{AdminCommand, AdminRequest, ReadMode, ReplyError, Request},
};

use harness::store::{R1, TestEnv, config, put, request, to_bytes, unwrap_raft_mut};

const R2: RegionId = RegionId::new(2);

fn mit6824_options() -> StoreOptions {
    StoreOptions { dialect: Preset::Mit6824.dialect(), ..config(1, 1, 1).options }
}

#[test]
fn leader_without_no_op_serves_first_read() {
    for read_mode in [ReadMode::ReadIndex, ReadMode::Lease] {
        let options = StoreOptions { read_mode, ..mit6824_options() };
        let mut env = TestEnv::with_options(3, 3, options);
        env.write(R1, "a", "1");
        let leader = env.wait_for_leader_of(R1);
        env.crash(leader, false);
        env.run_ms(5_000);
        assert_eq!(env.read(R1, "a").as_deref(), Some("1"), "{read_mode:?}");
    }
}

/// The new leader's log ends with a split that the other peers have already applied. A 6.824 leader
/// appends no no-op entry that would commit the split, and all clients already use the new epoch. A
/// request with that epoch must therefore make the leader commit the split.
#[test]
fn newer_epoch_request_makes_leader_commit_split() {
    let mut env = TestEnv::with_options(3, 3, mit6824_options());
    env.write(R1, "a", "1");
    env.run_ms(300);
    let leader = env.wait_for_leader_of(R1);
    let (late, third) = (leader % 3 + 1, (leader + 1) % 3 + 1);
    let before = env.node(late).view().hard_state.commit;
    env.intercept = Some(Box::new(move |message| {
        if message.to.store != StoreId::new(late) {
            return true;
        }
        match &mut unwrap_raft_mut(message).body {
            MessageBody::Append { commit, .. } | MessageBody::Heartbeat { commit, .. } => {
                *commit <= before
            }
            MessageBody::RequestVote { commit, .. }
            | MessageBody::RequestVoteResponse { commit, .. } => {
                *commit = LogPosition::default();
                true
            }
            _ => true,
        }
    }));
    env.split_region("m", &[11, 12, 13]);
    env.crash(leader, false);
    let campaign = AdminRequest { region: R1, command: AdminCommand::Campaign };
    for _ in 0..20 {
        env.deliver(late, Input::Admin(campaign.clone()));
        env.run_ms(50);
        if env.leader_of(R1) == Some(late) {
            break;
        }
    }
    assert_eq!(env.wait_for_leader_of(R1), late);
    let (known, old) = (env.region_on(third, R1), env.region_on(late, R1));
    assert_eq!((known.end, old.end.clone()), (to_bytes("m"), to_bytes("")));
    let write = Request { epoch: known.epoch, ..request(77, put("a", "2")) };
    env.deliver(late, Input::Request(write.clone()));
    env.run_ms(300);
    let refused = Err(ReplyError::EpochNotMatch { current: vec![old] });
    assert_eq!(env.replies_to(write.id)[0].result, refused);
    assert_eq!(env.region_on(late, R1).end, to_bytes("m"));
    env.write(R1, "a", "2");
    env.assert_consistent();
}

/// A store misses a split and receives a post-split snapshot of the parent region. Neither the
/// split nor a vote request can create the new region's peer there, because that region already has
/// a leader.
#[test]
fn empty_append_creates_peer_after_missed_split() {
    let options = StoreOptions { max_raft_state_bytes: 300, ..mit6824_options() };
    let mut env = TestEnv::with_options(3, 3, options);
    env.write(R1, "a", "1");
    let lagging = env.wait_for_leader_of(R1) % 3 + 1;
    env.isolated.insert(StoreId::new(lagging));
    env.split_region("m", &[11, 12, 13]);
    for _ in 0..20 {
        env.write(R1, "a", "a value of some bytes");
    }
    env.write(R2, "z", "2");
    env.isolated.clear();
    env.run_ms(5_000);
    assert_eq!(env.keys_on(lagging, R1), ["a"]);
    assert_eq!(env.keys_on(lagging, R2), ["z"]);
    env.assert_consistent();
}

#[test]
fn follower_compacts_its_own_log() {
    let mut env = TestEnv::with_options(3, 3, mit6824_options());
    env.write(R1, "a", "1");
    let follower = env.wait_for_leader_of(R1) % 3 + 1;
    let command = AdminCommand::CompactLog { keep: 0 };
    env.deliver(follower, Input::Admin(AdminRequest { region: R1, command }));
    let view = env.node(follower).view();
    assert_eq!(view.truncated.index, view.applied);
}
