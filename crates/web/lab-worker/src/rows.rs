//! Decodes TinyKV database rows, using the course's key layout and protobuf messages.

use i18n::format::{display_bounds, display_bytes};
use lab::DiskRow;
use postcard::take_from_bytes;

/// A human-readable row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct DecodedRow {
    /// A description, for example `R1 raft log 7`.
    pub meaning: String,
    /// The fields, named as in the course. Empty if the value cannot be decoded.
    pub fields: Vec<(&'static str, String)>,
}

/// The kind of a row, derived from its key. Most variants contain a region ID.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RowKind {
    /// The cluster ID and the store ID.
    StoreIdent,
    /// A Raft log entry, identified by region ID and log index.
    RaftLog(u64, u64),
    /// Term, vote, commit index and last entry.
    RaftState(u64),
    /// The applied index and the truncated state.
    ApplyState(u64),
    /// Key range, epoch and peers.
    RegionState(u64),
    /// A client key, or a key that the course does not define.
    Other,
}

impl RowKind {
    /// The kind of the row with this key.
    pub(crate) fn from_key(key: &[u8]) -> Self {
        let number = |bytes: &[u8]| bytes.try_into().map(u64::from_be_bytes).ok();
        if key == [1, 2] {
            return Self::StoreIdent;
        }
        let region = key.get(2..10).and_then(number);
        match (key.get(..2), region, key.get(10..)) {
            (Some([1, 2]), Some(region), Some([1, index @ ..])) => {
                number(index).map_or(Self::Other, |index| Self::RaftLog(region, index))
            }
            (Some([1, 2]), Some(region), Some([2])) => Self::RaftState(region),
            (Some([1, 2]), Some(region), Some([3])) => Self::ApplyState(region),
            (Some([1, 3]), Some(region), Some([1])) => Self::RegionState(region),
            _ => Self::Other,
        }
    }

    /// The region ID, if this is a Raft, apply or region state.
    pub(crate) const fn state_region_id(self) -> Option<u64> {
        match self {
            Self::RaftState(region) | Self::ApplyState(region) | Self::RegionState(region) => {
                Some(region)
            }
            Self::StoreIdent | Self::RaftLog(..) | Self::Other => None,
        }
    }
}

/// The value of `PeerState::Tombstone`, which marks a removed peer.
const TOMBSTONE: u64 = 2;

/// Decodes a row.
pub(crate) fn decode(row: &DiskRow) -> DecodedRow {
    let value = Message::parse(&row.value);
    let (meaning, fields) = match RowKind::from_key(&row.key) {
        RowKind::StoreIdent => {
            ("store ident".to_owned(), value.named_integers(&["cluster_id", "store_id"]))
        }
        RowKind::RaftLog(region, index) => {
            let meaning = format!("R{region} raft log {index}");
            let fields = entry_fields(&value, row);
            return DecodedRow { meaning, fields };
        }
        RowKind::RaftState(region) => {
            let mut fields = value.nested_message(1).named_integers(&["term", "vote", "commit"]);
            fields.push(("last_index", value.integer_field(2).to_string()));
            fields.push(("last_term", value.integer_field(3).to_string()));
            (format!("R{region} raft state"), fields)
        }
        RowKind::ApplyState(region) => {
            let mut fields = value.named_integers(&["applied_index"]);
            let truncated = ["truncated.index", "truncated.term"];
            fields.extend(value.nested_message(2).named_integers(&truncated));
            (format!("R{region} apply state"), fields)
        }
        RowKind::RegionState(region) if value.integer_field(1) == TOMBSTONE => {
            (format!("R{region} tombstone"), region_fields(&value))
        }
        RowKind::RegionState(region) => (format!("R{region} region state"), region_fields(&value)),
        RowKind::Other => return decode_data_row(row),
    };
    // Protobuf omits fields that are zero, so a missing field means zero only if the whole message
    // was parsed. Otherwise, show no fields.
    let is_parsed = value.is_whole && row.is_whole();
    let fields = if is_parsed { fields } else { Vec::new() };
    DecodedRow { meaning, fields }
}

/// Formats a value, with an ellipsis if the trace truncated it.
pub(crate) fn format_value(row: &DiskRow) -> String {
    display_bytes(&row.value) + if row.is_whole() { "" } else { "…" }
}

fn decode_data_row(row: &DiskRow) -> DecodedRow {
    let in_family = |(prefix, name): (&str, &str)| {
        let key = row.key.strip_prefix(prefix.as_bytes())?;
        Some(format!("data {name}{}", display_bytes(key)))
    };
    let families = [("default_", ""), ("lock_", "lock:"), ("write_", "write:")];
    let meaning = families.into_iter().find_map(in_family);
    DecodedRow {
        meaning: meaning.unwrap_or_else(|| display_bytes(&row.key)),
        fields: vec![("value", format_value(row))],
    }
}

fn region_fields(state: &Message<'_>) -> Vec<(&'static str, String)> {
    let region = state.nested_message(2);
    let (start, end) = display_bounds(region.bytes_field(2), region.bytes_field(3));
    let mut fields = vec![("start_key", start), ("end_key", end)];
    fields.extend(region.nested_message(4).named_integers(&["conf_ver", "version"]));
    let peers: Vec<String> = region.nested_messages(5).map(|peer| format_peer(&peer)).collect();
    fields.push(("peers", peers.join(" ")));
    fields
}

/// Formats a peer as its ID and its store.
fn format_peer(peer: &Message<'_>) -> String {
    format!("{}@S{}", peer.integer_field(1), peer.integer_field(2))
}

/// Returns the displayed fields of a log entry. Students choose the format of the entry's data, so
/// this tries `RaftCmdRequest`, which most use, and falls back to raw bytes.
fn entry_fields(entry: &Message<'_>, row: &DiskRow) -> Vec<(&'static str, String)> {
    let term = ("term", entry.integer_field(2).to_string());
    if !(entry.is_whole && row.is_whole()) {
        // The term is encoded before the data, so a truncated value may still contain it.
        let has_term = entry.integer_field(2) > 0 && !row.is_whole();
        return if has_term { vec![term] } else { Vec::new() };
    }
    let description = match describe_entry(entry) {
        Some(description) => ("", description),
        None => ("data", display_bytes(entry.bytes_field(4))),
    };
    vec![term, description]
}

/// Describes the data of a log entry, or returns `None` if its format is unknown.
fn describe_entry(entry: &Message<'_>) -> Option<String> {
    if entry.bytes_field(4).is_empty() {
        return Some("no-op".to_owned());
    }
    let data = entry.nested_message(4);
    if !data.is_whole {
        return None;
    }
    match entry.integer_field(1) {
        0 => describe_request(&data),
        _ => Some(format!("{} peer {}", change_type(&data), data.integer_field(2))),
    }
}

/// Returns `add` or `remove` for a `ConfChange` or a `ChangePeerRequest`.
fn change_type(change: &Message<'_>) -> &'static str {
    match change.integer_field(1) {
        0 => "add",
        _ => "remove",
    }
}

/// Describes a `RaftCmdRequest`, or returns `None` if the bytes are something else.
fn describe_request(request: &Message<'_>) -> Option<String> {
    let commands: Vec<String> = request
        .nested_messages(2)
        .map(|command| describe_command(&command))
        .collect::<Option<_>>()?;
    if commands.is_empty() {
        describe_admin_request(&request.nested_message(3))
    } else {
        Some(commands.join(", "))
    }
}

/// Describes a `Request`, which is one command of a client.
fn describe_command(command: &Message<'_>) -> Option<String> {
    let key = |field| display_bytes(command.nested_message(field).bytes_field(2));
    Some(match command.integer_field(1) {
        1 if command.has_field(2) => format!("get {}", key(2)),
        3 if command.has_field(4) => {
            let value = display_bytes(command.nested_message(4).bytes_field(3));
            format!("put {} = {value}", key(4))
        }
        4 if command.has_field(5) => format!("delete {}", key(5)),
        5 if command.has_field(6) => "snap".to_owned(),
        _ => return None,
    })
}

/// Describes an `AdminRequest`.
fn describe_admin_request(admin: &Message<'_>) -> Option<String> {
    Some(match admin.integer_field(1) {
        1 if admin.has_field(2) => {
            let change_peer = admin.nested_message(2);
            format!(
                "{} peer {}",
                change_type(&change_peer),
                format_peer(&change_peer.nested_message(2))
            )
        }
        3 if admin.has_field(4) => {
            format!("compact up to {}", admin.nested_message(4).integer_field(1))
        }
        10 if admin.has_field(10) => {
            let split = admin.nested_message(10);
            format!(
                "split at {} → R{}",
                display_bytes(split.bytes_field(1)),
                split.integer_field(2)
            )
        }
        _ => return None,
    })
}

/// A protobuf message, parsed up to the first error.
struct Message<'a> {
    fields: Vec<WireField<'a>>,
    is_whole: bool,
}

impl<'a> Message<'a> {
    fn parse(mut rest: &'a [u8]) -> Self {
        let mut fields = Vec::new();
        while let Some((field, after)) = parse_field(rest) {
            fields.push(field);
            rest = after;
        }
        let is_whole = rest.is_empty();
        Self { fields, is_whole }
    }

    fn get(&self, number: u64) -> Option<&WireField<'a>> {
        self.fields.iter().find(|field| field.number == number)
    }

    fn has_field(&self, number: u64) -> bool {
        self.get(number).is_some()
    }

    fn integer_field(&self, number: u64) -> u64 {
        self.get(number).map_or(0, |field| field.integer)
    }

    /// Reads consecutive integer fields, starting at field 1, and pairs them with `names`.
    fn named_integers(&self, names: &[&'static str]) -> Vec<(&'static str, String)> {
        (1..)
            .zip(names)
            .map(|(number, name)| (*name, self.integer_field(number).to_string()))
            .collect()
    }

    fn bytes_field(&self, number: u64) -> &'a [u8] {
        self.get(number).map_or(&[], |field| field.bytes)
    }

    fn nested_message(&self, number: u64) -> Self {
        Self::parse(self.bytes_field(number))
    }

    fn nested_messages(&self, number: u64) -> impl Iterator<Item = Self> {
        self.fields
            .iter()
            .filter(move |field| field.number == number)
            .map(|field| Self::parse(field.bytes))
    }
}

/// A protobuf field. Only one of `integer` and `bytes` is set.
struct WireField<'a> {
    number: u64,
    integer: u64,
    bytes: &'a [u8],
}

/// The first field of a message, and the bytes after it. Postcard uses the same varints as
/// protobuf, both for integers and for the lengths of byte strings.
fn parse_field(bytes: &[u8]) -> Option<(WireField<'_>, &[u8])> {
    let (key, rest) = take_from_bytes::<u64>(bytes).ok()?;
    let number = key >> 3;
    match key & 7 {
        0 => {
            let (integer, rest) = take_from_bytes(rest).ok()?;
            Some((WireField { number, integer, bytes: &[] }, rest))
        }
        2 => {
            let (bytes, rest) = take_from_bytes(rest).ok()?;
            Some((WireField { number, integer: 0, bytes }, rest))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe_row(key: &[u8], value: &[u8], missing: u64) -> String {
        let row = decode(&DiskRow {
            key: key.into(),
            value: value.into(),
            size: value.len() as u64 + missing,
        });
        let fields = row.fields.iter().map(|(name, text)| format!("; {name} {text}"));
        row.meaning + &fields.collect::<String>()
    }

    fn local_key(prefix: u8, end: &[u8]) -> Vec<u8> {
        [&[1, prefix, 0, 0, 0, 0, 0, 0, 0, 7], end].concat()
    }

    fn encode_field(number: u8, bytes: &[u8]) -> Vec<u8> {
        [&[number << 3 | 2, bytes.len() as u8], bytes].concat()
    }

    #[test]
    fn state_rows_decode_with_tinykv_field_names() {
        let raft = [encode_field(1, &[8, 6, 24, 0xac, 2]), vec![16, 9, 24, 6]].concat();
        assert_eq!(
            describe_row(&local_key(2, &[2]), &raft, 0),
            "R7 raft state; term 6; vote 0; commit 300; last_index 9; last_term 6"
        );
        let apply = [vec![8, 9], encode_field(2, &[8, 5, 16, 4])].concat();
        assert_eq!(
            describe_row(&local_key(2, &[3]), &apply, 0),
            "R7 apply state; applied_index 9; truncated.index 5; truncated.term 4"
        );
        let (epoch, peer) = (encode_field(4, &[8, 3, 16, 2]), encode_field(5, &[8, 8, 16, 1]));
        let region = encode_field(2, &[encode_field(2, b"m"), epoch, peer].concat());
        assert_eq!(
            describe_row(&local_key(3, &[1]), &[&[8, 2], &region[..]].concat(), 0),
            "R7 tombstone; start_key m; end_key ∞; conf_ver 3; version 2; peers 8@S1"
        );
        assert_eq!(describe_row(b"lock_k", b"v", 900), "data lock:k; value v…");
    }

    #[test]
    fn entry_shows_command_only_when_recognized() {
        let log = local_key(2, &[1, 0, 0, 0, 0, 0, 0, 0, 9]);
        let entry =
            |kind, data: &[u8]| [vec![8, kind, 16, 6, 24, 9], encode_field(4, data)].concat();
        let put = encode_field(4, &[encode_field(2, b"k"), encode_field(3, b"v")].concat());
        let put = entry(0, &encode_field(2, &[vec![8, 3], put].concat()));
        let split = encode_field(10, &[encode_field(1, b"m"), vec![16, 8]].concat());
        let split = entry(0, &encode_field(3, &[vec![8, 10], split].concat()));
        for (value, missing, end) in [
            (&put[..], 0, "; term 6;  put k = v"),
            (&split, 0, "; term 6;  split at m → R8"),
            (&entry(1, &[8, 1, 16, 4]), 0, "; term 6;  remove peer 4"),
            (&entry(0, b""), 0, "; term 6;  no-op"),
            (&entry(0, b"k=v"), 0, "; term 6; data k=v"),
            (&put[..9], 50, "; term 6"),
            (b"no entry", 0, ""),
        ] {
            assert_eq!(describe_row(&log, value, missing), format!("R7 raft log 9{end}"));
        }
        assert_eq!(describe_row(&local_key(2, &[2]), b"no state", 0), "R7 raft state");
    }
}
