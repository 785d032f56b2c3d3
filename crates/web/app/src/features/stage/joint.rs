//! The old and the new voters during joint consensus, and how far each set is from a majority.

use app_logic::{
    cluster::{
        count::{Count, Counted},
        voters::VoterSet,
    },
    features::stage::{JointScene, Slot},
    text::format::join_stores,
};
use i18n::{Key, key, message};
use types::id::StoreId;
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct JointPanelProps {
    pub joint: JointScene,
    pub slot: Slot,
}

#[component]
pub(super) fn JointPanel(props: &JointPanelProps) -> Html {
    let t = use_translation();
    let JointScene { voters, count } = &props.joint;
    let count = count.as_ref().filter(|count| count.explains_result());
    let title = match count.map(|count| count.of) {
        Some(Counted::Acks(index) | Counted::Committed(index)) => {
            t.t(message!("joint-acks-for", index = index.to_string()))
        }
        Some(Counted::Votes(store)) => t.t(message!("joint-votes-for", store = store.to_string())),
        None => t.t(key!("joint-consensus")),
    };
    let idle = |stores: &[StoreId]| VoterSet {
        voters: stores.iter().map(|store| (*store, false)).collect(),
    };
    let [old, new] = match count {
        Some(Count { outgoing: Some(old), voters, .. }) => [old.clone(), voters.clone()],
        _ => [idle(&voters.old), idle(&voters.new)],
    };
    let has_progress = count.is_some();
    let is_short = props.slot.is_short;
    html! {
        <div class={classes!("joint", is_short.then_some("joint--short"))}
            style={props.slot.rect.style()} data-testid="joint"
            data-old={join_stores(&voters.old, " ")} data-new={join_stores(&voters.new, " ")}>
            <span class="joint__title" data-about="joint-consensus" title={title.clone()}>
                { title }
            </span>
            <VoterRow name={key!("joint-old")} set={old} {has_progress} {is_short} />
            <VoterRow name={key!("joint-new")} set={new} {has_progress} {is_short} />
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct VoterRowProps {
    /// The locale key of the set's name.
    name: Key,
    set: VoterSet,
    has_progress: bool,
    is_short: bool,
}

#[component]
fn VoterRow(props: &VoterRowProps) -> Html {
    let t = use_translation();
    let set = &props.set;
    let voters = set.voters.iter().map(|&(store, counts)| {
        html! {
            <span class={classes!("joint__voter", counts.then_some("joint__voter--counted"))}
                data-testid="joint-pip" data-set={props.name.as_str()}
                data-store={store.get().to_string()} data-holds={counts.to_string()}>
                { store.get() }
            </span>
        }
    });
    let missing = set.missing_for_majority();
    let verdict = match missing {
        _ if props.is_short => t.t(set.ratio()),
        0 => t.t(key!("joint-enough")),
        _ => t.t(message!("joint-missing", count = missing)),
    };
    html! {
        <>
            <span>{ t.t(props.name) }</span>
            <span class="joint__voters">if !props.is_short { { for voters } }</span>
            <span class={if missing == 0 { "joint__enough" } else { "stage__warning" }}>
                if props.has_progress { { verdict } }
            </span>
        </>
    }
}
