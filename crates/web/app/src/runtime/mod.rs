//! Runs the page: applies events to the model, and performs the effects that it returns.
//!
//! Everything that happens, such as a click, a timer or a worker's message, is queued as an
//! `Input`. The inputs are handled one at a time, so an effect can never re-enter the update.

mod conductor;
mod effects;
mod frame_clock;
mod host;
mod lab;
mod lessons;
mod preferences;
pub mod test_hooks;
mod view_state;
pub mod worker;

use app_logic::{Effect, Event, Msg, model::lifecycle::initial_effects};
use futures_channel::mpsc;
use futures_util::StreamExt;
use gloo_events::EventListener;
use protocol::{
    FromConductor, ToConductor,
    lesson::{FromLesson, ToLesson},
};
use wasm_bindgen::JsCast;
use web_sys::PageTransitionEvent;
use yew::{Callback, platform::spawn_local};

use self::{
    conductor::Conductor, frame_clock::FrameClock, host::HostWindow, lab::LabWorker,
    test_hooks::TestHooks, worker::LazyWorker,
};
use crate::{platform::browser, store::Store};

pub use self::preferences::initial_model;

/// Something that the runtime must react to.
enum Input {
    /// An event for the model.
    Event(Event),
    /// It is time to allow the conductor to send its next frame.
    FrameDue,
    /// The page became visible or hidden.
    VisibilityChanged,
    /// A message for the lesson worker.
    ToLesson(ToLesson),
    /// An encoded message for the conductor, from the lesson worker or from a test.
    ToConductor(Vec<u8>),
}

/// Owns the workers and the timers.
pub struct Runtime {
    store: Store,
    inputs: Callback<Input>,
    conductor: Conductor,
    frames: FrameClock,
    finder: LazyWorker<symptoms::Question, symptoms::Answer>,
    lesson: LazyWorker<ToLesson, FromLesson>,
    lab: LabWorker,
    /// The host page, if this page is an embed.
    host: Option<HostWindow>,
    _listeners: [EventListener; 3],
}

impl Runtime {
    /// Opens the cluster and keeps running. Returns the callback for the user's actions.
    #[must_use]
    pub fn spawn(store: Store) -> Callback<Msg> {
        let (sender, mut receiver) = mpsc::unbounded();
        let inputs = Callback::from(move |input| drop(sender.unbounded_send(input)));
        let mut runtime = Self::new(store, inputs.clone());
        spawn_local(async move {
            let effects = runtime.store.write(initial_effects);
            runtime.perform_all(effects);
            while let Some(input) = receiver.next().await {
                runtime.handle(input);
            }
        });
        inputs.reform(|msg| Input::Event(Event::Msg(msg)))
    }

    fn new(store: Store, inputs: Callback<Input>) -> Self {
        let events = inputs.reform(Input::Event);
        let has_hooks = store.read(|model| model.session.setup.hooks);
        let hooks = has_hooks.then(|| TestHooks::install(inputs.reform(Input::ToConductor)));
        let is_embed = store.read(|model| model.session.setup.embed);
        Self {
            conductor: Conductor::new(events.clone(), hooks),
            frames: FrameClock::new(inputs.clone()),
            finder: LazyWorker::new("finder", events.reform(Event::Finder)),
            lesson: LazyWorker::new("lesson", inputs.reform(lessons::to_input)),
            lab: LabWorker::new(events.clone()),
            host: is_embed.then(|| HostWindow::listen(events)),
            _listeners: listen_to_page_lifecycle(&inputs),
            store,
            inputs,
        }
    }

    fn handle(&mut self, input: Input) {
        match input {
            Input::Event(event) => self.on_event(event),
            Input::FrameDue => self.request_frame(),
            Input::VisibilityChanged => self.on_visibility_change(),
            // Otherwise every frame would try to restart a worker that cannot be loaded.
            Input::ToLesson(ToLesson::Conductor(_)) if self.lesson.has_failed() => {}
            Input::ToLesson(message) => self.lesson.send(&message),
            Input::ToConductor(bytes) => {
                self.conductor.send_bytes(&bytes);
                self.request_frame();
            }
        }
    }

    fn on_event(&mut self, event: Event) {
        self.observe(&event);
        let is_user_action = matches!(event, Event::Msg(_));
        let effects = self.store.write(|model| model.update(event, browser::now_ms()));
        let sends = effects.iter().any(|effect| matches!(effect, Effect::Send(_)));
        self.perform_all(effects);
        if is_user_action && sends {
            // Show the result of the action without waiting for the next frame to be due.
            self.request_frame();
        }
        if !browser::document().hidden() {
            self.store.notify();
        }
    }

    /// Updates the runtime's own state for an event, before the model receives it.
    fn observe(&mut self, event: &Event) {
        match event {
            Event::Conductor(message) => match &**message {
                FromConductor::Frame(frame) => self.frames.on_frame(frame),
                FromConductor::Opened { .. } if browser::document().hidden() => {
                    self.conductor.send(&ToConductor::Visible(false));
                }
                _ => {}
            },
            Event::Finder(_) => self.finder.on_response(),
            Event::Lab(replies) => self.lab.on_reply(replies.is_err()),
            Event::Lesson(FromLesson::Refused(reason)) => browser::warn(reason),
            Event::PageHide => self.store.read(view_state::save),
            _ => {}
        }
    }

    fn on_visibility_change(&mut self) {
        // The browser may discard a hidden tab without a `pagehide` event.
        self.store.read(view_state::save);
        self.request_frame();
        self.conductor.send(&ToConductor::Visible(!browser::document().hidden()));
        self.store.notify();
    }

    /// Allows the conductor to send its next frame, unless it is allowed to already.
    fn request_frame(&mut self) {
        if self.frames.take_credit() {
            self.conductor.send(&ToConductor::Credit);
        }
    }
}

fn listen_to_page_lifecycle(inputs: &Callback<Input>) -> [EventListener; 3] {
    let window = browser::window();
    let (onvisibility, onhide, onshow) = (inputs.clone(), inputs.clone(), inputs.clone());
    [
        EventListener::new(&browser::document(), "visibilitychange", move |_| {
            onvisibility.emit(Input::VisibilityChanged);
        }),
        EventListener::new(&window, "pagehide", move |_| {
            onhide.emit(Input::Event(Event::PageHide));
        }),
        EventListener::new(&window, "pageshow", move |event| {
            if event.unchecked_ref::<PageTransitionEvent>().persisted() {
                onshow.emit(Input::Event(Event::PageRestored));
            }
        }),
    ]
}
