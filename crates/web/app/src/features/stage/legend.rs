use std::rc::Rc;

use app_logic::features::stage::{Glyph, Rect, Traffic};
use i18n::key;
use types::sorted::SortedSet;
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct LegendProps {
    pub traffic: Rc<Traffic>,
    pub rect: Rect,
    pub is_hidden: bool,
}

/// Explains the election timer, and each mark that needs it once the first one has appeared.
#[component]
pub(super) fn Legend(props: &LegendProps) -> Html {
    let t = use_translation();
    let seen = use_mut_ref(SortedSet::new);
    seen.borrow_mut().extend(props.traffic.unexplained_glyphs());
    if props.is_hidden {
        return Html::default();
    }
    let glyphs: Vec<Glyph> = seen.borrow().iter().copied().collect();
    let items = glyphs.chunk_by(|a, b| a.legend_key() == b.legend_key()).filter_map(|glyphs| {
        let key = glyphs.first()?.legend_key()?;
        Some(html! {
            <li class="legend__item" data-about={key.as_str()}>
                for &glyph in glyphs {
                    <LegendSymbol {glyph} />
                }
                { t.t(key) }
            </li>
        })
    });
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
            { for items }
        </ul>
    }
}

#[derive(Properties, PartialEq)]
struct LegendSymbolProps {
    glyph: Glyph,
}

#[component]
fn LegendSymbol(&LegendSymbolProps { glyph }: &LegendSymbolProps) -> Html {
    let modifier = match glyph {
        Glyph::Routine => Some("legend__symbol--routine"),
        Glyph::OtherRegion => Some("legend__symbol--other-region"),
        Glyph::Lost => Some("stage__danger"),
        _ => glyph.is_filled().then_some("legend__symbol--filled"),
    };
    html! {
        <svg class={classes!("legend__symbol", modifier)} viewBox="-4 -4 24 24" aria-hidden="true">
            <circle cx="8" cy="8" r={if glyph.is_faint() { "5" } else { "11" }} />
            if !glyph.is_faint() {
                <path d={glyph.path_data()} />
            }
        </svg>
    }
}
