//! The form that sends reads and writes.

use app_logic::{
    features::{
        challenges::ChallengeView,
        client::{self, ClientMsg, CommandKind, Field},
    },
    text::variants,
};
use i18n::{Key, key};
use ui::{self, Button, Choice, Select, Variant, browser};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

#[component]
pub(super) fn Form() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let error = use_selector(|page| page.client.error.clone());
    let has_options = *use_selector(|page| page.client.has_options());
    // Many challenges are about reaching a certain store, so that option is not hidden there.
    let is_challenge = *use_selector(|page| ChallengeView::new(page).is_some());
    let shows_more = use_state(|| has_options);
    let form = use_requested_focus();

    let onsubmit = dispatch.callback(|event: SubmitEvent| {
        event.prevent_default();
        ClientMsg::Submit(CommandKind::Put)
    });
    let toggle_more = {
        let shows_more = shows_more.clone();
        move |_| shows_more.set(!*shows_more)
    };
    html! {
        <form class="client__form" autocomplete="off" aria-label={t.t(key!("client-title"))}
            ref={form} {onsubmit}>
            <div class="client__row">
                <TextInput field={Field::Key} test_id="client-key" />
                <TextInput field={Field::Value} test_id="client-value" />
                <SendButton kind={CommandKind::Put} name={key!("client-put")}
                    variant={Variant::Primary} />
                <SendButton kind={CommandKind::Get} name={key!("client-get")} />
                <Button variant={Variant::Quiet} test_id="client-more" expanded={*shows_more}
                    onclick={toggle_more}>
                    { t.t(key!("client-more")) }
                </Button>
            </div>
            if *shows_more || is_challenge {
                <OptionSelect field={Field::Via} test_id="client-via" />
            }
            if *shows_more {
                <MoreCommands />
            } else if has_options && !is_challenge {
                <p class="muted">{ t.t(key!("client-options-active")) }</p>
            }
            if let Some(error) = &*error {
                <p class="client__error" role="alert" data-testid="client-error">
                    { t.translate(&variants::describe_action_error(error)) }
                </p>
            }
        </form>
    }
}

/// Returns a reference to the form, whose first field takes the focus when the model asks for it.
#[hook]
fn use_requested_focus() -> NodeRef {
    let dispatch = use_dispatch();
    let form = use_node_ref();
    let wants_focus = *use_selector(|page| page.client.wants_focus);
    use_effect_with((form.clone(), wants_focus), move |(form, wants_focus)| {
        if *wants_focus
            && let Some(form) = form.cast::<Element>()
            && let Ok(Some(field)) = form.query_selector("input")
        {
            field.unchecked_into::<HtmlElement>().focus().ok();
            dispatch.send(ClientMsg::Focused);
        }
    });
    form
}

#[component]
fn MoreCommands() -> Html {
    html! {
        <div class="client__more">
            <div class="client__row">
                <SendButton kind={CommandKind::Delete} name={key!("client-delete")} />
                <SendButton kind={CommandKind::Append} name={key!("client-append")} />
            </div>
            <div class="client__row">
                <TextInput field={Field::Expected} test_id="client-expected" />
                <SendButton kind={CommandKind::CompareAndSet}
                    name={key!("client-compare-and-set")} />
            </div>
            <div class="client__row">
                <TextInput field={Field::End} test_id="client-end" />
                <TextInput field={Field::Limit} test_id="client-limit" />
                <SendButton kind={CommandKind::Scan} name={key!("client-scan")} />
            </div>
            <OptionSelect field={Field::Replica} test_id="client-replica" />
            <OptionSelect field={Field::Family} test_id="client-family" />
        </div>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct FieldProps {
    field: Field,
    test_id: &'static str,
}

#[component]
fn TextInput(&FieldProps { field, test_id }: &FieldProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let value = use_selector(move |page| page.client.text(field));
    let label = t.t(field.label());
    // The model ignores some characters of the limit. Rendering again removes them from the field.
    let rerender = use_force_update();
    let oninput = dispatch.callback(move |event: InputEvent| {
        if field == Field::Limit {
            rerender.force_update();
        }
        ClientMsg::Edit(field, ui::field_value(&event))
    });
    let onkeydown = move |event: KeyboardEvent| {
        // During IME composition, Enter confirms the composed text.
        if event.key() != "Enter" || browser::is_composing(&event) {
            return;
        }
        event.prevent_default();
        if !event.repeat() {
            dispatch.send(ClientMsg::Submit(field.command_on_enter()));
        }
    };
    html! {
        <input type="text" class="field client__input" data-testid={test_id}
            value={(*value).clone()} placeholder={label.clone()} title={label.clone()}
            aria-label={label} spellcheck="false" autocapitalize="off" {oninput} {onkeydown} />
    }
}

#[component]
fn OptionSelect(&FieldProps { field, test_id }: &FieldProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let value = use_selector(move |page| page.client.text(field));
    let choices = use_selector(move |page| client::choices(field, &page.cluster().stores()));
    let options: Vec<Choice> = choices
        .iter()
        .map(|choice| Choice {
            value: choice.value.clone().into(),
            label: t.format_arg(&choice.label).into(),
        })
        .collect();
    html! {
        <label class="client__option">
            { t.t(field.label()) }
            <Select label={t.t(field.label())} {test_id} {options} value={(*value).clone()}
                onchange={dispatch.callback(move |text| ClientMsg::Edit(field, text))} />
        </label>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct SendButtonProps {
    kind: CommandKind,
    /// The test ID, which is also the key of the label.
    name: Key,
    #[prop_or(Variant::Default)]
    variant: Variant,
}

#[component]
fn SendButton(&SendButtonProps { kind, name, variant }: &SendButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let reason = *use_selector(move |page| client::disabled_reason(page, kind));
    html! {
        <Button {variant} test_id={name.as_str()} onclick={dispatch.on(ClientMsg::Submit(kind))}
            disabled_reason={reason.map(|key| AttrValue::from(t.t(key)))}>
            { t.t(name) }
        </Button>
    }
}
