//! The frame of every dialog.

use yew::prelude::*;

use crate::{
    update::Msg,
    view::{button::icon_button, context::ViewContext},
};

/// A dialog with its title and a button that closes it.
pub fn render_frame(cx: ViewContext<'_>, name: &'static str, title: String, content: Html) -> Html {
    html! {
        <section class="dialog" role="dialog" aria-modal="true" aria-label={title.clone()}
            data-testid="dialog" data-dialog={name}>
            <div class="dg-head">
                <h1>{ title }</h1>
                { icon_button(cx, "ib", "dialog-close", "x", cx.t("close"), Msg::Close) }
            </div>
            { content }
        </section>
    }
}
