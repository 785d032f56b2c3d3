//! Updates panels, dialogs and the appearance of the page.

use crate::{
    Effect, Model, Overlay,
    features::{
        settings::appearance::{Lang, Theme},
        stage::Tool,
    },
    model::forms::Forms,
};

/// A user action on the page's layout or appearance.
#[derive(Debug, Clone, PartialEq)]
pub enum PageMsg {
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
    /// Dismisses the notice with this number.
    Dismiss(u64),
}

impl Model {
    pub(crate) fn update_page(&mut self, msg: PageMsg) -> Vec<Effect> {
        match msg {
            PageMsg::Details(on) => self.details = on,
            PageMsg::Theme(theme) => return self.set_theme(theme),
            PageMsg::NextTheme => return self.set_theme(self.appearance.theme.next()),
            PageMsg::Lang(lang) => {
                self.appearance.lang = lang;
                let named = self.session.setup.lang.as_mut().map(|named| *named = lang);
                let url_update = named.and_then(|()| self.session.update_url());
                return std::iter::once(Effect::Lang(lang)).chain(url_update).collect();
            }
            PageMsg::Letters(on) => {
                self.appearance.letters = on;
                return vec![Effect::Letters(on)];
            }
            PageMsg::Projector(on) => {
                self.appearance.projector = on;
                return vec![Effect::Projector(on)];
            }
            PageMsg::Dismiss(number) => {
                self.session.notices.retain(|notice| notice.number != number)
            }
        }
        Vec::new()
    }

    fn set_theme(&mut self, theme: Theme) -> Vec<Effect> {
        self.appearance.theme = theme;
        let named = self.session.setup.theme.as_mut().map(|named| *named = theme);
        let url_update = named.and_then(|()| self.session.update_url());
        let theme = std::iter::once(Effect::Theme(theme));
        theme.chain(url_update).collect()
    }

    pub(crate) fn open_overlay(&mut self, overlay: Overlay) -> Vec<Effect> {
        if self.overlay.as_ref() == Some(&overlay) {
            self.overlay = None;
            return Vec::new();
        }
        // Keep the form input for a confirmation dialog, because its command may need that input.
        if !matches!(overlay, Overlay::Confirm(_)) {
            self.dialogs.forms = Forms::default();
        }
        match &overlay {
            Overlay::StoreMenu(store) if self.stage.partition.tool == Tool::Select => {
                self.stage.selected = Some(*store);
            }
            _ => {}
        }
        let effects = match overlay {
            Overlay::Finder => self.query_finder(),
            Overlay::Lessons => self.fetch_lessons(),
            Overlay::Scenarios => self.fetch_tests().into_iter().collect(),
            _ => Vec::new(),
        };
        self.overlay = Some(overlay);
        effects
    }
}
