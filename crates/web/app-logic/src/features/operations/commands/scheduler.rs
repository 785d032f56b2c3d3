//! Commands for the scheduler, which moves replicas and leaders.

use frames::{action::Action, permission::Permission};
use i18n::key;
use types::{id::StoreId, scheduler::OperatorRequest, settings::Settings};

use crate::{
    Msg, Page,
    cluster::is_alive,
    commands::{Definition, DisabledReason, ISOLATE_SCHEDULER, StoreCommand, Toggled},
    features::{inspector::InspectorMsg, settings::SettingsMsg},
};

/// The scheduler's menu.
pub static SCHEDULER_COMMANDS: &[&Definition] =
    &[&TOGGLE_SCHEDULER, &ISOLATE_SCHEDULER, &BALANCE, &REPAIR];

/// The scheduler considers an unresponsive store down after this many virtual milliseconds.
const STORE_DOWN_TIMEOUT_MS: u64 = 10_000;

/// Crashes the scheduler if it is running, or restarts it if it is down.
pub static TOGGLE_SCHEDULER: Definition = Definition {
    id: "scheduler-power",
    allowed_by: Some(Permission::Crash),
    icon: "power",
    label: key!("action-crash-scheduler"),
    toggled: Some(Toggled {
        when: |page, ()| !page.cluster().scheduler_status().is_some_and(is_alive),
        id: "scheduler-power",
        icon: "restart",
        label: key!("action-start-scheduler"),
    }),
    ..Definition::new(|page, ()| match page.cluster().scheduler_status() {
        None => Err(DisabledReason::NoScheduler),
        Some(_) => Ok(Msg::Inspector(InspectorMsg::CrashOrStart(StoreId::SCHEDULER))),
    })
};

/// Turns balancing of regions and leaders on or off.
pub static BALANCE: Definition = Definition {
    id: "balance",
    allowed_by: Some(Permission::Settings),
    icon: "balance",
    label: key!("action-balance-on"),
    toggled: Some(Toggled {
        when: |page, ()| is_balancing(page),
        id: "balance",
        icon: "balance",
        label: key!("action-balance-off"),
    }),
    ..Definition::new(|page, ()| {
        page.cluster().ensure_scheduler_up()?;
        let on = u64::from(!is_balancing(page));
        Ok(change_settings_msg([("balance_region", on), ("balance_leader", on)]))
    })
};

/// Turns the replacement of lost replicas on or off.
///
/// TiKV's scheduler (PD) waits 30 minutes before it considers a store down. That is too long for a
/// demonstration, so this command sets a short timeout unless the user has configured one.
pub static REPAIR: Definition = Definition {
    id: "repair",
    allowed_by: Some(Permission::Settings),
    icon: "heal",
    label: key!("action-repair-on"),
    toggled: Some(Toggled {
        when: |page, ()| page.cluster().settings().repair,
        id: "repair",
        icon: "heal",
        label: key!("action-repair-off"),
    }),
    ..Definition::new(|page, ()| {
        page.cluster().ensure_scheduler_up()?;
        let settings = page.cluster().settings();
        if settings.repair {
            return Ok(change_settings_msg([("repair", 0)]));
        }
        Ok(if settings.store_down_ms == Settings::default().store_down_ms {
            change_settings_msg([("store_down_ms", STORE_DOWN_TIMEOUT_MS), ("repair", 1)])
        } else {
            change_settings_msg([("repair", 1)])
        })
    })
};

/// Cancels the scheduler's operator for the region that is shown.
pub static CANCEL_OPERATOR: Definition = Definition {
    id: "cancel",
    allowed_by: Some(Permission::Regions),
    icon: "x",
    label: key!("region-cancel"),
    ..Definition::new(|page, ()| {
        let region = page.cluster().region().ok_or(DisabledReason::NotOpen)?.id;
        page.cluster().ensure_scheduler_up()?;
        Ok(operator_msg(OperatorRequest::Cancel { region }))
    })
};

/// Makes the scheduler move every replica away from a store.
pub static DRAIN_STORE: StoreCommand = StoreCommand {
    id: "empty",
    allowed_by: Some(Permission::Regions),
    icon: "download",
    label: key!("action-empty"),
    ..Definition::new(|page, store| {
        page.cluster().ensure_drainable(store)?;
        Ok(operator_msg(OperatorRequest::TakeOffline { store }))
    })
};

/// Lets the scheduler use a drained store again.
pub static UNDRAIN_STORE: StoreCommand = StoreCommand {
    id: "reuse",
    allowed_by: Some(Permission::Regions),
    icon: "check",
    label: key!("action-reuse"),
    ..Definition::new(|page, store| {
        page.cluster().ensure_scheduler_up()?;
        Ok(operator_msg(OperatorRequest::BringOnline { store }))
    })
};

fn is_balancing(page: &Page) -> bool {
    let settings = page.cluster().settings();
    settings.balance_region || settings.balance_leader
}

fn change_settings_msg<const N: usize>(settings: [(&'static str, u64); N]) -> Msg {
    Msg::Settings(SettingsMsg::Set(settings.to_vec()))
}

fn operator_msg(request: OperatorRequest) -> Msg {
    Msg::Act(Action::Operator { request })
}
