//! Tests that disks are durable: a crash loses no acknowledged write.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, ensure};
use bytes::Bytes;
use cluster::{ExternalInput, Recording};
use raftstore::audit::{self, Acknowledged};
use serde::Deserialize;
use serde_json::json;
use tests::harness::{
    Database, Options, Page, Profile, StoredRow, TIMEOUT, by, log_line, run_parallel, target_dir,
    until,
};
use types::disk::Table;
use types::frame::{OperationState, ProcessStatus, StoreFrame};
use types::id::{Cycle, StoreId};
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
        list.scrollTop = arguments[0];
        return [Number(list.dataset.count), rows];";
    let found: RefCell<BTreeMap<(usize, String), InspectorRow>> = RefCell::default();
    let top = Cell::new(0);
    until(
        format!("all rows of {store} were shown"),
        TIMEOUT,
        || async {
            let (count, rows): (usize, Vec<InspectorRow>) =
                page.eval(script, &[json!(top.get())]).await?;
            for row in rows {
                let table = Table::ALL
                    .iter()
                    .position(|table| table.name() == row.table);
                let table = table.with_context(|| format!("no such table: {row:?}"))?;
                found.borrow_mut().insert((table, row.row_key.clone()), row);
            }
            top.set(if top.get() > 10_000 {
                0
            } else {
                top.get() + 60
            });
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
        let crashed = page.wait_for_convergence().await?.stores[0].id;
        page.crash(crashed).await?;
        page.wait_for_state(crashed, &ProcessStatus::Crashed)
            .await?;
        page.pause().await?;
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
        let state = page.wait_for_operation(id).await?.state;
        ensure!(
            matches!(state, OperationState::Done { .. }),
            "{id} ended as {state:?}"
        );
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
        for (key, value) in pairs {
            let read = page.get(&key).await?;
            ensure!(
                read.as_deref() == Some(value.as_str()),
                "{key} reads {read:?}"
            );
        }
        Ok(())
    })
    .await
}

/// Maximum number of polls for an open transaction. After that, the store is crashed even if it is
/// idle.
const MAX_TRANSACTION_POLLS: usize = 10;

/// Crashes one store, if possible during a transaction. Returns the store and that transaction.
async fn crash_one_store(
    page: &Page,
    is_leader: bool,
    round: usize,
) -> Result<(StoreId, Option<Cycle>)> {
    let polls = Cell::new(0);
    let victim = until("there is a store to crash", TIMEOUT, || async {
        let leader_id = page.wait_for_leader().await?.id;
        let frame = page.frame().await?;
        let is_eligible = |store: &&StoreFrame| {
            store.life == ProcessStatus::Up && (store.id == leader_id) == is_leader
        };
        let mut eligible: Vec<&StoreFrame> = frame.stores.iter().filter(is_eligible).collect();
        if eligible.is_empty() {
            return Ok(None);
        }
        polls.set(polls.get() + 1);
        let chosen = eligible.swap_remove(round % eligible.len());
        Ok((chosen.writing.is_some() || polls.get() > MAX_TRANSACTION_POLLS).then_some(chosen.id))
    });
    let victim = victim.await?;
    page.crash(victim).await?;
    let crashed = page.wait_for_state(victim, &ProcessStatus::Crashed).await?;
    Ok((victim, crashed.writing))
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
    crash_while_writing(4, 2).await
}

#[tokio::test]
#[ignore = "slow: more crashes"]
async fn acknowledged_writes_survive_twenty_crashes() -> Result<()> {
    crash_while_writing(20, 5).await
}

/// Crashes stores while a client writes, and checks that no acknowledged write is lost. Continues
/// until there have been `min_crashes` crashes, `min_hits` of them during a transaction.
async fn crash_while_writing(min_crashes: usize, min_hits: usize) -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture
            .live_page("&client_timeout_ms=500&disk_ms_min=15&disk_ms_max=30")
            .await?;
        page.wait_for_leader().await?;
        let writer = Writer::start(&page).await?;
        let mut crashes = Vec::new();
        let hits = |crashes: &[(StoreId, Option<Cycle>)]| {
            crashes
                .iter()
                .filter(|(_, writing)| writing.is_some())
                .count()
        };
        while crashes.len() < min_crashes
            || (hits(&crashes) < min_hits && crashes.len() < 4 * min_crashes)
        {
            writer.wait_for_writes(WRITES_BETWEEN_CRASHES).await?;
            let round = crashes.len();
            let crash = crash_one_store(&page, round % 4 == 0, round).await?;
            crashes.push(crash);
            page.start_store(crash.0).await?;
            page.wait_for_state(crash.0, &ProcessStatus::Up).await?;
        }
        writer.wait_for_writes(WRITES_BETWEEN_CRASHES).await?;
        let acknowledged = writer.stop().await?;
        let open = hits(&crashes);
        log_line(&format!(
            "{} writes acknowledged over {} crashes; {open} crashes hit an open transaction, \
             {} of which never reached the disk",
            acknowledged.len(),
            crashes.len(),
            count_aborted_transactions(&page, &crashes).await?
        ));
        ensure!(
            open >= min_hits,
            "only {open} crashes hit an open transaction"
        );

        page.wait_for_convergence().await?;
        let values = scan_all(&page).await?;
        for key in &acknowledged {
            let value = values
                .get(key)
                .with_context(|| format!("{key} was acknowledged but lost"))?;
            ensure!(*value == format!("v-{key}"), "{key} reads {value:?}");
        }
        page.pause().await?;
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
