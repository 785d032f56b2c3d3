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
        let segments = source.split("{*}").map(str::trim).map(parse_segment);
        let segments = segments.collect::<Option<Vec<Segment>>>()?;
        Some(Self { segments })
    }

    /// Finds the first match in the lowercase text `lower`.
    pub(crate) fn find(&self, lower: &str) -> Option<Match> {
        let (first, others) = self.segments.split_first()?;
        let mut from = 0;
        while let Some(mut matched) = first.find(lower, from, lower.len()) {
            let end = lower[matched.all.end..].find('\n');
            let end = end.map_or(lower.len(), |length| matched.all.end + length);
            let matches = others.iter().all(|segment| {
                let Some(next) = segment.find(lower, matched.all.end, end) else {
                    return false;
                };
                matched.all.end = next.all.end;
                matched.captures.extend(next.captures);
                true
            });
            if matches {
                return Some(matched);
            }
            // Skip the rest of the line: a segment that is not found after this position cannot be
            // found after a later one either.
            from = end;
        }
        None
    }
}

fn parse_segment(source: &str) -> Option<Segment> {
    let mut segment = Segment::default();
    let mut left = source;
    if let Some(rest) = left.strip_prefix("{n}") {
        (segment.after_number, left) = (true, rest);
    }
    while !left.is_empty() {
        let placeholders = [("{n}", Part::Number), ("{h}", Part::Hex), ("{w}", Part::Word)];
        if let Some((name, part)) =
            placeholders.into_iter().find(|(name, _)| left.starts_with(name))
        {
            segment.rest.push(part);
            left = &left[name.len()..];
            continue;
        }
        let places = ["{n}", "{h}", "{w}"].map(|name| left.find(name));
        let end = places.into_iter().flatten().min().unwrap_or(left.len());
        let text = left[..end].to_ascii_lowercase();
        if segment.text.is_empty() && segment.rest.is_empty() {
            segment.text = text;
        } else {
            segment.rest.push(Part::Text(text));
        }
        left = &left[end..];
    }
    (!segment.text.is_empty()).then_some(segment)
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
            let before = &lower.as_bytes()[from..begin];
            let digits = before.iter().rev().take_while(|byte| byte.is_ascii_digit());
            all.start -= digits.count();
            if all.start == begin {
                return None;
            }
            let at = all.start..begin;
            captures.push(Capture { at, is_hex: false });
        }
        for part in &self.rest {
            let left = &lower[all.end..end];
            let length = match part {
                Part::Text(text) => left.starts_with(text).then_some(text.len()),
                Part::Number => {
                    let sign = usize::from(left.starts_with('-'));
                    let digits = count_leading_bytes(&left[sign..], |byte| byte.is_ascii_digit());
                    (digits > 0).then_some(sign + digits)
                }
                Part::Hex => Some(count_leading_bytes(left, |byte| byte.is_ascii_hexdigit())),
                Part::Word => {
                    let length = count_leading_bytes(left, |byte| {
                        byte.is_ascii_alphanumeric() || byte == b'_'
                    });
                    (length > 0).then_some(length)
                }
            }?;
            if !matches!(part, Part::Text(_)) {
                let at = all.end..all.end + length;
                let is_hex = *part == Part::Hex;
                captures.push(Capture { at, is_hex });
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
        let matched = Template::read(template).expect("invalid template").find(text)?;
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
