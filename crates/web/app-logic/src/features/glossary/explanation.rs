//! The text of an explanation.

use i18n::{key, message};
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
            .then(|| Self { text: locale.lookup(&key), source: locale.attribute(&key, "source") })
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
    let holders = message!(
        match entry.joint {
            None => message!(
                "about-entry",
                holders = entry.holders.to_string(),
                voters = page.cluster().voter_count().to_string()
            ),
            Some([(old, old_voters), (new, new_voters)]) => message!(
                "about-entry-joint",
                old = old.to_string(),
                ofold = old_voters.to_string(),
                new = new.to_string(),
                ofnew = new_voters.to_string()
            ),
        },
        index = entry.entry.index.to_string(),
        term = entry.entry.term.get().to_string()
    );
    let status = describe_status(entry, page.cluster().quorum());
    let no_op = entry.begins_term.then(|| message!("glossary-entry-no-op"));
    let sentences = no_op.into_iter().chain([holders, status]);
    sentences.map(|sentence| locale.translate(&sentence)).collect::<Vec<_>>().join(" ")
}

fn describe_status(entry: &EntryExplanation, quorum: usize) -> Message {
    let about_leader = |key, store: StoreId, term: Term| {
        message!(key, store = store.to_string(), term = term.get().to_string())
    };
    match entry.status {
        CommitStatus::Committed => message!("about-entry-committed"),
        CommitStatus::CommittedElsewhere => message!("about-entry-unheard"),
        CommitStatus::NoLeader => message!("about-entry-no-leader"),
        CommitStatus::Contradicted(store, term) => {
            about_leader(key!("about-entry-contradicted"), store, term)
        }
        CommitStatus::EarlierTerm(store, term) => {
            about_leader(key!("about-entry-earlier-term"), store, term)
        }
        CommitStatus::EarlierTermNoQuorum(store, term) => {
            about_leader(key!("about-entry-few-disks"), store, term)
        }
        CommitStatus::AwaitingDisks if entry.joint.is_some() => {
            message!("about-entry-needs-both")
        }
        CommitStatus::AwaitingDisks => {
            message!("about-entry-needs-disks", quorum = quorum.to_string())
        }
        CommitStatus::AwaitingReplies(store) => message!(
            "about-entry-needs-answers",
            store = store.to_string(),
            quorum = quorum.to_string()
        ),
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
