//! The menu for configuring faults on a network link, with presets and individual properties.

use types::link::LinkPlan;
use yew::prelude::*;

use crate::{
    commands,
    state::{
        decimals::decimals,
        links::{LinkChange, Links},
        page::Overlay,
    },
    update::{Msg, NetworkMsg},
    view::{
        command_buttons,
        context::{ViewContext, bool_attr},
        explanation,
        overlay::menu,
    },
};

/// The rows of link properties: each row's locale key, icon and selectable values.
const PROPERTY_ROWS: [(&str, &str, [LinkChange; 3]); 4] = [
    (
        "link-latency",
        "hourglass",
        [LinkChange::Latency(50), LinkChange::Latency(200), LinkChange::Latency(1_000)],
    ),
    ("link-loss", "x", [LinkChange::Loss(100), LinkChange::Loss(300), LinkChange::Loss(600)]),
    (
        "link-reorder",
        "balance",
        [LinkChange::Reorder(100), LinkChange::Reorder(300), LinkChange::Reorder(600)],
    ),
    (
        "link-bandwidth",
        "full",
        [LinkChange::Bandwidth(100), LinkChange::Bandwidth(10), LinkChange::Bandwidth(1)],
    ),
];

/// Renders the link menu at page position `at`.
pub fn render_menu(cx: ViewContext<'_>, links: Links, at: (f64, f64)) -> Html {
    let choice = |other: Links| {
        html! {
            <button type="button" data-testid="links-choice"
                aria-pressed={bool_attr(other == links)}
                onclick={cx.on(Msg::Open(Overlay::LinkMenu(other, at.0, at.1)))}>
                { link_scope_label(cx, other) }
            </button>
        }
    };
    let entry =
        |one: &&'static commands::LinkCommand| command_buttons::menu_entry(cx, one.on(links));
    let content = html! {
        <>
            <div class="mn-head">
                <b>{ explanation::glossary_term(cx, "links-title") }</b>
                <span>{ link_scope_label(cx, links) }</span>
            </div>
            <div class="seg mn-links">
                { for related_link_scopes(cx, links).into_iter().map(choice) }
            </div>
            { for commands::LINK_COMMANDS.iter().map(entry) }
            <hr />
            { for PROPERTY_ROWS.iter().map(|row| render_value_buttons(cx, links, row)) }
        </>
    };
    menu::render_menu_at(at, cx.t("links-title"), content)
}

/// The scopes that the user can switch to from `links`: one direction, both directions, or all
/// links of a store.
fn related_link_scopes(cx: ViewContext<'_>, links: Links) -> Vec<Links> {
    match links {
        Links::One(a, b) | Links::Both(a, b) => {
            let (a, b) = (a.min(b), a.max(b));
            let single = [Links::Both(a, b), Links::One(a, b), Links::One(b, a)];
            single.into_iter().chain([Links::Of(a), Links::Of(b)]).collect()
        }
        Links::Of(store) => {
            let others = cx.state.stores().into_iter().filter(|other| *other != store);
            let single = others.map(|other| Links::Both(store, other));
            std::iter::once(links).chain(single).collect()
        }
    }
}

fn link_scope_label(cx: ViewContext<'_>, links: Links) -> String {
    match links {
        Links::One(from, to) => format!("{from} → {to}"),
        Links::Both(one, other) => format!("{one} ⇄ {other}"),
        Links::Of(store) => cx.tr("links-of", [("store", store.to_string().into())]),
    }
}

/// A row of toggle buttons for one property's values.
fn render_value_buttons(
    cx: ViewContext<'_>,
    links: Links,
    (key, icon_name, changes): &(&'static str, &'static str, [LinkChange; 3]),
) -> Html {
    let value = |change: &LinkChange| {
        let change = *change;
        html! {
            <button type="button" data-testid="link-value"
                aria-pressed={bool_attr(cx.state.is_link_change_applied(links, change))}
                onclick={cx.on(NetworkMsg::ChangeLinks(links, Some(change)))}>
                { format_link_change(change).trim_end_matches(" KB/s") }
            </button>
        }
    };
    let seg = html! { <span class="seg">{ for changes.iter().map(value) }</span> };
    menu::menu_item_with_control(icon_name, cx.t(key), seg)
}

fn format_percent(permille: u64) -> String {
    format!("{} %", decimals(permille as f64 / 10.0, 1))
}

fn format_link_change(change: LinkChange) -> String {
    match change {
        LinkChange::Latency(ms @ 1_000..) => format!("{} s", decimals(ms as f64 / 1e3, 1)),
        LinkChange::Latency(ms) => format!("{ms} ms"),
        LinkChange::Loss(share) | LinkChange::Reorder(share) => format_percent(share),
        // One byte per millisecond is one kilobyte per second.
        LinkChange::Bandwidth(bytes) => format!("{bytes} KB/s"),
    }
}

/// Describes how `plan` differs from the cluster settings.
pub fn describe_overrides(cx: ViewContext<'_>, plan: LinkPlan) -> Vec<String> {
    let default = LinkPlan::from_settings(&cx.state.settings());
    let latency = |plan: &LinkPlan| (plan.latency_ms_min, plan.latency_ms_max);
    let mut text = Vec::new();
    if plan.clogged {
        text.push(cx.t("link-clogged"));
    }
    if latency(&plan) != latency(&default) {
        text.push(match latency(&plan) {
            (min, max) if min == max => format_link_change(LinkChange::Latency(min)),
            (min, max) => format!("{min}–{max} ms"),
        });
    }
    for (key, own, default) in [
        ("link-lost", plan.loss_permille, default.loss_permille),
        ("link-disordered", plan.reorder_permille, default.reorder_permille),
    ] {
        if own != default {
            text.push(cx.tr(key, [("share", format_percent(own).into())]));
        }
    }
    if plan.bytes_per_ms != default.bytes_per_ms {
        text.push(format_link_change(LinkChange::Bandwidth(plan.bytes_per_ms)));
    }
    text
}
