//! The values that operations append.

/// Finds out whether a value begins or ends with one of the appended pieces.
#[derive(Debug)]
pub(crate) struct Pieces<'a> {
    /// Sorted. A piece that begins with another one is left out.
    starts: Vec<&'a [u8]>,
    /// Sorted by their reversed bytes. A piece that ends with another one is left out.
    ends: Vec<&'a [u8]>,
    has_empty: bool,
}

impl<'a> Pieces<'a> {
    pub(crate) fn new(mut pieces: Vec<&'a [u8]>) -> Self {
        let all = pieces.len();
        pieces.retain(|piece| !piece.is_empty());
        let has_empty = pieces.len() < all;
        let mut ends = pieces.clone();
        pieces.sort_unstable();
        pieces.dedup_by(|next, kept| next.starts_with(kept));
        ends.sort_unstable_by(|a, b| a.iter().rev().cmp(b.iter().rev()));
        ends.dedup_by(|next, kept| next.ends_with(kept));
        Self {
            starts: pieces,
            ends,
            has_empty,
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.starts.is_empty() && !self.has_empty
    }

    /// Whether a value begins with a piece. Only the empty value begins with an empty piece.
    pub(crate) fn begin(&self, value: &[u8]) -> bool {
        // If a piece is a prefix of the value, everything sorted between the two has that prefix,
        // too, and was left out. So only the last piece that is not after the value can fit.
        let later = self.starts.partition_point(|piece| *piece <= value);
        let last = later.checked_sub(1).map(|last| self.starts[last]);
        last.is_some_and(|piece| value.starts_with(piece)) || value.is_empty() && self.has_empty
    }

    /// Whether a value ends with a piece. Only the empty value ends with an empty piece.
    pub(crate) fn end(&self, value: &[u8]) -> bool {
        let not_after = |piece: &&[u8]| piece.iter().rev().le(value.iter().rev());
        let later = self.ends.partition_point(not_after);
        let last = later.checked_sub(1).map(|last| self.ends[last]);
        last.is_some_and(|piece| value.ends_with(piece)) || value.is_empty() && self.has_empty
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn beginnings_and_ends_are_found_among_others_that_are_near() {
        let all = ["ab", "abc", "b", "xab", "", "ca"];
        let pieces = Pieces::new(all.iter().map(|piece| piece.as_bytes()).collect());
        for value in [
            "", "a", "ab", "abb", "ac", "b", "bca", "cab", "ca", "xa", "xabc", "z",
        ] {
            let begins = |piece: &&str| !piece.is_empty() && value.starts_with(*piece);
            let ends = |piece: &&str| !piece.is_empty() && value.ends_with(*piece);
            let is_empty = value.is_empty();
            let bytes = value.as_bytes();
            assert_eq!(
                pieces.begin(bytes),
                is_empty || all.iter().any(begins),
                "{value}"
            );
            assert_eq!(
                pieces.end(bytes),
                is_empty || all.iter().any(ends),
                "{value}"
            );
        }
        assert!(!Pieces::new(vec![b"a"]).begin(b""));
        assert!(Pieces::new(Vec::new()).is_empty());
        assert!(!Pieces::new(vec![b""]).is_empty());
    }
}
