//! The state of a simulation in parts, to compare two runs. It contains everything that influences
//! the run.

use serde::Serialize;
use types::codec;

/// A part of the state with its canonical bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Part {
    /// For example `queue` or `memory of S1`.
    pub name: String,
    pub bytes: Vec<u8>,
}

impl Part {
    pub(crate) fn new<T: Serialize + ?Sized>(name: impl Into<String>, part: &T) -> Self {
        Self {
            name: name.into(),
            bytes: codec::encode(part),
        }
    }
}

/// The hash of a whole state: over the name, the length and the bytes of each part.
#[must_use]
pub fn hash(parts: &[Part]) -> u64 {
    parts.iter().fold(0, |hash, part| {
        let head = codec::encode(&(&part.name, part.bytes.len()));
        codec::chain(codec::chain(hash, &head), &part.bytes)
    })
}
