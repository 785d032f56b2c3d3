//! The way from an injected bug to its demo.

use app_logic::features::bugs::open_demo;
use i18n::key;
use ui::Button;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_translation};

#[derive(Properties, PartialEq)]
pub struct WatchItFailProps {
    /// The name of a bug that has a demo.
    pub bug: AttrValue,
}

/// Opens the demo of a bug. Most bugs do no harm until a particular fault exposes them.
#[component]
pub fn WatchItFail(WatchItFailProps { bug }: &WatchItFailProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    html! {
        <Button icon="play" test_id="bug-watch" onclick={dispatch.on(open_demo(bug))}>
            { t.t(key!("bugs-watch")) }
        </Button>
    }
}
