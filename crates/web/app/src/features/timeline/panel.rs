use std::rc::Rc;

use app_logic::features::{
    playback::PlayerMsg,
    timeline::{
        Diagram, HEADER_HEIGHT, TimelineMsg, message_filter::MessageFilter,
        viewport::ViewportChange,
    },
};
use i18n::key;
use protocol::Goal;
use ui::{Button, Choice, IconButton, Select, Variant};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::SpaceTimeDiagram;
use crate::hooks::{use_dispatch, use_selector, use_translation};

/// How far the arrow keys and the button scroll, in pixels.
const KEY_SCROLL: f64 = 80.0;
const BUTTON_SCROLL: f64 = 240.0;
/// A pointer that moves farther than this many pixels drags instead of clicking.
const DRAG_THRESHOLD: i32 = 3;

/// The space-time diagram of the displayed run, with its filter and zoom.
#[component]
pub fn Timeline() -> Html {
    let t = use_translation();
    let diagram = use_selector(|page| Diagram::of_displayed_run(page).map(Rc::new));
    html! {
        <section class="timeline" translate="no" aria-label={t.t(key!("timeline-title"))}>
            <Tools />
            if let Some(diagram) = (*diagram).clone() {
                <Viewport {diagram} />
            }
        </section>
    }
}

#[component]
fn Tools() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let filter = *use_selector(|page| page.timeline.filter);
    let is_default = *use_selector(|page| page.timeline.shown_viewport(&page.session).is_default());
    let is_recording = *use_selector(|page| page.session.shows_recording());
    let has_all_messages = *use_selector(|page| page.session.history().timeline.has_all_messages());
    let all = Choice { value: "".into(), label: t.t(key!("timeline-all-messages")).into() };
    let options: Vec<Choice> = std::iter::once(all)
        .chain(MessageFilter::ALL.map(|filter| Choice {
            value: filter.key().as_str().into(),
            label: t.t(filter.key()).into(),
        }))
        .collect();
    let onchange = dispatch.callback(|key: String| {
        TimelineMsg::Filter(
            MessageFilter::ALL.into_iter().find(|filter| filter.key().as_str() == key),
        )
    });
    let change = |change| dispatch.on(TimelineMsg::Viewport(change));
    html! {
        <div class="timeline__tools">
            <Select class="timeline__filter" test_id="timeline-filter" {options} {onchange}
                label={t.t(key!("timeline-filter"))}
                value={filter.map_or("", |filter| filter.key().as_str())} />
            <span class="timeline__note">
                if !has_all_messages {
                    { t.t(key!("timeline-too-fast")) }
                }
            </span>
            <IconButton icon="earlier" label={t.t(key!("timeline-back"))}
                test_id="timeline-back" onclick={change(ViewportChange::Back(BUTTON_SCROLL))} />
            <IconButton icon="minus" label={t.t(key!("timeline-smaller"))}
                test_id="timeline-smaller" onclick={change(ViewportChange::Zoom(0.5, 0.0))} />
            <IconButton icon="plus" label={t.t(key!("timeline-larger"))}
                test_id="timeline-larger" onclick={change(ViewportChange::Zoom(2.0, 0.0))} />
            <Button variant={Variant::Quiet} test_id="timeline-live" disabled={is_default}
                onclick={change(ViewportChange::Live)}>
                { t.t(if is_recording { key!("timeline-end") } else { key!("timeline-live") }) }
            </Button>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ViewportProps {
    diagram: Rc<Diagram>,
}

/// A click seeks, and so does a drag along the axis. Other drags scroll, and the wheel zooms.
#[component]
fn Viewport(ViewportProps { diagram }: &ViewportProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let node = use_node_ref();
    let pressed_x = use_mut_ref(|| 0);
    let change = dispatch.callback(TimelineMsg::Viewport);
    let seek = {
        let projection = diagram.projection.clone();
        dispatch.callback(move |pointer: Pointer| {
            PlayerMsg::GoTo(Goal::Time(projection.time_before_edge(pointer.from_right)))
        })
    };
    let onpointerdown = {
        let pressed_x = pressed_x.clone();
        move |event: PointerEvent| *pressed_x.borrow_mut() = event.client_x()
    };
    let onpointermove = {
        let (node, seek, change) = (node.clone(), seek.clone(), change.clone());
        move |event: PointerEvent| {
            if event.buttons() & 1 == 0 || event.movement_x() == 0 {
                return;
            }
            let pointer = Pointer::new(&node, &event);
            if pointer.from_top < HEADER_HEIGHT {
                seek.emit(pointer);
            } else {
                change.emit(ViewportChange::Back(f64::from(event.movement_x())));
            }
        }
    };
    let onclick = {
        let node = node.clone();
        move |event: MouseEvent| {
            if (event.client_x() - *pressed_x.borrow()).abs() <= DRAG_THRESHOLD {
                seek.emit(Pointer::new(&node, &event));
            }
        }
    };
    // In an embed, the wheel scrolls the host page.
    let onwheel = use_selector(|page| !page.session.setup.embed).then(|| {
        let node = node.clone();
        change.reform(move |event: WheelEvent| wheel_change(&event, Pointer::new(&node, &event)))
    });
    let onkeydown = move |event: KeyboardEvent| {
        if let Some(key_change) = key_change(&event.key()) {
            event.prevent_default();
            event.stop_propagation();
            change.emit(key_change);
        }
    };
    html! {
        <div ref={node} class="timeline__viewport" role="group" tabindex="0" data-testid="timeline"
            data-scale={diagram.projection.scale.to_string()}
            aria-label={t.t(key!("timeline-view"))}
            {onpointerdown} {onpointermove} {onclick} {onwheel} {onkeydown}>
            <div id="timeline"><SpaceTimeDiagram diagram={diagram.clone()} /></div>
        </div>
    }
}

/// A position within the diagram, in CSS pixels.
#[derive(Clone, Copy, Default)]
struct Pointer {
    from_right: f64,
    from_top: f64,
}

impl Pointer {
    fn new(viewport: &NodeRef, event: &MouseEvent) -> Self {
        let Some(viewport) = viewport.cast::<HtmlElement>() else {
            return Self::default();
        };
        let bounds = viewport.get_bounding_client_rect();
        // Projector mode zooms the page, and client coordinates include that zoom.
        let zoom = bounds.width() / f64::from(viewport.offset_width().max(1));
        let x = (f64::from(event.client_x()) - bounds.left()) / zoom;
        let y = (f64::from(event.client_y()) - bounds.top()) / zoom;
        Self {
            from_right: (f64::from(viewport.client_width()) - x).max(0.0),
            from_top: y + f64::from(viewport.scroll_top()),
        }
    }
}

fn wheel_change(event: &WheelEvent, pointer: Pointer) -> ViewportChange {
    if event.shift_key() || event.delta_x().abs() > event.delta_y().abs() {
        return ViewportChange::Back(-(event.delta_x() + event.delta_y()));
    }
    let delta = event.delta_y().clamp(-150.0, 150.0);
    ViewportChange::Zoom((900.0 - delta) / (900.0 + delta), pointer.from_right)
}

fn key_change(key: &str) -> Option<ViewportChange> {
    Some(match key {
        "ArrowLeft" => ViewportChange::Back(KEY_SCROLL),
        "ArrowRight" => ViewportChange::Back(-KEY_SCROLL),
        "+" => ViewportChange::Zoom(2.0, 0.0),
        "-" => ViewportChange::Zoom(0.5, 0.0),
        "End" => ViewportChange::Live,
        _ => return None,
    })
}
