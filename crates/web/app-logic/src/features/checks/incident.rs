//! Describes the damage that the user has asked for, and the violations from before a reload.

use frames::{Incident, IncidentKind};
use i18n::{Key, key, message};
use types::{id::StoreId, time::VirtualTime};

use super::verdicts::invariant_key;
use crate::text::{Message, format::display_bytes, injected_bugs};

/// A destructive action, or a failed check whose details are gone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IncidentView {
    pub at: VirtualTime,
    pub text: Message,
    pub is_violation: bool,
}

impl IncidentView {
    pub(super) fn new(incident: &Incident) -> Self {
        let text = match &incident.kind {
            IncidentKind::Wipe { store, replacement } if replacement == store => {
                about_store(key!("incident-wipe-kept"), *store)
            }
            IncidentKind::Wipe { store, .. } => about_store(key!("incident-wipe"), *store),
            IncidentKind::Corrupted { store } => about_store(key!("incident-corrupt"), *store),
            IncidentKind::Removed { store } => about_store(key!("incident-removed"), *store),
            IncidentKind::BugInjected { store, name } => {
                message!(
                    about_store(key!("incident-bug"), *store),
                    rule = injected_bugs::title(name)
                )
            }
            IncidentKind::Violation { invariant, store } => {
                message!(
                    about_store(key!("incident-violation"), *store),
                    name = Message::new(invariant_key(*invariant))
                )
            }
            IncidentKind::NotLinearizable { key, cause } => {
                let text = if cause.is_some() {
                    key!("incident-stale-read")
                } else {
                    key!("incident-history")
                };
                message!(text, key = display_bytes(key))
            }
        };
        let is_violation = matches!(
            incident.kind,
            IncidentKind::Violation { .. } | IncidentKind::NotLinearizable { cause: None, .. }
        );
        Self { at: incident.moment.at, text, is_violation }
    }
}

fn about_store(key: Key, store: StoreId) -> Message {
    message!(key, store = store.to_string())
}
