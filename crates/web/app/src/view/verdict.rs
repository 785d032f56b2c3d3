//! The results of the checks: two chips that are always visible, and a panel with details.

use types::{
    frame::Frame,
    verdict::{HistoryCheck, HistoryVerdict, Placed, Unplaced},
};
use yew::prelude::*;

use crate::{
    i18n::{
        Arg,
        format::{grouped, shown_in},
        verdicts,
    },
    state::{page::Verdict, stalls::Need},
    update::{Msg, PageMsg},
    view::{
        button::icon_button,
        context::{ViewContext, yes},
        icons::icon,
        violation, why,
    },
};

/// Renders the status chips of the checks.
pub fn chips(cx: ViewContext<'_>) -> Html {
    let Some(frame) = &cx.state.frame else {
        return Html::default();
    };
    // The past is shown without running checks. Only the violation that was found there is known.
    let is_live = cx.state.past.is_none();
    html! {
        <span class="checks" role="group" aria-label={cx.t("checks-label")}>
            if is_live {
                { progress(cx, frame) }
                { history(cx, &frame.checks.history) }
            }
            if is_live || cx.state.violation.is_some() {
                { invariants(cx, frame) }
            }
        </span>
    }
}

struct Chip {
    id: &'static str,
    state: &'static str,
    class: &'static str,
    sign: &'static str,
    words: String,
    title: String,
    count: u64,
    opens: Option<Verdict>,
}

fn chip(cx: ViewContext<'_>, chip: Chip) -> Html {
    let open = chip.opens.is_some() && cx.state.verdict == chip.opens;
    let msg = chip
        .opens
        .map_or(Msg::Page(PageMsg::ShowVerdict(None)), |value| {
            Msg::Page(PageMsg::ToggleVerdict(value))
        });
    html! {
        <button type="button" class={classes!("verdict", chip.class)} data-testid={chip.id}
            data-state={chip.state} data-count={chip.count.to_string()} title={chip.title}
            aria-expanded={chip.opens.map(|_| yes(open))} aria-disabled={yes(chip.opens.is_none())}
            onclick={cx.on(msg)}>
            { icon(chip.sign) }<span>{ chip.words }</span>
        </button>
    }
}

/// A replica that makes no progress although nothing blocks it.
fn progress(cx: ViewContext<'_>, frame: &Frame) -> Html {
    let Some(stall) = cx.state.stalls.longest(frame.now) else {
        return Html::default();
    };
    let seconds = frame.now.since(stall.since) / 1_000_000;
    let (state, key) = match stall.need {
        Need::Peer => ("peer", "progress-peer"),
        Need::Snapshot if stall.snapshots > 0 => ("snapshot", "progress-snapshot-sent"),
        Need::Snapshot => ("snapshot", "progress-snapshot"),
        Need::Entries => ("entries", "progress-entries"),
    };
    let store = stall.store.to_string();
    let title = cx.tr(
        key,
        [
            ("region", stall.region.to_string().into()),
            ("store", store.clone().into()),
            ("seconds", grouped(seconds).into()),
            ("snapshots", (stall.snapshots as usize).into()),
        ],
    );
    chip(
        cx,
        Chip {
            id: "check-progress",
            state,
            class: "wait",
            sign: "hourglass",
            words: cx.tr("progress-none", [("store", store.into())]),
            title,
            count: seconds,
            opens: None,
        },
    )
}

fn invariants(cx: ViewContext<'_>, frame: &Frame) -> Html {
    let checks = &frame.checks;
    let broken = checks.broken.as_ref().map(|broken| broken.invariant);
    let shown = cx
        .state
        .violation
        .as_ref()
        .filter(|_| cx.state.past.is_some());
    let (state, class, sign, words) = match broken.or(shown.map(|violation| violation.invariant)) {
        Some(invariant) => {
            let name = cx.t(verdicts::invariant(invariant));
            let words = cx.tr("checks-broken", [("name", name.into())]);
            ("broken", "bad", "shieldx", words)
        }
        None if checks.judged == 0 => ("begin", "wait", "shield", cx.t("checks-begin")),
        None if cx.state.window.small => ("hold", "ok", "shield", cx.t("checks-hold-short")),
        None => {
            let words = cx.tr("checks-hold", [("count", Arg::Count(checks.judged))]);
            ("hold", "ok", "shield", words)
        }
    };
    chip(
        cx,
        Chip {
            id: "check-invariants",
            state,
            class,
            sign,
            words,
            title: cx.t("checks-explained"),
            count: checks.judged,
            opens: cx.state.violation.is_some().then_some(Verdict::Invariant),
        },
    )
}

fn history(cx: ViewContext<'_>, check: &HistoryCheck) -> Html {
    let count = |key: &str, count: u64| cx.tr(key, [("count", Arg::Count(count))]);
    let (class, words) = match &check.verdict {
        HistoryVerdict::Linearizable if check.behind > 0 => {
            ("wait", count("history-behind", check.behind))
        }
        HistoryVerdict::Linearizable if check.judged == 0 => ("wait", cx.t("history-none")),
        HistoryVerdict::Linearizable => ("ok", count("history-yes", check.judged)),
        HistoryVerdict::Undecided { cf, key } => {
            let words = cx.tr("history-undecided", [("key", shown_in(*cf, key).into())]);
            ("wait", words)
        }
        HistoryVerdict::Broken(_) => ("bad", cx.t("history-no")),
        HistoryVerdict::Unwatched => ("wait", cx.t("history-unwatched")),
    };
    let title = match &check.verdict {
        HistoryVerdict::Undecided { .. } => cx.t("history-undecided-explained"),
        HistoryVerdict::Unwatched => cx.t("history-unwatched-explained"),
        HistoryVerdict::Linearizable | HistoryVerdict::Broken(_) => cx.t("history-explained"),
    };
    let is_broken = matches!(check.verdict, HistoryVerdict::Broken(_));
    chip(
        cx,
        Chip {
            id: "check-history",
            state: verdicts::history(&check.verdict),
            class,
            sign: "linear",
            words,
            title,
            count: check.judged,
            opens: is_broken.then_some(Verdict::History),
        },
    )
}

/// The panel with details while it is open. It replaces the inspector.
pub fn card(cx: ViewContext<'_>) -> Option<Html> {
    let frame = cx.state.frame.as_ref()?;
    match (cx.state.shown_verdict()?, &frame.checks.history.verdict) {
        (Verdict::Invariant, _) => Some(violation::card(cx, frame, cx.state.violation.as_deref()?)),
        (Verdict::History, HistoryVerdict::Broken(unplaced)) => {
            Some(unexplained(cx, unplaced.as_ref()))
        }
        (Verdict::Why, _) => why::card(cx),
        (Verdict::History, _) => None,
    }
}

/// The frame of a panel, with its heading.
pub(super) fn shell(
    cx: ViewContext<'_>,
    kind: &'static str,
    over: String,
    name: String,
    body: Html,
) -> Html {
    html! {
        <aside class="insp card" data-testid="verdict" data-kind={kind}
            aria-label={cx.t("verdict-label")}>
            <header class="cd-head">
                { icon("shieldx") }
                <div role="alert">
                    <small>{ over }</small>
                    <h2 data-testid="verdict-name">{ name }</h2>
                </div>
                { icon_button(cx, "ib sm", "verdict-close", "x", cx.t("close"),
                    PageMsg::ShowVerdict(None)) }
            </header>
            { body }
        </aside>
    }
}

/// A row of a panel with a name and a value.
pub(super) fn fact(id: &'static str, label: String, value: String) -> Html {
    html! {
        <div data-field={id} data-value={value.clone()}><dt>{ label }</dt><dd>{ value }</dd></div>
    }
}

fn unexplained(cx: ViewContext<'_>, unplaced: &Unplaced) -> Html {
    let line = |placed: &Placed| html! { <li><code>{ verdicts::placed(placed) }</code></li> };
    let earlier = cx.tr(
        "verdict-order-earlier",
        [("count", grouped(unplaced.earlier).into())],
    );
    let body = html! {
        <div class="in-body">
            <p class="cd-rule">
                { cx.words.attribute("invariant-linearizable", "rule").unwrap_or_default() }
            </p>
            <dl class="kv">
                { fact("key", cx.t("verdict-key"), shown_in(unplaced.cf, &unplaced.key)) }
                { fact("client", cx.t("verdict-client"), unplaced.operation.client.to_string()) }
            </dl>
            <h3>{ cx.t("verdict-not-placed") }</h3>
            <p class="in-note bad" data-testid="verdict-operation">
                <code>{ verdicts::placed(&unplaced.operation) }</code>
            </p>
            <h3>{ cx.t("verdict-order") }
                if unplaced.earlier > 0 { <span class="note">{ earlier }</span> }
            </h3>
            <ol class="cd-steps is-order">{ for unplaced.prefix.iter().map(line) }</ol>
        </div>
    };
    let name = cx.t("invariant-linearizable");
    shell(cx, "history", cx.t("verdict-history"), name, body)
}
