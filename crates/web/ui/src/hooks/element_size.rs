//! Observes the size of an element.

use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{Element, ResizeObserver};
use yew::prelude::*;

/// A size in CSS pixels, before the zoom of projector mode.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Size {
    pub width: f64,
    pub height: f64,
}

/// Returns the inner size of the element behind `node`, which the component must always render. The
/// size is zero during the first render.
#[hook]
pub fn use_element_size(node: &NodeRef) -> Size {
    let size = use_state_eq(Size::default);
    let setter = size.setter();
    use_effect_with(node.clone(), move |node| {
        let observer =
            node.cast::<Element>().and_then(|element| SizeObserver::new(element, setter));
        move || drop(observer)
    });
    *size
}

struct SizeObserver {
    observer: ResizeObserver,
    _onresize: Closure<dyn Fn()>,
}

impl SizeObserver {
    fn new(element: Element, size: UseStateSetter<Size>) -> Option<Self> {
        let target = element.clone();
        let measure = move || {
            let width = element.client_width().into();
            let height = element.client_height().into();
            size.set(Size { width, height });
        };
        // The observer's first report would come too late for the first paint.
        measure();
        let onresize = Closure::<dyn Fn()>::new(measure);
        let observer = ResizeObserver::new(onresize.as_ref().unchecked_ref()).ok()?;
        observer.observe(&target);
        Some(Self { observer, _onresize: onresize })
    }
}

impl Drop for SizeObserver {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}
