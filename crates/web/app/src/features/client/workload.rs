//! The generated workload: its dialog and its statistics.

use app_logic::{
    Msg, Overlay, commands,
    features::client::{ClientMsg, workload_statistics},
    text::Arg,
};
use frames::workload::WORKLOAD_PARAMETERS;
use i18n::{Key, key, message};
use ui::{Button, Choice, Dialog, Select, Variant};
use yew::prelude::*;

use crate::{
    features::commands::CommandButton,
    hooks::{use_dispatch, use_selector, use_translation},
};

/// The locale keys of the names of [`WORKLOAD_PARAMETERS`].
const PARAMETER_LABELS: [Key; 5] = [
    key!("workload-per-second"),
    key!("workload-write-percent"),
    key!("workload-keys"),
    key!("workload-value-bytes"),
    key!("workload-clients"),
];

#[component]
pub fn ClientDialogs() -> Html {
    let is_open = use_selector(|page| page.overlay == Some(Overlay::Workload));
    html! {
        if *is_open {
            <WorkloadDialog />
        }
    }
}

#[component]
fn WorkloadDialog() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_running = use_selector(|page| page.cluster().has_workload());
    let done = *use_selector(|page| page.session.frame().map_or(0, |frame| frame.load.done));
    html! {
        <Dialog title={t.t(key!("workload-title"))} onclose={dispatch.on(Msg::Close)}>
            <div class="workload-form">
                <p>{ t.t(key!("workload-explained")) }</p>
                for index in 0..WORKLOAD_PARAMETERS.len() {
                    <Parameter {index} />
                }
                <div class="client__row">
                    <Button variant={Variant::Primary} test_id="workload-start"
                        onclick={dispatch.on(Msg::Run(commands::START_WORKLOAD.command()))}>
                        { t.t(key!("action-start-workload")) }
                    </Button>
                    if *is_running {
                        <CommandButton command={commands::STOP_WORKLOAD.command()} />
                    }
                    if done > 0 {
                        <span class="muted">
                            { t.t(message!("workload-done", count = Arg::Count(done))) }
                        </span>
                    }
                </div>
            </div>
        </Dialog>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct ParameterProps {
    /// The index in [`WORKLOAD_PARAMETERS`].
    index: usize,
}

#[component]
fn Parameter(&ParameterProps { index }: &ParameterProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let parameter = &WORKLOAD_PARAMETERS[index];
    let value = use_selector(move |page| parameter.get(page.client.workload));
    let name = PARAMETER_LABELS[index];
    let options: Vec<Choice> = parameter
        .choices
        .iter()
        .map(|number| Choice { value: number.to_string().into(), label: number.to_string().into() })
        .collect();
    html! {
        <label class="client__option">
            { t.t(name) }
            <Select label={t.t(name)} test_id={name.as_str()} {options} value={value.to_string()}
                onchange={dispatch.callback(move |text| ClientMsg::EditWorkload(index, text))} />
        </label>
    }
}

/// What the running workload achieves.
#[component]
pub(super) fn WorkloadStatus() -> Html {
    let t = use_translation();
    let statistics = use_selector(workload_statistics);
    html! {
        if !statistics.is_empty() {
            <section class="workload-status">
                <header class="client__row">
                    <h3 class="workload-status__title">{ t.t(key!("workload-title")) }</h3>
                    <CommandButton command={commands::STOP_WORKLOAD.command()} small=true />
                </header>
                <dl class="fields">
                    for statistic in statistics.iter() {
                        <div class="fields__item fields__item--wide"
                            data-testid={statistic.label.as_str()}
                            data-value={statistic.value.clone()}>
                            <dt>{ t.t(statistic.label) }</dt>
                            <dd class="mono">{ t.format_arg(&statistic.text) }</dd>
                        </div>
                    }
                </dl>
            </section>
        }
    }
}
