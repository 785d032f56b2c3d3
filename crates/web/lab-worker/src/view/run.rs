//! The view of one run: the first failure, the responsible source lines, and the program's output.

use i18n::{Arg, Message, key, message};
use lab::{Cause, Crash, FailureContext, Program};
use lab_protocol::{
    Command,
    view::{Button, Card, Output, Panel, Remark, Run, RunKind, Step, Text},
};
use trace::{Code, MAX_STORES};
use trace_check::group_name;

use super::{
    client::client_panel, count_arg, disk::disk_panel, evidence, faults::faults_panel,
    lesson::source_listing_panel, new_button, new_step, quote_failure, quote_source, search,
    server, story::story_panel, t,
};
use crate::{
    groups::ShardedRun,
    lesson::Lesson,
    state::{Build, ShownRun, State, schedule_id},
    steps,
};

/// Source lines shown before and after the line of an expanded step.
const CONTEXT_LINES: u32 = 3;
/// Number of output lines shown before and after the selected time.
const OUTPUT_LINES_BEFORE: usize = 14;
const OUTPUT_LINES_AFTER: usize = 4;

pub(super) fn run_view(state: &State, shown: &ShownRun) -> Run {
    let program = match (&shown.saved, &state.build) {
        (Some(saved), _) => &*saved.program,
        (None, Some(build)) if shown.is_interactive => return session_view(build, shown),
        (None, Some(build)) => &*build.program,
        (None, None) => &Program::default(),
    };
    match &shown.lesson {
        Some(lesson) => lesson_view(shown, program, lesson),
        None => test_run_view(state, shown, program),
    }
}

fn new_card(tone: Option<&'static str>, label: Option<Text>, title: Text) -> Card {
    Card {
        tone: tone.map(Into::into),
        label,
        title,
        quote: None,
        ending: None,
        can_play: false,
        buttons: Vec::new(),
        is_taken_over: false,
        advice: None,
        steps: Vec::new(),
        notes: Vec::new(),
    }
}

fn base_run_view(kind: RunKind, shown: &ShownRun, card: Card, panels: Vec<Option<Panel>>) -> Run {
    let unsaved = |server| {
        let values = shown.fields.saved_differences_at(server, shown.stage_us?);
        (!values.is_empty())
            .then(|| (server, values.iter().map(evidence::persisted_span).collect()))
    };
    Run {
        kind,
        now_us: shown.stage_us,
        search: Vec::new(),
        card,
        panels: panels.into_iter().flatten().collect(),
        unsaved: (0..MAX_STORES).filter_map(unsaved).collect(),
    }
}

fn search_status_texts(build: &Build) -> Vec<Text> {
    let search = &build.search;
    vec![search::search_title(search).into(), search::describe_remaining_time(search)]
}

fn test_run_view(state: &State, shown: &ShownRun, program: &Program) -> Run {
    let mut card = test_card(state, shown, program);
    if let Some(sharded) = &shown.sharded {
        add_group_controls(&mut card, sharded);
    }
    let selected = card.steps.iter().find(|step| step.is_selected);
    let at = shown.stage_us.or_else(|| selected?.us);
    let is_own = shown.saved.is_none();
    let story = shown.story().map(|story| story_panel(shown, story, card.label.clone()));
    let faults = faults_panel(shown, program).filter(|_| story.is_none());
    let panels = vec![
        story,
        client_panel(program, shown),
        disk_panel(shown),
        server::fields_panel(shown),
        faults,
        // For a saved run, hide the output panel if it is empty. Also hide the reload panel,
        // because the user cannot rebuild that run's program.
        (is_own || !shown.output.is_empty()).then(|| output_panel(shown, at)),
        (is_own && state.kit.is_none()).then_some(Panel::Reload),
        (shown.bytes_read > Some(0)).then_some(Panel::Save),
    ];
    let build = state.build.as_ref().filter(|_| is_own);
    Run {
        search: build.map(search_status_texts).unwrap_or_default(),
        ..base_run_view(RunKind::Test, shown, card, panels)
    }
}

/// Names the Raft group that the diagram shows, and adds a button for each of the others.
fn add_group_controls(card: &mut Card, sharded: &ShardedRun) {
    let name = |group| Text::from(group_name(group));
    let shown_name = name(sharded.shown);
    card.label = Some(match card.label.take() {
        Some(test) => Arg::join(key!("pair-dot"), [test, shown_name]),
        None => shown_name,
    });
    for &group in sharded.groups.iter().filter(|group| **group != sharded.shown) {
        card.buttons.push(new_button(
            "lab-group",
            "chevron",
            name(group),
            Command::ShowGroup(group),
        ));
    }
    card.notes.push(t(key!("run-one-group")));
    if sharded.shown != sharded.initial {
        for step in &mut card.steps {
            step.server = None;
        }
    }
}

fn test_card(state: &State, shown: &ShownRun, program: &Program) -> Card {
    let cause = shown.cause.as_ref();
    let (title, tone) = match (cause, &shown.result) {
        (Some(cause), _) => (cause.title().into(), None),
        (None, Some(result)) if result.has_passed => (t(key!("run-passed")), Some("is-live")),
        (None, Some(_)) => (t(key!("run-plain")), Some("is-live")),
        (None, None) => (t(key!("run-again")), None),
    };
    let steps = explanation_steps(shown, Some(program));
    let context = shown.result.as_ref().map(|result| &result.context);
    let mut notes: Vec<Text> =
        context.into_iter().flat_map(FailureContext::observations).map(Text::from).collect();
    let is_staged = shown.stage_us.is_some();
    if is_staged && !shown.schedule.has_delays() && shown.story().is_none() {
        notes.push(t(key!("run-no-time")));
    }
    let last_us = steps.iter().rev().find_map(|step| step.us);
    let advice = match cause {
        None => shown.result.as_ref().and_then(|run| Some(run.inconclusive?.describe().into())),
        // The steps or the ending already show the blocked goroutines and the failure message.
        Some(
            Cause::Crash(Crash::Timeout(_))
            | Cause::Blocked(_)
            | Cause::UnitTest(_)
            | Cause::TesterCheck(_),
        ) => None,
        Some(cause) if cause.is_unexplained_panic() => None,
        Some(cause) => Some(cause.detail().into()),
    };
    Card {
        quote: cause.and_then(|cause| quote_failure(program, cause, context, CONTEXT_LINES)),
        ending: describe_test_outcome(shown, last_us),
        can_play: is_staged && last_us.is_some(),
        buttons: run_navigation_buttons(state),
        is_taken_over: shown.is_taken_over,
        advice,
        steps,
        notes,
        ..new_card(
            tone,
            Some(t(message!(
                "run-of",
                test = state.test_name().unwrap_or_default(),
                number = Arg::Number(shown.schedule.number.into())
            ))),
            title,
        )
    }
}

/// The steps that led to the bug. Source lines are included only if `program` is given.
fn explanation_steps(shown: &ShownRun, program: Option<&Program>) -> Vec<Step> {
    let Some(cause) = &shown.cause else {
        return Vec::new();
    };
    let steps = steps::build_steps(cause);
    let selected = match shown.stage_us {
        // No step is selected if the playback time does not match any step.
        Some(now) => steps.iter().rposition(|step| step.us == Some(now)),
        None => steps::initial_step_index(&steps, cause),
    };
    let step = |(nth, step): (usize, steps::Step)| {
        let is_selected = Some(nth) == selected;
        // The top of the card already shows the guilty line in its context.
        let is_expanded = is_selected && step.code.as_ref() != cause.code();
        let around = if is_expanded { CONTEXT_LINES } else { 0 };
        let code = program.zip(step.code.as_ref());
        let facts = step.moment.and_then(|nth| shown.evidence.get(nth)?.as_ref());
        Step {
            is_proof: step.is_proof,
            is_selected,
            evidence: facts.map(|facts| evidence::evidence_view(facts, step.us.unwrap_or(0))),
            quote: code
                .map(|(program, code)| quote_source(program, code, function_label(code), around)),
            ..new_step(step.title, step.us, step.server)
        }
    };
    steps.into_iter().enumerate().map(step).collect()
}

pub(super) fn function_label(code: &Code) -> Text {
    let name = Text::from(code.function.as_str());
    if code.callers.is_empty() {
        return name;
    }
    let callers = t(message!("report-callers", lines = code.callers.join(", ")));
    Arg::join(key!("pair-comma"), [name, callers])
}

fn run_navigation_buttons(state: &State) -> Vec<Button> {
    let shorter = state.shorter_run().map(|(length, schedule)| {
        let show = Command::Show(schedule_id(schedule));
        new_button(
            "lab-shorter",
            "earlier",
            t(message!(
                "run-shorter",
                time = format_short_duration(length.ms),
                count = count_arg(length.faults)
            )),
            show,
        )
    });
    let next = state
        .next_failed_run()
        .map(|_| new_button("lab-next", "chevron", t(key!("run-next")), Command::Next));
    shorter.into_iter().chain(next).collect()
}

/// Describes how the test ended. For a failed test, this includes the time between the last
/// explanation step (`last_us`) and the failure.
fn describe_test_outcome(shown: &ShownRun, last_us: Option<u64>) -> Option<Remark> {
    let result = shown.result.as_ref()?;
    if result.has_passed {
        return shown
            .cause
            .is_some()
            .then(|| Remark { text: Some(t(key!("run-passes"))), output: None });
    }
    let text = match last_us {
        Some(us) => {
            let later_ms = result.virtual_ms.saturating_sub(us / 1_000);
            t(message!("run-stops", time = format_short_duration(later_ms)))
        }
        None => t(key!("run-fails")),
    };
    Some(Remark { text: Some(text), output: Some(result.reason.clone()?) })
}

fn format_short_duration(ms: u64) -> Message {
    match ms {
        0..2_000 => message!("time-ms", count = Arg::Count(ms)),
        _ => search::format_duration(ms),
    }
}

/// Builds the panel with the program's output around time `us`, or its last lines if `None`.
fn output_panel(shown: &ShownRun, us: Option<u64>) -> Panel {
    let all = &shown.output;
    let now = us.map_or(all.len(), |at| all.partition_point(|(us, _)| *us <= at));
    let near =
        &all[now.saturating_sub(OUTPUT_LINES_BEFORE)..(now + OUTPUT_LINES_AFTER).min(all.len())];
    let lines = shown.bytes_read.map(|_| near.to_vec());
    Panel::Output(Output { us, lines })
}

/// Builds the view of an interactive session without a test.
fn session_view(build: &Build, shown: &ShownRun) -> Run {
    let (title, more) = if build.program.is_tinykv() {
        (key!("stores-title"), key!("stores-title-more"))
    } else {
        (key!("hand-title"), key!("hand-title-more"))
    };
    let card = Card {
        ending: Some(Remark { text: Some(t(more)), output: None }),
        ..new_card(Some("is-live"), None, t(title))
    };
    let panels = vec![
        client_panel(&build.program, shown),
        disk_panel(shown),
        server::fields_panel(shown),
        Some(output_panel(shown, shown.stage_us)),
    ];
    Run {
        search: search_status_texts(build),
        ..base_run_view(RunKind::Servers, shown, card, panels)
    }
}

/// Builds the view of the lesson *Find the line*. It omits the source excerpts that would reveal
/// the answer.
fn lesson_view(shown: &ShownRun, program: &Program, lesson: &Lesson) -> Run {
    let title = shown
        .cause
        .as_ref()
        .map(|cause| cause.title().into())
        .unwrap_or_else(|| t(key!("run-plain")));
    let card = Card {
        can_play: true,
        advice: Some(t(key!("find-task"))),
        steps: explanation_steps(shown, None),
        ..new_card(None, Some(t(key!("find-label"))), title)
    };
    let panels = vec![Some(source_listing_panel(program, lesson)), faults_panel(shown, program)];
    base_run_view(RunKind::Lesson, shown, card, panels)
}
