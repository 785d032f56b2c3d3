//! Frames tell the truth about the damage that the user has caused, also after a reload.

use frames::{
    IncidentKind, Tally,
    action::{Action, Identity},
};
use types::id::{OperationId, RegionId};

use crate::{
    recovery::{cluster, crash_all},
    support::{Sim, act, check_replay, crash, frame, isolate, put, start_store, submit, write},
};

const R1: RegionId = RegionId::new(1);

fn last_operation(sim: &mut Sim) -> OperationId {
    frame(sim).operations.last().expect("no operation").id
}

#[test]
fn lost_write_is_known_whenever_the_page_reloads() {
    for reloads_first in [false, true] {
        let (mut sim, stores) = cluster(3, false);
        isolate(&mut sim, &stores[2..]);
        write(&mut sim, "a", "2");
        let lost = last_operation(&mut sim);
        crash_all(&mut sim, &stores[..2]);
        if reloads_first {
            sim.reload();
            sim.run_ms(100);
        }
        act(&mut sim, Action::Recover { region: R1 });
        sim.run_ms(1_000);
        let before = frame(&mut sim);
        assert_eq!(before.damage.lost_operations, [lost]);

        let saved = sim.conductor().saved_state();
        assert_eq!(cluster::SavedCluster::decode(&saved.encode()).as_ref(), Ok(&saved));
        sim.reload();
        sim.run_ms(100);
        let after = frame(&mut sim);
        assert_eq!(after.damage, before.damage);
        assert_eq!(after.recovery.reports[0].lost, before.recovery.reports[0].lost);

        check_replay(&mut sim);
        let recording = cluster::Recording::decode(sim.recording()).expect("invalid recording");
        assert_eq!(recording.segments.last().expect("no segment").saved, saved);
    }
}

#[test]
fn old_replicas_have_their_own_quorum_and_lose_their_writes() {
    let (mut sim, stores) = cluster(3, false);
    isolate(&mut sim, &stores[..1]);
    crash_all(&mut sim, &stores[1..]);
    act(&mut sim, Action::Recover { region: R1 });
    sim.run_ms(1_000);
    sim.reload();
    stores[1..].iter().for_each(|store| start_store(&mut sim, *store));
    sim.run_ms(5_000);

    let shown = frame(&mut sim);
    let old = shown.quorum_among(&stores[1..]);
    assert_eq!((old.voters, old.is_superseded), (Tally { running: 2, total: 3 }, true));
    let new = shown.quorum_among(&stores[..1]);
    assert_eq!((new.voters, new.is_superseded), (Tally { running: 1, total: 1 }, false));

    let id = submit(&mut sim, put("a", "2"), shown.recovery.reports[0].rival);
    sim.run_ms(1_000);
    let shown = frame(&mut sim);
    assert!(shown.is_lost(id), "{:?}", shown.operations);
    assert_eq!(shown.recovery.reports[0].lost.count, 1);
}

#[test]
fn wipe_is_remembered() {
    let (mut sim, stores) = cluster(3, false);
    let (store, identity) = (stores[2], Identity::New);
    crash(&mut sim, store);
    sim.act(Action::Wipe { store, identity }).expect("the store is down");
    sim.reload();
    assert_eq!(frame(&mut sim).damage.incidents[0].kind, IncidentKind::Wipe { store, identity });
}

#[test]
fn committed_entry_is_on_a_majority_of_disks_under_load() {
    let (mut sim, stores) = cluster(5, false);
    for nth in 0..600 {
        for _ in 0..3 {
            submit(&mut sim, put("k", &nth.to_string()), None);
        }
        sim.run_ms(1);
        let shown = frame(&mut sim).stores;
        let leader = shown.iter().find(|store| store.id == stores[0]).expect("no leader");
        let disks = shown.iter().filter(|store| store.has_persisted(leader, leader.commit));
        assert!(disks.count() >= 3, "{shown:?}");
    }
}
