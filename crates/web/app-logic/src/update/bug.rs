//! Handles runs that demonstrate an injected bug: alternative schedules and the `bug` URL
//! parameter.

use protocol::{Goal, OtherRun, ReplayError, ReplayJob, ReplayResult, ToConductor};
use types::{frame::Happening, id::StoreId};

use super::Effect;
use crate::state::{
    PageNotice, Phase, Purpose, ShownBug, State, inspector::Tab, page::Panel,
    pending_actions::PendingSpeed,
};

impl State {
    /// Whether a search for another schedule is in progress.
    #[must_use]
    pub fn is_searching_schedule(&self) -> bool {
        let mut purposes = self.queries.values();
        purposes.any(|purpose| *purpose == Purpose::Schedule)
    }

    pub(super) fn ask_for_schedule(&mut self) -> Vec<Effect> {
        let invariant = self.violation.as_ref().map(|one| one.invariant);
        let demo = self.shown_bug.as_ref().map(|bug| bug.demo.clone());
        let (Some(invariant), Some(demo)) = (invariant, demo) else {
            return Vec::new();
        };
        if self.past.is_none() || self.is_searching_schedule() {
            return Vec::new();
        }
        let ask = self.ask(Purpose::Schedule);
        let job = ReplayJob::OtherSchedule { demo, invariant };
        vec![Effect::send(ToConductor::Replay { ask, job })]
    }

    /// Replaces the shown run with the schedule that was found.
    pub(super) fn found_schedule(
        &mut self,
        result: Result<ReplayResult, ReplayError>,
        real_ms: f64,
    ) -> Vec<Effect> {
        // The user may have closed the run in the meantime.
        let shown = self.past.as_ref().filter(|past| past.is_file());
        let (Some(resumes), Some(bug)) = (shown.map(|past| past.resumes), &mut self.shown_bug)
        else {
            return Vec::new();
        };
        match result {
            Ok(result) => {
                if let Some(demo) = &result.demo {
                    bug.demo = demo.clone();
                }
                // The replay worker has the new run already, and the cluster stays paused.
                drop(self.go_live());
                self.pending_speed = PendingSpeed::default();
                let effects = self.watched(Ok(result), real_ms);
                if let Some(past) = &mut self.past {
                    past.resumes = resumes;
                }
                effects
            }
            Err(error) => {
                self.notify(PageNotice::NoMoment(error));
                Vec::new()
            }
        }
    }

    /// Opens the run for the bug named in the URL, once the symptom finder has provided its steps.
    pub(super) fn open_named_bug(&mut self) -> Vec<Effect> {
        let demo = self.finder.cause().and_then(|cause| cause.demo.clone());
        let demo = demo.filter(|demo| self.setup.bug.as_ref() == Some(&demo.bug));
        let Some(demo) = demo.map(Box::new) else {
            return Vec::new();
        };
        let has_bug = true;
        let run = OtherRun::Bug { demo, has_bug };
        if self.phase == Phase::Open && self.frame.is_some() {
            return self.open_run(run);
        }
        self.setup.run = Some(run);
        Vec::new()
    }

    /// Starts playing a bug's run. A run opened from a link seeks to just before the last action
    /// instead, so that the user can watch its consequences.
    pub(super) fn begin_bug(
        &mut self,
        bug: &ShownBug,
        actions: &[Happening],
        real_ms: f64,
    ) -> Vec<Effect> {
        self.look_at_effect(bug);
        let mut actions = actions.iter().rev();
        let last = actions.find_map(|action| match action {
            Happening::Act { at, .. } => Some(at.prev()),
            Happening::Fact(_) => None,
        });
        match last.filter(|_| bug.is_linked) {
            Some(before) => self.go_to(Goal::Time(before)),
            None => self.play_file(real_ms),
        }
    }

    /// Selects the store on which the effect of the bug will be visible, and opens the panel that
    /// shows it.
    fn look_at_effect(&mut self, bug: &ShownBug) {
        let Some(store) = self.store_to_look_at(bug) else {
            return;
        };
        self.selected = Some(store);
        let panel = bug.demo.panel.as_str();
        if let Some(tab) = Tab::ALL.into_iter().find(|tab| tab.name() == panel) {
            self.inspector.open(tab);
        }
        self.dock.panel = match panel {
            "" => return,
            "client" => Panel::Client,
            _ if !self.window.small => return,
            "log" => Panel::Log,
            _ => Panel::Inspect,
        };
    }

    /// The store on which the run shows the effect of its bug.
    #[must_use]
    pub fn store_to_look_at(&self, bug: &ShownBug) -> Option<StoreId> {
        let violation = self.violation.as_ref().map(|violation| violation.store);
        let named = Some(StoreId::new(bug.demo.store));
        let store = violation.or(named)?;
        self.store(store).map(|store| store.id)
    }
}

#[cfg(test)]
mod tests {
    use protocol::{FromConductor, Run};
    use symptoms::{Demo, Library};
    use types::{
        action::Action,
        id::{RegionId, StoreId},
        raft::{LogIndex, Term},
        time::VirtualTime,
        verdict::{Invariant, Moment, Violation},
    };

    use super::*;
    use crate::{
        state::{
            appearance::{Lang, Theme},
            setup::Setup,
            tests::frame,
        },
        update::{Event, Msg, PastMsg},
    };

    const BUG: &str = "snapshot_keeps_the_old_log";

    fn receive(state: &mut State, message: FromConductor) -> Vec<ToConductor> {
        sent(state.update(Event::Conductor(Box::new(message)), 0.0))
    }

    fn sent(effects: Vec<Effect>) -> Vec<ToConductor> {
        let sent = effects.into_iter().filter_map(|effect| match effect {
            Effect::Send(message) => Some(*message),
            _ => None,
        });
        sent.collect()
    }

    /// A run from 1,000 to 901,000 µs that has one action at 500,000 µs and violates an invariant.
    fn shown(demo: Demo) -> ReplayResult {
        let film = vec![frame(1_000), frame(901_000)];
        let (event, at) = (film[1].event, film[1].now);
        ReplayResult {
            violation: Some(Box::new(Violation {
                invariant: Invariant::LogMatching,
                store: StoreId::new(1),
                region: RegionId::new(1),
                term: Term::new(6),
                index: LogIndex::new(7),
                moment: Moment { event, at },
                message: String::new(),
                trace: Vec::new(),
            })),
            demo: Some(Box::new(demo)),
            film,
            happenings: vec![Happening::Act {
                at: VirtualTime::new(500_000),
                event,
                action: Action::Heal,
            }],
            ..ReplayResult::default()
        }
    }

    /// A page whose URL names a bug, with the id of the request for the bug's run.
    fn linked() -> (State, protocol::AskId, Demo) {
        let setup = Setup::from_pairs([("bug".to_owned(), BUG.to_owned())]);
        let mut state = State::new(setup, Theme::Auto, Lang::En);
        let effects = state.first();
        let question = effects.iter().find_map(|effect| match effect {
            Effect::Finder(question) => Some(question),
            _ => None,
        });
        let library = Library::read().expect("it is complete");
        let answer = library.answer(question.expect("the finder is asked"));
        // The cluster is not open yet.
        assert_eq!(state.update(Event::Finder(Ok(answer)), 0.0), []);
        state.phase = Phase::Open;
        let frame = FromConductor::Frame(Box::new(frame(9_000)));
        match &receive(&mut state, frame)[..] {
            [
                ToConductor::Watch {
                    ask,
                    run:
                        OtherRun::Bug {
                            demo,
                            has_bug: true,
                        },
                },
            ] => {
                assert_eq!(demo.bug, BUG);
                (state, *ask, (**demo).clone())
            }
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn bug_link_seeks_before_last_action() {
        let (mut state, ask, demo) = linked();
        let result = Ok(shown(demo));
        let sent = receive(&mut state, FromConductor::Replay { ask, result });
        let goes = sent.iter().any(|message| match message {
            ToConductor::Replay {
                job: ReplayJob::Go { to, .. },
                ..
            } => *to == Goal::Time(VirtualTime::new(499_999)),
            _ => false,
        });
        assert!(goes, "{sent:?}");
        assert!(!state.plays_past());
    }

    #[test]
    fn bug_run_selects_affected_store_and_panel() {
        let (mut state, ask, demo) = linked();
        let bug = state.shown_bug.as_mut().expect("a run was opened");
        (bug.demo.store, bug.demo.panel) = (2, "client".to_owned());
        let violation = None;
        let result = Ok(ReplayResult {
            violation,
            ..shown(demo)
        });
        receive(&mut state, FromConductor::Replay { ask, result });
        assert_eq!(state.selected, Some(StoreId::new(2)));
        assert_eq!(state.dock.panel, Panel::Client);
    }

    #[test]
    fn other_schedule_replaces_run_until_closed() {
        let (mut state, ask, demo) = linked();
        let result = Ok(shown(demo.clone()));
        receive(&mut state, FromConductor::Replay { ask, result });
        let search = Event::Msg(Msg::Past(PastMsg::OtherSchedule));
        let asked = sent(state.update(search.clone(), 0.0));
        let [ToConductor::Replay { ask, .. }] = asked[..] else {
            panic!("{asked:?}");
        };
        assert_eq!(
            state.update(search.clone(), 0.0),
            [],
            "one search at a time"
        );
        let result = Ok(shown(Demo { seed: 7, ..demo }));
        let sent = receive(&mut state, FromConductor::Replay { ask, result });
        assert!(!sent.contains(&ToConductor::EndWatch), "{sent:?}");
        assert_eq!(state.shown_bug.as_ref().map(|bug| bug.demo.seed), Some(7));
        assert!(!state.running());
        let closed = self::sent(state.update(Event::Msg(Msg::Past(PastMsg::GoLive)), 0.0));
        let goes_on = [ToConductor::EndWatch, ToConductor::Run(Run::Play)];
        assert_eq!(closed, goes_on);
        let now = state.frame.as_ref().map(|frame| frame.now.get());
        assert_eq!(now, Some(9_000));
        assert_eq!(state.update(search, 0.0), [], "there is no run");
    }

    #[test]
    fn failed_schedule_search_keeps_run_and_notifies() {
        let (mut state, ask, demo) = linked();
        receive(
            &mut state,
            FromConductor::Replay {
                ask,
                result: Ok(shown(demo)),
            },
        );
        let search = Event::Msg(Msg::Past(PastMsg::OtherSchedule));
        let asked = sent(state.update(search, 0.0));
        let [ToConductor::Replay { ask, .. }] = asked[..] else {
            panic!("{asked:?}");
        };
        let result = Err(ReplayError::NoSchedule);
        receive(&mut state, FromConductor::Replay { ask, result });
        assert!(state.past.is_some());
        assert_eq!(state.notices.len(), 1);
    }
}
