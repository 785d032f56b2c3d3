//! The text and controls drawn over the stage: the title, the labels of partitioned groups
//! (islands), and the legend.

use types::{
    frame::ProcessStatus,
    id::StoreId,
    raft::{MessageKind, Preset, Role},
};
use yew::prelude::*;

use crate::{
    i18n::variants,
    state::{
        decimals::px,
        geometry::{Geometry, Island},
        store_state::is_learner,
    },
    update::{Msg, NetworkMsg},
    view::{
        context::{Ui, ViewContext, bool_attr, join_store_names},
        explanation,
        icons::{icon, role_icon},
        memo::PureComponent,
        ruler::format_key_range,
        stage::joint,
    },
};

/// Renders the stage title, which usually names the shown region.
pub fn render_title(cx: ViewContext<'_>) -> Html {
    if cx.state.window.small {
        return render_text_gauge(cx);
    }
    let Some(frame) = &cx.state.frame else {
        return Html::default();
    };
    // Omit the title if a heading is already shown above the stage.
    if cx.state.has_run_heading() || cx.state.shown_file().is_some() {
        return Html::default();
    }
    if let Some(title) = joint::render_title(cx) {
        return title;
    }
    if !cx.state.should_show_details() && frame.regions.len() < 2 {
        // Omit the quorum caption: a lesson has its own instructions, and a recording may
        // contradict the caption. The report on an action replaces it.
        let has_report = cx.state.shown_report().is_some();
        return match cx.state.shows_lesson() || cx.state.shows_recording() || has_report {
            true => Html::default(),
            false => render_quorum_caption(cx),
        };
    }
    let region = &frame.region;
    let keys = format_key_range(cx, region);
    html! {
        <div class="head-title">
            <span class={classes!("head-r", cx.state.region_class(region.id))}>
                { region.id.to_string() }
            </span>
            <div>
                <b>{ keys }</b>
                <span>{ cx.tr("region-voters", [
                    ("voters", cx.state.voter_count().into()),
                    ("quorum", cx.state.quorum().to_string().into()),
                ]) }</span>
            </div>
        </div>
    }
}

/// Renders the caption about the quorum, which is shown when the cluster has only one region.
fn render_quorum_caption(cx: ViewContext<'_>) -> Html {
    let (title, more) = match cx.state.leader() {
        Some(_) => ("stage-writes", "stage-writes-more"),
        None => ("stage-waits", "stage-waits-more"),
    };
    let args = [("quorum", cx.state.quorum().into()), ("voters", cx.state.voter_count().into())];
    html! {
        <div class="head-title is-caption">
            <div><b>{ cx.t(title) }</b><span>{ cx.tr(more, args) }</span></div>
        </div>
    }
}

fn render_text_gauge(cx: ViewContext<'_>) -> Html {
    let commit = cx.state.commit_index();
    let voters = cx.state.voting_stores();
    let voters = voters.iter().filter_map(|store| cx.state.store(*store));
    let holders = voters.filter(|store| cx.state.has_all_committed_entries(store)).count();
    if cx.state.active_partition().len() > 1 {
        return Html::default();
    }
    if let Some(progress) = cx.state.joint_progress() {
        return joint::render_text_gauge(cx, &progress);
    }
    html! {
        <div class="mo-head" data-testid="gauge" data-commit={commit.to_string()}>
            <span>{ cx.t("gauge-committed") }</span>
            <b>{ commit.get() }</b>
            <em>{ cx.tr("gauge-holders", [
                ("holders", holders.to_string().into()),
                ("voters", cx.state.voter_count().to_string().into()),
            ]) }</em>
        </div>
    }
}

/// A click listener that dispatches `msg` and stops propagation, so that the stage does not also
/// handle the click.
pub fn on_click<'a>(cx: impl Into<Ui<'a>>, msg: impl Into<Msg>) -> Callback<MouseEvent> {
    let msg = msg.into();
    cx.into().send.reform(move |event: MouseEvent| {
        event.stop_propagation();
        msg.clone()
    })
}

/// Renders a marker for each voter whose store was wiped, next to the replacement store. These
/// voters are still in the configuration, so they affect the quorum size.
pub fn render_wiped_voters(cx: ViewContext<'_>, geometry: &Geometry) -> Html {
    let mark = |store: StoreId| {
        let at = geometry.place(cx.state.stage.ring.successor_of(store)?)?.at;
        let off = 44.0 * geometry.dial;
        Some(html! {
            <span class="gone" key={store.get()} data-testid="gone-voter"
                data-store={store.get().to_string()}
                title={cx.tr("gone-voter", [("store", store.to_string().into())])}
                style={format!("left:{}px;top:{}px", px(at.x - off), px(at.y - off))}>
                { store.to_string() }
            </span>
        })
    };
    let voters = cx.state.voting_stores().into_iter();
    let gone = voters.filter(|store| cx.state.store(*store).is_none() && cx.state.frame.is_some());
    gone.filter_map(mark).collect()
}

/// Renders each partitioned group's label with its quorum status, and the *Heal* button on the
/// partition line.
pub fn render_island_labels(cx: ViewContext<'_>, geometry: &Geometry) -> Html {
    if geometry.islands.is_empty() {
        return Html::default();
    }
    let heal = geometry.partitions.first().map(|partition| {
        // Place the button at the bottom of the islands, so that it does not cover the names of the
        // stores next to the partition line.
        let first = geometry.islands.first();
        let bottom = first.map_or(0.0, |island| island.y + island.height - 8.0);
        html! {
            <button type="button" class="heal" data-testid="heal"
                style={format!("left:{}px;top:{}px", px(*partition), px(bottom))}
                onclick={on_click(cx, NetworkMsg::Heal)}>
                { icon("heal") }{ cx.t("tool-heal") }
            </button>
        }
    });
    html! {
        <>
            { for geometry.islands.iter().enumerate()
                .map(|(at, one)| render_island_label(cx, at, one)) }
            { heal }
        </>
    }
}

fn render_island_label(cx: ViewContext<'_>, at: usize, island: &Island) -> Html {
    let quorum = cx.state.has_quorum(&island.stores);
    let names = join_store_names(island.stores.iter().copied());
    let numbers: Vec<String> = island.stores.iter().map(|store| store.get().to_string()).collect();
    let title = match char::from_u32('A' as u32 + at as u32) {
        Some(letter) if !cx.state.is_stage_small() => {
            cx.tr("island-name", [("letter", letter.to_string().into())])
        }
        _ => names.clone(),
    };
    let class = classes!("isl-label", if quorum { "good" } else { "bad" });
    html! {
        <div class={class} data-testid="island" data-stores={numbers.join(" ")}
            data-quorum={bool_attr(quorum)} title={names}
            style={format!("left:{}px;top:{}px;max-width:{}px", px(island.x + island.width / 2.0),
                px(island.y), px(island.width))}>
            // On a small stage, put the quorum status first, so that the store names are truncated
            // instead.
            if cx.state.is_stage_small() { <b>{ quorum_status(cx, &island.stores) }</b> }
            <span>{ title }</span>
            if !cx.state.is_stage_small() { <b>{ quorum_status(cx, &island.stores) }</b> }
        </div>
    }
}

pub(super) fn quorum_status(cx: ViewContext<'_>, stores: &[StoreId]) -> String {
    let quorum = cx.state.has_quorum(stores);
    let key = |with: &'static str, without| if quorum { with } else { without };
    if cx.state.is_stage_small() {
        return cx.t(key("fate-quorum-short", "fate-no-quorum-short"));
    }
    if let Some([(old, of_old), (new, of_new)]) = cx.state.running_joint_voter_counts(stores) {
        let votes =
            [("old", format!("{old}/{of_old}").into()), ("new", format!("{new}/{of_new}").into())];
        return cx.tr(key("fate-joint", "fate-no-joint"), votes);
    }
    let votes = cx.state.count_running_voters(stores);
    let args = [
        ("votes", votes.to_string().into()),
        ("voters", cx.state.voter_count().to_string().into()),
    ];
    cx.tr(key("fate-quorum", "fate-no-quorum"), args)
}

/// Renders the legend for the stage's lines and shapes, with the number of messages in flight.
pub fn render_legend(cx: ViewContext<'_>) -> Html {
    let frame = cx.state.frame.as_deref();
    let stores = frame.map_or(&[][..], |frame| &frame.stores);
    let (mut counts, mut others) = ([0; 5], 0);
    for message in frame.iter().flat_map(|frame| &frame.messages) {
        let mut kinds = LEGEND_ITEMS.iter().map(|(.., kinds)| kinds);
        if frame.is_some_and(|frame| frame.region.id != message.region) {
            others += 1;
        } else if let Some(item) = kinds.position(|kinds| kinds.contains(&message.kind)) {
            counts[item] += 1;
        }
    }
    let is_down = |life: &_| matches!(life, &ProcessStatus::Crashed | &ProcessStatus::Stopped(_));
    cx.memo(Legend {
        preset: cx.state.settings().preset,
        counts: cx.state.should_show_details().then_some(counts),
        others: frame.filter(|frame| frame.regions.len() > 1).map(|_| others),
        has_learners: stores.iter().any(is_learner),
        has_crashed: stores.iter().any(|store| is_down(&store.status)),
    })
}

/// The CSS class, the icon and the message kinds of each line style in the legend.
const LEGEND_ITEMS: [(&str, &str, &[MessageKind]); 5] = {
    use MessageKind as Kind;
    [
        ("l-append", "append", &[Kind::Append, Kind::AppendResponse]),
        ("l-heartbeat", "heartbeat", &[Kind::Heartbeat, Kind::HeartbeatResponse]),
        ("l-vote is-pre", "vote", &[Kind::PreVote, Kind::PreVoteResponse]),
        ("l-vote", "vote", &[Kind::RequestVote, Kind::RequestVoteResponse]),
        ("l-snapshot", "snapshot", &[Kind::Snapshot]),
    ]
};

#[derive(PartialEq)]
struct Legend {
    preset: Preset,
    /// The number of messages in flight for each of [`LEGEND_ITEMS`], if it is shown.
    counts: Option<[usize; 5]>,
    /// The number of messages in flight in other regions, or `None` if there is only one region.
    others: Option<usize>,
    has_learners: bool,
    has_crashed: bool,
}

impl PureComponent for Legend {
    fn render(&self, cx: Ui<'_>) -> Html {
        let item = |index: usize| {
            let (class, icon_name, kinds) = LEGEND_ITEMS[index];
            let is_used = match kinds[0] {
                MessageKind::Heartbeat => self.preset != Preset::Mit6824,
                MessageKind::PreVote => self.preset == Preset::Etcd,
                _ => true,
            };
            html! {
                if is_used {
                    <span>
                        <svg class={classes!("ln", class)} width="20" height="8" aria-hidden="true">
                            <path d="M1 4H19" />
                        </svg>
                        { icon(icon_name) }
                        { explanation::glossary_term(cx, variants::message_key(kinds[0])) }
                        if let Some(counts) = self.counts { <em>{ counts[index] }</em> }
                    </span>
                }
            }
        };
        let role = |role: Role| {
            let name = explanation::glossary_term(cx, variants::role_key(role));
            html! { <span>{ role_icon(role) }{ name }</span> }
        };
        html! {
            <div class="head-legend">
                <div class="lgd">
                    { for (0..LEGEND_ITEMS.len()).map(item) }
                    // The longer variants of the legend have no room for this entry.
                    if self.counts.is_none() && self.others.is_none()
                        && self.preset != Preset::Etcd {
                        <span class="l-flow">
                            <svg class="ln" width="20" height="8" aria-hidden="true">
                                <path d="M1 4H18M13 1l5 3l-5 3" />
                            </svg>
                            { cx.t("legend-flow") }
                        </span>
                    }
                </div>
                <div class="lgd roles">
                    if let Some(count) = self.others {
                        <span><i class="ambi"></i>{ cx.t("legend-others") }<em>{ count }</em></span>
                    }
                    { role(Role::Leader) }{ role(Role::Follower) }{ role(Role::Candidate) }
                    if self.has_learners {
                        <span>
                            { icon("r-learner") }{ explanation::glossary_term(cx, "role-learner") }
                        </span>
                    }
                    if self.preset == Preset::Etcd { { role(Role::PreCandidate) } }
                    if self.has_crashed { <span>{ icon("power") }{ cx.t("life-crashed") }</span> }
                </div>
            </div>
        }
    }
}
