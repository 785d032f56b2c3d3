//! The inspector: the internal state of one store.

pub mod data;
pub mod fields;
pub mod list;
pub mod log;
pub mod raft;
pub mod storage;
pub mod store;

use types::{
    frame::{ProcessStatus, StoreFrame},
    view::{PeerView, StoreView},
};
use yew::prelude::*;

use crate::{
    commands,
    i18n::variants,
    state::{inspector::Tab, is_alive},
    update::{Msg, PastMsg, StoreMsg},
    view::{
        button::button,
        command_buttons,
        context::{Ui, ViewContext, bool_attr},
        icons::icon,
        memo::PureComponent,
        stage::store_card::{role_label, store_icon},
    },
};

/// Renders the inspector.
pub fn render_inspector(cx: ViewContext<'_>) -> Html {
    let Some(id) = cx.state.stage.selected else {
        return html! {
            <aside class="insp" aria-label={cx.t("inspector-label")}>
                <p class="empty">{ cx.t("inspector-empty") }</p>
            </aside>
        };
    };
    let store = cx.state.store(id);
    html! {
        <aside class="insp" data-testid="inspector" data-store={id.get().to_string()}
            aria-label={cx.t("inspector-label")}>
            <div class="in-head">
                <h2 class="in-who">{ id.to_string() }</h2>
                if let Some(peer) = store.and_then(|store| store.peer) {
                    <span class="in-peer">
                        { cx.tr("inspector-peer", [("peer", peer.get().to_string().into())]) }
                    </span>
                }
                <span class="spacer"></span>
                if let Some(store) = store {
                    { render_role(cx, store) }{ render_crash_or_start_button(cx, store) }
                }
            </div>
            { cx.memo(Tabs(cx.state.inspector.tab)) }
            if let Some(store) = store {
                { render_selected_tab(cx, store) }{ render_footer(cx, store) }
            }
        </aside>
    }
}

fn render_role(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    html! {
        <span class="in-role">
            <button type="button" class="why-ask" data-testid="why-ask"
                title={cx.t("why-label")} onclick={cx.on(PastMsg::Why)}>{ cx.t("why-ask") }</button>
            if is_alive(&store.status) {
                if store.peer.is_some() { { store_icon(store) } }
                { role_label(cx, Some(store)) }
            } else {
                <span class="bad-t">{ role_label(cx, Some(store)) }</span>
            }
        </span>
    }
}

fn render_crash_or_start_button(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let (command, class) = match store.status {
        ProcessStatus::Crashed | ProcessStatus::Stopped(_) => (&commands::START, "btn sm"),
        _ => (&commands::CRASH, "btn sm danger"),
    };
    let allows = |permission| cx.state.setup.options.allows(permission);
    let label = cx.t(command.label);
    html! {
        if command.allowed_by.is_none_or(allows) {
            <button type="button" {class} data-testid={format!("inspector-{}", command.id)}
                title={format!("{label} ({})", command.shortcut)} disabled={cx.state.is_read_only()}
                onclick={cx.on(Msg::RunOnSelected(command.on(store.id)))}>
                { icon(command.icon) }{ label }
            </button>
        }
    }
}

/// The tab list, with the selected tab.
#[derive(PartialEq)]
struct Tabs(Tab);

impl PureComponent for Tabs {
    fn render(&self, cx: Ui<'_>) -> Html {
        let open = self.0;
        let tab = |tab: Tab| {
            let id = match tab {
                Tab::Store => "tab-store",
                Tab::Raft => "tab-raft",
                Tab::Log => "tab-log",
                Tab::Storage => "tab-storage",
                Tab::Data => "tab-data",
            };
            html! {
                <button type="button" role="tab" data-testid={id}
                    aria-selected={bool_attr(tab == open)}
                    tabindex={if tab == open { "0" } else { "-1" }}
                    onclick={cx.on(StoreMsg::Tab(tab))}>{ cx.t(id) }</button>
            }
        };
        html! {
            <div class="tabs" role="tablist" aria-label={cx.t("inspector-label")}>
                { for Tab::ALL.into_iter().map(tab) }
            </div>
        }
    }
}

fn render_selected_tab(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let inspector = &cx.state.inspector;
    let view = inspector.view.as_deref().filter(|view| view.store == store.id);
    let content = match (inspector.tab, view) {
        (Tab::Store, view) => store::render_store_tab(cx, store, view),
        (Tab::Storage, view) => storage::render_storage_tab(cx, store, view),
        // These tabs need a response from the store, which is unavailable while the store is down.
        (Tab::Raft | Tab::Log | Tab::Data, None) if inspector.error.is_some() => Html::default(),
        (Tab::Raft, view) => raft::render_raft_tab(cx, store, view),
        (Tab::Log, Some(view)) => log::render_log_tab(cx, store, view),
        (Tab::Data, Some(view)) => data::render_data_tab(cx, view),
        (Tab::Log | Tab::Data, None) => render_loading_skeleton(),
    };
    html! {
        <div class="in-body" role="tabpanel" tabindex="0" aria-label={cx.t("inspector-label")}>
            { render_error_note(cx, store) }
            { render_stale_note(cx, view.is_some()) }
            { content }
        </div>
    }
}

/// Renders the command buttons at the bottom of the *Store* and *Raft* tabs.
fn render_footer(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    match cx.state.inspector.tab {
        Tab::Store => command_buttons::render_store_commands(cx, store),
        Tab::Raft => command_buttons::render_region_commands(cx, store),
        Tab::Log | Tab::Storage | Tab::Data => Html::default(),
    }
}

fn render_error_note(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    if let ProcessStatus::Stopped(stop) = &store.status {
        return html! {
            <p class="in-note bad" data-testid="inspector-stop">
                { icon("warn") }<span>{ cx.format(&variants::describe_stop_reason(stop)) }</span>
            </p>
        };
    }
    let Some(error) = &cx.state.inspector.error else {
        return Html::default();
    };
    html! {
        <p class="in-note" data-testid="inspector-silent">
            { icon("info") }<span>{ cx.format(&variants::describe_query_error(error)) }</span>
        </p>
    }
}

/// Renders a note that the store is unresponsive. The note explains that the inspector shows the
/// store's last response or, if there is none, that only its disk can be inspected.
fn render_stale_note(cx: ViewContext<'_>, has_response: bool) -> Html {
    let inspector = &cx.state.inspector;
    if inspector.error.is_none() || inspector.tab == Tab::Storage {
        return Html::default();
    }
    let text = match has_response {
        true => cx.t("inspector-last-said"),
        false => cx.t("inspector-disk-left"),
    };
    html! {
        <p class="in-left" data-testid="inspector-left">
            { text }
            { button(cx, "btn sm", "inspector-rows", "", "action-rows",
                StoreMsg::Tab(Tab::Storage)) }
        </p>
    }
}

/// The store's peer of the shown region, if any.
fn shown_peer<'a>(cx: ViewContext<'_>, view: &'a StoreView) -> Option<&'a PeerView> {
    let shown = cx.state.region()?.id;
    view.peers.iter().find(|peer| peer.region.id == shown)
}

/// A note that the store has no peer of the region.
fn render_no_peer_note(cx: ViewContext<'_>) -> Html {
    let Some(region) = cx.state.region() else {
        return render_loading_skeleton();
    };
    let region = region.id.to_string();
    html! {
        <p class="empty" data-testid="no-peer">
            { cx.tr("inspector-no-peer", [("region", region.into())]) }
        </p>
    }
}

fn render_loading_skeleton() -> Html {
    let line = |width: u32| {
        html! {
            <div class="sk-row">
                <span class="sk" style={format!("width:{width}px")}></span>
                <span class="sk" style="width:44px"></span>
            </div>
        }
    };
    html! { <div class="in-wait">{ for [96, 120, 88, 110, 100].into_iter().map(line) }</div> }
}
