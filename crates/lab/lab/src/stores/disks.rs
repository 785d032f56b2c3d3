//! The rows in the databases of each store over time.

use std::collections::BTreeMap;

use trace::{Line, Row, Timed, from_hex};

/// A row of a database.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DiskRow {
    /// The raw key.
    pub key: Box<[u8]>,
    /// The value. The trace truncates long values.
    pub value: Box<[u8]>,
    /// The size of the whole value, in bytes.
    pub size: u64,
}

impl DiskRow {
    /// Converts a traced row. Returns `None` if the row records a deletion.
    pub(super) fn from_row((key, value, size): &Row<'_>) -> Option<Self> {
        Some(Self { key: from_hex(key).into(), value: from_hex((*value)?).into(), size: *size })
    }

    /// Whether the value is complete, as opposed to truncated.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.value.len() as u64 >= self.size
    }
}

/// The history of one key: the time in microseconds and the row, or `None` for a deletion.
type Versions = Vec<(u64, Option<DiskRow>)>;
/// A key, and whether it is in the Raft log database.
type DiskKey = (Box<[u8]>, bool);

/// The history of every store's database rows during a run.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DiskHistory {
    stores: BTreeMap<u32, BTreeMap<DiskKey, Versions>>,
}

impl DiskHistory {
    /// Records the database writes in a trace event, if any.
    pub fn apply(&mut self, timed: &Timed<'_>) {
        let Line::DiskWrite { store, is_raft, ref rows, is_whole } = timed.line else {
            return;
        };
        let keys = self.stores.entry(store).or_default();
        if is_whole {
            for ((_, is_raft_key), versions) in keys.iter_mut() {
                if *is_raft_key == is_raft {
                    versions.push((timed.us, None));
                }
            }
        }
        for row in rows {
            let versions = keys.entry((from_hex(row.0).into(), is_raft)).or_default();
            versions.push((timed.us, DiskRow::from_row(row)));
        }
    }

    /// The rows of a store at time `us`, ordered by key, each with whether it is in the Raft log
    /// database. Returns `None` if the trace has no data for the store.
    #[must_use]
    pub fn rows_at(&self, store: u32, us: u64) -> Option<Vec<(&DiskRow, bool)>> {
        let rows = self.stores.get(&store)?.iter().filter_map(|((_, is_raft), versions)| {
            let past = versions.partition_point(|(since, _)| *since <= us);
            let (_, row) = versions[..past].last()?;
            Some((row.as_ref()?, *is_raft))
        });
        Some(rows.collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUN: &str = r#"{"us":1,"disk":2,"raft":false,"rows":[["62","31",1]],"whole":true}
{"us":2,"disk":2,"raft":true,"rows":[["61","",0]],"whole":true}
{"us":3,"disk":2,"raft":false,"rows":[["62","32",1],["63","33",900]]}
{"us":4,"disk":2,"raft":false,"rows":[["62",null,0]]}
{"us":5,"disk":2,"raft":false,"rows":[],"whole":true}"#;

    #[test]
    fn rows_reflect_writes_up_to_given_time() {
        let mut history = DiskHistory::default();
        trace::events(RUN.as_bytes()).for_each(|timed| history.apply(&timed));
        let at = |us| {
            let rows = history.rows_at(2, us).expect("store 2 should have data");
            let text = |(row, _): &(&DiskRow, bool)| [&row.key[..], &row.value].concat();
            String::from_utf8(rows.iter().flat_map(text).collect()).expect("output should be UTF-8")
        };
        assert_eq!([0, 1, 2, 3, 4, 5].map(at), ["", "b1", "ab1", "ab2c3", "ac3", "a"]);
        assert_eq!(history.rows_at(1, 5), None);
    }
}
