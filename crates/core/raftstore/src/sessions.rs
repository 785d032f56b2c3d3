//! Client sessions, which make each operation take effect at most once (MIT 6.824, lab 3).
//!
//! Each client's last operation is part of the state machine: it is flushed with the data, included
//! in every snapshot, and copied to both halves of a split.

use serde::Serialize;
use types::{
    disk::{RowKey, RowOp},
    id::{ClientId, RegionId},
    sorted::{SortedMap, SortedSet},
    store::CommandResult,
};

use crate::{
    rows::{Content, Session},
    rules::{Rules, SessionCheck, SessionVerdict},
    storage::put_row_op,
};

/// The last operation of each client in a region.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Sessions {
    last: SortedMap<ClientId, Session>,
    /// The clients whose session changed since the last [`Sessions::flush`].
    dirty: SortedSet<ClientId>,
}

/// The result of comparing an operation with its client's last one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum SessionLookup {
    /// The operation has not been executed.
    New,
    /// The operation duplicates the last executed one, which had this result.
    Repeated(CommandResult),
    /// A later operation, with this sequence number, has already been executed.
    Older(u64),
}

impl Sessions {
    /// Adds a session from the disk or a snapshot.
    pub(crate) fn load(&mut self, client: ClientId, session: Session) {
        self.last.insert(client, session);
    }

    /// Checks whether an operation has already been executed.
    pub(crate) fn lookup(&self, rules: &Rules, client: ClientId, seq: u64) -> SessionLookup {
        let session = self.last.get(&client);
        let last = session.map(|session| session.seq);
        let verdict = (rules.check_session)(&SessionCheck { last, seq });
        match (verdict, session) {
            (SessionVerdict::New, _) | (_, None) => SessionLookup::New,
            (SessionVerdict::Repeated, Some(session)) => {
                SessionLookup::Repeated(session.result.clone())
            }
            (SessionVerdict::Older, Some(session)) => SessionLookup::Older(session.seq),
        }
    }

    /// Records the result of an operation.
    pub(crate) fn record(&mut self, client: ClientId, seq: u64, result: CommandResult) {
        self.last.insert(client, Session { seq, result });
        self.dirty.insert(client);
    }

    /// Adds the sessions of a merged region, keeping each client's later operation.
    pub(crate) fn absorb(&mut self, other: &Self) {
        for (client, session) in other.iter() {
            if self.last.get(&client).is_none_or(|own| own.seq < session.seq) {
                self.record(client, session.seq, session.result.clone());
            }
        }
    }

    pub(crate) fn iter(&self) -> impl ExactSizeIterator<Item = (ClientId, &Session)> {
        self.last.iter().map(|(client, session)| (*client, session))
    }

    /// The rows of all sessions that changed since the last call.
    pub(crate) fn flush(&mut self, region: RegionId) -> Vec<RowOp> {
        let dirty = std::mem::take(&mut self.dirty);
        dirty.into_iter().map(|client| self.put_session_op(region, client)).collect()
    }

    /// Returns the rows of all sessions and clears the dirty set.
    pub(crate) fn flush_all(&mut self, region: RegionId) -> Vec<RowOp> {
        self.dirty = self.last.keys().copied().collect();
        self.flush(region)
    }

    fn put_session_op(&self, region: RegionId, client: ClientId) -> RowOp {
        let content = Content::Session(self.last[&client].clone());
        put_row_op(RowKey::Session { region, client }, &content)
    }
}

/// The operation that deletes all sessions of a region.
pub(crate) fn delete_all_op(region: RegionId) -> RowOp {
    let key = |region| RowKey::Session { region, client: ClientId::ZERO };
    RowOp::DeleteRange { from: key(region), to: key(region.next()) }
}
