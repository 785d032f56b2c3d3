//! The messages that describe events and stalls.

use i18n::{Arg, Message};
use trace::Kind;

use crate::describe::message;

use super::outcome::{Cause, Event, Still, name};

impl Event {
    /// Describes the action of server or client `id`.
    pub(super) fn title(&self, id: u32) -> Message {
        let subject = |by: Option<Cause>| by.map_or_else(|| name(id).into(), Cause::title);
        let message = match *self {
            Self::Votes { to } => message!("event-votes", to = name(to)),
            Self::ClearsVote { by } => message!("event-clears-vote", subject = subject(by)),
            Self::ForgotVote { term } => message!("event-lost-vote", term),
            Self::SaysYes { to } => message!("event-responds-unsaved", to = name(to)),
            Self::Leads { term } => message!("event-leads", term),
            Self::StaysLeader { term, by: None } => message!("event-still-leads", term),
            Self::StaysLeader { term, by } => {
                message!("event-ignores-newer-term", subject = subject(by), term)
            }
            Self::StepsDown { by: None } => message!("event-steps-down"),
            Self::StepsDown { by } => message!("event-deposes", subject = subject(by)),
            Self::Sends { term } => message!("event-sends", term),
            Self::HasAnswer { from, term } => match term {
                Some(term) => message!("event-has-response-of", from = name(from), term),
                None => message!("event-has-response", from = name(from)),
            },
            Self::Believes { of, index } => {
                message!("event-sets-match-index", of = name(of), index)
            }
            Self::RefusesVote { to } => message!("event-rejects-vote", to = name(to)),
            Self::EntersTerm { term, by } => {
                message!("event-enters-term", subject = subject(by), term)
            }
            Self::HasOwnTerm { term } => message!("event-has-own-term", term),
            Self::ComesBack { term } => message!("event-rejoins", term),
            Self::RestartsTimer => message!("event-restarts-timer"),
            Self::Restarts => message!("event-restarts"),
            Self::Loses { index, by: None } => message!("event-loses", index),
            Self::Loses { index, by } => message!("event-removes", subject = subject(by), index),
            Self::LogEnds { index: 0, .. } => message!("event-log-empty"),
            Self::LogEnds { term, index } => message!("event-log-ends", index, term),
            Self::LogEndsAt { last } => message!("event-log-ends-at", index = last),
            Self::HasTerm { term } => message!("event-has-term", term),
            Self::HasEntry { index, term } => message!("event-has-entry", index, term),
            Self::CommitFalls { to: 0 } => message!("event-commit-decreases-to-none"),
            Self::CommitFalls { to } => message!("event-commit-decreases", to),
            Self::AppliedFalls { to } => message!("event-applied-decreases", to),
            Self::TakesSnapshot { index } => message!("event-takes-snapshot", index),
            Self::Commits { index } => message!("event-commits", index),
            Self::Applies { index } => message!("event-applies", index),
            Self::AppliesSnapshot { index } => message!("event-applies-snapshot", index),
            Self::Refuses { from, previous } => match previous.map(|index| index.to_string()) {
                Some(previous) => message!("event-rejects-after", from = name(from), previous),
                None => message!("event-rejects", from = name(from)),
            },
            Self::Saves {
                violation,
                is_first,
            } => violation.event(is_first),
            Self::Client(ref exchange) => return exchange.title(id),
        };
        message.with("server", name(id))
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
        message!(key, from = name(self.from)).into()
    }
}

impl Still {
    /// Returns the message key of the run-independent summary.
    pub(super) const fn kind(&self) -> &'static str {
        match self {
            Self::NobodyAsks => "summary-stall-no-candidate",
            Self::VotersNeverAsk { .. } => "summary-stall-voters-never-campaign",
            Self::NobodyWins { .. } => "summary-stall-no-winner",
            Self::WinsInVain { .. } => "summary-stall-winner-inactive",
            Self::LeadersChange { .. } => "summary-stall-leaders-change",
            Self::LeaderRefused { .. } => "summary-stall-leader-rejected",
            Self::LeaderUnheard { .. } => "summary-stall-no-responses",
            Self::NothingCommitted { .. } => "summary-stall-nothing-committed",
            Self::NotApplied { .. } => "summary-stall-not-applied",
            Self::WorkerWaits { .. } => "summary-stall-worker-blocked",
            Self::Unserved(outage) => outage.kind(),
            Self::Lagging(_) => "summary-stall-lagging",
            Self::NeedsRemoved { .. } => "summary-stall-needs-removed",
        }
    }

    /// Describes the stall.
    pub(super) fn title(&self) -> Message {
        match *self {
            Self::NobodyAsks
            | Self::VotersNeverAsk { .. }
            | Self::NobodyWins { .. }
            | Self::NeedsRemoved { .. } => message!("stall-no-leader"),
            Self::LeadersChange { count } => message!("stall-leaders-change", count),
            Self::LeaderRefused { leader, .. }
            | Self::LeaderUnheard { leader }
            | Self::NothingCommitted { leader, .. } => {
                message!("stall-commits-nothing", leader = name(leader))
            }
            Self::NotApplied { server, .. } => message!("stall-not-applied", server = name(server)),
            Self::WorkerWaits { store, .. } => {
                message!("stall-worker-blocked", store = name(store))
            }
            Self::WinsInVain { candidate, term } => {
                message!("stall-winner-inactive", candidate = name(candidate), term)
            }
            Self::Unserved(ref outage) => outage.title(),
            Self::Lagging(ref lagging) => lagging.title(),
        }
    }

    /// Describes the servers involved and the values that repeat.
    pub(super) fn detail(&self) -> Message {
        let about = |key: &'static str, ids: &[u32]| {
            let servers = Arg::join("text-list", ids.iter().copied().map(name));
            message!(key, servers, count = ids.len())
        };
        match *self {
            Self::NobodyAsks => message!("stall-no-candidate"),
            Self::VotersNeverAsk {
                candidate,
                times,
                ref voters,
            } => about("stall-voters-never-campaign", voters)
                .with("candidate", name(candidate))
                .with("times", times),
            Self::NobodyWins { ref by, terms } => about("stall-no-winner", by).with("terms", terms),
            Self::LeadersChange { .. } => message!("stall-leaders-detail"),
            Self::LeaderRefused {
                ref by,
                previous,
                times,
                ..
            } => match previous {
                Some(index) => about("stall-same-previous", by).with("previous", index.to_string()),
                None => about("stall-same-entries", by),
            }
            .with("times", times),
            Self::LeaderUnheard { leader } => message!("stall-no-responses", leader = name(leader)),
            Self::NothingCommitted { ref by, commit, .. } => match by.is_empty() {
                true => message!("stall-commit-stays", commit),
                false => about("stall-accepted-only", by).with("commit", commit),
            },
            Self::NotApplied {
                applied, commit, ..
            } => message!("stall-not-applied-detail", commit, applied),
            Self::WorkerWaits {
                ref state,
                ref calls,
                ..
            } => message!(blocked_on(state, calls), state = state.as_str()),
            Self::WinsInVain { candidate, term } => {
                message!("stall-sends-nothing", candidate = name(candidate), term)
            }
            Self::NeedsRemoved { candidate, removed } => {
                let (candidate, removed) = (name(candidate), name(removed));
                message!("stall-needs-removed", candidate, removed)
            }
            Self::Unserved(ref outage) => outage.detail(),
            Self::Lagging(ref lagging) => lagging.detail(),
        }
    }
}

/// Classifies a blocked worker by its goroutine state and the course function that it called.
fn blocked_on(state: &str, calls: &str) -> &'static str {
    match (calls, state) {
        ("Done", "chan send") => "stall-done-twice",
        (_, "chan send") => "stall-channel-send",
        (_, "chan receive") => "stall-channel-receive",
        _ if state.contains("Lock") || state.starts_with("semacquire") => "stall-lock",
        _ => "stall-waits",
    }
}
