//! The controls above the map, and the switch between the ring and the map.

use app_logic::{
    Msg, Overlay, commands,
    features::map::{MapControls, SchedulerPolicy, StageMode},
};
use i18n::{key, message};
use ui::{Button, Choice, Segmented, Variant};
use yew::prelude::*;

use crate::{
    features::stage::{SCHEDULER_ID, severity_class},
    hooks::{use_dispatch, use_selector, use_translation},
};

/// Renders nothing while the map would add nothing to the ring.
#[component]
pub fn StageSwitch() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let mode = use_selector(|page| StageMode::is_offered(page).then(|| StageMode::shown(page)));
    let Some(mode) = *mode else {
        return Html::default();
    };
    let options = vec![
        Choice { value: "ring".into(), label: t.t(key!("map-switch-ring")).into() },
        Choice { value: "map".into(), label: t.t(key!("map-switch-map")).into() },
    ];
    let onchange = dispatch.callback(|value: String| {
        Msg::StageMode(if value == "map" { StageMode::Map } else { StageMode::Ring })
    });
    html! {
        <Segmented class="stage-switch" label={t.t(key!("map-switch"))} test_id="stage-mode"
            {options}
            value={if mode == StageMode::Map { "map" } else { "ring" }} {onchange} />
    }
}

/// Takes the place of the region bar, whose regions are the map's column headers.
#[component]
pub fn MapBar() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let controls = use_selector(MapControls::new);
    let add_store = use_selector(|page| commands::ADD_STORE.command().availability(page).err());
    let Some(controls) = &*controls else {
        return Html::default();
    };
    html! {
        <div class="map-bar">
            if *add_store != Some(commands::DisabledReason::NotAllowed) {
                <Button icon="plus" small=true test_id="map-add-store"
                    label={t.t(key!("map-add-store"))}
                    disabled_reason={add_store.map(|reason| t.t(reason.key()))}
                    onclick={dispatch.on(Msg::Run(commands::ADD_STORE.command()))}>
                    <span class="map-bar__long">{ t.t(key!("map-add-store")) }</span>
                    <span class="map-bar__short">{ t.t(key!("map-store")) }</span>
                </Button>
            }
            for policy in &controls.policies {
                <PolicyButton policy={policy.clone()} />
            }
            if let Some(scheduler) = &controls.scheduler {
                <Button id={SCHEDULER_ID} icon="balance" small=true variant={Variant::Quiet}
                    class="map-bar__scheduler" test_id="map-scheduler"
                    onclick={dispatch.on(Msg::Open(Overlay::SchedulerMenu))}>
                    <span class={severity_class(scheduler.severity)}>
                        { t.t(message!("map-scheduler", status = scheduler.status.clone())) }
                    </span>
                </Button>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct PolicyButtonProps {
    policy: SchedulerPolicy,
}

#[component]
fn PolicyButton(PolicyButtonProps { policy }: &PolicyButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let command = policy.command;
    let title = use_selector(move |page| command.view(page).label);
    html! {
        <Button small=true pressed={policy.is_on} icon={policy.is_on.then_some("check")}
            title={t.t(*title)} test_id={format!("map-{}", command.id())}
            disabled_reason={policy.disabled.map(|reason| t.t(reason.key()))}
            onclick={dispatch.on(Msg::Run(command))}>
            { t.translate(&policy.name) }
        </Button>
    }
}
