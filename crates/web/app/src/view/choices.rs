//! A group of radio buttons side by side. `platform::focus` moves between them with the arrow keys.

use yew::prelude::*;

use crate::{
    update::Msg,
    view::context::{ViewContext, yes},
};

/// One of the buttons.
pub struct Choice {
    /// Its test id.
    pub id: String,
    /// Its label.
    pub words: String,
    /// Whether it is selected.
    pub holds: bool,
    /// The message that a click sends.
    pub msg: Msg,
}

/// The group. If it is `closed`, its buttons are disabled.
pub fn choices(
    cx: ViewContext<'_>,
    class: &'static str,
    label: String,
    closed: bool,
    all: Vec<Choice>,
) -> Html {
    // The Tab key reaches only the selected button, or the first one if none is selected.
    let stop = all.iter().position(|choice| choice.holds).unwrap_or(0);
    let button = |(at, choice): (usize, Choice)| {
        html! {
            <button type="button" role="radio" aria-checked={yes(choice.holds)}
                tabindex={if at == stop { "0" } else { "-1" }} data-testid={choice.id}
                disabled={closed} onclick={cx.on(choice.msg)}>{ choice.words }</button>
        }
    };
    html! {
        <div class={classes!("seg", class)} role="radiogroup" aria-label={label}>
            { for all.into_iter().enumerate().map(button) }
        </div>
    }
}
