//! Checkboxes, and groups of radio buttons side by side. `platform::focus` moves between radio
//! buttons with the arrow keys.

use yew::prelude::*;

use crate::{
    update::Msg,
    view::context::{Ui, ViewContext, bool_attr},
};

/// One radio button in a group.
pub struct Choice {
    /// The button's `data-testid`.
    pub id: String,
    /// The button's label.
    pub text: String,
    /// Whether the button is selected.
    pub is_selected: bool,
    /// The message that a click sends.
    pub msg: Msg,
}

/// Renders a group of radio buttons. `disabled` disables all of them.
pub fn render_radio_group<'a>(
    cx: impl Into<Ui<'a>>,
    class: &'static str,
    label: String,
    disabled: bool,
    all: Vec<Choice>,
) -> Html {
    let cx = cx.into();
    // The Tab key reaches only the selected button, or the first one if none is selected.
    let stop = all.iter().position(|choice| choice.is_selected).unwrap_or(0);
    let button = |(at, choice): (usize, Choice)| {
        html! {
            <button type="button" role="radio" aria-checked={bool_attr(choice.is_selected)}
                tabindex={if at == stop { "0" } else { "-1" }} data-testid={choice.id}
                disabled={disabled} onclick={cx.on(choice.msg)}>{ choice.text }</button>
        }
    };
    html! {
        <div class={classes!("seg", class)} role="radiogroup" aria-label={label}>
            { for all.into_iter().enumerate().map(button) }
        </div>
    }
}

/// Renders a checkbox labeled with the text for `key`.
pub fn render_checkbox<M: Into<Msg> + 'static>(
    cx: ViewContext<'_>,
    id: &'static str,
    key: &str,
    checked: bool,
    msg: fn(bool) -> M,
) -> Html {
    html! {
        <label class="tick">
            <input type="checkbox" data-testid={id} {checked} onchange={cx.on_toggle(msg)} />
            { cx.t(key) }
        </label>
    }
}
