//! Tests that disks are durable: a crash loses no acknowledged write.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, ensure};
use bytes::Bytes;
use cluster::{ExternalInput, Recording};
use raftstore::audit::{self, Acknowledged};
use serde::Deserialize;
use tests::harness::{
    Database, Options, Page, Profile, StoredRow, TIMEOUT, by, log_line, run_parallel, target_dir,
    until,
};
use types::action::Action;
use types::disk::Table;
use types::frame::{ProcessStatus, StoreFrame};
use types::id::{Cycle, StoreId};
use types::raft::Role;
use types::settings::Settings;
use types::store::{ColumnFamily, Command};
use types::view::RowView;

use crate::rows::to_stored_row;
use crate::writer::{Writer, scan_all};

/// The number of acknowledged writes between two crashes.
const WRITES_BETWEEN_CRASHES: usize = 3;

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
        value: value.clone(),
    })
}

fn to_hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Reads the storage tab of a store from top to bottom. The list renders only its visible rows.
async fn read_inspector_rows(page: &Page, store: StoreId) -> Result<Vec<InspectorRow>> {
    page.click(&by("store").with("store", &store.get().to_string()))
        .await?;
    page.wait_for_data(&by("inspector"), "store", &store.get().to_string())
        .await?;
    page.click(&by("tab-storage")).await?;
    // Read the list and its rows in a single script call, because the page may render between two
    // calls.
    let script = "
        const list = document.querySelector('[data-testid=row-list]');
        if (!list) return [0, []];
        const rows = Array.from(list.querySelectorAll('[data-testid=row]'),
            (row) => Object.assign({}, row.dataset));
        // Start over at the end, because rows are missed if the page renders late.
        const isAtEnd = list.scrollTop + list.clientHeight >= list.scrollHeight - 1;
        list.scrollTop = isAtEnd ? 0 : list.scrollTop + 60;
        return [Number(list.dataset.count), rows];";
    let found: RefCell<BTreeMap<(usize, String), InspectorRow>> = RefCell::default();
    until(
        format!("all rows of {store} were shown"),
        TIMEOUT,
        || async {
            let (count, rows): (usize, Vec<InspectorRow>) = page.eval(script, &[]).await?;
            for row in rows {
                let table = Table::ALL
                    .iter()
                    .position(|table| table.name() == row.table);
                let table = table.with_context(|| format!("no such table: {row:?}"))?;
                found.borrow_mut().insert((table, row.row_key.clone()), row);
            }
            let total = found.borrow().len();
            ensure!(
                total <= count.max(1),
                "found {total} rows, but the list reports {count}"
            );
            Ok((count > 0 && total == count).then_some(()))
        },
    )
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
        page.wait_for_state(crashed, &ProcessStatus::Crashed)
            .await?;
        let stores: Vec<StoreId> = page.frame().await?.stores.iter().map(|s| s.id).collect();
        for store in stores {
            let view = page.rows(store).await?;
            let expected: Vec<StoredRow> = view.rows.iter().map(to_stored_row).collect();
            let mut actual = Database::new(&fixture.cluster_name("c"), store)
                .rows(&page)
                .await?;
            let position = |name: &str| Table::ALL.iter().position(|table| table.name() == name);
            actual.sort_by_key(|row| position(&row.table));
            ensure!(actual == expected, "{store}: {actual:#?} != {expected:#?}");
            ensure!(
                actual.iter().any(|row| row.table == "raft_log"),
                "{store} has no log"
            );
            ensure!(
                actual.iter().any(|row| row.table == "data"),
                "{store} has no data"
            );
            let shown = read_inspector_rows(&page, store).await?;
            let reported = view
                .rows
                .iter()
                .map(|RowView { row, key, .. }| InspectorRow {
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
            ensure!(
                actual.len() > 10 && shown == actual,
                "{store}: shown {shown:#?}"
            );
        }
        Ok(())
    })
    .await
}

/// Submits all puts at once, and waits until each is acknowledged.
async fn put_all(page: &Page, pairs: &[(String, String)]) -> Result<()> {
    let mut ids = Vec::new();
    for (key, value) in pairs {
        let put = Command::put(key.clone(), value.clone());
        ids.push(page.submit(put, None).await?);
    }
    for id in ids {
        page.wait_for_result(id).await?;
    }
    Ok(())
}

#[tokio::test]
async fn acknowledged_writes_survive_browser_kill() -> Result<()> {
    run_parallel(|fixture| async move {
        let profile = Profile::new()?;
        let options = Options {
            profile: Some(profile.path()),
            ..Options::default()
        };
        let page = Page::new(fixture.browser(&options).await?, &fixture.page_url(""));
        page.open().await?;
        page.wait_for_leader().await?;
        let pairs: Vec<(String, String)> = (0..20)
            .map(|n| (format!("key-{n}"), format!("value-{n}")))
            .collect();
        put_all(&page, &pairs).await?;
        let before = page.frame().await?;
        page.session.kill_browser().await?;

        let page = Page::new(fixture.browser(&options).await?, &fixture.page_url(""));
        page.open().await?;
        page.wait_for_leader().await?;
        let after = page.frame().await?;
        ensure!(
            after.event.segment == before.event.segment + 1,
            "{}",
            after.event
        );
        let values = scan_all(&page).await?;
        ensure!(values == BTreeMap::from_iter(pairs), "{values:?}");
        Ok(())
    })
    .await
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
        store.life == ProcessStatus::Up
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
        let before = crashes[..i]
            .iter()
            .filter(|(earlier, _)| earlier == store)
            .count();
        let mut loads = segment
            .inputs
            .iter()
            .filter_map(|recorded| match &recorded.input {
                ExternalInput::Loaded {
                    store: loaded,
                    cycle,
                    ..
                } if loaded == store => Some(*cycle),
                _ => None,
            });
        // Skip the store's initial load and the loads that followed its earlier crashes.
        let found = loads
            .nth(before + 1)
            .context("the store was not reloaded after its crash")?;
        count += usize::from(writing.is_some_and(|writing| found < writing));
    }
    Ok(count)
}

#[tokio::test]
async fn acknowledged_writes_survive_crashes() -> Result<()> {
    crash_while_writing(4).await
}

#[tokio::test]
#[ignore = "slow: more crashes"]
async fn acknowledged_writes_survive_twenty_crashes() -> Result<()> {
    crash_while_writing(20).await
}

/// Crashes stores while a client writes, and checks that no acknowledged write is lost. At least
/// half of the crashes happen during a transaction.
async fn crash_while_writing(crash_count: usize) -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture
            .live_page("&client_timeout_ms=500&disk_ms_min=15&disk_ms_max=30")
            .await?;
        page.wait_for_leader().await?;
        let writer = Writer::start(&page).await?;
        let mut crashes = Vec::new();
        for round in 0..crash_count {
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
        ensure!(
            open >= crash_count / 2,
            "only {open} crashes hit an open transaction"
        );

        // Only the writer needs the short timeout.
        let name = "client_timeout_ms".to_owned();
        let value = Settings::default().client_timeout_ms;
        page.act(Action::Set { name, value }).await?;
        page.wait_for_convergence().await?;
        let values = scan_all(&page).await?;
        for key in &acknowledged {
            let value = values
                .get(key)
                .with_context(|| format!("{key} was acknowledged but lost"))?;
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
        ensure!(report.stores.len() == 5, "{} disks", report.stores.len());
        ensure!(
            report.is_clean(),
            "{}: {:#?}",
            file.display(),
            report.findings
        );
        Ok(())
    })
    .await
}
