//! Tests of seeking in a recording and of resuming from a position.

use cluster::{
    Recording, RuleRegistries,
    replay::{Continuation, Divergence, Goal, Playback, SeekError, SegmentEnd, replay},
    simulator::{HostConfig, Simulation, SimulationConfig},
};
use frames::{
    FactFrame, Frame,
    action::Action,
    until::{Until, UntilEvent},
};
use types::{
    event::EventId,
    id::{RegionId, StoreId},
    raft::{MessageKind, RaftFact, VoteVerdict},
    store::Command,
    time::VirtualTime,
    view::FactBody,
};

use crate::support::{crash, seconds, store};

pub(crate) fn new_playback(sim: &mut Simulation) -> Playback {
    let recording = Recording::decode(sim.recording()).expect("invalid recording");
    Playback::new(recording, RuleRegistries::default())
}

/// Seeks to an event and returns the run and state hashes at that position.
fn hashes_at(playback: &mut Playback, event: EventId, now: Option<VirtualTime>) -> SegmentEnd {
    let result = playback.seek(Goal::Event { event, now });
    result.expect("seek failed");
    playback.hashes().expect("no position")
}

#[test]
fn seek_reproduces_original_hashes() {
    for seed in 0..12 {
        let until = seconds(6);
        let mut config = soak::random_config(seed, until);
        config.host = HostConfig::unreliable(seed);
        let mut sim = Simulation::new(config);
        let mut ends: Vec<SegmentEnd> = Vec::new();
        for moment in 1..=20 {
            sim.run_until(VirtualTime::new(moment * 271_828));
            if !sim.conductor().is_round_open() {
                ends.push(sim.segment_end());
            }
            if moment == 10 {
                sim.reload();
            }
        }
        let mut playback = new_playback(&mut sim);
        for (nth, end) in ends.iter().rev().enumerate() {
            if nth == 5 {
                playback.thin_keyframes();
            }
            let found = hashes_at(&mut playback, end.event, Some(end.now));
            assert_eq!(found, *end, "seed {seed}");
        }
    }
}

#[test]
fn seek_to_mid_round_event_stops_at_round_end() {
    let until = seconds(3);
    let mut sim = Simulation::new(soak::random_config(2, until));
    sim.run_until(until);
    let mut playback = new_playback(&mut sim);
    let last = sim.conductor().event();
    let mut positions = Vec::new();
    for seq in 0..=last.seq {
        let event = EventId { seq, ..last };
        let at = hashes_at(&mut playback, event, None).event.seq;
        assert!(at >= seq, "{event} was skipped");
        positions.push(at);
    }
    let shared = positions.windows(2).filter(|pair| pair[0] == pair[1]).count();
    assert!(shared > 10, "only {shared} events share a round");
    assert!(positions.is_sorted());
}

#[test]
fn seek_to_unknown_event_fails() {
    let mut sim = Simulation::new(SimulationConfig::without_faults(5));
    sim.run_ms(500);
    let mut playback = new_playback(&mut sim);
    let last = sim.conductor().event();
    for event in [last.next(), EventId { segment: 2, seq: 1 }] {
        let result = playback.seek(Goal::Event { event, now: None });
        assert_eq!(result, Err(SeekError::NoSuchEvent { event }));
    }
}

#[test]
fn stepping_back_mirrors_stepping_forward() {
    for seed in 0..6 {
        let until = seconds(6);
        let mut config = soak::random_config(seed, until);
        config.host = HostConfig::unreliable(seed);
        let mut sim = Simulation::new(config);
        sim.run_until(seconds(3));
        sim.reload();
        sim.run_until(until);
        let mut playback = new_playback(&mut sim);
        let from = VirtualTime::new(2_900_000);
        playback.seek(Goal::Time(from)).expect("seek failed");
        let mut forward = Vec::new();
        for _ in 0..120 {
            forward.push(playback.hashes().expect("no position"));
            playback.seek(Goal::Forward).expect("step failed");
        }
        let segments: Vec<u32> = forward.iter().map(|end| end.event.segment).collect();
        assert!(segments.contains(&1) && segments.contains(&2), "{segments:?}");
        // Compare only the event and the run hash, because playback attributes an action between
        // two rounds to the position after the second round.
        for end in forward.iter().skip(1).rev() {
            playback.seek(Goal::Back).expect("step failed");
            let found = playback.hashes().expect("no position");
            assert_eq!(found.event, end.event, "seed {seed}");
            assert_eq!(found.run, end.run, "seed {seed}");
        }
    }
}

#[test]
fn seek_by_time_includes_events_up_to_that_time() {
    let mut sim = Simulation::new(SimulationConfig::without_faults(5));
    sim.run_ms(2_000);
    let early = sim.segment_end();
    crash(&mut sim, store(1));
    sim.run_ms(3_000);
    let late = sim.segment_end();
    let mut playback = new_playback(&mut sim);
    let mut at = |ms: u64| {
        playback.seek(Goal::Time(VirtualTime::new(ms * 1_000))).expect("seek failed");
        playback.hashes().expect("no position")
    };
    assert_eq!(at(5_000), late);
    assert_eq!(at(1_999).stores.len(), 5);
    // The store crashed at exactly this time.
    assert_eq!(at(2_000).stores.len(), 4);
    assert_eq!(at(2_000).event, early.event);
    assert_eq!(at(60_000), late, "seek should stop at the end");
}

/// The store that leads region 1.
fn leader(sim: &Simulation) -> StoreId {
    let mut stores = (1..=5).map(store);
    let leads = |id: &StoreId| {
        let running = sim.server(*id).and_then(|server| server.store());
        running.is_some_and(|running| running.is_leader_of(RegionId::new(1)))
    };
    stores.find(leads).expect("no leader")
}

#[test]
fn playback_with_appended_chunks_matches_fresh_playback() {
    for seed in 0..4 {
        let until = seconds(8);
        let mut config = soak::random_config(seed, until);
        config.host = HostConfig::unreliable(seed);
        let mut sim = Simulation::new(config);
        sim.run_ms(3_000);
        let mut followed = new_playback(&mut sim);
        let end = Goal::Time(VirtualTime::new(u64::MAX >> 12));
        followed.seek(end).expect("seek failed");
        for next in 1..4 {
            let known = sim.recording().len();
            if next == 3 {
                sim.reload();
            }
            sim.run_ms(1_500);
            let recording = sim.recording();
            let continued = followed.append_chunks(next, &recording[known..]);
            followed = continued.expect("invalid recording");
            let recording = Recording::decode(recording).expect("invalid recording");
            followed.seek(end).expect("seek failed");
            followed.discard_compared_hashes();
            let mut fresh = Playback::new(recording, RuleRegistries::default());
            fresh.seek(end).expect("seek failed");
            assert_eq!(followed.hashes(), fresh.hashes(), "seed {seed}");
            let early = Goal::Time(VirtualTime::new(2_000_000));
            followed.seek(early).expect("seek failed");
            fresh.seek(early).expect("seek failed");
            assert_eq!(followed.hashes(), fresh.hashes(), "seed {seed}");
        }
    }
}

#[test]
fn divergence_is_detected_after_discarding_checked_hashes() {
    let mut sim = Simulation::new(soak::random_config(2, seconds(4)));
    sim.run_ms(4_000);
    let mut recording = Recording::decode(sim.recording()).expect("invalid recording");
    let last = recording.segments[0].outputs.last_mut().expect("no outputs");
    last.hash ^= 1;
    let seq = last.seq;
    let mut playback = Playback::new(recording, RuleRegistries::default());
    for second in [2, 1, 3] {
        playback.seek(Goal::Time(seconds(second))).expect("seek failed");
        playback.discard_compared_hashes();
        let excerpt = playback.recording_up_to_position().expect("no position");
        assert_eq!(excerpt.segments[0].outputs, []);
        replay(&excerpt).expect("replay diverged");
    }
    match playback.seek(Goal::End) {
        Err(SeekError::Diverged(Divergence::Output { event, .. })) => assert_eq!(event.seq, seq),
        other => panic!("{other:?}"),
    }
}

#[test]
fn share_link_is_short_and_restores_position() {
    for seed in 0..5 {
        let mut sim = Simulation::new(SimulationConfig::without_faults(seed));
        sim.run_ms(2_000);
        let first = leader(&sim);
        crash(&mut sim, first);
        sim.run_ms(10_000);
        let mut playback = new_playback(&mut sim);
        playback.seek(Goal::Time(VirtualTime::new(7_000_000))).expect("seek failed");
        let wanted = playback.hashes();
        let link = playback.recording_up_to_position().expect("no position").encode_link();
        assert!(link.len() < 1_000, "{} bytes", link.len());
        let recording = Recording::decode_any(&link).expect("invalid link");
        let mut opened = Playback::new(recording, RuleRegistries::default());
        opened.seek(Goal::Time(VirtualTime::new(1 << 40))).expect("seek failed");
        assert_eq!(opened.hashes(), wanted, "seed {seed}");
        assert!(opened.matches_recording());
        // A shared link supports seeking like any other recording.
        opened.seek(Goal::Back).expect("step failed");
        assert!(opened.hashes() != wanted);
        for nth in 0..link.len() {
            let mut damaged = link.clone();
            damaged[nth] ^= 0x10;
            if let Ok(recording) = Recording::decode_any(&damaged) {
                let mut opened = Playback::new(recording, RuleRegistries::default());
                let _ = opened.seek(Goal::Time(VirtualTime::new(20_000_000)));
            }
        }
    }
}

/// Returns whether the cluster state `frame` shows the event being searched for. `before` is the
/// state after the previous round.
type FramePredicate = fn(before: &Frame, frame: &Frame) -> bool;

/// Search conditions, each with a predicate that recognizes the event in a frame.
const SEARCH_CASES: [(UntilEvent, Option<StoreId>, FramePredicate); 3] = [
    (UntilEvent::Vote, None, |_, frame| frame.facts.iter().any(is_granted_vote)),
    (UntilEvent::Vote, Some(StoreId::new(2)), |_, frame| {
        let mut facts = frame.facts.iter();
        facts.any(|fact| fact.store == StoreId::new(2) && is_granted_vote(fact))
    }),
    (UntilEvent::Received(MessageKind::Append), Some(StoreId::new(3)), |_, frame| {
        let mut arrived = frame.arrived.iter();
        arrived.any(|message| message.to == StoreId::new(3) && message.kind == MessageKind::Append)
    }),
];

fn is_granted_vote(fact: &FactFrame) -> bool {
    let FactBody::Raft(RaftFact::VoteDecided { verdict, pre_vote, .. }) = fact.fact.body else {
        return false;
    };
    verdict == VoteVerdict::Granted && !pre_vote
}

/// Runs a cluster with store crashes, and also reloads it if `reloads` is set.
fn run_with_crashes(seed: u64, reloads: bool) -> Simulation {
    let mut sim = Simulation::new(SimulationConfig::without_faults(seed));
    for round in 0..4 {
        sim.run_ms(1_000);
        let command = Command::put("key", "value");
        let submitted = sim.act(Action::Submit { command, via: None });
        submitted.expect("submit was rejected");
        sim.run_ms(200);
        let first = leader(&sim);
        crash(&mut sim, first);
        sim.run_ms(1_200);
        let started = sim.act(Action::Start { store: first });
        started.expect("start was rejected");
        if reloads && round == 1 {
            sim.reload();
        }
    }
    sim
}

#[test]
fn search_finds_every_match() {
    let start = Goal::Event { event: EventId { segment: 1, seq: 0 }, now: None };
    let mut playback = new_playback(&mut run_with_crashes(3, true));
    playback.seek(start).expect("seek failed");
    let mut before = playback.frame(None).expect("no position");
    let mut shown = SEARCH_CASES.map(|_| Vec::new());
    loop {
        playback.seek(Goal::Forward).expect("step failed");
        let frame = playback.frame(None).expect("no position");
        if frame.event == before.event {
            break;
        }
        for ((.., is_shown), events) in SEARCH_CASES.iter().zip(&mut shown) {
            if is_shown(&before, &frame) {
                events.push(frame.event);
            }
        }
        before = frame;
    }
    for ((event, store, _), events) in SEARCH_CASES.into_iter().zip(shown) {
        assert!(!events.is_empty(), "{event:?} never happened");
        let region = None;
        let until = Until { event, store, region };
        playback.seek(start).expect("seek failed");
        let search = Goal::Search(until);
        for event in &events {
            playback.seek(search).expect("search failed");
            let found = playback.hashes().expect("no position").event;
            assert_eq!(found, *event, "{until:?}");
        }
        assert_eq!(playback.seek(search), Err(SeekError::NotFound(until)));
    }
}

#[test]
fn live_stop_event_fires_where_playback_search_stops() {
    let mut playback = new_playback(&mut run_with_crashes(5, false));
    for (event, store, _) in SEARCH_CASES {
        let region = None;
        let until = Until { event, store, region };
        let start = Goal::Time(VirtualTime::new(300_000));
        playback.seek(start).expect("seek failed");
        let search = Goal::Search(until);
        playback.seek(search).expect("search failed");
        let found = playback.hashes().expect("no position");
        playback.seek(Goal::Back).expect("step failed");
        let excerpt = playback.recording_up_to_position().expect("no position");
        let run = Continuation::new(excerpt, RuleRegistries::default());
        let run = run.advance(found.now);
        let mut run = run.expect("replay diverged").finish();
        let (conductor, host) = (&mut run.conductor, &mut run.host);
        conductor.set_stop_event(Some(until));
        while conductor.event() < found.event {
            assert!(!conductor.take_stop_event_reached(), "{until:?} is met too early");
            let is_open = host.open_round(conductor, |conductor| conductor.next(found.now));
            assert!(is_open, "{until:?} is not met");
            host.close_round(conductor);
        }
        assert!(conductor.take_stop_event_reached(), "{until:?} is not met");
    }
}
