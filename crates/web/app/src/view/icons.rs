//! Icons: one SVG sprite in the page, and references to it.

use yew::prelude::*;

const SPRITE: &str = include_str!("../../../../../www/icons.svg");

/// Renders the SVG sprite. The page must include it exactly once.
pub fn sprite() -> Html {
    Html::from_html_unchecked(AttrValue::from(SPRITE))
}

/// Renders the 16-pixel icon `name` from the sprite.
pub fn icon(name: &str) -> Html {
    html! {
        <svg class="ic" aria-hidden="true"><use href={format!("#i-{name}")} /></svg>
    }
}

/// The icon of a role.
pub fn role_icon(role: types::raft::Role) -> Html {
    let name = crate::i18n::variants::role_name(role);
    html! {
        <svg class="ic rg" aria-hidden="true"><use href={format!("#i-r-{name}")} /></svg>
    }
}

pub fn logo() -> Html {
    html! {
        <svg class="logo" viewBox="0 0 24 24" width="24" height="24" aria-hidden="true">
            <rect x="2" y="4" width="20" height="4.4" rx="2.2" class="t1" />
            <rect x="2" y="9.8" width="20" height="4.4" rx="2.2" class="t2" />
            <rect x="2" y="15.6" width="20" height="4.4" rx="2.2" class="t3" />
            <path d="M7 2.6v18.8M17 2.6v18.8" />
        </svg>
    }
}
