//! Reads the entries of the files in `data/`.

use std::fmt;

use crate::{
    answer::{Demo, FIRST_SEED, Step, Target},
    evidence::Sign,
    template::Template,
};

/// An error in an entry of the data files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DataError {
    /// The entry's name.
    pub entry: String,
    /// What is wrong.
    pub reason: String,
}

impl fmt::Display for DataError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "[{}]: {}", self.entry, self.reason)
    }
}

impl std::error::Error for DataError {}

/// An entry of a data file: its name and its fields, in their order.
#[derive(Debug, Clone, Default)]
pub(crate) struct Entry {
    pub(crate) name: &'static str,
    fields: Vec<(&'static str, &'static str)>,
}

impl Entry {
    pub(crate) fn all(&self, name: &str) -> impl Iterator<Item = &'static str> {
        let named = self.fields.iter().filter(move |(field, _)| *field == name);
        named.map(|(_, text)| *text)
    }

    pub(crate) fn get(&self, name: &str) -> &'static str {
        self.all(name).next().unwrap_or_default()
    }

    /// Whether a cause needs this circumstance.
    pub(crate) fn needs(&self, circumstance: &str) -> bool {
        self.words("when").any(|name| name == circumstance)
    }

    /// The words of a field.
    pub(crate) fn words(&self, field: &str) -> impl Iterator<Item = &'static str> {
        self.get(field).split_whitespace()
    }

    pub(crate) fn lacks(&self, fields: &[&str]) -> Vec<DataError> {
        let lacking = fields.iter().filter(|field| self.get(field).is_empty());
        lacking
            .map(|field| self.error(format!("has no {field}")))
            .collect()
    }

    pub(crate) fn error(&self, reason: impl Into<String>) -> DataError {
        let (entry, reason) = (self.name.to_owned(), reason.into());
        DataError { entry, reason }
    }
}

/// A course whose tests print lines that others print, too.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Course {
    TinyKv,
    Mit,
}

impl Course {
    /// The course that the text names; absent if it names none.
    pub(crate) fn of(lower: &str) -> Option<Self> {
        let names = [
            (Self::TinyKv, ["tinykv", "raftstore", "compactlog"]),
            (Self::Mit, ["6.824", "6.5840", "kvraft"]),
        ];
        let is_named =
            |(_, names): &(Self, [&str; 3])| names.iter().any(|name| lower.contains(name));
        names.into_iter().find(is_named).map(|(course, _)| course)
    }
}

/// How strongly a line points to the cause of a failure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rank {
    /// Other failures follow from this one.
    First,
    Usual,
    /// Often printed when nothing is wrong.
    Last,
}

#[derive(Debug, Clone)]
pub(crate) struct Link {
    pub(crate) cause: &'static str,
    pub(crate) words: [&'static str; 2],
    pub(crate) sign: Sign,
}

impl Link {
    /// Whether a test by itself is the evidence, and not what it does.
    pub(crate) fn names_test(&self) -> bool {
        self.words[0].contains("Test")
    }
}

#[derive(Debug, Clone)]
pub(crate) struct Symptom {
    pub(crate) entry: Entry,
    course: Option<Course>,
    pub(crate) rank: Rank,
    pub(crate) templates: Vec<Template>,
    pub(crate) causes: Vec<Link>,
}

impl Symptom {
    /// Whether the line belongs to another course than the one that the text names.
    pub(crate) fn is_foreign(&self, course: Option<Course>) -> bool {
        course.is_some() && self.course.is_some() && self.course != course
    }
}

/// An entry begins with `[name]`. Every other line is a field, a comment, or empty.
pub(crate) fn entries(file: &'static str) -> Result<Vec<Entry>, DataError> {
    let mut entries: Vec<Entry> = Vec::new();
    for line in file.lines() {
        if let Some(name) = line
            .strip_prefix('[')
            .and_then(|line| line.strip_suffix(']'))
        {
            let fields = Vec::new();
            entries.push(Entry { name, fields });
        } else if !line.is_empty() && !line.starts_with('#') {
            let entry = entries.last_mut();
            let (Some(entry), Some((name, text))) = (entry, line.split_once(':')) else {
                let reason = "neither a field nor a comment".to_owned();
                return Err(DataError {
                    entry: line.to_owned(),
                    reason,
                });
            };
            // Code keeps its marks and its indentation.
            let text = text.strip_prefix(' ').unwrap_or(text);
            entry.fields.push((name, text));
        }
    }
    Ok(entries)
}

pub(crate) fn symptom(entry: Entry, course: Option<Course>) -> Result<Symptom, DataError> {
    let rank = match entry.get("rank") {
        "first" => Rank::First,
        "last" => Rank::Last,
        "" => Rank::Usual,
        other => return Err(entry.error(format!("no rank {other}"))),
    };
    let template = |source| {
        let unusable = || entry.error(format!("each part of {source} needs text"));
        Template::read(source).ok_or_else(unusable)
    };
    let templates = entry.all("match").map(template).collect::<Result<_, _>>()?;
    let causes = entry.all("cause").map(|line| link(&entry, line));
    let causes = causes.collect::<Result<_, _>>()?;
    Ok(Symptom {
        course,
        rank,
        templates,
        causes,
        entry,
    })
}

/// Reads `cause | evidence in English | evidence in Chinese | condition on the pasted text`.
fn link(entry: &Entry, line: &'static str) -> Result<Link, DataError> {
    let mut parts = line.split('|').map(str::trim);
    let mut next = || parts.next().unwrap_or_default();
    let (cause, en, zh, sign) = (next(), next(), next(), next());
    let sign = Sign::read(sign).ok_or_else(|| entry.error(format!("unreadable: {sign}")))?;
    Ok(Link {
        cause,
        words: [en, zh],
        sign,
    })
}

pub(crate) fn read_demo(entry: &Entry) -> Result<Demo, DataError> {
    let mut on = entry.get("on").split(' ');
    let mut target = on.next();
    let is_everywhere = target == Some("all");
    if is_everywhere {
        target = on.next();
    }
    let target = match target {
        Some("leader") => Target::Leader,
        Some("follower") => Target::Follower,
        _ => return Err(entry.error("needs a leader or a follower")),
    };
    let step = |name| Step::named(name).ok_or_else(|| entry.error(format!("no step {name}")));
    let steps = entry.get("do").split_whitespace().map(step);
    let bug = entry.all("bug").next().unwrap_or(entry.name);
    let mut look = entry.get("look").split(' ');
    let store = look.next().and_then(|store| store.strip_prefix('S'));
    let sees = entry.get("see").split(';').map(str::trim);
    Ok(Demo {
        bug: bug.to_owned(),
        target,
        is_everywhere,
        is_fatal: entry.get("fatal") == "yes",
        steps: steps.collect::<Result<_, _>>()?,
        effect: String::new(),
        sees: sees
            .filter(|one| !one.is_empty())
            .map(str::to_owned)
            .collect(),
        store: store
            .and_then(|store| store.parse().ok())
            .unwrap_or_default(),
        panel: look.next().unwrap_or_default().to_owned(),
        seed: FIRST_SEED,
    })
}
