//! Functions of angles, in radians. Browsers have them, so the page's program brings none along.

#[cfg(target_arch = "wasm32")]
pub use js_sys::Math::{atan2, cos, sin};

/// The sine, for tests.
#[cfg(not(target_arch = "wasm32"))]
#[must_use]
pub fn sin(angle: f64) -> f64 {
    angle.sin()
}

/// The cosine, for tests.
#[cfg(not(target_arch = "wasm32"))]
#[must_use]
pub fn cos(angle: f64) -> f64 {
    angle.cos()
}

/// The angle of a direction, for tests.
#[cfg(not(target_arch = "wasm32"))]
#[must_use]
pub fn atan2(y: f64, x: f64) -> f64 {
    y.atan2(x)
}
