//! Describes the steps of a generated run.

use frames::action::Action;
use i18n::{Arg, Message, format::format_seconds};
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
            Some(before) => Message::new("story-shrunk").with("before", before),
            None => Message::new("story-full"),
        };
        title.with("servers", u64::from(self.plan.servers)).with("count", self.steps().count())
    }

    /// Describes each step, with its time in microseconds.
    pub fn steps(&self) -> impl Iterator<Item = (u64, Message)> {
        let recovery = self.recovery_us.map(|us| (us, Message::new("story-recovery")));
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
            Message::new("story-line")
                .with("number", Arg::Number(number))
                .with("time", format_seconds(us))
                .with("step", step)
        })
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Returns `None` for an action that plans do not contain, which only a corrupt file can have.
fn describe(action: &Action) -> Option<Message> {
    let about = |key, server: &StoreId| Message::new(key).with("server", server.to_string());
    Some(match action {
        Action::Crash { store } => about("story-crash", store),
        Action::Start { store } => about("story-restart", store),
        Action::Heal => Message::new("story-heal"),
        Action::Partition { groups } => {
            let groups: Vec<String> = groups
                .iter()
                .map(|group| group.iter().map(StoreId::to_string).collect::<Vec<_>>().join(" "))
                .collect();
            Message::new("story-partition").with("groups", groups.join(" | "))
        }
        Action::Block { ways } => {
            let links: Vec<String> = ways
                .iter()
                .map(|(from, to): &(StoreId, StoreId)| format!("{from} → {to}"))
                .collect();
            Message::new("story-block").with("links", links.join(", "))
        }
        Action::Set { name, value } => describe_setting(name, *value)?,
        Action::Submit { command, via } => {
            let call = match command {
                Command::Put { key, value, .. } if value.is_empty() => {
                    format!("Start({})", text(key))
                }
                Command::Put { key, value, .. } => format!("Put({}, {})", text(key), text(value)),
                Command::Get { key, .. } => format!("Get({})", text(key)),
                Command::Delete { key, .. } => format!("Delete({})", text(key)),
                _ => return None,
            };
            let request = match via {
                Some(server) => about("story-request-stale", server),
                None => Message::new("story-request"),
            };
            request.with("call", call)
        }
        Action::Admin { request, .. } => {
            Message::new("story-compact").with("region", Arg::Number(request.region.get()))
        }
        Action::Operator { request } => {
            let message = match request {
                OperatorRequest::AddPeer { store, .. } => about("story-add-peer", store),
                OperatorRequest::RemovePeer { store, .. } => about("story-remove-peer", store),
                OperatorRequest::TransferLeader { to, .. } => about("story-transfer", to),
                OperatorRequest::Split { key, .. } => {
                    return Some(Message::new("story-split").with("key", text(key.as_ref()?)));
                }
                _ => return None,
            };
            message.with("region", Arg::Number(request.region()?.get()))
        }
        _ => return None,
    })
}

fn describe_setting(name: &str, value: u64) -> Option<Message> {
    let counted = |key, count| Message::new(key).with("count", Arg::Count(count));
    Some(match (name, value) {
        ("loss_permille", 0) => Message::new("story-loss-ends"),
        ("loss_permille", _) => Message::new("story-loss"),
        ("duplicate_permille", 0) => Message::new("story-lost-replies-end"),
        ("duplicate_permille", _) => counted("story-lost-replies", value.div_ceil(10)),
        ("reorder_permille", 0) => Message::new("story-late-replies-end"),
        ("reorder_permille", _) => Message::new("story-late-replies"),
        ("latency_ms_max", _) => counted("story-latency", value),
        (LOST_SERVER, _) => {
            Message::new("story-lost").with("server", StoreId::new(value).to_string())
        }
        (DROPPED_KIND, 0) => Message::new("story-drop-ends"),
        (DROPPED_KIND, COMMITS) => Message::new("story-drop-commits"),
        (DROPPED_KIND, _) => {
            let (_, kind) = MESSAGE_KINDS.iter().find(|(number, _)| *number == value)?;
            Message::new("story-drop").with("kind", *kind)
        }
        (SNAPSHOT_INTERVAL, _) => counted("story-snapshots", value),
        _ => return None,
    })
}
