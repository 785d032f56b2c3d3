//! Opens a store's context menu on a long press. Browsers on iOS and iPadOS do not fire a
//! `contextmenu` event for a long press, so the page detects it from pointer events.

use std::{cell::Cell, rc::Rc};

use wasm_bindgen::JsCast;
use web_sys::{Element, Event, EventTarget, MouseEvent, MouseEventInit, PointerEvent};

use crate::platform::browser;

/// The duration of a long press, in milliseconds.
const LONG_PRESS_MS: i32 = 400;
/// Maximum movement during a long press, in pixels.
const MOVE_TOLERANCE_PX: i32 = 10;
/// Matches the stores that accept a long press. None do while the partition tool is active, because
/// a touch then draws the partition line.
const STORE_SELECTOR: &str = ".stage:not(.is-partitioning) .store";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum TouchState {
    /// No store is being pressed.
    Idle,
    /// A store is being pressed: the touch's sequence number and its position in pixels.
    Pressing(u32, i32, i32),
    /// The long press has opened the menu, and the finger is still down.
    Done,
}

/// Installs permanent listeners that detect long presses.
pub fn listen_for_long_press() {
    let finger = Rc::new(Cell::new(TouchState::Idle));
    let count = Rc::new(Cell::new(0));
    let down = finger.clone();
    browser::listen("pointerdown", move |event: PointerEvent| {
        down.set(TouchState::Idle);
        let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        let store = target.and_then(|target| target.closest(STORE_SELECTOR).ok().flatten());
        if let Some(store) = store.filter(|_| event.pointer_type() == "touch") {
            count.set(count.get() + 1);
            let pressing = TouchState::Pressing(count.get(), event.client_x(), event.client_y());
            down.set(pressing);
            let finger = down.clone();
            browser::set_timeout(LONG_PRESS_MS, move || {
                if finger.get() == pressing {
                    finger.set(TouchState::Done);
                    dispatch_context_menu_event(&store, &event);
                }
            });
        }
    });
    let moved = finger.clone();
    browser::listen("pointermove", move |event: PointerEvent| {
        if let TouchState::Pressing(_, x, y) = moved.get()
            && (event.client_x() - x).abs().max((event.client_y() - y).abs()) > MOVE_TOLERANCE_PX
        {
            moved.set(TouchState::Idle);
        }
    });
    for name in ["pointerup", "pointercancel"] {
        let lifted = finger.clone();
        browser::listen(name, move |_: PointerEvent| {
            if lifted.get() != TouchState::Done {
                lifted.set(TouchState::Idle);
            }
        });
    }
    // Suppress the native events for the same touch, which would close the menu again.
    for name in ["click", "contextmenu"] {
        let after = finger.clone();
        browser::listen(name, move |event: Event| {
            if event.is_trusted() && after.get() == TouchState::Done {
                event.prevent_default();
                event.stop_propagation();
            }
        });
    }
}

fn dispatch_context_menu_event(store: &EventTarget, touch: &PointerEvent) {
    let init = MouseEventInit::new();
    init.set_bubbles(true);
    init.set_cancelable(true);
    init.set_client_x(touch.client_x());
    init.set_client_y(touch.client_y());
    if let Ok(event) = MouseEvent::new_with_mouse_event_init_dict("contextmenu", &init) {
        let _ = store.dispatch_event(&event);
    }
}
