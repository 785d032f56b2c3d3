//! What the pasted text says for and against the causes of a symptom.

use std::cmp::Ordering;

use crate::{
    index::{Index, Sense},
    input::Input,
};

/// The part of a long text that may contain the name of a part of a course, in bytes.
const PART_WITHIN: usize = 400;

/// How well the text supports a cause, best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Support {
    /// The text contains the evidence.
    Fits,
    /// The cause is usual in this part of the course.
    Usual,
    /// The text says nothing about it.
    Unknown,
    /// The text contains evidence against it.
    Unlikely,
}

/// The evidence for a cause.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Sign {
    /// None is needed.
    None,
    /// A comparison of the number in a gap with another gap or a fixed number.
    Number(usize, Ordering, Operand),
    /// What the failing test does, as in `ConfChange`, and the parts of the course, as in `3B`.
    Test {
        features: Vec<&'static str>,
        parts: Vec<&'static str>,
    },
    /// The user says one of these words.
    Says(&'static str),
    /// The difference between the wanted value and the received one.
    Got(Difference),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Operand {
    Gap(usize),
    Value(i64),
}

/// How a received value differs from the wanted one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Difference {
    /// A part is there twice.
    Twice,
    /// The end is missing: the value is older.
    Older,
    /// All or most is missing.
    Little,
    /// Another part is missing.
    Hole,
}

impl Sign {
    /// Reads the condition of a cause; absent if it is invalid.
    pub(crate) fn read(text: &'static str) -> Option<Self> {
        let (kind, rest) = text.split_once(' ').unwrap_or((text, ""));
        Some(match kind {
            "" => Self::None,
            "test" => {
                let names = rest.split(',').map(str::trim);
                let (parts, features) = names.partition(|name| part(name).is_some());
                Self::Test { features, parts }
            }
            "says" => Self::Says(rest),
            "got" => Self::Got(match rest {
                "twice" => Difference::Twice,
                "older" => Difference::Older,
                "little" => Difference::Little,
                "hole" => Difference::Hole,
                _ => return None,
            }),
            _ => comparison(text)?,
        })
    }

    /// Whether it can be the only cause: an exact number. All other evidence has several
    /// explanations.
    pub(crate) const fn is_proof(&self) -> bool {
        matches!(self, Self::Number(_, Ordering::Equal, _))
    }

    /// Whether it is about what this test does.
    pub(crate) fn is_about(&self, test: &str) -> bool {
        let Self::Test { features, .. } = self else {
            return false;
        };
        features.iter().any(|name| test.contains(name))
    }
}

/// Reads a comparison. `{1}=0`: the first gap is 0. `{1}<{2}`: it is smaller than the second gap.
fn comparison(sign: &str) -> Option<Sign> {
    let at = sign.find(['<', '=', '>'])?;
    let order = match &sign[at..=at] {
        "<" => Ordering::Less,
        "=" => Ordering::Equal,
        _ => Ordering::Greater,
    };
    let gap = |text: &str| text.strip_prefix('{')?.strip_suffix('}')?.parse().ok();
    let other = &sign[at + 1..];
    let value = || other.parse().ok().map(Operand::Value);
    let operand = gap(other).map(Operand::Gap).or_else(value)?;
    Some(Sign::Number(gap(&sign[..at])?, order, operand))
}

/// What is known from the pasted text.
#[derive(Debug)]
pub(crate) struct Evidence<'a> {
    gaps: Vec<&'a str>,
    /// The name of the failing test.
    test: Option<&'a str>,
    /// The part of the course.
    part: Option<String>,
    difference: Option<Difference>,
    index: &'a Index,
    sense: &'a Sense,
}

impl<'a> Evidence<'a> {
    /// Reads the text around the line that begins at `at`.
    pub(crate) fn new(
        input: &'a Input,
        at: usize,
        gaps: Vec<&'a str>,
        index: &'a Index,
        sense: &'a Sense,
    ) -> Self {
        let test = test(&input.text, at);
        let begin = input.text.char_indices().nth(PART_WITHIN);
        let begin = &input.text[..begin.map_or(input.text.len(), |(end, _)| end)];
        let mut tokens = begin.split(|char: char| !char.is_ascii_alphanumeric());
        let of_test = test.and_then(|test| part(&test[test.len() - 2..]));
        Self {
            gaps,
            test,
            part: of_test.or_else(|| tokens.find_map(part)),
            difference: values(&input.text[at..]).and_then(|(want, got)| difference(want, got)),
            index,
            sense,
        }
    }

    /// How well the text supports a cause with this sign.
    pub(crate) fn support(&self, sign: &Sign) -> Support {
        let known = |fits: Option<bool>| match fits {
            Some(true) => Support::Fits,
            Some(false) => Support::Unlikely,
            None => Support::Unknown,
        };
        match sign {
            Sign::None => Support::Unknown,
            Sign::Number(gap, order, operand) => known(self.compares(*gap, *order, *operand)),
            Sign::Got(wanted) => known(self.difference.map(|difference| difference == *wanted)),
            Sign::Says(words) => {
                let meant = self.index.words.all(words);
                let is_said = meant.iter().any(|word| self.sense.all.contains(word));
                known(is_said.then_some(true))
            }
            Sign::Test { features, parts } => match (self.test, &self.part) {
                (Some(test), _) if !features.is_empty() => known(Some(sign.is_about(test))),
                (_, Some(part)) if parts.contains(&part.as_str()) => Support::Usual,
                (_, Some(_)) if !parts.is_empty() => Support::Unlikely,
                _ => Support::Unknown,
            },
        }
    }

    fn compares(&self, gap: usize, order: Ordering, operand: Operand) -> Option<bool> {
        let number = |gap: usize| self.gaps.get(gap.checked_sub(1)?)?.parse::<i64>().ok();
        let other = match operand {
            Operand::Gap(other) => number(other)?,
            Operand::Value(value) => value,
        };
        Some(number(gap)?.cmp(&other) == order)
    }
}

/// The name of the test that fails at `at`. Go prints it before or after the failure. Somebody who
/// types may leave out `Test`.
pub(crate) fn test(text: &str, at: usize) -> Option<&str> {
    let name = |begin: usize| {
        let rest = &text[begin..];
        let end = rest.find(|char: char| !char.is_ascii_alphanumeric());
        &rest[..end.unwrap_or(rest.len())]
    };
    let is_name = |test: &&str| {
        let is_upper = test.as_bytes().get(4).is_some_and(u8::is_ascii_uppercase);
        is_upper && test.len() < 100
    };
    let before = text[..at].rmatch_indices("Test").map(|(at, _)| name(at));
    let after = text[at..].match_indices("Test");
    let after = after.map(|(begin, _)| name(at + begin));
    let mut named = before.take(99).chain(after.take(99));
    named.find(is_name).or_else(|| {
        let is_short = |test: &&str| {
            let begins = test.as_bytes().first().is_some_and(u8::is_ascii_uppercase);
            begins && test.len() > 5 && part(&test[test.len() - 2..]).is_some()
        };
        let text = if text.len() <= PART_WITHIN { text } else { "" };
        text.split(|char: char| !char.is_ascii_alphanumeric())
            .find(is_short)
    })
}

/// The part of a course that a word names: `3B`, `3b`, `project3b`.
fn part(word: &str) -> Option<String> {
    let word = word.to_ascii_uppercase();
    let part = ["PROJECT", "LAB", "PART"]
        .into_iter()
        .find_map(|name| word.strip_prefix(name))
        .unwrap_or(&word);
    match part.as_bytes() {
        [b'2'..=b'4', b'A'..=b'D'] => Some(part.to_owned()),
        _ => None,
    }
}

/// The wanted and the received value that a test prints after `want` and `got`.
fn values(text: &str) -> Option<(&str, &str)> {
    let (_, rest) = text.split_once("want")?;
    let (want, got) = rest.split_once("got")?;
    let want = want.strip_prefix("ed").unwrap_or(want);
    // The received value may be empty. Then another line follows that is none.
    let got = got.trim_start_matches([' ', ':', ',']);
    let got = got.strip_prefix('\n').unwrap_or(got).lines().next();
    let around = [' ', ':', ',', '\n'];
    let got = got.unwrap_or_default().trim_matches(around);
    Some((want.trim_matches(around), got))
}

/// How `got` differs from `want`; absent if it is not simply longer or shorter.
fn difference(want: &str, got: &str) -> Option<Difference> {
    let (shorter, longer) = if want.len() < got.len() {
        (want, got)
    } else {
        (got, want)
    };
    let same = |pair: &(u8, u8)| pair.0 == pair.1;
    let begin = shorter.bytes().zip(longer.bytes()).take_while(same).count();
    let end = shorter.bytes().rev().zip(longer.bytes().rev());
    let end = end.take_while(same).count();
    // One piece was added or taken out.
    let is_one_piece = begin + end >= shorter.len() && shorter.len() < longer.len();
    let piece = longer.get(begin..begin + longer.len() - shorter.len());
    match piece.filter(|_| is_one_piece) {
        Some(piece) if want.len() < got.len() => want.contains(piece).then_some(Difference::Twice),
        Some(_) if 2 * got.len() < want.len() => Some(Difference::Little),
        Some(_) if begin == got.len() => Some(Difference::Older),
        Some(_) => Some(Difference::Hole),
        None => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_part_is_told_from_a_missing_one() {
        let compare = |text: &str| values(text).and_then(|(want, got)| difference(want, got));
        let (one, two, three) = ("x 3 0 y", "x 3 1 y", "x 3 2 y");
        for (want, got, difference) in [
            ([one, two, ""], [one, two, two], Some(Difference::Twice)),
            ([one, two, ""], [one, one, two], Some(Difference::Twice)),
            ([one, two, three], [one, two, ""], Some(Difference::Older)),
            ([one, two, three], [one, "", ""], Some(Difference::Little)),
            ([one, two, three], ["", "", ""], Some(Difference::Little)),
            ([one, two, three], [one, three, ""], Some(Difference::Hole)),
            ([one, two, ""], [one, three, ""], None),
            ([one, two, ""], [one, two, ""], None),
            ([one, two, ""], [one, two, "z"], None),
        ] {
            let (want, got) = (want.concat(), got.concat());
            for text in [
                format!("get wrong value, key 3, want {want}, got {got}"),
                format!("get wrong value, key 3, wanted:\n{want}\n, got\n{got}\nexit 1"),
                format!("get wrong value, client 3\nwant:{want}\ngot: {got}\n"),
            ] {
                assert_eq!(compare(&text), difference, "{text}");
            }
        }
        assert_eq!(compare("got 401, want 200"), None);
    }

    #[test]
    fn tests_and_parts_are_recognised_by_their_whole_name() {
        let text = "=== RUN TestBasic2B\npanic: x (in TestOneSplit3B)";
        assert_eq!(test(text, 20), Some("TestBasic2B"));
        assert_eq!(test(&text[20..], 0), Some("TestOneSplit3B"));
        assert_eq!(test("my OneSplit3B fails", 0), Some("OneSplit3B"));
        assert_eq!(test("Testing in 3B: key 7631323B", 0), None);
        for (word, expected) in [
            ("3B", true),
            ("project3b", true),
            ("33B", false),
            ("B3", false),
        ] {
            assert_eq!(part(word).is_some(), expected, "{word}");
        }
    }
}
