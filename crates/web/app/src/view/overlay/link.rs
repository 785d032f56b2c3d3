//! The link menu: presets and individual properties.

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
        context::{ViewContext, yes},
        explanation,
        overlay::menu,
    },
};

/// The properties, by the locale key and the icon of their row, with the values to choose from.
const ROWS: [(&str, &str, [LinkChange; 3]); 4] = [
    (
        "link-latency",
        "hourglass",
        [
            LinkChange::Latency(50),
            LinkChange::Latency(200),
            LinkChange::Latency(1_000),
        ],
    ),
    (
        "link-loss",
        "x",
        [
            LinkChange::Loss(100),
            LinkChange::Loss(300),
            LinkChange::Loss(600),
        ],
    ),
    (
        "link-reorder",
        "balance",
        [
            LinkChange::Reorder(100),
            LinkChange::Reorder(300),
            LinkChange::Reorder(600),
        ],
    ),
    (
        "link-bandwidth",
        "full",
        [
            LinkChange::Bandwidth(100),
            LinkChange::Bandwidth(10),
            LinkChange::Bandwidth(1),
        ],
    ),
];

/// The menu, at a point of the page.
pub fn menu(cx: ViewContext<'_>, links: Links, at: (f64, f64)) -> Html {
    let choice = |other: Links| {
        html! {
            <button type="button" data-testid="links-choice" aria-pressed={yes(other == links)}
                onclick={cx.on(Msg::Open(Overlay::LinkMenu(other, at.0, at.1)))}>
                { name(cx, other) }
            </button>
        }
    };
    let entry = |one: &&'static commands::LinkCommand| command_buttons::entry(cx, one.on(links));
    let content = html! {
        <>
            <div class="mn-head">
                <b>{ explanation::term(cx, "links-title") }</b><span>{ name(cx, links) }</span>
            </div>
            <div class="seg mn-links">{ for beside(cx, links).into_iter().map(choice) }</div>
            { for commands::ON_LINKS.iter().map(entry) }
            <hr />
            { for ROWS.iter().map(|row| values(cx, links, row)) }
        </>
    };
    menu::at(at, cx.t("links-title"), content)
}

/// The alternative link selections to offer for `links`.
fn beside(cx: ViewContext<'_>, links: Links) -> Vec<Links> {
    match links {
        Links::One(a, b) | Links::Both(a, b) => {
            let (a, b) = (a.min(b), a.max(b));
            let single = [Links::Both(a, b), Links::One(a, b), Links::One(b, a)];
            single
                .into_iter()
                .chain([Links::Of(a), Links::Of(b)])
                .collect()
        }
        Links::Of(store) => {
            let others = cx
                .state
                .stores()
                .into_iter()
                .filter(|other| *other != store);
            let single = others.map(|other| Links::Both(store, other));
            std::iter::once(links).chain(single).collect()
        }
    }
}

fn name(cx: ViewContext<'_>, links: Links) -> String {
    match links {
        Links::One(from, to) => format!("{from} → {to}"),
        Links::Both(one, other) => format!("{one} ⇄ {other}"),
        Links::Of(store) => cx.tr("links-of", [("store", store.to_string().into())]),
    }
}

/// A row of toggle buttons for one property's values.
fn values(
    cx: ViewContext<'_>,
    links: Links,
    (key, sign, changes): &(&'static str, &'static str, [LinkChange; 3]),
) -> Html {
    let value = |change: &LinkChange| {
        let change = *change;
        html! {
            <button type="button" data-testid="link-value"
                aria-pressed={yes(cx.state.all_have(links, change))}
                onclick={cx.on(NetworkMsg::ChangeLinks(links, Some(change)))}>
                { amount(change).trim_end_matches(" KB/s") }
            </button>
        }
    };
    let seg = html! { <span class="seg">{ for changes.iter().map(value) }</span> };
    menu::item_with(sign, cx.t(key), seg)
}

fn percent(permille: u64) -> String {
    format!("{} %", decimals(permille as f64 / 10.0, 1))
}

fn amount(change: LinkChange) -> String {
    match change {
        LinkChange::Latency(ms @ 1_000..) => format!("{} s", decimals(ms as f64 / 1e3, 1)),
        LinkChange::Latency(ms) => format!("{ms} ms"),
        LinkChange::Loss(share) | LinkChange::Reorder(share) => percent(share),
        // One byte per millisecond is one kilobyte per second.
        LinkChange::Bandwidth(bytes) => format!("{bytes} KB/s"),
    }
}

/// Describes how `plan` differs from the cluster settings.
pub fn describe_plan(cx: ViewContext<'_>, plan: LinkPlan) -> Vec<String> {
    let usual = LinkPlan::of(&cx.state.settings());
    let latency = |plan: &LinkPlan| (plan.latency_ms_min, plan.latency_ms_max);
    let mut words = Vec::new();
    if plan.clogged {
        words.push(cx.t("link-clogged"));
    }
    if latency(&plan) != latency(&usual) {
        words.push(match latency(&plan) {
            (min, max) if min == max => amount(LinkChange::Latency(min)),
            (min, max) => format!("{min}–{max} ms"),
        });
    }
    for (key, own, usual) in [
        ("link-lost", plan.loss_permille, usual.loss_permille),
        (
            "link-disordered",
            plan.reorder_permille,
            usual.reorder_permille,
        ),
    ] {
        if own != usual {
            words.push(cx.tr(key, [("share", percent(own).into())]));
        }
    }
    if plan.bytes_per_ms != usual.bytes_per_ms {
        words.push(amount(LinkChange::Bandwidth(plan.bytes_per_ms)));
    }
    words
}
