//! Scheduler startup: bootstrapping an empty disk or loading an existing one.

use raftstore::rows::{self as store_rows, Content, StoreIdent};
use types::{
    disk::{DISK_VERSION, DiskImage, RowKey, RowOp, Table},
    event::EventId,
    id::WriteSeq,
    io::{BootConfig, Output, Stop},
    sorted::{SortedMap, SortedSet},
    store::Region,
    time::StoreTime,
};

use crate::{
    cluster::Cluster,
    ids::Ids,
    operator::Operator,
    operators::Operators,
    patrol::PatrolTimers,
    region::RegionInfo,
    region_ids::RegionIds,
    rng::Rng,
    rows::{self, LoadedRows, RegionRow},
    rules::{CORRECT, RuleRegistry, Rules},
    scheduler::{Scheduler, clamp_options, report_record},
};

impl Scheduler {
    /// Starts the scheduler from the disk `image` and writes its initial output to `output`. If
    /// `image` is empty, the scheduler bootstraps `config.first_region`, and its first disk write
    /// has sequence number 1. `event` is unused and exists only to match the signature of
    /// `Store::boot`.
    ///
    /// # Errors
    ///
    /// Returns [`Stop`] if the disk is corrupt, belongs to another store, or has a newer format.
    /// Nothing is written in that case.
    pub fn boot(
        config: &BootConfig,
        image: &DiskImage,
        now: StoreTime,
        event: EventId,
        output: &mut Output,
    ) -> Result<Self, Stop> {
        Self::boot_with_registry(config, RuleRegistry::default(), image, now, event, output)
    }

    /// Like [`Scheduler::boot`], but uses `rules` instead of the rules named in `config`.
    ///
    /// # Errors
    ///
    /// See [`Scheduler::boot`].
    pub fn boot_with_rules(
        config: &BootConfig,
        rules: &'static Rules,
        image: &DiskImage,
        now: StoreTime,
        event: EventId,
        output: &mut Output,
    ) -> Result<Self, Stop> {
        let mut scheduler = Self::boot(config, image, now, event, output)?;
        scheduler.table = rules;
        scheduler.rules = config.rules.clone();
        scheduler.refused.clear();
        Ok(scheduler)
    }

    /// Like [`Scheduler::boot`], but looks up `config.rules` in a registry of injected bugs.
    ///
    /// # Errors
    ///
    /// See [`Scheduler::boot`].
    pub fn boot_with_registry(
        config: &BootConfig,
        rule_registry: RuleRegistry<Rules>,
        image: &DiskImage,
        now: StoreTime,
        _event: EventId,
        output: &mut Output,
    ) -> Result<Self, Stop> {
        output.clear();
        let mut scheduler = Self {
            id: config.store,
            incarnation: config.incarnation,
            options: clamp_options(config.scheduler),
            rules: None,
            table: &CORRECT,
            rule_registry,
            now,
            started: now,
            last_seen_at: now,
            cluster: Cluster::default(),
            ids: Ids::starting_at(1),
            region_ids: config
                .has_consecutive_region_ids
                .then(|| RegionIds::starting_at(config.first_region.id.next())),
            operators: Operators::default(),
            orphan_peers: SortedMap::new(),
            split_parents: SortedMap::new(),
            recently_resized: Vec::new(),
            rng: Rng::new(config.seed),
            timers: PatrolTimers::starting_at(now),
            is_prepared: false,
            changed_regions: SortedSet::new(),
            changed_stores: SortedSet::new(),
            written: WriteSeq::ZERO,
            durable: WriteSeq::ZERO,
            refused: SortedMap::new(),
        };
        if let Err(refused) = scheduler.select_rules(config.rules.as_deref()) {
            scheduler.refused.insert(refused, 1);
        }
        let mut first = Vec::new();
        if image.rows.is_empty() {
            first.push(scheduler.bootstrap(&config.first_region));
        } else {
            scheduler.load_image(config, image)?;
        }
        for info in scheduler.cluster.map().iter() {
            report_record(&info.region, output);
        }
        scheduler.finish_output(first, output);
        Ok(scheduler)
    }

    fn bootstrap(&mut self, region: &Region) -> RowOp {
        self.skip_ids_used_by_region(region);
        self.ids = Ids::starting_at(self.ids.next_id());
        self.cluster.put(RegionInfo::without_heartbeat(region.clone()), self.now);
        self.changed_regions.insert(region.id);
        let ident = StoreIdent { version: DISK_VERSION, store: self.id };
        rows::put_meta_op(RowKey::StoreIdent, &Content::StoreIdent(ident))
    }

    fn load_image(&mut self, config: &BootConfig, image: &DiskImage) -> Result<(), Stop> {
        let LoadedRows { ident, ids, next_region, stores, regions } = rows::decode_image(image)?;
        let ident = ident.ok_or_else(|| Stop::CorruptRow {
            table: Table::Meta,
            reason: "the store ident row is missing".to_owned(),
        })?;
        if ident.store != config.store {
            return Err(Stop::ForeignDisk { found: ident.store, expected: config.store });
        }
        let ids = ids
            .ok_or_else(|| rows::corrupt_row_error("the reserved IDs row is missing".to_owned()))?;
        // Skip the rest of the reserved block, because there is no record of which of its IDs were
        // allocated.
        self.ids = Ids::starting_at(ids.reserved_to);
        if let Some(next) = next_region {
            self.region_ids = Some(RegionIds::starting_at(next));
        }
        self.written = store_rows::last_write(image)?;
        self.durable = self.written;
        for RegionRow { mut info, requested } in regions {
            let region = info.id();
            // The row is not rewritten when a peer recovers or catches up.
            info.pending.clear();
            info.down.clear();
            if let Some(saved) = requested {
                self.operators.start(Operator::resume(saved, &info, &self.options, self.now));
            }
            self.skip_ids_used_by_region(&info.region);
            let displaced = self.cluster.put(info, self.now);
            if let Some(other) = displaced.evicted.first() {
                return Err(Stop::InconsistentDisk {
                    region,
                    reason: format!("it overlaps {}", other.id()),
                });
            }
        }
        for row in stores {
            self.cluster.stores_mut().get_or_add(row.store, self.now).state = row.state;
        }
        Ok(())
    }
}
