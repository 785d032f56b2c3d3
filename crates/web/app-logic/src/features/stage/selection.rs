//! What the user has selected on the stage, and the tool that is active.

use frames::permission::Permission;
use types::id::StoreId;

use super::{Prompt, Scene, Shape, Subjects};
use crate::{
    Page,
    cluster::messages::MessageKey,
    features::{
        embed::Figure, guide, lessons::shows_lesson, side_panel::Tab,
        stage::message::selected_message,
    },
};

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Selection {
    pub store: Option<StoreId>,
    /// The message whose menu is open.
    pub message: Option<MessageKey>,
    pub prompt: Option<Prompt>,
    pub can_edit_links: bool,
    /// Whether the page has a client form that a click on the client can open.
    pub has_client_form: bool,
}

impl Selection {
    #[must_use]
    pub fn new(page: &Page) -> Self {
        let prompt = Prompt::new(page);
        Self {
            store: page.session.selected().filter(|_| !is_following_guide(page)),
            message: selected_message(page.overlay.as_ref()),
            can_edit_links: prompt.is_none() && page.session.address.allows(Permission::Messages),
            has_client_form: has_client_form(page),
            prompt,
        }
    }
}

fn has_client_form(page: &Page) -> bool {
    if page.presenter.on || shows_lesson(page) {
        return false;
    }
    !page.session.setup.embed || Figure::new(page).has_side_panel
}

/// The page selects the leader by itself. A newcomer would take that mark for part of Raft.
fn is_following_guide(page: &Page) -> bool {
    guide::is_shown(page)
        && page.side_panel.tab.is_none_or(|tab| tab == Tab::Start)
        && page.overlay.is_none()
}

impl Subjects {
    /// A partition that the user is choosing replaces the current one.
    #[must_use]
    pub fn new(scene: &Scene, selection: &Selection) -> Self {
        let prompt = selection.prompt.as_ref();
        let preview = prompt.map(|prompt| &prompt.preview).filter(|groups| !groups.is_empty());
        let joint = scene.joint.as_ref().map(|joint| &joint.voters);
        let counters = scene.stores.iter().filter(|store| {
            matches!(store.shape, Shape::Leader | Shape::Candidate | Shape::PreCandidate)
        });
        Self {
            groups: preview.unwrap_or(&scene.groups).clone(),
            is_preview: preview.is_some(),
            links: scene.links.clone(),
            joint_voters: joint.map(|voters| voters.old.len().max(voters.new.len())),
            selected: selection.store.filter(|_| prompt.is_none()),
            counters: counters.map(|store| store.id).collect(),
            has_scheduler: scene.scheduler.is_some(),
        }
    }
}
