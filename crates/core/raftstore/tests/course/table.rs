//! The source of the test table in `docs/course-tests.md`.

use crate::tinykv;

/// A course test and its port.
struct Row {
    /// The course's test name, without the `Test` prefix.
    course: &'static str,
    ours: &'static str,
    /// How the port differs from the original.
    different: &'static str,
}

/// Defines the table rows. A row that names a missing test fails to compile.
macro_rules! rows {
    ($($course:literal = $ours:ident: $different:literal,)*) => {
        /// Every test, in the order of the course's files.
        static ROWS: &[Row] = &[$(Row {
            course: $course,
            ours: {
                const _: fn() = tinykv::$ours;
                stringify!($ours)
            },
            different: $different,
        }),*];
    };
}

rows! {
    "PeerStorageTerm" = peer_storage_term:
        "tested through appends: they fit only where terms agree; compacted entries are committed",
    "PeerStorageEntries" = peer_storage_entries:
        "tested through refusals of followers: one that needs a compacted entry gets a snapshot",
    "PeerStorageAppend" = peer_storage_append:
        "a leader sends the entries; they replace only uncommitted ones, or the store would stop",
    "PeerStorageClearMeta" = peer_storage_clear_meta:
        "all entries of a write are one row; a tombstone stays, with the peer's term and vote",
    "BootstrapStore" = bootstrap_store:
        "identity and first region are one write, so a start is never half done",
    "CheckKeyInRegion" = check_key_in_region:
        "a read tests the half-open range, and a split its inside; no command includes the end key",
    "IsInitialMsg" = is_initial_msg:
        "tests whether a message creates a peer",
    "EpochStale" = epoch_stale:
        "tests whether a removed peer is told of its removal",
    "CheckRegionEpoch" = check_region_epoch:
        "steps of the scheduler must fit both parts of the epoch; a compaction names no epoch",
    "RaftstoreErrToPbError" = raftstore_err_to_pb_error:
        "errors are values with fields, and are sent unchanged",
    "GcRaftLog" = gc_raft_log:
        "compactions are entries of the log",
    "SplitCheck" = split_check:
        "keys have no versions, so the split key is a whole key",
    "SnapGenMeta" = snap_gen_meta:
        "a snapshot is a list of chunks, and not one file for each column family",
    "SnapDisplayPath" = snap_display_path:
        "a snapshot is stored in rows, and not in files",
    "SnapFile" = snap_file:
        "the snapshot is sent to a store that was cut off, with and without data",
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
    assert_eq!(ROWS.len(), 15);
    for row in ROWS {
        assert_eq!(row.ours, snake_case(row.course));
    }
}

#[test]
fn the_page_of_course_tests_has_every_row_as_it_is() {
    let page = include_str!("../../../../../docs/reference/course-tests.md");
    let part = page
        .split("\n## ")
        .find(|part| part.starts_with("Part B.3:"));
    let written: Vec<&str> = part
        .expect("part B.3")
        .lines()
        .filter(|line| line.starts_with('|') && line.contains("`tinykv::"))
        .collect();
    let line = |row: &Row| {
        let Row {
            course,
            ours,
            different,
        } = row;
        format!("| {course} | `tinykv::{ours}` | {different} |")
    };
    let lines: Vec<String> = ROWS.iter().map(line).collect();
    assert_eq!(written, lines);
}
