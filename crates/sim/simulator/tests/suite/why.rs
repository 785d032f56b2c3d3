//! Tests of the *Why?* feature, which explains a state with a chain of causes.

use std::cell::Cell;

use cluster::{replay::Goal, sim::SimulationConfig};
use frames::{FactFrame, StoreFrame, TimelineItem, WhyTopic, action::Action};
use types::{
    id::{RegionId, StoreId},
    link::LinkPlan,
    raft::{AppendRefusal, RaftFact, Role, VoteVerdict},
    scheduler::OperatorRequest,
    store::AdminCommand,
    time::VirtualTime,
    view::{CrashMoment, FactBody, RegionChange},
};

use crate::{
    seek::new_playback,
    support::{
        Sim, act, cluster_with_leader, crash, frame, isolate, put, send_admin_command, store_ids,
        submit, wait_for_leader,
    },
};

const REGION: RegionId = RegionId::new(1);

/// Returns the causal chain for `topic` at the end of the run.
fn causal_chain(sim: &mut Sim, topic: WhyTopic) -> Vec<TimelineItem> {
    let mut playback = new_playback(sim);
    let end = Goal::Time(VirtualTime::new(1 << 40));
    playback.seek(end).expect("seek failed");
    playback.explain(topic, REGION).expect("seek failed")
}

/// Returns the store and a label for each step in the chain. User actions have no store.
fn step_labels(why: &[TimelineItem]) -> Vec<(Option<StoreId>, &'static str)> {
    let label = |body: &FactBody| match body {
        FactBody::PeerRemoved { .. } => "destroyed",
        FactBody::Crashed(_) => "crashed",
        FactBody::RegionChanged { by: RegionChange::Membership, .. } => "members",
        FactBody::Raft(fact) => match fact {
            RaftFact::RoleChanged { role, .. } => match role {
                Role::Leader => "leads",
                Role::Follower => "follows",
                Role::Candidate | Role::PreCandidate => "campaigns",
            },
            RaftFact::VoteDecided { verdict, .. } => match verdict {
                VoteVerdict::Granted => "votes",
                _ => "refuses",
            },
            RaftFact::AppendRefused { .. } => "refuses entries",
            other => panic!("{other:?} is not a valid cause"),
        },
        other => panic!("{other:?} is not a valid cause"),
    };
    let link = |link: &TimelineItem| match link {
        TimelineItem::Act { .. } => (None, "you"),
        TimelineItem::Fact(fact) => (Some(fact.store), label(&fact.fact.body)),
    };
    why.iter().map(link).collect()
}

fn store_frames(sim: &mut Sim) -> Vec<StoreFrame> {
    frame(sim).stores
}

#[test]
fn vote_is_traced_to_campaign_and_crash() {
    for seed in 0..5 {
        let (mut sim, first) = cluster_with_leader(seed);
        crash(&mut sim, first);
        let second = wait_for_leader(&mut sim, &[first]);
        sim.run_ms(300);
        let stores = store_frames(&mut sim);
        let mut voters = stores.iter().filter(|store| store.vote == Some(second));
        let voter = voters.find(|store| store.id != second).expect("no other voter").id;
        let why = causal_chain(&mut sim, WhyTopic::Vote(voter));
        let wanted = [(None, "you"), (Some(second), "campaigns"), (Some(voter), "votes")];
        assert_eq!(step_labels(&why), wanted, "seed {seed}");
        let Some(TimelineItem::Fact(vote)) = why.last() else {
            panic!("{why:?}");
        };
        let FactBody::Raft(RaftFact::VoteDecided { candidate_last, own_last, .. }) = vote.fact.body
        else {
            panic!("{vote:?}");
        };
        assert!(candidate_last >= own_last && own_last.index.get() > 0);
    }
}

#[test]
fn missing_vote_is_traced_to_missed_election() {
    for seed in 0..5 {
        let (mut sim, first) = cluster_with_leader(seed);
        let others = store_ids(&sim).into_iter().filter(|id| *id != first);
        let others: Vec<StoreId> = others.collect();
        // Isolate one follower, so that it misses the election and learns of the new term only from
        // the new leader.
        isolate(&mut sim, &[others[0]]);
        crash(&mut sim, first);
        let second = wait_for_leader(&mut sim, &[first, others[0]]);
        act(&mut sim, Action::Heal);
        let follows = |sim: &mut Sim| {
            let stores = store_frames(sim);
            let missed = stores.iter().find(|store| store.id == others[0]);
            missed.is_some_and(|store| store.leader == Some(second) && store.vote.is_none())
        };
        if !sim.run_until_condition(2_000, follows) {
            continue;
        }
        let steps = step_labels(&causal_chain(&mut sim, WhyTopic::Vote(others[0])));
        assert!(steps.contains(&(Some(second), "leads")), "{steps:?}");
        assert!(steps.contains(&(Some(others[0]), "follows")), "{steps:?}");
        return;
    }
    panic!("the isolated store voted in every seed");
}

#[test]
fn rejected_append_reports_missing_entry() {
    let (mut sim, leader) = cluster_with_leader(1);
    let behind = store_ids(&sim).into_iter().find(|id| *id != leader);
    let behind = behind.expect("no follower");
    isolate(&mut sim, &[behind]);
    for key in ["a", "b", "c"] {
        submit(&mut sim, put(key, "1"), None);
        sim.run_ms(200);
    }
    // Force an election, so that the new leader probes the lagging follower with an append that it
    // must reject.
    crash(&mut sim, leader);
    act(&mut sim, Action::Heal);
    let refused = |fact: &FactFrame| {
        fact.store == behind
            && matches!(
                fact.fact.body,
                FactBody::Raft(RaftFact::AppendRefused {
                    reason: AppendRefusal::Mismatch { .. },
                    ..
                })
            )
    };
    let cause = Cell::new(None);
    let is_refused = |sim: &mut Sim| {
        let facts = frame(sim).facts;
        cause.set(facts.iter().find(|fact| refused(fact)).map(|fact| fact.fact.cause));
        cause.get().is_some()
    };
    assert!(sim.run_until_condition(5_000, is_refused), "no append was rejected");
    let cause = cause.get().expect("condition was met");
    let why = causal_chain(&mut sim, WhyTopic::Report(behind, cause));
    assert_eq!(step_labels(&why).last(), Some(&(Some(behind), "refuses entries")));
    let Some(TimelineItem::Fact(fact)) = why.last() else {
        panic!("{why:?}");
    };
    let FactBody::Raft(RaftFact::AppendRefused {
        reason: AppendRefusal::Mismatch { prev, own },
        ..
    }) = fact.fact.body
    else {
        panic!("{fact:?}");
    };
    assert!(prev.index > own.index, "{prev} follows {own}");
}

#[test]
fn rejected_vote_is_traced_to_campaign() {
    for seed in 0..5 {
        let (mut sim, first) = cluster_with_leader(seed);
        let behind = store_ids(&sim).into_iter().find(|id| *id != first);
        let behind = behind.expect("no follower");
        isolate(&mut sim, &[behind]);
        submit(&mut sim, put("key", "value"), None);
        sim.run_ms(500);
        crash(&mut sim, first);
        act(&mut sim, Action::Heal);
        sim.run_ms(1);
        let refuses = |fact: &FactFrame| {
            matches!(
                fact.fact.body,
                FactBody::Raft(RaftFact::VoteDecided { verdict: VoteVerdict::LogBehind, .. })
            )
        };
        send_admin_command(&mut sim, behind, AdminCommand::Campaign);
        for _ in 0..2_000 {
            sim.run_ms(1);
            let facts = frame(&mut sim).facts;
            let Some(refusal) = facts.into_iter().find(refuses) else {
                continue;
            };
            let topic = WhyTopic::Report(refusal.store, refusal.fact.cause);
            let why = causal_chain(&mut sim, topic);
            assert!(step_labels(&why).contains(&(Some(behind), "campaigns")), "{why:?}");
            assert_eq!(why.last(), Some(&TimelineItem::Fact(Box::new(refusal))));
            return;
        }
    }
    panic!("no vote was rejected");
}

/// Creates a five-store cluster with three replicas. Returns the cluster, a store whose replica is
/// a follower, and a store without a replica.
fn three_replica_cluster() -> (Sim, StoreId, StoreId) {
    let mut config = SimulationConfig::without_faults(2);
    let settings = &mut config.cluster.settings;
    (settings.replicas, settings.scheduler) = (3, true);
    let mut sim = Sim::new(config);
    let leads = |sim: &mut Sim| frame(sim).regions[0].leader;
    assert!(sim.run_until_condition(10_000, |sim| leads(sim).is_some()));
    let leader = leads(&mut sim).expect("condition was met");
    sim.run_ms(2_000);
    let frame = frame(&mut sim);
    let on = |store: &StoreId| frame.region.peer_on(*store).is_some();
    let (with, without): (Vec<_>, Vec<_>) = store_ids(&sim).into_iter().partition(on);
    let with = with.into_iter().find(|id| *id != leader);
    (sim, with.expect("no follower"), without[0])
}

#[test]
fn destroyed_peer_is_traced_to_conf_change() {
    let (mut sim, gone, _) = three_replica_cluster();
    let request = OperatorRequest::RemovePeer { region: REGION, store: gone };
    act(&mut sim, Action::Operator { request });
    let is_gone = |sim: &mut Sim| {
        let stores = store_frames(sim);
        stores.iter().any(|store| store.id == gone && store.peer.is_none())
    };
    assert!(sim.run_until_condition(20_000, is_gone), "peer remains");
    let why = causal_chain(&mut sim, WhyTopic::Role(gone));
    let steps = step_labels(&why);
    let kinds: Vec<&str> = steps.iter().map(|(_, label)| *label).collect();
    assert_eq!(kinds, ["you", "members", "destroyed"]);
    assert_eq!(steps[2].0, Some(gone));
}

#[test]
fn missing_replica_is_traced_to_partition() {
    let (mut sim, _, new) = three_replica_cluster();
    isolate(&mut sim, &[new]);
    let request = OperatorRequest::AddPeer { region: REGION, store: new };
    act(&mut sim, Action::Operator { request });
    let is_member = |sim: &mut Sim| frame(sim).region.peer_on(new).is_some();
    assert!(sim.run_until_condition(20_000, is_member), "peer was not added");
    let steps = step_labels(&causal_chain(&mut sim, WhyTopic::Role(new)));
    let kinds: Vec<&str> = steps.iter().map(|(_, label)| *label).collect();
    assert_eq!(kinds, ["you", "you", "members"]);
    let stores = store_frames(&mut sim);
    assert!(stores.iter().any(|store| store.id == new && store.peer.is_none()));
}

#[test]
fn missing_leader_is_traced_to_crash_and_campaign() {
    let (mut sim, leader) = cluster_with_leader(3);
    let others = store_ids(&sim).into_iter().filter(|id| *id != leader);
    let others: Vec<StoreId> = others.collect();
    for store in [others[0], others[1], leader] {
        crash(&mut sim, store);
    }
    sim.run_ms(3_000);
    let steps = step_labels(&causal_chain(&mut sim, WhyTopic::NoLeader));
    assert_eq!(steps[..2], [(Some(leader), "leads"), (None, "you")]);
    assert_eq!(steps[2].1, "campaigns");
}

#[test]
fn paused_store_is_traced_to_user_action() {
    let (mut sim, leader) = cluster_with_leader(4);
    let other = store_ids(&sim).into_iter().find(|id| *id != leader);
    let store = other.expect("no follower");
    act(&mut sim, Action::Pause { store });
    sim.run_ms(100);
    let steps = step_labels(&causal_chain(&mut sim, WhyTopic::Role(store)));
    assert_eq!(steps, [(None, "you")]);
    act(&mut sim, Action::Resume { store });
    sim.run_ms(100);
    let steps = step_labels(&causal_chain(&mut sim, WhyTopic::Role(store)));
    assert!(steps.contains(&(Some(leader), "leads")), "{steps:?}");
}

#[test]
fn new_leader_is_traced_to_clogged_links() {
    let (mut sim, first) = cluster_with_leader(2);
    let plan = LinkPlan { clogged: true, ..LinkPlan::from_settings(&frame(&mut sim).settings) };
    let others: Vec<StoreId> = store_ids(&sim).into_iter().filter(|id| *id != first).collect();
    for to in &others {
        let (from, to) = (first, *to);
        let plan = Some(plan);
        act(&mut sim, Action::Link { from, to, plan });
    }
    let second = wait_for_leader(&mut sim, &[first]);
    let chain = causal_chain(&mut sim, WhyTopic::Role(second));
    let clogged = |link: &TimelineItem| match link {
        TimelineItem::Act { action, .. } => {
            matches!(action, Action::Link { from, .. } if *from == first)
        }
        TimelineItem::Fact(_) => false,
    };
    assert!(chain.iter().any(clogged), "{chain:?}");
    let cut = causal_chain(&mut sim, WhyTopic::Cut(first));
    assert!(cut.iter().any(clogged), "{cut:?}");
    for to in &others {
        let (from, to) = (first, *to);
        let plan = None;
        act(&mut sim, Action::Link { from, to, plan });
    }
    assert_eq!(causal_chain(&mut sim, WhyTopic::Cut(first)), []);
}

#[test]
fn planned_crash_explains_downtime_and_new_leader() {
    let (mut sim, store) = cluster_with_leader(1);
    let moment = Some(CrashMoment::AfterAppend);
    act(&mut sim, Action::CrashAt { store, moment });
    submit(&mut sim, put("key", "value"), None);
    let leader = wait_for_leader(&mut sim, &[store]);
    let crashed = (Some(store), "crashed");
    let down = causal_chain(&mut sim, WhyTopic::Role(store));
    assert_eq!(step_labels(&down), [(None, "you"), crashed]);
    let leads = causal_chain(&mut sim, WhyTopic::Role(leader));
    assert_eq!(step_labels(&leads[..1]), [crashed]);
}
