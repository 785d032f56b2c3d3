//! Visualizes joint consensus: the old and new voter sets, how far each is from a majority, and the
//! controls for choosing new voters.

use types::id::StoreId;
use yew::prelude::*;

use crate::{
    commands::DisabledReason,
    state::{
        decimals::{decimals, px},
        geometry::Geometry,
        page::Tool,
        store_state,
        voters::{JointProgress, JointSubject, VoterSet},
    },
    update::{Msg, NetworkMsg, RegionMsg},
    view::{
        context::{Ui, ViewContext, bool_attr, join_store_names, term_class},
        explanation,
        stage::{gauge, header::on_click},
    },
};

/// The locale keys for the names of the old and the new voter set.
const VOTER_SET_KEYS: [&str; 2] = ["joint-old", "joint-new"];

/// Renders a band behind each voter set that connects its adjacent stores.
pub fn render_voter_set_bands(cx: ViewContext<'_>, geometry: &Geometry) -> Html {
    let Some(joint) = cx.state.shown_voters() else {
        return Html::default();
    };
    let ring = cx.state.ring_order();
    let ring = ring.order();
    let band = |class: &'static str, voters: &[StoreId], width: f64| {
        let part = |(nth, store): (usize, &StoreId)| {
            let at = geometry.place(*store).filter(|_| voters.contains(store))?.at;
            let next = ring[(nth + 1) % ring.len()];
            let to = geometry.place(next).filter(|_| voters.contains(&next));
            let to = to.filter(|_| geometry.islands.is_empty() && ring.len() > 1);
            let begin = format!("M{} {}", px(at.x), px(at.y));
            Some(match to {
                Some(to) => format!(
                    "{begin}A{} {} 0 0 1 {} {}",
                    px(geometry.radius.x),
                    px(geometry.radius.y),
                    px(to.at.x),
                    px(to.at.y)
                ),
                None => format!("{begin}h.1"),
            })
        };
        let parts: String = ring.iter().enumerate().filter_map(part).collect();
        html! { <path class={classes!("band", class)} d={parts} stroke-width={px(width)} /> }
    };
    html! {
        <g data-testid="voters" data-old={join_store_names(joint.old.iter().copied())}
            data-new={join_store_names(joint.new.iter().copied())}>
            { band("is-new", &joint.new, 126.0 * geometry.dial) }
            { band("is-old", &joint.old, 108.0 * geometry.dial) }
        </g>
    }
}

/// A label that says whether `store` is in the old voter set, the new one or both. While the user
/// is choosing voters, it reflects their selection. Otherwise, it reflects the configuration that
/// the store has applied.
pub fn voter_set_label(cx: ViewContext<'_>, store: StoreId) -> Option<String> {
    let joint = match cx.state.stage.partition.tool {
        Tool::Voters => cx.state.shown_voters()?,
        Tool::Select | Tool::Partition => store_state::joint(cx.state.store(store)?)?.clone(),
    };
    let is_in = [joint.old, joint.new].map(|voters| voters.contains(&store));
    let names = VOTER_SET_KEYS.into_iter().zip(is_in).filter(|(_, is_in)| *is_in);
    let names: Vec<String> = names.map(|(name, _)| cx.t(name)).collect();
    (!names.is_empty()).then(|| names.join(" + "))
}

/// A label for the majority that an entry lacks: of the old voters, of the new voters, or of both.
pub fn missing_majority_label<'a>(cx: impl Into<Ui<'a>>, lacks: (bool, bool)) -> Option<String> {
    let cx = cx.into();
    let key = match lacks {
        (true, true) => "joint-both",
        (true, false) => VOTER_SET_KEYS[0],
        (false, true) => VOTER_SET_KEYS[1],
        (false, false) => return None,
    };
    Some(cx.t(key))
}

fn pending_decision_label(
    cx: ViewContext<'_>,
    of: JointSubject,
    entry: &str,
    election: &str,
) -> String {
    match of {
        JointSubject::Entry(index) => cx.tr(entry, [("index", index.to_string().into())]),
        JointSubject::Election(store) => cx.tr(election, [("store", store.to_string().into())]),
    }
}

/// The caption that names the commit or election that needs both majorities.
pub fn render_title(cx: ViewContext<'_>) -> Option<Html> {
    let progress = cx.state.joint_progress()?;
    let need = |set: &VoterSet| (set.voters.len() / 2 + 1).to_string().into();
    let of = |set: &VoterSet| join_store_names(set.voters.iter().map(|(store, _)| *store)).into();
    let [old, new] = &progress.sets;
    let more = [("needold", need(old)), ("old", of(old)), ("neednew", need(new)), ("new", of(new))];
    Some(html! {
        <div class="head-title is-caption">
            <div>
                <b>
                    { pending_decision_label(cx, progress.of, "joint-entry-needs",
                        "joint-election-needs") }
                </b>
                <span>{ cx.tr("joint-needs-more", more) }</span>
            </div>
        </div>
    })
}

fn missing_votes_label(cx: ViewContext<'_>, set: &VoterSet) -> String {
    match set.missing_for_majority() {
        0 => cx.t("joint-enough"),
        missing => cx.tr("joint-missing", [("count", missing.into())]),
    }
}

/// A text version of [`render_gauge()`] for small windows.
pub fn render_text_gauge(cx: ViewContext<'_>, progress: &JointProgress) -> Html {
    let row = |(set, name): (&VoterSet, &'static str)| {
        html! {
            <em class={classes!("j-row", (set.missing_for_majority() == 0).then_some("ok"))}>
                { cx.t(name) }{ format!(" {}/{} · ", set.count(), set.voters.len()) }
                { missing_votes_label(cx, set) }
            </em>
        }
    };
    html! {
        <div class="mo-head" data-testid="joint">
            <span>
                { pending_decision_label(cx, progress.of, "joint-entry-on", "joint-votes-for") }
            </span>
            { for progress.sets.iter().zip(VOTER_SET_KEYS).map(row) }
        </div>
    }
}

fn pill_width(set: &VoterSet) -> f64 {
    set.voters.len() as f64 * 25.0 + 7.0
}

/// The largest scale at which the labels to the left of the pills stay clear of the dials.
fn max_gauge_scale(geometry: &Geometry, pill_width: f64) -> f64 {
    // Both sizes are in pixels and are not scaled, because labels have a minimum font size.
    const LABEL_WIDTH: f64 = 30.0;
    const HALF_HEIGHT: f64 = 30.0;
    let (center, radius) = (geometry.center, 66.0 * geometry.dial);
    let gaps = geometry.places.iter().filter_map(|place| {
        let left = center.x - place.at.x;
        let above = ((center.y - place.at.y).abs() - HALF_HEIGHT).max(0.0);
        (left > radius && above < radius).then(|| left - (radius * radius - above * above).sqrt())
    });
    let gap = gaps.fold(f64::INFINITY, f64::min);
    ((gap - LABEL_WIDTH) / (pill_width / 2.0 + 8.0)).max(gauge::MIN_SCALE)
}

/// Renders the gauge that shows which old and new voters have the entry or voted for the candidate.
pub fn render_gauge(cx: ViewContext<'_>, geometry: &Geometry, progress: &JointProgress) -> Html {
    let at = geometry.center;
    let widest = progress.sets.iter().map(pill_width).fold(0.0, f64::max);
    let size = gauge::gauge_scale(geometry).min(max_gauge_scale(geometry, widest));
    let term = match progress.of {
        JointSubject::Entry(_) => cx.state.leader(),
        JointSubject::Election(store) => cx.state.store(store),
    };
    let term = term.map(|store| store.term).unwrap_or_default();
    let row = |(nth, (set, name)): (usize, (&VoterSet, &'static str))| {
        let width = pill_width(set);
        let class = if nth == 0 { "is-old" } else { "is-new" };
        let ok = (set.missing_for_majority() == 0).then_some("ok");
        let pip = |(place, (store, has)): (usize, &(StoreId, bool))| {
            let x = px(16.0 + place as f64 * 25.0 - width / 2.0);
            let ok = has.then_some("ok");
            html! {
                <g data-testid="joint-pip" data-set={name} data-store={store.get().to_string()}
                    data-holds={bool_attr(*has)}>
                    <circle class={classes!("q-p", ok)} cx={x.clone()} r="9.5" />
                    <text class={classes!("q-i", ok)} {x} y="4">{ store.get() }</text>
                </g>
            }
        };
        html! {
            <g transform={format!("translate(0 {})", px(nth as f64 * 33.0 - 12.0))}>
                <rect class={classes!("band-pill", class)} x={px(-width / 2.0)} y="-14"
                    width={px(width)} height="28" rx="14" />
                <text class="j-n" x={px(-width / 2.0 - 8.0)} y="4.5">{ cx.t(name) }</text>
                { for set.voters.iter().enumerate().map(pip) }
                <text class={classes!("j-r", ok)} x={px(width / 2.0 + 8.0)} y="4.5">
                    { missing_votes_label(cx, set) }
                </text>
            </g>
        }
    };
    html! {
        <g class={classes!("quorum", term_class(term))} data-testid="joint"
            style={format!("--gs:{}", decimals(size, 2))}
            transform={format!("translate({} {}) scale({})", px(at.x), px(at.y),
                decimals(size, 2))}>
            <text class="q-k" y="-36">
                { pending_decision_label(cx, progress.of, "joint-entry-on", "joint-votes-for") }
            </text>
            { for progress.sets.iter().zip(VOTER_SET_KEYS).enumerate().map(row) }
        </g>
    }
}

/// Renders a preview of the membership change that the user is composing, with its buttons.
pub fn render_preview(cx: ViewContext<'_>) -> Html {
    let Some(joint) = cx.state.shown_voters() else {
        return Html::default();
    };
    let refused = cx.state.change_voters_action().err();
    let without = |from: &[StoreId], others: &[StoreId]| {
        join_store_names(from.iter().copied().filter(|store| !others.contains(store)))
    };
    let joins = without(&joint.new, &joint.old);
    let leaves = without(&joint.old, &joint.new);
    let text = match (joins.is_empty(), leaves.is_empty()) {
        (true, true) => cx.t("voters-hint"),
        (false, true) => cx.tr("voters-in", [("joins", joins.into())]),
        (true, false) => cx.tr("voters-out", [("leaves", leaves.into())]),
        (false, false) => {
            let names = [("joins", joins.into()), ("leaves", leaves.into())];
            cx.tr("voters-in-and-out", names)
        }
    };
    let why = refused.filter(|why| *why != DisabledReason::SameVoters);
    html! {
        <div class="partition-preview is-voters" role="status">
            <span class="wp-hint" data-testid="voters-change">
                <b>{ text }</b>
                <small>
                    if let Some(why) = why { { cx.t(why.key()) } }
                    else { { explanation::glossary_term(cx, "joint-consensus") } }
                </small>
            </span>
            <button type="button" class="btn primary sm" data-testid="voters-apply"
                aria-disabled={bool_attr(refused.is_some())}
                onclick={on_click(cx, Msg::Region(RegionMsg::ChangeVoters))}>
                { cx.t("voters-apply") }<kbd>{ "Enter" }</kbd>
            </button>
            <button type="button" class="btn sm" data-testid="voters-cancel"
                onclick={on_click(cx, Msg::Network(NetworkMsg::SelectTool(Tool::Select)))}>
                { cx.t("partition-cancel") }<kbd>{ "Esc" }</kbd>
            </button>
        </div>
    }
}
