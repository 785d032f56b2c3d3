//! The filters above the list of events.

use app_logic::features::events::{EventsMsg, Kind};
use i18n::key;
use types::id::StoreId;
use ui::{Choice, Select};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

#[component]
pub(super) fn Filters() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let filter = *use_selector(|page| page.events);
    let stores = use_selector(|page| page.cluster().stores());

    let mut store_options =
        vec![Choice { value: "".into(), label: t.t(key!("feed-all-stores")).into() }];
    store_options.extend(stores.iter().map(|store| Choice {
        value: store.get().to_string().into(),
        label: store.to_string().into(),
    }));
    let mut kind_options =
        vec![Choice { value: "".into(), label: t.t(key!("feed-all-kinds")).into() }];
    kind_options.extend(
        Kind::ALL.map(|kind| Choice { value: kind.name().into(), label: t.t(kind.label()).into() }),
    );
    let select_store = dispatch
        .callback(|text: String| EventsMsg::FilterByStore(text.parse().ok().map(StoreId::new)));
    let select_kind = dispatch.callback(|text: String| {
        EventsMsg::FilterByKind(Kind::ALL.into_iter().find(|kind| kind.name() == text))
    });
    html! {
        <div class="events__filters">
            <Select label={t.t(key!("feed-by-store"))} test_id="feed-store" options={store_options}
                value={filter.store.map(|store| store.get().to_string()).unwrap_or_default()}
                onchange={select_store} />
            <Select label={t.t(key!("feed-by-kind"))} test_id="feed-kind" options={kind_options}
                value={filter.kind.map_or("", Kind::name)} onchange={select_kind} />
        </div>
    }
}
