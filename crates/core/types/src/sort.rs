//! Sorts with little code. Elements that compare as equal keep their order.
//!
//! The standard library adds about 4 KB to a program for each type and order that it sorts. Here
//! all long lists share one copy of it, and short ones need none.

use std::cmp::Ordering;

/// Lists up to this length are sorted by insertion, as the standard library does.
const SHORT: usize = 20;

/// Sorts from the smallest element to the largest.
pub fn ascending<T: Ord>(list: &mut [T]) {
    by(list, T::cmp);
}

/// Sorts from the smallest key to the largest.
pub fn by_key<T, K: Ord>(list: &mut [T], key: impl Fn(&T) -> K) {
    by(list, |a, b| key(a).cmp(&key(b)));
}

/// Sorts by `compare`, which must be a total order.
pub fn by<T>(list: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    if list.len() > SHORT {
        for (a, b) in swaps(list.len(), &|a, b| compare(&list[a], &list[b])) {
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

/// The pairs of positions to swap, one after the other, so that a list is sorted.
fn swaps(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    let mut sources: Vec<usize> = (0..length).collect();
    sources.sort_by(|a, b| compare(*a, *b));
    let mut swaps = Vec::new();
    for first in 0..length {
        // The element at `first` moves along its cycle, and each swap fills one place for good.
        let mut place = first;
        loop {
            let source = std::mem::replace(&mut sources[place], place);
            if source == first {
                break;
            }
            swaps.push((place, source));
            place = source;
        }
    }
    swaps
}

#[cfg(test)]
mod tests {
    #[test]
    fn short_and_long_lists_are_sorted_as_the_standard_library_does_it() {
        for (length, step) in (0..70).flat_map(|length| [(length, 1), (length, 37), (length, 58)]) {
            let mut ours: Vec<(u32, u32)> = (0..length).map(|nth| (nth, nth * step % 11)).collect();
            let mut theirs = ours.clone();
            super::by_key(&mut ours, |(_, key)| *key);
            theirs.sort_by_key(|(_, key)| *key);
            assert_eq!(ours, theirs);
        }
    }
}
