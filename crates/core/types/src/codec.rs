//! The encoding (postcard) and hash function (64-bit XXH3) for all data that is sent, stored,
//! recorded or compared.

use std::convert::Infallible;

use postcard::{BufferFull, DeserializerError, ser_flavors::Flavor};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// A decoding failure.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// The bytes are not a valid encoding of the expected type.
    #[error("invalid {what}: {reason}")]
    Malformed {
        /// The expected type.
        what: String,
        /// What is wrong with the bytes.
        reason: String,
    },
    /// The input has extra bytes after the value.
    #[error("{left} trailing bytes after {what}")]
    TrailingBytes {
        /// The expected type.
        what: String,
        /// The number of extra bytes.
        left: usize,
    },
}

/// Returns the canonical encoding of `value`.
///
/// # Panics
///
/// Panics if `value` contains a map or sequence of unknown length. No type in this workspace does.
pub fn encode<T: Serialize + ?Sized>(value: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(INITIAL_CAPACITY);
    encode_into(value, &mut bytes);
    bytes
}

/// Replaces the contents of `bytes` with the canonical encoding of `value`, reusing its allocation.
///
/// # Panics
///
/// See [`encode`].
pub fn encode_into<T: Serialize + ?Sized>(value: &T, bytes: &mut Vec<u8>) {
    // A vector that grows to the size of a disk needs up to four times that on the way, and
    // WebAssembly memory never shrinks. So the first pass only measures a large value.
    for limit in [MAX_UNMEASURED_BYTES, usize::MAX] {
        bytes.clear();
        let flavor = VecFlavor { bytes, limit, skipped: 0 };
        match postcard::serialize_with_flavor(value, flavor).expect("failed to encode value") {
            0 => return,
            skipped => bytes.reserve_exact(skipped),
        }
    }
}

/// Calls `f` with the canonical encoding of `value`. Does not allocate for small values.
///
/// # Panics
///
/// See [`encode`].
pub fn with_encoded<T: Serialize + ?Sized, R>(value: &T, f: impl FnOnce(&[u8]) -> R) -> R {
    let mut buffer = [0; STACK_BUFFER_BYTES];
    let bytes = &mut buffer[..];
    match postcard::serialize_with_flavor(value, SliceFlavor { bytes, len: 0 }) {
        Ok(len) => f(&buffer[..len]),
        Err(_) => f(&encode(value)),
    }
}

/// The initial capacity for an encoded value.
const INITIAL_CAPACITY: usize = 64;
/// The size above which [`encode_into`] measures a value before it allocates.
const MAX_UNMEASURED_BYTES: usize = 256 << 10;
/// The size of the stack buffer in [`with_encoded`].
const STACK_BUFFER_BYTES: usize = 96;
/// Up to this length, copying byte by byte is faster than `memcpy`. Almost all values that the
/// encoder emits are integers of one to five bytes.
const MAX_BYTEWISE_COPY_LEN: usize = 10;

/// A postcard serialization target (a "flavor") that appends to a vector.
struct VecFlavor<'a> {
    bytes: &'a mut Vec<u8>,
    /// Strings and byte arrays that would end after this position are only counted.
    limit: usize,
    /// Their total length, which is the flavor's output.
    skipped: usize,
}

impl Flavor for VecFlavor<'_> {
    type Output = usize;
    type PushError = Infallible;
    type FinalizeError = Infallible;

    #[inline]
    fn try_push(&mut self, byte: u8) -> Result<(), Infallible> {
        self.bytes.push(byte);
        Ok(())
    }

    #[inline]
    fn try_extend(&mut self, bytes: &[u8]) -> Result<(), Infallible> {
        if bytes.len() <= MAX_BYTEWISE_COPY_LEN {
            for byte in bytes {
                self.bytes.push(*byte);
            }
        } else if self.bytes.len() + bytes.len() <= self.limit {
            self.bytes.extend_from_slice(bytes);
        } else {
            self.skipped += bytes.len();
        }
        Ok(())
    }

    fn finalize(self) -> Result<usize, Infallible> {
        Ok(self.skipped)
    }
}

/// A postcard serialization target (a "flavor") that writes into a fixed-size buffer and fails when
/// the buffer is full.
struct SliceFlavor<'a> {
    bytes: &'a mut [u8],
    len: usize,
}

impl Flavor for SliceFlavor<'_> {
    type Output = usize;
    type PushError = BufferFull;
    type FinalizeError = Infallible;

    #[inline]
    fn try_push(&mut self, byte: u8) -> Result<(), BufferFull> {
        let slot = self.bytes.get_mut(self.len).ok_or(BufferFull)?;
        *slot = byte;
        self.len += 1;
        Ok(())
    }

    #[inline]
    fn try_extend(&mut self, bytes: &[u8]) -> Result<(), BufferFull> {
        if bytes.len() <= MAX_BYTEWISE_COPY_LEN {
            return bytes.iter().try_for_each(|byte| self.try_push(*byte));
        }
        let end = self.len + bytes.len();
        let slot = self.bytes.get_mut(self.len..end).ok_or(BufferFull)?;
        slot.copy_from_slice(bytes);
        self.len = end;
        Ok(())
    }

    fn finalize(self) -> Result<usize, Infallible> {
        Ok(self.len)
    }
}

/// Decodes exactly one `T` from `bytes`.
///
/// # Errors
///
/// Returns [`DecodeError`] if the input is malformed or has trailing bytes.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, DecodeError> {
    decode_borrowed(bytes)
}

/// Like [`decode`], but the value may borrow from `bytes`.
///
/// # Errors
///
/// Returns `DecodeError` if the input is malformed or has trailing bytes.
pub fn decode_borrowed<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, DecodeError> {
    let (value, rest) = take(bytes)?;
    if rest.is_empty() {
        Ok(value)
    } else {
        Err(DecodeError::TrailingBytes { what: short_name::<T>(), left: rest.len() })
    }
}

/// Decodes the `T` at the start of `bytes`, and returns it with the remaining bytes.
///
/// # Errors
///
/// Returns [`DecodeError`] if the input is malformed.
pub fn take<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<(T, &'a [u8]), DecodeError> {
    postcard::take_from_bytes(bytes).map_err(|error| {
        // Postcard's own messages are only the names of its variants, such as "Pop".
        let reason = match error {
            DeserializerError::Decode(postcard::DecodeError::Pop(_)) => "the data ends too early",
            _ => "a field has an impossible value",
        };
        DecodeError::Malformed { what: short_name::<T>(), reason: reason.to_owned() }
    })
}

fn short_name<T>() -> String {
    let name = std::any::type_name::<T>().rsplit("::").next().unwrap_or("value");
    name.trim_end_matches(['>', ')', ']']).to_owned()
}

/// Returns the 64-bit XXH3 hash of `bytes`.
#[must_use]
pub fn hash(bytes: &[u8]) -> u64 {
    xxhash_rust::xxh3::xxh3_64(bytes)
}

/// Extends the running hash `previous` with `bytes`.
#[must_use]
pub fn chain(previous: u64, bytes: &[u8]) -> u64 {
    xxhash_rust::xxh3::xxh3_64_with_seed(bytes, previous)
}

/// Returns the hash of a value's canonical encoding.
pub fn hash_of<T: Serialize + ?Sized>(value: &T) -> u64 {
    hash(&encode(value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trailing_bytes_are_rejected() {
        let mut bytes = encode(&7_u64);
        assert_eq!(decode::<u64>(&bytes), Ok(7));
        bytes.push(0);
        assert!(matches!(decode::<u64>(&bytes), Err(DecodeError::TrailingBytes { left: 1, .. })));
    }

    #[test]
    fn malformed_bytes_are_explained_in_words() {
        let message = |bytes| decode::<bool>(bytes).unwrap_err().to_string();
        assert_eq!(message(&[]), "invalid bool: the data ends too early");
        assert_eq!(message(&[2]), "invalid bool: a field has an impossible value");
    }

    #[test]
    fn all_encoders_produce_same_bytes_as_postcard() {
        let strings = ["", "a word", "a longer word", &"a long word ".repeat(20)];
        for string in strings {
            let value = (7_u8, u64::MAX, Some(string), vec![1_u32, 300, 70_000]);
            let expected = postcard::to_vec(&value).expect("encoding failed");
            assert_eq!(encode(&value), expected);
            let mut reused = vec![9; 500];
            encode_into(&value, &mut reused);
            assert_eq!(reused, expected);
            assert!(with_encoded(&value, |bytes| bytes == expected));
        }
    }

    #[test]
    fn large_value_is_encoded_without_spare_capacity() {
        let row = |nth: usize| (nth, "r".repeat(nth * nth % 5_003), "short");
        let rows: Vec<_> = (0..2_000).map(row).collect();
        let bytes = encode(&rows);
        assert!(bytes == postcard::to_vec(&rows).expect("encoding failed"));
        assert_eq!(bytes.capacity(), bytes.len());
    }

    #[test]
    fn hashes_are_stable_across_builds() {
        assert_eq!(hash(b"raft"), 0xe9e2_3e5c_c534_e90c);
        assert_ne!(chain(1, b"raft"), chain(2, b"raft"));
    }
}
