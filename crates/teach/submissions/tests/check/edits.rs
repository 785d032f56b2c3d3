//! Links from a challenge that its student has edited in the *Script* tab.

use teach_types::shared_figure::LinkPayload;

use super::*;

const LAST_WAIT: &str = r#""run 100.5 ms""#;

/// The link that the page makes after `moves` in `file`.
fn submit(file: &str, moves: &[&str]) -> Submission {
    let hash = scenario::parse_hosted_file(None, Some(file)).expect("invalid").instructions_hash;
    let run = record_student_run(file, moves).encode_link();
    let link = encode_fragment(&LinkPayload::encode_submission(hash, &run));
    Submission { name: String::new(), runs: vec![link] }
}

fn check(task: &Task, submission: &Submission) -> LinkVerdict {
    PreparedChallenge::open(task).expect("invalid challenge").check(submission, &|| false)
}

fn check_edit(from: &str, to: &str, moves: &[&str]) -> LinkVerdict {
    assert!(CHALLENGE.contains(from), "{from}");
    check(&task_from_file(CHALLENGE, ""), &submit(&CHALLENGE.replace(from, to), moves))
}

#[test]
fn edited_instructions_do_not_count() {
    let appended = format!(r#"{LAST_WAIT}, "partition S1 | S2 S3""#);
    for (from, to, moves) in [
        (LAST_WAIT, &*appended, &SOLUTION[2..]),
        (r#""run 300 ms""#, r#""partition S1 | S2 S3""#, &SOLUTION[1..]),
        (r#""pause S3""#, r#""partition S1 | S2 S3""#, &SOLUTION[1..]),
        (r#", "resume S3""#, "", &SOLUTION[..]),
    ] {
        let verdict = check_edit(from, to, moves);
        assert_eq!(verdict, LinkVerdict::Refused(Refusal::OtherScript), "{to}");
    }
}

#[test]
fn script_does_not_count_for_a_challenge_without_one() {
    let task = task_from_embed("stores=3 goal=down(S2)");
    let settings = r#"settings = { preset = "raft", stores = 3, scheduler = "on" }"#;
    let by_hand = submit(settings, &["run 1 s", "crash S2"]);
    assert_eq!(expect_played(check(&task, &by_hand)).ending, Ending::Reached);
    let scripted = submit(&format!("{settings}\nbefore = ['run 1 s', 'crash S2']"), &[]);
    assert_eq!(check(&task, &scripted), LinkVerdict::Refused(Refusal::OtherScript));
}

#[test]
fn other_edits_gain_nothing() {
    let easy = check_edit("leads(S2) or leads(S3)", "leads(S1)", &["run 1 s"]);
    assert!(matches!(expect_played(easy).ending, Ending::Unmet(_)));
    let lenient = check_edit("partition client", "campaign", &["campaign S2", "leads(S2)"]);
    assert_eq!(expect_forbidden(lenient).1, Permission::Campaign);
    let other_size = check_edit("stores = 3", "stores = 5", &["run 1 s"]);
    assert!(matches!(other_size, LinkVerdict::Refused(Refusal::Setting { .. })));
    assert_eq!(check_edit(LAST_WAIT, r#""run 1 ms""#, &SOLUTION), REFUSED_OTHER_START);
}

#[test]
fn instructor_may_change_goal_permissions_text_and_timeouts() {
    let changed = CHALLENGE
        .replace("; always up(S1)", "")
        .replace("partition client\"", "partition\"\ntitle = 'Week 5'")
        .replace(r#""leads(S1)","#, r#""leads(S1) within 20 s","#);
    let verdict = check(&task_from_file(&changed, ""), &submit(CHALLENGE, &SOLUTION));
    assert_eq!(expect_played(verdict).ending, Ending::Reached);
}

/// Stored submissions have this value.
#[test]
fn hash_of_instructions_is_unchanged() {
    let file = scenario::parse_hosted_file(None, Some(CHALLENGE)).expect("invalid challenge");
    let payload = LinkPayload::encode_submission(file.instructions_hash, b"run");
    let hash = types::codec::hash(b"campaign S1\npause S3\nresume S3");
    assert_eq!(payload, [&b"RPfi"[..], &hash.to_le_bytes(), b"run"].concat());
}
