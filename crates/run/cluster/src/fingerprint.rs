//! A fast hash of events and outputs, used to compute the run hash, which shows whether two runs of
//! a cluster are identical.
//!
//! There are thousands of events per virtual second, so values are hashed directly instead of being
//! encoded first, which would slow a busy cluster by about 25%.
//!
//! Each number is mixed in as a 64-bit word. Each mixing step is invertible, so a difference
//! between two hashes persists when the same values are added to both. Native and WebAssembly
//! builds produce the same hash, unlike `std::hash`, which hashes lengths as `usize`.
//!
//! This is not a cryptographic hash and does not resist deliberate collisions.

use std::fmt::Display;

use serde::{
    Serialize,
    ser::{self, Serializer},
};

/// 2^64 divided by the golden ratio, rounded to odd. Multiplying by it mixes small numbers well.
const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;

/// Returns the fingerprint of `value`.
///
/// # Panics
///
/// Panics if `value` contains a float, or a sequence or map of unknown length.
#[must_use]
pub(crate) fn hash<T: Serialize + ?Sized>(value: &T) -> u64 {
    chain(0, value)
}

/// Extends the running hash `previous` with `value`.
///
/// # Panics
///
/// See [`hash`].
#[must_use]
pub(crate) fn chain<T: Serialize + ?Sized>(previous: u64, value: &T) -> u64 {
    let mut hasher = Hasher(previous);
    hasher.write_u64(1);
    value.serialize(&mut hasher).expect("failed to hash value");
    hasher.0
}

/// The hasher state.
struct Hasher(u64);

impl Hasher {
    #[inline]
    fn write_u64(&mut self, word: u64) {
        let product = (self.0 ^ word).wrapping_mul(MULTIPLIER);
        self.0 = product ^ (product >> 32);
    }

    #[inline]
    fn write_len(&mut self, len: usize) {
        self.write_u64(len as u64);
    }

    fn write_bytes(&mut self, bytes: &[u8]) {
        self.write_len(bytes.len());
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.write_u64(u64::from_le_bytes(*word));
        }
        if !rest.is_empty() {
            let mut last = [0; 8];
            last[..rest.len()].copy_from_slice(rest);
            self.write_u64(u64::from_le_bytes(last));
        }
    }
}

/// The error for a value that cannot be hashed.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct HashError(String);

impl ser::Error for HashError {
    fn custom<T: Display>(message: T) -> Self {
        Self(message.to_string())
    }
}

/// Implements serializer methods that hash a number as one word.
macro_rules! serialize_numbers {
    ($($method:ident: $number:ty),* $(,)?) => {
        $(
            #[inline]
            fn $method(self, value: $number) -> Result<(), HashError> {
                self.write_u64(u64::from(value));
                Ok(())
            }
        )*
    };
}

impl Serializer for &mut Hasher {
    type Ok = ();
    type Error = HashError;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    serialize_numbers! {
        serialize_bool: bool,
        serialize_u8: u8,
        serialize_u16: u16,
        serialize_u32: u32,
        serialize_u64: u64,
        serialize_char: char,
    }

    fn serialize_i8(self, value: i8) -> Result<(), HashError> {
        self.serialize_i64(value.into())
    }

    fn serialize_i16(self, value: i16) -> Result<(), HashError> {
        self.serialize_i64(value.into())
    }

    fn serialize_i32(self, value: i32) -> Result<(), HashError> {
        self.serialize_i64(value.into())
    }

    fn serialize_i64(self, value: i64) -> Result<(), HashError> {
        self.write_u64(value.cast_unsigned());
        Ok(())
    }

    #[expect(clippy::disallowed_types, reason = "required by `Serializer`")]
    fn serialize_f32(self, _: f32) -> Result<(), HashError> {
        Err(ser::Error::custom("floats are unsupported"))
    }

    #[expect(clippy::disallowed_types, reason = "required by `Serializer`")]
    fn serialize_f64(self, _: f64) -> Result<(), HashError> {
        Err(ser::Error::custom("floats are unsupported"))
    }

    fn serialize_str(self, value: &str) -> Result<(), HashError> {
        self.serialize_bytes(value.as_bytes())
    }

    fn serialize_bytes(self, value: &[u8]) -> Result<(), HashError> {
        self.write_bytes(value);
        Ok(())
    }

    #[inline]
    fn serialize_none(self) -> Result<(), HashError> {
        self.write_u64(0);
        Ok(())
    }

    #[inline]
    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), HashError> {
        self.write_u64(1);
        value.serialize(self)
    }

    fn serialize_unit(self) -> Result<(), HashError> {
        Ok(())
    }

    fn serialize_unit_struct(self, _: &'static str) -> Result<(), HashError> {
        Ok(())
    }

    #[inline]
    fn serialize_unit_variant(
        self,
        _: &'static str,
        variant: u32,
        _: &'static str,
    ) -> Result<(), HashError> {
        self.serialize_u32(variant)
    }

    #[inline]
    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        value: &T,
    ) -> Result<(), HashError> {
        value.serialize(self)
    }

    #[inline]
    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        variant: u32,
        _: &'static str,
        value: &T,
    ) -> Result<(), HashError> {
        self.write_u64(variant.into());
        value.serialize(self)
    }

    #[inline]
    fn serialize_seq(self, len: Option<usize>) -> Result<Self, HashError> {
        let Some(len) = len else {
            return Err(ser::Error::custom("sequence length is unknown"));
        };
        self.write_len(len);
        Ok(self)
    }

    #[inline]
    fn serialize_tuple(self, _: usize) -> Result<Self, HashError> {
        Ok(self)
    }

    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Result<Self, HashError> {
        Ok(self)
    }

    #[inline]
    fn serialize_tuple_variant(
        self,
        _: &'static str,
        variant: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Self, HashError> {
        self.write_u64(variant.into());
        Ok(self)
    }

    fn serialize_map(self, len: Option<usize>) -> Result<Self, HashError> {
        self.serialize_seq(len)
    }

    #[inline]
    fn serialize_struct(self, _: &'static str, _: usize) -> Result<Self, HashError> {
        Ok(self)
    }

    #[inline]
    fn serialize_struct_variant(
        self,
        _: &'static str,
        variant: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Self, HashError> {
        self.write_u64(variant.into());
        Ok(self)
    }

    /// Returns `false`, like the serializer in `codec`, so that types use their compact
    /// representation.
    fn is_human_readable(&self) -> bool {
        false
    }
}

/// Implements serde's compound serializer traits by hashing the elements in order.
macro_rules! impl_compound {
    ($($compound:ident: $method:ident $(, $name:ty)?);* $(;)?) => {
        $(
            impl ser::$compound for &mut Hasher {
                type Ok = ();
                type Error = HashError;

                #[inline]
                fn $method<T: Serialize + ?Sized>(
                    &mut self,
                    $(_: $name,)?
                    value: &T,
                ) -> Result<(), HashError> {
                    value.serialize(&mut **self)
                }

                #[inline]
                fn end(self) -> Result<(), HashError> {
                    Ok(())
                }
            }
        )*
    };
}

impl_compound! {
    SerializeSeq: serialize_element;
    SerializeTuple: serialize_element;
    SerializeTupleStruct: serialize_field;
    SerializeTupleVariant: serialize_field;
    SerializeStruct: serialize_field, &'static str;
    SerializeStructVariant: serialize_field, &'static str;
}

impl ser::SerializeMap for &mut Hasher {
    type Ok = ();
    type Error = HashError;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), HashError> {
        key.serialize(&mut **self)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), HashError> {
        value.serialize(&mut **self)
    }

    fn end(self) -> Result<(), HashError> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::*;
    use types::id::{RegionId, StoreId};

    #[derive(Serialize)]
    enum Shape {
        Empty,
        One(u64),
        Two(u64, u64),
        Named { a: u64, b: Option<u64> },
    }

    #[test]
    fn distinct_values_have_distinct_hashes() {
        let hashes = [
            hash(&Shape::Empty),
            hash(&Shape::One(0)),
            hash(&Shape::One(1)),
            hash(&Shape::Two(0, 1)),
            hash(&Shape::Two(1, 0)),
            hash(&Shape::Named { a: 0, b: None }),
            hash(&Shape::Named { a: 0, b: Some(0) }),
            hash(&Shape::Named { a: 1, b: None }),
            hash(&(vec![1_u64], vec![2_u64, 3])),
            hash(&(vec![1_u64, 2], vec![3_u64])),
            hash("eight by"),
            hash("eight byt"),
            hash("eight byt\0"),
            hash(&BTreeMap::from([(1_u64, 2_u64)])),
            hash(&BTreeMap::from([(2_u64, 1_u64)])),
            hash(&-1_i8),
        ];
        let distinct: BTreeSet<u64> = hashes.into_iter().collect();
        assert_eq!(distinct.len(), hashes.len());
    }

    #[test]
    fn every_input_bit_affects_the_hash() {
        let numbers = [0_u64; 32];
        let mut seen = BTreeSet::from([hash(&numbers)]);
        for index in 0..numbers.len() {
            for bit in 0..64 {
                let mut changed = numbers;
                changed[index] ^= 1 << bit;
                assert!(seen.insert(hash(&changed)), "{index} {bit}");
            }
        }
    }

    #[test]
    fn hashes_are_stable_across_builds() {
        let value = (StoreId::new(3), RegionId::new(7), "word", Some(-5_i32));
        assert_eq!(hash(&value), 2_507_742_605_173_006_985);
        assert_ne!(chain(1, &value), chain(2, &value));
    }

    #[test]
    fn floats_are_rejected() {
        let result = 0.5_f64.serialize(&mut Hasher(0));
        assert!(result.is_err());
    }
}
