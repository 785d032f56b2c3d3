//! Finds the leader before a command is sent.
//!
//! A paused store accepts a command and does not answer, and neither does a leader that was cut
//! off. Without a session the client must not send that command to another store. So if a store has
//! not answered for an election timeout, the client first asks all stores of the region who leads.
//! In this time the others can have elected another leader.

use serde::Serialize;
use types::{
    action::OperationId,
    id::StoreId,
    sorted::{SortedMap, SortedSet},
    store::{Command, RegionEpoch, Reply, ReplyError, Request, RequestId},
    time::{US_PER_MS, VirtualTime},
};

use super::{
    Client, ClientContext, PAUSE_MAX_MS,
    routes::{Route, Routes},
};
use crate::{
    network::draw_client_latency,
    queue::{Event, after_ms},
};

/// The answers of a region's stores to the question who leads.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct LeaderSearch {
    asked: SortedSet<StoreId>,
    /// The questions without an answer.
    open: SortedSet<RequestId>,
    /// The leader that each store named. Absent if the store knows none.
    named: SortedMap<StoreId, Option<StoreId>>,
}

impl LeaderSearch {
    pub(super) fn has_begun(&self) -> bool {
        !self.open.is_empty() || !self.named.is_empty()
    }

    /// The leader that most stores name, and how many name it. A leader counts only if it also
    /// names itself. For example, S1 was partitioned and S2 is the new leader: S1 names S1, but S2
    /// and S3 name S2.
    fn best(&self) -> Option<(usize, StoreId)> {
        let named = |leader| self.named.values().filter(move |one| **one == Some(leader));
        let leads = self.named.iter();
        let leads = leads.filter(|(store, named)| **named == Some(**store));
        leads
            .map(|(leader, _)| (named(*leader).count(), *leader))
            .max()
    }

    /// Whether all stores have answered, or a majority agrees on the leader.
    fn is_decided(&self) -> bool {
        let all = self.open.len() + self.named.len();
        let has_majority = |(count, _): (usize, StoreId)| count > all / 2;
        self.open.is_empty() || self.best().is_some_and(has_majority)
    }
}

/// Whether `store` answered within the last election timeout. Then the others had no time to elect
/// another leader.
pub(super) fn answered_recently(
    answered_at: &SortedMap<StoreId, VirtualTime>,
    store: StoreId,
    ctx: &ClientContext<'_>,
) -> bool {
    let timeout = ctx.settings.election_ticks * ctx.settings.tick_ms * US_PER_MS;
    let last = answered_at.get(&store);
    last.is_some_and(|last| ctx.now.since(*last) < timeout)
}

/// Whether the key may now be in another region. A region without a leader cannot report a split.
pub(super) const fn may_have_moved(error: &ReplyError) -> bool {
    matches!(
        error,
        ReplyError::RegionNotFound { .. }
            | ReplyError::KeyNotInRegion { .. }
            | ReplyError::NotLeader { leader: None, .. }
    )
}

impl Client {
    /// Forgets all regions and stores, like a client that has just started.
    pub(crate) fn forget_routes(&mut self) {
        (self.routes, self.answered_at) = (Routes::default(), SortedMap::new());
    }

    /// Asks every store of an operation's region for the leader.
    pub(super) fn search_leader(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        operation.search = LeaderSearch::default();
        let key = operation.command().key().clone();
        let known = self.routes.find(&key);
        let peers = known.into_iter().flat_map(|known| &known.region.peers);
        let stores: Vec<StoreId> = peers.map(|peer| peer.store).collect();
        for store in stores {
            self.ask_for_leader(id, store, ctx);
        }
        let both_ways = 2 * ctx.settings.latency_ms_max;
        self.send_after(id, both_ways + PAUSE_MAX_MS, ctx);
    }

    fn ask_for_leader(&mut self, id: OperationId, store: StoreId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let key = operation.command().key().clone();
        let Some(known) = self.routes.find(&key) else {
            return;
        };
        self.requests += 1;
        let request = Request {
            id: RequestId {
                client: self.id,
                seq: ctx.unique_number(self.requests),
            },
            region: known.region.id,
            // No region has this epoch. So the leader always answers `EpochNotMatch`, and the other
            // stores answer `NotLeader`.
            epoch: RegionEpoch::default(),
            command: Command::get(key),
            session: None,
        };
        operation.search.open.insert(request.id);
        operation.search.asked.insert(store);
        let due = after_ms(ctx.now, draw_client_latency(ctx.settings, ctx.rng));
        let request = Box::new(request);
        ctx.queue.push(due, Event::Request { store, request });
    }

    /// Handles a store's reply in a leader search. Such a reply is always an error.
    pub(super) fn on_search_answer(
        &mut self,
        from: StoreId,
        reply: &Reply,
        ctx: &mut ClientContext<'_>,
    ) {
        let leader = match &reply.result {
            Err(ReplyError::NotLeader { leader, .. }) => leader.map(|peer| peer.store),
            Err(ReplyError::EpochNotMatch { current }) => {
                if let Some(id) = self.operation_of(reply.id) {
                    let region = self.operations[&id].region;
                    self.routes.on_epoch_not_match(region, from, current);
                }
                Some(from)
            }
            Ok(_) | Err(_) => None,
        };
        self.on_leader_named(from, reply.id, leader, ctx);
    }

    /// The operation that waits for the answer to a question.
    fn operation_of(&self, question: RequestId) -> Option<OperationId> {
        let mut all = self.operations.iter();
        let asks = |operation: &super::Operation| operation.search.open.contains(&question);
        let (id, _) = all.find(|(_, operation)| asks(operation))?;
        Some(*id)
    }

    /// Takes the leader that a store named, if it knows one. Sends the operation once the leader is
    /// certain enough.
    pub(super) fn on_leader_named(
        &mut self,
        from: StoreId,
        question: RequestId,
        leader: Option<StoreId>,
        ctx: &mut ClientContext<'_>,
    ) {
        let Some(id) = self.operation_of(question) else {
            return;
        };
        let Some(operation) = self.operations.get_mut(&id).filter(|one| one.is_open()) else {
            return;
        };
        operation.search.open.remove(&question);
        operation.search.named.insert(from, leader);
        // The region may have moved to stores that the client does not know. Then it must ask the
        // new leader, too. Otherwise it would find only an old leader that was partitioned.
        if let Some(leader) = leader.filter(|leader| !operation.search.asked.contains(leader)) {
            self.ask_for_leader(id, leader, ctx);
            return;
        }
        if !operation.search.is_decided() {
            return;
        }
        if operation.search.best().is_some() {
            self.retry(id, ctx);
        } else {
            operation.refusals += 1;
            let pause = operation.pause_ms();
            self.send_after(id, pause, ctx);
        }
    }

    /// Ends the search of an operation, if there is one, and remembers the leader. Without a
    /// leader, the region may have moved to other stores, so the client asks the scheduler.
    pub(super) fn end_search(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let search = std::mem::take(&mut operation.search);
        if !search.has_begun() {
            return;
        }
        let (region, key) = (operation.region, operation.command().key().clone());
        if let Some((_, leader)) = search.best() {
            self.routes.set_leader(region, leader);
        } else if let Some(believed) = self.routes.find(&key).map(Route::store) {
            self.routes.try_next_store(region, believed);
            self.find_route(key, ctx);
        }
    }
}
