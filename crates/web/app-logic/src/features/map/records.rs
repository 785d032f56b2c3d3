//! The regions according to the client and the scheduler, laid over the map's columns.

use frames::{Frame, RegionFrame};
use i18n::{key, message};
use types::{
    id::StoreId,
    store::{Region, RegionEpoch},
};

use super::{CellDetail, MapColumn};
use crate::{
    cluster::epoch::region_epoch,
    features::regions::describe_range,
    text::{Arg, Message, format::format_epoch_difference},
};

/// What a party has recorded for some adjacent columns.
#[derive(Debug, Clone, PartialEq)]
pub struct RecordCell {
    pub span: usize,
    /// `None` if the party has no record of these keys.
    pub color: Option<usize>,
    pub has_words: bool,
    pub text: Arg,
    /// The parts of the recorded epoch that differ from the region's.
    pub epoch: Option<String>,
    /// The text with every range and version.
    pub description: Arg,
}

struct Record<'a> {
    region: &'a Region,
    party: Party,
}

#[derive(Clone, Copy, PartialEq)]
enum Party {
    Client { leader: Option<StoreId> },
    Scheduler,
}

impl RecordCell {
    pub(super) fn of_client(frame: &Frame, columns: &[MapColumn]) -> Vec<Self> {
        let records = (frame.client_routes.iter()).map(|route| Record {
            region: &route.region,
            party: Party::Client { leader: route.leader },
        });
        lay_out(&records.collect::<Vec<_>>(), &frame.regions, columns)
    }

    /// Returns no cells while the scheduler agrees with the stores.
    pub(super) fn of_scheduler(frame: &Frame, columns: &[MapColumn]) -> Vec<Self> {
        let records: Vec<_> = frame
            .scheduler_records
            .iter()
            .map(|region| Record { region, party: Party::Scheduler })
            .collect();
        if records.is_empty() {
            return Vec::new();
        }
        let cells = lay_out(&records, &frame.regions, columns);
        let differs = cells.iter().any(|cell| cell.epoch.is_some() || cell.color.is_none());
        if differs { cells } else { Vec::new() }
    }

    /// One cell for a run of `columns` that are mere bars, and whose records agree.
    fn agreeing(columns: &[MapColumn]) -> Self {
        let text = Arg::from(message!("map-regions-current", count = columns.len()));
        Self {
            span: columns.len(),
            color: Some(columns[0].color),
            has_words: false,
            description: text.clone(),
            text,
            epoch: None,
        }
    }

    /// `entry` is the region of the first of `columns`.
    fn new(records: &[Record<'_>], entry: &RegionFrame, columns: &[MapColumn]) -> Self {
        let list = |describe: &dyn Fn(&Record<'_>) -> Arg| match records {
            [] => message!("map-no-record").into(),
            _ => Arg::join(key!("map-list"), records.iter().map(describe)),
        };
        Self {
            span: columns.len(),
            color: (!records.is_empty()).then_some(columns[0].color),
            has_words: CellDetail::across(columns) == CellDetail::Keys,
            text: list(&|record| record.text(&entry.region)),
            epoch: records.iter().find_map(|record| record.differing_epoch(entry, &columns[0])),
            description: list(&|record| {
                let version = record.region.epoch.version;
                message!("map-record", record = record.with_range(), version).into()
            }),
        }
    }
}

impl Record<'_> {
    fn name(&self) -> Arg {
        let region = self.region.id.to_string();
        match self.party {
            Party::Client { leader: Some(store) } => {
                message!("map-route", region, store = store.to_string()).into()
            }
            Party::Client { leader: None } => message!("map-route-no-leader", region).into(),
            Party::Scheduler => region.into(),
        }
    }

    fn text(&self, column: &Region) -> Arg {
        if (&self.region.start, &self.region.end) == (&column.start, &column.end) {
            self.name()
        } else {
            self.with_range().into()
        }
    }

    fn with_range(&self) -> Message {
        message!("map-range", name = self.name(), range = describe_range(self.region))
    }

    /// A store ignores the `conf_ver` of a client's request. And among a hundred regions, the
    /// scheduler is always a membership change behind in some.
    fn differing_epoch(&self, entry: &RegionFrame, column: &MapColumn) -> Option<String> {
        let (own, newest) = (self.region.epoch, region_epoch(entry));
        let has_conf_ver = self.party == Party::Scheduler && column.detail > CellDetail::Bar;
        let conf_ver = if has_conf_ver { newest.conf_ver } else { own.conf_ver };
        format_epoch_difference(own, RegionEpoch { conf_ver, ..newest })
    }
}

/// A record from before a split covers several columns, and those from before a merge share one.
fn lay_out(
    mut records: &[Record<'_>],
    entries: &[RegionFrame],
    columns: &[MapColumn],
) -> Vec<RecordCell> {
    let (mut cells, mut first) = (Vec::new(), 0);
    while first < entries.len() {
        let agreeing = (records.iter().zip(&entries[first..]).zip(&columns[first..]))
            .take_while(|((record, entry), column)| {
                column.detail == CellDetail::Bar
                    && record.region.id == column.region
                    && record.region.epoch.version == entry.region.epoch.version
            })
            .count();
        if agreeing > 1 {
            cells.push(RecordCell::agreeing(&columns[first..first + agreeing]));
            (records, first) = (&records[agreeing..], first + agreeing);
            continue;
        }
        let (mut count, mut end) = (0, first);
        loop {
            let column = &entries[end].region;
            let starts_in_column =
                |record: &&Record<'_>| column.end.is_empty() || record.region.start < column.end;
            count += records[count..].iter().take_while(starts_in_column).count();
            end += 1;
            let continues = entries.get(end).is_some_and(|next| match records[..count].last() {
                Some(last) => last.region.overlaps(&next.region),
                None => records.first().is_none_or(|record| !record.region.overlaps(&next.region)),
            });
            if !continues {
                break;
            }
        }
        cells.push(RecordCell::new(&records[..count], &entries[first], &columns[first..end]));
        (records, first) = (&records[count..], end);
    }
    cells
}
