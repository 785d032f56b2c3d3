//! Replays a recording to its end. There another host takes over the run and continues it live,
//! with its leader, timers, logs and messages in flight.
//!
//! Meanwhile the conductor records the run again. So the recording of the continued run begins
//! where the original one began, and each of its moments can be replayed.

use std::sync::Arc;

use types::{
    action::Action,
    disk::DiskWrite,
    frame::Frame,
    id::{Incarnation, StoreId},
    io::Output,
    time::VirtualTime,
};

use super::{
    Divergence, check_engine,
    playback::{Keyframe, Place},
};
use crate::{
    conductor::Conductor,
    node::{Machine, Node},
    recording::{ExternalInput, INSTANT_MAX, Recording, Segment},
};
use raftstore::image::MemoryDisk;

/// A run that is being replayed to the end of its recording.
pub struct Continuation<N: Node> {
    /// The segments before the last one.
    earlier: Recording,
    segment: Segment,
    setup: N::Setup,
    place: Place,
    here: Keyframe<N>,
}

/// A run that another host takes over.
pub struct Continued<N> {
    /// The conductor. No round is open.
    pub conductor: Conductor,
    /// Its machines, by store.
    pub machines: Vec<ContinuedMachine<N>>,
    /// The chunks of the segments before this one. The conductor has the rest of the recording.
    pub earlier: Vec<u8>,
}

/// A machine of a run that another host takes over.
pub struct ContinuedMachine<N> {
    pub store: StoreId,
    pub incarnation: Incarnation,
    pub process: ContinuedProcess<N>,
    pub disk: MemoryDisk,
    /// Writes that are not on disk yet, in order.
    pub writes: Vec<Arc<DiskWrite>>,
    /// An answer that came too late for its round. The conductor does not have it yet.
    pub late: Option<Box<Output>>,
}

/// The process of a [`ContinuedMachine`].
pub enum ContinuedProcess<N> {
    Down,
    /// The disk has to be loaded.
    Starts {
        /// Whether the conductor wants the disk's image.
        wants_image: bool,
    },
    /// The disk was loaded, and the process will be booted.
    Loaded,
    Up(N),
}

impl<N: Node> Continuation<N> {
    /// Begins at the start of the recording's last segment. `setup` is that of the recorded hosts.
    ///
    /// # Panics
    ///
    /// If the recording has no segment. A decoded one has at least one.
    pub fn new(mut recording: Recording, setup: N::Setup) -> Result<Self, Divergence> {
        let mut segment = recording.segments.pop().expect("it has a segment");
        check_engine(&segment)?;
        // Compare only the run hash: comparing each store's output removes it from the recorder.
        segment.truncate_answers(0);
        let mut conductor = Conductor::resume(segment.saved.clone());
        conductor.watch();
        conductor.record_page_client();
        conductor.begin();
        Ok(Self {
            earlier: recording,
            place: Place::beginning(0),
            here: Keyframe::at(conductor),
            segment,
            setup,
        })
    }

    /// Replays up to `until`, or to the end.
    pub fn advance(mut self, until: VirtualTime) -> Result<Self, Divergence> {
        let end = self.segment.end;
        let is_last = until >= end.now;
        let limit = if is_last { INSTANT_MAX } else { until };
        let mut player = self.here.player(&self.segment, &self.setup);
        while player.play_on(&self.segment, &mut self.place, limit)? {}
        player.conductor.advance_to(until.min(end.now));
        self.here = player.into_keyframe(&self.segment);
        let found = self.here.conductor.run_hash();
        if is_last && found != end.run_hash {
            return Err(Divergence::RunHash {
                event: self.here.conductor.event(),
                found,
                recorded: end.run_hash,
            });
        }
        Ok(self)
    }

    /// The time that the replay has reached, and the time at which the recording ends.
    #[must_use]
    pub fn progress(&self) -> (VirtualTime, VirtualTime) {
        (self.here.conductor.now(), self.segment.end.now)
    }

    /// The time of the user's next action, except for reads and writes of keys.
    #[must_use]
    pub fn next_action(&self) -> Option<VirtualTime> {
        let next = self.segment.inputs[self.place.inputs..].iter();
        let mut next = next.filter(|event| match &event.input {
            ExternalInput::Act(action) => !matches!(action, Action::Submit { .. }),
            _ => false,
        });
        next.next().map(|event| event.at.now)
    }

    /// What the page shows of this instant, with everything since the last frame.
    pub fn frame(&mut self) -> Frame {
        self.here.conductor.frame()
    }

    /// Hands the run over to the next host. Call this when the replay has reached the end.
    #[must_use]
    pub fn finish(self) -> Continued<N> {
        let Keyframe {
            conductor,
            mut machines,
            mut late,
            ..
        } = self.here;
        let owes = conductor.owes().into_iter();
        let machines = owes.map(|(store, owes)| {
            let machine = machines.remove(&store).unwrap_or_else(Machine::new);
            let (node, disk, mut writes) = machine.into_parts();
            let late = late.remove(&store);
            if let Some(write) = late.as_ref().and_then(|late| late.write.as_ref()) {
                // The next host gets this write with the late answer, and must not get it twice.
                writes.retain(|known| known.cycle != write.cycle);
            }
            let process = match (owes.load, node) {
                (Some(wants_image), _) => ContinuedProcess::Starts { wants_image },
                (None, Some(node)) => ContinuedProcess::Up(node),
                (None, None) if owes.is_alive => ContinuedProcess::Loaded,
                (None, None) => ContinuedProcess::Down,
            };
            if !matches!(process, ContinuedProcess::Up(_)) {
                // Writes of an earlier process are lost.
                writes.clear();
            }
            ContinuedMachine {
                store,
                incarnation: owes.incarnation,
                process,
                disk,
                writes,
                late,
            }
        });
        Continued {
            machines: machines.collect(),
            earlier: self.earlier.encode(),
            conductor,
        }
    }
}
