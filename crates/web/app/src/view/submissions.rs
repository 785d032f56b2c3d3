//! The route *Check submissions* (`?view=submissions`). It starts no cluster: it sends the form to
//! a worker and draws the reports that come back.
//!
//! The text fields are uncontrolled, so the form stays mounted while the report is shown.

use js_sys::Array;
use protocol::submissions::{File, Job, Report, Response, Row, Status, Task};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Blob, HtmlInputElement, UrlSearchParams};
use yew::{html::Scope, prelude::*};

use crate::{
    i18n::{Lang, Locale},
    platform::{browser, helper::Helper},
    view::icons::{icon, logo, sprite},
};

#[wasm_bindgen]
extern "C" {
    type TextDecoder;

    #[wasm_bindgen(constructor)]
    fn new(encoding: &str) -> TextDecoder;

    #[wasm_bindgen(method)]
    fn decode(this: &TextDecoder, bytes: &[u8]) -> String;
}

/// The URL's query string without the `view` parameter, or `None` if the URL selects another route.
pub(super) fn submissions_query() -> Option<String> {
    let search = browser::window().location().search().ok()?;
    let params = UrlSearchParams::new_with_str(&search).ok()?;
    let view = params.get("view")?;
    params.delete("view");
    (view == "submissions").then(|| params.to_string().into())
}

#[derive(Clone, Copy)]
pub(super) enum Click {
    Check,
    Choose,
    Remove,
    Copy,
    /// Returns to the form and focuses the field with this id.
    Edit(&'static str),
}

pub(super) enum Msg {
    Texts(Option<String>),
    Click(Click),
    Exercise(File),
    List(Vec<u8>),
    Response(Response),
    /// The worker failed for this reason.
    Failed(String),
    /// Copying to the clipboard finished. The value is whether it succeeded.
    Copied(bool),
}

#[derive(Default)]
pub(super) struct SubmissionsPage {
    lang: Lang,
    /// The page's translations, or `None` until the locale file has loaded.
    texts: Option<Locale>,
    file: Option<File>,
    worker: Option<Helper<Job, Response>>,
    error: String,
    /// The results of the check. It has no rows while the form is shown.
    report: Report,
    copied: Option<bool>,
    /// The id of the element to focus after the next render.
    focus: Option<&'static str>,
}

impl Component for SubmissionsPage {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let lang = browser::initial_lang(&browser::parse_url_setup());
        browser::set_root_attribute("lang", lang.tag());
        let link = ctx.link().clone();
        let on_texts = move |text| link.send_message(Msg::Texts(text));
        browser::fetch(format!("submissions.{}.ftl", lang.tag()), on_texts);
        let link = ctx.link().clone();
        browser::listen_for_drops(Box::new(move |files| read_files(&link, &files, false)));
        Self { lang, ..Self::default() }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Texts(None) => browser::set_root_attribute("data-failed", "no-module"),
            Msg::Texts(Some(text)) => {
                self.texts = Some(Locale::parse(self.lang, &text));
                browser::document().set_title(&self.text("title"));
                with_input("boot", |boot| boot.remove());
            }
            Msg::Click(Click::Check) => self.start_check(ctx.link()),
            Msg::Click(Click::Choose) => with_input("file", |input| input.click()),
            Msg::Click(Click::Remove) => (self.file, self.focus) = (None, Some("choose")),
            Msg::Click(Click::Copy) => copy_to_clipboard(ctx.link().clone(), &self.report.table),
            Msg::Click(Click::Edit(id)) => {
                self.show_form(String::new());
                self.focus = Some(id);
            }
            Msg::Exercise(file) => {
                self.file = Some(file);
                self.show_form(String::new());
            }
            Msg::List(bytes) => {
                self.append_submission_file(&bytes);
                self.show_form(String::new());
            }
            Msg::Response(Ok(report)) => {
                self.focus = self.report.rows.is_empty().then_some("summary");
                if !report.table.is_empty() {
                    self.worker = None;
                }
                self.report = report;
            }
            Msg::Response(Err(error)) => self.show_form(error),
            Msg::Failed(reason) => self.show_form(format!("{} ({reason})", self.text("failed"))),
            Msg::Copied(copied) => {
                self.copied = Some(copied);
                self.focus = (!copied).then_some("table");
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        if self.texts.is_none() {
            return Html::default();
        }
        html! {
            <div class="submissions">
                { sprite() }
                <header class="subm-top">
                    <a href="./">{ logo() }<b>{ "Raft Playground" }</b></a>
                </header>
                <main class="subm-page">
                    { self.render_form(ctx.link()) }{ self.render_result(ctx.link()) }
                </main>
            </div>
        }
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        let id = self.focus.take();
        if let Some(element) = id.and_then(input_by_id) {
            let _ = element.focus();
            if id == Some("table") {
                element.select();
            }
        }
    }
}

impl SubmissionsPage {
    /// The translation of the key `submissions-{name}`.
    fn text(&self, name: &str) -> String {
        let text = |texts: &Locale| texts.t(&format!("submissions-{name}"));
        self.texts.as_ref().map(text).unwrap_or_default()
    }

    fn show_form(&mut self, error: String) {
        (self.worker, self.copied) = (None, None);
        self.report = Report::default();
        self.error = error;
    }

    fn start_check(&mut self, link: &Scope<Self>) {
        self.show_form(String::new());
        let on_response = link.callback(|response: Result<Response, String>| {
            response.map_or_else(Msg::Failed, Msg::Response)
        });
        let worker = Helper::new("submissions", on_response);
        self.worker.insert(worker).send(&Job {
            task: Task {
                embed: input_value("embed"),
                file: self.file.clone(),
                goal: input_value("goal"),
                allow: input_value("allow"),
            },
            list: input_value("list"),
            lang: self.lang,
        });
    }

    /// Decodes a file and appends it to the list of submissions. Spreadsheets export UTF-8, UTF-16,
    /// or the legacy encoding of their locale.
    fn append_submission_file(&self, bytes: &[u8]) {
        let encoding = match bytes {
            [0xff, 0xfe, ..] => "utf-16le".to_owned(),
            _ if str::from_utf8(bytes).is_ok() => "utf-8".to_owned(),
            _ => self.text("legacy-encoding"),
        };
        if let Some(list) = input_by_id("list") {
            let (old, new) = (list.value(), TextDecoder::new(&encoding).decode(bytes));
            let separator = if old.is_empty() { "" } else { "\n" };
            list.set_value(&format!("{}{separator}{new}", old.trim_end()));
        }
    }

    fn render_form(&self, link: &Scope<Self>) -> Html {
        let onsubmit = link.callback(|event: SubmitEvent| {
            event.prevent_default();
            Msg::Click(Click::Check)
        });
        let scope = link.clone();
        let onchange = Callback::from(move |event: Event| {
            read_files(&scope, &browser::chosen_files(&event).unwrap_or_default(), true);
            // Clear the input, so that choosing the same file again fires a `change` event.
            with_input("file", |input| input.set_value(""));
        });
        let file = self.file.as_ref().map(|file| file.name.clone());
        html! {
            <section class="subm-new" hidden={!self.report.rows.is_empty()}>
                { self.render_label("h1", "", "title") }
                { self.render_label("p", "", "intro") }
                <form autocomplete="off" {onsubmit}>
                    { self.render_field("textarea", "list", "list-help", "list-example") }
                    { self.render_label("p", "list-help", "list-help") }
                    <div class="subm-line">
                        { self.render_field("input", "embed", "embed-help", "embed-example") }
                        { self.render_button(link, "btn", "choose", "file", Click::Choose) }
                        <input id="file" type="file" accept=".toml,.raftrec" hidden=true
                            {onchange} />
                    </div>
                    <div class="subm-file" hidden={file.is_none()}>
                        { text_element("code", "file-name", file.unwrap_or_default()) }
                        { self.render_button(link, "btn sm", "remove", "x", Click::Remove) }
                    </div>
                    { self.render_label("p", "embed-help", "embed-help") }
                    <div class="subm-pair">
                        { self.render_field("input", "goal", "goal-help", "inherited") }
                        { self.render_field("input", "allow", "goal-help", "inherited") }
                    </div>
                    { self.render_label("p", "goal-help", "goal-help") }
                    <p id="error" class="subm-error" role="alert" data-testid="error"
                        hidden={self.error.is_empty()}>{ self.error.clone() }</p>
                    <button class="btn primary" data-testid="check"
                        disabled={self.worker.is_some()}>
                        { icon("play") }{ self.text("check") }
                    </button>
                </form>
            </section>
        }
    }

    fn render_result(&self, link: &Scope<Self>) -> Html {
        let report = &self.report;
        let status = match self.copied {
            Some(true) => self.text("copied"),
            Some(false) => self.text("copy-manually"),
            None => String::new(),
        };
        // A student's URL could point anywhere, so runs always open in this playground.
        let base = format!("./?{}", submissions_query().unwrap_or_default());
        let mut rows = Vec::new();
        for (index, row) in report.rows.iter().enumerate() {
            rows.push(self.render_row(index, row, &base));
        }
        html! {
            <section id="result" class="subm-result" data-testid="result"
                hidden={report.rows.is_empty()}
                data-state={if report.table.is_empty() { "running" } else { "done" }}>
                <div class="subm-head">
                    <div>
                        <h1 id="summary" data-testid="summary" tabindex="-1">
                            { report.summary.clone() }
                        </h1>
                        { self.render_label("p", "", "privacy") }
                    </div>
                    <span id="copy-status" role="status">{ status }</span>
                    { self.render_button(link, "btn primary", "copy", "double", Click::Copy) }
                </div>
                <textarea id="table" class="in" rows="4" wrap="off" aria-labelledby="copy-status"
                    readonly=true hidden={self.copied != Some(false)}
                    value={report.table.clone()} />
                <div class="subm-goal">
                    <dl>
                        { self.render_definition("goal", &report.goal) }
                        { self.render_definition("allow", &report.allow) }
                    </dl>
                    { self.render_button(link, "btn sm", "change", "settings",
                        Click::Edit("goal")) }
                    { self.render_button(link, "btn sm", "add", "plus", Click::Edit("list")) }
                </div>
                <table class="subm-table">
                    <thead><tr>
                        { self.render_label("th", "", "name") }
                        { self.render_label("th", "", "goal") }
                        { self.render_label("th", "", "at") }
                        { self.render_label("th", "", "details") }
                        { text_element("td", "", String::new()) }
                    </tr></thead>
                    <tbody id="rows">{ rows }</tbody>
                </table>
            </section>
        }
    }

    fn render_row(&self, index: usize, row: &Row, base: &str) -> Html {
        let (status, icon_name) = match row.status {
            Status::Reached => ("reached", "check"),
            Status::Missed => ("missed", "x"),
            Status::Refused => ("refused", "shieldx"),
            Status::Unchecked => ("unchecked", "warn"),
            Status::Waiting => ("waiting", "hourglass"),
            Status::Empty => ("empty", "minus"),
        };
        let name = match row.name.is_empty() {
            true => (index + 1).to_string(),
            false => row.name.clone(),
        };
        let unit = if row.at.is_empty() { "" } else { " s" };
        html! {
            <tr data-testid="row" data-status={status}>
                <th scope="row">{ name }</th>
                <td class="subm-verdict">{ icon(icon_name) }{ row.verdict.clone() }</td>
                { text_element("td", "", row.at.clone() + unit) }
                <td class="subm-details">
                    { row.details.clone() }{ text_element("b", "", row.duplicate.clone()) }
                </td>
                <td class="subm-open">
                    if let Some(run) = &row.run {
                        <a class="btn sm" data-testid="open" target="_blank" rel="noopener"
                            href={format!("{base}{run}")}>
                            { self.text("open") }{ icon("chevron") }
                        </a>
                    }
                </td>
            </tr>
        }
    }

    fn render_label(&self, name: &'static str, id: &'static str, key: &str) -> Html {
        text_element(name, id, self.text(key))
    }

    fn render_definition(&self, key: &str, value: &str) -> Html {
        html! {
            <div>
                { self.render_label("dt", "", key) }{ text_element("dd", "", value.to_owned()) }
            </div>
        }
    }

    /// A labeled text field. `id` is also the key of its label.
    fn render_field(
        &self,
        name: &'static str,
        id: &'static str,
        help: &'static str,
        hint: &str,
    ) -> Html {
        html! {
            <label>
                { self.text(id) }
                <@{name} {id} data-testid={id} class="in" wrap="off" spellcheck="false"
                    aria-describedby={help} placeholder={self.text(hint)} />
            </label>
        }
    }

    /// Renders a button. `id` is both its element id and the key of its label.
    fn render_button(
        &self,
        link: &Scope<Self>,
        class: &'static str,
        id: &'static str,
        icon_name: &'static str,
        click: Click,
    ) -> Html {
        let disabled = matches!(click, Click::Copy) && self.report.table.is_empty();
        html! {
            <button type="button" {class} {id} data-testid={id} {disabled}
                onclick={link.callback(move |_| Msg::Click(click))}>
                { icon(icon_name) }{ self.text(id) }
            </button>
        }
    }
}

/// An element that contains only text. `id` may be empty.
fn text_element(name: &'static str, id: &'static str, text: String) -> Html {
    let id = (!id.is_empty()).then_some(id);
    html! { <@{name} {id} data-testid={id}>{ text }</@> }
}

/// Finds an element by id and casts it to an input. The cast is unchecked, so callers must use only
/// members that the element has.
fn input_by_id(id: &str) -> Option<HtmlInputElement> {
    let element = browser::document().get_element_by_id(id);
    element.map(JsCast::unchecked_into)
}

fn with_input(id: &str, action: fn(&HtmlInputElement)) {
    input_by_id(id).iter().for_each(action);
}

fn input_value(id: &str) -> String {
    input_by_id(id).map(|field| field.value()).unwrap_or_default()
}

/// Reads the given files. A file is treated as the exercise definition if `is_exercise` is set or
/// its extension is `toml` or `raftrec`, and as a list of submissions otherwise.
fn read_files(link: &Scope<SubmissionsPage>, files: &Array, is_exercise: bool) {
    for file in Array::from(files).iter() {
        let (file, link): (Blob, _) = (file.unchecked_into(), link.clone());
        spawn_local(async move {
            let name = browser::property(&file, "name").as_string();
            let name = name.unwrap_or_default();
            let extension = name.rsplit('.').next().unwrap_or_default();
            let is = |known| extension.eq_ignore_ascii_case(known);
            let is_exercise = is_exercise || is("toml") || is("raftrec");
            link.send_message(match browser::read_bytes(&file).await {
                Ok(bytes) if is_exercise => Msg::Exercise(File { name, bytes }),
                Ok(bytes) => Msg::List(bytes),
                Err(error) => Msg::Response(Err(port::Error::from(error).to_string())),
            });
        });
    }
}

fn copy_to_clipboard(link: Scope<SubmissionsPage>, table: &str) {
    let window = browser::window();
    // Only secure contexts have a clipboard.
    if !window.is_secure_context() {
        return link.send_message(Msg::Copied(false));
    }
    let written = JsFuture::from(window.navigator().clipboard().write_text(table));
    spawn_local(async move { link.send_message(Msg::Copied(written.await.is_ok())) });
}
