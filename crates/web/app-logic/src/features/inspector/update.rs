//! Handles actions on stores: selecting, inspecting, crashing and injecting bugs.

use frames::{ProcessStatus, action::Action};
use types::id::StoreId;

use crate::{
    Effect, Model, Overlay,
    cluster::is_alive,
    features::{
        inspector::{Inspector, Section},
        side_panel::Tab,
        stage::{Stage, Tool, tool::use_tool_on},
    },
    model::actions::act,
    session::{Phase, Session, requests::Purpose},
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

impl Inspector {
    /// Selects `store` and loads it into the inspector.
    fn inspect_store(
        &mut self,
        session: &mut Session,
        stage: &mut Stage,
        store: StoreId,
        real_ms: f64,
    ) -> Vec<Effect> {
        if stage.selected.replace(store) != Some(store) {
            self.clear();
        }
        self.refresh();
        self.poll(session, stage, real_ms)
    }

    /// Sends the inspector's queries that are due.
    pub(crate) fn poll(
        &mut self,
        session: &mut Session,
        stage: &Stage,
        real_ms: f64,
    ) -> Vec<Effect> {
        let (Some(store), Some(frame)) = (stage.selected, &session.frame) else {
            return Vec::new();
        };
        let Some(tab) = self.visible_tab.filter(|_| session.phase == Phase::Open) else {
            return Vec::new();
        };
        let alive = |status: &ProcessStatus| u64::from(is_alive(status));
        let process = session
            .cluster()
            .store(store)
            .map_or(0, |store| 2 * store.incarnation.get() + alive(&store.status));
        let version = (frame.event, process);
        let due = self.due_queries(store, tab, version, real_ms);
        let send = |query| {
            let id = session.new_request(Purpose::Inspect);
            self.track_request(id);
            session.build_query_effect(id, query)
        };
        due.into_iter().map(send).collect()
    }
}

pub(crate) fn update_store(model: &mut Model, msg: StoreMsg, real_ms: f64) -> Vec<Effect> {
    match msg {
        StoreMsg::Select(store) => select_store(model, store, real_ms),
        StoreMsg::CrashOrStart(store) => match model.cluster().process_state(store) {
            Some(_) if model.cluster().is_down(store) => act(model, Action::Start { store }),
            Some(_) => act(model, Action::Crash { store }),
            None => Vec::new(),
        },
        StoreMsg::InjectBugHere(name) => {
            let store = match model.session.overlay {
                Some(Overlay::StoreMenu(store, ..)) => Some(store),
                _ => model.stage.selected,
            };
            store.map_or_else(Vec::new, |store| act(model, Action::Rule { store, name }))
        }
        StoreMsg::Inspect(store, tab) => {
            model.stage.select_tool(model.session.cluster(), Tool::Select);
            model.side_panel.open(tab);
            select_store(model, Some(store), real_ms)
        }
        StoreMsg::ShowSection(store, section) => {
            model.inspector.sections = [section].into();
            let effects = update_store(model, StoreMsg::Inspect(store, Tab::Store), real_ms);
            model.inspector.revealed = Some(section);
            effects
        }
        StoreMsg::Watch(tab) => {
            model.inspector.visible_tab = tab;
            model.inspector.clear();
            model.inspector.refresh();
            model.inspector.poll(&mut model.session, &model.stage, real_ms)
        }
        StoreMsg::ToggleSection(section) => {
            if !model.inspector.sections.remove(&section) {
                model.inspector.sections.insert(section);
            }
            model.inspector.revealed = None;
            model.inspector.refresh();
            model.inspector.poll(&mut model.session, &model.stage, real_ms)
        }
    }
}

fn select_store(model: &mut Model, store: Option<StoreId>, real_ms: f64) -> Vec<Effect> {
    model.session.overlay = None;
    let Some(store) = store else {
        return Vec::new();
    };
    if model.stage.partition.tool != Tool::Select {
        return use_tool_on(model, store, real_ms);
    }
    if model.side_panel.tab != Some(Tab::Disk) {
        model.side_panel.open(Tab::Store);
    }
    model.inspector.inspect_store(&mut model.session, &mut model.stage, store, real_ms)
}
