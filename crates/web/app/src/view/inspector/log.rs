//! The inspector's *Log* tab: the peer's Raft log entries, newest first.

use types::{
    frame::{StoreFrame, WhyTopic},
    raft::LogIndex,
    store::{Command, Proposal},
    view::{LogEntryView, PeerView, ProgressView, StoreView},
};
use yew::prelude::*;

use crate::{
    i18n::{
        format::{display_bytes, truncate},
        variants,
    },
    state::{client::command_name, is_alive},
    update::PastMsg,
    view::{
        context::{ViewContext, term_pill},
        icons::icon,
        inspector::{
            list::{column_header, render_virtual_list},
            render_no_peer_note, shown_peer,
        },
    },
};

/// Renders the *Log* tab.
pub fn render_log_tab(cx: ViewContext<'_>, store: &StoreFrame, view: &StoreView) -> Html {
    let Some(peer) = shown_peer(cx, view) else {
        return render_no_peer_note(cx);
    };
    let head = html! {
        <div class="vl-head lg-row" role="row">
            { column_header(cx, "column-index", "") }{ column_header(cx, "column-term", "") }
            { column_header(cx, "column-entry", "") }{ column_header(cx, "column-held", "n") }
        </div>
    };
    let count = peer.log.len();
    html! {
        <>
            { render_virtual_list(cx, "log-list", count, head, |at| {
                render_entry(cx, (store, peer), &peer.log[count - 1 - at])
            }) }
            <p class="vl-foot" data-testid="log-truncated"
                data-index={peer.truncated.index.to_string()}>
                { cx.tr("log-truncated", [
                    ("index", peer.truncated.index.to_string().into()),
                    ("term", peer.truncated.term.get().to_string().into()),
                ]) }
            </p>
        </>
    }
}

fn render_entry(
    cx: ViewContext<'_>,
    (frame, peer): (&StoreFrame, &PeerView),
    view: &LogEntryView,
) -> Html {
    let (store, entry) = (frame.id, &view.entry);
    let command = match &view.proposal {
        Some(Proposal::Request(request)) => Some(&request.command),
        _ => None,
    };
    let verb = command.map(command_name);
    let committed = entry.index <= peer.hard_state.commit;
    let text = match &view.proposal {
        Some(Proposal::Request(request)) => truncate(&format_operands(&request.command), 40),
        Some(Proposal::CompactLog { to }) => {
            cx.tr("entry-compact", [("index", to.index.to_string().into())])
        }
        Some(Proposal::Split(split)) => cx.tr(
            "entry-split",
            [
                ("key", truncate(&display_bytes(&split.key), 20).into()),
                ("region", split.new_region.to_string().into()),
            ],
        ),
        Some(Proposal::PrepareMerge(merge)) => {
            cx.tr("entry-prepare-merge", [("region", merge.target.id.to_string().into())])
        }
        Some(Proposal::CommitMerge(merge)) => {
            cx.tr("entry-commit-merge", [("region", merge.source.id.to_string().into())])
        }
        Some(Proposal::RollbackMerge { .. }) => cx.t("entry-rollback-merge"),
        None => cx.t(variants::entry_kind_key(entry.kind)),
    };
    let symbol = match &view.proposal {
        Some(Proposal::CompactLog { .. }) => icon("compact"),
        Some(Proposal::Split(_)) => icon("split"),
        Some(
            Proposal::PrepareMerge(_) | Proposal::CommitMerge(_) | Proposal::RollbackMerge { .. },
        ) => icon("merge"),
        _ => Html::default(),
    };
    html! {
        <div class={classes!("vl-row", "lg-row", (!committed).then_some("unc"))} role="row"
            key={entry.index.get()} data-testid="entry">
            <span class="n" role="cell">{ entry.index.get() }</span>
            <span role="cell">{ term_pill(entry.term) }</span>
            <span class="lg-text" role="cell" title={text.clone()}>
                { symbol }<em>{ verb.unwrap_or("") }</em>{ text }
            </span>
            <span class="n" role="cell">
                <button type="button" class="lg-held" data-testid="why-entry" data-about="entry"
                    data-store={store.get().to_string()} data-index={entry.index.to_string()}
                    aria-label={cx.t("why-ask")} aria-describedby="about"
                    onclick={cx.on(PastMsg::WhyTopic(WhyTopic::Entry(store, entry.index)))}>
                    { render_replication_status(cx, frame, peer, entry.index) }
                </button>
            </span>
        </div>
    }
}

fn format_operands(command: &Command) -> String {
    let text = variants::command_text(command);
    let verb = command_name(command).len() + 1;
    text.get(verb..).map(str::to_owned).unwrap_or_else(|| display_bytes(command.key()))
}

/// Renders a check mark if the entry at `index` is committed. Otherwise, a leader shows how many
/// voters have replicated the entry, and any other peer shows a dash.
fn render_replication_status(
    cx: ViewContext<'_>,
    store: &StoreFrame,
    peer: &PeerView,
    index: LogIndex,
) -> Html {
    if index <= peer.hard_state.commit {
        return html! { <span class="ok-t">{ icon("check") }</span> };
    }
    if peer.progress.is_empty() || !is_alive(&store.status) {
        return html! { <span class="warn-t">{ "–" }</span> };
    }
    let voters = cx.state.voters_seen_by(store);
    let votes = |id| peer.region.peer(id).is_some_and(|one| voters.contains(&one.store));
    // The leader counts its own persisted log, but has no progress entry for itself.
    let is_other = |known: &&ProgressView| known.peer != peer.peer && votes(known.peer);
    let others = peer.progress.iter().filter(is_other);
    let voters = others.clone().count() + 1;
    let holders = others.filter(|known| known.matched >= index).count()
        + usize::from(peer.persisted >= index);
    html! { <span class="warn-t">{ format!("{holders}/{voters}") }</span> }
}
