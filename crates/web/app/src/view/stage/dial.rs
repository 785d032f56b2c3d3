//! A store's dial. The shape shows the role, the color shows the term, and the outer ring shows the
//! election timer.

use types::{
    frame::{ProcessStatus, StoreFrame},
    id::StoreId,
    raft::Role,
};
use yew::prelude::*;

use crate::{
    state::{decimals::px, is_alive, store_state::is_learner},
    view::{
        context::{ViewContext, term_class},
        stage::store_card::StoreCard,
    },
};

/// Renders a store's dial.
pub(super) fn render_dial(card: &StoreCard) -> Html {
    let (id, store) = (card.place.store, card.store.as_ref());
    let size = px(132.0 * card.scale);
    html! {
        <svg class="dial" viewBox="-66 -66 132 132" width={size.clone()} height={size}
            aria-hidden="true">
            if card.is_selected { <circle r="52.5" class="d-sel" /> }
            if card.mark.is_some() { <circle r="56" class="d-mark" /> }
            <circle r="48" class="d-bg" />
            { render_timer_ring(id, store) }
            { render_role_shape(store) }
            { render_votes(store, &card.voters) }
            { render_process_status_badge(card.status.as_ref()) }
        </svg>
    }
}

fn render_timer_ring(id: StoreId, store: Option<&StoreFrame>) -> Html {
    let Some(store) = store else {
        return html! { <circle r="43" class="d-dead" /> };
    };
    if store.peer.is_none() && is_alive(&store.status) {
        return html! { <circle r="43" class="d-none" /> };
    }
    match (&store.status, store.role) {
        (ProcessStatus::Starting, _) => html! {
            <><circle r="43" class="d-idle" /><circle r="43" class="d-load" /></>
        },
        (ProcessStatus::Crashed | ProcessStatus::Stopped(_), _) => html! {
            <circle r="43" class="d-dead" />
        },
        (_, Role::Leader) => html! { <circle r="43" class="d-hb" /> },
        _ if store.timer.is_some() => {
            html! {
                <>
                    <circle r="43" class="d-track" />
                    // The painter animates the timer by rotating these two half rings into view:
                    // first the right half, then the left half.
                    <svg x="0" y="-48" width="48" height="96" viewBox="0 -48 48 96">
                        <path id={format!("arc-a-{}", id.get())} d="M0 43A43 43 0 0 1 0 -43" />
                    </svg>
                    <svg x="-48" y="-48" width="48" height="96" viewBox="-48 -48 48 96">
                        <path id={format!("arc-b-{}", id.get())} d="M0 -43A43 43 0 0 1 0 43" />
                    </svg>
                    <circle r="3.6" cy="-43" id={format!("head-{}", id.get())} />
                    <path d="M0 -48.5V-38" class="d-zero" />
                </>
            }
        }
        _ => html! { <circle r="43" class="d-track" /> },
    }
}

fn render_role_shape(store: Option<&StoreFrame>) -> Html {
    let Some(store) = store.filter(|store| store.incarnation.get() > 0 && store.peer.is_some())
    else {
        return html! {
            <g class="core">
                <circle r="31" class="c-none" /><text class="d-term" y="8">{ "–" }</text>
            </g>
        };
    };
    let dead = (!is_alive(&store.status)).then_some("is-dead");
    let classes = classes!("core", term_class(store.term), dead);
    let term = store.term.get();
    let (role, shape, y) = match store.role {
        Role::Leader if dead.is_none() => ("role-leader", render_leader_shape(), "12"),
        Role::Candidate if dead.is_none() => {
            ("role-candidate", render_candidate_shape(term), "6.5")
        }
        Role::PreCandidate if dead.is_none() => {
            ("role-pre-candidate", render_pre_candidate_shape(), "6.5")
        }
        Role::Follower if is_learner(store) => (
            "role-learner",
            html! { <rect x="-29" y="-29" width="58" height="58" rx="7" class="c-ring" /> },
            "8",
        ),
        Role::Leader | Role::Candidate | Role::PreCandidate | Role::Follower => {
            ("role-follower", html! { <circle r="31" class="c-ring" /> }, "8")
        }
    };
    html! {
        <g class={classes!(classes, role)}>
            { shape }
            <text class="d-term" y={y}><tspan class="d-t">{ "T" }</tspan>{ term }</text>
        </g>
    }
}

fn render_leader_shape() -> Html {
    html! {
        <>
            <polygon class="c-solid"
                points="0,-35 30.3,-17.5 30.3,17.5 0,35 -30.3,17.5 -30.3,-17.5" />
            <use href="#i-crown" x="-8" y="-26.5" width="16" height="16" class="c-crown" />
        </>
    }
}

fn render_candidate_shape(term: u64) -> Html {
    html! {
        <>
            <polygon points="0,-39 39,0 0,39 -39,0" class="c-cand"
                fill={format!("url(#cand{})", term % 6)} />
            <circle r="21" class="c-card" />
        </>
    }
}

fn render_pre_candidate_shape() -> Html {
    html! { <polygon points="0,-38 38,0 0,38 -38,0" class="c-pre" /> }
}

/// Renders one dot per voter, showing the votes that a candidate or pre-candidate has received.
fn render_votes(store: Option<&StoreFrame>, voters: &[StoreId]) -> Html {
    let is_campaigning = |store: &&StoreFrame| match store.role {
        Role::PreCandidate | Role::Candidate => is_alive(&store.status),
        Role::Follower | Role::Leader => false,
    };
    let Some(store) = store.filter(is_campaigning) else {
        return Html::default();
    };
    let middle = (voters.len() as f64 - 1.0) / 2.0;
    let pip = |(at, voter): (usize, StoreId)| {
        let angle = (at as f64 - middle) * 0.26;
        let vote = store.votes.iter().find(|(from, _)| *from == voter);
        let class = match vote {
            Some((_, true)) => "pip yes",
            Some((_, false)) => "pip no",
            None => "pip",
        };
        html! {
            <circle class={classes!(class, term_class(store.term))} r="5.2"
                cx={px(60.0 * angle.sin())}
                cy={px(60.0 * angle.cos())} />
        }
    };
    voters.iter().copied().enumerate().map(pip).collect()
}

/// Whether a partition separates two stores.
#[must_use]
pub fn is_partitioned(cx: ViewContext<'_>, a: StoreId, b: StoreId) -> bool {
    let side = |store: StoreId| {
        cx.state.active_partition().iter().position(|group| group.contains(&store))
    };
    cx.state.active_partition().len() > 1 && side(a) != side(b)
}

fn render_process_status_badge(life: Option<&ProcessStatus>) -> Html {
    let (class, icon) = match life {
        Some(ProcessStatus::Crashed) => ("badge b-crash", "power"),
        Some(ProcessStatus::Stopped(_)) => ("badge b-crash", "warn"),
        Some(ProcessStatus::Late) => ("badge b-late", "hourglass"),
        Some(ProcessStatus::Paused) => ("badge b-late", "pause"),
        Some(ProcessStatus::Starting | ProcessStatus::Up) | None => return Html::default(),
    };
    html! {
        <g transform="translate(33,33)" class={class}>
            <circle r="12" />
            <use href={format!("#i-{icon}")} x="-7.5" y="-7.5" width="15" height="15" />
        </g>
    }
}
