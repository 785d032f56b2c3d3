//! Lists of names and values.

use app_logic::features::inspector::Field;
use yew::prelude::*;

use crate::{features::glossary::Term, hooks::use_translation};

#[derive(Debug, Properties, PartialEq)]
pub(super) struct FieldsProps {
    pub fields: Vec<Field>,
}

#[component]
pub(super) fn Fields(FieldsProps { fields }: &FieldsProps) -> Html {
    html! {
        <dl class="fields">
            for field in fields {
                <FieldItem key={field.id} field={field.clone()} />
            }
        </dl>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct FieldItemProps {
    field: Field,
}

#[component]
fn FieldItem(FieldItemProps { field }: &FieldItemProps) -> Html {
    let t = use_translation();
    let text = t.format_arg(&field.text);
    let class = classes!(
        "fields__item",
        field.is_wide.then_some("fields__item--wide"),
        field.previous.is_some().then_some("fields__item--changed"),
    );
    html! {
        <div {class} data-testid="field" data-field={field.id} data-value={field.value.clone()}>
            <dt><Term name={field.label} /></dt>
            <dd class="mono">
                if let Some(previous) = &field.previous {
                    <del>{ t.format_arg(previous) }</del>{ " → " }
                }
                { text }
            </dd>
        </div>
    }
}
