//! Runs the cluster tests of TinyKV and MIT 6.824. Each is defined in `www/scenarios/course/` and
//! has a test of the same name here.
//!
//! Each test must pass with the seed that the web UI uses. Set the `COURSE_SEEDS` environment
//! variable to run that many seeds instead. If a test's definition names a bug, the test must fail
//! at the specified step when that bug is injected.

// Unlike the library, tests may read environment variables.
#![allow(clippy::disallowed_methods)]

use std::collections::BTreeSet;

use anyhow::bail;
use cluster::{Server, replay::replay};
use frames::action::Action;
use mutants::RULE_REGISTRIES;
use raftstore::audit;
use scenario::{
    Run,
    course::{TestRun, parse_tests, run_test_with_bug_and_seed},
};
use teach_types::course::CourseTest;
use types::{id::StoreId, raft::Role, settings::Settings, verdict::HistoryVerdict, view::PeerView};

/// Timeout for replicas to converge after all faults are cleared, in virtual milliseconds.
const CONVERGENCE_TIMEOUT_MS: u64 = 20_000;

macro_rules! tests {
    ($($course:ident: $($name:ident)*;)*) => {
        const TEST_NAMES: &[&str] = &[$($(stringify!($name)),*),*];

        $(mod $course {
            $(
                #[test]
                fn $name() {
                    super::assert_fails_only_with_bug(stringify!($name));
                }
            )*
        })*
    };
}

tests! {
    tinykv:
        basic_2b concurrent_2b unreliable_2b one_partition_2b many_partitions_one_client_2b
        many_partitions_many_clients_2b persist_one_client_2b persist_concurrent_2b
        persist_concurrent_unreliable_2b persist_partition_2b persist_partition_unreliable_2b
        one_snapshot_2c snapshot_recover_2c snapshot_recover_many_clients_2c
        snapshot_unreliable_2c snapshot_unreliable_recover_2c
        snapshot_unreliable_recover_concurrent_partition_2c
        transfer_leader_3b basic_conf_change_3b conf_change_remove_leader_3b
        conf_change_recover_3b conf_change_recover_many_clients_3b conf_change_unreliable_3b
        conf_change_unreliable_recover_3b conf_change_snapshot_unreliable_recover_3b
        conf_change_snapshot_unreliable_recover_concurrent_partition_3b
        one_split_3b split_recover_3b split_recover_many_clients_3b split_unreliable_3b
        split_unreliable_recover_3b split_conf_change_snapshot_unreliable_recover_3b
        split_conf_change_snapshot_unreliable_recover_concurrent_partition_3b;
    mit6824:
        initial_election_2a re_election_2a many_elections_2a
        basic_agree_2b rpc_bytes_2b follower_failure_2b leader_failure_2b fail_agree_2b
        fail_no_agree_2b concurrent_starts_2b rejoin_2b backup_2b count_2b
        persist1_2c persist2_2c persist3_2c figure8_2c unreliable_agree_2c
        figure8_unreliable_2c reliable_churn_2c unreliable_churn_2c
        snapshot_basic_2d snapshot_install_2d snapshot_install_unreliable_2d
        snapshot_install_crash_2d snapshot_install_un_crash_2d snapshot_all_crash_2d
        snapshot_init_2d
        basic_3a speed_3a concurrent_3a unreliable_3a unreliable_one_key_3a one_partition_3a
        many_partitions_one_client_3a many_partitions_many_clients_3a persist_one_client_3a
        persist_concurrent_3a persist_concurrent_unreliable_3a persist_partition_3a
        persist_partition_unreliable_3a persist_partition_unreliable_linearizable_3a
        snapshot_rpc_3b snapshot_size_3b speed_3b snapshot_recover_3b
        snapshot_recover_many_clients_3b snapshot_unreliable_3b snapshot_unreliable_recover_3b
        snapshot_unreliable_recover_concurrent_partition_3b
        snapshot_unreliable_recover_concurrent_partition_linearizable_3b;
}

// The files are embedded because a browser has no file system.
const COURSE_FILES: [(&str, &str); 2] = [
    ("tinykv.toml", include_str!("../../../../../www/scenarios/course/tinykv.toml")),
    ("mit6824.toml", include_str!("../../../../../www/scenarios/course/mit6824.toml")),
];

fn load_tests() -> Vec<CourseTest> {
    let load = |(name, text)| parse_tests(name, text).unwrap_or_else(|error| panic!("{error}"));
    COURSE_FILES.map(load).concat()
}

/// Normalizes a test name: both `TestPersist12C` and `persist1_2c` become `persist12c`.
fn normalize_name(name: &str) -> String {
    let name = name.strip_prefix("Test").unwrap_or(name);
    name.replace('_', "").to_lowercase()
}

fn assert_fails_only_with_bug(name: &str) {
    let test =
        load_tests().into_iter().find(|test| normalize_name(&test.name) == normalize_name(name));
    let test = test.unwrap_or_else(|| panic!("unknown course test {name}"));
    let bug = test.bug.as_ref().expect("the test should specify a bug");
    let seeds = std::env::var("COURSE_SEEDS")
        .map_or(1, |text| text.parse().expect("COURSE_SEEDS must be a number"));
    for seed in (0..seeds).map(|nth| bug.seed + nth) {
        let result = run_test_with_bug_and_seed(&test, None, seed, RULE_REGISTRIES)
            .unwrap_or_else(|e| panic!("{e}"));
        if seed == bug.seed {
            replay(&result.recording).unwrap_or_else(|error| panic!("replay failed: {error}"));
        }
        verify_test_run(result).unwrap_or_else(|reason| panic!("seed {seed}: {reason}"));
    }
    let result = run_test_with_bug_and_seed(&test, Some(&bug.name), bug.seed, RULE_REGISTRIES);
    let run = result.unwrap_or_else(|error| panic!("{error}")).run;
    let failure = run.failure.unwrap_or_else(|| panic!("the test passed despite bug {}", bug.name));
    assert_eq!(run.step_starts.len(), bug.step, "with {}: {failure}", bug.name);
    assert!(
        !failure.contains("stopped: panic"),
        "a panic would abort the run in a browser: {failure}"
    );
}

/// Checks that the steps passed, the replicas converge once all faults are cleared, the disks pass
/// the audit, no invariant was violated, and the client history is linearizable.
fn verify_test_run(result: TestRun) -> anyhow::Result<()> {
    let mut cluster = result.cluster;
    if let Some(failure) = result.run.failure {
        bail!(failure);
    }
    let sim = cluster.sim_mut();
    let settings = *sim.conductor().settings();
    sim.heal(&Settings {
        loss_permille: 0,
        reorder_permille: 0,
        latency_ms_max: settings.latency_ms_min,
        ..settings
    });
    let stores: Vec<StoreId> = (1..=settings.stores).map(StoreId::new).collect();
    for store in &stores {
        // Ignore errors from stores that are already running.
        drop(sim.act(Action::Start { store: *store }));
    }
    let end = sim.conductor().now().plus(CONVERGENCE_TIMEOUT_MS * types::time::US_PER_MS);
    while !have_replicas_converged(&mut cluster, &stores) {
        if cluster.sim_mut().conductor().now() >= end {
            bail!("the replicas did not converge");
        }
        cluster.sim_mut().run_ms(100);
    }
    let sim = cluster.sim_mut();
    let disks = stores.iter().filter_map(|id| Some((*id, sim.disk(*id)?.image())));
    if let Some(finding) = audit::check(&disks.collect::<Vec<_>>()).findings.first() {
        bail!("disk audit failed: {finding}");
    }
    if let Some(violation) = sim.conductor().violation() {
        bail!("{violation}");
    }
    match cluster.frame().checks.history.verdict {
        HistoryVerdict::Broken(unplaced) => bail!("not linearizable: {unplaced:?}"),
        // The check is inconclusive for a key with too many concurrent operations.
        _ => Ok(()),
    }
}

/// Returns whether every member of every region has the same data as its leader.
fn have_replicas_converged(cluster: &mut Run, stores: &[StoreId]) -> bool {
    let sim = cluster.sim_mut();
    let running = stores.iter().filter_map(|id| sim.server(*id).and_then(Server::store));
    let peers: Vec<PeerView> = running.flat_map(|store| store.view().peers).collect();
    let regions: BTreeSet<_> = peers.iter().map(|peer| peer.region.id).collect();
    regions.into_iter().all(|region| {
        let region_peers = || peers.iter().filter(|peer| peer.region.id == region);
        let leaders = region_peers().filter(|peer| peer.role == Role::Leader);
        let Some(leader) = leaders.max_by_key(|peer| peer.hard_state.term) else {
            return false;
        };
        leader.region.peers.iter().all(|member| {
            let mut peers = region_peers();
            let peer = peers.find(|peer| peer.peer == member.id);
            peer.is_some_and(|peer| peer.applied == leader.applied && peer.data == leader.data)
        })
    })
}

#[test]
fn table_lists_every_course_test() {
    let tests = load_tests();
    let found: BTreeSet<String> = tests.iter().map(|test| normalize_name(&test.name)).collect();
    let declared: BTreeSet<String> = TEST_NAMES.iter().map(|name| normalize_name(name)).collect();
    assert_eq!(found, declared);
    assert_eq!(found.len(), tests.len(), "duplicate test name");
    let row = |test: &CourseTest| {
        let bug = test.bug.as_ref().map_or("", |bug| bug.name.as_str());
        format!("| {} | {} | `{bug}` |", test.title(), test.checks.en)
    };
    let columns = ["Course test", "What it checks", "Fails with"];
    let (tinykv, mit): (Vec<_>, Vec<_>) = tests.iter().partition(|test| test.course == "TinyKV");
    for (heading, tests, count) in [("TinyKV cluster tests", tinykv, 33), ("MIT 6.824", mit, 51)] {
        let rows: Vec<String> = tests.into_iter().map(row).collect();
        doc_table::print_course_tests(heading, &columns, &rows, count);
    }
}

#[test]
fn course_test_lists_names_from_other_editions() {
    let tests = load_tests();
    let names = |name: &str| {
        let test = tests.iter().find(|test| test.name == name);
        test.map_or_else(String::new, |test| {
            format!("{}: {}", test.title(), test.other_names.join(" "))
        })
    };
    for (name, expected) in [
        ("TestFigure8Unreliable2C", "TestFigure8Unreliable2C / 3C: TestFigure8Unreliable3C"),
        ("TestBasic3A", "TestBasic3A / 4A / 4B: TestBasic4A TestBasic4B"),
        ("TestOneSplit3B", "TestOneSplit3B: "),
    ] {
        assert_eq!(names(name), expected);
    }
}

#[test]
fn symptom_catalog_lists_every_course_test() {
    let library = symptoms::Library::read().unwrap_or_else(|error| panic!("{error}"));
    for test in load_tests() {
        let answer =
            library.answer(&symptoms::Question { text: test.name.clone(), ..Default::default() });
        assert_eq!(answer.test, test.name);
        assert_eq!(answer.course.map(symptoms::Course::name), Some(test.course.as_str()));
    }
}

#[test]
fn invalid_file_error_has_name_and_location() {
    let rounds = r#"
course = "X"
[rounds]
count = 1
checks = { en = "", zh = "" }
steps = []
faults = []
"#;
    for (test, expected) in [
        ("name = \"TestA\"\nclients = 1\nfaults = [\"rain\"]", "TestA: unknown fault \"rain\""),
        ("name = \"TestA\"", "TestA: specify either `clients`, or `checks` and `steps`"),
        ("name = \"TestA\"\nclient = 1", "line 10"),
    ] {
        let error = parse_tests("x.toml", &format!("{rounds}[[tests]]\n{test}"));
        let error = error.expect_err("the file should be rejected").to_string();
        assert!(error.starts_with("x.toml") && error.contains(expected), "{error}");
    }
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn every_course_test_passes_with_non_default_seed() {
        harness::searches::map_on_two_threads(load_tests(), |test| {
            let seed = test.bug.as_ref().map_or(1, |bug| bug.seed) + 1;
            let result = run_test_with_bug_and_seed(&test, None, seed, RULE_REGISTRIES)
                .unwrap_or_else(|e| panic!("{e}"));
            verify_test_run(result)
                .unwrap_or_else(|reason| panic!("{}, seed {seed}: {reason}", test.name));
        });
    }
}
