//! The settings that can change while the cluster runs.

use app_logic::{Msg, commands};
use i18n::key;
use ui::Dialog;
use yew::prelude::*;

use super::fields::{SettingGroups, Validation};
use crate::{
    features::commands::CommandButton,
    hooks::{use_dispatch, use_translation},
};

#[component]
pub(super) fn ClusterSettings() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <Dialog class="settings" test_id="settings" title={t.t(key!("settings-cluster-title"))}
            onclose={dispatch.on(Msg::Close)}>
            <p class="muted">{ t.t(key!("settings-live-explained")) }</p>
            <SettingGroups />
            <footer class="settings__footer">
                <Validation />
                <p class="settings__note">{ t.t(key!("settings-others")) }</p>
                <CommandButton command={commands::NEW_CLUSTER.command()} />
            </footer>
        </Dialog>
    }
}
