//! The commands that apply to the selected store.

use app_logic::features::inspector::StoreCommandGroups;
use ui::ArrowKeyGroup;
use yew::prelude::*;

use crate::{
    features::{bugs::BugSelect, commands::CommandButton},
    hooks::{use_selector, use_translation},
};

#[function_component]
pub(super) fn StoreCommands() -> Html {
    let t = use_translation();
    let commands = use_selector(StoreCommandGroups::new);
    let Some(commands) = &*commands else {
        return Html::default();
    };
    html! {
        <>
            <BugSelect store={commands.store} test_id="inspector-rules" />
            for group in &commands.groups {
                <h4 class="inspector__heading">{ t.translate(&group.heading) }</h4>
                <ArrowKeyGroup>
                    <div class="inspector__commands">
                        for command in &group.commands {
                            <CommandButton command={*command} small=true />
                        }
                    </div>
                </ArrowKeyGroup>
            }
        </>
    }
}
