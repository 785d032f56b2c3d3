//! Converts a logged run to a trace so that the web app can replay it.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use i18n::Message;
use serde::{Deserialize, Serialize};
use trace::Log;

use crate::checker::{Axis, Group, StateChange};
use crate::finding::Finding;
use crate::report::{Proof, Quote};

/// Maximum number of servers that the replay can display.
const MAX_SERVERS: usize = 9;
/// If the first timestamp exceeds this many microseconds (one hour), it is assumed to be wall-clock
/// time, and all timestamps are made relative to the first line.
const WALL_CLOCK_THRESHOLD_US: u64 = 3_600_000_000;
/// The trace header, which maps each Raft state field to its display name.
const KIT_HEADER: &str = concat!(
    r#""kit":{"term":"term","vote":"vote","role":"leads","#,
    r#""commit":"commit","applied":"applied","log":"log"}"#
);

/// The part of a run around a violation, or the end of the run if there is none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedRun {
    /// The description of the violation, or the verdict if there is none.
    pub title: Message,
    /// The likely cause, or `None` if there is no violation.
    pub advice: Option<Message>,
    /// The server states, serialized as trace lines. There are no Raft messages, because logs do
    /// not record them.
    pub lines: Vec<u8>,
    /// Timestamp of the last line, in microseconds.
    pub end_us: u64,
    /// The lines that prove the violation.
    pub moments: Vec<LoggedMoment>,
    /// Whether the log has timestamps. If not, each line counts as 1 ms.
    pub has_times: bool,
    /// The original names of servers S1, S2 and so on. Empty if the log uses single-digit IDs.
    pub names: Vec<String>,
}

/// A line that proves a violation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedMoment {
    /// The original log line.
    pub quote: Quote,
    /// The server number shown in the replay.
    pub server: u32,
    /// When the server entered this state, in microseconds, or `None` if the timeline no longer
    /// includes that change.
    pub us: Option<u64>,
}

/// Maps server indexes in the group to the server numbers shown in the replay.
type Numbering = BTreeMap<usize, u32>;

/// Assigns a display number to each server. If all IDs are single digits, they are used as is.
/// Otherwise the servers are numbered from 1, and their names are returned in that order.
fn number_servers(group: &Group) -> Option<(Numbering, Vec<String>)> {
    let name = |id: usize| String::from_utf8_lossy(group.server_name(id)).into_owned();
    let mut ids: Vec<usize> = group.known_servers().collect();
    ids.sort_by_key(|id| name(*id));
    if ids.len() > MAX_SERVERS {
        return None;
    }
    let digit = |id: &usize| match group.server_name(*id) {
        [digit @ b'0'..=b'9'] => Some((*id, u32::from(digit - b'0'))),
        _ => None,
    };
    Some(match ids.iter().map(digit).collect::<Option<Numbering>>() {
        Some(numbers) => (numbers, Vec::new()),
        None => {
            let names = ids.iter().map(|id| name(*id)).collect();
            (ids.into_iter().zip(1..).collect(), names)
        }
    })
}

impl LoggedRun {
    /// Builds the replay of `group`. Returns `None` if its lines cannot be ordered or it has too
    /// many servers to display.
    pub(crate) fn new(
        group: &Group,
        found: Option<(&Finding, &Proof)>,
        headline: &Message,
    ) -> Option<Self> {
        let timeline = &group.timeline;
        let axis = timeline.time_axis()?;
        let (numbers, names) = number_servers(group)?;
        let mut changes: Vec<&StateChange> = timeline.changes.iter().collect();
        changes.sort_by_key(|change| axis.time_us(change.at));
        let first = axis.time_us(changes.first()?.at);
        let zero = if first > WALL_CLOCK_THRESHOLD_US { first } else { 0 };
        let us = |change: &StateChange| axis.time_us(change.at) - zero;
        let mut lines = format!("{{\"us\":{},{KIT_HEADER}}}\n", first - zero);
        let mut incarnations = [None; MAX_SERVERS + 1];
        for change in &changes {
            let server = *numbers.get(&change.server)?;
            let incarnation = change.incarnation + 1;
            let (us, known) = (us(change), &mut incarnations[server as usize]);
            if known.replace(incarnation) != Some(incarnation) {
                let _ = writeln!(
                    lines,
                    r#"{{"us":{us},"start":{server},"life":{incarnation},"of":0}}"#
                );
            }
            let state = serialize_state(change, &numbers);
            let _ = writeln!(lines, r#"{{"us":{us},"id":{server},"life":{incarnation}{state}}}"#);
        }
        let mut moments = Vec::new();
        if let Some((finding, proof)) = found {
            let (servers, places) = (finding.servers, finding.places);
            let quoted = [(servers.0, places.0), (servers.1, places.1)];
            for ((id, place), quote) in quoted.into_iter().zip(&proof.quotes) {
                moments.push(LoggedMoment {
                    quote: quote.clone(),
                    server: *numbers.get(&id)?,
                    us: timeline.change_at(id, place).map(us),
                });
            }
        }
        let proof = found.map(|(_, proof)| proof);
        Some(Self {
            title: proof.map_or(headline, |proof| &proof.what).clone(),
            advice: proof.map(|proof| proof.cause.clone()),
            lines: lines.into_bytes(),
            end_us: us(changes.last()?),
            moments,
            has_times: axis == Axis::Time,
            names,
        })
    }
}

/// Serializes the known fields of a state, each preceded by a comma.
fn serialize_state(change: &StateChange, numbers: &Numbering) -> String {
    let state = &change.state;
    let mut text = format!(r#","term":{},"leads":{}"#, state.term, state.is_leader());
    // Writing to a `String` cannot fail.
    if let Some(vote) = state.vote {
        let vote = usize::try_from(vote).ok().and_then(|id| numbers.get(&id));
        let _ = write!(text, r#","vote":{}"#, vote.copied().map_or(-1, i64::from));
    }
    for (name, index) in [("commit", state.commit), ("applied", state.applied)] {
        if let Some(index) = index {
            let _ = write!(text, r#","{name}":{index}"#);
        }
    }
    if let Some(Log { terms, last }) = state.known_log() {
        let terms = terms.iter().map(|(index, term)| format!("[{index},{term}]"));
        let terms = terms.collect::<Vec<_>>().join(",");
        let _ = write!(text, r#","last":{last},"log":[{terms}]"#);
    }
    text
}
