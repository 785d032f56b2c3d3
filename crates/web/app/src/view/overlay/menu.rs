//! The menus of stores, of the cluster and of the scheduler. Their ARIA role is `dialog`, because
//! the role `menu` does not allow select elements or collapsible groups.

use types::{frame::StoreFrame, id::StoreId, permission::Permission};
use yew::prelude::*;

use crate::{
    commands::{self, Definition, StoreCommand},
    state::{decimals::px, is_alive},
    update::Msg,
    view::{
        command_buttons,
        context::{ViewContext, bool_attr, term_pill},
        icons::icon,
        injected_bugs, open_file,
        overlay::region,
        stage::store_card::{role_label, store_icon},
        welcome,
    },
};

/// Renders a menu at page position `(x, y)`, shifted if necessary to fit the window.
pub fn render_menu_at((x, y): (f64, f64), name: String, content: Html) -> Html {
    html! {
        <div class="menu-at" style={format!("--x:{}px;--y:{}px", px(x.round()), px(y.round()))}>
            <div class="menu" role="dialog" data-testid="menu" key={name.clone()} aria-label={name}>
                { content }
            </div>
        </div>
    }
}

/// A collapsed group of rarely used entries. Only one group per menu is open at a time.
pub fn collapsible_group(icon_name: &'static str, text: String, content: Html) -> Html {
    html! {
        <details class="mn-group" name="menu-group">
            <summary class="mi">
                { icon(icon_name) }<span>{ text }</span>{ icon("chevron") }
            </summary>
            <div>{ content }</div>
        </details>
    }
}

/// Renders a store's menu at page position `(x, y)`.
pub fn render_store_menu(cx: ViewContext<'_>, id: StoreId, x: f64, y: f64) -> Html {
    let Some(store) = cx.state.store(id) else {
        return Html::default();
    };

    let entries = |commands: &[&'static StoreCommand]| -> Html {
        let entry =
            |one: &&'static StoreCommand| command_buttons::applicable_menu_entry(cx, one.on(id));
        commands.iter().map(entry).collect()
    };
    let content = html! {
        <>
            <div class="mn-head">
                <b>{ id.to_string() }</b>
                { render_store_status(cx, store) }
                <span class="spacer"></span>
                if let Some(peer) = store.peer {
                    <span class="mut">
                        { cx.tr("inspector-peer", [("peer", peer.get().to_string().into())]) }
                    </span>
                }
            </div>
            <div class="mn-quick">
                { entries(commands::COMMON_COMMANDS) }
            </div>
            <hr />
            { region::store_menu_entries(cx, store) }
            <div class="mn-quick">
                { for commands::GLOBAL_OPERATIONS.iter()
                    .map(|one| command_buttons::applicable_menu_entry(cx, one.command())) }
            </div>
            <hr />
            { for commands::STORE_GROUPS.iter().map(|one| {
                collapsible_group(one.icon, cx.t(one.label), entries(one.commands))
            }) }
            if cx.state.setup.options.allows(Permission::Bugs) {
                { collapsible_group("shield", cx.t("bugs-label"),
                    injected_bugs::render_bug_dropdown(cx, store, "menu-rules")) }
            }
        </>
    };
    render_menu_at((x, y), id.to_string(), content)
}

fn render_store_status(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let label = role_label(cx, Some(store));
    match store.peer {
        _ if !is_alive(&store.status) => html! { <span class="bad-t">{ label }</span> },
        None => html! { <span class="mut">{ label }</span> },
        Some(_) => html! { <span>{ store_icon(store) }{ label }{ term_pill(store.term) }</span> },
    }
}

/// Renders a menu entry that dispatches `action`. If `action` is `None`, the entry is disabled and
/// shows `why` as the reason.
pub fn menu_item(
    cx: ViewContext<'_>,
    id: impl Into<AttrValue>,
    icon_name: &'static str,
    text: String,
    key: &'static str,
    action: Option<Msg>,
    why: &str,
) -> Html {
    let disabled = action.is_none();
    let send = cx.send.clone();
    let click = Callback::from(move |_: MouseEvent| {
        if let Some(action) = &action {
            send.emit(action.clone());
        }
    });
    html! {
        <button type="button" class="mi" data-testid={id.into()}
            data-first={(!disabled).then_some("")} aria-disabled={bool_attr(disabled)}
            onclick={click}>
            { icon(icon_name) }
            <span>{ text }if disabled { <small>{ why.to_owned() }</small> }</span>
            if !key.is_empty() { <kbd>{ key }</kbd> }
        </button>
    }
}

/// Renders a menu entry with a control, such as a dropdown, beside its label.
pub fn menu_item_with_control(icon_name: &'static str, text: String, choice: Html) -> Html {
    html! { <div class="mi is-wide">{ icon(icon_name) }<span>{ text }</span>{ choice }</div> }
}

/// Renders the cluster menu.
pub fn render_cluster_menu(cx: ViewContext<'_>) -> Html {
    let group = |commands: &&[&'static Definition]| {
        html! { <>{ command_buttons::global_menu_entries(cx, commands) }<hr /></> }
    };
    html! {
        <div class="menu hang" role="dialog" data-testid="menu" aria-label={cx.t("brand-name")}>
            { for commands::CLUSTER_MENU.iter().map(group) }
            { open_file::render_row(cx) }
            { welcome::render_scenario_list(cx) }
        </div>
    }
}

/// Renders the scheduler menu.
pub fn render_scheduler_menu(cx: ViewContext<'_>) -> Html {
    html! {
        <div class="menu hang is-right" role="dialog" data-testid="menu"
            aria-label={cx.t("scheduler-title")}>
            { command_buttons::global_menu_entries(cx, commands::SCHEDULER_COMMANDS) }
        </div>
    }
}
