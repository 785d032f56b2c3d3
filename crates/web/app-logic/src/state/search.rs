//! The search over commands, scenes and symptoms.

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Search {
    /// The text that the user typed.
    pub text: String,
    /// The index of the highlighted search result, which the Enter key opens.
    pub at: usize,
}

/// Scores `text` against `query`. The score is the number of query words that are found only in the
/// middle of a word, so lower is better. Returns `None` if a query word is not found.
#[must_use]
pub fn match_score(query: &str, text: &str) -> Option<usize> {
    let text = text.to_ascii_lowercase();
    let starts_word = |word: &str| {
        let mut matches = text.match_indices(word);
        matches.any(|(at, _)| !text[..at].ends_with(char::is_alphanumeric))
    };
    let query = query.to_ascii_lowercase();
    query.split_whitespace().try_fold(0, |misses, word| {
        let is_found = text.contains(word);
        is_found.then(|| misses + usize::from(!starts_word(word)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_words_must_match_and_prefixes_rank_first() {
        assert_eq!(match_score("snap", "Send a snapshot S2"), Some(0));
        assert_eq!(match_score("s2 SEND", "Send a snapshot S2"), Some(0));
        assert_eq!(match_score("shot", "Send a snapshot S2"), Some(1));
        assert_eq!(match_score("snap s3", "Send a snapshot S2"), None);
        assert_eq!(match_score("", "Send"), Some(0));
        assert_eq!(match_score("宕", "让它宕机 S1"), Some(1));
    }
}
