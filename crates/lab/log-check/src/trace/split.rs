//! Finds the lines of a trace quickly. A minute of a run can have 50,000 of them.

/// The key that says what a line is about stands within so many bytes of its beginning.
const KEY_WITHIN: usize = 48;

/// The lines of a text, each with its end if it has one.
pub fn lines_with_ends(mut text: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let length = memchr::memchr(b'\n', text).map_or(text.len(), |end| end + 1);
        text.split_off(..length).filter(|line| !line.is_empty())
    })
}

/// The lines of a text, without their ends.
pub fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    lines_with_ends(text).map(|line| line.strip_suffix(b"\n").unwrap_or(line))
}

/// The lines that may be about one of these keys. The others are not parsed at all.
pub(super) fn with_keys<'a>(text: &'a [u8], keys: &[&[u8]]) -> impl Iterator<Item = &'a [u8]> {
    lines(text).filter(|line| {
        let begin = &line[..line.len().min(KEY_WITHIN)];
        let mut words = begin.split(|byte| *byte == b'"');
        words.any(|word| keys.contains(&word))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_lines_count_and_the_last_one_needs_no_end() {
        assert!(lines(b"a\n\nb").eq([&b"a"[..], b"", b"b"]));
        assert!(lines_with_ends(b"a\n").eq([b"a\n"]));
        assert_eq!(lines(b"").count(), 0);
    }

    #[test]
    fn a_key_is_found_after_the_time_and_the_group() {
        let late = br#"{"us":18446744073709551615,"group":64,"kill":1}"#;
        assert_eq!(with_keys(late, &[b"kill"]).count(), 1);
        assert_eq!(with_keys(late, &[b"id"]).count(), 0);
    }
}
