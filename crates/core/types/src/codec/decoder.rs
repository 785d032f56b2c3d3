//! A Serde deserializer for the postcard format that generates less code than postcard's own.
//!
//! Postcard still decodes the primitive values. This module only replaces the code that is
//! instantiated for every struct and enum, which is a large part of the page's download:
//!
//! * The error type is empty, so no code has to pass an error on. The reason is stored only once,
//!   in the [`Decoder`].
//! * The fields of a struct are not counted, so the checks for missing fields are optimized away.

use std::fmt::Display;

use serde::de::{
    self, Deserialize, DeserializeSeed, Deserializer, EnumAccess, IntoDeserializer, MapAccess,
    SeqAccess, VariantAccess, Visitor,
};

/// Decodes a `T` from the start of `bytes`, and returns it with the remaining bytes.
pub(super) fn take<'de, T: Deserialize<'de>>(bytes: &'de [u8]) -> postcard::Result<(T, &'de [u8])> {
    let mut decoder = Decoder {
        rest: bytes,
        reason: postcard::Error::SerdeDeCustom,
    };
    match T::deserialize(&mut decoder) {
        Ok(value) => Ok((value, decoder.rest)),
        Err(Failed) => Err(decoder.reason),
    }
}

#[derive(Debug, thiserror::Error)]
#[error("decoding failed")]
struct Failed;

impl de::Error for Failed {
    fn custom<T: Display>(_: T) -> Self {
        Self
    }
}

struct Decoder<'de> {
    rest: &'de [u8],
    /// Why decoding failed. The initial value applies if a `Deserialize` impl rejects a value.
    reason: postcard::Error,
}

impl<'de> Decoder<'de> {
    fn fail<T>(&mut self, reason: postcard::Error) -> Result<T, Failed> {
        self.reason = reason;
        Err(Failed)
    }

    fn primitive<T: Deserialize<'de>>(&mut self) -> Result<T, Failed> {
        match postcard::take_from_bytes(self.rest) {
            Ok((value, rest)) => {
                self.rest = rest;
                Ok(value)
            }
            Err(reason) => self.fail(reason),
        }
    }

    fn is_some(&mut self) -> Result<bool, Failed> {
        match self.primitive::<u8>()? {
            0 => Ok(false),
            1 => Ok(true),
            _ => self.fail(postcard::Error::DeserializeBadOption),
        }
    }

    fn items(&mut self) -> Result<Items<'_, 'de>, Failed> {
        Ok(Items {
            left: self.primitive()?,
            decoder: self,
        })
    }
}

/// Implements `Deserializer` methods that all have the form `method(self, ARGUMENTS, visitor)`.
macro_rules! methods {
    (|$decoder:ident, $visitor:ident| $($method:ident($($unused:ty),*) => $body:expr;)*) => {$(
        fn $method<V: Visitor<'de>>(self, $(_: $unused,)* $visitor: V) -> Result<V::Value, Failed> {
            let $decoder = self;
            $body
        }
    )*};
}

type Name = &'static str;
type Names = &'static [&'static str];

impl<'de> Deserializer<'de> for &mut Decoder<'de> {
    type Error = Failed;

    fn is_human_readable(&self) -> bool {
        false
    }

    methods! { |decoder, visitor|
        deserialize_bool() => visitor.visit_bool(decoder.primitive()?);
        deserialize_u8() => visitor.visit_u8(decoder.primitive()?);
        deserialize_u16() => visitor.visit_u16(decoder.primitive()?);
        deserialize_u32() => visitor.visit_u32(decoder.primitive()?);
        deserialize_u64() => visitor.visit_u64(decoder.primitive()?);
        deserialize_u128() => visitor.visit_u128(decoder.primitive()?);
        deserialize_i8() => visitor.visit_i8(decoder.primitive()?);
        deserialize_i16() => visitor.visit_i16(decoder.primitive()?);
        deserialize_i32() => visitor.visit_i32(decoder.primitive()?);
        deserialize_i64() => visitor.visit_i64(decoder.primitive()?);
        deserialize_i128() => visitor.visit_i128(decoder.primitive()?);
        deserialize_f32() => visitor.visit_f32(decoder.primitive()?);
        deserialize_f64() => visitor.visit_f64(decoder.primitive()?);
        deserialize_char() => visitor.visit_char(decoder.primitive()?);
        deserialize_str() => visitor.visit_borrowed_str(decoder.primitive()?);
        deserialize_string() => visitor.visit_str(decoder.primitive()?);
        deserialize_bytes() => visitor.visit_borrowed_bytes(decoder.primitive()?);
        deserialize_byte_buf() => visitor.visit_bytes(decoder.primitive()?);
        deserialize_option() => match decoder.is_some()? {
            true => visitor.visit_some(decoder),
            false => visitor.visit_none(),
        };
        deserialize_newtype_struct(Name) => visitor.visit_newtype_struct(decoder);
        deserialize_seq() => visitor.visit_seq(decoder.items()?);
        deserialize_map() => visitor.visit_map(decoder.items()?);
        deserialize_tuple(usize) => visitor.visit_seq(Fields(decoder));
        deserialize_tuple_struct(Name, usize) => visitor.visit_seq(Fields(decoder));
        deserialize_struct(Name, Names) => visitor.visit_seq(Fields(decoder));
        deserialize_enum(Name, Names) => visitor.visit_enum(decoder);
    }

    methods! { |_decoder, visitor|
        deserialize_unit() => visitor.visit_unit();
        deserialize_unit_struct(Name) => visitor.visit_unit();
    }

    // These require a self-describing format.
    methods! { |decoder, _visitor|
        deserialize_any() => decoder.fail(postcard::Error::WontImplement);
        deserialize_identifier() => decoder.fail(postcard::Error::WontImplement);
        deserialize_ignored_any() => decoder.fail(postcard::Error::WontImplement);
    }
}

/// The fields of a struct or tuple. The sequence never ends, so the visitor must read exactly as
/// many fields as its type has. Serde's own and derived visitors do.
struct Fields<'a, 'de>(&'a mut Decoder<'de>);

// Both methods must be inlined, so that the compiler sees that they never return `None`.
impl<'de> SeqAccess<'de> for Fields<'_, 'de> {
    type Error = Failed;

    #[inline(always)]
    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, Failed> {
        Ok(Some(seed.deserialize(&mut *self.0)?))
    }

    #[inline(always)]
    fn next_element<T: Deserialize<'de>>(&mut self) -> Result<Option<T>, Failed> {
        Ok(Some(T::deserialize(&mut *self.0)?))
    }
}

/// The elements of a sequence or the entries of a map.
struct Items<'a, 'de> {
    decoder: &'a mut Decoder<'de>,
    left: usize,
}

impl<'de> SeqAccess<'de> for Items<'_, 'de> {
    type Error = Failed;

    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, Failed> {
        if self.left == 0 {
            return Ok(None);
        }
        self.left -= 1;
        Ok(Some(seed.deserialize(&mut *self.decoder)?))
    }

    /// Limited by the input's length, so that a corrupt count cannot cause a large allocation.
    fn size_hint(&self) -> Option<usize> {
        Some(self.left.min(self.decoder.rest.len()))
    }
}

impl<'de> MapAccess<'de> for Items<'_, 'de> {
    type Error = Failed;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, Failed> {
        self.next_element_seed(seed)
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Failed> {
        seed.deserialize(&mut *self.decoder)
    }
}

impl<'de> EnumAccess<'de> for &mut Decoder<'de> {
    type Error = Failed;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Self), Failed> {
        let index: u32 = self.primitive()?;
        let index = IntoDeserializer::<Failed>::into_deserializer(index);
        Ok((seed.deserialize(index)?, self))
    }
}

impl<'de> VariantAccess<'de> for &mut Decoder<'de> {
    type Error = Failed;

    fn unit_variant(self) -> Result<(), Failed> {
        Ok(())
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Failed> {
        seed.deserialize(self)
    }

    methods! { |decoder, visitor|
        tuple_variant(usize) => visitor.visit_seq(Fields(decoder));
        struct_variant(Names) => visitor.visit_seq(Fields(decoder));
    }
}

#[cfg(test)]
mod tests {
    use std::{collections::BTreeMap, num::NonZeroU32};

    use bytes::Bytes;
    use serde::{Deserialize, Serialize};

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Shape<'a> {
        Unit,
        Newtype(NonZeroU32),
        Tuple(i8, i16, i32, i64),
        Struct { text: &'a str, bytes: &'a [u8] },
    }

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Sample<'a> {
        numbers: (bool, u8, u16, u64, u128, ()),
        #[serde(skip)]
        skipped: u8,
        options: [Option<char>; 2],
        #[serde(borrow)]
        shapes: Vec<Shape<'a>>,
        map: BTreeMap<String, Bytes>,
    }

    fn encoded_sample() -> Vec<u8> {
        let (text, bytes) = ("ü", &b"\xff"[..]);
        crate::codec::encode(&Sample {
            numbers: (true, 200, 300, u64::MAX, 1 << 70, ()),
            skipped: 0,
            options: [None, Some('中')],
            shapes: vec![
                Shape::Unit,
                Shape::Newtype(NonZeroU32::MIN),
                Shape::Tuple(-1, -300, 70_000, i64::MIN),
                Shape::Struct { text, bytes },
            ],
            map: BTreeMap::from([("a".into(), "b".into()), ("c".into(), "".into())]),
        })
    }

    #[test]
    fn results_match_postcard_for_valid_and_corrupt_input() {
        let check = |bytes: &[u8]| {
            let expected = postcard::take_from_bytes::<Sample<'_>>(bytes);
            assert_eq!(super::take(bytes), expected, "{bytes:?}");
        };
        let valid = encoded_sample();
        assert!(super::take::<Sample<'_>>(&valid).is_ok());
        for at in 0..valid.len() {
            check(&valid[..at]);
            let mut changed = valid.clone();
            for byte in 0..=u8::MAX {
                changed[at] = byte;
                check(&changed);
            }
        }
    }
}
