//! Says outcomes in words, and writes them as a table.

use std::collections::BTreeMap;

use cluster::ENGINE_VERSION;
use i18n::Lang;
use serde::{Deserialize, Serialize};
use types::{permission::PERMISSIONS, time::VirtualTime};

use crate::{
    Ending, ExerciseError, HandIn, Outcome, Played, Refusal, Unchecked, list::printable, texts,
};

/// A row names at most so many actions, each with at most so many characters.
const ACTIONS_SHOWN: usize = 3;
const ACTION_MAX: usize = 60;

/// The short answer for a hand-in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    Reached,
    Missed,
    /// See [`Refusal`].
    Refused,
    /// See [`Unchecked`].
    Unchecked,
    /// The line of the list is empty, and so is the row.
    Empty,
}

/// The result for one line of the list, in one language.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub name: String,
    pub status: Status,
    /// The status in words.
    pub verdict: String,
    /// When the goal was reached, in virtual seconds; otherwise empty.
    pub at: String,
    /// What happened.
    pub story: String,
    /// Who else has the same actions; empty if nobody has. [`note_duplicates`] writes it.
    pub duplicate: String,
    /// The fragment of an address that opens the run; absent if none can be opened.
    pub run: Option<String>,
    /// Equal in rows with the same actions at the same moments; absent without actions.
    pub fingerprint: Option<String>,
}

impl Row {
    #[must_use]
    pub fn new(hand_in: &HandIn, outcome: &Outcome, lang: Lang) -> Self {
        let (status, verdict, story) = match outcome {
            Outcome::Played(played) if played.ending == Ending::Reached => {
                (Status::Reached, texts::REACHED, story(played, lang))
            }
            Outcome::Played(played) => (Status::Missed, texts::MISSED, story(played, lang)),
            Outcome::Refused(why) => (Status::Refused, texts::REFUSED, refusal(why, lang)),
            Outcome::Unchecked(why) => (Status::Unchecked, texts::UNCHECKED, unchecked(why, lang)),
        };
        let mut row = Self {
            name: hand_in.name.clone(),
            status,
            verdict: verdict.plain(lang),
            at: String::new(),
            story: printable(&story),
            duplicate: String::new(),
            run: hand_in.runs.first().cloned(),
            fingerprint: None,
        };
        match outcome {
            Outcome::Played(played) => {
                row.at
                    .extend((status == Status::Reached).then(|| seconds(played.at)));
                let has_acted = !played.actions.is_empty();
                row.fingerprint = has_acted.then(|| played.fingerprint.to_string());
            }
            Outcome::Unchecked(Unchecked::NoLink) if row.name.is_empty() => {
                (row.status, row.verdict, row.story) =
                    (Status::Empty, String::new(), String::new());
            }
            Outcome::Unchecked(Unchecked::Damaged(_) | Unchecked::SeveralLinks) => row.run = None,
            Outcome::Unchecked(_) | Outcome::Refused(_) => {}
        }
        row
    }
}

/// Cut off after milliseconds, as the clock of the page is.
fn seconds(at: VirtualTime) -> String {
    let ms = at.get() / 1_000;
    format!("{}.{:03}", ms / 1_000, ms % 1_000)
}

fn short(action: &str) -> String {
    match action.char_indices().nth(ACTION_MAX) {
        Some((end, _)) => format!("{}…", &action[..end]),
        None => action.to_owned(),
    }
}

fn story(played: &Played, lang: Lang) -> String {
    let (at, semicolon) = (seconds(played.at), texts::SEMICOLON.plain(lang));
    let mut sentences = match &played.ending {
        Ending::Reached => Vec::new(),
        Ending::Broke(all) => vec![texts::BROKE.with(lang, &[&at, &all.join(&semicolon)])],
        Ending::Lacks(all) => vec![texts::LACKS.with(lang, &[&at, &all.join(&semicolon)])],
    };
    let leaders = played.leaders.iter();
    sentences.extend(leaders.map(|(store, term)| texts::LEADS.with(lang, &[store, &term.get()])));
    sentences.extend(
        played
            .leaders
            .is_empty()
            .then(|| texts::NO_LEADER.plain(lang)),
    );
    let count = played.actions.len();
    let last = &played.actions[count.saturating_sub(ACTIONS_SHOWN)..];
    let last: Vec<String> = last.iter().map(|action| short(action)).collect();
    let actions = match count {
        0 => texts::NO_ACTION,
        1..=ACTIONS_SHOWN => texts::ACTIONS,
        _ => texts::LAST_ACTIONS,
    };
    sentences.push(actions.with(lang, &[&last.join(&semicolon), &count]));
    sentences.extend(played.injects_bug.then(|| texts::BUG.plain(lang)));
    sentences.join(&texts::SPACE.plain(lang))
}

fn refusal(why: &Refusal, lang: Lang) -> String {
    match why {
        Refusal::Setting {
            name,
            found,
            wanted,
        } => texts::SETTING.with(lang, &[name, found, wanted]),
        Refusal::OtherStart => texts::OTHER_START.plain(lang),
        Refusal::EndsEarly => texts::ENDS_EARLY.plain(lang),
        Refusal::Forbidden {
            at,
            action,
            permission,
        } => {
            let word = PERMISSIONS.iter().find(|(_, one)| one == permission);
            let word = word.map_or("", |(word, _)| word);
            texts::FORBIDDEN.with(lang, &[&seconds(*at), &short(action), &word])
        }
        Refusal::OtherRun => texts::OTHER_RUN.plain(lang),
    }
}

fn unchecked(why: &Unchecked, lang: Lang) -> String {
    match why {
        Unchecked::NoLink => texts::NO_LINK.plain(lang),
        Unchecked::SeveralLinks => texts::SEVERAL_LINKS.plain(lang),
        Unchecked::Damaged(length) => texts::DAMAGED.with(lang, &[length]),
        Unchecked::OtherEngine(found) => texts::OTHER_ENGINE.with(lang, &[found, &ENGINE_VERSION]),
        Unchecked::TooLong => texts::TOO_LONG.plain(lang),
        Unchecked::Failed => texts::FAILED.plain(lang),
    }
}

impl ExerciseError {
    /// The error as a sentence for the page. Details of the file's syntax stay in English.
    #[must_use]
    pub fn sentence(&self, lang: Lang) -> String {
        match self {
            Self::NoGoal => texts::NO_GOAL.plain(lang),
            Self::NeedsFile(name) => texts::NEEDS_FILE.with(lang, &[name]),
            other => texts::UNUSABLE.with(lang, &[other]),
        }
    }
}

/// Tells each row which other rows have the same actions. The order of the list does not say who
/// copied, so all of them get the note.
pub fn note_duplicates(rows: &mut [Row], lang: Lang) {
    let mut groups: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (nth, row) in rows.iter().enumerate() {
        if let Some(fingerprint) = &row.fingerprint {
            groups.entry(fingerprint.clone()).or_default().push(nth);
        }
    }
    for group in groups.values().filter(|group| group.len() > 1) {
        for &nth in group {
            let other = group[usize::from(nth == group[0])];
            let name = match rows[other].name.as_str() {
                "" => texts::ROW.with(lang, &[&(other + 1)]),
                name => name.to_owned(),
            };
            rows[nth].duplicate = match group.len() - 2 {
                0 => texts::DUPLICATE.with(lang, &[&name]),
                more => texts::DUPLICATES.with(lang, &[&name, &more]),
            };
        }
    }
}

/// How many reached the goal, and how many could not be checked.
#[must_use]
pub fn summary(rows: &[Row], lang: Lang) -> String {
    let count = |status| rows.iter().filter(|row| row.status == status).count();
    let all = rows.len() - count(Status::Empty);
    let reached = texts::SUMMARY.with(lang, &[&count(Status::Reached), &all]);
    match count(Status::Unchecked) {
        0 => reached,
        unchecked => texts::SUMMARY_UNCHECKED.with(lang, &[&reached, &unchecked]),
    }
}

/// A head and one line for each row, with tabs between the cells.
#[must_use]
pub fn table(rows: &[Row], lang: Lang) -> String {
    let line = |row: &Row| {
        let story = [row.story.as_str(), &row.duplicate].join(&texts::SPACE.plain(lang));
        let cells = [&row.name, &row.verdict, &row.at, &story];
        cells.map(|text| cell(text)).join("\t")
    };
    let lines = [texts::HEAD.plain(lang)].into_iter();
    let lines = lines.chain(rows.iter().map(line));
    lines.map(|line| line + "\n").collect()
}

/// A text that a spreadsheet takes as one cell, and not as a formula or the start of a quotation.
fn cell(text: &str) -> String {
    let text = printable(text);
    let text = text.trim();
    match text.starts_with(['=', '+', '-', '@', '"', '＝', '＋', '－', '＠']) {
        true => format!("'{text}"),
        false => text.to_owned(),
    }
}
