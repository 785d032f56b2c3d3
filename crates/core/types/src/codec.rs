//! The encoding (postcard) and the hash (XXH3, 64 bits) of everything that is sent, stored,
//! recorded or compared.

use postcard::ser_flavors::Flavor;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// Why bytes cannot be decoded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// The bytes are no value of the expected type.
    #[error("not a {what}: {reason}")]
    Malformed {
        /// The expected type.
        what: String,
        /// The decoder's message.
        reason: String,
    },
    /// There are more bytes after the value.
    #[error("a {what} followed by {left} bytes that do not belong to it")]
    TrailingBytes {
        /// The expected type.
        what: String,
        /// The number of extra bytes.
        left: usize,
    },
}

/// The canonical bytes of `value`.
///
/// # Panics
///
/// Never for the types of this workspace. Postcard only fails for maps and sequences of unknown
/// length.
pub fn encode<T: Serialize + ?Sized>(value: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(FIRST_BYTES);
    encode_to(value, &mut bytes);
    bytes
}

/// Replaces the content of `bytes` with the canonical bytes of `value`. Reuse `bytes` to avoid
/// allocations.
///
/// # Panics
///
/// As [`encode`].
pub fn encode_to<T: Serialize + ?Sized>(value: &T, bytes: &mut Vec<u8>) {
    bytes.clear();
    postcard::serialize_with_flavor(value, Growing(bytes))
        .expect("a value of this workspace has a postcard form");
}

/// Calls `show` with the canonical bytes of a value. Small values need no allocation.
///
/// # Panics
///
/// As [`encode`].
pub fn with_bytes<T: Serialize + ?Sized, R>(value: &T, show: impl FnOnce(&[u8]) -> R) -> R {
    let mut small = [0; SMALL_BYTES];
    let bytes = &mut small[..];
    match postcard::serialize_with_flavor(value, Fixed { bytes, len: 0 }) {
        Ok(len) => show(&small[..len]),
        Err(_) => show(&encode(value)),
    }
}

/// The initial capacity for an encoded value.
const FIRST_BYTES: usize = 64;
/// The size of the buffer on the stack in [`with_bytes`].
const SMALL_BYTES: usize = 96;
/// Up to this length, copying byte by byte is faster than calling `memcpy`. Nearly all pieces are
/// numbers of one to five bytes.
const SHORT_BYTES: usize = 10;

/// Appends to a vector.
struct Growing<'a>(&'a mut Vec<u8>);

impl Flavor for Growing<'_> {
    type Output = ();

    #[inline]
    fn try_push(&mut self, byte: u8) -> postcard::Result<()> {
        self.0.push(byte);
        Ok(())
    }

    #[inline]
    fn try_extend(&mut self, bytes: &[u8]) -> postcard::Result<()> {
        if bytes.len() <= SHORT_BYTES {
            for byte in bytes {
                self.0.push(*byte);
            }
        } else {
            self.0.extend_from_slice(bytes);
        }
        Ok(())
    }

    fn finalize(self) -> postcard::Result<()> {
        Ok(())
    }
}

/// Writes into a fixed buffer, and fails if it is full.
struct Fixed<'a> {
    bytes: &'a mut [u8],
    len: usize,
}

impl Flavor for Fixed<'_> {
    type Output = usize;

    #[inline]
    fn try_push(&mut self, byte: u8) -> postcard::Result<()> {
        let place = self.bytes.get_mut(self.len);
        *place.ok_or(postcard::Error::SerializeBufferFull)? = byte;
        self.len += 1;
        Ok(())
    }

    #[inline]
    fn try_extend(&mut self, bytes: &[u8]) -> postcard::Result<()> {
        if bytes.len() <= SHORT_BYTES {
            return bytes.iter().try_for_each(|byte| self.try_push(*byte));
        }
        let end = self.len + bytes.len();
        let place = self.bytes.get_mut(self.len..end);
        let place = place.ok_or(postcard::Error::SerializeBufferFull)?;
        place.copy_from_slice(bytes);
        self.len = end;
        Ok(())
    }

    fn finalize(self) -> postcard::Result<usize> {
        Ok(self.len)
    }
}

/// Reads exactly one `T` from `bytes`.
///
/// # Errors
///
/// [`DecodeError`] when the bytes hold something else, or more.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, DecodeError> {
    decode_borrowed(bytes)
}

/// As [`decode`], for a value that may point into `bytes`.
///
/// # Errors
///
/// `DecodeError` if the bytes are not exactly one `T`.
pub fn decode_borrowed<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, DecodeError> {
    let what = || {
        std::any::type_name::<T>()
            .rsplit("::")
            .next()
            .unwrap_or("value")
            .trim_end_matches(['>', ')', ']'])
            .to_owned()
    };
    let (value, rest) =
        postcard::take_from_bytes(bytes).map_err(|error| DecodeError::Malformed {
            what: what(),
            reason: error.to_string(),
        })?;
    if rest.is_empty() {
        Ok(value)
    } else {
        Err(DecodeError::TrailingBytes {
            what: what(),
            left: rest.len(),
        })
    }
}

/// The hash of `bytes`.
#[must_use]
pub fn hash(bytes: &[u8]) -> u64 {
    xxhash_rust::xxh3::xxh3_64(bytes)
}

/// Extends the running hash `before` with `bytes`.
#[must_use]
pub fn chain(before: u64, bytes: &[u8]) -> u64 {
    xxhash_rust::xxh3::xxh3_64_with_seed(bytes, before)
}

/// The hash of a value's canonical bytes.
pub fn hash_of<T: Serialize + ?Sized>(value: &T) -> u64 {
    hash(&encode(value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn left_over_bytes_are_refused() {
        let mut bytes = encode(&7_u64);
        assert_eq!(decode::<u64>(&bytes), Ok(7));
        bytes.push(0);
        assert!(matches!(
            decode::<u64>(&bytes),
            Err(DecodeError::TrailingBytes { left: 1, .. })
        ));
    }

    #[test]
    fn every_way_to_encode_gives_postcards_bytes() {
        let words = ["", "a word", "a longer word", &"a long word ".repeat(20)];
        for word in words {
            let value = (7_u8, u64::MAX, Some(word), vec![1_u32, 300, 70_000]);
            let expected = postcard::to_allocvec(&value).expect("it has a form");
            assert_eq!(encode(&value), expected);
            let mut kept = vec![9; 500];
            encode_to(&value, &mut kept);
            assert_eq!(kept, expected);
            assert!(with_bytes(&value, |bytes| bytes == expected));
        }
    }

    #[test]
    fn hashes_are_the_same_in_every_build() {
        assert_eq!(hash(b"raft"), 0xe9e2_3e5c_c534_e90c);
        assert_ne!(chain(1, b"raft"), chain(2, b"raft"));
    }
}
