//! The table of ported TinyKV tests, each with the injected bugs that it must detect.

use std::panic::{self, AssertUnwindSafe};

use super::{
    balance, regions,
    variant::{BUGS, Variant},
};

struct Row {
    name: &'static str,
    /// The name of the course test, without `Test`.
    course: &'static str,
    script: fn(Variant),
    /// A description for `cargo xtask course --list`.
    description: &'static str,
    /// The bugs that must make this test fail, as named in [`BUGS`].
    fails_with: &'static [&'static str],
}

macro_rules! rows {
    ($($name:ident = $course:literal, $script:path: $description:literal,
        fails_with: [$($bug:literal),+];)*) => {
        /// All ported tests, in the order in which they appear in TinyKV.
        static ROWS: &[Row] = &[$(Row {
            name: stringify!($name),
            course: $course,
            script: $script,
            description: $description,
            fails_with: &[$($bug),+],
        }),*];

        $(
            #[test]
            fn $name() {
                $script(Variant::CORRECT);
            }
        )*
    };
}

rows! {
    region_not_update_3c = "RegionNotUpdate3C", regions::region_not_update:
        "identical heartbeats are repeated",
        fails_with: ["a heartbeat without a new epoch is rejected"];
    region_update_version_3c = "RegionUpdateVersion3C", regions::region_update_version:
        "a later version is accepted",
        fails_with: ["version and conf_ver must increase together"];
    region_with_stale_version_3c = "RegionWithStaleVersion3C", regions::region_with_stale_version:
        "an earlier version is rejected regardless of conf_ver",
        fails_with: ["every heartbeat is accepted"];
    region_update_version_and_confver_3c = "RegionUpdateVersionAndConfver3C",
        regions::region_update_version_and_confver:
        "version and conf_ver increase together",
        fails_with: ["version and conf_ver must not increase together"];
    region_with_stale_conf_ver_3c = "RegionWithStaleConfVer3C", regions::region_with_stale_conf_ver:
        "an earlier conf_ver is rejected",
        fails_with: ["every heartbeat is accepted"];
    region_add_pending_peer_3c = "RegionAddPendingPeer3C", regions::region_add_pending_peer:
        "a peer falls behind, at the same epoch",
        fails_with: ["the scheduler ignores pending peers"];
    region_remove_pending_peer_3c = "RegionRemovePendingPeer3C",
        regions::region_remove_pending_peer:
        "a pending peer catches up",
        fails_with: ["the scheduler ignores pending peers"];
    region_remove_peers_3c = "RegionRemovePeers3C", regions::region_remove_peers:
        "two peers are missing, at the same epoch",
        fails_with: ["a heartbeat without a new epoch is rejected"];
    region_add_back_peers_3c = "RegionAddBackPeers3C", regions::region_add_back_peers:
        "the missing peers return, at the same epoch",
        fails_with: ["a heartbeat without a new epoch is rejected"];
    region_change_leader_3c = "RegionChangeLeader3C", regions::region_change_leader:
        "the leader changes",
        fails_with: ["the scheduler ignores the leader"];
    region_change_approximate_size_3c = "RegionChangeApproximateSize3C",
        regions::region_change_approximate_size:
        "the approximate size grows to 144",
        fails_with: ["the scheduler does not count regions for each store"];
    region_counts_3c = "RegionCounts3C", regions::region_counts:
        "region and leader counts per store",
        fails_with: ["the scheduler does not count regions for each store"];
    region_get_regions_3c = "RegionGetRegions3C", regions::region_get_regions:
        "all regions, in key order",
        fails_with: ["heartbeats of the third region are lost"];
    region_get_stores_3c = "RegionGetStores3C", regions::region_get_stores:
        "leaders and followers per store",
        fails_with: ["the scheduler ignores the leader"];
    region_get_stores_info_3c = "RegionGetStoresInfo3C", regions::region_get_stores_info:
        "the counts of each store match its regions",
        fails_with: ["the scheduler does not count regions for each store"];
    heartbeat_split_3c = "HeartbeatSplit3C", regions::heartbeat_split:
        "one half of a split reports first, with the old epoch",
        fails_with: ["a new region must be newer than what it covers"];
    region_split_and_merge_3c = "RegionSplitAndMerge3C", regions::region_split_and_merge:
        "7 rounds of splits, 7 of merges, 14 of both",
        fails_with: ["a region that covers others is rejected"];
    concurrent_handle_region_3c = "ConcurrentHandleRegion3C", regions::concurrent_handle_region:
        "three heartbeats without an epoch, then 2,000 in mixed order",
        fails_with: ["an empty epoch is rejected"];
    replicas1_3c = "Replicas13C", balance::replicas1:
        "one replica moves from the fullest store to the emptiest one that is up",
        fails_with: ["a move must even out ten times its size"];
    replicas3_3c = "Replicas33C", balance::replicas3:
        "one of three replicas moves, and none to a fuller store",
        fails_with: ["every move is allowed"];
    replicas5_3c = "Replicas53C", balance::replicas5:
        "one of five replicas moves",
        fails_with: ["replicas go to fuller stores"];
    replace_pending_region_3c = "ReplacePendingRegion3C", balance::replace_pending_region:
        "the region with a pending peer moves; unlike the original, also ahead of another follower",
        fails_with: ["the scheduler ignores pending peers"];
}

impl Row {
    /// Runs this test with the named bug and returns its failure message, or `None` if it passes.
    fn failure_with_bug(&self, bug: &str) -> Option<String> {
        let variant = BUGS.iter().find(|(name, _)| *name == bug);
        let (_, variant) = variant.expect("unknown bug name");
        let failure = panic::catch_unwind(AssertUnwindSafe(|| (self.script)(*variant))).err()?;
        let message = failure.downcast_ref::<String>().map(String::as_str);
        let message = message.or_else(|| failure.downcast_ref::<&str>().copied());
        Some(message.unwrap_or_default().replace('\n', " "))
    }

    /// Formats this test as a table row for `cargo xtask course --list`.
    fn markdown_row(&self) -> String {
        let (course, name, description) = (self.course, self.name, self.description);
        let bugs = self.fails_with.join("; ");
        format!("| {course} | `tinykv::{name}` | {description} | {bugs} |")
    }
}

/// Checks that each test fails with every bug listed for it, and writes a table of the failure
/// messages to `target/`.
#[test]
#[expect(clippy::disallowed_methods, reason = "writes a report for developers")]
fn each_test_detects_its_listed_bugs() {
    let mut table =
        "| course test | our test | broken | symptom |\n| --- | --- | --- | --- |\n".to_owned();
    let mut undetected = Vec::new();
    for row in ROWS {
        for bug in row.fails_with {
            let symptom = row.failure_with_bug(bug);
            let (course, name) = (row.course, row.name);
            let message = symptom.as_deref().unwrap_or("nothing");
            table += &format!("| Test{course} | `tinykv::{name}` | {bug} | {message} |\n");
            if symptom.is_none() {
                undetected.push(format!("{name}: {bug}"));
            }
        }
    }
    let target = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../target");
    std::fs::create_dir_all(target).expect("failed to create target directory");
    std::fs::write(format!("{target}/course-tinykv-3c.md"), table).expect("failed to write report");
    assert!(undetected.is_empty(), "bugs not detected: {undetected:#?}");
}

#[test]
fn table_lists_every_course_test() {
    let lines: Vec<String> = ROWS.iter().map(Row::markdown_row).collect();
    let columns = ["Course test", "Ported test", "Scenario", "Fails if"];
    doc_table::print_course_tests("TinyKV project 3C", &columns, &lines, 22);
}
