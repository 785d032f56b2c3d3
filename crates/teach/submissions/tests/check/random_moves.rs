//! Plays random moves in every built-in challenge. Exactly those that cause its damage must win.

use std::{collections::BTreeMap, fs, ops::Range};

use cluster::{Recording, rng::Rng};
use frames::{Frame, ProcessStatus, permission::Permission};
use mutants::RULE_REGISTRIES;
use scenario::{Changes, Goal, Host, Line, Scenario, Script, ScriptStep};
use submissions::{Ending, PreparedChallenge};
use teach_types::challenge::{CHALLENGES, file_address};
use types::{
    id::StoreId,
    raft::{LogPosition, RaftFact, Role, Term},
    verdict::{HistoryVerdict, Invariant},
    view::FactBody,
};

use super::{expect_played, make_submission, task_from_file};

/// The short pauses let a move interrupt the messages and writes of the previous one.
const PAUSES_MS: [u64; 10] = [0, 12, 35, 70, 140, 140, 140, 180, 180, 250];

/// Detects damage from the facts that the stores report, without the conditions of the goals.
#[derive(Default)]
struct Oracle {
    winners: BTreeMap<Term, StoreId>,
    /// The newest entry that the leader of each term has committed.
    commits: BTreeMap<Term, LogPosition>,
    has_two_leaders: bool,
    has_lost_entry: bool,
}

impl Oracle {
    fn observe(&mut self, frame: &Frame) {
        let mut leaders = frame
            .stores
            .iter()
            .filter(|store| store.role == Role::Leader && store.status == ProcessStatus::Up);
        for fact in frame.facts.iter().filter(|fact| fact.fact.region == frame.region.id) {
            match fact.fact.body {
                FactBody::Raft(RaftFact::RoleChanged { role: Role::Leader, term, .. }) => {
                    let previous = self.winners.insert(term, fact.store);
                    self.has_two_leaders |= previous.is_some_and(|store| store != fact.store);
                }
                FactBody::Raft(RaftFact::Committed { to, .. }) => {
                    if let Some(leader) = leaders.clone().find(|store| store.id == fact.store)
                        && let Some(entry) = leader.entries.iter().find(|entry| entry.index == to)
                    {
                        self.commits
                            .insert(leader.term, LogPosition { index: to, term: entry.term });
                    }
                }
                _ => {}
            }
        }
        self.has_lost_entry |= leaders.any(|leader| {
            self.commits.range(..leader.term).any(|(_, committed)| {
                let own = leader.entries.iter().find(|entry| entry.index == committed.index);
                committed.index > leader.truncated.index
                    && own.is_none_or(|own| own.term != committed.term)
            })
        });
    }

    /// Whether the run that ends with `frame` has the damage that the challenge asks for.
    fn has_damage(&self, id: &str, frame: &Frame) -> bool {
        match id {
            "second-vote" | "lost-vote" => self.has_two_leaders,
            "uninformed-leader" | "longer-log" | "two-majorities" | "figure-8" => {
                self.has_lost_entry
            }
            "yesterdays-value" | "false-receipt" | "empty-snapshot" => has_wrong_result(frame),
            "misplaced-key" => frame.checks.broken.is_some_and(|broken| {
                matches!(broken.invariant, Invariant::ServedInRange | Invariant::EpochChecked)
            }),
            _ => panic!("define the damage of {id}"),
        }
    }
}

const fn has_wrong_result(frame: &Frame) -> bool {
    matches!(frame.checks.history.verdict, HistoryVerdict::Broken(_))
}

fn random_move(rng: &mut Rng, stores: u64) -> String {
    let [store, other] = [(); 2].map(|()| rng.between(1, stores));
    let key = ["x", "x", "y", "drink"][rng.index(4)];
    match rng.below(16) {
        0..=3 => format!("campaign S{store}"),
        4..=6 => {
            let (left, right): (Vec<_>, Vec<_>) =
                (1..=stores).map(|id| format!("S{id}")).partition(|_| rng.chance(500));
            format!("partition {} | {}", left.join(" "), right.join(" "))
        }
        7 => "heal".to_owned(),
        8 => format!("crash S{store}"),
        9 => format!("restart S{store}"),
        10 | 11 => format!("put {key} = {} via S{store}", ["1", "new", "juice"][rng.index(3)]),
        12 => format!("get {key} via S{store}"),
        13 => format!("compact S{store}"),
        14 => format!("remove S{other} via S{store}"),
        _ => format!("split {}", ["m", "z"][rng.index(2)]),
    }
}

/// Purely random moves hardly ever win, so two of three sequences are edits of the solution.
fn random_script(scenario: &Scenario, stores: u64, seed: u64) -> Vec<Line> {
    let mut rng = Rng::new(&seed);
    let mut moves: Vec<String> = scenario.solution.iter().map(Line::text).collect();
    let mut additions = rng.between(1, 4);
    if seed.is_multiple_of(3) {
        moves.clear();
        additions += 8;
    } else if rng.chance(250) {
        moves.remove(rng.index(moves.len()));
    }
    for _ in 0..additions {
        moves.insert(rng.index(moves.len() + 1), random_move(&mut rng, stores));
    }
    let mut pause = || Line::Run(PAUSES_MS[rng.index(PAUSES_MS.len())] * 1_000);
    let lines = moves.into_iter().filter_map(|line| Line::try_from(line).ok());
    lines.flat_map(|line| [line, pause()]).chain([Line::Run(150_000)]).collect()
}

/// Runs `lines`, except for the moves that are impossible or not `allowed`.
fn play(
    host: &mut Host,
    lines: &[Line],
    allowed: Option<&[Permission]>,
    mut observe: impl FnMut(&Frame),
) {
    for line in lines {
        let mut script = Script::new([line.clone()]);
        loop {
            let frame = host.frame();
            observe(&frame);
            match script.next(&frame) {
                Ok(ScriptStep::Act(actions)) => {
                    for action in actions {
                        if allowed.is_none_or(|allowed| allowed.contains(&action.permission())) {
                            drop(host.act(action));
                        }
                    }
                }
                Ok(ScriptStep::Advance(until)) => {
                    host.open_round(until);
                    host.close_round();
                }
                Ok(ScriptStep::End) | Err(_) => break,
            }
        }
    }
}

#[expect(clippy::print_stdout, reason = "the test runner captures stdout")]
fn check_challenge(id: &str, seeds: Range<u64>) {
    let path = format!("{}/../../../www/{}", env!("CARGO_MANIFEST_DIR"), file_address(id));
    let text = fs::read_to_string(path).expect("failed to read the challenge");
    let scenario = Scenario::read(id, &text).expect("invalid scenario");
    let challenge = PreparedChallenge::open(&task_from_file(&text, "")).expect("invalid task");
    let allowed = scenario.allow.as_deref().and_then(Permission::parse_list);
    let settings = scenario.settings(&Changes::new()).expect("invalid settings");
    let (_injection, correct_setup) = scenario.before.split_last().expect("no setup");
    let (mut wins, mut violations) = (0, 0);
    for seed in seeds.clone() {
        let lines = random_script(&scenario, settings.stores, seed);
        let moves: Vec<String> = lines.iter().map(Line::text).collect();
        let context = format!("{id}, seed {seed}: {moves:?}");

        let mut host = Host::start(settings, RULE_REGISTRIES);
        let mut oracle = Oracle::default();
        play(&mut host, &scenario.before, None, |frame| oracle.observe(frame));
        play(&mut host, &lines, allowed.as_deref(), |frame| oracle.observe(frame));
        let frame = host.frame();
        let recording = Recording::decode(&host.conductor.take_chunk()).expect("invalid recording");
        let played = expect_played(challenge.check(&make_submission("", &recording), &|| false));
        let is_won = played.ending == Ending::Reached;
        let is_violated = frame.checks.broken.is_some() || has_wrong_result(&frame);
        let broken = frame.checks.broken;
        assert_eq!(is_won, oracle.has_damage(id, &frame), "{context} {played:?} {broken:?}");
        assert!(is_violated || !is_won, "won without a violation: {context}");
        wins += u32::from(is_won);
        violations += u32::from(is_violated);

        let mut correct = Host::start(settings, RULE_REGISTRIES);
        let mut goal = Goal::read(&challenge.goal_text).expect("invalid goal");
        play(&mut correct, correct_setup, None, |_| {});
        play(&mut correct, &lines, allowed.as_deref(), |frame| {
            assert_eq!(goal.evaluate(frame), None, "won on correct Raft: {context}");
        });
    }
    println!("{id}: {} sequences, {violations} with a violation, {wins} won", seeds.count());
    assert!(wins > 0, "no sequence wins {id}");
}

#[test]
#[ignore = "slow: hundreds of runs"]
fn exactly_damaging_moves_win() {
    for id in CHALLENGES {
        check_challenge(id, 0..60);
    }
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: thousands of runs per challenge"]
    fn exactly_damaging_moves_win() {
        let check = |id| std::panic::catch_unwind(|| check_challenge(id, 0..2_000));
        let failed: Vec<_> = CHALLENGES.into_iter().filter(|id| check(*id).is_err()).collect();
        assert!(failed.is_empty(), "{failed:?}");
    }
}
