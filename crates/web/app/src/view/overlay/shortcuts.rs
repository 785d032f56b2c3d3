//! The list of shortcuts.

use yew::prelude::*;

use crate::{
    update::PageMsg,
    view::{choices::render_checkbox, context::ViewContext, overlay::dialog, stage},
};

/// The keys listed in the dialog in addition to the command shortcuts.
const NON_COMMAND_KEYS: [(&str, &str); 10] = [
    ("← →", "key-present-steps"),
    ("1 … 9", "key-pick"),
    ("Alt ← →", "key-region"),
    ("Enter", "key-partition"),
    ("N", "key-message"),
    ("Enter", "key-message-deliver"),
    ("D", "key-message-double"),
    ("Del", "key-message-drop"),
    ("End", "key-live"),
    ("Esc", "key-close"),
];

/// Renders the list of shortcuts and a text description of the stage.
pub fn render_dialog(cx: ViewContext<'_>) -> Html {
    let line = |(key, text): (&'static str, String)| {
        html! { <div><dt><kbd>{ key }</kbd></dt><dd>{ text }</dd></div> }
    };
    let commands = cx.state.commands(cx.state.stage.selected.as_slice());
    let offers = commands.iter().map(|command| cx.state.command(*command));
    let commands = offers
        .filter(|offer| !offer.shortcut.is_empty())
        .map(|offer| line((offer.shortcut, cx.t(offer.label))));
    let others = NON_COMMAND_KEYS.into_iter().map(|(key, text)| line((key, cx.t(text))));
    let letters = cx.state.appearance.letters;
    let content = html! {
        <div class="dg-body">
            { render_checkbox(cx, "letters", "key-letters", letters, PageMsg::Letters) }
            <dl class="keys">{ for commands.chain(others) }</dl>
            <p class="mut">{ cx.t("key-mouse") }</p>
            <a class="docs-link" href="docs/" target="_blank">{ cx.t("docs-link") }</a>
            <h2>{ cx.t("describe-title") }</h2>
            <p data-testid="describe">{ stage::describe_stage(cx) }</p>
        </div>
    };
    dialog::render_modal(cx, "shortcuts", cx.t("shortcuts-title"), content)
}
