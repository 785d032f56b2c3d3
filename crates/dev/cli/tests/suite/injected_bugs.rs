//! The page does not link the engine, so it has its own list of the injectable bugs.

use app_logic::text::injected_bugs::CHAPTERS;

#[test]
fn page_lists_each_raft_and_merge_bug_once() {
    let mut listed: Vec<&str> = CHAPTERS.iter().flat_map(|(_, bugs)| *bugs).copied().collect();
    let store_bugs = mutants::STORES.iter().map(|bug| bug.name);
    let merge_bugs = store_bugs.filter(|name| name.starts_with("merge_"));
    let raft_bugs = mutants::CATALOG.iter().map(|bug| bug.name);
    let mut expected: Vec<&str> = raft_bugs.chain(merge_bugs).collect();
    listed.sort_unstable();
    expected.sort_unstable();
    assert_eq!(listed, expected);
}
