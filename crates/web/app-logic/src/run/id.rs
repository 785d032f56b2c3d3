//! The identity of a run. What the user has done in a run is saved under it.

use std::fmt::{self, Display};

use protocol::{ClusterName, OtherRun};
use types::{codec, time::VirtualTime};

use crate::run::{LinkedMoves, Origin, Session, setup::url};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RunId {
    /// The user's cluster, or a copy.
    Cluster(ClusterName),
    /// The lesson with this ID or URL.
    Lesson(String),
    /// The hash of a challenge's setup, so that moves are never restored into an edited one.
    Challenge(u64),
    /// The hash of a figure, a demo, a course test or a shared run.
    Recording(u64),
}

impl RunId {
    /// The session's cluster, whose origin must be known. An embed without a lesson or a goal has
    /// no ID, because it always starts as its author has set it up.
    pub(super) fn of_cluster(session: &Session) -> Option<Self> {
        let setup = &session.setup;
        match (&session.origin, setup.options.step) {
            // The URL of an embed cannot follow its reader.
            (Origin::Lesson { id, .. }, Some(step)) if setup.embed => {
                Some(Self::Lesson(format!("{id} from {step}")))
            }
            (Origin::Lesson { id, .. }, _) => Some(Self::Lesson(id.clone())),
            _ if session.is_challenge() && session.can_restore_moves() => {
                Some(Self::Challenge(hash_challenge(session, None)))
            }
            _ if setup.embed => None,
            _ => Some(Self::Cluster(session.address.cluster.clone())),
        }
    }

    /// An attempt at the session's challenge beside the usual one, which starts from `moves`.
    pub(crate) fn of_second_attempt(session: &Session, moves: &LinkedMoves) -> Self {
        Self::Challenge(hash_challenge(session, Some(&moves.recording)))
    }

    pub(super) fn of_recording(run: &OtherRun) -> Self {
        Self::Recording(codec::hash_of(run))
    }
}

/// Hashes only texts and numbers that users have written, so that every release gets the same
/// result. Hints and captions are left out, because they do not change the run.
fn hash_challenge(session: &Session, linked_moves: Option<&[u8]>) -> u64 {
    let Session { setup, address, origin, goal, .. } = session;
    let script = session.script().map(|script| (&script.lines, &script.sequel));
    let recording = if let Origin::Recording(run) = origin { Some(run) } else { None };
    codec::hash_of(&(
        url("", session.script().map_or(address.settings, |script| script.settings)),
        script,
        recording,
        setup.options.at.map(VirtualTime::get),
        goal,
        address.allow_parameter(),
        linked_moves,
    ))
}

impl Display for RunId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Cluster(name) => write!(f, "cluster {}", name.as_str()),
            Self::Lesson(id) => write!(f, "lesson {id}"),
            Self::Challenge(hash) => write!(f, "challenge {hash:016x}"),
            Self::Recording(hash) => write!(f, "recording {hash:016x}"),
        }
    }
}
