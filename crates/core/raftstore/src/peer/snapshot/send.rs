//! The sending side of a snapshot transfer: the leader generates, caches and serves the chunks.

use raft::progress::{Progress, ProgressState};
use serde::Serialize;
use types::{
    data::DataSummary,
    id::PeerId,
    raft::{ConfState, LogIndex, LogPosition, Role, Snapshot},
    sorted::SortedMap,
    store::{PeerMeta, Region, RegionEpoch, TransferMessage},
    time::{ClockRate, StoreTime},
    view::SnapshotState,
};

use super::super::{Peer, PeerContext, merge::SnapshotPoint};
use crate::snapshot::{Chunk, Chunks, Header, Packer};

/// The approximate maximum number of bytes encoded in one snapshot generation step. Encoding blocks
/// the whole store.
const MAX_GENERATION_STEP_BYTES: u64 = 128 << 10;
/// The maximum number of chunks encoded in one snapshot generation step.
const MAX_GENERATION_STEP_CHUNKS: u64 = 4;
/// The pause between snapshot generation steps, in microseconds, which lets the store do other
/// work.
const GENERATION_STEP_PAUSE_US: u64 = 1_000;
/// How long to wait before resending an unanswered snapshot message, in minimum election timeouts.
/// The receiver responds without waiting for a timer, so this timeout needs no margin for clock
/// drift.
const OFFER_EXPIRY_ELECTION_TIMEOUTS: u64 = 2;
/// How long the sender waits for the next chunk request before it fails the transfer, in minimum
/// election timeouts. The receiver retries once per election timeout, but its clock may be slower
/// than the sender's.
const TRANSFER_EXPIRY_ELECTION_TIMEOUTS: u64 = 2 * ClockRate::MAX_DRIFT_FACTOR;
/// How long a leader retains a snapshot, or the entries after it, for an unresponsive follower, in
/// minimum election timeouts. A follower that returns in time resumes where it left off. A running
/// transfer retains its snapshot until the transfer times out.
const RETENTION_ELECTION_TIMEOUTS: u64 = 4;

/// A cached snapshot that followers can fetch.
#[derive(Debug, Clone, Serialize)]
struct CachedSnapshot {
    /// The snapshot for Raft's message. Its data is the encoded `header`, which describes the
    /// payload.
    snapshot: Snapshot,
    header: Header,
    epoch: RegionEpoch,
    /// The encoded chunks. They are excluded from the state hash because the header contains their
    /// checksum.
    #[serde(skip)]
    payload: Chunks,
    #[serde(skip)]
    contents: DataSummary,
    /// The tick at which the snapshot was generated or a chunk was last requested.
    last_used: u64,
    /// The latest chunk sent to each receiver.
    sent: SortedMap<PeerId, SentCopy>,
}

/// One transmission of a chunk to a receiver.
#[derive(Debug, Clone, Copy, Serialize)]
struct SentCopy {
    copy: ChunkCopy,
    /// The number of duplicate requests received since this transmission.
    repeated: u32,
}

/// Identifies one transmission of a chunk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct ChunkCopy {
    /// The chunk index.
    pub(crate) nth: u32,
    /// The number of earlier copies that were lost.
    pub(crate) lost: u32,
}

impl CachedSnapshot {
    /// Whether the snapshot was recently generated or a follower recently requested one of its
    /// chunks. Offering it to a follower does not count as use, because compaction must not wait
    /// for followers that reject the snapshot.
    fn is_in_use(&self, ctx: &PeerContext<'_>) -> bool {
        !has_timed_out(self.last_used, RETENTION_ELECTION_TIMEOUTS, ctx)
    }

    /// Returns the response to a chunk request, or `None` if no response is needed.
    ///
    /// A chunk is resent only if the receiver reports it lost. On a slow link, the receiver may
    /// retry many times while the chunk is in flight, and extra copies would saturate the link. For
    /// the same reason, only retries 1, 2, 4, 8 and so on get the short `Sent` response.
    fn respond_to_chunk_request(&mut self, to: PeerId, copy: ChunkCopy) -> Option<TransferMessage> {
        let ChunkCopy { nth, lost } = copy;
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

/// A snapshot that is being generated.
#[derive(Debug, Clone, Serialize)]
struct Generation {
    last: LogPosition,
    prefix_hash: u64,
    conf_state: ConfState,
    region: Region,
    /// When the next generation step is due.
    due: StoreTime,
    /// The payload encoder. It is excluded from the state hash because `last` determines the
    /// payload.
    #[serde(skip)]
    packer: Packer,
    #[serde(skip)]
    contents: DataSummary,
}

impl Generation {
    /// Runs the next generation step if it is due. Returns the payload once it is complete.
    fn step(&mut self, ctx: &PeerContext<'_>) -> Option<Chunks> {
        if ctx.now < self.due {
            return None;
        }
        self.due = ctx.now.plus(GENERATION_STEP_PAUSE_US);
        let chunks = MAX_GENERATION_STEP_CHUNKS * u64::from(ctx.options.snapshot_chunk_bytes);
        self.packer.step(MAX_GENERATION_STEP_BYTES.min(chunks))
    }
}

/// A transfer to a follower that was offered a snapshot.
#[derive(Debug, Clone, Copy, Serialize)]
struct Transfer {
    last: LogIndex,
    /// The tick of the offer, or of the last request for a chunk.
    last_contact: u64,
    /// Whether the follower has requested a chunk of this snapshot.
    is_running: bool,
}

/// The sender's snapshot state.
#[derive(Debug, Clone, Default, Serialize)]
pub(in crate::peer) struct Sending {
    /// Followers that need a snapshot.
    wanted: Vec<PeerId>,
    generation: Option<Box<Generation>>,
    /// Cached snapshots, keyed by last index.
    cached: SortedMap<LogIndex, CachedSnapshot>,
    /// Followers that were offered a snapshot and have not installed it yet.
    transfers: SortedMap<PeerId, Transfer>,
    /// Followers that installed a snapshot but still lack the entries after it. The value is the
    /// tick of the follower's last message.
    catching_up: SortedMap<PeerId, u64>,
}

impl Sending {
    /// When the next snapshot generation step is due.
    pub(in crate::peer) fn generation_step_deadline(&self) -> Option<StoreTime> {
        self.generation.as_ref().map(|generation| generation.due)
    }

    /// Whether no snapshot is requested, cached or being transferred, and no follower is catching
    /// up after one.
    pub(in crate::peer) fn is_idle(&self) -> bool {
        self.wanted.is_empty()
            && self.cached.is_empty()
            && self.transfers.is_empty()
            && self.catching_up.is_empty()
    }

    /// Records that a message from `from` arrived at tick `ticks`, if that follower is catching up
    /// after a snapshot.
    pub(in crate::peer) fn record_contact(&mut self, from: PeerId, ticks: u64) {
        if let Some(last_contact) = self.catching_up.get_mut(&from) {
            *last_contact = ticks;
        }
    }

    /// The sender's status, for display in the UI.
    pub(crate) fn state(&self) -> SnapshotState {
        if !self.wanted.is_empty() {
            return SnapshotState::Generating;
        }
        let Some((index, cached)) = self.cached.last_key_value() else {
            return SnapshotState::Idle;
        };
        let receivers = self.transfers.values().filter(|transfer| transfer.last == *index);
        SnapshotState::Sending {
            last: cached.snapshot.last,
            chunks: cached.header.chunk_count(),
            receivers: u32::try_from(receivers.count()).unwrap_or(u32::MAX),
        }
    }
}

impl Peer {
    /// Records the followers that need a snapshot.
    pub(in crate::peer) fn queue_snapshot_requests(
        &mut self,
        followers: impl Iterator<Item = PeerId>,
    ) {
        for to in followers {
            if !self.sending.wanted.contains(&to) {
                self.sending.wanted.push(to);
            }
        }
    }

    /// Sends the snapshots that Raft requested, reusing a cached one if it is still valid.
    /// Otherwise generates one incrementally, from the state at the time generation started.
    pub(in crate::peer) fn provide_snapshots(&mut self, ctx: &PeerContext<'_>) {
        self.sending.wanted.retain(|to| {
            self.raft
                .progress()
                .any(|follower| follower.id() == *to && follower.is_awaiting_snapshot())
        });
        if self.sending.wanted.is_empty() {
            self.sending.generation = None;
            return;
        }
        let needed = self.min_snapshot_index();
        let last =
            self.find_cached_snapshot(needed, ctx).or_else(|| self.generate_snapshot(needed, ctx));
        if last.is_none() && self.sending.generation.is_some() {
            return;
        }
        let cached = last.and_then(|last| self.sending.cached.get(&last));
        for to in std::mem::take(&mut self.sending.wanted) {
            let Some(cached) = cached else {
                self.raft.report_snapshot(to, false);
                continue;
            };
            if self.raft.send_snapshot(to, cached.snapshot.clone()).is_ok() {
                let transfer = Transfer {
                    last: cached.snapshot.last.index,
                    last_contact: ctx.ticks,
                    // A follower that is already fetching this snapshot does not respond to a
                    // repeated offer, so treat its transfer as running.
                    is_running: cached.sent.contains_key(&to),
                };
                self.sending.transfers.insert(to, transfer);
            }
        }
    }

    /// The contents of the cached snapshot that ends at `last`.
    pub(crate) fn snapshot_contents(&self, last: LogIndex) -> Option<&DataSummary> {
        self.sending.cached.get(&last).map(|cached| &cached.contents)
    }

    /// The minimum last index that a snapshot needs in order to serve every waiting follower.
    fn min_snapshot_index(&self) -> LogIndex {
        self.raft
            .progress()
            .filter(|follower| self.sending.wanted.contains(&follower.id()))
            .map(Progress::min_snapshot_index)
            .max()
            .unwrap_or_default()
    }

    /// Returns the last index of the newest cached snapshot if it is still valid. Any region change
    /// invalidates it: after a split, its range may overlap another region on the receiver's store.
    fn find_cached_snapshot(&self, needed: LogIndex, ctx: &PeerContext<'_>) -> Option<LogIndex> {
        let (last, cached) = self.sending.cached.last_key_value()?;
        let is_current = cached.epoch == self.snapshot_point().epoch
            && cached.snapshot.conf_state == *self.raft.conf_state();
        let is_recent_enough = *last >= self.raft.log().truncated().index.max(needed);
        (cached.is_in_use(ctx) && is_current && is_recent_enough).then_some(*last)
    }

    /// Advances snapshot generation. Returns the snapshot's last index once it is complete.
    fn generate_snapshot(&mut self, needed: LogIndex, ctx: &PeerContext<'_>) -> Option<LogIndex> {
        let SnapshotPoint { index, epoch } = self.snapshot_point();
        let ongoing = self.sending.generation.take();
        // A frozen region cannot take a manual snapshot that is ahead of the follower's log.
        if self.merge.prepared.is_some() && index < needed {
            return None;
        }
        let mut generation = ongoing
            .filter(|generation| {
                generation.region.epoch == epoch && generation.last.index >= needed
            })
            .or_else(|| self.start_snapshot_generation(ctx))?;
        let Some(payload) = generation.step(ctx) else {
            self.sending.generation = Some(generation);
            return None;
        };
        let last = generation.last;
        let epoch = generation.region.epoch;
        let header = Header::new(generation.region, &payload);
        let snapshot = Snapshot {
            last,
            conf_state: generation.conf_state,
            prefix_hash: generation.prefix_hash,
            data: header.encode(),
        };
        let cached = CachedSnapshot {
            snapshot,
            header,
            epoch,
            payload,
            contents: generation.contents,
            last_used: ctx.ticks,
            sent: SortedMap::new(),
        };
        self.sending.cached.insert(last.index, cached);
        Some(last.index)
    }

    fn start_snapshot_generation(&self, ctx: &PeerContext<'_>) -> Option<Box<Generation>> {
        let log = self.raft.log();
        let SnapshotPoint { index, epoch } = self.snapshot_point();
        let region = Region { epoch, ..self.region.clone() };
        let term = log.term(index)?;
        let chunk_bytes = ctx.options.snapshot_chunk_bytes;
        Some(Box::new(Generation {
            last: LogPosition { index, term },
            prefix_hash: log.prefix_hash(index)?,
            conf_state: self.raft.conf_state().clone(),
            due: ctx.now,
            contents: self.data.summary(),
            packer: Packer::new(&region, &self.data, &self.sessions, chunk_bytes),
            region,
        }))
    }

    /// Serves a chunk request even if this peer is no longer the leader, because applied state
    /// remains valid.
    pub(crate) fn serve_chunk(
        &mut self,
        to: PeerMeta,
        last: LogPosition,
        copy: ChunkCopy,
        ctx: &mut PeerContext<'_>,
    ) {
        self.record_chunk_request(to.id);
        self.drop_outdated_snapshot(to.id, last, copy);
        let has_chunk = |cached: &&mut CachedSnapshot| {
            cached.snapshot.last == last && copy.nth < cached.header.chunk_count()
        };
        let cached = self.sending.cached.get_mut(&last.index).filter(has_chunk);
        let transfer =
            self.sending.transfers.get_mut(&to.id).filter(|transfer| transfer.last == last.index);
        let response = if let Some(cached) = cached {
            cached.last_used = ctx.ticks;
            if let Some(transfer) = transfer {
                transfer.last_contact = ctx.ticks;
                transfer.is_running = true;
            }
            cached.respond_to_chunk_request(to.id, copy)
        } else {
            if transfer.is_some() {
                self.sending.transfers.remove(&to.id);
                self.raft.report_snapshot(to.id, false);
            }
            Some(TransferMessage::Gone)
        };
        if let Some(response) = response {
            self.send_transfer_message(to, last, response, ctx);
        }
    }

    /// Drops a cached snapshot that is behind the applied index if its first chunk was lost on the
    /// way to its only receiver. The receiver has made no progress yet, and needs fewer entries
    /// after a newer snapshot. This helps when many regions queue for a slow link.
    fn drop_outdated_snapshot(&mut self, to: PeerId, last: LogPosition, copy: ChunkCopy) {
        let Sending { cached, transfers, .. } = &mut self.sending;
        let is_fetching = |transfer: &Transfer| transfer.last == last.index;
        let is_only = transfers.get(&to).is_some_and(is_fetching)
            && transfers.values().filter(|transfer| is_fetching(transfer)).count() == 1;
        let is_first_chunk_lost = copy.nth == 0 && copy.lost > 0;
        if is_first_chunk_lost && is_only && last.index < self.applied {
            cached.remove(&last.index);
        }
    }

    /// Closes completed and timed-out transfers, and drops snapshots that are no longer needed.
    pub(in crate::peer) fn check_snapshot_transfers(&mut self, ctx: &PeerContext<'_>) {
        if self.raft.role() == Role::Leader {
            self.close_finished_transfers(ctx);
            self.prune_catching_up_followers(ctx);
        } else {
            self.sending.transfers.clear();
            self.sending.wanted.clear();
            self.sending.catching_up.clear();
        }
        let truncated = self.raft.log().truncated().index;
        let Sending { cached, transfers, .. } = &mut self.sending;
        cached.retain(|last, cached| {
            let is_open = transfers.values().any(|transfer| transfer.last == *last);
            *last >= truncated && (is_open || cached.is_in_use(ctx))
        });
    }

    fn close_finished_transfers(&mut self, ctx: &PeerContext<'_>) {
        let mut lost = Vec::new();
        let mut arrived = Vec::new();
        let Sending { cached, transfers, catching_up, .. } = &mut self.sending;
        let raft = &self.raft;
        transfers.retain(|to, transfer| {
            let follower = raft.progress().find(|follower| follower.id() == *to);
            let is_open = follower.is_some_and(is_awaiting_snapshot);
            if !is_open {
                // The follower has received the whole snapshot, so it will request no more chunks.
                arrived.push(transfer.last);
                catching_up.insert(*to, ctx.ticks);
                return false;
            }
            let timeouts = if transfer.is_running {
                TRANSFER_EXPIRY_ELECTION_TIMEOUTS
            } else {
                OFFER_EXPIRY_ELECTION_TIMEOUTS
            };
            let is_lost = has_timed_out(transfer.last_contact, timeouts, ctx);
            if is_lost {
                lost.push(*to);
            }
            !is_lost
        });
        for last in arrived {
            if transfers.values().all(|transfer| transfer.last != last) {
                cached.remove(&last);
            }
        }
        for to in lost {
            self.raft.report_snapshot(to, false);
        }
    }

    /// Stops tracking followers that have caught up, need another snapshot, or are unresponsive.
    fn prune_catching_up_followers(&mut self, ctx: &PeerContext<'_>) {
        let log = self.raft.log();
        let sent_from_log = log.truncated().index..log.last_index();
        self.sending.catching_up.retain(|id, last_contact| {
            let is_behind = self
                .raft
                .progress()
                .find(|follower| follower.id() == *id)
                .is_some_and(|follower| sent_from_log.contains(&expected_last_index(follower)));
            is_behind && !has_timed_out(*last_contact, RETENTION_ELECTION_TIMEOUTS, ctx)
        });
    }

    /// Returns the index after which log entries must be retained for followers that are fetching a
    /// snapshot or have just installed one. Returns `None` if no entries are needed.
    pub(in crate::peer) fn log_retention_index(&self) -> Option<LogIndex> {
        let Sending { cached, generation, catching_up, .. } = &self.sending;
        let followers = self
            .raft
            .progress()
            .filter(|follower| catching_up.contains_key(&follower.id()))
            .map(expected_last_index);
        let generating = generation.as_ref().map(|generation| generation.last.index);
        cached.keys().copied().chain(generating).chain(followers).min()
    }
}

/// Whether `timeouts` minimum election timeouts have passed since the tick `since`.
fn has_timed_out(since: u64, timeouts: u64, ctx: &PeerContext<'_>) -> bool {
    ctx.ticks.saturating_sub(since) >= timeouts * u64::from(ctx.options.election_ticks)
}

/// The index after which the follower needs entries. If the acknowledgment of a snapshot is lost,
/// the match index is still the one from before the snapshot, and the leader probes at its end.
fn expected_last_index(follower: &Progress) -> LogIndex {
    match follower.state() {
        ProgressState::Probe { .. } => follower.next().prev(),
        ProgressState::Replicate | ProgressState::Snapshot { .. } => follower.matched(),
    }
}

fn is_awaiting_snapshot(follower: &Progress) -> bool {
    matches!(follower.state(), ProgressState::Snapshot { last: Some(_) })
}
