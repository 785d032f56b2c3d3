//! Shares the displayed moment as a link or a picture, or the run as a figure.

mod figure;

use std::rc::Rc;

use app_logic::{
    Msg, Overlay,
    features::share::{FigureForm, ShareMsg, SharedMoment},
};
use i18n::{Key, key};
use ui::{Button, CopyButton, Dialog, Variant};
use yew::prelude::*;

use self::figure::{FigureEditor, Snippets};
use crate::{
    features::timeline::PictureButtons,
    hooks::{use_dispatch, use_selector, use_translation},
    platform::links,
};

/// The dialog, while it is open.
#[component]
pub fn ShareDialog() -> Html {
    let is_open = *use_selector(|page| page.overlay == Some(Overlay::Share));
    html! { if is_open { <Share /> } }
}

#[component]
fn Share() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_submission = *use_selector(|page| page.session.can_submit());
    let moment = use_selector(SharedMoment::new);
    let locale = t.clone();
    let form = use_selector(move |page| FigureForm::new(page, &locale).map(Rc::new));
    let title = match *form {
        Some(_) => key!("share-figure"),
        None if is_submission => key!("share-submit"),
        None => key!("share-title"),
    };
    let figure = if let Some(moment @ SharedMoment::Scenario { id, .. }) = &*moment {
        html! { <Snippets moment={moment.clone()} name={t.lookup(&format!("scenario-{id}"))} /> }
    } else {
        html! {
            <div class="share__row">
                <Button icon="lesson" test_id="share-figure"
                    onclick={dispatch.on(ShareMsg::CreateFigure)}>
                    { t.t(key!("share-figure")) }
                </Button>
                <span class="muted">{ t.t(key!("share-figure-more")) }</span>
            </div>
        }
    };
    let intro = if is_submission { key!("share-submit-text") } else { key!("share-text") };
    html! {
        <Dialog class="share" test_id="share" onclose={dispatch.on(Msg::Close)} title={t.t(title)}>
            if let Some(form) = (*form).clone() {
                <FigureEditor {form} />
            } else {
                <p>{ t.t(intro) }</p>
                if let Some(moment) = &*moment {
                    <CopyField name={key!("share-link")} variant={Variant::Primary}
                        text={moment.url(&links::permanent_url())} />
                } else {
                    <p class="muted" role="status">{ t.t(key!("share-wait")) }</p>
                }
                if !is_submission {
                    { figure }
                    <h3 class="share__heading">{ t.t(key!("picture-title")) }</h3>
                    <PictureButtons />
                }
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

#[component]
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
