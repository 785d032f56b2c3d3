//! What a step shows beside the stage.

use app_logic::features::lessons::{FieldRow, RequestRow};
use i18n::key;
use protocol::lesson::Table;
use yew::prelude::*;

use crate::{
    features::{
        data::{DataTable, TitledData},
        logs::Logs,
        stage::severity_class,
        steps::CurrentStep,
    },
    hooks::{use_is_phone, use_selector, use_translation},
};

/// The tables that the step's text refers to. Wide windows also have room for the logs.
#[component]
pub fn StepViews() -> Html {
    let t = use_translation();
    let is_phone = use_is_phone();
    let fields = use_selector(FieldRow::all);
    let view = use_selector(|page| page.lessons.open.clone());
    let Some(view) = &*view else {
        return Html::default();
    };
    // Not a component: Yew panics if it inserts a table before an empty component whose next
    // sibling is removed in the same render.
    let fields = html! {
        for row in fields.iter() {
            <div class="step-field">
                <b>{ t.t(row.label) }</b>
                for value in &row.values {
                    <span>{ t.translate(value) }</span>
                }
            </div>
        }
    };
    html! {
        <div class="step-views" translate="no" data-testid="step-views">
            if view.tables.contains(&Table::Logs) || !is_phone {
                <Logs />
            }
            if view.tables.contains(&Table::Data) {
                // A phone has no room for the heading.
                if is_phone { <DataTable /> } else { <TitledData /> }
            }
            { fields }
            if view.tables.contains(&Table::Client) {
                <Requests />
            }
            if let Some(inside) = &view.inside {
                <CurrentStep shows_crash={inside.crash} />
            }
        </div>
    }
}

#[component]
fn Requests() -> Html {
    let t = use_translation();
    let rows = use_selector(RequestRow::latest);
    let items = rows.iter().map(|row| {
        let status: Vec<String> = row.status.iter().map(|part| t.translate(part)).collect();
        html! {
            <li class="requests__row">
                <code class="mono">{ &row.command }</code>
                <span class={severity_class(row.severity)}>{ status.join(" · ") }</span>
            </li>
        }
    });
    html! {
        if !rows.is_empty() {
            <div class="requests" data-testid="lesson-requests">
                <b>{ t.t(key!("client-title")) }</b>
                <ol>{ for items }</ol>
            </div>
        }
    }
}
