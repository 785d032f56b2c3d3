//! M3 and M5: a region executes a command only if it contains the command's keys (M3) and its
//! `version` matches the request's (M5).
//!
//! The check runs when a store replies. The region may have changed during the same event, so any
//! range and epoch it had in that event is accepted. A session's operation is exempt only if
//! another attempt of it may have been executed, before a split that the response does not reflect.

use bytes::Bytes;
use types::id::{ClientId, RegionId, StoreId};
use types::store::{Command, Region, RegionEpoch, Reply, ReplyError, Request, RequestId};
use types::view::{Fact, FactBody};
use types::{event::EventId, sorted::SortedMap};

use super::region_failure;
use crate::violation::{CheckResult, Invariant};

/// Maximum number of tracked requests. An isolated leader may never reply, so all requests are
/// dropped at this limit, and their replies are not checked.
const MAX_TRACKED_REQUESTS: usize = 4_096;

/// Pending requests and the regions of each store.
#[derive(Debug, Clone, Default)]
pub(super) struct RequestTracker {
    tracked: SortedMap<(StoreId, RequestId), TrackedRequest>,
    versions: SortedMap<(StoreId, RegionId), RecentVersions>,
    sessions: SortedMap<ClientId, LastOperation>,
}

/// The operation with the highest sequence number in a session.
#[derive(Debug, Clone, Default)]
struct LastOperation {
    seq: u64,
    /// The attempts that reached a store, except for those that it rejected.
    attempts: Vec<RequestId>,
}

#[derive(Debug, Clone)]
struct TrackedRequest {
    region: RegionId,
    epoch: RegionEpoch,
    keys: Vec<Bytes>,
    /// The sequence number under which a store may answer from its session table.
    session: Option<u64>,
}

/// All versions of a region's metadata that a store had during one event, ending with the current
/// version.
#[derive(Debug, Clone)]
struct RecentVersions {
    event: EventId,
    all: Vec<Region>,
}

impl RequestTracker {
    /// Records a request that has reached a store.
    pub(super) fn on_request(&mut self, store: StoreId, request: &Request) {
        // A store executes every attempt of a scan.
        let is_scan = matches!(request.command, Command::Scan { .. });
        let session = request.session.filter(|_| !is_scan);
        if let Some(seq) = session {
            let last = self.sessions.entry(request.id.client).or_default();
            if seq > last.seq {
                *last = LastOperation { seq, attempts: Vec::new() };
            }
            if seq == last.seq && last.attempts.len() < MAX_TRACKED_REQUESTS {
                last.attempts.push(request.id);
            }
        }
        if self.tracked.len() == MAX_TRACKED_REQUESTS {
            self.tracked.clear();
        }
        let tracked = TrackedRequest {
            region: request.region,
            epoch: request.epoch,
            keys: request.command.keys().map(|(_, key)| key.clone()).collect(),
            session,
        };
        self.tracked.insert((store, request.id), tracked);
    }

    /// Records that a region has changed or was removed.
    pub(super) fn on_fact(&mut self, event: EventId, store: StoreId, fact: &Fact) {
        let metadata = match &fact.body {
            FactBody::Started { region, .. } | FactBody::RegionChanged { region, .. } => {
                Some(region.clone()).filter(|region| !region.peers.is_empty())
            }
            FactBody::PeerRemoved { .. } => None,
            _ => return,
        };
        let key = (store, fact.region);
        let empty = RecentVersions { event, all: Vec::new() };
        let known = self.versions.entry(key).or_insert(empty);
        if known.event != event {
            let last = known.all.len().saturating_sub(1);
            known.all.drain(..last);
            known.event = event;
        }
        known.all.extend(metadata.map(|metadata| *metadata));
    }

    /// Checks that a successful reply came from a region whose range and version match the request.
    pub(super) fn on_reply(
        &mut self,
        event: EventId,
        store: StoreId,
        reply: &Reply,
    ) -> CheckResult {
        let tracked = self.tracked.remove(&(store, reply.id));
        if let Err(error) = &reply.result {
            self.on_error(reply.id, error);
            return Ok(());
        }
        let Some(tracked) = tracked.filter(|tracked| !self.may_be_repeated(reply.id, tracked))
        else {
            return Ok(());
        };
        let Some(versions) = self.versions.get(&(store, tracked.region)) else {
            return Ok(());
        };
        let from = if versions.event == event { 0 } else { versions.all.len().saturating_sub(1) };
        let possible = &versions.all[from..];
        let has_version = |metadata: &&Region| metadata.epoch.version == tracked.epoch.version;
        let matching: Vec<&Region> = possible.iter().filter(has_version).collect();
        let TrackedRequest { region, epoch, keys, .. } = tracked;
        if matching.is_empty() {
            let message = format!("a request for {region} at {epoch:?} was served by {possible:?}");
            return Err(region_failure(Invariant::EpochChecked, message));
        }
        let holds_all = |metadata: &&Region| keys.iter().all(|key| metadata.contains(key));
        if matching.iter().any(holds_all) {
            return Ok(());
        }
        let message = format!("{keys:?} was served by {matching:?}");
        Err(region_failure(Invariant::ServedInRange, message))
    }

    fn on_error(&mut self, request: RequestId, error: &ReplyError) {
        if !matches!(error, ReplyError::Undetermined { .. })
            && let Some(last) = self.sessions.get_mut(&request.client)
        {
            last.attempts.retain(|attempt| *attempt != request);
        }
    }

    /// Whether the response to `id` may be the recorded result of another attempt.
    fn may_be_repeated(&self, id: RequestId, request: &TrackedRequest) -> bool {
        let (Some(seq), Some(last)) = (request.session, self.sessions.get(&id.client)) else {
            return false;
        };
        seq < last.seq || last.attempts.iter().any(|attempt| *attempt != id)
    }

    /// Drops the pending requests and the regions of a stopped store.
    pub(super) fn on_down(&mut self, store: StoreId) {
        self.tracked.retain(|(owner, _), _| *owner != store);
        self.versions.retain(|(owner, _), _| *owner != store);
    }
}

#[cfg(test)]
mod tests {
    use types::store::{Command, CommandResult};
    use types::view::RegionChange;

    use super::super::test_regions::{
        S1, event_id, region, region_changed_fact, started_fact, violated_invariant,
    };
    use super::*;

    fn build_get_request(key: &'static str, version: u64, session: Option<u64>) -> Request {
        Request {
            id: RequestId { client: ClientId::new(1), seq: 1 },
            region: RegionId::new(1),
            epoch: RegionEpoch { conf_ver: 1, version },
            command: Command::get(Bytes::from_static(key.as_bytes())),
            session,
        }
    }

    fn ok_reply(request: &Request) -> Reply {
        let value = None;
        Reply { id: request.id, result: Ok(CommandResult::Get { value }) }
    }

    #[test]
    fn unanswered_requests_are_bounded() {
        let mut served = RequestTracker::default();
        let mut request = build_get_request("a", 1, None);
        for seq in 0..=MAX_TRACKED_REQUESTS as u64 {
            request.id.seq = seq;
            served.on_request(S1, &request);
        }
        assert!(served.tracked.len() <= MAX_TRACKED_REQUESTS);
    }

    /// Returns a tracker for a store whose region was split at "m" in event 5.
    fn tracker_after_split() -> RequestTracker {
        let mut served = RequestTracker::default();
        served.on_fact(event_id(1), S1, &started_fact(&region(1, "", "", (1, 1))));
        let left = region(1, "", "m", (1, 2));
        served.on_fact(event_id(5), S1, &region_changed_fact(&left, RegionChange::Split));
        served
    }

    fn serve_request(served: &mut RequestTracker, at: u64, request: &Request) -> Option<Invariant> {
        served.on_request(S1, request);
        violated_invariant(served.on_reply(event_id(at), S1, &ok_reply(request)))
    }

    #[test]
    fn detects_key_out_of_range_and_version_mismatch() {
        let inside = build_get_request("a", 2, None);
        assert_eq!(serve_request(&mut tracker_after_split(), 6, &inside), None);
        let outside = build_get_request("x", 2, None);
        let found = serve_request(&mut tracker_after_split(), 6, &outside);
        assert_eq!(found, Some(Invariant::ServedInRange));
        for version in [1, 3] {
            let found = serve_request(
                &mut tracker_after_split(),
                6,
                &build_get_request("a", version, None),
            );
            assert_eq!(found, Some(Invariant::EpochChecked), "{version}");
        }
    }

    #[test]
    fn reply_in_split_event_may_use_old_range() {
        assert_eq!(
            serve_request(&mut tracker_after_split(), 5, &build_get_request("x", 1, None)),
            None
        );
    }

    /// A second attempt of operation 7, which the region must not execute.
    fn misrouted_retry() -> Request {
        let mut retry = build_get_request("x", 1, Some(7));
        retry.id.seq = 2;
        retry
    }

    #[test]
    fn retry_of_executed_operation_is_not_checked() {
        let mut served = tracker_after_split();
        let first = build_get_request("a", 2, Some(7));
        assert_eq!(serve_request(&mut served, 6, &first), None);
        assert_eq!(serve_request(&mut served, 7, &misrouted_retry()), None);
    }

    #[test]
    fn retry_of_rejected_operation_is_checked() {
        let mut served = tracker_after_split();
        let first = build_get_request("x", 1, Some(7));
        served.on_request(S1, &first);
        let result = Err(ReplyError::NotLeader { region: first.region, leader: None });
        let rejection = Reply { id: first.id, result };
        assert_eq!(violated_invariant(served.on_reply(event_id(6), S1, &rejection)), None);
        assert_eq!(
            serve_request(&mut served, 7, &misrouted_retry()),
            Some(Invariant::EpochChecked)
        );
    }
}
