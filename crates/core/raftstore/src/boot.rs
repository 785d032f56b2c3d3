//! Store startup: bootstrapping an empty disk and recovering from an existing one.

use std::sync::Arc;

use bytes::Bytes;
use raft::{Config, Lease, Limits, RawNode, Restored};
use types::{
    codec,
    disk::{DISK_VERSION, DiskImage, DiskWrite, RowKey, Table},
    event::EventId,
    id::{RegionId, StoreId, WriteSeq},
    io::{BootConfig, Output, Stop},
    raft::{ConfState, Entry, EntryBrief},
    sorted::SortedMap,
    store::{ColumnFamily, PeerMeta},
    time::StoreTime,
    view::{Fact, FactBody},
};

use crate::{
    Bug,
    contents::{Contents, RegionRows},
    data::Data,
    peer::{
        InitialState, Peer, needs_lease,
        snapshot::{self, Installing, Receiving},
    },
    rows::{self, Content, PeerState, RegionState, StoreIdent},
    rule_registry::RuleRegistry,
    sessions::Sessions,
    storage::{self, PeerStorage},
    store::Store,
};

/// The ratio of the minimum election timeout to the leader lease. A follower rejects vote requests
/// for that timeout after a message from its leader, and the lease must expire first. With clock
/// drift, a clock runs at between 0.5 and 2 times the true rate, so a follower's clock can be 4
/// times as fast as the leader's.
const LEASE_DIVISOR: u64 = 4;

/// How many appends of the maximum size fill the flow control window.
const FULL_APPENDS_PER_WINDOW: usize = 4;

impl Store {
    /// Starts a store from its disk image. Clears `output` first.
    ///
    /// If the disk is empty, `output` receives the bootstrap write (number 1) with the store's
    /// identity and the first region. The store sends nothing until that write is durable.
    ///
    /// # Errors
    ///
    /// Returns a [`Stop`] if the disk is corrupt, inconsistent, owned by another store, or in a
    /// newer format. Nothing is written in that case.
    ///
    /// # Panics
    ///
    /// If `options.tick_us` is zero.
    pub fn boot(
        config: &BootConfig,
        image: &DiskImage,
        now: StoreTime,
        event: EventId,
        output: &mut Output,
    ) -> Result<Self, Stop> {
        Self::boot_with_registry(config, RuleRegistry::default(), image, now, event, output)
    }

    /// Like [`Store::boot`], but looks up injected bugs in `rule_registry`.
    ///
    /// # Errors
    ///
    /// See [`Store::boot`].
    ///
    /// # Panics
    ///
    /// See [`Store::boot`].
    pub fn boot_with_registry(
        config: &BootConfig,
        rule_registry: RuleRegistry,
        image: &DiskImage,
        now: StoreTime,
        event: EventId,
        output: &mut Output,
    ) -> Result<Self, Stop> {
        assert!(config.options.tick_us > 0, "tick_us is zero");
        output.clear();
        let mut store = Self::empty(config, rule_registry, now, event);
        store.select_rules(config.rules.as_deref());
        let mut write = None;
        if image.rows.is_empty() {
            write = Some(store.bootstrap(config)?);
        } else {
            store.load_image(image)?;
        }
        store.report_started_peers(output);
        if store.rules_name.is_some() {
            store.report_active_rules(output);
        }
        let result = store.start_peers(output);
        store.finish_output(result, output);
        match output.stop.take() {
            Some(stop) => Err(stop),
            None => {
                output.write = write.map(Arc::new).or(output.write.take());
                Ok(store)
            }
        }
    }

    fn bootstrap(&mut self, config: &BootConfig) -> Result<DiskWrite, Stop> {
        let ident = StoreIdent { version: DISK_VERSION, store: self.id };
        let mut ops = vec![storage::put_row_op(RowKey::StoreIdent, &Content::StoreIdent(ident))];
        let region = &config.first_region;
        if let Some(meta) = region.peer_on(self.id) {
            let state = InitialState {
                region: region.clone(),
                storage: PeerStorage::bootstrap(region.id, &self.options.dialect),
                data: Data::default(),
                sessions: Sessions::default(),
            };
            let peer = make_peer(self, meta, state, Vec::new(), None)?;
            ops.extend(peer.storage.bootstrap_ops(peer.region_state(PeerState::Normal)));
            self.ranges.insert(region);
            self.peers.insert(region.id, peer);
        }
        let seq = WriteSeq::new(1);
        self.begin_bootstrap_write(seq);
        ops.push(storage::put_row_op(RowKey::LastWrite, &Content::LastWrite(seq)));
        Ok(DiskWrite { seq, ops })
    }

    fn load_image(&mut self, image: &DiskImage) -> Result<(), Stop> {
        let contents = Contents::read(image)?;
        let ident = contents.ident.ok_or_else(|| Stop::CorruptRow {
            table: Table::Meta,
            reason: "the store ident row is missing".to_owned(),
        })?;
        if ident.store != self.id {
            return Err(Stop::ForeignDisk { found: ident.store, expected: self.id });
        }
        self.written = rows::last_write(image)?;
        self.durable = self.written;
        self.load_ranges(&contents)?;
        let mut data = self.group_data_by_region(&contents)?;
        for (id, rows) in contents.regions {
            let data = data.remove(&id).unwrap_or_default();
            self.load_region(id, rows, data)?;
        }
        Ok(())
    }

    fn load_ranges(&mut self, contents: &Contents) -> Result<(), Stop> {
        for rows in contents.regions.values() {
            let Some(state) = &rows.region else { continue };
            if !state.state.has_range() {
                continue;
            }
            let region = &state.region;
            if let Some(other) = self.ranges.overlapping(&region.start, &region.end).next() {
                return Err(inconsistency_error(region.id, format!("it overlaps {other}")));
            }
            self.ranges.insert(region);
        }
        Ok(())
    }

    fn group_data_by_region(&self, contents: &Contents) -> Result<SortedMap<RegionId, Data>, Stop> {
        let mut region_data: SortedMap<RegionId, Data> = SortedMap::new();
        for ((cf, key), value) in &contents.data {
            let region = self.ranges.find(key).ok_or_else(|| stray_key_error(*cf, key))?;
            let data = region_data.entry(region).or_default();
            data.load(*cf, key, value.clone());
        }
        Ok(region_data)
    }

    fn load_region(&mut self, id: RegionId, rows: RegionRows, data: Data) -> Result<(), Stop> {
        let (storage, entries) = match &rows.region {
            Some(RegionState { state, .. }) if state.is_tombstone() => {
                let tombstone = rows.region.expect("matched as Some");
                self.tombstones.insert(id, tombstone);
                return Ok(());
            }
            Some(_) => PeerStorage::load(id, &rows)?,
            None => {
                let reason = "its region state row is missing".to_owned();
                return Err(inconsistency_error(id, reason));
            }
        };
        let snapshot = StoredSnapshot::from_rows(id, &rows)?;
        let row = rows.region.expect("matched as Some");
        let mut sessions = Sessions::default();
        for (client, session) in rows.sessions {
            sessions.load(client, session);
        }
        let meta = row.region.peer_on(self.id).filter(|_| row.state.has_range());
        let (meta, conf_state) = match (meta, row.state) {
            (Some(meta), _) => (meta, Some(row.conf_state)),
            (None, PeerState::Uninitialized) => (PeerMeta { id: row.peer, store: self.id }, None),
            (None, _) => return Err(missing_peer_error(id, self.id)),
        };
        let state = InitialState { region: row.region, storage, data, sessions };
        let mut peer = make_peer(self, meta, state, entries, conf_state)?;
        if let PeerState::Merging { prepare } = row.state {
            peer.merge.prepared = Some(prepare);
            if peer.prepared_merge().is_none() {
                let reason = format!("its merge entry {prepare} is missing");
                return Err(inconsistency_error(id, reason));
            }
        }
        match snapshot {
            StoredSnapshot::None => {}
            StoredSnapshot::Receiving(receiving) => peer.receiving = Some(receiving),
            StoredSnapshot::Inconsistent => {
                peer.storage.queue_rows(vec![snapshot::delete_rows_op(id)]);
            }
            StoredSnapshot::Installing(installing) => {
                // Restart the installation from the beginning. Key-value pairs that were written
                // before the crash are written again.
                peer.data = Data::default();
                peer.restart_install(*installing, &self.peer_context(&mut Output::default()));
            }
        }
        self.peers.insert(id, peer);
        Ok(())
    }

    fn report_started_peers(&self, output: &mut Output) {
        for region in self.peers.keys() {
            self.report_peer_started(*region, output);
        }
    }

    pub(crate) fn report_peer_started(&self, region: RegionId, output: &mut Output) {
        let peer = &self.peers[&region];
        let log = peer.raft.log();
        let entries = log.entries(log.first_index(), log.last_index());
        let body = FactBody::Started {
            incarnation: self.incarnation,
            peer: peer.meta.id,
            region: Box::new(peer.region.clone()),
            hard_state: peer.storage.hard_state(),
            truncated: peer.storage.apply_state().truncated,
            entries: entries.map(EntryBrief::from).collect(),
            applied: peer.applied,
        };
        output.facts.push(Fact { cause: self.last_event, waited_for: None, region, body });
    }

    fn start_peers(&mut self, output: &mut Output) -> Result<(), Stop> {
        let regions: Vec<RegionId> = self.peers.keys().copied().collect();
        for region in regions {
            self.with_peer(region, output, |peer, ctx| {
                // A single-peer region needs no other votes, so campaign without waiting for the
                // election timeout, as TinyKV does.
                if peer.region.peers.len() == 1 {
                    peer.raft.campaign();
                }
                peer.process_readys(ctx)
            })?;
        }
        Ok(())
    }
}

/// The state of a region's snapshot transfer or installation, as recovered from disk.
enum StoredSnapshot {
    None,
    Receiving(Box<Receiving>),
    /// The rows are inconsistent. The peer deletes them and fetches the snapshot again.
    Inconsistent,
    Installing(Box<Installing>),
}

impl StoredSnapshot {
    fn from_rows(region: RegionId, rows: &RegionRows) -> Result<Self, Stop> {
        let state = rows.region.as_ref().map(|state| state.state);
        if state == Some(PeerState::Applying) {
            let reason = "the snapshot being applied is unreadable".to_owned();
            return Installing::from_rows(rows)
                .map(|installing| Self::Installing(Box::new(installing)))
                .ok_or_else(|| inconsistency_error(region, reason));
        }
        let Some(origin) = rows.snapshot.clone() else {
            return Ok(if rows.chunks.is_empty() { Self::None } else { Self::Inconsistent });
        };
        let receiving = Receiving::from_rows(origin, &rows.chunks);
        Ok(receiving.map_or(Self::Inconsistent, |receiving| Self::Receiving(Box::new(receiving))))
    }
}

fn stray_key_error(cf: ColumnFamily, key: &Bytes) -> Stop {
    Stop::CorruptRow {
        table: Table::Data,
        reason: format!("{}_{} is in no region of this store", cf.name(), rows::escape_bytes(key)),
    }
}

fn inconsistency_error(region: RegionId, reason: String) -> Stop {
    Stop::InconsistentDisk { region, reason }
}

/// The error for an on-disk region that has no peer on this store.
pub(crate) fn missing_peer_error(region: RegionId, store: StoreId) -> Stop {
    inconsistency_error(region, format!("it has no peer on {store}"))
}

/// Creates a peer, either recovered from disk or for a new region. If `conf_state` is `None`, all
/// of the region's peers are voters.
pub(crate) fn make_peer(
    store: &Store,
    meta: PeerMeta,
    state: InitialState,
    mut entries: Vec<Entry>,
    conf_state: Option<ConfState>,
) -> Result<Peer, Stop> {
    let region = state.region.id;
    let options = &store.options;
    let voters: Vec<_> = state.region.peers.iter().map(|peer| peer.id).collect();
    let conf_state = if voters.is_empty() {
        None
    } else {
        conf_state.or_else(|| Some(ConfState::from_voters(voters.clone())))
    };
    let refusal_us = u64::from(options.election_ticks) * options.tick_us;
    let lease = needs_lease(options.read_mode)
        .then_some(Lease { duration_us: refusal_us / LEASE_DIVISOR, refusal_us });
    let raft_config = Config {
        election_ticks: options.election_ticks,
        heartbeat_ticks: options.heartbeat_ticks,
        seed: codec::chain(store.seed, &region.get().to_be_bytes()),
        lease,
        limits: Limits {
            in_flight_appends: options.in_flight_appends as usize,
            in_flight_bytes: options.in_flight_bytes as usize,
            append_bytes: options.in_flight_bytes as usize / FULL_APPENDS_PER_WINDOW,
            ..Limits::DEFAULT
        },
        clock_us: store.now.get(),
        ..Config::from_dialect(&options.dialect, meta.id, voters)
    };
    let apply = state.storage.apply_state();
    let rules = store.rules;
    let mut applied = apply.applied;
    if rules.injects(Bug::EntryReappliedOnRestart) {
        applied = applied.prev().max(apply.truncated.index);
    }
    if rules.injects(Bug::LogLostOnRestart) {
        entries.clear();
    }
    let restored = Restored {
        hard_state: state.storage.hard_state(),
        truncated: apply.truncated,
        truncated_hash: apply.truncated_hash,
        entries,
        applied,
        conf_state,
    };
    let raft = RawNode::with_rules(raft_config, restored, rules.raft)
        .map_err(|error| inconsistency_error(region, error.to_string()))?;
    Ok(Peer::new(meta, rules, raft, state, applied, store.ticks()))
}
