//! Sorts short lists.

/// Stable insertion sort for up to a few hundred elements.
///
/// The standard library's sort is faster on long lists, but adds much more code for each element
/// type.
pub fn sort_by_key<T, K: Ord>(list: &mut [T], key: impl Fn(&T) -> K) {
    for end in 1..list.len() {
        let mut at = end;
        while at > 0 && key(&list[at]) < key(&list[at - 1]) {
            list.swap(at, at - 1);
            at -= 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn result_matches_standard_library_sort() {
        let mut list: Vec<(u32, u32)> = (0..60).map(|n| (n * 37 % 11, n)).collect();
        let mut same = list.clone();
        sort_by_key(&mut list, |(key, _)| *key);
        same.sort_by_key(|(key, _)| *key);
        assert_eq!(list, same);
        sort_by_key::<u32, u32>(&mut [], |one| *one);
    }
}
