use app_logic::{
    features::playback::{PlaybackMsg, SPEEDS},
    text::format::format_speed,
};
use i18n::key;
use ui::{Button, Menu, MenuItem, Variant};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

/// The element ID of the button, to which menus are anchored.
pub(super) const BUTTON_ID: &str = "speed-button";

#[derive(Properties, PartialEq)]
pub struct SpeedButtonProps {
    /// Whether to show only the speed, without the word "Speed".
    #[prop_or_default]
    pub compact: bool,
    /// More items for the end of the menu.
    #[prop_or_default]
    pub children: Html,
}

/// Shows the speed, and opens the menu that changes it.
#[component]
pub fn SpeedButton(SpeedButtonProps { compact, children }: &SpeedButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_open = *use_selector(|page| page.session.is_open());
    let fixed_speed =
        *use_selector(|page| (!page.session.is_auto_speed()).then(|| page.session.speed()));
    let is_expanded = use_state(|| false);
    let toggle = {
        let is_expanded = is_expanded.clone();
        Callback::from(move |_| is_expanded.set(!*is_expanded))
    };
    let close = {
        let is_expanded = is_expanded.clone();
        Callback::from(move |()| is_expanded.set(false))
    };
    let speed = fixed_speed.map_or_else(|| t.t(key!("speed-auto")), format_speed);
    html! {
        <>
            <Button id={BUTTON_ID} variant={Variant::Quiet} test_id="speed-menu" disabled={!is_open}
                expanded={Some(*is_expanded)} onclick={toggle}>
                <span class={compact.then_some("visually-hidden")}>
                    { t.t(key!("speed-prefix")) }
                </span>
                { speed }
            </Button>
            if *is_expanded {
                <Menu label={t.t(key!("speed-label"))} anchor={BUTTON_ID} onclose={close.clone()}>
                    // Choosing any item closes the menu.
                    <div onclick={close.reform(|_| ())}>
                        <MenuItem test_id="speed-auto" checked={Some(fixed_speed.is_none())}
                            onclick={dispatch.on(PlaybackMsg::AutoSpeed)}>
                            { t.t(key!("speed-auto-item")) }
                        </MenuItem>
                        for permille in SPEEDS {
                            <MenuItem test_id={format!("speed-{permille}")}
                                checked={Some(fixed_speed == Some(permille))}
                                onclick={dispatch.on(PlaybackMsg::Speed(permille))}>
                                if permille == 1_000 {
                                    { t.t(key!("speed-real-time")) }
                                } else {
                                    { format_speed(permille) }
                                }
                            </MenuItem>
                        }
                        { children.clone() }
                    </div>
                </Menu>
            }
        </>
    }
}
