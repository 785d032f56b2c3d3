//! What a run shows, as data. The texts are made where they are shown.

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

/// What a run shows.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// The first broken rule; absent if none is proved.
    pub broken: Option<BrokenRule>,
    /// What stands still at the end. It means something only if the test failed and no rule broke.
    pub standstill: Option<Standstill>,
}

/// The first rule that a run breaks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokenRule {
    /// The rule, as the live checker names it.
    pub rule: Invariant,
    /// What proves it and what led there, in the order of time. Never empty.
    pub moments: Vec<Moment>,
    what: What,
    /// Which moment is to blame.
    blamed: Option<u32>,
    /// The function that the blamed request calls; empty if none is to blame.
    call: String,
}

/// What is wrong.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
enum What {
    /// Two servers did it, or one.
    Servers(Broken, (u32, u32)),
    /// A client got it.
    Answer(WrongAnswer),
}

impl BrokenRule {
    /// An answer to a client cannot be right. No line of code is known to be behind it.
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

    /// What happened in this run: "S3 votes twice in term 1: for S0, then for S4".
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

    /// The same for all runs of one bug: "A server votes twice in one term".
    #[must_use]
    pub fn kind(&self) -> Message {
        Message::new(self.keys().0)
    }

    /// Whether it may explain less than how the run ended.
    #[must_use]
    pub const fn is_mild(&self) -> bool {
        const TWICE: Broken = Broken::Store(StoreViolation::Responds(ResponseFlaw::Second));
        matches!(
            self.what,
            What::Servers(Broken::TimerRestarted { .. } | TWICE, _)
        )
    }

    /// What to change: "Clear the vote only when the term grows."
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
            // The leader has counted right, and a follower has removed what it had accepted.
            (Broken::CommittedByFew { .. }, Some(Event::Loses { .. })) => {
                "advice-truncate-conflicts"
            }
            // Nothing has cleared the first vote.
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

    /// The line to blame. Runs with the same kind and line show the same bug.
    #[must_use]
    pub fn line(&self) -> Option<&Code> {
        self.blamed()?.code.as_ref()
    }

    /// The moment whose line of code is the likely mistake.
    #[must_use]
    pub fn blamed(&self) -> Option<&Moment> {
        self.moments.get(usize::try_from(self.blamed?).ok()?)
    }

    /// Names functions that the trace does not name, by the sources: pairs of a name and a text.
    pub fn name_code(&mut self, files: &[(String, String)]) {
        for moment in &mut self.moments {
            sources::complete(moment.code.as_mut(), files);
        }
        // The Raft of a TinyKV saves nothing itself. Its store has let the answer leave.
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

/// The name of a server, or of the store of a peer.
pub(super) fn name(server: u32) -> String {
    format!("S{}", store_of(server))
}

/// Something that a server did.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Moment {
    /// Virtual microseconds since the run began.
    pub us: u64,
    /// The server that did it, or the client.
    pub server: u32,
    /// Whether it is one of the moments that cannot both be right. The others lie between them.
    pub is_proof: bool,
    /// The student's code behind it; absent if the trace does not name it.
    pub code: Option<Code>,
    pub(super) event: Event,
}

/// The message that made a server do something.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Cause {
    pub(super) from: u32,
    pub(super) kind: Kind,
    /// Whether it brought no entries.
    pub(super) is_empty: bool,
}

/// What a server did, or a client.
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
    /// A leader writes down which entries a follower has.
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
    /// The number of the server, or of the store of a peer. Absent if a client did it.
    #[must_use]
    pub const fn store(&self) -> Option<u32> {
        match self.event {
            Event::Client(_) => None,
            _ => Some(store_of(self.server)),
        }
    }

    /// What happened: "S3 votes for S0", "A heartbeat of S0 clears its vote".
    #[must_use]
    pub fn title(&self) -> Message {
        self.event.title(self.server)
    }
}

/// What stands still, if no rule broke and the test fails.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Standstill {
    /// When it began, in virtual microseconds since the run began.
    pub since_us: u64,
    /// What led there, in the order of time. May be empty.
    pub moments: Vec<Moment>,
    pub(super) still: Still,
    pub(super) code: Option<Code>,
}

/// What does not go on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Still {
    /// Nobody leads, and nobody who reaches a majority asks for votes.
    NobodyAsks,
    /// One asks for votes again and again. Those who refuse never ask themselves.
    VotersNeverAsk {
        candidate: u32,
        times: u64,
        voters: Vec<u32>,
    },
    /// Servers ask for votes, and none gets enough.
    NobodyWins { by: Vec<u32>, terms: u64 },
    /// There is a new leader again and again.
    LeadersChange { count: u64 },
    /// Followers refuse the same entries again and again.
    LeaderRefused {
        leader: u32,
        by: Vec<u32>,
        previous: Option<i64>,
        times: u64,
    },
    /// A leader has no answer.
    LeaderUnheard { leader: u32 },
    /// Followers take the entries, and the leader does not commit them.
    NothingCommitted {
        leader: u32,
        by: Vec<u32>,
        commit: u64,
    },
    /// A server does not apply what it has committed.
    NotApplied {
        server: u32,
        applied: u64,
        commit: u64,
    },
    /// The worker of a store waits for somebody. `calls` is the function that waits.
    WorkerWaits {
        store: u32,
        state: String,
        calls: String,
    },
    /// No request to a region succeeds, although its Raft does not stand still.
    Unserved(Outage),
    /// A candidate needs the vote of a peer that has left the region.
    NeedsRemoved { candidate: u32, removed: u32 },
    /// A candidate has a majority of the votes, and sends nothing as the leader.
    WinsInVain { candidate: u32, term: u64 },
    /// Too many followers of a TinyKV lack the next entry.
    Lagging(Lagging),
}

impl Standstill {
    /// The worker of a store waits.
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

    /// Whether a correct solution never stands still like this, however late messages are.
    #[must_use]
    pub const fn is_certain(&self) -> bool {
        matches!(self.still, Still::WorkerWaits { .. })
    }

    /// What happened in this run: "S2 leads and commits nothing".
    #[must_use]
    pub fn title(&self) -> Message {
        self.still.title()
    }

    /// The same for all runs of one bug: "A leader commits nothing".
    #[must_use]
    pub fn kind(&self) -> Message {
        Message::new(self.still.kind())
    }

    /// Who answers whom, and which value repeats.
    #[must_use]
    pub fn detail(&self) -> Message {
        self.still.detail()
    }

    /// Where it repeats; absent if the trace does not name it.
    #[must_use]
    pub fn line(&self) -> Option<&Code> {
        self.code.as_ref()
    }

    /// Names functions that the trace does not name, by the sources: pairs of a name and a text.
    pub fn name_code(&mut self, files: &[(String, String)]) {
        // A request leaves in a helper of the course. What repeats is where it is made.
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
