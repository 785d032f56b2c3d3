//! Compares the rows that the steps of each operation show with the rows in IndexedDB.

use std::collections::BTreeMap;

use frames::{
    Frame, ProcessStatus,
    action::Action,
    steps::{RowChange, StepKind, Steps, Subject},
};
use protocol::{ReplayJob, ReplayResult, Run};
use raftstore::rows::{self, Content};
use types::{
    disk::RowKey,
    id::StoreId,
    scheduler::OperatorRequest,
    settings::Settings,
    store::{AdminCommand, AdminRequest, Command},
};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::{
    operations::three_replica_settings,
    support::live_cluster::{FIRST_REGION, LiveCluster},
};

/// How long the stores must have written nothing, in virtual microseconds.
const QUIET_US: u64 = 1_500_000;

type Databases = BTreeMap<(StoreId, RowKey), Content>;

/// Waits until the stores have been idle for a while, and reads their databases.
async fn read_when_quiet(cluster: &LiveCluster) -> Databases {
    let start = cluster.wait_for_frame("a frame", |frame| Some(frame.now)).await;
    let is_quiet = |frame: &Frame| {
        let is_idle = frame.stores.iter().all(|store| store.writes_per_second == 0);
        let is_flushed = frame.stores.iter().all(|store| store.writing.is_none());
        // A worker takes real time to start, which can be many virtual seconds.
        let has_started = frame.stores.iter().all(|store| store.status != ProcessStatus::Starting)
            && frame.scheduler == Some(ProcessStatus::Up);
        (is_idle && is_flushed && has_started && frame.now.since(start) > QUIET_US)
            .then(|| frame.stores.clone())
    };
    let mut databases = Databases::new();
    for store in cluster.wait_for_frame("idle stores", is_quiet).await {
        let rows = cluster.rows(store.id).await.0;
        let listed = rows.into_iter().filter(|(key, _)| *key != RowKey::LastWrite);
        databases.extend(listed.map(|(key, content)| ((store.id, key), content)));
    }
    databases
}

/// Performs `action`, and asserts that the rows of its steps turn `databases` into the new
/// contents of IndexedDB.
async fn check_rows(cluster: &LiveCluster, databases: &mut Databases, action: Action) -> Steps {
    cluster.act(action.clone()).await;
    let actual = read_when_quiet(cluster).await;
    let job =
        ReplayJob::Steps { subject: Subject::LatestAction, region: FIRST_REGION, is_live: true };
    let ReplayResult::Steps(steps) = cluster.replay(job).await else {
        panic!("the job returns no steps");
    };
    for step in &steps.steps {
        let (Some(store), StepKind::Write(batch)) = (step.store, &step.kind) else { continue };
        for change in &batch.rows {
            let row = &change.row().row;
            let content = rows::decode(row).expect("the row is valid");
            let key = (store, row.key.clone());
            match change {
                RowChange::Deleted(_) => assert_eq!(databases.remove(&key), Some(content)),
                _ => assert_ne!(databases.insert(key, content.clone()), Some(content)),
            }
        }
    }
    assert_eq!(*databases, actual, "{action:?}");
    *steps
}

#[wasm_bindgen_test]
async fn steps_show_exactly_the_rows_that_change_in_indexeddb() {
    let settings = Settings { scheduler: true, election_ticks: 100, ..three_replica_settings(4) };
    let cluster = LiveCluster::start("steps", settings).await;
    cluster.send(&protocol::ToConductor::Run(Run::Speed(10_000)));
    cluster.put("z", "1").await;
    let leader = cluster.wait_for_leader().await;
    let region = FIRST_REGION;
    let peers = cluster.wait_for_frame("peers", |frame| Some(frame.region.peers.clone())).await;
    let follower = peers.into_iter().find(|peer| peer.store != leader).expect("a follower");
    let admin =
        |command| Action::Admin { store: leader, request: AdminRequest { region, command } };
    let operator = |request| Action::Operator { request };
    let store = StoreId::new(4);

    let mut databases = read_when_quiet(&cluster).await;
    for action in [
        Action::Submit { command: Command::put("a", "1"), via: None },
        admin(AdminCommand::CompactLog { keep: 0 }),
        admin(AdminCommand::SendSnapshot { to: follower.id }),
        operator(OperatorRequest::AddPeer { region, store }),
        operator(OperatorRequest::RemovePeer { region, store }),
        operator(OperatorRequest::Split { region, key: Some("m".into()) }),
        Action::Crash { store: follower.store },
    ] {
        check_rows(&cluster, &mut databases, action).await;
    }

    let restart = Action::Start { store: follower.store };
    let steps = check_rows(&cluster, &mut databases, restart).await;
    let StepKind::Started(saved) = &steps.steps[1].kind else { panic!("{steps:?}") };
    assert!(saved.len() > 3, "the three records and the log");
    for view in saved {
        let in_database = databases.get(&(follower.store, view.row.key.clone()));
        assert_eq!(in_database, rows::decode(&view.row).ok().as_ref());
    }
}
