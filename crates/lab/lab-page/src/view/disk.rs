//! The rows in the databases of the selected store, as the inspector shows those of ours.

use app::view::inspector::list::{ROW, window};
use app_logic::i18n::format::{clip, hex, hex_short, seconds};
use lab::DiskRow;
use web_sys::Element;
use yew::prelude::*;

use crate::{
    rows::{RowKind, decode},
    state::Shown,
    stores::StoreMsg,
    view::ViewContext,
};

/// A row, and whether it is in the database for logs.
type Row<'a> = (&'a DiskRow, bool);

/// The states and all rows at the shown moment; nothing unless a store of a TinyKV is selected.
pub(super) fn disk(cx: ViewContext<'_>, shown: &Shown) -> Html {
    let Some((store, now)) = shown.server.zip(shown.stage_us) else {
        return Html::default();
    };
    let Some(rows) = shown.stores.disks.at(store, now) else {
        return Html::default();
    };
    let title = [
        ("store", format!("S{store}").into()),
        ("time", seconds(now).into()),
    ];
    let count = cx.tr("stores-rows-count", [("count", rows.len().into())]);
    html! {
        <section class="own-disk" data-testid="own-disk" data-store={store.to_string()}>
            <h2>{ cx.tr("stores-disk", title) }</h2>
            { states(&rows) }
            <h3>{ cx.t("stores-rows") }<span class="note">{ count }</span></h3>
            { list(cx, shown, store, &rows) }
        </section>
    }
}

/// The raft, apply and region states of each region, field by field.
fn states(rows: &[Row<'_>]) -> Html {
    let with_region = |(row, _): &Row<'_>| Some((RowKind::of(&row.key).state_of()?, decode(row)));
    let mut found: Vec<_> = rows.iter().filter_map(with_region).collect();
    found.sort_by_key(|(region, _)| *region);
    let field = |(name, value): &(&'static str, String)| {
        html! {
            <div class={(*name == "peers").then_some("is-wide")} data-testid="own-state-field"
                data-field={*name} data-value={value.clone()} title={value.clone()}>
                <dt>{ *name }</dt><dd>{ value.clone() }</dd>
            </div>
        }
    };
    let states = found.iter().map(|(_, state)| {
        html! {
            <>
                <h3><code>{ state.meaning.clone() }</code></h3>
                <dl class="kv states">{ for state.fields.iter().map(field) }</dl>
            </>
        }
    });
    html! { <div class="st-states" tabindex="0">{ for states }</div> }
}

/// All rows. Only those around the visible ones are in the page.
fn list(cx: ViewContext<'_>, shown: &Shown, store: u32, rows: &[Row<'_>]) -> Html {
    let (scrolled, pixels) = shown.store_form.scroll;
    let range = window(
        rows.len(),
        f64::from(if scrolled == store { pixels } else { 0 }),
    );
    let scroll = cx.stores.reform(move |event: Event| {
        let pixels = event.target_unchecked_into::<Element>().scroll_top();
        StoreMsg::Scroll(store, pixels.try_into().unwrap_or(0))
    });
    let height = |count: usize| format!("height:{}px", count * ROW as usize);
    let column = |words: String, class: &'static str| {
        html! { <span role="columnheader" {class}>{ words }</span> }
    };
    html! {
        <div key={store} class="vlist" data-testid="own-rows" onscroll={scroll} role="table"
            aria-label={cx.t("stores-rows")} aria-rowcount={rows.len().to_string()} tabindex="0">
            <div class="vl-head st-row" role="row">
                { column(cx.t("stores-key"), "") }{ column(cx.t("stores-meaning"), "") }
                { column(cx.t("stores-bytes"), "n") }
            </div>
            <div style={height(range.start)}></div>
            { for rows[range.clone()].iter().map(line) }
            <div style={height(rows.len() - range.end)}></div>
        </div>
    }
}

fn line((row, is_raft): &Row<'_>) -> Html {
    let decoded = decode(row);
    let field = |(name, value): &(&str, String)| format!("{name} {value}").trim().to_owned();
    let values: Vec<String> = decoded.fields.iter().map(field).collect();
    let values = values.join(" · ");
    let database = if *is_raft { "raftdb" } else { "kvdb" };
    html! {
        <div class="vl-row st-row" role="row" data-testid="own-row"
            title={format!("{database}\n{}\n{values}", hex(&row.key))}>
            <code role="cell">{ hex_short(&row.key) }</code>
            <span class="st-mean" role="cell">
                <b>{ decoded.meaning }</b><small>{ clip(&values, 60) }</small>
            </span>
            <span class="n" role="cell">{ row.size }</span>
        </div>
    }
}
