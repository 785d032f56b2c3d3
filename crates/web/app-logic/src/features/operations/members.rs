//! The rows of the membership menu.

use i18n::{Key, key};
use types::id::StoreId;

use crate::{
    Page,
    commands::{ADD_PEER, Command, DisabledReason, REMOVE_PEER},
};

/// A store's part in the shown region.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Membership {
    Leader,
    Voter,
    /// A voter of the old configuration only, during joint consensus.
    Outgoing,
    Learner,
    None,
}

impl Membership {
    /// The locale key of the name.
    #[must_use]
    pub const fn key(self) -> Key {
        match self {
            Self::Leader => key!("members-leader"),
            Self::Voter => key!("members-voter"),
            Self::Outgoing => key!("members-outgoing"),
            Self::Learner => key!("members-learner"),
            Self::None => key!("members-none"),
        }
    }
}

/// A store, and the command that adds it to the shown region or removes it.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Member {
    pub store: StoreId,
    pub membership: Membership,
    pub command: Command,
    pub disabled: Option<DisabledReason>,
}

impl Member {
    /// One row per store, or none if an embed forbids membership changes.
    #[must_use]
    pub fn all(page: &Page) -> Vec<Self> {
        page.cluster()
            .stores()
            .into_iter()
            .map(|store| Self::new(page, store))
            .filter(|member| !member.disabled.is_some_and(DisabledReason::hides_command))
            .collect()
    }

    fn new(page: &Page, store: StoreId) -> Self {
        let membership = if !page.cluster().is_member(store) {
            Membership::None
        } else if page.cluster().leader().is_some_and(|leader| leader.id == store) {
            Membership::Leader
        } else if page.cluster().is_learner(store) {
            Membership::Learner
        } else if page.cluster().joint().is_some_and(|joint| !joint.new.contains(&store)) {
            Membership::Outgoing
        } else {
            Membership::Voter
        };
        let definition = if membership == Membership::None { &ADD_PEER } else { &REMOVE_PEER };
        let command = definition.on(store);
        Self { store, membership, command, disabled: command.availability(page).err() }
    }
}
