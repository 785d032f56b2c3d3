//! Tests that disks are durable: a crash loses no acknowledged write.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
};

use anyhow::{Context, Result, ensure};
use bytes::Bytes;
use cluster::{ExternalInput, Recording};
use frames::{Frame, ProcessStatus, StoreFrame, action::Action, workload::Workload};
use raftstore::audit::{self, Acknowledged};
use serde::Deserialize;
use tests::harness::{
    Database, Fixture, Options, Page, Profile, StoredRow, TIMEOUT, by, log_line, run_parallel,
    target_dir, until,
};
use types::{
    disk::{RowKey, Table},
    id::{Cycle, StoreId},
    raft::Role,
    settings::Settings,
    store::{ColumnFamily, Command},
    view::RowView,
};

use crate::{
    rows::to_stored_row,
    writer::{Writer, scan_all},
};

/// The number of acknowledged writes between two crashes.
const WRITES_BETWEEN_CRASHES: usize = 3;
/// The number of store crashes.
const CRASH_COUNT: usize = 4;
/// The number of writes that the workload must complete before the browser is killed.
const WRITES_BEFORE_KILL: u64 = 1_000;

/// A row as the inspector shows it.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
struct InspectorRow {
    table: String,
    row_key: String,
    crc: String,
    bytes: String,
}

/// A field of a region's persisted state, as the inspector shows it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
struct StateField {
    table: String,
    field: String,
    value: String,
}

fn state_fields(row: &StoredRow) -> impl Iterator<Item = StateField> {
    row.fields.iter().map(|(field, value)| StateField {
        table: row.table.clone(),
        field: field.clone(),
        value: if value.is_empty() { "\"\"".to_owned() } else { value.clone() },
    })
}

fn to_hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Reads all rows in the *Disk* tab of a store.
async fn read_inspector_rows(page: &Page, store: StoreId) -> Result<Vec<InspectorRow>> {
    page.click(&by("store").with("store", &store.get().to_string())).await?;
    page.wait_for_data(&by("inspector"), "store", &store.get().to_string()).await?;
    page.click(&by("tab-disk")).await?;
    // Read the list and its rows in a single script call, because the page may render between two
    // calls.
    let script = "
        const list = document.querySelector('[data-testid=row-list]');
        if (!list) return [0, []];
        const rows = Array.from(list.querySelectorAll('[data-testid=row]'),
            (row) => Object.assign({}, row.dataset));
        document.querySelector('[data-testid=show-more]')?.click();
        return [Number(list.dataset.count), rows];";
    let found: RefCell<BTreeMap<(usize, String), InspectorRow>> = RefCell::default();
    until(format!("all rows of {store} were shown"), TIMEOUT, || async {
        let (count, rows): (usize, Vec<InspectorRow>) = page.eval(script, &[]).await?;
        for row in rows {
            let table = Table::ALL.iter().position(|table| table.name() == row.table);
            let table = table.with_context(|| format!("no such table: {row:?}"))?;
            found.borrow_mut().insert((table, row.row_key.clone()), row);
        }
        let total = found.borrow().len();
        ensure!(total <= count.max(1), "found {total} rows, but the list reports {count}");
        Ok((count > 0 && total == count).then_some(()))
    })
    .await?;
    Ok(found.into_inner().into_values().collect())
}

#[tokio::test]
async fn inspector_rows_match_indexeddb() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        for (key, value) in [("apple", "1"), ("pear", "2"), ("plum", ""), ("梨", "四")] {
            page.put(key, value).await?;
        }
        page.execute(Command::delete("pear")).await?;
        let crashed = page.pause_when_converged().await?.stores[0].id;
        page.crash(crashed).await?;
        page.wait_for_state(crashed, &ProcessStatus::Crashed).await?;
        let stores: Vec<StoreId> = page.frame().await?.stores.iter().map(|s| s.id).collect();
        for store in stores {
            let view = page.rows(store).await?;
            let expected: Vec<StoredRow> = view.rows.iter().map(to_stored_row).collect();
            let mut actual = Database::new(&fixture.cluster_name("c"), store).rows(&page).await?;
            let position = |name: &str| Table::ALL.iter().position(|table| table.name() == name);
            actual.sort_by_key(|row| position(&row.table));
            ensure!(actual == expected, "{store}: {actual:#?} != {expected:#?}");
            ensure!(actual.iter().any(|row| row.table == "raft_log"), "{store} has no log");
            ensure!(actual.iter().any(|row| row.table == "data"), "{store} has no data");
            let shown = read_inspector_rows(&page, store).await?;
            let listed = view.rows.iter().filter(|view| view.row.key != RowKey::LastCycle);
            let reported = listed.map(|RowView { row, key, .. }| InspectorRow {
                table: row.key.table().name().to_owned(),
                row_key: to_hex(key),
                crc: row.value.crc.to_string(),
                bytes: to_hex(&row.value.bytes),
            });
            let reported: Vec<InspectorRow> = reported.collect();
            let mut sorted = reported.clone();
            sorted.sort_by_key(|row| (position(&row.table), row.row_key.clone()));
            ensure!(shown == sorted, "{store}: {shown:#?} != {reported:#?}");
            let states = ["raft_local_state", "raft_apply_state", "region_local_state"];
            let actual = actual.iter().filter(|row| states.contains(&&*row.table));
            let actual: BTreeSet<StateField> = actual.flat_map(state_fields).collect();
            let shown: Vec<StateField> = page.datasets(&by("state-field")).await?;
            let shown: BTreeSet<StateField> = shown.into_iter().collect();
            ensure!(actual.len() > 10 && shown == actual, "{store}: shown {shown:#?}");
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn acknowledged_writes_survive_browser_kill() -> Result<()> {
    kill_browser_under_load(1).await
}

/// Kills the browser with SIGKILL under full load, and reopens the same profile.
///
/// The workload overwrites its keys, so its writes are checked through the log, which must keep
/// every committed entry. A second client writes unique keys, which are read back at the end.
async fn kill_browser_under_load(kill_count: usize) -> Result<()> {
    run_parallel(|fixture| async move {
        let profile = Profile::new()?;
        let workload =
            Workload { clients: 16, per_second: 5_000, write_percent: 100, ..Workload::default() };
        let (mut acknowledged, mut workload_writes) = (Vec::new(), 0);
        let mut page = open_profile(&fixture, &profile).await?;
        for round in 0..kill_count {
            page.act(Action::Workload(Some(workload))).await?;
            let writer = Writer::start(&page, &format!("w{round}-")).await?;
            page.wait_for_frame("the workload is at full load", |frame| {
                (frame.load.done >= WRITES_BEFORE_KILL).then_some(())
            })
            .await?;
            writer.wait_for_writes(WRITES_BETWEEN_CRASHES).await?;
            let (keys, before) = writer.kill_browser().await?;
            acknowledged.extend(keys);
            workload_writes += before.load.done;
            page = open_profile(&fixture, &profile).await?;
            let recovered = check_recovered_log(&page, &before).await;
            recovered.with_context(|| format!("after kill {}", round + 1))?;
        }
        log_line(&format!(
            "{workload_writes} workload writes and {} unique keys acknowledged over {kill_count} \
             kills",
            acknowledged.len()
        ));
        check_acknowledged_writes(&fixture, &page, acknowledged).await
    })
    .await
}

/// Starts a browser with `profile`, opens a cluster of three stores and waits for its leader.
async fn open_profile(fixture: &Fixture, profile: &Profile) -> Result<Page> {
    let options = Options { profile: Some(profile.path()), ..Options::default() };
    let session = fixture.browser(&options).await?;
    let page = Page::new(session, &fixture.page_url("&stores=3"));
    page.open().await?;
    page.wait_for_leader().await?;
    Ok(page)
}

/// Checks that a reopened cluster has every entry that was committed in the frame `before`. A write
/// is acknowledged only after it is committed, so this covers all writes acknowledged by then.
async fn check_recovered_log(page: &Page, before: &Frame) -> Result<()> {
    ensure!(before.checks.broken.is_none(), "{:?}", before.checks);
    let event = page.frame().await?.event;
    ensure!(event.segment == before.event.segment + 1, "{event}");
    let commits = before.stores.iter().map(|store| store.commit);
    let committed = commits.max().context("no stores")?;
    // The leader appends its no-op directly after the entries that it has recovered.
    let no_op = until("the leader has appended its no-op", TIMEOUT, || async {
        let leader = page.wait_for_leader().await?;
        let mut entries = leader.entries.iter();
        let first = entries.find(|entry| entry.term == leader.term);
        Ok(first.map(|entry| entry.index))
    })
    .await?;
    ensure!(
        no_op > committed,
        "entry {committed} was committed, but the new leader appended at {no_op}"
    );
    Ok(())
}

/// Crashes the leader or a follower while the cluster runs, and returns that store.
async fn crash_while_running(page: &Page, is_leader: bool, round: usize) -> Result<StoreId> {
    let leader = page.wait_for_leader().await?.id;
    let stores = page.frame().await?.stores.into_iter().map(|store| store.id);
    let eligible: Vec<StoreId> = stores.filter(|id| (*id == leader) == is_leader).collect();
    let victim = eligible[round % eligible.len()];
    page.crash(victim).await?;
    Ok(victim)
}

/// Steps the cluster until the leader or a follower has an open transaction. Crashes and returns
/// that store.
async fn crash_during_transaction(page: &Page, is_leader: bool) -> Result<StoreId> {
    let is_eligible = |store: &&StoreFrame| {
        store.status == ProcessStatus::Up
            && store.writing.is_some()
            && (store.role == Role::Leader) == is_leader
    };
    page.pause().await?;
    let victim = page
        .step_until("a store has an open transaction", |frame| {
            frame.stores.iter().find(is_eligible).map(|store| store.id)
        })
        .await?;
    page.crash(victim).await?;
    page.play().await?;
    Ok(victim)
}

/// Counts the transactions that were open during a crash and are missing from the store's disk
/// after its restart.
async fn count_aborted_transactions(
    page: &Page,
    crashes: &[(StoreId, Option<Cycle>)],
) -> Result<usize> {
    let recording = Recording::decode(&page.recording().await?)?;
    let segment = recording.segments.last().context("nothing was recorded")?;
    let mut count = 0;
    for (i, (store, writing)) in crashes.iter().enumerate() {
        let before = crashes[..i].iter().filter(|(earlier, _)| earlier == store).count();
        let mut loads = segment.inputs.iter().filter_map(|recorded| match &recorded.input {
            ExternalInput::Loaded { store: loaded, cycle, .. } if loaded == store => Some(*cycle),
            _ => None,
        });
        // Skip the store's initial load and the loads that followed its earlier crashes.
        let found = loads.nth(before + 1).context("the store was not reloaded after its crash")?;
        count += usize::from(writing.is_some_and(|writing| found < writing));
    }
    Ok(count)
}

/// Checks that every key that a [`Writer`] acknowledged can be read and is on the disks.
async fn check_acknowledged_writes(
    fixture: &Fixture,
    page: &Page,
    acknowledged: Vec<String>,
) -> Result<()> {
    let stores = page.wait_for_convergence().await?.stores.len();
    let values = scan_all(page).await?;
    for key in &acknowledged {
        let value = values.get(key).with_context(|| format!("{key} was acknowledged but lost"))?;
        ensure!(*value == format!("v-{key}"), "{key} reads {value:?}");
    }
    page.pause_when_converged().await?;
    let disks = page.disk_images().await?;
    let file = target_dir("e2e")?.join(format!("{}-disks.bin", fixture.file_stem()));
    std::fs::write(&file, types::export::encode(&disks))?;
    let writes = acknowledged.into_iter().map(|key| Acknowledged {
        cf: ColumnFamily::Default,
        value: Some(Bytes::from(format!("v-{key}"))),
        key: key.into(),
    });
    let report = audit::check_acknowledged(&disks, &writes.collect::<Vec<_>>());
    ensure!(report.stores.len() == stores, "{} disks", report.stores.len());
    ensure!(report.is_clean(), "{}: {:#?}", file.display(), report.findings);
    Ok(())
}

mod nightly {
    use super::*;

    /// Crashes stores while a client writes, and checks that no acknowledged write is lost. At
    /// least half of the crashes happen during a transaction.
    #[tokio::test]
    #[ignore = "slow: repeats another test with more cases"]
    async fn acknowledged_writes_survive_crashes() -> Result<()> {
        run_parallel(|fixture| async move {
            let page =
                fixture.live_page("&client_timeout_ms=500&disk_ms_min=15&disk_ms_max=30").await?;
            page.wait_for_leader().await?;
            let writer = Writer::start(&page, "w").await?;
            let mut crashes = Vec::new();
            for round in 0..CRASH_COUNT {
                writer.wait_for_writes(WRITES_BETWEEN_CRASHES).await?;
                let is_leader = round % 3 == 0;
                let store = match round % 2 {
                    0 => crash_while_running(&page, is_leader, round).await?,
                    _ => crash_during_transaction(&page, is_leader).await?,
                };
                let crashed = page.wait_for_state(store, &ProcessStatus::Crashed).await?;
                crashes.push((store, crashed.writing));
                page.start_store(store).await?;
                page.wait_for_state(store, &ProcessStatus::Up).await?;
            }
            writer.wait_for_writes(WRITES_BETWEEN_CRASHES).await?;
            let acknowledged = writer.stop().await?;
            let open = crashes.iter().filter_map(|(_, writing)| *writing).count();
            log_line(&format!(
                "{} writes acknowledged over {} crashes; {open} crashes hit an open transaction, \
             {} of which never reached the disk",
                acknowledged.len(),
                crashes.len(),
                count_aborted_transactions(&page, &crashes).await?
            ));
            ensure!(open >= CRASH_COUNT / 2, "only {open} crashes hit an open transaction");

            // Only the writer needs the short timeout.
            let name = "client_timeout_ms".to_owned();
            let value = Settings::default().client_timeout_ms;
            page.act(Action::Set { name, value }).await?;
            check_acknowledged_writes(&fixture, &page, acknowledged).await
        })
        .await
    }
}

mod chromium {
    use super::*;

    mod nightly {
        use super::*;

        #[tokio::test]
        #[ignore = "slow: restarts the browser 20 times"]
        async fn acknowledged_writes_survive_twenty_browser_kills() -> Result<()> {
            kill_browser_under_load(20).await
        }
    }
}
