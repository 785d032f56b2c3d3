//! Finds the leader before a command is sent.
//!
//! A paused store or a partitioned leader accepts a command but never replies, and without a
//! session the client cannot safely resend it elsewhere. If a store has not replied for an election
//! timeout, which is long enough to elect another leader, the client therefore searches for the
//! leader first.
//!
//! The client asks every store for the leader of the key rather than of a cached region, because
//! the key may now belong to a region on other stores. A search therefore needs neither a valid
//! cache nor a scheduler.

use serde::Serialize;
use types::{
    id::{OperationId, StoreId},
    quorum::is_majority,
    sorted::{SortedMap, SortedSet},
    store::{Command, Region, RegionEpoch, Reply, ReplyError, Request, RequestId},
    time::{US_PER_MS, VirtualTime},
};

use super::{
    Client, ClientContext, MAX_BACKOFF_MS,
    routes::{Route, Routes},
};
use crate::{
    network::sample_client_latency,
    queue::{Event, after_ms},
};

/// The state of one leader search: the lookups sent to all stores, and their responses.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct LeaderSearch {
    /// The unanswered lookups.
    pending: SortedSet<RequestId>,
    /// The leader that each store reported, or `None` if it has no known leader.
    reported_leaders: SortedMap<StoreId, Option<StoreId>>,
    /// The stores that claim to be the leader, each with its version of the region that contains
    /// the key.
    claims: SortedMap<StoreId, Region>,
}

impl LeaderSearch {
    pub(super) fn has_started(&self) -> bool {
        !self.pending.is_empty() || !self.reported_leaders.is_empty()
    }

    /// The number of stores that report `leader` as the leader.
    fn supporter_count(&self, leader: StoreId) -> usize {
        self.reported_leaders.values().filter(|reported| **reported == Some(leader)).count()
    }

    /// Returns the store that is most likely the leader, and its region. Prefers an up-to-date
    /// region, then the store that more stores report as the leader. For example, if S1 is
    /// partitioned and S2 is the new leader, S1 reports itself, but S2 and S3 report S2.
    fn most_likely_leader(
        &self,
        routes: &Routes,
        route: Option<&Route>,
    ) -> Option<(StoreId, &Region)> {
        let timed_out = route.and_then(|route| route.timed_out);
        let claims = self.claims.iter().map(|(store, region)| (*store, region));
        claims.max_by_key(|&(store, region)| {
            let has_responded = timed_out != Some(store);
            (routes.is_current(region), self.supporter_count(store), has_responded)
        })
    }

    /// Whether the search can end: either all stores have responded, or a majority of the region's
    /// peers agree on the leader. A majority is not enough if a request to that leader has timed
    /// out, because the majority may consist of stale peers.
    fn is_decided(&self, routes: &Routes, route: Option<&Route>) -> bool {
        let has_majority = |(store, region): (StoreId, &Region)| {
            routes.is_current(region)
                && is_majority(self.supporter_count(store), region.peers.len())
                && route.is_none_or(|route| route.timed_out != Some(store))
        };
        self.pending.is_empty() || self.most_likely_leader(routes, route).is_some_and(has_majority)
    }
}

/// Whether `store` replied within the last election timeout. If it was the leader then, another
/// leader is unlikely to have been elected since.
pub(super) fn has_replied_recently(
    last_reply_at: &SortedMap<StoreId, VirtualTime>,
    store: StoreId,
    ctx: &ClientContext<'_>,
) -> bool {
    let timeout = ctx.settings.election_ticks * ctx.settings.tick_ms * US_PER_MS;
    last_reply_at.get(&store).is_some_and(|last| ctx.now.since(*last) < timeout)
}

/// Whether `error` suggests that the key is now in another region. `NotLeader` without a leader
/// hint also counts, because a region without a leader cannot report that it was split.
pub(super) const fn suggests_key_moved(error: &ReplyError) -> bool {
    matches!(
        error,
        ReplyError::RegionNotFound { .. }
            | ReplyError::KeyNotInRegion { .. }
            | ReplyError::NotLeader { leader: None, .. }
    )
}

impl Client {
    /// Clears the route cache and all store liveness data, as if the client had just started.
    pub(crate) fn clear_routes(&mut self) {
        self.routes = Routes::default();
        self.last_reply_at.clear();
    }

    /// Asks every store for the leader of an operation's key.
    pub(super) fn start_leader_search(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        operation.search = LeaderSearch::default();
        operation.rejections_at_search = operation.rejections;
        for store in ctx.stores.keys().copied().filter(|store| *store != StoreId::SCHEDULER) {
            self.requests += 1;
            let request = Request {
                id: RequestId { client: self.id, seq: ctx.unique_sequence_number(self.requests) },
                region: operation.region,
                epoch: RegionEpoch::default(),
                command: Command::get(operation.command().key().clone()),
                session: None,
            };
            operation.search.pending.insert(request.id);
            let due = after_ms(ctx.now, sample_client_latency(ctx.settings, ctx.rng));
            ctx.queue.push(due, Event::Request { store, request: Box::new(request) });
        }
        let round_trip_ms = 2 * ctx.settings.latency_ms_max;
        self.schedule_send_in_ms(id, round_trip_ms + MAX_BACKOFF_MS, ctx);
    }

    /// Handles a store's response to a [lookup](types::store::RequestKind::LeaderLookup).
    pub(super) fn on_lookup_response(
        &mut self,
        from: StoreId,
        reply: &Reply,
        ctx: &mut ClientContext<'_>,
    ) {
        let leader = match &reply.result {
            Err(ReplyError::NotLeader { leader, .. }) => leader.map(|peer| peer.store),
            Err(ReplyError::EpochNotMatch { current }) => {
                if let Some(id) = self.operation_for_lookup(reply.id)
                    && let Some(operation) = self.operations.get_mut(&id)
                    && let Some(region) = current.first()
                {
                    self.routes.on_epoch_not_match(region.id, from, current);
                    operation.search.claims.insert(from, region.clone());
                }
                Some(from)
            }
            Ok(_) | Err(_) => None,
        };
        self.on_leader_reported(from, reply.id, leader, ctx);
    }

    /// Whether `reply` answers a lookup of `operation` with the news that its key's region has been
    /// split or merged.
    pub(crate) fn is_rerouted_by(&self, operation: OperationId, reply: &Reply) -> bool {
        if self.operation_for_lookup(reply.id) == Some(operation)
            && let Err(ReplyError::EpochNotMatch { current }) = &reply.result
            && let Some(cached) = self.routes.find(self.operations[&operation].command().key())
        {
            current.first().is_some_and(|region| region.epoch.version > cached.region.epoch.version)
        } else {
            false
        }
    }

    /// Finds the operation that is waiting for the response to a lookup.
    pub(super) fn operation_for_lookup(&self, lookup: RequestId) -> Option<OperationId> {
        self.operations
            .iter()
            .find(|(_, operation)| operation.search.pending.contains(&lookup))
            .map(|(id, _)| *id)
    }

    /// Records the leader reported by a store, if any, and sends the operation once the search is
    /// decided.
    pub(super) fn on_leader_reported(
        &mut self,
        from: StoreId,
        lookup: RequestId,
        leader: Option<StoreId>,
        ctx: &mut ClientContext<'_>,
    ) {
        let Some(id) = self.operation_for_lookup(lookup) else {
            return;
        };
        let Some(operation) = self.operations.get_mut(&id).filter(|open| open.is_open()) else {
            return;
        };
        operation.search.pending.remove(&lookup);
        operation.search.reported_leaders.insert(from, leader);
        let route = self.routes.find(operation.command().key());
        if !operation.search.is_decided(&self.routes, route) {
            return;
        }
        if !operation.search.claims.is_empty() {
            self.retry(id, ctx);
        } else {
            operation.rejections += 1;
            let backoff_ms = operation.backoff_ms();
            self.schedule_send_in_ms(id, backoff_ms, ctx);
        }
    }

    /// Ends an operation's leader search, if any, and caches the leader. If none was found, the
    /// region may have moved to other stores, so the client queries the scheduler.
    pub(super) fn end_leader_search(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let search = std::mem::take(&mut operation.search);
        if !search.has_started() {
            return;
        }
        let key = operation.command().key().clone();
        let route = self.routes.find(&key);
        if let Some((leader, region)) = search.most_likely_leader(&self.routes, route) {
            self.routes.set_leader(region.id, leader);
            // Treat the leader as having just replied. The search may have waited longer than an
            // election timeout for other stores, which would otherwise trigger another search.
            self.last_reply_at.insert(leader, ctx.now);
        } else if let Some(route) = route {
            self.routes.try_next_store(route.region.id, route.target_store());
            self.query_scheduler(key, ctx);
        }
    }
}
