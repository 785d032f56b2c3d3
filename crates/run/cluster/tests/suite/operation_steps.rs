//! Tests of the steps that an operation takes inside the stores, and of crashes between them.

use std::collections::BTreeMap;

use cluster::{
    ExternalInput, Recording, RuleRegistries,
    replay::{Goal, Playback},
    simulator::{Simulation, SimulationConfig},
};
use frames::{
    OperationState,
    action::Action,
    steps::{Branch, EntryFate, EntryProgress, RowChange, Step, StepKind, Steps, Subject},
    workload::Workload,
};
use types::{
    admin::AdminState,
    disk::{RowKey, RowValue},
    id::{RegionId, StoreId},
    raft::Preset,
    scheduler::{OperatorRequest, OperatorStep},
    settings::Settings,
    store::{AdminCommand, Command, ReadMode, ReplyError},
    view::CrashMoment,
};

use crate::{
    seek::new_playback,
    support::{
        act, check_replay, crash, frame, get, isolate, peer, put, send_admin_command, start_store,
        store_ids, submit, wait_for_leader, write,
    },
};

const REGION: RegionId = RegionId::new(1);

/// A quiet cluster with three replicas and two keys.
struct Cluster {
    sim: Simulation,
    leader: StoreId,
    follower: StoreId,
}

impl Cluster {
    fn new() -> Self {
        Self::with_settings(|_| {})
    }

    fn with_settings(change: impl FnOnce(&mut Settings)) -> Self {
        let mut config = SimulationConfig::without_faults(1);
        config.cluster.settings = Settings { stores: 3, replicas: 3, ..config.cluster.settings };
        change(&mut config.cluster.settings);
        let mut sim = Simulation::new(config);
        sim.run_ms(3_000);
        write(&mut sim, "a", "1");
        write(&mut sim, "z", "1");
        sim.run_ms(1_000);
        let leader = wait_for_leader(&mut sim, &[]);
        let follower = store_ids(&sim).into_iter().find(|store| *store != leader);
        Self { sim, leader, follower: follower.expect("there are several stores") }
    }

    fn latest_steps(&mut self) -> Steps {
        new_playback(&mut self.sim).steps(&Subject::LatestAction, REGION).expect("no steps")
    }

    /// Performs `action`, waits until the cluster is quiet, and returns the steps. Asserts that
    /// their rows are exactly those that have changed on the disks.
    fn trace(&mut self, action: impl FnOnce(&mut Simulation)) -> Steps {
        let mut expected = self.disks();
        action(&mut self.sim);
        self.sim.run_ms(5_000);
        let steps = self.latest_steps();
        for step in &steps.steps {
            let (Some(store), StepKind::Write(batch)) = (step.store, &step.kind) else { continue };
            for change in &batch.rows {
                let row = change.row().row.clone();
                let old = match change {
                    RowChange::Deleted(_) => expected.remove(&(store, row.key)),
                    _ => expected.insert((store, row.key), row.value),
                };
                let shown_old = match change {
                    RowChange::Added(_) => None,
                    RowChange::Changed { before, .. } => Some(&before.row.value),
                    RowChange::Deleted(view) => Some(&view.row.value),
                };
                assert_eq!(old.as_ref(), shown_old, "{store}: {:?}", names(&steps, store));
            }
        }
        let actual = self.disks();
        let mut differing: Vec<_> = actual.keys().chain(expected.keys()).collect();
        differing.retain(|key| actual.get(key) != expected.get(key));
        assert!(differing.is_empty(), "the steps miss changes to {differing:?}");
        assert!(steps.is_complete);
        steps
    }

    fn disks(&self) -> BTreeMap<(StoreId, RowKey), RowValue> {
        let mut rows = BTreeMap::new();
        for store in (1..).map(StoreId::new) {
            let Some(disk) = self.sim.disk(store) else { break };
            let image = disk.image();
            let listed = image.rows.into_iter().filter(|row| row.key != RowKey::LastWrite);
            rows.extend(listed.map(|row| ((store, row.key), row.value)));
        }
        rows
    }

    /// Crashes `store` after its first step with this name.
    fn crash_after(&mut self, steps: &Steps, store: StoreId, name: &str) -> Branch {
        let nth = steps
            .steps
            .iter()
            .position(|step| step.store == Some(store) && step.kind.name() == name)
            .expect("no such step");
        let point = steps.crash_point(nth).expect("the store is running");
        new_playback(&mut self.sim).crash_at(point, &steps.subject, REGION).expect("no branch")
    }
}

/// The names of the steps that `store` takes, separated by spaces.
fn names(steps: &Steps, store: StoreId) -> String {
    let own = steps.steps.iter().filter(|step| step.store == Some(store));
    own.map(|step| step.kind.name()).collect::<Vec<_>>().join(" ")
}

fn branch_playback(branch: &Branch) -> Playback {
    let recording = Recording::decode(&branch.recording).expect("the recording is valid");
    Playback::new(recording, RuleRegistries::default())
}

fn last_step(steps: &Steps) -> &StepKind {
    &steps.steps.last().expect("steps are never empty").kind
}

fn submit_put(sim: &mut Simulation) {
    submit(sim, put("x", "1"), None);
}

#[test]
fn put_goes_from_proposal_to_response() {
    let mut cluster = Cluster::new();
    let steps = cluster.trace(submit_put);
    assert_eq!(
        names(&steps, cluster.leader),
        "proposed ready sent write-log durable-log acknowledged committed ready applied responded \
         write-apply durable-apply"
    );
    assert_eq!(
        names(&steps, cluster.follower),
        "appended ready write-log durable-log sent committed ready applied write-apply \
         durable-apply"
    );
    assert!(matches!(last_step(&steps), StepKind::OperationEnded(OperationState::Done { .. })));
}

#[test]
fn only_the_followers_message_waits_for_the_disk() {
    let mut cluster = Cluster::new();
    for step in cluster.trace(submit_put).steps {
        if let StepKind::Sent { waited_for_disk, .. } = step.kind {
            assert_eq!(waited_for_disk, step.store != Some(cluster.leader));
        }
    }
}

#[test]
fn read_index_read_has_no_entry() {
    let mut cluster = Cluster::with_settings(|settings| settings.read_mode = ReadMode::ReadIndex);
    let steps = cluster.trace(|sim| {
        submit(sim, get("a"), None);
    });
    assert_eq!(names(&steps, cluster.leader), "accepted read-confirmed responded");
    assert_eq!(steps.fate, None);
}

#[test]
fn overwritten_entry_ends_with_stale_command() {
    let mut cluster = Cluster::with_settings(|settings| settings.client_timeout_ms = 60_000);
    let old = cluster.leader;
    isolate(&mut cluster.sim, &[old]);
    submit(&mut cluster.sim, put("x", "1"), Some(old));
    wait_for_leader(&mut cluster.sim, &[old]);
    cluster.sim.run_ms(500);
    act(&mut cluster.sim, Action::Heal);
    cluster.sim.run_ms(3_000);
    let steps = cluster.latest_steps();
    let on_old = names(&steps, old);
    assert!(on_old.contains("durable-log overwritten responded"), "{on_old}");
    let is_stale = |kind| matches!(kind, StepKind::Responded(Err(ReplyError::StaleCommand { .. })));
    assert!(steps.steps.into_iter().any(|step| is_stale(step.kind)));
}

#[test]
fn compaction_deletes_log_rows() {
    let mut cluster = Cluster::new();
    let leader = cluster.leader;
    let steps =
        cluster.trace(|sim| send_admin_command(sim, leader, AdminCommand::CompactLog { keep: 0 }));
    let on_leader = names(&steps, leader);
    assert!(on_leader.starts_with("accepted proposed ready"), "{on_leader}");
    assert!(on_leader.ends_with("compacted write-compaction durable-compaction"), "{on_leader}");
    assert_eq!(last_step(&steps), &StepKind::RequestEnded(AdminState::Done));
}

#[test]
fn snapshot_is_generated_sent_in_chunks_and_installed() {
    let mut cluster = Cluster::with_settings(|settings| settings.snapshot_chunk_bytes = 1_024);
    write(&mut cluster.sim, "big", &"v".repeat(1_500));
    cluster.sim.run_ms(1_000);
    let Cluster { leader, follower, .. } = cluster;
    let to = peer(&cluster.sim, follower).peer;
    let steps =
        cluster.trace(|sim| send_admin_command(sim, leader, AdminCommand::SendSnapshot { to }));
    assert!(names(&steps, leader).contains("snapshot-generated sent sent"));
    let on_follower = names(&steps, follower);
    let mut rest = on_follower.as_str();
    for name in ["write-chunks", "ready", "durable-clear sent", "write-install", "region-changed"] {
        (_, rest) = rest.split_once(name).unwrap_or_else(|| panic!("{name}: {on_follower}"));
    }
}

#[test]
fn second_snapshot_is_not_among_the_steps_of_the_first() {
    let mut cluster = Cluster::new();
    let Cluster { leader, follower, .. } = cluster;
    let to = peer(&cluster.sim, follower).peer;
    send_admin_command(&mut cluster.sim, leader, AdminCommand::SendSnapshot { to });
    cluster.sim.run_ms(1_000);
    let first = cluster.latest_steps();
    assert!(names(&first, follower).contains("region-changed"));
    send_admin_command(&mut cluster.sim, leader, AdminCommand::SendSnapshot { to });
    cluster.sim.run_ms(3_000);
    assert!(names(&cluster.latest_steps(), follower).contains("region-changed"));
    let steps = new_playback(&mut cluster.sim).steps(&first.subject, REGION).expect("no steps");
    for store in [leader, follower] {
        assert_eq!(names(&steps, store), names(&first, store));
    }
}

#[test]
fn membership_change_creates_and_destroys_peers() {
    let mut cluster = Cluster::with_settings(|settings| settings.scheduler = true);
    cluster.sim.act(Action::AddStore).expect("there is room for a store");
    cluster.sim.run_ms(2_000);
    let store = StoreId::new(4);
    let operator = |request| move |sim: &mut Simulation| act(sim, Action::Operator { request });
    let added = cluster.trace(operator(OperatorRequest::AddPeer { region: REGION, store }));
    assert!(names(&added, cluster.leader).contains("applied region-changed write-region"));
    assert!(names(&added, store).starts_with("peer-created write-region"));
    assert!(names(&added, store).contains("write-install"));

    let removed = cluster.trace(operator(OperatorRequest::RemovePeer { region: REGION, store }));
    assert!(names(&removed, store).ends_with("peer-destroyed write-destroy durable-destroy"));
}

#[test]
fn repeated_split_request_of_the_scheduler_is_not_a_step() {
    let mut cluster = Cluster::with_settings(|settings| settings.scheduler = true);
    let request = OperatorRequest::Split { region: REGION, key: Some("m".into()) };
    let steps = cluster.trace(|sim| act(sim, Action::Operator { request }));
    let on_leader = names(&steps, cluster.leader);
    let (_, after_proposal) = on_leader.split_once("proposed").expect("the split is proposed");
    assert!(!after_proposal.contains("asked-for-ids"), "{on_leader}");
}

#[test]
fn split_writes_both_regions_in_one_transaction() {
    let mut cluster = Cluster::new();
    let leader = cluster.leader;
    let split = AdminCommand::Step(OperatorStep::Split { key: Some("m".into()) });
    let steps = cluster.trace(|sim| send_admin_command(sim, leader, split));
    let on_leader = names(&steps, leader);
    assert!(on_leader.starts_with("accepted asked-for-ids proposed"), "{on_leader}");
    assert!(on_leader.contains("peer-created") && on_leader.contains("elected"), "{on_leader}");
    let has_both_regions = steps.steps.iter().any(|step| {
        let StepKind::Write(batch) = &step.kind else { return false };
        let keys = batch.rows.iter().map(|change| &change.row().row.key);
        keys.filter(|key| matches!(key, RowKey::RegionState { .. })).count() == 2
    });
    assert!(has_both_regions);
}

#[test]
fn crash_loses_unflushed_progress_and_restart_reads_the_disk() {
    let mut cluster = Cluster::new();
    write(&mut cluster.sim, "x", "1");
    let leader = cluster.leader;
    let before = peer(&cluster.sim, leader);
    assert!(before.applied > before.flushed);
    crash(&mut cluster.sim, leader);
    let crashed = cluster.latest_steps();
    let StepKind::Crashed(loss) = last_step(&crashed) else { panic!("{crashed:?}") };
    assert_eq!(loss.memory.map(|memory| memory.applied), Some(before.applied));

    start_store(&mut cluster.sim, leader);
    cluster.sim.run_ms(100);
    assert_eq!(last_step(&cluster.latest_steps()), &StepKind::Started(loss.saved.clone()));
}

#[test]
fn entry_from_before_a_reload_has_steps() {
    let mut cluster = Cluster::new();
    let at = peer(&cluster.sim, cluster.leader).last;
    cluster.sim.reload();
    cluster.sim.run_ms(2_000);
    let subject = Subject::Entry { at, seen: frame(&mut cluster.sim).now };
    let steps = new_playback(&mut cluster.sim).steps(&subject, REGION).expect("no steps");
    assert!(names(&steps, cluster.leader).starts_with("proposed ready sent write-log"));
    assert!(names(&steps, cluster.leader).contains("responded"));
}

#[test]
fn write_survives_a_crash_once_the_leader_has_sent_it() {
    let mut cluster = Cluster::new();
    let steps = cluster.trace(submit_put);
    let leader = cluster.leader;
    assert_eq!(cluster.crash_after(&steps, leader, "ready").fate, EntryFate::Lost);
    for name in ["sent", "durable-log", "applied", "responded"] {
        let branch = cluster.crash_after(&steps, leader, name);
        assert!(matches!(branch.fate, EntryFate::Applied { .. }), "{name}");
        let ending = branch.ending.expect("an operation has an ending").kind;
        let is_done = matches!(ending, StepKind::OperationEnded(OperationState::Done { .. }));
        assert_eq!(is_done, name == "responded", "{name}");

        let recording = Recording::decode(&branch.recording).expect("the recording is valid");
        let stop = ExternalInput::Act(Action::Workload(None));
        assert!(recording.segments[0].inputs.iter().all(|recorded| recorded.input != stop));
        let mut playback = Playback::new(recording, RuleRegistries::default());
        playback.seek(Goal::End).expect("the branch replays");
        assert!(playback.matches_recording(), "{name}");
    }
}

/// At every step, a crash agrees with the frame that the page shows, and with the stated reason.
#[test]
fn crash_agrees_with_the_picture_at_every_step() {
    let mut cluster = Cluster::new();
    let steps = cluster.trace(submit_put);
    let mut playback = new_playback(&mut cluster.sim);
    let mut seen = Vec::new();
    for (nth, step) in steps.steps.iter().enumerate() {
        let Some(point) = steps.crash_point(nth) else { continue };
        playback.seek(Goal::Step(step.moment)).expect("the step is in the recording");
        let shown = playback.frame(None).expect("there is a position");
        let branch = playback.crash_at(point, &steps.subject, REGION).expect("no branch");
        let name = step.kind.name();

        let mut copy = branch_playback(&branch);
        copy.seek(Goal::Step(branch.steps[0].moment)).expect("the crash is in the branch");
        let crashed = copy.frame(None).expect("there is a position");
        assert_eq!(crashed.messages, shown.messages, "{name}");
        assert_eq!(crashed.client_messages, shown.client_messages, "{name}");

        let progress = steps.entry_progress(point);
        assert_eq!(branch.fate == EntryFate::Lost, progress == EntryProgress::InMemory, "{name}");
        if point.store == cluster.leader {
            seen.push(progress);
        } else if name == "appended" {
            assert!(matches!(progress, EntryProgress::Copied(on) if on.contains(&cluster.leader)));
        }
    }
    seen.dedup();
    let mut followers = store_ids(&cluster.sim);
    followers.retain(|store| *store != cluster.leader);
    let expected =
        [EntryProgress::InMemory, EntryProgress::Sent(followers), EntryProgress::Committed];
    assert_eq!(seen, expected);
}

#[test]
fn branch_steps_are_positions_in_its_recording() {
    let mut cluster = Cluster::new();
    let steps = cluster.trace(submit_put);
    let branch = cluster.crash_after(&steps, cluster.leader, "sent");
    let names: Vec<String> = branch.steps.iter().map(|step| step.kind.name()).collect();
    assert_eq!(names, ["crashed", "committed", "started", "applied"]);
    let mut playback = branch_playback(&branch);
    for step in &branch.steps {
        playback.seek(Goal::Step(step.moment)).expect("the step is in the branch");
        assert_eq!(playback.frame(None).map(|frame| frame.event), Some(step.moment.event));
    }
}

#[test]
fn earlier_phase_does_not_decide_the_fate_of_a_later_entry() {
    let mut cluster = Cluster::with_settings(|settings| settings.scheduler = true);
    cluster.sim.act(Action::AddStore).expect("there is room for a store");
    cluster.sim.run_ms(2_000);
    let (from, to) = (cluster.follower, StoreId::new(4));
    let request = OperatorRequest::MovePeer { region: REGION, from, to };
    let steps = cluster.trace(|sim| act(sim, Action::Operator { request }));
    let is_proposal = |step: &Step| step.kind.name() == "proposed";
    let last = steps.steps.iter().rposition(is_proposal).expect("no proposal");
    assert!(steps.steps[..last].iter().any(is_proposal), "the new peer is added first");
    let point = steps.crash_point(last).expect("the store is running");
    assert_eq!(steps.entry_progress(point), EntryProgress::InMemory);
    let branch = new_playback(&mut cluster.sim).crash_at(point, &steps.subject, REGION);
    if let EntryFate::Applied { proposed_at } = branch.expect("no branch").fate {
        assert!(proposed_at > point.moment.at);
    }
}

#[test]
fn steps_leave_out_other_operations_and_regions() {
    let mut cluster = Cluster::new();
    let split = AdminCommand::Step(OperatorStep::Split { key: Some("k005".into()) });
    send_admin_command(&mut cluster.sim, cluster.leader, split);
    cluster.sim.run_ms(2_000);
    let workload = Workload { per_second: 1_000, write_percent: 100, ..Workload::default() };
    act(&mut cluster.sim, Action::Workload(Some(workload)));
    cluster.sim.run_ms(300);
    submit(&mut cluster.sim, put("b", "1"), None);
    cluster.sim.run_ms(500);
    let steps = cluster.latest_steps();
    let mut data_rows = 0;
    for step in &steps.steps {
        match &step.kind {
            StepKind::Ready(ready) => {
                assert!(ready.entries.len() <= 1 && ready.committed.len() <= 1, "{ready:?}");
                let messages = ready.messages.len() + ready.messages_after_persist.len();
                assert!(messages <= 2 * ready.entries.len(), "{ready:?}");
            }
            StepKind::Write(batch) => {
                for change in &batch.rows {
                    match &change.row().row.key {
                        RowKey::Data { key, .. } if key == "b" => data_rows += 1,
                        RowKey::RaftLog { region, .. }
                        | RowKey::RaftState { region }
                        | RowKey::ApplyState { region } => assert_eq!(*region, steps.region),
                        other => panic!("{other:?} is not a row of the write"),
                    }
                }
            }
            _ => {}
        }
    }
    assert_eq!(data_rows, 3);
}

#[test]
fn restart_does_not_claim_a_later_split() {
    let mut cluster = Cluster::new();
    crash(&mut cluster.sim, cluster.follower);
    start_store(&mut cluster.sim, cluster.follower);
    cluster.sim.run_ms(300);
    let subject = cluster.latest_steps().subject;
    let split = AdminCommand::Step(OperatorStep::Split { key: Some("m".into()) });
    send_admin_command(&mut cluster.sim, cluster.leader, split);
    cluster.sim.run_ms(2_000);
    // The displayed region may be the one that did not exist yet.
    let mut playback = new_playback(&mut cluster.sim);
    playback.seek(Goal::End).expect("the run replays");
    for shown in frame(&mut cluster.sim).regions {
        let steps = playback.steps(&subject, shown.region.id).expect("no steps");
        assert_eq!(steps.region, REGION);
        assert_eq!(names(&steps, cluster.follower), "started");
    }
}

#[test]
fn failed_comparison_does_not_survive_as_a_write() {
    let mut cluster = Cluster::new();
    let command = Command::CompareAndSet { key: "a".into(), expected: None, new: "2".into() };
    let steps = cluster.trace(|sim| {
        submit(sim, command, None);
    });
    let branch = cluster.crash_after(&steps, cluster.leader, "sent");
    assert_eq!(branch.fate, EntryFate::AppliedWithoutEffect);
}

#[test]
fn crash_loses_the_transaction_in_progress() {
    let mut cluster = Cluster::new();
    let steps = cluster.trace(submit_put);
    let follower = cluster.follower;
    let mut rows_after = |name| {
        let mut later = cluster.crash_after(&steps, follower, name).steps.into_iter();
        later.find(|step| step.kind.name() == "started").expect("the store restarts").kind
    };
    assert_eq!(rows_after("write-log"), rows_after("appended"));
    assert_ne!(rows_after("write-log"), rows_after("durable-log"));
}

#[test]
fn planned_crash_claims_only_its_own_crash() {
    for is_canceled in [false, true] {
        let mut cluster = Cluster::new();
        let store = cluster.follower;
        act(&mut cluster.sim, Action::CrashAt { store, moment: Some(CrashMoment::AfterAppend) });
        cluster.sim.run_ms(100);
        let subject = cluster.latest_steps().subject;
        if is_canceled {
            act(&mut cluster.sim, Action::CrashAt { store, moment: None });
        }
        crash(&mut cluster.sim, store);
        cluster.sim.run_ms(100);
        start_store(&mut cluster.sim, store);
        cluster.sim.run_ms(500);
        submit_put(&mut cluster.sim);
        cluster.sim.run_ms(500);
        let steps = new_playback(&mut cluster.sim).steps(&subject, REGION).expect("no steps");
        assert_eq!(names(&steps, store), if is_canceled { "" } else { "crashed" });
        assert!(steps.is_complete);
    }
}

#[test]
fn session_client_retries_a_write_that_the_crash_erased() {
    let mut cluster = Cluster::with_settings(|settings| {
        settings.set("preset", Preset::Mit6824.name()).expect("the preset exists");
    });
    let steps = cluster.trace(submit_put);
    let crashed_at = steps.steps[1].moment.at;
    let branch = cluster.crash_after(&steps, cluster.leader, "proposed");
    assert!(matches!(branch.fate, EntryFate::Applied { proposed_at } if proposed_at > crashed_at));
}

#[test]
fn only_a_traced_replay_reports_readys() {
    let mut cluster = Cluster::new();
    cluster.trace(submit_put);
    submit_put(&mut cluster.sim);
    cluster.sim.run_ms(200);
    let facts = frame(&mut cluster.sim).facts;
    assert!(facts.iter().all(|fact| !matches!(fact.fact.body, types::view::FactBody::Ready(_))));
    check_replay(&mut cluster.sim);
}

#[test]
fn request_with_stale_epoch_shows_the_rejection() {
    let mut cluster = Cluster::new();
    let split = AdminCommand::Step(OperatorStep::Split { key: Some("m".into()) });
    send_admin_command(&mut cluster.sim, cluster.leader, split);
    let leader = cluster.leader;
    let last = peer(&cluster.sim, leader).last;
    assert!(cluster.sim.run_until_condition(1_000, |sim| peer(sim, leader).last > last));
    submit_put(&mut cluster.sim);
    cluster.sim.run_ms(5_000);
    let steps = cluster.latest_steps();
    let is_response = |kind: &&StepKind| matches!(kind, StepKind::Responded(_));
    let first = steps.steps.iter().map(|step| &step.kind).find(is_response).expect("no response");
    assert!(
        matches!(first, StepKind::Responded(Err(ReplyError::EpochNotMatch { .. }))),
        "{first:?}"
    );
    assert_ne!(steps.region, REGION, "the retry goes to the new region");
    let rejection = steps.steps.iter().find(|step| step.kind == *first);
    assert_eq!(rejection.map(|step| step.region), Some(REGION));
}

#[test]
fn operation_with_unknown_result_is_complete_once_its_entry_is_applied() {
    let mut cluster = Cluster::new();
    let leader = cluster.leader;
    let follower = cluster.follower;
    let last = peer(&cluster.sim, follower).last;
    submit(&mut cluster.sim, put("x", "1"), Some(leader));
    assert!(cluster.sim.run_until_condition(1_000, |sim| peer(sim, follower).last > last));
    crash(&mut cluster.sim, leader);
    cluster.sim.run_ms(15_000);
    let frame = frame(&mut cluster.sim);
    let subject = frame.subject_of(frame.operations.last().expect("no operation"));
    let steps = new_playback(&mut cluster.sim).steps(&subject, REGION).expect("no steps");
    assert!(matches!(last_step(&steps), StepKind::OperationEnded(OperationState::Unknown { .. })));
    assert!(steps.is_complete);
}

#[test]
fn simultaneous_operations_are_told_apart_by_their_store() {
    let mut cluster = Cluster::new();
    let near = frame(&mut cluster.sim).now;
    submit(&mut cluster.sim, get("a"), Some(cluster.leader));
    submit(&mut cluster.sim, get("a"), Some(cluster.follower));
    cluster.sim.run_ms(1_000);
    let action = Action::Submit { command: get("a"), via: Some(cluster.leader) };
    let subject = Subject::Action { action, near, repeats: 0 };
    let steps = new_playback(&mut cluster.sim).steps(&subject, REGION).expect("no steps");
    assert_eq!(steps.subject, subject);
}

#[test]
fn identical_operations_at_one_instant_have_their_own_steps() {
    let mut cluster = Cluster::new();
    submit_put(&mut cluster.sim);
    submit_put(&mut cluster.sim);
    cluster.sim.run_ms(1_000);
    let frame = frame(&mut cluster.sim);
    let mut playback = new_playback(&mut cluster.sim);
    let mut proposal = |operation| {
        let subject = frame.subject_of(operation);
        let steps = playback.steps(&subject, REGION).expect("no steps");
        assert_eq!(steps.subject, subject);
        steps.steps.into_iter().find(|step| step.kind.name() == "proposed").map(|step| step.kind)
    };
    let [.., first, second] = &frame.operations[..] else { panic!("too few operations") };
    assert_ne!(proposal(first), proposal(second));
}

#[test]
fn request_does_not_claim_another_leaders_entries() {
    let mut cluster = Cluster::new();
    let old = cluster.leader;
    let compact = AdminCommand::CompactLog { keep: 0 };
    isolate(&mut cluster.sim, &[old]);
    send_admin_command(&mut cluster.sim, old, compact.clone());
    let subject = cluster.latest_steps().subject;
    let new = wait_for_leader(&mut cluster.sim, &[old]);
    cluster.sim.run_ms(500);
    send_admin_command(&mut cluster.sim, new, compact);
    cluster.sim.run_ms(2_000);
    let steps = new_playback(&mut cluster.sim).steps(&subject, REGION).expect("no steps");
    assert_eq!(names(&steps, new), "");
}
