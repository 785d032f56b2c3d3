//! The dialog for configuring a workload.

use types::workload::{WORKLOAD_PARAMETERS, WorkloadParameter};
use yew::prelude::*;

use crate::{
    commands,
    i18n::Arg,
    update::{DockMsg, Msg},
    view::{command_buttons, context::ViewContext, overlay::dialog, select::Select},
};

/// The locale keys of the workload parameters, in parameter order.
const PARAMETER_LABELS: [&str; 5] = [
    "workload-per-second",
    "workload-write-percent",
    "workload-keys",
    "workload-value-bytes",
    "workload-clients",
];

/// Renders the workload dialog.
pub fn render_dialog(cx: ViewContext<'_>) -> Html {
    let field = |(nth, parameter): (usize, &WorkloadParameter)| {
        let option =
            |number: &u32| html! { <option value={number.to_string()}>{ number }</option> };
        html! {
            <label>
                { cx.t(PARAMETER_LABELS[nth]) }
                <Select id={PARAMETER_LABELS[nth]}
                    value={parameter.get(cx.state.dock.workload).to_string()}
                    onchange={cx.on_change(move |text| DockMsg::Workload(nth, text))}>
                    { for parameter.choices.iter().map(option) }
                </Select>
            </label>
        }
    };
    let done = cx.state.frame.as_ref().map_or(0, |frame| frame.load.done);
    let start = Msg::Run(commands::START_WORKLOAD.command());
    let content = html! {
        <form class="dg-body wk" onsubmit={cx.on_submit(start)}>
            <p>{ cx.t("workload-explained") }</p>
            { for WORKLOAD_PARAMETERS.iter().enumerate().map(field) }
            <div class="dg-act">
                <button type="submit" class="btn primary" data-testid="workload-start"
                    data-first="">{ cx.t("action-start-workload") }</button>
                if cx.state.has_workload() {
                    { command_buttons::button(cx, commands::STOP_WORKLOAD.command()) }
                }
                if done > 0 {
                    <span class="mut">
                        { cx.tr("workload-done", [("count", Arg::Count(done))]) }
                    </span>
                }
            </div>
        </form>
    };
    dialog::render_modal(cx, "workload", cx.t("workload-title"), content)
}
