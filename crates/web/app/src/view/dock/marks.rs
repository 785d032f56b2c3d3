//! Icons on the timeline that mark user actions and major cluster events.

use protocol::watched::WatchedMoment;
use types::{
    action::Action,
    id::{RegionId, StoreId},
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

/// The position and icon of an event's mark.
struct Mark {
    store: Option<StoreId>,
    region: Option<RegionId>,
    icon_name: &'static str,
}

/// Renders the marks in the visible time range. User actions are drawn dark.
pub(super) fn render_marks(cx: ViewContext<'_>, view: &View<'_>) -> Html {
    let marks = cx.state.history.timeline.marks().iter();
    let visible = marks.filter(|line| view.is_drawn(line.at) && !cx.state.reveals_bug(&line.what));
    visible
        .filter_map(|line| render_mark(cx, view, line))
        .collect()
}

/// Renders numbered markers for the key events in a run of the user's servers. The events that
/// prove a violation are red.
pub(super) fn render_key_event_markers(cx: ViewContext<'_>, view: &View<'_>) -> Html {
    let moments = cx.state.watched.iter().flat_map(|run| &run.moments);
    let mut later = (0.0, 0.0);
    let moment = |moment: &WatchedMoment| {
        let y = moment
            .server
            .map_or(Some(CLUSTER_MARK_Y), |server| view.y(server))?;
        // Shift the marker left so that it does not overlap the right edge or the next marker.
        let x = view.x(moment.at);
        let x = if x > 0.0 {
            x
        } else {
            x.min(-KEY_EVENT_MARKER_DIAMETER / 2.0)
        };
        let x = if (later.1 - y).abs() < 1.0 {
            x.min(later.0 - KEY_EVENT_MARKER_DIAMETER)
        } else {
            x
        };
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
    let (mark, text, class) = match &line.what {
        What::Action(action) => {
            let text = match cx.state.watched {
                Some(_) => variants::describe_student_cluster_action(action),
                None => variants::describe_action(action),
            };
            (action_mark(action), text, "ln-mark is-yours")
        }
        What::Fact(fact) => {
            let mark = Mark {
                store: Some(fact.store),
                region: fact.fact.affected_region(),
                icon_name: fact_icon(&fact.fact.body),
            };
            (
                mark,
                facts::describe(fact, frame, &cx.state.history.feed.peers),
                "ln-mark",
            )
        }
        What::Links { blocked, unblocked } => {
            let text = match cx.state.watched {
                Some(_) => variants::describe_student_cluster_links(blocked),
                None => variants::describe_link_change(blocked, unblocked),
            };
            (cluster_mark("partition"), text, "ln-mark is-yours")
        }
        What::Skipped(_) | What::Late(_) => return None,
    };
    if mark.region.is_some_and(|region| region != frame.region.id) {
        return None;
    }
    let y = mark
        .store
        .map_or(Some(CLUSTER_MARK_Y), |store| view.y(store))?;
    let icon = MarkIcon {
        at: (view.x(line.at), y),
        class,
        store: mark.store,
        icon_name: mark.icon_name,
        text,
    };
    Some(cx.keyed_memo(line.number, icon))
}

#[derive(PartialEq)]
struct MarkIcon {
    at: (f64, f64),
    class: &'static str,
    store: Option<StoreId>,
    icon_name: &'static str,
    text: Message,
}

impl PureComponent for MarkIcon {
    fn render(&self, cx: Ui<'_>) -> Html {
        let place = format!("translate({} {})", px(self.at.0), px(self.at.1));
        let who = self
            .store
            .map(|store| store.to_string())
            .unwrap_or_default();
        html! {
            <g class={self.class} transform={place} data-testid="timeline-mark">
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
        FactBody::RegionChanged {
            by: RegionChange::CommitMerge,
            ..
        } => "merge",
        FactBody::RegionChanged {
            by: RegionChange::Split,
            ..
        } => "split",
        _ => "client",
    }
}

/// Creates a mark for an event that affects the whole cluster rather than one store.
const fn cluster_mark(icon_name: &'static str) -> Mark {
    Mark {
        store: None,
        region: None,
        icon_name,
    }
}

fn action_mark(action: &Action) -> Mark {
    let on = |store: &StoreId, icon_name| Mark {
        store: Some(*store),
        region: None,
        icon_name,
    };
    match action {
        Action::Resume { store } => on(store, "play"),
        Action::Rule { store, .. } => on(store, "shieldx"),
        Action::Drift { store, .. } => on(store, "hourglass"),
        Action::CrashAt { store, .. } => on(store, "hourglass"),
        Action::Workload(_) => cluster_mark("client"),
        Action::AddStore => cluster_mark("plus"),
        Action::Heal => cluster_mark("heal"),
        Action::Partition { .. } | Action::Block { .. } | Action::Link { .. } => {
            cluster_mark("partition")
        }
        Action::Admin { store, request } => Mark {
            region: Some(request.region),
            ..on(store, admin_icon(&request.command))
        },
        Action::Operator { request } => operator_mark(request),
        _ => match commands::store_command_for_action(action) {
            Some((command, store)) => on(&store, command.icon),
            None => cluster_mark("settings"),
        },
    }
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

fn operator_mark(request: &OperatorRequest) -> Mark {
    let (region, store, icon_name) = match request {
        OperatorRequest::AddPeer { region, store } => (Some(region), Some(store), "plus"),
        OperatorRequest::RemovePeer { region, store } => (Some(region), Some(store), "x"),
        OperatorRequest::MovePeer { region, to, .. } => (Some(region), Some(to), "move"),
        OperatorRequest::TransferLeader { region, to } => (Some(region), Some(to), "transfer"),
        OperatorRequest::Split { region, .. } => (Some(region), None, "split"),
        OperatorRequest::Cancel { region } => (Some(region), None, "x"),
        OperatorRequest::Merge { region, .. } => (Some(region), None, "merge"),
        OperatorRequest::TakeOffline { store } => (None, Some(store), "download"),
        OperatorRequest::BringOnline { store } => (None, Some(store), "check"),
    };
    Mark {
        store: store.copied(),
        region: region.copied(),
        icon_name,
    }
}
