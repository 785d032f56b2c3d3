//! Tests of per-link settings and of actions on individual messages.

use cluster::SavedCluster;
use simulator::{FaultKind, FaultTiming, draw_plan};
use types::{
    action::{Action, DELAY_MS_MAX, Identity, MessageAction, Misuse},
    frame::{Holder, LossReason, MessageFrame},
    id::StoreId,
    link::{LatencyShape, LinkPlan},
    settings::{SettingError, Settings},
};

use crate::support::{
    Sim, act, all, check_replay, cluster_with_leader, converge, crash, frame,
    invariants::Invariants, put, seconds, set, store, submit, write,
};

/// The default settings of a link, with one change.
fn plan(change: impl FnOnce(&mut LinkPlan)) -> Option<LinkPlan> {
    let mut plan = LinkPlan::of(&Settings::default());
    change(&mut plan);
    Some(plan)
}

fn link(sim: &mut Sim, from: StoreId, to: StoreId, plan: Option<LinkPlan>) {
    act(sim, Action::Link { from, to, plan });
}

fn action(message: &MessageFrame, action: MessageAction) -> Action {
    Action::Message {
        id: message.id,
        duplicate: message.duplicate,
        action,
    }
}

/// The messages in flight on a link.
fn on_link(sim: &mut Sim, from: StoreId, to: StoreId) -> Vec<MessageFrame> {
    let mut messages = frame(sim).messages;
    messages.retain(|message| (message.from, message.to) == (from, to));
    messages
}

/// Looks up a message in the latest frame.
fn shown(sim: &mut Sim, message: &MessageFrame) -> Option<MessageFrame> {
    let name = (message.id, message.duplicate);
    let messages = frame(sim).messages.into_iter();
    let mut found = messages.filter(|other| (other.id, other.duplicate) == name);
    found.next()
}

fn is_lost(sim: &mut Sim, message: &MessageFrame, reason: LossReason) -> bool {
    let lost = frame(sim).lost.into_iter();
    let mut same = lost.filter(|lost| lost.message.id == message.id);
    same.any(|lost| lost.reason == reason)
}

/// Two stores other than the leader.
fn followers(sim: &Sim, leader: StoreId) -> (StoreId, StoreId) {
    let mut others = all(sim).into_iter().filter(|id| *id != leader);
    let one = others.next().expect("a follower");
    (one, others.next().expect("another"))
}

/// A cluster with a leader, and a message in flight from it.
fn with_message(seed: u64) -> (Sim, MessageFrame) {
    let (mut sim, leader) = cluster_with_leader(seed);
    let (to, _) = followers(&sim, leader);
    let found = sim.run_until_condition(1_000, |sim| !on_link(sim, leader, to).is_empty());
    assert!(found, "a leader speaks");
    let message = on_link(&mut sim, leader, to).remove(0);
    (sim, message)
}

#[test]
fn link_latency_applies_in_one_direction() {
    let (mut sim, leader) = cluster_with_leader(1);
    let (slow, usual) = followers(&sim, leader);
    let own = plan(|plan| {
        plan.latency_ms_min = 300;
        plan.latency_ms_max = 300;
    });
    link(&mut sim, leader, slow, own);
    let mut ways = [0_u64; 3];
    for _ in 0..200 {
        sim.run_ms(5);
        let now = sim.conductor().now();
        for message in frame(&mut sim).messages {
            let new = now.since(message.sent) < 5_000;
            let took = message.due.since(message.sent) / 1_000;
            for (way, longest) in [(leader, slow), (leader, usual), (slow, leader)]
                .iter()
                .zip(&mut ways)
            {
                if new && *way == (message.from, message.to) {
                    *longest = took.max(*longest);
                }
            }
        }
    }
    assert_eq!(ways[0], 300);
    assert!(
        ways[1..].iter().all(|way| (10..=26).contains(way)),
        "{ways:?}"
    );
    link(&mut sim, leader, slow, None);
    sim.run_ms(1_000);
    let late = on_link(&mut sim, leader, slow);
    assert!(late.iter().all(|one| one.due.since(one.sent) <= 26_000));
}

#[test]
fn clogged_link_holds_then_delivers_in_order() {
    let (mut sim, leader) = cluster_with_leader(2);
    let (far, _) = followers(&sim, leader);
    let flying = |sim: &mut Sim| !on_link(sim, leader, far).is_empty();
    assert!(sim.run_until_condition(1_000, flying), "a leader speaks");
    let caught = on_link(&mut sim, leader, far);
    link(&mut sim, leader, far, plan(|plan| plan.clogged = true));
    write(&mut sim, "k", "v");
    sim.run_ms(300);
    let kept = on_link(&mut sim, leader, far);
    assert!(kept.len() > 3 && kept.iter().any(|one| one.id == caught[0].id));
    let by_link = |one: &MessageFrame| one.held.is_some_and(|held| held.by == Holder::Link);
    assert!(kept.iter().all(by_link));
    let now = sim.conductor().now();
    assert!(
        kept.iter().any(|one| one.due < now),
        "it is not due any more"
    );
    link(&mut sim, leader, far, None);
    let freed = on_link(&mut sim, leader, far);
    let names = |messages: &[MessageFrame]| messages.iter().map(|one| one.id).collect::<Vec<_>>();
    assert_eq!(names(&freed), names(&kept));
    assert!(freed.iter().all(|one| one.held.is_none() && one.due >= now));
    assert!(freed.is_sorted_by_key(|one| one.due));
    converge(&mut sim);
    check_replay(&mut sim);
}

#[test]
fn bandwidth_limit_delays_large_value() {
    let commits_after = |bytes_per_ms| {
        let (mut sim, leader) = cluster_with_leader(3);
        for to in all(&sim).into_iter().filter(|to| *to != leader) {
            link(
                &mut sim,
                leader,
                to,
                plan(|plan| plan.bytes_per_ms = bytes_per_ms),
            );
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
        let (slow, _) = followers(&sim, leader);
        if by_plan {
            let own = plan(|plan| plan.bytes_per_ms = 1);
            link(&mut sim, leader, slow, own);
        } else {
            set(&mut sim, "bytes_per_ms", 1);
        }
        submit(&mut sim, put("k", &"x".repeat(2_000)), Some(leader));
        let latest = |sim: &mut Sim| {
            let now = sim.conductor().now();
            let messages = on_link(sim, leader, slow).into_iter();
            messages.map(|one| one.due.since(now) / 1_000).max()
        };
        assert!(sim.run_until_condition(1_000, |sim| latest(sim) > Some(500)));
        if by_plan {
            link(&mut sim, leader, slow, None);
        } else {
            set(&mut sim, "bytes_per_ms", 0);
        }
        assert!(latest(&mut sim) <= Some(26), "{:?}", latest(&mut sim));
        converge(&mut sim);
        check_replay(&mut sim);
    }
}

#[test]
fn global_bandwidth_and_long_tail_settings_apply() {
    let (mut sim, _) = cluster_with_leader(4);
    set(&mut sim, "latency_ms_max", 200);
    set(&mut sim, "latency_shape", 1);
    set(&mut sim, "bytes_per_ms", 100);
    sim.run_ms(5_000);
    let counts = sim.conductor().network_counts();
    assert!(counts.long_tail > 300 && counts.queued > 300, "{counts:?}");
    check_replay(&mut sim);
}

#[test]
fn held_message_stays_held_after_heal() {
    let (mut sim, message) = with_message(5);
    act(&mut sim, action(&message, MessageAction::Hold));
    let since = sim.conductor().now();
    sim.run_ms(2_000);
    act(&mut sim, Action::Heal);
    sim.run_ms(2_000);
    let held = shown(&mut sim, &message).expect("it is still there");
    let stands = held.held.expect("it stands still");
    assert_eq!((stands.since, stands.by), (since, Holder::Hand));
    assert_eq!(held.due, message.due);
    let id = message.id;
    for forbidden in [MessageAction::Hold, MessageAction::Delay { ms: 5 }] {
        let refused = sim.act(action(&message, forbidden));
        assert_eq!(refused, Err(Misuse::MessageHeld { id }));
    }
    act(&mut sim, action(&message, MessageAction::Release));
    let released = shown(&mut sim, &message).expect("it is on its way again");
    assert_eq!((released.held, released.due), (None, sim.conductor().now()));
    sim.run_ms(1);
    assert_eq!(shown(&mut sim, &message), None);
    assert!(frame(&mut sim).lost.is_empty(), "it arrived");
    converge(&mut sim);
    check_replay(&mut sim);
}

#[test]
fn message_can_be_dropped_delayed_and_duplicated() {
    let (mut sim, message) = with_message(6);
    act(&mut sim, action(&message, MessageAction::Delay { ms: 700 }));
    let delayed = shown(&mut sim, &message).expect("it is on its way");
    assert_eq!(delayed.due.since(message.due), 700_000);
    act(&mut sim, action(&message, MessageAction::Double));
    let copy = MessageFrame {
        duplicate: true,
        ..message.clone()
    };
    let second = shown(&mut sim, &copy).expect("there are two");
    let (now, takes) = (sim.conductor().now(), delayed.due.since(delayed.sent));
    assert_eq!(second.sent, now);
    assert!((takes..takes + 1_000).contains(&second.due.since(now)));
    act(&mut sim, action(&message, MessageAction::Drop));
    assert_eq!(shown(&mut sim, &message), None);
    assert!(is_lost(&mut sim, &message, LossReason::Hand));
    assert!(shown(&mut sim, &copy).is_some(), "the other copy flies on");
    let counts = sim.conductor().network_counts();
    assert_eq!((counts.by_hand, counts.lost_hand), (3, 1));
    sim.run_ms(1_000);
    assert_eq!(shown(&mut sim, &copy), None);
    converge(&mut sim);
    check_replay(&mut sim);
}

#[test]
fn invalid_message_or_link_action_has_no_effect() {
    let (mut sim, message) = with_message(7);
    act(&mut sim, action(&message, MessageAction::Double));
    let before = sim.end();
    let id = message.id;
    let gone = MessageFrame {
        id: types::event::MadeBy {
            nth: 999,
            ..message.id
        },
        ..message.clone()
    };
    let (ms, limit) = (DELAY_MS_MAX + 1, DELAY_MS_MAX);
    let own = |from, to, plan| Action::Link { from, to, plan };
    let broken = plan(|plan| plan.latency_ms_min = plan.latency_ms_max + 1);
    let order = SettingError::Order {
        smaller: "latency_ms_min".to_owned(),
        larger: "latency_ms_max".to_owned(),
    };
    for (action, misuse) in [
        (
            action(&gone, MessageAction::Hold),
            Misuse::NoSuchMessage { id: gone.id },
        ),
        (
            action(&message, MessageAction::Release),
            Misuse::MessageNotHeld { id },
        ),
        (
            action(&message, MessageAction::Double),
            Misuse::MessageDoubled { id },
        ),
        (
            action(&message, MessageAction::Delay { ms }),
            Misuse::BadDelay { ms, limit },
        ),
        (
            own(store(1), store(9), None),
            Misuse::NoSuchStore { store: store(9) },
        ),
        (
            own(store(1), store(1), None),
            Misuse::NoSuchLink { store: store(1) },
        ),
        (own(store(1), store(2), broken), Misuse::Setting(order)),
    ] {
        assert_eq!(sim.act(action), Err(misuse));
    }
    assert_eq!(sim.end(), before);
}

#[test]
fn state_hash_covers_held_messages_and_links() {
    let state = |actions: &[Action]| {
        let (mut sim, message) = with_message(8);
        for action in actions {
            act(&mut sim, action.clone());
        }
        (sim.conductor().state_hash(), message)
    };
    let (usual, message) = state(&[]);
    let own = |change: fn(&mut LinkPlan)| Action::Link {
        from: store(1),
        to: store(2),
        plan: plan(change),
    };
    let others = [
        action(&message, MessageAction::Hold),
        action(&message, MessageAction::Delay { ms: 1 }),
        action(&message, MessageAction::Double),
        own(|_| {}),
        own(|plan| plan.latency_shape = LatencyShape::LongTail),
        own(|plan| plan.clogged = true),
    ];
    let mut hashes: Vec<u64> = others
        .into_iter()
        .map(|action| state(&[action]).0)
        .collect();
    hashes.push(usual);
    hashes.sort_unstable();
    hashes.dedup();
    assert_eq!(hashes.len(), 7);
}

#[test]
fn reload_keeps_link_settings_but_not_held_messages() {
    let (mut sim, message) = with_message(9);
    act(&mut sim, action(&message, MessageAction::Hold));
    let clogged = plan(|plan| plan.clogged = true);
    link(&mut sim, store(2), store(1), clogged);
    let saved = SavedCluster::decode(&sim.conductor().saved().encode()).expect("our own");
    sim.reload();
    assert_eq!(shown(&mut sim, &message), None);
    assert_eq!(sim.conductor().saved().links, saved.links);
    assert_eq!(saved.links.len(), 1);
    let kept = |sim: &mut Sim| !on_link(sim, store(2), store(1)).is_empty();
    assert!(
        sim.run_until_condition(5_000, kept),
        "S2 speaks to S1 some time"
    );
    let held = on_link(&mut sim, store(2), store(1)).remove(0).held;
    assert!(held.is_some_and(|held| held.by == Holder::Link));
    check_replay(&mut sim);
}

#[test]
fn wiped_store_keeps_link_settings() {
    let (mut sim, _) = cluster_with_leader(10);
    link(
        &mut sim,
        store(1),
        store(2),
        plan(|plan| plan.clogged = true),
    );
    crash(&mut sim, store(2));
    let (store, identity) = (store(2), Identity::New);
    assert!(sim.act(Action::Wipe { store, identity }).is_ok());
    let links = sim.conductor().saved().links;
    assert_eq!((links[0].from, links[0].to.get()), (StoreId::new(1), 6));
    sim.run_ms(500);
    check_replay(&mut sim);
}

/// An RNG that is independent of the simulation's own.
struct Mix(u64);

impl Mix {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (self.0 >> 33) % bound
    }
}

/// A random action on a link or a message.
fn random_action(sim: &mut Sim, mix: &mut Mix) -> Option<Action> {
    let stores = sim.conductor().settings().stores;
    if mix.below(4) == 0 {
        let from = store(mix.below(stores) + 1);
        let to = store(mix.below(stores) + 1);
        let own = plan(|plan| {
            plan.latency_ms_max += mix.below(100);
            plan.latency_shape = LatencyShape::ALL[usize::from(mix.below(2) == 0)];
            plan.loss_permille = mix.below(300);
            plan.duplicate_permille = mix.below(300);
            plan.reorder_permille = mix.below(300);
            plan.bytes_per_ms = mix.below(3) * 20;
            plan.clogged = mix.below(3) == 0;
        });
        let plan = own.filter(|_| mix.below(3) > 0);
        return Some(Action::Link { from, to, plan });
    }
    let messages = frame(sim).messages;
    let count = u64::try_from(messages.len())
        .ok()
        .filter(|count| *count > 0)?;
    let message = &messages[usize::try_from(mix.below(count)).ok()?];
    let chosen = match mix.below(8) {
        0 | 1 => MessageAction::Hold,
        2..=4 => MessageAction::Release,
        5 => MessageAction::Drop,
        6 => MessageAction::Delay {
            ms: 1 + mix.below(400),
        },
        _ => MessageAction::Double,
    };
    Some(action(message, chosen))
}

#[test]
fn network_faults_are_safe_and_replay() {
    let mut tricks = cluster::NetworkCounts::default();
    for seed in 0..30 {
        let until = seconds(10);
        let mut config = simulator::random_config(seed, until);
        let kinds = [FaultKind::Crash, FaultKind::Partition, FaultKind::OneWay];
        let settings = config.cluster.settings;
        config.script = draw_plan(seed, &settings, until, &kinds, FaultTiming::DEFAULT);
        config.host.observe = true;
        let mut sim = Sim::new(config);
        let mut invariants = Invariants::of(&sim);
        let mut mix = Mix(seed);
        while sim.conductor().now() < until {
            sim.run_ms(20);
            if let Some(action) = random_action(&mut sim, &mut mix) {
                // Some actions are invalid, such as a link from a store to itself.
                drop(sim.act(action));
            }
            invariants.check_invariants(&mut sim);
        }
        for message in frame(&mut sim).messages {
            drop(sim.act(action(&message, MessageAction::Release)));
        }
        for saved in sim.conductor().saved().links {
            link(&mut sim, saved.from, saved.to, None);
        }
        sim.run_until(seconds(14));
        converge(&mut sim);
        invariants.check_invariants(&mut sim);
        check_replay(&mut sim);
        let counts = sim.conductor().network_counts();
        tricks.own_plan += counts.own_plan;
        tricks.long_tail += counts.long_tail;
        tricks.queued += counts.queued;
        tricks.clogged += counts.clogged;
        tricks.lost_hand += counts.lost_hand;
        tricks.by_hand += counts.by_hand;
    }
    let seen = [
        tricks.own_plan,
        tricks.long_tail,
        tricks.queued,
        tricks.clogged,
        tricks.lost_hand,
        tricks.by_hand,
    ];
    assert!(seen.iter().all(|count| *count > 300), "{tricks:?}");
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
        chosen += u32::from(sim.act(action(&message, done)).is_ok());
        if done == MessageAction::Hold {
            sim.run_ms(60);
            drop(sim.act(action(&message, MessageAction::Release)));
        }
    }
    assert!(chosen > 100, "{chosen} messages were taken in hand");
    let felt = simulator::effective_faults(&sim);
    let of_network = [FaultKind::Reorder, FaultKind::Duplicate, FaultKind::Latency];
    assert_eq!(of_network.map(|kind| felt[&kind]), [0; 3]);
}
