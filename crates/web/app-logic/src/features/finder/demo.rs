//! Injects a bug into the live cluster, and performs the steps that show it.

use bytes::Bytes;
use frames::action::Action;
use protocol::Run;
use symptoms::{Demo, Step, Target};
use types::{
    id::StoreId,
    link::LinkPlan,
    scheduler::OperatorStep,
    store::{AdminCommand, ColumnFamily, Command, PeerMeta},
};

use crate::{
    Effect, Event, Model, Msg, Overlay,
    cluster::{Cluster, is_alive},
    commands::{self, DisabledReason},
    features::{
        finder::Guide, inspector::StoreMsg, operations::commands::region::split_action,
        playback::TimeMsg, stage::NetworkMsg,
    },
    model::navigation::go_live,
};

/// The number of keys that a demo step writes. A step that writes to an isolated store uses
/// `KEYS_PER_ISOLATED_STEP` instead, so that this store's log becomes the longer one.
const KEYS_PER_STEP: u64 = 3;
const KEYS_PER_ISOLATED_STEP: u64 = 6;
/// The speed for demo steps that must intercept a message, in thousandths of real time. At this
/// speed, a message with 10 ms of latency is in flight for many frames.
const SLOW_SPEED: u32 = 100;
const NORMAL_SPEED: u32 = 1_000;

/// A user action in the demonstration of an injected bug.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DemoMsg {
    /// Injects the bug of the selected cause and shows the steps of its demonstration.
    Start,
    /// Runs the step at this index.
    RunStep(usize),
    /// Removes the injected bug.
    Remove,
}

pub(crate) fn update_demo(model: &mut Model, msg: DemoMsg, real_ms: f64) -> Vec<Effect> {
    model.finder.waiting = None;
    match msg {
        DemoMsg::Start => start_selected_demo(model, real_ms),
        DemoMsg::RunStep(index) => run_demo_step(model, index, real_ms),
        DemoMsg::Remove => remove_bug(model, real_ms),
    }
}

/// Chooses the store that a demo targets: the leader or a running follower, depending on
/// `target`. Prefers the selected store if it is a suitable follower.
///
/// # Errors
///
/// Fails if there is no leader or no suitable follower.
pub fn resolve_target_store(model: &Model, target: Target) -> Result<StoreId, DisabledReason> {
    let leader = model.cluster().region_leader()?;
    if target == Target::Leader {
        return Ok(leader);
    }
    let is_follower = |store: &StoreId| {
        let is_running = model.cluster().store(*store).is_some_and(|store| is_alive(&store.status));
        *store != leader && is_running
    };
    let voting = model.cluster().voting_stores();
    let selected =
        model.stage.selected.filter(|store| voting.contains(store) && is_follower(store));
    let other = || voting.iter().copied().find(is_follower);
    selected.or_else(other).ok_or(DisabledReason::NoPeer)
}

fn start_selected_demo(model: &mut Model, real_ms: f64) -> Vec<Effect> {
    let cause = model.finder.expanded_cause();
    let demo = cause.and_then(|cause| Some((cause.title.clone(), cause.demo.clone()?)));
    demo.map_or_else(Vec::new, |demo| start_demo(model, demo, real_ms))
}

/// Retries a demo that was deferred until a leader exists, unless the user has closed the
/// finder.
pub(crate) fn retry_deferred_demo(model: &mut Model, real_ms: f64) -> Vec<Effect> {
    model
        .finder
        .waiting
        .take()
        .filter(|_| model.session.overlay == Some(Overlay::Finder))
        .map_or_else(Vec::new, |demo| start_demo(model, demo, real_ms))
}

fn start_demo(model: &mut Model, (title, demo): (String, Demo), real_ms: f64) -> Vec<Effect> {
    // A recording cannot be changed, so inject the bug into the live cluster.
    let mut effects = go_live(model);
    // Elections and steps make no progress while virtual time is paused.
    if !model.session.is_running() {
        effects.extend(model.session.run(Run::Play));
    }
    let Ok(store) = resolve_target_store(model, demo.target) else {
        model.finder.waiting = Some((title, demo));
        return effects;
    };
    effects.extend(remove_bug(model, real_ms));
    let stores = if demo.is_everywhere { model.cluster().stores() } else { vec![store] };
    let rules = stores.iter().map(|store| rule_msg(*store, Some(&demo.bug)));
    let select = Msg::Store(StoreMsg::Select(Some(store)));
    effects.extend(dispatch_all(model, std::iter::once(select).chain(rules).collect(), real_ms));
    model.session.overlay = None;
    model.finder.guide =
        Some(Guide { title, demo, store, stores, done: 0, written: 0, leaving: None });
    effects
}

fn remove_bug(model: &mut Model, real_ms: f64) -> Vec<Effect> {
    let Some(guide) = model.finder.guide.take() else {
        return Vec::new();
    };
    let rules = guide.stores.iter().map(|store| rule_msg(*store, None));
    dispatch_all(model, rules.collect(), real_ms)
}

fn run_demo_step(model: &mut Model, nth: usize, real_ms: f64) -> Vec<Effect> {
    let Some(all) = demo_step_msgs(model, nth).and_then(Result::ok) else {
        return Vec::new();
    };
    let leader = model.cluster().leader().map(|leader| leader.id);
    if let Some(guide) = &mut model.finder.guide {
        guide.done = guide.done.max(nth + 1);
        guide.written += KEYS_PER_ISOLATED_STEP;
        let isolates_leader = guide.demo.steps[nth] == Step::RemoveAndIsolateLeader;
        guide.leaving = leader.filter(|_| isolates_leader);
    }
    dispatch_all(model, all, real_ms)
}

/// Isolates a leader as soon as its peer is removed, while its last message is still in flight.
pub(crate) fn isolate_removed_leader(model: &mut Model, real_ms: f64) -> Vec<Effect> {
    let leaving = model.finder.guide.as_ref().and_then(|guide| guide.leaving);
    let is_gone =
        |store: &StoreId| model.cluster().store(*store).is_none_or(|store| store.peer.is_none());
    let Some(store) = leaving.filter(is_gone) else {
        return Vec::new();
    };
    if let Some(guide) = &mut model.finder.guide {
        guide.leaving = None;
    }
    dispatch_all(
        model,
        vec![Msg::Network(NetworkMsg::Isolate(store)), Msg::Time(TimeMsg::Speed(NORMAL_SPEED))],
        real_ms,
    )
}

/// Builds the messages that make `store` start an election. Its vote requests reach only the
/// leader, and the leader's replies are delayed.
fn build_delayed_vote_msgs(
    model: &Model,
    store: StoreId,
    leader: StoreId,
) -> Result<Vec<Msg>, DisabledReason> {
    if store == leader {
        return Err(DisabledReason::IsLeader);
    }
    let campaign = commands::CAMPAIGN.on(store).availability(model)?;
    let clogged =
        LinkPlan { clogged: true, ..LinkPlan::from_settings(&model.cluster().settings()) };
    let from = leader;
    let to = store;
    let plan = Some(clogged);
    let ways = model
        .cluster()
        .stores()
        .into_iter()
        .filter(|other| ![store, leader].contains(other))
        .flat_map(|other| [(store, other), (other, store)])
        .collect();
    Ok(vec![Msg::Act(Action::Link { from, to, plan }), Msg::Act(Action::Block { ways }), campaign])
}

/// Builds one admin request per store in `stores`, addressed directly to the leader. This
/// bypasses the scheduler, which would run the requests one at a time.
fn build_leader_admin_msgs(
    cluster: Cluster<'_>,
    stores: impl IntoIterator<Item = StoreId>,
    command: impl Fn(PeerMeta) -> AdminCommand,
) -> Result<Vec<Msg>, DisabledReason> {
    let leader = cluster.region_leader()?;
    let region = cluster.shown_region()?;
    let to_msg = |on: StoreId| {
        let command = command(region.peer_on(on).ok_or(DisabledReason::NoPeer)?);
        Ok(Msg::Act(commands::admin_action(leader, region.id, command)))
    };
    stores.into_iter().map(to_msg).collect()
}

fn dispatch_all(model: &mut Model, all: Vec<Msg>, real_ms: f64) -> Vec<Effect> {
    let mut effects = Vec::new();
    for msg in all {
        effects.extend(model.update(Event::Msg(msg), real_ms));
    }
    effects
}

/// The messages that perform the demo step at index `nth`, or the reason why that step is
/// disabled. Returns `None` if there is no such step.
#[must_use]
pub fn demo_step_msgs(model: &Model, nth: usize) -> Option<Result<Vec<Msg>, DisabledReason>> {
    let guide = model.finder.guide.as_ref()?;
    let store = guide.store;
    let step = *guide.demo.steps.get(nth)?;
    let leader = || model.cluster().region_leader();
    let single = |command: commands::Command| command.availability(model).map(|msg| vec![msg]);
    Some(match step {
        Step::Crash => single(commands::CRASH.on(store)),
        Step::Restart => single(commands::START.on(store)),
        Step::CrashLeader => leader().and_then(|leader| single(commands::CRASH.on(leader))),
        Step::Isolate => single(commands::ISOLATE.on(store)),
        Step::Heal => single(commands::HEAL.command()),
        Step::Write => Ok(build_put_msgs(KEYS_PER_STEP, guide.written, None)),
        Step::WriteHere => Ok(build_put_msgs(KEYS_PER_ISOLATED_STEP, guide.written, Some(store))),
        Step::ReadHere => Ok(vec![build_get_msg(store)]),
        Step::Compact => single(commands::COMPACT.command()),
        Step::Lead => build_leader_admin_msgs(model.cluster(), [store], |peer| {
            AdminCommand::TransferLeader { to: peer.id }
        }),
        Step::Campaign => single(commands::CAMPAIGN.on(store)),
        Step::HoldVote => leader().and_then(|leader| build_delayed_vote_msgs(model, store, leader)),
        Step::Remove => single(commands::REMOVE_PEER.on(store)),
        Step::RemoveLeader => leader().and_then(|leader| single(commands::REMOVE_PEER.on(leader))),
        Step::RemoveTwo => leader().and_then(|leader| {
            let mut followers = model.cluster().voting_stores();
            followers.retain(|store| *store != leader);
            build_leader_admin_msgs(model.cluster(), followers, remove_peer_command)
        }),
        Step::RemoveAndIsolateLeader => leader().and_then(|leader| {
            let mut all = vec![Msg::Time(TimeMsg::Speed(SLOW_SPEED))];
            all.extend(build_leader_admin_msgs(model.cluster(), [leader], remove_peer_command)?);
            Ok(all)
        }),
        Step::Add => single(commands::ADD_PEER.on(store)),
        Step::Split => split_action(model.cluster(), "").map(|action| vec![Msg::Act(action)]),
        Step::FillDisk => Ok(vec![Msg::Act(Action::FillDisk { store, full: true })]),
        Step::FreeDisk => Ok(vec![Msg::Act(Action::FillDisk { store, full: false })]),
    })
}

/// Builds the message that injects `bug` into `store`, or removes the injected bug for `None`.
fn rule_msg(store: StoreId, bug: Option<&str>) -> Msg {
    let name = bug.map(str::to_owned);
    Msg::Act(Action::Rule { store, name })
}

fn remove_peer_command(peer: PeerMeta) -> AdminCommand {
    AdminCommand::Step(OperatorStep::RemovePeer { peer })
}

fn nth_key(nth: u64) -> Bytes {
    Bytes::from(format!("k{}", nth + 1))
}

/// Builds `count` put requests. Every call uses the same keys with new values, so that stale values
/// are recognizable.
fn build_put_msgs(count: u64, written: u64, via: Option<StoreId>) -> Vec<Msg> {
    let put = |nth| Command::Put {
        cf: ColumnFamily::Default,
        key: nth_key(nth),
        value: Bytes::from(format!("v{}", written + nth + 1)),
    };
    let submit = |command| Msg::Act(Action::Submit { command, via });
    (0..count).map(put).map(submit).collect()
}

fn build_get_msg(store: StoreId) -> Msg {
    let command = Command::Get { cf: ColumnFamily::Default, key: nth_key(0) };
    let via = Some(store);
    Msg::Act(Action::Submit { command, via })
}

#[cfg(test)]
mod tests {
    use i18n::Lang;
    use protocol::{FromConductor, ReplayResult, ToConductor};
    use symptoms::{Course, Library};
    use types::raft::Role;

    use super::*;
    use crate::{
        commands::tests::actions,
        features::{
            bugs::{BugMsg, Guess},
            finder::FinderMsg,
            settings::appearance::Theme,
        },
        fixtures::frame,
        session::{Phase, setup::Setup},
    };

    fn page_with_open_cluster() -> Model {
        let mut model = Model::new(Setup::default(), Theme::Auto, Lang::En);
        model.session.phase = Phase::Open;
        model.session.frame = Some(frame(1_000).into());
        model
    }

    fn dispatch(model: &mut Model, msg: Msg) -> Vec<Effect> {
        model.update(Event::Msg(msg), 0.0)
    }

    /// Dispatches `msg` and responds to the resulting query as the worker would.
    fn dispatch_and_answer_query(model: &mut Model, msg: Msg) {
        let effects = dispatch(model, msg);
        let [Effect::Finder(question)] = &effects[..] else {
            panic!("{effects:?}");
        };
        let answer = Library::read().expect("valid data").answer(question);
        model.update(Event::Finder(Ok(answer)), 0.0);
    }

    fn search(model: &mut Model, text: &str) {
        dispatch_and_answer_query(model, Msg::Finder(FinderMsg::Query(text.to_owned())));
    }

    fn expand_cause(model: &mut Model, text: &str, id: &str) {
        search(model, text);
        let causes = &model.finder.expanded_symptom().expect("a match").causes;
        let nth = causes.iter().position(|cause| cause.id == id);
        dispatch(model, Msg::Finder(FinderMsg::Cause(nth)));
    }

    #[test]
    fn only_exact_matches_expand_and_no_cause_is_preselected() {
        let mut model = page_with_open_cluster();
        search(&mut model, "request timeout");
        assert_eq!(model.finder.expanded_symptom(), None);
        search(&mut model, "panic: request timeout");
        assert!(model.finder.expanded_symptom().is_some());
        assert_eq!(model.finder.expanded_cause(), None);
    }

    #[test]
    fn ruled_out_causes_persist_until_symptom_changes() {
        let mut model = page_with_open_cluster();
        expand_cause(&mut model, "panic: request timeout", "last-two");
        let id = "slow-machine".to_owned();
        dispatch(&mut model, Msg::Finder(FinderMsg::RuleOut(id.clone(), true)));
        dispatch_and_answer_query(&mut model, Msg::Open(Overlay::Finder));
        assert_eq!(model.finder.ruled_out, [id]);
        assert!(model.finder.expanded_cause().is_some_and(|cause| cause.id == "last-two"));
        search(&mut model, "find no region");
        assert!(model.finder.ruled_out.is_empty() && model.finder.cause.is_none());
    }

    #[test]
    fn browsing_keeps_course_detected_from_query() {
        let mut model = page_with_open_cluster();
        search(&mut model, "one(101) failed to reach agreement");
        dispatch_and_answer_query(&mut model, Msg::Finder(FinderMsg::Browse));
        assert_eq!(model.finder.shown_course(), Some(Course::Mit));
        assert_eq!(model.finder.expanded_symptom(), None);
    }

    #[test]
    fn stale_answer_is_ignored() {
        let mut model = page_with_open_cluster();
        search(&mut model, "request timeout");
        let old = model.finder.answer.as_deref().cloned().expect("answer should be set");
        dispatch(&mut model, Msg::Finder(FinderMsg::Query("something else".to_owned())));
        model.update(Event::Finder(Ok(old)), 0.0);
        assert!(model.finder.is_query_pending());
    }

    #[test]
    fn demo_injects_and_removes_bug() {
        let mut model = page_with_open_cluster();
        dispatch(&mut model, Msg::Open(Overlay::Finder));
        expand_cause(&mut model, "lastIndex 9 < appliedIndex 26", "snapshot-keeps-log");
        let bug = Some("snapshot_keeps_stale_log".to_owned());
        let shown = actions(&dispatch(&mut model, Msg::Demo(DemoMsg::Start)));
        let store = StoreId::new(1);
        assert!(shown.contains(&Action::Rule { store, name: bug }));
        assert_eq!(model.session.overlay, None);
        assert_eq!(model.stage.selected, Some(store));

        let cut = actions(&dispatch(&mut model, Msg::Demo(DemoMsg::RunStep(0))));
        assert!(matches!(cut[..], [Action::Partition { .. }]), "{cut:?}");
        assert_eq!(model.finder.guide.as_ref().map(|guide| guide.done), Some(1));

        let ended = actions(&dispatch(&mut model, Msg::Demo(DemoMsg::Remove)));
        assert_eq!(ended, [Action::Rule { store, name: None }]);
        assert_eq!(model.finder.guide, None);
    }

    #[test]
    fn demo_waits_for_first_leader() {
        let mut model = page_with_open_cluster();
        let mut early = frame(1_000);
        early.stores[0].role = Role::Follower;
        model.session.frame = Some(early.into());
        dispatch(&mut model, Msg::Open(Overlay::Finder));
        expand_cause(&mut model, "lastIndex 9 < appliedIndex 26", "snapshot-keeps-log");
        let shown = dispatch(&mut model, Msg::Demo(DemoMsg::Start));
        assert_eq!(actions(&shown), []);
        let frame = FromConductor::Frame(Box::new(frame(2_000)));
        let shown = model.update(Event::Conductor(Box::new(frame)), 0.0);
        assert!(matches!(actions(&shown)[..], [Action::Rule { .. }]));
        assert!(model.finder.guide.is_some() && model.session.overlay.is_none());
    }

    #[test]
    fn bug_can_be_injected_after_watching_run() {
        let mut model = page_with_open_cluster();
        expand_cause(&mut model, "lastIndex 9 < appliedIndex 26", "snapshot-keeps-log");
        let effects = dispatch(&mut model, Msg::Finder(FinderMsg::Watch));
        let watched = effects.iter().find_map(|effect| match effect {
            Effect::Send(message) => match **message {
                ToConductor::Watch { id, .. } => Some(id),
                _ => None,
            },
            _ => None,
        });
        let result = Ok(ReplayResult {
            frames: vec![frame(1_000), frame(901_000)],
            ..ReplayResult::default()
        });
        let id = watched.expect("a run is opened");
        let reply = FromConductor::Replay { id, result };
        model.update(Event::Conductor(Box::new(reply)), 0.0);
        assert!(model.session.shows_recording());
        let done = actions(&dispatch(&mut model, Msg::Demo(DemoMsg::Start)));
        assert!(matches!(done[..], [Action::Rule { .. }]), "{done:?}");
        assert!(!model.session.shows_recording());
    }

    #[test]
    fn quiz_hides_bug_until_guessed() {
        let mut model = page_with_open_cluster();
        search(&mut model, "find no region");
        dispatch(&mut model, Msg::Finder(FinderMsg::Guess));
        assert_eq!(model.finder.cause, None, "the finder does not show the answer");
        let bug = model.bugs.shown_bug.clone().expect("a run was opened");
        let is_right = |guess: &Guess| guess.title == bug.title;
        let right = bug.guesses.iter().position(is_right).expect("correct guess is offered");
        for nth in (0..bug.guesses.len()).filter(|nth| *nth != right).chain([right]) {
            let shown = model.bugs.shown_bug.as_ref();
            assert!(shown.is_some_and(|bug| !bug.is_guessed && !bug.guesses.is_empty()));
            assert!(!bug.guesses[nth].effect.is_empty());
            dispatch(&mut model, Msg::Bug(BugMsg::Guess(nth)));
        }
        assert!(model.bugs.shown_bug.is_some_and(|bug| bug.is_guessed));
    }

    #[test]
    fn hold_vote_step_delays_leader_reply() {
        let mut model = page_with_open_cluster();
        expand_cause(&mut model, "term 3 has 2 (>1) leaders", "late-vote-counted");
        dispatch(&mut model, Msg::Demo(DemoMsg::Start));
        let store = model.finder.guide.as_ref().map(|guide| guide.store);
        let leader = model.cluster().leader().map(|leader| leader.id);
        let done = actions(&dispatch(&mut model, Msg::Demo(DemoMsg::RunStep(0))));
        let [Action::Link { from, to, plan }, Action::Block { ways }, Action::Admin { .. }] =
            &done[..]
        else {
            panic!("{done:?}");
        };
        assert_eq!((Some(*from), Some(*to)), (leader, store));
        assert!(plan.is_some_and(|plan| plan.clogged));
        assert!(!ways.contains(&(*to, *from)), "leader must receive the request");
        assert!(ways.iter().all(|(a, b)| a == to || b == to));
    }

    #[test]
    fn disabled_step_has_reason() {
        let mut model = page_with_open_cluster();
        search(&mut model, "heartbeat_commit_not_clamped");
        dispatch(&mut model, Msg::Demo(DemoMsg::Start));
        let guide = model.finder.guide.clone().expect("a bug is shown");
        let heal = guide.demo.steps.iter().position(|step| *step == Step::Heal);
        let heal = heal.expect("demo has a heal step");
        assert_eq!(demo_step_msgs(&model, heal), Some(Err(DisabledReason::NoPartition)));
        assert_eq!(dispatch(&mut model, Msg::Demo(DemoMsg::RunStep(heal))), []);
    }
}
