//! Formats the excerpts of keys and values that frames contain.

use types::data::{DataSummary, Excerpt, PairExcerpt};

use super::format::{column_family_prefix, display_bytes, display_value, truncate};

/// Keys and values in a list of pairs are truncated to this many characters.
const MAX_PART_CHARS: usize = 8;

/// Formats a key or value, with an ellipsis if its end is missing.
#[must_use]
pub fn display_excerpt(excerpt: &Excerpt) -> String {
    let start = &excerpt.start[..];
    if excerpt.is_complete() {
        return display_value(start);
    }
    // Half of a character would look like binary data.
    let end = match str::from_utf8(start) {
        Err(error) if error.error_len().is_none() => error.valid_up_to(),
        _ => start.len(),
    };
    display_bytes(&start[..end]) + "…"
}

/// Formats a pair briefly, such as `x=1`.
#[must_use]
pub fn display_pair(pair: &PairExcerpt) -> String {
    let part = |excerpt| truncate(&display_excerpt(excerpt), MAX_PART_CHARS);
    format!("{}{}={}", column_family_prefix(pair.cf), part(&pair.key), part(&pair.value))
}

/// Lists the pairs that fit into `max_chars`, and counts the rest: `a=3 m=4 +12`. Lists at least
/// one pair if the summary has any.
#[must_use]
pub fn display_summary(summary: &DataSummary, max_chars: usize) -> String {
    let mut parts: Vec<String> = Vec::new();
    let mut chars = 0;
    for pair in summary.first.iter().map(display_pair) {
        chars += pair.chars().count() + 1;
        if chars > max_chars + 1 && !parts.is_empty() {
            break;
        }
        parts.push(pair);
    }
    let omitted = summary.keys.saturating_sub(parts.len() as u64);
    if omitted > 0 {
        parts.push(format!("+{omitted}"));
    }
    if parts.is_empty() { "∅".to_owned() } else { parts.join(" ") }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use types::store::ColumnFamily;

    use super::*;

    fn excerpt(bytes: &[u8]) -> Excerpt {
        Excerpt::new(&Bytes::copy_from_slice(bytes))
    }

    #[test]
    fn excerpt_is_readable_for_any_bytes() {
        assert_eq!(display_excerpt(&excerpt(b"")), "\"\"");
        assert_eq!(display_excerpt(&excerpt(b"a\xff")), "a\\xff");
        assert_eq!(display_excerpt(&excerpt("芒".repeat(20).as_bytes())), "芒".repeat(10) + "…");
    }

    #[test]
    fn summary_counts_pairs_that_do_not_fit() {
        let pair = |cf, key: &[u8]| PairExcerpt { cf, key: excerpt(key), value: excerpt(b"1") };
        let first = vec![pair(ColumnFamily::Default, b"a"), pair(ColumnFamily::Lock, b"x")];
        let summary = DataSummary { keys: 2, bytes: 4, first };
        assert_eq!(display_summary(&summary, 12), "a=1 lock:x=1");
        assert_eq!(display_summary(&summary, 11), "a=1 +1");
        assert_eq!(display_summary(&DataSummary::default(), 12), "∅");
    }
}
