//! Shows runs of the user's own servers on the stage. *Run your own Raft* asks for it.

use std::rc::Rc;

use bytes::Bytes;
use protocol::{
    AskId, FromConductor, Goal, OtherRun, ReplayError, ReplayJob, ReplayResult, ToConductor,
    watched::{FromOwnRaft, WatchedMoment},
};
use types::{
    action::Action,
    frame::Frame,
    store::{ColumnFamily, Command},
    time::VirtualTime,
    verdict::Violation,
};

use super::Effect;
use crate::state::{PageNotice, Phase, Purpose, State, page::Overlay, watched::WatchedRun};

/// Playing the moments that explain a run takes at least so many real seconds.
const PLAY_S: u64 = 5;
/// The speeds to choose from, in thousandths.
const SPEEDS: [u32; 3] = [10, 100, 1_000];
/// Shorter runs are enlarged, in microseconds.
const ENLARGED_US: u64 = 480_000;
/// The timeline is at least so wide, in pixels.
const TIMELINE: f64 = 480.0;
/// So much of the timeline is shown at first if servers have no test, in microseconds.
const LIVE_US: u64 = 5_000_000;
/// A message between servers without a test travels up to so many microseconds, to be seen.
const DELAY_US: u32 = 20_000;
/// The tests of the labs give numbers to their servers.
const FIRST_COMMAND: &str = "101";

impl State {
    pub(super) fn update_watched(&mut self, message: FromOwnRaft, real_ms: f64) -> Vec<Effect> {
        match message {
            FromOwnRaft::Watch {
                lines,
                moments,
                at,
                server,
                entry,
                schedule,
            } => {
                let run = OtherRun::Trace {
                    lines,
                    at,
                    server,
                    entry,
                    schedule,
                };
                self.watch(run, at, moments)
            }
            FromOwnRaft::Servers(servers) => {
                let run = OtherRun::Servers {
                    servers,
                    delay_us: DELAY_US,
                    seed: 1,
                };
                self.watch(run, VirtualTime::ZERO, Vec::new())
            }
            FromOwnRaft::Go(at, server) => {
                let Some(past) = self.past.as_mut().filter(|_| self.watched.is_some()) else {
                    return Vec::new();
                };
                past.played_ms = None;
                self.selected = server.or(self.selected);
                self.go_to(server.map_or(Goal::Time(at), |server| Goal::AfterStep(at, server)))
            }
            FromOwnRaft::Play => self.play_watched(real_ms),
            FromOwnRaft::Close => self.close_watched(),
            FromOwnRaft::BackToLog => {
                let effects = self.leave_own_raft();
                self.overlay = Some(Overlay::OwnLog);
                effects
            }
            FromOwnRaft::Act(action) if self.acts_on_own_servers() => self.act(action),
            FromOwnRaft::Act(_) => Vec::new(),
        }
    }

    fn watch(
        &mut self,
        run: OtherRun,
        first: VirtualTime,
        moments: Vec<WatchedMoment>,
    ) -> Vec<Effect> {
        if !self.setup.own_raft {
            return Vec::new();
        }
        let mut effects = self.leave_run();
        let ask = self.ask(Purpose::Film);
        let phase = std::mem::replace(&mut self.phase, Phase::Open);
        let is_live = matches!(run, OtherRun::Servers { .. });
        let (schedule, entry) = match &run {
            OtherRun::Trace {
                schedule, entry, ..
            } => (*schedule, *entry),
            _ => (None, 0),
        };
        self.watched = Some(WatchedRun {
            ask,
            can_act: is_live || schedule.is_some(),
            is_live,
            command: FIRST_COMMAND.to_owned(),
            moments,
            entry,
            first,
            phase,
            until: None,
        });
        effects.push(Effect::send(ToConductor::Watch { ask, run }));
        effects
    }

    fn play_watched(&mut self, real_ms: f64) -> Vec<Effect> {
        let (Some(run), Some(past)) = (&mut self.watched, &mut self.past) else {
            return Vec::new();
        };
        let (begin, _) = run.span();
        run.until = run.moments.iter().map(|moment| moment.at).max();
        past.played_ms = Some(real_ms);
        let begin = begin.max(past.begin);
        self.go_to(Goal::Time(begin))
    }

    /// Pauses where the explanation ends.
    pub(super) fn pause_watched(&mut self) {
        let now = self.frame.as_ref().map(|frame| frame.now);
        if let (Some(run), Some(past)) = (&mut self.watched, &mut self.past)
            && run.until.take_if(|until| now >= Some(*until)).is_some()
        {
            past.played_ms = None;
        }
    }

    /// Shows no run of the user's servers any more.
    pub(super) fn close_watched(&mut self) -> Vec<Effect> {
        let Some(run) = self.watched.take() else {
            return Vec::new();
        };
        self.queries.retain(|ask, _| *ask < run.ask);
        self.pending_actions.retain(|action| action.ask < run.ask);
        self.notices
            .retain(|notice| !matches!(notice.what, PageNotice::Misuse(_)));
        let effects = match self.past.is_some() {
            true => self.go_live(),
            false => Vec::new(),
        };
        self.phase = run.phase;
        effects
    }

    /// Takes an answer of the worker that shows the run.
    pub(super) fn watched_answered(
        &mut self,
        answer: Result<Box<FromConductor>, String>,
        real_ms: f64,
    ) -> Vec<Effect> {
        let Some(first) = self.watched.as_ref().map(|run| run.ask) else {
            return Vec::new();
        };
        match answer {
            // One worker serves all runs, so an answer may belong to an earlier one.
            Ok(message) if ask_of(&message).is_some_and(|ask| ask < first) => Vec::new(),
            Ok(message) => {
                let mut message = *message;
                let has_acted = matches!(&message, FromConductor::Acted { result: Ok(_), .. });
                let lines = lines_of(&mut message);
                let mut effects = self.on_message(message, real_ms);
                effects.extend(lines);
                if has_acted {
                    effects.extend(self.ask_again());
                }
                effects
            }
            Err(reason) => {
                self.notify(PageNotice::NoRecording(ReplayError::Ended { reason }));
                self.close_watched()
            }
        }
    }

    /// After an action, what came later in the run has not happened.
    fn ask_again(&mut self) -> Option<Effect> {
        let now = self.frame.as_ref()?.now;
        let run = self.watched.as_mut()?;
        (run.is_live, run.until, run.entry) = (true, None, 0);
        run.moments.retain(|moment| moment.at <= now);
        let ask = self.ask(Purpose::FilmAgain);
        let job = ReplayJob::Film;
        Some(Effect::send(ToConductor::Replay { ask, job }))
    }

    /// Shows the run up to the user's action, and the moment right after it.
    pub(super) fn filmed_again(&mut self, result: ReplayResult) {
        self.forget_shown_orders();
        self.feed.reset();
        self.timeline.reset();
        self.read_film(&result.film, &result.happenings);
        if let Some(frame) = result.frame {
            self.extend_run(&frame);
            self.show_moment(*frame);
        }
    }

    /// Servers that are driven by hand have run on, or a broken rule has stopped them.
    pub(super) fn follow_servers(&mut self, frame: &Frame, broken: Option<Box<Violation>>) {
        let end = self.past.as_ref().map(|past| past.live.now);
        if self.has_live_servers() && end.is_some_and(|end| frame.now > end) {
            self.feed.take(frame);
            self.timeline.take(frame);
            self.timeline.mark(&self.feed);
            self.extend_run(frame);
        }
        let Some(broken) = broken else {
            return;
        };
        // The servers can go on, but this is said only once.
        if self.violation.as_deref() != Some(&*broken) {
            self.violation = Some(Rc::from(broken));
            if let Some(past) = &mut self.past {
                past.played_ms = None;
            }
        }
    }

    /// The servers have run on, so the run is longer.
    pub(super) fn extend_run(&mut self, frame: &Frame) {
        if !self.has_live_servers() {
            return;
        }
        if let Some(past) = &mut self.past {
            let mut live = frame.clone();
            live.pace = past.live.pace.clone();
            past.live = Rc::new(live);
        }
    }

    /// Gives the command that the user has typed to the newest leader. Numbers count on.
    fn send_command(&mut self) -> Vec<Effect> {
        let Some(run) = self.watched.as_mut().filter(|run| !run.command.is_empty()) else {
            return Vec::new();
        };
        let command = Command::Put {
            cf: ColumnFamily::Default,
            key: run.command.clone().into(),
            value: Bytes::new(),
        };
        if let Ok(number) = run.command.parse::<u32>() {
            run.command = number.saturating_add(1).to_string();
        }
        self.act(Action::Submit { command, via: None })
    }

    /// Changes the command that the user types, or gives it to his servers.
    pub(super) fn update_command(&mut self, text: Option<String>) -> Vec<Effect> {
        match (text, &mut self.watched) {
            (None, _) => return self.send_command(),
            (Some(text), Some(run)) => run.command = text,
            (Some(_), None) => {}
        }
        Vec::new()
    }

    /// What concerns the cluster finds the connection to it as it is.
    pub(super) fn beside_watched<T>(&mut self, update: impl FnOnce(&mut Self) -> T) -> T {
        self.swap_phase();
        let result = update(self);
        self.swap_phase();
        result
    }

    fn swap_phase(&mut self) {
        if let Some(run) = &mut self.watched {
            std::mem::swap(&mut run.phase, &mut self.phase);
        }
    }

    /// Shows the part of the timeline with the moments that explain the run, at a speed at which
    /// one can follow them.
    pub(super) fn frame_watched(&mut self) {
        let Some((begin, end)) = self.watched.as_ref().map(WatchedRun::span) else {
            return;
        };
        let is_live = self.has_live_servers();
        let length = if is_live { LIVE_US } else { end.since(begin) };
        let moment = self.watched_moment().and_then(|moment| moment.server);
        self.selected = moment.or(self.selected);
        if let Some(past) = &mut self.past {
            self.dock.viewport.follow();
            self.dock.viewport.hold(end.min(past.live.now));
            // The first one decides for long runs, and the second one for short ones.
            self.dock.viewport.fit(length, TIMELINE);
            if length < ENLARGED_US {
                self.dock.viewport.enlarge(length, TIMELINE);
            }
            let permille = length / (PLAY_S * 1_000);
            let speed = SPEEDS
                .into_iter()
                .rev()
                .find(|speed| u64::from(*speed) <= permille);
            past.speed = speed.or(Some(SPEEDS[0]));
        }
    }
}

const fn ask_of(message: &FromConductor) -> Option<AskId> {
    match message {
        FromConductor::Replay { ask, .. } | FromConductor::Acted { ask, .. } => Some(*ask),
        _ => None,
    }
}

/// What the user's servers have told, for the page beside the stage.
fn lines_of(message: &mut FromConductor) -> Option<Effect> {
    let FromConductor::Replay {
        result: Ok(result), ..
    } = message
    else {
        return None;
    };
    let (lines, is_whole) = (std::mem::take(&mut result.lines), !result.film.is_empty());
    (!lines.is_empty()).then_some(Effect::OwnLines { lines, is_whole })
}

#[cfg(test)]
mod tests {
    use types::{action::Acted, id::StoreId};

    use super::*;
    use crate::{
        commands::{self, DisabledReason},
        state::{
            appearance::{Lang, Theme},
            page::Tool,
            setup::Setup,
            tests::frame,
        },
        update::{Event, Msg, OwnRaftMsg, TimeMsg},
    };

    fn sent(effects: Vec<Effect>) -> Vec<ToConductor> {
        let sent = effects.into_iter().filter_map(|effect| match effect {
            Effect::Send(message) => Some(*message),
            _ => None,
        });
        sent.collect()
    }

    fn does(state: &mut State, msg: Msg) -> Vec<ToConductor> {
        sent(state.update(Event::Msg(msg), 0.0))
    }

    fn hears(state: &mut State, message: FromConductor) -> Vec<ToConductor> {
        sent(state.update(Event::Watched(Ok(Box::new(message))), 0.0))
    }

    /// An answer with moments in milliseconds: the film, and the shown one.
    fn film(ask: AskId, film: &[u64], shown: u64) -> FromConductor {
        let result = Ok(ReplayResult {
            film: film.iter().map(|now| frame(*now)).collect(),
            frame: Some(Box::new(frame(shown))),
            ..ReplayResult::default()
        });
        FromConductor::Replay { ask, result }
    }

    /// A run of the user's servers, at its second moment.
    fn watching(schedule: Option<(u16, u32)>) -> State {
        let mut state = State::new(Setup::default(), Theme::Auto, Lang::En);
        state.phase = Phase::Open;
        state.setup.own_raft = true;
        let watch = FromOwnRaft::Watch {
            lines: Vec::new(),
            moments: Vec::new(),
            at: VirtualTime::new(2_000),
            server: None,
            entry: 7,
            schedule,
        };
        let asked = does(&mut state, Msg::OwnRaft(OwnRaftMsg::Asked(watch)));
        let [ToConductor::Watch { ask, .. }] = asked[..] else {
            panic!("the run is not asked for: {asked:?}");
        };
        hears(&mut state, film(ask, &[1_000, 2_000, 3_000], 2_000));
        state
    }

    #[test]
    fn an_action_on_a_watched_run_replaces_what_came_later_and_the_run_goes_on() {
        let mut state = watching(Some((3, 7)));
        let store = state.stores()[0];
        let crash = Msg::Run(commands::CRASH.on(store));
        let asked = does(&mut state, crash);
        let [ToConductor::Act { ask, action }] = &asked[..] else {
            panic!("no action: {asked:?}");
        };
        assert_eq!(*action, Action::Crash { store });
        let result = Ok(Acted::Done);
        let asked = hears(&mut state, FromConductor::Acted { ask: *ask, result });
        let [
            ToConductor::Replay {
                ask,
                job: ReplayJob::Film,
            },
        ] = asked[..]
        else {
            panic!("the run is not asked for again: {asked:?}");
        };
        hears(&mut state, film(ask, &[1_000, 2_000], 2_001));
        let end = |state: &State| state.past.as_ref().map(|past| past.live.now);
        assert_eq!(end(&state), state.frame.as_ref().map(|frame| frame.now));
        // Time goes on although this is the end.
        state.update(Event::Msg(Msg::Time(TimeMsg::PlayOrPause)), 0.0);
        let asked = sent(state.update(Event::PlayOn, 100.0));
        let [ToConductor::Replay { ask, .. }] = asked[..] else {
            panic!("the run does not go on: {asked:?}");
        };
        hears(&mut state, film(ask, &[], 2_100));
        assert!(state.plays_past());
        assert_eq!(end(&state), state.frame.as_ref().map(|frame| frame.now));
    }

    #[test]
    fn the_entry_in_question_is_marked_only_around_the_moments() {
        let mut state = watching(None);
        Rc::make_mut(state.frame.as_mut().expect("a frame")).now = VirtualTime::new(2_000);
        assert_eq!(
            state.watched_entry().map(types::raft::LogIndex::get),
            Some(7)
        );
        state.frame = Some(Rc::new(frame(3_000_000)));
        assert_eq!(state.watched_entry(), None);
    }

    #[test]
    fn only_what_the_users_servers_can_do_is_offered() {
        let reason = |state: &State, command: commands::Command| state.availability(command).err();
        let crash = commands::CRASH.on(StoreId::new(1));
        let wipe = commands::FILL_DISK.on(StoreId::new(1));
        let state = watching(None);
        assert_eq!(reason(&state, crash), Some(DisabledReason::InThePast));
        let state = watching(Some((3, 7)));
        assert_eq!(reason(&state, crash), None);
        assert_eq!(reason(&state, wipe), Some(DisabledReason::OwnServers));
        // Only a TinyKV has regions.
        let (mut state, split) = (state, commands::SPLIT.command());
        assert_eq!(reason(&state, split), Some(DisabledReason::OwnServers));
        let shown = Rc::make_mut(state.frame.as_mut().expect("a frame"));
        shown.scheduler = Some(types::frame::Life::Up);
        assert_eq!(reason(&state, split), None);
    }

    #[test]
    fn a_held_message_can_be_released_and_no_other_arrives_early() {
        let mut state = watching(Some((3, 7)));
        let mut deliver = |held| {
            let message = types::frame::MessageFrame {
                held,
                ..crate::state::tests::message(1, 100, 2_000)
            };
            let command = commands::DELIVER.on(crate::motion::key(&message));
            Rc::make_mut(state.frame.as_mut().expect("a frame")).messages = vec![message];
            state.availability(command).err()
        };
        assert_eq!(deliver(None), Some(DisabledReason::OwnServers));
        let (since, by) = (VirtualTime::ZERO, types::frame::Holder::Hand);
        assert_eq!(deliver(Some(types::frame::Held { since, by })), None);
    }

    #[test]
    fn a_command_for_the_servers_is_a_number_that_counts_on() {
        let mut state = watching(Some((3, 7)));
        let asked = does(&mut state, Msg::OwnRaft(OwnRaftMsg::SendCommand));
        let is_command = |message: &ToConductor| {
            matches!(message, ToConductor::Act { action: Action::Submit {
                command: Command::Put { key, .. }, ..
            }, .. } if key == FIRST_COMMAND)
        };
        assert!(matches!(&asked[..], [one] if is_command(one)), "{asked:?}");
        let next = state.watched.map(|run| run.command);
        assert_eq!(next.as_deref(), Some("102"));
    }

    /// Requests live servers, and returns the query that opens them.
    fn open_servers(state: &mut State) -> AskId {
        let servers = OwnRaftMsg::Asked(FromOwnRaft::Servers(3));
        match does(state, Msg::OwnRaft(servers)).pop() {
            Some(ToConductor::Watch { ask, .. }) => ask,
            other => panic!("the run is not requested: {other:?}"),
        }
    }

    fn close(state: &mut State) {
        does(state, Msg::OwnRaft(OwnRaftMsg::Asked(FromOwnRaft::Close)));
    }

    #[test]
    fn late_answer_of_a_closed_run_is_ignored() {
        let mut state = watching(None);
        let old = open_servers(&mut state);
        close(&mut state);
        assert!(!state.is_opening_run());
        let new = open_servers(&mut state);
        hears(&mut state, film(old, &[1_000], 1_000));
        assert!(!state.shows_watched());
        hears(&mut state, film(new, &[5_000], 5_000));
        assert!(state.shows_watched());
    }

    #[test]
    fn pending_action_and_tool_end_with_the_run() {
        let mut state = watching(Some((3, 7)));
        let store = state.stores()[0];
        does(&mut state, Msg::Run(commands::CRASH.on(store)));
        state.select_tool(Tool::Partition);
        close(&mut state);
        assert_eq!(state.pending_actions, []);
        assert_eq!(state.partition.tool, Tool::Select);
    }

    #[test]
    fn watched_run_replaces_an_open_scene() {
        let mut state = commands::tests::page(frame(9_000));
        let opened = sent(state.open_run(OtherRun::Scene("figure-8".to_owned())));
        let [ToConductor::Watch { ask, .. }] = opened[..] else {
            panic!("the scene is not requested: {opened:?}");
        };
        let scene = Box::new(film(ask, &[1_000], 1_000));
        state.update(Event::Conductor(scene), 0.0);
        does(&mut state, Msg::OwnRaft(OwnRaftMsg::Open(None)));
        let ask = open_servers(&mut state);
        assert!(!state.shows_watched() && !state.has_scene());
        hears(&mut state, film(ask, &[5_000], 5_000));
        close(&mut state);
        assert_eq!(state.frame.map(|it| it.now), Some(frame(9_000).now));
    }
}
