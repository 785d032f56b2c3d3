//! Encodes UI actions for raftkit as `VERB REGION STORE OTHER FAMILY KEY VALUE`.
//!
//! The trace repeats this text, so the action can be decoded from the trace.

use frames::action::{Action, Misuse};
use i18n::format::hex;
use trace::from_hex;
use types::{
    id::{MAX_SAFE, RegionId, StoreId},
    scheduler::OperatorRequest,
    store::{AdminCommand, AdminRequest, ColumnFamily, Command},
};

use crate::live::{MAX_COMMAND_LEN, too_long};

/// The fields of an encoded action. Unused fields are zero or empty.
#[derive(Default)]
struct Fields<'a> {
    verb: &'a str,
    region: u64,
    /// The store that a region operation targets. For a client command, the only store that the
    /// client may contact, or 0 for any store.
    store: u64,
    /// The limit of a scan, or the store to which a peer moves.
    other: u64,
    cf: ColumnFamily,
    key: &'a [u8],
    /// The value of a put, or the end key of a scan.
    value: &'a [u8],
}

/// Encodes an action.
pub(crate) fn encode(action: &Action) -> Result<String, Misuse> {
    let fields = match action {
        Action::Submit { command, via } => {
            Fields { store: via.map_or(0, StoreId::get), ..client_fields(command)? }
        }
        Action::Operator { request } => scheduler_fields(request)?,
        Action::Admin { store, request }
            if matches!(request.command, AdminCommand::CompactLog { .. }) =>
        {
            region_fields("compact", request.region, *store)
        }
        _ => return Err(Misuse::OwnServers),
    };
    let longest = fields.key.len().max(fields.value.len());
    if longest > MAX_COMMAND_LEN {
        return Err(too_long(longest));
    }
    if matches!(fields.verb, "put" | "get" | "delete") && fields.key.is_empty() {
        return Err(Misuse::EmptyKey);
    }
    let Fields { verb, region, store, other, cf, key, value } = fields;
    Ok(format!("{verb} {region} {store} {other} {} {} {}", cf.name(), hex(key), hex(value)))
}

fn client_fields(command: &Command) -> Result<Fields<'_>, Misuse> {
    Ok(match command {
        Command::Put { cf, key, value } => {
            Fields { verb: "put", cf: *cf, key, value, ..Fields::default() }
        }
        Command::Get { cf, key } => Fields { verb: "get", cf: *cf, key, ..Fields::default() },
        Command::Delete { cf, key } => Fields { verb: "delete", cf: *cf, key, ..Fields::default() },
        Command::Scan { cf, start, end, limit } => Fields {
            verb: "scan",
            other: (*limit).into(),
            cf: *cf,
            key: start,
            value: end,
            ..Fields::default()
        },
        _ => return Err(Misuse::OwnServers),
    })
}

fn scheduler_fields(request: &OperatorRequest) -> Result<Fields<'_>, Misuse> {
    Ok(match request {
        OperatorRequest::AddPeer { region, store } => region_fields("add", *region, *store),
        OperatorRequest::RemovePeer { region, store } => region_fields("remove", *region, *store),
        OperatorRequest::TransferLeader { region, to } => region_fields("transfer", *region, *to),
        OperatorRequest::MovePeer { region, from, to } => {
            Fields { other: to.get(), ..region_fields("move", *region, *from) }
        }
        OperatorRequest::Split { region, key } => Fields {
            key: key.as_deref().unwrap_or_default(),
            ..region_fields("split", *region, StoreId::ZERO)
        },
        _ => return Err(Misuse::OwnServers),
    })
}

fn region_fields(verb: &str, region: RegionId, store: StoreId) -> Fields<'_> {
    Fields { verb, region: region.get(), store: store.get(), ..Fields::default() }
}

/// Decodes an action, or returns `None` if the text is invalid.
pub(super) fn decode(text: &str) -> Option<Action> {
    let fields: Vec<&str> = text.split(' ').collect();
    let [verb, region, store, other, cf, key, value] = fields[..] else {
        return None;
    };
    let number = |word: &str| word.parse().ok().filter(|number| *number <= MAX_SAFE);
    let region = RegionId::new(number(region)?);
    let store = StoreId::new(number(store)?);
    let other: u64 = number(other)?;
    let cf = ColumnFamily::ALL.into_iter().find(|family| family.name() == cf)?;
    let key = from_hex(key).into();
    let value = from_hex(value).into();
    let via = Some(store).filter(|store| store.get() > 0);
    let client = |command| Action::Submit { command, via };
    let scheduler = |request| Action::Operator { request };
    Some(match verb {
        "put" => client(Command::Put { cf, key, value }),
        "get" => client(Command::Get { cf, key }),
        "delete" => client(Command::Delete { cf, key }),
        "scan" => {
            client(Command::Scan { cf, start: key, end: value, limit: other.try_into().ok()? })
        }
        "add" => scheduler(OperatorRequest::AddPeer { region, store }),
        "remove" => scheduler(OperatorRequest::RemovePeer { region, store }),
        "transfer" => scheduler(OperatorRequest::TransferLeader { region, to: store }),
        "move" => {
            scheduler(OperatorRequest::MovePeer { region, from: store, to: StoreId::new(other) })
        }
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
        for fields in [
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
            let action = decode(fields).expect(fields);
            assert_eq!(encode(&action).as_deref(), Ok(fields));
        }
    }

    #[test]
    fn unsupported_action_is_rejected() {
        let submit = |command| encode(&Action::Submit { command, via: None });
        let get = |key: Vec<u8>| Command::Get { cf: ColumnFamily::Default, key: key.into() };
        assert_eq!(submit(get(Vec::new())), Err(Misuse::EmptyKey));
        assert_eq!(submit(get(vec![7; 101])), Err(too_long(101)));
        let batch = Command::Batch { changes: Vec::new() };
        assert_eq!(submit(batch), Err(Misuse::OwnServers));
    }
}
