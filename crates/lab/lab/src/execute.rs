//! Executes a runner's requests.

use wasi_host::End;

use crate::generated::Driver;
use crate::{Machine, Observer, Plan, Program, RunResult, SLICE_US, Schedule, ToRunner};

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
        let ToRunner { schedule, include_lines, plan: shrunk_plan, shrink } = request;
        let Some(part) = self.program.generated_part(schedule.test) else {
            return self.run(schedule, None, include_lines);
        };

        // A shrunk plan depends on exact timing, so it alone cannot show that a bug is fixed.
        let shrunk_failure = shrunk_plan
            .map(|plan| self.run_plan(schedule, plan, include_lines))
            .filter(|(result, _)| result.cause.is_some());
        let (result, needed_steps) = shrunk_failure.unwrap_or_else(|| {
            self.run_plan(schedule, Plan::generate(part, schedule.number), include_lines)
        });

        if shrink
            && let Some(cause) = &result.cause
            && let Some(story) = &result.story
        {
            let plan = story.plan.shrink(needed_steps, |plan| {
                let (candidate, _) = self.run_plan(schedule, plan.clone(), false);
                candidate.cause.is_some_and(|other| other.is_same_bug(cause))
            });
            let (shrunk, _) = self.run_plan(schedule, plan, include_lines);
            return shrunk;
        }
        result
    }

    /// Returns the result of a plan, and the number of its steps that suffice to repeat it.
    fn run_plan(
        &mut self,
        schedule: Schedule,
        plan: Plan,
        include_lines: bool,
    ) -> (RunResult, usize) {
        let mut driver = Driver::new(plan);
        let mut result = self.run(schedule, Some(&mut driver), include_lines);
        let (mut story, needed_steps) = driver.finish();
        story.add_events(&result.context.lead_up);
        result.story = Some(Box::new(story));
        (result, needed_steps)
    }

    fn run(
        &mut self,
        schedule: Schedule,
        mut driver: Option<&mut Driver>,
        include_lines: bool,
    ) -> RunResult {
        let mut observer = Observer::new(self.program, schedule, include_lines);
        let settings = match &driver {
            Some(driver) => driver.settings(),
            None => schedule.settings(self.program),
        };
        self.machine.start(&settings);
        loop {
            let slice = driver.as_mut().map_or(SLICE_US, |driver| driver.act(self.machine));
            let end = self.machine.step(slice);
            observer.read_with(&self.machine.take_output(), |timed| {
                if let Some(driver) = &mut driver {
                    driver.observe(timed);
                }
            });
            let virtual_ms = self.machine.now_us() / 1_000;
            (self.on_progress)(virtual_ms);
            if let Some(end) = end {
                return observer.finish(&end, virtual_ms);
            }
            if observer.should_abort() {
                return observer.finish(&End::TimeLimit, virtual_ms);
            }
            if driver.is_some() && observer.has_violation() {
                return observer.finish_at_violation(virtual_ms);
            }
        }
    }
}
