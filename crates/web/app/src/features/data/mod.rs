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
#[function_component]
pub fn DataTab() -> Html {
    html! {
        <>
            <DataTable />
            <Explanation />
            <Client />
        </>
    }
}

/// The table under the logs, for a layout without the *Data* tab. It appears with the first write.
#[function_component]
pub fn PinnedData() -> Html {
    let is_shown = *use_selector(|page| page.cluster().frame.is_some_and(has_data));
    html! {
        if is_shown {
            <div class="data-pinned"><DataTable /></div>
        }
    }
}

#[function_component]
fn Explanation() -> Html {
    let t = use_translation();
    let notes = use_selector(|page| {
        let view = DataView::new(page.cluster().frame?)?;
        let scope =
            view.region.map(|region| message!("data-one-region", region = region.to_string()));
        Some([view.outage().or(scope), view.lag()])
    });
    let Some([note, lag]) = &*notes else {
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
        </p>
    }
}
