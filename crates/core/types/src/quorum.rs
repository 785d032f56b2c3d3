//! The size of a majority, for code that reasons about a Raft group from the outside. The `raft`
//! crate and the checkers have their own arithmetic, so that a mistake cannot affect them all.

/// The size of the smallest majority of `voters`.
#[must_use]
pub const fn majority(voters: usize) -> usize {
    voters / 2 + 1
}

/// Whether `votes` of `voters` are a majority.
#[must_use]
pub const fn is_majority(votes: usize, voters: usize) -> bool {
    votes >= majority(voters)
}

/// How many of `voters` can fail while the others are still a majority.
#[must_use]
pub const fn tolerated_failures(voters: usize) -> usize {
    voters.saturating_sub(majority(voters))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn majority_is_more_than_half() {
        assert_eq!([0, 1, 2, 3, 4, 5].map(majority), [1, 1, 2, 2, 3, 3]);
        assert_eq!([0, 1, 2, 3, 4, 5].map(tolerated_failures), [0, 0, 0, 1, 1, 2]);
        assert!(is_majority(3, 4) && !is_majority(2, 4) && !is_majority(0, 0));
    }
}
