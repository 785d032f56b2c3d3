//! The *Share* dialog.

use yew::prelude::*;

use crate::{
    platform::{browser, measure},
    update::{PastMsg, Picture},
    view::{button::labeled_button, context::ViewContext, icons::icon, overlay::dialog},
};

/// The ids of the elements that can be exported as images.
const EXPORTABLE_PARTS: [&str; 2] = ["stage", "dock"];

/// Renders the share link and the embed snippet once they are ready.
pub fn render_dialog(cx: ViewContext<'_>) -> Html {
    if cx.state.can_submit() {
        return render_submission_dialog(cx);
    }
    let content = html! {
        <div class="dg-body">
            <p>{ cx.t("share-text") }</p>
            if let Some((link, what)) = scenario_link(cx).or_else(|| recording_link(cx)) {
                { render_copy_field(cx, "share-link", "primary", link) }
                <p>{ cx.t("share-html") }</p>
                { render_copy_field(cx, "share-html", "", embed_snippet(cx, &what)) }
            } else {
                <p class="mut">{ cx.t("why-wait") }</p>
            }
            <button type="button" class="btn sm" data-testid="share-scenario"
                title={cx.t("share-scenario-more")} onclick={cx.on(PastMsg::SaveScenario)}>
                { icon("download") }{ cx.t("share-scenario") }
            </button>
            <h2>{ cx.t("picture-title") }</h2>
            <div class="dg-pictures">
                { for EXPORTABLE_PARTS.map(|part| render_image_buttons(cx, part)) }
            </div>
        </div>
    };
    dialog::render_modal(cx, "share", cx.t("share-title"), content)
}

/// The submission dialog, which shows only the link.
fn render_submission_dialog(cx: ViewContext<'_>) -> Html {
    let content = html! {
        <div class="dg-body">
            <p>{ cx.t("hand-in-text") }</p>
            { recording_link(cx)
                .map(|(link, _)| render_copy_field(cx, "share-link", "primary", link)) }
        </div>
    };
    dialog::render_modal(cx, "share", cx.t("hand-in"), content)
}

/// Returns the share URL that contains the recorded run, and the equivalent embed attribute.
fn recording_link(cx: ViewContext<'_>) -> Option<(String, String)> {
    let link = browser::page_url_with_suffix(cx.state.dialogs.share.link.as_deref()?)?;
    let attribute = format!("link=\"{link}\"");
    Some((link, attribute))
}

/// Returns the share URL for the current position in a scenario, and the equivalent embed
/// attributes. Unlike a recording, a scenario keeps its captions and continues past that position.
fn scenario_link(cx: ViewContext<'_>) -> Option<(String, String)> {
    let (scenario, at) = cx.state.scenario_and_time()?;
    let (parameter, attribute) = match at {
        Some(at) => (format!("&at={at}"), format!("at=\"{at}\"")),
        None => (String::new(), "paused".to_owned()),
    };
    let link = browser::page_url_with_suffix(&format!("?scenario={scenario}{parameter}"))?;
    Some((link, format!("scenario=\"{scenario}\" {attribute}")))
}

/// The HTML snippet that embeds the playground in another page. `what` holds the attributes that
/// select the content.
fn embed_snippet(cx: ViewContext<'_>, what: &str) -> String {
    let script = browser::page_url_with_suffix("embed.js").unwrap_or_default();
    let show = match cx.state.is_log_scenario() {
        true => " show=\"stage log\"",
        false => "",
    };
    format!(
        "<script src=\"{script}\" defer></script> \
         <raft-playground {what}{show}></raft-playground>"
    )
}

fn render_copy_field(
    cx: ViewContext<'_>,
    id: &'static str,
    class: &'static str,
    text: String,
) -> Html {
    let (icon_name, label) = match cx.state.dialogs.share.copied.as_ref() == Some(&text) {
        true => ("check", "share-copied"),
        false => ("double", "share-copy"),
    };
    html! {
        <div class="share">
            <input type="text" readonly={true} data-testid={id} value={text.clone()}
                aria-label={cx.t(id)} />
            <button type="button" class={classes!("btn", class)}
                onclick={cx.on(PastMsg::Copy(text))}>
                { icon(icon_name) }<span role="status">{ cx.t(label) }</span>
            </button>
        </div>
    }
}

/// Renders the buttons that export the element with the id `part` as an image, if that element is
/// on the page.
fn render_image_buttons(cx: ViewContext<'_>, part: &'static str) -> Html {
    match measure::area_by_id(part) {
        Some(_) => html! {
            <>{ render_image_button(cx, part, "svg") }{ render_image_button(cx, part, "png") }</>
        },
        None => Html::default(),
    }
}

fn render_image_button(cx: ViewContext<'_>, part: &'static str, format: &'static str) -> Html {
    let name = cx.t(match part {
        "stage" => "picture-stage",
        _ => "picture-dock",
    });
    let id = format!("picture-{part}-{format}");
    let label = format!("{name}, {}", format.to_ascii_uppercase());
    let msg = PastMsg::Picture(Picture { part, format });
    labeled_button(cx, ("btn sm", id.into(), "download"), label, msg.into())
}
