//! Helpers for multi-region tests: finding leaders, operating the page, and reading store rows from
//! IndexedDB.

use anyhow::Result;
use frames::{Frame, ProcessStatus, StoreFrame};
use serde_json::{Value, json};
use tests::harness::{
    Database, Fixture, Page, SIMULATED_DISKS, Selector, StoredRow, TIMEOUT, by, until,
};
use types::{
    disk::{FieldValue, RowKey},
    id::{RegionId, StoreId},
    raft::Role,
    view::RowView,
};

/// Query parameters for a cluster with a scheduler and three replicas per region.
pub(crate) const MULTI_REGION: &str = "&scheduler=on&replicas=3";
/// The key at which the first region is split.
pub(crate) const SPLIT_KEY: &str = "m";

/// Returns the running leader of the shown region that has the highest term, if any.
pub(crate) fn find_leader(frame: &Frame) -> Option<StoreId> {
    let is_leader = |store: &&frames::StoreFrame| {
        store.peer.is_some() && store.role == Role::Leader && store.status == ProcessStatus::Up
    };
    let newest = frame.stores.iter().filter(is_leader);
    newest.max_by_key(|store| store.term).map(|store| store.id)
}

pub(crate) async fn wait_for_leader(page: &Page) -> Result<StoreId> {
    page.wait_for_frame("the shown region has a leader", find_leader).await
}

/// Waits until the shown region has a leader, and returns another store that has a peer of it.
pub(crate) async fn find_follower(page: &Page) -> Result<StoreId> {
    page.wait_for_frame("the shown region has a follower", |frame| {
        let first = find_leader(frame)?;
        let mut stores = frame.stores.iter().filter(|store| store.peer.is_some());
        stores.find(|store| store.id != first).map(|store| store.id)
    })
    .await
}

pub(crate) fn field_value<'a>(row: &'a StoredRow, name: &str) -> Option<&'a str> {
    let has_name = |field: &&(String, String)| field.0 == name;
    row.fields.iter().find(has_name).map(|field| field.1.as_str())
}

/// The key of a row in its object store.
fn stored_key(key: &RowKey) -> Value {
    match key {
        RowKey::StoreIdent => json!("ident"),
        RowKey::LastWrite => json!("last_write"),
        RowKey::RaftLog { region, first } => json!([region.get(), first.get()]),
        RowKey::RaftState { region }
        | RowKey::ApplyState { region }
        | RowKey::RegionState { region } => json!([region.get()]),
        RowKey::Session { region, client } => json!([region.get(), client.get()]),
        RowKey::Data { cf, key } => json!([cf.name(), key.to_vec()]),
        RowKey::Snapshot { region, part } => json!([region.get(), part]),
        RowKey::Scheduler(_) => panic!("unexpected scheduler row on a store"),
    }
}

/// Converts a row reported by the page to its database representation.
pub(crate) fn to_stored_row(view: &RowView) -> StoredRow {
    let row = &view.row;
    let text = |value: &FieldValue| match value {
        FieldValue::Number(number) => number.to_string(),
        FieldValue::Text(text) => text.clone(),
    };
    let fields = view.fields.iter();
    StoredRow {
        table: row.key.table().name().to_owned(),
        key: stored_key(&row.key),
        bytes: Some(row.value.bytes.to_vec()),
        crc: Some(row.value.crc),
        fields: fields.map(|field| (field.name.to_string(), text(&field.value))).collect(),
    }
}

/// All rows on the disk of a store: from IndexedDB, or from the page if the cluster is simulated.
pub(crate) async fn read_rows(
    (fixture, page): TestEnv<'_>,
    store: StoreId,
) -> Result<Vec<StoredRow>> {
    if page.url.contains(SIMULATED_DISKS) {
        return Ok(page.rows(store).await?.rows.iter().map(to_stored_row).collect());
    }
    Database::new(&fixture.cluster_name("c"), store).rows(page).await
}

/// Waits until the disk of `store` has a row that matches `predicate`, and returns that row.
pub(crate) async fn wait_for_row(
    env: TestEnv<'_>,
    store: StoreId,
    what: &str,
    predicate: impl Fn(&StoredRow) -> bool,
) -> Result<StoredRow> {
    let predicate = &predicate;
    // Use a longer timeout: moving a region to the store takes a balancer run and a snapshot.
    until(format!("{store} has {what}"), 3 * TIMEOUT, || async move {
        let rows = read_rows(env, store).await?;
        Ok(rows.into_iter().find(predicate))
    })
    .await
}

/// Waits until the disk of a removed store has no data. A simulated cluster drops the disk, and a
/// live one keeps an empty database.
pub(crate) async fn wait_for_empty_disk(env: TestEnv<'_>, store: StoreId) -> Result<()> {
    let what = format!("the disk of {store} is empty");
    until(what, TIMEOUT, || async move {
        if env.1.url.contains(SIMULATED_DISKS) {
            return Ok(env.1.rows(store).await.is_err().then_some(()));
        }
        let rows = read_rows(env, store).await?;
        let is_initial = |row: &StoredRow| field_value(row, "seq") == Some("0");
        Ok((rows.len() == 1 && rows.iter().all(is_initial)).then_some(()))
    })
    .await
}

pub(crate) async fn wait_for_key_on_disk(
    env: (&Fixture, &Page),
    store: StoreId,
    key: &str,
) -> Result<()> {
    wait_for_row(env, store, &format!("the data of {key:?}"), |row| {
        row.table == "data" && field_value(row, "key") == Some(key)
    })
    .await
    .map(drop)
}

pub(crate) fn store_selector(store: StoreId) -> Selector {
    by("store").with("store", &store.get().to_string())
}

/// Clicks an entry in a store's menu, like a user.
pub(crate) async fn click_store_menu(page: &Page, store: StoreId, item: &str) -> Result<()> {
    page.open_menu(&store_selector(store), &store.to_string()).await?;
    page.click(&by(item)).await
}

/// Splits the shown region at a key, through the toolbar. Returns the new region.
pub(crate) async fn split_region(page: &Page, key: &str) -> Result<RegionId> {
    let before = page.frame().await?.regions.len();
    page.click(&by("do-split").enabled()).await?;
    page.fill(&by("split-key"), key).await?;
    page.click(&by("split-apply")).await?;
    page.wait_for_frame("there is one more region", |frame| {
        let starts_at_key = |entry: &&frames::RegionFrame| entry.region.start == key.as_bytes();
        let new = frame.regions.iter().find(starts_at_key)?;
        (frame.regions.len() == before + 1).then_some(new.region.id)
    })
    .await
}

/// Selects a region by clicking it in the region bar.
pub(crate) async fn show_region(page: &Page, region: RegionId) -> Result<()> {
    let segment = by("region").with("region", &region.get().to_string());
    // A click on the region that is already shown would split it.
    if page.frame().await?.region.id != region {
        page.click(&segment).await?;
    }
    page.wait_for_frame("the chosen region is shown", |frame| {
        (frame.region.id == region).then_some(())
    })
    .await
}

/// A test's fixture and page. Helpers use the fixture to look up the cluster name.
pub(crate) type TestEnv<'a> = (&'a Fixture, &'a Page);

/// Returns the leader of the shown region if it has a running follower in the latest term. This
/// excludes a stale leader behind a partition.
pub(crate) fn find_stable_leader(frame: &Frame) -> Option<StoreFrame> {
    let members = || frame.stores.iter().filter(|store| store.peer.is_some());
    let newest = members().map(|store| store.term).max()?;
    let is_up = |store: &&StoreFrame| store.status == ProcessStatus::Up && store.term == newest;
    let is_leader = |store: &&StoreFrame| is_up(store) && store.role == Role::Leader;
    let leader = members().find(is_leader)?;
    let follows = |store: &StoreFrame| store.leader == Some(leader.id);
    let mut others = members().filter(|store| store.id != leader.id);
    let is_followed = others.any(|store| is_up(&store) && follows(store));
    is_followed.then(|| leader.clone())
}

pub(crate) async fn wait_for_stable_leader(page: &Page) -> Result<StoreFrame> {
    page.wait_for_frame("the region has a stable leader", find_stable_leader).await
}

/// Returns the running stores that have a peer of the shown region, except those in `excluded`.
/// Unresponsive stores count as running.
pub(crate) async fn running_members(page: &Page, excluded: &[StoreId]) -> Result<Vec<StoreId>> {
    let frame = page.frame().await?;
    let is_running =
        |store: &StoreFrame| matches!(store.status, ProcessStatus::Up | ProcessStatus::Late);
    let is_member = |store: &&StoreFrame| is_running(store) && store.peer.is_some();
    let ids = frame.stores.iter().filter(is_member).map(|store| store.id);
    Ok(ids.filter(|store| !excluded.contains(store)).collect())
}

/// The store with the lowest id that has no peer of the shown region.
pub(crate) async fn store_without_peer(page: &Page) -> Result<StoreId> {
    page.wait_for_frame("a store has no peer", |frame| {
        let mut stores = frame.stores.iter();
        let free = |store: &&StoreFrame| store.status == ProcessStatus::Up && store.peer.is_none();
        stores.find(free).map(|store| store.id)
    })
    .await
}

/// Reads a numeric field of a row.
pub(crate) fn numeric_field(row: &StoredRow, name: &str) -> u64 {
    let text = field_value(row, name).unwrap_or_default();
    text.parse().unwrap_or_default()
}

/// Waits until the shown region's row in `table` on the disk of `store` matches `predicate`.
pub(crate) async fn wait_for_region_row(
    env: TestEnv<'_>,
    store: StoreId,
    table: &str,
    what: &str,
    predicate: impl Fn(&StoredRow) -> bool,
) -> Result<StoredRow> {
    let region = env.1.frame().await?.region.id;
    wait_for_row(env, store, what, |row| {
        row.table == table && row.key == json!([region.get()]) && predicate(row)
    })
    .await
}

/// Waits until the log on the disk of `store` is truncated at `index` or later.
pub(crate) async fn wait_for_truncation(
    env: TestEnv<'_>,
    store: StoreId,
    index: u64,
) -> Result<()> {
    let what = format!("a log truncated at {index} or later");
    let row = wait_for_region_row(env, store, "raft_apply_state", &what, |row| {
        numeric_field(row, "truncated_state.index") >= index
    });
    row.await.map(drop)
}

/// Waits until the region state on the disk of `store` lists a peer on `member`. If `expected` is
/// false, waits until it lists no such peer.
pub(crate) async fn wait_for_membership(
    env: TestEnv<'_>,
    store: StoreId,
    member: StoreId,
    expected: bool,
) -> Result<()> {
    let end = format!(" on {member}");
    let what = format!("a region with a peer on {member}: {expected}");
    wait_for_region_row(env, store, "region_local_state", &what, |row| {
        let peers = field_value(row, "region.peers").unwrap_or_default();
        peers.split(", ").any(|peer| peer.ends_with(&end)) == expected
    })
    .await
    .map(drop)
}

/// Waits until the inspector shows `store`.
async fn wait_for_selection(page: &Page, store: StoreId) -> Result<()> {
    let number = store.get().to_string();
    page.wait_for_data(&by("inspector"), "store", &number).await
}

/// Presses keys while no text field has the focus.
pub(crate) async fn press(page: &Page, keys: &str) -> Result<()> {
    let driver = &page.session.driver;
    driver.action_chain().send_keys(keys).perform().await?;
    Ok(())
}

/// Selects a store by pressing its number key. Clicking is avoided, because selecting the same
/// store twice would count as a double click.
pub(crate) async fn select_store(page: &Page, store: StoreId) -> Result<()> {
    press(page, &store.get().to_string()).await?;
    wait_for_selection(page, store).await
}

/// Enters `query`, and waits for its results. The suggestions before them can have the same command
/// in another row.
pub(crate) async fn search_for(page: &Page, query: &str) -> Result<()> {
    page.paste(&by("search-text"), query).await?;
    page.wait_for_data(&by("search-results"), "query", query).await
}

pub(crate) async fn run_from_search(page: &Page, command: &str) -> Result<()> {
    press(page, "/").await?;
    search_for(page, command).await?;
    page.click(&by("search-hit").with("hit", command)).await
}
