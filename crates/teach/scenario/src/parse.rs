//! Parsers for the tokens of instructions and conditions: stores, numbers and comparisons.

use std::{fmt, marker::PhantomData};

use serde::{
    Deserializer,
    de::{Error, Visitor},
};
use types::{
    id::{RegionId, StoreId},
    time::US_PER_MS,
};

/// A syntax error in a scenario line.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{line:?}: {problem}")]
pub struct SyntaxError {
    /// The source text of the line.
    pub line: String,
    /// A description of the error.
    pub problem: String,
}

impl SyntaxError {
    pub(crate) fn new(line: &str, problem: String) -> Self {
        let line = line.to_owned();
        Self { line, problem }
    }
}

/// Deserializes a script line so that an error points to the line itself. With
/// `#[serde(try_from)]`, the error would point to the enclosing array.
pub(crate) fn deserialize_line<'de, T, D>(deserializer: D) -> Result<T, D::Error>
where
    T: TryFrom<String, Error = SyntaxError>,
    D: Deserializer<'de>,
{
    struct LineVisitor<T>(PhantomData<T>);
    impl<T: TryFrom<String, Error = SyntaxError>> Visitor<'_> for LineVisitor<T> {
        type Value = T;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a quoted line")
        }

        fn visit_str<E: Error>(self, text: &str) -> Result<T, E> {
            T::try_from(text.to_owned()).map_err(E::custom)
        }
    }
    deserializer.deserialize_str(LineVisitor(PhantomData))
}

/// A constraint on a number, such as `>= 2`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Bound {
    pub comparison: Comparison,
    /// The right-hand operand.
    pub value: u64,
}

/// A comparison operator.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Comparison {
    /// `=`
    Equal,
    /// `>=`, or superset for sets of stores.
    AtLeast,
    /// `<=`, or subset for sets of stores.
    AtMost,
}

impl Comparison {
    const ALL: [(&'static str, Self); 3] =
        [(">=", Self::AtLeast), ("<=", Self::AtMost), ("=", Self::Equal)];
}

impl Bound {
    /// Returns whether `value` satisfies the bound.
    #[must_use]
    pub(crate) const fn is_satisfied_by(self, value: u64) -> bool {
        match self.comparison {
            Comparison::Equal => value == self.value,
            Comparison::AtLeast => value >= self.value,
            Comparison::AtMost => value <= self.value,
        }
    }
}

/// Splits `text` at the first comparison operator.
pub(crate) fn split_comparison(text: &str) -> Option<(&str, Comparison, &str)> {
    let at = text.find(['>', '<', '='])?;
    let (head, tail) = text.split_at(at);
    let mut all = Comparison::ALL.iter();
    let (sign, comparison) = all.find(|(sign, _)| tail.starts_with(sign))?;
    Some((head.trim(), *comparison, tail[sign.len()..].trim()))
}

pub(crate) fn parse_number(text: &str) -> Result<u64, String> {
    let number = text.trim().parse::<u64>().ok();
    let number = number.filter(|number| *number <= types::id::MAX_SAFE);
    number.ok_or_else(|| format!("{text:?} is not a number"))
}

/// Parses `S1` or `scheduler`.
pub(crate) fn parse_store(text: &str) -> Result<StoreId, String> {
    if text.trim() == "scheduler" {
        return Ok(StoreId::SCHEDULER);
    }
    let digits = text.trim().strip_prefix('S');
    let id = digits.and_then(|digits| parse_number(digits).ok());
    id.map(StoreId::new).ok_or_else(|| format!("{text:?} is not a store; use the form S1"))
}

/// Parses `R1`.
pub(crate) fn parse_region(text: &str) -> Result<RegionId, String> {
    let digits = text.trim().strip_prefix('R');
    let id = digits.and_then(|digits| parse_number(digits).ok());
    id.map(RegionId::new).ok_or_else(|| format!("{text:?} is not a region; use the form R1"))
}

/// Parses a nonempty list of stores: `S1 S2`.
pub(crate) fn parse_stores(text: &str) -> Result<Vec<StoreId>, String> {
    let stores: Vec<StoreId> =
        text.split_whitespace().map(parse_store).collect::<Result<_, _>>()?;
    if stores.is_empty() {
        return Err("a store is missing".to_owned());
    }
    Ok(stores)
}

/// Parses a list of alternative stores: `S3|S4|S5`.
pub(crate) fn parse_any_of(text: &str) -> Result<Vec<StoreId>, String> {
    text.split('|').map(parse_store).collect()
}

/// Parses `S1 S2 | S3 S4 S5`.
pub(crate) fn parse_groups(text: &str) -> Result<Vec<Vec<StoreId>>, String> {
    text.split('|').map(parse_stores).collect()
}

/// Parses `S1 -> S2`.
pub(crate) fn parse_link(text: &str) -> Result<(StoreId, StoreId), String> {
    let (from, to) = text.split_once("->").ok_or("expected S1 -> S2")?;
    Ok((parse_store(from)?, parse_store(to)?))
}

/// Parses directed links: `S1 -> S2, S1 -> S3`, or `S1 S2` for both directions.
pub(crate) fn parse_links(text: &str) -> Result<Vec<(StoreId, StoreId)>, String> {
    if text.contains("->") {
        return text.split(',').map(parse_link).collect();
    }
    match parse_stores(text)?[..] {
        [one, other] => Ok(vec![(one, other), (other, one)]),
        _ => Err("expected S1 S2 or S1 -> S2".to_owned()),
    }
}

/// Parses `2 s` or `300 ms` into milliseconds.
pub(crate) fn parse_duration_ms(text: &str) -> Result<u64, String> {
    let us = parse_duration_us(text)?;
    let is_whole = us.is_multiple_of(US_PER_MS);
    is_whole
        .then_some(us / US_PER_MS)
        .ok_or_else(|| format!("{text:?} is not a whole number of milliseconds"))
}

/// Maximum duration that a script line may specify (one hour), in microseconds.
const MAX_DURATION_US: u64 = 3_600_000 * US_PER_MS;

/// Parses `2 s`, `300 ms` or `300.25 ms` into microseconds.
pub(crate) fn parse_duration_us(text: &str) -> Result<u64, String> {
    let invalid = || format!("{text:?} is not a duration; use the form 2 s or 300 ms");
    let (count, unit) = match text.trim().split_once(' ') {
        Some((count, "s")) => (count, 1_000 * US_PER_MS),
        Some((count, "ms")) => (count, US_PER_MS),
        _ => return Err(invalid()),
    };
    let (whole, fraction) = count.split_once('.').unwrap_or((count, "0"));
    if fraction.len() > 3 {
        return Err(invalid());
    }
    let thousandths = parse_number(&format!("{fraction:0<3}"))?;
    let whole = parse_number(whole)?.checked_mul(unit).ok_or_else(invalid)?;
    let us = whole.saturating_add(thousandths * unit / 1_000);
    match us <= MAX_DURATION_US {
        true => Ok(us),
        false => Err(format!("{text:?} is longer than an hour")),
    }
}
