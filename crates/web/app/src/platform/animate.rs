//! Bindings for the Web Animations API, which `web-sys` exposes only behind a compiler flag.

use js_sys::{Array, Object};
use wasm_bindgen::prelude::*;
use web_sys::Element;

use crate::{platform::browser::set_property, state::decimals::px};

#[wasm_bindgen]
extern "C" {
    type Animated;

    #[wasm_bindgen(method)]
    fn animate(this: &Animated, keyframes: &Object, options: &Object) -> Animation;

    #[wasm_bindgen(method, js_name = getAnimations)]
    fn animations(this: &Animated) -> Array;

    /// A running or finished animation.
    #[derive(Debug)]
    pub type Animation;

    /// Cancels the animation and removes its effects.
    #[wasm_bindgen(method)]
    pub fn cancel(this: &Animation);

    #[wasm_bindgen(method, setter, js_name = startTime)]
    fn set_start_time(this: &Animation, real_ms: f64);
}

/// Whether an animation currently affects `element`.
#[must_use]
pub fn is_animated(element: &Element) -> bool {
    element.unchecked_ref::<Animated>().animations().length() > 0
}

/// When an animation starts and how long it takes.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Span {
    /// The start time in real milliseconds, on the `performance.now()` clock.
    pub begin_ms: f64,
    /// The duration in real milliseconds.
    pub ms: f64,
}

/// Real milliseconds between animation steps. Each step costs a repaint, and about 30 per second
/// look smooth.
const STEP_MS: f64 = 32.5;

impl Span {
    /// The number of evenly spaced animation steps in this span.
    #[must_use]
    pub fn step_count(self) -> f64 {
        (self.ms / STEP_MS).round().max(1.0)
    }
}

/// A property, and its value at each keyframe.
pub type Values<'a> = (&'static str, &'a [String]);

/// The factor by which an animation's duration is extended, so that the next animation replaces it
/// before it finishes. This avoids the script execution that finishing would trigger.
const DURATION_PADDING_FACTOR: f64 = 2.0;

/// Animates properties of `element` during `span`. The final values persist until the animation is
/// canceled. `offsets` are the keyframe positions, from 0 to 1.
#[must_use]
pub fn animate(element: &Element, values: &[Values<'_>], offsets: &[f64], span: Span) -> Animation {
    let keyframes = Object::new();
    for (name, values) in values {
        let values = values.iter().chain(values.last());
        let values: Array = values.map(|value| JsValue::from_str(value)).collect();
        set_property(&keyframes, name, &values);
    }
    let offsets = offsets.iter().map(|at| at / DURATION_PADDING_FACTOR).chain([1.0]);
    let offsets: Array = offsets.map(JsValue::from_f64).collect();
    set_property(&keyframes, "offset", &offsets);
    let options = Object::new();
    let step_count = span.step_count() * DURATION_PADDING_FACTOR;
    let duration = span.ms * DURATION_PADDING_FACTOR;
    let easing = format!("steps({})", px(step_count));
    set_property(&options, "duration", &duration.into());
    set_property(&options, "easing", &easing.into());
    set_property(&options, "fill", &"both".into());
    let animation = element.unchecked_ref::<Animated>().animate(&keyframes, &options);
    animation.set_start_time(span.begin_ms);
    animation
}
