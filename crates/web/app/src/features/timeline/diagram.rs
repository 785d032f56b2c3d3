use std::rc::Rc;

use app_logic::{
    features::timeline::{Diagram, HEADER_HEIGHT, ROW_HEIGHT},
    text::{decimals::px, format::format_seconds},
};
use i18n::key;
use types::time::VirtualTime;
use yew::prelude::*;

use super::{
    load_graphs::{LoadBars, LoadLabels},
    shapes::{EventMark, Leader, Messages, StoreRow, TimeAxis},
};
use crate::hooks::use_translation;

/// Half the width of the playhead's label, in pixels.
const LABEL_RADIUS: f64 = 28.0;

#[derive(Properties, PartialEq)]
pub struct SpaceTimeDiagramProps {
    pub diagram: Rc<Diagram>,
    /// A time to point out with a vertical line.
    #[prop_or_default]
    pub highlight: Option<VirtualTime>,
}

/// Draws the roles of the stores and their messages over time. Time ends at the right edge.
#[component]
pub fn SpaceTimeDiagram(
    SpaceTimeDiagramProps { diagram, highlight }: &SpaceTimeDiagramProps,
) -> Html {
    let t = use_translation();
    let projection = &diagram.projection;
    let height = diagram.height();
    let edge = projection.x(projection.edge);
    let style = format!("--header: {HEADER_HEIGHT}px; --row: {ROW_HEIGHT}px");
    // A new key skips the transition when the coordinates change.
    let coordinates = if projection.is_live {
        format!("{} {}", projection.origin.get(), projection.scale)
    } else {
        String::new()
    };
    html! {
        <div class="diagram" {style}>
            <div class="diagram__stores" aria-hidden="true">
                for row in &diagram.rows {
                    <b>{ row.store.to_string() }</b>
                }
            </div>
            <svg class="diagram__plot" height={px(height)} role="img"
                aria-label={t.t(key!("timeline-aria"))}>
                <g class="diagram__origin">
                    <g key={coordinates} class="diagram__content"
                        style={format!("transform: translateX({}px)", px(-edge.round()))}>
                        <TimeAxis axis={diagram.axis.clone()} {height} />
                        for band in &diagram.leaders {
                            <Leader band={*band} />
                        }
                        <g class="diagram__workload">
                            <Messages layer={diagram.messages.workload.clone()} />
                        </g>
                        for row in &diagram.rows {
                            <StoreRow row={row.clone()} />
                        }
                        <g class="diagram__sampled">
                            <Messages layer={diagram.messages.sampled.clone()} />
                        </g>
                        <g data-testid="timeline-messages">
                            <Messages layer={diagram.messages.complete.clone()} />
                        </g>
                        <g>
                            for mark in &diagram.marks {
                                <EventMark key={mark.number} mark={mark.clone()} />
                            }
                        </g>
                        if let Some(graphs) = &diagram.load {
                            <LoadBars graphs={graphs.clone()} />
                        }
                        if let Some(at) = *highlight {
                            <path class="diagram__highlight"
                                d={format!("M{} 0V{}", px(projection.x(at)), px(height))} />
                        }
                        if let Some(at) = diagram.playhead {
                            <Playhead {at} x={projection.x(at)} {edge} {height} />
                        }
                    </g>
                </g>
            </svg>
            if let Some(graphs) = &diagram.load {
                <LoadLabels graphs={graphs.clone()} />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct PlayheadProps {
    at: VirtualTime,
    x: f64,
    /// The x coordinate of the diagram's right edge.
    edge: f64,
    height: f64,
}

/// Marks the displayed time, and fades everything after it.
#[component]
fn Playhead(&PlayheadProps { at, x, edge, height }: &PlayheadProps) -> Html {
    let label_x = if x <= edge { x.min(edge - LABEL_RADIUS) } else { x };
    html! {
        <g class="playhead" data-testid="playhead">
            <rect class="playhead__future" x={px(x)} y="16" width={px((edge - x).max(0.0))}
                height={px(height)} />
            <path class="playhead__line" d={format!("M{} 0V{}", px(x), px(height))} />
            <rect class="playhead__tag" x={px(label_x - LABEL_RADIUS)}
                width={px(2.0 * LABEL_RADIUS)} height="16" rx="3" />
            <text class="playhead__time" x={px(label_x)} y="12">{ format_seconds(at.get()) }</text>
        </g>
    }
}
