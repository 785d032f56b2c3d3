//! Failure reasons for store runs, and their conversion to reports.

use std::mem::discriminant;

use invariants::Violation;
use raftstore::Refused;
use types::{
    id::{RegionId, StoreId},
    io::Stop,
};

use super::SoakRun;
use crate::{
    Failure,
    failure::{Location, first_line},
};

/// The convergence check that a healed region failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum StuckCause {
    /// No write was acknowledged.
    Write,
    /// The scheduler's view of the region is stale.
    Scheduler,
    /// An automatic step of the scheduler has cost the region its quorum.
    QuorumDestroyed,
    /// A read got no response.
    Read,
    /// The disks are inconsistent.
    Disks,
}

/// Why a run failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Reason {
    /// An invariant was violated, such as R17 (liveness).
    Violation(Box<Violation>),
    /// A store stopped for a reason that no injected fault explains.
    Stopped(StoreId, Stop),
    /// A store received a message that a correct peer would never send.
    IllegalMessage(StoreId),
    /// The client history is not linearizable (R16) or is malformed.
    History {
        /// The region that contains the affected key at the end of the run.
        region: Option<RegionId>,
        what: String,
        /// The operations leading up to the failure.
        trace: Vec<String>,
    },
    /// A healed region did not converge (R17). `region` is `None` for a cluster-wide failure.
    Stuck {
        region: Option<RegionId>,
        cause: StuckCause,
        /// What prevents convergence, as a sentence for the report.
        what: String,
    },
    /// The shrinker's event limit was reached without a failure.
    StopReached,
}

impl Reason {
    /// Whether `self` and `other` are the same kind of failure, ignoring place and time.
    pub(super) fn is_same_kind(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Violation(this), Self::Violation(other)) => this.invariant == other.invariant,
            (Self::Stopped(_, this), Self::Stopped(_, other)) => {
                discriminant(this) == discriminant(other)
            }
            (Self::IllegalMessage(_), Self::IllegalMessage(_))
            | (Self::History { .. }, Self::History { .. }) => true,
            (Self::Stuck { cause: this, .. }, Self::Stuck { cause: other, .. }) => this == other,
            _ => false,
        }
    }
}

impl SoakRun {
    pub(super) fn failure(&self, seed: u64, reason: &Reason) -> Failure {
        let moment = self.moment();
        let (what, trace) = match reason {
            Reason::Violation(violation) => {
                (violation.to_string(), violation.trace.iter().map(ToString::to_string).collect())
            }
            Reason::Stopped(store, stop) => {
                let region = (!self.is_multi_region()).then(|| self.sim.conductor().region().id);
                let location = Location::in_region(region).with_stop(*store, stop);
                let what = location.format_line("stopped", moment, first_line(stop));
                (what, Vec::new())
            }
            Reason::IllegalMessage(store) => {
                let location = Location { store: Some(*store), ..Location::default() };
                (location.format_line("refused", moment, Refused::ImpossibleMessage), Vec::new())
            }
            Reason::History { region, what, trace } => {
                // A history spans all stores and terms, so only the region is known.
                let location = Location::in_region(*region);
                let what = location.format_line("R16 linearizable history", moment, what);
                (what, trace.clone())
            }
            Reason::Stuck { region, what, .. } => {
                let what = self.leader_location(*region).format_line("R17 liveness", moment, what);
                (what, self.format_peers())
            }
            Reason::StopReached => (format!("{moment}, no violation"), Vec::new()),
        };
        let preset = self.sim.conductor().settings().preset.name();
        Failure {
            seed,
            profile: self.plan.profile,
            what: format!("{what} (preset {preset})"),
            trace,
        }
    }

    /// The store, term and commit index of the region's newest leader, if it has one.
    fn leader_location(&self, region: Option<RegionId>) -> Location {
        let Some((store, leader)) = region.and_then(|region| self.leader_of(region)) else {
            return Location::in_region(region);
        };
        Location { region, store: Some(store), term: Some(leader.term), index: Some(leader.commit) }
    }
}
