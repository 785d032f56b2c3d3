//! Browser integration for the *Run your own Raft* page: its worker, its lazily fetched assets, and
//! focus management.

use std::rc::Rc;

use lab_protocol::{FromLab, ToLab};
use wasm_bindgen::JsValue;
use yew::{AttrValue, Callback};

use crate::{
    i18n::Locale,
    platform::{browser, focus, helper::Helper},
    state::{State, appearance::Lang},
    update::Event,
};

/// The Fluent files of the lab page, without their language tag and extension.
const LOCALE_FILES: [&str; 2] = ["lab", "checker"];
const KIT_LINK_KEY: &str = "raft-playground-kit";
/// How long the worker may take to reply before it is considered hung, in real milliseconds.
const HANG_TIMEOUT_MS: f64 = 10_000.0;

/// The connection to the lab worker.
pub struct Worker {
    helper: Helper<ToLab, Vec<FromLab>>,
    events: Callback<Event>,
    /// When the oldest unanswered request was sent.
    waiting_since_ms: Option<f64>,
    is_started: bool,
    /// The result of [`kit_link`] when the page loaded.
    kit_link: String,
}

impl Worker {
    /// Creates the handle. The worker is not started until the first request.
    #[must_use]
    pub fn new(events: Callback<Event>) -> Self {
        Self {
            helper: Helper::new("trace", events.reform(Event::Lab)),
            events,
            waiting_since_ms: None,
            is_started: false,
            kit_link: kit_link().unwrap_or_default(),
        }
    }

    fn prepare_request(&mut self) {
        self.waiting_since_ms.get_or_insert_with(browser::now_ms);
        if !std::mem::replace(&mut self.is_started, true) {
            self.helper.send(&ToLab::Restore {
                kit_link: self.kit_link.clone(),
                choices: browser::load_preference(browser::LAB_CHOICES_KEY).unwrap_or_default(),
            });
        }
    }

    pub fn send(&mut self, request: &ToLab) {
        self.prepare_request();
        self.helper.send(request);
    }

    /// Sends the user's compiled program or a saved run to the worker, which opens it.
    pub fn open(&mut self, file: &JsValue) {
        self.prepare_request();
        self.helper.send_value(file);
    }

    /// Records that the worker has replied. On an error, terminates the worker.
    pub fn on_reply(&mut self, is_error: bool) {
        self.waiting_since_ms = None;
        if is_error {
            self.terminate();
        }
    }

    /// Terminates the worker. The next request starts a new one.
    pub fn terminate(&mut self) {
        (self.waiting_since_ms, self.is_started) = (None, false);
        self.helper.terminate();
    }

    /// Emits [`Event::LabTimeout`] once the oldest unanswered request is overdue.
    pub fn start_timer(&self, reply_count: u32) {
        let now = browser::now_ms();
        let left_ms = self.waiting_since_ms.unwrap_or(now) + HANG_TIMEOUT_MS - now;
        let events = self.events.clone();
        browser::set_timeout(left_ms.max(0.0) as i32, move || {
            events.emit(Event::LabTimeout(reply_count));
        });
    }
}

/// The fragment of the link that `raftkit.go -watch` prints, if that link opened this tab. It is
/// also kept in `sessionStorage`, because the page drops the fragment when it updates its URL.
fn kit_link() -> Option<String> {
    let storage = browser::window().session_storage().ok().flatten();
    let fragment = browser::window().location().hash().ok()?;
    if !fragment.starts_with("#kit=") {
        return storage?.get_item(KIT_LINK_KEY).ok()?;
    }
    if let Some(storage) = storage {
        // If the storage is full, only the fragment survives a reload.
        let _ = storage.set_item(KIT_LINK_KEY, &fragment);
    }
    Some(fragment)
}

/// Whether a batch of replies can contain a new frame.
#[must_use]
pub fn may_contain_frame(replies: &[FromLab]) -> bool {
    let moves = |reply| matches!(reply, &FromLab::Watch(..) | &FromLab::Conductor(_));
    replies.iter().any(moves)
}

/// The style sheet and translations of the lab page, which are fetched on demand.
#[derive(Default)]
pub struct Assets {
    pub style: AttrValue,
    pub locale: Option<Rc<Locale>>,
    /// Whether the last download failed.
    pub has_failed: bool,
    requested: Option<Lang>,
}

impl Assets {
    /// Fetches the files when the lab page is opened or the language changes. A failed download is
    /// retried when the user opens the page again.
    pub fn fetch(&mut self, state: &State, fetched: Callback<(Lang, Option<Vec<String>>)>) {
        let lang = state.appearance.lang;
        if !state.setup.lab {
            if std::mem::take(&mut self.has_failed) {
                self.requested = None;
            }
        } else if self.requested.replace(lang) != Some(lang) {
            let mut files = vec!["lab.css".to_owned()];
            files.extend(LOCALE_FILES.map(|name| format!("{name}.{}.ftl", lang.tag())));
            browser::fetch_all(files, move |texts| fetched.emit((lang, texts)));
        }
    }

    /// Stores the files downloaded by [`Self::fetch`]. After a failure, the previous translations
    /// are kept.
    pub fn receive(&mut self, lang: Lang, files: Option<&[String]>) {
        if self.requested != Some(lang) {
            return;
        }
        self.has_failed = files.is_none();
        if let Some([style, texts @ ..]) = files {
            self.style = style.clone().into();
            self.locale = Some(Rc::new(Locale::parse(lang, &texts.join("\n"))));
        }
    }
}

/// Moves the focus to the page heading after navigation.
#[derive(Default)]
pub struct Focus {
    page: Option<&'static str>,
}

impl Focus {
    pub fn update(&mut self, state: &State, assets: &Assets) {
        let is_shown = state.setup.lab && assets.locale.is_some();
        let page = is_shown.then(|| state.lab.page_name());
        if std::mem::replace(&mut self.page, page) != page {
            focus::focus_first_match("#lab h1");
        }
    }
}
