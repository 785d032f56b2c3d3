use frames::{
    DataTable, Frame, ProcessStatus, RegionFrame, ReplicaFrame, SnapshotFrame, Standing,
    action::Action,
};
use types::{
    data::DataSummary,
    id::{PeerId, RegionId, StoreId},
    raft::{LogIndex, Role, Term},
    scheduler::OperatorRequest,
    store::{PeerMeta, Region},
};

use super::*;
use crate::{
    Msg, Overlay,
    commands::tests::{dispatch_actions, open_page},
    features::{
        logs::Direction,
        regions::RegionMsg,
        stage::{Pick, Scene, Selection, StageMsg, Tool},
    },
    fixtures::frame,
};

const R1: RegionId = RegionId::new(1);
const R2: RegionId = RegionId::new(2);

fn stores(ids: &[u64]) -> Vec<StoreId> {
    ids.iter().copied().map(StoreId::new).collect()
}

/// Five stores, and one region for each list of members. The first member is the leader.
fn frame_with_regions(members: &[&[u64]]) -> Frame {
    let mut frame = frame(1_000);
    let replica = |(nth, store)| ReplicaFrame {
        store,
        role: Some(if nth == 0 { Role::Leader } else { Role::Follower }),
        standing: Standing::Voter,
        applied: LogIndex::new(6),
        data: Some(DataSummary { keys: 9, bytes: 90, first: Vec::new() }),
        own_region: None,
    };
    for (id, members) in (1..).zip(members) {
        let members = stores(members);
        let peer =
            |store: &StoreId| PeerMeta { id: PeerId::new(id * 10 + store.get()), store: *store };
        let peers = members.iter().map(peer).collect();
        frame.regions.push(RegionFrame {
            region: Region { id: RegionId::new(id), peers, ..frame.region.clone() },
            leader: members.first().copied(),
            term: Term::new(6),
            size: None,
            learners: Vec::new(),
            joint: None,
            is_frozen: false,
            lacks_store: false,
            without_quorum: Vec::new(),
            replicas: members.into_iter().enumerate().map(replica).collect(),
        });
    }
    frame.region = frame.regions[0].region.clone();
    frame.data = Some(DataTable::default());
    frame.scheduler = Some(ProcessStatus::Up);
    frame
}

fn two_regions() -> Frame {
    frame_with_regions(&[&[1, 2, 3], &[3, 4, 5]])
}

fn at(store: u64, region: RegionId) -> GridPosition {
    GridPosition { store: Some(StoreId::new(store)), region: Some(region) }
}

fn replica(grid: &RegionGrid, store: u64, region: RegionId) -> Option<MapReplica> {
    grid.cell(at(store, region)).expect("the cell exists").replica.clone()
}

#[test]
fn map_is_offered_with_second_region_or_store_without_replica() {
    let is_offered = |frame| StageMode::is_offered(&open_page(frame));
    assert!(!is_offered(frame_with_regions(&[&[1, 2, 3, 4, 5]])));
    assert!(is_offered(frame_with_regions(&[&[1, 2, 3]])));
    assert!(is_offered(frame_with_regions(&[&[1, 2, 3, 4, 5], &[1, 2, 3, 4, 5]])));
}

#[test]
fn figure_with_only_the_map_has_no_controls() {
    let mut model = open_page(two_regions());
    crate::testing::setup_mut(&mut model).embed = true;
    crate::testing::setup_mut(&mut model).options.parts = vec![Part::Map];
    assert_eq!(StageMode::shown(&model), StageMode::Map);
    assert!(Figure::new(&model).has_stage);
    assert!(!StageMode::is_offered(&model));
    assert_eq!(MapControls::new(&model), None);
}

#[test]
fn cells_shrink_as_regions_multiply() {
    let details = [4, 8, 20, 100].map(|regions| ColumnSizes::new(740.0, regions, false).detail());
    assert_eq!(details, [CellDetail::Keys, CellDetail::Count, CellDetail::Icon, CellDetail::Bar]);
    let sizes = ColumnSizes::new(740.0, 100, false);
    assert!(sizes.stores + sizes.shown + 99.0 * sizes.others <= 740.0);
    assert_eq!(ColumnSizes::new(740.0, 100, true).detail(), CellDetail::Icon);
}

#[test]
fn write_does_not_change_small_cells() {
    let mut frame = two_regions();
    let before = RegionGrid::new(&frame, CellDetail::Icon);
    frame.regions[1].replicas[0].data = Some(DataSummary::default());
    assert_eq!(RegionGrid::new(&frame, CellDetail::Icon), before);
    frame.regions[0].replicas[0].data = Some(DataSummary::default());
    assert_ne!(RegionGrid::new(&frame, CellDetail::Icon), before);
}

#[test]
fn records_of_a_hundred_regions_take_a_few_cells() {
    let mut frame = frame_with_regions(&[&[1, 2, 3][..]; 100]);
    let key =
        |nth: usize| if nth.is_multiple_of(100) { String::new() } else { format!("k{nth:02}") };
    for (nth, entry) in frame.regions.iter_mut().enumerate() {
        (entry.region.start, entry.region.end) = (key(nth).into(), key(nth + 1).into());
    }
    frame.scheduler_records = frame.regions.iter().map(|entry| entry.region.clone()).collect();
    let spans = |frame: &Frame| {
        let cells = RegionGrid::new(frame, CellDetail::Bar).scheduler.expect("it runs");
        cells.iter().map(|cell| cell.span).collect::<Vec<_>>()
    };
    frame.regions[50].region.epoch.conf_ver += 1;
    assert_eq!(spans(&frame), [0; 0], "balancing alone shows no row");
    frame.regions[50].region.epoch.version += 1;
    assert_eq!(spans(&frame), [1, 49, 1, 49]);
}

#[test]
fn cells_show_each_stores_own_state() {
    let mut frame = two_regions();
    frame.regions[0].replicas[1].role = None;
    frame.regions[0].replicas.pop();
    frame.regions[1].region.peers.pop();
    let grid = RegionGrid::new(&frame, CellDetail::Keys);
    let roles = [1, 2, 3, 4].map(|store| replica(&grid, store, R1).map(|replica| replica.role));
    let expected = [ReplicaRole::Leader, ReplicaRole::OnDisk, ReplicaRole::Pending].map(Some);
    assert_eq!((&roles[..3], roles[3]), (&expected[..], None));
    assert_eq!(replica(&grid, 5, R2).and_then(|replica| replica.note), Some(CellNote::Removed));
}

#[test]
fn partition_stops_only_regions_without_majority_on_any_side() {
    let mut frame = two_regions();
    frame.cut = vec![stores(&[1, 2, 4]), stores(&[3]), stores(&[5])];
    frame.regions[0].without_quorum = stores(&[3, 5]);
    frame.regions[1].without_quorum = stores(&[1, 2, 3, 4, 5]);
    let grid = RegionGrid::new(&frame, CellDetail::Keys);
    assert_eq!(grid.without_quorum(), [R2]);
    let notes = [1, 3].map(|store| replica(&grid, store, R1).and_then(|replica| replica.note));
    assert_eq!(notes, [None, Some(CellNote::CutOff)]);
}

#[test]
fn snapshot_crosses_rows_between_sender_and_receiver() {
    let mut frame = two_regions();
    let contents = DataSummary { keys: 2, ..DataSummary::default() };
    let (from, to) = (StoreId::new(1), StoreId::new(3));
    let last = LogIndex::new(6);
    frame.snapshots.push(SnapshotFrame {
        region: R1,
        from,
        to,
        last,
        sent: frame.now,
        contents: contents.clone(),
    });
    let grid = RegionGrid::new(&frame, CellDetail::Keys);
    let transfers: Vec<_> = grid.rows.iter().map(|row| row.cells[0].transfer.clone()).collect();
    let receiving = Transfer::Receiving { from, rows: -2, contents };
    assert_eq!(transfers, [None, Some(Transfer::Passing), Some(receiving), None, None]);
    assert!(grid.rows.iter().all(|row| row.cells[1].transfer.is_none()));
}

#[test]
fn arrow_keys_stop_at_edges_and_skip_corner() {
    let grid = RegionGrid::new(&two_regions(), CellDetail::Keys);
    let header = grid.tab_stop(Some(at(9, R1)));
    assert_eq!(header, GridPosition { store: None, region: Some(R1) });
    assert_eq!(grid.neighbor(header, Direction::Earlier), header);
    assert_eq!(grid.neighbor(header, Direction::Down), at(1, R1));
    assert_eq!(grid.neighbor(at(1, R1), Direction::Earlier).region, None);
    assert_eq!(grid.neighbor(at(5, R1), Direction::Last), at(5, R2));
    assert_eq!(grid.neighbor(at(5, R2), Direction::Down), at(5, R2));
}

#[test]
fn snapshot_tool_does_not_act_on_previous_region() {
    let mut model = open_page(two_regions());
    dispatch_actions(&mut model, StageMsg::SelectTool(Tool::Pick(Pick::Snapshot)).into());
    let grid = RegionGrid::new(&two_regions(), CellDetail::Keys);
    let expected = [RegionMsg::Show(R2).into(), StageMsg::Aim(StoreId::new(4)).into()];
    assert_eq!(grid.activate(at(4, R2), &Selection::new(&model)), expected);
}

#[test]
fn empty_cell_offers_to_move_each_replica_there() {
    let model = open_page(two_regions());
    let grid = RegionGrid::new(&two_regions(), CellDetail::Keys);
    let to = StoreId::new(5);
    let menu = Msg::Open(Overlay::PlacementMenu { region: R1, store: to });
    assert_eq!(grid.activate(at(5, R1), &Selection::new(&model)), [menu]);
    let moves: Vec<_> = ReplicaMove::all_to(&model, to).into_iter().map(|one| one.action).collect();
    let action =
        |from| Ok(Action::Operator { request: OperatorRequest::MovePeer { region: R1, from, to } });
    assert_eq!(moves, stores(&[1, 2, 3]).into_iter().map(action).collect::<Vec<_>>());
}

#[test]
fn ring_shows_one_chip_per_replica() {
    let scene = Scene::new(&open_page(two_regions()));
    let chips = scene.stores[2].chips.iter().map(|chip| (chip.region, chip.is_leader));
    assert_eq!(chips.collect::<Vec<_>>(), [(R1, false), (R2, true)]);
}
