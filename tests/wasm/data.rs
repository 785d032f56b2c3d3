//! Compares the data and the logs in frames with the rows in each store's IndexedDB.

use std::{collections::BTreeMap, fmt::Debug};

use frames::{Frame, ProcessStatus, RegionFrame, StoreFrame, action::Action};
use raftstore::rows::Content;
use types::{
    data::{DataKey, DataSummary, Excerpt, MAX_SUMMARY_PAIRS, PairExcerpt},
    disk::RowKey,
    id::{RegionId, StoreId},
    raft::{EntryBrief, LogIndex},
    scheduler::OperatorRequest,
    settings::Settings,
    store::{AdminCommand, Region},
};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::{
    operations::three_replica_settings,
    support::live_cluster::{FIRST_REGION, LiveCluster, Rows},
};

/// A replica according to a database.
struct Stored {
    applied: LogIndex,
    pairs: Vec<PairExcerpt>,
    log: Vec<EntryBrief>,
}

impl Stored {
    fn read(rows: &Rows, id: RegionId) -> Option<Self> {
        let state = rows.regions().into_iter().find(|state| state.region.id == id)?;
        let Some(Content::ApplyState(apply)) = rows.0.get(&RowKey::ApplyState { region: id })
        else {
            return None;
        };
        let mut pairs = Vec::new();
        let mut log = BTreeMap::new();
        for row in &rows.0 {
            match row {
                (RowKey::Data { cf, key }, Content::Data(value)) if state.region.contains(key) => {
                    let (key, value) = (Excerpt::new(key), Excerpt::new(value));
                    pairs.push(PairExcerpt { cf: *cf, key, value });
                }
                (RowKey::RaftLog { region, first }, Content::RaftLog(run)) if *region == id => {
                    // A later row replaces the entries from its first index on.
                    log.retain(|index, _| index < first);
                    log.extend(run.entries.iter().map(|entry| (entry.index, entry.into())));
                }
                _ => {}
            }
        }
        log.retain(|index, _| *index > apply.truncated.index);
        Some(Self { applied: apply.applied, pairs, log: log.into_values().collect() })
    }

    fn summary(&self) -> DataSummary {
        DataSummary {
            keys: self.pairs.len() as u64,
            bytes: self.pairs.iter().map(|pair| pair.key.bytes + pair.value.bytes).sum(),
            first: self.pairs.iter().take(MAX_SUMMARY_PAIRS).cloned().collect(),
        }
    }
}

fn compare<T: PartialEq + Debug>(what: &str, shown: &T, stored: &T) -> Result<(), String> {
    if shown == stored { Ok(()) } else { Err(format!("{what}: {shown:?}, but stored {stored:?}")) }
}

fn compare_store(frame: &Frame, store: &StoreFrame, rows: &Rows) -> Result<(), String> {
    for RegionFrame { region: Region { id, .. }, replicas, .. } in &frame.regions {
        let stored = Stored::read(rows, *id);
        let replica = replicas.iter().find(|replica| replica.store == store.id);
        compare(
            "replica",
            &replica.map(|replica| (replica.applied, replica.data.clone())),
            &stored.as_ref().map(|stored| (stored.applied, Some(stored.summary()))),
        )?;
    }
    let Some(stored) = Stored::read(rows, frame.region.id) else {
        return compare("log", &store.entries, &Vec::new());
    };
    compare("log", &store.entries, &stored.log)?;

    let table = frame.data.as_ref().ok_or("no table")?;
    let row = table.rows.iter().find(|row| row.store == store.id).ok_or("no row")?;
    let pair = |(key, value): (&DataKey, &Option<Excerpt>)| {
        Some(PairExcerpt { cf: key.cf, key: Excerpt::new(&key.key), value: value.clone()? })
    };
    let shown: Vec<_> = table.keys.iter().zip(&row.values).filter_map(pair).collect();
    compare("table", &shown, &stored.pairs)
}

/// Waits until the stores have flushed, so that a frame equals their databases, and returns that
/// frame. `store` must have `keys` keys in the displayed region by then.
async fn settle(cluster: &LiveCluster, store: StoreId, keys: u64) -> Frame {
    let probe = async || {
        let frame = cluster.wait_for_frame("frame", |frame| Some(frame.clone())).await;
        let replica = frame.replicas().iter().find(|replica| replica.store == store);
        let count = replica.and_then(|replica| replica.data.as_ref()).map(|data| data.keys);
        compare("key count", &count, &Some(keys))?;
        for store in &frame.stores {
            let rows = cluster.rows(store.id).await;
            compare_store(&frame, store, &rows)
                .map_err(|error| format!("{}: {error}", store.id))?;
        }
        Ok::<_, String>(frame)
    };
    cluster.poll("frame that equals the databases", probe).await
}

fn voters_except(leader: StoreId) -> Vec<StoreId> {
    (1..=3).map(StoreId::new).filter(|store| *store != leader).collect()
}

#[wasm_bindgen_test]
async fn frames_equal_databases_after_each_operation() {
    let settings = Settings { scheduler: true, ..three_replica_settings(4) };
    let cluster = LiveCluster::start("data-operations", settings).await;
    let leader = cluster.wait_for_leader().await;
    let [follower, other] = voters_except(leader)[..] else {
        unreachable!("there are three voters");
    };
    let spare = StoreId::new(4);
    cluster.put("x", "1").await;
    settle(&cluster, follower, 1).await;

    let groups = vec![vec![follower], vec![leader, other, spare]];
    cluster.act(Action::Partition { groups }).await;
    cluster.put("a", "a value that is too long for one excerpt").await;
    settle(&cluster, leader, 2).await;
    settle(&cluster, follower, 1).await;
    cluster.act(Action::Heal).await;
    settle(&cluster, follower, 2).await;

    let leader = cluster.wait_for_leader().await;
    let follower = voters_except(leader)[0];
    cluster.act(Action::Crash { store: follower }).await;
    cluster.put("m", "芒果").await;
    settle(&cluster, leader, 3).await;

    cluster.run_admin_command(leader, AdminCommand::CompactLog { keep: 0 }).await;
    let compacted = settle(&cluster, leader, 3).await;
    assert!(compacted.stores.iter().any(|store| store.truncated.index > LogIndex::ZERO));

    // The leader has discarded the last write, so the follower needs a snapshot.
    cluster.start_store(follower).await;
    settle(&cluster, follower, 3).await;

    let mut voters = voters_except(follower);
    voters.push(spare);
    cluster.run_admin_command(leader, AdminCommand::ChangeVoters { voters }).await;
    settle(&cluster, spare, 3).await;

    let request = OperatorRequest::Split { region: FIRST_REGION, key: Some("m".into()) };
    cluster.run_admin_action(Action::Operator { request }).await;
    assert_eq!(settle(&cluster, spare, 1).await.regions.len(), 2);

    let cluster = cluster.reload().await;
    assert_eq!(settle(&cluster, spare, 1).await.regions.len(), 2);
}

#[wasm_bindgen_test]
async fn crashed_stores_show_their_disks_after_reload() {
    let settings = Settings { replicas: 5, ..three_replica_settings(5) };
    let cluster = LiveCluster::start("data-reload", settings).await;
    cluster.put("x", "1").await;
    for store in (1..=3).map(StoreId::new) {
        settle(&cluster, store, 1).await;
    }
    for store in (1..=3).map(StoreId::new) {
        cluster.act(Action::Crash { store }).await;
    }

    let cluster = cluster.reload().await;
    let frame = settle(&cluster, StoreId::new(1), 1).await;
    for store in &frame.stores[..3] {
        assert_eq!(store.status, ProcessStatus::Crashed);
        assert!(store.entries.len() >= 2, "{store:?}");
    }
}
