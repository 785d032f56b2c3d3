//! Interned values, and the abstract states that a key can be in.

use crate::pieces::Pieces;

/// The ID of a value that an operation writes, reads or expects. Zero stands for a missing key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ValueId(usize);

impl ValueId {
    /// The ID that stands for a missing key.
    pub(crate) const ABSENT: Self = Self(0);

    /// Returns the ID as an index.
    pub(crate) const fn number(self) -> usize {
        self.0
    }
}

/// The abstract value of a key. Values that no read can distinguish, even after further appends,
/// are equal. All values that cannot become a named value therefore collapse into
/// [`KeyState::Other`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum KeyState {
    /// The key does not exist.
    Absent,
    /// The common prefix, `length` bytes long, of the values in `Values::named[first..end]`.
    Start {
        first: usize,
        end: usize,
        length: usize,
    },
    /// A value that is not named and that appends cannot extend to a named value.
    Other,
}

/// The named values of one key: those that its operations write, read or expect.
#[derive(Debug)]
pub(crate) struct Values<'a> {
    /// Sorted, without duplicates.
    named: Vec<&'a [u8]>,
    /// For each value, the end of the range of values that appends can extend it to. The range
    /// starts at the value itself.
    ends: Vec<usize>,
    pieces: Pieces<'a>,
}

/// Maximum number of longer values to compare. Beyond this, a value is assumed to be extensible to
/// one of them.
const LONGER_MAX: usize = 64;

impl<'a> Values<'a> {
    /// Indexes the named values. `pieces` are the byte strings that operations append.
    pub(crate) fn new(mut named: Vec<&'a [u8]>, pieces: Pieces<'a>) -> Self {
        named.sort_unstable();
        named.dedup();
        let mut ends: Vec<usize> = (1..=named.len()).collect();
        if !pieces.is_empty() {
            let mut open: Vec<usize> = Vec::new();
            for number in 0..=named.len() {
                let next = named.get(number);
                let ended =
                    |start: &mut usize| !next.is_some_and(|next| next.starts_with(named[*start]));
                while let Some(start) = open.pop_if(ended) {
                    let length = named[start].len();
                    let mut longer = named[start + 1..number].iter();
                    let grows = number - start > LONGER_MAX
                        || longer.any(|other| pieces.begin(&other[length..]));
                    if grows {
                        ends[start] = number;
                    }
                }
                open.push(number);
            }
        }
        Self {
            named,
            ends,
            pieces,
        }
    }

    /// Returns the number of IDs, including the one for a missing key.
    pub(crate) fn names(&self) -> usize {
        self.named.len() + 1
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = ValueId> + use<> {
        (0..self.names()).map(ValueId)
    }

    /// Returns the ID of a value, which must have been passed to [`Values::new`].
    pub(crate) fn name(&self, value: Option<&[u8]>) -> ValueId {
        let Some(value) = value else {
            return ValueId::ABSENT;
        };
        match self.named.binary_search(&value) {
            Ok(number) => ValueId(number + 1),
            Err(_) => unreachable!("{value:?} was to be named"),
        }
    }

    /// Returns the state of a key that holds the value `name`.
    pub(crate) fn held(&self, name: ValueId) -> KeyState {
        match name.0.checked_sub(1) {
            None => KeyState::Absent,
            Some(first) => KeyState::Start {
                first,
                end: self.ends[first],
                length: self.named[first].len(),
            },
        }
    }

    /// Returns the ID of the held value, or `None` if it is not a named value.
    pub(crate) fn name_of(&self, held: KeyState) -> Option<ValueId> {
        match held {
            KeyState::Absent => Some(ValueId::ABSENT),
            KeyState::Start { first, length, .. } => {
                (self.named[first].len() == length).then_some(ValueId(first + 1))
            }
            KeyState::Other => None,
        }
    }

    /// The value after an append.
    pub(crate) fn append(&self, held: KeyState, piece: &[u8]) -> KeyState {
        let (first, end, length) = match held {
            KeyState::Absent => (0, self.named.len(), 0),
            KeyState::Start { first, end, length } => (first, end, length),
            KeyState::Other => return KeyState::Other,
        };
        // These values share their first `length` bytes, so their suffixes are also sorted.
        let rests = &self.named[first..end];
        let start = |value: &&[u8]| {
            let rest = &value[length..];
            rest[..rest.len().min(piece.len())].cmp(piece)
        };
        let before = rests.partition_point(|value| start(value).is_lt());
        let among = rests[before..].partition_point(|value| start(value).is_eq());
        if among == 0 {
            return KeyState::Other;
        }
        let made = KeyState::Start {
            first: first + before,
            end: first + before + among,
            length: length + piece.len(),
        };
        self.name_of(made).map_or(made, |name| self.held(name))
    }

    /// Whether the history contains an append.
    pub(crate) fn has_appends(&self) -> bool {
        !self.pieces.is_empty()
    }

    /// Whether `held` is the value `name` or can be extended to it by appends.
    pub(crate) fn may_become(&self, held: KeyState, name: ValueId) -> bool {
        match (held, name.0.checked_sub(1)) {
            (KeyState::Absent, None) => true,
            (KeyState::Absent, Some(number)) => self.pieces.begin(self.named[number]),
            (KeyState::Start { first, end, .. }, Some(number)) => (first..end).contains(&number),
            (KeyState::Start { .. }, None) | (KeyState::Other, _) => false,
        }
    }

    /// Whether appends can extend `held` to a different named value.
    pub(crate) fn may_grow(&self, held: KeyState) -> bool {
        match held {
            KeyState::Absent => self.has_appends() && !self.named.is_empty(),
            KeyState::Start { first, end, length } => {
                end - first > 1 || self.named[first].len() > length
            }
            KeyState::Other => false,
        }
    }

    /// Whether the value must come from a put, because it ends with no appended piece.
    pub(crate) fn is_written(&self, name: ValueId) -> bool {
        match name.0.checked_sub(1) {
            None => true,
            Some(number) => !self.pieces.end(self.named[number]),
        }
    }

    /// For each value, returns its longest proper prefix that satisfies `writes` and that appends
    /// can extend to it.
    pub(crate) fn origins(&self, writes: impl Fn(ValueId) -> bool) -> Vec<Option<ValueId>> {
        let mut origins = vec![None];
        let mut open: Vec<usize> = Vec::new();
        for number in 0..self.named.len() {
            while open.pop_if(|start| self.ends[*start] <= number).is_some() {}
            origins.push(open.last().map(|&start| ValueId(start + 1)));
            if writes(ValueId(number + 1)) {
                open.push(number);
            }
        }
        origins
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn values<'a>(named: &[&'a str], pieces: &[&'a str]) -> Values<'a> {
        let bytes = |all: &[&'a str]| all.iter().map(|value| value.as_bytes()).collect();
        Values::new(bytes(named), Pieces::new(bytes(pieces)))
    }

    #[test]
    fn append_result_is_independent_of_piece_boundaries() {
        let values = values(&["abc", "abd", "x"], &["a", "ab", "b", "bc", "c"]);
        let content = |pieces: &[&str]| {
            let add = |held, piece: &&str| values.append(held, piece.as_bytes());
            pieces.iter().fold(KeyState::Absent, add)
        };
        let abc = values.held(values.name(Some(b"abc")));
        assert_eq!(content(&["a", "bc"]), abc);
        assert_eq!(content(&["ab", "c"]), abc);
        assert_eq!(content(&["ab"]), content(&["a", "b"]));
        assert_ne!(content(&["ab"]), content(&["a"]));
        assert_eq!(content(&["ab", "b"]), KeyState::Other);
        assert_eq!(content(&["ab", "b", "c"]), KeyState::Other);
        assert_eq!(values.name_of(abc), Some(values.name(Some(b"abc"))));
        assert_eq!(values.name_of(content(&["ab"])), None);
    }

    #[test]
    fn may_become_requires_matching_piece() {
        let values = values(&["1", "12", "123", "2", "3"], &["23", "3"]);
        let name = |value: &str| values.name(Some(value.as_bytes()));
        let becomes = |from, to| values.may_become(values.held(name(from)), name(to));
        assert!(becomes("1", "123") && becomes("12", "123") && becomes("1", "1"));
        assert!(!becomes("2", "12") && !becomes("123", "12") && !becomes("2", "3"));
        assert!(!values.may_grow(values.held(name("2"))));
        assert!(values.may_become(KeyState::Absent, name("3")));
        assert!(!values.may_become(KeyState::Absent, name("12")));
        assert!(!values.may_become(values.held(name("1")), ValueId::ABSENT));
        let origins = values.origins(|written| written == name("1"));
        assert_eq!(origins[name("123").number()], Some(name("1")));
        assert_eq!(origins[name("2").number()], None);
    }
}
