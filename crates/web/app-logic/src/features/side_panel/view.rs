//! Which tabs the side panel offers, and which one it shows.

use super::Tab;
use crate::{
    Page,
    features::{checks::has_report, guide, lessons::course::has_side_panel, script},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SidePanelView {
    pub tabs: Vec<Tab>,
    /// `None` while the sheet is closed.
    pub selected: Option<Tab>,
    /// Whether the panel is a row of tabs that open a sheet, as on a phone or in a lesson.
    pub is_sheet: bool,
    /// Whether the guide's current step is above the tabs, as on a phone.
    pub has_guide_line: bool,
}

impl SidePanelView {
    #[must_use]
    pub fn new(page: &Page, is_phone: bool) -> Self {
        let is_sheet = is_phone || has_side_panel(page);
        let tabs: Vec<Tab> =
            Tab::ALL.into_iter().filter(|tab| is_offered(page, *tab, is_phone)).collect();
        let default = tabs.first().copied().filter(|_| !is_sheet);
        let selected = page.side_panel.tab.filter(|tab| tabs.contains(tab)).or(default);
        // The guide leads into *Step by step*, so it also leads on from there.
        let has_guide_line =
            is_phone && guide::is_shown(page) && selected.is_none_or(|tab| tab == Tab::Steps);
        Self { tabs, selected, is_sheet, has_guide_line }
    }
}

fn is_offered(page: &Page, tab: Tab, is_phone: bool) -> bool {
    match tab {
        Tab::Start => guide::is_shown(page) && !is_phone,
        Tab::Script => script::editable(&page.session).is_some(),
        Tab::Steps => page.steps.is_open(),
        // Wider layouts always show the logs.
        Tab::Logs => is_phone,
        Tab::Checks => page.side_panel.tab == Some(Tab::Checks) || has_report(page),
        Tab::Store | Tab::Disk | Tab::Data | Tab::Events => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Model;

    #[test]
    fn guide_is_the_default_tab_until_dismissed() {
        let mut model = Model::default();
        model.guide.is_open = true;
        assert_eq!(SidePanelView::new(&model, false).selected, Some(Tab::Start));
        model.side_panel.tab = Some(Tab::Start);
        model.guide.is_open = false;
        assert_eq!(SidePanelView::new(&model, false).selected, Some(Tab::Data));
    }

    #[test]
    fn guide_is_a_line_on_a_phone_unless_a_sheet_needs_the_room() {
        let mut model = Model::default();
        model.guide.is_open = true;
        model.side_panel.tab = Some(Tab::Start);
        let view = SidePanelView::new(&model, true);
        assert!(view.has_guide_line && view.selected.is_none());
        assert!(!SidePanelView::new(&model, false).has_guide_line);
        model.side_panel.tab = Some(Tab::Data);
        assert!(!SidePanelView::new(&model, true).has_guide_line);
    }

    #[test]
    fn logs_are_a_tab_only_on_a_phone() {
        let mut model = Model::default();
        assert_eq!(SidePanelView::new(&model, true).selected, None);
        model.side_panel.tab = Some(Tab::Logs);
        assert_eq!(SidePanelView::new(&model, true).selected, Some(Tab::Logs));
        assert_eq!(SidePanelView::new(&model, false).selected, Some(Tab::Data));
    }

    #[test]
    fn checks_tab_appears_when_opened() {
        let mut model = Model::default();
        assert!(!SidePanelView::new(&model, false).tabs.contains(&Tab::Checks));
        model.side_panel.tab = Some(Tab::Checks);
        assert!(SidePanelView::new(&model, false).tabs.contains(&Tab::Checks));
    }
}
