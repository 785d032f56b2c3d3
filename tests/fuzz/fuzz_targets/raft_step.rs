//! Sends arbitrary messages to a peer, using the generator of the `hostile` tests in `raft`.

#![no_main]

use harness::sequence;
use libfuzzer_sys::fuzz_target;

struct FromBytes<'a>(&'a [u8]);

impl sequence::RandomSource for FromBytes<'_> {
    fn random_below(&mut self, bound: u64) -> u64 {
        let width = if bound > 256 { 8 } else { 1 };
        let (head, rest) = self.0.split_at(width.min(self.0.len()));
        self.0 = rest;
        let number = head.iter().fold(0_u64, |sum, &byte| sum << 8 | u64::from(byte));
        number % bound
    }
}

fuzz_target!(|bytes: &[u8]| {
    sequence::run_random_sequence(&mut FromBytes(bytes), bytes.len() / 8);
});
