//! M13: the scheduler's routes never regress. While the scheduler runs, neither component of a
//! region's epoch decreases, and a stale region never replaces a newer one.

use types::scheduler::RouteReply;
use types::store::Region;
use types::{id::RegionId, sorted::SortedMap};

use super::region_failure;
use crate::violation::{CheckResult, Invariant};

/// The regions in the scheduler's most recent replies.
#[derive(Debug, Clone, Default)]
pub(super) struct Routes {
    returned: SortedMap<RegionId, Region>,
}

impl Routes {
    /// Checks the scheduler's reply to a region lookup.
    pub(super) fn check_route(&mut self, reply: &RouteReply) -> CheckResult {
        let Some(route) = &reply.route else {
            return Ok(());
        };
        let current = &route.region;
        if let Some(known) = self.returned.get(&current.id)
            && current.epoch.is_stale(known.epoch)
        {
            let message = format!("{current:?} was returned after {known:?}");
            return Err(region_failure(Invariant::MonotonicRoutes, message));
        }
        let newer = self
            .returned
            .values()
            .filter(|known| known.id != current.id && known.overlaps(current))
            .find(|known| known.epoch.version > current.epoch.version);
        if let Some(newer) = newer {
            let message = format!("{current:?} was returned but overlaps the newer {newer:?}");
            return Err(region_failure(Invariant::MonotonicRoutes, message));
        }
        self.returned.retain(|_, known| !known.overlaps(current));
        self.returned.insert(current.id, current.clone());
        Ok(())
    }

    /// Clears the recorded routes, since a restarted scheduler may have lost its latest changes.
    pub(super) fn discard_state(&mut self) {
        self.returned.clear();
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use types::id::ClientId;
    use types::scheduler::Route;
    use types::store::RequestId;

    use super::super::test_regions::{region, violated_invariant};
    use super::*;

    fn check_route_reply(routes: &mut Routes, region: Region) -> Option<Invariant> {
        let id = RequestId { client: ClientId::new(1), seq: 1 };
        let leader = None;
        let route = Some(Route { region, leader });
        violated_invariant(routes.check_route(&RouteReply { id, route }))
    }

    #[test]
    fn detects_route_regression() {
        let mut routes = Routes::default();
        assert_eq!(check_route_reply(&mut routes, region(1, "", "", (3, 1))), None);
        let older = region(1, "", "", (2, 1));
        assert_eq!(check_route_reply(&mut routes.clone(), older), Some(Invariant::MonotonicRoutes));
        assert_eq!(check_route_reply(&mut routes, region(2, "m", "", (3, 2))), None);
        let over = region(3, "", "", (9, 1));
        assert_eq!(check_route_reply(&mut routes.clone(), over), Some(Invariant::MonotonicRoutes));
        routes.discard_state();
        assert_eq!(check_route_reply(&mut routes, region(3, "", "", (9, 1))), None);
    }

    #[test]
    fn older_non_overlapping_route_is_allowed() {
        let mut routes = Routes::default();
        let mut right = region(2, "m", "", (1, 2));
        right.end = Bytes::from_static(b"x");
        assert_eq!(check_route_reply(&mut routes, right), None);
        assert_eq!(check_route_reply(&mut routes, region(1, "x", "", (1, 1))), None);
    }
}
