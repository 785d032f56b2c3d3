//! Which tabs the side panel offers, and which one it shows.

use super::Tab;
use crate::{
    Model,
    features::{checks::has_report, guide, lessons::course::has_side_panel},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SidePanelView {
    pub tabs: Vec<Tab>,
    /// `None` while the sheet is closed.
    pub selected: Option<Tab>,
    /// Whether the panel is a row of tabs that open a sheet, as on a phone or in a lesson.
    pub is_sheet: bool,
    pub shows_statistics: bool,
}

impl SidePanelView {
    #[must_use]
    pub fn new(model: &Model, is_phone: bool) -> Self {
        let is_sheet = is_phone || has_side_panel(model);
        let tabs: Vec<Tab> =
            Tab::ALL.into_iter().filter(|tab| is_offered(model, *tab, is_phone)).collect();
        let default = tabs.first().copied().filter(|_| !is_sheet);
        let selected = model.side_panel.tab.filter(|tab| tabs.contains(tab)).or(default);
        Self {
            tabs,
            selected,
            is_sheet,
            shows_statistics: model.appearance.details || selected == Some(Tab::Events),
        }
    }
}

fn is_offered(model: &Model, tab: Tab, is_phone: bool) -> bool {
    match tab {
        // A phone has no room for both tabs.
        Tab::Start => guide::is_shown(model) && !(is_phone && model.steps.is_open()),
        Tab::Steps => model.steps.is_open(),
        // Wider layouts always show the logs.
        Tab::Logs => is_phone,
        Tab::Checks => model.side_panel.tab == Some(Tab::Checks) || has_report(model),
        Tab::Store | Tab::Disk | Tab::Client | Tab::Events => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn guide_is_the_default_tab_until_dismissed() {
        let mut model = Model::default();
        model.guide.is_open = true;
        assert_eq!(SidePanelView::new(&model, false).selected, Some(Tab::Start));
        model.side_panel.open(Tab::Start);
        model.guide.is_open = false;
        assert_eq!(SidePanelView::new(&model, false).selected, Some(Tab::Store));
    }

    #[test]
    fn logs_are_a_tab_only_on_a_phone() {
        let mut model = Model::default();
        assert_eq!(SidePanelView::new(&model, true).selected, None);
        model.side_panel.open(Tab::Logs);
        assert_eq!(SidePanelView::new(&model, true).selected, Some(Tab::Logs));
        assert_eq!(SidePanelView::new(&model, false).selected, Some(Tab::Store));
    }

    #[test]
    fn checks_tab_appears_when_opened() {
        let mut model = Model::default();
        assert!(!SidePanelView::new(&model, false).tabs.contains(&Tab::Checks));
        model.side_panel.open(Tab::Checks);
        assert!(SidePanelView::new(&model, false).tabs.contains(&Tab::Checks));
    }
}
