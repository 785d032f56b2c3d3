//! *Your clusters*: the clusters that this browser has saved.

use i18n::{Key, key, message};
use protocol::{ClusterName, OpenError, ToConductor, storage::StoredCluster};
use types::{release::OtherRelease, sort::SharedSort};

use crate::{
    Msg, Page,
    features::{
        playback::PlayerMsg,
        request::{Context, Request, Requests},
    },
    run::{Phase, Session, setup::default_settings},
    text::{Message, variants},
};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Clusters {
    /// The clusters or the browser's error, or `None` until the conductor has answered.
    pub list: Option<Result<Vec<StoredCluster>, String>>,
    /// The cluster whose deletion the user is asked to confirm.
    pub chosen: Option<ClusterName>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ClustersMsg {
    /// The dialog has been opened.
    Open,
    /// Reads the list again, because this tab or another may have changed it.
    Refresh,
    Listed(Result<Vec<StoredCluster>, String>),
    /// Selects a cluster for deletion, or clears the selection.
    Choose(Option<ClusterName>),
    /// Deletes the chosen cluster.
    Delete,
}

impl Clusters {
    pub(crate) fn update(&mut self, msg: ClustersMsg, _: &Context, requests: &mut Requests) {
        match msg {
            ClustersMsg::Open => {
                *self = Self::default();
                requests.push(ClustersMsg::Refresh);
            }
            ClustersMsg::Refresh => requests.push(Request::Storage(ToConductor::ListClusters)),
            ClustersMsg::Listed(list) => self.list = Some(list),
            ClustersMsg::Choose(cluster) => self.chosen = cluster,
            ClustersMsg::Delete => {
                if let Some(cluster) = self.chosen.take() {
                    requests.push(Request::Storage(ToConductor::Delete(cluster)));
                }
            }
        }
    }
}

/// A row of the list.
#[derive(Debug, Clone, PartialEq)]
pub struct ClusterRow {
    pub name: ClusterName,
    /// What the cluster contains, or why it cannot be opened.
    pub description: Message,
    /// Says that the cluster is open, or that an earlier release has saved it.
    pub badge: Option<Message>,
    /// `None` if the cluster is displayed, or cannot be opened from this page.
    pub open: Option<Msg>,
    pub undeletable_reason: Option<Key>,
}

impl ClusterRow {
    /// The rows in the order of their names, with `cluster-9` before `cluster-10`.
    #[must_use]
    pub fn all(page: &Page) -> Vec<Self> {
        let Some(Ok(list)) = &page.clusters.list else {
            return Vec::new();
        };
        let mut rows: Vec<Self> = list.iter().map(|stored| Self::new(stored, page)).collect();
        rows.sort_shared_by_key(|row| {
            let name = String::from(row.name.without_engine());
            let stem = name.trim_end_matches(|ch: char| ch.is_ascii_digit()).to_owned();
            (stem, name.len(), row.name.clone())
        });
        rows
    }

    fn new(stored: &StoredCluster, page: &Page) -> Self {
        let StoredCluster { name, is_open, contents } = stored;
        let session = &page.session;
        let has = |session: &Session| {
            // While a cluster is imported, the tab has its original open.
            let is_import = *is_open && session.phase == Phase::Opening;
            let name = if is_import { name.without_engine() } else { name.clone() };
            name == session.address.cluster && session.is_cluster_persisted()
        };
        let is_home = has(session.home_or_self());
        let is_current = has(session) || is_home;
        let description = match contents {
            Ok(summary) => message!(
                "clusters-summary",
                preset = Message::from(variants::preset_name(summary.preset)),
                stores = summary.stores,
                operations = summary.operations
            ),
            Err(OpenError::OtherRelease(OtherRelease::Older)) => message!("clusters-older"),
            Err(OpenError::OtherRelease(OtherRelease::Newer)) => message!("clusters-newer"),
            Err(error) => variants::describe_open_error(error),
        };
        let badge = match name.engine() {
            _ if is_current => Some(message!("clusters-current")),
            _ if *is_open => Some(message!("clusters-in-use")),
            Some(engine) => Some(message!("clusters-engine", engine = u64::from(engine))),
            None => None,
        };
        // The page that opens an unreadable cluster offers to download its data.
        let is_readable = !matches!(contents, Err(OpenError::OtherRelease(_)));
        let is_displayed = has(session) && !session.shows_recording();
        let can_open = is_readable && !is_displayed && !session.setup.embed;
        let address = session.address.without_challenge().with_real_disks();
        let open = if is_home {
            PlayerMsg::GoHome.into()
        } else {
            Msg::Navigate(address.url(name, default_settings()))
        };
        let reason =
            if is_current { key!("clusters-open-another") } else { key!("clusters-close-first") };
        Self {
            name: name.clone(),
            description,
            badge,
            open: can_open.then_some(open),
            undeletable_reason: is_open.then_some(reason),
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::storage::ClusterSummary;
    use types::raft::Preset;

    use super::*;
    use crate::{Overlay, fixtures::frame, run::setup::known_name, testing};

    fn stored(name: &str) -> StoredCluster {
        let contents = Ok(ClusterSummary { preset: Preset::Raft, stores: 5, operations: 0 });
        StoredCluster { name: known_name(name), is_open: name == "default", contents }
    }

    fn rows(list: Vec<StoredCluster>) -> Vec<ClusterRow> {
        let mut page = Page::default();
        page.clusters.list = Some(Ok(list));
        ClusterRow::all(&page)
    }

    #[test]
    fn rows_are_sorted_by_number() {
        let names = ["cluster-9", "cluster-10", "default", "default.e25"];
        let rows = rows(names.iter().rev().map(|name| stored(name)).collect());
        assert_eq!(rows.iter().map(|row| row.name.as_str()).collect::<Vec<_>>(), names);
    }

    #[test]
    fn only_what_can_work_is_offered() {
        let old = StoredCluster { contents: Err(OtherRelease::Older.into()), ..stored("old.e24") };
        let rows = rows(vec![stored("default"), stored("default.e25"), old]);
        let offers: Vec<_> =
            rows.iter().map(|row| (row.open.clone(), row.undeletable_reason.is_none())).collect();
        assert_eq!(
            offers,
            [
                (None, false),
                (Some(Msg::Navigate("?cluster=default.e25".to_owned())), true),
                (None, true)
            ]
        );
    }

    #[test]
    fn cluster_behind_a_lesson_is_that_of_this_tab() {
        let mut model = testing::open_page_at_url("", frame(1_000));
        let url = model.session.address.lesson_url(Some("partition"));
        testing::dispatch(&mut model, Msg::Navigate(url));
        let row = ClusterRow::new(&stored("default"), &model);
        assert_eq!(row.badge, Some(message!("clusters-current")));
        assert_eq!(row.open, Some(PlayerMsg::GoHome.into()));
        assert_eq!(row.undeletable_reason, Some(key!("clusters-open-another")));
    }

    #[test]
    fn import_is_listed_as_this_tab_and_listed_again_when_it_ends() {
        let mut model = testing::page_at_url("");
        testing::receive_hello(&mut model);
        testing::dispatch(&mut model, Msg::Open(Overlay::Clusters));
        let original = StoredCluster { is_open: true, ..stored("default.e26") };
        assert_eq!(ClusterRow::new(&original, &model).badge, Some(message!("clusters-current")));
        let effects = testing::receive_opened(&mut model);
        assert!(testing::sent(&effects).contains(&ToConductor::ListClusters));
    }

    #[test]
    fn deletion_needs_a_chosen_cluster() {
        let page = Page::default();
        let (mut clusters, mut requests) = (Clusters::default(), Requests::default());
        let week = known_name("week");
        for msg in [
            ClustersMsg::Delete,
            ClustersMsg::Choose(Some(week.clone())),
            ClustersMsg::Delete,
            ClustersMsg::Delete,
        ] {
            clusters.update(msg, &page.context(), &mut requests);
        }
        assert_eq!(requests.0, [Request::Storage(ToConductor::Delete(week))]);
    }
}
