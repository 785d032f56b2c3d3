//! Connects the [`State`] with the [`Player`], which owns the trace, and builds the replies.

use std::rc::Rc;

use lab_protocol::{Command, FromLab, StageRequest, ToLab, Watch};
use protocol::{FromConductor, OtherRun, ReplayResult};
use types::{codec, id::StoreId};

use crate::{
    Player, UserProgram,
    state::State,
    update::{Effect, Event, Task},
    view::view,
};

/// Servers started without a test.
const INTERACTIVE_SERVERS: OtherRun = OtherRun::Servers {
    servers: 5,
    // Long enough to see a message travel.
    delay_us: 20_000,
    seed: 1,
};

/// The lab worker without its browser APIs.
pub struct Controller {
    state: State,
    player: Player,
    /// Changes whenever a run opens or closes on the stage.
    run: u32,
    replies: Vec<FromLab>,
    send: Box<dyn Fn(Vec<FromLab>)>,
}

impl Controller {
    /// `send` receives each batch of replies. A batch always ends with the current view.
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

    /// Handles a request from the page and returns a task for the caller, if any.
    pub fn handle_request(&mut self, request: ToLab) -> Option<Task> {
        match request {
            ToLab::Command(Command::Why(topic)) => self.state.explain(topic, self.player.trace()),
            ToLab::Command(Command::Save { with_output }) => {
                let file = self.state.save(with_output, self.player.trace());
                self.replies.extend(file);
            }
            ToLab::Command(command) => return self.handle(Event::Command(command)),
            ToLab::Visible(is_visible) => return self.handle(Event::Visible(is_visible)),
            ToLab::OpenLog(bytes) => {
                let log = codec::decode(&bytes).map(Rc::new);
                return self.handle(Event::Log(log.ok()));
            }
            ToLab::Stage(run, request) if run == self.run => self.on_stage(request),
            ToLab::Stage(..) => {}
        }
        self.flush();
        None
    }

    /// Handles an event and returns a task for the caller, if any.
    pub fn handle(&mut self, event: Event) -> Option<Task> {
        let mut task = None;
        for effect in self.state.update(event) {
            match effect {
                Effect::Task(next) => task = Some(next),
                Effect::Close => {
                    self.run += 1;
                    self.replies.push(FromLab::Close);
                }
                Effect::BackToLog => self.replies.push(FromLab::BackToLog),
                Effect::Watch(watch, lines) => self.open_run(watch, lines),
            }
        }
        self.flush();
        task
    }

    fn flush(&mut self) {
        let view = FromLab::View(Box::new(view(&self.state)));
        self.replies.push(view);
        (self.send)(std::mem::take(&mut self.replies));
    }

    fn open_run(&mut self, watch: Watch, lines: Vec<u8>) {
        self.run += 1;
        let run = if watch.is_live {
            // The student's code may never return, so the page gets its back button first.
            self.flush();
            INTERACTIVE_SERVERS
        } else {
            OtherRun::Trace {
                lines,
                at: watch.at,
                server: watch.server,
                entry: watch.entry,
                schedule: watch.schedule,
            }
        };
        let result = self.player.open_run(run);
        self.select(watch.server);
        if let Ok(result) = &result {
            self.sync_panels(result);
        }
        let watch = Watch {
            run: self.run,
            ..watch
        };
        self.replies.push(FromLab::Watch(watch, Box::new(result)));
        // The page draws the stage while a long trace is indexed for the panels.
        self.flush();
        if let Some(shown) = self.state.staged() {
            shown.index_trace(self.player.trace());
        }
    }

    fn on_stage(&mut self, request: StageRequest) {
        match request {
            StageRequest::Conductor(message) => {
                let response = self.player.handle_message(*message);
                if let Some(FromConductor::Replay { result: Ok(it), .. }) = &response {
                    self.sync_panels(it);
                }
                let response = response.map(Box::new).map(FromLab::Conductor);
                self.replies.extend(response);
            }
            StageRequest::Select(server) => self.select(server),
            StageRequest::Close => self.state.leave_stage(),
        }
    }

    fn select(&mut self, server: Option<StoreId>) {
        if let Some(shown) = self.state.staged() {
            shown.select(server.and_then(|server| server.get().try_into().ok()));
        }
    }

    /// Moves the panels to the frame of a result.
    fn sync_panels(&mut self, result: &ReplayResult) {
        let (Some(shown), Some(frame)) = (self.state.staged(), &result.frame) else {
            return;
        };
        shown.stage_us = Some(frame.now.get());
        shown.region = frame.region.id.get().try_into().unwrap_or(1);
        if self.player.is_live() {
            // The page requests new timeline frames after each action, which may have rewritten the
            // run.
            if !result.frames.is_empty() || !shown.is_taken_over {
                shown.take_over();
            }
            shown.index_trace(self.player.trace());
        }
    }
}
