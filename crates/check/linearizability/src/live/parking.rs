//! Keeps abandoned puts out of the configurations until they can affect a response.
//!
//! Suppose `put 1` is abandoned and `put 2` then returns. Either `put 1` has yet to take effect, or
//! `put 2` overwrote it. The second configuration can be derived from the first, so it is dropped
//! and recreated only if a get returns 1.

use super::{Action, Configuration, Key, Open, PARKED_MAX, State, bit, is_read_modify_write};

impl Key {
    /// Parks each abandoned put that no configuration depends on.
    pub(super) fn park(&mut self) {
        let mut open = self.open.iter().flatten();
        if open.any(|open| is_read_modify_write(&open.ask)) {
            return;
        }
        for place in 0..self.open.len() {
            let is_lost_put = |open: &Open| open.is_given_up && is_put(&open.ask);
            if self.open[place].as_ref().is_some_and(is_lost_put)
                && self.parked.len() < PARKED_MAX
                && !self.needs(place)
            {
                self.configurations
                    .retain(|configuration, _| configuration.done & bit(place) == 0);
                self.parked.extend(self.open[place].take());
            }
        }
    }

    /// Whether some configuration is possible only if the operation at `place` took effect.
    fn needs(&self, place: usize) -> bool {
        let mut all = self.configurations.keys();
        all.any(|configuration| {
            let done = configuration.done & !bit(place);
            let without = || Configuration {
                done,
                ..configuration.clone()
            };
            done != configuration.done && !self.configurations.contains_key(&without())
        })
    }

    /// Unparks the puts selected by `is_wanted`. Returns `None` if `open` is full.
    pub(super) fn unpark(&mut self, is_wanted: impl Fn(&Open) -> bool) -> Option<()> {
        while let Some(at) = self.parked.iter().position(&is_wanted) {
            let place = self.open.iter().position(Option::is_none)?;
            let put = self.parked.remove(at);
            self.add_overwritten(place, &put);
            self.open[place] = Some(put);
        }
        Some(())
    }

    /// Adds the configurations in which the put took effect and was then overwritten. Only the
    /// latest overwrite matters: a pending read that overlaps an older one also overlaps the
    /// latest.
    fn add_overwritten(&mut self, place: usize, put: &Open) {
        let Action::Put { value } = &put.ask else {
            return;
        };
        for (mut configuration, mut order) in self.configurations.clone() {
            let Some(overwrite) = configuration.overwrite else {
                continue;
            };
            let was_open = |open: &Open| open.nth < overwrite.invoked;
            if !was_open(put) {
                continue;
            }
            for (read, seen) in &mut configuration.seen {
                if self.open[*read].as_ref().is_some_and(was_open) {
                    seen.insert(State::Is(Some(value.clone())));
                }
            }
            configuration.done |= bit(place);
            order.insert_before(overwrite.name, put.name);
            self.configurations.insert(configuration, order);
        }
    }
}

const fn is_put(ask: &Action) -> bool {
    matches!(ask, Action::Put { .. })
}
