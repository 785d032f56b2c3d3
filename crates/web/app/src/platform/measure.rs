//! Measures positions and sizes in unzoomed page pixels. Projector mode zooms the page, but
//! browsers report pointer positions and bounding boxes in window pixels.

use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{Element, HtmlElement, MouseEvent, ResizeObserver};
use yew::Callback;

use crate::{platform::browser, state::geometry::Point};

/// The bounding box of an element, in page pixels.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Area {
    /// The top left corner.
    pub corner: Point,
    /// The width and height.
    pub size: Point,
}

/// The number of window pixels per page pixel.
fn zoom_factor() -> f64 {
    let app = browser::document().get_element_by_id("app");
    let app = app.and_then(|app| app.dyn_into::<HtmlElement>().ok());
    let ratio = app.map(|app| {
        let rect = app.get_bounding_client_rect().width();
        rect / f64::from(app.offset_width().max(1))
    });
    ratio.filter(|ratio| *ratio > 0.0).unwrap_or(1.0)
}

/// The bounding box of the element with this id, or `None` if there is no such element.
#[must_use]
pub fn area_by_id(id: &str) -> Option<Area> {
    let element = browser::document().get_element_by_id(id)?;
    Some(area_of(&element))
}

/// The bounding box of `element`, in page pixels.
#[must_use]
pub fn area_of(element: &Element) -> Area {
    let (rect, zoom) = (element.get_bounding_client_rect(), zoom_factor());
    Area {
        corner: Point::new(rect.left() / zoom, rect.top() / zoom),
        size: Point::new(rect.width() / zoom, rect.height() / zoom),
    }
}

/// The pointer position of `event`, in page pixels.
#[must_use]
pub fn pointer_position(event: &MouseEvent) -> Point {
    let zoom = zoom_factor();
    let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
    Point::new(x / zoom, y / zoom)
}

/// Observes the size of the element with a given id, even after the element is replaced.
#[derive(Debug)]
pub struct SizeObserver {
    id: &'static str,
    element: Option<Element>,
    observer: Option<ResizeObserver>,
}

impl SizeObserver {
    /// Creates an observer that calls `changed` on every resize, once [`Self::observe`] has been
    /// called.
    #[must_use]
    pub fn new(id: &'static str, changed: Callback<()>) -> Self {
        let on_resize = Closure::<dyn Fn()>::new(move || changed.emit(())).into_js_value();
        Self { id, element: None, observer: ResizeObserver::new(on_resize.unchecked_ref()).ok() }
    }

    /// Looks up the element by id and observes it. Call this after each render, which may replace
    /// the element.
    pub fn observe(&mut self) {
        let found = browser::document().get_element_by_id(self.id);
        if found == self.element {
            return;
        }
        if let Some(observer) = &self.observer {
            observer.disconnect();
            if let Some(found) = &found {
                observer.observe(found);
            }
        }
        self.element = found;
    }
}
