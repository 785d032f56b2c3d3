//! Tests that peers removed during a partition detect their removal via the scheduler.

use types::{
    id::{PeerId, RegionId, StoreId},
    io::{Input, StoreOptions},
    raft::{LogIndex, LogPosition, Message, MessageBody, Preset, Role, Term},
    scheduler::{FromScheduler, OperatorStep, ToScheduler},
    store::{AdminCommand, AdminRequest, PeerMessage, PeerMeta, Region, RegionEpoch, StoreMessage},
};

use raftstore::{Refused, rows::PeerState};

use crate::harness::{Loop, R1, b, config, peer, raft};

/// Long enough for every leaderless peer to run its stale peer check.
const STALE_CHECK_MS: u64 = 15_000;

fn options() -> StoreOptions {
    config(1, 1, 1).options
}

fn on(id: u64, store: u64) -> PeerMeta {
    PeerMeta {
        id: PeerId::new(id),
        store: StoreId::new(store),
    }
}

fn removed(region: &Region, id: u64) -> Input {
    let (region, peer) = (region.clone(), PeerId::new(id));
    Input::FromScheduler(FromScheduler::Removed { region, peer })
}

impl Loop {
    /// The last `ValidatePeer` request that store `n` sent.
    fn last_validate_peer(&self, n: u64) -> Option<ToScheduler> {
        let of_store = |(from, word): &&(StoreId, ToScheduler)| {
            *from == StoreId::new(n) && matches!(word, ToScheduler::ValidatePeer { .. })
        };
        let last = self.to_scheduler.iter().rfind(of_store);
        last.map(|(_, word)| word.clone())
    }

    /// Replaces a member of the region with a peer on an empty store.
    fn replace(&mut self, old: u64, new: PeerMeta) {
        self.step(R1, OperatorStep::AddPeer { peer: new });
        self.run_ms(1_000);
        // A leader transfers leadership before it is removed, so retry the request.
        for _ in 0..20 {
            let leader = self.elect_in(R1);
            if self.shape(leader, R1).peer(PeerId::new(old)).is_none() {
                return;
            }
            self.step(R1, OperatorStep::RemovePeer { peer: peer(old) });
            self.run_ms(500);
        }
        panic!("peer {old} stays");
    }

    fn refused_orders(&self, n: u64) -> u64 {
        let store = self.nodes[n as usize - 1].store.as_ref();
        let refused = store.expect("it is up").refused();
        refused.get(&Refused::StaleOrder).copied().unwrap_or(0)
    }

    fn assert_tombstone(&mut self, n: u64) {
        assert!(self.node(n).peer(R1).is_none());
        let row = self.node(n).region_state(R1).expect("a tombstone");
        assert!(matches!(row.state, PeerState::Tombstone { .. }));
        assert_eq!(self.node(n).raft_state(), None);
        let rows = self.node(n).disk.rows().size();
        assert_eq!(rows, 3, "ident, cycle and tombstone alone");
        self.assert_consistent();
    }
}

/// Partitions a follower, replaces the other two peers, and then removes the follower. Returns the
/// cluster, the follower's store and the resulting region.
fn left_alone() -> (Loop, u64, Region) {
    let mut all = Loop::with(5, 3, options());
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let gone = if leader == 2 { 3 } else { 2 };
    all.cut.insert(StoreId::new(gone));
    let others: Vec<u64> = (1..=3).filter(|n| *n != gone).collect();
    all.replace(others[0], on(7, 4));
    all.replace(others[1], on(8, 5));
    all.step(R1, OperatorStep::RemovePeer { peer: peer(gone) });
    all.run_ms(500);
    let leader = all.elect_in(R1);
    let without = all.shape(leader, R1);
    assert_eq!(without.peers, [on(7, 4), on(8, 5)]);
    all.cut.clear();
    all.run_ms(STALE_CHECK_MS);
    (all, gone, without)
}

#[test]
fn orphaned_voter_is_destroyed_via_scheduler() {
    let (mut all, gone, without) = left_alone();
    let view = all.node(gone).peer(R1).expect("it does not know yet");
    let (region, epoch) = (R1, view.region.epoch);
    let peer = peer(gone);
    assert_eq!(
        all.last_validate_peer(gone),
        Some(ToScheduler::ValidatePeer {
            region,
            epoch,
            peer
        })
    );
    all.deliver(gone, removed(&without, gone));
    all.run_ms(500);
    all.assert_tombstone(gone);
    all.restart(gone);
    all.run_ms(2_000);
    all.assert_tombstone(gone);
    all.write(R1, "b", "2");
    // The same store may hold a later peer of the region.
    all.step(R1, OperatorStep::AddPeer { peer: on(9, gone) });
    all.run_ms(1_000);
    assert_eq!(all.keys(gone, R1), ["a", "b"]);
    all.assert_consistent();
}

#[test]
fn removal_notice_needs_newer_config_without_peer() {
    let (mut all, gone, without) = left_alone();
    let own = all.node(gone).peer(R1).expect("it is there").region;
    let mut of_its_own_time = without.clone();
    of_its_own_time.epoch.conf_ver = own.epoch.conf_ver;
    of_its_own_time.epoch.version += 1;
    let mut with_it = without.clone();
    with_it.peers.push(peer(gone));
    let mut other = without.clone();
    other.id = RegionId::new(9);
    let words = [
        removed(&of_its_own_time, gone),
        removed(&with_it, gone),
        removed(&without, 77),
        removed(&other, gone),
    ];
    for (nth, word) in words.into_iter().enumerate() {
        all.deliver(gone, word);
        assert!(all.node(gone).peer(R1).is_some(), "word {nth}");
        assert_eq!(all.refused_orders(gone), nth as u64 + 1);
    }
    all.deliver(gone, removed(&without, gone));
    all.settle();
    assert!(all.node(gone).peer(R1).is_none());
}

#[test]
fn removed_peer_votes_until_member_sees_commit() {
    let mut all = Loop::with(4, 4, options());
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let others: Vec<u64> = (1..=4).filter(|n| *n != leader).collect();
    let (gone, cut_off) = (others[0], others[1]);
    all.cut.insert(StoreId::new(cut_off));
    let request = AdminRequest {
        region: R1,
        command: AdminCommand::Step(OperatorStep::RemovePeer { peer: peer(gone) }),
    };
    let change = all.node(leader).view().last.index.next();
    // Only the scheduler is notified that the change committed.
    all.intercept = Some(Box::new(move |message| match raft(message).body {
        MessageBody::Append { commit, .. } | MessageBody::Heartbeat { commit, .. } => {
            commit < change
        }
        _ => true,
    }));
    all.deliver(leader, Input::Admin(request));
    all.settle();
    let without = all.shape(leader, R1);
    assert_eq!(without.peers.len(), 3);
    all.crash(leader, false);
    all.intercept = None;
    all.run_ms(STALE_CHECK_MS);
    assert!(all.last_validate_peer(gone).is_some());
    all.deliver(gone, removed(&without, gone));
    all.run_ms(500);
    all.cut.clear();
    all.write(R1, "b", "2");
    all.run_ms(STALE_CHECK_MS);
    assert_eq!(all.shape(cut_off, R1).peers, without.peers);
    all.assert_tombstone(gone);
}

#[test]
fn peer_with_leader_ignores_removal_notice() {
    // Use the etcd dialect so that the reconnecting peer does not depose the leader.
    let options = StoreOptions {
        dialect: Preset::Etcd.dialect(),
        ..options()
    };
    let mut all = Loop::with(4, 3, options);
    all.write(R1, "a", "1");
    all.step(R1, OperatorStep::AddLearner { peer: on(7, 4) });
    all.to_scheduler.clear();
    all.run_ms(STALE_CHECK_MS);
    let leader = all.elect_in(R1);
    let mut without = all.shape(leader, R1);
    without.epoch.conf_ver += 1;
    without.peers = vec![peer(leader)];
    for n in (1..=4).filter(|n| *n != leader) {
        assert_eq!(all.last_validate_peer(n), None);
        let id = if n == 4 { 7 } else { n };
        all.deliver(n, removed(&without, id));
        assert!(all.node(n).peer(R1).is_some());
    }
    // A peer that reconnects to its leader before the scheduler responds is not removed either.
    let late = if leader == 2 { 3 } else { 2 };
    all.cut.insert(StoreId::new(late));
    all.run_ms(STALE_CHECK_MS);
    assert!(all.last_validate_peer(late).is_some());
    all.cut.clear();
    all.run_ms(STALE_CHECK_MS);
    all.deliver(late, removed(&without, late));
    assert!(all.node(late).peer(R1).is_some());
    all.write(R1, "b", "2");
    all.assert_consistent();
}

#[test]
fn isolated_learner_is_destroyed_via_scheduler() {
    let mut all = Loop::with(4, 3, options());
    all.write(R1, "a", "1");
    all.step(R1, OperatorStep::AddLearner { peer: on(7, 4) });
    all.run_ms(1_000);
    all.cut.insert(StoreId::new(4));
    all.step(R1, OperatorStep::RemovePeer { peer: on(7, 4) });
    all.run_ms(STALE_CHECK_MS);
    assert!(all.last_validate_peer(4).is_some());
    let leader = all.elect_in(R1);
    let without = all.shape(leader, R1);
    all.cut.clear();
    all.deliver(4, removed(&without, 7));
    all.run_ms(500);
    all.assert_tombstone(4);
}

#[test]
fn removed_leader_is_destroyed_via_scheduler() {
    let mut all = Loop::with(4, 3, options());
    all.write(R1, "a", "1");
    let gone = all.elect_in(R1);
    all.cut.insert(StoreId::new(gone));
    all.run_ms(3_000);
    all.step(R1, OperatorStep::RemovePeer { peer: peer(gone) });
    all.run_ms(STALE_CHECK_MS);
    let old = all.node(gone).peer(R1).expect("it does not know yet");
    assert_eq!(old.role, Role::Leader, "it need not hear its followers");
    let leader = all.elect_in(R1);
    let without = all.shape(leader, R1);
    all.cut.clear();
    all.deliver(gone, removed(&without, gone));
    all.settle();
    all.assert_tombstone(gone);
}

#[test]
fn uninitialized_peer_ignores_older_membership() {
    let mut all = Loop::with(4, 3, options());
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let before = all.shape(leader, R1);
    let heartbeat = all.first_heartbeat(on(9, 4));
    all.deliver(4, Input::Message(heartbeat));
    all.run_ms(500);
    all.deliver(4, removed(&before, 9));
    assert!(all.node(4).peer(R1).is_some());
    assert_eq!(all.last_validate_peer(4), None);
    assert_eq!(all.refused_orders(4), 1);
}

fn said(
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
        body: PeerMessage::Raft(Message {
            from: from.id,
            to: to.id,
            term: Term::new(term),
            body,
        }),
    }
}

fn asks_for_a_vote() -> MessageBody {
    let position = LogPosition::default();
    MessageBody::PreVote {
        last: position,
        commit: position,
    }
}

#[test]
fn store_with_unknown_members_sends_no_tombstone() {
    let mut all = Loop::with(6, 4, options());
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let others: Vec<u64> = (1..=4).filter(|n| *n != leader).collect();
    let (member, old, empty) = (peer(others[0]), peer(others[1]), on(9, 6));
    let newest = on(7, 5);
    all.cut.insert(old.store);
    all.step(R1, OperatorStep::AddPeer { peer: newest });
    all.run_ms(1_000);
    all.cut.clear();
    let now = all.shape(leader, R1).epoch;
    let later = |by| RegionEpoch {
        conf_ver: now.conf_ver + by,
        ..now
    };
    let term = all.node(leader).view().hard_state.term.get();
    let heartbeat = MessageBody::Heartbeat {
        commit: LogIndex::ZERO,
        round: 0,
    };
    // An uninitialized peer receives a tombstone message.
    let mut word = said(peer(leader), empty, later(1), term, heartbeat);
    word.range = Some((b(""), b("")));
    all.deliver(6, Input::Message(word.clone()));
    assert!(all.node(6).peer(R1).is_some());
    let committed = LogPosition::default();
    (word.epoch, word.range, word.body) = (later(2), None, PeerMessage::Tombstone { committed });
    all.deliver(6, Input::Message(word));
    // A peer has a stale membership, and its store receives a message for a newer peer.
    let newer = on(10, old.store.get());
    let word = said(peer(leader), newer, later(3), term, MessageBody::TimeoutNow);
    all.deliver(old.store.get(), Input::Message(word));

    for to in [empty, old] {
        assert!(all.node(to.store.get()).peer(R1).is_none());
        for asker in [member, newest] {
            let question = said(asker, to, now, term + 1, asks_for_a_vote());
            all.deliver(to.store.get(), Input::Message(question));
            all.settle();
            let there = all.node(asker.store.get()).peer(R1);
            assert!(there.is_some(), "{to:?} told {asker:?}");
        }
    }
}

#[test]
fn last_peer_gets_commit_index_from_removed_peer() {
    // The TinyKV dialect requests votes, and the etcd dialect requests pre-votes.
    for preset in [Preset::TinyKv, Preset::Etcd] {
        let dialect = preset.dialect();
        learns_of_its_last_change(StoreOptions {
            dialect,
            ..options()
        });
    }
}

fn learns_of_its_last_change(options: StoreOptions) {
    let mut all = Loop::with(2, 2, options);
    all.write(R1, "a", "1");
    let leader = all.elect_in(R1);
    let gone = 3 - leader;
    let step = OperatorStep::RemovePeer { peer: peer(gone) };
    let command = AdminCommand::Step(step);
    let request = AdminRequest {
        region: R1,
        command,
    };
    all.deliver(leader, Input::Admin(request));
    all.settle_until(|all| all.shape(leader, R1).peers.len() == 1);
    // The leader crashes before persisting the change, but after the other peer has applied it.
    all.node(leader).disk_stalls = true;
    all.settle();
    assert!(all.node(gone).peer(R1).is_none());
    all.crash(leader, false);
    all.node(leader).disk_stalls = false;
    all.start(leader);
    assert_eq!(all.shape(leader, R1).peers.len(), 2);
    all.write(R1, "b", "2");
    assert_eq!(all.shape(leader, R1).peers, [peer(leader)]);
    assert_eq!(all.keys(leader, R1), ["a", "b"]);
    all.assert_consistent();
}
