//! Positions and sizes in the page's own pixels. For a projector the page is enlarged, but browsers
//! report pointers and boxes in window pixels.

use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{Element, HtmlElement, MouseEvent, ResizeObserver};
use yew::Callback;

use crate::{platform::browser, state::geometry::Point};

/// The box of an element.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Area {
    /// Its upper left corner.
    pub corner: Point,
    /// Its width and height.
    pub size: Point,
}

/// How many window pixels one page pixel takes.
fn zoom() -> f64 {
    let app = browser::document().get_element_by_id("app");
    let app = app.and_then(|app| app.dyn_into::<HtmlElement>().ok());
    let ratio = app.map(|app| {
        let rect = app.get_bounding_client_rect().width();
        rect / f64::from(app.offset_width().max(1))
    });
    ratio.filter(|ratio| *ratio > 0.0).unwrap_or(1.0)
}

/// The area of the element with this id, if it exists.
#[must_use]
pub fn area(id: &str) -> Option<Area> {
    let element = browser::document().get_element_by_id(id)?;
    Some(area_of(&element))
}

/// The area of an element.
#[must_use]
pub fn area_of(element: &Element) -> Area {
    let (rect, zoom) = (element.get_bounding_client_rect(), zoom());
    Area {
        corner: Point::new(rect.left() / zoom, rect.top() / zoom),
        size: Point::new(rect.width() / zoom, rect.height() / zoom),
    }
}

/// The position of a pointer.
#[must_use]
pub fn pointer(event: &MouseEvent) -> Point {
    let zoom = zoom();
    let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
    Point::new(x / zoom, y / zoom)
}

/// Reports when the element with this id changes its size, even if the element was replaced.
#[derive(Debug)]
pub struct SizeObserver {
    id: &'static str,
    element: Option<Element>,
    observer: Option<ResizeObserver>,
}

impl SizeObserver {
    /// Calls `changed` after the first [`Self::observe`].
    #[must_use]
    pub fn new(id: &'static str, changed: Callback<()>) -> Self {
        let on_resize = Closure::<dyn Fn()>::new(move || changed.emit(())).into_js_value();
        Self {
            id,
            element: None,
            observer: ResizeObserver::new(on_resize.unchecked_ref()).ok(),
        }
    }

    /// Finds the element again, because another one may have replaced it.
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
