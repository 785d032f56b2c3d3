//! The promises of the conductor's worker about browser storage: when it saves a cluster, which tab
//! may do so, and when it may wipe a disk.

use cluster::{ExternalInput, Recording, SavedCluster};
use frames::{
    Frame, OperationState, ProcessStatus,
    action::{Action, ActionOutcome, Identity},
};
use futures_util::future::join;
use js_sys::{Reflect, Uint8Array};
use protocol::{
    Answer, ClusterName, DiskKind, FromConductor, Notice, OpenError, Query, ReplayJob,
    ReplayResult, ToConductor, storage,
};
use types::{id::StoreId, io::Stop, release::OtherRelease, settings::Settings, store::Command};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::wasm_bindgen_test;
use worker::{
    disk::{Database, Disk, DiskError},
    js::new_object,
    locks::{self, Lock, LockMode},
};

use crate::{
    operations::{STORES, three_replica_settings},
    support::{
        controls::{IO_ERROR, QUOTA_ERROR},
        live_cluster::{LiveCluster, Opening},
        poll,
        storage::{
            block_table, block_writes, database_exists, delete_database, get_record, is_locked,
            load_disk, put_record, take_lock, wait_for_lock_request, wait_for_release,
        },
        wait_until,
    },
};

const S1: StoreId = StoreId::new(1);

/// No test here depends on which store leads, so elections can be quick.
fn settings() -> Settings {
    Settings { election_ticks: 10, ..three_replica_settings(3) }
}

fn cluster_name(name: &str) -> ClusterName {
    ClusterName::try_from(name.to_owned()).expect("the name is valid")
}

/// The name of a cluster's own database and lock.
fn database(cluster: &str) -> String {
    storage::cluster_storage_name(&cluster_name(cluster))
}

/// The name of the database and lock of a cluster's first store.
fn disk(cluster: &str) -> String {
    storage::store_storage_name(&cluster_name(cluster), S1)
}

/// Starts a conductor that has not opened its cluster yet, and that may send notices.
fn spawn(name: &str) -> LiveCluster {
    let cluster = LiveCluster::spawn(name);
    cluster.allow_notices();
    cluster
}

/// Opens a cluster that stays paused, so that only an action causes a save.
async fn open_paused(name: &str) -> LiveCluster {
    let cluster = spawn(name);
    cluster.open(settings(), Opening::Paused);
    cluster.wait_for_frame("first frame", |_| Some(())).await;
    cluster
}

/// Starts a cluster, writes `kept = 1`, and waits until both the store and the cluster are saved.
async fn start_with_key(name: &str) -> LiveCluster {
    let cluster = spawn(name);
    cluster.open(settings(), Opening::Running);
    cluster.wait_for_leader().await;
    cluster.put("kept", "1").await;
    cluster.wait_for_rows(S1, |rows| rows.has_value("kept", "1")).await;
    save_latency(&cluster, 20).await;
    cluster
}

/// Leaves a closed cluster with `kept = 1`, and returns once S1 has exited.
async fn leave_with_key(name: &str) {
    drop(start_with_key(name).await);
    wait_for_release(&database(name)).await;
    wait_for_release(&disk(name)).await;
}

/// Whether the disk of a cluster's first store has any user data.
async fn has_data(cluster: &str) -> bool {
    let image = load_disk(&disk(cluster)).await;
    image.rows.iter().any(|row| row.key.table() == types::disk::Table::Data)
}

async fn load_saved(cluster: &str) -> Option<SavedCluster> {
    let row = get_record(&database(cluster), "cluster", "saved").await?;
    let bytes = Reflect::get(&row, &"bytes".into()).expect("the row is an object");
    Some(SavedCluster::decode(&Uint8Array::new(&bytes).to_vec()).expect("the row is valid"))
}

async fn has_tombstone(cluster: &str) -> bool {
    get_record(&database(cluster), "cluster", "deleted").await.is_some()
}

/// An action whose effect is easy to find in the saved cluster.
fn set_latency(value: u64) -> Action {
    Action::Set { name: "latency_ms_max".to_owned(), value }
}

async fn saved_latency(cluster: &str) -> Option<u64> {
    load_saved(cluster).await.map(|saved| saved.settings.latency_ms_max)
}

async fn wait_for_saved_latency(cluster: &LiveCluster, value: u64) {
    let is_saved = async || match saved_latency(cluster.name()).await {
        Some(saved) if saved == value => Ok(()),
        other => Err(other),
    };
    poll("saved action", is_saved).await;
}

async fn save_latency(cluster: &LiveCluster, value: u64) {
    cluster.act(set_latency(value)).await;
    wait_for_saved_latency(cluster, value).await;
}

/// Returns the actions in the recording of a cluster that was left.
async fn recorded_actions(name: &str) -> Vec<Action> {
    let cluster = open_paused(name).await;
    let Answer::Recording(bytes) = cluster.query(Query::Recording).await else {
        panic!("expected the recording");
    };
    let recording = Recording::decode(&bytes).expect("the recording is valid");
    let inputs = recording.segments.into_iter().flat_map(|segment| segment.inputs);
    let actions = inputs.filter_map(|recorded| match recorded.input {
        ExternalInput::Act(action) => Some(action),
        _ => None,
    });
    actions.collect()
}

async fn wait_for_failed_save(cluster: &LiveCluster) {
    cluster.wait_for_notice(|notice| matches!(notice, Notice::StorageFailed { .. })).await;
}

/// Opens a cluster that has saved a latency of 21, but not the later one of 22. It will not retry.
async fn open_with_unsaved_action(name: &str) -> LiveCluster {
    let cluster = open_paused(name).await;
    save_latency(&cluster, 21).await;
    cluster.controls.hold_timers().await;
    cluster.controls.fail_writes(IO_ERROR).await;
    cluster.act(set_latency(22)).await;
    wait_for_failed_save(&cluster).await;
    cluster.controls.stop_failing().await;
    cluster
}

mod saves {
    use super::*;

    /// The rule that the rest exists for, from the client's side.
    #[wasm_bindgen_test]
    async fn write_is_not_acknowledged_before_quorum_has_saved_it() {
        // The leader must stay although its followers do not acknowledge its entries.
        let settings = Settings { check_quorum: false.into(), ..three_replica_settings(3) };
        let cluster = LiveCluster::start("quorum", settings).await;
        let leader = cluster.wait_for_leader().await;
        let mut blockers = Vec::new();
        for store in STORES.into_iter().filter(|store| *store != leader) {
            let name = storage::store_storage_name(&cluster_name("quorum"), store);
            blockers.push(block_writes(&name).await);
        }
        let started_us = port::real_us();
        cluster.act(Action::Submit { command: Command::put("x", "1"), via: Some(leader) }).await;
        let has_request = |frame: &Frame| frame.operations.last().map(|_| frame.now);
        let submitted_at = cluster.wait_for_frame("request", has_request).await;
        let state_a_second_later = |frame: &Frame| {
            let is_later = frame.now.since(submitted_at) >= 1_000_000;
            frame.operations.last().filter(|_| is_later).map(|put| put.state.clone())
        };
        let state = cluster.wait_for_frame("later frame", state_a_second_later).await;
        assert_eq!(state, OperationState::Open);
        // A slow disk slows the clock down, so that it causes no elections.
        assert!(port::real_us() - started_us >= 3_000_000, "the clock did not wait for the disks");

        blockers.pop();
        let is_done = |frame: &Frame| {
            matches!(frame.operations.last()?.state, OperationState::Done { .. }).then_some(())
        };
        cluster.wait_for_frame("response", is_done).await;
    }

    #[wasm_bindgen_test]
    async fn reload_does_not_record_known_rows_again() {
        const VALUE_BYTES: usize = 200_000;
        let mut cluster = LiveCluster::start("shared", three_replica_settings(3)).await;
        cluster.wait_for_leader().await;
        cluster.put("x", "1".repeat(VALUE_BYTES).leak()).await;
        let mut sizes = Vec::new();
        for latency in [21, 22, 23] {
            cluster.pause_when_converged().await;
            save_latency(&cluster, latency).await;
            let Answer::Recording(bytes) = cluster.query(Query::Recording).await else {
                panic!("expected the recording");
            };
            Recording::decode(&bytes).expect("the recording is valid");
            sizes.push(bytes.len());
            cluster = cluster.reload().await;
            cluster.play().await;
            cluster.wait_for_leader().await;
        }
        assert!(sizes[2] - sizes[1] < VALUE_BYTES, "{sizes:?}");
    }

    /// Otherwise, two runs could record the same segment.
    #[wasm_bindgen_test]
    async fn cluster_opens_only_after_its_segment_is_saved() {
        drop(open_paused("segment").await);
        let failing = spawn("segment");
        failing.controls.fail_writes(IO_ERROR).await;
        failing.open(settings(), Opening::Paused);
        failing.wait_for_notice(|notice| matches!(notice, Notice::CannotOpen(_))).await;
        assert_eq!(load_saved("segment").await.map(|saved| saved.segment), Some(1));
        drop(failing);

        let reopened = spawn("segment");
        reopened.controls.allow_one_write().await;
        reopened.open(settings(), Opening::Paused);
        reopened.wait_for_frame("first frame", |_| Some(())).await;
        assert_eq!(load_saved("segment").await.map(|saved| saved.segment), Some(2));
    }

    #[wasm_bindgen_test]
    async fn action_is_saved_with_its_recording_in_one_transaction() {
        let cluster = open_paused("action").await;
        save_latency(&cluster, 21).await;
        cluster.controls.allow_one_write().await;
        save_latency(&cluster, 22).await;
        drop(cluster);
        assert_eq!(recorded_actions("action").await, [set_latency(21), set_latency(22)]);
    }

    #[wasm_bindgen_test]
    async fn failed_save_is_retried_and_loses_nothing() {
        let cluster = open_paused("retry").await;
        save_latency(&cluster, 21).await;
        cluster.controls.fail_writes(IO_ERROR).await;
        cluster.act(set_latency(22)).await;
        wait_for_failed_save(&cluster).await;
        assert_eq!(saved_latency("retry").await, Some(21));

        cluster.controls.stop_failing().await;
        wait_for_saved_latency(&cluster, 22).await;
        drop(cluster);
        assert_eq!(recorded_actions("retry").await, [set_latency(21), set_latency(22)]);
    }

    #[wasm_bindgen_test]
    async fn action_during_save_is_saved_next() {
        let cluster = open_paused("overlap").await;
        save_latency(&cluster, 21).await;
        let blocker = block_table(&database("overlap"), "cluster").await;
        cluster.act(set_latency(22)).await;
        cluster.act(set_latency(23)).await;
        // An export ends a chunk of the recording, which the blocked save does not have.
        cluster.send(&ToConductor::Query { id: u32::MAX, query: Query::Recording });
        cluster.act(set_latency(24)).await;
        drop(blocker);
        wait_for_saved_latency(&cluster, 24).await;
        drop(cluster);
        assert_eq!(recorded_actions("overlap").await, [21, 22, 23, 24].map(set_latency));
    }

    #[wasm_bindgen_test]
    async fn closed_connection_is_reopened() {
        let cluster = open_paused("reconnect").await;
        cluster.controls.close_connections().await;
        save_latency(&cluster, 21).await;
    }

    #[wasm_bindgen_test]
    async fn running_cluster_is_saved_without_actions() {
        let _cluster = start_with_key("idle").await;
        let saved_time = async || load_saved("idle").await.expect("the cluster is saved").now;
        let before = saved_time().await;
        wait_until("later save", async || saved_time().await > before).await;
    }

    #[wasm_bindgen_test]
    async fn full_storage_is_reported_until_save_succeeds() {
        let cluster = open_paused("quota").await;
        cluster.controls.fail_writes(QUOTA_ERROR).await;
        cluster.act(set_latency(21)).await;
        cluster.wait_for_message(|sent| matches!(sent, FromConductor::StorageFull(Some(_)))).await;
        cluster.controls.stop_failing().await;
        cluster.wait_for_message(|sent| *sent == FromConductor::StorageFull(None)).await;
        assert_eq!(saved_latency("quota").await, Some(21));
    }

    #[wasm_bindgen_test]
    async fn cluster_runs_on_copies_if_storage_is_full() {
        leave_with_key("copies").await;
        let before = load_disk(&disk("copies")).await;
        let exiting_store = take_lock(&disk("copies")).await;
        let cluster = spawn("copies");
        cluster.controls.fail_writes(QUOTA_ERROR).await;
        cluster.open(settings(), Opening::Running);
        wait_for_lock_request(&disk("copies")).await;
        drop(exiting_store);
        let is_in_memory = |sent: &FromConductor| {
            matches!(sent, FromConductor::Opened { disks: DiskKind::Memory { .. }, .. })
        };
        cluster.wait_for_message(is_in_memory).await;
        cluster.controls.stop_failing().await;
        cluster.wait_for_leader().await;
        cluster.act(set_latency(21)).await;
        cluster.assert_value("kept", "1").await;
        assert_eq!(load_disk(&disk("copies")).await, before);
        assert_eq!(saved_latency("copies").await, Some(20));
    }
}

mod tabs {
    use super::*;

    async fn wait_for_takeover(cluster: &LiveCluster) {
        cluster.wait_for_message(|sent| *sent == FromConductor::TakenOver).await;
    }

    #[wasm_bindgen_test]
    async fn open_cluster_is_not_opened_again() {
        let first = open_paused("twice").await;
        let second = spawn("twice");
        second.open(settings(), Opening::Paused);
        second.wait_for_message(|sent| *sent == FromConductor::OpenElsewhere).await;
        save_latency(&first, 21).await;
    }

    #[wasm_bindgen_test]
    async fn reload_waits_for_lock_of_exiting_tab() {
        let lock = take_lock(&database("exiting")).await;
        let cluster = spawn("exiting");
        cluster.open(settings(), Opening::Paused);
        wait_for_lock_request(&database("exiting")).await;
        assert!(!database_exists(&database("exiting")).await);
        drop(lock);
        cluster.wait_for_frame("first frame", |_| Some(())).await;
    }

    #[wasm_bindgen_test]
    async fn takeover_saves_latest_state_first() {
        let first = open_with_unsaved_action("handover").await;
        let second = spawn("handover");
        second.open(settings(), Opening::TakeOver);
        let latency = |frame: &Frame| Some(frame.settings.latency_ms_max);
        assert_eq!(second.wait_for_frame("first frame", latency).await, 22);
        wait_for_takeover(&first).await;
        // The new store needs the old one's lock.
        second.wait_for_leader().await;
    }

    #[wasm_bindgen_test]
    async fn tab_taken_over_while_opening_neither_saves_nor_runs() {
        drop(open_paused("opening").await);
        wait_for_release(&database("opening")).await;
        let blocker = block_table(&database("opening"), "cluster").await;
        let first = spawn("opening");
        first.open(settings(), Opening::Paused);
        first.controls.wait_for_transaction().await;
        let second = spawn("opening");
        second.open(settings(), Opening::TakeOver);
        wait_for_takeover(&first).await;

        drop(second);
        drop(blocker);
        wait_for_release(&database("opening")).await;
        let saved = load_saved("opening").await.expect("it is saved");
        assert_eq!(saved.segment, 1);
        assert!(!first.has_opened());
    }

    #[wasm_bindgen_test]
    async fn takeover_steals_lock_of_hung_tab() {
        let _hung = take_lock(&database("hung")).await;
        let cluster = spawn("hung");
        cluster.open(settings(), Opening::TakeOver);
        cluster.wait_for_frame("first frame", |_| Some(())).await;
    }

    #[wasm_bindgen_test]
    async fn tab_whose_lock_is_stolen_stops_without_saving() {
        let cluster = open_with_unsaved_action("stolen").await;
        let _thief = locks::acquire(&database("stolen"), LockMode::Steal, || {}).await;
        wait_for_takeover(&cluster).await;
        wait_for_release(&disk("stolen")).await;
        assert_eq!(saved_latency("stolen").await, Some(21));
    }

    #[wasm_bindgen_test]
    async fn stolen_lock_ends_wait_for_last_save() {
        let first = open_paused("slow-save").await;
        wait_until("lock of the disk", async || is_locked(&disk("slow-save")).await).await;
        let _blocker = block_table(&database("slow-save"), "cluster").await;
        let second = spawn("slow-save");
        second.open(settings(), Opening::TakeOver);
        // The first tab stops its stores before it saves.
        wait_for_release(&disk("slow-save")).await;

        let _thief = locks::acquire(&database("slow-save"), LockMode::Steal, || {}).await;
        wait_for_takeover(&first).await;
    }

    #[wasm_bindgen_test]
    async fn stale_tab_does_not_overwrite_later_segment() {
        let cluster = open_paused("stale").await;
        save_latency(&cluster, 21).await;
        let later = SavedCluster { segment: 2, ..load_saved("stale").await.expect("it is saved") };
        let bytes = Uint8Array::from(later.encode().as_slice());
        let row = new_object(&[("segment", later.segment.into()), ("bytes", bytes.into())]);
        put_record(&database("stale"), "cluster", &"saved".into(), &row).await;
        cluster.act(set_latency(22)).await;
        wait_for_failed_save(&cluster).await;
        assert_eq!(load_saved("stale").await, Some(later));
    }
}

/// A cluster's databases are changed from outside.
mod changed_storage {
    use super::*;

    async fn open_and_fail(name: &str) -> OpenError {
        let cluster = spawn(name);
        cluster.open(settings(), Opening::Paused);
        match cluster.wait_for_notice(|_| true).await {
            Notice::CannotOpen(error) => error,
            other => panic!("expected that the cluster cannot be opened, got {other:?}"),
        }
    }

    #[wasm_bindgen_test]
    async fn unreadable_cluster_is_reported_and_kept() {
        leave_with_key("garbage").await;
        put_record(&database("garbage"), "cluster", &"saved".into(), &JsValue::TRUE).await;
        assert!(matches!(open_and_fail("garbage").await, OpenError::Corrupt { .. }));
        assert_eq!(get_record(&database("garbage"), "cluster", "saved").await, Some(JsValue::TRUE));

        Database::open_or_create(&database("garbage"), 99, &[]).await.expect("upgrade database");
        assert_eq!(open_and_fail("garbage").await, OtherRelease::Newer.into());
        assert!(has_data("garbage").await);
    }

    #[wasm_bindgen_test]
    async fn disks_without_cluster_are_not_wiped() {
        let cluster = start_with_key("orphans").await;
        cluster.controls.close_connections().await;
        delete_database(&database("orphans")).await;
        cluster.act(set_latency(21)).await;
        cluster.wait_for_notice(|notice| matches!(notice, Notice::CannotOpen(_))).await;
        wait_for_release(&disk("orphans")).await;
        drop(cluster);

        assert!(matches!(open_and_fail("orphans").await, OpenError::Corrupt { .. }));
        assert!(has_data("orphans").await);
    }

    #[wasm_bindgen_test]
    async fn cluster_without_any_disk_starts_over() {
        leave_with_key("diskless").await;
        for store in STORES {
            delete_database(&storage::store_storage_name(&cluster_name("diskless"), store)).await;
        }
        let cluster = spawn("diskless");
        cluster.open(settings(), Opening::Running);
        cluster.wait_for_notice(|notice| *notice == Notice::StorageDeleted).await;
        cluster.put("new", "1").await;
        drop(cluster);
        assert!(!recorded_actions("diskless").await.contains(&set_latency(20)));
    }

    /// With an empty disk, the store could vote twice in a term.
    #[wasm_bindgen_test]
    async fn deleted_disk_is_not_recreated() {
        let cluster = start_with_key("lost").await;
        cluster.act(Action::Crash { store: S1 }).await;
        delete_database(&disk("lost")).await;
        cluster.act(Action::CorruptRow { store: S1, nth: 1 }).await;
        cluster.act(Action::Start { store: S1 }).await;
        let is_stopped = |notice: &Notice| {
            matches!(notice, Notice::StoreStopped { stop: Stop::CorruptRow { .. }, .. })
        };
        cluster.wait_for_notice(is_stopped).await;
        assert!(!database_exists(&disk("lost")).await);
    }
}

mod wiping {
    use super::*;

    const FLIP_BIT: Action = Action::CorruptRow { store: S1, nth: 1 };

    /// Crashes S1, and asks for a fault on its disk, which waits for the returned lock.
    async fn hold_back_disk_fault(cluster: &LiveCluster, fault: Action) -> Lock {
        cluster.act(Action::Crash { store: S1 }).await;
        let lock = take_lock(&disk(cluster.name())).await;
        cluster.act(fault).await;
        wait_for_lock_request(&disk(cluster.name())).await;
        lock
    }

    async fn wait_for_failed_disk_fault(cluster: &LiveCluster) {
        cluster.wait_for_notice(|notice| format!("{notice:?}").contains("a test's fault")).await;
    }

    /// Waits until S1 has started or refused its disk.
    async fn wait_for_start(cluster: &LiveCluster) -> ProcessStatus {
        let final_status = |frame: &Frame| match &frame.stores[0].status {
            status @ (ProcessStatus::Up | ProcessStatus::Stopped(_)) => Some(status.clone()),
            _ => None,
        };
        cluster.wait_for_frame("start", final_status).await
    }

    #[wasm_bindgen_test]
    async fn wiped_store_is_replaced_by_one_with_empty_disk() {
        let cluster = start_with_key("wipe").await;
        cluster.act(Action::Crash { store: S1 }).await;
        let outcome = cluster.act(Action::Wipe { store: S1, identity: Identity::New }).await;
        let ActionOutcome::StoreAssigned(replacement) = outcome else {
            panic!("expected a new store, got {outcome:?}");
        };
        cluster.wait_until_up(replacement).await;
        assert!(!has_data("wipe").await);
    }

    #[wasm_bindgen_test]
    async fn disk_fault_waits_for_lock_and_precedes_restart() {
        let cluster = start_with_key("fault").await;
        let lock = hold_back_disk_fault(&cluster, FLIP_BIT).await;
        cluster.act(Action::Start { store: S1 }).await;
        // The fault's first attempt fails, so a store that waited only for the lock would be next.
        cluster.controls.fail_writes(IO_ERROR).await;
        drop(lock);
        wait_for_failed_disk_fault(&cluster).await;
        cluster.controls.stop_failing().await;
        let status = wait_for_start(&cluster).await;
        assert!(matches!(status, ProcessStatus::Stopped(Stop::CorruptRow { .. })), "{status:?}");
    }

    /// The second fault flips the same bit back.
    #[wasm_bindgen_test]
    async fn restart_waits_for_every_disk_fault() {
        let cluster = start_with_key("faults").await;
        // A save must not be the one write that is allowed below.
        let _blocker = block_table(&database("faults"), "cluster").await;
        let lock = hold_back_disk_fault(&cluster, FLIP_BIT).await;
        cluster.act(FLIP_BIT).await;
        cluster.act(Action::Start { store: S1 }).await;
        cluster.controls.allow_one_write().await;
        drop(lock);
        wait_for_failed_disk_fault(&cluster).await;
        cluster.controls.stop_failing().await;
        assert_eq!(wait_for_start(&cluster).await, ProcessStatus::Up);
    }

    #[wasm_bindgen_test]
    async fn crash_cancels_restart_that_waits_for_disk_fault() {
        let cluster = start_with_key("canceled").await;
        // A wipe also restarts the store.
        let wipe = Action::Wipe { store: S1, identity: Identity::Kept };
        let lock = hold_back_disk_fault(&cluster, wipe).await;
        cluster.act(Action::Crash { store: S1 }).await;
        drop(lock);
        wait_until("wipe", async || !has_data("canceled").await).await;

        // A worker of S1 would have begun to start earlier, and would hold the lock by now.
        let other = StoreId::new(2);
        cluster.act(Action::Crash { store: other }).await;
        cluster.act(Action::Start { store: other }).await;
        cluster.wait_until_up(other).await;
        wait_for_release(&disk("canceled")).await;
    }

    #[wasm_bindgen_test]
    async fn interrupted_reset_is_finished_by_next_start() {
        let cluster = start_with_key("reset").await;
        cluster.act(Action::Crash { store: S1 }).await;
        let lock = take_lock(&disk("reset")).await;
        cluster.send(&ToConductor::Reset { settings: settings(), is_paused: true });
        wait_for_lock_request(&disk("reset")).await;
        assert_eq!(load_saved("reset").await, None);
        assert!(has_data("reset").await);
        drop(cluster);
        wait_for_release(&database("reset")).await;
        drop(lock);

        assert_eq!(recorded_actions("reset").await, []);
        assert!(!has_data("reset").await);
    }

    #[wasm_bindgen_test]
    async fn reset_reconnects_and_leaves_tombstone_in_one_transaction() {
        let cluster = open_paused("tombstone").await;
        save_latency(&cluster, 21).await;
        cluster.controls.close_connections().await;
        cluster.controls.allow_one_write().await;
        cluster.send(&ToConductor::Reset { settings: settings(), is_paused: true });
        cluster.wait_for_notice(|notice| matches!(notice, Notice::CannotOpen(_))).await;
        assert_eq!(load_saved("tombstone").await, None);
        assert!(has_tombstone("tombstone").await);
    }

    #[wasm_bindgen_test]
    async fn retried_save_does_not_undo_reset() {
        let cluster = open_paused("overtake").await;
        save_latency(&cluster, 21).await;
        // A reset locks only the disks that exist.
        wait_until("disk of S1", async || database_exists(&disk("overtake")).await).await;
        let blocker = block_table(&database("overtake"), "cluster").await;
        cluster.controls.fail_writes(IO_ERROR).await;
        cluster.act(set_latency(22)).await;
        cluster.controls.stop_failing().await;

        // The reset stops at this lock, once it has deleted the saved cluster.
        let _lock = locks::acquire(&disk("overtake"), LockMode::Steal, || {}).await;
        cluster.send(&ToConductor::Reset { settings: settings(), is_paused: true });
        cluster.controls.wait_for_earlier_messages().await;
        drop(blocker);
        wait_for_lock_request(&disk("overtake")).await;
        assert_eq!(load_saved("overtake").await, None);
    }

    #[wasm_bindgen_test]
    async fn reset_frees_space_if_storage_is_full() {
        let cluster = start_with_key("no-space").await;
        cluster.controls.fail_writes(QUOTA_ERROR).await;
        cluster.send(&ToConductor::Reset { settings: settings(), is_paused: true });
        cluster.wait_for_message(|sent| matches!(sent, FromConductor::Opened { .. })).await;
        assert_eq!(load_saved("no-space").await, None);
        let wiped = Disk::open(&disk("no-space")).await.expect("open database");
        assert_eq!(wiped.load().await, Err(DiskError::Emptied));

        drop((cluster, wiped));
        wait_for_release(&database("no-space")).await;
        let reopened = open_paused("no-space").await;
        save_latency(&reopened, 21).await;
        reopened.controls.assert_writes_are_flushed().await;
    }

    #[wasm_bindgen_test]
    async fn only_closed_cluster_can_be_deleted() {
        let cluster = open_paused("week").await;
        for name in ["week-1", "week-10"] {
            Database::open_or_create(&database(name), 1, &["cluster", "recording"]).await.ok();
            Disk::open_or_create(&disk(name)).await.expect("create database");
        }
        let delete = async || {
            cluster.send(&ToConductor::Delete(cluster_name("week-1")));
            cluster.wait_for_message(|sent| matches!(sent, FromConductor::Clusters(_))).await;
        };
        let open_tab = take_lock(&database("week-1")).await;
        delete().await;
        assert!(database_exists(&disk("week-1")).await);

        drop(open_tab);
        wait_for_release(&database("week-1")).await;
        delete().await;
        assert!(!database_exists(&database("week-1")).await);
        assert!(!database_exists(&disk("week-1")).await);
        assert!(database_exists(&disk("week-10")).await);
    }

    #[wasm_bindgen_test]
    async fn interrupted_deletion_leaves_nothing_to_next_cluster_of_that_name() {
        leave_with_key("reuse-2").await;
        let lock = take_lock(&disk("reuse-2")).await;
        let deleting = open_paused("deleting").await;
        deleting.send(&ToConductor::Delete(cluster_name("reuse-2")));
        wait_for_lock_request(&disk("reuse-2")).await;
        drop(deleting);
        wait_for_release(&database("reuse-2")).await;
        drop(lock);
        assert!(has_tombstone("reuse-2").await);
        assert!(has_data("reuse-2").await);

        let cluster = LiveCluster::start("reuse", settings()).await;
        let settings = Box::new(settings());
        let job = ReplayJob::OnRealDisks { stem: cluster_name("reuse"), settings, is_live: true };
        assert_eq!(cluster.replay(job).await, ReplayResult::Saved(cluster_name("reuse-2")));
        assert!(!has_data("reuse-2").await);
    }

    #[wasm_bindgen_test]
    async fn new_cluster_gets_unused_name_and_is_saved_after_its_disks() {
        drop(open_paused("fork-2").await);
        wait_for_release(&database("fork-2")).await;
        let _open_tab = take_lock(&database("fork-3")).await;
        leave_with_key("fork-4").await;
        delete_database(&database("fork-4")).await;
        let lock = take_lock(&disk("fork-5")).await;

        let cluster = start_with_key("fork").await;
        let settings = Box::new(settings());
        let job = ReplayJob::OnRealDisks { stem: cluster_name("fork"), settings, is_live: true };
        let check_while_disk_is_locked = async move {
            wait_for_lock_request(&disk("fork-5")).await;
            assert_eq!(load_saved("fork-5").await, None);
            assert!(has_tombstone("fork-5").await);
            drop(lock);
        };
        let (saved, ()) = join(cluster.replay(job), check_while_disk_is_locked).await;
        assert_eq!(saved, ReplayResult::Saved(cluster_name("fork-5")));
        assert!(has_data("fork-5").await);
        assert!(load_saved("fork-5").await.is_some());
    }
}
