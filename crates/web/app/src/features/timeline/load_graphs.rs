//! The graphs of a workload, below the rows of the diagram.

use app_logic::features::timeline::{LoadGraphs, LoadLimit};
use i18n::key;
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct LoadProps {
    pub graphs: LoadGraphs,
}

#[component]
pub(super) fn LoadBars(LoadProps { graphs }: &LoadProps) -> Html {
    html! {
        <g data-testid="load-graph">
            <path class="load-bars__rate" d={graphs.rate.path.clone()} />
            <path class="load-bars__p99" d={graphs.p99_ms.path.clone()} />
            <path class="load-bars__p50" d={graphs.p50_ms.path.clone()} />
            <path class="load-bars__batch" d={graphs.batch_size.path.clone()} />
        </g>
    }
}

/// The name of each graph and its value at the displayed time, drawn over the oldest bars.
#[component]
pub(super) fn LoadLabels(LoadProps { graphs }: &LoadProps) -> Html {
    let t = use_translation();
    let limit = graphs.limit.map(|limit| match limit {
        LoadLimit::Overloaded => t.t(key!("load-overloaded")),
        LoadLimit::Backpressure => t.t(key!("load-backpressure")),
    });
    html! {
        <div class="load-labels" style={format!("--graph: {}px", LoadGraphs::GRAPH_HEIGHT)}>
            <p>
                { t.t(key!("load-rate-name")) }
                <Value test_id="load-rate" title={t.t(key!("load-rate"))}
                    value={graphs.rate.current} unit="/s" />
                if let Some(limit) = limit {
                    <span class="load-labels__limit">{ limit }</span>
                }
            </p>
            <p>
                { t.t(key!("load-latency-name")) }
                <Value test_id="load-p99" title={t.t(key!("load-p99"))}
                    value={graphs.p99_ms.current} unit=" ms" />
                <Value test_id="load-p50" title={t.t(key!("load-p50"))}
                    value={graphs.p50_ms.current} unit=" ms" />
            </p>
            <p>
                { t.t(key!("load-batch-name")) }
                <Value test_id="load-batch" title={t.t(key!("load-batch"))}
                    value={graphs.batch_size.current} unit="" />
            </p>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ValueProps {
    test_id: AttrValue,
    title: AttrValue,
    value: Option<u64>,
    unit: AttrValue,
}

#[component]
fn Value(ValueProps { test_id, title, value, unit }: &ValueProps) -> Html {
    let text = value.map_or_else(|| "–".to_owned(), |value| format!("{value}{unit}"));
    html! { <b data-testid={test_id} {title}>{ text }</b> }
}
