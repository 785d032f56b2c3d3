//! The state of a server, in memory and on disk.

use crate::{Causes, Log};

/// The state of a server. Fields that the kit did not find in the student's code are `None`.
#[derive(Debug, Clone, Default)]
pub struct State<'a> {
    pub server: u32,
    /// The incarnation, which is unique to each start.
    pub life: u64,
    /// The current term.
    pub term: u64,
    /// The raw value of the student's vote field. A value that is not a server ID means no vote.
    pub vote: Option<i64>,
    /// Whether the server is the leader.
    pub leads: Option<bool>,
    /// The commit index.
    pub commit: Option<u64>,
    /// The last applied index.
    pub applied: Option<u64>,
    pub log: Option<Log>,
    /// The server's configuration, if membership can change.
    pub members: Option<Members>,
    /// The code that changed the state.
    pub causes: Causes<'a>,
}

impl State<'_> {
    /// The index of the last entry, or `None` if the log is unknown.
    #[must_use]
    pub fn last(&self) -> Option<u64> {
        self.log.as_ref().map(|log| log.last)
    }

    /// See [`Log::terms`]. Empty if the log is unknown.
    #[must_use]
    pub fn terms(&self) -> &[(u64, u64)] {
        self.log.as_ref().map_or(&[], |log| &log.terms)
    }
}

/// Infers whether a student stores a vote as the server's number or as that number plus one.
#[derive(Debug, Clone, Copy, Default)]
pub struct VoteEncoding {
    exact: u64,
    plus_one: u64,
}

impl VoteEncoding {
    /// Records the value that a candidate stored when it voted for itself.
    pub fn learn(&mut self, candidate: u32, vote: i64) {
        self.exact += u64::from(vote == i64::from(candidate));
        self.plus_one += u64::from(vote == i64::from(candidate) + 1);
    }

    /// The server that a stored value stands for. The caller checks that the server exists.
    #[must_use]
    pub fn server(self, vote: i64) -> Option<u32> {
        let offset = u32::from(self.plus_one > self.exact);
        u32::try_from(vote).ok()?.checked_sub(offset)
    }
}

/// The state that a server has persisted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Disk {
    pub term: u64,
    /// The raw value of the student's vote field, as in [`State`].
    pub vote: Option<i64>,
    /// The index and the term of the last entry.
    pub last: Option<(u64, u64)>,
}

/// The members of a group, according to one of them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Members {
    /// The total number of members.
    pub count: usize,
    /// A bitmask of member numbers. Omits members that never started, and numbers above 63.
    pub known: u64,
}

impl Members {
    /// Collects member numbers. 0 stands for a member without a number.
    #[must_use]
    pub fn of(numbers: &[u64]) -> Self {
        let known = numbers.iter().filter(|number| (1..64).contains(*number));
        Self {
            count: numbers.len(),
            known: known.fold(0, |bits, number| bits | 1 << number),
        }
    }

    /// Whether a server is known to be a member.
    #[must_use]
    pub const fn has(self, id: usize) -> bool {
        id < 64 && self.known & 1 << id != 0
    }
}

/// A part of the state that an assignment can change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Field {
    /// The current term.
    Term,
    /// The vote.
    Vote,
    /// The role.
    Leads,
    /// The commit index.
    Commit,
    /// The applied index.
    Applied,
    Log,
    /// A truncation of the log.
    Cut,
    /// A vote that was cleared within its term before the next vote was cast.
    Clear,
    /// A decrease of the applied index before it increased again.
    Back,
}

impl Field {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Term => "term",
            Self::Vote => "vote",
            Self::Leads => "leads",
            Self::Commit => "commit",
            Self::Applied => "applied",
            Self::Log => "log",
            Self::Cut => "cut",
            Self::Clear => "clear",
            Self::Back => "back",
        }
    }
}

/// The fields that the kit found, with their names in the student's code, in display order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FieldNames(pub Vec<(Field, String)>);

impl FieldNames {
    /// The student's name for a field, or `None` if the kit did not find the field.
    #[must_use]
    pub fn get(&self, field: Field) -> Option<&str> {
        Some(&self.0.iter().find(|(one, _)| *one == field)?.1)
    }

    /// The student's name for a field, or else its name in the trace.
    #[must_use]
    pub fn label(&self, field: Field) -> &str {
        self.get(field).unwrap_or(field.name())
    }
}
