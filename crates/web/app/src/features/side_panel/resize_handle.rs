//! The draggable left edge of the side panel.

use i18n::key;
use web_sys::Element;
use yew::prelude::*;

use crate::hooks::{use_element_size, use_translation};

/// Leaves the width to the stylesheet.
pub(super) const DEFAULT_WIDTH: u32 = 0;

const MIN_WIDTH: f64 = 300.0;
const MAX_WIDTH: f64 = 900.0;

/// How far an arrow key moves the edge, in pixels.
const KEY_STEP: f64 = 32.0;

#[derive(Debug, Properties, PartialEq)]
pub(super) struct ResizeHandleProps {
    pub panel: NodeRef,
    /// Receives the new width in pixels, or [`DEFAULT_WIDTH`].
    pub onresize: Callback<u32>,
}

#[component]
pub(super) fn ResizeHandle(ResizeHandleProps { panel, onresize }: &ResizeHandleProps) -> Html {
    let t = use_translation();
    let width = use_element_size(panel).width;
    let resize = onresize.reform(|width: f64| width.clamp(MIN_WIDTH, MAX_WIDTH) as u32);

    let onpointerdown = |event: PointerEvent| {
        // Without this, dragging selects text.
        event.prevent_default();
        event.target_unchecked_into::<Element>().set_pointer_capture(event.pointer_id()).ok();
    };
    let onpointermove = {
        let panel = panel.clone();
        let resize = resize.clone();
        move |event: PointerEvent| {
            let handle = event.target_unchecked_into::<Element>();
            if let Some(panel) = panel.cast::<Element>()
                && handle.has_pointer_capture(event.pointer_id())
            {
                let bounds = panel.get_bounding_client_rect();
                // Projector mode zooms the page, so viewport pixels differ from the panel's.
                let zoom = bounds.width() / f64::from(panel.client_width());
                resize.emit((bounds.right() - f64::from(event.client_x())) / zoom);
            }
        }
    };
    let onkeydown = move |event: KeyboardEvent| {
        let new_width = match event.key().as_str() {
            "ArrowLeft" => width + KEY_STEP,
            "ArrowRight" => width - KEY_STEP,
            "Home" => MIN_WIDTH,
            "End" => MAX_WIDTH,
            _ => return,
        };
        event.prevent_default();
        resize.emit(new_width);
    };
    html! {
        <div class="side-panel__handle" data-testid="side-panel-handle" role="separator"
            tabindex="0" aria-orientation="vertical" aria-label={t.t(key!("panel-resize"))}
            aria-valuemin={MIN_WIDTH.to_string()} aria-valuemax={MAX_WIDTH.to_string()}
            aria-valuenow={width.round().to_string()} {onpointerdown} {onpointermove}
            ondblclick={onresize.reform(|_| DEFAULT_WIDTH)} {onkeydown} />
    }
}
