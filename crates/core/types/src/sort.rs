//! A stable sort that is compiled only once.
//!
//! The standard library's sort is compiled anew for each type and comparison, which adds several
//! kilobytes to the download each time. This one sorts positions, so all callers share one copy.
//! The result is the same. It is slower, so hot loops use the standard sort.

use std::cmp::Ordering;

/// The stable sorts of slices, with shared code.
pub trait SharedSort<T> {
    /// Like [`slice::sort_by`].
    fn sort_shared_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// Like [`slice::sort_by_key`].
    fn sort_shared_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        self.sort_shared_by(|a, b| key(a).cmp(&key(b)));
    }

    /// Like [`slice::sort`].
    fn sort_shared(&mut self)
    where
        T: Ord,
    {
        self.sort_shared_by(T::cmp);
    }
}

impl<T> SharedSort<T> for [T] {
    fn sort_shared_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        for (a, b) in sorting_swaps(self.len(), &|a, b| compare(&self[a], &self[b])) {
            self.swap(a, b);
        }
    }
}

/// Returns the swaps that sort `len` items. `compare` receives their original positions.
fn sorting_swaps(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    let mut swaps = Vec::new();
    if (1..len).all(|position| compare(position - 1, position).is_le()) {
        return swaps;
    }
    // For each position, where its item comes from.
    let mut sources: Vec<usize> = (0..len).collect();
    sources.sort_by(|a, b| compare(*a, *b));
    for start in 0..len {
        // Each swap fills one position, and moves the first item of the cycle on.
        let mut position = start;
        loop {
            let source = std::mem::replace(&mut sources[position], position);
            if source == start {
                break;
            }
            swaps.push((position, source));
            position = source;
        }
    }
    swaps
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_equals_that_of_the_standard_stable_sort() {
        // All lists of up to six keys out of four, and longer ones that are not insertion-sorted.
        let digits = |len: u32, number: u32| (0..len).map(|nth| number >> (2 * nth) & 3).collect();
        let short = (0..=6).flat_map(|len| (0..1 << (2 * len)).map(move |nth| digits(len, nth)));
        let long = (2..40).map(|step| (0..500).map(|nth| nth * nth * step % 41).collect());
        for keys in short.chain(long) {
            let keys: Vec<u32> = keys;
            let mut expected: Vec<(u32, usize)> = keys.into_iter().zip(0..).collect();
            let mut actual = expected.clone();
            expected.sort_by_key(|item| item.0);
            actual.sort_shared_by_key(|item| item.0);
            assert_eq!(actual, expected);
        }
    }
}
