//! Tools: operations that ask for their target on the stage before they run.

use i18n::{Key, key, message};
use types::id::StoreId;

use super::{StageMsg, scene::Group};
use crate::{
    Msg, Page,
    commands::{self, DisabledReason, StoreCommand},
    features::{
        map::StageMode,
        operations::commands::voters::change_voters_action,
        stage::targets::{default_isolated_store, default_snapshot_receiver, default_target},
    },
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
    pub fn new(page: &Page) -> Option<Self> {
        match page.stage.partition.tool {
            Tool::Select => None,
            Tool::Partition => Self::partition(page),
            Tool::Voters => Some(Self::voters(page)),
            Tool::Pick(pick) => Some(Self::pick(page, pick)),
        }
    }

    /// Why the tool does not apply to `store`.
    #[must_use]
    pub fn refusal(&self, store: StoreId) -> Option<DisabledReason> {
        self.refusals.iter().find(|(refused, _)| *refused == store).map(|(_, reason)| *reason)
    }

    fn partition(page: &Page) -> Option<Self> {
        let far_side = &page.stage.partition.far_side;
        let isolated = default_isolated_store(&page.session).filter(|_| far_side.is_empty());
        let groups = page.stage.partition_groups(page.cluster()).unwrap_or_default();
        let replaces = page.stage.partition.replaces && page.cluster().is_partitioned();
        Some(Self {
            tool: Tool::Partition,
            hint: match StageMode::shown(page) {
                _ if replaces => message!("partition-replace-hint"),
                StageMode::Ring => message!("partition-hint"),
                StageMode::Map => message!("partition-map-hint"),
            },
            action: match isolated {
                Some(store) => action_on(page, key!("prompt-isolate"), store),
                None => message!("partition-apply"),
            },
            problem: (groups.is_empty() && isolated.is_none())
                .then_some(DisabledReason::SeparatesNothing),
            chosen: far_side.iter().copied().collect(),
            preview: Group::all(page.session.frame()?, &groups),
            refusals: Vec::new(),
        })
    }

    fn voters(page: &Page) -> Self {
        let old = page.cluster().voting_stores();
        let new: Vec<StoreId> = page.stage.partition.voters.iter().copied().collect();
        let joining: Vec<_> = new.iter().copied().filter(|store| !old.contains(store)).collect();
        let leaving: Vec<_> = old.iter().copied().filter(|store| !new.contains(store)).collect();
        let key = match (joining.is_empty(), leaving.is_empty()) {
            (true, true) => key!("voters-hint"),
            (false, true) => key!("voters-in"),
            (true, false) => key!("voters-out"),
            (false, false) => key!("voters-in-and-out"),
        };
        Self {
            tool: Tool::Voters,
            hint: message!(
                key,
                joins = join_stores(&joining, " "),
                leaves = join_stores(&leaving, " ")
            ),
            action: message!("voters-apply"),
            problem: change_voters_action(&page.session, &page.stage).err(),
            chosen: new,
            preview: Vec::new(),
            refusals: Vec::new(),
        }
    }

    fn pick(page: &Page, pick: Pick) -> Self {
        let target = pick_target(page, pick);
        let (hint, action) = match pick {
            Pick::Crash => (key!("prompt-crash-hint"), key!("prompt-crash")),
            Pick::Restart => (key!("prompt-restart-hint"), key!("prompt-restart")),
            Pick::Snapshot => (key!("prompt-snapshot-hint"), key!("prompt-snapshot")),
            Pick::Write => (key!("prompt-write-hint"), key!("prompt-write")),
        };
        Self {
            tool: Tool::Pick(pick),
            hint: Message::new(hint),
            action: action_on(page, action, target),
            problem: refusal(page, pick, target),
            chosen: vec![target],
            preview: Vec::new(),
            refusals: page
                .cluster()
                .stores()
                .into_iter()
                .filter_map(|store| Some((store, refusal(page, pick, store)?)))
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

fn action_on(page: &Page, key: Key, store: StoreId) -> Message {
    let is_leader = page.cluster().leader().is_some_and(|leader| leader.id == store);
    let name = Message::new(if is_leader { key!("prompt-leader") } else { key!("prompt-store") });
    message!(key, store = message!(name, store = store.to_string()))
}

fn refusal(page: &Page, pick: Pick, store: StoreId) -> Option<DisabledReason> {
    // On the leader, the command would send the snapshot to another store.
    if pick == Pick::Snapshot && page.cluster().leader().is_some_and(|leader| leader.id == store) {
        return Some(DisabledReason::IsLeader);
    }
    pick.command().on(store).availability(page).err()
}

/// The store at which the user aims or, by default, the leader or another eligible store.
fn pick_target(page: &Page, pick: Pick) -> StoreId {
    let leader = page.cluster().leader().map(|leader| leader.id);
    page.stage.partition.aimed.unwrap_or_else(|| match (pick, leader) {
        (Pick::Snapshot, _) => default_snapshot_receiver(&page.session),
        (Pick::Crash, Some(leader)) => leader,
        // The outdated leader makes for the more interesting experiment.
        (Pick::Write, _) => page
            .cluster()
            .leaders()
            .min_by_key(|store| store.term)
            .map(|store| store.id)
            .unwrap_or_default(),
        _ => default_target(&page.session, &|store| refusal(page, pick, store).is_none()),
    })
}

/// The messages that do what the prompt's button says.
pub(crate) fn apply_tool(page: &Page) -> Vec<Msg> {
    match page.stage.partition.tool {
        Tool::Select => Vec::new(),
        Tool::Partition => vec![StageMsg::Partition { one_way: false }.into()],
        Tool::Voters => vec![StageMsg::ChangeVoters.into()],
        Tool::Pick(pick) => {
            let store = pick_target(page, pick);
            if refusal(page, pick, store).is_some() {
                return Vec::new();
            }
            vec![StageMsg::SelectTool(Tool::Select).into(), Msg::Run(pick.command().on(store))]
        }
    }
}

#[cfg(test)]
mod tests {
    use frames::action::Action;
    use types::raft::{Role, Term};

    use super::*;
    use crate::{
        Model,
        commands::{
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::{dispatch_actions, open_page},
        },
        features::inspector::InspectorMsg,
        fixtures::frame,
        text::english,
    };

    const S1: StoreId = StoreId::new(1);
    const S2: StoreId = StoreId::new(2);

    fn with_tool(tool: Tool) -> Model {
        let mut model = open_page(frame(1_000));
        dispatch_actions(&mut model, StageMsg::SelectTool(tool).into());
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
        dispatch_actions(&mut model, StageMsg::Aim(S2).into());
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
        assert_eq!(dispatch_actions(&mut model, InspectorMsg::Select(Some(S1)).into()), []);
        let problem = Prompt::new(&model).and_then(|prompt| prompt.warning());
        assert_eq!(problem, Some(DisabledReason::IsLeader));
    }
}
