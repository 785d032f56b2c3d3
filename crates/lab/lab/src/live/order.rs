//! Control commands (orders) that the user can send to a student's servers.

use std::fmt::Write as _;

use serde::{Deserialize, Serialize};
use types::action::Action;

use crate::stores::operation;

/// Maximum command length in bytes.
pub const MAX_COMMAND_LEN: usize = 100;
/// Maximum message delay in microseconds.
const MAX_DELAY_US: u32 = 600_000_000;

/// A control command for the servers. Server IDs are the same as in the lab's tests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// Blocks the listed directed `(from, to)` links and restores all others.
    Cut(Vec<(u32, u32)>),
    /// Crashes a server. Its disk is preserved.
    Crash(u32),
    /// Starts a crashed server from its disk.
    Start(u32),
    /// Calls the student's `Start` with this command. A number becomes an `int`, as in the tests.
    Command {
        /// The target server, or `None` for the latest leader. If there is no leader, the command
        /// waits for one.
        server: Option<u32>,
        /// The command text.
        text: String,
    },
    /// A request to TinyKV's stores or scheduler, built by [`Order::operation`].
    Operation(String),
    /// Sets the maximum message delay in microseconds.
    Delay(u32),
    /// Sets whether the lab's network randomly drops messages.
    Unreliable(bool),
    /// Holds, releases, drops or delays an in-flight message.
    Message {
        /// The ID of the request in the trace. Its reply has the same ID.
        request: u64,
        /// What to do with the message.
        order: MessageOrder,
    },
}

/// An action on a single message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MessageOrder {
    /// Holds the message until it is released.
    Hold,
    /// Releases a held message.
    Release,
    /// Drops the message.
    Drop,
    /// Delays the message by this many microseconds.
    Delay(u32),
}

/// Why a control command ([`Order`]) was rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum OrderError {
    /// The test still controls the servers, because the run has not reached the takeover time.
    #[error("the test still controls the servers; wait for the takeover")]
    TestInControl,
    /// The run has ended.
    #[error("this run has ended; rewind or restart it")]
    Ended,
    /// There is no such server.
    #[error("there is no S{0}")]
    NoSuchServer(u32),
    /// The server is already running.
    #[error("S{0} is already running")]
    AlreadyRunning(u32),
    /// The server is down.
    #[error("S{0} is not running; start it first")]
    NotRunning(u32),
    /// The command is empty, too long, or has several lines.
    #[error("a command must be one line of 1 to {MAX_COMMAND_LEN} bytes, got {bytes}")]
    BadCommand {
        /// The length of the command.
        bytes: u64,
    },
    /// TinyKV does not support this operation.
    #[error("not supported by TinyKV")]
    Unsupported,
    /// The delay is too long.
    #[error("a message can be delayed by at most {} s, not {ms} ms", MAX_DELAY_US / 1_000_000)]
    BadDelay {
        /// The requested delay.
        ms: u64,
    },
}

impl Order {
    /// Builds the control command for a TinyKV client command or region operation.
    ///
    /// # Errors
    ///
    /// Fails if TinyKV cannot execute the action.
    pub fn operation(action: &Action) -> Result<Self, OrderError> {
        operation::encode(action).map(Self::Operation)
    }

    /// Validates this control command. `is_up` indicates which servers are running.
    pub(super) fn validate(&self, is_up: &[bool]) -> Result<(), OrderError> {
        let is_running = |server: u32| {
            let known = usize::try_from(server).ok().and_then(|nth| is_up.get(nth));
            known.copied().ok_or(OrderError::NoSuchServer(server))
        };
        match self {
            Self::Cut(links) => links
                .iter()
                .try_for_each(|(from, to)| is_running(*from).and(is_running(*to)).map(drop)),
            Self::Start(server) if is_running(*server)? => Err(OrderError::AlreadyRunning(*server)),
            Self::Crash(server)
            | Self::Command {
                server: Some(server),
                ..
            } if !is_running(*server)? => Err(OrderError::NotRunning(*server)),
            Self::Command { text, .. }
                if !(1..=MAX_COMMAND_LEN).contains(&text.len())
                    || text.contains(char::is_control) =>
            {
                let bytes = text.len() as u64;
                Err(OrderError::BadCommand { bytes })
            }
            Self::Delay(us)
            | Self::Message {
                order: MessageOrder::Delay(us),
                ..
            } if *us > MAX_DELAY_US => {
                let ms = u64::from(us / 1_000);
                Err(OrderError::BadDelay { ms })
            }
            _ => Ok(()),
        }
    }

    /// Encodes this control command as text lines for raftkit. `servers` is the cluster size.
    pub(super) fn encode(&self, servers: usize) -> String {
        match self {
            Self::Cut(links) => {
                let mut lines = String::new();
                let all = (0..).take(servers);
                for link in all
                    .clone()
                    .flat_map(|from| all.clone().map(move |to| (from, to)))
                {
                    let order = if links.contains(&link) { "cut" } else { "mend" };
                    // Writing to a `String` cannot fail.
                    let _ = writeln!(lines, "{order} {} {}", link.0, link.1);
                }
                lines
            }
            Self::Crash(server) => format!("crash {server}"),
            Self::Start(server) => format!("restart {server}"),
            Self::Command { server, text } => {
                let server = server.map_or("-1".to_owned(), |server| server.to_string());
                format!("command {server} {text}")
            }
            Self::Operation(text) => format!("operation {text}"),
            Self::Delay(us) => format!("delay {us}"),
            Self::Unreliable(enabled) => format!("unreliable {}", u8::from(*enabled)),
            Self::Message { request, order } => match order {
                MessageOrder::Hold => format!("hold {request}"),
                MessageOrder::Release => format!("release {request}"),
                MessageOrder::Drop => format!("drop {request}"),
                MessageOrder::Delay(us) => format!("postpone {request} {us}"),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_control_commands_are_rejected() {
        let is_up = [true, false, true];
        let command = |server, text: &str| Order::Command {
            server,
            text: text.to_owned(),
        };
        let bad = |bytes| OrderError::BadCommand { bytes };
        for (order, error) in [
            (Order::Crash(3), OrderError::NoSuchServer(3)),
            (Order::Crash(1), OrderError::NotRunning(1)),
            (Order::Start(0), OrderError::AlreadyRunning(0)),
            (
                Order::Cut(vec![(0, 1), (u32::MAX, 1)]),
                OrderError::NoSuchServer(u32::MAX),
            ),
            (command(Some(1), "7"), OrderError::NotRunning(1)),
            (command(Some(0), "7\ncrash 0"), bad(9)),
            (command(None, ""), bad(0)),
            (command(None, &"7".repeat(101)), bad(101)),
            (
                Order::Delay(u32::MAX),
                OrderError::BadDelay { ms: 4_294_967 },
            ),
        ] {
            assert_eq!(order.validate(&is_up), Err(error), "{order:?}");
        }
        for order in [
            Order::Crash(0),
            Order::Start(1),
            command(None, "x = 7"),
            Order::Cut(vec![]),
        ] {
            assert_eq!(order.validate(&is_up), Ok(()), "{order:?}");
        }
    }

    #[test]
    fn cutting_links_restores_unlisted_links() {
        let lines = Order::Cut(vec![(1, 0)]).encode(2);
        assert_eq!(lines, "mend 0 0\nmend 0 1\ncut 1 0\nmend 1 1\n");
    }
}
