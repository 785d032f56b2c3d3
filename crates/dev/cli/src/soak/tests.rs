use super::*;

#[test]
fn seed_range_must_be_valid_and_nonempty() {
    assert_eq!(parse_range("7..9").expect("a range"), 7..9);
    for bad in ["7", "7..", "..9", "9..9", "9..7", "a..b", "-1..3"] {
        assert!(parse_range(bad).is_err(), "{bad}");
    }
}

fn options(jobs: usize) -> Soak {
    Soak {
        seeds: 0..12,
        profile: Profile::Raft,
        jobs: NonZeroUsize::new(jobs),
        out: None,
        trace: false,
        shrink: false,
        rule: None,
    }
}

#[test]
fn totals_do_not_depend_on_the_number_of_threads() {
    let alone = run::all(&options(1));
    assert_eq!(run::all(&options(4)), alone);
    assert_eq!(alone.seeds, 12);
    let value = document::json(&alone, &options(1)).expect("a value");
    assert_eq!(value["seeds"], 12);
    assert_eq!(value["violations"], 0);
    assert!(value["virtual_seconds"].as_u64() > Some(0));
}

#[test]
fn fails_on_violation_or_missed_threshold() {
    let mut totals = Totals::new(Profile::All);
    totals.seeds = 10;
    assert!(check_totals(&totals).is_ok());
    totals.add(&simulator::soak::SeedReport::panicked(0, Profile::All, ""));
    assert!(check_totals(&totals).is_err());
    totals.failures.clear();
    totals.seeds = 1_000;
    assert!(check_totals(&totals).is_err());
}

#[test]
fn injected_bug_requires_compatible_profile() {
    for (name, fit) in [
        ("reads_without_a_lease", "store, raft, multiraft, all"),
        ("keys_not_checked_again", "store, multiraft, all"),
        ("any_heartbeat_is_believed", "multiraft, all"),
    ] {
        let bug = bug(find_rule(name).expect("it is in a catalogue"));
        let fit: Vec<&str> = fit.split(", ").collect();
        for &profile in Profile::VARIANTS {
            let judged = must_run_in(profile, &bug);
            assert_eq!(
                judged.is_ok(),
                fit.contains(&profile.to_string().as_str()),
                "{name}"
            );
            if let Err(error) = judged {
                assert!(error.to_string().ends_with(&fit.join(", ")), "{error}");
            }
        }
    }
    let error = find_rule("no_such_rule").expect_err("nobody knows it");
    assert!(
        error.to_string().contains("docs/reference/pitfalls.md"),
        "{error}"
    );
}
