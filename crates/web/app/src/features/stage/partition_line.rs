use std::rc::Rc;

use app_logic::{
    Msg,
    features::stage::{Layout, Point, Segment, StageMsg, path_data},
};
use types::id::StoreId;
use web_sys::Element;
use yew::prelude::*;

/// A shorter drag, in pixels, counts as a click.
const MIN_LENGTH: f64 = 24.0;

/// The position of the pointer on `element`, which fills the stage and may be zoomed.
pub(super) fn pointer_position(event: &MouseEvent, element: &Element) -> Point {
    let rect = element.get_bounding_client_rect();
    let scale = f64::from(element.client_width()) / rect.width().max(1.0);
    Point::new(
        (f64::from(event.client_x()) - rect.left()) * scale,
        (f64::from(event.client_y()) - rect.top()) * scale,
    )
}

#[derive(Properties, PartialEq)]
pub(super) struct PartitionLineProps {
    pub layout: Rc<Layout>,
    pub leader: Option<StoreId>,
    pub onaction: Callback<Msg>,
}

/// The surface on which the user drags a line between the two sides of a new partition.
#[component]
pub(super) fn PartitionLine(props: &PartitionLineProps) -> Html {
    let dragged = use_mut_ref(|| None::<Segment>);
    let rerender = use_force_update();
    let onpointerdown = {
        let dragged = dragged.clone();
        move |event: PointerEvent| {
            let surface: Element = event.target_unchecked_into();
            let _ = surface.set_pointer_capture(event.pointer_id());
            let at = pointer_position(&event, &surface);
            dragged.replace(Some(Segment { from: at, to: at }));
        }
    };
    let onpointermove = {
        let (dragged, rerender) = (dragged.clone(), rerender.clone());
        let (layout, leader) = (props.layout.clone(), props.leader);
        let onaction = props.onaction.clone();
        move |event: PointerEvent| {
            let Some(Segment { from, .. }) = *dragged.borrow() else {
                return;
            };
            let line =
                Segment { from, to: pointer_position(&event, &event.target_unchecked_into()) };
            dragged.replace(Some(line));
            rerender.force_update();
            if line.length() >= MIN_LENGTH {
                onaction.emit(StageMsg::ChooseSide(layout.minority_side(line, leader)).into());
            }
        }
    };
    let onpointerup = {
        let (dragged, rerender) = (dragged.clone(), rerender.clone());
        let layout = props.layout.clone();
        let onaction = props.onaction.clone();
        move |event: PointerEvent| {
            let line = dragged.take().filter(|line| line.length() >= MIN_LENGTH);
            rerender.force_update();
            if line.is_some_and(|line| !layout.minority_side(line, None).is_empty()) {
                onaction.emit(StageMsg::Partition { one_way: event.shift_key() }.into());
            }
        }
    };
    let onpointercancel = {
        let (dragged, onaction) = (dragged.clone(), props.onaction.clone());
        move |_| {
            dragged.take();
            onaction.emit(StageMsg::ChooseSide(Vec::new()).into());
            rerender.force_update();
        }
    };
    let line = *dragged.borrow();
    html! {
        <div class="partition__surface" data-testid="partition-surface"
            {onpointerdown} {onpointermove} {onpointerup} {onpointercancel}>
            if let Some(line) = line {
                <svg class="stage__layer" aria-hidden="true">
                    <path class="partition__drawn-line" data-testid="cutting"
                        d={path_data(&[line.from, line.to])} />
                </svg>
            }
        </div>
    }
}
