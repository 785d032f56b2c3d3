//! The theme and the language of the page.

use protocol::lesson::Text;

use crate::{
    Effect,
    features::request::{Context, Request, Requests},
};

pub use i18n::Lang;

pub use crate::run::theme::Theme;

/// Display preferences.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Appearance {
    pub theme: Theme,
    pub lang: Lang,
    /// Whether single-character shortcuts work without a modifier key.
    pub letters: bool,
}

impl Default for Appearance {
    fn default() -> Self {
        Self { theme: Theme::default(), lang: Lang::default(), letters: true }
    }
}

impl Appearance {
    /// Returns the translation of `text` for the page's language.
    #[must_use]
    pub fn text<'a>(&self, text: &'a Text) -> &'a str {
        self.lang.pick(&text.en, &text.zh)
    }

    pub(crate) fn update(&mut self, msg: AppearanceMsg, _: &Context, requests: &mut Requests) {
        match msg {
            AppearanceMsg::Theme(theme) => {
                self.theme = theme;
                requests.push(Effect::Theme(theme));
                requests.push(Request::UrlAppearance(self.lang, theme));
            }
            AppearanceMsg::HostTheme(theme) => self.theme = theme,
            AppearanceMsg::NextTheme => requests.push(AppearanceMsg::Theme(self.theme.next())),
            AppearanceMsg::Lang(lang) => {
                self.lang = lang;
                requests.push(Effect::Lang(lang));
                requests.push(Request::UrlAppearance(lang, self.theme));
            }
            AppearanceMsg::Letters(on) => {
                self.letters = on;
                requests.push(Effect::Letters(on));
            }
        }
    }
}

/// A user action on the page's appearance.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AppearanceMsg {
    /// Changes the theme.
    Theme(Theme),
    /// Follows the page that hosts the embed. This is not the reader's preference, so is not saved.
    HostTheme(Theme),
    /// Switches to the next theme.
    NextTheme,
    /// Changes the language.
    Lang(Lang),
    /// Enables or disables single-character shortcuts.
    Letters(bool),
}
