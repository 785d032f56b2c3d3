use app_logic::{
    features::playback::{PlayerMsg, Scrubber, Segment},
    text::{decimals::px, format::format_seconds},
};
use i18n::{key, message};
use types::time::VirtualTime;
use ui::browser;
use web_sys::Element;
use yew::prelude::*;

use crate::{
    features::term_class,
    hooks::{use_dispatch, use_selector, use_translation},
};

/// How far the arrow keys and the page keys move, as shares of the run.
const ARROW_STEP: f64 = 0.01;
const PAGE_STEP: f64 = 0.1;

#[derive(Properties, PartialEq)]
pub(super) struct RunScrubberProps {
    /// Emits `true` when a drag starts, and `false` when it ends.
    pub ondrag: Callback<bool>,
}

/// A slider over the whole run, colored by term.
#[component]
pub(super) fn RunScrubber(RunScrubberProps { ondrag }: &RunScrubberProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let node = use_node_ref();
    let scrubber = use_selector(Scrubber::new);
    let is_running = *use_selector(|page| page.session.is_running());
    let seek = dispatch.callback(PlayerMsg::Scrub);

    let onpointermove = {
        let (node, scrubber, seek) = (node.clone(), scrubber.clone(), seek.clone());
        Callback::from(move |event: PointerEvent| {
            if let Some(track) = node.cast::<Element>()
                && track.has_pointer_capture(event.pointer_id())
            {
                seek.emit(scrubber.time_at(pointer_position(&track, &event)));
            }
        })
    };
    let onpointerdown = {
        let (node, scrubber) = (node.clone(), scrubber.clone());
        let (seek, ondrag) = (seek.clone(), ondrag.clone());
        Callback::from(move |event: PointerEvent| {
            if let Some(track) = node.cast::<Element>().filter(|_| event.button() == 0) {
                ondrag.emit(track.set_pointer_capture(event.pointer_id()).is_ok());
                seek.emit(scrubber.time_at(pointer_position(&track, &event)));
            }
        })
    };
    let onkeydown = {
        let scrubber = scrubber.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(at) = key_target(&scrubber, &event).filter(|_| !event.alt_key()) {
                event.prevent_default();
                event.stop_propagation();
                seek.emit(at);
            }
        })
    };
    let seconds = |at: VirtualTime| format_seconds(at.get());
    let left = |at: VirtualTime| format!("left: {}%", px(100.0 * scrubber.position(at)));
    let span = |begin, end| {
        format!("{}; right: {}%", left(begin), px(100.0 - 100.0 * scrubber.position(end)))
    };
    // A screen reader speaks every change of a focused slider, so time must not change its value.
    let spoken = use_mut_ref(|| scrubber.clone());
    if !is_running || browser::focused_element() != node.cast() {
        spoken.replace(scrubber.clone());
    }
    let Scrubber { begin, now, end, .. } = **spoken.borrow();
    let value_text = t.t(message!("scrubber-value", now = seconds(now), end = seconds(end)));
    html! {
        <div ref={node} class="scrubber" role="slider" tabindex="0" data-testid="scrubber"
            aria-label={t.t(key!("scrubber-label"))} aria-valuetext={value_text}
            aria-valuemin={seconds(begin)} aria-valuemax={seconds(end)}
            aria-valuenow={seconds(now)} {onpointerdown} {onpointermove} {onkeydown}
            onlostpointercapture={ondrag.reform(|_| false)}>
            if let Some(at) = scrubber.reloaded_at {
                <span class="scrubber__segment scrubber__segment--unknown"
                    data-testid="before-reload" style={span(scrubber.begin, at)}>
                    <span class="scrubber__note">{ t.t(key!("scrubber-before-reload")) }</span>
                </span>
            }
            for &Segment { begin, end, term } in &scrubber.segments {
                <span class={classes!("scrubber__segment", term.map(term_class))}
                    data-term={term.map(|term| term.get().to_string())}
                    style={span(begin, end)}>
                    if let Some(term) = term {
                        <span class="scrubber__term">
                            { t.t(message!("scrubber-term", term = term.get().to_string())) }
                        </span>
                    }
                </span>
            }
            for at in &scrubber.waypoints {
                <span class="scrubber__moment" style={left(*at)} />
            }
            <span class="scrubber__thumb" style={left(scrubber.now)} />
        </div>
    }
}

/// The pointer's position on the track, from 0 to 1.
fn pointer_position(track: &Element, event: &PointerEvent) -> f64 {
    let bounds = track.get_bounding_client_rect();
    (f64::from(event.client_x()) - bounds.left()) / bounds.width()
}

/// The time to which a key moves the slider, if any.
fn key_target(scrubber: &Scrubber, event: &KeyboardEvent) -> Option<VirtualTime> {
    Some(match event.key().as_str() {
        "ArrowLeft" | "ArrowDown" => scrubber.shifted(-ARROW_STEP),
        "ArrowRight" | "ArrowUp" => scrubber.shifted(ARROW_STEP),
        "PageDown" => scrubber.shifted(-PAGE_STEP),
        "PageUp" => scrubber.shifted(PAGE_STEP),
        "Home" => scrubber.begin,
        "End" => scrubber.end,
        _ => return None,
    })
}
