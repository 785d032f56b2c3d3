//! Handles an embed's startup, its visibility and requests from the host page.

use protocol::{
    AskId, FromConductor, Goal, OtherRun, ReplayError, ReplayJob, Run, ToConductor,
    lesson::{FromLesson, GoalResult, LessonView, StepState, ToLesson},
    scene::Scene,
};
use types::{action::Action, time::VirtualTime};

use super::{Effect, share};
use crate::state::{
    PageNotice, Phase, Purpose, State,
    host::{self, Order, Refusal, Request},
    past::ScenePart,
};

/// The default speed for a scenario, in thousandths of real time. Slow enough to follow messages.
const WATCHING_SPEED: u32 = 100;

impl State {
    /// The file that is needed before the cluster can open: a recording, or the scene with its
    /// settings.
    pub(super) fn missing_file(&mut self) -> Option<Effect> {
        let options = &self.setup.options;
        if self.setup.is_continued() {
            let recording = options.recording.clone();
            let recording = recording.filter(|_| self.setup.run.is_none());
            return recording.map(Effect::FetchRecording);
        }
        if self.host.scene.is_some() || !self.setup.is_scenario_live() {
            return None;
        }
        match options.file.clone() {
            Some(address) => Some(self.fetch_file(address)),
            None => options.scenario.map(Effect::FetchScene),
        }
    }

    /// Marks the run as loading while an embed's cluster replays its recording.
    pub(super) fn wait_for_run(&mut self) {
        let is_continued = self.setup.is_continued() || self.reload.replays_exercise;
        if is_continued && !self.is_opening_run() {
            self.ask(Purpose::Film);
        }
    }

    /// Handles the recording named in the URL. A full page shows it; an embed continues from its
    /// end.
    pub(super) fn take_recording(&mut self, result: Result<Vec<u8>, String>) -> Vec<Effect> {
        let is_continued = self.setup.is_continued();
        match result {
            Ok(recording) if is_continued => self.setup.run = Some(OtherRun::Recording(recording)),
            Ok(recording) => return self.open_run(OtherRun::Recording(recording)),
            Err(reason) => self.abandon_run(reason),
        }
        match is_continued {
            true => self.open(false),
            false => Vec::new(),
        }
    }

    /// Reports that the recorded run cannot be continued. Also drops the goal, which does not apply
    /// to the fallback cluster.
    pub(super) fn abandon_run(&mut self, reason: String) {
        let options = &mut self.setup.options;
        (self.setup.run, options.recording, options.goal) = (None, None, None);
        self.queries.retain(|_, purpose| *purpose != Purpose::Film);
        self.notify(PageNotice::NoRecording(ReplayError::Recording { reason }));
    }

    /// Handles the loaded scene file and opens its cluster.
    pub(super) fn take_scene(&mut self, text: &str) -> Vec<Effect> {
        let Some(scene) = Scene::read(text) else {
            // The cluster opens without it.
            self.setup.options.scenario = None;
            self.refuse("the file of the scenario cannot be read");
            return self.open(false);
        };
        self.setup.settings = scene.settings;
        self.host.scene = Some(scene);
        self.open(false)
    }

    /// Whether a cluster opens paused. Nothing may happen before its scene begins.
    pub(super) fn begins_paused(&self) -> bool {
        let was_paused = self
            .reload
            .pending
            .as_ref()
            .is_some_and(|place| place.is_paused);
        self.host.scene.is_some() || self.setup.options.is_paused || was_paused
    }

    /// Whether the cluster is still being prepared for its scene. A step or an action now would
    /// change the starting state of the exercise.
    pub(super) const fn awaits_scene(&self) -> bool {
        self.host.scene.is_some() && self.setup.lesson.is_none() && !self.host.is_ready
    }

    /// Runs the scene's script on a new cluster, or starts immediately if there is none.
    pub(super) fn begin_embed(&mut self) -> Vec<Effect> {
        (self.host.is_ready, self.host.is_reached) = (false, None);
        self.wait_for_run();
        match &self.host.scene {
            _ if self.reload.replays_exercise => Vec::new(),
            Some(scene) => vec![Effect::send(ToConductor::Script {
                lines: scene.lines.clone(),
                sequel: scene.sequel.clone(),
                line_numbers: scene.line_numbers.clone(),
                at: self.setup.options.at,
            })],
            // The conductor replays the run first.
            None if self.setup.is_continued() => Vec::new(),
            None => self.begin_as_asked(),
        }
    }

    /// Starts once the script has finished. `result` is `Ok(true)` if the cluster is past the
    /// scene's key moment.
    pub(super) fn begin_after(&mut self, result: Result<bool, String>) -> Vec<Effect> {
        if self.setup.cluster.is_branch() {
            self.reload.is_replayed = true;
            return match self
                .reload
                .pending
                .as_ref()
                .is_some_and(|place| place.is_paused)
            {
                true => Vec::new(),
                false => self.run(Run::Play),
            };
        }
        let is_after = result == Ok(true);
        match result {
            Ok(_) => {
                self.queries.retain(|_, purpose| *purpose != Purpose::Film);
                self.host.part = Some(match self.setup.options.at {
                    _ if is_after => ScenePart::After,
                    Some(_) => ScenePart::Before,
                    None => ScenePart::Subject,
                });
            }
            Err(reason) if self.is_replaying_exercise() => return self.abandon_exercise(reason),
            Err(reason) if self.setup.is_continued() => self.abandon_run(reason),
            Err(reason) => self.abandon_scene(&reason),
        }
        match self.host.is_ready {
            // The scene has reached its key moment in the meantime.
            true => Vec::new(),
            false => self.begin_as_asked(),
        }
    }

    /// Reports which line of the scene failed, and drops the goal that depended on it.
    fn abandon_scene(&mut self, reason: &str) {
        self.setup.options.goal = None;
        let name = self
            .files
            .live
            .as_ref()
            .map_or("scenario", |file| &file.name);
        self.notify(PageNotice::File(format!("{name}, {reason}")));
    }

    /// Starts with the region, speed, goal and pause state from the URL.
    fn begin_as_asked(&mut self) -> Vec<Effect> {
        let options = self.options_to_begin();
        let restored = self
            .reload
            .exercise
            .as_ref()
            .filter(|_| self.reload.replays_exercise);
        self.host.is_reached = restored.and_then(|run| run.is_reached);
        let ready = self.get_ready();
        let mut effects = Vec::new();
        if let Some(region) = options.region {
            effects.push(Effect::send(ToConductor::Show(region)));
        }
        // Exercises keep the normal speed, because the reader has to wait for timeouts.
        let is_watched =
            options.scenario.is_some() || (self.files.live.is_some() && options.goal.is_none());
        let usual = is_watched.then_some(WATCHING_SPEED);
        if let Some(speed) = options.speed.or(usual) {
            effects.extend(self.run(Run::Speed(speed)));
        }
        let run = match options.until {
            Some(until) => Run::Until(until),
            None if options.is_paused => Run::Pause,
            None => Run::Play,
        };
        if self.host.is_away {
            effects.extend(self.run(Run::Pause));
            self.host.resumes = (run != Run::Pause).then_some(run);
        } else if run != Run::Play || self.setup.is_scenario_live() || self.begins_paused() {
            effects.extend(self.run(run));
        }
        if let Some(goal) = options.goal.filter(|_| self.host.is_reached.is_none()) {
            effects.push(Effect::Lesson(Box::new(ToLesson::Goal(goal))));
        }
        effects.extend(ready);
        effects
    }

    /// Marks the embed as ready for requests from the host page.
    fn get_ready(&mut self) -> Option<Effect> {
        self.host.told.clear();
        let was_ready = std::mem::replace(&mut self.host.is_ready, true);
        self.host.owes_ready |= self.setup.embed && !was_ready;
        self.report_ready()
    }

    /// Sends the `ready` event once there is a frame. Before that, the state has no stores.
    pub(super) fn report_ready(&mut self) -> Option<Effect> {
        let can = self.host.is_ready && self.frame.is_some();
        let is_due = can && std::mem::take(&mut self.host.owes_ready);
        is_due.then(|| Effect::Tell(self.event("ready", "{}")))
    }

    /// Pauses virtual time while the embed is not visible.
    pub(super) fn come_into_view(&mut self, is_seen: bool) -> Vec<Effect> {
        self.host.is_away = !is_seen;
        match (is_seen, self.host.resumes.take()) {
            (true, Some(run)) => self.run(run),
            (false, None) if self.running() && self.past.is_none() => {
                let until = self.host.awaited;
                let pause = self.run(Run::Pause);
                self.host.resumes = Some(until.map_or(Run::Play, Run::Until));
                pause
            }
            (_, kept) => {
                self.host.resumes = kept;
                Vec::new()
            }
        }
    }

    /// Handles a message from the host page.
    pub(super) fn on_host(&mut self, message: &str, real_ms: f64) -> Vec<Effect> {
        let Some(request) = host::read(message) else {
            return Vec::new();
        };
        match (self.host.budget.take(real_ms), request) {
            (Ok(()), Ok(request)) => self.execute(request),
            (Ok(()), Err(Refusal { ask, reason })) => match ask {
                Some(ask) => self.refuse_request(ask, reason),
                None => self.refuse(reason),
            },
            (Err(is_first), request) => {
                const REASON: &str = "too many requests in a second";
                if is_first {
                    self.refuse(REASON);
                }
                let ask = match request {
                    Ok(request) => Some(request.ask),
                    Err(refusal) => refusal.ask,
                };
                let answer = ask.map(|ask| Effect::Tell(host::answer(ask, Err(REASON))));
                answer.into_iter().collect()
            }
        }
    }

    /// Shows a notice for an invalid request from the host page.
    fn refuse(&mut self, reason: &str) -> Vec<Effect> {
        // Show only the latest error, so that notices do not cover the stage.
        self.notices
            .retain(|notice| !matches!(notice.what, PageNotice::Host(_)));
        self.notify(PageNotice::Host(reason.to_owned()));
        Vec::new()
    }

    fn refuse_request(&mut self, ask: AskId, reason: &str) -> Vec<Effect> {
        self.refuse(reason);
        vec![Effect::TellRefusal(
            ask,
            PageNotice::Host(reason.to_owned()),
        )]
    }

    fn execute(&mut self, Request { ask, order }: Request) -> Vec<Effect> {
        if let Order::InView(is_seen) = order {
            return self.come_into_view(is_seen);
        }
        if self.phase != Phase::Open || !self.host.is_ready {
            return self.refuse_request(ask, "the cluster is not ready");
        }
        let mut effects = match order {
            Order::State => {
                let state = self.report();
                return vec![Effect::Tell(host::answer(ask, Ok(&state)))];
            }
            Order::InView(_) => return Vec::new(),
            Order::Link(at) => return self.ask_for_link(ask, at),
            Order::Line(line) => {
                let mut effects = self.go_live();
                let line = ToLesson::Line { ask, line };
                effects.push(Effect::Lesson(Box::new(line)));
                return effects;
            }
            Order::Go(at) => self.go_to(Goal::Time(at)),
            Order::GoLive => self.go_live(),
            Order::Run(run) => {
                let mut effects = self.go_live();
                effects.extend(self.run(run));
                effects
            }
        };
        effects.push(Effect::Tell(host::answer(ask, Ok("null"))));
        effects
    }

    fn ask_for_link(&mut self, host: AskId, at: Option<VirtualTime>) -> Vec<Effect> {
        let Some(frame) = self.frame.clone() else {
            return self.refuse_request(host, "the cluster is not open");
        };
        let region = frame.region.id;
        let mut effects = Vec::new();
        let go = |ask, to| {
            let job = ReplayJob::Go { to, region };
            Effect::send(ToConductor::Replay { ask, job })
        };
        if let Some(at) = at {
            effects.push(go(self.ask(Purpose::Act), Goal::Time(at)));
        }
        let ask = self.ask(Purpose::HostLink(host));
        let is_live = at.is_none() && self.past.is_none();
        let job = ReplayJob::Share { is_live };
        effects.push(Effect::send(ToConductor::Replay { ask, job }));
        if at.is_some() && self.past.is_some() {
            // Seek back, because later jobs refer to the shown moment.
            effects.push(go(self.ask(Purpose::Act), Goal::Event(frame.event)));
        }
        effects
    }

    /// Responds to the host page if `message` completes one of its requests.
    pub(super) fn answer_host(&mut self, message: &FromConductor) -> Vec<Effect> {
        let (FromConductor::Acted { ask, .. } | FromConductor::Replay { ask, .. }) = message else {
            return Vec::new();
        };
        let answer = match (self.queries.get(ask), message) {
            (Some(Purpose::HostAct(host)), FromConductor::Acted { result, .. }) => match result {
                Ok(_) => Effect::Tell(host::answer(*host, Ok("null"))),
                Err(misuse) => Effect::TellRefusal(*host, PageNotice::Misuse(misuse.clone())),
            },
            (Some(Purpose::HostLink(host)), FromConductor::Replay { result, .. }) => match result {
                Ok(result) => match share::link(&result.link) {
                    Some(link) => Effect::TellLink(*host, link),
                    None => Effect::TellRefusal(*host, PageNotice::TooLong),
                },
                Err(error) => Effect::TellRefusal(*host, PageNotice::NoMoment(error.clone())),
            },
            _ => return Vec::new(),
        };
        vec![answer]
    }

    /// Sends the cluster's state to the host page if it changed.
    pub(super) fn report_changes(&mut self) -> Option<Effect> {
        if !self.setup.embed || !self.host.is_ready {
            return None;
        }
        let report = self.report();
        let is_new = report != self.host.told;
        let event = is_new.then(|| Effect::Tell(self.event("state", &report)));
        self.host.told = report;
        event
    }

    /// Reports the reader's answer to the host page.
    pub(super) fn report_answer(&self, nth: usize) -> Option<Effect> {
        let view = self.lessons.open.as_ref().filter(|_| self.setup.embed)?;
        let is_right = view.answers.get(nth)?.right;
        let step = view.step + 1;
        let detail = format!(
            r#"{{"step":{step},"answer":{},"right":{is_right}}}"#,
            nth + 1
        );
        Some(Effect::Tell(self.event("answer", &detail)))
    }

    /// Reports the steps of a lesson.
    pub(super) fn follow_player(&mut self, view: &LessonView) -> Vec<Effect> {
        if view.state == StepState::Preparing {
            self.host.step = None;
            self.host.is_ready = false;
            return Vec::new();
        }
        if self.host.step.replace(view.step) == Some(view.step) {
            return Vec::new();
        }
        let (step, steps) = (view.step + 1, view.steps);
        let detail = format!(r#"{{"step":{step},"steps":{steps}}}"#);
        let event = Effect::Tell(self.event("step", &detail));
        let event = self.setup.embed.then_some(event);
        self.get_ready().into_iter().chain(event).collect()
    }

    /// Handles the lesson worker's result for a command or goal from the host page.
    pub(super) fn on_host_result(&mut self, message: FromLesson) -> Vec<Effect> {
        match message {
            FromLesson::Line { ask, result } => match result {
                Ok(actions) => self.act_for_host(ask, actions),
                Err(reason) => self.refuse_request(ask, &reason),
            },
            FromLesson::Goal(GoalResult::Unreadable(reason)) => self.refuse(&reason),
            FromLesson::Goal(result) => {
                let is_reached = result == GoalResult::Reached;
                self.host.is_reached = Some(is_reached);
                let detail = format!(r#"{{"reached":{is_reached}}}"#);
                vec![Effect::Tell(self.event("goal", &detail))]
            }
            _ => Vec::new(),
        }
    }

    /// Executes the actions of one request. The result of the last one becomes the response.
    fn act_for_host(&mut self, host: AskId, mut actions: Vec<Action>) -> Vec<Effect> {
        let Some(last) = actions.pop() else {
            return vec![Effect::Tell(host::answer(host, Ok("null")))];
        };
        let earlier = actions.into_iter();
        let mut effects: Vec<Effect> = earlier
            .flat_map(|action| self.order(action, Purpose::Act))
            .collect();
        effects.extend(self.order(last, Purpose::HostAct(host)));
        effects
    }
}

#[cfg(test)]
mod tests {
    use types::until::UntilEvent;

    use super::*;
    use crate::{commands::tests::page, state::tests::frame, update::Event};

    fn runs(effects: Vec<Effect>) -> Vec<Run> {
        let run = |effect| match effect {
            Effect::Send(message) => match *message {
                ToConductor::Run(run) => Some(run),
                _ => None,
            },
            _ => None,
        };
        effects.into_iter().filter_map(run).collect()
    }

    #[test]
    fn hidden_embed_pauses_and_resumes_run_until() {
        let mut state = page(frame(1_000));
        let until = Run::Until(UntilEvent::Leader.anywhere());
        state.run(until);
        assert_eq!(runs(state.come_into_view(false)), [Run::Pause]);
        assert_eq!(runs(state.come_into_view(false)), []);
        assert_eq!(runs(state.come_into_view(true)), [until]);
        assert_eq!(runs(state.come_into_view(true)), []);
    }

    #[test]
    fn paused_embed_stays_paused_when_visible() {
        let mut state = page(frame(1_000));
        // The host page can pause while the embed is out of view.
        state.come_into_view(false);
        state.update(Event::Host("raft-playground/1 7 pause".to_owned()), 0.0);
        assert_eq!(runs(state.come_into_view(true)), []);
        state.run(Run::Play);
        state.run(Run::Pause);
        assert_eq!(runs(state.come_into_view(false)), []);
        assert_eq!(runs(state.come_into_view(true)), []);
    }

    #[test]
    fn embed_cannot_open_another_run() {
        let mut state = page(frame(1_000));
        state.setup.embed = true;
        let scene = OtherRun::Scene("figure-8".to_owned());
        assert_eq!(state.open_run(scene), []);
        assert_eq!(state.notices.len(), 1);
    }

    #[test]
    fn every_request_is_answered_and_one_error_shown() {
        let mut state = page(frame(1_000));
        let mut ask = |line: &str, real_ms: f64| {
            let message = format!("raft-playground/1 7 {line}");
            let effects = state.update(Event::Host(message), real_ms);
            (effects.len(), state.notices.len())
        };
        assert_eq!(ask("state", 0.0), (1, 0));
        assert_eq!(ask("pause", 0.0), (2, 0));
        assert_eq!(ask("speed 99", 0.0), (1, 1));
        for _ in 0..500 {
            assert_eq!(ask("go never", 0.0), (1, 1));
        }
        assert_eq!(ask("state", 2_000.0), (1, 1));
    }

    #[test]
    fn embed_sets_goal_only_if_recording_replays() {
        for result in [Ok(true), Err("it is damaged".to_owned())] {
            let mut state = page(frame(1_000));
            let pairs = [("embed", "1"), ("recording", "a"), ("goal", "leads(S1)")];
            let pairs = pairs.map(|(name, text)| (name.to_owned(), text.to_owned()));
            state.setup = crate::state::setup::Setup::from_pairs(pairs);
            assert_eq!(state.open(false), [Effect::FetchRecording("a".to_owned())]);
            let opened = state.update(Event::Recording(Ok(vec![7])), 0.0);
            let Some(Effect::Send(message)) = opened.first() else {
                panic!("{opened:?}");
            };
            let recording = Some(vec![7]);
            assert!(
                matches!(&**message, ToConductor::Open { recording: sent, .. }
                if *sent == recording)
            );
            state.phase = Phase::Open;
            assert_eq!(state.begin_embed(), []);
            let is_there = result.is_ok();
            let effects = state.begin_after(result);
            let sets_goal = |effect: &Effect| matches!(effect, Effect::Lesson(_));
            assert_eq!(effects.iter().any(sets_goal), is_there);
            assert_eq!(state.notices.len(), usize::from(!is_there));
            assert_eq!(runs(effects).last(), Some(&Run::Play));
        }
    }

    #[test]
    fn embed_is_ready_after_first_frame() {
        let mut state = page(frame(1_000));
        state.setup.embed = true;
        let first = state.frame.take();
        let tells = |effect: &Effect| matches!(effect, Effect::Tell(_));
        assert!(!state.begin_embed().iter().any(tells));
        state.frame = first;
        assert!(state.report_ready().as_ref().is_some_and(tells));
        assert_eq!(state.report_ready(), None);
    }

    #[test]
    fn scene_sets_settings_and_runs_script_first() {
        let mut state = page(frame(1_000));
        state.setup.embed = true;
        state.setup.options.scenario = Some("figure-8");
        assert_eq!(state.open(false), [Effect::FetchScene("figure-8")]);
        let text = "settings = { stores = 3 }\nbefore = [\n  \"campaign S1\",\n]\n\n\
            after = [\n  \"crash S1\",\n]\n";
        let opened = state.take_scene(text);
        assert!(matches!(&opened[..], [Effect::Send(open)]
            if matches!(**open, ToConductor::Open { is_paused: true, .. })));
        assert_eq!(state.setup.settings.stores, 3);
        let script = ToConductor::Script {
            lines: vec!["campaign S1".to_owned()],
            sequel: vec!["crash S1".to_owned()],
            line_numbers: Vec::new(),
            at: None,
        };
        assert_eq!(state.begin_embed(), [Effect::send(script)]);
        assert!(!state.host.is_ready);
        state.phase = Phase::Open;
        assert_eq!(runs(state.begin_after(Ok(false))).last(), Some(&Run::Play));
        assert!(state.host.is_ready);
    }
}
