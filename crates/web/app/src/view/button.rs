//! Buttons that send one message.

use yew::prelude::*;

use crate::{
    update::Msg,
    view::{context::ViewContext, icons::icon},
};

/// A button labeled with the text for `key`. The icon name may be empty.
pub fn button(
    cx: ViewContext<'_>,
    class: &'static str,
    id: &'static str,
    sign: &'static str,
    key: &str,
    msg: impl Into<Msg>,
) -> Html {
    button_unless(cx, false, class, id, sign, key, msg)
}

/// Like `button`, but can be disabled.
pub fn button_unless(
    cx: ViewContext<'_>,
    disabled: bool,
    class: &'static str,
    id: &'static str,
    sign: &'static str,
    key: &str,
    msg: impl Into<Msg>,
) -> Html {
    any(
        cx,
        disabled,
        (class, id.into(), sign),
        (cx.t(key), None),
        msg.into(),
    )
}

/// An icon-only button. `words` is its tooltip and accessible name.
pub fn icon_button(
    cx: ViewContext<'_>,
    class: &'static str,
    id: &'static str,
    sign: &'static str,
    words: String,
    msg: impl Into<Msg>,
) -> Html {
    let label = (String::new(), Some(words));
    any(cx, false, (class, id.into(), sign), label, msg.into())
}

/// A button with a class, a test id and an icon, and a label that is already translated.
pub fn labeled_button(
    cx: ViewContext<'_>,
    names: (&'static str, AttrValue, &str),
    label: String,
    msg: Msg,
) -> Html {
    any(cx, false, names, (label, None), msg)
}

fn any(
    cx: ViewContext<'_>,
    disabled: bool,
    (class, id, sign): (&'static str, AttrValue, &str),
    (label, title): (String, Option<String>),
    msg: Msg,
) -> Html {
    html! {
        <button type="button" {class} data-testid={id} {disabled} aria-label={title.clone()} {title}
            onclick={cx.on(msg)}>
            if !sign.is_empty() { { icon(sign) } }
            { label }
        </button>
    }
}
