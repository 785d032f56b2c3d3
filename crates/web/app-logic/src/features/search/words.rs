//! Finds the words of a query in a text.

use std::ops::Range;

use types::sort::SharedSort;

/// Words that only turn a subject into a question or a sentence.
const ENGLISH_FILLERS: [&str; 12] =
    ["a", "an", "the", "is", "are", "of", "do", "does", "what", "how", "why", "when"];
const CHINESE_FILLERS: [&str; 6] = ["为什么", "什么是", "是什么", "如何", "怎么", "的"];

/// Fewer letters than these are not enough to recognize a word without its ending.
const MIN_STEM_LETTERS: usize = 3;

/// The words of a query.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Words(Vec<Word>);

/// Either ASCII in lower case, or Chinese, which can be several words without spaces.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Word {
    text: String,
    stem: String,
}

impl Words {
    #[must_use]
    pub fn new(query: &str) -> Self {
        let subject =
            CHINESE_FILLERS.iter().fold(query.to_owned(), |text, filler| text.replace(filler, " "));
        let mut words = split(&subject);
        words.retain(|word| !ENGLISH_FILLERS.contains(&word.text.as_str()));
        Self(if words.is_empty() { split(query) } else { words })
    }

    /// Whether there are words, and each is in one of `texts`.
    pub(super) fn are_in(&self, texts: &[&str]) -> bool {
        let is_found = |word: &Word| texts.iter().any(|text| !word.find(text).is_empty());
        !self.0.is_empty() && self.0.iter().all(is_found)
    }

    /// The byte ranges of `text` that match any word, in order and without overlaps.
    #[must_use]
    pub fn find(&self, text: &str) -> Vec<Range<usize>> {
        let mut ranges: Vec<_> = self.0.iter().flat_map(|word| word.find(text)).collect();
        ranges.sort_shared_by_key(|range| range.start);
        ranges.dedup_by(|next, previous| {
            let overlaps = next.start <= previous.end;
            if overlaps {
                previous.end = previous.end.max(next.end);
            }
            overlaps
        });
        ranges
    }
}

/// Keeps the punctuation inside a word, as in `no-op` and `6.824`.
fn split(query: &str) -> Vec<Word> {
    query
        .split(|ch: char| !ch.is_ascii_graphic() && !ch.is_alphanumeric())
        .flat_map(|part| {
            part.as_bytes().chunk_by(|left, right| left.is_ascii() == right.is_ascii())
        })
        .map(String::from_utf8_lossy)
        .map(|word| word.trim_matches(|ch: char| !ch.is_alphanumeric()).to_ascii_lowercase())
        .filter(|word| !word.is_empty())
        .map(Word::new)
        .collect()
}

impl Word {
    fn new(text: String) -> Self {
        Self { stem: stem(&text), text }
    }

    fn find(&self, text: &str) -> Vec<Range<usize>> {
        if !self.text.is_ascii() {
            return self.find_chinese(text);
        }
        let found = self.find_english(text);
        // "split-brain" is also written without its hyphen.
        if found.is_empty() && self.text.contains('-') {
            return Self::new(self.text.replace('-', " ")).find_english(text);
        }
        found
    }

    /// Finds the words that start with this one, or are another form of it. Each part of a name
    /// such as `prevLogIndex` counts as a word.
    fn find_english(&self, text: &str) -> Vec<Range<usize>> {
        let lower = text.to_ascii_lowercase();
        let is_letter = |ch: char| ch.is_ascii_alphanumeric();
        // A stem's final "i" may stand for "y", and its final "l" for "ility".
        let prefix = strip_ending(&self.stem, &["i", "l"], 1).unwrap_or(&self.stem);
        let mut found = Vec::new();
        for (start, _) in lower.match_indices(prefix) {
            if text[..start].ends_with(is_letter) && !text.as_bytes()[start].is_ascii_uppercase() {
                continue;
            }
            let rest = lower[start + prefix.len()..].trim_start_matches(is_letter);
            let range = start..text.len() - rest.len();
            let word = &lower[range.clone()];
            if word.starts_with(&self.text) || stem(word) == self.stem {
                found.push(range);
            }
        }
        found
    }

    /// Divides this into the longest pieces that the text has. Only the last may be one character.
    fn find_chinese(&self, text: &str) -> Vec<Range<usize>> {
        let mut found = Vec::new();
        let mut rest = self.text.as_str();
        while !rest.is_empty() {
            let ends = rest.char_indices().map(|(at, _)| at).skip(2).chain([rest.len()]);
            let Some(end) = ends.take_while(|end| text.contains(&rest[..*end])).last() else {
                return Vec::new();
            };
            found.extend(text.match_indices(&rest[..end]).map(|(at, _)| at..at + end));
            rest = &rest[end..];
        }
        found
    }
}

/// What the regular forms of an English word have in common: "retry", "retries" and "retried" all
/// give "retri".
fn stem(word: &str) -> String {
    if let Some(root) = strip_ending(word, &["bility"], MIN_STEM_LETTERS) {
        return format!("{root}bl");
    }
    let mut stem = word;
    if !word.ends_with("ss") {
        stem = strip_ending(word, &["s"], MIN_STEM_LETTERS).unwrap_or(word);
    }
    if let Some(root) = strip_ending(stem, &["ing", "ed"], MIN_STEM_LETTERS) {
        // The second "t" of "committed" belongs to the ending, unlike the second "s" of "missed".
        let is_doubled =
            matches!(root.as_bytes(), [_, _, .., a, b] if a == b && b"gmnpt".contains(b));
        stem = &root[..root.len() - usize::from(is_doubled)];
    }
    stem = strip_ending(stem, &["ion", "e"], MIN_STEM_LETTERS).unwrap_or(stem);
    match strip_ending(stem, &["y"], MIN_STEM_LETTERS - 1) {
        Some(root) => format!("{root}i"),
        None => stem.to_owned(),
    }
}

fn strip_ending<'a>(word: &'a str, endings: &[&str], min_rest: usize) -> Option<&'a str> {
    endings
        .iter()
        .find_map(|ending| word.strip_suffix(ending))
        .filter(|rest| rest.len() >= min_rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The marked parts of `text`, or `None` if it lacks a word of the query.
    fn marked(query: &str, text: &str) -> Option<String> {
        let words = Words::new(query);
        let parts: Vec<_> = words.find(text).into_iter().map(|range| &text[range]).collect();
        words.are_in(&[text]).then(|| parts.join("|"))
    }

    #[test]
    fn forms_of_a_word_find_each_other() {
        for forms in [
            "retry retries retried retrying",
            "try tries tried",
            "commit commits committed committing",
            "vote votes voted voting",
            "elect elected election elections",
            "replicate replicated replication",
            "crash crashes crashed",
            "miss misses missed missing",
            "add adds added",
            "entry entries",
            "linearizable linearizability",
        ] {
            for query in forms.split(' ') {
                assert_eq!(marked(query, forms), Some(forms.replace(' ', "|")), "{query}");
            }
        }
    }

    #[test]
    fn similar_words_do_not_match() {
        for (query, text) in [("retry", "retreat"), ("lease", "release"), ("stale", "stalled")] {
            assert_eq!(marked(query, text), None, "{query}");
        }
    }

    #[test]
    fn phrases_need_every_word_in_any_order() {
        for (query, text, expected) in [
            ("Votes  SPLIT", "A split vote.", Some("split|vote")),
            ("split brain", "A split vote.", None),
            ("split-brain", "No split brain.", Some("split brain")),
            ("What is a quorum?", "It has no quorum.", Some("quorum")),
            ("what", "What now?", Some("What")),
            ("quo quorum", "quorum", Some("quorum")),
            ("no-op", "No operation, but a no-op.", Some("no-op")),
            ("logindex", "prevLogIndex", Some("LogIndex")),
            ("?", "Why?", None),
            ("日志压缩", "压缩它的日志。", Some("压缩|日志")),
            ("什么是多数派？", "没有多数派。", Some("多数派")),
            ("leader选举", "Leader 发起选举", Some("Leader|选举")),
            ("重试", "重新尝试", None),
            ("票", "投票", Some("票")),
        ] {
            assert_eq!(marked(query, text).as_deref(), expected, "{query}");
        }
    }
}
