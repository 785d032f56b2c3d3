//! The controls for placing replicas.

use frames::action::Action;
use i18n::message;
use types::id::StoreId;

use super::is_quiet_figure;
use crate::{
    Page,
    commands::{BALANCE, Command, DisabledReason, MOVE_PEER, REPAIR},
    features::{
        lessons::shows_lesson, operations::commands::region::move_peer_action,
        stage::SchedulerScene,
    },
    text::Message,
};

/// The bar above the map.
#[derive(Debug, Clone, PartialEq)]
pub struct MapControls {
    /// `None` if the cluster has no scheduler.
    pub scheduler: Option<SchedulerScene>,
    pub policies: Vec<SchedulerPolicy>,
}

/// Something that the scheduler does by itself while it is switched on.
#[derive(Debug, Clone, PartialEq)]
pub struct SchedulerPolicy {
    pub command: Command,
    pub name: Message,
    pub is_on: bool,
    pub disabled: Option<DisabledReason>,
}

impl MapControls {
    /// Returns `None` where the user only watches.
    #[must_use]
    pub fn new(page: &Page) -> Option<Self> {
        let is_reading = shows_lesson(page) && !page.lessons.shows_controls;
        if is_quiet_figure(page) || is_reading || page.presenter.on {
            return None;
        }
        let cluster = page.cluster();
        let settings = cluster.settings();
        let is_balancing = settings.balance_region || settings.balance_leader;
        let policy = |command: Command, name, is_on| SchedulerPolicy {
            command,
            name,
            is_on,
            disabled: command.availability(page).err(),
        };
        let mut policies = vec![
            policy(BALANCE.command(), message!("map-balance"), is_balancing),
            policy(REPAIR.command(), message!("map-repair"), settings.repair),
        ];
        policies.retain(|policy| {
            !matches!(
                policy.disabled,
                Some(DisabledReason::NotAllowed | DisabledReason::NoScheduler)
            )
        });
        let scheduler = SchedulerScene::new(cluster.frame?, cluster.is_scheduler_isolated(), true);
        Some(Self { scheduler, policies })
    }
}

/// Moves the displayed region's replica from one store to another.
#[derive(Debug, Clone, PartialEq)]
pub struct ReplicaMove {
    pub from: StoreId,
    pub action: Result<Action, DisabledReason>,
}

impl ReplicaMove {
    /// One move for each member, or none if an embed forbids them.
    #[must_use]
    pub fn all_to(page: &Page, to: StoreId) -> Vec<Self> {
        let cluster = page.cluster();
        cluster
            .stores()
            .into_iter()
            .filter(|from| cluster.is_member(*from))
            .map(|from| {
                let availability = MOVE_PEER.on(from).availability(page);
                Self { from, action: availability.and(move_peer_action(cluster, from, to)) }
            })
            .filter(|candidate| candidate.action != Err(DisabledReason::NotAllowed))
            .collect()
    }
}
