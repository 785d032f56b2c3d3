//! The history of each server's fields, named as in the student's code.

use std::collections::BTreeMap;

use trace::{Code, Disk, Field, FieldNames, Line, Log, ServerState, StateLine, Timed};

/// Maximum number of recent terms kept per log. Each term has at least one entry, so at least this
/// many entries can be displayed.
const MAX_RETAINED_TERMS: usize = 8;
/// The fields whose changes are recorded.
const RECORDED_FIELDS: [Field; 6] =
    [Field::Term, Field::Vote, Field::Leads, Field::Commit, Field::Applied, Field::Log];

/// The value of one field of a server's Raft state at a point in time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerField {
    /// The name in the student's code, such as `currentTerm`.
    pub name: String,
    /// The value, formatted for display.
    pub value: String,
    /// When the value was set, in virtual microseconds since the start of the run.
    pub since_us: u64,
    /// The source location that set it, if known.
    pub code: Option<Code>,
}

/// An entry in the log of a server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogEntry {
    /// One-based log index.
    pub index: u64,
    /// The term in which the entry was created.
    pub term: u64,
    /// The command passed to `Start`, or `None` if it is unknown or the entry is a no-op.
    pub command: Option<String>,
}

/// A persisted value that differs from the in-memory value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SavedDifference {
    /// The name of the field in the student's code.
    pub name: String,
    /// The persisted value. For a log, this is its last entry.
    pub value: String,
}

/// The history of all server fields in a run.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FieldHistory {
    names: FieldNames,
    /// The changes to each server's fields, in chronological order.
    changes: BTreeMap<(u32, Field), Vec<FieldChange>>,
    /// Each server's logs in chronological order, with timestamps in microseconds.
    logs: BTreeMap<u32, Vec<(u64, Log)>>,
    /// Proposed commands, keyed by index and term. A value is `None` if two leaders proposed
    /// different commands with the same index and term.
    commands: BTreeMap<(u64, u64), Option<String>>,
    /// The last persisted state of each server.
    disks: BTreeMap<u32, Disk>,
    /// Differences between each server's disk and memory, with timestamps in microseconds.
    differences: BTreeMap<u32, Vec<(u64, Vec<SavedDifference>)>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct FieldChange {
    us: u64,
    value: String,
    code: Option<Code>,
}

impl FieldHistory {
    /// Builds the history from the output of one run. Lines that are not trace events are skipped.
    #[must_use]
    pub fn from_trace(lines: &[u8]) -> Self {
        let mut history = Self::default();
        trace::events(lines).for_each(|timed| history.record(&timed));
        history
    }

    /// Updates the history with the next trace event.
    pub fn record(&mut self, timed: &Timed<'_>) {
        match timed.line {
            Line::Command { index, term, command, .. } => {
                let known = self
                    .commands
                    .entry((index, term))
                    .or_insert_with(|| command.map(str::to_owned));
                known.take_if(|known| Some(known.as_str()) != command);
            }
            Line::Kit(ref names) if self.names.0.is_empty() => self.names = names.clone(),
            Line::State(ref state) => self.on_state(timed.us, state),
            // TinyKV only reports its persisted state when a store stops.
            Line::Saved { server, disk, .. } if timed.group == 0 => {
                self.disks.insert(server, disk);
                // Assume that disk and memory match until the next state line, because the state
                // that was just persisted may not have been reported yet.
                self.set_saved_differences(server, timed.us, Vec::new());
            }
            _ => {}
        }
    }

    /// Returns a server's fields at time `us`.
    #[must_use]
    pub fn fields_at(&self, server: u32, us: u64) -> Vec<ServerField> {
        let field = |(field, name): &(Field, String)| {
            let changes = self.changes.get(&(server, *field))?;
            let past = changes.partition_point(|change| change.us <= us);
            let change = changes.get(past.checked_sub(1)?)?;
            Some(ServerField {
                name: name.clone(),
                value: change.value.clone(),
                since_us: change.us,
                code: change.code.clone(),
            })
        };
        self.names.0.iter().filter_map(field).collect()
    }

    /// Returns a server's last `count` entries at time `us`, oldest first. The result is empty if
    /// the trace contains no commands.
    #[must_use]
    pub fn entries_at(&self, server: u32, us: u64, count: u64) -> Vec<LogEntry> {
        let logs = self.logs.get(&server).map_or(&[][..], Vec::as_slice);
        let log = logs[..logs.partition_point(|(since, _)| *since <= us)].last();
        let Some((_, log)) = log.filter(|_| self.commands.values().any(Option::is_some)) else {
            return Vec::new();
        };
        let entry = |index: u64| {
            let term = log.reported_term(index)?;
            let command = self.commands.get(&(index, term)).cloned().flatten();
            Some(LogEntry { index, term, command })
        };
        let first = log.last.saturating_sub(count).saturating_add(1);
        (first..=log.last).filter_map(entry).collect()
    }

    /// Returns a server's persisted values that differ from memory at time `us`.
    #[must_use]
    pub fn saved_differences_at(&self, server: u32, us: u64) -> &[SavedDifference] {
        let all = self.differences.get(&server).map_or(&[][..], Vec::as_slice);
        let newest = all[..all.partition_point(|(since, _)| *since <= us)].last();
        newest.map_or(&[], |(_, differences)| differences)
    }

    fn set_saved_differences(&mut self, server: u32, us: u64, differences: Vec<SavedDifference>) {
        if self.saved_differences_at(server, u64::MAX) != differences {
            let all = self.differences.entry(server).or_default();
            all.push((us, differences));
        }
    }

    fn on_state(&mut self, us: u64, state: &StateLine<'_>) {
        if let Some(disk) = self.disks.get(&state.server) {
            self.set_saved_differences(
                state.server,
                us,
                diff_saved_state(*disk, state, &self.names),
            );
        }
        let logs = self.logs.entry(state.server).or_default();
        if let Some(Log { terms, last }) = state.known_log() {
            let terms = terms[terms.len().saturating_sub(MAX_RETAINED_TERMS)..].to_vec();
            let log = Log { terms, last: *last };
            if logs.last().is_none_or(|(_, newest)| *newest != log) {
                logs.push((us, log));
            }
        }
        for field in RECORDED_FIELDS {
            let Some(value) = format_field(state, field) else {
                continue;
            };
            let changes = self.changes.entry((state.server, field)).or_default();
            if changes.last().is_some_and(|last| last.value == value) {
                continue;
            }
            let mut code = state.causes.assignment(field);
            if field == Field::Log {
                code = code.or_else(|| state.causes.assignment(Field::Truncate));
            }
            changes.push(FieldChange { us, value, code });
        }
    }
}

/// Formats a field for display, or returns `None` if it is unknown.
fn format_field(state: &ServerState, field: Field) -> Option<String> {
    match field {
        Field::Leads => Some(if state.leads? { "leader" } else { "not leader" }.to_owned()),
        Field::Log => state.known_log().map(format_log),
        _ => state.format_field(field),
    }
}

/// Returns the persisted values that differ from `state`.
pub(crate) fn diff_saved_state(
    disk: Disk,
    state: &ServerState,
    names: &FieldNames,
) -> Vec<SavedDifference> {
    let term = (disk.term != state.term).then(|| disk.term.to_string());
    let vote = disk.vote.filter(|_| state.vote.is_some() && state.vote != disk.vote);
    let log = disk.last.zip(state.known_log()).and_then(|((index, term), log)| {
        let has_other_term = term > 0 && log.terms.last().is_some_and(|(_, last)| *last != term);
        (index != log.last || has_other_term).then(|| format_last_entry(index, term))
    });
    [(Field::Term, term), (Field::Vote, vote.map(|vote| vote.to_string())), (Field::Log, log)]
        .into_iter()
        .filter_map(|(field, value)| {
            Some(SavedDifference { value: value?, name: names.display_name(field).to_owned() })
        })
        .collect()
}

/// Formats a log of which only the last entry is known. `term` is 0 if it is unknown.
fn format_last_entry(index: u64, term: u64) -> String {
    match (index, term) {
        (0, _) => "[]".to_owned(),
        (_, 0) => format!("… {index}"),
        _ => format!("… {index}: T{term}"),
    }
}

/// Formats a log as index ranges with their terms, such as `1–4: T1, 5: T3`.
fn format_log(log: &Log) -> String {
    /// Number of recent terms shown.
    const MAX_DISPLAYED_TERMS: usize = 3;
    let run = |(first, end, term)| {
        if first == end { format!("{end}: T{term}") } else { format!("{first}–{end}: T{term}") }
    };
    let older = log.terms.len().saturating_sub(MAX_DISPLAYED_TERMS);
    let runs: Vec<String> = log.reported_spans().skip(older).map(run).collect();
    let prefix = if older > 0 { "… " } else { "" };
    if runs.is_empty() { "[]".to_owned() } else { format!("{prefix}{}", runs.join(", ")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE_TRACE: &str = r#"{"us":1,"kit":{"term":"currentTerm",
"vote":"votedFor","role":"state","log":"l"}}
{"us":2,"id":3,"incarnation":1,"term":0,"vote":-1,"leads":false,"last":0,"log":[]}
{"us":50,"id":3,"incarnation":1,"term":1,"vote":-1,"leads":false,"last":0,
"by":{"term":"raft.go:12"}}
{"us":70,"id":3,"incarnation":1,"term":1,"vote":2,"last":5,"log":[[1,1],[5,3]],
"by":{"vote":"raft.go:15","log":"raft.go:30"}}"#;

    #[test]
    fn tracks_field_name_value_and_source_line() {
        let history = FieldHistory::from_trace(SAMPLE_TRACE.replace(",\n", ",").as_bytes());
        let at = |us| -> Vec<String> {
            let fields = history.fields_at(3, us).into_iter();
            let describe = |field: ServerField| {
                let line = field.code.map_or(0, |code| code.line);
                format!("{}={}@{}:{line}", field.name, field.value, field.since_us)
            };
            fields.map(describe).collect()
        };
        assert_eq!(
            at(60),
            ["currentTerm=1@50:12", "votedFor=-1@2:0", "state=not leader@2:0", "l=[]@2:0"]
        );
        assert_eq!(at(70)[1], "votedFor=2@70:15");
        assert_eq!(at(70)[3], "l=1–4: T1, 5: T3@70:30");
        assert!(at(1).is_empty() && history.fields_at(4, 70).is_empty());
    }

    #[test]
    fn entry_omits_command_when_leaders_conflict() {
        let commands = r#"
{"us":60,"command":4,"to":1,"in":1,"is":104}
{"us":61,"command":5,"to":1,"in":1,"is":105}
{"us":62,"command":3,"to":1,"in":1,"is":103}
{"us":63,"command":3,"to":2,"in":1,"is":999}"#;
        let history =
            FieldHistory::from_trace((SAMPLE_TRACE.replace(",\n", ",") + commands).as_bytes());
        let entries: Vec<_> = history
            .entries_at(3, 70, 3)
            .into_iter()
            .map(|entry| (entry.index, entry.term, entry.command))
            .collect();
        let known = Some("104".to_owned());
        assert_eq!(entries, [(3, 1, None), (4, 1, known), (5, 3, None)]);
        assert_eq!(history.entries_at(3, 60, 3), []);
    }
}
