//! Compares a query with the keywords of a lesson's step or a glossary term.

use std::cmp::Reverse;

use symptoms::keyword_letters;

/// A shorter keyword, such as `Step`, is part of too many unrelated words. Two Chinese characters
/// are long enough.
const MIN_PART_BYTES: usize = 6;

/// How well a keyword fits a query, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fit {
    Equal,
    /// One contains the other, as `sendAppendEntries` contains `AppendEntries`.
    Partial {
        shared_bytes: Reverse<usize>,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct KeywordMatch<'a> {
    pub(super) keyword: &'a str,
    pub(super) fit: Fit,
}

/// The one of `keywords` that fits `query` best. Case and punctuation do not matter.
pub(super) fn best_keyword<'a>(query: &str, keywords: &'a str) -> Option<KeywordMatch<'a>> {
    let query = keyword_letters(query);
    let matches = keywords.split_whitespace().filter_map(|keyword| {
        Some(KeywordMatch { keyword, fit: fit(&query, &keyword_letters(keyword))? })
    });
    matches.min_by_key(|found| found.fit)
}

fn fit(query: &str, keyword: &str) -> Option<Fit> {
    if query == keyword {
        return Some(Fit::Equal);
    }
    let shared = query.len().min(keyword.len());
    let overlaps = query.contains(keyword) || keyword.contains(query);
    (overlaps && shared >= MIN_PART_BYTES).then_some(Fit::Partial { shared_bytes: Reverse(shared) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_keyword_wins_and_then_the_longest_part() {
        let keywords = "Op Append AppendEntries conf_ver split-brain 幂等";
        for (query, expected) in [
            ("append", Some("Append")),
            ("ConfVer", Some("conf_ver")),
            ("split brain", Some("split-brain")),
            ("sendAppendEntries", Some("AppendEntries")),
            ("AppendEnt", Some("AppendEntries")),
            ("幂等性", Some("幂等")),
            ("stop", None),
            ("?", None),
        ] {
            assert_eq!(
                best_keyword(query, keywords).map(|found| found.keyword),
                expected,
                "{query}"
            );
        }
    }
}
