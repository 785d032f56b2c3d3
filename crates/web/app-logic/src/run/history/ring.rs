//! The order in which the stores are drawn in a circle. A wiped store gets a new id but keeps its
//! position.

use std::collections::HashMap;

use types::id::StoreId;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Ring {
    order: Vec<StoreId>,
    /// Maps each removed store to the store that replaced it.
    replaced_by: HashMap<StoreId, StoreId>,
}

impl Ring {
    /// Updates the ring to the current set of stores.
    pub fn sync(&mut self, stores: &[StoreId]) {
        if self.order.is_empty() {
            // The initial stores have consecutive ids, starting at 1.
            self.order = (1..=stores.len() as u64).map(StoreId::new).collect();
        }
        let order = &self.order;
        let mut new: Vec<StoreId> =
            stores.iter().filter(|store| !order.contains(store)).copied().rev().collect();
        for slot in &mut self.order {
            if !stores.contains(slot)
                && let Some(next) = new.pop()
            {
                self.replaced_by.values_mut().for_each(|successor| {
                    if *successor == *slot {
                        *successor = next;
                    }
                });
                self.replaced_by.insert(*slot, next);
                *slot = next;
            }
        }
        self.order.retain(|store| stores.contains(store));
        self.order.extend(new.into_iter().rev());
    }

    /// The stores in the order of the ring.
    #[must_use]
    pub fn order(&self) -> &[StoreId] {
        &self.order
    }

    /// The store that replaced `removed`. Falls back to the newest store if the replacement was not
    /// observed.
    #[must_use]
    pub fn successor_of(&self, removed: StoreId) -> Option<StoreId> {
        let successor = self.replaced_by.get(&removed);
        successor.or_else(|| self.order.iter().max()).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn store_ids(ids: &[u64]) -> Vec<StoreId> {
        ids.iter().copied().map(StoreId::new).collect()
    }

    #[test]
    fn wiped_store_keeps_its_position() {
        let mut ring = Ring::default();
        for (stores, order) in [
            ([1, 2, 3, 4, 5], [1, 2, 3, 4, 5]),
            ([1, 2, 4, 5, 6], [1, 2, 6, 4, 5]),
            ([2, 4, 5, 6, 7], [7, 2, 6, 4, 5]),
            ([2, 4, 5, 7, 8], [7, 2, 8, 4, 5]),
        ] {
            ring.sync(&store_ids(&stores));
            assert_eq!(ring.order(), store_ids(&order));
        }
        let successor = |id| ring.successor_of(StoreId::new(id)).map(StoreId::get);
        assert_eq!([3, 6, 1].map(successor), [Some(8), Some(8), Some(7)]);
    }

    #[test]
    fn new_ring_infers_position_of_wiped_store() {
        let mut ring = Ring::default();
        ring.sync(&store_ids(&[1, 2, 4, 5, 6]));
        assert_eq!(ring.order(), store_ids(&[1, 2, 6, 4, 5]));
        assert_eq!(ring.successor_of(StoreId::new(3)), Some(StoreId::new(6)));
    }

    #[test]
    fn added_store_goes_last_and_removal_closes_gap() {
        let mut ring = Ring::default();
        ring.sync(&store_ids(&[1, 2, 3]));
        ring.sync(&store_ids(&[1, 2, 3, 4]));
        assert_eq!(ring.order(), store_ids(&[1, 2, 3, 4]));
        ring.sync(&store_ids(&[1, 3, 4]));
        assert_eq!(ring.order(), store_ids(&[1, 3, 4]));
    }
}
