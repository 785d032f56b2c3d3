//! Groups TinyKV's unit tests by the part of Raft that they test. If a test fails without
//! breaking a rule of `contract.rs`, its name is the only evidence.

use i18n::{Key, Message, key, message};
use serde::{Deserialize, Serialize};
use strum::EnumString;

use crate::Program;

/// A part of TinyKV's Raft.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, EnumString)]
#[strum(serialize_all = "lowercase")]
pub enum Topic {
    /// Reacting to the term of a message.
    Terms,
    /// The election timeout.
    Timer,
    /// Starting, winning and losing elections.
    Campaigns,
    /// Answering vote requests.
    Votes,
    /// Sending heartbeats.
    Heartbeats,
    /// The follower's side of log replication.
    Appends,
    /// The leader's side of log replication.
    Replication,
    /// Advancing the commit index.
    Commits,
    /// The `RawNode` interface.
    Ready,
    /// Sending and installing snapshots.
    Snapshots,
    /// Adding and removing nodes.
    Membership,
    /// Leadership transfer.
    Transfer,
    /// Restoring a peer from its storage. New topics come last because saved runs store this order.
    Restart,
    /// Reading entries from `RaftLog`.
    Log,
}

/// The words in a test's name that determine its topic. The first match wins.
const KEYWORDS: [(Topic, &str); 12] = [
    // These elections end with a comparison of the logs.
    (Topic::Replication, "OverwriteNewerLogs DuelingCandidates CandidateConcede OldMessages"),
    (Topic::Transfer, "Transfer"),
    (Topic::Membership, "AddNode RemoveNode RawNodePropose"),
    (Topic::Ready, "RawNode"),
    (Topic::Snapshots, "Snap Restore"),
    (Topic::Terms, "UpdateTerm ResetTerm Stepdown Fallback Disruptive"),
    (Topic::Timer, "Timeout"),
    (Topic::Commits, "Commit"),
    (Topic::Heartbeats, "Beat"),
    (Topic::Votes, "FollowerVote Voter VoteFrom MsgRequestVote"),
    (Topic::Appends, "Append"),
    (Topic::Campaigns, "Election Candidate Campaign Cycle Vote StartAs"),
];

impl Topic {
    /// The topic of the test with this index, or `None` if it is not a TinyKV unit test.
    pub(crate) fn of_test(program: &Program, test: u16) -> Option<Self> {
        if !program.has_unit_tests() {
            return None;
        }
        let name = program.test_name(test)?;
        let matches = |words: &str| words.split(' ').any(|word| name.contains(word));
        Some(
            KEYWORDS
                .iter()
                .find(|(_, words)| matches(words))
                .map_or(Self::Replication, |(topic, _)| *topic),
        )
    }

    /// Whether the tests of this topic rely on `other`, as replication relies on elections.
    pub(crate) fn builds_on(self, other: Self) -> bool {
        let layer = |topic| match topic {
            Self::Restart
            | Self::Log
            | Self::Timer
            | Self::Terms
            | Self::Campaigns
            | Self::Votes
            | Self::Heartbeats => 0,
            Self::Appends | Self::Replication | Self::Commits => 1,
            Self::Ready | Self::Snapshots | Self::Membership | Self::Transfer => 2,
        };
        layer(other) <= layer(self)
    }

    /// The key of the topic's name.
    const fn key(self) -> Key {
        match self {
            Self::Terms => key!("topic-terms"),
            Self::Timer => key!("topic-timer"),
            Self::Campaigns => key!("topic-campaigns"),
            Self::Votes => key!("topic-votes"),
            Self::Heartbeats => key!("topic-heartbeats"),
            Self::Appends => key!("topic-appends"),
            Self::Replication => key!("topic-replication"),
            Self::Commits => key!("topic-commits"),
            Self::Ready => key!("topic-ready"),
            Self::Snapshots => key!("topic-snapshots"),
            Self::Membership => key!("topic-membership"),
            Self::Transfer => key!("topic-transfer"),
            Self::Restart => key!("topic-restart"),
            Self::Log => key!("topic-log"),
        }
    }

    /// Says that a test of this topic fails.
    pub(crate) fn title(self) -> Message {
        message!("failure-unit-test", topic = Message::new(self.key()))
    }

    /// The rules that the tests of this topic check.
    pub(crate) fn advice(self) -> Message {
        Message::computed(format!("{}-advice", self.key()))
    }
}
