//! Accounts for each of the course's tests. `cargo xtask course --list` prints this table.

use super::tinykv;

/// A TinyKV test and its Rust port.
struct Row {
    /// The course's test name, without the `Test` prefix.
    course: &'static str,
    ours: &'static str,
    /// How the port differs from the original.
    difference: &'static str,
}

/// Defines the table rows. A row that names a missing test fails to compile.
macro_rules! rows {
    ($($course:literal = $ours:ident: $difference:literal,)*) => {
        /// All ported tests, in the order in which they appear in TinyKV.
        static ROWS: &[Row] = &[$(Row {
            course: $course,
            ours: {
                const _: fn() = tinykv::$ours;
                stringify!($ours)
            },
            difference: $difference,
        }),*];
    };
}

rows! {
    "PeerStorageTerm" = peer_storage_term:
        "tested through appends, which require matching terms; compacted entries are committed",
    "PeerStorageEntries" = peer_storage_entries:
        "tested through rejections; a follower that needs a compacted entry gets a snapshot",
    "PeerStorageAppend" = peer_storage_append:
        "a leader sends the entries, which may replace only uncommitted ones",
    "PeerStorageClearMeta" = peer_storage_clear_meta:
        "the entries of a write share one row; a tombstone keeps the peer's term and vote",
    "BootstrapStore" = bootstrap_store:
        "the store ID and the first region are written atomically",
    "CheckKeyInRegion" = check_key_in_region:
        "reads test the half-open range and splits its interior; the end key is always excluded",
    "IsInitialMsg" = is_initial_msg:
        "tests whether a message creates a peer",
    "EpochStale" = epoch_stale:
        "tests whether a removed peer is notified of its removal",
    "CheckRegionEpoch" = check_region_epoch:
        "scheduler steps must match both epoch fields; compaction carries no epoch",
    "RaftstoreErrToPbError" = raftstore_err_to_pb_error:
        "errors are structured values and need no conversion",
    "GcRaftLog" = gc_raft_log:
        "compaction commands are log entries",
    "SplitCheck" = split_check:
        "keys have no versions, so the split key is a whole key",
    "SnapGenMeta" = snap_gen_meta:
        "a snapshot is a list of chunks instead of one file per column family",
    "SnapDisplayPath" = snap_display_path:
        "a snapshot is stored in rows instead of files",
    "SnapFile" = snap_file:
        "the snapshot is sent to a previously isolated store, with and without data",
}

/// Converts `PeerStorageTerm` to `peer_storage_term`.
fn snake_case(name: &str) -> String {
    let mut snake = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.extend(letter.to_lowercase());
    }
    snake
}

#[test]
fn ports_keep_course_test_names() {
    for row in ROWS {
        assert_eq!(row.ours, snake_case(row.course));
    }
}

#[test]
fn table_lists_every_course_test() {
    let line = |row: &Row| {
        let Row { course, ours, difference } = row;
        format!("| {course} | `tinykv::{ours}` | {difference} |")
    };
    let lines: Vec<String> = ROWS.iter().map(line).collect();
    let columns = ["Course test", "Ported test", "Differences"];
    doc_table::print_course_tests("TinyKV raftstore unit tests", &columns, &lines, 15);
}
