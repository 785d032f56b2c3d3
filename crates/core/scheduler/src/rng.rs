//! A seeded RNG for the choices that TinyKV's scheduler makes at random.

use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256StarStar;
use serde::Serialize;

/// A seeded RNG (Xoshiro256**). Replays depend on the exact sequence, so the generator must not
/// change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Rng(Xoshiro256StarStar);

impl Rng {
    /// Creates an RNG. Equal seeds yield equal sequences on every platform.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self(Xoshiro256StarStar::seed_from_u64(seed))
    }

    /// Returns a random item, or `None` without advancing the RNG if `items` is empty.
    pub fn pick<T: Copy>(&mut self, items: &[T]) -> Option<T> {
        let count = u64::try_from(items.len()).ok().filter(|count| *count > 0)?;
        // Scales the random number to the number of items. The bias is below `count / 2^64`.
        let wide = u128::from(self.0.next_u64()) * u128::from(count);
        let at = usize::try_from(wide >> 64).ok()?;
        items.get(at).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sequence_matches_golden_values() {
        let mut rng = Rng::new(7);
        let items: Vec<u32> = (0..1_000).collect();
        let picks: Vec<u32> = (0..5).filter_map(|_| rng.pick(&items)).collect();
        assert_eq!(picks, [700, 278, 839, 981, 990]);
        assert_eq!(rng.pick::<u32>(&[]), None);
    }

    #[test]
    fn pick_can_return_every_item() {
        let mut rng = Rng::new(1);
        let picks: std::collections::BTreeSet<u8> =
            (0..100).filter_map(|_| rng.pick(&[1, 2, 3])).collect();
        assert_eq!(picks.len(), 3);
    }
}
