//! The conductor's per-store state: process, timer, in-flight write and queued inputs.

use serde::Serialize;
use types::{
    event::EventId,
    id::{Incarnation, StoreId, WriteSeq},
    io::{Delivered, Stop},
    time::{StoreClock, StoreTime, VirtualTime},
};

use crate::{
    conductor::PlannedCrash,
    queue::{Event, Key, Queue},
};

/// The conductor's state for one store.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Slot {
    pub(crate) id: StoreId,
    pub(crate) incarnation: Incarnation,
    pub(crate) state: ProcessState,
    pub(crate) timer: Option<Timer>,
    pub(crate) write: Option<OpenWrite>,
    /// `Some` while the store's output is overdue. It is set when a round stops waiting for the
    /// output, and cleared when the conductor applies the output.
    pub(crate) late: Option<Late>,
    /// Whether the store's disk image was recorded in this segment.
    pub(crate) is_image_recorded: bool,
    pub(crate) pause: Option<Pause>,
    /// Whether the store's disk is full.
    pub(crate) is_full: bool,
    /// Whether the user has corrupted the disk since the store last ran.
    pub(crate) is_corrupted: bool,
    /// No write becomes durable before this instant. `None` if the disk never stalled, in which
    /// case the field is excluded from the state hash.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) stalled_until: Option<VirtualTime>,
    /// The crash that the user has scheduled. `None` if there is none, in which case the field is
    /// excluded from the state hash.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) planned_crash: Option<PlannedCrash>,
    /// Whether a `BeforeVote` crash was scheduled when the store received its last request.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) crashes_at_vote: bool,
    pub(crate) clock: StoreClock,
    /// The name of the injected bug, or `None` if the store has none.
    pub(crate) rules: Option<String>,
}

/// The state of a store's process.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub(crate) enum ProcessState {
    /// The store has not responded to its boot request yet.
    Starting(Load),
    Up,
    /// The process was killed externally, for example by the user.
    #[default]
    Crashed,
    /// The store stopped itself.
    Stopped(Stop),
}

/// The progress of a starting store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) enum Load {
    /// The boot event is scheduled. `loaded` indicates whether the disk has been loaded.
    Due { boot: Key, loaded: bool },
    /// The disk did not load in time, so the virtual clock no longer waits for it.
    Late,
    /// The boot request has been delivered.
    Booting,
}

/// A store's scheduled wake-up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct Timer {
    pub(crate) key: Key,
    /// The time on the store's own clock.
    pub(crate) at: StoreTime,
    /// The event at which the store first requested this wake-up time.
    pub(crate) set_by: EventId,
}

/// An in-flight disk transaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct OpenWrite {
    pub(crate) seq: WriteSeq,
    /// The completion event, or `None` if the write is late or has failed.
    pub(crate) due: Option<Key>,
    /// Whether the write failed because the disk is full. It is retried when there is space.
    pub(crate) fails: bool,
}

/// The state of a store that did not respond in time.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Late {
    /// The inputs that arrived since the store became late.
    pub(crate) waiting: Vec<Delivered>,
    /// The queued event that applies the store's output, or `None` until the output arrives.
    pub(crate) output_event: Option<Key>,
}

/// The state of a paused store.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Pause {
    /// The inputs that arrived during the pause.
    pub(crate) waiting: Vec<Delivered>,
    /// The event that ends the pause. Set once the user has resumed the store.
    pub(crate) resume_event: Option<Key>,
}

impl Slot {
    pub(crate) fn new(id: StoreId, incarnation: Incarnation, state: ProcessState) -> Self {
        Self { id, incarnation, state, ..Self::default() }
    }

    /// Whether the store is starting or running.
    pub(crate) const fn is_alive(&self) -> bool {
        matches!(self.state, ProcessState::Starting(_) | ProcessState::Up)
    }

    /// Returns whether the store is starting and the host has not loaded its disk yet.
    pub(crate) const fn is_awaiting_load(&self) -> bool {
        matches!(self.state, ProcessState::Starting(Load::Due { loaded: false, .. } | Load::Late))
    }

    /// Starts a disk transaction that completes at `due`, or fails it if the disk is full.
    pub(crate) fn start_write(&mut self, seq: WriteSeq, due: VirtualTime, queue: &mut Queue) {
        let store = self.id;
        let fails = self.is_full;
        assert!(self.write.is_none(), "{store} issues write {seq} while {:?} is open", self.write);
        let due = due.max(self.stalled_until.unwrap_or_default());
        let due = (!fails).then(|| queue.push(due, Event::Durable { store, seq }));
        self.write = Some(OpenWrite { seq, due, fails });
    }

    /// Stalls the disk until `until`, which also delays the in-flight write.
    pub(crate) fn stall_disk(&mut self, until: VirtualTime, queue: &mut Queue) {
        self.stalled_until = Some(until);
        if let Some(OpenWrite { seq, due: Some(key), .. }) = self.write {
            queue.remove(key);
            self.write = None;
            self.start_write(seq, key.due, queue);
        }
    }

    /// Ends the store's process and removes its events from the queue.
    pub(crate) fn end_process(&mut self, state: ProcessState, queue: &mut Queue) {
        let boot = match self.state {
            ProcessState::Starting(Load::Due { boot, .. }) => Some(boot),
            _ => None,
        };
        let timer = self.timer.take().map(|timer| timer.key);
        let write = self.write.take().and_then(|write| write.due);
        let output_event = self.late.take().and_then(|late| late.output_event);
        let pause = self.pause.take().and_then(|pause| pause.resume_event);
        for key in [boot, timer, write, output_event, pause].into_iter().flatten() {
            queue.remove(key);
        }
        // A planned crash that has not triggered yet carries over to the next start.
        self.planned_crash = self.planned_crash.map(|planned| PlannedCrash::new(planned.moment));
        self.state = state;
    }
}
