use types::settings::Settings;

use super::*;

fn start_record() -> Record {
    Record::start(ENGINE_VERSION, 0, &SavedCluster::fresh(Settings::default(), None))
}

fn checkpoint_record(seq: u64, now: u64) -> Record {
    Record::Checkpoint(Checkpoint { seq, now: VirtualTime::new(now), run_hash: 0 })
}

fn step_record(seq: u64, closed: bool, now: u64) -> Record {
    let now = VirtualTime::new(now);
    Record::Input(RecordedInput { at: Position { seq, closed, now }, input: ExternalInput::Step })
}

fn decode_as_chunk(records: &[Record]) -> Result<Recording, RecordingError> {
    Recording::decode(&encode_chunk(1, 0, records))
}

#[test]
fn decode_rejects_inconsistent_records() {
    let invalid: [Vec<Record>; 9] = [
        vec![],
        vec![checkpoint_record(0, 0)],
        vec![start_record()],
        vec![start_record(), start_record(), checkpoint_record(0, 0)],
        vec![start_record(), checkpoint_record(3, 0), checkpoint_record(2, 0)],
        vec![
            start_record(),
            step_record(2, true, 9),
            step_record(1, true, 9),
            checkpoint_record(3, 9),
        ],
        vec![
            start_record(),
            step_record(1, true, 9),
            step_record(1, false, 9),
            checkpoint_record(3, 9),
        ],
        vec![start_record(), step_record(4, true, 9), checkpoint_record(3, 9)],
        vec![start_record(), checkpoint_record(3, 1 << 52)],
    ];
    for records in invalid {
        assert!(decode_as_chunk(&records).is_err(), "{records:?}");
    }
    let good = [
        start_record(),
        step_record(1, false, 9),
        step_record(1, true, 9),
        checkpoint_record(3, 9),
    ];
    assert!(decode_as_chunk(&good).is_ok());
}

#[test]
fn decode_rejects_invalid_cluster() {
    let mut saved = SavedCluster::fresh(Settings::default(), None);
    saved.settings.tick_ms = 0;
    let start = Record::start(ENGINE_VERSION, 0, &saved);
    let result = decode_as_chunk(&[start, checkpoint_record(0, 0)]);
    assert!(matches!(result, Err(RecordingError::Saved { segment: 1, .. })));
}

#[test]
fn decode_rejects_out_of_order_chunks() {
    let first = encode_chunk(1, 0, &[start_record(), checkpoint_record(0, 0)]);
    let second = encode_chunk(1, 1, &[checkpoint_record(1, 1)]);
    let third = encode_chunk(1, 2, &[checkpoint_record(2, 2)]);
    let all = [first.clone(), second.clone(), third.clone()].concat();
    assert!(Recording::decode(&all).is_ok());
    for wrong in [
        [first.clone(), third.clone()].concat(),
        [first.clone(), third, second.clone()].concat(),
        [first.clone(), first].concat(),
        second,
    ] {
        let result = Recording::decode(&wrong);
        assert!(matches!(result, Err(RecordingError::OutOfOrder { .. })), "{result:?}");
    }
}

#[test]
fn decode_rejects_huge_length_before_allocating() {
    let mut chunk = encode_chunk(1, 0, &[start_record(), checkpoint_record(0, 0)]);
    chunk[14..18].copy_from_slice(&u32::MAX.to_le_bytes());
    assert!(matches!(Recording::decode(&chunk), Err(RecordingError::TooLong { .. })));
    // A payload that claims to have 2^60 records, with a correct hash.
    let payload = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x0f];
    let mut chunk = encode_chunk(1, 0, &[])[..18].to_vec();
    chunk[14..18].copy_from_slice(&9_u32.to_le_bytes());
    chunk.extend_from_slice(&codec::hash(&payload).to_le_bytes());
    chunk.extend_from_slice(&payload);
    assert!(matches!(Recording::decode(&chunk), Err(RecordingError::Corrupt { .. })));
}

#[test]
fn unknown_format_is_from_older_or_newer_release() {
    let mut chunk = encode_chunk(1, 0, &[start_record(), checkpoint_record(0, 0)]);
    for (version, release) in [(6, OtherRelease::Older), (200, OtherRelease::Newer)] {
        chunk[4] = version;
        assert_eq!(Recording::decode(&chunk), Err(release.into()));
    }
}

#[test]
fn engine_before_the_promise_is_from_older_release() {
    let mut chunk = encode_chunk(
        1,
        0,
        &[Record::Start { engine_version: 24, run_hash: 0, saved: Bytes::new() }],
    );
    chunk[4] = 7;
    assert_eq!(Recording::decode(&chunk), Err(OtherRelease::Older.into()));
}

#[test]
fn decode_rejects_bad_references() {
    let (store, at) = (StoreId::new(1), Position { seq: 0, closed: true, now: VirtualTime::ZERO });
    let read = |store, image| {
        Record::Input(RecordedInput { at, input: ExternalInput::DiskRead { store, image } })
    };
    let row = raftstore::image::unreadable().rows.remove(0);
    let refer = |reference| {
        let first = read(store, DiskImage { rows: vec![row.clone(); 5_000] });
        let second = read(store.next(), DiskImage::default());
        decode_as_chunk(&[start_record(), first, second, reference, checkpoint_record(0, 0)])
    };
    let image = |segment, start, len, count| {
        Record::Image(vec![Piece::Shared { segment, store, start, len }; count])
    };
    assert!(refer(image(1, 1, 4_999, 1)).is_ok());
    for reference in [
        image(1, 1, 5_000, 1),
        image(1, u32::MAX, u32::MAX, 1),
        image(2, 0, 1, 1),
        image(1, 0, 5_000, 5_000),
        Record::Operations { segment: 1 },
    ] {
        assert!(matches!(refer(reference), Err(RecordingError::Inconsistent { .. })));
    }
}
