//! The facts of a moment: what a server gets, changes, has saved and sends.

use app::view::context::term_class;
use app_logic::i18n::format::seconds;
use log_check::trace::{
    Applied, Change, Effect, Evidence, SavedDifference, Subject, TermRuns, TracedMessage,
};
use types::raft::Term;
use yew::prelude::*;

use crate::{state::Shown, steps::Step, view::ViewContext};

/// Of a log, only the entries of so many terms are shown. Those of a message have one more.
const TERMS: usize = 2;
/// From this age on, in microseconds, a message says when its request left.
const LATE_US: u64 = 100_000;

/// The subjects that are in the row of changes.
const CHANGES: [Subject; 3] = [Subject::Change, Subject::VoteAndLog, Subject::Role];

/// The evidence of a step; absent if the trace has none.
pub(super) fn find<'a>(shown: &'a Shown, step: &Step) -> Option<&'a Evidence> {
    shown.evidence.get(step.moment?)?.as_ref()
}

/// The facts of a step, one in each row. The row that the step is about is marked.
pub(super) fn of_step(cx: ViewContext<'_>, shown: &Shown, step: &Step) -> Html {
    let Some(evidence) = find(shown, step) else {
        return Html::default();
    };
    let row = |key: &str, subjects: &[Subject], content: Html| {
        let class = subjects.contains(&evidence.subject).then_some("is-subject");
        html! { <div {class}><dt>{ cx.t(key) }</dt><dd>{ content }</dd></div> }
    };
    let message = |one| message(cx, one, step.us.unwrap_or(0));
    let role = evidence.leads.map(|leads| role_change(cx, leads));
    let log = evidence.log.as_ref();
    let log = log.filter(|log| evidence.old_log.is_some() || **log != TermRuns::default());
    html! {
        <dl class="own-facts" data-testid="own-facts">
            if let Some(one) = &evidence.received {
                { row("fact-gets", &[Subject::Received], message((one, "fact-from"))) }
            }
            if role.is_some() || !evidence.changes.is_empty() {
                { row("fact-changes", &CHANGES, html! {
                    <>{ role }{ for evidence.changes.iter().map(change) }</>
                }) }
            }
            if let Some(log) = log {
                { row("fact-log", &[Subject::Log, Subject::VoteAndLog], html! {
                    <>
                        if let Some(old) = &evidence.old_log { { runs(cx, old, TERMS) }{ "→" } }
                        { runs(cx, log, TERMS) }
                    </>
                }) }
            }
            if !evidence.saved.is_empty() {
                { row("fact-saved", &[], evidence.saved.iter().map(saved).collect()) }
            }
            if let Some(one) = &evidence.effect {
                { match one {
                    Effect::Applies(all, nth) => {
                        row("fact-applies", &[Subject::Effect], applied(cx, all, *nth))
                    }
                    _ => row("fact-does", &[Subject::Effect], html! { { effect(cx, one) } }),
                } }
            }
            if let Some(one) = &evidence.sent {
                { row("fact-sends", &[Subject::Sent], message((one, "fact-to"))) }
            }
        </dl>
    }
}

/// The fact that a moment is about, in a few words.
pub(super) fn label(cx: ViewContext<'_>, evidence: &Evidence) -> Option<String> {
    let message = |key, message: &TracedMessage| format!("{} {}", cx.t(key), name(cx, message));
    Some(match evidence.subject {
        Subject::Change | Subject::VoteAndLog => {
            let one = evidence.changes.iter().find(|change| change.is_subject)?;
            format!("{} {} → {}", one.name, one.from, one.to)
        }
        Subject::Role => match evidence.leads? {
            (_, true) => cx.t("fact-wins"),
            (_, false) => cx.t("fact-steps-down"),
        },
        Subject::Log => {
            let old = evidence
                .old_log
                .as_ref()
                .map(|old| format!("{} → ", old.last()));
            let (old, new) = (old.unwrap_or_default(), evidence.log.as_ref()?.last());
            format!("{} {old}{new}", cx.t("fact-last"))
        }
        Subject::Received => message("fact-gets", evidence.received.as_ref()?),
        Subject::Sent => message("fact-sends", evidence.sent.as_ref()?),
        Subject::Effect => effect(cx, evidence.effect.as_ref()?),
    })
}

/// Whether a server leads. The trace tells no other role.
pub(super) fn role(cx: ViewContext<'_>, leads: bool) -> String {
    cx.t(if leads {
        "fact-leader"
    } else {
        "fact-no-leader"
    })
}

fn role_change(cx: ViewContext<'_>, (led, leads): (bool, bool)) -> Html {
    html! { <span>{ role(cx, led) }{ " → " }<b>{ role(cx, leads) }</b></span> }
}

fn change(change: &Change) -> Html {
    let Change { name, from, to, .. } = change;
    html! { <code>{ format!("{name} {from}") }<span>{ " → " }</span><b>{ to.clone() }</b></code> }
}

/// A saved value that is not the one in memory.
pub(super) fn saved(difference: &SavedDifference) -> Html {
    let SavedDifference { name, value } = difference;
    html! { <code class="own-saved">{ format!("{name} ") }<b>{ value.clone() }</b></code> }
}

fn name(cx: ViewContext<'_>, message: &TracedMessage) -> String {
    match message.is_answer {
        true => cx.t("fact-answer"),
        false => message.call.clone(),
    }
}

/// A message with its fields. `key` names the text for its direction.
fn message(cx: ViewContext<'_>, (message, key): (&TracedMessage, &str), now_us: u64) -> Html {
    let what = match message.is_answer {
        true => cx.tr("fact-answer-to", [("call", message.call.clone().into())]),
        false => message.call.clone(),
    };
    let server = format!("S{}", message.other);
    let field = |(name, value): &(String, String)| {
        html! { <code>{ format!("{name} ") }<b>{ value.clone() }</b></code> }
    };
    let late = (now_us.saturating_sub(message.asked_us) >= LATE_US).then(|| {
        let time = seconds(message.asked_us);
        html! { <span>{ cx.tr("fact-asked", [("time", time.into())]) }</span> }
    });
    let answered = message
        .answered_us
        .map(seconds)
        .filter(|time| *time != seconds(now_us));
    let left = answered.map(|time| cx.tr("fact-left", [("time", time.into())]));
    html! {
        <>
            <strong>{ cx.tr(key, [("message", what.into()), ("server", server.into())]) }</strong>
            { late }
            if let Some(left) = left { <span>{ left }</span> }
            { for message.fields.iter().map(field) }
            { for message.entries.as_ref().map(|entries| runs(cx, entries, TERMS + 1)) }
        </>
    }
}

/// Entries in the colours of their terms. Those before the newest `terms` are left out.
fn runs(cx: ViewContext<'_>, entries: &TermRuns, terms: usize) -> Html {
    let older = entries.runs.len().saturating_sub(terms);
    let run = |&(first, last, term): &(u64, u64, u64)| {
        let indexes = match first == last {
            true => first.to_string(),
            false => format!("{first}–{last}"),
        };
        let class = term_class(Term::try_from(term).unwrap_or_default());
        html! { <span {class}>{ indexes }<b>{ format!("T{term}") }</b></span> }
    };
    html! {
        <span class="own-runs">
            if older > 0 {
                <span>{ "…" }</span>
            } else if entries.snapshot > 0 {
                <span>{ snapshot(cx, Some(entries.snapshot)) }</span>
            } else if entries.runs.is_empty() {
                <span>{ cx.t("fact-no-entries") }</span>
            }
            { for entries.runs[older..].iter().map(run) }
        </span>
    }
}

fn snapshot(cx: ViewContext<'_>, index: Option<u64>) -> String {
    let index = index.map_or_else(|| "?".to_owned(), |index| index.to_string());
    cx.tr("fact-snapshot", [("index", index.into())])
}

fn applied_name(cx: ViewContext<'_>, message: Applied) -> String {
    match message {
        Applied::Command { index, .. } => {
            cx.tr("fact-entry", [("index", index.to_string().into())])
        }
        Applied::Snapshot { index } => snapshot(cx, index),
        Applied::Other => String::new(),
    }
}

/// What the service gets, in order: earlier, at this moment, and next.
fn applied(cx: ViewContext<'_>, all: &[Applied], now: usize) -> Html {
    let group = |key: &str, some: &[Applied]| {
        let names: Vec<String> = some.iter().map(|one| applied_name(cx, *one)).collect();
        html! {
            if !names.is_empty() {
                <span>{ cx.tr(key, [("messages", names.join(", ").into())]) }</span>
            }
        }
    };
    html! {
        <>
            <strong>{ all.get(now).map(|one| applied_name(cx, *one)) }</strong>
            { group("fact-earlier", all.get(..now).unwrap_or_default()) }
            { group("fact-next", all.get(now + 1..).unwrap_or_default()) }
        </>
    }
}

fn effect(cx: ViewContext<'_>, effect: &Effect) -> String {
    let number = |number: &u64| number.to_string().into();
    match effect {
        Effect::Starts => cx.t("fact-starts"),
        Effect::RestartsTimer => cx.t("fact-timer"),
        Effect::HasNotSaved => cx.t("fact-not-saved"),
        Effect::Counts(server, index) => {
            let server = format!("S{server}").into();
            cx.tr(
                "fact-counts",
                [("server", server), ("index", number(index))],
            )
        }
        Effect::Applies(all, nth) => {
            let name = all.get(*nth).map(|one| applied_name(cx, *one));
            format!("{} {}", cx.t("fact-applies"), name.unwrap_or_default())
        }
        Effect::Writes(Some(index), rows) => cx.tr(
            "fact-writes",
            [("index", number(index)), ("rows", number(rows))],
        ),
        Effect::Writes(None, rows) => cx.tr("fact-writes-rows", [("rows", number(rows))]),
        Effect::SavesRegion(conf, version) => cx.tr(
            "fact-region",
            [("conf", number(conf)), ("version", number(version))],
        ),
    }
}
