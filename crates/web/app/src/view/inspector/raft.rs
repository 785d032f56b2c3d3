//! The inspector's *Raft* tab: a peer's Raft state, replication progress and received votes.

use types::{
    frame::{StoreFrame, WhyTopic},
    id::{PeerId, StoreId},
    raft::{LogIndex, LogPosition, Role},
    store::Region,
    view::{PeerView, ProgressView, SnapshotState, StoreView},
};
use yew::prelude::*;

use crate::{
    i18n::variants,
    state::{is_alive, store_state},
    view::{
        context::{ViewContext, join_store_names, store_id_attr, term_pill},
        explanation,
        inspector::{
            fields::{Field, mark_changes, render_fields, render_heading},
            render_loading_skeleton, render_no_peer_note, shown_peer,
        },
        ruler::format_key_range,
    },
};

/// Renders the *Raft* tab.
pub fn render_raft_tab(cx: ViewContext<'_>, store: &StoreFrame, view: Option<&StoreView>) -> Html {
    let Some(view) = view else {
        return render_loading_skeleton();
    };
    let Some(peer) = shown_peer(cx, view) else {
        return render_no_peer_note(cx);
    };
    let before = cx.state.peer_before_action(store, peer);
    let fields = |list: fn(ViewContext<'_>, &StoreFrame, &PeerView) -> Vec<Field>| {
        let mut fields = list(cx, store, peer);
        if let Some((store, peer)) = &before {
            mark_changes(&mut fields, list(cx, store, peer));
        }
        fields
    };
    html! {
        <>
            { render_heading(cx.t("heading-peer"), String::new()) }
            { render_fields(cx, false, fields(raft_state_fields)) }
            { render_heading(cx.t("heading-region"), peer.region.id.to_string()) }
            { render_fields(cx, false, fields(region_fields)) }
            // Progress and votes are volatile, so a store that is down has neither.
            if is_alive(&store.status) {
                { render_replication_progress(cx, store, peer) }
                { render_votes(cx, store, peer) }
            }
            { render_heading(cx.t("heading-apply"), String::new()) }
            { render_fields(cx, false, fields(|cx, _, peer| apply_state_fields(cx, peer))) }
        </>
    }
}

fn store_of_peer(region: &Region, peer: Option<PeerId>) -> Option<StoreId> {
    region.peer(peer?).map(|peer| peer.store)
}

fn raft_state_fields(cx: ViewContext<'_>, frame: &StoreFrame, peer: &PeerView) -> Vec<Field> {
    let store = frame.id;
    let region = &peer.region;
    let hard = peer.hard_state;
    let of_ticks = |ticks: u32| cx.tr("field-of-ticks", [("ticks", ticks.to_string().into())]);
    let (key, (elapsed, timeout)) = match peer.role {
        Role::Leader => ("field-heartbeat", peer.heartbeat),
        _ => ("field-election", peer.election),
    };
    let timer = Field::with_note(key, &elapsed, &of_ticks(timeout));
    let store_field = |key, peer: Option<PeerId>| {
        let store = store_of_peer(region, peer);
        let shown = match store {
            Some(store) => html! { { store.to_string() } },
            None => html! { <small>{ cx.t("nobody") }</small> },
        };
        Field::with_html(key, &store_id_attr(store), shown)
    };
    let role = variants::role_name(peer.role);
    let role_label = cx.t(variants::role_key(peer.role));
    let mut all = vec![
        Field::with_html("field-term", &hard.term.get(), term_pill(hard.term))
            .with_why_topic(WhyTopic::Vote(store)),
        store_field("field-vote", hard.vote).with_why_topic(WhyTopic::Vote(store)),
        Field::with_html("field-role", &role, role_label.into())
            .with_why_topic(WhyTopic::Role(store)),
        store_field("field-leader", peer.leader),
        Field::plain("field-commit", &hard.commit)
            .with_why_topic(WhyTopic::Entry(store, hard.commit)),
        position_field("field-last", peer.last),
        Field::plain("field-persisted", &peer.persisted),
        timer,
        Field::plain("field-peer", &peer.peer.get()),
    ];
    if !is_alive(&frame.status) {
        // Volatile state is lost in a crash.
        all.retain(|field| !["role", "leader", "heartbeat", "election"].contains(&field.id));
    }
    all
}

/// The fields for the region's key range, epoch and members, from this peer's local state.
fn region_fields(cx: ViewContext<'_>, store: &StoreFrame, peer: &PeerView) -> Vec<Field> {
    let region = &peer.region;
    let all_voters = cx.state.voters_seen_by(store);
    // The peer list is polled and can lag behind the frame, so skip stores that have just left.
    let is_learner = |id: &StoreId| !all_voters.contains(id) && cx.state.is_member(*id);
    let stores = region.peers.iter().map(|peer| peer.store);
    let learners: Vec<StoreId> = stores.filter(is_learner).collect();
    let (voters, outgoing) = match store_state::joint(store) {
        Some(joint) => (&joint.new[..], &joint.old[..]),
        None => (&all_voters[..], &[][..]),
    };
    let list = |key, stores: &[StoreId]| {
        let names = join_store_names(stores.iter().copied());
        match stores {
            [] => Field::with_note(key, &names, &cx.t("nobody")),
            _ => Field::plain(key, &names),
        }
    };
    let mut fields = vec![Field::plain("field-range", &format_key_range(cx, region))];
    if region.epoch.generation > 0 {
        fields.push(Field::plain("field-generation", &region.epoch.generation));
    }
    fields.extend([
        Field::plain("field-conf-ver", &region.epoch.conf_ver),
        Field::plain("field-version", &region.epoch.version),
        list("field-voters", voters),
        list("field-learners", &learners),
        list("field-outgoing", outgoing),
    ]);
    fields
}

/// The fields for the applied, flushed and truncated indexes and the snapshot state.
fn apply_state_fields(cx: ViewContext<'_>, peer: &PeerView) -> Vec<Field> {
    let mut fields = vec![
        Field::plain("field-applied", &peer.applied),
        Field::plain("field-flushed", &peer.flushed),
        position_field("field-truncated", peer.truncated),
        snapshot_field(cx, peer.snapshot),
    ];
    if peer.is_merging {
        fields.push(Field::plain("field-merge", &cx.t("merge-frozen")));
    }
    fields
}

/// A log index, with its term as a note.
fn position_field(key: &'static str, at: LogPosition) -> Field {
    Field::with_note(key, &at.index, &format!("t{}", at.term.get()))
}

/// The peer's snapshot state.
fn snapshot_field(cx: ViewContext<'_>, state: SnapshotState) -> Field {
    let (name, key) = (variants::snapshot_state_name(state), variants::snapshot_state_key(state));
    let (done, of) = match state {
        SnapshotState::Idle | SnapshotState::Generating => (0, 0),
        SnapshotState::Sending { chunks, receivers, .. } => {
            (u64::from(receivers), u64::from(chunks))
        }
        SnapshotState::Receiving { got, of, .. } => (u64::from(got), u64::from(of)),
        SnapshotState::Applying { moved, of, .. } => (moved, of),
    };
    let text = cx.tr(key, [("done", done.to_string().into()), ("of", of.to_string().into())]);
    Field::with_html("field-snapshot", &name, html! { { text } })
}

fn render_replication_progress(cx: ViewContext<'_>, leader: &StoreFrame, peer: &PeerView) -> Html {
    if peer.role != Role::Leader {
        return Html::default();
    }
    // A leader also counts its own log, up to the last entry on its disk.
    let own =
        ProgressView { peer: peer.peer, matched: peer.persisted, next: peer.last.index.next() };
    let others = peer.progress.iter().filter(|known| known.peer != peer.peer);
    let mut all: Vec<&ProgressView> = others.chain([&own]).collect();
    all.sort_by_key(|known| known.peer);
    let row = |known: &ProgressView| {
        let store = store_of_peer(&peer.region, Some(known.peer));
        let own = known.peer == peer.peer;
        let silence_us = store.and_then(|store| cx.state.silence_us(leader, store));
        let (class, text) = match own {
            true => ("pst self", cx.t("progress-self")),
            false => {
                follower_status(cx, known_follower_lag(peer.last.index, known.matched), silence_us)
            }
        };
        html! {
            <tr class={own.then_some("self")} data-testid="progress"
                data-match={known.matched.to_string()}>
                <td><b>{ store.map(|store| store.to_string()) }</b></td>
                <td><span class={class}>{ text }</span></td>
                <td class="n">{ known.matched.get() }</td>
                <td class="n">{ known.next.get() }</td>
            </tr>
        }
    };
    html! {
        <>
            { render_heading(
                cx.t("heading-progress"),
                describe_quorum(cx, leader, "progress-quorum"),
            ) }
            <table class="tbl">
                <thead><tr>
                    <th>{ explanation::glossary_term(cx, "column-store") }</th>
                    <th>{ explanation::glossary_term(cx, "column-state") }</th>
                    <th class="n">{ explanation::glossary_term(cx, "log-match") }</th>
                    <th class="n">{ explanation::glossary_term(cx, "log-next") }</th>
                </tr></thead>
                <tbody>{ for all.into_iter().map(row) }</tbody>
            </table>
        </>
    }
}

/// The CSS class and the text that describe a follower's status in the progress table.
fn follower_status(
    cx: ViewContext<'_>,
    lag: Option<u64>,
    silence_us: Option<u64>,
) -> (&'static str, String) {
    match (silence_us, lag) {
        (Some(us), _) => {
            let seconds = format!("{}.{}", us / 1_000_000, us / 100_000 % 10);
            ("pst lost", cx.tr("progress-silent", [("seconds", seconds.into())]))
        }
        (None, None) => ("pst", cx.t("progress-unknown")),
        (None, Some(0)) => ("pst ok", cx.t("progress-level")),
        (None, Some(lacks)) => {
            ("pst warn", cx.tr("progress-behind", [("count", lacks.to_string().into())]))
        }
    }
}

fn render_votes(cx: ViewContext<'_>, store: &StoreFrame, peer: &PeerView) -> Html {
    let term = peer.hard_state.term;
    let (heading_key, term, yes_key, no_key) = match peer.role {
        Role::Candidate => ("heading-votes", term, "vote-granted", "vote-refused"),
        // A pre-candidate asks for votes in the next term.
        Role::PreCandidate => {
            ("heading-pre-votes", term.next(), "vote-would-grant", "vote-would-refuse")
        }
        Role::Follower | Role::Leader => return Html::default(),
    };
    let row = |voter: StoreId| {
        let vote = peer
            .votes
            .iter()
            .find(|(from, _)| store_of_peer(&peer.region, Some(*from)) == Some(voter))
            .map(|(_, granted)| *granted);
        let own = voter == store.id;
        let (class, key) = match vote {
            Some(true) if own => ("pst self", "vote-self"),
            Some(true) => ("pst ok", yes_key),
            Some(false) => ("pst warn", no_key),
            None => ("pst lost", "vote-silent"),
        };
        html! {
            <tr class={own.then_some("self")} data-testid="vote">
                <td><b>{ voter.to_string() }</b></td>
                <td><span class={class}>{ cx.t(key) }</span></td>
            </tr>
        }
    };
    html! {
        <>
            { render_heading(
                cx.tr(heading_key, [("term", term.get().to_string().into())]),
                describe_quorum(cx, store, "votes-needed"),
            ) }
            <table class="tbl"><tbody>
                { for cx.state.voters_seen_by(store).into_iter().map(row) }
            </tbody></table>
        </>
    }
}

/// Describes the quorum that the store's peer needs.
fn describe_quorum(cx: ViewContext<'_>, store: &StoreFrame, key: &str) -> String {
    if store_state::joint(store).is_some() {
        return cx.t("joint-majorities");
    }
    let voters = cx.state.voters_seen_by(store).len();
    let quorum = ("quorum", (voters / 2 + 1).to_string().into());
    cx.tr(key, [quorum, ("voters", voters.to_string().into())])
}

/// How many entries up to `last` a follower lacks, as far as its leader knows. Returns `None` while
/// `match` is 0, which is a new leader's initial value for every follower.
fn known_follower_lag(last: LogIndex, matched: LogIndex) -> Option<u64> {
    (matched > LogIndex::ZERO).then(|| last.since(matched))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lag_is_unknown_while_match_index_is_zero() {
        let lag = |matched| known_follower_lag(LogIndex::new(7), LogIndex::new(matched));
        assert_eq!([lag(0), lag(5), lag(7)], [None, Some(2), Some(0)]);
    }
}
