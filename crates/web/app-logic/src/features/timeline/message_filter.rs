//! The types of messages by which the timeline can be filtered.

use i18n::Key;
use types::raft::MessageKind;

/// A type of request, together with its replies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MessageFilter(&'static [MessageKind]);

impl MessageFilter {
    /// Every filter, in the order in which they are listed.
    pub const ALL: [Self; 5] = {
        use MessageKind as Kind;
        [
            Self(&[Kind::Append, Kind::AppendResponse]),
            Self(&[Kind::Heartbeat, Kind::HeartbeatResponse]),
            Self(&[
                Kind::RequestVote,
                Kind::RequestVoteResponse,
                Kind::PreVote,
                Kind::PreVoteResponse,
            ]),
            Self(&[Kind::Snapshot, Kind::ChunkRequest, Kind::Chunk, Kind::ChunkRefused]),
            Self(&[Kind::ReadIndex, Kind::ReadIndexResponse]),
        ]
    };

    /// The locale key of the filter's name.
    #[must_use]
    pub fn key(self) -> Key {
        crate::text::variants::message_key(self.0[0])
    }

    #[must_use]
    pub fn matches(self, kind: MessageKind) -> bool {
        self.0.contains(&kind)
    }
}
