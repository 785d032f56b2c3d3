//! Describes the steps of a generated run.

use frames::action::Action;
use i18n::{Arg, Message, format::format_seconds, key, message};
use serde::{Deserialize, Serialize};
use types::{id::StoreId, scheduler::OperatorRequest, store::Command};

use super::{
    Plan,
    plan::{COMMITS, DROPPED_KIND, LOST_SERVER, MESSAGE_KINDS, SNAPSHOT_INTERVAL},
};
use crate::lead_up::{EventKind, PrecedingEvent};

/// What a generated run did, up to its failure.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Story {
    /// The plan that reproduces the run.
    pub plan: Plan,
    /// The steps that ran, with their times in microseconds and the course's server IDs.
    pub(super) steps: Vec<(u64, Action)>,
    /// The snapshots and injected delays before the failure, which no step shows.
    pub(super) events: Vec<PrecedingEvent>,
    /// When all faults ended, or `None` if the run failed earlier.
    pub(super) recovery_us: Option<u64>,
}

impl Story {
    pub(crate) fn add_events(&mut self, lead_up: &[PrecedingEvent]) {
        let is_hidden = |event: &&PrecedingEvent| event.kind != EventKind::Restart;
        self.events.extend(lead_up.iter().filter(is_hidden).cloned());
    }

    /// Says how many servers and steps the run has, and whether it was shrunk.
    #[must_use]
    pub fn title(&self) -> Message {
        let title = match self.plan.shrunk_from {
            Some(before) => message!("story-shrunk", before),
            None => message!("story-full"),
        };
        message!(title, servers = u64::from(self.plan.servers), count = self.steps().count())
    }

    /// Describes each step, with its time in microseconds.
    pub fn steps(&self) -> impl Iterator<Item = (u64, Message)> {
        let recovery = self.recovery_us.map(|us| (us, message!("story-recovery")));
        let mut all: Vec<(u64, Message)> = self
            .steps
            .iter()
            .filter_map(|(us, action)| Some((*us, describe(action)?)))
            .chain(self.events.iter().map(|event| (event.us, event.text.clone())))
            .chain(recovery)
            .collect();
        all.sort_by_key(|(us, _)| *us);
        all.into_iter()
    }

    /// The steps as numbered lines of text.
    pub fn lines(&self) -> impl Iterator<Item = Message> {
        (1..).zip(self.steps()).map(|(number, (us, step))| {
            message!("story-line", number = Arg::Number(number), time = format_seconds(us), step)
        })
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Returns `None` for an action that plans do not contain, which only a corrupt file can have.
fn describe(action: &Action) -> Option<Message> {
    let about = |key, server: &StoreId| message!(key, server = server.to_string());
    Some(match action {
        Action::Crash { store } => about(key!("story-crash"), store),
        Action::Start { store } => about(key!("story-restart"), store),
        Action::Heal => message!("story-heal"),
        Action::Partition { groups } => {
            let groups: Vec<String> = groups
                .iter()
                .map(|group| group.iter().map(StoreId::to_string).collect::<Vec<_>>().join(" "))
                .collect();
            message!("story-partition", groups = groups.join(" | "))
        }
        Action::Block { links } => {
            let links: Vec<String> = links
                .iter()
                .map(|(from, to): &(StoreId, StoreId)| format!("{from} → {to}"))
                .collect();
            message!("story-block", links = links.join(", "))
        }
        Action::Set { name, value } => describe_setting(name, *value)?,
        Action::Submit { command, via } => {
            let call = match command {
                Command::Put { key, value, .. } if value.is_empty() => {
                    format!("Start({})", text(key))
                }
                Command::Put { key, value, .. } => format!("Put({}, {})", text(key), text(value)),
                // The kit reads through `Snap`, because the course leaves `Get` of a missing key
                // undefined.
                Command::Get { key, .. } => format!("Snap({})", text(key)),
                Command::Delete { key, .. } => format!("Delete({})", text(key)),
                _ => return None,
            };
            let request = match via {
                Some(server) => about(key!("story-request-stale"), server),
                None => message!("story-request"),
            };
            message!(request, call)
        }
        Action::Admin { request, .. } => {
            message!("story-compact", region = Arg::Number(request.region.get()))
        }
        Action::Operator { request } => {
            let message = match request {
                OperatorRequest::AddPeer { store, .. } => about(key!("story-add-peer"), store),
                OperatorRequest::RemovePeer { store, .. } => {
                    about(key!("story-remove-peer"), store)
                }
                OperatorRequest::TransferLeader { to, .. } => about(key!("story-transfer"), to),
                OperatorRequest::Split { key, .. } => {
                    return Some(message!("story-split", key = text(key.as_ref()?)));
                }
                _ => return None,
            };
            message!(message, region = Arg::Number(request.region()?.get()))
        }
        _ => return None,
    })
}

fn describe_setting(name: &str, value: u64) -> Option<Message> {
    let counted = |key, count| message!(key, count = Arg::Count(count));
    Some(match (name, value) {
        ("loss_permille", 0) => message!("story-loss-ends"),
        ("loss_permille", _) => message!("story-loss"),
        ("duplicate_permille", 0) => message!("story-lost-replies-end"),
        ("duplicate_permille", _) => counted(key!("story-lost-replies"), value.div_ceil(10)),
        ("reorder_permille", 0) => message!("story-late-replies-end"),
        ("reorder_permille", _) => message!("story-late-replies"),
        ("latency_ms_max", _) => counted(key!("story-latency"), value),
        (LOST_SERVER, _) => {
            message!("story-lost", server = StoreId::new(value).to_string())
        }
        (DROPPED_KIND, 0) => message!("story-drop-ends"),
        (DROPPED_KIND, COMMITS) => message!("story-drop-commits"),
        (DROPPED_KIND, _) => {
            let (_, kind) = MESSAGE_KINDS.iter().find(|(number, _)| *number == value)?;
            message!("story-drop", kind = *kind)
        }
        (SNAPSHOT_INTERVAL, _) => counted(key!("story-snapshots"), value),
        _ => return None,
    })
}
