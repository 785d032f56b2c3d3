//! The view of one run: the first failure, the responsible source lines, and the program's output.

use i18n::{Arg, Message};
use lab::{Cause, Crash, Program};
use lab_protocol::{
    Command,
    view::{Button, Card, Output, Panel, Remark, Run, RunKind, Step, Text},
};
use log_check::{LoggedMoment, LoggedRun};
use trace::{Code, STORES_MAX};

use super::{
    button, client::client, count, disk::disk, event, evidence, faults::faults, lesson::listing,
    quote, search, server, server_name, t, tr,
};
use crate::{
    lesson::Lesson,
    state::{Build, Shown, State, id},
    steps,
};

/// Source lines shown before and after the line of an expanded step.
const AROUND: u32 = 3;
/// Lines of output shown before and after the selected moment.
const BEFORE: usize = 14;
const AFTER: usize = 4;

pub(super) fn run(state: &State, shown: &Shown) -> Run {
    let program = match (&shown.saved, &state.build) {
        (Some(saved), _) => &*saved.program,
        (None, Some(build)) => &*build.program,
        (None, None) => &Program::default(),
    };
    match (&shown.log, &shown.lesson) {
        (Some(log), _) => logged(shown, log),
        (None, Some(progress)) => lesson(shown, program, progress),
        (None, None) => test_run(state, shown, program),
    }
}

fn card(tone: Option<&'static str>, label: Option<Text>, title: Text) -> Card {
    Card {
        tone: tone.map(Into::into),
        label,
        title,
        ending: None,
        can_play: false,
        buttons: Vec::new(),
        is_taken_over: false,
        advice: None,
        steps: Vec::new(),
        notes: Vec::new(),
    }
}

fn page(kind: RunKind, shown: &Shown, card: Card, panels: Vec<Option<Panel>>) -> Run {
    let unsaved = |server| {
        let values = shown.fields.saved(server, shown.stage_us?);
        (!values.is_empty()).then(|| (server, values.iter().map(evidence::saved).collect()))
    };
    let can_ask = kind != RunKind::Log && shown.stage_us.is_some();
    Run {
        kind,
        now_us: shown.stage_us,
        search: Vec::new(),
        card,
        panels: panels.into_iter().flatten().collect(),
        asked_server: shown.server.filter(|_| can_ask),
        unsaved: (0..STORES_MAX).filter_map(unsaved).collect(),
    }
}

fn search_state(build: &Build) -> Vec<Text> {
    let search = &build.search;
    vec![search::title(search).into(), search::time_left(search)]
}

fn test_run(state: &State, shown: &Shown, program: &Program) -> Run {
    let card = test_card(state, shown, program);
    let selected = card.steps.iter().find(|step| step.is_selected);
    let at = shown.stage_us.or_else(|| selected?.us);
    let is_own = shown.saved.is_none();
    let panels = vec![
        server::answer(shown, program),
        client(program, shown),
        disk(shown),
        server::fields(shown),
        faults(shown, program),
        // A saved run rarely includes output, and the reader cannot rebuild its program.
        (is_own || !shown.output.is_empty()).then(|| output(shown, at)),
        is_own.then_some(Panel::Reload),
        (shown.bytes_read > Some(0)).then_some(Panel::Save),
    ];
    let build = state.build.as_ref().filter(|_| is_own);
    Run {
        search: build.map(search_state).unwrap_or_default(),
        ..page(RunKind::Test, shown, card, panels)
    }
}

fn test_card(state: &State, shown: &Shown, program: &Program) -> Card {
    let name = [
        ("test", state.test_name().unwrap_or_default().into()),
        ("number", Arg::Number(shown.schedule.number.into())),
    ];
    let cause = shown.cause.as_ref();
    let (title, tone) = match (cause, &shown.result) {
        (Some(cause @ Cause::Standstill(_)), _) => (cause.title().into(), Some("is-still")),
        (Some(cause), _) => (cause.title().into(), None),
        (None, Some(result)) if result.has_passed => (t("run-passed"), Some("is-live")),
        (None, Some(_)) => (t("run-plain"), Some("is-live")),
        (None, None) => (t("run-again"), None),
    };
    let steps = explanation(shown, Some(program));
    let last_us = steps.iter().rev().find_map(|step| step.us);
    let is_staged = shown.stage_us.is_some();
    let advice = match cause {
        // The steps already contain this information.
        None | Some(Cause::Crash(Crash::Panic { .. } | Crash::NoEnd(_))) => None,
        Some(cause) => Some(cause.detail().into()),
    };
    Card {
        ending: ending(state, shown, last_us),
        can_play: is_staged && last_us.is_some(),
        buttons: other_runs(state),
        is_taken_over: shown.is_by_hand,
        advice,
        steps,
        notes: Vec::from_iter(
            (is_staged && !shown.schedule.has_delays()).then(|| t("run-no-time")),
        ),
        ..card(tone, Some(tr("run-of", name)), title)
    }
}

/// The steps that led to the bug. Source lines are included only if `program` is given.
fn explanation(shown: &Shown, program: Option<&Program>) -> Vec<Step> {
    let Some(cause) = &shown.cause else {
        return Vec::new();
    };
    let steps = steps::steps(cause);
    let selected = match shown.stage_us {
        // The stage may be between two steps, or before the first one.
        Some(now) => steps.iter().rposition(|step| step.us == Some(now)),
        None => steps::first(&steps, cause),
    };
    let step = |(nth, step): (usize, steps::Step)| {
        let is_selected = Some(nth) == selected;
        let is_expanded = is_selected || step.code.as_ref() == cause.code();
        let around = if is_expanded { AROUND } else { 0 };
        let code = program.zip(step.code.as_ref());
        let facts = step
            .moment
            .and_then(|nth| shown.evidence.get(nth)?.as_ref());
        Step {
            is_proof: step.is_proof,
            is_selected,
            evidence: facts.map(|facts| evidence::evidence(facts, step.us.unwrap_or(0))),
            quote: code.map(|(program, code)| quote(program, code, function(code), around)),
            ..event(step.title, step.us, step.server)
        }
    };
    steps.into_iter().enumerate().map(step).collect()
}

fn function(code: &Code) -> Text {
    let name = Text::from(code.function.as_str());
    if code.callers.is_empty() {
        return name;
    }
    let callers = tr("run-called", [("lines", code.callers.join(", ").into())]);
    Arg::join("pair-comma", [name, callers])
}

fn other_runs(state: &State) -> Vec<Button> {
    let shorter = state.shorter().map(|(length, schedule)| {
        let length = [
            ("time", short_time(length.ms).into()),
            ("count", count(length.faults)),
        ];
        let show = Command::Show(id(schedule));
        button("own-shorter", "earlier", tr("run-shorter", length), show)
    });
    let next = state.next_failure();
    let next = next.map(|_| button("own-next", "chevron", t("run-next"), Command::Next));
    shorter.into_iter().chain(next).collect()
}

/// How the test ended, and how long after the last step.
fn ending(state: &State, shown: &Shown, last_us: Option<u64>) -> Option<Remark> {
    let (text, output) = match &shown.result {
        // The search has kept the test's message from the first run.
        None => {
            let bug = state.bug_of(shown.schedule);
            let bug = bug.filter(|bug| bug.first == shown.schedule)?;
            (None, Some(bug.reason.clone()?))
        }
        Some(result) if result.has_passed => {
            (Some(shown.cause.as_ref().map(|_| t("run-passes"))?), None)
        }
        Some(result) => {
            let later = last_us.map(|us| result.virtual_ms.saturating_sub(us / 1_000));
            let stops = later.map(|ms| tr("run-stops", [("time", short_time(ms).into())]));
            let text = stops.unwrap_or_else(|| t("run-fails"));
            (Some(text), Some(result.reason.clone()?))
        }
    };
    Some(Remark { text, output })
}

fn short_time(ms: u64) -> Message {
    match ms {
        0..2_000 => Message::new("time-ms").with("count", Arg::Count(ms)),
        _ => search::time(ms),
    }
}

/// What the program printed around a moment, or at its end.
fn output(shown: &Shown, us: Option<u64>) -> Panel {
    let all = &shown.output;
    let now = us.map_or(all.len(), |at| all.partition_point(|(us, _)| *us <= at));
    let near = &all[now.saturating_sub(BEFORE)..(now + AFTER).min(all.len())];
    let lines = shown.bytes_read.map(|_| near.to_vec());
    Panel::Output(Output { us, lines })
}

/// Servers without a test.
pub(super) fn servers(build: &Build, shown: &Shown) -> Run {
    let (title, more) = match build.program.is_tinykv() {
        true => ("stores-title", "stores-title-more"),
        false => ("hand-title", "hand-title-more"),
    };
    let card = Card {
        ending: Some(Remark {
            text: Some(t(more)),
            output: None,
        }),
        ..card(Some("is-live"), None, t(title))
    };
    let panels = vec![
        server::answer(shown, &build.program),
        client(&build.program, shown),
        disk(shown),
        server::fields(shown),
        Some(output(shown, shown.stage_us)),
    ];
    Run {
        search: search_state(build),
        ..page(RunKind::Servers, shown, card, panels)
    }
}

/// The lesson *Find the line*. It quotes no code that would give the answer away.
fn lesson(shown: &Shown, program: &Program, lesson: &Lesson) -> Run {
    let title = shown.cause.as_ref().map(|cause| cause.title().into());
    let title = title.unwrap_or_else(|| t("run-plain"));
    let card = Card {
        can_play: true,
        advice: Some(t("find-task")),
        steps: explanation(shown, None),
        ..card(None, Some(t("find-label")), title)
    };
    let panels = vec![
        server::answer(shown, &Program::default()),
        Some(listing(program, lesson)),
        faults(shown, program),
    ];
    page(RunKind::Lesson, shown, card, panels)
}

/// The run that was reconstructed from a log.
fn logged(shown: &Shown, log: &LoggedRun) -> Run {
    let step = |one: &LoggedMoment| {
        let values = [
            ("server", server_name(one.server).into()),
            ("line", one.quote.line.to_string().into()),
        ];
        let title = [tr("logged-line", values), one.quote.file.as_str().into()];
        Step {
            is_proof: true,
            is_selected: one.us.is_some() && one.us == shown.stage_us,
            lines: vec![one.quote.text.clone()],
            ..event(Arg::join("pair-space", title), one.us, Some(one.server))
        }
    };
    let name = |(number, name): (u32, &String)| format!("S{number} = {name}");
    let names: Vec<String> = (1..).zip(&log.names).map(name).collect();
    let notes = [
        Some(t("logged-states")),
        (!log.has_times).then(|| t("logged-no-times")),
        (!names.is_empty()).then(|| names.join(", ").into()),
    ];
    let tone = log.moments.is_empty().then_some("is-live");
    let card = Card {
        can_play: true,
        advice: log.advice.clone().map(Into::into),
        steps: log.moments.iter().map(step).collect(),
        notes: notes.into_iter().flatten().collect(),
        ..card(tone, Some(t("logged-label")), log.title.clone().into())
    };
    page(RunKind::Log, shown, card, vec![server::fields(shown)])
}
