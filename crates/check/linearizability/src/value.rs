//! Interned values, and the abstract states that a key can be in.

use crate::pieces::Pieces;

/// The ID of a value that an operation writes, reads or expects. Zero stands for a missing key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ValueId(usize);

impl ValueId {
    /// The ID that stands for a missing key.
    pub(crate) const ABSENT: Self = Self(0);

    /// Returns the ID as an index.
    pub(crate) const fn index(self) -> usize {
        self.0
    }
}

/// The abstract value of a key. Two values have the same state if no operation can tell them apart,
/// even after further appends. Values that cannot become a named value (see [`Values`]) therefore
/// all map to [`KeyState::Other`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum KeyState {
    /// The key does not exist.
    Absent,
    /// The common prefix, `length` bytes long, of the values in `Values::named[first..end]`.
    Prefix { first: usize, end: usize, length: usize },
    /// A value that no operation writes, reads or expects, and that appends cannot extend to such a
    /// value.
    Other,
}

/// The named values of one key: those that its operations write, read or expect.
#[derive(Debug)]
pub(crate) struct Values<'a> {
    /// The named values in sorted order, without duplicates.
    named: Vec<&'a [u8]>,
    /// The end of each value's range of extensions: `named[i..ends[i]]` holds `named[i]` and the
    /// longer values that appends may produce from it.
    ends: Vec<usize>,
    pieces: Pieces<'a>,
}

/// Maximum number of longer values to examine when testing whether appends can extend a value. If
/// there are more, the value is assumed to be extensible.
const MAX_EXTENSIONS_EXAMINED: usize = 64;

/// Computes [`Values::ends`] for the sorted values `named`.
fn find_extension_ends(named: &[&[u8]], pieces: &Pieces) -> Vec<usize> {
    let mut ends: Vec<usize> = (1..=named.len()).collect();
    if pieces.is_empty() {
        return ends;
    }
    // The values that are prefixes of the previous value, shortest first.
    let mut prefixes: Vec<usize> = Vec::new();
    for index in 0..=named.len() {
        let is_prefix_of_next =
            |start: usize| named.get(index).is_some_and(|next| next.starts_with(named[start]));
        while let Some(start) = prefixes.pop_if(|start| !is_prefix_of_next(*start)) {
            let length = named[start].len();
            let longer = &named[start + 1..index];
            let is_extensible = longer.len() >= MAX_EXTENSIONS_EXAMINED
                || longer.iter().any(|value| pieces.has_prefix_of(&value[length..]));
            if is_extensible {
                ends[start] = index;
            }
        }
        prefixes.push(index);
    }
    ends
}

impl<'a> Values<'a> {
    /// Indexes the named values. `pieces` are the byte strings that operations append.
    pub(crate) fn new(mut named: Vec<&'a [u8]>, pieces: Pieces<'a>) -> Self {
        named.sort_unstable();
        named.dedup();
        let ends = find_extension_ends(&named, &pieces);
        Self { named, ends, pieces }
    }

    /// Returns the number of IDs, including the one for a missing key.
    pub(crate) fn id_count(&self) -> usize {
        self.named.len() + 1
    }

    pub(crate) fn all_ids(&self) -> impl Iterator<Item = ValueId> + use<> {
        (0..self.id_count()).map(ValueId)
    }

    /// Returns the ID of a value, which must have been passed to [`Values::new`].
    pub(crate) fn id(&self, value: Option<&[u8]>) -> ValueId {
        let Some(value) = value else {
            return ValueId::ABSENT;
        };
        match self.named.binary_search(&value) {
            Ok(index) => ValueId(index + 1),
            Err(_) => unreachable!("{value:?} was not interned"),
        }
    }

    /// Returns the state of a key that holds the value `id`.
    pub(crate) fn state_of(&self, id: ValueId) -> KeyState {
        match id.0.checked_sub(1) {
            None => KeyState::Absent,
            Some(first) => {
                KeyState::Prefix { first, end: self.ends[first], length: self.named[first].len() }
            }
        }
    }

    /// Returns the ID of the value that `state` represents, or `None` if it is not a named value.
    pub(crate) fn id_of_state(&self, state: KeyState) -> Option<ValueId> {
        match state {
            KeyState::Absent => Some(ValueId::ABSENT),
            KeyState::Prefix { first, length, .. } => {
                (self.named[first].len() == length).then_some(ValueId(first + 1))
            }
            KeyState::Other => None,
        }
    }

    /// Returns the state that results from appending `piece` to a key in `state`.
    pub(crate) fn state_after_append(&self, state: KeyState, piece: &[u8]) -> KeyState {
        let (first, end, length) = match state {
            KeyState::Absent => (0, self.named.len(), 0),
            KeyState::Prefix { first, end, length } => (first, end, length),
            KeyState::Other => return KeyState::Other,
        };
        // These values share their first `length` bytes, so their suffixes are also sorted.
        let candidates = &self.named[first..end];
        let compare_to_piece = |value: &&[u8]| {
            let rest = &value[length..];
            rest[..rest.len().min(piece.len())].cmp(piece)
        };
        let before = candidates.partition_point(|value| compare_to_piece(value).is_lt());
        let matching =
            candidates[before..].partition_point(|value| compare_to_piece(value).is_eq());
        if matching == 0 {
            return KeyState::Other;
        }
        let result = KeyState::Prefix {
            first: first + before,
            end: first + before + matching,
            length: length + piece.len(),
        };
        self.id_of_state(result).map_or(result, |id| self.state_of(id))
    }

    /// Whether the history contains an append.
    pub(crate) fn has_appends(&self) -> bool {
        !self.pieces.is_empty()
    }

    /// Whether `state` is the value `id` or can be extended to it by appends.
    pub(crate) fn can_become(&self, state: KeyState, id: ValueId) -> bool {
        match (state, id.0.checked_sub(1)) {
            (KeyState::Absent, None) => true,
            (KeyState::Absent, Some(index)) => self.pieces.has_prefix_of(self.named[index]),
            (KeyState::Prefix { first, end, .. }, Some(index)) => (first..end).contains(&index),
            (KeyState::Prefix { .. }, None) | (KeyState::Other, _) => false,
        }
    }

    /// Whether appends can extend `state` to a different named value.
    pub(crate) fn can_extend_to_named_value(&self, state: KeyState) -> bool {
        match state {
            KeyState::Absent => self.has_appends() && !self.named.is_empty(),
            KeyState::Prefix { first, end, length } => {
                end - first > 1 || self.named[first].len() > length
            }
            KeyState::Other => false,
        }
    }

    /// Whether the value `id` cannot be the result of an append, because it does not end with any
    /// byte string that an operation appends.
    pub(crate) fn is_unreachable_by_append(&self, id: ValueId) -> bool {
        match id.0.checked_sub(1) {
            None => true,
            Some(index) => !self.pieces.has_suffix_of(self.named[index]),
        }
    }

    /// Returns the origin of each value, indexed by value ID. The origin is the longest proper
    /// prefix for which `writes` returns `true` and from which appends can produce the value.
    pub(crate) fn origins(&self, writes: impl Fn(ValueId) -> bool) -> Vec<Option<ValueId>> {
        let mut origins = vec![None];
        let mut open: Vec<usize> = Vec::new();
        for index in 0..self.named.len() {
            while open.pop_if(|start| self.ends[*start] <= index).is_some() {}
            origins.push(open.last().map(|&start| ValueId(start + 1)));
            if writes(ValueId(index + 1)) {
                open.push(index);
            }
        }
        origins
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn build_values<'a>(named: &[&'a str], pieces: &[&'a str]) -> Values<'a> {
        let bytes = |all: &[&'a str]| all.iter().map(|value| value.as_bytes()).collect();
        Values::new(bytes(named), Pieces::new(bytes(pieces)))
    }

    #[test]
    fn append_result_is_independent_of_piece_boundaries() {
        let values = build_values(&["abc", "abd", "x"], &["a", "ab", "b", "bc", "c"]);
        let content = |pieces: &[&str]| {
            let add = |state, piece: &&str| values.state_after_append(state, piece.as_bytes());
            pieces.iter().fold(KeyState::Absent, add)
        };
        let abc = values.state_of(values.id(Some(b"abc")));
        assert_eq!(content(&["a", "bc"]), abc);
        assert_eq!(content(&["ab", "c"]), abc);
        assert_eq!(content(&["ab"]), content(&["a", "b"]));
        assert_ne!(content(&["ab"]), content(&["a"]));
        assert_eq!(content(&["ab", "b"]), KeyState::Other);
        assert_eq!(content(&["ab", "b", "c"]), KeyState::Other);
        assert_eq!(values.id_of_state(abc), Some(values.id(Some(b"abc"))));
        assert_eq!(values.id_of_state(content(&["ab"])), None);
    }

    #[test]
    fn can_become_requires_matching_appended_piece() {
        let values = build_values(&["1", "12", "123", "2", "3"], &["23", "3"]);
        let id = |value: &str| values.id(Some(value.as_bytes()));
        let becomes = |from, to| values.can_become(values.state_of(id(from)), id(to));
        assert!(becomes("1", "123") && becomes("12", "123") && becomes("1", "1"));
        assert!(!becomes("2", "12") && !becomes("123", "12") && !becomes("2", "3"));
        assert!(!values.can_extend_to_named_value(values.state_of(id("2"))));
        assert!(values.can_become(KeyState::Absent, id("3")));
        assert!(!values.can_become(KeyState::Absent, id("12")));
        assert!(!values.can_become(values.state_of(id("1")), ValueId::ABSENT));
        let origins = values.origins(|written| written == id("1"));
        assert_eq!(origins[id("123").index()], Some(id("1")));
        assert_eq!(origins[id("2").index()], None);
    }
}
