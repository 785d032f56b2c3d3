//! Reports of the host: finished disk writes, loaded disks, ended processes, and delays. They are
//! external inputs, so they are recorded.

use invariants::Moment;
use types::{
    disk::DiskImage,
    id::{Cycle, StoreId},
    io::{Output, Stop},
};

use super::Conductor;
use crate::{
    queue::{Event, whole_ms},
    recording::ExternalInput,
    slot::{Late, Load, SlotLife},
};

impl Conductor {
    /// The open round no longer waits for `store`. Call this if the store has not answered for 100
    /// ms of real time. Its inputs wait until it answers.
    pub fn store_late(&mut self, store: StoreId) {
        let round = self.round.as_ref();
        let owed = round.and_then(|round| round.owed.get(&store));
        if owed.is_none_or(|owed| owed.output.is_some()) {
            return;
        }
        self.record(ExternalInput::StoreLate(store));
        self.forget_owed(store);
        self.slot(store).late = Some(Late::default());
        self.close_if_complete();
    }

    /// The answer of a late store. It becomes an event at the next whole millisecond. Returns false
    /// if the store was not late.
    pub fn late_answer(&mut self, store: StoreId, output: Box<Output>) -> bool {
        let late = self.slots.get(&store).and_then(|slot| slot.late.as_ref());
        if late.is_none_or(|late| late.answer.is_some()) {
            return false;
        }
        self.record(ExternalInput::LateAnswer(store));
        let due = whole_ms(self.now);
        let key = self.queue.push(due, Event::LateAnswer { store, output });
        if let Some(late) = &mut self.slot(store).late {
            late.answer = Some(key);
        }
        true
    }

    /// A write is really durable. The store learns this at the modelled time, or at the next whole
    /// millisecond if that has passed.
    pub fn disk_done(&mut self, store: StoreId, cycle: Cycle) {
        let Some(slot) = self.slots.get(&store).filter(|slot| slot.is_alive()) else {
            return;
        };
        let open = slot.write.filter(|write| write.cycle == cycle);
        if open.is_some_and(|write| write.due.is_none() && !write.fails) {
            self.record(ExternalInput::DiskDone(store, cycle));
            let due = whole_ms(self.now);
            let key = self.queue.push(due, Event::Durable { store, cycle });
            if let Some(write) = &mut self.slot(store).write {
                write.due = Some(key);
            }
        }
        self.really_durable.insert((store, cycle));
    }

    /// The clock no longer waits for a write. Call this if it has waited for 100 ms of real time.
    pub fn disk_late(&mut self, store: StoreId, cycle: Cycle) {
        let slot = self.slots.get(&store);
        let open = slot.and_then(|slot| slot.write);
        let Some(due) = open
            .filter(|write| write.cycle == cycle)
            .and_then(|write| write.due)
        else {
            return;
        };
        if self.really_durable.contains(&(store, cycle)) {
            return;
        }
        self.record(ExternalInput::DiskLate(store, cycle));
        self.queue.remove(due);
        if let Some(write) = &mut self.slot(store).write {
            write.due = None;
        }
    }

    /// A starting store has loaded its disk. `last_cycle` is the last durable write.
    ///
    /// # Panics
    ///
    /// If the image is missing although the effect asked for it. The recording needs it.
    pub fn loaded(&mut self, store: StoreId, last_cycle: Cycle, image: Option<DiskImage>) {
        let Some(slot) = self.slots.get(&store) else {
            return;
        };
        let SlotLife::Starting(load) = slot.life else {
            return;
        };
        if matches!(load, Load::Due { loaded: true, .. } | Load::Booting) {
            return;
        }
        assert!(
            slot.image_known || image.is_some(),
            "{store} loads for the first time in this segment, so its image is needed"
        );
        self.record(ExternalInput::Loaded {
            store,
            cycle: last_cycle,
            image,
        });
        self.notify_monitor(|invariant_monitor, moment| {
            invariant_monitor.loaded(moment, store, last_cycle);
        });
        let boot = match load {
            Load::Due { boot, .. } => boot,
            _ => self.queue.push(whole_ms(self.now), Event::Boot { store }),
        };
        let slot = self.slot(store);
        slot.image_known = true;
        slot.life = SlotLife::Starting(Load::Due { boot, loaded: true });
    }

    /// For a replay: whether `store` waits for its disk to load. The first load in a segment also
    /// needs a disk image; `image` is true if the caller has one.
    pub(crate) fn wants_load(&self, store: StoreId, image: bool) -> bool {
        self.slots.get(&store).is_some_and(|slot| {
            matches!(
                slot.life,
                SlotLife::Starting(Load::Due { loaded: false, .. } | Load::Late)
            ) && (slot.image_known || image)
        })
    }

    /// The clock no longer waits until a starting store has loaded its disk.
    pub fn load_late(&mut self, store: StoreId) {
        let life = self.slots.get(&store).map(|slot| &slot.life);
        if let Some(&SlotLife::Starting(Load::Due {
            boot,
            loaded: false,
        })) = life
        {
            self.record(ExternalInput::LoadLate(store));
            self.queue.remove(boot);
            self.slot(store).life = SlotLife::Starting(Load::Late);
        }
    }

    /// A starting store could not load its disk.
    pub fn load_failed(&mut self, store: StoreId, stop: Stop) {
        let life = self.slots.get(&store).map(|slot| &slot.life);
        if matches!(life, Some(SlotLife::Starting(_))) {
            self.record(ExternalInput::LoadFailed(store, stop.clone()));
            self.drop_owed(store);
            self.stopped(store, stop);
            self.close_if_complete();
        }
    }

    /// A store's process ended by itself, for example by a panic.
    pub fn died(&mut self, store: StoreId, stop: Stop) {
        if self.slots.get(&store).is_some_and(super::Slot::is_alive) {
            self.note_answer(store);
            self.record(ExternalInput::Died(store, stop.clone()));
            self.drop_owed(store);
            self.stopped(store, stop);
            self.close_if_complete();
        }
    }

    /// Records that the store has already answered in the open round. Call it before the store
    /// ends.
    pub(super) fn note_answer(&mut self, store: StoreId) {
        let round = self.round.as_ref();
        let owed = round.and_then(|round| round.owed.get(&store));
        let Some(owed) = owed else { return };
        let Some(output) = &owed.output else { return };
        // The monitor must see the answer before the end of the process that gave it.
        if let Some(invariant_monitor) = &mut self.invariant_monitor {
            let (at, event) = (self.now, owed.event);
            invariant_monitor.answered(Moment { at, event }, store, output);
        }
        self.record(ExternalInput::AnswerCame(store));
    }

    /// Stops waiting for a store's answer. An answer that has arrived still counts.
    pub(super) fn drop_owed(&mut self, store: StoreId) {
        let round = self.round.as_ref();
        let owed = round.and_then(|round| round.owed.get(&store));
        if owed.is_some_and(|owed| owed.output.is_none()) {
            self.forget_owed(store);
        }
    }

    fn forget_owed(&mut self, store: StoreId) {
        if let Some(round) = &mut self.round {
            round.owed.remove(&store);
        }
    }
}
