//! The status bar at the bottom: counts, seed, disks, hash.

use protocol::DiskKind;
use types::frame::{Frame, OperationState};
use yew::prelude::*;

use crate::{
    i18n::{format::group_digits, variants},
    view::{
        context::{Ui, ViewContext},
        explanation,
        icons::icon,
        memo::PureComponent,
        verdict,
    },
};

/// Renders the status bar.
pub fn render_status_bar(cx: ViewContext<'_>) -> Html {
    let Some(frame) = &cx.state.frame else {
        return html! { <footer class="status-bar"></footer> };
    };
    let settings = frame.settings;
    let class = classes!("status-bar", (!cx.state.should_show_details()).then_some("is-calm"));
    html! {
        <footer {class} aria-label={cx.t("status-label")}>
            { render_operation_counts(cx, frame) }
            { render_workload_operation_count(cx, frame) }
            <span class="st-cell" data-testid="in-flight"
                data-value={frame.messages.len().to_string()}>
                <b>{ frame.messages.len() }</b>
                { explanation::glossary_term(cx, "status-in-flight") }
            </span>
            <span class="st-cell" data-testid="event" data-value={frame.event.to_string()}>
                { explanation::glossary_term(cx, "status-event") }
                <b>{ group_digits(frame.event.seq) }</b>
                if frame.event.segment > 1 {
                    <small>
                        { cx.tr("status-segment",
                            [("segment", frame.event.segment.to_string().into())]) }
                    </small>
                }
            </span>
            <span class="spacer"></span>
            <span class="st-cell mut" data-testid="seed" data-value={settings.seed.to_string()}>
                { explanation::glossary_term(cx, "status-seed") }<b>{ settings.seed }</b>
            </span>
            <span class="st-cell mut" data-testid="run-hash"
                data-value={format!("{:016x}", frame.run_hash)}
                title={format!("{} {:016x}", cx.t("status-hash-explained"), frame.run_hash)}>
                { explanation::glossary_term(cx, "status-hash") }
                <b>{ format!("{:08x}", frame.run_hash >> 32) }</b>
            </span>
            { render_disk_kind(cx) }
            { verdict::render_check_chips(cx) }
        </footer>
    }
}

fn render_operation_counts(cx: ViewContext<'_>, frame: &Frame) -> Html {
    let operations = &frame.operations;
    let count = |name: &str| {
        let is = |state: &OperationState| variants::operation_state_name(state) == name;
        operations.iter().filter(|one| is(&one.state)).count()
    };
    // A frame has only the newest operations, and their ids count from 1.
    let is_partial = operations.first().is_some_and(|oldest| oldest.id.get() > 1);
    cx.memo(OperationCounts {
        counts: OPERATION_STATES.map(count),
        newest: is_partial.then_some(operations.len()),
    })
}

const OPERATION_STATES: [&str; 5] = ["open", "done", "failed", "unknown", "never-sent"];

#[derive(PartialEq)]
struct OperationCounts {
    /// The number of operations in each of [`OPERATION_STATES`].
    counts: [usize; 5],
    /// How many operations are counted, if older ones are left out.
    newest: Option<usize>,
}

impl PureComponent for OperationCounts {
    fn render(&self, cx: Ui<'_>) -> Html {
        let cell = |(name, number): (&str, usize)| {
            html! {
                <span class={classes!("st-part", format!("is-{name}"))}
                    data-testid={format!("ops-{name}")} data-value={number.to_string()}
                    hidden={number == 0 && !matches!(name, "open" | "done")}>
                    <b>{ number }</b>{ cx.t(&format!("operation-{name}")) }
                </span>
            }
        };
        let scope = match self.newest {
            Some(count) => cx.tr("status-yours-last", [("count", count.into())]),
            None => cx.t("status-yours"),
        };
        html! {
            <span class="st-cell ops-cell">
                { icon("client") }<span data-testid="ops-scope">{ scope }</span>
                { for OPERATION_STATES.into_iter().zip(self.counts).map(cell) }
            </span>
        }
    }
}

/// Renders the number of completed workload operations. The history check includes them along with
/// the user's operations.
fn render_workload_operation_count(cx: ViewContext<'_>, frame: &Frame) -> Html {
    let done = frame.load.done;
    html! {
        if done > 0 || frame.load.running.is_some() {
            <span class="st-cell" data-testid="workload-done" data-value={done.to_string()}>
                { cx.t("status-workload") }<b>{ group_digits(done) }</b>{ cx.t("operation-done") }
            </span>
        }
    }
}

fn render_disk_kind(cx: ViewContext<'_>) -> Html {
    let Some(kind) = &cx.state.storage.disks else {
        return Html::default();
    };
    let (class, icon_name, key) = match kind {
        _ if cx.state.shows_recording() => ("st-cell mut", "memory", "disks-recording"),
        DiskKind::IndexedDb => ("st-cell mut", "disk", "disks-real"),
        DiskKind::Memory { .. } => ("st-cell mut warn-t", "memory", "disks-memory"),
        DiskKind::Simulated => ("st-cell mut", "memory", "disks-simulated"),
    };
    html! {
        <span class={class} data-testid="disks" data-value={variants::disk_kind_name(kind)}>
            { icon(icon_name) }{ cx.t(key) }
        </span>
    }
}
