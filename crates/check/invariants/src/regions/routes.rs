//! M13: the scheduler's routes never regress. While the scheduler runs, neither component of a
//! region's epoch decreases, and a stale region never replaces a newer one.

use types::id::RegionId;
use types::scheduler::RouteReply;
use types::sorted::SortedMap;
use types::store::Region;

use super::{broken, share_keys};
use crate::violation::{CheckResult, Invariant};

/// The regions in the scheduler's most recent replies.
#[derive(Debug, Clone, Default)]
pub(super) struct Routes {
    told: SortedMap<RegionId, Region>,
}

impl Routes {
    /// Checks the scheduler's reply to a region lookup.
    pub(super) fn check_route(&mut self, reply: &RouteReply) -> CheckResult {
        let Some(route) = &reply.route else {
            return Ok(());
        };
        let now = &route.region;
        let is_older = |known: &Region| {
            let (now, known) = (now.epoch, known.epoch);
            now.version < known.version || now.conf_ver < known.conf_ver
        };
        if let Some(known) = self.told.get(&now.id).filter(|known| is_older(known)) {
            let message = format!("{now:?} was returned after {known:?}");
            return Err(broken(Invariant::RoutesForward, message));
        }
        let others = self.told.values().filter(|known| known.id != now.id);
        let mut others = others.filter(|known| share_keys(known, now));
        if let Some(newer) = others.find(|known| known.epoch.version > now.epoch.version) {
            let message = format!("{now:?} was returned but overlaps the newer {newer:?}");
            return Err(broken(Invariant::RoutesForward, message));
        }
        self.told.retain(|_, known| !share_keys(known, now));
        self.told.insert(now.id, now.clone());
        Ok(())
    }

    /// Clears the recorded routes, since a restarted scheduler may have lost its latest changes.
    pub(super) fn discard_state(&mut self) {
        self.told.clear();
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use types::id::ClientId;
    use types::scheduler::Route;
    use types::store::RequestId;

    use super::super::test_regions::{found, region};
    use super::*;

    fn told(routes: &mut Routes, region: Region) -> Option<Invariant> {
        let id = RequestId {
            client: ClientId::new(1),
            seq: 1,
        };
        let leader = None;
        let route = Some(Route { region, leader });
        found(routes.check_route(&RouteReply { id, route }))
    }

    #[test]
    fn detects_route_regression() {
        let mut routes = Routes::default();
        assert_eq!(told(&mut routes, region(1, "", "", (3, 1))), None);
        let older = region(1, "", "", (2, 1));
        assert_eq!(
            told(&mut routes.clone(), older),
            Some(Invariant::RoutesForward)
        );
        assert_eq!(told(&mut routes, region(2, "m", "", (3, 2))), None);
        let over = region(3, "", "", (9, 1));
        assert_eq!(
            told(&mut routes.clone(), over),
            Some(Invariant::RoutesForward)
        );
        routes.discard_state();
        assert_eq!(told(&mut routes, region(3, "", "", (9, 1))), None);
    }

    #[test]
    fn older_non_overlapping_route_is_allowed() {
        let mut routes = Routes::default();
        let mut right = region(2, "m", "", (1, 2));
        right.end = Bytes::from_static(b"x");
        assert_eq!(told(&mut routes, right), None);
        assert_eq!(told(&mut routes, region(1, "x", "", (1, 1))), None);
    }
}
