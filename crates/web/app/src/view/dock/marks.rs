//! Icons on the timeline that mark user actions and major cluster events.

use protocol::lab::KeyMoment;
use types::{
    action::Action,
    id::StoreId,
    raft::RaftFact,
    scheduler::{OperatorRequest, OperatorStep},
    store::AdminCommand,
    view::{FactBody, RegionChange},
};
use yew::prelude::*;

use crate::{
    commands,
    i18n::{Message, facts, variants},
    state::{
        decimals::px,
        feed::{Line, What},
    },
    view::{
        context::{Ui, ViewContext},
        dock::lanes::View,
        memo::PureComponent,
    },
};

/// The y coordinate of cluster-wide marks, above the lanes.
const CLUSTER_MARK_Y: f64 = 25.0;
/// The diameter of the numbered marker for a key event, in pixels.
const KEY_EVENT_MARKER_DIAMETER: f64 = 18.0;

/// Renders the marks in the visible time range. User actions are drawn dark.
pub(super) fn render_marks(cx: ViewContext<'_>, view: &View<'_>) -> Html {
    let marks = cx.state.history.timeline.marks().iter();
    let visible = marks.filter(|line| view.is_drawn(line.at) && !cx.state.reveals_bug(&line.what));
    visible.filter_map(|line| render_mark(cx, view, line)).collect()
}

/// Renders numbered markers for the key events in a run of the user's servers. The events that
/// prove a violation are red.
pub(super) fn render_key_event_markers(cx: ViewContext<'_>, view: &View<'_>) -> Html {
    let moments = cx.state.lab_run.iter().flat_map(|run| &run.moments);
    let mut later = (0.0, 0.0);
    let moment = |moment: &KeyMoment| {
        let y = moment.server.map_or(Some(CLUSTER_MARK_Y), |server| view.y(server))?;
        // Shift the marker left so that it does not overlap the right edge or the next marker.
        let x = view.x(moment.at);
        let x = if x > 0.0 { x } else { x.min(-KEY_EVENT_MARKER_DIAMETER / 2.0) };
        let x =
            if (later.1 - y).abs() < 1.0 { x.min(later.0 - KEY_EVENT_MARKER_DIAMETER) } else { x };
        later = (x, y);
        let place = format!("translate({} {})", px(x), px(y));
        let class = classes!("ln-moment", moment.is_proof.then_some("is-proof"));
        Some(html! {
            <g {class} transform={place} data-testid="timeline-moment">
                <circle r="8.5" /><text y="4">{ moment.number }</text>
            </g>
        })
    };
    let visible = moments.rev().filter(|moment| view.is_drawn(moment.at));
    visible.filter_map(moment).collect()
}

fn render_mark(cx: ViewContext<'_>, view: &View<'_>, line: &Line) -> Option<Html> {
    let frame = cx.state.frame.as_ref()?;
    let (region, (store, icon_name), text) = match &line.what {
        What::Action(action) => {
            let text = match cx.state.lab_run {
                Some(_) => variants::describe_student_cluster_action(action),
                None => variants::describe_action(action),
            };
            (action.region(), action_mark(action), text)
        }
        What::Fact(fact) => {
            let mark = (Some(fact.store), fact_icon(&fact.fact.body));
            let text = facts::describe(fact, frame, &cx.state.history.feed.peers);
            (fact.fact.affected_region(), mark, text)
        }
        What::Links { blocked, unblocked } => {
            let text = match cx.state.lab_run {
                Some(_) => variants::describe_student_cluster_links(blocked),
                None => variants::describe_link_change(blocked, unblocked),
            };
            (None, (None, "partition"), text)
        }
        What::Skipped(_) | What::Late(_) => return None,
    };
    if region.is_some_and(|region| region != frame.region.id) {
        return None;
    }
    let y = store.map_or(Some(CLUSTER_MARK_Y), |store| view.y(store))?;
    let icon = MarkIcon {
        at: (view.x(line.at), y),
        is_action: !matches!(line.what, What::Fact(_)),
        store,
        icon_name,
        text,
    };
    Some(cx.keyed_memo(line.number, icon))
}

#[derive(PartialEq)]
struct MarkIcon {
    at: (f64, f64),
    is_action: bool,
    store: Option<StoreId>,
    icon_name: &'static str,
    text: Message,
}

impl PureComponent for MarkIcon {
    fn render(&self, cx: Ui<'_>) -> Html {
        let place = format!("translate({} {})", px(self.at.0), px(self.at.1));
        let class = classes!("ln-mark", self.is_action.then_some("is-yours"));
        let who = self.store.map(|store| store.to_string()).unwrap_or_default();
        html! {
            <g {class} transform={place} data-testid="timeline-mark">
                <title>{ format!("{who} {}", cx.format(&self.text)) }</title>
                <circle r="8" />
                <use href={format!("#i-{}", self.icon_name)} x="-5.5" y="-5.5" width="11"
                    height="11" />
            </g>
        }
    }
}

fn fact_icon(body: &FactBody) -> &'static str {
    match body {
        FactBody::Raft(RaftFact::SnapshotRestored { .. }) => "snapshot",
        FactBody::Crashed(_) => "power",
        FactBody::RegionChanged { by: RegionChange::CommitMerge, .. } => "merge",
        FactBody::RegionChanged { by: RegionChange::Split, .. } => "split",
        _ => "client",
    }
}

/// The store in whose lane an action is marked, if any, and the name of its icon.
fn action_mark(action: &Action) -> (Option<StoreId>, &'static str) {
    let icon_name = match action {
        Action::Resume { .. } => "play",
        Action::Rule { .. } => "shieldx",
        Action::Drift { .. } | Action::CrashAt { .. } => "hourglass",
        Action::Workload(_) => "client",
        Action::AddStore => "plus",
        Action::Heal => "heal",
        Action::Partition { .. } | Action::Block { .. } | Action::Link { .. } => "partition",
        Action::Admin { request, .. } => admin_icon(&request.command),
        Action::Operator { request } => return operator_mark(request),
        _ => commands::store_command_for_action(action).map_or("settings", |(it, _)| it.icon),
    };
    (action.store(), icon_name)
}

const fn admin_icon(command: &AdminCommand) -> &'static str {
    match command {
        AdminCommand::TransferLeader { .. } => "transfer",
        AdminCommand::Campaign => "bolt",
        AdminCommand::Step(OperatorStep::Merge { .. }) => "merge",
        AdminCommand::CompactLog { .. } => "compact",
        AdminCommand::SendSnapshot { .. } => "snapshot",
        AdminCommand::Step(OperatorStep::Split { .. }) => "split",
        _ => "client",
    }
}

const fn operator_mark(request: &OperatorRequest) -> (Option<StoreId>, &'static str) {
    match *request {
        OperatorRequest::AddPeer { store, .. } => (Some(store), "plus"),
        OperatorRequest::RemovePeer { store, .. } => (Some(store), "x"),
        OperatorRequest::MovePeer { to, .. } => (Some(to), "move"),
        OperatorRequest::TransferLeader { to, .. } => (Some(to), "transfer"),
        OperatorRequest::Split { .. } => (None, "split"),
        OperatorRequest::Cancel { .. } => (None, "x"),
        OperatorRequest::Merge { .. } => (None, "merge"),
        OperatorRequest::TakeOffline { store } => (Some(store), "download"),
        OperatorRequest::BringOnline { store } => (Some(store), "check"),
    }
}
