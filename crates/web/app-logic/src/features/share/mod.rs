//! Links to a moment of a run.

pub(crate) mod update;

/// The state of the *Share* dialog.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Share {
    /// The part of the share URL that identifies the point in time, or `None` until the user
    /// requests a link.
    pub link: Option<String>,
    /// The text that the user most recently copied to the clipboard.
    pub copied: Option<String>,
}
