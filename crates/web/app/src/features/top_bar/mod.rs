//! The top bar: navigation, the check status, search, share and settings.

mod navigation;

use app_logic::{
    Msg,
    commands::{self, Command},
    features::{lab::LabMsg, lessons::shows_lesson},
    session::setup::DEFAULT_CLUSTER,
};
use yew::prelude::*;

use self::navigation::Navigation;
use crate::{
    features::checks::CheckStatus,
    hooks::{use_dispatch, use_is_phone, use_selector, use_translation},
    route::Route,
    ui::{Button, IconButton, Variant},
};

#[function_component]
pub fn TopBar() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_phone = use_is_phone();
    let route = *use_selector(Route::of);
    let can_share = *use_selector(|model| commands::SHARE.command().availability(model).is_ok());
    let run = |command: Command| dispatch.on(Msg::Run(command));
    html! {
        <header class="top-bar">
            if route == Route::Lab {
                <Button variant={Variant::Quiet} icon="earlier" class="top-bar__brand"
                    title={t.t("past-close")} test_id="lab-leave"
                    onclick={dispatch.on(LabMsg::Leave)}>
                    { t.t("brand-name") }
                </Button>
            } else {
                <h1 class="top-bar__brand">{ t.t("brand-name") }</h1>
                <ClusterName />
                <Navigation />
            }
            <div class="top-bar__actions">
                if route != Route::Lab {
                    <CheckStatus />
                }
                <IconButton icon="search" label={t.t("search-title")} id="search-button"
                    test_id="search-open" onclick={run(commands::SEARCH.command())} />
                if route != Route::Lab && !is_phone {
                    <Button id="share-button" test_id="share-open" disabled={!can_share}
                        onclick={run(commands::SHARE.command())}>
                        { t.t("share-open") }
                    </Button>
                }
                <IconButton icon="settings" label={t.t("settings-title")} id="settings-button"
                    test_id="settings-open" onclick={run(commands::SETTINGS.command())} />
            </div>
        </header>
    }
}

/// The name of the cluster, unless it is the default or was generated for a lesson or an exercise.
#[function_component]
fn ClusterName() -> Html {
    let name = use_selector(|model| {
        let name = model.session.setup.cluster.as_str();
        let is_generated = shows_lesson(model) || model.session.setup.is_scenario_live();
        (name != DEFAULT_CLUSTER && !is_generated).then(|| AttrValue::from(name.to_owned()))
    });
    html! {
        if let Some(name) = &*name {
            <span class="badge top-bar__cluster" data-testid="cluster-name" title={name}>
                { name }
            </span>
        }
    }
}
