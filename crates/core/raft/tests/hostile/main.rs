//! Randomized robustness tests: random byte strings for the decoder, and up to 20,000 sequences of
//! 200 random messages for peers of every preset. `fuzz/` runs the same sequences with a
//! coverage-guided fuzzer.

mod sequence;

use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256StarStar;
use sequence::{Counts, Numbers};
use types::codec;
use types::id::PeerId;
use types::raft::{
    ConfChange, ConfState, Entries, HardState, LogPosition, Message, MessageBody, Snapshot, Term,
};

struct Seeded(Xoshiro256StarStar);

impl Seeded {
    fn new(seed: u64) -> Self {
        Self(Xoshiro256StarStar::seed_from_u64(seed))
    }
}

impl Numbers for Seeded {
    fn below(&mut self, bound: u64) -> u64 {
        self.0.next_u64() % bound
    }
}

/// Runs 2,000 sequences for each value in `thousands`, split across two threads.
fn arbitrary_messages_never_panic_and_stay_within_limits(thousands: std::ops::Range<u64>) {
    let halves: Vec<Counts> = std::thread::scope(|scope| {
        let half = |from: u64| {
            let seeds = thousands.clone().flat_map(move |nth| {
                let first = nth * 1_000 + from;
                first..first + 1_000
            });
            move || {
                seeds.fold(Counts::default(), |mut sum, seed| {
                    let counts = sequence::run(&mut Seeded::new(seed), 200);
                    sum.taken += counts.taken;
                    sum.refused += counts.refused;
                    sum.led += counts.led;
                    sum
                })
            }
        };
        let halves = [scope.spawn(half(0)), scope.spawn(half(1 << 32))];
        halves.map(|half| half.join().expect("no panic")).into()
    });
    for counts in halves {
        // Checks that the sequences were not trivial.
        let thousands = thousands.end - thousands.start;
        assert!(counts.taken > thousands * 50_000, "{counts:?}");
        assert!(counts.refused > thousands * 10_000, "{counts:?}");
        assert!(counts.led > thousands * 5_000, "{counts:?}");
    }
}

#[test]
fn random_message_sequences_preserve_invariants() {
    arbitrary_messages_never_panic_and_stay_within_limits(0..2);
}

#[test]
#[ignore = "further seeds"]
fn random_message_sequences_with_more_seeds() {
    arbitrary_messages_never_panic_and_stay_within_limits(2..10);
}

/// Valid encoded messages for the test to corrupt.
fn sound() -> Vec<Vec<u8>> {
    let last = LogPosition {
        index: types::raft::LogIndex::new(300),
        term: Term::new(7),
    };
    let snapshot = Snapshot {
        last,
        conf_state: ConfState::of_voters((1..=5).map(PeerId::new).collect()),
        prefix_hash: u64::MAX,
        data: bytes::Bytes::from_static(b"state"),
    };
    [
        MessageBody::RequestVote {
            last,
            transfer: true,
            commit: last,
        },
        MessageBody::Append {
            prev: last,
            entries: Entries::default(),
            commit: last.index,
        },
        MessageBody::Snapshot {
            snapshot: Box::new(snapshot),
        },
        MessageBody::TimeoutNow,
    ]
    .map(|body| {
        codec::encode(&Message {
            from: PeerId::new(1),
            to: PeerId::new(2),
            term: Term::new(7),
            body,
        })
    })
    .into()
}

/// Returns random bytes, or a valid message with bytes changed, truncated or inserted.
fn any_bytes(numbers: &mut Seeded, sound: &[Vec<u8>]) -> Vec<u8> {
    let place = |numbers: &mut Seeded, len: usize| {
        usize::try_from(numbers.below(len.max(1) as u64)).expect("small")
    };
    if numbers.one_in(2) {
        let len = place(numbers, 64);
        return (0..len).map(|_| numbers.below(256) as u8).collect();
    }
    let nth = place(numbers, sound.len());
    let mut bytes = sound[nth].clone();
    for _ in 0..=numbers.below(3) {
        let at = place(numbers, bytes.len());
        match numbers.below(3) {
            0 if at < bytes.len() => bytes[at] = numbers.below(256) as u8,
            1 => bytes.truncate(at),
            _ => bytes.insert(at.min(bytes.len()), 255),
        }
    }
    bytes
}

#[test]
fn decoding_random_bytes_never_panics() {
    let (mut numbers, sound) = (Seeded::new(42), sound());
    let (mut values, mut errors) = (0_u32, 0_u32);
    for _ in 0..200_000 {
        let bytes = any_bytes(&mut numbers, &sound);
        match codec::decode::<Message>(&bytes) {
            // A decoded value must round-trip.
            Ok(message) => {
                values += 1;
                let again = codec::decode::<Message>(&codec::encode(&message));
                assert_eq!(again.ok(), Some(message));
            }
            Err(_) => errors += 1,
        }
        let _ = codec::decode::<ConfChange>(&bytes);
        let _ = codec::decode::<Snapshot>(&bytes);
        let _ = codec::decode::<HardState>(&bytes);
    }
    assert!(
        values > 2_000 && errors > 20_000,
        "{values} values, {errors} errors"
    );
}
