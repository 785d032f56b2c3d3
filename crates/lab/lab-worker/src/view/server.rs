//! Panels for the selected server: its fields, its log entries, and the answer to a *Why?*
//! question.

use lab::Program;
use lab_protocol::view::{Answer, Field, Fields, Panel, Step};
use log_check::trace::{LogEntry, ServerField, why::Reason};
use trace::Code;

use super::{new_step, quote_source};
use crate::state::ShownRun;

/// Maximum number of log entries shown.
const MAX_ENTRIES: u64 = 6;

pub(super) fn fields_panel(shown: &ShownRun) -> Option<Panel> {
    let (server, now) = shown.server.zip(shown.stage_us)?;
    let field = |field: ServerField| Field {
        name: field.name,
        value: field.value,
        location: field.code.as_ref().map(Code::place),
        since_us: field.since_us,
    };
    let entry = |entry: LogEntry| {
        let command = entry.command.unwrap_or_else(|| "–".to_owned());
        (format!("{} T{}", entry.index, entry.term), command)
    };
    let fields = shown.fields.fields_at(server, now);
    let entries = shown.fields.entries_at(server, now, MAX_ENTRIES);
    (!fields.is_empty()).then(|| {
        Panel::Fields(Fields {
            server,
            fields: fields.into_iter().map(field).collect(),
            entries: entries.into_iter().map(entry).collect(),
        })
    })
}

pub(super) fn answer_panel(shown: &ShownRun, program: &Program) -> Option<Panel> {
    let (us, answer) = shown.why.as_ref()?;
    let reason = |reason: &Reason| {
        let (title, code) = (reason.sentence.clone().into(), reason.code.as_ref());
        Step {
            is_selected: Some(reason.us) == shown.stage_us,
            quote: code.map(|code| quote_source(program, code, code.function.as_str(), 0)),
            lines: reason.evidence.clone(),
            ..new_step(title, Some(reason.us), Some(reason.store))
        }
    };
    Some(Panel::Answer(Answer {
        number: shown.questions,
        us: *us,
        summary: answer.summary.clone().into(),
        reasons: answer.reasons.iter().map(reason).collect(),
    }))
}
