//! Connects the [`State`] with the [`Player`], which owns the trace, and builds the replies.

use std::collections::BTreeSet;

use lab_protocol::{Command, FromLab, StageRequest, ToLab, Watch};
use protocol::{FromConductor, ReplayResult};
use types::id::StoreId;

use crate::{
    Player, UserProgram,
    state::{Choices, State},
    update::{Effect, Event, Task},
    view::view,
};

/// The name of the kit on the site and as a download.
pub(crate) const KIT_FILE: &str = "raftkit.go";
/// The maximum message delay without a test. It is long enough to see a message in flight.
const INTERACTIVE_DELAY_US: u32 = 20_000;

/// The logic of the lab worker, independent of browser APIs.
pub struct Controller {
    state: State,
    player: Player,
    /// The ID of the open run. It is incremented whenever a run opens or closes, so that stale
    /// requests can be ignored.
    run: u32,
    replies: Vec<FromLab>,
    send: Box<dyn Fn(Vec<FromLab>)>,
}

impl Controller {
    /// Creates a controller that passes each batch of replies to `send`. A batch always ends with
    /// the current view.
    pub fn new(send: impl Fn(Vec<FromLab>) + 'static) -> Self {
        Self {
            state: State::default(),
            player: Player::default(),
            run: 0,
            replies: Vec::new(),
            send: Box::new(send),
        }
    }

    /// Sets the program that runs when the user controls the servers.
    pub fn set_program(&mut self, program: UserProgram) {
        self.player.set_program(program);
    }

    /// The indexes of the current build's tests that the search must not run.
    #[must_use]
    pub fn skipped_tests(&self) -> BTreeSet<u16> {
        let Some(build) = &self.state.build else {
            return BTreeSet::new();
        };
        self.state.choices.get(&build.program).skipped_tests(&build.program)
    }

    /// Handles a request from the page and returns the browser-side task that the caller must
    /// perform, if any.
    pub fn handle_request(&mut self, request: ToLab) -> Option<Task> {
        match request {
            ToLab::Command(Command::Save { with_output }) => {
                let file = self.state.export_run(with_output, self.player.trace());
                self.replies.extend(file);
            }
            ToLab::Command(command) => return self.handle(Event::Command(command)),
            ToLab::Visible(is_visible) => return self.handle(Event::Visible(is_visible)),
            ToLab::Stage(run, request) if run == self.run => self.handle_stage_request(request),
            ToLab::Stage(..) => {}
            ToLab::Restore { choices, .. } => self.state.choices = Choices(choices),
        }
        self.flush_replies();
        None
    }

    /// Handles an event and returns the browser-side task that the caller must perform, if any.
    pub fn handle(&mut self, event: Event) -> Option<Task> {
        let mut task = None;
        for effect in self.state.update(event) {
            match effect {
                Effect::Task(next) => task = Some(next),
                Effect::Close => {
                    self.run += 1;
                    self.replies.push(FromLab::Close);
                }
                Effect::Reply(reply) => self.replies.push(reply),
                Effect::Watch(watch, lines) => self.open_run(watch, lines),
                Effect::Select => {
                    let choices = self.state.choices.0.clone();
                    self.replies.push(FromLab::Remember(choices));
                    task = Some(Task::Select);
                }
            }
        }
        self.flush_replies();
        task
    }

    fn flush_replies(&mut self) {
        let view = FromLab::View(Box::new(view(&self.state)));
        self.replies.push(view);
        (self.send)(std::mem::take(&mut self.replies));
    }

    fn open_run(&mut self, watch: Watch, lines: Vec<u8>) {
        self.run += 1;
        let story = self.state.shown.as_ref().and_then(|shown| shown.story());
        self.player.plan = story.map(|story| story.plan.clone());
        let result = if watch.is_live {
            // Starting the student's servers may hang this worker. Send the view first, so that the
            // user can still click the back button.
            self.flush_replies();
            self.player.start_servers(INTERACTIVE_DELAY_US)
        } else {
            self.player.open_trace(&watch, lines)
        };
        // A unit test, or a run that hung or crashed before any server started, has nothing to play
        // back. Its card and its output are shown anyway.
        let has_card = self.state.shown.as_ref().is_some_and(|shown| shown.result.is_some());
        if result.is_err() && has_card {
            self.replies.push(FromLab::Close);
        } else {
            self.select_server(watch.server);
            if let Ok(result) = &result {
                self.sync_panels(result);
            }
            let watch = Watch { run: self.run, ..watch };
            self.replies.push(FromLab::Watch(watch, Box::new(result)));
        }
        // Reply now, so that the page can draw the run while a long trace is being indexed.
        self.flush_replies();
        if let Some(shown) = self.state.playback_run_mut() {
            shown.index_trace(self.player.trace());
        }
    }

    fn handle_stage_request(&mut self, request: StageRequest) {
        match request {
            StageRequest::Conductor(message) => {
                let response = self.player.handle_message(*message);
                if let Some(FromConductor::Replay { result: Ok(replay), .. }) = &response {
                    self.sync_panels(replay);
                }
                if let Some(response) = response {
                    self.replies.push(FromLab::Conductor(Box::new(response)));
                }
            }
            StageRequest::OpenTrace(watch, lines) => {
                let result = Box::new(self.player.open_trace(&watch, lines));
                self.replies.push(FromLab::Watch(watch, result));
            }
            StageRequest::StartServers { delay_us } => {
                let result = Box::new(self.player.start_servers(delay_us));
                self.replies.push(FromLab::Watch(Watch::default(), result));
            }
            StageRequest::Select(server) => self.select_server(server),
            StageRequest::Close => self.state.on_stage_closed(),
        }
    }

    fn select_server(&mut self, server: Option<StoreId>) {
        if let Some(shown) = self.state.playback_run_mut() {
            shown.select_server(server.and_then(|server| server.get().try_into().ok()));
        }
    }

    /// Updates the side panels to match the playback time and the region in `result`.
    fn sync_panels(&mut self, result: &ReplayResult) {
        let (Some(shown), Some(frame)) = (self.state.playback_run_mut(), &result.frame) else {
            return;
        };
        shown.stage_us = Some(frame.now.get());
        shown.region = frame.region.id.get().try_into().unwrap_or(1);
        if self.player.is_live() {
            // A user action may have rewritten the run, which makes the indexed data stale. The
            // page requests new timeline frames after each action, so their presence indicates one.
            if !result.frames.is_empty() || !shown.is_taken_over {
                shown.take_over();
            }
            shown.index_trace(self.player.trace());
        }
    }
}
