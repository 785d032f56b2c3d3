//! Tools: operations that ask for their target on the stage before they run.

use types::id::StoreId;

use super::{NetworkMsg, scene::Group};
use crate::{
    Effect, Model, Msg,
    commands::{self, DisabledReason, StoreCommand},
    features::{operations::commands::voters::change_voters_action, regions::RegionMsg},
    model::update::dispatch,
    text::{Message, format::join_stores},
};

/// Determines what a click on a store does.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Tool {
    /// Selects the store.
    #[default]
    Select,
    /// Moves the store to the other side of a new partition.
    Partition,
    /// Adds the store to the new voters of the displayed region, or removes it from them.
    Voters,
    /// Runs a command on the store.
    Pick(Pick),
}

/// A command that asks for one store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pick {
    Crash,
    Restart,
    Snapshot,
    /// Asks which of several leaders gets a write.
    Write,
}

impl Pick {
    #[must_use]
    pub fn command(self) -> &'static StoreCommand {
        match self {
            Self::Crash => &commands::CRASH,
            Self::Restart => &commands::START,
            Self::Snapshot => &commands::SEND_SNAPSHOT,
            Self::Write => &commands::WRITE_TO,
        }
    }
}

/// What the active tool asks, and what Enter would do.
#[derive(Debug, Clone, PartialEq)]
pub struct Prompt {
    pub tool: Tool,
    pub hint: Message,
    /// The label of the button that applies the tool.
    pub action: Message,
    /// Why the tool cannot be applied to the chosen stores.
    pub problem: Option<DisabledReason>,
    pub chosen: Vec<StoreId>,
    /// The sides that applying the tool would create.
    pub preview: Vec<Group>,
    refusals: Vec<(StoreId, DisabledReason)>,
}

impl Prompt {
    /// Returns `None` if no tool is active.
    #[must_use]
    pub fn new(model: &Model) -> Option<Self> {
        match model.stage.partition.tool {
            Tool::Select => None,
            Tool::Partition => Self::partition(model),
            Tool::Voters => Some(Self::voters(model)),
            Tool::Pick(pick) => Some(Self::pick(model, pick)),
        }
    }

    /// Why the tool does not apply to `store`.
    #[must_use]
    pub fn refusal(&self, store: StoreId) -> Option<DisabledReason> {
        self.refusals.iter().find(|(refused, _)| *refused == store).map(|(_, reason)| *reason)
    }

    fn partition(model: &Model) -> Option<Self> {
        let far_side = &model.stage.partition.far_side;
        let isolated =
            model.stage.default_isolated_store(model.cluster()).filter(|_| far_side.is_empty());
        let groups = model.stage.partition_groups(model.cluster()).unwrap_or_default();
        let replaces = model.stage.partition.replaces && model.cluster().is_partitioned();
        Some(Self {
            tool: Tool::Partition,
            hint: Message::new(if replaces { "partition-replace-hint" } else { "partition-hint" }),
            action: match isolated {
                Some(store) => action_on(model, "prompt-isolate", store),
                None => Message::new("partition-apply"),
            },
            problem: (groups.is_empty() && isolated.is_none())
                .then_some(DisabledReason::SeparatesNothing),
            chosen: far_side.iter().copied().collect(),
            preview: Group::all(model.session.frame.as_deref()?, &groups),
            refusals: Vec::new(),
        })
    }

    fn voters(model: &Model) -> Self {
        let old = model.cluster().voting_stores();
        let new: Vec<StoreId> = model.stage.partition.voters.iter().copied().collect();
        let joining: Vec<_> = new.iter().copied().filter(|store| !old.contains(store)).collect();
        let leaving: Vec<_> = old.iter().copied().filter(|store| !new.contains(store)).collect();
        let key = match (joining.is_empty(), leaving.is_empty()) {
            (true, true) => "voters-hint",
            (false, true) => "voters-in",
            (true, false) => "voters-out",
            (false, false) => "voters-in-and-out",
        };
        Self {
            tool: Tool::Voters,
            hint: Message::new(key)
                .with("joins", join_stores(&joining, " "))
                .with("leaves", join_stores(&leaving, " ")),
            action: Message::new("voters-apply"),
            problem: change_voters_action(&model.session, &model.stage).err(),
            chosen: new,
            preview: Vec::new(),
            refusals: Vec::new(),
        }
    }

    fn pick(model: &Model, pick: Pick) -> Self {
        let target = pick_target(model, pick);
        let (hint, action) = match pick {
            Pick::Crash => ("prompt-crash-hint", "prompt-crash"),
            Pick::Restart => ("prompt-restart-hint", "prompt-restart"),
            Pick::Snapshot => ("prompt-snapshot-hint", "prompt-snapshot"),
            Pick::Write => ("prompt-write-hint", "prompt-write"),
        };
        Self {
            tool: Tool::Pick(pick),
            hint: Message::new(hint),
            action: action_on(model, action, target),
            problem: refusal(model, pick, target),
            chosen: vec![target],
            preview: Vec::new(),
            refusals: model
                .cluster()
                .stores()
                .into_iter()
                .filter_map(|store| Some((store, refusal(model, pick, store)?)))
                .collect(),
        }
    }

    /// The problem to show in place of the hint. An unchanged set of voters is how that tool
    /// starts, so it is not worth a warning.
    #[must_use]
    pub fn warning(&self) -> Option<DisabledReason> {
        self.problem.filter(|problem| *problem != DisabledReason::SameVoters)
    }
}

fn action_on(model: &Model, key: &'static str, store: StoreId) -> Message {
    let is_leader = model.cluster().leader().is_some_and(|leader| leader.id == store);
    let name = Message::new(if is_leader { "prompt-leader" } else { "prompt-store" });
    Message::new(key).with("store", name.with("store", store.to_string()))
}

fn refusal(model: &Model, pick: Pick, store: StoreId) -> Option<DisabledReason> {
    // On the leader, the command would send the snapshot to another store.
    if pick == Pick::Snapshot && model.cluster().leader().is_some_and(|leader| leader.id == store) {
        return Some(DisabledReason::IsLeader);
    }
    pick.command().on(store).availability(model).err()
}

/// The store at which the user aims or, by default, the leader or another eligible store.
fn pick_target(model: &Model, pick: Pick) -> StoreId {
    let leader = model.cluster().leader().map(|leader| leader.id);
    model.stage.partition.aimed.unwrap_or_else(|| match (pick, leader) {
        (Pick::Snapshot, _) => model.stage.default_snapshot_receiver(model.cluster()),
        (Pick::Crash, Some(leader)) => leader,
        // The outdated leader makes for the more interesting experiment.
        (Pick::Write, _) => model
            .cluster()
            .leaders()
            .min_by_key(|store| store.term)
            .map(|store| store.id)
            .unwrap_or_default(),
        _ => model
            .stage
            .default_target(model.cluster(), &|store| refusal(model, pick, store).is_none()),
    })
}

/// Does what the prompt's button says.
pub(crate) fn apply_tool(model: &mut Model, real_ms: f64) -> Vec<Effect> {
    let msg = match model.stage.partition.tool {
        Tool::Select => return Vec::new(),
        Tool::Partition => NetworkMsg::Partition { one_way: false }.into(),
        Tool::Voters => RegionMsg::ChangeVoters.into(),
        Tool::Pick(pick) => {
            let store = pick_target(model, pick);
            if refusal(model, pick, store).is_some() {
                return Vec::new();
            }
            model.stage.select_tool(model.session.cluster(), Tool::Select);
            Msg::Run(pick.command().on(store))
        }
    };
    dispatch(model, msg, real_ms)
}

/// Handles a click on `store` while a tool is active.
pub(crate) fn use_tool_on(model: &mut Model, store: StoreId, real_ms: f64) -> Vec<Effect> {
    let state = &mut model.stage.partition;
    let chosen = match state.tool {
        Tool::Partition => &mut state.far_side,
        Tool::Voters => &mut state.voters,
        Tool::Select | Tool::Pick(_) => {
            state.aimed = Some(store);
            return apply_tool(model, real_ms);
        }
    };
    if !chosen.remove(&store) {
        chosen.insert(store);
    }
    Vec::new()
}

#[cfg(test)]
mod tests {
    use frames::action::Action;
    use types::raft::{Role, Term};

    use super::*;
    use crate::{
        commands::{
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::{dispatch_actions, open_page},
        },
        features::inspector::StoreMsg,
        fixtures::frame,
        text::english,
    };

    const S1: StoreId = StoreId::new(1);
    const S2: StoreId = StoreId::new(2);

    fn with_tool(tool: Tool) -> Model {
        let mut model = open_page(frame(1_000));
        model.stage.select_tool(model.session.cluster(), tool);
        model
    }

    fn action_label(model: &Model) -> String {
        english().translate(&Prompt::new(model).expect("a tool is active").action)
    }

    fn press_enter(model: &mut Model, focus: Focus) -> Vec<Action> {
        let press =
            KeyPress { key: "Enter".into(), modified: false, alt: false, held: false, focus };
        let msg = msg_for_key(&press, model).expect("Enter applies the tool");
        dispatch_actions(model, msg)
    }

    #[test]
    fn enter_isolates_offered_store_wherever_focus_is() {
        for focus in [Focus::Page, Focus::Button] {
            let mut model = with_tool(Tool::Partition);
            assert_eq!(action_label(&model), "Isolate S1 (leader)");
            let groups = vec![[2, 3, 4, 5].map(StoreId::new).to_vec(), vec![S1]];
            assert_eq!(press_enter(&mut model, focus), [Action::Partition { groups }]);
        }
    }

    #[test]
    fn crash_offers_leader_until_user_aims_elsewhere() {
        let mut model = with_tool(Tool::Pick(Pick::Crash));
        assert_eq!(action_label(&model), "Crash S1 (leader)");
        dispatch_actions(&mut model, NetworkMsg::Aim(S2).into());
        assert_eq!(action_label(&model), "Crash S2");
        assert_eq!(press_enter(&mut model, Focus::Page), [Action::Crash { store: S2 }]);
        assert_eq!(Prompt::new(&model), None);
    }

    #[test]
    fn write_asks_which_of_two_leaders() {
        let mut frame = frame(1_000);
        frame.stores[1].role = Role::Leader;
        frame.stores[1].term = Term::new(7);
        let mut model = open_page(frame);
        assert_eq!(dispatch_actions(&mut model, Msg::Run(commands::WRITE.command())), []);
        assert_eq!(action_label(&model), "Write to S1");
        let refusal = Prompt::new(&model).and_then(|prompt| prompt.refusal(StoreId::new(3)));
        assert_eq!(refusal, Some(DisabledReason::NotLeader));
        let sent = press_enter(&mut model, Focus::Page);
        assert!(matches!(sent[..], [Action::Submit { via: Some(S1), .. }]), "{sent:?}");
    }

    #[test]
    fn click_on_ineligible_store_says_why() {
        let mut model = with_tool(Tool::Pick(Pick::Snapshot));
        assert_eq!(dispatch_actions(&mut model, StoreMsg::Select(Some(S1)).into()), []);
        let problem = Prompt::new(&model).and_then(|prompt| prompt.warning());
        assert_eq!(problem, Some(DisabledReason::IsLeader));
    }
}
