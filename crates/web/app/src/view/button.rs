//! Button helpers. Each button dispatches a fixed message when it is clicked.

use yew::prelude::*;

use crate::{
    update::Msg,
    view::{
        context::{Ui, ViewContext},
        icons::icon,
    },
};

/// A button labeled with the text for `key`. The icon name may be empty.
pub fn button<'a>(
    cx: impl Into<Ui<'a>>,
    class: &'static str,
    id: &'static str,
    icon_name: &'static str,
    key: &str,
    msg: impl Into<Msg>,
) -> Html {
    button_with_disabled(cx.into(), false, class, id, icon_name, key, msg)
}

/// Like `button`, but the button is disabled if `disabled` is true.
pub fn button_with_disabled<'a>(
    cx: impl Into<Ui<'a>>,
    disabled: bool,
    class: &'static str,
    id: &'static str,
    icon_name: &'static str,
    key: &str,
    msg: impl Into<Msg>,
) -> Html {
    let cx = cx.into();
    render_button(cx, disabled, (class, id.into(), icon_name), (cx.t(key), None), msg.into())
}

/// An icon-only button. `text` is its tooltip and accessible name.
pub fn icon_button<'a>(
    cx: impl Into<Ui<'a>>,
    class: &'static str,
    id: &'static str,
    icon_name: &'static str,
    text: String,
    msg: impl Into<Msg>,
) -> Html {
    let cx = cx.into();
    let label = (String::new(), Some(text));
    render_button(cx, false, (class, id.into(), icon_name), label, msg.into())
}

/// A button with an already translated `label`. `names` holds its CSS class, test id and icon name.
pub fn labeled_button(
    cx: ViewContext<'_>,
    names: (&'static str, AttrValue, &str),
    label: String,
    msg: Msg,
) -> Html {
    render_button(cx.ui, false, names, (label, None), msg)
}

/// A full-width button with a title and a description. `keys` holds their locale keys.
pub fn row_button<'a>(
    cx: impl Into<Ui<'a>>,
    id: &'static str,
    icon_name: &'static str,
    keys: (&str, &str),
    msg: Msg,
) -> Html {
    let cx = cx.into();
    html! {
        <button type="button" class="wl-row" data-testid={id} onclick={cx.on(msg)}>
            { icon(icon_name) }
            <span><b>{ cx.t(keys.0) }</b>{ cx.t(keys.1) }</span>
            { icon("chevron") }
        </button>
    }
}

fn render_button(
    cx: Ui<'_>,
    disabled: bool,
    (class, id, icon_name): (&'static str, AttrValue, &str),
    (label, title): (String, Option<String>),
    msg: Msg,
) -> Html {
    html! {
        <button type="button" {class} data-testid={id} {disabled} aria-label={title.clone()} {title}
            onclick={cx.on(msg)}>
            if !icon_name.is_empty() { { icon(icon_name) } }
            { label }
        </button>
    }
}
