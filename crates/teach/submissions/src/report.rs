//! Formats the outcomes of checked submissions as localized table rows, and builds a report from
//! them. The texts are in `www/locales/submissions.*.ftl`.

use std::collections::BTreeMap;

use cluster::ENGINE_VERSION;
use i18n::{Arg, Lang, Locale, Message};
use protocol::submissions::{Report, Row, Status};
use types::{permission::PERMISSIONS, time::VirtualTime};

use crate::{
    Ending, Exercise, ExerciseError, Outcome, Played, Refusal, Submission, Unchecked,
    list::sanitize,
};

/// Maximum number of actions that a row lists.
const MAX_ACTIONS_SHOWN: usize = 3;
/// Maximum characters per listed action.
const MAX_ACTION_CHARS: usize = 60;

/// Loads the submission checker's built-in translations for `lang`.
#[must_use]
pub fn load_locale(lang: Lang) -> Locale {
    let texts = match lang {
        Lang::En => include_str!("../../../../www/locales/submissions.en.ftl"),
        Lang::Zh => include_str!("../../../../www/locales/submissions.zh-CN.ftl"),
    };
    Locale::parse(lang, texts)
}

/// Builds the report row for a submission that has not been checked yet.
#[must_use]
pub fn build_pending_row(submission: &Submission, locale: &Locale) -> Row {
    Row {
        name: submission.name.clone(),
        verdict: locale.t("submissions-waiting"),
        ..Row::default()
    }
}

#[must_use]
pub fn build_result_row(submission: &Submission, outcome: &Outcome, locale: &Locale) -> Row {
    let (status, verdict, details) = match outcome {
        Outcome::Played(played) if played.ending == Ending::Reached => {
            (Status::Reached, "submissions-reached", played.messages())
        }
        Outcome::Played(played) => (Status::Missed, "submissions-missed", played.messages()),
        Outcome::Refused(reason) => {
            (Status::Refused, "submissions-refused", vec![reason.message()])
        }
        Outcome::Unchecked(Unchecked::NoLink) if submission.name.is_empty() => {
            let status = Status::Empty;
            return Row { status, ..Row::default() };
        }
        Outcome::Unchecked(reason) => {
            (Status::Unchecked, "submissions-unchecked", vec![reason.message()])
        }
    };
    let details = details.iter().map(|message| locale.translate(message));
    let details = details.reduce(|head, tail| join_sentences(head, tail, locale));
    let mut row = Row {
        name: submission.name.clone(),
        status,
        verdict: locale.t(verdict),
        details: sanitize(&details.unwrap_or_default()),
        run: submission.runs.first().cloned(),
        ..Row::default()
    };
    match outcome {
        Outcome::Played(played) => {
            row.at.extend((status == Status::Reached).then(|| format_seconds(played.at)));
            row.fingerprint = (!played.actions.is_empty()).then_some(played.fingerprint);
        }
        Outcome::Unchecked(Unchecked::Damaged(_) | Unchecked::SeveralLinks) => row.run = None,
        Outcome::Unchecked(_) | Outcome::Refused(_) => {}
    }
    row
}

/// Builds the report. While any row is pending, the report only summarizes progress. Afterward, it
/// includes the totals, duplicate markers and the spreadsheet table.
#[must_use]
pub fn build_report(exercise: &Exercise, mut rows: Vec<Row>, locale: &Locale) -> Report {
    let count = |status| rows.iter().filter(|row| row.status == status).count();
    let (waiting, unchecked) = (count(Status::Waiting), count(Status::Unchecked));
    let summary = match (waiting, unchecked) {
        (0, 0) => Message::new("submissions-summary"),
        (0, _) => Message::new("submissions-summary-unchecked").with("unchecked", unchecked),
        _ => Message::new("submissions-progress").with("done", rows.len() - waiting),
    };
    let summary = summary
        .with("reached", count(Status::Reached))
        .with("total", rows.len() - count(Status::Empty))
        .with("lines", rows.len());
    let table = (waiting == 0).then(|| {
        mark_duplicates(&mut rows, locale);
        format_tsv(&rows, locale)
    });
    let allow = exercise.allow_text.clone();
    Report {
        summary: locale.translate(&summary),
        goal: exercise.goal_text.clone(),
        allow: allow.unwrap_or_else(|| locale.t("submissions-everything")),
        rows,
        table: table.unwrap_or_default(),
    }
}

impl Played {
    fn messages(&self) -> Vec<Message> {
        let unmet = |key: &'static str, conditions: &[String]| {
            let message = Message::new(key).with("at", format_seconds(self.at));
            vec![message.with("conditions", join_items(conditions.to_vec()))]
        };
        let mut messages = match &self.ending {
            Ending::Reached => Vec::new(),
            Ending::Violated(conditions) => unmet("submissions-broke", conditions),
            Ending::Unmet(conditions) => unmet("submissions-lacks", conditions),
        };
        messages.extend(self.leaders.iter().map(|(store, term)| {
            let message = Message::new("submissions-leader").with("store", store.to_string());
            message.with("term", term.get())
        }));
        if self.leaders.is_empty() {
            messages.push(Message::new("submissions-no-leader"));
        }
        let count = self.actions.len();
        let last = &self.actions[count.saturating_sub(MAX_ACTIONS_SHOWN)..];
        let last: Vec<String> = last.iter().map(|action| truncate_action(action)).collect();
        let actions = Message::new(match count {
            0 => "submissions-no-actions",
            1..=MAX_ACTIONS_SHOWN => "submissions-actions",
            _ => "submissions-last-actions",
        });
        messages.push(actions.with("actions", join_items(last)).with("count", count));
        if self.injects_bug {
            messages.push(Message::new("submissions-bug"));
        }
        messages
    }
}

impl Refusal {
    fn message(&self) -> Message {
        match self {
            Self::Setting { name, found, wanted } => Message::new("submissions-setting")
                .with("name", *name)
                .with("found", found.as_str())
                .with("wanted", wanted.as_str()),
            Self::OtherStart => Message::new("submissions-other-start"),
            Self::EndsEarly => Message::new("submissions-ends-early"),
            Self::Forbidden { at, action, permission } => {
                let word = PERMISSIONS.iter().find(|(_, other)| other == permission);
                Message::new("submissions-forbidden")
                    .with("at", format_seconds(*at))
                    .with("action", truncate_action(action))
                    .with("permission", word.map_or("", |(word, _)| word))
            }
            Self::OtherRun => Message::new("submissions-other-run"),
        }
    }
}

impl Unchecked {
    fn message(&self) -> Message {
        match self {
            Self::NoLink => Message::new("submissions-no-link"),
            Self::SeveralLinks => Message::new("submissions-several-links"),
            Self::Damaged(length) => Message::new("submissions-damaged").with("length", *length),
            Self::OtherEngine(found) => Message::new("submissions-other-engine")
                .with("found", u64::from(*found))
                .with("current", u64::from(ENGINE_VERSION)),
            Self::TooLong => Message::new("submissions-too-long"),
            Self::Failed => Message::new("submissions-panicked"),
        }
    }
}

impl ExerciseError {
    /// Returns the localizable error message. Details of syntax errors are not translated.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::NoGoal => Message::new("submissions-no-goal"),
            Self::NeedsFile(name) => {
                Message::new("submissions-needs-file").with("file", name.as_str())
            }
            other => Message::new("submissions-invalid").with("reason", other.to_string()),
        }
    }
}

/// Formats a time in seconds, truncated to milliseconds like the clock in the UI.
fn format_seconds(at: VirtualTime) -> String {
    let ms = at.get() / 1_000;
    format!("{}.{:03}", ms / 1_000, ms % 1_000)
}

fn truncate_action(action: &str) -> String {
    match action.char_indices().nth(MAX_ACTION_CHARS) {
        Some((end, _)) => format!("{}…", &action[..end]),
        None => action.to_owned(),
    }
}

fn join_items(items: Vec<String>) -> Arg {
    Arg::join("submissions-join-items", items)
}

fn join_sentences(head: String, tail: String, locale: &Locale) -> String {
    let args = [("head", head.into()), ("tail", tail.into())];
    locale.tr("submissions-join-sentences", args)
}

/// Marks rows with the same fingerprint as duplicates. Every such row is marked, including the
/// first, because the checker cannot determine which one is the original.
fn mark_duplicates(rows: &mut [Row], locale: &Locale) {
    let mut groups: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    for (index, row) in rows.iter().enumerate() {
        if let Some(fingerprint) = row.fingerprint {
            groups.entry(fingerprint).or_default().push(index);
        }
    }
    for group in groups.values().filter(|group| group.len() > 1) {
        for &index in group {
            let other = group[usize::from(index == group[0])];
            let name = match rows[other].name.as_str() {
                "" => locale.translate(&Message::new("submissions-row").with("number", other + 1)),
                name => name.to_owned(),
            };
            let note = match group.len() - 2 {
                0 => Message::new("submissions-duplicate"),
                more => Message::new("submissions-duplicates").with("more", more),
            };
            rows[index].duplicate = locale.translate(&note.with("name", name));
        }
    }
}

/// Formats the rows as tab-separated values with a header line.
fn format_tsv(rows: &[Row], locale: &Locale) -> String {
    let header =
        ["submissions-name", "submissions-goal", "submissions-at-seconds", "submissions-details"];
    let mut table = header.map(|key| locale.t(key)).join("\t") + "\n";
    for row in rows {
        let details = join_sentences(row.details.clone(), row.duplicate.clone(), locale);
        let cells = [&row.name, &row.verdict, &row.at, &details];
        table += &(cells.map(|text| escape_cell(text)).join("\t") + "\n");
    }
    table
}

/// Escapes text so that a spreadsheet reads it as one cell, not as a formula or a quoted string.
fn escape_cell(text: &str) -> String {
    let text = sanitize(text);
    let text = text.trim();
    match text.starts_with(['=', '+', '-', '@', '"', '＝', '＋', '－', '＠']) {
        true => format!("'{text}"),
        false => text.to_owned(),
    }
}
