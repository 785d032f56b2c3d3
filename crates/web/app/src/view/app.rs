//! The only stateful component: it holds the state, listens to events, and renders.

use js_sys::{ArrayBuffer, Uint8Array};
use lab_protocol::{StageRequest, ToLab};
use protocol::{
    FromConductor, ToConductor,
    lesson::{FromLesson, ToLesson},
    watched::JUMP_US,
};
use types::frame::{ARRIVED_SHOWN, Frame};
use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{HtmlElement, KeyboardEvent, PageTransitionEvent};
use yew::prelude::*;

use crate::{
    animation::Painter,
    commands::shortcuts::{self, Focus, KeyPress},
    i18n::{Locale, variants},
    motion::PLAY_MS,
    platform::{
        browser, embed::HostWindow, explain, focus, helper::Helper, hooks::Hooks, lab, measure,
        place, reveal::Revealed, touch, worker::Link,
    },
    state::{
        Phase, State,
        appearance::Lang,
        files::{OWN_FILE, is_file},
        host,
        page::Overlay,
    },
    update::{COURSE_FILES, ClusterMsg, Effect, Event as PageEvent, Msg, PageMsg},
    view::{context::ViewContext, embed, own_log::open_files, page},
};

/// Real milliseconds until the page asks for the next frame while virtual time passes.
/// [`crate::animation`] moves things in between, and each frame contains everything since the last
/// one.
const FRAME_MS: i32 = 145;
/// The frame interval with reduced motion, where nothing moves between frames.
const REDUCED_MS: i32 = 290;
/// The frame interval while a new cluster has no leader, or when a frame overflowed with events.
const EAGER_MS: i32 = 28;
/// Delay before retrying a failed locale download, in real milliseconds.
const RETRY_MS: i32 = 3_000;
/// A cluster counts as new for this many real milliseconds.
const NEW_MS: u64 = 5_000;
/// The interval in real milliseconds and the number of polls while virtual time is paused. A disk
/// may still finish a write.
const POLL_INTERVAL_MS: i32 = 1_000;
const POLL_COUNT: u32 = 3;
/// The interval between playback steps, in real milliseconds.
const PLAY_ON_MS: i32 = 100;
/// Narrower windows get the small layout, in pixels.
const SMALL: f64 = 1_024.0;
/// The same threshold for an embed, whose stage takes the full width.
const SMALL_EMBED: f64 = 600.0;
/// Maximum window height at which the dock starts collapsed, in pixels.
const LOW: f64 = 740.0;

/// An event of the component.
pub enum AppMsg {
    /// An event for the state.
    Page(PageEvent),
    /// A key was pressed. The state decides what it does.
    Key(KeyboardEvent),
    /// The page may ask for the next frame, if the frame with this number is still the newest.
    Credit(u32),
    /// A poll while paused: the number of the last frame, and the remaining polls.
    Look(u32, u32),
    /// The size of the window or the stage changed.
    Measure,
    /// The page became visible or hidden.
    Seen,
    /// The locale file of a language has arrived; `None` if that failed.
    Locale(Lang, Option<String>),
    /// The deferred texts have arrived; `None` if that failed.
    More(Lang, Option<String>),
    /// Retry fetching the deferred texts.
    FetchMore,
    /// The explanations of terms in a language have arrived; `None` if that failed.
    Terms(Lang, Option<String>),
    /// The files of *Run your own Raft* have arrived; `None` if that failed.
    LabFiles((Lang, Option<Vec<String>>)),
    /// A message for the lesson worker.
    Lesson(ToLesson),
    /// A hook sends these bytes to the conductor.
    Hook(ArrayBuffer),
}

/// The root component.
pub struct App {
    state: State,
    words: Locale,
    /// Whether the deferred texts have been requested.
    has_more: bool,
    /// Whether the checkers' texts were requested in the current language.
    has_checker_texts: bool,
    /// The explanations of terms. They are fetched when the user opens the first one.
    terms: Option<Locale>,
    /// Whether the first texts are still being fetched. The page stays empty until then.
    waits_for_words: bool,
    fetched: Callback<(Lang, Option<String>)>,
    page: Callback<PageEvent>,
    to_lesson: Callback<ToLesson>,
    link: Link,
    finder: Helper<symptoms::Question, symptoms::Answer>,
    own_log: Helper<(), Box<log_check::Answer>>,
    lesson: Helper<ToLesson, FromLesson>,
    lab: lab::Worker,
    lab_assets: lab::Assets,
    lab_focus: lab::Focus,
    /// The host page, if this is an embed.
    around: Option<HostWindow>,
    /// The number of the last notice logged to the console.
    warned: u64,
    painter: Painter,
    stage: measure::Watched,
    /// The number of frames received.
    frames: u32,
    /// Whether the conductor waits for permission to send the next frame.
    owes_credit: bool,
    /// The dialog or menu at the last rendering, and whether there was a blocking screen.
    over: (Option<Overlay>, bool),
    before: focus::Before,
    revealed: Revealed,
}

impl Component for App {
    type Message = AppMsg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let setup = browser::setup();
        let theme = browser::initial_theme(&setup);
        let lang = browser::first_lang(&setup);
        browser::apply_theme(theme);
        browser::mark("lang", lang.name());
        let hooks = setup
            .hooks
            .then(|| Hooks::install(ctx.link().callback(AppMsg::Hook)));
        let page = ctx.link().callback(AppMsg::Page);
        let lesson = |answer: Result<_, _>| answer.unwrap_or_else(FromLesson::Refused);
        let mut app = Self {
            state: State::new(setup, theme, lang),
            words: app_logic::i18n::english(),
            has_more: false,
            has_checker_texts: false,
            terms: None,
            waits_for_words: lang != Lang::En,
            fetched: ctx
                .link()
                .callback(|(lang, text)| AppMsg::Locale(lang, text)),
            link: Link::new(page.clone(), hooks),
            finder: Helper::new("finder", page.reform(PageEvent::Finder)),
            own_log: Helper::new("reader", page.reform(PageEvent::OwnLog)),
            lesson: Helper::new("lesson", page.reform(PageEvent::Lesson).reform(lesson)),
            lab: lab::Worker::new(page.reform(PageEvent::Lab)),
            lab_assets: lab::Assets::default(),
            lab_focus: lab::Focus::default(),
            page,
            to_lesson: ctx.link().callback(AppMsg::Lesson),
            around: None,
            warned: 0,
            painter: Painter::default(),
            stage: measure::Watched::new("stage", ctx.link().callback(|()| AppMsg::Measure)),
            frames: 0,
            owes_credit: false,
            over: (None, false),
            before: focus::Before::default(),
            revealed: Revealed::default(),
        };
        app.state.appearance.letters = browser::first_letters();
        let embed = app.state.setup.embed;
        if embed {
            app.around = HostWindow::listen(&app.page);
        }
        app.state.appearance.projector = match embed {
            true => app.state.setup.options.is_large,
            false => browser::first_projector(),
        };
        browser::project(app.state.appearance.projector);
        app.state.welcome = browser::first_welcome(&app.state.setup);
        if let Some(place) = (!embed).then(place::load).flatten() {
            app.state.restore(place);
        }
        app.fit();
        app.set_language(lang);
        listen(ctx);
        let effects = app.state.first();
        app.run_effects(effects);
        app
    }

    fn update(&mut self, ctx: &Context<Self>, msg: AppMsg) -> bool {
        match msg {
            AppMsg::Page(PageEvent::Conductor(message)) => self.on_conductor(ctx, message),
            AppMsg::Lesson(message) => {
                self.lesson.send(&message);
                false
            }
            AppMsg::Page(PageEvent::Lesson(FromLesson::Tell(bytes))) => {
                self.link.send_bytes(&bytes);
                self.grant_credit();
                false
            }
            AppMsg::Page(event) => self.on_page(ctx, event),
            AppMsg::Terms(lang, text) => {
                self.terms = text.map(|text| Locale::read(lang, &text));
                true
            }
            AppMsg::More(lang, Some(text)) => {
                if lang == self.words.lang {
                    self.words.add(&text);
                }
                true
            }
            AppMsg::More(_, None) => {
                let retry = ctx.link().callback(|()| AppMsg::FetchMore);
                browser::later(RETRY_MS, move || retry.emit(()));
                false
            }
            AppMsg::FetchMore => {
                (self.has_more, self.has_checker_texts) = (false, false);
                true
            }
            AppMsg::LabFiles((lang, files)) => {
                self.lab_assets.receive(lang, files.as_deref());
                true
            }
            AppMsg::Key(event) => self.key(&event),
            AppMsg::Credit(frame) => {
                if frame == self.frames {
                    self.grant_credit();
                }
                false
            }
            AppMsg::Look(frame, left) => {
                if frame == self.frames {
                    self.dispatch(PageEvent::Tick);
                    self.paint();
                    self.check_later(ctx, POLL_INTERVAL_MS, left);
                }
                false
            }
            AppMsg::Seen => {
                // The browser may discard a hidden tab without a `pagehide` event.
                place::save(self.state.place());
                self.grant_credit();
                !browser::document().hidden()
            }
            AppMsg::Locale(lang, text) => {
                self.waits_for_words = false;
                if let Some(text) = text.filter(|_| lang == self.state.appearance.lang) {
                    self.words = Locale::read(lang, &text);
                    (self.has_more, self.has_checker_texts) = (false, false);
                }
                true
            }
            AppMsg::Measure => self.fit(),
            AppMsg::Hook(bytes) => {
                self.link.send_bytes(&Uint8Array::new(&bytes).to_vec());
                self.grant_credit();
                false
            }
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        if self.waits_for_words {
            return Html::default();
        }
        let send = ctx
            .link()
            .callback(|msg: Msg| AppMsg::Page(PageEvent::Msg(msg)));
        page(ViewContext {
            state: &self.state,
            words: &self.words,
            terms: self.terms.as_ref(),
            lab: &self.lab_assets,
            send: &send,
        })
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        if self.waits_for_words {
            return;
        }
        if let Some(boot) = browser::document().get_element_by_id("boot") {
            boot.remove();
        }
        self.mark_page();
        if self.state.setup.embed {
            self.warned = embed::warn(&self.state, &self.words, self.warned);
        }
        self.stage.watch();
        self.arrange();
        self.move_focus();
        self.revealed.update();
        self.lab_focus.update(&self.state, &self.lab_assets);
        let fetched = ctx.link().callback(AppMsg::LabFiles);
        self.lab_assets.fetch(&self.state, fetched);
        if !self.has_more && (self.state.frame.is_some() || self.state.phase.is_final()) {
            self.has_more = true;
            browser::enable_styles();
            fetch_texts("more", self.words.lang, ctx, AppMsg::More);
        }
        if !self.has_checker_texts && self.state.overlay == Some(Overlay::OwnLog) {
            self.has_checker_texts = true;
            fetch_texts("checker", self.words.lang, ctx, AppMsg::More);
        }
    }
}

impl App {
    /// Handles a page event. Returns whether to re-render.
    fn on_page(&mut self, ctx: &Context<Self>, event: PageEvent) -> bool {
        match &event {
            PageEvent::Finder(_) => self.finder.answered(),
            PageEvent::Lab(replies) => self.lab.replied(replies.is_err()),
            PageEvent::Hidden => place::save(self.state.place()),
            PageEvent::Lesson(FromLesson::Refused(reason)) => browser::warn(reason),
            _ => {}
        }
        let is_watched = matches!(&event, PageEvent::Lab(replies)
            if replies.as_deref().is_ok_and(lab::moves_stage));
        if matches!(event, PageEvent::Msg(Msg::Page(PageMsg::Explain(Some(_))))) {
            self.fetch_terms(ctx);
        }
        let was_playing = self.state.shows_watched() && self.state.plays_past();
        self.dispatch(event);
        if is_watched || was_playing && !self.state.plays_past() {
            self.move_to_frame(ctx);
        }
        true
    }

    /// Animates to the frame that a seek returned.
    fn move_to_frame(&mut self, ctx: &Context<Self>) {
        if let Some(frame) = self.state.frame.clone() {
            let before = self.painter.motion.newest().map(|before| before.now);
            if before.is_some_and(|before| frame.now.since(before) > JUMP_US) {
                self.painter.motion.reset();
            }
            self.painter.motion.take(frame, browser::now_ms());
        }
        if !self.state.running() {
            // No further frame will arrive to update the clock.
            self.check_later(ctx, PLAY_MS as i32 + 1, 1);
        }
    }

    fn on_conductor(&mut self, ctx: &Context<Self>, message: Box<FromConductor>) -> bool {
        let is_frame = matches!(*message, FromConductor::Frame(_));
        let is_answer = matches!(*message, FromConductor::Answer { .. });
        let is_replayed = matches!(*message, FromConductor::Replay { .. });
        let is_opened = matches!(*message, FromConductor::Opened { .. });
        self.dispatch(PageEvent::Conductor(message));
        if is_opened && browser::document().hidden() {
            self.link.send(&ToConductor::Seen(false));
        }
        if is_frame {
            self.take_frame(ctx);
        } else if is_replayed {
            self.move_to_frame(ctx);
        }
        // An answer is shown together with the next frame if one is expected.
        let waits = is_answer && self.state.running();
        !waits && !browser::document().hidden()
    }

    fn take_frame(&mut self, ctx: &Context<Self>) {
        let Some(frame) = self.state.frame.clone() else {
            return;
        };
        self.frames = self.frames.wrapping_add(1);
        self.owes_credit = true;
        self.painter.motion.take(frame.clone(), browser::now_ms());
        if self.state.is_preparing_step() {
            self.painter.forget_losses();
        }
        if frame.pace.running {
            let nth = self.frames;
            let credit = ctx.link().callback(move |()| AppMsg::Credit(nth));
            browser::later(self.frame_interval_ms(&frame), move || credit.emit(()));
        } else {
            // The next frame is sent when something happens.
            self.grant_credit();
            self.check_later(ctx, PLAY_MS as i32 + 1, POLL_COUNT);
        }
    }

    /// How long to wait before asking for the next frame, in real milliseconds.
    fn frame_interval_ms(&self, frame: &Frame) -> i32 {
        let is_new = frame.pace.real_ms < NEW_MS && self.state.leader().is_none();
        let is_full = frame.facts_skipped > 0 || frame.arrived.len() == ARRIVED_SHOWN;
        let is_reduced = self.painter.is_reduced();
        match is_full || (is_new && !is_reduced) {
            true => EAGER_MS,
            false if is_reduced => REDUCED_MS,
            false => FRAME_MS,
        }
    }

    /// Allows the conductor to send the next frame.
    fn grant_credit(&mut self) {
        if std::mem::take(&mut self.owes_credit) {
            self.link.send(&ToConductor::Credit);
        }
    }

    fn check_later(&self, ctx: &Context<Self>, ms: i32, left: u32) {
        if let Some(left) = left.checked_sub(1) {
            let nth = self.frames;
            let look = ctx.link().callback(move |()| AppMsg::Look(nth, left));
            browser::later(ms, move || look.emit(()));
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
        let by_person = matches!(event, PageEvent::Msg(_));
        let effects = self.state.update(event, browser::now_ms());
        let asks = effects.iter().any(|one| matches!(one, Effect::Send(_)));
        self.run_effects(effects);
        if by_person && asks {
            // The user sees the result of an action at once.
            self.grant_credit();
        }
    }

    fn run_effects(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            match &effect {
                Effect::Send(message) => self.send(message),
                Effect::Lab(request) => self.lab.send(request),
                Effect::LabFile(files) => self.lab.open(&files.get(0)),
                Effect::Finder(question) => self.finder.ask(question.clone()),
                Effect::ReadLog(files) => self.own_log.restart(files),
                Effect::EndLog => self.own_log.end(),
                Effect::PlayOn => {
                    let page = self.page.clone();
                    browser::later(PLAY_ON_MS, move || page.emit(PageEvent::PlayOn));
                }
                Effect::Lesson(message) => {
                    if matches!(**message, ToLesson::Line { .. } | ToLesson::Goal(_)) {
                        self.follow_cluster();
                    }
                    self.lesson.send(message);
                }
                Effect::Tell(message) => self.post_to_host(message),
                Effect::TellRefusal(ask, why) => {
                    let reason = embed::sentence(&self.words, why);
                    self.post_to_host(&host::answer(*ask, Err(&reason)));
                }
                Effect::TellLink(ask, fragment) => {
                    let link = browser::url_with(fragment).unwrap_or_default();
                    self.post_to_host(&host::answer(*ask, Ok(&host::quoted(&link))));
                }
                Effect::FetchLessons => {
                    self.fetch_for_lesson("index.toml", |_, text| ToLesson::List(text));
                }
                Effect::FetchTests => {
                    for file in COURSE_FILES {
                        let make = |file, text| ToLesson::Tests { file, text };
                        self.fetch_for_lesson(&format!("course/{file}"), make);
                    }
                }
                Effect::FetchLesson(id, step) => self.begin_lesson(id, *step),
                Effect::FetchFile(address) => self.read_file(address),
                Effect::FetchScene(id) => {
                    let page = self.page.clone();
                    browser::fetch(format!("scenarios/{id}.toml"), move |text| {
                        page.emit(PageEvent::Scene(text.unwrap_or_default()));
                    });
                }
                Effect::FetchRecording(address) => {
                    let page = self.page.clone();
                    browser::fetch_recording(address.clone(), move |result| {
                        page.emit(PageEvent::Recording(result));
                    });
                }
                Effect::StartWorker => self.link.start(self.state.role()),
                Effect::StopWorker => self.link.stop(),
                Effect::Lang(lang) => {
                    self.set_language(*lang);
                    browser::run_effects(&effect);
                }
                other => browser::run_effects(other),
            }
        }
    }

    /// Sends a message to the conductor, or to the lab worker while it serves the shown run.
    fn send(&mut self, message: &ToConductor) {
        let is_about_run = matches!(
            message,
            ToConductor::Replay { .. } | ToConductor::Act { .. }
        );
        if self.state.watched.is_none() || !is_about_run {
            self.link.send(message);
            return;
        }
        let request = StageRequest::Conductor(Box::new(message.clone()));
        let request = ToLab::Stage(self.state.lab.run_number, request);
        self.lab.send(&request);
    }

    /// Fetches a file of lessons. `make` turns its name and text into a message for the worker.
    fn fetch_for_lesson(
        &self,
        file: &str,
        make: impl FnOnce(String, String) -> ToLesson + 'static,
    ) {
        let (to_lesson, name) = (self.to_lesson.clone(), file.to_owned());
        // A missing file counts as empty, and the worker reports the error.
        browser::fetch(format!("scenarios/{file}"), move |text| {
            to_lesson.emit(make(name, text.unwrap_or_default()));
        });
    }

    /// Fetches a custom file and passes it to the lesson worker.
    fn read_file(&self, address: &str) {
        let to_lesson = self.to_lesson.clone();
        let named = (address != OWN_FILE).then(|| address.to_owned());
        browser::fetch_file(address, move |text| {
            to_lesson.emit(ToLesson::Read {
                address: named,
                text,
            });
        });
    }

    /// Starts a lesson.
    fn begin_lesson(&mut self, id: &str, step: usize) {
        self.follow_cluster();
        if is_file(id) {
            let to_lesson = self.to_lesson.clone();
            let file = if id == OWN_FILE { "the file" } else { id }.to_owned();
            return browser::fetch_file(id, move |text| {
                let text = text.unwrap_or_default();
                to_lesson.emit(ToLesson::Open { file, text, step });
            });
        }
        self.fetch_for_lesson(&format!("lessons/{id}.toml"), move |file, text| {
            ToLesson::Open { file, text, step }
        });
    }

    /// Starts forwarding the conductor's messages to the lesson worker.
    fn follow_cluster(&mut self) {
        if self.link.is_tapped() {
            return;
        }
        let heard = |bytes: ArrayBuffer| ToLesson::Heard(Uint8Array::new(&bytes).to_vec());
        self.link.tap(self.to_lesson.reform(heard));
        // While virtual time is paused, the next frame comes only if something else changes.
        if let Some(frame) = &self.state.frame {
            self.link.send(&ToConductor::Show(frame.region.id));
            self.grant_credit();
        }
    }

    /// Sends a message to the host page.
    fn post_to_host(&self, message: &str) {
        if let Some(around) = &self.around {
            around.post_to_host(message);
        }
    }

    /// Switches to a language, at once or when its texts have arrived.
    fn set_language(&mut self, lang: Lang) {
        if lang == Lang::En {
            self.words = app_logic::i18n::english();
            (self.has_more, self.has_checker_texts) = (false, false);
        } else {
            let fetched = self.fetched.clone();
            let file = format!("{}.ftl", lang.name());
            browser::fetch(file, move |text| fetched.emit((lang, text)));
        }
    }

    /// Fetches the explanations of terms, unless they are loaded in the current language.
    fn fetch_terms(&mut self, ctx: &Context<Self>) {
        let lang = self.state.appearance.lang;
        if self.terms.as_ref().is_some_and(|terms| terms.lang == lang) {
            return;
        }
        fetch_texts("terms", lang, ctx, AppMsg::Terms);
    }

    /// Moves the focus into a dialog or menu that opened, and back after it closed.
    fn move_focus(&mut self) {
        let is_gated = !matches!(
            self.state.phase,
            Phase::Booting | Phase::Opening | Phase::Open
        );
        let now = (self.state.overlay.clone(), is_gated);
        if now == self.over {
            return;
        }
        match (&now, &self.over) {
            ((Some(over), _), (before, _)) if before.as_ref() != Some(over) => self.before.enter(),
            ((None, _), (Some(_), _)) => self.before.leave(),
            ((None, true), (_, false)) => focus::enter_blocking_screen(),
            _ => {}
        }
        self.over = now;
    }

    /// Reads the sizes of the window and the stage. Returns whether the layout changes.
    fn fit(&mut self) -> bool {
        let limit = if self.state.setup.embed {
            SMALL_EMBED
        } else {
            SMALL
        };
        let stage =
            measure::area("stage").map(|stage| (stage.size.x.round(), stage.size.y.round()));
        let stage = stage.filter(|(width, _)| *width > 0.0);
        let is_low = measure::area("app").is_some_and(|app| app.size.y <= LOW);
        let now = (
            browser::width() < limit && !self.state.presenter.on,
            is_low,
            stage.unwrap_or(self.state.window.stage),
        );
        let state = &mut self.state;
        let before = (state.window.small, state.window.low, state.window.stage);
        (state.window.small, state.window.low, state.window.stage) = now;
        now != before
    }

    fn key(&mut self, event: &KeyboardEvent) -> bool {
        let press = KeyPress {
            key: event.key(),
            modified: event.ctrl_key() || event.alt_key() || event.meta_key(),
            alt: event.alt_key() && !event.ctrl_key() && !event.meta_key(),
            held: event.repeat(),
            focus: focus(event),
        };
        let Some(msg) = shortcuts::meaning(&press, &self.state) else {
            return false;
        };
        event.prevent_default();
        self.dispatch(PageEvent::Msg(msg));
        true
    }

    fn mark_page(&self) {
        browser::mark("data-phase", self.state.phase.name());
        // Nothing rotates or blinks while virtual time is paused.
        browser::mark(
            "data-time",
            if self.state.running() {
                "runs"
            } else {
                "stands"
            },
        );
        let view = match self.state.presenter.on {
            true => "presenter",
            false if self.state.setup.own_raft => "own-raft",
            false => "cluster",
        };
        browser::mark("data-view", view);
        browser::mark("data-cluster", self.state.setup.cluster.as_str());
        if let Some(disks) = &self.state.disks {
            browser::mark("data-disks", variants::disks(disks));
        }
    }

    fn arrange(&mut self) {
        let words = [
            self.words.t("message-yes"),
            self.words.t("message-no"),
            self.words.t("message-now"),
        ];
        let reduced = browser::media("(prefers-reduced-motion: reduce)");
        self.painter.arrange(self.state.geometry(), words, reduced);
        if self.state.phase != Phase::Open {
            self.painter.wipe();
        }
        // Paints at once, so that the new elements never appear without their animations.
        self.paint();
    }

    fn paint(&mut self) {
        // The stages of compared runs are not animated.
        if self.state.comparison.is_some() {
            return;
        }
        self.painter.paint(&browser::document(), browser::now_ms());
    }
}

/// Fetches a locale file of this kind, such as `terms.en.ftl`.
fn fetch_texts(
    kind: &str,
    lang: Lang,
    ctx: &Context<App>,
    msg: fn(Lang, Option<String>) -> AppMsg,
) {
    let fetched = ctx.link().callback(move |text| msg(lang, text));
    browser::fetch(format!("{kind}.{}.ftl", lang.name()), move |text| {
        fetched.emit(text);
    });
}

fn focus(event: &KeyboardEvent) -> Focus {
    let Some(element) = event
        .target()
        .and_then(|target| target.dyn_into::<HtmlElement>().ok())
    else {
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
fn listen(ctx: &Context<App>) {
    let window = browser::window();
    let key = ctx.link().callback(AppMsg::Key);
    let on_key = Closure::<dyn Fn(KeyboardEvent)>::new(move |event: KeyboardEvent| {
        if focus::walk(&event) {
            event.prevent_default();
        } else {
            key.emit(event);
        }
    });
    browser::listen("click", |event| focus::release_focus(&event));
    touch::listen();
    let page = ctx.link().callback(AppMsg::Page);
    explain::listen(page.reform(|about| PageEvent::Msg(Msg::Page(PageMsg::Explain(about)))));
    let send = ctx.link().callback(|msg| AppMsg::Page(PageEvent::Msg(msg)));
    browser::listen_for_files(open_files(&send));
    let size = ctx.link().callback(|()| AppMsg::Measure);
    let on_size = Closure::<dyn Fn()>::new(move || size.emit(()));
    let seen = ctx.link().callback(|()| AppMsg::Seen);
    browser::listen("visibilitychange", move |_: web_sys::Event| seen.emit(()));
    let page = ctx.link().callback(AppMsg::Page);
    let hidden = page.clone();
    let on_hide = Closure::<dyn Fn()>::new(move || hidden.emit(PageEvent::Hidden));
    let on_show = Closure::<dyn Fn(PageTransitionEvent)>::new(move |event: PageTransitionEvent| {
        if event.persisted() {
            page.emit(PageEvent::Restored);
        }
    });
    for (name, function) in [
        ("keydown", on_key.into_js_value()),
        ("resize", on_size.into_js_value()),
        ("pagehide", on_hide.into_js_value()),
        ("pageshow", on_show.into_js_value()),
    ] {
        let _ = window.add_event_listener_with_callback(name, function.unchecked_ref());
    }
}
