//! Links that this engine does not replay. An upgrade never fails a student, and a forged hash
//! gains nothing.

use teach_types::link::decode_fragment;

use super::*;

const SECOND_VOTE: &str = include_str!("../../../../../www/scenarios/challenges/second-vote.toml");

/// Makes `recording` look like the run of an engine with more events, in which everything happened
/// `delay_us` later.
fn of_other_engine(mut recording: Recording, delay_us: u64) -> Recording {
    let segment = &mut recording.segments[0];
    segment.inputs.retain(RecordedInput::is_manual);
    for recorded in &mut segment.inputs {
        recorded.at.seq = 2 * recorded.at.seq + 1;
        recorded.at.now = recorded.at.now.plus(delay_us);
    }
    segment.end.seq = 2 * segment.end.seq + 1;
    segment.end.now = segment.end.now.plus(delay_us);
    segment.end.run_hash ^= 1;
    recording
}

fn check_other_engine(file: &str, lines: &[&str]) -> LinkVerdict {
    let recording = of_other_engine(record_student_run(file, lines), 0);
    check_recording(&task_from_file(file, ""), &recording)
}

/// Returns the verdict of the repetition, and the action that it has skipped.
#[track_caller]
fn expect_not_repeated(outcome: LinkVerdict) -> (LinkVerdict, Option<String>) {
    match outcome {
        LinkVerdict::Unchecked(Unchecked::NotRepeated { verdict, skipped }) => (*verdict, skipped),
        other => panic!("{other:?}"),
    }
}

#[test]
fn repeated_win_counts_and_opens_the_judged_run() {
    let original = record_student_run(CHALLENGE, &SOLUTION);
    let exact = expect_played(check_against_default_challenge(&original));
    for delay_us in [0, 700_000] {
        let recording = of_other_engine(original.clone(), delay_us);
        let verdict = check_against_default_challenge(&recording);
        let locale = report::load_locale(Lang::En);
        let row = report::build_result_row(&make_submission("Ada", &recording), &verdict, &locale);
        assert!(row.status == Status::Reached && row.details.contains("repeated"), "{row:?}");

        let link = decode_fragment(&row.run.expect("no link")).expect("no run").expect("bad link");
        let opened = Recording::decode_any(&link).expect("invalid recording");
        assert_eq!(expect_played(check_against_default_challenge(&opened)), exact);
        // A copied link is still found, whatever its event numbers are.
        assert_eq!(row.fingerprint, Some(exact.fingerprint));
    }
}

#[test]
fn first_action_waits_for_a_slower_setup() {
    let quick = CHALLENGE.replace("run 100.5 ms", "run 1 ms");
    let recording = record_student_run(&quick, &[&SOLUTION[..], &["run 1 s"]].concat());
    let played = expect_played(check_against_default_challenge(&of_other_engine(recording, 0)));
    assert_eq!(played.ending, Ending::Reached);
}

#[test]
fn actions_keep_their_distance_after_a_slower_setup() {
    let run = record_student_run(CHALLENGE, &["partition S1 | S2 S3", "run 200 ms", "heal"]);
    let slower = CHALLENGE.replace("run 100.5 ms", "run 2 s");
    let task = task_from_file(&slower, "for 100 ms: partition(S1 | S2 S3)");
    let played = expect_played(check_recording(&task, &of_other_engine(run, 0)));
    assert_eq!(played.ending, Ending::Reached);
}

#[test]
fn repeated_loss_is_not_checked() {
    let (verdict, _) = expect_not_repeated(check_other_engine(CHALLENGE, &["run 1 s"]));
    assert!(matches!(expect_played(verdict).ending, Ending::Unmet(_)));
}

#[test]
fn repetition_applies_the_permissions() {
    let lines = [&SOLUTION[..], &["campaign S2"]].concat();
    let (verdict, _) = expect_not_repeated(check_other_engine(CHALLENGE, &lines));
    assert_eq!(expect_forbidden(verdict).1, Permission::Campaign);
}

#[test]
fn repetition_names_a_skipped_action() {
    let file = CHALLENGE.replace("partition client", "crash restart");
    let mut recording = of_other_engine(record_student_run(&file, &["crash S2", "restart S2"]), 0);
    let is_crash =
        |input: &RecordedInput| matches!(input.input, ExternalInput::Act(Action::Crash { .. }));
    recording.segments[0].inputs.retain(|input| input.is_manual() && !is_crash(input));
    let (_, skipped) = expect_not_repeated(check_recording(&task_from_file(&file, ""), &recording));
    assert_eq!(skipped.as_deref(), Some("restart S2"));
}

#[test]
fn repetition_is_compared_with_correct_raft() {
    let moves = ["partition S1 | S2 S3", "campaign S3", "run 1 s"];
    assert!(expect_played(check_other_engine(SECOND_VOTE, &moves)).damage.is_some());

    let recording = of_other_engine(record_student_run(SECOND_VOTE, &["crash S2", "run 1 s"]), 0);
    let outcome = check_recording(&task_from_file(SECOND_VOTE, "down(S2)"), &recording);
    assert_eq!(expect_played(expect_not_repeated(outcome).0).ending, Ending::NotCausedByBug);
}

#[test]
fn forged_setup_settings_and_delays_are_not_repeated() {
    let check = |recording| check_against_default_challenge(&of_other_engine(recording, 0));
    let easy = CHALLENGE.replace(r#""campaign S1", "leads(S1)""#, r#""campaign S2", "leads(S2)""#);
    let (verdict, _) = expect_not_repeated(check(record_student_run(&easy, &["run 100 ms"])));
    assert_eq!(expect_played(verdict).leaders[0].store, StoreId::new(1));

    let no_setup = CHALLENGE.replace(r#""campaign S1", "leads(S1)","#, "");
    let (verdict, _) = expect_not_repeated(check(record_student_run(&no_setup, &SOLUTION)));
    assert_eq!(verdict, REFUSED_OTHER_START);

    let other_seed = record_student_run(&CHALLENGE.replace("seed = 7", "seed = 8"), &SOLUTION);
    assert!(matches!(check(other_seed), LinkVerdict::Refused(Refusal::Setting { .. })));

    let mut run = student_run(CHALLENGE, &[]);
    run.sim_mut().set_stuck(StoreId::new(1), true);
    execute_lines(&mut run, &["leads(S2|S3)"]);
    let mut late = run.recording().expect("failed to record");
    late.segments[0].end.run_hash ^= 1;
    let (verdict, _) = expect_not_repeated(check_against_default_challenge(&late));
    assert!(matches!(expect_played(verdict).ending, Ending::Unmet(_)));
}

#[test]
fn figure_is_checked_as_its_run() {
    let url = include_str!("../../../../../tests/corpus/engine-26/links/figure-crash.txt").trim();
    let mut payload = decode_fragment(url).expect("no run").expect("invalid link");
    let challenge = PreparedChallenge::open(&task_from_file(CHALLENGE, "")).expect("no challenge");
    let check = |payload: &[u8]| {
        let figure = Submission { name: String::new(), runs: vec![encode_fragment(payload)] };
        challenge.check(&figure, &|| false)
    };
    assert!(matches!(check(&payload), LinkVerdict::Refused(Refusal::Setting { .. })));
    payload[3] = b'z';
    assert_eq!(
        check(&payload),
        LinkVerdict::Unchecked(Unchecked::OtherRelease(OtherRelease::Newer))
    );
}
