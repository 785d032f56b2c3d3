//! Checks that the steps that lessons point to exist, and that their crashes end as the text says.

// Unlike the library, tests may read files.
#![allow(clippy::disallowed_methods)]

use std::{fs, path::Path};

use cluster::replay::Playback;
use frames::{
    OperationState,
    steps::{Branch, EntryFate, StepKind, Subject},
};
use mutants::RULE_REGISTRIES;
use scenario::{LessonFile, Line, Run};
use types::{disk::FieldValue, id::RegionId, view::RegionChange};

/// Finds the step that each step of the lesson shows, and returns the branches of its crashes.
fn branches_of(id: &str) -> Vec<Branch> {
    let lessons = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../www/scenarios/lessons");
    let text = fs::read_to_string(lessons.join(format!("{id}.toml"))).expect("no such lesson");
    let lesson = LessonFile::read(id, &text).expect("the lesson is invalid");
    let region = RegionId::new(1);
    let mut branches = Vec::new();
    for (nth, step) in lesson.steps().iter().enumerate() {
        let Some(inside) = &step.inside else { continue };
        let script = lesson.script_up_to(nth, 0);
        let mut run = Run::new(script.settings, RULE_REGISTRIES);
        for line in script.lines {
            run.execute(&Line::try_from(line).expect("invalid line")).expect("the line fails");
        }
        let recording = run.recording().expect("the run has no recording");
        let mut playback = Playback::new(recording, RULE_REGISTRIES);
        let steps = playback.steps(&Subject::LatestAction, region).expect("no steps");
        let position = inside.find(&steps.steps).unwrap_or_else(|| {
            let names: Vec<_> =
                steps.steps.iter().map(|step| (step.store, step.kind.name())).collect();
            panic!("{id}, step {}: {inside:?} is not among {names:?}", nth + 1)
        });
        let is_folded =
            steps.steps[position].kind.is_replication() && !steps.subject.is_client_operation();
        assert!(!is_folded, "{id}: the page does not list {inside:?}");
        if inside.crash {
            let point = steps.crash_point(position).expect("the store is running");
            branches.push(playback.crash_at(point, &steps.subject, region).expect("no branch"));
        }
    }
    branches
}

/// The value of a field that the store reads from its disk after the crash.
fn read_back<'a>(branch: &'a Branch, name: &str) -> &'a FieldValue {
    let rows = branch.steps.iter().find_map(|step| match &step.kind {
        StepKind::Started(rows) => Some(rows),
        _ => None,
    });
    let rows = rows.expect("the store restarts");
    let mut fields = rows.iter().flat_map(|row| &row.fields);
    &fields.find(|field| field.name == name).expect("no such field").value
}

fn changes_region(branch: &Branch, cause: RegionChange) -> bool {
    branch
        .steps
        .iter()
        .any(|step| matches!(step.kind, StepKind::RegionChanged { by, .. } if by == cause))
}

#[test]
fn write_survives_the_leaders_crash_without_a_response() {
    let branch = &branches_of("inside-write")[0];
    assert_eq!(read_back(branch, "last_index"), &FieldValue::Number(1));
    assert!(matches!(branch.fate, EntryFate::Applied { .. }));
    let ending = branch.ending.as_ref().map(|step| &step.kind);
    assert!(matches!(ending, Some(StepKind::OperationEnded(OperationState::Unknown { .. }))));
}

#[test]
fn interrupted_snapshot_is_installed_after_the_restart() {
    let branch = &branches_of("inside-snapshot")[0];
    assert_eq!(read_back(branch, "state"), &FieldValue::Text("Applying".to_owned()));
    assert!(changes_region(branch, RegionChange::Snapshot));
}

#[test]
fn interrupted_split_is_applied_again() {
    let branch = &branches_of("inside-split")[0];
    assert_eq!(read_back(branch, "region.end_key"), &FieldValue::Text(String::new()));
    assert!(changes_region(branch, RegionChange::Split));
}
