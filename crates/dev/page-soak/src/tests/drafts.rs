//! Turns the runs of the random user into scripts, and runs those on a changed cluster.

use cluster::Recording;
use frames::{Frame, OperationState, action::Action};
use mutants::RULE_REGISTRIES;
use protocol::{
    scenario::default_settings,
    script::{FigureDraft, NoScript},
};
use scenario::{Scenario, draft, run_stages};
use types::{settings::Settings, store::Command};

use crate::{session::Session, user::User};

const MAX_ACTIONS: usize = 8;

/// They stand in for a later engine: other random draws, and other orders of the same events.
const CHANGES: [&[(&str, &str)]; 3] = [
    &[("seed", "987654321")],
    &[("latency_ms_min", "12"), ("latency_ms_max", "31")],
    &[("disk_ms_min", "1"), ("disk_ms_max", "9")],
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    /// The script reproduces every stage, also after all changes.
    Survives,
    /// After a change, the script stops at a line.
    FailsVisibly,
    /// After a change, a stage has other leaders, logs or data, and the script does not stop.
    ShowsOtherPicture,
    /// The script says that a stage differs.
    Differs,
    NoScript,
}

/// `min_pause_ms` is how long the user looks at the result of each action.
fn record(seed: u64, min_pause_ms: u64) -> Result<FigureDraft, NoScript> {
    let mut user = User::new(seed);
    let mut session = Session::open_with(Settings { seed, ..default_settings() }, true);
    session.run_ms(1_500).expect("a healthy cluster");
    for _ in 0..MAX_ACTIONS {
        // One step can send two actions.
        if session.actions.len() + 1 < MAX_ACTIONS {
            user.use_toolbar_or_map(&mut session);
            session.run_ms(min_pause_ms + user.random_pause_ms()).expect("no violation");
        }
    }
    draft::write(
        Recording::decode(session.conductor.sim.recording()).expect("valid"),
        RULE_REGISTRIES,
    )
}

/// Returns `None` if a line fails.
fn replay(draft: &FigureDraft, changes: &[(&str, &str)]) -> Option<Vec<Frame>> {
    let scripts: Vec<_> = draft.stages.iter().map(|stage| format!("{:?}", stage.lines)).collect();
    let later = scripts[1..].iter().map(|script| format!(", {{ script = {script} }}"));
    let text =
        format!("before = {}\nstages = [{{}}{}]", scripts[0], later.collect::<Vec<_>>().concat());
    let mut scenario = Scenario::read("draft", &text).expect("a valid script");
    scenario.settings.extend(draft.settings.clone());
    scenario.settings.extend(changes.iter().map(|(name, value)| ((*name).into(), (*value).into())));
    run_stages(&scenario, RULE_REGISTRIES).ok()
}

fn judge(seed: u64, min_pause_ms: u64) -> Outcome {
    let Ok(draft) = record(seed, min_pause_ms) else {
        return Outcome::NoScript;
    };
    let is_same = |frames: &[Frame]| {
        let mut pairs = draft.stages.iter().zip(frames);
        pairs.all(|(stage, frame)| draft::differences(&stage.frame, frame).is_empty())
    };
    assert!(replay(&draft, &[]).is_some_and(|frames| is_same(&frames)), "seed {seed}");
    if draft.stages.iter().any(|stage| !stage.differences.is_empty()) {
        return Outcome::Differs;
    }
    let outcomes = CHANGES.map(|changes| match replay(&draft, changes) {
        Some(frames) if is_same(&frames) => Outcome::Survives,
        Some(_) => Outcome::ShowsOtherPicture,
        None => Outcome::FailsVisibly,
    });
    outcomes.into_iter().max().expect("there are changes")
}

#[test]
fn runs_of_the_random_user_become_scripts() {
    for seed in 3..8 {
        assert!(judge(seed, 0) <= Outcome::FailsVisibly, "seed {seed}");
        assert_eq!(judge(seed, 1_500), Outcome::Survives, "seed {seed}");
    }
}

/// The two writes overlap, so they could enter the log in either order, with the same results.
#[test]
fn stage_stops_if_only_its_data_differs() {
    let mut session = Session::open_with(default_settings(), true);
    for (value, pause_ms) in [("1", 1_500), ("2", 1)] {
        session.run_ms(pause_ms).expect("a healthy cluster");
        let put = Action::Submit { command: Command::put("x", value), via: None };
        session.act(put).expect("a valid write");
    }
    session.run_ms(1_500).expect("a healthy cluster");
    let recording = Recording::decode(session.conductor.sim.recording()).expect("valid");
    let mut draft = draft::write(recording, RULE_REGISTRIES).expect("a script");
    assert!(replay(&draft, &[]).is_some());
    for line in draft.stages.iter_mut().flat_map(|stage| &mut stage.lines) {
        *line = line.replace("put x", "put y");
    }
    assert!(replay(&draft, &[]).is_none());
}

/// This user acts again just before the reply to the first write arrives.
#[test]
fn stage_requires_each_result_that_it_shows() {
    let stage = &record(3_007, 0).expect("a script").stages[1];
    let is_open = stage.frame.operations[0].state == OperationState::Open;
    assert_ne!(is_open, stage.lines.concat().contains("op(1) = done"), "{:?}", stage.lines);
}

#[test]
fn run_from_saved_data_has_no_script() {
    let mut session = Session::open_with(default_settings(), true);
    session.run_ms(1_000).expect("a healthy cluster");
    session.reload();
    let mut recording = Recording::decode(session.conductor.sim.recording()).expect("valid");
    recording.segments.drain(..recording.segments.len() - 1);
    assert_eq!(draft::write(recording, RULE_REGISTRIES), Err(NoScript::SavedData));
}

mod nightly {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    #[expect(clippy::print_stdout, reason = "the counts are a measurement")]
    fn most_runs_of_the_random_user_become_scripts() {
        for min_pause_ms in [1_500, 0] {
            let mut counts: BTreeMap<Outcome, u32> = BTreeMap::new();
            for seed in 1_000..1_200 {
                *counts.entry(judge(seed, min_pause_ms)).or_default() += 1;
            }
            println!("pauses of at least {min_pause_ms} ms: {counts:?}");
            assert_eq!(counts.get(&Outcome::ShowsOtherPicture), None);
            assert!(counts.range(Outcome::Differs..).map(|(_, count)| count).sum::<u32>() <= 10);
        }
    }
}
