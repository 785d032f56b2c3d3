//! The inspector's *Data* tab: the key-value pairs in the store's in-memory state machine.

use types::view::StoreView;
use yew::prelude::*;

use crate::{
    i18n::format::{display_bytes, display_key, truncate},
    view::{
        context::ViewContext,
        inspector::{
            fields::render_heading,
            list::{column_header, render_virtual_list},
            render_no_peer_note, shown_peer,
        },
    },
};

/// Renders the *Data* tab.
pub fn render_data_tab(cx: ViewContext<'_>, view: &StoreView) -> Html {
    let Some(peer) = shown_peer(cx, view) else {
        return render_no_peer_note(cx);
    };
    let head = html! {
        <div class="vl-head kv-row" role="row">
            { column_header(cx, "column-key", "") }{ column_header(cx, "column-value", "") }
        </div>
    };
    let note = cx.tr("data-note", [("index", peer.applied.to_string().into())]);
    if peer.data.is_empty() {
        return html! {
            <>
                { render_heading(cx.t("heading-data"), note) }
                <p class="empty">{ cx.t("data-empty") }</p>
            </>
        };
    }
    let pair = |at: usize| {
        let (cf, key, value) = &peer.data[at];
        let name = display_key(*cf, key);
        html! {
            <div class="vl-row kv-row" role="row" data-testid="pair">
                <code role="cell" title={name.clone()}>{ truncate(&name, 32) }</code>
                <code role="cell" title={truncate(&display_bytes(value), 400)}>
                    { truncate(&display_bytes(value), 40) }
                </code>
            </div>
        }
    };
    html! {
        <>
            { render_heading(cx.t("heading-data"), note) }
            { render_virtual_list(cx, "pair-list", peer.data.len(), head, pair) }
            if peer.data_len > peer.data.len() as u64 {
                <p class="vl-foot">
                    { cx.tr("data-more", [
                        ("shown", peer.data.len().to_string().into()),
                        ("all", peer.data_len.to_string().into()),
                    ]) }
                </p>
            }
        </>
    }
}
