//! The parts of the space-time diagram.

use app_logic::{
    features::timeline::{Axis, Bar, BarKind, LeaderBand, Mark, MessageLayer, Row},
    text::decimals::px,
};
use i18n::message;
use yew::prelude::*;

use crate::{features::term_class, hooks::use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct TimeAxisProps {
    pub axis: Axis,
    pub height: f64,
}

#[component]
pub(super) fn TimeAxis(TimeAxisProps { axis, height }: &TimeAxisProps) -> Html {
    let grid: Vec<String> =
        axis.ticks.iter().map(|tick| format!("M{} 16V{}", px(tick.x), px(*height))).collect();
    html! {
        <g>
            <path class="diagram__grid" d={grid.concat()} />
            for tick in &axis.ticks {
                <text class="diagram__tick" x={px(tick.x)} y="12">{ tick.label.clone() }</text>
            }
        </g>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct LeaderProps {
    pub band: LeaderBand,
}

#[component]
pub(super) fn Leader(LeaderProps { band }: &LeaderProps) -> Html {
    let t = use_translation();
    let description = t.t(message!(
        "timeline-leads",
        term = band.term.get().to_string(),
        store = band.store.to_string()
    ));
    let label = match band.label_span.width() {
        140.0.. => description.clone(),
        32.0.. => band.store.to_string(),
        _ => String::new(),
    };
    html! {
        <g class={classes!("leader-band", term_class(band.term))} data-testid="timeline-term"
            data-term={band.term.get().to_string()} data-store={band.store.get().to_string()}>
            <title>{ description }</title>
            <rect x={px(band.span.left)} y="17" width={px(band.span.width())} height="16" rx="3" />
            <text x={px(band.label_span.right - 6.0)} y="29">{ label }</text>
        </g>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct StoreRowProps {
    pub row: Row,
}

#[component]
pub(super) fn StoreRow(StoreRowProps { row }: &StoreRowProps) -> Html {
    html! {
        <g data-testid="timeline-row" data-store={row.store.get().to_string()}>
            for bar in &row.bars {
                <StateBar bar={*bar} y={row.y} />
            }
        </g>
    }
}

#[derive(Properties, PartialEq)]
struct StateBarProps {
    bar: Bar,
    y: f64,
}

#[component]
fn StateBar(StateBarProps { bar, y }: &StateBarProps) -> Html {
    let t = use_translation();
    let (modifier, thickness) = match bar.kind {
        BarKind::Leader => ("state-bar--leader", 12.0),
        BarKind::Candidate => ("state-bar--candidate", 12.0),
        BarKind::PreCandidate => ("state-bar--pre-candidate", 8.0),
        BarKind::Follower => ("state-bar--follower", 4.0),
        BarKind::Learner => ("state-bar--learner", 4.0),
        BarKind::Absent => ("state-bar--absent", 1.0),
        BarKind::Unknown => ("state-bar--unknown", 12.0),
        BarKind::Paused => ("state-bar--paused", 12.0),
        BarKind::Starting => ("state-bar--starting", 12.0),
        BarKind::Down => ("state-bar--down", 1.0),
    };
    let term = bar.term.unwrap_or_default().get().to_string();
    html! {
        <rect class={classes!("state-bar", modifier, bar.term.map(term_class))}
            data-state={bar.kind.name()} x={px(bar.span.left)} y={px(y - thickness / 2.0)}
            width={px(bar.span.width().max(1.0))} height={px(thickness)}>
            <title>{ t.t(message!(bar.kind.label(), term)) }</title>
        </rect>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct MessagesProps {
    pub layer: MessageLayer,
}

#[component]
pub(super) fn Messages(MessagesProps { layer }: &MessagesProps) -> Html {
    html! {
        <g class="message-lines">
            <path class="message-lines__others" d={layer.others.clone()} />
            <path class="message-lines__appends" d={layer.appends.clone()} />
            <path class="message-lines__votes" d={layer.votes.clone()} />
            <path class="message-lines__snapshots" d={layer.snapshots.clone()} />
            <path class="message-lines__arrivals" d={layer.arrivals.clone()} />
            <path class="message-lines__losses" d={layer.losses.clone()} />
        </g>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct EventMarkProps {
    pub mark: Mark,
}

#[component]
pub(super) fn EventMark(EventMarkProps { mark }: &EventMarkProps) -> Html {
    let t = use_translation();
    let text = t.translate(&mark.text);
    let title = match mark.store {
        Some(store) if !mark.is_action => format!("{store} {text}"),
        _ => text,
    };
    html! {
        <g class={classes!("event-mark", mark.is_action.then_some("event-mark--action"))}
            transform={format!("translate({} {})", px(mark.x), px(mark.y))}
            data-testid="timeline-mark">
            <title>{ title }</title>
            <circle r="8" />
            <use href={format!("#i-{}", mark.icon)} x="-5.5" y="-5.5" width="11" height="11" />
        </g>
    }
}
