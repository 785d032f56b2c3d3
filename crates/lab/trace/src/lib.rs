//! The trace format: the JSON lines that the Go kit writes about a student's servers
//! (`docs/reference/trace-format.md`).
//!
//! [`Timed::parse`] is the only parser, and [`Line`] lists every event. The order of JSON keys is
//! not significant. `tests/golden.jsonl` is written by the kit's Go tests and read by this crate's
//! tests.

mod client;
mod code;
pub mod json;
mod line;
mod log;
mod message;
mod parse;
mod shard;
mod state;

pub use self::client::{Call, Completion, Invocation, Text};
pub use self::code::{Causes, Code};
pub use self::line::{
    Applied, DelayKind, Line, Request, Response, ResponseFlaw, Saved, Step, StoreLine, Timed,
    Unserved, WaitingWorker,
};
pub use self::log::{Log, TermSpan};
pub use self::message::{Fields, Kind, Value};
pub use self::shard::{CONTROLLER_GROUP, ShardEvent, isolate_group, shard_groups};
pub use self::state::{Disk, Field, FieldNames, Members, ServerState, StateLine, VoteEncoding};

/// Maximum number of TinyKV stores that a trace can distinguish. This exceeds the number of servers
/// in any lab.
pub const MAX_STORES: u32 = 16;

/// Returns the store that hosts a peer. A peer number is the store ID plus a multiple of
/// [`MAX_STORES`], so a region's first peer on store 3 is number 3, and its second is 19.
#[must_use]
pub const fn store_of(peer: u32) -> u32 {
    peer % MAX_STORES
}

/// Splits `text` into lines, keeping the line terminators.
pub fn lines_inclusive(mut text: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let length = memchr::memchr(b'\n', text).map_or(text.len(), |end| end + 1);
        text.split_off(..length).filter(|line| !line.is_empty())
    })
}

/// Splits `text` into lines, removing the line terminators.
pub fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    lines_inclusive(text).map(|line| line.strip_suffix(b"\n").unwrap_or(line))
}

/// Parses the events in a trace, skipping lines of ordinary program output.
pub fn events(text: &[u8]) -> impl Iterator<Item = Timed<'_>> {
    lines(text).filter_map(Timed::parse)
}

/// Decodes a key or value that the kit wrote in hexadecimal. Invalid digits count as 0.
#[must_use]
pub fn from_hex(digits: &str) -> Vec<u8> {
    let digit = |digit: u8| char::from(digit).to_digit(16).unwrap_or(0) as u8;
    let (pairs, _) = digits.as_bytes().as_chunks();
    pairs.iter().map(|&[high, low]| digit(high) << 4 | digit(low)).collect()
}

/// Computes the FNV-1a hash of `text`, so that commands and names can be compared without being
/// stored.
#[must_use]
pub fn hash(text: &[u8]) -> u64 {
    let add = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    text.iter().fold(0xcbf2_9ce4_8422_2325, add)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_splitting_keeps_empty_and_unterminated_lines() {
        assert!(lines(b"a\n\nb").eq([&b"a"[..], b"", b"b"]));
        assert!(lines_inclusive(b"a\n").eq([b"a\n"]));
        assert_eq!(lines(b"").count(), 0);
    }
}
