//! Correct and deliberately buggy scheduler variants for the course tests.

use scheduler::{
    cluster::{Cluster, Stale},
    region::RegionInfo,
    rules::{CORRECT, HeartbeatCheck, HeartbeatVerdict, MoveVerdict, Rules},
    stores::StoreInfo,
};
use types::{raft::Term, store::RegionEpoch, time::StoreTime};

/// A set of scheduler rules and a heartbeat delivery mode.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Variant {
    pub(crate) rules: &'static Rules,
    delivery: Delivery,
}

/// How heartbeats reach the scheduler. Used to inject bugs that no rule covers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Delivery {
    Intact,
    /// The list of pending peers is stripped.
    WithoutPending,
    WithoutLeader,
    /// Heartbeats of the third region are lost.
    DropsThirdRegion,
    /// Heartbeats are delivered intact, but store statistics are not updated.
    WithoutStats,
}

impl Variant {
    pub(crate) const CORRECT: Self = Self::with_rules(&CORRECT);

    const fn with_rules(rules: &'static Rules) -> Self {
        let delivery = Delivery::Intact;
        Self { rules, delivery }
    }

    const fn with_delivery(delivery: Delivery) -> Self {
        let rules = &CORRECT;
        Self { rules, delivery }
    }

    /// Reports a region to the scheduler.
    pub(crate) fn report_region(
        self,
        cluster: &mut Cluster,
        info: &RegionInfo,
    ) -> Result<(), Stale> {
        let mut info = info.clone();
        match self.delivery {
            Delivery::Intact | Delivery::WithoutStats => {}
            Delivery::WithoutPending => info.pending.clear(),
            Delivery::WithoutLeader => info.leader = None,
            Delivery::DropsThirdRegion if info.id().get() == 3 => return Ok(()),
            Delivery::DropsThirdRegion => {}
        }
        let before: Vec<StoreInfo> = cluster.stores().iter().cloned().collect();
        cluster.process_region_heartbeat(self.rules, info, Term::new(5), StoreTime::ZERO)?;
        if self.delivery == Delivery::WithoutStats {
            for store in before {
                cluster.stores_mut().put(store);
            }
        }
        Ok(())
    }
}

const fn is_older(epoch: RegionEpoch, other: RegionEpoch) -> bool {
    epoch.version < other.version || epoch.conf_ver < other.conf_ver
}

/// Rejects a heartbeat as stale if `is_wrong(reported_epoch, known_epoch)` returns `true`.
/// Otherwise applies the correct rule.
fn reject_heartbeat_if(
    check: &HeartbeatCheck<'_>,
    is_wrong: fn(RegionEpoch, RegionEpoch) -> bool,
) -> HeartbeatVerdict {
    match check.known {
        Some(newer) if is_wrong(check.epoch, newer) => HeartbeatVerdict::Stale { newer },
        _ => scheduler::rules::check_heartbeat(check),
    }
}

macro_rules! bugs {
    ($($name:literal = $variant:expr;)*) => {
        /// All injected bugs, by name. The table in `tinykv` uses the same names.
        pub(crate) static BUGS: &[(&str, Variant)] = &[$(($name, $variant)),*];
    };
}

/// Builds a variant that uses the correct rules except for one replaced rule.
macro_rules! with_rule {
    ($rule:ident: $wrong:expr) => {
        Variant::with_rules({
            static RULES: Rules = Rules { $rule: $wrong, ..CORRECT };
            &RULES
        })
    };
}

bugs! {
    "every heartbeat is accepted" = with_rule!(check_heartbeat: |_| HeartbeatVerdict::Fresh);
    "a heartbeat without a new epoch is rejected" = with_rule!(check_heartbeat: |check| {
        reject_heartbeat_if(check, |epoch, known| epoch == known)
    });
    "version and conf_ver must increase together" = with_rule!(check_heartbeat: |check| {
        reject_heartbeat_if(check, |epoch, known| (epoch.version > known.version)
            != (epoch.conf_ver > known.conf_ver))
    });
    "version and conf_ver must not increase together" = with_rule!(check_heartbeat: |check| {
        reject_heartbeat_if(check, |epoch, known| epoch.version > known.version
            && epoch.conf_ver > known.conf_ver)
    });
    "a new region must be newer than what it covers" = with_rule!(check_heartbeat: |check| {
        match check.overlapped.iter().find(|other| !is_older(**other, check.epoch)) {
            Some(newer) => HeartbeatVerdict::Stale { newer: *newer },
            None => scheduler::rules::check_heartbeat(check),
        }
    });
    "a region that covers others is rejected" = with_rule!(check_heartbeat: |check| {
        match check.overlapped.first() {
            Some(newer) => HeartbeatVerdict::Stale { newer: *newer },
            None => scheduler::rules::check_heartbeat(check),
        }
    });
    "an empty epoch is rejected" = with_rule!(check_heartbeat: |check| {
        if check.epoch == RegionEpoch::default() {
            HeartbeatVerdict::Stale { newer: check.epoch }
        } else {
            scheduler::rules::check_heartbeat(check)
        }
    });
    "every move is allowed" = with_rule!(check_replica_move: |_| MoveVerdict::Worth);
    "a move must even out ten times its size" = with_rule!(check_replica_move: |check| {
        let difference = check.source.saturating_sub(check.target);
        if difference > 10 * check.region {
            MoveVerdict::Worth
        } else {
            MoveVerdict::TooClose { difference }
        }
    });
    "replicas go to fuller stores" = with_rule!(check_replica_move: |check| {
        if check.source < check.target {
            MoveVerdict::Worth
        } else {
            MoveVerdict::TooClose { difference: 0 }
        }
    });
    "the scheduler ignores pending peers" = Variant::with_delivery(Delivery::WithoutPending);
    "the scheduler ignores the leader" = Variant::with_delivery(Delivery::WithoutLeader);
    "heartbeats of the third region are lost" = Variant::with_delivery(Delivery::DropsThirdRegion);
    "the scheduler does not count regions for each store" =
        Variant::with_delivery(Delivery::WithoutStats);
}
