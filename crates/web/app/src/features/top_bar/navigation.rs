//! *Learn* and *Debug my lab*. A phone shows them in a menu.

use app_logic::{
    Msg,
    commands::{self, Definition},
};
use i18n::{Key, key};
use ui::{Button, Menu, MenuItem, Variant};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_is_phone, use_translation};

struct Destination {
    /// The start of the element ID and of the test ID.
    id: &'static str,
    label: Key,
    command: &'static Definition,
}

static DESTINATIONS: [Destination; 2] = [
    Destination { id: "learn", label: key!("learn-title"), command: &commands::LEARN },
    Destination { id: "debug", label: key!("debug-title"), command: &commands::DEBUG },
];

/// A phone has no room for the *Share* button either.
static SHARE: Destination =
    Destination { id: "share", label: key!("share-open"), command: &commands::SHARE };

#[component]
pub(super) fn Navigation() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_phone = use_is_phone();
    if is_phone {
        return html! { <NavigationMenu /> };
    }
    html! {
        <nav class="top-bar__navigation" aria-label={t.t(key!("top-bar-menu"))}>
            for Destination { id, label, command } in &DESTINATIONS {
                <Button variant={Variant::Quiet} id={format!("{id}-button")}
                    test_id={format!("{id}-open")}
                    onclick={dispatch.on(Msg::Run(command.command()))}>
                    { t.t(*label) }
                </Button>
            }
        </nav>
    }
}

#[component]
fn NavigationMenu() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_open = use_state(|| false);
    let set_open = {
        let is_open = is_open.clone();
        Callback::from(move |value| is_open.set(value))
    };
    let items = DESTINATIONS.iter().chain([&SHARE]).map(|Destination { id, label, command }| {
        let dispatch = dispatch.clone();
        let onclick = set_open.reform(move |_| {
            dispatch.send(Msg::Run(command.command()));
            false
        });
        html! {
            <MenuItem icon={command.icon} test_id={format!("{id}-open")} {onclick}>
                { t.t(*label) }
            </MenuItem>
        }
    });
    html! {
        <nav class="top-bar__navigation" aria-label={t.t(key!("top-bar-menu"))}>
            <Button variant={Variant::Quiet} test_id="navigation-menu" expanded={*is_open}
                onclick={set_open.reform(|_| true)}>
                { t.t(key!("top-bar-menu")) }
            </Button>
            if *is_open {
                <Menu label={t.t(key!("top-bar-menu"))} onclose={set_open.reform(|()| false)}>
                    { for items }
                </Menu>
            }
        </nav>
    }
}
