//! Installs a snapshot, replacing the region's state.
//!
//! The first transaction marks the region as *applying* and deletes the log and the old data.
//! Subsequent transactions write the data rows, and the last one marks the region as *normal*. The
//! region is blocked throughout.

use bytes::Bytes;
use serde::Serialize;
use types::{
    disk::RowOp,
    io::Stop,
    raft::{ConfState, LogPosition, Snapshot},
    store::{ColumnFamily, Region},
    view::{RegionChange, SnapshotState},
};

use super::{
    super::{Effect, Peer, PeerContext},
    Receiving, receive,
};
use crate::{
    Bug,
    contents::RegionRows,
    data::Data,
    rows::{PeerState, RegionState},
    sessions::Sessions,
    snapshot::Unpacked,
};

impl Peer {
    /// Starts installing a snapshot that Raft has accepted. The region claims its new range
    /// immediately; the rest of its state changes once all pairs are written.
    pub(in crate::peer) fn start_install(
        &mut self,
        snapshot: &Snapshot,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), Stop> {
        if let Some(installing) = &self.installing {
            panic!("{}: snapshot {} interrupts {}", self.region.id, snapshot.last, installing.last);
        }
        let received = self.receiving.take().filter(|received| received.last() == snapshot.last);
        let conf_state = snapshot.conf_state.clone();
        let mut installing = received
            .and_then(|received| Installing::new(*received, conf_state))
            .ok_or_else(|| Stop::InconsistentDisk {
            region: self.region.id,
            reason: "a validated snapshot cannot be read".to_owned(),
        })?;
        if self.rules.injects(Bug::SnapshotWithoutData) {
            installing.data = Data::default();
        }
        self.waiting.clear();
        // No snapshot is frozen, so one that replaces a frozen peer follows the rollback.
        self.merge.prepared = None;
        self.fail_pending_requests(snapshot.last.index, ctx);
        self.reject_overwritten_requests(snapshot.last, ctx);
        let mut ops = self.delete_data_ops();
        self.storage.reset(snapshot.last, snapshot.prefix_hash);
        ops.extend(self.storage.snapshot_reset_ops());
        ops.push(installing.region_state_op(self, PeerState::Applying));
        self.storage.stage_barrier(self.flushed, ops, ctx.cause);
        self.is_blocked = true;
        ctx.effects.push(Effect::RegionUpdated {
            before: self.region.clone(),
            after: installing.region.clone(),
        });
        self.installing = Some(Box::new(installing));
        Ok(())
    }

    /// Restarts an installation that was interrupted by a crash.
    pub(crate) fn restart_install(&mut self, installing: Installing, ctx: &PeerContext<'_>) {
        self.installing = Some(Box::new(installing));
        self.install_next_batch(ctx);
    }

    /// Stages the next batch of snapshot pairs. Returns `false` if none remain.
    pub(in crate::peer) fn install_next_batch(&mut self, ctx: &PeerContext<'_>) -> bool {
        let Some(mut installing) = self.installing.take() else {
            return false;
        };
        let has_more = !installing.is_written;
        if has_more {
            self.stage_batch(&mut installing, ctx);
        }
        self.installing = Some(installing);
        has_more
    }

    fn stage_batch(&mut self, installing: &mut Installing, ctx: &PeerContext<'_>) {
        let bytes = u64::from(ctx.options.snapshot_chunk_bytes);
        let after = installing.last_written.as_ref();
        let mut batch = installing.data.encode_next_batch(after, bytes);
        installing.written += batch.rows.len() as u64;
        installing.is_written = batch.is_last;
        let mut applied = self.flushed;
        if batch.is_last {
            let region = installing.region.id;
            applied = installing.last.index;
            batch.rows.extend(installing.sessions.flush_all(region));
            batch.rows.push(installing.region_state_op(self, PeerState::Normal));
            batch.rows.push(receive::delete_rows_op(region));
        }
        installing.last_written = batch.end.or(installing.last_written.take());
        self.storage.stage_barrier(applied, batch.rows, ctx.cause);
        self.is_blocked = true;
    }

    /// Makes the snapshot the region's current state once all of its rows are written.
    pub(in crate::peer) fn finish_install(&mut self, ctx: &mut PeerContext<'_>) {
        let Some(installing) = self.installing.take() else {
            return;
        };
        assert_eq!(
            installing.written,
            installing.data.len(),
            "{}: written pairs of snapshot {}",
            self.region.id,
            installing.last
        );
        self.region = installing.region;
        self.data = installing.data;
        self.sessions = installing.sessions;
        self.applied = installing.last.index;
        self.report_applied(ctx);
        self.report_region_change(RegionChange::Snapshot, ctx);
    }

    /// Returns the region metadata that defines this peer's key range, or `None` if the peer has no
    /// range. While a snapshot is being installed, the metadata comes from the snapshot.
    pub(crate) fn owned_region(&self) -> Option<&Region> {
        let region = self.installing.as_ref().map_or(&self.region, |installing| &installing.region);
        (!region.peers.is_empty()).then_some(region)
    }

    /// Returns the region from before the snapshot that is being installed, if any. No other peer
    /// may take its keys yet: this peer still reports that range, and deletes it when destroyed.
    pub(crate) fn region_being_replaced(&self) -> Option<&Region> {
        (self.installing.is_some() && self.is_initialized()).then_some(&self.region)
    }

    /// Returns the operations that delete this peer's data, including a partially installed
    /// snapshot. An uninitialized peer has no range and must delete nothing, because all data
    /// belongs to other regions.
    pub(crate) fn delete_data_ops(&self) -> Vec<RowOp> {
        let Region { start, end, .. } = &self.region;
        let mut ops =
            if self.is_initialized() { self.data.delete_range_ops(start, end) } else { Vec::new() };
        if let Some(installing) = &self.installing {
            let Region { start, end, .. } = &installing.region;
            ops.extend(installing.data.delete_range_ops(start, end));
        }
        ops
    }
}

/// A complete, verified snapshot whose pairs are being written to the data rows.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Installing {
    last: LogPosition,
    region: Region,
    conf_state: ConfState,
    data: Data,
    sessions: Sessions,
    /// The column family and key of the last key-value pair written.
    last_written: Option<(ColumnFamily, Bytes)>,
    /// The number of key-value pairs written so far.
    written: u64,
    /// Whether the final batch of key-value pairs has been staged for writing.
    is_written: bool,
}

impl Installing {
    /// Decodes a complete snapshot. Returns `None` if it is corrupt.
    pub(crate) fn new(receiving: Receiving, conf_state: ConfState) -> Option<Self> {
        let last = receiving.last();
        let Unpacked { region, data, sessions } = receiving.into_payload()?;
        Some(Self {
            last,
            region,
            conf_state,
            data,
            sessions,
            last_written: None,
            written: 0,
            is_written: false,
        })
    }

    /// Recovers the snapshot of a region in the `Applying` state after a restart. Returns `None` if
    /// its rows are inconsistent.
    pub(crate) fn from_rows(rows: &RegionRows) -> Option<Self> {
        let state = rows.region.as_ref()?;
        let receiving = Receiving::from_rows(rows.snapshot.clone()?, &rows.chunks)?;
        let matches_region = receiving.last() == rows.apply.as_ref()?.truncated
            && receiving.header().region == state.region;
        Self::new(receiving, state.conf_state.clone()).filter(|_| matches_region)
    }

    pub(crate) fn into_parts(self) -> (Data, Sessions) {
        (self.data, self.sessions)
    }

    /// The installation progress, for display in the UI.
    pub(crate) fn state(&self) -> SnapshotState {
        SnapshotState::Applying { last: self.last, moved: self.written, of: self.data.len() }
    }

    fn region_state_op(&self, peer: &Peer, state: PeerState) -> RowOp {
        peer.storage.region_state_op(RegionState {
            state,
            region: self.region.clone(),
            peer: peer.meta.id,
            conf_state: self.conf_state.clone(),
        })
    }
}
