//! Compares a server's persisted state with its state in memory.

use trace::{Disk, Field, FieldNames, ServerState};

/// A persisted value that differs from the in-memory value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SavedDifference {
    /// The name of the field in the student's code.
    pub name: String,
    /// The persisted value. For a log, this is its last entry.
    pub value: String,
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
