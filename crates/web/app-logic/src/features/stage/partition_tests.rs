//! Tests of choosing and applying a partition.

use frames::{Frame, Members, Quorum, Tally};
use types::id::StoreId;

use crate::{
    Model, Msg, Preferences,
    commands::{
        self, DisabledReason,
        shortcuts::{self, Focus, KeyPress},
    },
    features::stage::{Group, StageMsg, Tool},
    fixtures::frame,
    run::{Phase, setup::Setup},
    testing::frame_mut,
    text::english,
};

fn partitioned_page(groups: &[&[u64]]) -> Model {
    let mut model = Model::new(Setup::default(), Preferences::default());
    let mut frame = frame(1_000);
    frame.cut = store_groups(groups);
    model.session.phase = Phase::Open;
    model.session.live.newest = Some(frame.into());
    model
}

fn store_groups(groups: &[&[u64]]) -> Vec<Vec<StoreId>> {
    let group = |group: &&[u64]| group.iter().copied().map(StoreId::new).collect();
    groups.iter().map(group).collect()
}

#[test]
fn isolated_stores_stay_in_separate_groups() {
    let mut groups = Vec::new();
    for store in [5, 4, 3] {
        let mut model = partitioned_page(&[]);
        frame_mut(&mut model).cut.clone_from(&groups);
        let store = StoreId::new(store);
        groups = model
            .cluster()
            .split_partition_groups(|other| *other == store)
            .expect("group should split");
    }
    assert_eq!(groups, store_groups(&[&[1, 2], &[3], &[4], &[5]]));
}

#[test]
fn isolated_store_cannot_be_isolated_again() {
    let model = partitioned_page(&[&[2], &[1, 3, 4, 5]]);
    let isolate = |store| commands::ISOLATE.on(StoreId::new(store)).view(&model).availability;
    assert_eq!(isolate(2), Err(DisabledReason::AlreadyIsolated));
    assert_eq!(isolate(1), Ok(Msg::Stage(StageMsg::Isolate(StoreId::new(1)))));
}

#[test]
fn new_partition_keeps_existing_partition() {
    let mut model = partitioned_page(&[&[1, 2], &[3, 4, 5]]);
    model.stage.partition.far_side = [1, 3].map(StoreId::new).into();
    let groups = store_groups(&[&[2], &[1], &[4, 5], &[3]]);
    assert_eq!(model.stage.partition_groups(model.cluster()), Some(groups));
    model.stage.partition.far_side = [1, 2].map(StoreId::new).into();
    assert_eq!(model.stage.partition_groups(model.cluster()), None);
}

#[test]
fn replacing_partition_has_two_sides() {
    let mut model = partitioned_page(&[&[1, 2], &[3, 4, 5]]);
    model.stage.partition.replaces = true;
    model.stage.partition.far_side = [1, 3].map(StoreId::new).into();
    let groups = store_groups(&[&[2, 4, 5], &[1, 3]]);
    assert_eq!(model.stage.partition_groups(model.cluster()), Some(groups));
}

#[test]
fn partition_tool_requires_open_cluster() {
    let mut model = partitioned_page(&[]);
    let press = KeyPress {
        key: "p".to_owned(),
        modified: false,
        alt: false,
        held: false,
        focus: Focus::Page,
    };
    let partition = Some(Msg::Stage(StageMsg::SelectTool(Tool::Partition)));
    assert_eq!(shortcuts::msg_for_key(&press, &model), partition);
    model.session.phase = Phase::Opening;
    assert_eq!(shortcuts::msg_for_key(&press, &model), None);
}

#[test]
fn label_says_what_it_counts_if_a_store_is_down() {
    let label = |usable| {
        let voters = Tally { usable, total: 5 };
        let quorum = Quorum { voters, outgoing: None, is_reached: true };
        let group = Group { stores: (1..=4).map(StoreId::new).collect(), quorum };
        english().translate(&group.label())
    };
    assert_eq!(label(4), "4 of 5: quorum");
    assert_eq!(label(3), "3 of 5 usable: quorum");
}

/// The end of the challenge *Two majorities*.
#[test]
fn side_of_a_store_with_a_bug_counts_its_own_members() {
    let groups = store_groups(&[&[1, 2], &[3, 4, 5]]);
    let mut frame = frame(1_000);
    frame.region.peers.truncate(3);
    frame.stores[2].members = Some(Members { voters: groups.concat(), ..Members::default() });
    let label = |frame: &Frame| english().translate(&Group::all(frame, &groups)[1].label());
    assert_eq!(label(&frame), "1 of 3 usable: no quorum");
    frame.stores[2].rules_in_force = Some("conf_change_applied_only_on_leader".to_owned());
    assert_eq!(label(&frame), "3 of 5: quorum");
}
