//! Handles actions on stores: selecting, inspecting, crashing and injecting bugs.

use types::{action::Action, frame::ProcessStatus, id::StoreId};

use crate::{
    Effect, Model, Overlay,
    cluster::is_alive,
    features::{inspector::Section, side_panel::Tab, stage::Tool},
    session::{Phase, requests::Purpose},
};

/// A user action on a store.
#[derive(Debug, Clone, PartialEq)]
pub enum StoreMsg {
    /// Selects a store. With the partition or voters tool, toggles it in that tool's selection.
    Select(Option<StoreId>),
    /// Crashes a running store, or starts one that is down.
    CrashOrStart(StoreId),
    /// Injects the named bug into the store whose menu is open, or else the selected store. `None`
    /// removes the injected bug.
    InjectBugHere(Option<String>),
    /// Selects a store, and opens its *Store* or *Disk* tab.
    Inspect(StoreId, Tab),
    /// Selects a store, and opens a section of its *Store* tab.
    ShowSection(StoreId, Section),
    /// Expands or collapses a section of the *Store* tab.
    ToggleSection(Section),
    /// The *Store* or the *Disk* tab has appeared, or neither is visible any more.
    Watch(Option<Tab>),
}

impl Model {
    pub(crate) fn update_store(&mut self, msg: StoreMsg, real_ms: f64) -> Vec<Effect> {
        match msg {
            StoreMsg::Select(store) => self.select_store(store, real_ms),
            StoreMsg::CrashOrStart(store) => match self.cluster().process_state(store) {
                Some(_) if self.cluster().is_down(store) => self.act(Action::Start { store }),
                Some(_) => self.act(Action::Crash { store }),
                None => Vec::new(),
            },
            StoreMsg::InjectBugHere(name) => {
                let store = match self.overlay {
                    Some(Overlay::StoreMenu(store, ..)) => Some(store),
                    _ => self.stage.selected,
                };
                store.map_or_else(Vec::new, |store| self.act(Action::Rule { store, name }))
            }
            StoreMsg::Inspect(store, tab) => {
                self.select_tool(Tool::Select);
                self.side_panel.open(tab);
                self.select_store(Some(store), real_ms)
            }
            StoreMsg::ShowSection(store, section) => {
                self.inspector.sections = [section].into();
                let effects = self.update_store(StoreMsg::Inspect(store, Tab::Store), real_ms);
                self.inspector.revealed = Some(section);
                effects
            }
            StoreMsg::Watch(tab) => {
                self.inspector.visible_tab = tab;
                self.inspector.clear();
                self.inspector.refresh();
                self.poll_inspector(real_ms)
            }
            StoreMsg::ToggleSection(section) => {
                if !self.inspector.sections.remove(&section) {
                    self.inspector.sections.insert(section);
                }
                self.inspector.revealed = None;
                self.inspector.refresh();
                self.poll_inspector(real_ms)
            }
        }
    }

    fn select_store(&mut self, store: Option<StoreId>, real_ms: f64) -> Vec<Effect> {
        self.overlay = None;
        let Some(store) = store else {
            return Vec::new();
        };
        if self.stage.partition.tool != Tool::Select {
            return self.use_tool_on(store, real_ms);
        }
        if self.side_panel.tab != Some(Tab::Disk) {
            self.side_panel.open(Tab::Store);
        }
        self.inspect_store(store, real_ms)
    }

    /// Selects `store` and loads it into the inspector.
    pub(crate) fn inspect_store(&mut self, store: StoreId, real_ms: f64) -> Vec<Effect> {
        if self.stage.selected.replace(store) != Some(store) {
            self.inspector.clear();
        }
        self.inspector.refresh();
        self.poll_inspector(real_ms)
    }

    /// Sends the inspector's queries that are due.
    pub(crate) fn poll_inspector(&mut self, real_ms: f64) -> Vec<Effect> {
        let (Some(store), Some(frame)) = (self.stage.selected, &self.session.frame) else {
            return Vec::new();
        };
        let Some(tab) = self.inspector.visible_tab.filter(|_| self.session.phase == Phase::Open)
        else {
            return Vec::new();
        };
        let alive = |status: &ProcessStatus| u64::from(is_alive(status));
        let process = self
            .cluster()
            .store(store)
            .map_or(0, |store| 2 * store.incarnation.get() + alive(&store.status));
        let version = (frame.event, process);
        let due = self.inspector.due_queries(store, tab, version, real_ms);
        let send = |query| {
            let id = self.session.new_request(Purpose::Inspect);
            self.inspector.track_request(id);
            self.session.build_query_effect(id, query)
        };
        due.into_iter().map(send).collect()
    }
}
