//! A Raft log, summarized by its terms.

/// A log, represented by the first index of each term and the last index.
///
/// The first entry is excluded from comparisons, because many solutions keep a placeholder with an
/// arbitrary term there after a snapshot. Entries with term 0 are also excluded, because they can
/// only be placeholders. The `reported_` methods include both and are meant for display.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Log {
    /// The first index of each term, paired with the term, in index order. Empty if the log is
    /// unknown.
    pub terms: Vec<(u64, u64)>,
    /// The index of the last entry.
    pub last: u64,
}

/// A run of consecutive entries with the same term.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TermSpan {
    /// The first index.
    pub from: u64,
    /// The last index, inclusive.
    pub to: u64,
    pub term: u64,
    /// Whether the term is known to start at `from`, because the previous entry has a different
    /// term.
    pub starts_term: bool,
}

impl Log {
    /// Whether the trace event included a valid log.
    #[must_use]
    pub fn is_known(&self) -> bool {
        !self.terms.is_empty()
    }

    /// Clears `terms` if the indexes are out of order or out of range.
    pub fn clear_if_invalid(&mut self) {
        let is_ordered = self.terms.windows(2).all(|pair| pair[0].0 < pair[1].0);
        let has_next = self.last < u64::MAX;
        if !is_ordered || !has_next || self.terms.last().is_some_and(|(from, _)| *from > self.last)
        {
            self.terms.clear();
        }
    }

    /// The index of the first entry, which is excluded from comparisons.
    #[must_use]
    pub fn first(&self) -> u64 {
        self.terms.first().map_or(0, |(index, _)| *index)
    }

    /// Iterates over the term spans up to and including index `to`, skipping placeholder entries.
    pub fn spans(&self, to: u64) -> impl DoubleEndedIterator<Item = TermSpan> + '_ {
        let (first, to) = (self.first(), to.min(self.last));
        let span = move |(nth, (from, term)): (usize, &(u64, u64))| {
            let next = self.terms.get(nth + 1).map(|(next, _)| next - 1);
            let follows_real_entry = nth > 0 && self.terms[nth - 1].1 > 0;
            let span = TermSpan {
                from: (*from).max(first + 1),
                to: next.unwrap_or(self.last).min(to),
                term: *term,
                starts_term: *from > first + 1 && follows_real_entry,
            };
            (span.from <= span.to && span.term > 0).then_some(span)
        };
        self.terms.iter().enumerate().filter_map(span)
    }

    /// The first index, the last index and the term of each span, including placeholders.
    pub fn reported_spans(&self) -> impl Iterator<Item = (u64, u64, u64)> {
        let ends = self.terms.iter().skip(1).map(|(next, _)| next.saturating_sub(1));
        let spans = self.terms.iter().zip(ends.chain([self.last]));
        spans.map(|((from, term), to)| (*from, to, *term))
    }

    /// The term at `index`, including placeholder entries, or `None` if the index is outside the
    /// log.
    #[must_use]
    pub fn reported_term(&self, index: u64) -> Option<u64> {
        let after = self.terms.partition_point(|(from, _)| *from <= index);
        let (_, term) = self.terms[..after].last()?;
        (index <= self.last).then_some(*term)
    }

    /// The term of an entry, or `None` if it is outside the log or excluded from comparisons.
    #[must_use]
    pub fn term(&self, index: u64) -> Option<u64> {
        self.reported_term(index).filter(|term| index > self.first() && *term > 0)
    }

    /// The first index at which the two logs have entries with different terms.
    #[must_use]
    pub fn first_conflict(&self, other: &Self) -> Option<u64> {
        let first = self.first().max(other.first()) + 1;
        let differs = |index: &u64| {
            let terms = (self.term(*index), other.term(*index));
            *index >= first && matches!(terms, (Some(ours), Some(theirs)) if ours != theirs)
        };
        // The logs can only start to differ where one of them starts a new term.
        let first_differing_start =
            |log: &Self| log.terms.iter().map(|(from, _)| *from).find(&differs);
        let candidates = [
            Some(first).filter(&differs),
            first_differing_start(self),
            first_differing_start(other),
        ];
        candidates.into_iter().flatten().min()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn new_log(terms: &[(u64, u64)], last: u64) -> Log {
        let terms = terms.to_vec();
        let mut log = Log { terms, last };
        log.clear_if_invalid();
        log
    }

    #[test]
    fn first_entry_is_never_compared() {
        let log = new_log(&[(100, 0), (101, 5), (104, 7)], 104);
        assert_eq!(log.term(100), None);
        assert_eq!(log.term(101), Some(5));
        assert_eq!(log.term(104), Some(7));
        assert_eq!(log.term(105), None);
        assert_eq!([99, 100, 105].map(|index| log.reported_term(index)), [None, Some(0), None]);
        assert!(log.reported_spans().eq([(100, 100, 0), (101, 103, 5), (104, 104, 7)]));
        let spans: Vec<TermSpan> = log.spans(u64::MAX).collect();
        let span = |from, to, term, starts_term| TermSpan { from, to, term, starts_term };
        assert_eq!(spans, [span(101, 103, 5, false), span(104, 104, 7, true)]);
        assert_eq!(log.spans(102).collect::<Vec<_>>(), [span(101, 102, 5, false)]);
        assert_eq!(log.spans(100).count(), 0);
    }

    #[test]
    fn term_start_is_unknown_if_placeholder_has_same_term() {
        let log = new_log(&[(10, 5), (14, 7)], 20);
        let first = log.spans(u64::MAX).next().expect("log should have a span");
        assert_eq!((first.from, first.to, first.starts_term), (11, 13, false));
    }

    #[test]
    fn first_conflict_finds_first_term_mismatch() {
        let one = new_log(&[(0, 0), (1, 1), (4, 2)], 6);
        assert_eq!(one.first_conflict(&new_log(&[(0, 0), (1, 1), (5, 3)], 5)), Some(4));
        assert_eq!(one.first_conflict(&new_log(&[(0, 0), (1, 1)], 3)), None);
        assert_eq!(one.first_conflict(&new_log(&[(4, 9), (5, 2)], 9)), None);
        assert_eq!(one.first_conflict(&new_log(&[(4, 9)], 9)), Some(5));
    }

    #[test]
    fn invalid_logs_are_cleared() {
        assert!(!new_log(&[(0, 0), (7, 1)], 3).is_known());
        assert!(!new_log(&[(0, 0), (7, 1), (7, 2)], 9).is_known());
        assert!(!new_log(&[(u64::MAX, 1)], u64::MAX).is_known());
    }
}
