//! The data in one line, for a phone, where the table is in a closed sheet.

use app_logic::features::{
    data::{Contents, DataView, Neighbor, Strip},
    side_panel::{SidePanelMsg, Tab},
};
use i18n::message;
use yew::prelude::*;

use crate::{
    features::regions::region_class,
    hooks::{use_dispatch, use_selector, use_translation},
};

/// The pairs of one replica. A tap opens the table.
#[component]
pub fn DataStrip() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let view = use_selector(|page| DataView::new(page.cluster().frame?));
    let Some(view) = &*view else {
        return Html::default();
    };
    let featured = view.featured_row();
    let pairs = match featured.map(|row| &row.contents) {
        Some(Contents::Cells(cells)) => {
            let strip = Strip::new(&view.columns, cells);
            html! {
                <>
                    for pair in &strip.pairs {
                        <span key={pair.clone()} class="data__cell data__cell--value mono">
                            { pair }
                        </span>
                    }
                    if strip.is_shortened || view.window.is_some() {
                        { "…" }
                    }
                </>
            }
        }
        Some(Contents::Note(note)) => t.translate(note).into(),
        None => Html::default(),
    };
    let other = |other: &Neighbor| {
        html! {
            <span class={classes!("data-strip__region", region_class(other.color))}>
                { other.region.to_string() }
                for pair in Strip::new(&other.columns, &other.newest).pairs {
                    <span class="data__cell data__cell--value mono">{ pair }</span>
                }
            </span>
        }
    };
    let label = match (featured.map(|row| row.store.to_string()), view.region) {
        (Some(store), Some(region)) => {
            message!("data-of-replica", store, region = region.to_string())
        }
        (Some(store), None) => message!("data-of-store", store),
        (None, _) => message!("tab-data"),
    };
    html! {
        <button type="button" class={classes!("data-strip", view.is_busy.then_some("data--busy"))}
            data-testid="data-strip" onclick={dispatch.on(SidePanelMsg::Open(Tab::Data))}>
            <span class="data-strip__label">
                { t.t(label) }
            </span>
            { pairs }
            { for view.neighbors().map(other) }
        </button>
    }
}
