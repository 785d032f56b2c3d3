//! Reads the trace of a finished run for its report.

mod ending;
mod events;
mod evidence;
mod faults;
mod messages;
mod servers;
#[cfg(test)]
mod tests;

use std::borrow::Cow;

use i18n::{format::truncate, key, message};
use lab::{Cause, Crash, Program, RunResult};
use lab_protocol::{
    report::{Findings, ReportEvent, Story, TimedText},
    view::{Remark, Text},
};
use trace::{Code, isolate_group, shard_groups};
use types::time::US_PER_MS;

use self::events::{TraceEvent, TraceIndex};
use crate::view::{function_label, quote_failure, quote_source, search::format_short_duration, t};

/// Source lines quoted before and after the line of an event.
const CONTEXT_LINES: u32 = 3;
/// Output lines shown before and after an event.
const OUTPUT_LINES_BEFORE: usize = 14;
const OUTPUT_LINES_AFTER: usize = 4;
/// Longer lines of output are truncated.
const MAX_LINE_CHARS: usize = 300;

pub(crate) fn read(result: &RunResult, program: &Program) -> Findings {
    let cause = result.cause.as_ref();
    let trace = relevant_trace(result);
    let index = TraceIndex::new(&trace);
    let moments = cause.map_or(&[][..], Cause::moments);
    let mut notes: Vec<Text> =
        result.context.lead_up.iter().map(|event| event.describe().into()).collect();
    let (heading, events, messages) = if moments.is_empty() {
        let mut events = index.last_events();
        let quiet_us = events.last().map_or(0, |event| event.us);
        let messages = messages::last_messages(&index, program, quiet_us, index.end_us(result));
        events.extend(index.final_events(result));
        if index.ends_at_shutdown() {
            notes.push(t(key!("events-shutdown")));
        }
        (key!("events-last"), events, messages)
    } else {
        (key!("events-proof"), index.violation_events(moments), None)
    };
    let guilty_line = cause.and_then(Cause::code);
    let guilty_event =
        events.iter().rposition(|event| event.code.is_some() && event.code.as_ref() == guilty_line);
    let last_proof = events.iter().rposition(|event| event.is_proof);
    let quote = match (cause, guilty_event) {
        (Some(cause), None) => quote_failure(program, cause, &result.context, CONTEXT_LINES),
        _ => None,
    };
    Findings {
        quote,
        advice: advice(result),
        outcome: outcome(result, moments.iter().map(|moment| moment.us).max()),
        end: result.context.end.as_ref().map(|end| end.text.clone().into()),
        heading: t(heading),
        initial_event: guilty_event.or(last_proof).unwrap_or(events.len().saturating_sub(1)),
        events: describe_events(events, &index, result, program),
        notes,
        story: story(result),
        messages,
    }
}

/// The groups of a sharding lab number their servers alike, so the events of a violation can only
/// be found in the trace of its own group.
fn relevant_trace(result: &RunResult) -> Cow<'_, [u8]> {
    if let Some(Cause::Rule(violation)) = &result.cause
        && let Some(group) = violation.group()
        && shard_groups(&result.lines).any(|other| other == group)
    {
        return isolate_group(&result.lines, group).into();
    }
    Cow::Borrowed(&result.lines)
}

fn describe_events(
    events: Vec<TraceEvent>,
    index: &TraceIndex<'_>,
    result: &RunResult,
    program: &Program,
) -> Vec<ReportEvent> {
    let output: Vec<_> = result.output().collect();
    let tables = servers::tables_after(index.trace, &events);
    let describe = |(event, groups): (TraceEvent, _)| ReportEvent {
        title: event.title,
        us: event.us,
        is_proof: event.is_proof,
        facts: evidence::build_facts(&event.evidence.unwrap_or_default(), event.us),
        quote: event
            .code
            .map(|code| quote_source(program, &code, function_label(&code), CONTEXT_LINES)),
        groups,
        faults: faults::latest(&index.actions, event.us),
        output: output_around(&output, event.us),
    };
    events.into_iter().zip(tables).map(describe).collect()
}

fn output_around(output: &[(u64, &[u8])], event_us: u64) -> Vec<TimedText> {
    let next = output.partition_point(|(us, _)| *us <= event_us);
    output
        .iter()
        .take(next + OUTPUT_LINES_AFTER)
        .skip(next.saturating_sub(OUTPUT_LINES_BEFORE))
        .map(|&(us, line)| TimedText {
            us,
            text: truncate(&lab::plain_text(line), MAX_LINE_CHARS).into(),
        })
        .collect()
}

fn advice(result: &RunResult) -> Option<Text> {
    match &result.cause {
        None => Some(result.inconclusive?.describe().into()),
        // The events or the outcome already show the blocked goroutines and the failure message.
        Some(
            Cause::Crash(Crash::Timeout(_))
            | Cause::Blocked(_)
            | Cause::UnitTest(_)
            | Cause::TesterCheck(_),
        ) => None,
        Some(cause) if cause.is_unexplained_panic() => None,
        Some(cause) => Some(cause.detail().into()),
    }
}

/// Describes how the test ended, and how long after the violation.
fn outcome(result: &RunResult, violation_us: Option<u64>) -> Option<Remark> {
    if result.has_passed && result.cause.is_some() {
        return Some(Remark { text: Some(t(key!("run-passes"))), output: None });
    }
    let text = match violation_us {
        Some(us) => {
            let later_ms = result.virtual_ms.saturating_sub(us / US_PER_MS);
            t(message!("run-stops", time = format_short_duration(later_ms)))
        }
        None => t(key!("run-fails")),
    };
    Some(Remark { text: Some(text), output: Some(result.reason.clone()?) })
}

fn story(result: &RunResult) -> Option<Story> {
    let story = result.story.as_ref()?;
    let mut text = vec![Text::from(story.title())];
    text.extend(story.lines().map(Text::from));
    if let Some(cause) = &result.cause {
        text.push(cause.title().into());
        text.extend(cause.code().and_then(Code::known_place).map(Text::from));
    }
    text.extend(result.reason.clone().map(Text::from));
    let steps = story.steps().map(|(us, text)| TimedText { us, text: text.into() }).collect();
    Some(Story { title: story.title().into(), steps, text })
}
