//! Detects when the user hovers over or focuses a glossary term or log entry that has a tooltip.

use std::{cell::RefCell, rc::Rc};

use types::{id::StoreId, raft::LogIndex};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};
use yew::Callback;

use crate::{
    platform::{browser, measure},
    state::explanation::{Explanation, Topic},
};

/// Installs permanent listeners that call `explain` whenever the hovered or focused term changes.
pub fn install_listeners(explain: Callback<Option<Explanation>>) {
    let last = Rc::new(RefCell::new(None));
    let on_pointer = move |event: Event| {
        let target = event.target().and_then(|target| target.dyn_into().ok());
        let current = target.and_then(|target: Element| explanation_for(&target));
        if last.replace(current.clone()) != current {
            explain.emit(current);
        }
    };
    // Touch needs no listener of its own, because a tap also fires pointer events.
    for name in ["pointerover", "focusin", "focusout"] {
        browser::listen(name, on_pointer.clone());
    }
}

/// The topic of the clicked element, if it has an explanation.
#[must_use]
pub fn clicked_topic(event: &Event) -> Option<Topic> {
    let target: Element = event.target()?.dyn_into().ok()?;
    topic_of(&target.closest("[data-about]").ok()??)
}

fn topic_of(element: &Element) -> Option<Topic> {
    let text = |name: &str| element.get_attribute(name);
    Some(match text("data-about")? {
        entry if entry == "entry" => {
            let number = |name: &str| text(name)?.parse::<u64>().ok();
            let store = StoreId::try_from(number("data-store")?).ok()?;
            Topic::Entry(store, LogIndex::new(number("data-index")?))
        }
        key => Topic::Term(key),
    })
}

fn explanation_for(target: &Element) -> Option<Explanation> {
    let element = target.closest("[data-about]").ok().flatten()?;
    let topic = topic_of(&element)?;
    let area = measure::area_of(&element);
    let page = measure::area_by_id("app").map_or(0.0, |page| page.size.y);
    let is_low = area.corner.y > page * 0.6;
    Some(Explanation {
        topic,
        x: area.corner.x,
        y: area.corner.y + if is_low { 0.0 } else { area.size.y },
        is_above: is_low,
    })
}
