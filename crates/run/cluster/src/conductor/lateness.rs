//! Reports from the host: completed disk writes, loaded disks, process exits and delays. These are
//! external inputs, so they are recorded.

use invariants::Moment;
use types::{
    disk::DiskImage,
    id::{StoreId, WriteSeq},
    io::{Output, Stop},
};

use super::Conductor;
use crate::{
    queue::{Event, ceil_ms},
    recording::ExternalInput,
    slot::{Late, Load, ProcessState},
};

impl Conductor {
    /// Stops waiting for `store` in the open round. Call this if the store has not responded within
    /// 100 ms of real time. Its inputs are queued until it responds.
    pub fn on_store_late(&mut self, store: StoreId) {
        if !self.is_awaiting_output(store) {
            return;
        }
        self.record_input(ExternalInput::StoreLate(store));
        self.remove_pending_output(store);
        self.slot_mut(store).late = Some(Late::default());
        self.close_round_if_complete();
    }

    /// Accepts the output of a store that [`Conductor::on_store_late`] marked as late, and
    /// schedules it for the next whole millisecond. Returns `false` if no such output was expected.
    pub fn submit_late_output(&mut self, store: StoreId, output: Box<Output>) -> bool {
        let late = self.slots.get(&store).and_then(|slot| slot.late.as_ref());
        if late.is_none_or(|late| late.output_event.is_some()) {
            return false;
        }
        self.record_input(ExternalInput::LateOutput(store));
        let due = ceil_ms(self.now);
        let key = self.queue.push(due, Event::LateOutput { store, output });
        if let Some(late) = &mut self.slot_mut(store).late {
            late.output_event = Some(key);
        }
        true
    }

    /// Reports that the host has completed a write. The store is notified at the simulated
    /// completion time, or at the next whole millisecond if that time has passed.
    pub fn on_write_done(&mut self, store: StoreId, seq: WriteSeq) {
        let Some(slot) = self.slots.get(&store).filter(|slot| slot.is_alive()) else {
            return;
        };
        let open = slot.write.filter(|write| write.seq == seq);
        if open.is_some_and(|write| write.due.is_none() && !write.fails) {
            self.record_input(ExternalInput::DiskDone(store, seq));
            let due = ceil_ms(self.now);
            let key = self.queue.push(due, Event::Durable { store, seq });
            if let Some(write) = &mut self.slot_mut(store).write {
                write.due = Some(key);
            }
        }
        self.completed_writes.insert((store, seq));
    }

    /// Lets the clock advance past a pending write. Call this after waiting 100 ms of real time.
    pub fn on_write_late(&mut self, store: StoreId, seq: WriteSeq) {
        let open =
            self.slots.get(&store).and_then(|slot| slot.write).filter(|write| write.seq == seq);
        let Some(due) = open.and_then(|write| write.due) else {
            return;
        };
        if self.completed_writes.contains(&(store, seq)) {
            return;
        }
        self.record_input(ExternalInput::DiskLate(store, seq));
        self.queue.remove(due);
        if let Some(write) = &mut self.slot_mut(store).write {
            write.due = None;
        }
    }

    /// Reports that a starting store has loaded its disk. `last_write` is the last durable write.
    ///
    /// # Panics
    ///
    /// Panics if the load effect requested an image and `image` is `None`. The recording needs it.
    pub fn on_disk_loaded(
        &mut self,
        store: StoreId,
        last_write: WriteSeq,
        image: Option<DiskImage>,
    ) {
        let Some(slot) = self.slots.get(&store) else {
            return;
        };
        let ProcessState::Starting(load) = slot.state else {
            return;
        };
        if matches!(load, Load::Due { loaded: true, .. } | Load::Booting) {
            return;
        }
        assert!(
            slot.is_image_recorded || image.is_some(),
            "{store} loads for the first time in this segment, so its image is needed"
        );
        for row in image.iter().flat_map(|image| &image.rows) {
            self.projection.on_row(store, row);
        }
        self.record_input(ExternalInput::Loaded { store, last_write, image });
        self.notify_monitor(|invariant_monitor, moment| {
            invariant_monitor.on_loaded(moment, store, last_write);
        });
        let boot = match load {
            Load::Due { boot, .. } => boot,
            _ => self.queue.push(ceil_ms(self.now), Event::Boot { store }),
        };
        let slot = self.slot_mut(store);
        slot.is_image_recorded = true;
        slot.state = ProcessState::Starting(Load::Due { boot, loaded: true });
    }

    /// The stores that have been down since the cluster was resumed. Frames show their logs and
    /// data only after the host has called [`Conductor::on_disk_read`].
    #[must_use]
    pub fn stores_with_unread_disks(&self) -> Vec<StoreId> {
        let is_unread = |slot: &&super::Slot| !slot.is_alive() && !slot.is_image_recorded;
        self.slots.values().filter(is_unread).map(|slot| slot.id).collect()
    }

    /// Reports the disk of one of [`Conductor::stores_with_unread_disks`]. It does not affect the
    /// run, but is recorded so that a replay shows the same frames, and a copy has the disk.
    pub fn on_disk_read(&mut self, store: StoreId, image: DiskImage) {
        if !self.stores_with_unread_disks().contains(&store) {
            return;
        }
        if store != StoreId::SCHEDULER {
            let config = self.boot_config(store, self.slots[&store].incarnation);
            self.projection.on_disk_read(&config, &image);
        }
        self.record_input(ExternalInput::DiskRead { store, image });
    }

    /// Whether `store` is waiting for its disk to load. The first load in a segment also needs a
    /// disk image; `image` indicates whether the caller has one. Used by replay.
    pub(crate) fn is_awaiting_load(&self, store: StoreId, image: bool) -> bool {
        self.slots
            .get(&store)
            .is_some_and(|slot| slot.is_awaiting_load() && (slot.is_image_recorded || image))
    }

    /// Lets the clock advance while a starting store is still loading its disk.
    pub fn on_load_late(&mut self, store: StoreId) {
        let state = self.slots.get(&store).map(|slot| &slot.state);
        if let Some(&ProcessState::Starting(Load::Due { boot, loaded: false })) = state {
            self.record_input(ExternalInput::LoadLate(store));
            self.queue.remove(boot);
            self.slot_mut(store).state = ProcessState::Starting(Load::Late);
        }
    }

    /// Reports that a starting store failed to load its disk.
    pub fn on_load_failed(&mut self, store: StoreId, stop: Stop) {
        let state = self.slots.get(&store).map(|slot| &slot.state);
        if matches!(state, Some(ProcessState::Starting(_))) {
            self.record_input(ExternalInput::LoadFailed(store, stop.clone()));
            self.cancel_pending_output(store);
            self.on_stop(store, stop);
            self.close_round_if_complete();
        }
    }

    /// Reports that a store's process exited on its own, for example because it panicked.
    pub fn on_process_exit(&mut self, store: StoreId, stop: Stop) {
        if self.slots.get(&store).is_some_and(super::Slot::is_alive) {
            self.record_received_output(store);
            self.record_completed_write(store);
            self.record_input(ExternalInput::Exited(store, stop.clone()));
            self.cancel_pending_output(store);
            self.on_stop(store, stop);
            self.close_round_if_complete();
        }
    }

    /// Records that the store has already responded in the open round, if it has, and passes its
    /// output to the invariant monitor. Call this before ending the store's process.
    pub(super) fn record_received_output(&mut self, store: StoreId) {
        let Some(pending) = self.round.as_ref().and_then(|round| round.pending.get(&store)) else {
            return;
        };
        let Some(output) = &pending.output else {
            return;
        };
        // The monitor must see the output before the exit of the process that produced it.
        if let Some(invariant_monitor) = &mut self.invariant_monitor {
            let moment = Moment { at: self.now, event: pending.event };
            invariant_monitor.on_output(moment, store, output);
        }
        self.record_input(ExternalInput::OutputReceived(store));
    }

    /// Records that the store's open write is on its disk already, if it is. Call this before
    /// ending the store's process, because a replay completes a write only when it is due.
    pub(super) fn record_completed_write(&mut self, store: StoreId) {
        if let Some(write) = self.slots[&store].write
            && self.completed_writes.contains(&(store, write.seq))
        {
            self.record_input(ExternalInput::DiskDone(store, write.seq));
        }
    }

    /// Stops waiting for a store's output. An output that has already arrived is kept.
    pub(super) fn cancel_pending_output(&mut self, store: StoreId) {
        if self.is_awaiting_output(store) {
            self.remove_pending_output(store);
        }
    }

    /// Returns whether the open round still needs the output of `store`.
    fn is_awaiting_output(&self, store: StoreId) -> bool {
        self.round
            .as_ref()
            .and_then(|round| round.pending.get(&store))
            .is_some_and(|pending| pending.output.is_none())
    }

    fn remove_pending_output(&mut self, store: StoreId) {
        if let Some(round) = &mut self.round {
            round.pending.remove(&store);
        }
    }
}
