//! Trigonometric functions, in radians. On wasm32 they come from the browser to reduce binary size.

#[cfg(target_arch = "wasm32")]
pub use js_sys::Math::{atan2, cos, sin};

/// The sine of `angle`. Native fallback for tests.
#[cfg(not(target_arch = "wasm32"))]
#[must_use]
pub fn sin(angle: f64) -> f64 {
    angle.sin()
}

/// The cosine of `angle`. Native fallback for tests.
#[cfg(not(target_arch = "wasm32"))]
#[must_use]
pub fn cos(angle: f64) -> f64 {
    angle.cos()
}

/// The four-quadrant arctangent of `y / x`. Native fallback for tests.
#[cfg(not(target_arch = "wasm32"))]
#[must_use]
pub fn atan2(y: f64, x: f64) -> f64 {
    y.atan2(x)
}
