use std::{collections::BTreeSet, rc::Rc};

use app_logic::features::stage::{Fate, Flight, Glyph, Rect, Traffic};
use i18n::key;
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct LegendProps {
    pub traffic: Rc<Traffic>,
    pub rect: Rect,
    pub is_hidden: bool,
}

/// Explains the election timer, and each kind of message once the first one has appeared.
#[function_component]
pub(super) fn Legend(props: &LegendProps) -> Html {
    let t = use_translation();
    let seen = use_mut_ref(BTreeSet::new);
    seen.borrow_mut().extend(props.traffic.flights.iter().map(|flight| match flight.fate {
        Fate::Lost { .. } => Glyph::Lost,
        Fate::InFlight | Fate::Blocked | Fate::Arrived => Glyph::of(&flight.message),
    }));
    let has_seen_minor = use_mut_ref(|| false);
    let is_minor = |flight: &Flight| flight.message.region != props.traffic.region;
    *has_seen_minor.borrow_mut() |= props.traffic.flights.iter().any(is_minor);
    if props.is_hidden {
        return Html::default();
    }
    let glyphs = seen.borrow().clone();
    html! {
        <ul class="legend" style={props.rect.style()} aria-label={t.t(key!("legend-title"))}>
            if !props.traffic.timers.is_empty() {
                <li class="legend__item">
                    <svg class="legend__symbol" viewBox="-4 -4 24 24" aria-hidden="true">
                        <path class="legend__timer" d="M8-1a9 9 0 1 1-9 9" />
                    </svg>
                    { t.t(key!("legend-timer")) }
                </li>
            }
            { for glyphs.into_iter().map(|glyph| html! { <LegendItem {glyph} /> }) }
            if *has_seen_minor.borrow() {
                <li class="legend__item" data-testid="legend-minor">
                    <svg class="legend__symbol" viewBox="-4 -4 24 24" aria-hidden="true">
                        <circle class="legend__minor" cx="8" cy="8" r="5" />
                    </svg>
                    { t.t(key!("legend-minor")) }
                </li>
            }
        </ul>
    }
}

#[derive(Properties, PartialEq)]
struct LegendItemProps {
    glyph: Glyph,
}

#[function_component]
fn LegendItem(&LegendItemProps { glyph }: &LegendItemProps) -> Html {
    let t = use_translation();
    let class = classes!(
        "legend__symbol",
        glyph.is_filled().then_some("legend__symbol--filled"),
        (glyph == Glyph::Lost).then_some("stage__danger"),
    );
    html! {
        <li class="legend__item" data-about={glyph.key().as_str()}>
            <svg {class} viewBox="-4 -4 24 24" aria-hidden="true">
                <circle cx="8" cy="8" r="11" />
                <path d={glyph.path_data()} />
            </svg>
            { t.t(glyph.key()) }
        </li>
    }
}
