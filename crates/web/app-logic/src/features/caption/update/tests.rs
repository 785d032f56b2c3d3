//! Tests of the report on the user's latest action.

use bytes::Bytes;
use frames::{FactFrame, ProcessStatus, RegionFrame, action::AdminOperation, recovery::Outage};
use protocol::{Answer, FromConductor, Goal, ReplayJob, ReplayResult, Run};
use types::{
    admin::{AdminError, AdminId, AdminState},
    disk::{Row, RowKey, RowValue},
    id::RegionId,
    raft::{RaftFact, Role, Term},
    recovery::RecoveryPlan,
    scheduler::OperatorStep,
    store::{AdminCommand, AdminRequest},
    time::VirtualTime,
    view::{Fact, FactBody, RowView, RowsView},
};

use super::*;
use crate::{
    Event, Model, Msg,
    commands::tests::open_page,
    features::{
        caption::Caption,
        playback::{PastMsg, TimeMsg},
        side_panel::Tab,
    },
    fixtures::frame,
    text::english,
};

const S1: StoreId = StoreId::new(1);
const S2: StoreId = StoreId::new(2);
const R1: RegionId = RegionId::new(1);

/// Five stores, of which S1 is the leader of term 6, at a time in milliseconds.
fn frame_at(ms: u64) -> Frame {
    let mut frame = frame(ms * 1_000);
    frame.regions.push(RegionFrame {
        region: frame.region.clone(),
        leader: Some(S1),
        term: Term::new(6),
        size: None,
        learners: Vec::new(),
        is_frozen: false,
        joint: None,
    });
    frame
}

fn request_to(store: StoreId, command: AdminCommand) -> Action {
    let region = R1;
    let request = AdminRequest { region, command };
    Action::Admin { store, request }
}

fn compaction() -> Action {
    request_to(S1, AdminCommand::CompactLog { keep: 0 })
}

/// A frame in which the compaction has been in `state` since 1.2 s.
fn compaction_frame(ms: u64, state: AdminState, truncated: u64) -> Frame {
    let mut frame = frame_at(ms);
    frame.stores[0].truncated.index = LogIndex::new(truncated);
    frame.admin.push(AdminOperation {
        id: AdminId::new(1),
        action: compaction(),
        state,
        updated_at: VirtualTime::new(1_200_000),
    });
    frame
}

fn sent(effects: Vec<Effect>) -> Vec<ToConductor> {
    let message = |effect| match effect {
        Effect::Send(message) => Some(*message),
        _ => None,
    };
    effects.into_iter().filter_map(message).collect()
}

fn dispatch(page: &mut Model, msg: impl Into<Msg>) -> Vec<ToConductor> {
    sent(page.update(Event::Msg(msg.into()), 0.0))
}

fn receive(page: &mut Model, message: FromConductor) -> Vec<ToConductor> {
    sent(page.update(Event::Conductor(Box::new(message)), 0.0))
}

fn show(page: &mut Model, frame: Frame) -> Vec<ToConductor> {
    receive(page, FromConductor::Frame(Box::new(frame)))
}

/// Accepts the actions in `messages`, and answers row queries with log rows at these indexes.
fn respond(page: &mut Model, messages: Vec<ToConductor>, log: &[u64]) {
    let row = |first: &u64| {
        let (region, first) = (R1, LogIndex::new(*first));
        let (key, bytes) = (RowKey::RaftLog { region, first }, Bytes::new());
        let value = RowValue { bytes, crc: 0 };
        RowView { row: Row { key, value }, key: Bytes::new(), fields: Vec::new() }
    };
    for message in messages {
        let response = match message {
            ToConductor::Act { id, .. } => {
                let result = Ok(ActionOutcome::Done);
                FromConductor::Acted { id, result }
            }
            ToConductor::Query { id, query: Query::Rows(store) } => {
                let rows = log.iter().map(row).collect();
                let result = Ok(Answer::Rows(RowsView { store, rows }));
                FromConductor::Answer { id, result }
            }
            _ => continue,
        };
        receive(page, response);
    }
}

fn act(page: &mut Model, action: Action) {
    let messages = dispatch(page, Msg::Act(action));
    respond(page, messages, &[4, 5, 6]);
}

fn page_after(action: Action) -> Model {
    let mut page = open_page(frame_at(1_000));
    act(&mut page, action);
    page
}

fn headline(page: &Model) -> Vec<String> {
    let caption = Caption::narrate(page);
    let sentences = std::iter::once(&caption.title).chain(&caption.details);
    sentences.map(|sentence| english().translate(sentence)).collect()
}

#[test]
fn compaction_reports_index_then_deleted_rows() {
    let mut page = page_after(compaction());
    assert_eq!(headline(&page)[0], "S1 is the leader.", "no frame shows the action yet");
    show(&mut page, compaction_frame(1_100, AdminState::Pending, 3));
    assert_eq!(headline(&page)[0], "Waiting for the result…");
    show(&mut page, compaction_frame(1_300, AdminState::Done, 6));
    assert_eq!(headline(&page)[0], "S1 compacted its log up to index 6.");
    let queries = show(&mut page, compaction_frame(1_700, AdminState::Done, 6));
    respond(&mut page, queries, &[7]);
    let expected = [
        "S1 compacted its log up to index 6.",
        "It deleted 3 log rows, because the data already includes their effect.",
        "The request is a log entry, so the other replicas do the same.",
        "Rows on the disk of S1: 3 deleted, 1 added, 0 changed.",
    ];
    assert_eq!(headline(&page), expected);
    // A later, automatic compaction is not the action's result.
    show(&mut page, compaction_frame(9_000, AdminState::Done, 900));
    assert_eq!(headline(&page), expected);
}

#[test]
fn restart_explains_dashed_entries_until_they_are_confirmed() {
    let mut page = page_after(Action::Start { store: S2 });
    for (ms, commit, is_explained) in [(1_100, 4, true), (1_200, 6, false)] {
        let mut frame = frame_at(ms);
        frame.stores[1].last.index = LogIndex::new(6);
        frame.stores[1].commit = LogIndex::new(commit);
        show(&mut page, frame);
        let text = headline(&page).join(" ");
        assert_eq!(text.contains("entries are dashed"), is_explained, "{text}");
    }
}

#[test]
fn row_count_is_omitted_if_log_grew_before_compaction() {
    let mut page = page_after(compaction());
    let queries = show(&mut page, compaction_frame(1_700, AdminState::Done, 8));
    respond(&mut page, queries, &[9]);
    assert!(headline(&page)[1].starts_with("It discarded these entries"));
}

#[test]
fn failure_is_withdrawn_if_request_completes_late() {
    let mut page = page_after(compaction());
    let timed_out = AdminState::Failed(AdminError::TimedOut);
    show(&mut page, compaction_frame(21_000, timed_out, 3));
    assert!(headline(&page)[1].contains("timed out"));
    assert!(!page.caption.can_show_changes(&page.session));
    show(&mut page, compaction_frame(22_000, AdminState::Done, 6));
    assert_eq!(headline(&page)[0], "S1 compacted its log up to index 6.");
}

#[test]
fn closing_report_removes_notice_of_its_failure() {
    let mut page = page_after(compaction());
    let busy = AdminState::Failed(AdminError::Busy);
    show(&mut page, compaction_frame(1_300, busy, 3));
    dispatch(&mut page, ReportMsg::Close);
    assert_eq!((page.caption.report, page.session.notices), (None, Vec::new()));
}

#[test]
fn rejected_action_is_not_reported_as_done() {
    let mut page = open_page(frame_at(1_000));
    let messages = dispatch(&mut page, Msg::Act(Action::Start { store: S2 }));
    let Some(&ToConductor::Act { id, .. }) = messages.last() else {
        panic!("the disks are read before the action: {messages:?}");
    };
    let result = Err(Misuse::AlreadyRunning { store: S2 });
    receive(&mut page, FromConductor::Acted { id, result });
    show(&mut page, frame_at(1_100));
    assert!(headline(&page)[1].contains("already running"));
}

#[test]
fn newer_action_ignores_results_of_older_one() {
    let mut page = open_page(frame_at(1_000));
    let older = dispatch(&mut page, Msg::Act(compaction()));
    dispatch(&mut page, Msg::Act(Action::Crash { store: S2 }));
    respond(&mut page, older, &[6]);
    show(&mut page, compaction_frame(1_300, AdminState::Done, 6));
    assert_eq!(headline(&page)[0], "S1 is the leader.");
    assert_eq!(page.caption.report.map(|report| report.disks), Some(Vec::new()));
}

#[test]
fn final_report_still_warns_about_lost_quorum() {
    let mut page = page_after(Action::Crash { store: S2 });
    let mut crash = |ms, count| {
        let mut frame = frame_at(ms);
        for store in &mut frame.stores[1..=count] {
            store.status = ProcessStatus::Crashed;
        }
        show(&mut page, frame);
        headline(&page)
    };
    let expected = [
        "S2 crashed.",
        "S2 kept only what was on its disk.",
        "S1 is still the leader.",
        "4 of the 5 stores are running.",
        "That is still a majority.",
    ];
    assert_eq!(crash(1_100, 1), expected);
    assert_eq!(crash(5_000, 1), expected);
    assert_eq!(crash(9_000, 3)[0], "No quorum, so no write can commit.");
}

#[test]
fn show_changes_selects_new_leader() {
    let mut page = page_after(Action::Crash { store: S1 });
    page.side_panel.open(Tab::Client);
    let mut frame = frame_at(2_000);
    frame.stores[0].status = ProcessStatus::Crashed;
    (frame.stores[1].role, frame.stores[1].term) = (Role::Leader, Term::new(7));
    (frame.regions[0].leader, frame.regions[0].term) = (Some(S2), Term::new(7));
    show(&mut page, frame);
    assert_eq!(headline(&page)[..2], ["S2 is now the leader, in term 7.", "S1 crashed."]);
    dispatch(&mut page, ReportMsg::ShowChanges);
    assert_eq!((page.stage.selected, page.side_panel.tab), (Some(S2), Some(Tab::Store)));
}

#[test]
fn merge_reports_range_of_target() {
    let target = RegionId::new(2);
    let command = AdminCommand::Step(OperatorStep::Merge { target });
    let merge = request_to(S1, command);
    let mut page = page_after(merge.clone());
    let mut frame = compaction_frame(1_300, AdminState::Done, 3);
    frame.admin[0].action = merge;
    (frame.region.id, frame.regions[0].region.id) = (target, target);
    show(&mut page, frame);
    assert_eq!(headline(&page), ["R1 merged into R2.", "The range of R2 is now: all keys."]);
    let messages = dispatch(&mut page, ReportMsg::ShowChanges);
    assert!(!messages.contains(&ToConductor::Show(R1)), "R1 is gone");
}

#[test]
fn recovery_reports_outcome_of_request_to_survivor() {
    let mut before = frame_at(1_000);
    before.recovery.outages.push(Outage { region: R1, survivor: Some(S2), ..Outage::default() });
    let (source, regions) = (before.region.clone(), Vec::new());
    let command = AdminCommand::Recover(Box::new(RecoveryPlan { source, regions }));
    let mut page = open_page(before);
    act(&mut page, Action::Recover { region: R1 });
    let frame_with = |ms, state| {
        let mut frame = compaction_frame(ms, state, 3);
        frame.admin[0].action = request_to(S2, command.clone());
        frame
    };
    show(&mut page, frame_with(1_100, AdminState::Pending));
    assert_eq!(headline(&page)[0], "Waiting for the result…");

    let timed_out = AdminState::Failed(AdminError::TimedOut);
    show(&mut page, frame_with(21_000, timed_out));
    assert!(headline(&page)[1].contains("timed out"));
    let failure = page.caption.report.clone().and_then(|report| report.failure);
    let mut notices = page.session.notices.iter();
    assert!(notices.all(|notice| Some(&notice.what) == failure.as_ref()));

    let mut done = frame_with(22_000, AdminState::Done);
    done.regions[0].region.peers.retain(|peer| peer.store == S2);
    show(&mut page, done);
    assert!(headline(&page)[2].starts_with("The voters of R1 changed from S1 S2 S3 S4 S5 to S2."));
    dispatch(&mut page, ReportMsg::ShowChanges);
    assert_eq!(page.stage.selected, Some(S2));
}

#[test]
fn reload_discards_report() {
    let mut page = page_after(Action::Heal);
    let mut frame = frame_at(1_100);
    frame.event.segment += 1;
    show(&mut page, frame);
    assert_eq!(page.caption.report, None);
}

/// Answers the seek in `messages`, and returns its target time in milliseconds.
fn finish_seek(page: &mut Model, messages: &[ToConductor]) -> Option<u64> {
    let (id, ms) = messages.iter().find_map(|message| match message {
        ToConductor::Replay { id, job: ReplayJob::Go { to: Goal::Time(at), .. } } => {
            Some((*id, at.get() / 1_000))
        }
        _ => None,
    })?;
    let result =
        Ok(ReplayResult { frame: Some(Box::new(frame_at(ms))), ..ReplayResult::default() });
    receive(page, FromConductor::Replay { id, result });
    Some(ms)
}

#[test]
fn slow_replay_covers_action_and_keeps_live_speed() {
    let mut page = page_after(compaction());
    show(&mut page, compaction_frame(1_100, AdminState::Pending, 3));
    show(&mut page, compaction_frame(9_000, AdminState::Done, 6));
    let mut messages = dispatch(&mut page, ReportMsg::Replay);
    assert_eq!(messages[0], ToConductor::Run(Run::Pause));
    let (mut times, mut real_ms) = (Vec::new(), 0.0);
    while let Some(ms) = finish_seek(&mut page, &messages) {
        assert_eq!(headline(&page)[0].starts_with("Replay"), ms < 1_200, "{ms}");
        times.push(ms);
        real_ms += 200.0;
        messages = sent(page.update(Event::AdvancePlayback, real_ms));
    }
    assert_eq!(times, Vec::from_iter((1_000..=1_400).step_by(20)));
    assert_eq!(dispatch(&mut page, TimeMsg::Speed(10)), []);
    let resume = dispatch(&mut page, TimeMsg::PlayOrPause);
    assert_eq!(resume, [ToConductor::Run(Run::Play)]);
    assert_eq!((page.session.speed(), page.session.past), (1_000, None));
}

#[test]
fn play_button_pauses_slow_replay() {
    let mut page = page_after(compaction());
    show(&mut page, compaction_frame(1_100, AdminState::Done, 6));
    let messages = dispatch(&mut page, ReportMsg::Replay);
    finish_seek(&mut page, &messages);
    dispatch(&mut page, TimeMsg::PlayOrPause);
    assert!(page.session.past.is_some() && !page.session.is_playing_recording());
}

#[test]
fn report_is_hidden_before_its_action() {
    let mut page = page_after(Action::Heal);
    show(&mut page, frame_at(1_100));
    let earlier = PastMsg::GoTo(Goal::Time(VirtualTime::new(500_000)));
    let messages = dispatch(&mut page, earlier);
    finish_seek(&mut page, &messages);
    assert_eq!(page.caption.shown_report(&page.session), None);
    dispatch(&mut page, PastMsg::GoLive);
    assert_eq!(headline(&page)[0], "The network is healed.");
}

#[test]
fn restart_does_not_credit_another_store_with_catching_up() {
    let mut before = frame_at(1_000);
    before.stores[0].commit = LogIndex::new(9);
    before.stores[4].status = ProcessStatus::Crashed;
    let mut page = open_page(before);
    act(&mut page, Action::Start { store: StoreId::new(5) });
    let mut after = frame_at(1_100);
    for store in &mut after.stores[..4] {
        store.commit = LogIndex::new(9);
    }
    show(&mut page, after);
    assert_eq!(headline(&page), ["S5 restarted from its disk.", "S1 is still the leader."]);
}

#[test]
fn heal_announces_that_a_later_term_will_depose_the_leader() {
    let mut page = page_after(Action::Heal);
    let mut after = frame_at(1_100);
    after.stores[1].term = Term::new(9);
    show(&mut page, after);
    assert!(
        headline(&page).iter().any(|sentence| sentence.starts_with("But S2 is in a later term"))
    );
}

#[test]
fn heal_reports_overwritten_entries() {
    let mut page = page_after(Action::Heal);
    let mut after = frame_at(1_100);
    let body = FactBody::Raft(RaftFact::ConflictsDeleted { from: LogIndex::new(3) });
    let fact = Fact { cause: after.event, waited_for: None, region: R1, body };
    after.facts.push(FactFrame { store: S2, at: after.now, fact });
    show(&mut page, after);
    let sentence = "The leader's log replaced the entries of S2 from index 3 on.".to_owned();
    assert!(headline(&page).contains(&sentence), "{:?}", headline(&page));
}

#[test]
fn election_that_misses_the_leader_reports_the_votes_it_needs() {
    let action = request_to(S2, AdminCommand::Campaign);
    let mut page = page_after(action.clone());
    let mut after = frame_at(1_100);
    after.stores[1].role = Role::Candidate;
    let (id, state) = (AdminId::new(1), AdminState::Done);
    after.admin.push(AdminOperation { id, action, state, updated_at: after.now });
    show(&mut page, after);
    assert!(headline(&page)[1].contains("it needs the votes of"), "{:?}", headline(&page));
}
