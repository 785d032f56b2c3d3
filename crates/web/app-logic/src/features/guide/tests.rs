use frames::{FactFrame, ProcessStatus, RegionEvent, RegionEventKind, action::Action};
use types::{
    event::EventId,
    id::StoreId,
    raft::{LogIndex, LogPosition, RaftFact},
    view::{Fact, FactBody},
};

use super::{step::cut_off_leader, *};
use crate::{
    commands::{CRASH, tests::open_page},
    features::map::StageMode,
    fixtures::frame,
};

fn with_crashed(index: usize) -> Frame {
    let mut frame = frame(2_000);
    frame.stores[index].status = ProcessStatus::Crashed;
    frame
}

#[test]
fn crash_of_a_follower_completes_its_step() {
    let mut guide = Guide::default();
    guide.record(&with_crashed(0));
    assert_eq!(guide.done, [], "S1 is the leader");
    guide.record(&with_crashed(1));
    assert_eq!(guide.done, [Step::Crash]);
}

#[test]
fn healing_counts_even_if_the_next_action_precedes_the_next_frame() {
    let mut guide = Guide::default();
    let cut = vec![vec![StoreId::new(1)], (2..=5).map(StoreId::new).collect()];
    guide.record(&Frame { cut, ..frame(1_000) });
    guide.record(&with_crashed(1));
    assert_eq!(guide.done, [Step::Partition, Step::Heal, Step::Crash]);
}

#[test]
fn region_steps_count_after_the_next_action_clears_the_events() {
    let mut frame = frame(2_000);
    frame.region.epoch.conf_ver = 2;
    frame.region.epoch.version = 2;
    let restored = RaftFact::SnapshotRestored { last: LogPosition::default(), prefix_hash: 0 };
    let fact = Fact {
        cause: EventId::default(),
        waited_for: None,
        region: frame.region.id,
        body: FactBody::Raft(restored),
    };
    frame.facts = vec![FactFrame { store: StoreId::new(2), at: frame.now, fact }];
    let mut guide = Guide::default();
    guide.record(&frame);
    assert_eq!(guide.done, [Step::Snapshot, Step::Membership, Step::Split]);
}

#[test]
fn crash_step_spares_a_leader_that_has_not_stepped_down() {
    let mut frame = frame(1_000);
    frame.stores[4].leader = Some(StoreId::new(5));
    let model = open_page(frame);
    let expected = CRASH.on(StoreId::new(4)).availability(&model);
    assert_eq!(Step::Crash.action(&model), expected);
}

#[test]
fn removal_does_not_complete_the_compaction_step() {
    let mut frame = frame(2_000);
    let kinds =
        [RegionEventKind::Compacted { to: LogIndex::new(1) }, RegionEventKind::MembersChanged];
    let (region, store, at) = (frame.region.id, StoreId::new(1), frame.now);
    frame.region_events = kinds.map(|kind| RegionEvent { region, store, at, kind }).to_vec();
    frame.region.epoch.conf_ver = 2;
    let mut guide = Guide::default();
    guide.record(&frame);
    assert_eq!(guide.done, [Step::Membership]);
}

#[test]
fn hint_mentions_a_crashed_store_only_if_there_is_one() {
    let hint = |frame| Step::WriteMore.hint(&open_page(frame));
    assert_eq!(hint(frame(1_000)), i18n::key!("guide-write-more-hint-all-up"));
    assert_eq!(hint(with_crashed(1)), i18n::key!("guide-write-more-hint"));
}

#[test]
fn hint_asks_for_no_click_while_a_snapshot_is_due() {
    let mut frame = frame(1_000);
    frame.stores[0].truncated.index = frame.stores[1].applied.next();
    assert_eq!(Step::Snapshot.hint(&open_page(frame)), i18n::key!("guide-snapshot-hint-watch"));
}

#[test]
fn starting_over_clears_the_ticks() {
    let mut model = open_page(frame(1_000));
    model.session.opening = crate::run::Opening::Ready;
    model.stage.mode = Some(StageMode::Map);
    crate::testing::receive_frame(&mut model, with_crashed(1));
    assert_eq!(model.guide.done, [Step::Crash]);
    crate::testing::dispatch(&mut model, Msg::Confirm(crate::commands::RESET.command()));
    crate::testing::receive_frame(&mut model, with_crashed(1));
    assert_eq!(model.guide.done, [], "the frame is from the old cluster");
    assert_eq!(model.stage.mode, None);
}

#[test]
fn partition_leaves_quorum_without_leader() {
    let partition = |sides: [&[u64]; 2]| {
        let groups = sides.map(|ids| ids.iter().copied().map(StoreId::new).collect());
        Ok(Action::Partition { groups: groups.to_vec() })
    };
    assert_eq!(cut_off_leader(&open_page(frame(1_000))), partition([&[3, 4, 5], &[1, 2]]));
    assert_eq!(cut_off_leader(&open_page(with_crashed(3))), partition([&[2, 3, 4, 5], &[1]]));
}

#[test]
fn guide_omits_the_steps_that_the_cluster_never_allows() {
    let last_step = |frame| steps(&open_page(frame)).last().map(|view| view.step);
    let mut frame = frame(1_000);
    assert_eq!(last_step(frame.clone()), Some(Step::Split));
    frame.settings.preset = types::raft::Preset::Mit6824;
    assert_eq!(last_step(frame), Some(Step::Snapshot));
}
