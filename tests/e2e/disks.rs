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
    Database, Options, Page, Profile, StoredRow, TIMEOUT, by, run_parallel, say, target, until,
};
use types::disk::Table;
use types::frame::{OperationState, ProcessStatus, StoreFrame};
use types::id::{Cycle, StoreId};
use types::store::{ColumnFamily, Command};
use types::view::RowView;

use crate::rows::stored;
use crate::writer::{Writer, everything};

/// The number of acknowledged writes between two crashes.
const BETWEEN_CRASHES: usize = 3;

/// A row as the inspector shows it.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
struct ShownRow {
    table: String,
    row_key: String,
    crc: String,
    bytes: String,
}

/// A field of a region's states as the inspector shows it.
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

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Reads the storage tab of a store from top to bottom. The list renders only its visible rows.
async fn shown_rows(page: &Page, store: StoreId) -> Result<Vec<ShownRow>> {
    page.click(&by("store").with("store", &store.get().to_string()))
        .await?;
    page.data_is(&by("inspector"), "store", &store.get().to_string())
        .await?;
    page.click(&by("tab-storage")).await?;
    // List and rows are read in one call, because the page may render between two calls.
    let look = "
        const list = document.querySelector('[data-testid=row-list]');
        if (!list) return [0, []];
        const rows = Array.from(list.querySelectorAll('[data-testid=row]'),
            (row) => Object.assign({}, row.dataset));
        list.scrollTop = arguments[0];
        return [Number(list.dataset.count), rows];";
    let found: RefCell<BTreeMap<(usize, String), ShownRow>> = RefCell::default();
    let top = Cell::new(0);
    until(
        format!("all rows of {store} were shown"),
        TIMEOUT,
        || async {
            let (count, rows): (usize, Vec<ShownRow>) =
                page.script(look, &[json!(top.get())]).await?;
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
            let all = found.borrow().len();
            ensure!(
                all <= count.max(1),
                "{all} rows, and the list counts {count}"
            );
            Ok((count > 0 && all == count).then_some(()))
        },
    )
    .await?;
    Ok(found.into_inner().into_values().collect())
}

#[tokio::test]
async fn inspector_rows_match_indexeddb() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page("").await?;
        page.leader().await?;
        for (key, value) in [("apple", "1"), ("pear", "2"), ("plum", ""), ("梨", "四")] {
            page.put(key, value).await?;
        }
        page.done(Command::delete("pear")).await?;
        let crashed = page.wait_for_convergence().await?.stores[0].id;
        page.crash(crashed).await?;
        page.wait_for_state(crashed, &ProcessStatus::Crashed)
            .await?;
        page.pause().await?;
        let stores: Vec<StoreId> = page.frame().await?.stores.iter().map(|s| s.id).collect();
        for store in stores {
            let asked = page.rows(store).await?;
            let wanted: Vec<StoredRow> = asked.rows.iter().map(stored).collect();
            let mut held = Database::of(&bench.cluster("c"), store).rows(&page).await?;
            let place = |name: &str| Table::ALL.iter().position(|table| table.name() == name);
            held.sort_by_key(|row| place(&row.table));
            ensure!(held == wanted, "{store}: held {held:#?}, told {wanted:#?}");
            ensure!(
                held.iter().any(|row| row.table == "raft_log"),
                "{store} has no log"
            );
            ensure!(
                held.iter().any(|row| row.table == "data"),
                "{store} has no data"
            );
            let shown = shown_rows(&page, store).await?;
            let told = asked.rows.iter().map(|RowView { row, key, .. }| ShownRow {
                table: row.key.table().name().to_owned(),
                row_key: hex(key),
                crc: row.value.crc.to_string(),
                bytes: hex(&row.value.bytes),
            });
            let told: Vec<ShownRow> = told.collect();
            let mut sorted = told.clone();
            sorted.sort_by_key(|row| (place(&row.table), row.row_key.clone()));
            ensure!(shown == sorted, "{store}: shown {shown:#?}, told {told:#?}");
            let states = ["raft_local_state", "raft_apply_state", "region_local_state"];
            let held = held.iter().filter(|row| states.contains(&&*row.table));
            let held: BTreeSet<StateField> = held.flat_map(state_fields).collect();
            let shown: Vec<StateField> = page.data(&by("state-field")).await?;
            let shown: BTreeSet<StateField> = shown.into_iter().collect();
            ensure!(
                held.len() > 10 && shown == held,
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
        let state = page.settled(id).await?.state;
        ensure!(
            matches!(state, OperationState::Done { .. }),
            "{id} ended as {state:?}"
        );
    }
    Ok(())
}

#[tokio::test]
async fn acknowledged_writes_survive_browser_kill() -> Result<()> {
    run_parallel(|bench| async move {
        let profile = Profile::new()?;
        let options = Options {
            profile: Some(profile.path()),
            ..Options::default()
        };
        let page = Page::new(bench.browser(&options).await?, &bench.page_url(""));
        page.open().await?;
        page.leader().await?;
        let pairs: Vec<(String, String)> = (0..20)
            .map(|n| (format!("key-{n}"), format!("value-{n}")))
            .collect();
        put_all(&page, &pairs).await?;
        let before = page.frame().await?;
        page.session.kill_browser().await?;

        let page = Page::new(bench.browser(&options).await?, &bench.page_url(""));
        page.open().await?;
        page.leader().await?;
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

/// Number of polls for an open transaction before crashing at an arbitrary moment.
const LOOKS: usize = 10;

/// Crashes one store, if possible during a transaction. Returns the store and that transaction.
async fn crash_one(page: &Page, leader: bool, number: usize) -> Result<(StoreId, Option<Cycle>)> {
    let looks = Cell::new(0);
    let victim = until("there is a store to crash", TIMEOUT, || async {
        let first = page.leader().await?.id;
        let frame = page.frame().await?;
        let fits =
            |store: &&StoreFrame| store.life == ProcessStatus::Up && (store.id == first) == leader;
        let mut fitting: Vec<&StoreFrame> = frame.stores.iter().filter(fits).collect();
        if fitting.is_empty() {
            return Ok(None);
        }
        looks.set(looks.get() + 1);
        let chosen = fitting.swap_remove(number % fitting.len());
        Ok((chosen.writing.is_some() || looks.get() > LOOKS).then_some(chosen.id))
    });
    let victim = victim.await?;
    page.crash(victim).await?;
    let dead = page.wait_for_state(victim, &ProcessStatus::Crashed).await?;
    Ok((victim, dead.writing))
}

/// Counts the open transactions that are missing from the disks of the restarted stores.
async fn aborted(page: &Page, crashes: &[(StoreId, Option<Cycle>)]) -> Result<usize> {
    let recording = Recording::decode(&page.recording().await?)?;
    let segment = recording.segments.last().context("nothing was recorded")?;
    let mut count = 0;
    for (number, (store, writing)) in crashes.iter().enumerate() {
        let before = crashes[..number]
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
        // The first load of a store belongs to its first incarnation.
        let found = loads
            .nth(before + 1)
            .context("a store that was never loaded")?;
        count += usize::from(writing.is_some_and(|writing| found < writing));
    }
    Ok(count)
}

#[tokio::test]
async fn acknowledged_writes_survive_crashes() -> Result<()> {
    crash_while_writing(4, 2).await
}

#[tokio::test]
#[ignore = "further crashes"]
async fn twenty_crashes_lose_no_acknowledged_writes() -> Result<()> {
    crash_while_writing(20, 5).await
}

/// Crashes stores at least `least` times, until `in_transactions` of the crashes hit an open
/// transaction.
async fn crash_while_writing(least: usize, in_transactions: usize) -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench
            .live_page("&client_timeout_ms=500&disk_ms_min=15&disk_ms_max=30")
            .await?;
        page.leader().await?;
        let writer = Writer::start(&page).await?;
        let mut crashes = Vec::new();
        let hits = |crashes: &[(StoreId, Option<Cycle>)]| {
            crashes
                .iter()
                .filter(|(_, writing)| writing.is_some())
                .count()
        };
        while crashes.len() < least
            || (hits(&crashes) < in_transactions && crashes.len() < 4 * least)
        {
            writer.progress(BETWEEN_CRASHES).await?;
            let number = crashes.len();
            let crash = crash_one(&page, number % 4 == 0, number).await?;
            crashes.push(crash);
            page.start(crash.0).await?;
            page.wait_for_state(crash.0, &ProcessStatus::Up).await?;
        }
        writer.progress(BETWEEN_CRASHES).await?;
        let acknowledged = writer.stop().await?;
        let open = hits(&crashes);
        say(&format!(
            "{} writes acknowledged over {} crashes; {open} crashes hit an open transaction, \
             {} of which never reached the disk",
            acknowledged.len(),
            crashes.len(),
            aborted(&page, &crashes).await?
        ));
        ensure!(
            open >= in_transactions,
            "only {open} crashes hit an open transaction"
        );

        page.wait_for_convergence().await?;
        let all = everything(&page).await?;
        for key in &acknowledged {
            let value = all
                .get(key)
                .with_context(|| format!("{key} was acknowledged, now lost"))?;
            ensure!(*value == format!("v-{key}"), "{key} reads {value:?}");
        }
        page.pause().await?;
        let disks = page.disks().await?;
        let file = target("e2e")?.join(format!("{}-disks.bin", bench.file_stem()));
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
