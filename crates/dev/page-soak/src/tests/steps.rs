//! Steps through operations of the `page` soak, and compares the last step with their results.

use anyhow::{Result, ensure};
use cluster::{
    Recording,
    replay::{Goal, Playback},
    rng::Rng,
};
use frames::{
    OperationState,
    action::Action,
    steps::{EntryFate, EntryProgress, StepKind, Steps, Subject},
};
use types::{scheduler::OperatorRequest, time::VirtualTime};

use crate::{run_phases, session::Session, user::User};

/// The number of client operations, and of administrative requests, that are drawn from each run.
const DRAWS: usize = 3;

/// An action of the user, and the last step that its result implies.
struct Expectation {
    action: Action,
    at: VirtualTime,
    ending: StepKind,
}

/// The operations and requests since the last reload whose results the last frame shows.
fn expectations(session: &Session) -> [Vec<Expectation>; 2] {
    let frame = session.frame();
    let mut actions: Vec<_> = session
        .actions
        .iter()
        .rev()
        .map_while(|(at, action)| Some((*at, action.clone()?)))
        .collect();
    let reloaded_at = actions.last().map(|(at, _)| *at);
    let operations = frame
        .operations
        .iter()
        .filter(|operation| Some(operation.submitted) > reloaded_at)
        .map(|operation| Expectation {
            action: operation.action(),
            at: operation.submitted,
            ending: StepKind::OperationEnded(operation.state.clone()),
        })
        .collect();
    // Healing brings every store online. Those requests are not among the actions, and would be
    // mistaken for the same request of the user.
    actions.retain(|(_, action)| {
        !matches!(action, Action::Operator { request: OperatorRequest::BringOnline { .. } })
    });
    let requests = frame
        .admin
        .iter()
        .rev()
        .filter_map(|request| {
            let nth =
                actions.iter().position(|(_, action)| is_listed_as(action, &request.action))?;
            let (at, action) = actions.remove(nth);
            Some(Expectation { action, at, ending: StepKind::RequestEnded(request.state) })
        })
        .collect();
    [operations, requests]
}

/// A request that waited is listed with the leader that finally received it.
fn is_listed_as(sent: &Action, listed: &Action) -> bool {
    match (sent, listed) {
        (Action::Admin { request, .. }, Action::Admin { request: listed, .. }) => request == listed,
        _ => sent == listed,
    }
}

/// Checks the steps of a few random operations of one seed, and returns their number.
fn check_seed(seed: u64) -> Result<usize> {
    let mut user = User::new(seed);
    let mut session = Session::open_with(user.random_settings(seed), true);
    run_phases(&mut user, &mut session)?;
    let recording = Recording::decode(session.conductor.sim.recording())?;
    let mut playback = Playback::new(recording, mutants::RULE_REGISTRIES);
    playback.seek(Goal::End)?;

    let mut rng = Rng::new(&seed);
    let mut checked = 0;
    for mut candidates in expectations(&session) {
        for _ in 0..DRAWS.min(candidates.len()) {
            let nth = rng.index(candidates.len());
            let Expectation { action, at, ending } = candidates.swap_remove(nth);
            let subject = Subject::Action { action, near: at, repeats: 0 };
            let steps = playback.steps(&subject, session.frame().region.id)?;
            let last = steps.steps.last().map(|step| &step.kind);
            ensure!(last == Some(&ending), "{subject:?} ends with {last:?}, not {ending:?}");
            if let StepKind::OperationEnded(OperationState::Done { .. }) = ending {
                let responds = |kind: &StepKind| matches!(kind, StepKind::Responded(Ok(_)));
                ensure!(steps.steps.iter().any(|step| responds(&step.kind)), "{subject:?}");
            }
            let moments: Vec<_> = steps.steps.iter().map(|step| step.moment).collect();
            ensure!(moments.is_sorted_by_key(|moment| (moment.event, moment.at)), "{subject:?}");

            let nth = rng.index(moments.len());
            playback.seek(Goal::Step(moments[nth]))?;
            check_crash(&mut playback, &steps, nth)?;
            checked += 1;
        }
    }
    Ok(checked)
}

/// Checks that the outcome of a crash at step `nth` agrees with the reason that the page gives.
fn check_crash(playback: &mut Playback, steps: &Steps, nth: usize) -> Result<()> {
    let Some(point) = steps.crash_point(nth) else {
        return Ok(());
    };
    let branch = playback.crash_at(point, &steps.subject, steps.region)?;
    let subject = &steps.subject;
    let moments = branch.steps.iter().map(|step| (step.moment.event, step.moment.at));
    ensure!(moments.is_sorted(), "{subject:?}");
    let progress = steps.entry_progress(point);
    let is_contradicted = match branch.fate {
        EntryFate::Lost => progress == EntryProgress::Committed,
        EntryFate::Applied { proposed_at } => {
            progress == EntryProgress::InMemory && proposed_at <= point.moment.at
        }
        EntryFate::AppliedWithoutEffect | EntryFate::Undecided => false,
    };
    ensure!(!is_contradicted, "{subject:?}, step {nth}: {progress:?}, but {:?}", branch.fate);
    Ok(())
}

fn check_seeds(seeds: std::ops::Range<u64>) {
    let count = seeds.clone().count();
    let checked: usize = seeds
        .map(|seed| check_seed(seed).unwrap_or_else(|error| panic!("seed {seed}: {error:#}")))
        .sum();
    assert!(checked >= 3 * count, "only {checked} operations were checked");
}

#[test]
fn last_step_agrees_with_the_result() {
    check_seeds(0..15);
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn last_step_agrees_with_the_result_on_many_seeds() {
        check_seeds(15..120);
    }
}
