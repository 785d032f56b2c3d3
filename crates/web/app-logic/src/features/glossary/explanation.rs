//! The text of an explanation.

use types::{id::StoreId, raft::Term};

use super::{CommitStatus, EntryExplanation, Topic};
use crate::{
    Page,
    features::glossary::explain_entry,
    text::{Locale, Message},
};

/// Starts the key of a term's explanation. The rest is the key of the term.
const TERM_PREFIX: &str = "glossary-";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    pub text: String,
    /// The section of the Raft paper, or the name in other implementations.
    pub source: Option<String>,
}

impl Explanation {
    /// Returns `None` for an unknown term, or an entry that is not in the displayed frame.
    #[must_use]
    pub fn new(page: &Page, locale: &Locale, topic: &Topic) -> Option<Self> {
        match topic {
            Topic::Term(key) => Self::of_term(locale, key),
            Topic::Entry(store, index) => {
                let entry = explain_entry(page.cluster(), *store, *index)?;
                Some(Self {
                    text: describe_entry(page, locale, &entry),
                    source: Some(paper_section(entry.status).to_owned()),
                })
            }
        }
    }

    pub(crate) fn of_term(locale: &Locale, term: &str) -> Option<Self> {
        let key = format!("{TERM_PREFIX}{term}");
        locale
            .has_message(&key)
            .then(|| Self { text: locale.t(&key), source: locale.attribute(&key, "source") })
    }
}

/// The keys of the terms that have an explanation. For a setting, there is only a citation.
pub(crate) fn terms(locale: &Locale) -> impl Iterator<Item = &str> {
    locale
        .keys()
        .filter_map(|key| key.strip_prefix(TERM_PREFIX))
        .filter(|key| locale.has_message(key) && !key.starts_with("settings-"))
}

/// Says how many voters hold an entry, and whether it is committed or what it still needs.
#[must_use]
pub fn describe_entry(page: &Page, locale: &Locale, entry: &EntryExplanation) -> String {
    let holders = match entry.joint {
        None => Message::new("about-entry")
            .with("holders", entry.holders.to_string())
            .with("voters", page.cluster().voter_count().to_string()),
        Some([(old, old_voters), (new, new_voters)]) => Message::new("about-entry-joint")
            .with("old", old.to_string())
            .with("ofold", old_voters.to_string())
            .with("new", new.to_string())
            .with("ofnew", new_voters.to_string()),
    }
    .with("index", entry.entry.index.to_string())
    .with("term", entry.entry.term.get().to_string());
    let status = describe_status(entry, page.cluster().quorum());
    format!("{} {}", locale.translate(&holders), locale.translate(&status))
}

fn describe_status(entry: &EntryExplanation, quorum: usize) -> Message {
    let about_leader = |key, store: StoreId, term: Term| {
        Message::new(key).with("store", store.to_string()).with("term", term.get().to_string())
    };
    match entry.status {
        CommitStatus::Committed => Message::new("about-entry-committed"),
        CommitStatus::CommittedElsewhere => Message::new("about-entry-unheard"),
        CommitStatus::NoLeader => Message::new("about-entry-no-leader"),
        CommitStatus::Contradicted(store, term) => {
            about_leader("about-entry-contradicted", store, term)
        }
        CommitStatus::EarlierTerm(store, term) => {
            about_leader("about-entry-earlier-term", store, term)
        }
        CommitStatus::EarlierTermNoQuorum(store, term) => {
            about_leader("about-entry-few-disks", store, term)
        }
        CommitStatus::AwaitingDisks if entry.joint.is_some() => {
            Message::new("about-entry-needs-both")
        }
        CommitStatus::AwaitingDisks => {
            Message::new("about-entry-needs-disks").with("quorum", quorum.to_string())
        }
        CommitStatus::AwaitingReplies(store) => Message::new("about-entry-needs-answers")
            .with("store", store.to_string())
            .with("quorum", quorum.to_string()),
    }
}

/// The section of the Raft paper that explains a commit status.
const fn paper_section(status: CommitStatus) -> &'static str {
    match status {
        CommitStatus::EarlierTerm(..) | CommitStatus::EarlierTermNoQuorum(..) => {
            "Raft §5.4.2, figure 8"
        }
        CommitStatus::Contradicted(..) => "Raft §5.3, figure 7",
        CommitStatus::NoLeader
        | CommitStatus::Committed
        | CommitStatus::CommittedElsewhere
        | CommitStatus::AwaitingDisks
        | CommitStatus::AwaitingReplies(_) => "Raft §5.3",
    }
}
