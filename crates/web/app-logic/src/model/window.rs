//! The size of the window.

/// The size of the window.
#[derive(Debug, Clone, PartialEq)]
pub struct Window {
    /// Whether the page uses the small layout.
    pub small: bool,
    /// Whether the window is so short that the dock starts collapsed.
    pub low: bool,
    /// The stage's width and height in pixels.
    pub stage: (f64, f64),
}

impl Default for Window {
    fn default() -> Self {
        Self { small: false, low: false, stage: (1084.0, 582.0) }
    }
}
