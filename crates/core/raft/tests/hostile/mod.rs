//! Randomized robustness tests: random byte strings for the decoder, and up to 20,000 sequences of
//! 200 random messages for peers of every preset. `tests/fuzz` runs the same sequences with
//! a coverage-guided fuzzer.

use harness::sequence::{self, Counts, RandomSource};
use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256StarStar;
use types::codec;
use types::id::PeerId;
use types::raft::{
    ConfChange, ConfState, Entries, HardState, LogPosition, Message, MessageBody, Snapshot, Term,
};

struct SeededRng(Xoshiro256StarStar);

impl SeededRng {
    fn new(seed: u64) -> Self {
        Self(Xoshiro256StarStar::seed_from_u64(seed))
    }
}

impl RandomSource for SeededRng {
    fn random_below(&mut self, bound: u64) -> u64 {
        self.0.next_u64() % bound
    }
}

/// Runs one sequence for each seed.
fn run_sequences(seeds: std::ops::Range<u64>) {
    let mut total = Counts::default();
    for seed in seeds.clone() {
        let counts = sequence::run_random_sequence(&mut SeededRng::new(seed), 200);
        total.accepted += counts.accepted;
        total.rejected += counts.rejected;
        total.as_leader += counts.as_leader;
    }
    // Make sure that the sequences covered accepted messages, rejected messages and leadership.
    let sequences = seeds.end - seeds.start;
    assert!(total.accepted > sequences * 50, "{total:?}");
    assert!(total.rejected > sequences * 10, "{total:?}");
    assert!(total.as_leader > sequences * 5, "{total:?}");
}

#[test]
#[ignore = "slow: a long search"]
fn random_message_sequences_preserve_invariants() {
    run_sequences(0..4_000);
}

/// Valid encoded messages for the test to corrupt.
fn valid_messages() -> Vec<Vec<u8>> {
    let last = LogPosition { index: types::raft::LogIndex::new(300), term: Term::new(7) };
    let snapshot = Snapshot {
        last,
        conf_state: ConfState::from_voters((1..=5).map(PeerId::new).collect()),
        prefix_hash: u64::MAX,
        data: bytes::Bytes::from_static(b"state"),
    };
    [
        MessageBody::RequestVote { last, transfer: true, commit: last },
        MessageBody::Append { prev: last, entries: Entries::default(), commit: last.index },
        MessageBody::Snapshot { snapshot: Box::new(snapshot) },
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
fn random_input(rng: &mut SeededRng, valid_messages: &[Vec<u8>]) -> Vec<u8> {
    let random_index = |rng: &mut SeededRng, len: usize| {
        usize::try_from(rng.random_below(len.max(1) as u64)).expect("out of range")
    };
    if rng.one_in(2) {
        let len = random_index(rng, 64);
        return (0..len).map(|_| rng.random_below(256) as u8).collect();
    }
    let nth = random_index(rng, valid_messages.len());
    let mut bytes = valid_messages[nth].clone();
    for _ in 0..=rng.random_below(3) {
        let at = random_index(rng, bytes.len());
        match rng.random_below(3) {
            0 if at < bytes.len() => bytes[at] = rng.random_below(256) as u8,
            1 => bytes.truncate(at),
            _ => bytes.insert(at.min(bytes.len()), 255),
        }
    }
    bytes
}

#[test]
fn decoding_random_bytes_never_panics() {
    let (mut rng, valid_messages) = (SeededRng::new(42), valid_messages());
    let (mut values, mut errors) = (0_u32, 0_u32);
    for _ in 0..200_000 {
        let bytes = random_input(&mut rng, &valid_messages);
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
    assert!(values > 2_000 && errors > 20_000, "{values} values, {errors} errors");
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn random_message_sequences_preserve_invariants_on_many_seeds() {
        run_sequences(4_000..20_000);
    }
}
