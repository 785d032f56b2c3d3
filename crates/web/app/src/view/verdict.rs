//! The results of the invariant and linearizability checks: status chips and a details panel.

use types::{
    frame::Frame,
    verdict::{Cause, HistoryCheck, HistoryOp, HistoryVerdict, NonLinearizable},
};
use yew::prelude::*;

use crate::{
    i18n::{
        Arg,
        format::{display_key, group_digits},
        verdicts,
    },
    state::{page::Verdict, stalls::Need},
    update::{Msg, PageMsg},
    view::{
        button::icon_button,
        context::{ViewContext, bool_attr},
        icons::icon,
        violation, why,
    },
};

/// Renders the status chips of the checks. Checks that pass share one quiet chip.
pub fn render_check_chips(cx: ViewContext<'_>) -> Html {
    let Some(frame) = &cx.state.frame else {
        return Html::default();
    };
    // Checks do not run for past moments, so only an already detected violation can be shown.
    let is_live = cx.state.past.is_none();
    html! {
        <span class="checks" role="group" aria-label={cx.t("checks-label")}>
            if is_live {
                { render_stalled_replica_chip(cx, frame) }
                { render_linearizability_chip(cx, &frame.checks.history) }
            }
            if is_live || cx.state.findings.violation.is_some() {
                { render_invariants_chip(cx, frame) }
            }
        </span>
    }
}

struct Chip {
    id: &'static str,
    state: &'static str,
    class: &'static str,
    icon_name: &'static str,
    text: String,
    title: String,
    count: u64,
    opens: Option<Verdict>,
}

/// Whether the history check has nothing to report, so that it needs no chip of its own.
fn is_history_passing(check: &HistoryCheck) -> bool {
    matches!(check.verdict, HistoryVerdict::Linearizable) && check.attributed.is_none()
}

fn render_chip(cx: ViewContext<'_>, chip: Chip) -> Html {
    let open = chip.opens.is_some() && cx.state.findings.verdict == chip.opens;
    let msg = chip.opens.map_or(Msg::Page(PageMsg::ShowVerdict(None)), |value| {
        Msg::Page(PageMsg::ToggleVerdict(value))
    });
    html! {
        <button type="button" class={classes!("verdict", chip.class)} data-testid={chip.id}
            data-state={chip.state} data-count={chip.count.to_string()} title={chip.title}
            aria-expanded={chip.opens.map(|_| bool_attr(open))}
            aria-disabled={bool_attr(chip.opens.is_none())}
            onclick={cx.on(msg)}>
            { icon(chip.icon_name) }<span>{ chip.text }</span>
        </button>
    }
}

/// Renders a warning chip if a replica has stopped catching up even though no fault blocks it.
fn render_stalled_replica_chip(cx: ViewContext<'_>, frame: &Frame) -> Html {
    let Some(stall) = cx.state.history.stalls.longest_stall(frame.now) else {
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
            ("seconds", group_digits(seconds).into()),
            ("snapshots", (stall.snapshots as usize).into()),
        ],
    );
    render_chip(
        cx,
        Chip {
            id: "check-progress",
            state,
            class: "wait",
            icon_name: "hourglass",
            text: cx.tr("progress-none", [("store", store.into())]),
            title,
            count: seconds,
            opens: None,
        },
    )
}

fn render_invariants_chip(cx: ViewContext<'_>, frame: &Frame) -> Html {
    let checks = &frame.checks;
    let broken = checks.broken.as_ref().map(|broken| broken.invariant);
    let shown = cx.state.findings.violation.as_ref().filter(|_| cx.state.past.is_some());
    let (state, class, icon_name, text) =
        match broken.or(shown.map(|violation| violation.invariant)) {
            Some(invariant) => {
                let name = cx.t(verdicts::invariant_key(invariant));
                let text = cx.tr("checks-broken", [("name", name.into())]);
                ("broken", "bad", "shieldx", text)
            }
            None if checks.checked == 0 => ("begin", "ok", "shield", cx.t("checks-begin")),
            None if is_history_passing(&checks.history) => {
                ("hold", "ok", "shield", cx.t("checks-pass"))
            }
            None => ("hold", "ok", "shield", cx.t("checks-hold-short")),
        };
    let mut title = cx.t("checks-explained");
    if state == "hold" {
        let hold = cx.tr("checks-hold", [("count", Arg::Count(checks.checked))]);
        let (_, history) = history_status(cx, &checks.history);
        title = format!("{title}\n{hold}\n{history}");
    }
    render_chip(
        cx,
        Chip {
            id: "check-invariants",
            state,
            class,
            icon_name,
            text,
            title,
            count: checks.checked,
            opens: cx.state.findings.violation.is_some().then_some(Verdict::Invariant),
        },
    )
}

/// The CSS class and the text of the history check's chip.
fn history_status(cx: ViewContext<'_>, check: &HistoryCheck) -> (&'static str, String) {
    let count = |key: &str, count: u64| cx.tr(key, [("count", Arg::Count(count))]);
    match &check.verdict {
        HistoryVerdict::Linearizable if check.behind > 0 => {
            ("is-merged", count("history-behind", check.behind))
        }
        HistoryVerdict::Linearizable if check.attributed.is_some() => {
            ("wait", cx.t("history-attributed"))
        }
        HistoryVerdict::Linearizable if check.checked == 0 => ("is-merged", cx.t("history-none")),
        HistoryVerdict::Linearizable => ("is-merged", count("history-yes", check.checked)),
        HistoryVerdict::Undecided { cf, key } => {
            let text = cx.tr("history-undecided", [("key", display_key(*cf, key).into())]);
            ("wait", text)
        }
        HistoryVerdict::Broken(_) => ("bad", cx.t("history-no")),
        HistoryVerdict::Unchecked => ("wait", cx.t("history-unwatched")),
    }
}

fn render_linearizability_chip(cx: ViewContext<'_>, check: &HistoryCheck) -> Html {
    let (class, text) = history_status(cx, check);
    let title = match &check.verdict {
        HistoryVerdict::Undecided { .. } => cx.t("history-undecided-explained"),
        HistoryVerdict::Unchecked => cx.t("history-unwatched-explained"),
        HistoryVerdict::Linearizable | HistoryVerdict::Broken(_) => cx.t("history-explained"),
    };
    render_chip(
        cx,
        Chip {
            id: "check-history",
            state: verdicts::history_verdict_name(&check.verdict),
            class,
            icon_name: "linear",
            text,
            title,
            count: check.checked,
            opens: check.witness().map(|_| Verdict::History),
        },
    )
}

/// Renders the check details panel in place of the inspector, or returns `None` if it is closed.
pub fn render_panel(cx: ViewContext<'_>) -> Option<Html> {
    let frame = cx.state.frame.as_ref()?;
    match (cx.state.shown_verdict()?, frame.checks.history.witness()) {
        (Verdict::Invariant, _) => {
            Some(violation::render_panel(cx, frame, cx.state.findings.violation.as_deref()?))
        }
        (Verdict::History, Some((unplaced, cause))) => {
            Some(render_non_linearizable_panel(cx, unplaced, cause))
        }
        (Verdict::Why, _) => why::render_panel(cx),
        (Verdict::History, None) => None,
    }
}

/// Renders the layout shared by the check result panels: a header, a close button and `body`.
pub(super) fn render_panel_layout(
    cx: ViewContext<'_>,
    kind: &'static str,
    caption: String,
    name: String,
    body: Html,
) -> Html {
    html! {
        <aside class="insp card" data-testid="verdict" data-kind={kind}
            aria-label={cx.t("verdict-label")}>
            <header class="cd-head">
                { icon(if kind == "attributed" { "linear" } else { "shieldx" }) }
                <div role="alert">
                    <small>{ caption }</small>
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
pub(super) fn render_detail_row(id: &'static str, label: String, value: String) -> Html {
    html! {
        <div data-field={id} data-value={value.clone()}><dt>{ label }</dt><dd>{ value }</dd></div>
    }
}

fn render_non_linearizable_panel(
    cx: ViewContext<'_>,
    unplaced: &NonLinearizable,
    cause: Option<Cause>,
) -> Html {
    let (kind, caption, name, class) = match cause {
        None => ("history", "verdict-history", "invariant-linearizable", "in-note bad"),
        Some(Cause::StaleRead) => {
            ("attributed", "verdict-requested", "cause-stale-read", "in-note")
        }
    };
    let line = |placed: &HistoryOp| {
        html! {
            <li><code>{ verdicts::format_operation(placed) }</code></li>
        }
    };
    let earlier =
        cx.tr("verdict-order-earlier", [("count", group_digits(unplaced.earlier).into())]);
    let body = html! {
        <div class="in-body">
            <p class="cd-rule">
                { cx.locale.attribute(name, "rule").unwrap_or_default() }
            </p>
            <dl class="kv">
                { render_detail_row("key", cx.t("verdict-key"),
                    display_key(unplaced.cf, &unplaced.key)) }
                { render_detail_row("client", cx.t("verdict-client"),
                    unplaced.operation.client.to_string()) }
            </dl>
            <h3>{ cx.t("verdict-not-placed") }</h3>
            <p {class} data-testid="verdict-operation">
                <code>{ verdicts::format_operation(&unplaced.operation) }</code>
            </p>
            <h3>{ cx.t("verdict-order") }
                if unplaced.earlier > 0 { <span class="note">{ earlier }</span> }
            </h3>
            <ol class="cd-steps is-order">{ for unplaced.prefix.iter().map(line) }</ol>
        </div>
    };
    render_panel_layout(cx, kind, cx.t(caption), cx.t(name), body)
}
