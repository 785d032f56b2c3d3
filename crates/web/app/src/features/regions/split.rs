//! The form that asks for the key at which to split the shown region.

use app_logic::{
    Msg,
    features::{
        operations::commands::region::split_action,
        regions::{RegionMsg, SplitPreview, describe_range},
    },
};
use i18n::{key, message};
use types::store::Region;
use ui::{self, Button, Dialog, Variant};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

/// Suggests a key, so that Enter alone splits the region.
#[component]
pub fn SplitDialog() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let region = use_selector(|page| page.cluster().region().cloned());
    let typed = use_selector(|page| page.regions.split_key.clone());
    let key = use_selector(|page| page.regions.split_form_key(page.cluster()));
    let error = use_selector(|page| {
        split_action(page.cluster(), &page.regions.split_form_key(page.cluster())).err()
    });
    let preview = use_selector(|page| {
        SplitPreview::new(page.cluster().frame?, &page.regions.split_form_key(page.cluster()))
    });
    let can_halve = use_selector(|page| split_action(page.cluster(), "").is_ok());
    let Some(region) = &*region else {
        return Html::default();
    };

    let onsubmit = dispatch.callback(|event: SubmitEvent| {
        event.prevent_default();
        RegionMsg::Split
    });
    let oninput =
        dispatch.callback(|event: InputEvent| RegionMsg::TypeKey(ui::field_value(&event)));
    let left = Region { end: key.to_string().into(), ..region.clone() };
    let right = Region { start: key.to_string().into(), ..region.clone() };

    html! {
        <Dialog
            title={t.t(message!("split-title", region = region.id.to_string()))}
            test_id="split"
            onclose={dispatch.on(Msg::Close)}
        >
            <form class="split-form" autocomplete="off" {onsubmit}>
                <p>{ t.t(key!("split-intro")) }</p>
                <label class="split-form__key">
                    { t.t(key!("split-key-label")) }
                    <input
                        class="field"
                        type="text"
                        autofocus=true
                        spellcheck="false"
                        autocapitalize="off"
                        placeholder={key.to_string()}
                        value={typed.to_string()}
                        data-testid="split-key"
                        {oninput}
                    />
                </label>
                if let Some(reason) = *error {
                    <p class="split-form__error" role="alert" data-testid="split-error">
                        { t.t(reason.key()) }
                    </p>
                } else {
                    <div class="split-form__preview">
                        <p class="split-form__part region-color-0">
                            <b>{ region.id.to_string() }</b>
                            { " " }{ t.translate(&describe_range(&left)) }
                            if let Some(preview) = &*preview {
                                <span class="split-form__keys" data-testid="split-left">
                                    { t.translate(&preview.left) }
                                </span>
                            }
                        </p>
                        <p class="split-form__part region-color-1">
                            <b>{ t.t(key!("split-new-region")) }</b>
                            { " " }{ t.translate(&describe_range(&right)) }
                            if let Some(preview) = &*preview {
                                <span class="split-form__keys" data-testid="split-right">
                                    { t.translate(&preview.right) }
                                </span>
                            }
                        </p>
                    </div>
                }
                <div class="split-form__actions">
                    if *can_halve {
                        <Button
                            test_id="split-half"
                            onclick={dispatch.on(RegionMsg::SplitInHalf)}
                        >
                            { t.t(key!("split-half")) }
                        </Button>
                    }
                    <Button
                        submit=true
                        variant={Variant::Primary}
                        disabled={error.is_some()}
                        test_id="split-apply"
                    >
                        { t.t(key!("split-apply")) }
                    </Button>
                </div>
            </form>
        </Dialog>
    }
}
