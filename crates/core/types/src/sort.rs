//! Stable sorting optimized for code size.
//!
//! The standard library's sort adds about 4 KB to the binary for each element type and comparator.
//! This module instantiates that sort only once, for indexes, and uses it for all long lists. Short
//! lists use insertion sort.

use std::cmp::Ordering;

/// Lists up to this length use insertion sort, as in the standard library.
const MAX_INSERTION_SORT_LEN: usize = 20;

/// Sorts in ascending order.
pub fn ascending<T: Ord>(list: &mut [T]) {
    by(list, T::cmp);
}

/// Sorts by key, in ascending order.
pub fn by_key<T, K: Ord>(list: &mut [T], key: impl Fn(&T) -> K) {
    by(list, |a, b| key(a).cmp(&key(b)));
}

/// Sorts by `compare`, which must be a total order.
pub fn by<T>(list: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    if list.len() > MAX_INSERTION_SORT_LEN {
        for (a, b) in sorting_swaps(list.len(), &|a, b| compare(&list[a], &list[b])) {
            list.swap(a, b);
        }
        return;
    }
    for end in 1..list.len() {
        let mut at = end;
        while at > 0 && compare(&list[at], &list[at - 1]).is_lt() {
            list.swap(at, at - 1);
            at -= 1;
        }
    }
}

/// Returns the sequence of swaps that sorts a list of `length` elements. `compare` compares the
/// elements at two indexes.
fn sorting_swaps(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    let mut sources: Vec<usize> = (0..length).collect();
    sources.sort_by(|a, b| compare(*a, *b));
    let mut swaps = Vec::new();
    for first in 0..length {
        // Follow the permutation cycle from `first`. Each swap puts one element in its final place.
        let mut position = first;
        loop {
            let source = std::mem::replace(&mut sources[position], position);
            if source == first {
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
    #[test]
    fn sort_matches_std_for_short_and_long_lists() {
        for (length, step) in (0..70).flat_map(|length| [(length, 1), (length, 37), (length, 58)]) {
            let mut actual: Vec<(u32, u32)> =
                (0..length).map(|nth| (nth, nth * step % 11)).collect();
            let mut expected = actual.clone();
            super::by_key(&mut actual, |(_, key)| *key);
            expected.sort_by_key(|(_, key)| *key);
            assert_eq!(actual, expected);
        }
    }
}
