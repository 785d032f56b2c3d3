//! A checkbox with a label.

use yew::prelude::*;

use crate::ui::is_checked;

#[derive(Properties, PartialEq)]
pub struct CheckboxProps {
    pub label: AttrValue,
    pub checked: bool,
    pub onchange: Callback<bool>,
    pub test_id: AttrValue,
}

#[function_component]
pub fn Checkbox(props: &CheckboxProps) -> Html {
    html! {
        <label class="settings__checkbox">
            <input type="checkbox" data-testid={&props.test_id} checked={props.checked}
                onchange={props.onchange.reform(|event: Event| is_checked(&event))} />
            { &props.label }
        </label>
    }
}
