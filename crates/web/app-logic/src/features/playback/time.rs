//! Controls virtual time: play, pause, step, speed, and running until an event.

use frames::until::{Occurrence, Until, UntilEvent};
use protocol::{Goal, Run};
use types::verdict::Moment;

use crate::{
    features::{embed::stages, playback::Playback},
    model::intent::Intent,
    session::{Session, history::feed::What, past::Past, speed::Speed},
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
    /// Shows the previous stage of a figure.
    PreviousStage,
    /// Shows the next stage of a figure.
    NextStage,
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

impl Playback {
    pub(crate) fn update(&mut self, msg: TimeMsg, session: &mut Session) -> Vec<Intent> {
        if msg == TimeMsg::PlayOrPause
            && let Some(replay) = stages::replay(session)
        {
            return vec![replay];
        }
        match msg {
            TimeMsg::PreviousStage => stages::go_back(session).unwrap_or_default(),
            TimeMsg::NextStage => stages::go_forward(session).unwrap_or_default(),
            TimeMsg::PlayOrPause if session.past.as_ref().is_some_and(Past::is_recording) => {
                vec![Intent::TogglePlayback]
            }
            TimeMsg::PlayOrPause if is_within_slow_replay(session) => vec![Intent::TogglePlayback],
            TimeMsg::PlayOrPause => match &mut session.past {
                Some(past) => {
                    past.resumes = true;
                    vec![Intent::GoLive]
                }
                None => {
                    let run = if session.is_running() { Run::Pause } else { Run::Play };
                    vec![Intent::Run(run)]
                }
            },
            TimeMsg::Step if session.shows_state_before_reload() => {
                vec![Intent::GoLive, Intent::Run(Run::Step)]
            }
            TimeMsg::Step if session.past.is_some() => vec![Intent::Seek(Goal::Forward)],
            TimeMsg::Step => vec![Intent::Run(Run::Step)],
            TimeMsg::Speed(permille) => vec![Intent::Run(Run::Speed(permille))],
            TimeMsg::AutoSpeed => vec![Intent::Run(Run::AutoSpeed)],
            TimeMsg::Faster => request_speed(next_faster_speed(session)),
            TimeMsg::Slower => request_speed(next_slower_speed(session)),
            TimeMsg::Until(until) => {
                session.overlay = None;
                if session.is_read_only() {
                    vec![Intent::Seek(seek_target(session, until, true))]
                } else {
                    vec![Intent::GoLive, Intent::Run(Run::Until(until))]
                }
            }
            TimeMsg::Last(until) => {
                session.overlay = None;
                vec![Intent::Seek(seek_target(session, until, false))]
            }
            TimeMsg::ChooseUntil(until) => {
                self.until = Some(until);
                Vec::new()
            }
        }
    }
}

fn is_within_slow_replay(session: &Session) -> bool {
    let end = session.past.as_ref().and_then(|past| past.replay_end);
    let now = session.frame.as_ref().map(|frame| frame.now);
    session.is_playing_recording() || now.zip(end).is_some_and(|(now, end)| now < end)
}

/// The seek target for the previous or next occurrence of an event. If the page has no record
/// of it, the replay worker searches for it.
fn seek_target(session: &Session, until: Until, is_later: bool) -> Goal {
    let now = session.frame.as_ref().map(|frame| frame.now);
    let is_beyond = |at| if is_later { Some(at) > now } else { Some(at) < now };
    let known = match until.event {
        UntilEvent::Violation => session
            .violation
            .as_ref()
            .map(|found| found.moment)
            .filter(|moment| is_beyond(moment.at)),
        // Only these infrequent events are listed individually in the feed.
        UntilEvent::Leader | UntilEvent::Members | UntilEvent::Split if !is_later => {
            let before = Default::default();
            let mut lines = session
                .history
                .feed
                .lines
                .iter()
                .skip_while(|line| Some(line.at) > now)
                .take_while(|line| !matches!(line.what, What::Skipped(_)));
            lines.find_map(|line| match &line.what {
                What::Fact(fact) => {
                    let at = fact.at;
                    let event = fact.fact.cause;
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

/// The speed from which *faster* and *slower* step.
fn nominal_speed(session: &Session) -> u32 {
    match session.chosen_speed() {
        Speed::Auto => NOMINAL_AUTO_SPEED,
        Speed::Fixed(permille) => permille,
    }
}

fn next_faster_speed(session: &Session) -> Option<u32> {
    SPEEDS.into_iter().find(|speed| *speed > nominal_speed(session))
}

fn next_slower_speed(session: &Session) -> Option<u32> {
    SPEEDS.into_iter().rev().find(|speed| *speed < nominal_speed(session))
}

fn request_speed(permille: Option<u32>) -> Vec<Intent> {
    permille.map(Run::Speed).into_iter().map(Intent::Run).collect()
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use frames::FactFrame;
    use protocol::{ReplayError, ToConductor};
    use types::{
        event::EventId,
        id::{RegionId, StoreId},
        raft::{RaftFact, Role, RoleReason, Term},
        time::VirtualTime,
        view::{Fact, FactBody},
    };

    use super::*;
    use crate::{
        Effect, Event, Model, Msg,
        commands::{self, tests::open_page},
        fixtures::frame,
        model::navigation::{go_to, on_seek_failed},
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
        let mut model = open_page(now);
        let goal = |seq| Goal::Event(EventId { segment: 1, seq });
        let leader = UntilEvent::Leader.anywhere();
        assert_eq!(seek_target(&model.session, leader, false), goal(500));
        let back = Msg::Run(commands::SEEK_BACK_TO[0].command());
        model.update(Event::Msg(back), 0.0);
        assert!(model.session.past.is_some());
        model.session.past = None;
        let effects = model.update(Event::Msg(Msg::Run(commands::RUN_UNTIL[0].command())), 0.0);
        let run = Effect::send(ToConductor::Run(Run::Until(leader)));
        assert_eq!(effects, [run]);
    }

    #[test]
    fn event_missing_from_feed_triggers_replay_search() {
        let mut now = frame(900);
        now.facts = vec![election_fact(500)];
        let model = open_page(now.clone());
        let is_searched = |model: &Model, until| {
            let search = Goal::Search { until, is_later: false };
            seek_target(&model.session, until, false) == search
        };
        let leader = UntilEvent::Leader.anywhere();
        let store = Some(StoreId::new(2));
        assert!(!is_searched(&model, leader));
        assert!(is_searched(&model, Until { store, ..leader }));
        assert!(is_searched(&model, UntilEvent::Vote.anywhere()));
        // The skipped facts may include a later election.
        now.facts_skipped = 1;
        now.facts.clear();
        let mut model = model;
        model.session.history.feed.record(&now);
        assert!(is_searched(&model, leader));
    }

    #[test]
    fn failed_forward_search_resumes_cluster_until_event() {
        let mut model = open_page(frame(900));
        go_to(&mut model, Goal::Time(VirtualTime::new(100)));
        let until = UntilEvent::Operation.anywhere();
        let not_found = |is_later| ReplayError::NotFound { until, is_later };
        let mut past = frame(100);
        past.pace = Default::default();
        model.session.frame = Some(Rc::new(past));
        assert_eq!(on_seek_failed(&mut model, not_found(false), None), []);
        assert!(model.session.past.is_some(), "shown moment should not change");
        assert_eq!(model.session.notices.len(), 1);
        let effects = on_seek_failed(&mut model, not_found(true), None);
        assert!(model.session.past.is_none());
        let run = Effect::send(ToConductor::Run(Run::Until(until)));
        assert!(effects.contains(&run), "{effects:?}");
        assert_eq!(model.session.notices.len(), 1);
    }
}
