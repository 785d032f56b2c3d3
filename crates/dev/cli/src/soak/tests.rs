use super::*;

#[test]
fn seed_range_must_be_valid_and_nonempty() {
    assert_eq!(parse_seed_range("7..9").expect("range should parse"), 7..9);
    for bad in ["7", "7..", "..9", "9..9", "9..7", "a..b", "-1..3"] {
        assert!(parse_seed_range(bad).is_err(), "{bad}");
    }
}

fn options_with_jobs(jobs: usize) -> Soak {
    Soak {
        seeds: 0..6,
        profile: Profile::Store,
        jobs: NonZeroUsize::new(jobs),
        trace: false,
        shrink: false,
        rule: None,
    }
}

#[test]
fn totals_do_not_depend_on_the_number_of_threads() {
    let serial = run::run_seeds(&options_with_jobs(1));
    assert_eq!(run::run_seeds(&options_with_jobs(4)), serial);
    assert_eq!(serial.seeds, 6);
    assert_eq!(serial.failures, []);
    assert!(serial.virtual_us >= 1_000_000);
}

#[test]
fn soak_fails_on_violation_or_low_coverage() {
    let mut totals = Totals::new(Profile::All);
    totals.seeds = 10;
    assert!(check_totals(&totals).is_ok());
    totals.add(&soak::SeedReport::panicked(0, Profile::All, ""));
    assert!(check_totals(&totals).is_err());
    totals.failures.clear();
    totals.seeds = 1_000;
    assert!(check_totals(&totals).is_err());
}

#[test]
fn injected_bug_requires_compatible_profile() {
    for (name, supported) in [
        ("read_without_lease", "store, multiraft, all"),
        ("key_range_not_checked_on_apply", "store, multiraft, all"),
        ("stale_region_heartbeat_accepted", "multiraft, all"),
    ] {
        let bug = build_injected_bug(parse_bug_name(name).expect("bug should be registered"));
        let supported: Vec<&str> = supported.split(", ").collect();
        for &profile in Profile::VARIANTS {
            let result = ensure_profile_supports(profile, &bug);
            assert_eq!(result.is_ok(), supported.contains(&profile.to_string().as_str()), "{name}");
            if let Err(error) = result {
                assert!(error.to_string().ends_with(&supported.join(", ")), "{error}");
            }
        }
    }
    let error = parse_bug_name("no_such_rule").expect_err("must fail");
    assert!(error.to_string().contains("mutants/PITFALLS.md"), "{error}");
}
