//! A checkbox with a label.

use ui::is_checked;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct CheckboxProps {
    pub(super) label: AttrValue,
    pub(super) checked: bool,
    pub(super) onchange: Callback<bool>,
    pub(super) test_id: AttrValue,
}

#[component]
pub(super) fn Checkbox(props: &CheckboxProps) -> Html {
    html! {
        <label class="settings__checkbox">
            <input type="checkbox" data-testid={&props.test_id} checked={props.checked}
                onchange={props.onchange.reform(|event: Event| is_checked(&event))} />
            { &props.label }
        </label>
    }
}
