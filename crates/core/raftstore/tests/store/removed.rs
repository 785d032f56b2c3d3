//! Tests that peers removed during a partition detect their removal via the scheduler.

use types::{
    id::{PeerId, RegionId, StoreId},
    io::{Input, StoreOptions},
    raft::{LogIndex, LogPosition, Message, MessageBody, Preset, Role, Term},
    scheduler::{FromScheduler, OperatorStep, ToScheduler},
    store::{
        AdminCommand, AdminRequest, PeerMessage, PeerMeta, Region, RegionEpoch, ReplyError,
        StoreMessage,
    },
};

use raftstore::{Refused, rows::PeerState};

use harness::store::{R1, R2, TestEnv, config, get, peer, put, to_bytes, unwrap_raft};

/// How long to wait so that every peer without a leader runs its stale peer check.
const STALE_CHECK_MS: u64 = 15_000;

fn base_options() -> StoreOptions {
    config(1, 1, 1).options
}

fn peer_at(id: u64, store: u64) -> PeerMeta {
    PeerMeta { id: PeerId::new(id), store: StoreId::new(store) }
}

fn removal_notice(region: &Region, id: u64) -> Input {
    let (region, peer) = (region.clone(), PeerId::new(id));
    Input::FromScheduler(FromScheduler::Removed { region, peer })
}

#[easy_ext::ext]
impl TestEnv {
    /// The last `ValidatePeer` request that store `n` sent.
    fn last_validation_request(&self, n: u64) -> Option<ToScheduler> {
        let is_from_store = |(from, message): &&(StoreId, ToScheduler)| {
            *from == StoreId::new(n) && matches!(message, ToScheduler::ValidatePeer { .. })
        };
        let last = self.to_scheduler.iter().rfind(is_from_store);
        last.map(|(_, message)| message.clone())
    }

    /// Replaces a member of the region with a peer on an empty store.
    fn replace_peer(&mut self, old: u64, new: PeerMeta) {
        self.run_step(R1, OperatorStep::AddPeer { peer: new });
        self.run_ms(1_000);
        // A leader transfers leadership before it is removed, so retry the request.
        for _ in 0..20 {
            let leader = self.wait_for_leader_of(R1);
            if self.region_on(leader, R1).peer(PeerId::new(old)).is_none() {
                return;
            }
            self.run_step(R1, OperatorStep::RemovePeer { peer: peer(old) });
            self.run_ms(500);
        }
        panic!("peer {old} was not removed");
    }

    fn stale_notice_count(&self, n: u64) -> u64 {
        let store = self.nodes[n as usize - 1].store.as_ref();
        let refused = store.expect("store should be up").refusal_counts();
        refused.get(&Refused::StaleSchedulerMessage).copied().unwrap_or(0)
    }

    fn assert_tombstone(&mut self, n: u64) {
        assert!(self.node(n).peer(R1).is_none());
        let row = self.node(n).region_state(R1).expect("tombstone should exist");
        assert!(matches!(row.state, PeerState::Tombstone { .. }));
        assert_eq!(self.node(n).raft_state(), None);
        let rows = self.node(n).disk.rows().size();
        assert_eq!(rows, 3, "only the ident, last-write and tombstone rows should remain");
        self.assert_consistent();
    }
}

/// Partitions a follower, replaces the other two peers, and then removes the follower. Returns the
/// cluster, the follower's store and the resulting region.
fn cluster_with_orphaned_voter() -> (TestEnv, u64, Region) {
    let mut env = TestEnv::with_options(5, 3, base_options());
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let removed_id = if leader == 2 { 3 } else { 2 };
    env.isolated.insert(StoreId::new(removed_id));
    let others: Vec<u64> = (1..=3).filter(|n| *n != removed_id).collect();
    env.replace_peer(others[0], peer_at(7, 4));
    env.replace_peer(others[1], peer_at(8, 5));
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(removed_id) });
    env.run_ms(500);
    let leader = env.wait_for_leader_of(R1);
    let latest = env.region_on(leader, R1);
    assert_eq!(latest.peers, [peer_at(7, 4), peer_at(8, 5)]);
    env.isolated.clear();
    env.run_ms(STALE_CHECK_MS);
    (env, removed_id, latest)
}

#[test]
fn orphaned_voter_is_destroyed_via_scheduler() {
    let (mut env, removed_id, latest) = cluster_with_orphaned_voter();
    let view = env.node(removed_id).peer(R1).expect("peer should still exist");
    let (region, epoch) = (R1, view.region.epoch);
    let peer = peer(removed_id);
    assert_eq!(
        env.last_validation_request(removed_id),
        Some(ToScheduler::ValidatePeer { region, epoch, peer })
    );
    env.deliver(removed_id, removal_notice(&latest, removed_id));
    env.run_ms(500);
    env.assert_tombstone(removed_id);
    env.restart(removed_id);
    env.run_ms(2_000);
    env.assert_tombstone(removed_id);
    env.write(R1, "b", "2");
    // A new peer of the same region can later be added to the same store.
    env.run_step(R1, OperatorStep::AddPeer { peer: peer_at(9, removed_id) });
    env.run_ms(1_000);
    assert_eq!(env.keys_on(removed_id, R1), ["a", "b"]);
    env.assert_consistent();
}

#[test]
fn removal_notice_requires_newer_config_excluding_peer() {
    let (mut env, removed_id, latest) = cluster_with_orphaned_voter();
    let own = env.node(removed_id).peer(R1).expect("peer should exist").region;
    let mut same_conf_ver = latest.clone();
    same_conf_ver.epoch.conf_ver = own.epoch.conf_ver;
    same_conf_ver.epoch.version += 1;
    let mut still_member = latest.clone();
    still_member.peers.push(peer(removed_id));
    let mut other = latest.clone();
    other.id = RegionId::new(9);
    let notices = [
        removal_notice(&same_conf_ver, removed_id),
        removal_notice(&still_member, removed_id),
        removal_notice(&latest, 77),
        removal_notice(&other, removed_id),
    ];
    for (nth, message) in notices.into_iter().enumerate() {
        env.deliver(removed_id, message);
        assert!(env.node(removed_id).peer(R1).is_some(), "notice {nth}");
        assert_eq!(env.stale_notice_count(removed_id), nth as u64 + 1);
    }
    env.deliver(removed_id, removal_notice(&latest, removed_id));
    env.settle();
    assert!(env.node(removed_id).peer(R1).is_none());
}

#[test]
fn removed_peer_helps_elect_leader_before_it_is_destroyed() {
    let mut env = TestEnv::with_options(4, 4, base_options());
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let others: Vec<u64> = (1..=4).filter(|n| *n != leader).collect();
    let (removed_id, cut_off) = (others[0], others[1]);
    env.isolated.insert(StoreId::new(cut_off));
    let request = AdminRequest {
        region: R1,
        command: AdminCommand::Step(OperatorStep::RemovePeer { peer: peer(removed_id) }),
    };
    // The probe comes first.
    let change = env.node(leader).view().last.index.plus(2);
    // Drop the messages that would let the followers learn that the change is committed.
    env.intercept = Some(Box::new(move |message| match unwrap_raft(message).body {
        MessageBody::Append { commit, .. } | MessageBody::Heartbeat { commit, .. } => {
            commit < change
        }
        _ => true,
    }));
    env.deliver(leader, Input::Admin(request));
    env.settle();
    let latest = env.region_on(leader, R1);
    assert_eq!(latest.peers.len(), 3);
    env.crash(leader, false);
    env.intercept = None;
    env.run_ms(STALE_CHECK_MS);
    assert!(env.last_validation_request(removed_id).is_some());
    env.deliver(removed_id, removal_notice(&latest, removed_id));
    env.run_ms(500);
    env.isolated.clear();
    env.write(R1, "b", "2");
    env.run_ms(STALE_CHECK_MS);
    assert_eq!(env.region_on(cut_off, R1).peers, latest.peers);
    env.assert_tombstone(removed_id);
}

#[test]
fn peer_with_leader_ignores_removal_notice() {
    // Use the etcd dialect so that the reconnecting peer does not depose the leader.
    let options = StoreOptions { dialect: Preset::Etcd.dialect(), ..base_options() };
    let mut env = TestEnv::with_options(4, 3, options);
    env.write(R1, "a", "1");
    env.run_step(R1, OperatorStep::AddLearner { peer: peer_at(7, 4) });
    env.to_scheduler.clear();
    env.run_ms(STALE_CHECK_MS);
    let leader = env.wait_for_leader_of(R1);
    let mut latest = env.region_on(leader, R1);
    latest.epoch.conf_ver += 1;
    latest.peers = vec![peer(leader)];
    for n in (1..=4).filter(|n| *n != leader) {
        assert_eq!(env.last_validation_request(n), None);
        let id = if n == 4 { 7 } else { n };
        env.deliver(n, removal_notice(&latest, id));
        assert!(env.node(n).peer(R1).is_some());
    }
    // A peer that reconnects to its leader before the scheduler responds is not removed either.
    let late = if leader == 2 { 3 } else { 2 };
    env.isolated.insert(StoreId::new(late));
    env.run_ms(STALE_CHECK_MS);
    assert!(env.last_validation_request(late).is_some());
    env.isolated.clear();
    env.run_ms(STALE_CHECK_MS);
    env.deliver(late, removal_notice(&latest, late));
    assert!(env.node(late).peer(R1).is_some());
    env.write(R1, "b", "2");
    env.assert_consistent();
}

#[test]
fn isolated_learner_is_destroyed_via_scheduler() {
    let mut env = TestEnv::with_options(4, 3, base_options());
    env.write(R1, "a", "1");
    env.run_step(R1, OperatorStep::AddLearner { peer: peer_at(7, 4) });
    env.run_ms(1_000);
    env.isolated.insert(StoreId::new(4));
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer_at(7, 4) });
    env.run_ms(STALE_CHECK_MS);
    assert!(env.last_validation_request(4).is_some());
    let leader = env.wait_for_leader_of(R1);
    let latest = env.region_on(leader, R1);
    env.isolated.clear();
    env.deliver(4, removal_notice(&latest, 7));
    env.run_ms(500);
    env.assert_tombstone(4);
}

#[test]
fn removed_leader_is_destroyed_via_scheduler() {
    let mut env = TestEnv::with_options(4, 3, base_options());
    env.write(R1, "a", "1");
    let removed_id = env.wait_for_leader_of(R1);
    env.isolated.insert(StoreId::new(removed_id));
    env.run_ms(3_000);
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(removed_id) });
    env.run_ms(STALE_CHECK_MS);
    let old = env.node(removed_id).peer(R1).expect("peer should still exist");
    assert_eq!(old.role, Role::Leader, "isolated leader should not step down");
    let leader = env.wait_for_leader_of(R1);
    let latest = env.region_on(leader, R1);
    env.isolated.clear();
    env.deliver(removed_id, removal_notice(&latest, removed_id));
    env.settle();
    env.assert_tombstone(removed_id);
}

#[test]
fn uninitialized_peer_ignores_stale_removal_notice() {
    let mut env = TestEnv::with_options(4, 3, base_options());
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let before = env.region_on(leader, R1);
    let heartbeat = env.first_heartbeat(peer_at(9, 4));
    env.deliver(4, Input::Message(heartbeat));
    env.run_ms(500);
    env.deliver(4, removal_notice(&before, 9));
    assert!(env.node(4).peer(R1).is_some());
    assert_eq!(env.last_validation_request(4), None);
    assert_eq!(env.stale_notice_count(4), 1);
}

#[test]
fn uninitialized_peer_replies_region_not_found() {
    let mut env = TestEnv::with_options(4, 3, base_options());
    env.write(R1, "a", "1");
    let heartbeat = env.first_heartbeat(peer_at(9, 4));
    env.deliver(4, Input::Message(heartbeat));
    env.run_ms(500);
    assert!(env.node(4).peer(R1).is_some());
    let error = ReplyError::RegionNotFound { region: R1 };
    assert_eq!(env.call(4, get("a")).result, Err(error));
}

fn raft_message(
    from: PeerMeta,
    to: PeerMeta,
    epoch: RegionEpoch,
    term: u64,
    body: MessageBody,
) -> StoreMessage {
    StoreMessage {
        region: R1,
        epoch,
        from,
        to,
        range: None,
        body: PeerMessage::Raft(Message { from: from.id, to: to.id, term: Term::new(term), body }),
    }
}

fn pre_vote_request() -> MessageBody {
    let position = LogPosition::default();
    MessageBody::PreVote { last: position, commit: position }
}

#[test]
fn destroyed_peer_sends_no_tombstone_to_current_members() {
    let mut env = TestEnv::with_options(6, 4, base_options());
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let others: Vec<u64> = (1..=4).filter(|n| *n != leader).collect();
    let (member, old, empty) = (peer(others[0]), peer(others[1]), peer_at(9, 6));
    let newest = peer_at(7, 5);
    env.isolated.insert(old.store);
    env.run_step(R1, OperatorStep::AddPeer { peer: newest });
    env.run_ms(1_000);
    env.isolated.clear();
    let now = env.region_on(leader, R1).epoch;
    let later = |by| RegionEpoch { conf_ver: now.conf_ver + by, ..now };
    let term = env.node(leader).view().hard_state.term.get();
    let heartbeat = MessageBody::Heartbeat { commit: LogIndex::ZERO, round: 0 };
    // An uninitialized peer receives a tombstone message.
    let mut message = raft_message(peer(leader), empty, later(1), term, heartbeat);
    message.range = Some((to_bytes(""), to_bytes("")));
    env.deliver(6, Input::Message(message.clone()));
    assert!(env.node(6).peer(R1).is_some());
    let committed = LogPosition::default();
    (message.epoch, message.range, message.body) =
        (later(2), None, PeerMessage::Tombstone { committed });
    env.deliver(6, Input::Message(message));
    // A peer has a stale membership, and its store receives a message for a newer peer.
    let newer = peer_at(10, old.store.get());
    let message = raft_message(peer(leader), newer, later(3), term, MessageBody::TimeoutNow);
    env.deliver(old.store.get(), Input::Message(message));

    for to in [empty, old] {
        assert!(env.node(to.store.get()).peer(R1).is_none());
        for candidate in [member, newest] {
            let request = raft_message(candidate, to, now, term + 1, pre_vote_request());
            env.deliver(to.store.get(), Input::Message(request));
            env.settle();
            let view = env.node(candidate.store.get()).peer(R1);
            assert!(view.is_some(), "{to:?} sent a tombstone to {candidate:?}");
        }
    }
}

#[test]
fn last_peer_gets_commit_index_from_removed_peer() {
    // The TinyKV dialect requests votes, and the etcd dialect requests pre-votes.
    for preset in [Preset::TinyKv, Preset::Etcd] {
        let dialect = preset.dialect();
        assert_last_peer_recovers(StoreOptions { dialect, ..base_options() });
    }
}

fn assert_last_peer_recovers(options: StoreOptions) {
    let mut env = TestEnv::with_options(2, 2, options);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let removed_id = 3 - leader;
    let step = OperatorStep::RemovePeer { peer: peer(removed_id) };
    let command = AdminCommand::Step(step);
    let request = AdminRequest { region: R1, command };
    env.deliver(leader, Input::Admin(request));
    env.settle_until(|env| env.region_on(leader, R1).peers.len() == 1);
    // The leader crashes before persisting the change, but after the other peer has applied it.
    env.node(leader).disk_stalls = true;
    env.settle();
    assert!(env.node(removed_id).peer(R1).is_none());
    env.crash(leader, false);
    env.node(leader).disk_stalls = false;
    env.start(leader);
    assert_eq!(env.region_on(leader, R1).peers.len(), 2);
    env.write(R1, "b", "2");
    assert_eq!(env.region_on(leader, R1).peers, [peer(leader)]);
    assert_eq!(env.keys_on(leader, R1), ["a", "b"]);
    env.assert_consistent();
}

#[test]
fn new_leader_gets_commit_index_from_removed_peer() {
    let mut env = TestEnv::with_options(3, 3, base_options());
    env.write(R1, "a", "1");
    let old_leader = env.wait_for_leader_of(R1);
    let new_leader = old_leader % 3 + 1;
    let voter = new_leader % 3 + 1;
    // Only the old leader learns that the end of the joint change is committed. It follows
    // the probe and the start of the change.
    let leave_joint = env.node(old_leader).view().last.index.plus(3);
    env.intercept = Some(Box::new(move |message| match unwrap_raft(message).body {
        MessageBody::Append { commit, .. } | MessageBody::Heartbeat { commit, .. } => {
            commit < leave_joint
        }
        _ => true,
    }));
    let command = AdminCommand::ChangeVoters { voters: vec![StoreId::new(new_leader)] };
    env.deliver(old_leader, Input::Admin(AdminRequest { region: R1, command }));
    env.settle();
    assert!(env.node(old_leader).peer(R1).is_none());

    // The other outgoing voter elects the new leader, but never acknowledges an entry.
    env.isolated.insert(StoreId::new(old_leader));
    env.intercept =
        Some(Box::new(|message| !matches!(unwrap_raft(message).body, MessageBody::Append { .. })));
    let command = AdminCommand::Campaign;
    env.deliver(new_leader, Input::Admin(AdminRequest { region: R1, command }));
    env.settle();
    assert_eq!(env.leader_of(R1), Some(new_leader));
    env.crash(voter, false);

    env.intercept = None;
    env.isolated.clear();
    env.run_ms(2_000);
    assert_eq!(env.region_on(new_leader, R1).peers, [peer(new_leader)]);
    env.write(R1, "b", "2");
}

#[test]
fn last_voter_refuses_its_own_removal() {
    let mut env = TestEnv::new(1);
    env.write(R1, "a", "1");
    env.run_step(R1, OperatorStep::RemovePeer { peer: peer(1) });
    assert_eq!(env.keys_on(1, R1), ["a"]);
}

#[test]
fn tombstone_needs_matching_peer_and_newer_epoch() {
    let mut env = TestEnv::new(3);
    env.write(R1, "a", "1");
    for (to, conf_ver, survives) in
        [(peer(2), 1, true), (peer_at(9, 2), 2, true), (peer(2), 2, false)]
    {
        let mut message = TestEnv::store_message(1, 2, 0, MessageBody::TimeoutNow);
        let committed = LogPosition::default();
        message.to = to;
        message.epoch.conf_ver = conf_ver;
        message.body = PeerMessage::Tombstone { committed };
        env.deliver(2, Input::Message(message));
        let exists = env.node(2).peer(R1).is_some();
        assert_eq!(exists, survives, "{to:?}, conf_ver {conf_ver}");
    }
}

#[test]
fn peer_destroyed_before_its_split_is_written_leaves_no_data() {
    let mut env = TestEnv::new(3);
    env.write(R1, "a", "1");
    let leader = env.wait_for_leader_of(R1);
    let stall = |env: &mut TestEnv, is_leader_stalled: bool| {
        for n in 1..=3 {
            env.node(n).disk_stalls = (n == leader) == is_leader_stalled;
        }
    };
    // The put and the split commit together, while the leader's disk is busy with a later entry.
    stall(&mut env, false);
    env.submit(leader, put("x", "2"));
    let command = AdminCommand::Split {
        key: to_bytes("m"),
        new_region: R2,
        new_peers: [21, 22, 23].map(PeerId::new).into(),
    };
    let region = R1;
    env.deliver(leader, Input::Admin(AdminRequest { region, command }));
    env.settle();
    stall(&mut env, true);
    env.submit(leader, put("b", "3"));
    env.settle();
    assert_eq!(env.keys_on(leader, R2), ["x"]);
    let mut message = TestEnv::store_message(leader % 3 + 1, leader, 0, MessageBody::TimeoutNow);
    let committed = LogPosition::default();
    (message.region, message.to) = (R2, peer_at(20 + leader, leader));
    message.epoch.conf_ver = 9;
    message.body = PeerMessage::Tombstone { committed };
    env.deliver(leader, Input::Message(message));
    env.node(leader).disk_stalls = false;
    env.run_ms(200);
    assert!(env.node(leader).peer(R2).is_none());
    let rows = env.node(leader).disk.rows().keys();
    let data = rows.filter(|key| key.table() == types::disk::Table::Data);
    assert_eq!(data.count(), 1, "only the parent's key should remain");
}
