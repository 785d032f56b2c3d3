//! A leader's or a candidate's count, where there is no room for it in words.

use std::rc::Rc;

use app_logic::{
    cluster::count::{Count, Counted},
    features::stage::{Annotations, Layout, StoreScene},
};
use i18n::{key, message};
use ui::Icon;
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct StoreCountsProps {
    pub layout: Rc<Layout>,
    pub annotations: Rc<Annotations>,
    pub stores: Vec<StoreScene>,
}

/// The counts of the stores that have no label.
#[component]
pub(super) fn StoreCounts(props: &StoreCountsProps) -> Html {
    let counts = props.stores.iter().filter_map(|store| {
        let count = store.count.clone()?;
        let rect = props.annotations.counts.get(&store.id)?;
        let store_x = props.layout.center_of(store.id)?.x;
        let class = classes!(
            "count-slot",
            (rect.right() < store_x).then_some("count-slot--left"),
            (rect.left > store_x).then_some("count-slot--right"),
        );
        Some(html! { <div {class} style={rect.style()}><CountPill {count} /></div> })
    });
    counts.collect()
}

#[derive(Properties, PartialEq)]
pub(super) struct CountPillProps {
    pub count: Count,
}

/// Renders nothing during joint consensus, whose panel has both voter sets.
#[component]
pub(super) fn CountPill(CountPillProps { count }: &CountPillProps) -> Html {
    let t = use_translation();
    if count.outgoing.is_some() {
        return Html::default();
    }
    let is_committed = matches!(count.of, Counted::Committed(_));
    let ratio =
        |key| message!(key, count = count.voters.count(), voters = count.voters.voters.len());
    let text = match count.of {
        Counted::Votes(_) => ratio(key!("store-votes")),
        Counted::Acks(index) => {
            message!(ratio(key!("store-count-acks")), index = index.to_string())
        }
        Counted::Committed(index) => message!("store-count-committed", index = index.to_string()),
    };
    html! {
        <span class={classes!("count", is_committed.then_some("stage__committed"))}
            data-testid="count">
            if is_committed {
                <Icon name="check" />
            }
            { t.t(text) }
        </span>
    }
}
