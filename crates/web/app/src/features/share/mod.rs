//! Shares the displayed moment as a link, an embed, a scenario file or a picture.

use app_logic::{
    Msg, Overlay,
    features::share::{ShareMsg, SharedMoment},
};
use i18n::{Key, key, message};
use yew::prelude::*;

use crate::{
    features::timeline::PictureButtons,
    hooks::{use_dispatch, use_selector, use_translation},
    platform::browser,
    ui::{Button, CopyButton, Dialog, Variant},
};

/// The dialog, while it is open.
#[function_component]
pub fn ShareDialog() -> Html {
    let is_open = *use_selector(|page| page.overlay == Some(Overlay::Share));
    html! { if is_open { <Share /> } }
}

#[function_component]
fn Share() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_submission = *use_selector(|page| page.session.can_submit());
    let moment = use_selector(SharedMoment::new);
    let page_url = browser::permanent_url();
    let name = match &*moment {
        Some(SharedMoment::Scenario { id, .. }) => t.lookup(&format!("scenario-{id}")),
        _ => t.t(key!("share-recorded-run")),
    };
    let title = t.t(message!("share-embed-title", name));
    html! {
        <Dialog class="share" test_id="share" onclose={dispatch.on(Msg::Close)}
            title={t.t(if is_submission { key!("share-submit") } else { key!("share-title") })}>
            <p>
                { t.t(if is_submission { key!("share-submit-text") } else { key!("share-text") }) }
            </p>
            if let Some(moment) = &*moment {
                <CopyField name={key!("share-link")} variant={Variant::Primary}
                    text={moment.url(&page_url)} />
                if !is_submission {
                    <p>{ t.t(key!("share-html")) }</p>
                    <CopyField name={key!("share-html")} variant={Variant::Default}
                        text={moment.element_html(&page_url, &title)} />
                    <p>{ t.t(key!("share-iframe")) }</p>
                    <CopyField name={key!("share-iframe")} variant={Variant::Default}
                        text={moment.iframe_html(&page_url, &title)} />
                }
            } else {
                <p class="muted" role="status">{ t.t(key!("share-wait")) }</p>
            }
            if !is_submission {
                <div class="share__row">
                    <Button icon="download" test_id="share-scenario"
                        onclick={dispatch.on(ShareMsg::SaveScenario)}>
                        { t.t(key!("share-scenario")) }
                    </Button>
                    <span class="muted">{ t.t(key!("share-scenario-more")) }</span>
                </div>
                <h3 class="share__heading">{ t.t(key!("picture-title")) }</h3>
                <PictureButtons />
            }
        </Dialog>
    }
}

#[derive(Properties, PartialEq)]
struct CopyFieldProps {
    /// The key of the field's label, and its test id.
    name: Key,
    text: String,
    variant: Variant,
}

#[function_component]
fn CopyField(props: &CopyFieldProps) -> Html {
    let t = use_translation();
    html! {
        <div class="share__row">
            <input type="text" class="field mono share__text" readonly=true
                data-testid={props.name.as_str()}
                aria-label={t.t(props.name)} value={props.text.clone()} />
            <CopyButton variant={props.variant} text={props.text.clone()}
                test_id={format!("{}-copy", props.name)} />
        </div>
    }
}
