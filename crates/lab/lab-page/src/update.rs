//! Changes the state: an event comes in, the state changes, and effects go out.

use std::rc::Rc;

use app_logic::i18n::format::clip;
use lab::{Cause, Program, Refusal, RunResult, SavedRun, Schedule, UnreadableRun};
use log_check::{
    LoggedRun,
    trace::{
        FieldHistory, TestActions, evidence,
        why::{self, Question, Topic},
    },
};
use protocol::watched::{FromOwnRaft, WatchedMoment};
use trace::Timed;
use types::{id::StoreId, time::VirtualTime};

use crate::lesson::{self, Lesson};
use crate::state::{Build, Earlier, Failure, File, Fold, SavedProgram, Search, Shown, State};
use crate::steps;
use crate::stores::{StoreMsg, Stores};

/// So many runs follow when the planned ones found nothing.
pub const MORE_RUNS: u32 = 1_000;
/// Longer lines of the program's output are cut, in characters.
const LINE_MAX: usize = 300;
/// So many servers start to be driven by hand.
const SERVERS: u32 = 5;
/// Stands for the schedule of a run that has no test.
const NO_SCHEDULE: Schedule = Schedule { test: 0, number: 1 };
/// The command that builds the program.
pub const COMMAND: &str = "go run raftkit.go ./raft";

/// Something that happens to the page.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// The user did something.
    Msg(Msg),
    /// The user did something with the stores of a TinyKV.
    Store(StoreMsg),
    /// The user chose or dropped a file, which is being opened.
    Chosen(File),
    /// The file is a program of the kit, and its tests run.
    Opened(Rc<Program>),
    /// The file is not run.
    Refused(Refusal),
    /// The browser started no worker.
    NoWorker(String),
    /// More is known of the runs.
    Searched(Search),
    /// The run that is shown has ended.
    Ran(Box<RunResult>),
    /// The stage has got the shown run. While its worker reads the trace, the page does too.
    Sent,
    /// The user chose a file with a run.
    Read(Result<Box<SavedRun>, UnreadableRun>),
    /// The run of the lesson has arrived.
    Lesson(Result<Box<SavedRun>, UnreadableRun>),
    /// The user wants to watch the run in his log.
    Log(Rc<LoggedRun>),
    /// The playground's stage shows this.
    OnStage(Stage),
    /// Servers that are driven by hand have told this.
    Told {
        /// The lines of the trace, and what the program printed.
        lines: Vec<u8>,
        /// Whether these are all lines of the run, and not only new ones.
        is_whole: bool,
    },
    /// The user returned from the cluster, or went there.
    Seen(bool),
}

/// What the playground's stage shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stage {
    /// The time of the run, in microseconds; absent if it shows no run.
    pub us: Option<u64>,
    /// The selected server.
    pub server: Option<u32>,
    /// The shown region.
    pub region: u32,
}

/// Something that the user does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Msg {
    /// Copies the command.
    Copy,
    /// Begins no more runs.
    Stop,
    /// Continues the planned runs.
    GoOn,
    /// Plans more runs.
    More,
    /// Shows a run.
    Show(Schedule),
    /// Shows the next run that failed.
    Next,
    /// Shows the run that comes with the page.
    Example,
    /// Plays what led to the failure.
    Play,
    /// Saves the run that is shown.
    Save,
    /// Decides whether saved runs have what the program printed.
    SaveOutput(bool),
    /// Shows all tests.
    Back,
    /// Shows a moment in microseconds, right after what this server did then.
    GoTo(u64, Option<u32>),
    /// Asks about the selected server at the shown moment, or closes the answer.
    Why(Option<Topic>),
    /// Opens the lesson.
    Lesson,
    /// Chooses a line in the lesson, by its number.
    Guess(u32),
    /// Shows a list whole.
    Unfold(Fold),
    /// Shows servers that are driven by hand.
    Hand,
}

/// Something that the page must do outside its state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// Copy this text.
    Copy(&'static str),
    /// End all runs.
    Stop,
    /// Continue, with so many runs more than planned.
    GoOn(u32),
    /// Run this again with its output.
    Show(Schedule),
    /// Ask the playground around for this.
    Stage(FromOwnRaft),
    /// Fetch the run in this file beside the page.
    Fetch(&'static str),
    /// Bring the answer to a question into sight.
    RevealAnswer,
    /// Save a file.
    Save {
        /// Its name.
        name: String,
        /// Its content.
        bytes: Vec<u8>,
    },
}

impl Shown {
    /// Reads all lines for what stands beside the stage.
    fn read_lines(&mut self) {
        (self.fields, self.actions) = (FieldHistory::default(), TestActions::default());
        (self.stores, self.output) = (Stores::default(), Vec::new());
        let lines = std::mem::take(&mut self.lines);
        self.read_more(&lines);
        self.lines = lines;
    }

    fn read_more(&mut self, lines: &[u8]) {
        // New lines may begin between two lines of the trace.
        let mut us = self.output.last().map_or(0, |(us, _)| *us);
        for line in trace::lines(lines).filter(|line| !line.is_empty()) {
            let Some(timed) = Timed::read(line) else {
                let text = clip(&String::from_utf8_lossy(line), LINE_MAX);
                self.output.push((us, text));
                continue;
            };
            us = us.max(timed.us);
            self.actions.take(&timed);
            self.fields.take(&timed);
            self.stores.history.take(&timed);
            self.stores.disks.take(&timed);
        }
    }
}

impl State {
    /// Handles an event, and returns what must be done.
    ///
    /// The stage lives in the playground, outside this state. It is closed here whenever its run is
    /// dropped, so no handler has to do that.
    pub fn update(&mut self, event: Event) -> Vec<Effect> {
        let was_staged = self.staged().is_some();
        let effect = self.handle(event);
        let is_dropped = was_staged && self.staged().is_none();
        let close = is_dropped.then_some(Effect::Stage(FromOwnRaft::Close));
        close.into_iter().chain(effect).collect()
    }

    fn handle(&mut self, event: Event) -> Option<Effect> {
        match event {
            Event::Msg(msg) => return self.update_by(msg),
            Event::Store(msg) => return self.staged()?.store_form.update(msg),
            Event::Chosen(file) => (self.opening, self.failure) = (Some(file), None),
            Event::Opened(program) => self.opened(program),
            Event::Refused(refusal) => {
                let name = self.opening.take().map(|file| file.name);
                self.failure = Some(Failure::Refused(name.unwrap_or_default(), refusal));
            }
            Event::NoWorker(error) => {
                self.opening = None;
                self.failure = Some(Failure::NoWorker(error));
            }
            Event::Searched(search) => {
                if let Some(build) = &mut self.build {
                    build.search = search;
                }
            }
            Event::Ran(result) => {
                // The user may have opened another run since this one was requested.
                let shown = self.shown.as_ref().filter(|shown| !shown.is_staged)?;
                return (shown.schedule == result.schedule).then(|| self.ran(result))?;
            }
            Event::Sent => self.staged().filter(|it| it.log.is_none())?.read_lines(),
            Event::Read(run) => return self.read(run),
            Event::Lesson(run) => {
                let effect = self.read(run);
                let shown = self.shown.as_mut().filter(|_| effect.is_some())?;
                shown.lesson = Some(Lesson::default());
                return effect;
            }
            Event::Log(log) => return Some(self.show_log(log)),
            Event::OnStage(stage) => self.follow_stage(stage),
            Event::Told { lines, is_whole } => self.take_lines(&lines, is_whole),
            Event::Seen(true) => {
                let resumes = std::mem::take(&mut self.resumes);
                return resumes.then_some(Effect::GoOn(0));
            }
            // The cluster needs the processor.
            Event::Seen(false) => {
                let is_running = |build: &Build| build.search.is_running;
                self.resumes |= self.build.as_ref().is_some_and(is_running);
                return self.resumes.then_some(Effect::Stop);
            }
        }
        None
    }

    fn follow_stage(&mut self, stage: Stage) {
        let Some(shown) = self.staged() else {
            return;
        };
        let was_closed = shown.stage_us.is_some() && stage.us.is_none();
        (shown.stage_us, shown.server, shown.region) = (stage.us, stage.server, stage.region);
        if was_closed {
            // Only the card of a test run is useful without the stage.
            self.servers = None;
            self.shown
                .take_if(|shown| shown.log.is_some() || shown.lesson.is_some());
        }
    }

    /// Starts loading a run that comes with the page.
    fn fetch(&mut self, name: &'static str) -> Effect {
        let file = File {
            name: name.to_owned(),
            ..File::default()
        };
        (self.opening, self.failure) = (Some(file), None);
        Effect::Fetch(name)
    }

    /// Servers that are driven by hand have told something.
    fn take_lines(&mut self, lines: &[u8], is_whole: bool) {
        let Some(shown) = self.staged() else {
            return;
        };
        shown.is_by_hand = true;
        if is_whole {
            (shown.lines, shown.why, shown.evidence) = (lines.to_vec(), None, Vec::new());
            shown.read_lines();
        } else {
            shown.lines.extend(lines);
            shown.read_more(lines);
        }
    }

    /// Shows a run from a file. The tests of a program go on.
    fn read(&mut self, run: Result<Box<SavedRun>, UnreadableRun>) -> Option<Effect> {
        let name = self
            .opening
            .take()
            .map(|file| file.name)
            .unwrap_or_default();
        match run {
            Ok(run) => {
                let program = Rc::new(Program {
                    files: run.files,
                    ..Program::default()
                });
                self.shown = Some(Shown {
                    saved: Some(SavedProgram {
                        test: run.test,
                        program,
                    }),
                    ..Shown::new(run.result.schedule)
                });
                self.ran(Box::new(run.result))
            }
            Err(unreadable) => {
                self.failure = Some(Failure::BadRun(name, unreadable));
                None
            }
        }
    }

    /// Shows the run in a log, at the second line of its proof or else at its end.
    fn show_log(&mut self, log: Rc<LoggedRun>) -> Effect {
        let moments = (1..).zip(&log.moments).filter_map(|(number, moment)| {
            Some(WatchedMoment {
                number,
                at: VirtualTime::try_from(moment.us?).ok()?,
                server: Some(StoreId::new(moment.server.into())),
                is_proof: true,
            })
        });
        let moments: Vec<WatchedMoment> = moments.collect();
        let last = moments.iter().max_by_key(|moment| moment.at).copied();
        let end = VirtualTime::try_from(log.end_us).unwrap_or_default();
        let watch = FromOwnRaft::Watch {
            lines: log.lines.clone(),
            moments,
            at: last.map_or(end, |last| last.at),
            server: last.and_then(|last| last.server),
            entry: 0,
            schedule: None,
        };
        (self.servers, self.opening, self.failure) = (None, None, None);
        self.shown = Some(Shown {
            is_staged: true,
            fields: FieldHistory::read(&log.lines),
            log: Some(log),
            ..Shown::new(NO_SCHEDULE)
        });
        Effect::Stage(watch)
    }

    /// Answers a question about the selected server.
    fn ask(&mut self, topic: Option<Topic>) -> Option<Effect> {
        let shown = self.shown.as_mut().or(self.servers.as_mut())?;
        shown.why = None;
        let question = Question {
            topic: topic?,
            region: shown.region,
            store: shown.server?,
            us: shown.stage_us?,
        };
        shown.why = Some((question, why::explain(&shown.lines, question)));
        Some(Effect::RevealAnswer)
    }

    /// The shown run as a file.
    fn save(&self) -> Option<Effect> {
        let shown = self.shown.as_ref()?;
        let of_build = || {
            let tests = &self.build.as_ref()?.program.tests;
            tests.get(usize::from(shown.schedule.test)).cloned()
        };
        let of_file = shown.saved.as_ref().map(|saved| saved.test.clone());
        let test = of_file.or_else(of_build)?;
        let mut result = shown.result.as_deref()?.clone();
        result.lines.clone_from(&shown.lines);
        if shown.is_by_hand {
            // The verdict belongs to the run that the test had made.
            (result.cause, result.reason, result.has_passed) = (None, None, false);
        }
        let name = format!("{test}-{}.run", shown.schedule.number);
        let run = SavedRun {
            test,
            result,
            files: Vec::new(),
        };
        Some(Effect::Save {
            name,
            bytes: run.write(self.saves_output),
        })
    }

    fn ran(&mut self, mut result: Box<RunResult>) -> Option<Effect> {
        let shown = self.shown.as_mut()?;
        shown.is_staged = true;
        shown.cause = result.cause.clone().or(shown.cause.take());
        let (lines, schedule) = (std::mem::take(&mut result.lines), result.schedule);
        shown.evidence = evidence(&lines, shown.cause.as_ref().map_or(&[], Cause::moments));
        let entry = shown
            .evidence
            .iter()
            .rev()
            .find_map(|one| one.as_ref()?.entry);
        shown.lines = lines;
        let end = VirtualTime::new(result.virtual_ms * 1_000);
        let steps = shown.cause.as_ref().map(|cause| {
            let steps = steps::steps(cause);
            (steps::first(&steps, cause), steps)
        });
        shown.result = Some(result);
        let (first, steps) = steps.unwrap_or_default();
        let first = first.and_then(|nth| steps::moments(&steps[nth..=nth]).pop());
        let is_own = shown.saved.is_none();
        let build = self.build.as_ref().filter(|_| is_own);
        let has_hand = build.is_some_and(|build| build.program.hand);
        self.servers = None;
        Some(Effect::Stage(FromOwnRaft::Watch {
            lines: Vec::new(),
            moments: steps::moments(&steps),
            at: first.map_or(end, |first| first.at),
            server: first.and_then(|first| first.server),
            entry: entry.unwrap_or(0),
            schedule: has_hand.then_some((schedule.test, schedule.number)),
        }))
    }

    fn opened(&mut self, program: Rc<Program>) {
        let Some(file) = self.opening.take() else {
            return;
        };
        let earlier = self.build.take().map(|build| Earlier {
            program: build.program,
            progress: build.search.progress,
        });
        *self = Self {
            build: Some(Build {
                file,
                program,
                search: Search::default(),
                earlier,
            }),
            ..Self::default()
        };
    }

    fn update_by(&mut self, msg: Msg) -> Option<Effect> {
        match msg {
            Msg::Copy => {
                self.has_copied = true;
                return Some(Effect::Copy(COMMAND));
            }
            Msg::Stop => return Some(Effect::Stop),
            Msg::GoOn => return Some(Effect::GoOn(0)),
            Msg::More => return Some(Effect::GoOn(MORE_RUNS)),
            Msg::Show(schedule) => return self.show(schedule),
            Msg::Next => return self.next_failure().and_then(|next| self.show(next)),
            Msg::Save => return self.save(),
            Msg::SaveOutput(has_output) => self.saves_output = has_output,
            Msg::Example => return Some(self.fetch("own-raft.example.run")),
            Msg::Play => return Some(Effect::Stage(FromOwnRaft::Play)),
            Msg::Back => {
                self.servers = None;
                let log = self.shown.take()?.log;
                return log.map(|_| Effect::Stage(FromOwnRaft::BackToLog));
            }
            Msg::GoTo(us, server) => {
                let at = VirtualTime::try_from(us).ok()?;
                let server = server.map(|server| StoreId::new(server.into()));
                return Some(Effect::Stage(FromOwnRaft::Go(at, server)));
            }
            Msg::Why(topic) => return self.ask(topic),
            Msg::Lesson => return Some(self.fetch(lesson::FILE)),
            Msg::Guess(line) => self.shown.as_mut()?.lesson.as_mut()?.guesses.push(line),
            Msg::Hand => {
                self.servers = Some(Shown {
                    is_staged: true,
                    ..Shown::new(NO_SCHEDULE)
                });
                return Some(Effect::Stage(FromOwnRaft::Servers(SERVERS)));
            }
            Msg::Unfold(fold) => {
                self.unfolded.insert(fold);
            }
        }
        None
    }

    fn show(&mut self, schedule: Schedule) -> Option<Effect> {
        let bug = self.bug_of(schedule);
        // The search keeps what it found in the first run.
        let first = bug.filter(|bug| bug.first == schedule);
        self.shown = Some(Shown {
            cause: first.map(|bug| bug.cause.clone()),
            ..Shown::new(schedule)
        });
        Some(Effect::Show(schedule))
    }
}
