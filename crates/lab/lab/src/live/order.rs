//! Orders that the user can send to a student's servers.

use std::fmt::Write as _;

use serde::{Deserialize, Serialize};
use types::action::Action;

use crate::stores::operation;

/// Maximum command length in bytes.
pub const COMMAND_MAX: usize = 100;
/// Maximum message delay in microseconds.
const DELAY_US_MAX: u32 = 600_000_000;

/// An order for the servers, which are numbered as in the lab.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// Blocks exactly these directed `(from, to)` links and restores all others.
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
        /// The number of the request in the trace. Its reply has the same number.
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

/// Why an order was rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum RefusedOrder {
    /// The run has not reached the takeover time.
    #[error("a test still uses these servers; wait until the run has come to your moment")]
    OfTest,
    /// The run has ended.
    #[error("this run has ended; go back, or begin again")]
    Ended,
    /// There is no such server.
    #[error("there is no S{0}")]
    NoSuchServer(u32),
    /// The server is already running.
    #[error("S{0} is running already")]
    IsUp(u32),
    /// The server is down.
    #[error("S{0} is not running; start it first")]
    IsDown(u32),
    /// The command is empty, too long, or has several lines.
    #[error("a command has 1 to {COMMAND_MAX} bytes in one line, not {bytes}")]
    BadCommand {
        /// The length of the command.
        bytes: u64,
    },
    /// TinyKV does not support this operation.
    #[error("a TinyKV cannot do that")]
    NoOperation,
    /// The delay is too long.
    #[error("a message can be delayed by at most {} s, not {ms} ms", DELAY_US_MAX / 1_000_000)]
    BadDelay {
        /// The requested delay.
        ms: u64,
    },
}

impl Order {
    /// Builds the order for a TinyKV client command or region operation.
    ///
    /// # Errors
    ///
    /// Fails if TinyKV cannot execute the action.
    pub fn operation(action: &Action) -> Result<Self, RefusedOrder> {
        operation::text(action).map(Self::Operation)
    }

    /// Validates the order. `is_up` indicates which servers are running.
    pub(super) fn check(&self, is_up: &[bool]) -> Result<(), RefusedOrder> {
        let runs = |server: u32| {
            let known = usize::try_from(server).ok().and_then(|nth| is_up.get(nth));
            known.copied().ok_or(RefusedOrder::NoSuchServer(server))
        };
        match self {
            Self::Cut(ways) => ways
                .iter()
                .try_for_each(|(from, to)| runs(*from).and(runs(*to)).map(drop)),
            Self::Start(server) if runs(*server)? => Err(RefusedOrder::IsUp(*server)),
            Self::Crash(server)
            | Self::Command {
                server: Some(server),
                ..
            } if !runs(*server)? => Err(RefusedOrder::IsDown(*server)),
            Self::Command { text, .. }
                if !(1..=COMMAND_MAX).contains(&text.len()) || text.contains(char::is_control) =>
            {
                let bytes = text.len() as u64;
                Err(RefusedOrder::BadCommand { bytes })
            }
            Self::Delay(us)
            | Self::Message {
                order: MessageOrder::Delay(us),
                ..
            } if *us > DELAY_US_MAX => {
                let ms = u64::from(us / 1_000);
                Err(RefusedOrder::BadDelay { ms })
            }
            _ => Ok(()),
        }
    }

    /// Encodes the order for the kit. `servers` is the cluster size.
    pub(super) fn lines(&self, servers: usize) -> String {
        match self {
            Self::Cut(ways) => {
                let mut lines = String::new();
                let all = (0..).take(servers);
                for way in all
                    .clone()
                    .flat_map(|from| all.clone().map(move |to| (from, to)))
                {
                    let order = if ways.contains(&way) { "cut" } else { "mend" };
                    // Writing to a `String` cannot fail.
                    let _ = writeln!(lines, "{order} {} {}", way.0, way.1);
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
            Self::Unreliable(yes) => format!("unreliable {}", u8::from(*yes)),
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
    fn invalid_orders_are_rejected() {
        let is_up = [true, false, true];
        let command = |server, text: &str| Order::Command {
            server,
            text: text.to_owned(),
        };
        let bad = |bytes| RefusedOrder::BadCommand { bytes };
        for (order, error) in [
            (Order::Crash(3), RefusedOrder::NoSuchServer(3)),
            (Order::Crash(1), RefusedOrder::IsDown(1)),
            (Order::Start(0), RefusedOrder::IsUp(0)),
            (
                Order::Cut(vec![(0, 1), (u32::MAX, 1)]),
                RefusedOrder::NoSuchServer(u32::MAX),
            ),
            (command(Some(1), "7"), RefusedOrder::IsDown(1)),
            (command(Some(0), "7\ncrash 0"), bad(9)),
            (command(None, ""), bad(0)),
            (command(None, &"7".repeat(101)), bad(101)),
            (
                Order::Delay(u32::MAX),
                RefusedOrder::BadDelay { ms: 4_294_967 },
            ),
        ] {
            assert_eq!(order.check(&is_up), Err(error), "{order:?}");
        }
        for order in [
            Order::Crash(0),
            Order::Start(1),
            command(None, "x = 7"),
            Order::Cut(vec![]),
        ] {
            assert_eq!(order.check(&is_up), Ok(()), "{order:?}");
        }
    }

    #[test]
    fn cut_restores_unlisted_links() {
        let lines = Order::Cut(vec![(1, 0)]).lines(2);
        assert_eq!(lines, "mend 0 0\nmend 0 1\ncut 1 0\nmend 1 1\n");
    }
}
