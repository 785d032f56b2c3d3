//! Thin wrappers around browser APIs. Any of them may fail, and the page must keep working.

use js_sys::{Array, Object, Promise, Reflect, Uint8Array};
use protocol::OtherRun;
use wasm_bindgen::{JsCast, closure::Closure, convert::FromWasmAbi, prelude::*};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{
    Blob, BlobPropertyBag, Document, HtmlAnchorElement, Storage, Url, UrlSearchParams, Window,
};

use crate::{
    state::{
        appearance::{Lang, Theme},
        files::LOCAL_FILE_URL,
        setup::Setup,
    },
    update::Effect,
};

const THEME_KEY: &str = "raft-playground-theme";
const LANG_KEY: &str = "raft-playground-lang";
const LETTER_SHORTCUTS_KEY: &str = "raft-playground-letters";
const PROJECTOR_KEY: &str = "raft-playground-projector";
const WELCOME_KEY: &str = "raft-playground-welcome";
const OWN_FILE_KEY: &str = "raft-playground-lesson";
pub(super) const LAB_CHOICES_KEY: &str = "raft-playground-tests";
/// Maximum size of a recording, in bytes.
const MAX_RECORDING_BYTES: f64 = 64e6;
/// The magic bytes at the start of a recording file.
const RECORDING_MAGIC: &[u8] = b"RPrc";

#[wasm_bindgen]
extern "C" {
    /// Like `fetch`, but an embed can also load files relative to its host page (`www/boot.js`).
    #[wasm_bindgen(js_name = fetchFile)]
    fn request(address: &str) -> Promise;

    /// A minimal binding for `Response`.
    type FetchResponse;

    #[wasm_bindgen(method, getter)]
    fn ok(this: &FetchResponse) -> bool;

    #[wasm_bindgen(method)]
    fn text(this: &FetchResponse) -> Promise;

    #[wasm_bindgen(method)]
    fn blob(this: &FetchResponse) -> Promise;

    /// A minimal binding for `ClipboardEvent`.
    pub type PasteEvent;
    type ClipboardData;

    #[wasm_bindgen(method, getter, js_name = clipboardData)]
    fn clipboard_data(this: &PasteEvent) -> Option<ClipboardData>;

    #[wasm_bindgen(method, js_name = getData)]
    fn get_data(this: &ClipboardData, kind: &str) -> String;

    /// A minimal binding for a file input.
    type FileField;

    #[wasm_bindgen(method, getter)]
    fn files(this: &FileField) -> Option<Array>;

    /// A minimal binding for `DragEvent`. Its `dataTransfer` has `files`, like a file input.
    #[wasm_bindgen(extends = web_sys::Event)]
    pub type Drag;

    #[wasm_bindgen(method, getter, js_name = dataTransfer)]
    fn data_transfer(this: &Drag) -> Option<FileField>;

    #[wasm_bindgen(method, getter)]
    fn types(this: &FileField) -> Array;
}

/// The global `window`.
///
/// # Panics
///
/// Panics if not running in a page.
#[must_use]
pub fn window() -> Window {
    web_sys::window().expect("no global window")
}

/// The page's `document`.
///
/// # Panics
///
/// Panics if not running in a page.
#[must_use]
pub fn document() -> Document {
    window().document().expect("window has no document")
}

/// Real milliseconds since the page was loaded.
#[must_use]
pub fn now_ms() -> f64 {
    window().performance().map_or(0.0, |clock| clock.now())
}

/// Reads a property of a JavaScript object. Returns `undefined` if it cannot be read.
#[must_use]
pub fn property(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &JsValue::from_str(name)).unwrap_or(JsValue::UNDEFINED)
}

/// Sets a property of a JavaScript object. This cannot fail for a plain object.
pub fn set_property(object: &Object, name: &str, value: &JsValue) {
    let _ = Reflect::set(object, &JsValue::from_str(name), value);
}

/// Resolves `file` against the page's base URL.
///
/// # Errors
///
/// Returns the browser's error if the URL cannot be resolved.
pub fn resolve_url(file: &str) -> Result<String, JsValue> {
    let base = document().base_uri()?.unwrap_or_default();
    Ok(Url::new_with_base(file, &base)?.href())
}

/// The page's URL with `part` appended, or `None` if it cannot be resolved.
#[must_use]
pub fn page_url_with_suffix(part: &str) -> Option<String> {
    resolve_url(&format!("./{part}")).ok()
}

/// A relative URL that opens the same run as this page. It keeps the current URL fragment, and adds
/// the `recording` parameter if one is given.
#[must_use]
pub fn current_run_url(recording: Option<&str>) -> String {
    let named = recording.map(|address| {
        let address: String = js_sys::encode_uri_component(address).into();
        format!("recording={address}")
    });
    let run = window().location().hash().unwrap_or_default();
    format!("?{}{run}", named.unwrap_or_default())
}

/// Parses the page's URL parameters.
#[must_use]
pub fn parse_url_setup() -> Setup {
    let search = window().location().search().unwrap_or_default();
    let Ok(params) = UrlSearchParams::new_with_str(&search) else {
        return Setup::default();
    };
    let mut pairs = Vec::new();
    for pair in params.entries().into_iter().flatten() {
        let pair: Array = pair.unchecked_into();
        if let (Some(name), Some(value)) = (pair.get(0).as_string(), pair.get(1).as_string()) {
            pairs.push((name, value));
        }
    }
    let hash = window().location().hash().unwrap_or_default();
    let mut setup = Setup::from_pairs(pairs);
    if let Some(run) = protocol::link::decode_fragment(&hash) {
        setup.run = Some(OtherRun::Recording(run));
    }
    setup
}

fn local_storage() -> Option<Storage> {
    window().local_storage().ok().flatten()
}

pub(super) fn load_preference(key: &str) -> Option<String> {
    local_storage()?.get_item(key).ok().flatten()
}

fn save_preference(key: &str, value: &str) {
    if let Some(storage) = local_storage() {
        // If the storage is full or blocked, the choice is not remembered.
        let _ = storage.set_item(key, value);
    }
}

/// The initial theme: from the URL, the saved preference, or the default.
#[must_use]
pub fn initial_theme(setup: &Setup) -> Theme {
    setup.theme.or_else(|| Theme::from_name(&load_preference(THEME_KEY)?)).unwrap_or_default()
}

/// The initial language: from the URL, the saved preference, or the browser.
#[must_use]
pub fn initial_lang(setup: &Setup) -> Lang {
    let system = || Lang::from_tag(&window().navigator().language()?);
    setup
        .lang
        .or_else(|| Lang::from_tag(&load_preference(LANG_KEY)?))
        .or_else(system)
        .unwrap_or_default()
}

/// The saved preference for single-character shortcuts.
#[must_use]
pub fn initial_letter_shortcuts() -> bool {
    load_preference(LETTER_SHORTCUTS_KEY).as_deref() != Some("off")
}

/// The saved preference for projector mode.
#[must_use]
pub fn initial_projector_mode() -> bool {
    load_preference(PROJECTOR_KEY).as_deref() == Some("on")
}

/// Whether to show the welcome card. By default it is shown until the user dismisses it in this
/// browser. With test hooks enabled, it is shown only if the URL requests it.
#[must_use]
pub fn should_show_welcome(setup: &Setup) -> bool {
    let is_new = || !setup.hooks && load_preference(WELCOME_KEY).is_none();
    setup.welcome.unwrap_or_else(is_new)
}

/// Fetches a custom file, or loads the one that the user last dropped. `callback` receives `None`
/// on failure.
pub fn fetch_file(address: &str, callback: impl FnOnce(Option<String>) + 'static) {
    match address == LOCAL_FILE_URL {
        true => callback(load_preference(OWN_FILE_KEY)),
        false => fetch(address, callback),
    }
}

/// Enables or disables projector mode, which uses larger text and thicker lines.
pub fn set_projector_mode(on: bool) {
    set_root_attribute("data-scale", if on { "projector" } else { "usual" });
}

/// Sets an attribute of the document's root.
pub fn set_root_attribute(name: &str, value: &str) {
    let root = document().document_element();
    let root = root.filter(|root| root.get_attribute(name).as_deref() != Some(value));
    if let Some(root) = root {
        let _ = root.set_attribute(name, value);
    }
}

/// Enables the disabled stylesheets in `index.html`, which the first paint does not need.
pub fn enable_deferred_stylesheets() {
    while let Ok(Some(link)) = document().query_selector("link[disabled]") {
        let _ = link.remove_attribute("disabled");
    }
}

/// Applies `theme` to the document.
pub fn apply_theme(theme: Theme) {
    set_root_attribute("data-theme", theme.name());
}

/// Performs `effect` if it needs only browser APIs, and ignores it otherwise.
pub fn run_effect(effect: &Effect) {
    match effect {
        Effect::Theme(theme) => {
            save_preference(THEME_KEY, theme.name());
            apply_theme(*theme);
        }
        Effect::Lang(lang) => {
            save_preference(LANG_KEY, lang.tag());
            set_root_attribute("lang", lang.tag());
        }
        Effect::Letters(on) => {
            save_preference(LETTER_SHORTCUTS_KEY, if *on { "on" } else { "off" });
        }
        Effect::Projector(on) => {
            save_preference(PROJECTOR_KEY, if *on { "on" } else { "off" });
            set_projector_mode(*on);
        }
        Effect::DismissWelcome => save_preference(WELCOME_KEY, "seen"),
        Effect::StoreFile(text) => save_preference(OWN_FILE_KEY, text),
        Effect::StoreLabChoices(text) => save_preference(LAB_CHOICES_KEY, text),
        Effect::Reload => {
            let _ = window().location().reload();
        }
        Effect::Navigate(address) => {
            let _ = window().location().assign(address);
        }
        Effect::Redirect(address) => {
            let _ = window().location().replace(address);
        }
        Effect::ReplaceUrl(address) => {
            // Best effort: the browser does not let a sandboxed iframe change its URL.
            if let Ok(history) = window().history() {
                let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(address));
            }
        }
        Effect::Copy(text) => {
            // Best effort: without clipboard access, the user can still copy the text manually.
            if window().is_secure_context() {
                drop(window().navigator().clipboard().write_text(text));
            }
        }
        Effect::Picture(picture) => {
            // Best effort: if the browser blocks the download, no image is exported.
            let _ = super::picture::export(*picture);
        }
        Effect::Save { name, bytes } => {
            // Best effort: the browser blocks this in an iframe without download permission.
            let _ = download_file(name, bytes);
        }
        Effect::Send(_)
        | Effect::PostToHost(_)
        | Effect::SendLinkToHost(..)
        | Effect::RejectHostRequest(..)
        | Effect::Finder(_)
        | Effect::AdvancePlayback
        | Effect::Lab(_)
        | Effect::LabFile(_)
        | Effect::StartLabTimer(_)
        | Effect::StopLabWorker
        | Effect::Lesson(_)
        | Effect::FetchFile(_)
        | Effect::FetchLessons
        | Effect::FetchRecording(_)
        | Effect::FetchLesson(..)
        | Effect::FetchTests
        | Effect::FetchScenario(_)
        | Effect::StartWorker
        | Effect::StopWorker => {}
    }
}

pub(super) fn download_file(name: &str, bytes: &[u8]) -> Result<(), JsValue> {
    let parts = Array::of1(&Uint8Array::from(bytes));
    let kind = BlobPropertyBag::new();
    kind.set_type("application/octet-stream");
    let blob = Blob::new_with_u8_array_sequence_and_options(&parts, &kind)?;
    download_blob(name, &blob)
}

pub(super) fn download_blob(name: &str, blob: &Blob) -> Result<(), JsValue> {
    let url = Url::create_object_url_with_blob(blob)?;
    let anchor: HtmlAnchorElement = document().create_element("a")?.unchecked_into();
    anchor.set_href(&url);
    anchor.set_download(name);
    anchor.click();
    set_timeout(60_000, move || {
        let _ = Url::revoke_object_url(&url);
    });
    Ok(())
}

/// The pasted text; empty if the browser does not provide it.
#[must_use]
pub fn pasted_text(event: &PasteEvent) -> String {
    let clip = event.clipboard_data();
    clip.map(|clip| clip.get_data("text")).unwrap_or_default()
}

/// The files that the user selected or dropped, classified by type.
#[derive(Debug)]
pub enum Chosen {
    /// A recording of the playground.
    Recording(Vec<u8>),
    /// The contents of a scenario file, recognized by its `.toml` extension.
    Scenario(String),
    /// Any other file. The lab worker opens a program or a saved run, and rejects the rest.
    Program(Array),
}

/// The files that the user chose in a file input.
#[must_use]
pub fn chosen_files(event: &web_sys::Event) -> Option<Array> {
    let field = event.target().map(JsCast::unchecked_into::<FileField>);
    field.and_then(|field| field.files())
}

/// Reads the files that the user chose in a file input.
pub fn read_chosen_files(event: &web_sys::Event, callback: impl FnOnce(Chosen) + 'static) {
    if let Some(files) = chosen_files(event) {
        classify_files(&files, callback);
    }
}

/// Listens for files dropped anywhere on the page.
pub fn listen_for_files(callback: impl Fn(Chosen) + Clone + 'static) {
    listen_for_drops(Box::new(move |files| {
        classify_files(&files, callback.clone());
    }));
}

/// Like [`listen_for_files`], but passes the dropped files to `callback` without reading them.
pub fn listen_for_drops(callback: Box<dyn Fn(Array)>) {
    let has_files = |drag: &Drag| {
        let data = drag.data_transfer();
        data.filter(|data| data.types().includes(&JsValue::from_str("Files"), 0))
    };
    // Prevent the default action, which would navigate to the dropped file.
    listen("dragover", move |drag: Drag| {
        if has_files(&drag).is_some() {
            drag.prevent_default();
        }
    });
    listen("drop", move |drag: Drag| {
        if let Some(files) = has_files(&drag).and_then(|data| data.files()) {
            drag.prevent_default();
            callback(files);
        }
    });
}

/// Reads a whole file.
pub(crate) async fn read_bytes(file: &Blob) -> Result<Vec<u8>, JsValue> {
    let buffer = JsFuture::from(file.array_buffer()).await?;
    Ok(Uint8Array::new(&buffer).to_vec())
}

/// The first four bytes of a file, which identify its format.
async fn read_magic_bytes(file: &Blob) -> Result<Vec<u8>, JsValue> {
    read_bytes(&file.slice_with_f64_and_f64(0.0, 4.0)?).await
}

/// Reads `file` as a recording. Returns `None` if it has another format or is too large.
async fn read_recording(file: &Blob) -> Result<Option<Vec<u8>>, JsValue> {
    if file.size() > MAX_RECORDING_BYTES || read_magic_bytes(file).await? != RECORDING_MAGIC {
        return Ok(None);
    }
    read_bytes(file).await.map(Some)
}

/// Fetches a recording from a URL, which may be cross-origin. On failure, `callback` receives the
/// reason.
pub fn fetch_recording(address: String, callback: impl FnOnce(Result<Vec<u8>, String>) + 'static) {
    let fetched = async move {
        let Some(response) = fetch_response(&address).await? else {
            return Ok(None);
        };
        let file = JsFuture::from(response.blob()).await?;
        read_recording(&file.unchecked_into()).await
    };
    spawn_local(async move {
        let found = fetched.await.map_err(|error| port::Error::from(error).to_string());
        callback(found.and_then(|found| found.ok_or_else(|| "not a recording file".to_owned())));
    });
}

fn classify_files(files: &Array, callback: impl FnOnce(Chosen) + 'static) {
    // The file list is live and only array-like, so copy it.
    let files = Array::from(files);
    let Ok(first) = files.get(0).dyn_into::<Blob>() else {
        return;
    };
    spawn_local(async move {
        // Ignore read errors, which occur if the file was deleted after it was chosen.
        if let Ok(Some(bytes)) = read_recording(&first).await {
            return callback(Chosen::Recording(bytes));
        }
        let name = property(&first, "name").as_string();
        if name.is_some_and(|name| name.ends_with(".toml"))
            && let Ok(text) = JsFuture::from(first.text()).await
        {
            return callback(Chosen::Scenario(text.as_string().unwrap_or_default()));
        }
        callback(Chosen::Program(files));
    });
}

/// Fetches a text file relative to the page. `callback` receives `None` on failure.
pub fn fetch(file: impl Into<String>, callback: impl FnOnce(Option<String>) + 'static) {
    let file = file.into();
    spawn_local(async move { callback(fetch_text(&file).await) });
}

/// Fetches text files relative to the page. `callback` receives `None` if any of them fails.
pub fn fetch_all(files: Vec<String>, callback: impl FnOnce(Option<Vec<String>>) + 'static) {
    let all = async move {
        let mut texts = Vec::new();
        for file in &files {
            texts.push(fetch_text(file).await?);
        }
        Some(texts)
    };
    spawn_local(async move { callback(all.await) });
}

async fn fetch_text(file: &str) -> Option<String> {
    let response = fetch_response(file).await.ok()??;
    JsFuture::from(response.text()).await.ok()?.as_string()
}

/// Fetches a URL relative to the page. Returns `None` if the response has an error status.
async fn fetch_response(address: &str) -> Result<Option<FetchResponse>, JsValue> {
    let response = JsFuture::from(request(&resolve_url(address)?)).await?;
    let response: FetchResponse = response.unchecked_into();
    Ok(response.ok().then_some(response))
}

/// Calls `action` after `ms` real milliseconds.
pub fn set_timeout(ms: i32, action: impl FnOnce() + 'static) {
    let action = Closure::once_into_js(action);
    let _ =
        window().set_timeout_with_callback_and_timeout_and_arguments_0(action.unchecked_ref(), ms);
}

/// Adds a permanent capturing listener on `window`, which runs before the page's other listeners.
pub fn listen<E: FromWasmAbi + 'static>(name: &str, action: impl Fn(E) + 'static) {
    let action = Closure::<dyn Fn(E)>::new(action).into_js_value();
    let _ = window().add_event_listener_with_callback_and_bool(name, action.unchecked_ref(), true);
}

/// Writes a warning to the console.
pub fn warn(text: &str) {
    web_sys::console::warn_1(&JsValue::from_str(text));
}

/// Whether a media query matches.
#[must_use]
pub fn matches_media(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|list| list.matches())
}

/// The width of the window in pixels.
#[must_use]
pub fn window_width() -> f64 {
    window().inner_width().ok().and_then(|width| width.as_f64()).unwrap_or(1_440.0)
}
