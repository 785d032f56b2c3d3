//! A seeded, integer-only RNG that produces the same values natively and in WebAssembly.

use rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use serde::{Deserialize, Serialize};
use types::codec;

/// A seeded random number generator. A clone produces the same sequence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rng(Xoshiro256PlusPlus);

impl Rng {
    /// Creates a generator seeded with a hash of `parts`, typically a name and a seed.
    pub fn new<T: Serialize>(parts: &T) -> Self {
        let seed = codec::hash_of(parts);
        Self(Xoshiro256PlusPlus::seed_from_u64(seed))
    }

    /// A random number from `0..bound`. The bias is below `bound / 2^64`.
    ///
    /// # Panics
    ///
    /// Panics if `bound` is zero.
    pub fn below(&mut self, bound: u64) -> u64 {
        assert!(bound > 0, "bound must be positive");
        mul_high(self.0.next_u64(), bound)
    }

    /// A random number from `min..=max`.
    ///
    /// # Panics
    ///
    /// Panics if `min` is greater than `max`.
    pub fn between(&mut self, min: u64, max: u64) -> u64 {
        assert!(min <= max, "{min} exceeds {max}");
        min + self.below(max - min + 1)
    }

    /// Returns `true` with a probability of `permille` thousandths. Always consumes one value, so
    /// later values do not depend on the probability.
    pub fn chance(&mut self, permille: u64) -> bool {
        self.below(1_000) < permille
    }

    /// A random index into a list of `len` items.
    ///
    /// # Panics
    ///
    /// Panics if `len` is zero.
    pub fn index(&mut self, len: usize) -> usize {
        usize::try_from(self.below(len as u64)).expect("index fits in usize")
    }

    /// A random item. For an empty list, returns `None` without advancing the generator.
    pub fn pick<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        (!items.is_empty()).then(|| items[self.index(items.len())].clone())
    }
}

/// Returns the upper 64 bits of the 128-bit product of the arguments. WebAssembly has no 128-bit
/// multiplication, so small bounds take a 64-bit fast path.
fn mul_high(draw: u64, bound: u64) -> u64 {
    if bound <= u64::from(u32::MAX) {
        let high = draw >> 32;
        let low = draw & u64::from(u32::MAX);
        return (high * bound + ((low * bound) >> 32)) >> 32;
    }
    let wide = u128::from(draw) * u128::from(bound);
    u64::try_from(wide >> 64).expect("upper half fits in u64")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mul_high_matches_128_bit_multiplication() {
        let mut rng = Rng::new(&2_u64);
        let edges = [0, 1, u64::from(u32::MAX), 1 << 32, u64::MAX];
        let draws = std::iter::repeat_with(|| rng.0.next_u64()).take(1_000);
        for draw in edges.into_iter().chain(draws) {
            for bound in [1, 7, 1_000, u64::from(u32::MAX), 1 << 32, u64::MAX] {
                let whole = (u128::from(draw) * u128::from(bound)) >> 64;
                assert_eq!(u128::from(mul_high(draw, bound)), whole, "{draw} {bound}");
            }
        }
    }

    #[test]
    fn sequence_is_stable_across_builds() {
        let mut rng = Rng::new(&(7_u64, "test"));
        let draws: Vec<u64> = (0..6).map(|_| rng.below(1_000_000)).collect();
        assert_eq!(draws, [770_467, 200_075, 64_927, 878_510, 90_885, 912_271]);
    }

    #[test]
    fn between_includes_both_bounds() {
        let mut rng = Rng::new(&1_u64);
        let draws: Vec<u64> = (0..200).map(|_| rng.between(3, 6)).collect();
        assert_eq!(draws.iter().min(), Some(&3));
        assert_eq!(draws.iter().max(), Some(&6));
    }
}
