//! Controls virtual time: play, pause, step, speed, and running until an event.

use frames::until::{Occurrence, Until, UntilEvent};
use protocol::{Goal, Run};
use types::verdict::Moment;

use crate::{
    features::{
        playback::{Playback, PlayerMsg},
        request::{Context, Request, Requests},
    },
    run::{Session, history::feed::What, speed::Speed},
};

/// The speeds that *faster* and *slower* step through, in thousandths of real time.
pub const SPEEDS: [u32; 6] = [10, 100, 500, 1_000, 4_000, 10_000];
/// Where the automatic speed lies among [`SPEEDS`]: about its average in an idle cluster.
const NOMINAL_AUTO_SPEED: u32 = 30;

/// A user action that controls virtual time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlaybackMsg {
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

impl Playback {
    pub(crate) fn update(&mut self, msg: PlaybackMsg, context: &Context, requests: &mut Requests) {
        let session = context.session;
        match msg {
            PlaybackMsg::Step if session.shows_state_before_reload() => {
                requests.push(PlayerMsg::GoLive);
                requests.push(Request::Run(Run::Step));
            }
            PlaybackMsg::Step if session.is_present() => requests.push(Request::Run(Run::Step)),
            PlaybackMsg::Step => requests.push(PlayerMsg::GoTo(Goal::Forward)),
            PlaybackMsg::Speed(permille) => requests.push(Request::Run(Run::Speed(permille))),
            PlaybackMsg::AutoSpeed => requests.push(Request::Run(Run::AutoSpeed)),
            PlaybackMsg::Faster | PlaybackMsg::Slower => {
                let speed = if msg == PlaybackMsg::Faster {
                    next_faster_speed(session)
                } else {
                    next_slower_speed(session)
                };
                if let Some(permille) = speed {
                    requests.push(Request::Run(Run::Speed(permille)));
                }
            }
            PlaybackMsg::Until(until) => {
                requests.close_overlay();
                if session.is_present() || session.shows_state_before_reload() {
                    requests.push(PlayerMsg::GoLive);
                    requests.push(Request::Run(Run::Until(until)));
                } else {
                    requests.push(PlayerMsg::GoTo(seek_target(session, until, true)));
                }
            }
            PlaybackMsg::Last(until) => {
                requests.close_overlay();
                requests.push(PlayerMsg::GoTo(seek_target(session, until, false)));
            }
            PlaybackMsg::ChooseUntil(until) => self.until = Some(until),
        }
    }
}

/// The seek target for the previous or next occurrence of an event. If the page has no record
/// of it, the replay worker searches for it.
fn seek_target(session: &Session, until: Until, is_later: bool) -> Goal {
    let now = session.frame().map(|frame| frame.now);
    let is_beyond = |at| if is_later { Some(at) > now } else { Some(at) < now };
    let known = match until.event {
        UntilEvent::Violation => {
            session.violation().map(|found| found.moment).filter(|moment| is_beyond(moment.at))
        }
        // Only these infrequent events are listed individually in the feed.
        UntilEvent::Leader | UntilEvent::Members | UntilEvent::Split if !is_later => {
            let before = Default::default();
            let mut lines = session
                .history()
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

#[cfg(test)]
mod tests {
    use frames::FactFrame;
    use protocol::{FromConductor, ReplayError, ToConductor};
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
        testing::{dispatch, finish_seek, receive, request_id, sent_runs, shown_time},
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
        assert!(model.session.player().is_some());
        dispatch(&mut model, PlayerMsg::GoLive);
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
        model.session.live.history.feed.record(&now);
        assert!(is_searched(&model, leader));
    }

    #[test]
    fn failed_forward_search_resumes_cluster_until_event() {
        let mut model = open_page(frame(900));
        let effects = dispatch(&mut model, PlayerMsg::GoTo(Goal::Time(VirtualTime::new(100))));
        finish_seek(&mut model, effects);
        let until = UntilEvent::Operation.anywhere();
        let fail_search = |model: &mut Model, is_later| {
            let id =
                request_id(&dispatch(model, PlayerMsg::GoTo(Goal::Search { until, is_later })));
            let result = Err(ReplayError::NotFound { until, is_later });
            receive(model, FromConductor::Replay { id, result })
        };
        assert_eq!(fail_search(&mut model, false), []);
        assert_eq!(shown_time(&model), 100);
        assert_eq!(model.session.notices.len(), 1);
        let effects = fail_search(&mut model, true);
        assert!(model.session.is_present());
        assert_eq!(sent_runs(&effects).last(), Some(&Run::Until(until)));
        assert_eq!(model.session.notices.len(), 1);
    }
}
