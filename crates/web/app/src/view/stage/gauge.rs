//! The gauge in the center of the stage. It shows the commit index and which voters have all
//! committed entries.

use types::{
    id::StoreId,
    raft::{LogIndex, Term},
};
use yew::prelude::*;

use crate::{
    state::{
        Phase,
        decimals::{decimals, px},
        geometry::{Geometry, Point},
    },
    view::{
        context::{Ui, ViewContext, bool_attr, term_class},
        memo::PureComponent,
        stage::joint,
    },
};

/// The smallest scale at which the gauge is legible.
pub const MIN_SCALE: f64 = 0.55;

/// Renders the gauge's background, which hides the links behind it but not the messages on them.
pub fn render_background(cx: ViewContext<'_>, geometry: &Geometry) -> Html {
    if cx.state.window.small || cx.state.setup.embed || cx.state.joint_progress().is_some() {
        return Html::default();
    }
    let (at, size) = (geometry.center, gauge_scale(geometry));
    let reach = (cx.state.voting_stores().len() as f64 * 12.5 + 7.5).max(44.0);
    html! {
        <ellipse class="q-ground" cx={px(at.x)} cy={px(at.y - 2.0 * size)} rx={px(reach * size)}
            ry={px(46.0 * size)} />
    }
}

/// Renders the commit gauge above the messages, so that it stays legible.
pub fn render_gauge(cx: ViewContext<'_>, geometry: &Geometry) -> Html {
    // Embeds omit the gauge, except during joint consensus, where the two majorities are essential.
    if cx.state.window.small || cx.state.setup.embed && cx.state.joint_progress().is_none() {
        return Html::default();
    }
    let at = geometry.center;
    if cx.state.frame.is_none() {
        return render_loading_label(cx, at);
    }
    if let Some(progress) = cx.state.joint_progress() {
        return joint::render_gauge(cx, geometry, &progress);
    }
    let voter = |id: StoreId| {
        // A member's store may be gone, or may not exist yet.
        let store = cx.state.store(id);
        (id, store.is_some_and(|store| cx.state.has_all_committed_entries(store)))
    };
    cx.memo(Gauge {
        at,
        size: gauge_scale(geometry),
        commit: cx.state.commit_index(),
        term: cx.state.leader().map_or(Term::ZERO, |leader| leader.term),
        voters: cx.state.voting_stores().into_iter().map(voter).collect(),
    })
}

#[derive(PartialEq)]
struct Gauge {
    at: Point,
    size: f64,
    commit: LogIndex,
    term: Term,
    /// Each voter, and whether it has all committed entries.
    voters: Vec<(StoreId, bool)>,
}

impl PureComponent for Gauge {
    fn render(&self, cx: Ui<'_>) -> Html {
        let (at, size, commit, term) = (self.at, self.size, self.commit, self.term);
        let middle = (self.voters.len() as f64 - 1.0) / 2.0;
        let pip = |(place, &(id, holds)): (usize, &(StoreId, bool))| {
            let x = (place as f64 - middle) * 25.0;
            let class = if holds { "q-p ok" } else { "q-p" };
            html! {
                <g class={term_class(term)} data-testid="pip" data-store={id.get().to_string()}
                    data-holds={bool_attr(holds)} transform={format!("translate({} 24)", px(x))}>
                    <circle r="9.5" class={class} />
                    <text class={if holds { "q-i ok" } else { "q-i" }} y="4">{ id.get() }</text>
                </g>
            }
        };
        let place = format!("translate({} {}) scale({})", px(at.x), px(at.y), decimals(size, 2));
        html! {
            <g class="quorum" data-testid="gauge" data-commit={commit.to_string()}
                style={format!("--gs:{}", decimals(size, 2))}
                transform={place}>
                <text class="q-k" y="-26">{ cx.t("gauge-committed") }</text>
                <text class="q-v" y="2">{ commit.get() }</text>
                { for self.voters.iter().enumerate().map(pip) }
            </g>
        }
    }
}

/// The scale factor of the gauge. The gauge shrinks when the ring of stores is a flat ellipse, so
/// that it does not overlap the stores.
pub fn gauge_scale(geometry: &Geometry) -> f64 {
    (geometry.radius.y / 92.0).clamp(MIN_SCALE, 1.0)
}

fn render_loading_label(cx: ViewContext<'_>, at: Point) -> Html {
    let key = match cx.state.phase {
        Phase::Booting | Phase::Opening | Phase::Open => "gauge-starting",
        _ => return Html::default(),
    };
    html! {
        <g class="quorum" style="--gs:1"
            transform={format!("translate({} {})", px(at.x), px(at.y))}>
            <text class="q-k" y="4">{ cx.t(key) }</text>
        </g>
    }
}
