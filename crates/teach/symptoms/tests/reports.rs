//! Reports of students, and the causes that are named for them.

use std::sync::LazyLock;

use symptoms::{Answer, Lang, Library, Question};

/// Reports, each after its causes.
const REPORTS: &str = include_str!("data/reports.txt");
/// Texts for which no cause is known.
const STRANGERS: &str = include_str!("data/strangers.txt");

/// Sentences that the finder once read into their opposite: the symptom and the first cause that
/// it names now. Both are empty if nothing fits well.
const ONCE_MISREAD: [(&str, &str, &str); 8] = [
    ("node 2 never gets a vote", "no-votes", "equal-log-loses"),
    (
        "one append is missing",
        "element-missing",
        "answer-by-index",
    ),
    (
        "a new leader cannot commit the entry of an older term",
        "old-entry-not-committed",
        "old-entry-waits",
    ),
    ("my raft is slow", "", ""),
    (
        "node 1 is the leader and node 2 does not get the entries",
        "entries-not-received",
        "refusal-ignored",
    ),
    (
        "panic: find no region for",
        "no-region",
        "split-leaves-hole",
    ),
    (
        "node 2 votes twice in one term",
        "two-leaders",
        "late-vote-counted",
    ),
    (
        "an append was executed twice",
        "element-twice",
        "duplicate-checked-early",
    ),
];

fn answer(text: &str) -> Answer {
    answer_in(Lang::En, text)
}

fn answer_in(lang: Lang, text: &str) -> Answer {
    static LIBRARY: LazyLock<Library> =
        LazyLock::new(|| Library::read().unwrap_or_else(|error| panic!("{error}")));
    let text = text.replace("\\n", "\n");
    LIBRARY.answer(&Question {
        number: 1,
        lang,
        text,
    })
}

fn lines(file: &'static str) -> impl Iterator<Item = &'static str> {
    file.lines().filter(|line| !line.starts_with('#'))
}

#[test]
fn a_sentence_is_not_read_into_its_opposite() {
    for (text, symptom, cause) in ONCE_MISREAD {
        let answer = answer(text);
        let found = answer.found.first();
        let id = found.map_or("", |found| &found.id);
        let first = found.and_then(|found| found.causes.first());
        let named = first.map_or("", |cause| &cause.id);
        assert_eq!((id, named), (symptom, cause), "{text}");
    }
}

#[test]
fn the_cause_of_a_report_is_among_the_first_three_and_no_other_one_is_called_a_match() {
    let (mut misses, mut count) = (Vec::new(), 0);
    for line in lines(REPORTS) {
        let (expected, text) = line.split_once(": ").expect("causes and a text");
        let is_right = |id: &str| expected.split(' ').any(|one| one == id);
        let answer = answer(text);
        let mut shown: Vec<&str> = Vec::new();
        for cause in answer.found.iter().flat_map(|found| &found.causes) {
            assert!(!cause.fits || is_right(&cause.id), "{text}: {}", cause.id);
            if !shown.contains(&cause.id.as_str()) {
                shown.push(&cause.id);
            }
        }
        shown.truncate(3);
        count += 1;
        if !shown.iter().any(|id| is_right(id)) {
            misses.push(format!("{expected}: {text}\n    {shown:?}"));
        }
    }
    // Words of strangers never fit perfectly.
    let is_good = misses.len() * 10 < count;
    assert!(
        is_good,
        "{} of {count}:\n{}",
        misses.len(),
        misses.join("\n")
    );
}

#[test]
fn nothing_is_claimed_about_other_texts_but_the_user_is_asked() {
    for text in lines(STRANGERS) {
        let answer = answer(text);
        assert_eq!(answer.found, [], "{text}");
        assert!((1..=2).contains(&answer.asks.len()), "{text}");
    }
}

#[test]
fn a_story_that_begins_like_output_is_read() {
    let story = "the follower comes back with a shorter log than before it was killed";
    for title in ["Test (2C): persistence ... ", "[2C] ", "[Lab 3C] "] {
        let answer = answer(&format!("{title}{story}"));
        let causes = answer.found.iter().flat_map(|found| &found.causes);
        let mut first = causes.take(3).map(|cause| &cause.id);
        assert!(first.any(|id| id == "entries-not-saved"), "{title}");
    }
}

#[test]
fn a_reply_to_a_question_narrows_the_list() {
    let text = "my raft is slow";
    for lang in [Lang::En, Lang::Zh] {
        let asks = answer_in(lang, text).asks;
        assert_eq!(asks.len(), 2);
        for reply in asks.iter().flat_map(|ask| &ask.replies) {
            let answer = answer_in(lang, &format!("{text}\n{reply}"));
            assert!(!answer.found.is_empty(), "{reply}");
            let again = answer.asks.iter().any(|ask| ask.replies.contains(reply));
            assert!(!again, "{reply} is asked again");
        }
    }
    let answer = answer(&format!("{text}\nThe processor is busy."));
    assert_eq!(answer.found[0].causes[0].id, "busy-loop");
}

#[test]
fn nobody_is_asked_for_the_test_that_the_text_names() {
    let line = "one(101) failed to reach agreement";
    assert!(answer(line).found[0].ask.contains("test"));
    assert_eq!(answer(&format!("TestBackup2B {line}")).found[0].ask, "");
}
