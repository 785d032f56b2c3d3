//! Adds and removes stores, and injects machine faults: pauses, clock drift, and full or wiped
//! disks.

use frames::action::{Action, DISK_STALL_MS, Identity};
use types::{
    id::{Incarnation, StoreId},
    io::Delivered,
    scheduler::OperatorRequest,
    time::{ClockRate, StoreClock, StoreTime, US_PER_MS, VirtualTime},
};

use super::{Conductor, PlannedCrash, expect_slot};
use crate::{
    queue::{Event, after_ms, ceil_ms},
    round::HostEffect,
    slot::{Pause, ProcessState, Slot},
};

impl Conductor {
    /// Injects a fault into a store's process, clock or disk.
    pub(super) fn inject_machine_fault(&mut self, fault: &Action) {
        match *fault {
            Action::Pause { store } => self.slot_mut(store).pause = Some(Pause::default()),
            Action::Resume { store } => self.resume_store(store),
            Action::Drift { store, rate } => self.set_clock_rate(store, rate),
            Action::FillDisk { store, full } => self.set_disk_full(store, full),
            Action::CorruptRow { store, nth } => {
                self.slot_mut(store).is_corrupted = true;
                self.projection.forget_data(store);
                self.effects.push(HostEffect::Corrupt { store, nth });
            }
            Action::StallDisk { store } => {
                let until = after_ms(self.now, DISK_STALL_MS);
                expect_slot(&mut self.slots, store).stall_disk(until, &mut self.queue);
            }
            Action::CrashAt { store, moment } => {
                self.slot_mut(store).planned_crash = moment.map(PlannedCrash::new);
            }
            _ => unreachable!("not a machine fault: {fault:?}"),
        }
    }

    /// Schedules the end of a pause for the next whole millisecond.
    pub(super) fn resume_store(&mut self, store: StoreId) {
        let due = ceil_ms(self.now);
        let resume_event = self.queue.push(due, Event::Resumed { store });
        if let Some(pause) = &mut self.slot_mut(store).pause
            && let Some(before) = pause.resume_event.replace(resume_event)
        {
            self.queue.remove(before);
        }
    }

    /// Ends a pause and returns the inputs that were queued during it. If the store's last output
    /// is still overdue, the inputs stay queued and none are returned.
    pub(super) fn end_pause(&mut self, store: StoreId) -> Vec<Delivered> {
        let slot = self.slot_mut(store);
        let mut waiting = slot.pause.take().map(|pause| pause.waiting).unwrap_or_default();
        if let Some(late) = &mut slot.late {
            late.waiting.append(&mut waiting);
        }
        waiting
    }

    /// Changes the rate of a store's clock and reschedules its timer accordingly.
    pub(super) fn set_clock_rate(&mut self, store: StoreId, rate: ClockRate) {
        let now = self.now;
        let slot = self.slot_mut(store);
        slot.clock.set_rate(rate, now);
        if let Some(timer) = slot.timer.take() {
            self.queue.remove(timer.key);
            self.set_timer(store, Some(timer.at), timer.set_by);
        }
    }

    /// Marks a disk as full or not full. Freeing space retries any failed write.
    pub(super) fn set_disk_full(&mut self, store: StoreId, full: bool) {
        self.slot_mut(store).is_full = full;
        self.effects.push(HostEffect::Fill { store, full });
        let failed = self.slots[&store].write.filter(|write| write.fails);
        if !full && let Some(write) = failed {
            let due = self.sample_write_completion_time();
            let slot = expect_slot(&mut self.slots, store);
            slot.write = None;
            slot.start_write(write.seq, due, &mut self.queue);
        }
    }

    pub(super) fn sample_write_completion_time(&mut self) -> VirtualTime {
        let duration_ms = self.rng.between(self.settings.disk_ms_min, self.settings.disk_ms_max);
        after_ms(self.now, duration_ms)
    }

    /// Wipes a store's disk and restarts the store. Returns its ID, which is new if `identity` is
    /// [`Identity::New`]. Injected faults persist: clock drift, a partition and a full disk.
    pub(super) fn wipe_disk(&mut self, store: StoreId, identity: Identity) -> StoreId {
        let replacement = self.id_after_wipe(store, identity);
        self.next_store = self.next_store.max(replacement.next());
        let old = self.slots.remove(&store).expect("`check_wipe` found the store");
        let incarnation = if replacement == store { old.incarnation } else { Incarnation::ZERO };
        let slot = Slot {
            is_image_recorded: old.is_image_recorded && replacement == store,
            is_full: old.is_full,
            clock: old.clock,
            ..Slot::new(replacement, incarnation, ProcessState::Crashed)
        };
        self.slots.insert(replacement, slot);
        self.network.rename_store(store, replacement);
        self.reschedule_link_messages();
        self.projection.on_wipe(store, replacement);
        self.effects.push(HostEffect::Wipe { store, replacement });
        let due = self.sample_write_completion_time();
        self.start_store(replacement, due);
        replacement
    }

    pub(super) const fn id_after_wipe(&self, store: StoreId, identity: Identity) -> StoreId {
        match identity {
            Identity::Kept => store,
            Identity::New => self.next_store,
        }
    }

    /// Notifies the scheduler that a store was removed (PD's `store delete`). Otherwise, the
    /// scheduler would keep placing replicas on it until its heartbeats time out.
    fn report_store_removal(&mut self, store: StoreId) {
        let can_move_peers = !self.settings.dialect().fixed_membership;
        if self.settings.scheduler && can_move_peers {
            let request = Box::new(OperatorRequest::TakeOffline { store });
            self.schedule_with_client_latency(Event::Operator { id: None, request });
        }
    }

    /// Starts a new store with an empty disk.
    pub(super) fn add_store(&mut self) -> StoreId {
        let store = self.next_store;
        self.next_store = store.next();
        let slot = Slot::new(store, Incarnation::ZERO, ProcessState::Crashed);
        self.slots.insert(store, slot);
        self.network.add_store(store);
        self.effects.push(HostEffect::Wipe { store, replacement: store });
        let due = self.sample_write_completion_time();
        self.start_store(store, due);
        store
    }

    /// Removes a store and its disk. Messages that it has already sent are still delivered.
    pub(super) fn remove_store(&mut self, store: StoreId) {
        self.cancel_pending_output(store);
        if self.slots[&store].is_alive() {
            self.end_process(store, ProcessState::Crashed);
        }
        self.slots.remove(&store);
        self.report_store_removal(store);
        self.network.remove_store(store);
        self.reschedule_link_messages();
        self.projection.remove_store(store);
        self.effects.push(HostEffect::Wipe { store, replacement: store });
        self.close_round_if_complete();
    }
}

/// Converts `at`, a time on the store's clock, to the virtual time at which its timer fires,
/// rounded up to a whole millisecond. The result is at least 1 ms after `now`, so that timers set
/// in the past cannot stall virtual time.
pub(super) fn wake_time(clock: &StoreClock, now: VirtualTime, at: StoreTime) -> VirtualTime {
    let earliest = ceil_ms(now.plus(US_PER_MS));
    ceil_ms(clock.virtual_time_at(at)).max(earliest)
}
