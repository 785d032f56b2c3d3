//! The theme and the language of the page.

use protocol::lesson::Text;

use crate::{Effect, session::Session};

pub use i18n::Lang;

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
    pub const fn label_key(self) -> &'static str {
        match self {
            Self::Auto => "theme-auto",
            Self::Light => "theme-light",
            Self::Dark => "theme-dark",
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

/// Display preferences.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Appearance {
    pub theme: Theme,
    pub lang: Lang,
    /// Whether single-character shortcuts work without a modifier key.
    pub letters: bool,
    /// Whether the page is enlarged for a projector.
    pub projector: bool,
    /// Whether the scheduler and the run statistics are always shown.
    pub details: bool,
}

impl Default for Appearance {
    fn default() -> Self {
        Self {
            theme: Theme::default(),
            lang: Lang::default(),
            letters: true,
            projector: false,
            details: false,
        }
    }
}

impl Appearance {
    /// Returns the translation of `text` for the page's language.
    #[must_use]
    pub fn text<'a>(&self, text: &'a Text) -> &'a str {
        self.lang.pick(&text.en, &text.zh)
    }

    pub(crate) fn update(&mut self, msg: AppearanceMsg, session: &mut Session) -> Vec<Effect> {
        match msg {
            AppearanceMsg::Details(on) => {
                self.details = on;
                session.overlay = None;
            }
            AppearanceMsg::Theme(theme) => return self.set_theme(session, theme),
            AppearanceMsg::NextTheme => return self.set_theme(session, self.theme.next()),
            AppearanceMsg::Lang(lang) => {
                self.lang = lang;
                let mut effects = vec![Effect::Lang(lang)];
                if let Some(in_url) = &mut session.setup.lang {
                    *in_url = lang;
                    effects.extend(session.update_url());
                }
                return effects;
            }
            AppearanceMsg::Letters(on) => {
                self.letters = on;
                return vec![Effect::Letters(on)];
            }
            AppearanceMsg::Projector(on) => {
                self.projector = on;
                return vec![Effect::Projector(on)];
            }
        }
        Vec::new()
    }

    fn set_theme(&mut self, session: &mut Session, theme: Theme) -> Vec<Effect> {
        self.theme = theme;
        let mut effects = vec![Effect::Theme(theme)];
        if let Some(in_url) = &mut session.setup.theme {
            *in_url = theme;
            effects.extend(session.update_url());
        }
        effects
    }
}

/// A user action on the page's appearance.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AppearanceMsg {
    /// Shows or hides the scheduler and the run statistics.
    Details(bool),
    /// Changes the theme.
    Theme(Theme),
    /// Switches to the next theme.
    NextTheme,
    /// Changes the language.
    Lang(Lang),
    /// Enables or disables single-character shortcuts.
    Letters(bool),
    /// Sets whether the page is enlarged for a projector.
    Projector(bool),
}
