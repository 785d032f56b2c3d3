//! Control commands (orders) that the user can send to a student's servers.

use std::fmt::Write as _;

use types::{
    action::{Action, MAX_DELAY_MS, Misuse},
    id::StoreId,
    store::Command,
};

use crate::stores::operation;

/// Maximum command length in bytes.
pub const MAX_COMMAND_LEN: usize = 100;

/// The name of the maximum latency setting, which also applies to the user's servers.
const LATENCY_SETTING: &str = "latency_ms_max";
/// The name of the message loss setting. Any nonzero value makes the lab's network unreliable.
const LOSS_SETTING: &str = "loss_permille";

/// A control command for the servers. Server IDs are the same as in the lab's tests.
#[derive(Debug, Clone, PartialEq, Eq)]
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
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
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

impl Order {
    /// Builds the control command for a TinyKV client command or region operation.
    ///
    /// # Errors
    ///
    /// Fails if TinyKV cannot execute the action.
    pub fn operation(action: &Action) -> Result<Self, Misuse> {
        operation::encode(action).map(Self::Operation)
    }

    /// Translates an action on the servers or the network.
    ///
    /// # Errors
    ///
    /// Fails if the kit cannot execute the action.
    pub fn from_action(action: &Action, is_tinykv: bool) -> Result<Self, Misuse> {
        Ok(match action {
            Action::Submit { .. } | Action::Operator { .. } | Action::Admin { .. } if is_tinykv => {
                Self::operation(action)?
            }
            Action::Crash { store } => Self::Crash(server_number(*store)?),
            Action::Start { store } => Self::Start(server_number(*store)?),
            Action::Heal => Self::Cut(Vec::new()),
            Action::Block { ways } => {
                let link = |(from, to): &(StoreId, StoreId)| {
                    Ok((server_number(*from)?, server_number(*to)?))
                };
                Self::Cut(ways.iter().map(link).collect::<Result<_, Misuse>>()?)
            }
            Action::Partition { groups } => Self::Cut(links_across_partition(groups)?),
            Action::Submit { command, via } => Self::Command {
                server: via.map(server_number).transpose()?,
                text: command_text(command)?,
            },
            Action::Set { name, value } if name == LATENCY_SETTING => {
                let us = u32::try_from(value.saturating_mul(1_000));
                Self::Delay(us.unwrap_or(u32::MAX))
            }
            Action::Set { name, value } if name == LOSS_SETTING => Self::Unreliable(*value > 0),
            _ => return Err(Misuse::OwnServers),
        })
    }

    /// Validates this control command. `is_up` indicates which servers are running.
    pub(super) fn validate(&self, is_up: &[bool]) -> Result<(), Misuse> {
        let store = |server: u32| StoreId::new(server.into());
        let is_running = |server: u32| {
            let (known, store) = (is_up.get(server as usize), store(server));
            known.copied().ok_or(Misuse::NoSuchStore { store })
        };
        match self {
            Self::Cut(links) => links
                .iter()
                .try_for_each(|(from, to)| is_running(*from).and(is_running(*to)).map(drop)),
            Self::Start(server) if is_running(*server)? => Err(Misuse::AlreadyRunning {
                store: store(*server),
            }),
            Self::Crash(server)
            | Self::Command {
                server: Some(server),
                ..
            } if !is_running(*server)? => Err(Misuse::NotRunning {
                store: store(*server),
            }),
            Self::Command { text, .. } if text.is_empty() => Err(Misuse::EmptyKey),
            Self::Command { text, .. }
                if text.len() > MAX_COMMAND_LEN || text.contains(char::is_control) =>
            {
                Err(too_long(text.len()))
            }
            Self::Delay(us)
            | Self::Message {
                order: MessageOrder::Delay(us),
                ..
            } if u64::from(*us) > MAX_DELAY_MS * 1_000 => Err(Misuse::BadDelay {
                ms: u64::from(us / 1_000),
                limit: MAX_DELAY_MS,
            }),
            _ => Ok(()),
        }
    }

    /// Encodes this control command as text lines for raftkit. `servers` is the cluster size.
    pub(crate) fn encode(&self, servers: usize) -> String {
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

fn server_number(store: StoreId) -> Result<u32, Misuse> {
    u32::try_from(store.get()).map_err(|_| Misuse::NoSuchStore { store })
}

/// Returns all directed network links between servers on different sides of a partition.
fn links_across_partition(groups: &[Vec<StoreId>]) -> Result<Vec<(u32, u32)>, Misuse> {
    let mut links = Vec::new();
    for from in groups {
        for to in groups.iter().filter(|to| *to != from) {
            for (from, to) in from
                .iter()
                .flat_map(|from| to.iter().map(move |to| (from, to)))
            {
                links.push((server_number(*from)?, server_number(*to)?));
            }
        }
    }
    Ok(links)
}

/// Formats a put as the command to pass to the student's `Start` method: `key=value`, or only the
/// key if the value is empty.
fn command_text(command: &Command) -> Result<String, Misuse> {
    let Command::Put { key, value, .. } = command else {
        return Err(Misuse::OwnServers);
    };
    let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
    Ok(match value.is_empty() {
        true => text(key),
        false => format!("{}={}", text(key), text(value)),
    })
}

/// The error for a command, key or value of `bytes` bytes that the kit does not accept.
pub(crate) const fn too_long(bytes: usize) -> Misuse {
    Misuse::TooLong {
        bytes: bytes as u64,
        limit: MAX_COMMAND_LEN as u64,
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
        let missing = |id| Misuse::NoSuchStore {
            store: StoreId::new(id),
        };
        let (up, down) = (StoreId::new(0), StoreId::new(1));
        for (order, error) in [
            (Order::Crash(3), missing(3)),
            (Order::Crash(1), Misuse::NotRunning { store: down }),
            (Order::Start(0), Misuse::AlreadyRunning { store: up }),
            (
                Order::Cut(vec![(0, 1), (u32::MAX, 1)]),
                missing(u32::MAX.into()),
            ),
            (command(Some(1), "7"), Misuse::NotRunning { store: down }),
            (command(Some(0), "7\ncrash 0"), too_long(9)),
            (command(None, ""), Misuse::EmptyKey),
            (command(None, &"7".repeat(101)), too_long(101)),
            (
                Order::Delay(u32::MAX),
                Misuse::BadDelay {
                    ms: 4_294_967,
                    limit: MAX_DELAY_MS,
                },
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
