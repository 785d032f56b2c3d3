//! Each replica's keys and values, in the same rows as the logs.

mod strip;
mod table;

use app_logic::features::data::{DataView, has_data};
use i18n::{key, message};
use yew::prelude::*;

pub use self::{strip::DataStrip, table::DataTable};
use crate::{
    features::client::Client,
    hooks::{use_selector, use_translation},
};

/// The table, what it means, and the client that changes it.
#[component]
pub fn DataTab() -> Html {
    html! {
        <>
            <DataTable />
            <Explanation />
            <Client />
        </>
    }
}

#[derive(Debug, Properties, PartialEq)]
pub struct PinnedDataProps {
    /// Whether a low window may hide the table.
    #[prop_or_default]
    pub is_optional: bool,
}

/// The table alone, while the *Data* tab is not open. It appears with the first write.
#[component]
pub fn PinnedData(&PinnedDataProps { is_optional }: &PinnedDataProps) -> Html {
    let is_shown = *use_selector(|page| page.cluster().frame.is_some_and(has_data));
    let class = classes!("data-pinned", is_optional.then_some("data-pinned--optional"));
    html! {
        if is_shown {
            <div {class}><TitledData /></div>
        }
    }
}

/// The table below a heading like that of the logs, for a place where no tab names it.
#[component]
pub fn TitledData() -> Html {
    let t = use_translation();
    let difference = use_selector(|page| DataView::new(page.cluster().frame?)?.difference());
    html! {
        <section>
            <header class="data-header">
                <h2 class="data-header__title" data-testid="data-title">
                    { t.t(key!("tab-data")) }
                </h2>
                <span class="data-header__legend" data-testid="data-legend">
                    { difference.as_ref().as_ref().map(|text| t.translate(text)) }
                </span>
            </header>
            <DataTable />
        </section>
    }
}

#[component]
fn Explanation() -> Html {
    let t = use_translation();
    let notes = use_selector(|page| {
        let view = DataView::new(page.cluster().frame?)?;
        let alone = view.region.filter(|_| view.neighbors().next().is_none());
        let scope = alone.map(|region| message!("data-one-region", region = region.to_string()));
        Some([view.outage().or(scope), view.lag(), view.difference()])
    });
    let Some([note, lag, difference]) = &*notes else {
        return Html::default();
    };
    html! {
        <p class="data-explanation" data-testid="data-explanation">
            if let Some(note) = note {
                { t.translate(note) }
            } else {
                { t.t(key!("data-explained")) }
            }
            if let Some(lag) = lag {
                { " " }<span class="data-explanation__lag">{ t.translate(lag) }</span>
            }
            if let Some(difference) = difference {
                { " " }{ t.translate(difference) }
            }
        </p>
    }
}
