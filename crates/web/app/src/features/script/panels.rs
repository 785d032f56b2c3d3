use app_logic::{
    features::{script::ScriptMsg, share},
    model::PrintedPanel,
};
use gloo_timers::callback::Timeout;
use i18n::key;
use ui::{Button, Variant, browser::window};
use yew::prelude::*;

use crate::{
    features::{data::DataTable, logs::Logs, stage::StagePicture},
    hooks::{use_dispatch, use_selector, use_shared_model, use_translation},
    shared_model::SharedModel,
};

/// The panels measure and draw themselves first, because no script runs during printing.
const PRINT_DELAY_MS: u32 = 500;

/// The stages of the displayed figure, side by side as in a paper.
#[component]
pub fn PanelsPage() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let shared = use_shared_model();
    let title = use_selector(share::title);
    let panels = use_memo((), |()| {
        let panels = shared.read(|model| PrintedPanel::all(model));
        panels.into_iter().map(panel).collect::<Html>()
    });
    use_effect_with((), |()| {
        let timer = Timeout::new(PRINT_DELAY_MS, || drop(window().print()));
        || drop(timer)
    });
    html! {
        <main class="panels" data-testid="panels">
            <div class="panels__actions">
                <Button variant={Variant::Primary} autofocus=true
                    onclick={|_| drop(window().print())}>
                    { t.t(key!("script-print")) }
                </Button>
                <Button test_id="panels-close" onclick={dispatch.on(ScriptMsg::ShowPanels(false))}>
                    { t.t(key!("close")) }
                </Button>
            </div>
            <h1 class="panels__title">
                { Option::clone(&title).unwrap_or_else(|| t.t(key!("run-kind-figure"))) }
            </h1>
            <div class="panels__grid">{ Html::clone(&panels) }</div>
        </main>
    }
}

fn panel(panel: PrintedPanel) -> Html {
    html! {
        <figure class="panels__panel" data-testid="panel" data-label={panel.label.clone()}>
            <ContextProvider<SharedModel> context={SharedModel::new(panel.model)}>
                <div class="panels__picture" inert=true>
                    <div class="panels__stage"><StagePicture /></div>
                    if panel.has_logs {
                        <Logs compact={panel.has_long_logs} heading=false />
                    }
                    if panel.has_data {
                        <DataTable />
                    }
                </div>
            </ContextProvider<SharedModel>>
            <figcaption><b>{ format!("({}) ", panel.label) }</b>{ panel.caption }</figcaption>
        </figure>
    }
}
