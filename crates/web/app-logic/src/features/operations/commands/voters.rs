//! The command that changes several voters at once using joint consensus. The user selects the new
//! voters in the cluster diagram.

use frames::{action::Action, permission::Permission};
use i18n::key;
use types::{id::StoreId, quorum::tolerated_failures, store::AdminCommand};

use crate::{
    Msg,
    commands::{Definition, DisabledReason},
    features::{
        operations::commands::region::admin_action,
        stage::{Stage, StageMsg, Tool},
    },
    run::Session,
};

/// Toggles the tool with which the user selects new voters for the displayed region.
pub static CHANGE_VOTERS: Definition = Definition {
    id: "voters",
    allowed_by: Some(Permission::Regions),
    icon: "vote",
    label: key!("region-voters-change"),
    ..Definition::new(|page, ()| {
        let tool = match page.stage.partition.tool {
            Tool::Voters => Tool::Select,
            Tool::Select | Tool::Partition | Tool::Pick(_) => {
                page.cluster().ensure_voters_can_change()?;
                Tool::Voters
            }
        };
        Ok(Msg::Stage(StageMsg::SelectTool(tool)))
    })
};

/// The action that makes the selected stores the voters.
///
/// # Errors
///
/// Returns the reason if the leader would reject the change or could not complete it.
pub fn change_voters_action(session: &Session, stage: &Stage) -> Result<Action, DisabledReason> {
    let leader = session.cluster().ensure_voters_can_change()?;
    let chosen: Vec<StoreId> = stage.partition.voters.iter().copied().collect();
    let old = session.cluster().voting_stores();
    if chosen.is_empty() {
        return Err(DisabledReason::NoVoters);
    }
    if chosen == old {
        return Err(DisabledReason::SameVoters);
    }
    session.cluster().ensure_leader_has_quorum(leader)?;
    // The region could neither complete nor revert a change to voters that cannot start.
    let stores = session.frame().into_iter().flat_map(|frame| &frame.stores);
    let corrupt = stores.filter(|store| store.is_corrupt && chosen.contains(&store.id));
    if corrupt.count() > tolerated_failures(chosen.len()) {
        return Err(DisabledReason::VotersGone);
    }
    let remaining: Vec<StoreId> = old.into_iter().filter(|store| chosen.contains(store)).collect();
    if !remaining.is_empty() {
        session.cluster().ensure_majority_running(&remaining)?;
    }
    let region = session.cluster().shown_region()?;
    let needs_ids = chosen.iter().any(|store| region.peer_on(*store).is_none());
    if needs_ids && session.cluster().ensure_scheduler_up() == Err(DisabledReason::SchedulerDown) {
        return Err(DisabledReason::SchedulerDown);
    }
    let region = region.id;
    let command = AdminCommand::ChangeVoters { voters: chosen };
    Ok(admin_action(leader, region, command))
}

#[cfg(test)]
mod tests {
    use frames::{Frame, Members, ProcessStatus, RegionFrame, until::UntilEvent};
    use protocol::{Run, ToConductor};
    use types::{
        joint::JointVoters,
        raft::{EntryBrief, EntryKind, LogIndex, LogPosition, Term},
    };

    use super::*;
    use crate::{
        Effect, Event, Model,
        cluster::count::Counted,
        commands::{
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::open_page,
        },
        features::glossary::{CommitStatus, explain_entry},
        features::{caption::Caption, playback::PlayerMsg},
        fixtures::frame,
        testing::receive_frame,
        text::english,
    };

    const fn store_ids<const N: usize>(ids: [u64; N]) -> [StoreId; N] {
        let mut stores = [StoreId::ZERO; N];
        let mut at = 0;
        while at < N {
            stores[at] = StoreId::new(ids[at]);
            at += 1;
        }
        stores
    }

    /// Builds a frame with five stores. The region has peers on the first three, or on all five if
    /// `joint` is given.
    fn frame_with_three_voters(joint: Option<JointVoters>) -> Frame {
        let mut frame = frame(1_000);
        if joint.is_none() {
            frame.region.peers.truncate(3);
        }
        frame.stores[0].members = Some(Members { joint: joint.clone(), ..Members::default() });
        frame.regions = vec![RegionFrame {
            region: frame.region.clone(),
            leader: Some(StoreId::new(1)),
            term: Term::new(6),
            size: None,
            learners: Vec::new(),
            is_frozen: false,
            lacks_store: false,
            without_quorum: Vec::new(),
            replicas: Vec::new(),
            joint,
        }];
        frame
    }

    fn press_key(model: &mut Model, key: &str) -> Vec<Effect> {
        let press = KeyPress {
            key: key.to_owned(),
            modified: false,
            alt: false,
            held: false,
            focus: Focus::Page,
        };
        let msg = msg_for_key(&press, model);
        msg.map_or_else(Vec::new, |msg| model.update(Event::Msg(msg), 0.0))
    }

    #[test]
    fn refused_voter_change_cancels_its_pause() {
        use frames::action::AdminOperation;
        use types::admin::{AdminError, AdminId, AdminState};

        let mut model = open_page(frame_with_three_voters(None));
        model.update(Event::Msg(Msg::Run(CHANGE_VOTERS.command())), 0.0);
        press_key(&mut model, "4");
        let action = change_voters_action(&model.session, &model.stage).expect("is available");
        press_key(&mut model, "Enter");
        let mut frame = frame_with_three_voters(None);
        let state = AdminState::Failed(AdminError::TimedOut);
        frame.admin.push(AdminOperation {
            region: None,
            id: AdminId::new(1),
            action,
            state,
            updated_at: frame.now,
        });
        let frame = protocol::FromConductor::Frame(Box::new(frame));
        let effects = model.update(Event::Conductor(Box::new(frame)), 0.0);
        assert!(effects.contains(&Effect::send(ToConductor::Run(Run::Play))), "{effects:?}");
    }

    #[test]
    fn voter_change_by_keyboard_pauses_in_joint_config() {
        let mut model = open_page(frame_with_three_voters(None));
        model.update(Event::Msg(Msg::Run(CHANGE_VOTERS.command())), 0.0);
        assert_eq!(
            change_voters_action(&model.session, &model.stage),
            Err(DisabledReason::SameVoters)
        );
        for key in ["1", "2", "4", "5"] {
            press_key(&mut model, key);
        }
        let Ok(Action::Admin { store, request }) =
            change_voters_action(&model.session, &model.stage)
        else {
            panic!("voter change should be available")
        };
        let voters = store_ids([3, 4, 5]).into();
        assert_eq!(store.get(), 1);
        assert_eq!(request.command, AdminCommand::ChangeVoters { voters });
        let effects = press_key(&mut model, "Enter");
        let pauses = |effect: &Effect| match effect {
            Effect::Send(message) => matches!(&**message,
                ToConductor::Run(Run::Until(until)) if until.event == UntilEvent::Members),
            _ => false,
        };
        assert!(effects.iter().any(pauses), "{effects:?}");
        assert_eq!(model.stage.partition.tool, Tool::Select);

        let title = |model: &Model| english().translate(&Caption::narrate(model).title);
        assert!(!title(&model).starts_with("Paused"));
        // The first frame may be from before the request.
        for _ in 0..2 {
            let mut paused = frame_with_three_voters(None);
            paused.pace.running = false;
            receive_frame(&mut model, paused);
        }
        assert!(title(&model).starts_with("Paused: "), "{}", title(&model));
        // The user's own pause needs no explanation.
        for _ in 0..2 {
            model.update(Event::Msg(PlayerMsg::PlayOrPause.into()), 0.0);
            assert!(!title(&model).starts_with("Paused"));
        }
    }

    #[test]
    fn invalid_voter_change_reports_reason() {
        let chosen = |frame: Frame, voters: &[u64]| {
            let mut model = open_page(frame);
            let voters = voters.iter().copied().map(StoreId::new);
            model.stage.partition.voters = voters.collect();
            change_voters_action(&model.session, &model.stage).err()
        };
        let whole = frame_with_three_voters(None);
        assert_eq!(chosen(whole.clone(), &[4, 5]), None);
        assert_eq!(chosen(whole.clone(), &[]), Some(DisabledReason::NoVoters));
        let mut down = whole.clone();
        down.stores[2].status = ProcessStatus::Crashed;
        assert_eq!(chosen(down.clone(), &[1, 4]), None);
        assert_eq!(chosen(down, &[3, 4]), Some(DisabledReason::TooFewLeft));
        let [old, new] = [store_ids([1, 2, 3]), store_ids([3, 4, 5])].map(Vec::from);
        let joint = frame_with_three_voters(Some(JointVoters { old, new }));
        assert_eq!(chosen(joint, &[1]), Some(DisabledReason::Changing));
    }

    #[test]
    fn joint_config_requires_both_majorities() {
        let [old, new] = [store_ids([1, 2, 3]), store_ids([3, 4, 5])].map(Vec::from);
        let mut frame = frame_with_three_voters(Some(JointVoters { old, new }));
        let entry = |index| EntryBrief {
            index: LogIndex::new(index),
            term: Term::new(6),
            kind: EntryKind::Normal,
        };
        for store in &mut frame.stores {
            let last = if store.id.get() < 4 { 8 } else { 7 };
            store.entries = (6..=last).map(entry).collect();
            store.last = LogPosition { index: LogIndex::new(last), term: Term::new(6) };
            (store.durable, store.commit) = (LogIndex::new(last), LogIndex::new(7));
        }
        let acknowledged = |store| (store, LogIndex::new(8), LogIndex::new(9));
        frame.stores[0].progress = store_ids([2, 3]).map(acknowledged).into();
        let model = open_page(frame.clone());
        for (group, has) in [
            (&store_ids([1, 2, 3])[..], false),
            (&store_ids([3, 4, 5]), false),
            (&store_ids([2, 3, 4]), true),
        ] {
            assert_eq!(frame.quorum_among(group).is_reached, has, "{group:?}");
        }
        let last = LogIndex::new(8);
        assert_eq!(model.cluster().missing_majorities(last), Some((false, true)));
        let count = model.cluster().joint_count().expect("joint configuration");
        assert_eq!(count.of, Counted::Acks(last));
        let sets = [count.outgoing.expect("old voters"), count.voters];
        let missing = sets.map(|set| (set.count(), set.missing_for_majority()));
        assert_eq!(missing, [(3, 0), (1, 1)]);
        let explanation = explain_entry(model.cluster(), StoreId::new(1), last).expect("an entry");
        assert_eq!(explanation.joint, Some([(3, 3), (1, 3)]));
        assert_eq!(explanation.status, CommitStatus::AwaitingDisks);
    }
}
