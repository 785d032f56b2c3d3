//! The byte strings ("pieces") that operations append.

/// An index for testing whether a value starts or ends with an appended piece.
#[derive(Debug)]
pub(crate) struct Pieces<'a> {
    /// The pieces in sorted order, omitting those that have another piece as a prefix.
    starts: Vec<&'a [u8]>,
    /// The pieces sorted by their reversed bytes, omitting those that have another piece as a
    /// suffix.
    ends: Vec<&'a [u8]>,
    has_empty: bool,
}

impl<'a> Pieces<'a> {
    pub(crate) fn new(mut pieces: Vec<&'a [u8]>) -> Self {
        let has_empty = pieces.iter().any(|piece| piece.is_empty());
        pieces.retain(|piece| !piece.is_empty());
        let mut ends = pieces.clone();
        pieces.sort_unstable();
        pieces.dedup_by(|next, kept| next.starts_with(kept));
        ends.sort_unstable_by(|a, b| a.iter().rev().cmp(b.iter().rev()));
        ends.dedup_by(|next, kept| next.ends_with(kept));
        Self { starts: pieces, ends, has_empty }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.starts.is_empty() && !self.has_empty
    }

    /// Whether `value` starts with a piece. An empty piece matches only the empty value.
    pub(crate) fn has_prefix_of(&self, value: &[u8]) -> bool {
        if value.is_empty() {
            return self.has_empty;
        }
        // If a piece is a prefix of the value, everything sorted between the two shares that prefix
        // and was omitted. Therefore only the greatest piece that is less than or equal to the
        // value can match.
        let later = self.starts.partition_point(|piece| *piece <= value);
        self.starts[..later].last().is_some_and(|piece| value.starts_with(piece))
    }

    /// Whether `value` ends with a piece. An empty piece matches only the empty value.
    pub(crate) fn has_suffix_of(&self, value: &[u8]) -> bool {
        if value.is_empty() {
            return self.has_empty;
        }
        let later = self.ends.partition_point(|piece| piece.iter().rev().le(value.iter().rev()));
        self.ends[..later].last().is_some_and(|piece| value.ends_with(piece))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prefix_and_suffix_lookup_matches_linear_scan() {
        let all = ["ab", "abc", "b", "xab", "", "ca"];
        let pieces = Pieces::new(all.iter().map(|piece| piece.as_bytes()).collect());
        for value in ["", "a", "ab", "abb", "ac", "b", "bca", "cab", "ca", "xa", "xabc", "z"] {
            let begins = |piece: &&str| !piece.is_empty() && value.starts_with(*piece);
            let ends = |piece: &&str| !piece.is_empty() && value.ends_with(*piece);
            let is_empty = value.is_empty();
            let bytes = value.as_bytes();
            assert_eq!(pieces.has_prefix_of(bytes), is_empty || all.iter().any(begins), "{value}");
            assert_eq!(pieces.has_suffix_of(bytes), is_empty || all.iter().any(ends), "{value}");
        }
        assert!(!Pieces::new(vec![b"a"]).has_prefix_of(b""));
        assert!(Pieces::new(Vec::new()).is_empty());
        assert!(!Pieces::new(vec![b""]).is_empty());
    }
}
