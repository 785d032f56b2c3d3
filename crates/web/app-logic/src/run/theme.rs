//! The color theme.

use i18n::{Key, key};

/// The color theme.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Theme {
    /// The theme of the operating system.
    #[default]
    Auto,
    /// Dark text on a light background.
    Light,
    /// Light text on a dark background.
    Dark,
}

impl Theme {
    pub const ALL: [Self; 3] = [Self::Auto, Self::Light, Self::Dark];

    /// The key of the theme's label.
    #[must_use]
    pub const fn label_key(self) -> Key {
        match self {
            Self::Auto => key!("theme-auto"),
            Self::Light => key!("theme-light"),
            Self::Dark => key!("theme-dark"),
        }
    }

    /// The identifier used in browser storage, URLs and HTML attributes.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// The theme with this name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|theme| theme.name() == name)
    }

    /// The theme that the theme button switches to next.
    #[must_use]
    pub const fn next(self) -> Self {
        match self {
            Self::Auto => Self::Light,
            Self::Light => Self::Dark,
            Self::Dark => Self::Auto,
        }
    }
}
