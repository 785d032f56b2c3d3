//! State transitions: each event updates the state and produces effects.

use std::rc::Rc;

use i18n::format::truncate;
use lab::{
    Cause, DiskHistory, Program, ReadRunError, Refusal, RunResult, SavedRun, Schedule, SourceFiles,
    StoreHistory,
};
use lab_protocol::{Command, FromLab, Watch};
use trace::Timed;
use trace_check::{FieldHistory, TestActions, extract_evidence};
use types::time::VirtualTime;

use crate::controller::KIT_FILE;
use crate::groups::ShardedRun;
use crate::lesson::{self, Lesson};
use crate::state::{
    Build, Choice, Failure, File, Kit, SavedProgram, Search, ShownRun, State, schedule_id,
};
use crate::steps;

/// Number of runs added when the user asks for more.
pub(crate) const EXTRA_RUNS: u32 = 1_000;
/// Maximum length of an output line in characters. Longer lines are truncated.
const MAX_LINE_CHARS: usize = 300;
/// Placeholder schedule for a run without a test.
const NO_SCHEDULE: Schedule = Schedule { test: 0, number: 1 };

/// An event that `State::update` handles.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// A command from the page that can be handled without the run's trace.
    Command(Command),
    /// The user chose or dropped a file, which is being opened.
    Chosen(File),
    /// The file is a valid program, and its tests are running.
    Opened(Rc<Program>),
    /// The file was rejected.
    Refused(Refusal),
    /// The browser failed to start a worker.
    NoWorker(String),
    /// The search made progress.
    Searched(Search),
    /// The rerun of the selected schedule has finished.
    Ran(Box<RunResult>),
    /// The user chose a saved run.
    Read(Result<Box<SavedRun>, ReadRunError>),
    /// The lesson's run has loaded.
    Lesson(Result<Box<SavedRun>, ReadRunError>),
    /// The user navigated to (`true`) or away from (`false`) the lab page.
    Visible(bool),
    /// The kit's state has changed. If it has a new program, [`Event::Chosen`] comes first.
    Kit(Kit),
    /// `raftkit.go` has been fetched. `None` if that failed.
    KitFetched(Option<Vec<u8>>),
}

/// A side effect that [`State::update`] asks the controller to perform.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Effect {
    Task(Task),
    /// Start playing back this trace in the cluster view (the stage).
    Watch(Watch, Vec<u8>),
    /// Close the playback view.
    Close,
    /// Send this message to the page.
    Reply(FromLab),
    /// Store the new choice of tests, and apply it to the search.
    Select,
}

/// An effect that requires browser APIs, so the controller's caller must perform it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Task {
    /// Pause the search.
    Stop,
    /// Resume the search and plan this many additional runs.
    Resume(u32),
    /// Run a schedule again and keep its trace.
    Rerun(Schedule),
    /// Fetch the saved run with this name from the site.
    Fetch(&'static str),
    /// Fetch `raftkit.go` from the site.
    FetchKit,
    /// Continue the search without [`Controller::skipped_tests`](crate::Controller::skipped_tests).
    Select,
}

impl ShownRun {
    pub(crate) fn select_server(&mut self, server: Option<u32>) {
        if std::mem::replace(&mut self.server, server) != server {
            self.first_row = 0;
        }
    }

    /// Records that the user has taken control of the run. Discards all data derived from the
    /// trace, because the user's action has rewritten the trace.
    pub(crate) fn take_over(&mut self) {
        self.is_taken_over = true;
        self.evidence = Vec::new();
        self.clear_index();
    }

    fn show_group(&mut self, group: u32) -> Option<Effect> {
        let (watch, lines) = self.sharded.as_mut()?.show(group, self.stage_us)?;
        self.clear_index();
        Some(Effect::Watch(watch, lines))
    }

    /// Discards the data that [`Self::index_trace`] derives.
    fn clear_index(&mut self) {
        self.fields = FieldHistory::default();
        self.actions = TestActions::default();
        self.stores = StoreHistory::default();
        self.disks = DiskHistory::default();
        self.output = Vec::new();
        self.bytes_read = None;
    }

    /// Indexes the lines of `trace` that were added since the last call: test actions, field
    /// values, store status, database rows and program output.
    pub(crate) fn index_trace(&mut self, trace: &[u8]) {
        let start = self.bytes_read.replace(trace.len()).unwrap_or(0);
        let lines = trace.get(start..).unwrap_or_default();
        // Program output has no timestamps of its own. Until the next trace event, reuse the time
        // of the previous output line.
        let mut us = self.output.last().map_or(0, |(us, _)| *us);
        for line in trace::lines(lines).filter(|line| !line.is_empty()) {
            let Some(timed) = Timed::parse(line) else {
                let text = truncate(&lab::plain_text(line), MAX_LINE_CHARS);
                self.output.push((us, text));
                continue;
            };
            us = us.max(timed.us);
            self.actions.record(&timed);
            self.fields.record(&timed);
            self.stores.apply(&timed);
            self.disks.apply(&timed);
        }
    }
}

impl State {
    /// Handles an event and returns the resulting effects.
    ///
    /// If the event removes the run that is being played back, this adds [`Effect::Close`], so
    /// individual handlers do not have to.
    pub(crate) fn update(&mut self, event: Event) -> Vec<Effect> {
        let was_staged = self.playback_run_mut().is_some();
        let effect = self.apply_event(event);
        let is_dropped = was_staged && self.playback_run_mut().is_none();
        let close = is_dropped.then_some(Effect::Close);
        close.into_iter().chain(effect).collect()
    }

    fn apply_event(&mut self, event: Event) -> Option<Effect> {
        match event {
            Event::Command(command) => return self.handle_command(command),
            Event::Chosen(file) => self.start_opening(file),
            Event::Opened(program) => self.on_program_opened(program),
            Event::Refused(refusal) => {
                let name = self.opening.take().map(|file| file.name);
                self.failure = Some(Failure::Refused(name.unwrap_or_default(), refusal));
            }
            Event::NoWorker(error) => {
                self.opening = None;
                self.failure = Some(Failure::NoWorker(error));
            }
            Event::Searched(search) => {
                self.build.as_mut()?.search = search;
                return self.pause_if_hidden();
            }
            Event::Ran(result) => {
                // The user may have opened another run since this one was requested.
                let shown = self.shown.as_ref()?;
                if !shown.is_staged && shown.schedule == result.schedule {
                    return self.on_run_finished(result);
                }
            }
            Event::Read(run) => return self.open_saved_run(run),
            Event::Lesson(run) => {
                let effect = self.open_saved_run(run)?;
                self.shown.as_mut()?.lesson = Some(Lesson::default());
                return Some(effect);
            }
            Event::Visible(is_visible) => {
                self.is_hidden = !is_visible;
                if is_visible && std::mem::take(&mut self.resumes) {
                    return Some(Effect::Task(Task::Resume(0)));
                }
                return self.pause_if_hidden();
            }
            Event::Kit(kit) => return self.on_kit_changed(kit),
            Event::KitFetched(kit) => {
                self.failure = kit.is_none().then_some(Failure::NoKit);
                return Some(Effect::Reply(FromLab::Save {
                    name: KIT_FILE.to_owned(),
                    bytes: kit?,
                }));
            }
        }
        None
    }

    /// Pauses the search during a build, because the compiler needs the CPU and the results are
    /// about to be replaced.
    fn on_kit_changed(&mut self, kit: Kit) -> Option<Effect> {
        let is_building = kit == Kit::Building;
        let was_building = self.kit.replace(kit) == Some(Kit::Building);
        if is_building && !was_building && self.build.as_ref()?.search.is_running {
            self.resumes = true;
            return Some(Effect::Task(Task::Stop));
        }
        let can_resume = !is_building && !self.is_hidden && self.opening.is_none();
        (can_resume && std::mem::take(&mut self.resumes)).then_some(Effect::Task(Task::Resume(0)))
    }

    /// Pauses the search while the lab page is hidden, to leave the CPU to the simulated cluster.
    fn pause_if_hidden(&mut self) -> Option<Effect> {
        if !self.is_hidden || !self.build.as_ref()?.search.is_running {
            return None;
        }
        self.resumes = true;
        Some(Effect::Task(Task::Stop))
    }

    /// Updates the state after the page closes the playback view. A test run stays open, because
    /// its summary is useful without playback. Other kinds of run are closed.
    pub(crate) fn on_stage_closed(&mut self) {
        let was_open = self.playback_run_mut().and_then(|shown| shown.stage_us.take());
        let is_test = |shown: &ShownRun| shown.lesson.is_none() && !shown.is_interactive;
        self.shown.take_if(|shown| was_open.is_some() && !is_test(shown));
    }

    /// Starts loading a saved run that is bundled with the site.
    fn fetch_bundled_run(&mut self, name: &'static str) -> Effect {
        self.start_opening(File { name: name.to_owned(), ..File::default() });
        Effect::Task(Task::Fetch(name))
    }

    fn start_opening(&mut self, file: File) {
        self.opening = Some(file);
        self.failure = None;
    }

    /// Shows a saved run. Any active search continues.
    fn open_saved_run(&mut self, run: Result<Box<SavedRun>, ReadRunError>) -> Option<Effect> {
        let name = self.opening.take().map(|file| file.name).unwrap_or_default();
        match run {
            Ok(run) => {
                let program = Rc::new(Program { files: run.files, ..Program::default() });
                self.shown = Some(ShownRun {
                    saved: Some(SavedProgram { test: run.test, program }),
                    ..ShownRun::new(run.result.schedule)
                });
                self.on_run_finished(Box::new(run.result))
            }
            Err(unreadable) => {
                self.failure = Some(Failure::BadRun(name, unreadable));
                None
            }
        }
    }

    /// Serializes the shown run, and returns the message that asks the page to save it as a file.
    pub(crate) fn export_run(&self, with_output: bool, trace: &[u8]) -> Option<FromLab> {
        let shown = self.shown.as_ref()?;
        let test = self.test_name()?.to_owned();
        let mut result = shown.result.as_deref()?.clone();
        result.lines = shown.sharded.as_ref().map_or(trace, |sharded| &sharded.trace).to_vec();
        if shown.is_taken_over {
            // Clear the verdict, because it applies only to the original test run.
            result.cause = None;
            result.reason = None;
            result.has_passed = false;
            result.story = None;
            result.inconclusive = None;
            result.context = lab::FailureContext::default();
        }
        let name = format!("{test}-{}.run", shown.schedule.number);
        let run = SavedRun { test, result, files: SourceFiles::new() };
        Some(FromLab::Save { name, bytes: run.write(with_output) })
    }

    fn on_run_finished(&mut self, mut result: Box<RunResult>) -> Option<Effect> {
        let shown = self.shown.as_mut()?;
        shown.is_staged = true;
        shown.cause = result.cause.clone().or(shown.cause.take());
        let mut lines = std::mem::take(&mut result.lines);
        let schedule = result.schedule;
        let sharded = ShardedRun::extract(&mut lines, shown.cause.as_ref());
        shown.evidence = extract_evidence(&lines, shown.cause.as_ref().map_or(&[], Cause::moments));
        let entry = shown.evidence.iter().rev().find_map(|evidence| evidence.as_ref()?.entry);
        let end = VirtualTime::new(result.virtual_ms * 1_000);
        let cause = shown.cause.as_ref();
        let steps = cause.map(steps::build_steps).unwrap_or_default();
        let first = cause
            .and_then(|cause| steps::initial_step_index(&steps, cause))
            .and_then(|nth| steps::timeline_markers(&steps[nth..=nth]).pop());
        shown.result = Some(result);
        let is_interactive = shown.saved.is_none()
            && self.build.as_ref().is_some_and(|build| build.program.is_interactive);
        let watch = Watch {
            moments: steps::timeline_markers(&steps),
            at: first.map_or(end, |first| first.at),
            server: first.and_then(|first| first.server),
            entry: entry.unwrap_or(0),
            schedule: is_interactive.then_some(schedule_id(schedule)),
            ..Watch::default()
        };
        shown.sharded = sharded.map(|sharded| ShardedRun { watch: watch.clone(), ..sharded });
        Some(Effect::Watch(watch, lines))
    }

    fn on_program_opened(&mut self, program: Rc<Program>) {
        let Some(file) = self.opening.take() else {
            return;
        };
        *self = Self {
            build: Some(Build { file, program, search: Search::default() }),
            is_hidden: self.is_hidden,
            kit: self.kit.take(),
            choices: std::mem::take(&mut self.choices),
            ..Self::default()
        };
    }

    fn handle_command(&mut self, command: Command) -> Option<Effect> {
        match command {
            Command::Stop => return Some(Effect::Task(Task::Stop)),
            Command::Resume => return Some(Effect::Task(Task::Resume(0))),
            Command::More => return Some(Effect::Task(Task::Resume(EXTRA_RUNS))),
            Command::Show((test, number)) => return Some(self.show_run(Schedule { test, number })),
            Command::Next => return self.next_failed_run().map(|next| self.show_run(next)),
            Command::Example => return Some(self.fetch_bundled_run("lab.example.run")),
            Command::Lesson => return Some(self.fetch_bundled_run(lesson::RUN_FILE)),
            Command::Guess(line) => self.shown.as_mut()?.lesson.as_mut()?.guesses.push(line),
            Command::Back => self.shown = None,
            Command::StartServers => {
                self.shown = Some(ShownRun {
                    is_interactive: true,
                    is_staged: true,
                    ..ShownRun::new(NO_SCHEDULE)
                });
                let watch = Watch { is_live: true, ..Watch::default() };
                return Some(Effect::Watch(watch, Vec::new()));
            }
            Command::Scroll(first) => self.playback_run_mut()?.first_row = first,
            Command::Select(nth) => {
                let program = &self.build.as_ref()?.program;
                self.choices.set(program, Choice::options(program).get(nth)?);
                return Some(Effect::Select);
            }
            Command::DownloadKit => return Some(Effect::Task(Task::FetchKit)),
            Command::ShowGroup(group) => return self.playback_run_mut()?.show_group(group),
            // This command needs the trace, so the controller calls `export_run` instead.
            Command::Save { .. } => {}
        }
        None
    }

    fn show_run(&mut self, schedule: Schedule) -> Effect {
        // The search stores the cause of a bug's shortest run, so it can be shown before the rerun.
        let cause = self.find_bug(schedule).map(|bug| bug.cause.clone());
        self.shown = Some(ShownRun { cause, ..ShownRun::new(schedule) });
        Effect::Task(Task::Rerun(schedule))
    }
}
