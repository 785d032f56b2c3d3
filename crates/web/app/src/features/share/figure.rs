//! The form that makes a figure of the run, and the HTML that embeds a figure.

use std::rc::Rc;

use app_logic::features::share::{FigureForm, ShareMsg, SharedMoment};
use i18n::{key, message};
use ui::{Variant, field_value};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::CopyField;
use crate::{
    hooks::{use_dispatch, use_translation},
    platform::links,
};

#[derive(Properties, PartialEq)]
pub(super) struct FigureEditorProps {
    pub form: Rc<FigureForm>,
}

#[component]
pub(super) fn FigureEditor(FigureEditorProps { form }: &FigureEditorProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let title = use_node_ref();
    use_effect_with(title.clone(), |title| {
        let _ = title.cast::<HtmlElement>().map(|title| title.focus());
    });
    let ontitle = dispatch.callback(|event: InputEvent| ShareMsg::SetTitle(field_value(&event)));
    let captions = form.captions.iter().enumerate().map(|(stage, caption)| {
        let oninput = dispatch.callback(move |event: InputEvent| ShareMsg::SetCaption {
            stage,
            text: field_value(&event),
        });
        html! {
            <label class="share__field">
                { t.t(message!("share-figure-stage", number = stage + 1)) }
                <textarea class="field" rows="2" data-testid="share-caption"
                    data-stage={stage.to_string()} value={caption.clone()} {oninput} />
            </label>
        }
    });
    let name =
        if form.title.is_empty() { t.t(key!("share-recorded-run")) } else { form.title.clone() };
    let outputs = match &form.link {
        Ok(moment) => html! {
            <>
                <p>{ t.t(key!("share-figure-link")) }</p>
                <CopyField name={key!("share-figure-link")} variant={Variant::Primary}
                    text={moment.url(&links::permanent_url())} />
                <Snippets moment={moment.clone()} {name} />
            </>
        },
        Err(reason) => html! { <p role="alert">{ t.translate(reason) }</p> },
    };
    html! {
        <>
            <p>{ t.t(key!("share-figure-text")) }</p>
            <label class="share__field">
                { t.t(key!("share-figure-title")) }
                <input ref={title} class="field" data-testid="share-figure-title"
                    value={form.title.clone()} oninput={ontitle} />
            </label>
            { for captions }
            { outputs }
        </>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct SnippetsProps {
    pub moment: SharedMoment,
    pub name: String,
}

#[component]
pub(super) fn Snippets(SnippetsProps { moment, name }: &SnippetsProps) -> Html {
    let t = use_translation();
    let page_url = links::permanent_url();
    let title = t.t(message!("share-embed-title", name = name.as_str()));
    html! {
        <>
            <p>{ t.t(key!("share-html")) }</p>
            <CopyField name={key!("share-html")} variant={Variant::Default}
                text={moment.element_html(&page_url, &title)} />
            <p>{ t.t(key!("share-iframe")) }</p>
            <CopyField name={key!("share-iframe")} variant={Variant::Default}
                text={moment.iframe_html(&page_url, &title)} />
        </>
    }
}
