//! The tables of the *Store* tab: log entries, keys and values, and regions.

use frames::StoreFrame;
use i18n::{Key, message};
use types::{
    id::{RegionId, StoreId},
    raft::{LogIndex, LogPosition, Role, Term},
    store::Proposal,
    view::{LogEntryView, PeerView},
};

use super::{details::describe_range, selected_peer, selected_store, selected_view};
use crate::{
    Page,
    cluster::is_alive,
    features::logs::labels,
    text::{
        Arg, Message,
        format::{display_bytes, display_key, truncate},
        variants,
    },
};

/// Longer commands, keys and values are truncated to this many characters.
const MAX_TEXT_CHARS: usize = 80;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogTable {
    pub store: StoreId,
    /// Newest first.
    pub entries: Vec<LogTableEntry>,
    pub total: usize,
    pub truncated: LogPosition,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogTableEntry {
    pub index: LogIndex,
    pub term: Term,
    pub text: Arg,
    pub replication: Replication,
}

/// What a store knows about the copies of an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Replication {
    Committed,
    /// The leader knows of this many copies on the disks of voters.
    Counted {
        copies: usize,
        voters: usize,
    },
    /// Not committed, and only a leader counts copies.
    Unknown,
}

impl LogTable {
    /// The newest `limit` entries of the selected store.
    #[must_use]
    pub fn new(page: &Page, limit: usize) -> Option<Self> {
        let store = selected_store(page)?;
        let peer = selected_peer(page)?;
        let entries = peer.log.iter().rev().take(limit).map(|view| LogTableEntry {
            index: view.entry.index,
            term: view.entry.term,
            text: describe_entry(store, view),
            replication: replication(page, store, peer, view.entry.index),
        });
        Some(Self {
            store: store.id,
            entries: entries.collect(),
            total: peer.log.len(),
            truncated: peer.truncated,
        })
    }
}

fn describe_entry(store: &StoreFrame, view: &LogEntryView) -> Arg {
    let message = match &view.proposal {
        Some(Proposal::Request(request)) => {
            return truncate(&variants::command_text(&request.command), MAX_TEXT_CHARS).into();
        }
        Some(Proposal::CompactLog { to }) => {
            message!("entry-compact", index = to.index.to_string())
        }
        Some(Proposal::Split(split)) => message!(
            "entry-split",
            key = truncate(&display_bytes(&split.key), MAX_TEXT_CHARS),
            region = split.new_region.to_string()
        ),
        Some(Proposal::PrepareMerge(merge)) => {
            message!("entry-prepare-merge", region = merge.target.id.to_string())
        }
        Some(Proposal::CommitMerge(merge)) => {
            message!("entry-commit-merge", region = merge.source.id.to_string())
        }
        Some(Proposal::Probe) => message!("entry-probe"),
        Some(Proposal::RollbackMerge { .. }) => message!("entry-rollback-merge"),
        None => {
            // The frame says which member changes, but may already have another entry here.
            let is_in_frame = store
                .entries
                .iter()
                .any(|entry| entry.index == view.entry.index && entry.term == view.entry.term);
            match store.summary(view.entry.index) {
                Some(summary) if is_in_frame => return labels::full(summary),
                _ => Message::new(variants::entry_kind_key(view.entry.kind)),
            }
        }
    };
    message.into()
}

fn replication(page: &Page, store: &StoreFrame, peer: &PeerView, index: LogIndex) -> Replication {
    if index <= peer.hard_state.commit {
        return Replication::Committed;
    }
    if peer.role != Role::Leader || !is_alive(&store.status) {
        return Replication::Unknown;
    }
    let has_copy = |voter: StoreId| {
        if voter == store.id {
            return peer.persisted >= index;
        }
        peer.region.peer_on(voter).is_some_and(|member| {
            peer.progress.iter().any(|known| known.peer == member.id && known.matched >= index)
        })
    };
    let voters = page.cluster().voters_seen_by(store);
    let copies = voters.iter().filter(|voter| has_copy(**voter)).count();
    Replication::Counted { copies, voters: voters.len() }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DataTable {
    pub pairs: Vec<Pair>,
    /// How many pairs the store has sent, which can be fewer than it has.
    pub total: usize,
    pub note: Message,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pair {
    pub key: String,
    pub value: String,
}

impl DataTable {
    /// The first `limit` pairs in the selected store's state machine.
    #[must_use]
    pub fn new(page: &Page, limit: usize) -> Option<Self> {
        let peer = selected_peer(page)?;
        let pairs: Vec<Pair> = peer
            .data
            .iter()
            .take(limit)
            .map(|(family, key, value)| Pair {
                key: truncate(&display_key(*family, key), MAX_TEXT_CHARS),
                value: truncate(&display_bytes(value), MAX_TEXT_CHARS),
            })
            .collect();
        let note = if pairs.is_empty() {
            message!("data-empty")
        } else if peer.data_len > pairs.len() as u64 {
            message!("data-more", shown = pairs.len().to_string(), all = peer.data_len.to_string())
        } else {
            message!("data-note", index = peer.applied.to_string())
        };
        Some(Self { pairs, total: peer.data.len(), note })
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegionTable {
    pub counts: Message,
    pub replicas: Vec<Replica>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replica {
    pub region: RegionId,
    pub range: Arg,
    /// The locale key of the role, or of the process state while the store is down.
    pub role: Key,
    pub term: Term,
    pub applied: LogIndex,
}

impl RegionTable {
    #[must_use]
    pub fn new(page: &Page) -> Option<Self> {
        let store = selected_store(page)?;
        let peers = &selected_view(page)?.peers;
        let is_alive = is_alive(&store.status);
        let led = peers.iter().filter(|peer| is_alive && peer.role == Role::Leader).count();
        let replicas = peers.iter().map(|peer| Replica {
            region: peer.region.id,
            range: describe_range(&peer.region),
            role: if is_alive {
                variants::role_key(peer.role)
            } else {
                variants::process_state_key(&store.status)
            },
            term: peer.hard_state.term,
            applied: peer.applied,
        });
        Some(Self {
            counts: message!(
                "regions-led",
                regions = peers.len().to_string(),
                leads = led.to_string()
            ),
            replicas: replicas.collect(),
        })
    }
}
