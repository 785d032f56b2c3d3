//! Controls virtual time: play, pause, step, speed, and running until an event.

use protocol::{Goal, ReplayError, Run, ToConductor};
use types::{
    until::{Occurrence, Until, UntilEvent},
    verdict::Moment,
};

use crate::{
    Effect, Model,
    features::events::feed::What,
    session::{Phase, Session, notices::PageNotice, past::Past, speed::Speed},
};

/// The speeds that *faster* and *slower* step through, in thousandths of real time.
pub const SPEEDS: [u32; 6] = [10, 100, 500, 1_000, 4_000, 10_000];
/// Where the automatic speed lies among [`SPEEDS`]: about its average in an idle cluster.
const NOMINAL_AUTO_SPEED: u32 = 30;

/// A user action that controls virtual time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TimeMsg {
    /// Starts or pauses virtual time. If a past moment is shown, returns to the present and
    /// resumes.
    PlayOrPause,
    /// Delivers one event. If a past moment is shown, seeks to the next event instead.
    Step,
    /// Sets the speed, in thousandths of real time.
    Speed(u32),
    /// Lets the speed follow what the cluster is doing.
    AutoSpeed,
    /// Sets the next higher speed.
    Faster,
    /// Sets the next lower speed.
    Slower,
    /// Runs until the event occurs. If a past moment is shown, seeks to the next occurrence
    /// instead.
    Until(Until),
    /// Seeks to the event's previous occurrence.
    Last(Until),
    /// Sets the custom stop condition in the *Run until…* menu.
    ChooseUntil(Until),
}

impl Model {
    pub(crate) fn update_time(&mut self, msg: TimeMsg, real_ms: f64) -> Vec<Effect> {
        match msg {
            TimeMsg::PlayOrPause if self.session.past.as_ref().is_some_and(Past::is_recording) => {
                self.toggle_playback(real_ms)
            }
            TimeMsg::PlayOrPause if self.is_within_slow_replay() => self.toggle_playback(real_ms),
            TimeMsg::PlayOrPause if self.session.past.is_some() => self.resume_live_run(),
            TimeMsg::PlayOrPause if self.session.is_running() => self.session.run(Run::Pause),
            TimeMsg::PlayOrPause => self.session.run(Run::Play),
            TimeMsg::Step if self.session.shows_state_before_reload() => {
                let mut effects = self.go_live();
                effects.extend(self.session.run(Run::Step));
                effects
            }
            TimeMsg::Step if self.session.past.is_some() => self.go_to(Goal::Forward),
            TimeMsg::Step => self.session.run(Run::Step),
            TimeMsg::Speed(permille) => self.session.run(Run::Speed(permille)),
            TimeMsg::AutoSpeed => self.session.run(Run::AutoSpeed),
            TimeMsg::Faster => self.request_speed(self.next_faster_speed()),
            TimeMsg::Slower => self.request_speed(self.next_slower_speed()),
            TimeMsg::Until(until) => {
                self.overlay = None;
                match self.session.is_read_only() {
                    true => self.go_to(self.seek_target(until, true)),
                    false => self.run_until(until),
                }
            }
            TimeMsg::Last(until) => {
                self.overlay = None;
                self.go_to(self.seek_target(until, false))
            }
            TimeMsg::ChooseUntil(until) => {
                self.dialogs.until = Some(until);
                Vec::new()
            }
        }
    }

    fn is_within_slow_replay(&self) -> bool {
        let end = self.session.past.as_ref().and_then(|past| past.replay_end);
        let now = self.session.frame.as_ref().map(|frame| frame.now);
        self.session.is_playing_recording() || now.zip(end).is_some_and(|(now, end)| now < end)
    }

    /// Returns to the present and runs until the event occurs.
    fn run_until(&mut self, until: Until) -> Vec<Effect> {
        let mut effects = self.go_live();
        effects.extend(self.session.run(Run::Until(until)));
        effects
    }

    /// The seek target for the previous or next occurrence of an event. If the page has no record
    /// of it, the replay worker searches for it.
    fn seek_target(&self, until: Until, is_later: bool) -> Goal {
        let now = self.session.frame.as_ref().map(|frame| frame.now);
        let is_beyond = |at| match is_later {
            true => Some(at) > now,
            false => Some(at) < now,
        };
        let known = match until.event {
            UntilEvent::Violation => {
                let moment = self.session.violation.as_ref().map(|found| found.moment);
                moment.filter(|moment| is_beyond(moment.at))
            }
            // Only these infrequent events are listed individually in the feed.
            UntilEvent::Leader | UntilEvent::Members | UntilEvent::Split if !is_later => {
                let before = Default::default();
                let lines = self.session.history.feed.lines.iter();
                let lines = lines.skip_while(|line| Some(line.at) > now);
                let mut lines = lines.take_while(|line| !matches!(line.what, What::Skipped(_)));
                lines.find_map(|line| match &line.what {
                    What::Fact(fact) => {
                        let (at, event) = (fact.at, fact.fact.cause);
                        let is_match = until.is_met(&Occurrence::Fact { fact, before });
                        (is_match && is_beyond(at)).then_some(Moment { at, event })
                    }
                    _ => None,
                })
            }
            _ => None,
        };
        known.map_or(Goal::Search { until, is_later }, |moment| Goal::Event(moment.event))
    }

    /// Handles a failed seek. `next` is the seek that was queued in the meantime.
    pub(crate) fn on_seek_failed(&mut self, error: ReplayError, next: Option<Goal>) -> Vec<Effect> {
        let is_recording = self.session.shows_recording();
        let mut keep_view = false;
        if let ReplayError::NotFound { until, is_later } = error {
            if let Some(next) = next {
                return self.go_to(next);
            }
            // The event may still occur in the live run.
            if is_later && !is_recording {
                return self.run_until(until);
            }
            let shown = self.session.frame.as_ref().map(|frame| frame.now);
            keep_view = is_recording || shown < self.session.live_frame().map(|frame| frame.now);
        }
        self.session.notify(PageNotice::NoMoment(error));
        if keep_view { Vec::new() } else { self.go_live() }
    }

    /// The speed from which *faster* and *slower* step.
    fn nominal_speed(&self) -> u32 {
        match self.session.chosen_speed() {
            Speed::Auto => NOMINAL_AUTO_SPEED,
            Speed::Fixed(permille) => permille,
        }
    }

    fn next_faster_speed(&self) -> Option<u32> {
        SPEEDS.into_iter().find(|speed| *speed > self.nominal_speed())
    }

    fn next_slower_speed(&self) -> Option<u32> {
        let mut speeds = SPEEDS.into_iter().rev();
        speeds.find(|speed| *speed < self.nominal_speed())
    }

    fn request_speed(&mut self, permille: Option<u32>) -> Vec<Effect> {
        permille.map_or_else(Vec::new, |permille| self.session.run(Run::Speed(permille)))
    }
}

impl Session {
    pub(crate) fn run(&mut self, run: Run) -> Vec<Effect> {
        if self.phase != Phase::Open || self.is_preparing_scenario() {
            return Vec::new();
        }
        if let (Some(past), Some(speed)) = (&mut self.past, Speed::requested_by(run))
            && past.is_playback()
        {
            // Change only the playback speed. The live cluster keeps its own speed.
            past.speed = Some(speed);
            return Vec::new();
        }
        self.set_pending_speed(run);
        match run {
            Run::Until(until) => {
                (self.requests.awaited, self.requests.deferred_run) = (Some(until), None)
            }
            Run::Play | Run::Pause => {
                (self.requests.awaited, self.requests.deferred_run) = (None, None)
            }
            Run::Step | Run::Speed(_) | Run::AutoSpeed => {}
        }
        vec![Effect::send(ToConductor::Run(run))]
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use types::{
        event::EventId,
        frame::FactFrame,
        id::{RegionId, StoreId},
        raft::{RaftFact, Role, RoleReason, Term},
        time::VirtualTime,
        view::{Fact, FactBody},
    };

    use super::*;
    use crate::{
        Event, Msg,
        commands::{self, tests::open_page},
        fixtures::frame,
    };

    fn election_fact(at: u64) -> FactFrame {
        let body = FactBody::Raft(RaftFact::RoleChanged {
            role: Role::Leader,
            leader: None,
            term: Term::new(at),
            reason: RoleReason::Won,
        });
        let cause = EventId { segment: 1, seq: at };
        FactFrame {
            store: StoreId::new(1),
            at: VirtualTime::new(at),
            fact: Fact { region: RegionId::new(1), waited_for: None, cause, body },
        }
    }

    #[test]
    fn seek_back_uses_feed_and_run_until_uses_live_cluster() {
        let mut now = frame(900);
        now.facts = vec![election_fact(100), election_fact(500)];
        let mut state = open_page(now);
        let goal = |seq| Goal::Event(EventId { segment: 1, seq });
        let leader = UntilEvent::Leader.anywhere();
        assert_eq!(state.seek_target(leader, false), goal(500));
        let back = Msg::Run(commands::SEEK_BACK_TO[0].command());
        state.update(Event::Msg(back), 0.0);
        assert!(state.session.past.is_some());
        state.session.past = None;
        let effects = state.update(Event::Msg(Msg::Run(commands::RUN_UNTIL[0].command())), 0.0);
        let run = Effect::send(ToConductor::Run(Run::Until(leader)));
        assert_eq!(effects, [run]);
    }

    #[test]
    fn event_missing_from_feed_triggers_replay_search() {
        let mut now = frame(900);
        now.facts = vec![election_fact(500)];
        let state = open_page(now.clone());
        let is_searched = |state: &Model, until| {
            let search = Goal::Search { until, is_later: false };
            state.seek_target(until, false) == search
        };
        let leader = UntilEvent::Leader.anywhere();
        let store = Some(StoreId::new(2));
        assert!(!is_searched(&state, leader));
        assert!(is_searched(&state, Until { store, ..leader }));
        assert!(is_searched(&state, UntilEvent::Vote.anywhere()));
        // The skipped facts may include a later election.
        now.facts_skipped = 1;
        now.facts.clear();
        let mut state = state;
        state.session.history.feed.record(&now);
        assert!(is_searched(&state, leader));
    }

    #[test]
    fn failed_forward_search_resumes_cluster_until_event() {
        let mut state = open_page(frame(900));
        state.go_to(Goal::Time(VirtualTime::new(100)));
        let until = UntilEvent::Operation.anywhere();
        let not_found = |is_later| ReplayError::NotFound { until, is_later };
        let mut past = frame(100);
        past.pace = Default::default();
        state.session.frame = Some(Rc::new(past));
        assert_eq!(state.on_seek_failed(not_found(false), None), []);
        assert!(state.session.past.is_some(), "shown moment should not change");
        assert_eq!(state.session.notices.len(), 1);
        let effects = state.on_seek_failed(not_found(true), None);
        assert!(state.session.past.is_none());
        let run = Effect::send(ToConductor::Run(Run::Until(until)));
        assert!(effects.contains(&run), "{effects:?}");
        assert_eq!(state.session.notices.len(), 1);
    }
}
