//! Keeps abandoned puts out of the configurations until they can affect a response.
//!
//! Suppose `put 1` is abandoned and `put 2` then returns. Either `put 1` has yet to take effect, or
//! `put 2` overwrote it. The second configuration can be derived from the first, so it is dropped
//! and recreated only if a get returns 1.

use super::{
    Action, Configuration, Key, MAX_PARKED, PendingOp, State, is_read_modify_write, slot_mask,
};

impl Key {
    /// Moves each abandoned put that no configuration depends on from `pending` to `parked`.
    pub(super) fn park_abandoned_puts(&mut self) {
        let mut pending = self.pending.iter().flatten();
        if pending.any(|pending| is_read_modify_write(&pending.request)) {
            return;
        }
        for slot in 0..self.pending.len() {
            let is_abandoned_put =
                |pending: &PendingOp| pending.is_abandoned && is_put(&pending.request);
            if self.pending[slot].as_ref().is_some_and(is_abandoned_put)
                && self.parked.len() < MAX_PARKED
                && !self.is_needed_by_any_configuration(slot)
            {
                self.configurations
                    .retain(|configuration, _| configuration.done & slot_mask(slot) == 0);
                self.parked.extend(self.pending[slot].take());
            }
        }
    }

    /// Whether some configuration (possible state of the key) is reachable only if the pending
    /// operation at `slot` took effect.
    fn is_needed_by_any_configuration(&self, slot: usize) -> bool {
        let mut all = self.configurations.keys();
        all.any(|configuration| {
            let done = configuration.done & !slot_mask(slot);
            let without = || Configuration {
                done,
                ..configuration.clone()
            };
            done != configuration.done && !self.configurations.contains_key(&without())
        })
    }

    /// Moves the parked puts selected by `is_wanted` back to `pending`. Returns `None` if `pending`
    /// is full.
    pub(super) fn unpark_puts(&mut self, is_wanted: impl Fn(&PendingOp) -> bool) -> Option<()> {
        while let Some(at) = self.parked.iter().position(&is_wanted) {
            let slot = self.pending.iter().position(Option::is_none)?;
            let put = self.parked.remove(at);
            self.add_overwritten_configurations(slot, &put);
            self.pending[slot] = Some(put);
        }
        Some(())
    }

    /// Adds the configurations in which `put` took effect and was then overwritten. It is enough to
    /// consider the latest overwrite, because a pending read that is concurrent with an earlier
    /// overwrite is also concurrent with the latest one.
    fn add_overwritten_configurations(&mut self, slot: usize, put: &PendingOp) {
        let Action::Put { value } = &put.request else {
            return;
        };
        for (mut configuration, mut order) in self.configurations.clone() {
            let Some(overwrite) = configuration.overwrite else {
                continue;
            };
            let was_invoked = |pending: &PendingOp| pending.seq < overwrite.invoked;
            if !was_invoked(put) {
                continue;
            }
            for (read, seen) in &mut configuration.seen {
                if self.pending[*read].as_ref().is_some_and(was_invoked) {
                    seen.insert(State::Is(Some(value.clone())));
                }
            }
            configuration.done |= slot_mask(slot);
            order.insert_before(overwrite.id, put.id);
            self.configurations.insert(configuration, order);
        }
    }
}

const fn is_put(request: &Action) -> bool {
    matches!(request, Action::Put { .. })
}
