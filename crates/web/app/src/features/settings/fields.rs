//! The fields of the settings forms, in collapsed groups.

use app_logic::{
    features::settings::{FieldView, GroupView, SettingsMsg},
    text::variants,
};
use i18n::message;
use ui::{Choice, Icon, Select, field_value};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

/// The settings of the open form.
#[component]
pub(super) fn SettingGroups() -> Html {
    let t = use_translation();
    let groups = use_selector(GroupView::all);
    html! {
        <div>
            { for groups.iter().map(|group| html! {
                <details class="setting-group" data-testid="group" data-group={group.name}
                    open={group.fields.iter().any(|field| field.is_revealed)}>
                    <summary class="setting-group__summary">
                        <Icon class="setting-group__chevron" name="chevron" />
                        <b>{ t.t(group.title) }</b>
                        <span class="setting-group__values">{ t.translate(&group.summary) }</span>
                    </summary>
                    { for group.fields.iter().map(|field|
                        html! { <Field field={field.clone()} /> }) }
                </details>
            }) }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct FieldProps {
    field: FieldView,
}

#[component]
fn Field(FieldProps { field }: &FieldProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let name = field.name;
    let id = format!("field-{name}");
    let key = field.label_key();
    let apply = dispatch.callback(move |text| SettingsMsg::ApplySetting(name.to_owned(), text));
    let edit = dispatch.callback(move |event: InputEvent| {
        SettingsMsg::EditSetting(name.to_owned(), field_value(&event))
    });
    let options: Vec<_> = field
        .options
        .iter()
        .map(|option| Choice {
            value: (*option).into(),
            label: field.option_label(&t, option).into(),
        })
        .collect();
    html! {
        <div class={classes!("setting", field.is_revealed.then_some("setting--revealed"))}
            autofocus={field.is_revealed} tabindex={field.is_revealed.then_some("-1")}>
            <div>
                <label for={id.clone()}>
                    <span class="glossary-term" data-about={key.clone()}>{ t.lookup(&key) }</span>
                </label>
                if let Some(value) = &field.in_force {
                    <p class="setting__in-force" data-testid="in-force" data-setting={name}>
                        { t.t(message!("settings-in-force", value = field.option_label(&t,
                            value))) }
                    </p>
                }
                <p class="setting__help">{ t.attribute(&key, "help") }</p>
            </div>
            if options.is_empty() {
                <input type="text" inputmode="numeric" class="field setting__number" id={id.clone()}
                    data-testid={id} value={field.text.clone()} oninput={edit}
                    onchange={apply.reform(|event: Event| field_value(&event))} />
                <span class="setting__help">{ field.unit_label(&t) }</span>
            } else {
                <Select class="setting__choice" id={id.clone()} test_id={id} label={t.lookup(&key)}
                    {options} value={field.text.clone()} onchange={apply} />
            }
        </div>
    }
}

/// The form's error, or a warning that the settings prevent elections.
#[component]
pub(super) fn Validation() -> Html {
    let t = use_translation();
    match &*use_selector(|page| {
        page.settings.form_settings(&page.context()).map(|settings| settings.election_warning())
    }) {
        Ok(None) => Html::default(),
        Ok(Some(warning)) => html! {
            <p class="settings__warning" role="status" data-testid="dialog-warning">
                { t.translate(&variants::describe_election_warning(*warning)) }
            </p>
        },
        Err(error) => html! {
            <p class="settings__error" role="alert" data-testid="dialog-error">
                { t.translate(&variants::describe_setting_error(error)) }
            </p>
        },
    }
}
