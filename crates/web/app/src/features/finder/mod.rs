//! *My test fails*: looks up an error message or a symptom, and lists its possible causes.

mod cause;
mod filters;
mod log_file;
mod symptom;

use app_logic::{Msg, Overlay, features::finder::FinderMsg};
use i18n::{key, message};
use ui::{Button, Dialog, Icon, browser, field_value};
use web_sys::{ScrollIntoViewOptions, ScrollLogicalPosition};
use yew::prelude::*;

use self::{
    filters::{Filters, MatchStatus},
    symptom::Symptoms,
};
use crate::hooks::{use_dispatch, use_selector, use_translation};

/// The dialog, while it is open.
#[component]
pub fn FinderDialog() -> Html {
    let is_open = *use_selector(|page| page.overlay == Some(Overlay::Finder));
    html! { if is_open { <Finder /> } }
}

#[component]
fn Finder() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let finder = use_selector(|page| page.finder.clone());
    let rows = finder.text.lines().count().clamp(2, 6);
    // The cause cannot do this itself, because its effects run before the dialog has opened.
    use_effect_with((finder.symptom, finder.matched_cause()), |_| {
        if let Ok(Some(cause)) = browser::document().query_selector(".cause--match") {
            let options = ScrollIntoViewOptions::new();
            options.set_block(ScrollLogicalPosition::Nearest);
            cause.scroll_into_view_with_scroll_into_view_options(&options);
        }
    });
    html! {
        <Dialog wide=true class="finder" test_id="finder" title={t.t(key!("finder-title"))}
            onclose={dispatch.on(Msg::Close)}>
            <p class="muted">{ t.t(key!("finder-explained")) }</p>
            <textarea class="field finder__query" data-testid="finder-text"
                autofocus={browser::may_take_focus()}
                rows={rows.to_string()} spellcheck="false" autocapitalize="off"
                aria-label={t.t(key!("finder-label"))} placeholder={t.t(key!("finder-hint"))}
                value={finder.text.clone()} onpaste={log_file::take_long_paste(&dispatch)}
                oninput={dispatch.callback(|event: InputEvent|
                    FinderMsg::Query(field_value(&event)))} />
            <log_file::LogFile />
            if finder.has_earlier_output() {
                <p>
                    <Button small=true test_id="finder-earlier"
                        onclick={dispatch.on(FinderMsg::Resume)}>
                        { t.t(key!("finder-earlier")) }
                    </Button>
                </p>
            }
            <log_file::HeldLog />
            if let Some(reason) = &finder.failure {
                <p class="finder__error" role="alert" data-testid="finder-failure">
                    { t.t(message!("finder-failed", reason = reason.clone())) }
                </p>
            } else if let Some(answer) = &finder.answer {
                <Filters {answer} />
                <MatchStatus {answer} />
                <Symptoms {answer} have_error_line=true />
                <Symptoms {answer} have_error_line=false />
            } else {
                <p class="muted" role="status">{ t.t(key!("finder-loading")) }</p>
            }
            <LabLink />
        </Dialog>
    }
}

/// Links to *Run your own Raft*. An embed is too small for that page, so it opens a new tab.
#[component]
fn LabLink() -> Html {
    let t = use_translation();
    let url = use_selector(|page| AttrValue::from(page.session.address.lab_url()));
    let target = *use_selector(|page| page.session.setup.embed.then_some("_blank"));
    html! {
        <footer class="finder__footer">
            <p class="finder__offer">{ t.t(key!("finder-lab")) }</p>
            <a class="button" data-testid="finder-lab" href={&*url} {target}>
                <Icon name="play" />{ t.t(key!("lab-title")) }
            </a>
        </footer>
    }
}
