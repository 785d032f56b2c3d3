//! Templates for error lines with placeholders, such as `find no region for {h}`.
//!
//! A template matches within one line and ignores the case of ASCII letters. The search takes
//! linear time for any text. The placeholders are `{n}` for an integer, `{h}` for a hexadecimal key
//! or value, `{w}` for letters, digits and underscores, and `{*}` for anything.

use std::ops::Range;

/// A piece of a template.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Part {
    /// Literal text, in lowercase.
    Text(String),
    /// An integer, which may be negative.
    Number,
    /// Zero or more hexadecimal digits.
    Hex,
    /// Letters, digits and underscores.
    Word,
}

/// A section of a template that contains no `{*}` wildcard, so its parts must match consecutively.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Segment {
    /// Whether the segment starts with an `{n}` placeholder, which precedes `text`.
    after_number: bool,
    /// The segment's first literal text, which is used to find candidate matches.
    text: String,
    /// The parts that follow `text`.
    rest: Vec<Part>,
}

/// A pattern for an error line: literal text with placeholders.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Template {
    /// The sections of the template between `{*}` wildcards.
    segments: Vec<Segment>,
}

/// A match of a template.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Match {
    /// The range of the whole match.
    pub(crate) all: Range<usize>,
    /// The values captured by the placeholders other than `{*}`, in order.
    pub(crate) captures: Vec<Capture>,
}

/// The text that a placeholder captured.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Capture {
    /// The byte range of the captured text.
    pub(crate) at: Range<usize>,
    /// Whether the captured text is a hexadecimal key or value.
    pub(crate) is_hex: bool,
}

impl Template {
    /// Parses a template. Returns `None` if any segment has no literal text to search for.
    pub(crate) fn read(source: &str) -> Option<Self> {
        let segments =
            source.split("{*}").map(str::trim).map(parse_segment).collect::<Option<_>>()?;
        Some(Self { segments })
    }

    /// Finds the first match in the lowercase text `lower`, starting at the byte offset `from`.
    pub(crate) fn find(&self, lower: &str, mut from: usize) -> Option<Match> {
        let (first, others) = self.segments.split_first()?;
        while let Some(start) = first.find(lower, from, lower.len()) {
            let line_end = lower[start.all.end..]
                .find('\n')
                .map_or(lower.len(), |length| start.all.end + length);
            let complete = others.iter().try_fold(start, |mut matched, segment| {
                let next = segment.find(lower, matched.all.end, line_end)?;
                matched.all.end = next.all.end;
                matched.captures.extend(next.captures);
                Some(matched)
            });
            if complete.is_some() {
                return complete;
            }
            // Skip the rest of the line: a segment that is not found after this position cannot be
            // found after a later one either.
            from = line_end;
        }
        None
    }
}

const PLACEHOLDERS: [(&str, Part); 3] =
    [("{n}", Part::Number), ("{h}", Part::Hex), ("{w}", Part::Word)];

/// Returns `None` unless `source` starts with literal text, optionally preceded by `{n}`.
fn parse_segment(source: &str) -> Option<Segment> {
    let after_number = source.starts_with("{n}");
    let mut parts = parse_parts(source).into_iter().skip(usize::from(after_number));
    let Part::Text(text) = parts.next()? else {
        return None;
    };
    Some(Segment { after_number, text, rest: parts.collect() })
}

fn parse_parts(mut source: &str) -> Vec<Part> {
    let mut parts = Vec::new();
    while !source.is_empty() {
        let placeholder = PLACEHOLDERS.into_iter().find(|(name, _)| source.starts_with(name));
        if let Some((name, part)) = placeholder {
            parts.push(part);
            source = &source[name.len()..];
        } else {
            let next_placeholder =
                PLACEHOLDERS.iter().filter_map(|(name, _)| source.find(name)).min();
            let (text, rest) = source.split_at(next_placeholder.unwrap_or(source.len()));
            parts.push(Part::Text(text.to_ascii_lowercase()));
            source = rest;
        }
    }
    parts
}

impl Part {
    /// Returns the length of the prefix of `text` that this part matches.
    fn match_length(&self, text: &str) -> Option<usize> {
        match self {
            Self::Text(literal) => text.starts_with(literal).then_some(literal.len()),
            Self::Number => {
                let sign = usize::from(text.starts_with('-'));
                let digits = count_leading_bytes(&text[sign..], |byte| byte.is_ascii_digit());
                (digits > 0).then_some(sign + digits)
            }
            Self::Hex => Some(count_leading_bytes(text, |byte| byte.is_ascii_hexdigit())),
            Self::Word => {
                let length =
                    count_leading_bytes(text, |byte| byte.is_ascii_alphanumeric() || byte == b'_');
                (length > 0).then_some(length)
            }
        }
    }
}

impl Segment {
    /// Finds the first match of this segment in `lower[from..end]`.
    fn find(&self, lower: &str, from: usize, end: usize) -> Option<Match> {
        let mut at = from;
        loop {
            let begin = at + lower.get(at..end)?.find(&self.text)?;
            if let Some(matched) = self.match_at(lower, from, begin, end) {
                return Some(matched);
            }
            at = begin + self.text.len();
        }
    }

    /// Tries to match this segment, given that its literal text starts at `begin`.
    fn match_at(&self, lower: &str, from: usize, begin: usize, end: usize) -> Option<Match> {
        let mut all = begin..begin + self.text.len();
        let mut captures = Vec::new();
        if self.after_number {
            let digits = lower[from..begin].bytes().rev().take_while(u8::is_ascii_digit).count();
            if digits == 0 {
                return None;
            }
            all.start -= digits;
            captures.push(Capture { at: all.start..begin, is_hex: false });
        }
        for part in &self.rest {
            let length = part.match_length(&lower[all.end..end])?;
            if !matches!(part, Part::Text(_)) {
                captures
                    .push(Capture { at: all.end..all.end + length, is_hex: *part == Part::Hex });
            }
            all.end += length;
        }
        Some(Match { all, captures })
    }
}

fn count_leading_bytes(text: &str, matches: impl Fn(u8) -> bool) -> usize {
    text.bytes().take_while(|byte| matches(*byte)).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn captured_values(template: &str, text: &str) -> Option<Vec<String>> {
        let matched = Template::read(template).expect("invalid template").find(text, 0)?;
        Some(matched.captures.into_iter().map(|capture| text[capture.at].to_owned()).collect())
    }

    #[test]
    fn placeholders_are_captured_in_order() {
        let index = "lastIndex {n} < appliedIndex {n}";
        let some = |all: &[&str]| Some(all.iter().map(ToString::to_string).collect());
        assert_eq!(captured_values(index, "x lastindex 9 < appliedindex 26."), some(&["9", "26"]));
        assert_eq!(captured_values("{n} committed but", "a 12 committed but"), some(&["12"]));
        assert_eq!(
            captured_values("gen_{n}_{w}.sst", "/gen_1_default.sst.tmp"),
            some(&["1", "default"])
        );
        assert_eq!(captured_values("state = {n}", "state = -1"), some(&["-1"]));
        assert_eq!(captured_values(index, "lastindex a < appliedindex 26"), None);
        assert_eq!(captured_values("{n} committed but", " committed but"), None);
    }

    #[test]
    fn wildcard_does_not_cross_lines() {
        assert!(captured_values("msgs = {*}, want", "msgs = 1\nmsgs = 2, want 3").is_some());
        assert!(captured_values("msgs = {*}, want", "msgs = 1\n, want 3").is_none());
        assert!(captured_values("a{n}b{*}c", "a1 a2b a3 c").is_some());
    }

    #[test]
    fn rejects_template_without_literal_text() {
        assert_eq!(Template::read("{n}{w}"), None);
        assert_eq!(Template::read("panic {*}"), None);
    }
}
