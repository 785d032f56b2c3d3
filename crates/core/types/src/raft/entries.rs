//! A reference-counted slice of consecutive log entries.

use std::fmt;
use std::ops::{Deref, Range};
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::Entry;

/// A cheaply cloneable list of entries. The log, append messages, disk writes and committed entries
/// all share one allocation. Dereferences to a slice and is encoded like a `Vec<Entry>`.
#[derive(Clone, Default)]
pub struct Entries {
    /// The shared allocation, or `None` if there are no entries, so that an empty append does not
    /// allocate.
    shared: Option<Arc<[Entry]>>,
    start: u32,
    end: u32,
}

impl Entries {
    /// Returns the number of entries, without dereferencing the shared allocation.
    #[must_use]
    pub fn len(&self) -> usize {
        (self.end - self.start) as usize
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.start == self.end
    }

    /// Returns the entries at the positions in `range`, without copying.
    ///
    /// # Panics
    ///
    /// Panics if the range is out of bounds.
    #[must_use]
    pub fn slice(&self, range: Range<usize>) -> Self {
        assert!(range.start <= range.end && range.end <= self.len());
        if range.is_empty() {
            return Self::default();
        }
        // The cast cannot truncate: the length fits in a `u32`, and both positions are within it.
        let at = |position: usize| self.start + position as u32;
        Self { shared: self.shared.clone(), start: at(range.start), end: at(range.end) }
    }
}

impl Entries {
    /// Returns the entries that remain after skipping the first `count`.
    #[must_use]
    pub fn skip_first(self, count: usize) -> Self {
        if count == 0 { self } else { self.slice(count..self.len()) }
    }
}

impl Deref for Entries {
    type Target = [Entry];

    fn deref(&self) -> &[Entry] {
        match &self.shared {
            Some(shared) => &shared[self.start as usize..self.end as usize],
            None => &[],
        }
    }
}

impl AsRef<[Entry]> for Entries {
    fn as_ref(&self) -> &[Entry] {
        self
    }
}

impl From<Arc<[Entry]>> for Entries {
    fn from(shared: Arc<[Entry]>) -> Self {
        let end = u32::try_from(shared.len()).expect("too many entries");
        Self { shared: (end > 0).then_some(shared), start: 0, end }
    }
}

impl From<Vec<Entry>> for Entries {
    fn from(entries: Vec<Entry>) -> Self {
        Arc::<[Entry]>::from(entries).into()
    }
}

impl FromIterator<Entry> for Entries {
    fn from_iter<I: IntoIterator<Item = Entry>>(entries: I) -> Self {
        entries.into_iter().collect::<Arc<[Entry]>>().into()
    }
}

impl<'a> IntoIterator for &'a Entries {
    type Item = &'a Entry;
    type IntoIter = std::slice::Iter<'a, Entry>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

/// An iterator that yields a clone of each entry. The clones share their payloads with the
/// originals.
#[derive(Debug)]
pub struct Cloned {
    remaining: Entries,
}

impl Iterator for Cloned {
    type Item = Entry;

    fn next(&mut self) -> Option<Entry> {
        let first = self.remaining.first()?.clone();
        self.remaining.start += 1;
        Some(first)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.remaining.len(), Some(self.remaining.len()))
    }
}

impl ExactSizeIterator for Cloned {}

impl IntoIterator for Entries {
    type Item = Entry;
    type IntoIter = Cloned;

    fn into_iter(self) -> Cloned {
        Cloned { remaining: self }
    }
}

impl From<Entries> for Vec<Entry> {
    fn from(entries: Entries) -> Self {
        entries.to_vec()
    }
}

impl fmt::Debug for Entries {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_list().entries(self).finish()
    }
}

impl<T: AsRef<[Entry]> + ?Sized> PartialEq<T> for Entries {
    fn eq(&self, other: &T) -> bool {
        **self == *other.as_ref()
    }
}

impl Eq for Entries {}

impl Serialize for Entries {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (**self).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Entries {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(Self::from)
    }
}
