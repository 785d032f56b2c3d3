//! The root component, which holds the state, handles events and renders the page.

use std::rc::Rc;

use js_sys::{ArrayBuffer, Uint8Array};
use lab_protocol::{StageRequest, ToLab};
use protocol::{
    FromConductor, ToConductor,
    lab::MAX_PLAYBACK_STEP_US,
    lesson::{FromLesson, ToLesson},
};
use types::frame::{Frame, MAX_FRAME_ARRIVALS};
use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{HtmlElement, KeyboardEvent, PageTransitionEvent};
use yew::prelude::*;

use crate::{
    animation::Painter,
    commands::shortcuts::{self, Focus, KeyPress},
    i18n::{Locale, variants},
    motion::{FRAME_PLAYBACK_MS, STEADY_FRAME_INTERVAL_MS},
    platform::{
        browser, embed::HostWindow, explain, focus, helper::Helper, hooks::Hooks, lab, measure,
        place, reveal::Revealed, touch, worker::Link,
    },
    state::{
        Phase, State,
        appearance::Lang,
        files::{LOCAL_FILE_URL, is_custom_file},
        host,
        page::Overlay,
    },
    update::{COURSE_FILES, ClusterMsg, Effect, Event as PageEvent, Msg, PageMsg},
    view::{
        context::{Ui, ViewContext},
        embed,
        open_file::chosen_files_handler,
        render_page,
    },
};

/// The interval between frame requests while virtual time runs, in real milliseconds.
/// [`crate::animation`] interpolates between frames, and each frame contains all events since the
/// previous one.
const FRAME_INTERVAL_MS: i32 = 145;
/// The frame interval when the user prefers reduced motion, which disables interpolation.
const REDUCED_MOTION_INTERVAL_MS: i32 = 290;
/// The frame interval while a new cluster has no leader, or after a frame hit its event limit.
const FAST_FRAME_INTERVAL_MS: i32 = 28;
/// Delay before retrying a failed locale download, in real milliseconds.
const RETRY_DELAY_MS: i32 = 3_000;
/// How long a cluster is considered new after it starts, in real milliseconds.
const NEW_CLUSTER_AGE_MS: u64 = 5_000;
/// The interval between polls while virtual time is paused, in real milliseconds. The page polls
/// `POLL_COUNT` times, because a disk write may still complete.
const POLL_INTERVAL_MS: i32 = 1_000;
const POLL_COUNT: u32 = 3;
/// The interval between playback steps, in real milliseconds.
const PLAYBACK_STEP_MS: i32 = 100;
/// Windows narrower than this many pixels use the small layout.
const WINDOW_BREAKPOINT_PX: f64 = 1_024.0;
/// Embeds narrower than this many pixels use the small layout.
const EMBED_BREAKPOINT_PX: f64 = 600.0;
/// Maximum window height at which the dock starts collapsed, in pixels.
const COLLAPSED_DOCK_MAX_HEIGHT: f64 = 740.0;

/// A message handled by the root component.
pub enum AppMsg {
    /// An event that updates the page state.
    Page(PageEvent),
    /// A key was pressed.
    Key(KeyboardEvent),
    /// Requests the next frame from the conductor, if the frame with this number is still the
    /// newest.
    Credit(u32),
    /// A poll timer fired while paused. Holds the frame number and the number of polls left.
    Poll(u32, u32),
    /// The size of the window or the stage changed.
    Measure,
    /// The page became visible or hidden.
    VisibilityChanged,
    /// The download of a language's locale file finished. The text is `None` on failure.
    Locale(Lang, Option<String>),
    /// The download of the deferred translations finished. The text is `None` on failure.
    More(Lang, Option<String>),
    /// Retries the download of the deferred translations.
    FetchMore,
    /// The download of the glossary finished. The text is `None` on failure.
    Terms(Lang, Option<String>),
    /// The download of the lab page's assets finished. The files are `None` on failure.
    LabFiles((Lang, Option<Vec<String>>)),
    /// A message for the lesson worker.
    Lesson(ToLesson),
    /// An encoded message from a test hook to the conductor.
    Hook(ArrayBuffer),
}

/// The root component.
pub struct App {
    state: State,
    locale: Rc<Locale>,
    /// Whether the deferred translations have been requested.
    has_deferred_texts: bool,
    /// The glossary, which is fetched when the user first opens an explanation.
    terms: Option<Locale>,
    /// Whether the initial locale file is still loading. The page stays empty until it arrives.
    is_loading_locale: bool,
    fetched: Callback<(Lang, Option<String>)>,
    page: Callback<PageEvent>,
    /// Created once, because a new callback would invalidate every memoized component.
    send: Callback<Msg>,
    to_lesson: Callback<ToLesson>,
    link: Link,
    finder: Helper<symptoms::Question, symptoms::Answer>,
    lesson: Helper<ToLesson, FromLesson>,
    lab: lab::Worker,
    lab_assets: lab::Assets,
    lab_focus: lab::Focus,
    /// The host page, if this is an embed.
    host_window: Option<HostWindow>,
    /// The sequence number of the last notice logged to the console.
    warned: u64,
    painter: Painter,
    stage: measure::SizeObserver,
    /// The number of frames received.
    frames: u32,
    /// Whether the conductor is waiting for a flow control credit before it sends the next frame.
    owes_credit: bool,
    /// The dialog or menu that was open at the last render, and whether the blocking screen was
    /// shown.
    last_overlay: (Option<Overlay>, bool),
    before: focus::SavedFocus,
    revealed: Revealed,
}

impl Component for App {
    type Message = AppMsg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let setup = browser::parse_url_setup();
        let theme = browser::initial_theme(&setup);
        let lang = browser::initial_lang(&setup);
        browser::apply_theme(theme);
        browser::set_root_attribute("lang", lang.tag());
        let hooks = setup.hooks.then(|| Hooks::install(ctx.link().callback(AppMsg::Hook)));
        let page = ctx.link().callback(AppMsg::Page);
        let lesson = |answer: Result<_, _>| answer.unwrap_or_else(FromLesson::Refused);
        let mut app = Self {
            state: State::new(setup, theme, lang),
            locale: Rc::new(app_logic::i18n::english()),
            has_deferred_texts: false,
            terms: None,
            is_loading_locale: lang != Lang::En,
            fetched: ctx.link().callback(|(lang, text)| AppMsg::Locale(lang, text)),
            link: Link::new(page.clone(), hooks),
            finder: Helper::new("finder", page.reform(PageEvent::Finder)),
            lesson: Helper::new("lesson", page.reform(PageEvent::Lesson).reform(lesson)),
            lab: lab::Worker::new(page.clone()),
            lab_assets: lab::Assets::default(),
            lab_focus: lab::Focus::default(),
            send: page.reform(PageEvent::Msg),
            page,
            to_lesson: ctx.link().callback(AppMsg::Lesson),
            host_window: None,
            warned: 0,
            painter: Painter::default(),
            stage: measure::SizeObserver::new("stage", ctx.link().callback(|()| AppMsg::Measure)),
            frames: 0,
            owes_credit: false,
            last_overlay: (None, false),
            before: focus::SavedFocus::default(),
            revealed: Revealed::default(),
        };
        app.state.appearance.letters = browser::initial_letter_shortcuts();
        let embed = app.state.setup.embed;
        if embed {
            app.host_window = HostWindow::listen(&app.page);
        }
        app.state.appearance.projector = match embed {
            true => app.state.setup.options.is_large,
            false => browser::initial_projector_mode(),
        };
        browser::set_projector_mode(app.state.appearance.projector);
        app.state.welcome = browser::should_show_welcome(&app.state.setup);
        if let Some(place) = (!embed).then(place::load).flatten() {
            app.state.restore(place);
        }
        app.measure_layout();
        app.set_language(lang);
        install_listeners(ctx);
        let effects = app.state.initial_effects();
        app.run_effects(effects);
        app
    }

    fn update(&mut self, ctx: &Context<Self>, msg: AppMsg) -> bool {
        match msg {
            AppMsg::Page(PageEvent::Conductor(message)) => self.on_conductor_message(ctx, message),
            AppMsg::Lesson(message) => {
                self.lesson.send(&message);
                false
            }
            AppMsg::Page(PageEvent::Lesson(FromLesson::Conductor(bytes))) => {
                self.link.send_bytes(&bytes);
                self.grant_frame_credit();
                false
            }
            AppMsg::Page(event) => self.on_page_event(ctx, event),
            AppMsg::Terms(lang, text) => {
                self.terms = text.map(|text| Locale::parse(lang, &text));
                true
            }
            AppMsg::More(lang, Some(text)) => {
                if lang == self.locale.lang {
                    self.locale = Rc::new(self.locale.with_source(&text));
                }
                true
            }
            AppMsg::More(_, None) => {
                let retry = ctx.link().callback(|()| AppMsg::FetchMore);
                browser::set_timeout(RETRY_DELAY_MS, move || retry.emit(()));
                false
            }
            AppMsg::FetchMore => {
                self.has_deferred_texts = false;
                true
            }
            AppMsg::LabFiles((lang, files)) => {
                self.lab_assets.receive(lang, files.as_deref());
                true
            }
            AppMsg::Key(event) => self.on_key_down(&event),
            AppMsg::Credit(frame) => {
                if frame == self.frames {
                    self.grant_frame_credit();
                }
                false
            }
            AppMsg::Poll(frame, left) => {
                if frame == self.frames {
                    self.dispatch(PageEvent::Tick);
                    self.paint();
                    self.schedule_poll(ctx, POLL_INTERVAL_MS, left);
                }
                false
            }
            AppMsg::VisibilityChanged => self.on_visibility_change(),
            AppMsg::Locale(lang, text) => {
                self.is_loading_locale = false;
                if let Some(text) = text.filter(|_| lang == self.state.appearance.lang) {
                    self.locale = Rc::new(Locale::parse(lang, &text));
                    self.has_deferred_texts = false;
                }
                true
            }
            AppMsg::Measure => self.measure_layout(),
            AppMsg::Hook(bytes) => {
                self.link.send_bytes(&Uint8Array::new(&bytes).to_vec());
                self.grant_frame_credit();
                false
            }
        }
    }

    fn view(&self, _: &Context<Self>) -> Html {
        if self.is_loading_locale {
            return Html::default();
        }
        render_page(ViewContext {
            state: &self.state,
            ui: Ui { locale: &self.locale, send: &self.send },
            terms: self.terms.as_ref(),
            lab: &self.lab_assets,
        })
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        if self.is_loading_locale {
            return;
        }
        if let Some(boot) = browser::document().get_element_by_id("boot") {
            boot.remove();
        }
        self.update_root_attributes();
        if self.state.setup.embed {
            self.warned = embed::log_new_errors(&self.state, &self.locale, self.warned);
        }
        self.stage.observe();
        self.update_layout();
        self.update_overlay_focus();
        self.revealed.update();
        self.lab_focus.update(&self.state, &self.lab_assets);
        let fetched = ctx.link().callback(AppMsg::LabFiles);
        self.lab_assets.fetch(&self.state, fetched);
        if !self.has_deferred_texts && (self.state.frame.is_some() || self.state.phase.is_blocked())
        {
            self.has_deferred_texts = true;
            browser::enable_deferred_stylesheets();
            fetch_locale_file("more", self.locale.lang, ctx, AppMsg::More);
        }
    }
}

impl App {
    /// Handles a page event. Returns whether to re-render.
    fn on_page_event(&mut self, ctx: &Context<Self>, event: PageEvent) -> bool {
        match &event {
            PageEvent::Finder(_) => self.finder.on_response(),
            PageEvent::Lab(replies) => self.lab.on_reply(replies.is_err()),
            PageEvent::Hidden => place::save(self.state.view_state()),
            PageEvent::Lesson(FromLesson::Refused(reason)) => browser::warn(reason),
            _ => {}
        }
        let is_lab_run = matches!(&event, PageEvent::Lab(replies)
            if replies.as_deref().is_ok_and(lab::may_contain_frame));
        if matches!(event, PageEvent::Msg(Msg::Page(PageMsg::Explain(Some(_))))) {
            self.fetch_glossary(ctx);
        }
        let was_playing = self.state.shows_lab_run() && self.state.is_playing_recording();
        self.dispatch(event);
        if is_lab_run || was_playing && !self.state.is_playing_recording() {
            self.animate_to_frame(ctx);
        }
        true
    }

    /// Notifies the conductor that the page became visible or hidden. Returns whether to re-render.
    fn on_visibility_change(&mut self) -> bool {
        // The browser may discard a hidden tab without a `pagehide` event.
        place::save(self.state.view_state());
        self.grant_frame_credit();
        let is_visible = !browser::document().hidden();
        self.link.send(&ToConductor::Visible(is_visible));
        is_visible
    }

    /// Animates the stage to the current frame after a seek. Long jumps are not animated.
    fn animate_to_frame(&mut self, ctx: &Context<Self>) {
        if let Some(frame) = self.state.frame.clone() {
            let before = self.painter.motion.newest_frame().map(|before| before.now);
            if before.is_some_and(|before| frame.now.since(before) > MAX_PLAYBACK_STEP_US) {
                self.painter.motion.reset();
            }
            self.painter.motion.push_frame(frame, browser::now_ms());
        }
        if !self.state.is_running() {
            // No frames arrive while paused, so update the clock when the animation ends.
            self.schedule_poll(ctx, FRAME_PLAYBACK_MS as i32 + 1, 1);
        }
    }

    fn on_conductor_message(&mut self, ctx: &Context<Self>, message: Box<FromConductor>) -> bool {
        let is_frame = matches!(*message, FromConductor::Frame(_));
        let is_answer = matches!(*message, FromConductor::Answer { .. });
        let is_replayed = matches!(*message, FromConductor::Replay { .. });
        let is_opened = matches!(*message, FromConductor::Opened { .. });
        self.dispatch(PageEvent::Conductor(message));
        if is_opened && browser::document().hidden() {
            self.link.send(&ToConductor::Visible(false));
        }
        if is_frame {
            self.on_frame(ctx);
        } else if is_replayed {
            self.animate_to_frame(ctx);
        }
        // While the cluster runs, skip rendering a query's answer: the next frame will show it.
        let waits = is_answer && self.state.is_running();
        !waits && !browser::document().hidden()
    }

    fn on_frame(&mut self, ctx: &Context<Self>) {
        let Some(frame) = self.state.frame.clone() else {
            return;
        };
        self.frames = self.frames.wrapping_add(1);
        self.owes_credit = true;
        self.painter.motion.push_frame(frame.clone(), browser::now_ms());
        if self.state.is_preparing_step() {
            self.painter.hide_lost_messages();
        }
        if frame.pace.running {
            let nth = self.frames;
            let credit = ctx.link().callback(move |()| AppMsg::Credit(nth));
            browser::set_timeout(self.frame_interval_ms(&frame), move || credit.emit(()));
        } else {
            // While paused, grant credit immediately. The conductor sends a frame only on a change.
            self.grant_frame_credit();
            self.schedule_poll(ctx, FRAME_PLAYBACK_MS as i32 + 1, POLL_COUNT);
        }
    }

    /// How long to wait before asking for the next frame, in real milliseconds.
    fn frame_interval_ms(&self, frame: &Frame) -> i32 {
        let is_new = frame.pace.real_ms < NEW_CLUSTER_AGE_MS && self.state.leader().is_none();
        let is_full = frame.facts_skipped > 0 || frame.arrived.len() == MAX_FRAME_ARRIVALS;
        // Steady traffic is drawn as flows, so more frames would only cost more CPU.
        let is_steady = frame.load.running.is_some() || self.painter.motion.is_steady();
        let is_full = is_full && !is_steady;
        let is_reduced = self.painter.prefers_reduced_motion();
        match is_full || (is_new && !is_reduced) {
            true => FAST_FRAME_INTERVAL_MS,
            false if self.painter.motion.allows_slow_frames() => STEADY_FRAME_INTERVAL_MS,
            false if is_reduced => REDUCED_MOTION_INTERVAL_MS,
            false => FRAME_INTERVAL_MS,
        }
    }

    /// Allows the conductor to send the next frame.
    fn grant_frame_credit(&mut self) {
        if std::mem::take(&mut self.owes_credit) {
            self.link.send(&ToConductor::Credit);
        }
    }

    fn schedule_poll(&self, ctx: &Context<Self>, ms: i32, left: u32) {
        if let Some(left) = left.checked_sub(1) {
            let nth = self.frames;
            let poll = ctx.link().callback(move |()| AppMsg::Poll(nth, left));
            browser::set_timeout(ms, move || poll.emit(()));
        }
    }

    fn dispatch(&mut self, event: PageEvent) {
        let ended = matches!(
            event,
            PageEvent::Msg(Msg::Cluster(ClusterMsg::Restart)) | PageEvent::Restored
        );
        if ended {
            self.painter.motion.reset();
        }
        let by_user = matches!(event, PageEvent::Msg(_));
        let effects = self.state.update(event, browser::now_ms());
        let sends = effects.iter().any(|effect| matches!(effect, Effect::Send(_)));
        self.run_effects(effects);
        if by_user && sends {
            // Allow the next frame now, so that the user sees the action's result immediately.
            self.grant_frame_credit();
            self.painter.motion.wake(browser::now_ms());
        }
    }

    fn run_effects(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            match &effect {
                Effect::Send(message) => self.send(message),
                Effect::Lab(request) => self.lab.send(request),
                Effect::LabFile(files) => self.lab.open(&files.get(0)),
                Effect::StartLabTimer(reply_count) => self.lab.start_timer(*reply_count),
                Effect::StopLabWorker => self.lab.terminate(),
                Effect::Finder(question) => self.finder.request(question.clone()),
                Effect::AdvancePlayback => {
                    let page = self.page.clone();
                    browser::set_timeout(PLAYBACK_STEP_MS, move || {
                        page.emit(PageEvent::AdvancePlayback);
                    });
                }
                Effect::Lesson(message) => {
                    if matches!(**message, ToLesson::Line { .. } | ToLesson::Goal(_)) {
                        self.forward_to_lesson_worker();
                    }
                    self.lesson.send(message);
                }
                Effect::PostToHost(message) => self.post_to_host(message),
                Effect::RejectHostRequest(ask, why) => {
                    let reason = embed::notice_text(&self.locale, why);
                    self.post_to_host(&host::error_response(*ask, &reason));
                }
                Effect::SendLinkToHost(ask, fragment) => {
                    let link = browser::page_url_with_suffix(fragment).unwrap_or_default();
                    self.post_to_host(&host::response(*ask, link));
                }
                Effect::FetchLessons => {
                    self.fetch_scenario_file("index.toml", |_, text| ToLesson::List(text));
                }
                Effect::FetchTests => {
                    for file in COURSE_FILES {
                        let make = |file, text| ToLesson::Tests { file, text };
                        self.fetch_scenario_file(&format!("course/{file}"), make);
                    }
                }
                Effect::FetchLesson(id, step) => self.begin_lesson(id, *step),
                Effect::FetchFile(address) => self.fetch_custom_file(address),
                Effect::FetchScenario(id) => {
                    let page = self.page.clone();
                    browser::fetch(format!("scenarios/{id}.toml"), move |text| {
                        page.emit(PageEvent::Scenario(text.unwrap_or_default()));
                    });
                }
                Effect::FetchRecording(address) => {
                    let page = self.page.clone();
                    browser::fetch_recording(address.clone(), move |result| {
                        page.emit(PageEvent::Recording(result));
                    });
                }
                Effect::StartWorker => self.link.start(self.state.worker_role()),
                Effect::StopWorker => self.link.stop(),
                Effect::Lang(lang) => {
                    self.set_language(*lang);
                    browser::run_effect(&effect);
                }
                other => browser::run_effect(other),
            }
        }
    }

    /// Sends a message to the conductor, or to the lab worker if it concerns the user's own run.
    fn send(&mut self, message: &ToConductor) {
        let is_about_run = matches!(message, ToConductor::Replay { .. } | ToConductor::Act { .. });
        if self.state.lab_run.is_none() || !is_about_run {
            self.link.send(message);
            return;
        }
        let request = StageRequest::Conductor(Box::new(message.clone()));
        let request = ToLab::Stage(self.state.lab.run_number, request);
        self.lab.send(&request);
    }

    /// Fetches a file from `scenarios/`. `make` turns its name and content into a message for the
    /// lesson worker.
    fn fetch_scenario_file(
        &self,
        file: &str,
        make: impl FnOnce(String, String) -> ToLesson + 'static,
    ) {
        let (to_lesson, name) = (self.to_lesson.clone(), file.to_owned());
        // A missing file is treated as empty, and the worker reports the error.
        browser::fetch(format!("scenarios/{file}"), move |text| {
            to_lesson.emit(make(name, text.unwrap_or_default()));
        });
    }

    /// Fetches a custom scenario or playlist file and passes it to the lesson worker.
    fn fetch_custom_file(&self, address: &str) {
        let to_lesson = self.to_lesson.clone();
        let named = (address != LOCAL_FILE_URL).then(|| address.to_owned());
        browser::fetch_file(address, move |text| {
            to_lesson.emit(ToLesson::Read { address: named, text });
        });
    }

    /// Fetches the lesson `id` and opens it at `step` in the lesson worker.
    fn begin_lesson(&mut self, id: &str, step: usize) {
        self.forward_to_lesson_worker();
        if is_custom_file(id) {
            let to_lesson = self.to_lesson.clone();
            let file = if id == LOCAL_FILE_URL { "the file" } else { id }.to_owned();
            return browser::fetch_file(id, move |text| {
                let text = text.unwrap_or_default();
                to_lesson.emit(ToLesson::Open { file, text, step });
            });
        }
        self.fetch_scenario_file(&format!("lessons/{id}.toml"), move |file, text| ToLesson::Open {
            file,
            text,
            step,
        });
    }

    /// Starts forwarding the conductor's messages to the lesson worker.
    fn forward_to_lesson_worker(&mut self) {
        if self.link.has_raw_subscriber() {
            return;
        }
        let forward = |bytes: ArrayBuffer| ToLesson::Conductor(Uint8Array::new(&bytes).to_vec());
        self.link.set_raw_subscriber(self.to_lesson.reform(forward));
        // Request a frame for the lesson worker. A paused conductor would not send one by itself.
        if let Some(frame) = &self.state.frame {
            self.link.send(&ToConductor::Show(frame.region.id));
            self.grant_frame_credit();
        }
    }

    /// Sends a message to the host page.
    fn post_to_host(&self, message: &str) {
        if let Some(host_window) = &self.host_window {
            host_window.post_to_host(message);
        }
    }

    /// Switches the language: immediately for English, otherwise once the locale file has loaded.
    fn set_language(&mut self, lang: Lang) {
        if lang == Lang::En {
            self.locale = Rc::new(app_logic::i18n::english());
            self.has_deferred_texts = false;
        } else {
            let fetched = self.fetched.clone();
            let file = format!("{}.ftl", lang.tag());
            browser::fetch(file, move |text| fetched.emit((lang, text)));
        }
    }

    /// Fetches the glossary, unless it is already loaded in the current language.
    fn fetch_glossary(&mut self, ctx: &Context<Self>) {
        let lang = self.state.appearance.lang;
        if self.terms.as_ref().is_some_and(|terms| terms.lang == lang) {
            return;
        }
        fetch_locale_file("terms", lang, ctx, AppMsg::Terms);
    }

    /// Moves the focus into a dialog or menu that opened, and back after it closed.
    fn update_overlay_focus(&mut self) {
        let now = (self.state.overlay.clone(), self.state.phase.is_blocked());
        if now == self.last_overlay {
            return;
        }
        match (&now, &self.last_overlay) {
            ((Some(overlay), _), (before, _)) if before.as_ref() != Some(overlay) => {
                self.before.enter_overlay();
            }
            ((None, _), (Some(_), _)) => self.before.leave_overlay(),
            ((None, true), (_, false)) => focus::focus_blocking_screen(),
            _ => {}
        }
        self.last_overlay = now;
    }

    /// Reads the sizes of the window and the stage. Returns whether the layout changed.
    fn measure_layout(&mut self) -> bool {
        let limit = if self.state.setup.embed { EMBED_BREAKPOINT_PX } else { WINDOW_BREAKPOINT_PX };
        let stage =
            measure::area_by_id("stage").map(|stage| (stage.size.x.round(), stage.size.y.round()));
        let stage = stage.filter(|(width, _)| *width > 0.0);
        let is_low =
            measure::area_by_id("app").is_some_and(|app| app.size.y <= COLLAPSED_DOCK_MAX_HEIGHT);
        let now = (
            browser::window_width() < limit && !self.state.presenter.on,
            is_low,
            stage.unwrap_or(self.state.window.stage),
        );
        let state = &mut self.state;
        let before = (state.window.small, state.window.low, state.window.stage);
        (state.window.small, state.window.low, state.window.stage) = now;
        now != before
    }

    fn on_key_down(&mut self, event: &KeyboardEvent) -> bool {
        let press = KeyPress {
            key: event.key(),
            modified: event.ctrl_key() || event.alt_key() || event.meta_key(),
            alt: event.alt_key() && !event.ctrl_key() && !event.meta_key(),
            held: event.repeat(),
            focus: focused_element_kind(event),
        };
        let Some(msg) = shortcuts::msg_for_key(&press, &self.state) else {
            return false;
        };
        event.prevent_default();
        self.dispatch(PageEvent::Msg(msg));
        true
    }

    fn update_root_attributes(&self) {
        browser::set_root_attribute("data-phase", self.state.phase.name());
        // CSS animations stop while virtual time is paused.
        let is_running = self.state.is_running();
        browser::set_root_attribute("data-time", if is_running { "runs" } else { "stands" });
        let view = match self.state.presenter.on {
            true => "presenter",
            false if self.state.setup.lab => "lab",
            false => "cluster",
        };
        browser::set_root_attribute("data-view", view);
        browser::set_root_attribute("data-cluster", self.state.setup.cluster.as_str());
        if let Some(disks) = &self.state.storage.disks {
            browser::set_root_attribute("data-disks", variants::disk_kind_name(disks));
        }
    }

    fn update_layout(&mut self) {
        let labels = [
            self.locale.t("message-yes"),
            self.locale.t("message-no"),
            self.locale.t("message-now"),
        ];
        let reduced = browser::matches_media("(prefers-reduced-motion: reduce)");
        self.painter.update_layout(self.state.geometry(), labels, reduced);
        if self.state.phase != Phase::Open {
            self.painter.clear();
        }
        // Paint immediately, so that new elements never appear without their animations.
        self.paint();
    }

    fn paint(&mut self) {
        // The stages of compared runs are not animated.
        if self.state.demo.comparison.is_some() {
            return;
        }
        self.painter.paint(browser::now_ms());
    }
}

/// Fetches the locale file `{kind}.{lang}.ftl` and sends its content in `msg`.
fn fetch_locale_file(
    kind: &str,
    lang: Lang,
    ctx: &Context<App>,
    msg: fn(Lang, Option<String>) -> AppMsg,
) {
    let fetched = ctx.link().callback(move |text| msg(lang, text));
    browser::fetch(format!("{kind}.{}.ftl", lang.tag()), move |text| {
        fetched.emit(text);
    });
}

fn focused_element_kind(event: &KeyboardEvent) -> Focus {
    let Some(element) = event.target_dyn_into::<HtmlElement>() else {
        return Focus::Page;
    };
    match element.tag_name().as_str() {
        "INPUT" | "TEXTAREA" | "SELECT" => Focus::Text,
        _ if element.class_list().contains("store") => Focus::Page,
        "BUTTON" | "A" | "SUMMARY" => Focus::Button,
        _ => Focus::Page,
    }
}

/// Installs the page's permanent event listeners.
fn install_listeners(ctx: &Context<App>) {
    let key = ctx.link().callback(AppMsg::Key);
    let on_key_down = Closure::<dyn Fn(KeyboardEvent)>::new(move |event: KeyboardEvent| {
        if focus::handle_navigation_key(&event) {
            event.prevent_default();
        } else {
            key.emit(event);
        }
    });
    // Unlike the other listeners, this one does not capture, so that elements handle keys first.
    let on_key_down = on_key_down.into_js_value();
    let _ =
        browser::window().add_event_listener_with_callback("keydown", on_key_down.unchecked_ref());
    browser::listen("click", |event| focus::blur_clicked_button(&event));
    touch::listen_for_long_press();
    let page = ctx.link().callback(AppMsg::Page);
    let send = page.reform(PageEvent::Msg);
    explain::install_listeners(send.reform(|about| Msg::Page(PageMsg::Explain(about))));
    browser::listen_for_files(chosen_files_handler(&send));
    let forward = |name: &str, msg: fn() -> AppMsg| {
        let link = ctx.link().clone();
        browser::listen(name, move |_: web_sys::Event| link.send_message(msg()));
    };
    forward("resize", || AppMsg::Measure);
    forward("visibilitychange", || AppMsg::VisibilityChanged);
    forward("pagehide", || AppMsg::Page(PageEvent::Hidden));
    browser::listen("pageshow", move |event: PageTransitionEvent| {
        if event.persisted() {
            page.emit(PageEvent::Restored);
        }
    });
}
