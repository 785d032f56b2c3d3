//! Encodes UI actions for the kit as `VERB REGION STORE OTHER FAMILY KEY VALUE`.
//!
//! The kit echoes this text in the trace, so it can be decoded again.

use std::fmt::Write as _;

use trace::from_hex;
use types::{
    action::Action,
    id::{MAX_SAFE, RegionId, StoreId},
    scheduler::OperatorRequest,
    store::{AdminCommand, AdminRequest, ColumnFamily, Command},
};

use crate::{COMMAND_MAX, RefusedOrder};

/// The fields of an encoded action. Unused fields are zero or empty.
#[derive(Default)]
struct Words<'a> {
    verb: &'a str,
    region: u64,
    /// The target store, or the only store that a client may contact.
    store: u64,
    /// The limit of a scan, or the store to which a peer moves.
    other: u64,
    cf: ColumnFamily,
    key: &'a [u8],
    /// The value of a put, or the end of a scan.
    value: &'a [u8],
}

/// Encodes an action.
pub(crate) fn text(action: &Action) -> Result<String, RefusedOrder> {
    let words = match action {
        Action::Submit { command, via } => Words {
            store: via.map_or(0, StoreId::get),
            ..of_client(command)?
        },
        Action::Operator { request } => of_scheduler(request)?,
        Action::Admin { store, request }
            if matches!(request.command, AdminCommand::CompactLog { .. }) =>
        {
            about("compact", request.region, *store)
        }
        _ => return Err(RefusedOrder::NoOperation),
    };
    let longest = words.key.len().max(words.value.len());
    let needs_key = matches!(words.verb, "put" | "get" | "delete");
    if longest > COMMAND_MAX || needs_key && words.key.is_empty() {
        let bytes = if longest > COMMAND_MAX { longest } else { 0 } as u64;
        return Err(RefusedOrder::BadCommand { bytes });
    }
    let (verb, region, store, other) = (words.verb, words.region, words.store, words.other);
    let (cf, key, value) = (words.cf.name(), hex(words.key), hex(words.value));
    Ok(format!(
        "{verb} {region} {store} {other} {cf} {key} {value}"
    ))
}

fn of_client(command: &Command) -> Result<Words<'_>, RefusedOrder> {
    let (verb, cf, key, value, other): (_, _, _, &[u8], _) = match command {
        Command::Put { cf, key, value } => ("put", cf, key, value, 0),
        Command::Get { cf, key } => ("get", cf, key, &[], 0),
        Command::Delete { cf, key } => ("delete", cf, key, &[], 0),
        Command::Scan {
            cf,
            start,
            end,
            limit,
        } => ("scan", cf, start, end, *limit),
        _ => return Err(RefusedOrder::NoOperation),
    };
    Ok(Words {
        verb,
        other: other.into(),
        cf: *cf,
        key,
        value,
        ..Words::default()
    })
}

fn of_scheduler(request: &OperatorRequest) -> Result<Words<'_>, RefusedOrder> {
    Ok(match request {
        OperatorRequest::AddPeer { region, store } => about("add", *region, *store),
        OperatorRequest::RemovePeer { region, store } => about("remove", *region, *store),
        OperatorRequest::TransferLeader { region, to } => about("transfer", *region, *to),
        OperatorRequest::MovePeer { region, from, to } => Words {
            other: to.get(),
            ..about("move", *region, *from)
        },
        OperatorRequest::Split { region, key } => Words {
            key: key.as_deref().unwrap_or_default(),
            ..about("split", *region, StoreId::ZERO)
        },
        _ => return Err(RefusedOrder::NoOperation),
    })
}

fn about(verb: &str, region: RegionId, store: StoreId) -> Words<'_> {
    Words {
        verb,
        region: region.get(),
        store: store.get(),
        ..Words::default()
    }
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut digits, byte| {
        // Writing to a `String` cannot fail.
        let _ = write!(digits, "{byte:02x}");
        digits
    })
}

/// Decodes an action, or returns `None` if the text is invalid.
pub(super) fn action(text: &str) -> Option<Action> {
    let words: Vec<&str> = text.split(' ').collect();
    let [verb, region, store, other, cf, key, value] = words[..] else {
        return None;
    };
    let number = |word: &str| word.parse().ok().filter(|number| *number <= MAX_SAFE);
    let (region, store) = (RegionId::new(number(region)?), StoreId::new(number(store)?));
    let other: u64 = number(other)?;
    let cf = ColumnFamily::ALL.into_iter().find(|one| one.name() == cf)?;
    let (key, value) = (from_hex(key).into(), from_hex(value).into());
    let via = Some(store).filter(|store| store.get() > 0);
    let client = |command| Action::Submit { command, via };
    let scheduler = |request| Action::Operator { request };
    Some(match verb {
        "put" => client(Command::Put { cf, key, value }),
        "get" => client(Command::Get { cf, key }),
        "delete" => client(Command::Delete { cf, key }),
        "scan" => client(Command::Scan {
            cf,
            start: key,
            end: value,
            limit: other.try_into().ok()?,
        }),
        "add" => scheduler(OperatorRequest::AddPeer { region, store }),
        "remove" => scheduler(OperatorRequest::RemovePeer { region, store }),
        "transfer" => scheduler(OperatorRequest::TransferLeader { region, to: store }),
        "move" => scheduler(OperatorRequest::MovePeer {
            region,
            from: store,
            to: StoreId::new(other),
        }),
        "split" => scheduler(OperatorRequest::Split {
            region,
            key: Some(key).filter(|key| !key.is_empty()),
        }),
        "compact" => {
            let command = AdminCommand::CompactLog { keep: 0 };
            let request = AdminRequest { region, command };
            Action::Admin { store, request }
        }
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn action_encoding_round_trips() {
        for words in [
            "put 0 0 0 default 6b0a 7620",
            "get 0 3 0 lock 6b ",
            "delete 0 0 0 default 6b ",
            "scan 0 0 100 default  7a",
            "add 7 2 0 default  ",
            "remove 7 2 0 default  ",
            "transfer 7 2 0 default  ",
            "move 7 2 4 default  ",
            "split 7 0 0 default 6d ",
            "split 7 0 0 default  ",
            "compact 7 2 0 default  ",
        ] {
            let action = action(words).expect(words);
            assert_eq!(text(&action).as_deref(), Ok(words));
        }
    }

    #[test]
    fn unsupported_action_is_rejected() {
        let submit = |command| text(&Action::Submit { command, via: None });
        let get = |key: Vec<u8>| Command::Get {
            cf: ColumnFamily::Default,
            key: key.into(),
        };
        let bad = |bytes| Err(RefusedOrder::BadCommand { bytes });
        assert_eq!(submit(get(Vec::new())), bad(0));
        assert_eq!(submit(get(vec![7; 101])), bad(101));
        let batch = Command::Batch {
            changes: Vec::new(),
        };
        assert_eq!(submit(batch), Err(RefusedOrder::NoOperation));
    }
}
