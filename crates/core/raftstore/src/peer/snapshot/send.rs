//! A leader makes a snapshot, keeps it, and sends its chunks.

use raft::progress::{Progress, ProgressState};
use serde::Serialize;
use types::{
    id::PeerId,
    raft::{ConfState, LogIndex, LogPosition, Role, Snapshot},
    sorted::SortedMap,
    store::{PeerMeta, Region, RegionEpoch, TransferMessage},
    time::{ClockRate, StoreTime},
    view::SnapshotState,
};

use super::super::{Peer, PeerContext};
use crate::{
    rules::Carrier,
    sessions::Sessions,
    snapshot::{Chunk, Chunks, Head, Packer},
};

/// About this many bytes of a snapshot are encoded in one step at most, because all other work of
/// the store waits meanwhile.
const MADE_AT_ONCE: u64 = 128 << 10;
/// The limit for one step, in chunks.
const CHUNKS_AT_ONCE: u64 = 4;
/// The pause between two steps, in microseconds. The store does other work meanwhile.
const PAUSE_US: u64 = 1_000;
/// Minimum election timeouts until an unanswered offer counts as lost and is repeated. The receiver
/// responds at once, so this does not depend on its clock.
const OFFER_LOST_AFTER: u64 = 2;
/// Minimum election timeouts without a request until a running transfer counts as lost. The
/// receiver sends one request per timeout on its own clock, which may be the slowest.
const TRANSFER_LOST_AFTER: u64 = 2 * ClockRate::DRIFT_MAX;
/// How long a leader keeps a snapshot, or the entries after it, for a silent follower, in minimum
/// election timeouts. A follower that returns within this time continues where it stopped. A
/// running transfer keeps its snapshot until it counts as lost.
const KEPT_FOR: u64 = 4;

/// A snapshot that can be fetched.
#[derive(Debug, Clone, Serialize)]
struct Kept {
    /// The snapshot for Raft's message. Its data is the encoded `head`, which describes the
    /// payload.
    snapshot: Snapshot,
    head: Head,
    epoch: RegionEpoch,
    /// Not in the state hash, because the head has its checksum.
    #[serde(skip)]
    payload: Chunks,
    /// The tick at which it was made or a chunk of it was last asked for.
    used: u64,
    /// The newest chunk that each receiver was sent.
    sent: SortedMap<PeerId, SentCopy>,
}

/// A copy of a chunk that a receiver was sent.
#[derive(Debug, Clone, Copy, Serialize)]
struct SentCopy {
    /// The number of the chunk, and how many copies of it were lost before.
    copy: (u32, u32),
    /// How often it was asked for again.
    repeated: u32,
}

impl Kept {
    /// Whether the snapshot was recently made or had a chunk requested. An offer alone does not
    /// count: compaction must not wait for followers that refuse the snapshot.
    fn is_in_use(&self, ctx: &PeerContext<'_>) -> bool {
        !is_silent(self.used, KEPT_FOR, ctx)
    }

    /// Answers a request for a chunk. `None` if the receiver needs no answer.
    ///
    /// A chunk is sent again only if the receiver reports it lost. On a slow link, the receiver may
    /// repeat its request many times while the chunk travels, and more copies would fill the link.
    /// For the same reason, only repetitions 1, 2, 4, 8… get the short answer `Sent`.
    fn answer(&mut self, to: PeerId, copy: (u32, u32)) -> Option<TransferMessage> {
        let (nth, lost) = copy;
        if let Some(sent) = self.sent.get_mut(&to).filter(|sent| sent.copy == copy) {
            sent.repeated += 1;
            let is_due = sent.repeated.is_power_of_two();
            return is_due.then_some(TransferMessage::Sent { nth, lost });
        }
        let Chunk { bytes, crc } = self.payload.get(nth)?.clone();
        self.sent.insert(to, SentCopy { copy, repeated: 0 });
        Some(TransferMessage::Chunk { nth, bytes, crc })
    }
}

/// A snapshot that is being made.
#[derive(Debug, Clone, Serialize)]
struct Making {
    last: LogPosition,
    prefix_hash: u64,
    conf_state: ConfState,
    region: Region,
    /// When the next part is made.
    due: StoreTime,
    /// Not in the state hash, because `last` determines it.
    #[serde(skip)]
    packer: Packer,
}

impl Making {
    /// Makes the next part if it is due. Returns the payload once it is complete.
    fn step(&mut self, ctx: &PeerContext<'_>) -> Option<Chunks> {
        if ctx.now < self.due {
            return None;
        }
        self.due = ctx.now.plus(PAUSE_US);
        let chunks = CHUNKS_AT_ONCE * u64::from(ctx.options.snapshot_chunk_bytes);
        self.packer.step(MADE_AT_ONCE.min(chunks))
    }
}

/// A follower that was offered a snapshot.
#[derive(Debug, Clone, Copy, Serialize)]
struct Transfer {
    last: LogIndex,
    /// The tick of the offer, or of the last request for a chunk.
    heard: u64,
    /// Whether the follower has requested a chunk of this snapshot.
    is_running: bool,
}

/// The sender's side of snapshots.
#[derive(Debug, Clone, Default, Serialize)]
pub(in crate::peer) struct Sending {
    /// Followers that need a snapshot.
    wanted: Vec<PeerId>,
    making: Option<Box<Making>>,
    /// Snapshots that can be fetched, by their last index.
    kept: SortedMap<LogIndex, Kept>,
    /// Followers that were offered a snapshot and have not installed it yet.
    open: SortedMap<PeerId, Transfer>,
    /// Followers that installed a snapshot and lack the entries after it, with the tick of their
    /// last message.
    catching_up: SortedMap<PeerId, u64>,
}

impl Sending {
    /// When the next part of a snapshot is made.
    pub(in crate::peer) fn making_due(&self) -> Option<StoreTime> {
        self.making.as_ref().map(|making| making.due)
    }

    /// Whether no follower needs a snapshot, and none is kept.
    pub(in crate::peer) fn is_idle(&self) -> bool {
        self.wanted.is_empty()
            && self.kept.is_empty()
            && self.open.is_empty()
            && self.catching_up.is_empty()
    }

    /// Notes a message of a follower.
    pub(in crate::peer) fn heard(&mut self, from: PeerId, ticks: u64) {
        if let Some(heard) = self.catching_up.get_mut(&from) {
            *heard = ticks;
        }
    }

    /// The sender's state, for the page.
    pub(crate) fn state(&self) -> SnapshotState {
        if !self.wanted.is_empty() {
            return SnapshotState::Generating;
        }
        let Some((index, kept)) = self.kept.last_key_value() else {
            return SnapshotState::Idle;
        };
        let receivers = self.open.values().filter(|open| open.last == *index);
        SnapshotState::Sending {
            last: kept.snapshot.last,
            chunks: kept.head.chunks(),
            receivers: u32::try_from(receivers.count()).unwrap_or(u32::MAX),
        }
    }
}

impl Peer {
    /// Notes which followers need a snapshot.
    pub(in crate::peer) fn want_snapshots(&mut self, followers: impl Iterator<Item = PeerId>) {
        for to in followers {
            if !self.sending.wanted.contains(&to) {
                self.sending.wanted.push(to);
            }
        }
    }

    /// Sends the snapshots that Raft wants: one that is kept and still valid, or a new one. A new
    /// one is made in parts, from the state at its beginning.
    pub(in crate::peer) fn provide_snapshots(&mut self, ctx: &PeerContext<'_>) {
        let raft = &self.raft;
        let waits = |to: PeerId| {
            let mut followers = raft.progress();
            followers.any(|follower| follower.id() == to && follower.lacks_snapshot())
        };
        self.sending.wanted.retain(|to| waits(*to));
        if self.sending.wanted.is_empty() {
            self.sending.making = None;
            return;
        }
        let needed = self.snapshot_needed();
        let last = self
            .find_snapshot(needed, ctx)
            .or_else(|| self.make_snapshot(needed, ctx));
        if last.is_none() && self.sending.making.is_some() {
            return;
        }
        let kept = last.and_then(|last| self.sending.kept.get(&last));
        for to in std::mem::take(&mut self.sending.wanted) {
            let Some(kept) = kept else {
                self.raft.report_snapshot(to, false);
                continue;
            };
            if self.raft.send_snapshot(to, kept.snapshot.clone()).is_ok() {
                let transfer = Transfer {
                    last: kept.snapshot.last.index,
                    heard: ctx.ticks,
                    // A repeated offer does not trigger a new request.
                    is_running: kept.sent.contains_key(&to),
                };
                self.sending.open.insert(to, transfer);
            }
        }
    }

    /// A snapshot must have at least this last index to help every waiting follower.
    fn snapshot_needed(&self) -> LogIndex {
        let waits = |follower: &&Progress| self.sending.wanted.contains(&follower.id());
        let waiting = self.raft.progress().filter(waits);
        waiting.map(Progress::next).max().unwrap_or_default()
    }

    /// The last index of the newest snapshot, if it is still valid. A change of the region makes it
    /// invalid: after a split, its range may overlap another region on the receiver's store.
    fn find_snapshot(&self, needed: LogIndex, ctx: &PeerContext<'_>) -> Option<LogIndex> {
        let (last, kept) = self.sending.kept.last_key_value()?;
        let is_current = kept.is_in_use(ctx)
            && kept.epoch == self.region.epoch
            && kept.snapshot.conf_state == *self.raft.conf_state()
            && *last >= self.raft.log().truncated().index.max(needed);
        is_current.then_some(*last)
    }

    /// Continues to make a snapshot. Returns its last index once it is complete.
    fn make_snapshot(&mut self, needed: LogIndex, ctx: &PeerContext<'_>) -> Option<LogIndex> {
        let epoch = self.region.epoch;
        let begun = self.sending.making.take();
        let is_of_use =
            |making: &Making| making.region.epoch == epoch && making.last.index >= needed;
        let begun = begun.filter(|making| is_of_use(making));
        let mut making = begun.or_else(|| self.begin_snapshot(ctx))?;
        let Some(payload) = making.step(ctx) else {
            self.sending.making = Some(making);
            return None;
        };
        let (last, epoch) = (making.last, making.region.epoch);
        let head = Head::of(making.region, &payload);
        let snapshot = Snapshot {
            last,
            conf_state: making.conf_state,
            prefix_hash: making.prefix_hash,
            data: head.encode(),
        };
        let kept = Kept {
            snapshot,
            head,
            epoch,
            payload,
            used: ctx.ticks,
            sent: SortedMap::new(),
        };
        self.sending.kept.insert(last.index, kept);
        Some(last.index)
    }

    fn begin_snapshot(&self, ctx: &PeerContext<'_>) -> Option<Box<Making>> {
        let log = self.raft.log();
        let index = self.applied;
        let term = log.term(index)?;
        let chunk_bytes = ctx.options.snapshot_chunk_bytes;
        let none = Sessions::default();
        let sessions = if (self.rules.carries_sessions)(Carrier::Snapshot) {
            &self.sessions
        } else {
            &none
        };
        Some(Box::new(Making {
            last: LogPosition { index, term },
            prefix_hash: log.prefix_hash(index)?,
            conf_state: self.raft.conf_state().clone(),
            region: self.region.clone(),
            due: ctx.now,
            packer: Packer::of(&self.region, &self.data, sessions, chunk_bytes),
        }))
    }

    /// Answers a request for a chunk, even if this peer is no longer leader: applied entries stay
    /// valid.
    pub(crate) fn serve_chunk(
        &mut self,
        to: PeerMeta,
        last: LogPosition,
        copy: (u32, u32),
        ctx: &mut PeerContext<'_>,
    ) {
        self.drop_outdated(to.id, last, copy);
        let has_chunk =
            |kept: &&mut Kept| kept.snapshot.last == last && copy.0 < kept.head.chunks();
        let kept = self.sending.kept.get_mut(&last.index).filter(has_chunk);
        let transfer = self.sending.open.get_mut(&to.id);
        let transfer = transfer.filter(|transfer| transfer.last == last.index);
        let answer = if let Some(kept) = kept {
            kept.used = ctx.ticks;
            if let Some(transfer) = transfer {
                transfer.heard = ctx.ticks;
                transfer.is_running = true;
            }
            kept.answer(to.id, copy)
        } else {
            if transfer.is_some() {
                self.sending.open.remove(&to.id);
                self.raft.report_snapshot(to.id, false);
            }
            Some(TransferMessage::Gone)
        };
        if let Some(answer) = answer {
            self.send_transfer_message(to, last, answer, ctx);
        }
    }

    /// Drops an outdated snapshot if its only receiver lost the first chunk. No progress is wasted,
    /// and the receiver gets a newer snapshot, so it needs fewer entries afterwards. This helps
    /// when many regions queue for a slow link.
    fn drop_outdated(&mut self, to: PeerId, last: LogPosition, (nth, lost): (u32, u32)) {
        let Sending { kept, open, .. } = &mut self.sending;
        let fetches = |transfer: &Transfer| transfer.last == last.index;
        let is_only = open.get(&to).is_some_and(fetches)
            && open.values().filter(|transfer| fetches(transfer)).count() == 1;
        if nth == 0 && lost > 0 && is_only && last.index < self.applied {
            kept.remove(&last.index);
        }
    }

    /// Closes transfers that have arrived or are lost, and drops snapshots that are no longer
    /// needed.
    pub(in crate::peer) fn watch_snapshots(&mut self, ctx: &PeerContext<'_>) {
        if self.raft.role() == Role::Leader {
            self.close_transfers(ctx);
            self.watch_catching_up(ctx);
        } else {
            self.sending.open.clear();
            self.sending.wanted.clear();
            self.sending.catching_up.clear();
        }
        let truncated = self.raft.log().truncated().index;
        let Sending { kept, open, .. } = &mut self.sending;
        kept.retain(|last, kept| {
            let is_open = open.values().any(|transfer| transfer.last == *last);
            *last >= truncated && (is_open || kept.is_in_use(ctx))
        });
    }

    fn close_transfers(&mut self, ctx: &PeerContext<'_>) {
        let (mut lost, mut arrived) = (Vec::new(), Vec::new());
        let Sending {
            kept,
            open,
            catching_up,
            ..
        } = &mut self.sending;
        let raft = &self.raft;
        open.retain(|to, transfer| {
            let follower = raft.progress().find(|follower| follower.id() == *to);
            let is_open = follower.is_some_and(waits_for_arrival);
            if !is_open {
                // The snapshot has arrived, so the follower sends no more requests.
                arrived.push(transfer.last);
                catching_up.insert(*to, ctx.ticks);
                return false;
            }
            let timeouts = if transfer.is_running {
                TRANSFER_LOST_AFTER
            } else {
                OFFER_LOST_AFTER
            };
            let is_lost = is_silent(transfer.heard, timeouts, ctx);
            if is_lost {
                lost.push(*to);
            }
            !is_lost
        });
        for last in arrived {
            if open.values().all(|transfer| transfer.last != last) {
                kept.remove(&last);
            }
        }
        for to in lost {
            self.raft.report_snapshot(to, false);
        }
    }

    /// Forgets followers that have every entry or need another snapshot, and those that are silent.
    fn watch_catching_up(&mut self, ctx: &PeerContext<'_>) {
        let log = self.raft.log();
        let sent_from_log = log.truncated().index..log.last_index();
        self.sending.catching_up.retain(|id, heard| {
            let mut followers = self.raft.progress();
            let follower = followers.find(|follower| follower.id() == *id);
            let lacks = |follower: &Progress| sent_from_log.contains(&follower.matched());
            !is_silent(*heard, KEPT_FOR, ctx) && follower.is_some_and(lacks)
        });
    }

    /// The log must be kept after this index, if there is one. A follower needs these entries after
    /// the snapshot that it fetches or has just installed.
    pub(in crate::peer) fn log_needed_after(&self) -> Option<LogIndex> {
        let Sending {
            kept,
            making,
            catching_up,
            ..
        } = &self.sending;
        let catches_up = |follower: &&Progress| catching_up.contains_key(&follower.id());
        let matched = self.raft.progress().filter(catches_up);
        let making = making.iter().map(|making| making.last.index);
        let ends = kept.keys().copied().chain(making);
        ends.chain(matched.map(Progress::matched)).min()
    }
}

/// Whether `timeouts` minimum election timeouts have passed since the tick `since`.
fn is_silent(since: u64, timeouts: u64, ctx: &PeerContext<'_>) -> bool {
    ctx.ticks.saturating_sub(since) >= timeouts * u64::from(ctx.options.election_ticks)
}

fn waits_for_arrival(follower: &Progress) -> bool {
    matches!(follower.state(), ProgressState::Snapshot { last: Some(_) })
}
