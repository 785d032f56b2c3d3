//! Validates client commands, both when they are proposed and when they are applied, and executes
//! them against the region's data.

use bytes::Bytes;
use types::store::{
    Change, ColumnFamily, Command, CommandResult, MAX_VALUE_BYTES, Region, ReplyError, Request,
};

use crate::{
    Bug,
    data::Data,
    rules::Rules,
    sessions::{SessionLookup, Sessions},
};

/// The column family for commands that do not specify one.
const DEFAULT_CF: ColumnFamily = ColumnFamily::Default;

/// Checks that a request targets `region`, matches its epoch, and touches only keys in its range.
/// As in TinyKV, only the epoch's range version must match. The check runs at proposal time and
/// again at apply time, because the region may have changed in between.
///
/// # Errors
///
/// Returns the error to send to the client if a check fails.
pub(crate) fn check_request(region: &Region, request: &Request) -> Result<(), ReplyError> {
    if request.region != region.id {
        return Err(ReplyError::RegionNotFound { region: request.region });
    }
    if request.epoch.version != region.epoch.version {
        return Err(ReplyError::EpochNotMatch { current: vec![region.clone()] });
    }
    let mut keys = request.command.keys();
    if keys.any(|(_, key)| !region.contains(key)) {
        return Err(ReplyError::KeyNotInRegion { region: region.id });
    }
    Ok(())
}

/// Executes a committed request. The result is the same on every replica.
///
/// # Errors
///
/// Fails if [`check_request`] fails or an append exceeds the value size limit. `data` is left
/// unchanged.
pub(crate) fn execute_request(
    rules: &Rules,
    region: &Region,
    data: &mut Data,
    request: &Request,
) -> Result<CommandResult, ReplyError> {
    // The region may have split since the request was proposed.
    if !rules.injects(Bug::KeyRangeNotCheckedOnApply) {
        check_request(region, request)?;
    }
    Ok(match &request.command {
        Command::Put { cf, key, value } => {
            data.put(*cf, key, value.clone());
            CommandResult::Put
        }
        Command::Delete { cf, key } => {
            data.delete(*cf, key);
            CommandResult::Delete
        }
        Command::Get { cf, key } => CommandResult::Get { value: data.get(*cf, key).cloned() },
        Command::Scan { cf, start, end, limit } => {
            let pairs = data.scan(*cf, start, clamp_scan_end(region, end), *limit);
            scan_result(rules, region, start, pairs)
        }
        Command::ReplicaRead { cf, key, scan, .. } => match scan {
            None => CommandResult::Get { value: data.get(*cf, key).cloned() },
            Some((end, limit)) => {
                let pairs = data.scan(*cf, key, clamp_scan_end(region, end), *limit);
                scan_result(rules, region, key, pairs)
            }
        },
        Command::Append { key, value } => {
            let appended = append_value(data.get(DEFAULT_CF, key), value)?;
            data.put(DEFAULT_CF, key, appended);
            CommandResult::Append
        }
        Command::CompareAndSet { key, expected, new } => {
            let found = data.get(DEFAULT_CF, key).cloned();
            let swapped = found == *expected;
            if swapped {
                data.put(DEFAULT_CF, key, new.clone());
            }
            CommandResult::CompareAndSet { swapped, found }
        }
        Command::Batch { changes } => {
            for Change { cf, key, value } in changes {
                match value {
                    Some(value) => data.put(*cf, key, value.clone()),
                    None => data.delete(*cf, key),
                }
            }
            CommandResult::Batch
        }
    })
}

/// Like [`execute_request`], but deduplicates requests that belong to a session, so each operation
/// takes effect at most once.
///
/// # Errors
///
/// Returns the errors of [`execute_request`] or [`ReplyError::SessionAhead`]. The state is left
/// unchanged.
pub(crate) fn execute_request_once(
    rules: &Rules,
    region: &Region,
    data: &mut Data,
    sessions: &mut Sessions,
    request: &Request,
) -> Result<CommandResult, ReplyError> {
    let Some(seq) = request.session else {
        return execute_request(rules, region, data, request);
    };
    let client = request.id.client;
    match sessions.lookup(rules, client, seq) {
        // All parts of a multi-region scan have the same number, so after a merge, the recorded
        // result may cover another range.
        SessionLookup::Repeated(CommandResult::Scan { .. }) if !request.command.is_write() => {
            execute_request(rules, region, data, request)
        }
        SessionLookup::Repeated(result) => Ok(result),
        SessionLookup::Older(seq) => Err(ReplyError::SessionAhead { seq }),
        SessionLookup::New => {
            let result = execute_request(rules, region, data, request)?;
            if !rules.injects(Bug::SessionResultsNotRecorded) {
                sessions.record(client, seq, result.clone());
            }
            Ok(result)
        }
    }
}

/// Returns `value` followed by `suffix`, treating `None` as an empty value. The size limit is
/// enforced here because the length of the existing value is known only at apply time.
///
/// # Errors
///
/// [`ReplyError::ValueTooLong`] if the result is longer than [`MAX_VALUE_BYTES`].
pub fn append_value(value: Option<&Bytes>, suffix: &Bytes) -> Result<Bytes, ReplyError> {
    let existing = value.map_or(&[][..], Bytes::as_ref);
    let bytes = (existing.len() as u64).saturating_add(suffix.len() as u64);
    if bytes > MAX_VALUE_BYTES {
        return Err(ReplyError::ValueTooLong { bytes, limit: MAX_VALUE_BYTES });
    }
    Ok([existing, suffix].concat().into())
}

fn scan_result(
    rules: &Rules,
    region: &Region,
    start: &Bytes,
    mut pairs: Vec<(Bytes, Bytes)>,
) -> CommandResult {
    if rules.injects(Bug::ScanSkipsStartKey) {
        pairs.retain(|(key, _)| key > start);
    }
    if rules.injects(Bug::ScanOnlyInFirstRegion) && !region.start.is_empty() {
        pairs.clear();
    }
    CommandResult::Scan { pairs }
}

/// Clamps the end key of a scan to this region. The client continues the scan in the next region.
fn clamp_scan_end<'a>(region: &'a Region, end: &'a Bytes) -> &'a Bytes {
    let ends_later = end.is_empty() || (!region.end.is_empty() && region.end < *end);
    if ends_later { &region.end } else { end }
}

#[cfg(test)]
mod tests {
    use types::{
        id::{ClientId, RegionId},
        store::{RegionEpoch, RequestId},
    };

    use super::*;
    use crate::rules::CORRECT;

    fn region() -> Region {
        Region {
            id: RegionId::new(1),
            start: Bytes::from_static(b"b"),
            end: Bytes::from_static(b"y"),
            epoch: RegionEpoch { conf_ver: 1, version: 1 },
            peers: Vec::new(),
        }
    }

    fn request(command: Command) -> Request {
        Request {
            id: RequestId { client: ClientId::new(1), seq: 1 },
            region: RegionId::new(1),
            epoch: region().epoch,
            command,
            session: None,
        }
    }

    fn put_request(key: &'static str, value: &'static str) -> Request {
        request(Command::put(key, value))
    }

    #[test]
    fn request_that_fails_region_check_has_no_effect() {
        let mut data = Data::default();
        let mut newer = put_request("k", "v");
        newer.epoch.version = 2;
        let mut elsewhere = put_request("k", "v");
        elsewhere.region = RegionId::new(2);
        let results = [newer, elsewhere, put_request("a", "v"), put_request("y", "v")]
            .map(|request| execute_request(&CORRECT, &region(), &mut data, &request));
        let current = vec![region()];
        assert_eq!(results[0], Err(ReplyError::EpochNotMatch { current }));
        assert!(matches!(results[1], Err(ReplyError::RegionNotFound { .. })));
        assert!(matches!(results[2], Err(ReplyError::KeyNotInRegion { .. })));
        assert!(matches!(results[3], Err(ReplyError::KeyNotInRegion { .. })));
        assert_eq!(data.len(), 0);
        let mut other_membership = put_request("b", "v");
        other_membership.epoch.conf_ver = 9;
        assert!(execute_request(&CORRECT, &region(), &mut data, &other_membership).is_ok());
    }

    #[test]
    fn empty_value_is_stored() {
        let mut data = Data::default();
        execute_request(&CORRECT, &region(), &mut data, &put_request("k", "")).expect("in range");
        let get = request(Command::get("k"));
        let found = execute_request(&CORRECT, &region(), &mut data, &get);
        assert_eq!(found, Ok(CommandResult::Get { value: Some(Bytes::new()) }));
    }

    fn append_request(key: &'static str, value: Vec<u8>) -> Request {
        request(Command::Append { key: Bytes::from_static(key.as_bytes()), value: value.into() })
    }

    fn stored_value(data: &Data, key: &'static str) -> Option<Bytes> {
        data.get(DEFAULT_CF, &Bytes::from_static(key.as_bytes())).cloned()
    }

    #[test]
    fn append_extends_value_or_creates_key() {
        let mut data = Data::default();
        for piece in ["ab", "", "cd"] {
            let done =
                execute_request(&CORRECT, &region(), &mut data, &append_request("k", piece.into()));
            assert_eq!(done, Ok(CommandResult::Append));
        }
        assert_eq!(stored_value(&data, "k"), Some(Bytes::from_static(b"abcd")));
        execute_request(&CORRECT, &region(), &mut data, &append_request("l", Vec::new()))
            .expect("in range");
        assert_eq!(stored_value(&data, "l"), Some(Bytes::new()));
    }

    #[test]
    fn append_beyond_size_limit_is_rejected() {
        let mut data = Data::default();
        let max_len = usize::try_from(MAX_VALUE_BYTES).expect("a megabyte");
        let filled = execute_request(
            &CORRECT,
            &region(),
            &mut data,
            &append_request("k", vec![b'x'; max_len]),
        );
        assert_eq!(filled, Ok(CommandResult::Append));
        let hash = data.hash();
        let refused =
            execute_request(&CORRECT, &region(), &mut data, &append_request("k", b"yz".to_vec()));
        let (bytes, limit) = (MAX_VALUE_BYTES + 2, MAX_VALUE_BYTES);
        assert_eq!(refused, Err(ReplyError::ValueTooLong { bytes, limit }));
        assert_eq!(data.hash(), hash);
    }

    #[test]
    fn compare_and_set_swaps_only_on_match() {
        let mut data = Data::default();
        let b = |text: &'static str| Bytes::from_static(text.as_bytes());
        let mut swap = |expected: Option<&'static str>, new: &'static str| {
            let command =
                Command::CompareAndSet { key: b("k"), expected: expected.map(b), new: b(new) };
            match execute_request(&CORRECT, &region(), &mut data, &request(command)) {
                Ok(CommandResult::CompareAndSet { swapped, found }) => (swapped, found),
                other => panic!("{other:?}"),
            }
        };
        assert_eq!(swap(Some(""), "1"), (false, None));
        assert_eq!(swap(None, "1"), (true, None));
        assert_eq!(swap(None, "2"), (false, Some(b("1"))));
        assert_eq!(swap(Some("2"), "3"), (false, Some(b("1"))));
        assert_eq!(swap(Some("1"), "2"), (true, Some(b("1"))));
        assert_eq!(stored_value(&data, "k"), Some(b("2")));
    }

    #[test]
    fn column_families_are_independent() {
        let mut data = Data::default();
        let (cf, key) = (ColumnFamily::Lock, Bytes::from_static(b"k"));
        let mut run = |command| execute_request(&CORRECT, &region(), &mut data, &request(command));
        let get_result = |value: Option<&'static str>| {
            let value = value.map(Bytes::from);
            Ok(CommandResult::Get { value })
        };
        let (value, start, limit) = (Bytes::from_static(b"lock"), key.clone(), 9);
        run(Command::put("k", "value")).expect("in range");
        let locked = Command::Put { cf, key: key.clone(), value: value.clone() };
        run(locked).expect("in range");
        assert_eq!(run(Command::get("k")), get_result(Some("value")));
        let scan = Command::Scan { cf, start, end: Bytes::new(), limit };
        let pairs = vec![(key.clone(), value)];
        assert_eq!(run(scan), Ok(CommandResult::Scan { pairs }));
        run(Command::delete("k")).expect("in range");
        let get = Command::Get { cf, key };
        assert_eq!(run(get), get_result(Some("lock")));
        assert_eq!(run(Command::get("k")), get_result(None));
    }

    #[test]
    fn batch_is_ordered_and_atomic() {
        let mut data = Data::default();
        let change = |cf, key: &'static str, value: Option<&'static str>| Change {
            cf,
            key: key.into(),
            value: value.map(Bytes::from),
        };
        let mut changes = vec![
            change(ColumnFamily::Write, "k", Some("1")),
            change(DEFAULT_CF, "k", Some("2")),
            change(DEFAULT_CF, "l", Some("3")),
            change(DEFAULT_CF, "k", None),
        ];
        let mut run = |changes: &[Change]| {
            let changes = changes.to_vec();
            let batch = request(Command::Batch { changes });
            let result = execute_request(&CORRECT, &region(), &mut data, &batch);
            let pairs = data.iter().map(|(_, key, value)| [key, value].map(|text| text.to_vec()));
            (result, pairs.collect::<Vec<_>>())
        };
        changes.push(change(ColumnFamily::Lock, "z", Some("4")));
        let region = region().id;
        let refused = Err(ReplyError::KeyNotInRegion { region });
        assert_eq!(run(&changes), (refused, Vec::new()));
        changes.pop();
        let pairs = [["l", "3"], ["k", "1"]].map(|pair| pair.map(|text| text.as_bytes().to_vec()));
        assert_eq!(run(&changes), (Ok(CommandResult::Batch), pairs.to_vec()));
    }

    #[test]
    fn scan_stops_at_region_end_key() {
        let mut data = Data::default();
        for key in ["b", "m", "x"] {
            execute_request(&CORRECT, &region(), &mut data, &put_request(key, "v"))
                .expect("in range");
        }
        data.put(DEFAULT_CF, &Bytes::from_static(b"z"), Bytes::new());
        for end in ["", "zz"] {
            let scan = request(Command::scan("m", end, 10));
            match execute_request(&CORRECT, &region(), &mut data, &scan) {
                Ok(CommandResult::Scan { pairs }) => assert_eq!(pairs.len(), 2),
                other => panic!("{other:?}"),
            }
        }
    }
}
