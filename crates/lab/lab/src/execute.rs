//! Executes a runner's requests.

use wasi_host::End;

use crate::generated::Driver;
use crate::{Cause, Machine, Observer, Plan, Program, RunResult, SLICE_US, Schedule, ToRunner};

/// Runs schedules of one program.
#[derive(Debug)]
pub struct Executor<'a, M, F> {
    pub machine: &'a mut M,
    pub program: &'a Program,
    /// Called with the virtual time in milliseconds whenever the program has made progress.
    pub on_progress: F,
}

impl<M: Machine, F: FnMut(u64)> Executor<'_, M, F> {
    /// Executes `request` and returns its result.
    pub fn execute(&mut self, request: ToRunner) -> RunResult {
        let (schedule, include_lines) = (request.schedule, request.include_lines);
        let Some(part) = self.program.generated_part(schedule.test) else {
            return self.run(schedule, None, include_lines);
        };
        let mut run = |plan| self.run_plan(schedule, plan, include_lines);
        // A shrunk plan depends on exact timing, so it alone cannot show that a bug is fixed.
        let shrunk = request.plan.map(&mut run);
        let failed = shrunk.filter(|(result, _)| result.cause.is_some());
        let (result, needed) = failed.unwrap_or_else(|| run(Plan::generate(part, schedule.number)));
        let (true, Some(cause), Some(story)) = (request.shrink, &result.cause, &result.story)
        else {
            return result;
        };
        let is_same = |other: Cause| other.is_same_bug(cause);
        let plan = story.plan.shrink(needed, |plan| {
            let (candidate, _) = self.run_plan(schedule, plan.clone(), false);
            candidate.cause.is_some_and(is_same)
        });
        self.run_plan(schedule, plan, include_lines).0
    }

    /// Returns the result of a plan, and the number of its steps that suffice to repeat it.
    fn run_plan(&mut self, schedule: Schedule, plan: Plan, lines: bool) -> (RunResult, usize) {
        let mut driver = Driver::new(plan);
        let mut result = self.run(schedule, Some(&mut driver), lines);
        let (story, needed) = driver.finish();
        result.story = Some(Box::new(story));
        (result, needed)
    }

    fn run(
        &mut self,
        schedule: Schedule,
        mut driver: Option<&mut Driver>,
        lines: bool,
    ) -> RunResult {
        let mut observer = Observer::new(self.program, schedule, lines);
        self.machine.start(&match &driver {
            Some(driver) => driver.settings(),
            None => schedule.settings(self.program),
        });
        loop {
            let slice = driver.as_mut().map_or(SLICE_US, |it| it.act(self.machine));
            let end = self.machine.step(slice);
            observer.read_with(&self.machine.take_output(), |timed| {
                driver.iter_mut().for_each(|driver| driver.observe(timed));
            });
            let virtual_ms = self.machine.now_us() / 1_000;
            (self.on_progress)(virtual_ms);
            if let Some(end) = end.or_else(|| observer.should_abort().then_some(End::TimeLimit)) {
                return observer.finish(&end, virtual_ms);
            }
            if driver.is_some() && observer.has_violation() {
                return observer.finish_at_violation(virtual_ms);
            }
        }
    }
}
