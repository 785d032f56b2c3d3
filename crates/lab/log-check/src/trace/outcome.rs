//! The outcome of a run as structured data. Messages are localized when they are displayed.

use i18n::Message;
use serde::{Deserialize, Serialize};
use trace::{Code, Kind, ResponseFlaw, WaitingWorker, store_of};
use types::verdict::Invariant;

use crate::finding::Broken;

use super::answers::{Exchange, WrongAnswer};
use super::lagging::Lagging;
use super::outages::Outage;
use super::sources;
use super::stores::StoreViolation;

/// The result of checking a run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// The first proven violation, if any.
    pub broken: Option<BrokenRule>,
    /// The stall at the end of the run. Only meaningful if the test failed without a violation.
    pub standstill: Option<Standstill>,
}

/// The first violation in a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokenRule {
    /// The corresponding invariant of the live checker.
    pub rule: Invariant,
    /// The evidence and the events leading up to it, in chronological order. Never empty.
    pub moments: Vec<Moment>,
    what: What,
    /// Index of the moment that is the likely cause.
    blamed: Option<u32>,
    /// The RPC method of the blamed request, or empty if no request is blamed.
    call: String,
}

/// The kind of violation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
enum What {
    /// A violation by one or two servers.
    Servers(Broken, (u32, u32)),
    /// An incorrect response to a client.
    Answer(WrongAnswer),
}

impl BrokenRule {
    /// Creates a linearizability violation, which has no source location to blame.
    pub(super) const fn of_answer(answer: WrongAnswer, moments: Vec<Moment>) -> Self {
        Self {
            rule: Invariant::Linearizable,
            moments,
            what: What::Answer(answer),
            blamed: None,
            call: String::new(),
        }
    }

    pub(super) fn new(
        broken: Broken,
        servers: (u32, u32),
        moments: Vec<Moment>,
        blamed: Option<usize>,
        call: String,
    ) -> Self {
        Self {
            rule: broken.invariant(),
            moments,
            what: What::Servers(broken, servers),
            blamed: blamed.and_then(|nth| u32::try_from(nth).ok()),
            call,
        }
    }

    /// Describes this occurrence, such as S3 voting for both S0 and S4 in term 1.
    #[must_use]
    pub fn title(&self) -> Message {
        let (broken, servers) = match &self.what {
            What::Servers(broken, servers) => (*broken, servers),
            What::Answer(answer) => return answer.title(),
        };
        let mut title = broken.title(|id| name(u32::try_from(id).unwrap_or(u32::MAX)));
        match broken {
            Broken::TermBeginsTwice { .. } if servers.0 == servers.1 => {
                title.key = "rule-term-twice-in-log".into();
            }
            // The trace also reports a negative index as 0.
            Broken::CommitFell { to: 0, .. } => title.key = "rule-commit-decreased-to-none".into(),
            _ => {}
        }
        title
            .with("server", name(servers.0))
            .with("other", name(servers.1))
    }

    /// Returns a summary that is the same for every run with this bug.
    #[must_use]
    pub fn kind(&self) -> Message {
        Message::new(self.keys().0)
    }

    /// Whether the violation is minor, so that the test's own failure may be more informative.
    #[must_use]
    pub const fn is_mild(&self) -> bool {
        const TWICE: Broken = Broken::Store(StoreViolation::Responds(ResponseFlaw::Second));
        matches!(
            self.what,
            What::Servers(Broken::TimerRestarted { .. } | TWICE, _)
        )
    }

    /// Returns advice on how to fix the bug.
    #[must_use]
    pub fn advice(&self) -> Message {
        Message::new(self.keys().1)
    }

    fn keys(&self) -> (&'static str, &'static str) {
        let broken = match &self.what {
            What::Servers(broken, _) => *broken,
            What::Answer(answer) => return answer.kind(),
        };
        let (kind, usual) = broken.kind();
        let advice = match (broken, self.blamed().map(|moment| &moment.event)) {
            // The leader counted correctly, but a follower removed an entry that it had accepted.
            (Broken::CommittedByFew { .. }, Some(Event::Loses { .. })) => {
                "advice-truncate-conflicts"
            }
            // The first vote was never cleared.
            (Broken::VotedTwice { .. }, Some(Event::Votes { .. })) => "advice-check-vote",
            (Broken::LeadsOnOthersVotes { .. }, Some(Event::Votes { .. })) => {
                "advice-vote-for-self"
            }
            (Broken::AppliedAgain { .. }, Some(Event::CommitFalls { .. })) => "advice-take-larger",
            _ if self.blames_saver() => "advice-save-ready",
            _ => usual,
        };
        (kind, advice)
    }

    fn is_unsaved(&self) -> bool {
        matches!(
            self.what,
            What::Servers(Broken::VoteUnsaved { .. } | Broken::EntryUnsaved { .. }, _)
        )
    }

    fn blames_saver(&self) -> bool {
        self.is_unsaved()
            && self
                .line()
                .is_some_and(|code| code.function == sources::SAVER)
    }

    /// Returns the likely faulty source line. Runs with the same kind and line have the same bug.
    #[must_use]
    pub fn line(&self) -> Option<&Code> {
        self.blamed()?.code.as_ref()
    }

    /// Returns the moment that is the likely cause.
    #[must_use]
    pub fn blamed(&self) -> Option<&Moment> {
        self.moments.get(usize::try_from(self.blamed?).ok()?)
    }

    /// Refines the source locations using `files`, a list of `(name, contents)` pairs.
    pub fn resolve_locations(&mut self, files: &[(String, String)]) {
        for moment in &mut self.moments {
            sources::complete(moment.code.as_mut(), files);
        }
        // In TinyKV, the store is responsible for persisting before it sends the response.
        if self.is_unsaved()
            && let Some(saver) = sources::saver(files)
            && let Some(answer) = self.moments.last_mut()
        {
            answer.code = Some(saver);
            self.blamed = u32::try_from(self.moments.len() - 1).ok();
            return;
        }
        let blamed = self.blamed.and_then(|nth| usize::try_from(nth).ok());
        let moment = blamed.and_then(|nth| self.moments.get_mut(nth));
        let (What::Servers(broken, _), Some(moment)) = (&self.what, moment) else {
            return;
        };
        if !self.call.is_empty() {
            sources::maker(&mut moment.code, &self.call, files);
        }
        let is_not_restored = matches!(
            broken,
            Broken::TermNotRestored { .. } | Broken::VoteNotRestored { .. }
        );
        if is_not_restored || moment.event == Event::Restarts {
            moment.code = sources::restorer(files).or(moment.code.take());
            return;
        }
        let Some(code) = &mut moment.code else {
            return;
        };
        match (broken, &moment.event) {
            (Broken::LeadsWithoutVotes { .. }, _) => {
                sources::decision(code, files);
                sources::count_of_votes(code, files);
            }
            (Broken::VotedForOlderLog { .. } | Broken::VotedTwice { .. }, Event::Votes { .. })
            | (Broken::LeadsWithoutRegion { .. }, _)
            | (_, Event::Commits { .. }) => sources::decision(code, files),
            (Broken::VotedTwice { .. }, _) => {
                sources::caller_of_setter(code, files);
                sources::condition_of(code, files);
            }
            (Broken::TermFell { .. } | Broken::CommitFell { .. }, _) => {
                sources::origin_of_value(code, files);
            }
            (Broken::Store(violation), _) if !violation.function().is_empty() => {}
            (Broken::SentNewerEntry { .. }, _) => sources::shared_entries(code, files),
            (Broken::AppliedAfterSnapshot { .. } | Broken::AppliedBeforeSnapshot { .. }, _) => {
                sources::second_sender(code, files);
            }
            _ => sources::caller_of_setter(code, files),
        }
    }
}

/// Formats the name of a server, or of a peer's store.
pub(super) fn name(server: u32) -> String {
    format!("S{}", store_of(server))
}

/// An action of a server or client at a point in time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Moment {
    /// Virtual microseconds since the start of the run.
    pub us: u64,
    /// The ID of the server or client.
    pub server: u32,
    /// Whether this moment proves the violation, rather than providing context.
    pub is_proof: bool,
    /// The source location in the student's code, if known.
    pub code: Option<Code>,
    pub(super) event: Event,
}

/// The message that triggered an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Cause {
    pub(super) from: u32,
    pub(super) kind: Kind,
    /// Whether the message had no entries.
    pub(super) is_empty: bool,
}

/// An action of a server or client.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Event {
    Votes {
        to: u32,
    },
    ClearsVote {
        by: Option<Cause>,
    },
    ForgotVote {
        term: u64,
    },
    SaysYes {
        to: u32,
    },
    Leads {
        term: u64,
    },
    StaysLeader {
        term: u64,
        by: Option<Cause>,
    },
    StepsDown {
        by: Option<Cause>,
    },
    Sends {
        term: u64,
    },
    HasAnswer {
        from: u32,
        term: Option<u64>,
    },
    /// A leader updates a follower's match index.
    Believes {
        of: u32,
        index: u64,
    },
    RestartsTimer,
    RefusesVote {
        to: u32,
    },
    EntersTerm {
        term: u64,
        by: Option<Cause>,
    },
    HasOwnTerm {
        term: u64,
    },
    ComesBack {
        term: u64,
    },
    Restarts,
    LogEnds {
        term: u64,
        index: u64,
    },
    LogEndsAt {
        last: u64,
    },
    HasTerm {
        term: u64,
    },
    HasEntry {
        index: u64,
        term: u64,
    },
    Loses {
        index: u64,
        by: Option<Cause>,
    },
    TakesSnapshot {
        index: u64,
    },
    Commits {
        index: u64,
    },
    CommitFalls {
        to: u64,
    },
    AppliedFalls {
        to: u64,
    },
    Applies {
        index: u64,
    },
    AppliesSnapshot {
        index: u64,
    },
    Refuses {
        from: u32,
        previous: Option<i64>,
    },
    Saves {
        violation: StoreViolation,
        is_first: bool,
    },
    Client(Exchange),
}

impl Moment {
    /// Returns the ID of the server or of the peer's store, or `None` for a client.
    #[must_use]
    pub const fn store(&self) -> Option<u32> {
        match self.event {
            Event::Client(_) => None,
            _ => Some(store_of(self.server)),
        }
    }

    /// Describes the action, such as "S3 votes for S0".
    #[must_use]
    pub fn title(&self) -> Message {
        self.event.title(self.server)
    }
}

/// A stall that may explain a test failure without a violation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Standstill {
    /// When the stall began, in virtual microseconds since the start of the run.
    pub since_us: u64,
    /// The events leading up to the stall, in chronological order. May be empty.
    pub moments: Vec<Moment>,
    pub(super) still: Still,
    pub(super) code: Option<Code>,
}

/// The kind of stall.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Still {
    /// There is no leader, and no server that can reach a majority is campaigning.
    NobodyAsks,
    /// One server campaigns repeatedly, and the servers that reject it never campaign.
    VotersNeverAsk {
        candidate: u32,
        times: u64,
        voters: Vec<u32>,
    },
    /// Servers campaign, but none wins a majority.
    NobodyWins { by: Vec<u32>, terms: u64 },
    /// Leadership keeps changing.
    LeadersChange { count: u64 },
    /// Followers keep rejecting the same entries.
    LeaderRefused {
        leader: u32,
        by: Vec<u32>,
        previous: Option<i64>,
        times: u64,
    },
    /// The leader receives no responses.
    LeaderUnheard { leader: u32 },
    /// Followers accept the entries, but the leader does not commit them.
    NothingCommitted {
        leader: u32,
        by: Vec<u32>,
        commit: u64,
    },
    /// A server does not apply its committed entries.
    NotApplied {
        server: u32,
        applied: u64,
        commit: u64,
    },
    /// A store's worker is blocked in the function `calls`.
    WorkerWaits {
        store: u32,
        state: String,
        calls: String,
    },
    /// No request to a region succeeds, although its Raft group is not stalled.
    Unserved(Outage),
    /// A candidate needs the vote of a peer that has left the region.
    NeedsRemoved { candidate: u32, removed: u32 },
    /// A candidate wins a majority but never sends a message as leader.
    WinsInVain { candidate: u32, term: u64 },
    /// Too many TinyKV followers lack the next entry.
    Lagging(Lagging),
}

impl Standstill {
    /// Creates a stall for a blocked store worker.
    pub(super) fn of_worker(us: u64, still: &WaitingWorker<'_>) -> Self {
        Self {
            since_us: us.saturating_sub(still.since),
            moments: Vec::new(),
            still: Still::WorkerWaits {
                store: still.store,
                state: still.state.to_owned(),
                calls: still.calls.to_owned(),
            },
            code: still.causes.place(),
        }
    }

    /// Whether this stall is impossible in a correct implementation, regardless of message delays.
    #[must_use]
    pub const fn is_certain(&self) -> bool {
        matches!(self.still, Still::WorkerWaits { .. })
    }

    /// Describes this occurrence, such as leader S2 not committing any entries.
    #[must_use]
    pub fn title(&self) -> Message {
        self.still.title()
    }

    /// Returns a summary that is the same for every run with this bug.
    #[must_use]
    pub fn kind(&self) -> Message {
        Message::new(self.still.kind())
    }

    /// Describes the servers involved and the values that repeat.
    #[must_use]
    pub fn detail(&self) -> Message {
        self.still.detail()
    }

    /// Returns the source location associated with the stall, if known.
    #[must_use]
    pub fn line(&self) -> Option<&Code> {
        self.code.as_ref()
    }

    /// Refines the source locations using `files`, a list of `(name, contents)` pairs.
    pub fn resolve_locations(&mut self, files: &[(String, String)]) {
        // Requests are sent by a course helper, so point to the code that builds the request.
        let refusal = self.moments.iter().find_map(|moment| match moment.event {
            Event::Refuses { .. } => moment.code.as_ref(),
            _ => None,
        });
        sources::complete(self.code.as_mut(), files);
        if let Some(handler) = refusal {
            sources::maker(&mut self.code, &handler.function, files);
        }
        for moment in &mut self.moments {
            sources::complete(moment.code.as_mut(), files);
        }
    }
}
