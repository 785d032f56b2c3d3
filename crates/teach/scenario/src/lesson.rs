//! Lesson files, and the scripts that bring a new cluster to the start of a step.

use teach_types::{
    lesson::{Lesson, Task},
    scenario::ScenarioScript,
};

use crate::{
    Changes, FileProblem, LessonStep, Line, ReadError, Scenario, file::line_number_in_step,
};

/// A scenario file that is a lesson. It has at least one step.
#[derive(Debug)]
pub struct LessonFile {
    /// The file name, for error messages.
    pub name: String,
    pub lesson: Lesson,
    text: String,
    scenario: Scenario,
}

impl LessonFile {
    /// Parses a lesson. `name` is its URL, or its path relative to `www/scenarios`.
    ///
    /// # Errors
    ///
    /// Returns [`ReadError`] if the file is missing, invalid or not a lesson.
    pub fn read(name: &str, text: &str) -> Result<Self, ReadError> {
        // Some servers respond with an HTML page when the file does not exist.
        if text.is_empty() || text.starts_with('<') {
            if name.contains("://") {
                return Err(ReadError::NotLoaded { address: name.to_owned() });
            }
            let id = name.trim_start_matches("lessons/").trim_end_matches(".toml");
            return Err(ReadError::Missing { name: id.to_owned() });
        }
        let scenario = Scenario::read(name, text)?;
        let Some(lesson) = scenario.lesson.clone() else {
            return Err(ReadError::at(name, text, 0, FileProblem::NotALesson));
        };
        Ok(Self { name: name.to_owned(), lesson, text: text.to_owned(), scenario })
    }

    /// Returns the steps in order.
    #[must_use]
    pub fn steps(&self) -> &[LessonStep] {
        &self.scenario.steps
    }

    /// Returns the settings and the script that bring a new cluster to the start of step `target`
    /// (0-based), by skipping the steps since the last restart.
    ///
    /// # Panics
    ///
    /// Panics if the lesson has no such step.
    #[must_use]
    pub fn script_up_to(&self, target: usize) -> ScenarioScript {
        let steps = &self.steps()[..=target];
        let first = steps.iter().rposition(|step| step.restart.is_some()).unwrap_or(0);
        let changes: Changes = steps[first].restart.clone().unwrap_or_default();
        let mut script = ScenarioScript {
            settings: self
                .scenario
                .settings(&changes)
                .expect("settings were validated during parsing"),
            lines: self.scenario.before.iter().map(Line::text).collect(),
            sequel: Vec::new(),
            stages: Vec::new(),
            line_numbers: self.scenario.line_numbers.clone(),
        };
        for (index, step) in steps.iter().enumerate().skip(first) {
            let mut lines: Vec<String> = step.setup.iter().map(Line::text).collect();
            if index < target {
                lines.extend(step.script_for_skipping());
            }
            for line in lines {
                script.line_numbers.push(line_number_in_step(&self.text, index, &line));
                script.lines.push(line);
            }
        }
        script
    }
}

impl LessonStep {
    /// The instructions of the step's solution, as tasks for the reader.
    #[must_use]
    pub fn tasks(&self) -> Vec<Task> {
        self.solution
            .iter()
            .filter_map(|line| match line {
                Line::Do(instruction) => Some(instruction.task()),
                Line::Run(_) | Line::Wait(_) => None,
            })
            .collect()
    }

    /// Returns the script that runs when the reader skips this step. It performs the step's task
    /// and then waits for the step's end conditions. Linearizability conditions are omitted,
    /// because that checker runs asynchronously and reports its result later.
    #[must_use]
    pub fn script_for_skipping(&self) -> Vec<String> {
        let mut lines: Vec<String> = self.solution.iter().map(Line::text).collect();
        let conditions: Vec<_> = self
            .until
            .iter()
            .filter(|condition| !condition.is_linearizability_check())
            .cloned()
            .collect();
        if !conditions.is_empty() {
            lines.push(Line::Wait(conditions).text());
        }
        lines
    }
}
