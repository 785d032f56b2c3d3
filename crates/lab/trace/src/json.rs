//! A borrowed JSON object whose values are decoded on demand, on top of `serde_json`.
//!
//! Deriving `Deserialize` does not work for trace events: the type of `is`, `by`, `in` and `to`
//! depends on the event, messages have the student's field names, and one bad value must not
//! discard the whole line.

use std::{fmt, str::FromStr};

use serde::{
    Deserialize, Deserializer,
    de::{MapAccess, Visitor},
};
use serde_json::value::RawValue;

/// The keys and values of a JSON object, in source order.
#[derive(Debug)]
pub struct Object<'a>(Vec<(&'a str, Raw<'a>)>);

/// A JSON value that has not been decoded.
#[derive(Debug, Clone, Copy)]
pub struct Raw<'a>(pub(crate) &'a str);

impl<'a> Object<'a> {
    /// Parses the object at the start of `text`, and returns it with the text that follows.
    #[must_use]
    pub fn parse_prefix(text: &'a str) -> Option<(Self, &'a str)> {
        let mut stream = serde_json::Deserializer::from_str(text).into_iter();
        let object = stream.next()?.ok()?;
        Some((object, &text[stream.byte_offset()..]))
    }

    /// Iterates over the keys and values in source order.
    pub fn iter(&self) -> impl Iterator<Item = (&'a str, Raw<'a>)> {
        self.0.iter().copied()
    }

    /// Returns the undecoded value of `key`. If the key occurs more than once, the first value is
    /// used.
    #[must_use]
    pub fn raw(&self, key: &str) -> Option<Raw<'a>> {
        Some(self.iter().find(|(name, _)| *name == key)?.1)
    }

    /// Parses the value of `key` as an integer or a boolean. Returns `None` if the key is missing
    /// or the value is not a valid `T`.
    #[must_use]
    pub fn get<T: FromStr>(&self, key: &str) -> Option<T> {
        self.raw(key)?.scalar()
    }

    /// Deserializes the value of `key`, such as an array or an enum. Returns `None` if the key is
    /// missing or the value is not a valid `T`.
    #[must_use]
    pub fn decode<T: Deserialize<'a>>(&self, key: &str) -> Option<T> {
        self.raw(key)?.decode()
    }

    /// Returns the value of `key` as text (see [`Raw::text`]), or an empty string if the key is
    /// missing.
    #[must_use]
    pub fn text(&self, key: &str) -> &'a str {
        self.raw(key).and_then(Raw::text).unwrap_or_default()
    }
}

impl<'a> Raw<'a> {
    /// The JSON source of the value.
    #[must_use]
    pub const fn source(self) -> &'a str {
        self.0
    }

    /// Parses the value as an integer or a boolean. This is faster than [`Raw::decode`], which
    /// allocates an error on a type mismatch.
    #[must_use]
    pub fn scalar<T: FromStr>(self) -> Option<T> {
        self.0.parse().ok()
    }

    /// Deserializes the value.
    #[must_use]
    pub fn decode<T: Deserialize<'a>>(self) -> Option<T> {
        serde_json::from_str(self.0).ok()
    }

    /// Parses the value as an object, or returns `None` if it is not an object.
    #[must_use]
    pub fn object(self) -> Option<Object<'a>> {
        self.0.starts_with('{').then(|| self.decode())?
    }

    /// Returns the text of a scalar without its quotes, so `1` and `"1"` give the same result, or
    /// `None` for an array or object. Escape sequences are not decoded.
    #[must_use]
    pub fn text(self) -> Option<&'a str> {
        match self.0.as_bytes() {
            [b'"', .., b'"'] => Some(&self.0[1..self.0.len() - 1]),
            [b'[' | b'{', ..] => None,
            _ => Some(self.0),
        }
    }
}

impl<'de> Deserialize<'de> for Object<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // Reserve enough capacity for the trace event with the most keys.
        deserializer.deserialize_map(Self(Vec::with_capacity(16)))
    }
}

impl<'de> Visitor<'de> for Object<'de> {
    type Value = Self;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        // Read keys as raw values, because a key with an escape sequence cannot be borrowed as
        // `&str`.
        while let Some((key, value)) = map.next_entry::<&RawValue, &RawValue>()? {
            let key = Raw(key.get()).text().unwrap_or_default();
            self.0.push((key, Raw(value.get())));
        }
        Ok(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parse_prefix_returns_the_rest_of_the_line() {
        let text = r#"{"id":0, "\u4e2d" : [[1,2]],"s":"q\"}","t":true} and more"#;
        let (object, rest) = Object::parse_prefix(text).expect("valid JSON object");
        assert_eq!(rest, " and more");
        assert_eq!(object.decode(r"\u4e2d"), Some(vec![(1, 2)]));
        assert_eq!((object.text("id"), object.text("s")), ("0", r#"q\"}"#));
        assert_eq!((object.get("t"), object.get::<u64>("t")), (Some(true), None));
    }

    #[test]
    fn interleaved_and_truncated_lines_are_rejected() {
        for text in [
            r#"{"id":0,"te{"id":1,"term":2}"#,
            r#"{"id":0,"term":1{"id":1}"#,
            r#"{"id":0,"log":[[0,0],[1"#,
            "{",
            "",
        ] {
            assert!(Object::parse_prefix(text).is_none(), "{text}");
        }
    }
}
