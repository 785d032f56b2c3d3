//! State transitions: each event updates the state, and may produce an effect.

use std::rc::Rc;

use lab::{Program, ReadRunError, Refusal, RunResult, SavedRun, Schedule, SourceFiles};
use lab_protocol::Command;

use crate::findings;
use crate::state::{
    Build, Choice, Choices, Failure, File, FinishedRun, Kit, Search, ShownRun, State,
};

/// Number of runs added when the user asks for more.
pub(crate) const EXTRA_RUNS: u32 = 1_000;
/// Larger files are not read.
pub(crate) const MAX_FILE_MEGABYTES: u32 = 100;
/// The name of the kit on the site and as a download.
pub(crate) const KIT_FILE: &str = "raftkit.go";
/// The name of the example among the page's assets.
pub(crate) const EXAMPLE_FILE: &str = "example.run";

/// An event that [`State::update`] handles.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    Command(Command),
    /// The page has sent the text of the latest [`Effect::Select`].
    Restored(String),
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
    /// The kit's state has changed. If it has a new program, [`Event::Chosen`] comes first.
    Kit(Kit),
    /// `raftkit.go` has been fetched. `None` if that failed.
    KitFetched(Option<Vec<u8>>),
}

/// Work that needs the browser.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// Pause the search.
    Stop,
    /// Resume the search and plan this many additional runs.
    Resume(u32),
    /// Run a schedule again and keep its trace.
    Rerun(Schedule),
    FetchExample,
    FetchKit,
    /// Offer a file as a download.
    Save {
        name: String,
        bytes: Vec<u8>,
    },
    /// Store these choices of tests, and continue the search without [`State::skipped_tests`].
    Select(String),
}

impl State {
    /// Handles an event, and returns what the caller must do next.
    pub fn update(&mut self, event: Event) -> Option<Effect> {
        match event {
            Event::Command(command) => return self.handle_command(command),
            Event::Restored(choices) => self.choices = Choices(choices),
            Event::Chosen(file) => self.start_opening(file),
            Event::Opened(program) => self.on_program_opened(program),
            Event::Refused(refusal) => {
                let name = self.opening.take().unwrap_or_default().name;
                self.failure = Some(Failure::Refused(name, refusal));
            }
            Event::NoWorker(error) => {
                self.opening = None;
                self.failure = Some(Failure::NoWorker(error));
            }
            Event::Searched(search) => self.build.as_mut()?.search = search,
            Event::Ran(result) => {
                // The user may have opened another run since this one was requested.
                let shown = self.shown.as_mut()?;
                if shown.finished.is_none() && shown.schedule == result.schedule {
                    shown.finished = Some(finish(*result, &self.build.as_ref()?.program));
                }
            }
            Event::Read(run) => self.open_saved_run(run),
            Event::Kit(kit) => return self.on_kit_changed(kit),
            Event::KitFetched(kit) => {
                self.failure = kit.is_none().then_some(Failure::NoKit);
                return Some(Effect::Save { name: KIT_FILE.to_owned(), bytes: kit? });
            }
        }
        None
    }

    fn handle_command(&mut self, command: Command) -> Option<Effect> {
        match command {
            Command::Stop => Some(Effect::Stop),
            Command::Resume => Some(Effect::Resume(0)),
            Command::More => Some(Effect::Resume(EXTRA_RUNS)),
            Command::Show((test, number)) => self.show_run(Schedule { test, number }),
            Command::Next => self.show_run(self.next_failed_run()?),
            Command::Example => {
                self.start_opening(File { name: EXAMPLE_FILE.to_owned(), ..File::default() });
                Some(Effect::FetchExample)
            }
            Command::Back => {
                self.shown = None;
                None
            }
            Command::Select(nth) => {
                let program = &self.build.as_ref()?.program;
                self.choices.set(program, Choice::options(program).get(nth)?);
                Some(Effect::Select(self.choices.0.clone()))
            }
            Command::DownloadKit => Some(Effect::FetchKit),
            Command::Save { with_output } => self.export_run(with_output),
        }
    }

    /// Pauses the search during a build, because the compiler needs the CPU and the results are
    /// about to be replaced.
    fn on_kit_changed(&mut self, kit: Kit) -> Option<Effect> {
        let is_building = kit == Kit::Building;
        let was_building = self.kit.replace(kit) == Some(Kit::Building);
        if is_building && !was_building && self.build.as_ref()?.search.is_running {
            self.resumes = true;
            return Some(Effect::Stop);
        }
        if self.resumes && !is_building && self.opening.is_none() {
            self.resumes = false;
            return Some(Effect::Resume(0));
        }
        None
    }

    fn start_opening(&mut self, file: File) {
        self.opening = Some(file);
        self.failure = None;
    }

    fn on_program_opened(&mut self, program: Rc<Program>) {
        let Some(file) = self.opening.take() else {
            return;
        };
        *self = Self {
            build: Some(Build { file, program, search: Search::default() }),
            kit: self.kit.take(),
            choices: std::mem::take(&mut self.choices),
            ..Self::default()
        };
    }

    fn show_run(&mut self, schedule: Schedule) -> Option<Effect> {
        let test = self.build.as_ref()?.program.test_name(schedule.test)?.to_owned();
        self.shown = Some(ShownRun { test, schedule, is_from_file: false, finished: None });
        Some(Effect::Rerun(schedule))
    }

    /// Shows a saved run. Any active search continues.
    fn open_saved_run(&mut self, run: Result<Box<SavedRun>, ReadRunError>) {
        let name = self.opening.take().unwrap_or_default().name;
        match run {
            Ok(run) => {
                let program = Program { files: run.files, ..Program::default() };
                self.shown = Some(ShownRun {
                    test: run.test,
                    schedule: run.result.schedule,
                    is_from_file: true,
                    finished: Some(finish(run.result, &program)),
                });
            }
            Err(error) => self.failure = Some(Failure::BadRun(name, error)),
        }
    }

    fn export_run(&self, with_output: bool) -> Option<Effect> {
        let ShownRun { test, schedule, finished, .. } = self.shown.as_ref()?;
        let result = finished.as_ref()?.result.clone();
        let run = SavedRun { test: test.clone(), result, files: SourceFiles::new() };
        let name = format!("{test}-{}.run", schedule.number);
        Some(Effect::Save { name, bytes: run.write(with_output) })
    }
}

fn finish(result: RunResult, program: &Program) -> FinishedRun {
    FinishedRun { findings: findings::read(&result, program), result }
}
