//! A fake replay worker. It runs the real engine synchronously, for the jobs that the tests need.

use cluster::{
    Recording, Server,
    replay::{Goal, Playback},
};
use mutants::RULE_REGISTRIES;
use protocol::{COPY_PREFIX, ClusterName, OtherRun, ReplayJob, ReplayMoment, ReplayResult};
use scenario::{Scenario, bug, course};

#[derive(Default)]
pub(crate) struct FakeReplay {
    /// The run that is displayed instead of the cluster.
    watched: Option<Playback<Server>>,
}

impl FakeReplay {
    /// Records `run`, and returns an overview that has only its first and its last frame.
    pub(crate) fn open(&mut self, run: OtherRun) -> ReplayResult {
        let mut result = ReplayResult::default();
        let recording = match run {
            OtherRun::BuiltIn(id) => {
                let scenario = Scenario::built_in(&id).expect("no such scenario");
                let run = scenario::run(&scenario, RULE_REGISTRIES, |_| ()).expect("it runs");
                result.stages = run.stages.into();
                run.recording
            }
            OtherRun::Bug { demo, has_bug } => {
                let shown = bug::run_demo(&demo, has_bug, RULE_REGISTRIES).expect("it runs");
                result.demo = Some(demo);
                result.violation = shown.violation.map(Box::new);
                result.stages = shown.run.stages.into();
                shown.run.recording
            }
            OtherRun::Test { test, has_bug } => {
                let shown = course::run_test(&test, has_bug, RULE_REGISTRIES).expect("it runs");
                result.test = Some(shown.run.into());
                shown.recording
            }
            _ => panic!("component tests do not support {run:?}"),
        };
        let playback = self.watched.insert(Playback::new(recording, RULE_REGISTRIES));
        for at in <[_; 2]>::from(playback.span()) {
            playback.seek(Goal::Time(at)).expect("the time is in the run");
            result.frames.extend(playback.frame(None));
        }
        result
    }

    /// Runs a job on the watched run, or else on `live`. Returns `None` if it is not supported.
    pub(crate) fn run(&mut self, job: ReplayJob, live: Recording) -> Option<ReplayResult> {
        let mut live = Playback::new(live, RULE_REGISTRIES);
        let playback = self.watched.as_mut().unwrap_or(&mut live);
        let mut result = ReplayResult::default();
        match job {
            ReplayJob::Steps { subject, region, .. } => {
                result.steps = Some(playback.steps(&subject, region).expect("no steps").into());
            }
            ReplayJob::CrashAt { point, subject, region } => {
                let branch = playback.crash_at(point, &subject, region).expect("no branch");
                result.branch = Some(branch.into());
            }
            ReplayJob::Go { to, region } => {
                let goal = match to {
                    protocol::Goal::Moment(ReplayMoment { event, now }) => {
                        Goal::Event { event, now }
                    }
                    protocol::Goal::Step(moment) => Goal::Step(moment),
                    protocol::Goal::Time(at) => Goal::Time(at),
                    _ => return None,
                };
                playback.seek(goal).expect("no such moment");
                result.frame = playback.frame(Some(region)).map(Box::new);
            }
            ReplayJob::Copy { .. } => {
                let name = ClusterName::try_from(format!("{COPY_PREFIX}-1"));
                result.cluster = Some(name.expect("the name is valid").into());
            }
            _ => return None,
        }
        Some(result)
    }
}
