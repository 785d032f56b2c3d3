//! Translates actions on a student's servers into control commands (orders) for raftkit. Server IDs
//! are the same as in the lab's tests.

use frames::action::{Action, MAX_DELAY_MS, MessageAction, Misuse};
use types::{id::StoreId, store::Command, time::US_PER_MS};

use crate::stores::operation;

/// Maximum command length in bytes.
pub const MAX_COMMAND_LEN: usize = 100;

/// The name of the maximum latency setting, which also applies to the user's servers.
const LATENCY_SETTING: &str = "latency_ms_max";
/// The name of the message loss setting. Any nonzero value makes the lab's network unreliable.
const LOSS_SETTING: &str = "loss_permille";

/// Encodes `action` as text lines for raftkit. All server IDs are below `servers`. For an action on
/// a message, `rpc` is the message's ID in the trace, or `None` if it is not in flight.
///
/// # Errors
///
/// Fails if the kit cannot execute the action.
pub fn encode_order(
    action: &Action,
    is_tinykv: bool,
    servers: usize,
    rpc: Option<u64>,
) -> Result<String, Misuse> {
    Ok(match action {
        Action::Submit { .. } | Action::Operator { .. } | Action::Admin { .. } if is_tinykv => {
            format!("operation {}", operation::encode(action)?)
        }
        Action::Crash { store } => format!("crash {}", store.get()),
        Action::Start { store } => format!("restart {}", store.get()),
        Action::Heal | Action::Block { .. } | Action::Partition { .. } => {
            encode_links(&blocked_links(action), servers)
        }
        Action::Submit { command, via } => {
            // -1 stands for the latest leader. If there is none, the command waits for one.
            let server = via.map_or("-1".to_owned(), |server| server.get().to_string());
            format!("command {server} {}", command_text(command)?)
        }
        Action::Set { name, value } if name == LATENCY_SETTING => {
            format!("delay {}", delay_us(*value)?)
        }
        Action::Set { name, value } if name == LOSS_SETTING => {
            format!("unreliable {}", u8::from(*value > 0))
        }
        Action::Message { id, duplicate: false, action } => {
            let rpc = rpc.ok_or(Misuse::NoSuchMessage { id: *id })?;
            match action {
                MessageAction::Hold => format!("hold {rpc}"),
                MessageAction::Release => format!("release {rpc}"),
                MessageAction::Drop => format!("drop {rpc}"),
                MessageAction::Delay { ms } => format!("postpone {rpc} {}", delay_us(*ms)?),
                MessageAction::Double => return Err(Misuse::OwnServers),
            }
        }
        _ => return Err(Misuse::OwnServers),
    })
}

/// Checks that the servers that `action` names exist and are in the required state. `is_up`
/// indicates which servers are running.
pub(super) fn check_servers(
    action: &Action,
    is_tinykv: bool,
    is_up: &[bool],
) -> Result<(), Misuse> {
    let is_running = |store: StoreId| {
        usize::try_from(store.get())
            .ok()
            .and_then(|nth| is_up.get(nth).copied())
            .ok_or(Misuse::NoSuchStore { store })
    };
    match *action {
        Action::Start { store } if is_running(store)? => Err(Misuse::AlreadyRunning { store }),
        Action::Crash { store } if !is_running(store)? => Err(Misuse::NotRunning { store }),
        // TinyKV's client reports a stopped store as the outcome of the operation.
        Action::Submit { via: Some(store), .. } if !is_tinykv && !is_running(store)? => {
            Err(Misuse::NotRunning { store })
        }
        _ => {
            for (from, to) in blocked_links(action) {
                // Both servers must exist, but they may be down.
                is_running(from)?;
                is_running(to)?;
            }
            Ok(())
        }
    }
}

/// The directed `(from, to)` links that `action` blocks.
fn blocked_links(action: &Action) -> Vec<(StoreId, StoreId)> {
    match action {
        Action::Block { ways } => ways.clone(),
        Action::Partition { groups } => {
            let mut links = Vec::new();
            for group in groups {
                for to in groups.iter().filter(|other| *other != group).flatten() {
                    links.extend(group.iter().map(|from| (*from, *to)));
                }
            }
            links
        }
        _ => Vec::new(),
    }
}

/// Cuts the `blocked` links and restores all others.
fn encode_links(blocked: &[(StoreId, StoreId)], servers: usize) -> String {
    let mut lines = String::new();
    for from in 0..servers as u64 {
        for to in 0..servers as u64 {
            let is_cut = blocked.contains(&(StoreId::new(from), StoreId::new(to)));
            lines += &format!("{} {from} {to}\n", if is_cut { "cut" } else { "heal" });
        }
    }
    lines
}

/// Formats a put as the command to pass to the student's `Start` method: `key=value`, or only the
/// key if the value is empty. The kit turns a number into an `int`, as in the tests.
fn command_text(command: &Command) -> Result<String, Misuse> {
    let Command::Put { key, value, .. } = command else {
        return Err(Misuse::OwnServers);
    };
    if key.is_empty() && value.is_empty() {
        return Err(Misuse::EmptyKey);
    }
    let key = String::from_utf8_lossy(key);
    let value = String::from_utf8_lossy(value);
    let text = if value.is_empty() { key.into_owned() } else { format!("{key}={value}") };
    if text.len() > MAX_COMMAND_LEN || text.contains(char::is_control) {
        return Err(too_long(text.len()));
    }
    Ok(text)
}

const fn delay_us(ms: u64) -> Result<u64, Misuse> {
    if ms > MAX_DELAY_MS {
        return Err(Misuse::BadDelay { ms, limit: MAX_DELAY_MS });
    }
    Ok(ms * US_PER_MS)
}

/// The error for a command, key or value of `bytes` bytes that the kit does not accept.
pub(crate) const fn too_long(bytes: usize) -> Misuse {
    Misuse::TooLong { bytes: bytes as u64, limit: MAX_COMMAND_LEN as u64 }
}

#[cfg(test)]
mod tests {
    use types::store::ColumnFamily;

    use super::super::tests::{crash, set_latency, start};
    use super::*;

    fn block(from: u64, to: u64) -> Action {
        let ways = vec![(StoreId::new(from), StoreId::new(to))];
        Action::Block { ways }
    }

    #[test]
    fn invalid_control_commands_are_rejected() {
        let check = |action: &Action| {
            encode_order(action, false, 3, None)?;
            check_servers(action, false, &[true, false, true])
        };
        let command = |server: Option<u64>, text: &str| Action::Submit {
            command: Command::Put {
                cf: ColumnFamily::Default,
                key: text.to_owned().into(),
                value: "".into(),
            },
            via: server.map(StoreId::new),
        };
        let missing = |id| Misuse::NoSuchStore { store: StoreId::new(id) };
        let (up, down) = (StoreId::new(0), StoreId::new(1));
        let (ms, limit) = (u64::MAX, MAX_DELAY_MS);
        for (action, error) in [
            (crash(3), missing(3)),
            (crash(1), Misuse::NotRunning { store: down }),
            (start(0), Misuse::AlreadyRunning { store: up }),
            (block(1 << 40, 1), missing(1 << 40)),
            (command(Some(1), "7"), Misuse::NotRunning { store: down }),
            (command(Some(0), "7\ncrash 0"), too_long(9)),
            (command(None, ""), Misuse::EmptyKey),
            (command(None, &"7".repeat(101)), too_long(101)),
            (set_latency(ms), Misuse::BadDelay { ms, limit }),
        ] {
            assert_eq!(check(&action), Err(error), "{action:?}");
        }
        for action in [crash(0), start(1), command(None, "x = 7"), Action::Heal] {
            assert_eq!(check(&action), Ok(()), "{action:?}");
        }
    }

    #[test]
    fn cutting_links_restores_unlisted_links() {
        let encode = |action| encode_order(&action, false, 2, None).expect("links are valid");
        assert_eq!(encode(block(1, 0)), "heal 0 0\nheal 0 1\ncut 1 0\nheal 1 1\n");
        let groups = vec![vec![StoreId::new(0)], vec![StoreId::new(1)]];
        let lines = encode(Action::Partition { groups });
        assert_eq!(lines, "heal 0 0\ncut 0 1\ncut 1 0\nheal 1 1\n");
    }
}
