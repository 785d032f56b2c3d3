//! Keys at which a region can be split, even if it holds no data.

use frames::Frame;
use types::store::Region;

/// The shortest keys inside `region` and after its start key, in ascending order. They differ only
/// in their last character, which is a letter if possible, or else a digit.
#[must_use]
pub fn split_keys(region: &Region) -> Vec<String> {
    let start = &region.start[..];
    for length in 0..=start.len() {
        let Ok(prefix) = str::from_utf8(&start[..length]) else {
            continue;
        };
        for alphabet in [b'a'..=b'z', b'0'..=b'9'] {
            let mut keys = Vec::new();
            for last in alphabet {
                let mut key = prefix.to_owned();
                key.push(last.into());
                if key.as_bytes() > start && region.contains(key.as_bytes()) {
                    keys.push(key);
                }
            }
            if !keys.is_empty() {
                return keys;
            }
        }
    }
    Vec::new()
}

/// The middle one of [`split_keys`], or an empty string if there is none.
#[must_use]
pub fn default_split_key(region: &Region) -> String {
    let keys = split_keys(region);
    let middle = keys.get(keys.len().saturating_sub(1) / 2);
    middle.cloned().unwrap_or_default()
}

/// The median stored key of the displayed region. Falls back to [`default_split_key`] if the
/// region has too few keys, or if the user could not type the median.
#[must_use]
pub fn suggested_split_key(frame: &Frame) -> String {
    let median = frame.data.as_ref().and_then(|table| table.median.as_ref());
    match median.map(|median| str::from_utf8(&median.key)) {
        Some(Ok(key)) => key.to_owned(),
        _ => default_split_key(&frame.region),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::frame;

    #[test]
    fn default_key_is_short_and_inside_region() {
        for (start, end, expected) in [
            ("", "", "m"),
            ("", "m", "f"),
            ("m", "", "t"),
            ("m", "n", "mm"),
            ("z", "", "zm"),
            ("", "a", "4"),
            ("k010", "k020", "k02"),
            ("键", "", "键m"),
            ("", "0", ""),
        ] {
            let region = Region { start: start.into(), end: end.into(), ..frame(0).region };
            assert_eq!(default_split_key(&region), expected, "[{start}, {end})");
        }
    }
}
