//! The trace format: the JSON lines that the Go kit writes about a student's servers
//! (`docs/reference/trace-format.md`).
//!
//! [`Timed::parse`] is the only parser, and [`Line`] lists every event. The order of JSON keys has
//! no meaning. `tests/golden.jsonl` is written by the kit's Go tests and read by this crate's.

mod client;
mod code;
pub mod json;
mod line;
mod log;
mod message;
mod parse;
mod state;

pub use self::client::{Call, Completion, Invocation, OperationStep, Outcome, Row, Text};
pub use self::code::{Causes, Code};
pub use self::line::{
    Applied, Line, Request, Response, ResponseFlaw, Saved, Step, StoreLine, Timed, Unserved,
    WaitingWorker,
};
pub use self::log::{Log, TermSpan};
pub use self::message::{Fields, Kind, Value};
pub use self::state::{Disk, Field, FieldNames, Members, ServerState, StateLine, VoteEncoding};

/// Maximum number of TinyKV stores that a trace can distinguish. No lab has that many servers.
pub const MAX_STORES: u32 = 16;

/// The store of a peer. The second peer of a region on store 3 is number 19.
#[must_use]
pub const fn store_of(peer: u32) -> u32 {
    peer % MAX_STORES
}

/// The lines of a text, including their line breaks.
pub fn lines_with_ends(mut text: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let length = memchr::memchr(b'\n', text).map_or(text.len(), |end| end + 1);
        text.split_off(..length).filter(|line| !line.is_empty())
    })
}

/// The lines of a text, without their line breaks.
pub fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    lines_with_ends(text).map(|line| line.strip_suffix(b"\n").unwrap_or(line))
}

/// The events of a run, without the program's output.
pub fn events(text: &[u8]) -> impl Iterator<Item = Timed<'_>> {
    lines(text).filter_map(Timed::parse)
}

/// Decodes a key or value that the kit wrote in hexadecimal. Invalid digits count as 0.
#[must_use]
pub fn from_hex(digits: &str) -> Vec<u8> {
    let digit = |digit: u8| char::from(digit).to_digit(16).unwrap_or(0) as u8;
    let pairs = digits.as_bytes().chunks_exact(2);
    pairs
        .map(|pair| digit(pair[0]) << 4 | digit(pair[1]))
        .collect()
}

/// FNV-1a, for comparing commands and names without storing them.
#[must_use]
pub fn hash(text: &[u8]) -> u64 {
    let add = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    text.iter().fold(0xcbf2_9ce4_8422_2325, add)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_include_empty_and_unterminated_ones() {
        assert!(lines(b"a\n\nb").eq([&b"a"[..], b"", b"b"]));
        assert!(lines_with_ends(b"a\n").eq([b"a\n"]));
        assert_eq!(lines(b"").count(), 0);
    }
}
