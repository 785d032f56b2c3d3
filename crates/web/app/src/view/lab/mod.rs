//! The route *Run your own Raft*. The lab worker computes the [`View`](lab_protocol::view::View),
//! and these functions draw it.

mod evidence;
mod layout;
mod panels;
mod run;
mod start;
mod stores;
mod tests;

use js_sys::Array;
use lab_protocol::view::{Button, FileStatus, Page, Quote, Remark, SourceLine, Text};
use web_sys::HtmlInputElement;
use yew::prelude::*;

pub use self::{
    evidence::render_store_notes,
    layout::{open_button, render_lab_view},
};
use crate::{
    platform::browser,
    update::{LabMsg, Msg},
    view::{
        button::labeled_button,
        context::{Ui, ViewContext},
        finder::render_code_spans,
        icons::icon,
    },
};

/// Returns `cx` with the lab page's translations, or `None` until they have loaded.
fn localized_context(cx: ViewContext<'_>) -> Option<ViewContext<'_>> {
    let locale = cx.lab.locale.as_ref()?;
    let ui = Ui { locale, ..cx.ui };
    Some(ViewContext { ui, ..cx })
}

fn render_page(cx: ViewContext<'_>) -> Html {
    let name = cx.state.lab.page_name();
    let content = match &cx.state.lab.view.page {
        Page::Start => start::render_start_page(cx),
        Page::Tests(tests) => tests::render_tests_page(cx, tests),
        Page::Run(run) => run::render_run_page(cx, run),
    };
    html! {
        // Use a `<section>`, so that a nested `<header>` does not become the ARIA banner landmark.
        <section class="own-page" data-testid="own-page" data-page={name} key={name}>
            { content }
        </section>
    }
}

fn translate(cx: ViewContext<'_>, text: &Text) -> String {
    cx.locale.format_arg(text)
}

/// An element that contains only text.
fn text_element(tag: &'static str, text: String) -> Html {
    html! { <@{tag}>{ text }</@> }
}

fn translated_element(cx: ViewContext<'_>, tag: &'static str, text: &Text) -> Html {
    text_element(tag, translate(cx, text))
}

/// Renders a paragraph with `code` spans, or nothing if `text` is missing or empty.
fn render_paragraph(cx: ViewContext<'_>, class: &'static str, text: Option<&Text>) -> Html {
    let text = text.map(|text| translate(cx, text)).unwrap_or_default();
    html! { if !text.is_empty() { <p {class}>{ render_code_spans(&text) }</p> } }
}

/// Renders each item with `draw`. The dynamic dispatch reduces code size, because this function is
/// instantiated once per item type instead of once per closure.
fn render_each<T>(items: &[T], draw: &dyn Fn(&T) -> Html) -> Html {
    items.iter().map(draw).collect()
}

fn command_button(cx: ViewContext<'_>, class: &'static str, button: &Button) -> Html {
    let names = (class, button.id.to_string().into(), &*button.icon);
    labeled_button(cx, names, translate(cx, &button.label), button.command.into())
}

fn file_button(cx: ViewContext<'_>, key: &str) -> Html {
    let send = cx.send.clone();
    let chosen = Callback::from(move |event: Event| {
        // Copy the `FileList`, because clearing the input below also empties the list.
        if let Some(files) = browser::chosen_files(&event) {
            send.emit(Msg::Lab(LabMsg::Open(Some(Array::from(&files)))));
        }
        // Clear the input. Otherwise, choosing a rebuilt file with the same name would not fire a
        // `change` event.
        if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
            field.set_value("");
        }
    });
    html! {
        <label class="btn wl-file own-choose">
            { icon("file") }{ cx.t(key) }
            <input type="file" data-testid="own-file" onchange={chosen} />
        </label>
    }
}

fn render_file_status(cx: ViewContext<'_>) -> Html {
    match &cx.state.lab.view.file {
        None => Html::default(),
        Some(FileStatus::Opening(name)) => {
            let text = cx.tr("start-opening", [("file", name.clone().into())]);
            render_busy_indicator(Some("own-opening"), text)
        }
        Some(FileStatus::Waiting(text)) => {
            render_busy_indicator(Some("own-opening"), translate(cx, text))
        }
        Some(FileStatus::Failed(title, advice)) => html! {
            <p class="own-refused" role="alert" data-testid="own-refused">
                { icon("warn") }
                <span>
                    { translated_element(cx, "b", title) }
                    { render_code_spans(&translate(cx, advice)) }
                </span>
            </p>
        },
    }
}

fn render_busy_indicator(class: Option<&'static str>, text: String) -> Html {
    html! { <p {class} role="status">{ text }<progress aria-hidden="true"></progress></p> }
}

fn render_remark(
    cx: ViewContext<'_>,
    class: Option<&'static str>,
    remark: Option<&Remark>,
) -> Html {
    let Some(Remark { text, output }) = remark else {
        return Html::default();
    };
    let text = text.as_ref().map(|text| translate(cx, text) + " ");
    html! { <p {class}>{ text }{ output.clone().map(|output| text_element("code", output)) }</p> }
}

fn render_source_excerpt(cx: ViewContext<'_>, quote: &Quote) -> Html {
    let line = |line: &SourceLine| {
        html! { <span class={line.is_marked.then_some("on")}>{ render_source_line(line) }</span> }
    };
    html! {
        <>
            <p class="own-where">
                { quote.location.clone().map(|location| text_element("b", location)) }
                { format!(" {}", translate(cx, &quote.label)) }
            </p>
            if !quote.lines.is_empty() {
                <pre class="own-source">{ render_each(&quote.lines, &line) }</pre>
            }
        </>
    }
}

fn render_source_line(line: &SourceLine) -> Html {
    html! { <>{ text_element("i", line.number.to_string()) }{ line.text.clone() }</> }
}
