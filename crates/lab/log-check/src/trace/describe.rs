//! Builds the localizable messages that describe trace events and stalls.

use i18n::{Arg, Message};
use trace::Kind;

use crate::describe::message;

use super::outcome::{Cause, Event, StallKind, server_name};

impl Event {
    /// Describes the action of server or client `id`.
    pub(super) fn title(&self, id: u32) -> Message {
        let subject = |by: Option<Cause>| by.map_or_else(|| server_name(id).into(), Cause::title);
        let message = match *self {
            Self::Votes { to } => message!("event-votes", to = server_name(to)),
            Self::ClearsVote { by } => message!("event-clears-vote", subject = subject(by)),
            Self::LostVote { term } => message!("event-lost-vote", term),
            Self::Acknowledges { to } => message!("event-responds-unsaved", to = server_name(to)),
            Self::Accepts { to } => message!("event-accepts", to = server_name(to)),
            Self::Leads { term } => message!("event-leads", term),
            Self::StaysLeader { term, by: None } => message!("event-still-leads", term),
            Self::StaysLeader { term, by } => {
                message!("event-ignores-newer-term", subject = subject(by), term)
            }
            Self::StepsDown { by: None } => message!("event-steps-down"),
            Self::StepsDown { by } => message!("event-deposes", subject = subject(by)),
            Self::Sends { term } => message!("event-sends", term),
            Self::HasAnswer { from, term } => match term {
                Some(term) => message!("event-has-response-of", from = server_name(from), term),
                None => message!("event-has-response", from = server_name(from)),
            },
            Self::SetsMatchIndex { of, index } => {
                message!("event-sets-match-index", of = server_name(of), index)
            }
            Self::RefusesVote { to } => message!("event-rejects-vote", to = server_name(to)),
            Self::EntersTerm { term, by } => {
                message!("event-enters-term", subject = subject(by), term)
            }
            Self::HasOwnTerm { term } => message!("event-has-own-term", term),
            Self::Rejoins { term } => message!("event-rejoins", term),
            Self::RestartsTimer => message!("event-restarts-timer"),
            Self::Restarts => message!("event-restarts"),
            Self::Loses { index, by: None } => message!("event-loses", index),
            Self::Loses { index, by } => message!("event-removes", subject = subject(by), index),
            Self::LogEnds { index: 0, .. } => message!("event-log-empty"),
            Self::LogEnds { term, index } => message!("event-log-ends", index, term),
            Self::LogEndsAt { last } => message!("event-log-ends-at", index = last),
            Self::HasTerm { term } => message!("event-has-term", term),
            Self::HasEntry { index, term } => message!("event-has-entry", index, term),
            Self::LowersCommit { to: 0 } => message!("event-commit-decreases-to-none"),
            Self::LowersCommit { to } => message!("event-commit-decreases", to),
            Self::LowersApplied { to } => message!("event-applied-decreases", to),
            Self::ResumesAt { applied } => message!("event-resumes-at", applied),
            Self::TakesSnapshot { index } => message!("event-takes-snapshot", index),
            Self::Commits { index } => message!("event-commits", index),
            Self::Applies { index } => message!("event-applies", index),
            Self::AppliesSnapshot { index } => message!("event-applies-snapshot", index),
            Self::Refuses { from, previous } => match previous.map(|index| index.to_string()) {
                Some(previous) => {
                    message!("event-rejects-after", from = server_name(from), previous)
                }
                None => message!("event-rejects", from = server_name(from)),
            },
            Self::Saves {
                violation,
                is_first,
            } => violation.event_title(is_first),
            Self::Client(ref exchange) => return exchange.title(id),
            Self::Shard(step) => return step.title(id),
        };
        message.with("server", server_name(id))
    }
}

impl Cause {
    /// Describes the message that triggered an event, such as a heartbeat from S0.
    fn title(self) -> Arg {
        let key = match self.kind {
            Kind::Vote => "trigger-vote-request",
            Kind::Append if self.is_empty => "trigger-heartbeat",
            Kind::Append => "trigger-append",
            Kind::Snapshot => "trigger-snapshot",
            Kind::Other => "trigger-message",
        };
        message!(key, from = server_name(self.from)).into()
    }
}

impl StallKind {
    /// Returns the message key of a generic summary of this kind of stall.
    pub(super) const fn summary_key(&self) -> &'static str {
        match self {
            Self::NoCandidate => "summary-stall-no-candidate",
            Self::VotersNeverCampaign { .. } => "summary-stall-voters-never-campaign",
            Self::NoWinner { .. } => "summary-stall-no-winner",
            Self::WinnerInactive { .. } => "summary-stall-winner-inactive",
            Self::LeadersChange { .. } => "summary-stall-leaders-change",
            Self::LeaderRefused { .. } => "summary-stall-leader-rejected",
            Self::NoResponses { .. } => "summary-stall-no-responses",
            Self::NothingCommitted { .. } => "summary-stall-nothing-committed",
            Self::NotApplied { .. } => "summary-stall-not-applied",
            Self::WorkerWaits { .. } => "summary-stall-worker-blocked",
            Self::Unserved(outage) => outage.summary_key(),
            Self::Lagging(_) => "summary-stall-lagging",
            Self::NeedsRemoved { .. } => "summary-stall-needs-removed",
        }
    }

    /// Describes the stall.
    pub(super) fn title(&self) -> Message {
        match *self {
            Self::NoCandidate
            | Self::VotersNeverCampaign { .. }
            | Self::NoWinner { .. }
            | Self::NeedsRemoved { .. } => message!("stall-no-leader"),
            Self::LeadersChange { count } => message!("stall-leaders-change", count),
            Self::LeaderRefused { leader, .. }
            | Self::NoResponses { leader }
            | Self::NothingCommitted { leader, .. } => {
                message!("stall-commits-nothing", leader = server_name(leader))
            }
            Self::NotApplied { server, .. } => {
                message!("stall-not-applied", server = server_name(server))
            }
            Self::WorkerWaits { store, .. } => {
                message!("stall-worker-blocked", store = server_name(store))
            }
            Self::WinnerInactive { candidate, term } => {
                message!(
                    "stall-winner-inactive",
                    candidate = server_name(candidate),
                    term
                )
            }
            Self::Unserved(ref outage) => outage.title(),
            Self::Lagging(ref lagging) => lagging.title(),
        }
    }

    /// Returns the details of the stall, such as the servers involved and how often a request was
    /// rejected.
    pub(super) fn detail(&self) -> Message {
        let with_servers = |key: &'static str, ids: &[u32]| {
            let servers = Arg::join("text-list", ids.iter().copied().map(server_name));
            message!(key, servers, count = ids.len())
        };
        match *self {
            Self::NoCandidate => message!("stall-no-candidate"),
            Self::VotersNeverCampaign {
                candidate,
                times,
                ref voters,
            } => with_servers("stall-voters-never-campaign", voters)
                .with("candidate", server_name(candidate))
                .with("times", times),
            Self::NoWinner { ref by, terms } => {
                with_servers("stall-no-winner", by).with("terms", terms)
            }
            Self::LeadersChange { .. } => message!("stall-leaders-detail"),
            Self::LeaderRefused {
                ref by,
                previous,
                times,
                ..
            } => match previous {
                Some(index) => {
                    with_servers("stall-same-previous", by).with("previous", index.to_string())
                }
                None => with_servers("stall-same-entries", by),
            }
            .with("times", times),
            Self::NoResponses { leader } => {
                message!("stall-no-responses", leader = server_name(leader))
            }
            Self::NothingCommitted { ref by, commit, .. } => match by.is_empty() {
                true => message!("stall-commit-stays", commit),
                false => with_servers("stall-accepted-only", by).with("commit", commit),
            },
            Self::NotApplied {
                applied, commit, ..
            } => message!("stall-not-applied-detail", commit, applied),
            Self::WorkerWaits {
                ref state,
                ref calls,
                ..
            } => message!(
                blocked_worker_message_key(state, calls),
                state = state.as_str()
            ),
            Self::WinnerInactive { candidate, term } => {
                message!(
                    "stall-sends-nothing",
                    candidate = server_name(candidate),
                    term
                )
            }
            Self::NeedsRemoved { candidate, removed } => {
                let (candidate, removed) = (server_name(candidate), server_name(removed));
                message!("stall-needs-removed", candidate, removed)
            }
            Self::Unserved(ref outage) => outage.detail(),
            Self::Lagging(ref lagging) => lagging.detail(),
        }
    }
}

/// Returns the message key that describes a blocked worker, based on its goroutine state and the
/// TinyKV function that it called.
fn blocked_worker_message_key(state: &str, calls: &str) -> &'static str {
    match (calls, state) {
        ("Done", "chan send") => "stall-done-twice",
        (_, "chan send") => "stall-channel-send",
        (_, "chan receive") => "stall-channel-receive",
        _ if state.contains("Lock") || state.starts_with("semacquire") => "stall-lock",
        _ => "stall-waits",
    }
}
