//! The inspector's *Store* tab: process state, clock, disk cycles and hash.

use types::{
    frame::StoreFrame,
    view::{PeerView, StoreView},
};
use yew::prelude::*;

use crate::{
    i18n::{
        format::{format_seconds, group_digits},
        variants,
    },
    state::is_alive,
    update::RegionMsg,
    view::{
        context::{ViewContext, term_pill},
        icons::{icon, role_icon},
        injected_bugs,
        inspector::fields::{Field, render_fields, render_heading},
        ruler::format_key_range,
    },
};

/// Renders the *Store* tab.
pub fn render_store_tab(cx: ViewContext<'_>, store: &StoreFrame, view: Option<&StoreView>) -> Html {
    let life = cx.state.process_state(store.id);
    let life = life.unwrap_or_else(|| store.status.clone());
    let label = cx.t(variants::process_state_key(&life));
    let name = variants::process_state_name(&life);
    let life = Field::with_html("field-life", &name, label.into());
    let mut list = vec![life, Field::plain("field-incarnation", &store.incarnation)];
    if let Some(view) = view {
        let now = format!("{} s", format_seconds(view.now.get()));
        list.push(Field::with_html("field-now", &view.now, now.into()));
        list.push(Field::plain("field-written", &view.written));
        list.push(Field::plain("field-durable", &view.durable));
    }
    let tick = cx.state.settings().tick_ms;
    let tick_label = format!("{tick} ms");
    list.push(Field::with_html("field-tick", &tick, tick_label.into()));
    html! {
        <>
            { render_heading(cx.t("heading-store"), String::new()) }
            { render_fields(cx, false, list) }
            { render_heading(cx.t("heading-regions"), format_region_counts(cx, store)) }
            if let Some(view) = view { { render_regions(cx, store, view) } }
            { injected_bugs::render_bug_dropdown(cx, store, "inspector-rules") }
            { render_hashes(cx, store) }
        </>
    }
}

/// Formats how many regions the store hosts and leads. Returns an empty string if the store is down
/// and has reported no peers, because its disk may still hold some.
fn format_region_counts(cx: ViewContext<'_>, store: &StoreFrame) -> String {
    let regions = cx.state.regions_on(store);
    if regions.is_empty() && !is_alive(&store.status) {
        return String::new();
    }
    let leads = regions.iter().filter(|(_, leads)| *leads).count();
    cx.tr(
        "regions-led",
        [("regions", regions.len().to_string().into()), ("leads", leads.to_string().into())],
    )
}

/// Renders the list of the store's peers. Clicking a peer shows its region.
fn render_regions(cx: ViewContext<'_>, store: &StoreFrame, view: &StoreView) -> Html {
    let row = |peer: &PeerView| {
        let id = peer.region.id;
        html! {
            <tr data-testid="store-region" data-region={id.get().to_string()}>
                <td>
                    <button type="button" class={classes!("go", cx.state.region_class(id))}
                        onclick={cx.on(RegionMsg::Show(id))}>{ id.to_string() }</button>
                </td>
                <td><code>{ format_key_range(cx, &peer.region) }</code></td>
                <td>
                    <span class="st-role">
                        if is_alive(&store.status) { { role_icon(peer.role) } }
                        else { { icon("power") } }
                        { term_pill(peer.hard_state.term) }
                    </span>
                </td>
                <td class="n">{ peer.applied.get() }</td>
            </tr>
        }
    };
    html! {
        <table class="tbl">
            <thead><tr>
                <th>{ cx.t("heading-region") }</th><th>{ cx.t("field-range") }</th>
                <th>{ cx.t("column-state") }</th><th class="n">{ cx.t("field-applied") }</th>
            </tr></thead>
            <tbody>{ for view.peers.iter().map(row) }</tbody>
        </table>
    }
}

fn render_hashes(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let Some(hashes) = &cx.state.inspector.hashes else {
        return Html::default();
    };
    let own = hashes.stores.iter().find(|hash| hash.store == store.id);
    let hash = |key, hash: u64| Field::plain(key, &format!("{hash:016x}"));
    let mut list = Vec::new();
    list.extend(own.map(|own| hash("field-state-hash", own.state)));
    list.extend([
        hash("field-conductor-hash", hashes.conductor),
        hash("field-run-hash", hashes.run),
    ]);
    let seq = group_digits(hashes.event.seq);
    let event = format!("{}.{seq}", hashes.event.segment);
    list.push(Field::with_html("field-event", &hashes.event, event.into()));
    html! {
        <>
            { render_heading(
                cx.t("heading-hashes"),
                format!("{} s", format_seconds(hashes.now.get())),
            ) }
            { render_fields(cx, true, list) }
        </>
    }
}
