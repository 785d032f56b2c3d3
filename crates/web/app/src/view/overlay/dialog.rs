//! The layout shared by modal dialogs.

use yew::prelude::*;

use crate::{
    update::Msg,
    view::{button::icon_button, context::ViewContext},
};

/// Renders a modal dialog with a title, a close button and `content`.
pub fn render_modal(cx: ViewContext<'_>, name: &'static str, title: String, content: Html) -> Html {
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
