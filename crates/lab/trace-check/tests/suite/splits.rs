//! Tests that a TinyKV split is saved, and is the same on all stores. Entry 7 of region 1 splits
//! off region 4 at the key "m".

use trace_check::TraceViolation;

use crate::support::{check_trace, en, zh};

const WHOLE: &str = r#""version":1,"conf":1,"from":"","to":"","members":[1,2],"stores":[1,2]"#;
const OLD: &str = r#""version":2,"conf":1,"from":"","to":"6d","members":[1,2],"stores":[1,2]"#;
const NEW: &str = r#""version":2,"conf":1,"from":"6d","to":"","members":[5,6],"stores":[1,2]"#;

fn save(region: u32, store: u32, state: &str) -> String {
    format!(r#""group":{region},"region":{store},{state},"removed":false,"at":"peer.go:9""#)
}

fn create(region: u32, store: u32, state: &str) -> String {
    let start = format!(r#""group":{region},"start":{store},"incarnation":9,"of":2"#);
    let created = save(region, store, state).replace("region", "creates").replace("go:9", "go:5");
    let initial = format!(r#""group":{region},"wrote":{store},"index":5,"rows":0"#);
    [start, created, initial].join("\n")
}

fn apply(region: u32, index: u32) -> String {
    format!(r#""group":{region},"wrote":1,"index":{index},"commit":{index},"rows":0"#)
}

fn stop() -> String {
    r#""group":4,"kill":1,"incarnation":9"#.to_owned()
}

fn check(events: &[String]) -> Option<TraceViolation> {
    let state = r#""group":1,"id":1,"incarnation":1,"term":1,"leads":false,"commit":7"#;
    let setup = [save(1, 1, WHOLE), save(1, 2, WHOLE), apply(1, 6), state.to_owned()];
    let lines = setup.iter().chain(events).flat_map(|event| event.lines()).enumerate();
    let lines: Vec<_> = lines.map(|(us, line)| format!(r#"{{"us":{us},{line}}}"#)).collect();
    check_trace(&lines).broken
}

fn title(events: &[String]) -> String {
    check(events).map(|violation| en(&violation.title())).unwrap_or_default()
}

/// The kit traces the new region only once its peer exists.
#[test]
fn allows_steps_of_split_in_any_order() {
    for old_position in 0..3 {
        for index_position in 0..4 {
            let mut events = vec![create(4, 1, NEW), save(4, 1, NEW)];
            events.insert(old_position, save(1, 1, OLD));
            events.insert(index_position, apply(1, 7));
            events.extend([apply(4, 6), apply(1, 8), stop()]);
            assert_eq!(title(&events), "", "{events:#?}");
        }
    }
}

#[test]
fn detects_each_unsaved_region_once_split_is_over() {
    let cases = [
        (String::new(), "region 4 off region 1, but saves neither of the new key ranges"),
        (save(1, 1, OLD), "off region 4, but does not save the state of that region"),
        (save(4, 1, NEW), "off region 4, but the saved range of region 1 still includes its keys"),
    ];
    for (saved, expected) in cases {
        for end in [apply(4, 6), apply(1, 8), stop()] {
            let events = [create(4, 1, NEW), saved.clone(), apply(1, 7), end];
            assert_eq!(title(&events[..3]), "");
            assert_eq!(title(&events), format!("S1 splits {expected}"), "{events:#?}");
        }
    }
    for end in [apply(4, 6), apply(1, 8), stop()] {
        let events = [save(1, 1, OLD), create(4, 1, NEW), apply(1, 7), end];
        assert!(title(&events).contains("does not save"), "{events:#?}");
    }
}

#[test]
fn unsaved_split_shows_values_and_line_that_creates_peer() {
    let violation = check(&[create(4, 1, NEW), apply(4, 6)]).expect("expected a violation");
    let events: Vec<_> = violation.moments.iter().map(|moment| en(&moment.title())).collect();
    let expected = [
        "The latest saved state of region 1 on S1: keys [\"\", ∞), epoch 1/1, \
         peer IDs S1=1 S2=2",
        "S1 creates its peer of region 4: keys [\"m\", ∞), epoch 1/2, peer IDs S1=5 S2=6",
    ];
    assert_eq!(events, expected);
    assert!(zh(&violation.moments[1].title()).contains("Region 4 的 peer：键范围 [\"m\", ∞)"));
    assert_eq!(violation.location().map(|code| code.line), Some(5));
}

#[test]
fn detects_overlap_that_remains_after_split() {
    let old = save(1, 1, &OLD.replace("6d", "6e"));
    let events = [create(4, 1, NEW), save(4, 1, NEW), old, apply(4, 6)];
    assert_eq!(title(&events), "S1 has regions 1 and 4, whose key ranges overlap");
}

#[test]
fn allows_two_splits_in_one_write() {
    let middle = r#""version":3,"conf":1,"from":"66","to":"6d","members":[8,9],"stores":[1,2]"#;
    let old = OLD.replace("6d", "66").replace(":2,", ":3,");
    let mut events = vec![create(4, 1, NEW), create(7, 1, middle)];
    events.extend([save(1, 1, &old), save(4, 1, NEW), save(7, 1, middle)]);
    events.extend([apply(1, 7), apply(1, 8), apply(4, 6), apply(7, 6)]);
    assert_eq!(title(&events), "");
}

#[test]
fn allows_new_region_to_split_in_its_first_write() {
    let last = r#""version":3,"conf":1,"from":"74","to":"","members":[8,9],"stores":[1,2]"#;
    let middle = NEW.replace("\"\"", "\"74\"").replace(":2,", ":3,");
    let mut events = vec![create(4, 1, NEW), save(1, 1, OLD), save(4, 1, NEW), apply(1, 7)];
    events.extend([create(7, 1, last), save(7, 1, last), save(4, 1, &middle)]);
    events.extend([apply(4, 7), apply(7, 6)]);
    assert_eq!(title(&events), "");
}

#[test]
fn allows_split_that_is_applied_again_after_power_failure() {
    let mut events = vec![create(4, 1, NEW), stop(), create(4, 1, NEW)];
    events.extend([save(1, 1, OLD), save(4, 1, NEW), apply(1, 7), apply(4, 6)]);
    assert_eq!(title(&events), "");
}

#[test]
fn allows_split_that_arrives_in_snapshots() {
    let start = r#""group":4,"start":1,"incarnation":8,"of":0"#.to_owned();
    let events = [create(4, 2, NEW), start, save(1, 1, OLD), apply(1, 9), save(4, 1, NEW), stop()];
    assert_eq!(title(&events), "");
}

#[test]
fn allows_removal_of_either_peer_after_split() {
    let remove = |region, state| save(region, 1, state).replace("false", "true");
    assert_eq!(title(&[create(4, 1, NEW), save(1, 1, OLD), remove(4, NEW), apply(1, 8)]), "");
    assert_eq!(title(&[create(4, 1, NEW), remove(1, OLD), save(4, 1, NEW), apply(4, 6)]), "");
}

#[test]
fn detects_different_split_after_first_store_has_moved_on() {
    let later = save(4, 1, &NEW.replace("\"conf\":1", "\"conf\":3"));
    let compare = |state: &str| {
        title(&[save(1, 1, OLD), create(4, 1, NEW), later.clone(), create(4, 2, state)])
    };
    assert_eq!(compare(NEW), "");
    for (from, to, difference) in [
        ("6d", "6e", "key ranges"),
        ("\"version\":2", "\"version\":3", "epochs"),
        ("\"conf\":1", "\"conf\":2", "epochs"),
        ("[1,2]", "[2,1]", "peers"),
        ("[5,6]", "[7,8]", "peers"),
    ] {
        let expected = format!("S1 and S2 split off region 4 with different {difference}");
        assert_eq!(compare(&NEW.replace(from, to)), expected);
    }
    let added_later = NEW.replace("\"conf\":1", "\"conf\":5").replace("[5,6]", "[5,9]");
    assert_eq!(compare(&added_later), "");
}

/// A message can create the same peer while the split is still creating it.
#[test]
fn peer_that_is_initialized_twice_gets_no_advice_about_applying() {
    let reset = r#""group":4,"wrote":1,"index":0,"rows":0,"at":"peer_storage.go:60""#;
    let violation = check(&[create(4, 1, NEW), reset.to_owned()]).expect("expected a violation");
    assert!(en(&violation.advice()).contains("not the mistake"));
    assert_eq!(violation.location(), None);
}
