//! The one component that draws outside of Yew: messages move at the display's refresh rate, while
//! frames arrive only about ten times per second.

use std::{
    cell::{Cell, RefCell},
    rc::Rc,
};

use app_logic::{
    Msg,
    cluster::messages::MessageKey,
    features::stage::{
        Annotations, Layout, MessageMsg, Motion, Picture, Point, Surroundings, Traffic,
    },
};
use gloo_events::{EventListener, EventListenerOptions};
use gloo_render::{AnimationFrame, request_animation_frame};
use gloo_timers::callback::Timeout;
use ui::{
    browser::{now_ms, window},
    hooks::Translator,
};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlCanvasElement};
use yew::prelude::*;

use super::{painter::Painter, partition_line::pointer_position};
use crate::hooks::{
    use_media_query, use_pixel_ratio, use_reduced_motion, use_selector, use_translation,
};

/// While the page rests, the time between two pictures that have only heartbeats and timers.
/// Without a GPU, any picture is expensive, and a tab stays open for hours.
const RESTING_INTERVAL_MS: u32 = 50;
/// The events that show that someone is using the page.
const INPUT_EVENTS: [&str; 4] = ["pointermove", "pointerdown", "keydown", "wheel"];

#[derive(Properties, PartialEq)]
pub(super) struct MotionCanvasProps {
    pub layout: Rc<Layout>,
    pub annotations: Rc<Annotations>,
    pub traffic: Rc<Traffic>,
    /// The element that receives the pointer events, which pass through the canvas.
    pub stage: NodeRef,
    pub onaction: Option<Callback<Msg>>,
}

#[component]
pub(super) fn MotionCanvas(props: &MotionCanvasProps) -> Html {
    let canvas = use_node_ref();
    let t = use_translation();
    let animation = use_mut_ref(|| Animation::new(t.clone()));
    let is_reduced = use_reduced_motion();
    let appearance = use_selector(|page| page.appearance.clone());
    let is_dark = use_media_query("(prefers-color-scheme: dark)");
    let pixel_ratio = use_pixel_ratio();

    {
        let (canvas, animation) = (canvas.clone(), animation.clone());
        let inputs = (props.layout.clone(), t, appearance, is_dark, pixel_ratio);
        use_effect_with(inputs, move |(layout, t, ..)| {
            animation.borrow_mut().translator = t.clone();
            let canvas = canvas.cast::<HtmlCanvasElement>().expect("the canvas is mounted");
            let start = {
                let (canvas, layout) = (canvas.clone(), layout.clone());
                move || {
                    animation.borrow_mut().painter = Painter::new(canvas.clone(), &layout);
                    draw(&animation);
                }
            };
            start();
            // When the browser's graphics process restarts, the context loses its scale and styles.
            let listener = EventListener::new(&canvas, "contextrestored", move |_| start());
            move || drop(listener)
        });
    }
    {
        let animation = animation.clone();
        let inputs = (props.traffic.clone(), props.annotations.clone());
        use_effect_with(inputs, move |(traffic, annotations)| {
            animation.borrow_mut().push(traffic, annotations, is_reduced);
            if animation.borrow().next_draw.is_none() {
                draw(&animation);
            }
        });
    }
    {
        let animation = animation.clone();
        use_effect_with((), move |()| {
            let listeners = INPUT_EVENTS.map(|name| {
                let animation = animation.clone();
                let on_input = move |_: &Event| animation.borrow_mut().last_input_ms = now_ms();
                let options = EventListenerOptions::run_in_capture_phase();
                EventListener::new_with_options(&window(), name, options, on_input)
            });
            move || drop(listeners)
        });
    }
    {
        let stage = props.stage.clone();
        use_effect_with(props.onaction.clone(), move |onaction| {
            let listeners = stage
                .cast::<Element>()
                .zip(onaction.clone())
                .map(|(stage, onaction)| listen_for_clicks(&stage, animation, onaction));
            move || drop(listeners)
        });
    }

    html! { <canvas ref={canvas} class="stage__layer" aria-hidden="true" /> }
}

/// Selects the message that was under the pointer when the click began, as it has moved since.
fn listen_for_clicks(
    stage: &Element,
    animation: Rc<RefCell<Animation>>,
    onaction: Callback<Msg>,
) -> [EventListener; 2] {
    let pressed = Rc::new(Cell::new(None));
    let press = {
        let (element, pressed) = (stage.clone(), pressed.clone());
        EventListener::new(stage, "pointerdown", move |event| {
            let point = pointer_position(event.unchecked_ref(), &element);
            pressed.set(animation.borrow().moving_message_at(point));
        })
    };
    let click = EventListener::new(stage, "click", move |_| {
        if let Some(key) = pressed.take() {
            onaction.emit(MessageMsg::Select(key).into());
        }
    });
    [press, click]
}

struct Animation {
    translator: Translator,
    motion: Motion,
    annotations: Rc<Annotations>,
    painter: Option<Painter>,
    picture: Picture,
    is_running: bool,
    last_input_ms: f64,
    next_draw: Option<ScheduledDraw>,
}

/// Dropping it cancels the drawing.
enum ScheduledDraw {
    NextRefresh { _handle: AnimationFrame },
    Later { _handle: Timeout },
}

impl Animation {
    fn new(translator: Translator) -> Self {
        Self {
            translator,
            motion: Motion::default(),
            annotations: Rc::default(),
            painter: None,
            picture: Picture::default(),
            is_running: false,
            last_input_ms: now_ms(),
            next_draw: None,
        }
    }

    fn push(&mut self, traffic: &Rc<Traffic>, annotations: &Rc<Annotations>, is_reduced: bool) {
        let is_on_screen = self.painter.as_ref().is_some_and(Painter::is_on_screen);
        self.motion.push(traffic, now_ms(), is_reduced || !is_on_screen);
        self.annotations = Rc::clone(annotations);
        self.is_running = traffic.is_running;
    }

    /// While time is paused, the messages' buttons handle the pointer instead.
    fn moving_message_at(&self, point: Point) -> Option<MessageKey> {
        let layout = self.painter.as_ref().filter(|_| self.is_running)?.layout();
        self.picture.message_at(point, layout)
    }
}

/// Draws the current picture, and schedules the next one for as long as anything moves.
fn draw(shared: &Rc<RefCell<Animation>>) {
    let animation = &mut *shared.borrow_mut();
    let Some(painter) = &mut animation.painter else {
        return;
    };
    let real_ms = now_ms();
    let around = Surroundings {
        layout: painter.layout(),
        annotations: &animation.annotations,
        locale: &animation.translator,
    };
    animation.picture = animation.motion.picture(real_ms, around);
    painter.paint(&animation.picture, real_ms);

    // The weak reference ends the loop when the component is unmounted.
    let weak = Rc::downgrade(shared);
    let draw_again = move || {
        if let Some(shared) = weak.upgrade() {
            draw(&shared);
        }
    };
    animation.next_draw = if !animation.motion.is_animating(real_ms) {
        None
    } else if animation.motion.may_rest(real_ms - animation.last_input_ms) {
        Some(ScheduledDraw::Later { _handle: Timeout::new(RESTING_INTERVAL_MS, draw_again) })
    } else {
        Some(ScheduledDraw::NextRefresh { _handle: request_animation_frame(move |_| draw_again()) })
    };
}
