//! The values that operations name, and the possible values of a key.

use crate::pieces::Pieces;

/// The number of a value that an operation puts, reads or expects; 0 for absence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Name(usize);

impl Name {
    /// The value of an absent key.
    pub(crate) const ABSENT: Self = Self(0);

    /// The number as an index.
    pub(crate) const fn number(self) -> usize {
        self.0
    }
}

/// The value of a key. Values that no read can tell apart are equal, also after further appends. So
/// all values that cannot become a named value are the same [`Held::Other`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Held {
    /// The key is absent.
    Absent,
    /// The common prefix, `length` bytes long, of the values in `Values::named[first..end]`.
    Start {
        first: usize,
        end: usize,
        length: usize,
    },
    /// A value that no operation names, and that appends cannot turn into a named value.
    Other,
}

/// The values that the operations of one key name.
#[derive(Debug)]
pub(crate) struct Values<'a> {
    /// Sorted, without duplicates.
    named: Vec<&'a [u8]>,
    /// For each value, the end of the range of longer values that it can become by appends. The
    /// range begins at the value itself.
    ends: Vec<usize>,
    pieces: Pieces<'a>,
}

/// At most this many longer values are compared. If there are more, we assume that a value can
/// become one of them.
const LONGER_MAX: usize = 64;

impl<'a> Values<'a> {
    /// Indexes the values that operations name. `pieces` are the appended values.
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

    /// The number of names, including the one for absence.
    pub(crate) fn names(&self) -> usize {
        self.named.len() + 1
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = Name> + use<> {
        (0..self.names()).map(Name)
    }

    /// The name of a value. It must be one of those given to [`Values::new`].
    pub(crate) fn name(&self, value: Option<&[u8]>) -> Name {
        let Some(value) = value else {
            return Name::ABSENT;
        };
        match self.named.binary_search(&value) {
            Ok(number) => Name(number + 1),
            Err(_) => unreachable!("{value:?} was to be named"),
        }
    }

    /// The state of a key with this value.
    pub(crate) fn held(&self, name: Name) -> Held {
        match name.0.checked_sub(1) {
            None => Held::Absent,
            Some(first) => Held::Start {
                first,
                end: self.ends[first],
                length: self.named[first].len(),
            },
        }
    }

    /// The name of the value of a key, if an operation names it.
    pub(crate) fn name_of(&self, held: Held) -> Option<Name> {
        match held {
            Held::Absent => Some(Name::ABSENT),
            Held::Start { first, length, .. } => {
                (self.named[first].len() == length).then_some(Name(first + 1))
            }
            Held::Other => None,
        }
    }

    /// The value after an append.
    pub(crate) fn append(&self, held: Held, piece: &[u8]) -> Held {
        let (first, end, length) = match held {
            Held::Absent => (0, self.named.len(), 0),
            Held::Start { first, end, length } => (first, end, length),
            Held::Other => return Held::Other,
        };
        // All of these begin with the same `length` bytes, so the bytes after them are sorted, too.
        let rests = &self.named[first..end];
        let start = |value: &&[u8]| {
            let rest = &value[length..];
            rest[..rest.len().min(piece.len())].cmp(piece)
        };
        let before = rests.partition_point(|value| start(value).is_lt());
        let among = rests[before..].partition_point(|value| start(value).is_eq());
        if among == 0 {
            return Held::Other;
        }
        let made = Held::Start {
            first: first + before,
            end: first + before + among,
            length: length + piece.len(),
        };
        self.name_of(made).map_or(made, |name| self.held(name))
    }

    /// Whether there is any append.
    pub(crate) fn has_appends(&self) -> bool {
        !self.pieces.is_empty()
    }

    /// Whether a key holds the named value, or can get it by appends alone.
    pub(crate) fn may_become(&self, held: Held, name: Name) -> bool {
        match (held, name.0.checked_sub(1)) {
            (Held::Absent, None) => true,
            (Held::Absent, Some(number)) => self.pieces.begin(self.named[number]),
            (Held::Start { first, end, .. }, Some(number)) => (first..end).contains(&number),
            (Held::Start { .. }, None) | (Held::Other, _) => false,
        }
    }

    /// Whether appends alone can give the key another named value.
    pub(crate) fn may_grow(&self, held: Held) -> bool {
        match held {
            Held::Absent => self.has_appends() && !self.named.is_empty(),
            Held::Start { first, end, length } => {
                end - first > 1 || self.named[first].len() > length
            }
            Held::Other => false,
        }
    }

    /// Whether the value must come from a put, because it ends with no appended piece.
    pub(crate) fn is_written(&self, name: Name) -> bool {
        match name.0.checked_sub(1) {
            None => true,
            Some(number) => !self.pieces.end(self.named[number]),
        }
    }

    /// For each name, the longest shorter value that an operation `writes` and that appends can
    /// turn into it.
    pub(crate) fn origins(&self, writes: impl Fn(Name) -> bool) -> Vec<Option<Name>> {
        let mut origins = vec![None];
        let mut open: Vec<usize> = Vec::new();
        for number in 0..self.named.len() {
            while open.pop_if(|start| self.ends[*start] <= number).is_some() {}
            origins.push(open.last().map(|&start| Name(start + 1)));
            if writes(Name(number + 1)) {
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
    fn what_appends_make_is_the_same_however_it_was_put_together() {
        let values = values(&["abc", "abd", "x"], &["a", "ab", "b", "bc", "c"]);
        let content = |pieces: &[&str]| {
            let add = |held, piece: &&str| values.append(held, piece.as_bytes());
            pieces.iter().fold(Held::Absent, add)
        };
        let abc = values.held(values.name(Some(b"abc")));
        assert_eq!(content(&["a", "bc"]), abc);
        assert_eq!(content(&["ab", "c"]), abc);
        assert_eq!(content(&["ab"]), content(&["a", "b"]));
        assert_ne!(content(&["ab"]), content(&["a"]));
        assert_eq!(content(&["ab", "b"]), Held::Other);
        assert_eq!(content(&["ab", "b", "c"]), Held::Other);
        assert_eq!(values.name_of(abc), Some(values.name(Some(b"abc"))));
        assert_eq!(values.name_of(content(&["ab"])), None);
    }

    #[test]
    fn a_value_can_become_a_longer_one_if_something_fitting_is_appended() {
        let values = values(&["1", "12", "123", "2", "3"], &["23", "3"]);
        let name = |value: &str| values.name(Some(value.as_bytes()));
        let becomes = |from, to| values.may_become(values.held(name(from)), name(to));
        assert!(becomes("1", "123") && becomes("12", "123") && becomes("1", "1"));
        assert!(!becomes("2", "12") && !becomes("123", "12") && !becomes("2", "3"));
        assert!(!values.may_grow(values.held(name("2"))));
        assert!(values.may_become(Held::Absent, name("3")));
        assert!(!values.may_become(Held::Absent, name("12")));
        assert!(!values.may_become(values.held(name("1")), Name::ABSENT));
        let origins = values.origins(|written| written == name("1"));
        assert_eq!(origins[name("123").number()], Some(name("1")));
        assert_eq!(origins[name("2").number()], None);
    }
}
