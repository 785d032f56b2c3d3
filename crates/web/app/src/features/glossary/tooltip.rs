//! The tooltip, which stays open while the pointer is on it and closes with Escape.

use app_logic::features::glossary::{Explanation, Topic};
use gloo_events::{EventListener, EventListenerOptions, EventListenerPhase};
use gloo_timers::callback::Timeout;
use types::{id::StoreId, raft::LogIndex};
use ui::browser;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::Citations;
use crate::hooks::{use_selector, use_translation, use_window_event};

/// Long enough that a passing pointer opens nothing, and that it can cross the gap to the tooltip.
const DELAY_MS: u32 = 350;
const TOOLTIP_ID: &str = "glossary-tooltip";

/// The explanation of the element under the pointer or with the focus, if it has one.
#[component]
pub fn GlossaryTooltip() -> Html {
    let anchor = use_state_eq(|| None::<Element>);
    let timer = use_mut_ref(|| None::<Timeout>);
    let last_target = use_mut_ref(|| None::<Element>);
    let follow = {
        let anchor = anchor.setter();
        move |event: &Event| {
            let Some(target) = event.target_dyn_into::<Element>() else {
                return;
            };
            if last_target.replace(Some(target.clone())).as_ref() == Some(&target) {
                return;
            }
            let is_on_tooltip = closest(&target, ".glossary-tooltip").is_some();
            *timer.borrow_mut() = (!is_on_tooltip).then(|| {
                let anchor = anchor.clone();
                Timeout::new(DELAY_MS, move || anchor.set(closest(&target, "[data-about]")))
            });
        }
    };
    // `pointerover` would also fire when an element appears under a resting pointer.
    use_window_event("pointermove", follow.clone());
    use_window_event("pointerdown", follow.clone());
    use_window_event("focusin", follow);
    let onclose = use_callback(anchor.setter(), |(), anchor| anchor.set(None));
    html! {
        if let Some(anchor) = &*anchor {
            <Tooltip anchor={anchor.clone()} {onclose} />
        }
    }
}

fn closest(element: &Element, selector: &str) -> Option<Element> {
    element.closest(selector).ok().flatten()
}

fn topic_of(element: &Element) -> Option<Topic> {
    let number = |name| element.get_attribute(name)?.parse::<u64>().ok();
    let key = element.get_attribute("data-about")?;
    if key != "entry" {
        return Some(Topic::Term(key));
    }
    let store = StoreId::try_from(number("data-store")?).ok()?;
    Some(Topic::Entry(store, LogIndex::new(number("data-index")?)))
}

#[derive(Properties, PartialEq)]
struct TooltipProps {
    anchor: Element,
    onclose: Callback<()>,
}

#[component]
fn Tooltip(TooltipProps { anchor, onclose }: &TooltipProps) -> Html {
    let t = use_translation();
    let explanation = use_selector({
        let anchor = anchor.clone();
        move |page| {
            let topic = topic_of(&anchor).filter(|_| anchor.is_connected())?;
            Explanation::new(page, &t, &topic)
        }
    });
    let dialog = closest(anchor, "dialog");
    let slot = use_memo(dialog, |dialog| dialog.as_ref().and_then(DialogSlot::new));
    let node = use_node_ref();
    use_effect_with((anchor.clone(), explanation.is_some()), {
        let (node, onclose) = (node.clone(), onclose.clone());
        move |(anchor, _)| {
            let shown = node.cast().map(|tooltip| Shown::new(&tooltip, anchor, onclose));
            move || drop(shown)
        }
    });
    let Some(explanation) = &*explanation else {
        return Html::default();
    };
    let area = anchor.get_bounding_client_rect();
    let page_height = browser::document().document_element().map_or(0, |page| page.client_height());
    let is_above = area.top() > f64::from(page_height) * 0.6;
    let edge = if is_above { area.top() } else { area.bottom() };
    let tooltip = html! {
        <div ref={node} id={TOOLTIP_ID} popover="manual" role="tooltip" data-testid="about"
            class={classes!("glossary-tooltip", is_above.then_some("glossary-tooltip--above"))}
            style={format!("--x: {:.0}px; --y: {edge:.0}px", area.left())}>
            if let Some(source) = &explanation.source {
                <p>{ &explanation.text }</p>
                <p class="glossary-tooltip__source"><Citations text={source.clone()} /></p>
            } else {
                // A setting's explanation is only a citation.
                <p><Citations text={explanation.text.clone()} /></p>
            }
        </div>
    };
    match &*slot {
        Some(slot) => create_portal(tooltip, slot.0.clone()),
        None => tooltip,
    }
}

/// A place for the tooltip in a dialog, outside of which its links would be inert. A portal to the
/// dialog itself would take over the dialog's events.
struct DialogSlot(Element);

impl DialogSlot {
    fn new(dialog: &Element) -> Option<Self> {
        let slot = browser::document().create_element("div").ok()?;
        slot.set_class_name("glossary-slot");
        dialog.append_child(&slot).ok()?;
        Some(Self(slot))
    }
}

impl Drop for DialogSlot {
    fn drop(&mut self) {
        self.0.remove();
    }
}

/// Ties an open tooltip to its anchor and to the Escape key, until it is dropped.
struct Shown {
    anchor: Element,
    _escape: EventListener,
}

impl Shown {
    fn new(tooltip: &HtmlElement, anchor: &Element, onclose: Callback<()>) -> Self {
        // These calls fail only if the tooltip is already open, or for an invalid attribute name.
        let _ = tooltip.show_popover();
        let _ = anchor.set_attribute("aria-describedby", TOOLTIP_ID);
        // Capture the key, so that it does not also close what is below the tooltip.
        let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
        let escape =
            EventListener::new_with_options(&browser::window(), "keydown", options, move |event| {
                if event.dyn_ref::<KeyboardEvent>().is_some_and(|event| event.key() == "Escape") {
                    event.prevent_default();
                    event.stop_propagation();
                    onclose.emit(());
                }
            });
        Self { anchor: anchor.clone(), _escape: escape }
    }
}

impl Drop for Shown {
    fn drop(&mut self) {
        let _ = self.anchor.remove_attribute("aria-describedby");
    }
}
