//! Glossary tooltips. Each explains a term in one sentence and lists what other Raft
//! implementations call it.

use yew::prelude::*;

use crate::{
    state::{
        decimals::px,
        explanation::{CommitStatus, EntryExplanation, Explanation, Topic},
    },
    view::context::{Ui, ViewContext},
};

/// Renders the glossary term `key`, which shows its explanation on hover, focus or touch.
pub fn glossary_term<'a>(cx: impl Into<Ui<'a>>, key: &'static str) -> Html {
    let cx = cx.into();
    let text = cx.t(key);
    html! {
        <span class="term" tabindex="0" data-about={key} aria-describedby="about">{ text }</span>
    }
}

/// Renders the open explanation, if any. The element always exists, because terms refer to it with
/// `aria-describedby`, which makes screen readers read it together with the term.
pub fn render_explanation(cx: ViewContext<'_>) -> Html {
    let about = cx.state.explanation.as_ref();
    let content = about.and_then(|about| Some((about, explanation_and_source(cx, &about.topic)?)));
    let Some((Explanation { x, y, is_above, .. }, (text, source))) = content else {
        return html! { <div id="about" role="status" aria-live="off" hidden=true></div> };
    };
    html! {
        <div id="about" role="status" aria-live="off" data-testid="about"
            class={classes!("about", is_above.then_some("is-above"))}
            style={format!("--x:{}px;--y:{}px", px(x.round()), px(y.round()))}>
            <p>{ text }</p>
            if let Some(source) = source { <small>{ source }</small> }
        </div>
    }
}

fn explanation_and_source(cx: ViewContext<'_>, topic: &Topic) -> Option<(String, Option<String>)> {
    match topic {
        Topic::Term(key) => {
            let terms = cx.terms.filter(|terms| terms.has_message(key))?;
            Some((terms.t(key), terms.attribute(key, "source")))
        }
        Topic::Entry(store, index) => {
            let info = cx.state.explain_entry(*store, *index)?;
            let source = paper_section(info.status).to_owned();
            Some((describe_entry(cx, &info), Some(source)))
        }
    }
}

/// Describes how many voters hold an entry, and whether it is committed or what it still needs.
pub fn describe_entry(cx: ViewContext<'_>, info: &EntryExplanation) -> String {
    let index = ("index", info.entry.index.to_string().into());
    let term = ("term", info.entry.term.get().to_string().into());
    let held = match info.joint {
        None => cx.tr(
            "about-entry",
            [
                index,
                term,
                ("holders", info.holders.to_string().into()),
                ("voters", cx.state.voter_count().to_string().into()),
            ],
        ),
        Some([(old, of_old), (new, of_new)]) => cx.tr(
            "about-entry-joint",
            [
                index,
                term,
                ("old", old.to_string().into()),
                ("ofold", of_old.to_string().into()),
                ("new", new.to_string().into()),
                ("ofnew", of_new.to_string().into()),
            ],
        ),
    };
    let about_leader = |key, store: types::id::StoreId, term: types::raft::Term| {
        let (store, term) = (store.to_string().into(), term.get().to_string().into());
        cx.tr(key, [("store", store), ("term", term)])
    };
    let why = match info.status {
        CommitStatus::Committed => cx.t("about-entry-committed"),
        CommitStatus::CommittedElsewhere => cx.t("about-entry-unheard"),
        CommitStatus::NoLeader => cx.t("about-entry-no-leader"),
        CommitStatus::Contradicted(store, term) => {
            about_leader("about-entry-contradicted", store, term)
        }
        CommitStatus::EarlierTerm(store, term) => {
            about_leader("about-entry-earlier-term", store, term)
        }
        CommitStatus::EarlierTermNoQuorum(store, term) => {
            about_leader("about-entry-few-disks", store, term)
        }
        CommitStatus::AwaitingDisks if info.joint.is_some() => cx.t("about-entry-needs-both"),
        CommitStatus::AwaitingDisks => {
            cx.tr("about-entry-needs-disks", [("quorum", cx.state.quorum().to_string().into())])
        }
        CommitStatus::AwaitingReplies(store) => cx.tr(
            "about-entry-needs-answers",
            [("store", store.to_string().into()), ("quorum", cx.state.quorum().to_string().into())],
        ),
    };
    format!("{held} {why}")
}

/// The section of the Raft paper that explains a commit status.
const fn paper_section(status: CommitStatus) -> &'static str {
    match status {
        CommitStatus::EarlierTerm(..) | CommitStatus::EarlierTermNoQuorum(..) => {
            "Raft §5.4.2, figure 8"
        }
        CommitStatus::Contradicted(..) => "Raft §5.3, figure 7",
        CommitStatus::NoLeader
        | CommitStatus::Committed
        | CommitStatus::CommittedElsewhere
        | CommitStatus::AwaitingDisks
        | CommitStatus::AwaitingReplies(_) => "Raft §5.3",
    }
}
