//! The panel that shows the fields and log entries of the selected server.

use lab_protocol::view::{Field, Fields, Panel};
use trace::Code;
use trace_check::{LogEntry, ServerField};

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
