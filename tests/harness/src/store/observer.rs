//! Connects the invariant checker to the store test harness.

use cluster::checker_adapter::{data_change, disk_changes};
use invariants::{Checker, Moment, Observation};
use types::{id::PeerId, raft::ConfState, time::VirtualTime};

use super::{Observer, R1, StoreEvent};

/// Returns an observer that checks the invariants on every event. Failure messages start with
/// `label`.
pub fn invariant_observer(label: String) -> Observer {
    let voters = (1..=3).map(PeerId::new).collect();
    let mut checker = Checker::new();
    checker.assume_full_history();
    checker.bootstrap(R1, &ConfState::from_voters(voters));
    Box::new(move |now, event, store, store_event| {
        let at = VirtualTime::new(now.get());
        let mut observe = |observation: Observation<'_>| {
            if let Err(violation) = checker.observe(Moment { at, event }, store, observation) {
                panic!("{label}: {violation}");
            }
        };
        match store_event {
            StoreEvent::Request(request) => observe(Observation::Request(request)),
            StoreEvent::Output(output) => {
                for fact in &output.facts {
                    observe(Observation::Fact(fact));
                }
                for message in &output.messages {
                    observe(Observation::Sent(message));
                }
                for reply in &output.replies {
                    observe(Observation::Reply(reply));
                }
            }
            StoreEvent::Written(write) => {
                disk_changes(write).for_each(|change| observe(Observation::Disk(&change)));
                observe(Observation::Data(&data_change(write)));
            }
            StoreEvent::Down => observe(Observation::Down),
        }
    })
}
