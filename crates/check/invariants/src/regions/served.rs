//! M3 and M5: a region executes a command only if it contains the command's keys (M3) and its
//! `version` matches the request's (M5).
//!
//! The check runs when a store replies. The region may have changed during the same event, so any
//! range and epoch it had in that event is accepted. Retried session operations are skipped because
//! they may have been executed before a split.

use bytes::Bytes;
use types::event::EventId;
use types::id::{ClientId, RegionId, StoreId};
use types::sorted::SortedMap;
use types::store::{Region, RegionEpoch, Reply, Request, RequestId};
use types::view::{Fact, FactBody};

use super::broken;
use crate::violation::{CheckResult, Invariant};

/// Pending requests and the regions of each store.
#[derive(Debug, Clone, Default)]
pub(super) struct Served {
    asked: SortedMap<(StoreId, RequestId), TrackedRequest>,
    shapes: SortedMap<(StoreId, RegionId), RecentShapes>,
    /// The highest sequence number seen in each session.
    sessions: SortedMap<ClientId, u64>,
}

#[derive(Debug, Clone)]
struct TrackedRequest {
    region: RegionId,
    epoch: RegionEpoch,
    keys: Vec<Bytes>,
}

/// A region's current metadata on a store, preceded by its earlier versions from the same event.
#[derive(Debug, Clone)]
struct RecentShapes {
    event: EventId,
    all: Vec<Region>,
}

impl Served {
    /// Records a request that has reached a store.
    pub(super) fn on_request(&mut self, store: StoreId, request: &Request) {
        if let Some(seq) = request.session {
            let newest = self.sessions.entry(request.id.client).or_default();
            let is_repeated = seq <= *newest;
            *newest = seq.max(*newest);
            if is_repeated {
                return;
            }
        }
        let asked = TrackedRequest {
            region: request.region,
            epoch: request.epoch,
            keys: request.command.keys().map(|(_, key)| key.clone()).collect(),
        };
        self.asked.insert((store, request.id), asked);
    }

    /// Records that a region has changed or was removed.
    pub(super) fn fact(&mut self, event: EventId, store: StoreId, fact: &Fact) {
        let shape = match &fact.body {
            FactBody::Started { region, .. } | FactBody::RegionChanged { region, .. } => {
                Some(region.clone()).filter(|region| !region.peers.is_empty())
            }
            FactBody::PeerRemoved { .. } => None,
            _ => return,
        };
        let key = (store, fact.region);
        let nothing = RecentShapes {
            event,
            all: Vec::new(),
        };
        let known = self.shapes.entry(key).or_insert(nothing);
        if known.event != event {
            let last = known.all.len().saturating_sub(1);
            known.all.drain(..last);
            known.event = event;
        }
        known.all.extend(shape.map(|shape| *shape));
    }

    /// Checks the reply to a request.
    pub(super) fn on_reply(
        &mut self,
        event: EventId,
        store: StoreId,
        reply: &Reply,
    ) -> CheckResult {
        let asked = self.asked.remove(&(store, reply.id));
        let (Some(asked), Ok(_)) = (asked, &reply.result) else {
            return Ok(());
        };
        let Some(shapes) = self.shapes.get(&(store, asked.region)) else {
            return Ok(());
        };
        let from = if shapes.event == event {
            0
        } else {
            shapes.all.len().saturating_sub(1)
        };
        let possible = &shapes.all[from..];
        let has_version = |shape: &&Region| shape.epoch.version == asked.epoch.version;
        let matching: Vec<&Region> = possible.iter().filter(has_version).collect();
        let TrackedRequest {
            region,
            epoch,
            keys,
        } = asked;
        if matching.is_empty() {
            let message = format!("a request for {region} at {epoch} was served by {possible:?}");
            return Err(broken(Invariant::EpochChecked, message));
        }
        let holds_all = |shape: &&Region| keys.iter().all(|key| shape.contains(key));
        if matching.iter().any(holds_all) {
            return Ok(());
        }
        let message = format!("{keys:?} was served by {matching:?}");
        Err(broken(Invariant::ServedInRange, message))
    }

    /// Drops the pending requests and the regions of a stopped store.
    pub(super) fn down(&mut self, store: StoreId) {
        self.asked.retain(|(of, _), _| *of != store);
        self.shapes.retain(|(of, _), _| *of != store);
    }
}

#[cfg(test)]
mod tests {
    use types::store::{Command, CommandResult};
    use types::view::RegionChange;

    use super::super::test_regions::{S1, changed, event, found, region, started};
    use super::*;

    fn request(key: &'static str, version: u64, session: Option<u64>) -> Request {
        Request {
            id: RequestId {
                client: ClientId::new(1),
                seq: 1,
            },
            region: RegionId::new(1),
            epoch: RegionEpoch {
                conf_ver: 1,
                version,
            },
            command: Command::get(Bytes::from_static(key.as_bytes())),
            session,
        }
    }

    fn done(request: &Request) -> Reply {
        let value = None;
        Reply {
            id: request.id,
            result: Ok(CommandResult::Get { value }),
        }
    }

    /// A store whose region was split at "m" in event 5.
    fn served() -> Served {
        let mut served = Served::default();
        served.fact(event(1), S1, &started(&region(1, "", "", (1, 1))));
        let left = region(1, "", "m", (1, 2));
        served.fact(event(5), S1, &changed(&left, RegionChange::Split));
        served
    }

    fn answer(served: &mut Served, at: u64, request: &Request) -> Option<Invariant> {
        served.on_request(S1, request);
        found(served.on_reply(event(at), S1, &done(request)))
    }

    #[test]
    fn detects_key_out_of_range_and_version_mismatch() {
        let inside = request("a", 2, None);
        assert_eq!(answer(&mut served(), 6, &inside), None);
        let outside = request("x", 2, None);
        let found = answer(&mut served(), 6, &outside);
        assert_eq!(found, Some(Invariant::ServedInRange));
        for version in [1, 3] {
            let found = answer(&mut served(), 6, &request("a", version, None));
            assert_eq!(found, Some(Invariant::EpochChecked), "{version}");
        }
    }

    #[test]
    fn reply_in_split_event_may_use_old_range() {
        assert_eq!(answer(&mut served(), 5, &request("x", 1, None)), None);
    }

    #[test]
    fn retried_session_operation_is_not_checked() {
        let mut served = served();
        let first = request("a", 2, Some(7));
        assert_eq!(answer(&mut served, 6, &first), None);
        assert_eq!(answer(&mut served, 7, &request("x", 1, Some(7))), None);
    }
}
