//! Tests of per-link settings and of actions on individual messages.

use cluster::{SavedCluster, simulator::Simulation};
use faults::{FaultKind, FaultTiming, random_script};
use frames::{
    HoldReason, LossReason, MessageFrame,
    action::{Action, ActionError, Identity, MAX_DELAY_MS, MessageAction},
};
use types::{
    id::StoreId,
    link::{LatencyShape, LinkPlan},
    settings::{SettingError, Settings},
};

use crate::support::{
    act, change_setting, check_replay, cluster_with_leader, converge, crash, frame,
    invariants::Invariants, put, seconds, store, store_ids, submit, write,
};

/// Returns the default link settings, modified by `change`.
fn link_plan(change: impl FnOnce(&mut LinkPlan)) -> Option<LinkPlan> {
    let mut plan = LinkPlan::from_settings(&Settings::default());
    change(&mut plan);
    Some(plan)
}

fn set_link(sim: &mut Simulation, from: StoreId, to: StoreId, plan: Option<LinkPlan>) {
    act(sim, Action::Link { from, to, plan });
}

fn build_message_action(message: &MessageFrame, action: MessageAction) -> Action {
    Action::Message { id: message.id, duplicate: message.duplicate, action }
}

/// The messages in flight on a link.
fn messages_on_link(sim: &mut Simulation, from: StoreId, to: StoreId) -> Vec<MessageFrame> {
    let mut messages = frame(sim).messages;
    messages.retain(|message| (message.from, message.to) == (from, to));
    messages
}

/// Returns the current state of `message`, or `None` if it is no longer in the network.
fn find_message(sim: &mut Simulation, message: &MessageFrame) -> Option<MessageFrame> {
    let name = (message.id, message.duplicate);
    let messages = frame(sim).messages.into_iter();
    let mut found = messages.filter(|other| (other.id, other.duplicate) == name);
    found.next()
}

fn is_lost(sim: &mut Simulation, message: &MessageFrame, reason: LossReason) -> bool {
    let lost = frame(sim).lost.into_iter();
    let mut same = lost.filter(|lost| lost.message.id == message.id);
    same.any(|lost| lost.reason == reason)
}

/// Two stores other than the leader.
fn two_followers(sim: &Simulation, leader: StoreId) -> (StoreId, StoreId) {
    let mut others = store_ids(sim).into_iter().filter(|id| *id != leader);
    let first = others.next().expect("no follower");
    (first, others.next().expect("no second follower"))
}

/// Creates a cluster and runs it until the leader has a message in flight. Returns the cluster and
/// that message.
fn cluster_with_in_flight_message(seed: u64) -> (Simulation, MessageFrame) {
    let (mut sim, leader) = cluster_with_leader(seed);
    let (to, _) = two_followers(&sim, leader);
    let found = sim.run_until_condition(1_000, |sim| !messages_on_link(sim, leader, to).is_empty());
    assert!(found, "no message sent");
    let message = messages_on_link(&mut sim, leader, to).remove(0);
    (sim, message)
}

#[test]
fn link_latency_applies_in_one_direction() {
    let (mut sim, leader) = cluster_with_leader(1);
    let (slow, usual) = two_followers(&sim, leader);
    let own = link_plan(|plan| {
        plan.latency_ms_min = 300;
        plan.latency_ms_max = 300;
    });
    set_link(&mut sim, leader, slow, own);
    let mut longest_ms = [0_u64; 3];
    for _ in 0..200 {
        sim.run_ms(5);
        let now = sim.conductor().now();
        for message in frame(&mut sim).messages {
            let new = now.since(message.sent) < 5_000;
            let took = message.due.since(message.sent) / 1_000;
            for (link, longest) in
                [(leader, slow), (leader, usual), (slow, leader)].iter().zip(&mut longest_ms)
            {
                if new && *link == (message.from, message.to) {
                    *longest = took.max(*longest);
                }
            }
        }
    }
    assert_eq!(longest_ms[0], 300);
    assert!(longest_ms[1..].iter().all(|ms| (10..=26).contains(ms)), "{longest_ms:?}");
    set_link(&mut sim, leader, slow, None);
    sim.run_ms(1_000);
    let late = messages_on_link(&mut sim, leader, slow);
    assert!(late.iter().all(|message| message.due.since(message.sent) <= 26_000));
}

#[test]
fn clogged_link_holds_then_delivers_in_order() {
    let (mut sim, leader) = cluster_with_leader(2);
    let (far, _) = two_followers(&sim, leader);
    let in_flight = |sim: &mut Simulation| !messages_on_link(sim, leader, far).is_empty();
    assert!(sim.run_until_condition(1_000, in_flight), "no message sent");
    let caught = messages_on_link(&mut sim, leader, far);
    set_link(&mut sim, leader, far, link_plan(|plan| plan.clogged = true));
    write(&mut sim, "k", "v");
    sim.run_ms(300);
    let kept = messages_on_link(&mut sim, leader, far);
    assert!(kept.len() > 3 && kept.iter().any(|message| message.id == caught[0].id));
    let by_link =
        |message: &MessageFrame| message.held.is_some_and(|held| held.by == HoldReason::Link);
    assert!(kept.iter().all(by_link));
    let now = sim.conductor().now();
    assert!(kept.iter().any(|message| message.due < now), "no message is overdue");
    set_link(&mut sim, leader, far, None);
    let freed = messages_on_link(&mut sim, leader, far);
    let names =
        |messages: &[MessageFrame]| messages.iter().map(|message| message.id).collect::<Vec<_>>();
    assert_eq!(names(&freed), names(&kept));
    assert!(freed.iter().all(|message| message.held.is_none() && message.due >= now));
    assert!(freed.is_sorted_by_key(|message| message.due));
    converge(&mut sim);
    check_replay(&mut sim);
}

#[test]
fn bandwidth_limit_delays_large_value() {
    let commits_after = |bytes_per_ms| {
        let (mut sim, leader) = cluster_with_leader(3);
        for to in store_ids(&sim).into_iter().filter(|to| *to != leader) {
            set_link(&mut sim, leader, to, link_plan(|plan| plan.bytes_per_ms = bytes_per_ms));
        }
        let before = sim.conductor().now();
        write(&mut sim, "k", &"x".repeat(4_000));
        check_replay(&mut sim);
        let took = sim.conductor().now().since(before) / 1_000;
        (took, sim.conductor().network_counts().queued > 0)
    };
    let ((slow, queued), (fast, never)) = (commits_after(10), commits_after(0));
    assert!(slow >= fast + 350, "{slow} ms and {fast} ms");
    assert!(queued && !never);
}

#[test]
fn lifting_bandwidth_limit_reschedules_messages() {
    for by_plan in [false, true] {
        let (mut sim, leader) = cluster_with_leader(3);
        let (slow, _) = two_followers(&sim, leader);
        if by_plan {
            let own = link_plan(|plan| plan.bytes_per_ms = 1);
            set_link(&mut sim, leader, slow, own);
        } else {
            change_setting(&mut sim, "bytes_per_ms", 1);
        }
        submit(&mut sim, put("k", &"x".repeat(2_000)), Some(leader));
        let latest = |sim: &mut Simulation| {
            let now = sim.conductor().now();
            let messages = messages_on_link(sim, leader, slow).into_iter();
            messages.map(|message| message.due.since(now) / 1_000).max()
        };
        assert!(sim.run_until_condition(1_000, |sim| latest(sim) > Some(500)));
        if by_plan {
            set_link(&mut sim, leader, slow, None);
        } else {
            change_setting(&mut sim, "bytes_per_ms", 0);
        }
        assert!(latest(&mut sim) <= Some(26), "{:?}", latest(&mut sim));
        converge(&mut sim);
        check_replay(&mut sim);
    }
}

#[test]
fn global_bandwidth_and_long_tail_settings_apply() {
    let (mut sim, _) = cluster_with_leader(4);
    change_setting(&mut sim, "latency_ms_max", 200);
    change_setting(&mut sim, "latency_shape", 1);
    change_setting(&mut sim, "bytes_per_ms", 100);
    sim.run_ms(5_000);
    let counts = sim.conductor().network_counts();
    assert!(counts.long_tail > 300 && counts.queued > 300, "{counts:?}");
    check_replay(&mut sim);
}

#[test]
fn held_message_stays_held_after_heal() {
    let (mut sim, message) = cluster_with_in_flight_message(5);
    act(&mut sim, build_message_action(&message, MessageAction::Hold));
    let since = sim.conductor().now();
    sim.run_ms(2_000);
    act(&mut sim, Action::Heal);
    sim.run_ms(2_000);
    let held = find_message(&mut sim, &message).expect("held message is missing");
    let hold = held.held.expect("message is not held");
    assert_eq!((hold.since, hold.by), (since, HoldReason::User));
    assert_eq!(held.due, message.due);
    let id = message.id;
    for forbidden in [MessageAction::Hold, MessageAction::Delay { ms: 5 }] {
        let refused = sim.act(build_message_action(&message, forbidden));
        assert_eq!(refused, Err(ActionError::MessageHeld { id }));
    }
    act(&mut sim, build_message_action(&message, MessageAction::Release));
    let released = find_message(&mut sim, &message).expect("released message is missing");
    assert_eq!((released.held, released.due), (None, sim.conductor().now()));
    sim.run_ms(1);
    assert_eq!(find_message(&mut sim, &message), None);
    assert!(frame(&mut sim).lost.is_empty(), "message should be delivered");
    converge(&mut sim);
    check_replay(&mut sim);
}

#[test]
fn message_can_be_dropped_delayed_and_duplicated() {
    let (mut sim, message) = cluster_with_in_flight_message(6);
    act(&mut sim, build_message_action(&message, MessageAction::Delay { ms: 700 }));
    let delayed = find_message(&mut sim, &message).expect("delayed message is missing");
    assert_eq!(delayed.due.since(message.due), 700_000);
    act(&mut sim, build_message_action(&message, MessageAction::Double));
    let copy = MessageFrame { duplicate: true, ..message.clone() };
    let second = find_message(&mut sim, &copy).expect("duplicate is missing");
    let (now, takes) = (sim.conductor().now(), delayed.due.since(delayed.sent));
    assert_eq!(second.sent, now);
    assert!((takes..takes + 1_000).contains(&second.due.since(now)));
    act(&mut sim, build_message_action(&message, MessageAction::Drop));
    assert_eq!(find_message(&mut sim, &message), None);
    assert!(is_lost(&mut sim, &message, LossReason::User));
    assert!(find_message(&mut sim, &copy).is_some(), "duplicate was dropped");
    let counts = sim.conductor().network_counts();
    assert_eq!((counts.by_hand, counts.lost_hand), (3, 1));
    sim.run_ms(1_000);
    assert_eq!(find_message(&mut sim, &copy), None);
    converge(&mut sim);
    check_replay(&mut sim);
}

#[test]
fn invalid_message_or_link_action_has_no_effect() {
    let (mut sim, message) = cluster_with_in_flight_message(7);
    act(&mut sim, build_message_action(&message, MessageAction::Double));
    let before = sim.segment_end();
    let id = message.id;
    let gone =
        MessageFrame { id: types::event::OutputId { nth: 999, ..message.id }, ..message.clone() };
    let (ms, limit) = (MAX_DELAY_MS + 1, MAX_DELAY_MS);
    let own = |from, to, plan| Action::Link { from, to, plan };
    let broken = link_plan(|plan| plan.latency_ms_min = plan.latency_ms_max + 1);
    let order = SettingError::Order {
        smaller: "latency_ms_min".to_owned(),
        larger: "latency_ms_max".to_owned(),
    };
    for (action, error) in [
        (
            build_message_action(&gone, MessageAction::Hold),
            ActionError::NoSuchMessage { id: gone.id },
        ),
        (
            build_message_action(&message, MessageAction::Release),
            ActionError::MessageNotHeld { id },
        ),
        (build_message_action(&message, MessageAction::Double), ActionError::MessageDoubled { id }),
        (
            build_message_action(&message, MessageAction::Delay { ms }),
            ActionError::BadDelay { ms, limit },
        ),
        (own(store(1), store(9), None), ActionError::NoSuchStore { store: store(9) }),
        (own(store(1), store(1), None), ActionError::NoSuchLink { store: store(1) }),
        (own(store(1), store(2), broken), ActionError::Setting(order)),
    ] {
        assert_eq!(sim.act(action), Err(error));
    }
    assert_eq!(sim.segment_end(), before);
}

#[test]
fn state_hash_covers_held_messages_and_links() {
    let state = |actions: &[Action]| {
        let (mut sim, message) = cluster_with_in_flight_message(8);
        for action in actions {
            act(&mut sim, action.clone());
        }
        (sim.conductor().state_hash(), message)
    };
    let (usual, message) = state(&[]);
    let own = |change: fn(&mut LinkPlan)| Action::Link {
        from: store(1),
        to: store(2),
        plan: link_plan(change),
    };
    let others = [
        build_message_action(&message, MessageAction::Hold),
        build_message_action(&message, MessageAction::Delay { ms: 1 }),
        build_message_action(&message, MessageAction::Double),
        own(|_| {}),
        own(|plan| plan.latency_shape = LatencyShape::LongTail),
        own(|plan| plan.clogged = true),
    ];
    let mut hashes: Vec<u64> = others.into_iter().map(|action| state(&[action]).0).collect();
    hashes.push(usual);
    hashes.sort_unstable();
    hashes.dedup();
    assert_eq!(hashes.len(), 7);
}

#[test]
fn reload_keeps_link_settings_but_not_held_messages() {
    let (mut sim, message) = cluster_with_in_flight_message(9);
    act(&mut sim, build_message_action(&message, MessageAction::Hold));
    let clogged = link_plan(|plan| plan.clogged = true);
    set_link(&mut sim, store(2), store(1), clogged);
    let saved =
        SavedCluster::decode(&sim.conductor().saved_state().encode()).expect("invalid state");
    sim.reload();
    assert_eq!(find_message(&mut sim, &message), None);
    assert_eq!(sim.conductor().saved_state().links, saved.links);
    assert_eq!(saved.links.len(), 1);
    let kept = |sim: &mut Simulation| !messages_on_link(sim, store(2), store(1)).is_empty();
    assert!(sim.run_until_condition(5_000, kept), "S2 sent no message to S1");
    let held = messages_on_link(&mut sim, store(2), store(1)).remove(0).held;
    assert!(held.is_some_and(|held| held.by == HoldReason::Link));
    check_replay(&mut sim);
}

#[test]
fn wiped_store_keeps_link_settings() {
    let (mut sim, _) = cluster_with_leader(10);
    set_link(&mut sim, store(1), store(2), link_plan(|plan| plan.clogged = true));
    crash(&mut sim, store(2));
    let (store, identity) = (store(2), Identity::New);
    assert!(sim.act(Action::Wipe { store, identity }).is_ok());
    let links = sim.conductor().saved_state().links;
    assert_eq!((links[0].from, links[0].to.get()), (StoreId::new(1), 6));
    sim.run_ms(500);
    check_replay(&mut sim);
}

/// An RNG that is independent of the simulation's own.
struct TestRng(u64);

impl TestRng {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) % bound
    }
}

/// Generates a random action on a network link or an in-flight message.
fn random_action(sim: &mut Simulation, rng: &mut TestRng) -> Option<Action> {
    let stores = sim.conductor().settings().stores;
    if rng.below(4) == 0 {
        let from = store(rng.below(stores) + 1);
        let to = store(rng.below(stores) + 1);
        let own = link_plan(|plan| {
            plan.latency_ms_max += rng.below(100);
            plan.latency_shape = LatencyShape::ALL[usize::from(rng.below(2) == 0)];
            plan.loss_permille = rng.below(300);
            plan.duplicate_permille = rng.below(300);
            plan.reorder_permille = rng.below(300);
            plan.bytes_per_ms = rng.below(3) * 20;
            plan.clogged = rng.below(3) == 0;
        });
        let plan = own.filter(|_| rng.below(3) > 0);
        return Some(Action::Link { from, to, plan });
    }
    let messages = frame(sim).messages;
    let count = u64::try_from(messages.len()).ok().filter(|count| *count > 0)?;
    let message = &messages[usize::try_from(rng.below(count)).ok()?];
    let chosen = match rng.below(8) {
        0 | 1 => MessageAction::Hold,
        2..=4 => MessageAction::Release,
        5 => MessageAction::Drop,
        6 => MessageAction::Delay { ms: 1 + rng.below(400) },
        _ => MessageAction::Double,
    };
    Some(build_message_action(message, chosen))
}

#[test]
#[ignore = "slow: a long search"]
fn random_network_faults_are_safe_and_replayable() {
    let mut totals = cluster::NetworkCounts::default();
    for seed in 0..30 {
        let until = seconds(10);
        let mut config = soak::random_config(seed, until);
        let kinds = [FaultKind::Crash, FaultKind::Partition, FaultKind::OneWay];
        let settings = config.cluster.settings;
        config.script = random_script(seed, &settings, until, &kinds, FaultTiming::DEFAULT);
        config.host.observe = true;
        let mut sim = Simulation::new(config);
        let mut invariants = Invariants::new(&sim);
        let mut rng = TestRng(seed);
        while sim.conductor().now() < until {
            sim.run_ms(20);
            if let Some(action) = random_action(&mut sim, &mut rng) {
                // Ignore errors, because some random actions are invalid, such as configuring a
                // link from a store to itself.
                drop(sim.act(action));
            }
            invariants.check_invariants(&mut sim);
        }
        for message in frame(&mut sim).messages {
            drop(sim.act(build_message_action(&message, MessageAction::Release)));
        }
        for saved in sim.conductor().saved_state().links {
            set_link(&mut sim, saved.from, saved.to, None);
        }
        sim.run_until(seconds(14));
        converge(&mut sim);
        invariants.check_invariants(&mut sim);
        check_replay(&mut sim);
        let counts = sim.conductor().network_counts();
        totals.own_plan += counts.own_plan;
        totals.long_tail += counts.long_tail;
        totals.queued += counts.queued;
        totals.clogged += counts.clogged;
        totals.lost_hand += counts.lost_hand;
        totals.by_hand += counts.by_hand;
    }
    let seen = [
        totals.own_plan,
        totals.long_tail,
        totals.queued,
        totals.clogged,
        totals.lost_hand,
        totals.by_hand,
    ];
    assert!(seen.iter().all(|count| *count > 300), "{totals:?}");
}

#[test]
fn message_actions_are_not_counted_as_faults() {
    let (mut sim, _) = cluster_with_leader(3);
    let mut chosen = 0;
    for turn in 0..300 {
        sim.run_ms(5);
        let Some(message) = frame(&mut sim).messages.into_iter().next_back() else {
            continue;
        };
        let done = match turn % 3 {
            0 => MessageAction::Delay { ms: 60 },
            1 => MessageAction::Double,
            _ => MessageAction::Hold,
        };
        chosen += u32::from(sim.act(build_message_action(&message, done)).is_ok());
        if done == MessageAction::Hold {
            sim.run_ms(60);
            drop(sim.act(build_message_action(&message, MessageAction::Release)));
        }
    }
    assert!(chosen > 100, "only {chosen} message actions succeeded");
    let effective = soak::effective_faults(&sim);
    let network_faults = [FaultKind::Reorder, FaultKind::Duplicate, FaultKind::Latency];
    assert_eq!(network_faults.map(|kind| effective[&kind]), [0; 3]);
}
