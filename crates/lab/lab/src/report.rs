//! Orders the bugs of a search, and describes them in the same words for the page and the CLI.

use i18n::{Arg, Message, format::format_seconds, key, message};
use trace_check::Code;

use crate::{Bug, BugTest, Cause, InconclusiveReason, Program, SearchProgress, part::TestOrder};

/// A quoted message becomes part of a URL, whose length servers limit.
const MAX_QUOTED_CHARS: usize = 200;

/// Number of schedules listed for each test of a bug.
const MAX_SCHEDULES_SHOWN: usize = 4;
const MAX_TITLE_CHARS: usize = 80;

impl Cause {
    /// What happened. If only the test's failure message `reason` says that, its start.
    #[must_use]
    pub fn headline(&self, reason: Option<&str>) -> Message {
        match self.quoted_message(reason) {
            Some(text) => message!("text-verbatim", text),
            None => self.title(),
        }
    }

    /// The part of the test's failure message `reason` that [`Self::headline`] consists of, if any.
    pub(crate) fn quoted_message(&self, reason: Option<&str>) -> Option<String> {
        let (Self::Failed { .. }, Some(line)) = (self, reason?.lines().next()) else {
            return None;
        };
        Some(match line.char_indices().nth(MAX_TITLE_CHARS) {
            Some((end, _)) => format!("{}…", &line[..end]),
            None => line.to_owned(),
        })
    }
}

impl Bug {
    /// What happened, or else the start of the test's message.
    #[must_use]
    pub fn title(&self) -> Message {
        self.cause.headline(self.reason())
    }

    fn reason(&self) -> Option<&str> {
        self.tests.iter().find_map(|test| test.reason.as_deref())
    }

    /// The query for *My test fails*, whose test orders the causes. It names the stall in which the
    /// shortest run ended, as in `mit/terms-climb TestReElection3A`, or else quotes a test.
    #[must_use]
    pub fn catalog_query(&self, program: &Program) -> Option<String> {
        let Some(symptom) = self.context.end.as_ref().and_then(|end| end.symptom) else {
            return self.unexplained_output(program);
        };
        let course = if program.is_tinykv() { "tinykv" } else { "mit" };
        let test = program.test_name(self.shortest.1.test)?;
        Some(format!("{course}/{} {test}", symptom.id()))
    }

    /// What `go test` prints for one of the course's tests, if nothing else is known about the bug.
    fn unexplained_output(&self, program: &Program) -> Option<String> {
        if !matches!(self.cause, Cause::Failed { .. } | Cause::TesterCheck(_)) {
            return None;
        }
        self.tests.iter().filter(|test| program.is_course_test(test.test)).find_map(|test| {
            let line = test.reason.as_deref()?.lines().next()?;
            let message: String = line.chars().take(MAX_QUOTED_CHARS).collect();
            Some(format!("--- FAIL: {}\n{message}", program.test_name(test.test)?))
        })
    }

    /// Says whether a test fails here. Time is simulated, so `go test` can disagree.
    #[must_use]
    pub fn describe_scope(&self) -> Message {
        if self.tests.iter().any(|test| test.failed_without_delays > 0) {
            message!("scope-fails-here")
        } else if self.cause.is_sandbox_limit() {
            InconclusiveReason::SandboxLimit.describe()
        } else {
            message!("scope-extra")
        }
    }

    /// The test of the shown run, if the card quotes where that run failed for lack of a cause.
    pub(crate) fn quoted_test(&self) -> Option<u16> {
        self.context.fallback_location(&self.cause).map(|_| self.shortest.1.test)
    }

    /// Describes the events that prove the violation in the shortest run, or else how that run
    /// ended, and then the other lines that show the bug.
    pub fn describe_evidence(&self) -> impl Iterator<Item = Message> {
        let events = self.cause.moments().iter().map(|moment| {
            let event = with_place(moment.title(), moment.code.as_ref());
            message!("report-event", time = format_seconds(moment.us), event)
        });
        let shown = self.cause.code().and_then(Code::known_place);
        let others: Vec<String> =
            self.places.iter().filter(|place| Some(*place) != shown.as_ref()).cloned().collect();
        let elsewhere = (!others.is_empty())
            .then(|| message!("report-elsewhere", places = Arg::join(key!("text-list"), others)));
        let end = self.context.end.as_ref().map(|end| end.text.clone());
        events.chain(end).chain(elsewhere)
    }

    /// Names the shrunk run, if there is one and it needs any steps.
    #[must_use]
    pub fn story_title(&self, program: &Program) -> Option<Message> {
        let schedule = self.shrunk.as_ref()?.schedule;
        let test = program.test_name(schedule.test)?;
        let title = self.story().filter(|story| story.steps().next().is_some())?.title();
        Some(message!("report-story", test, number = schedule.number.to_string(), title))
    }
}

impl SearchProgress {
    /// Says how often a test has shown a bug, and in which schedules.
    #[must_use]
    pub fn describe_runs(&self, test: &BugTest) -> Message {
        let all = self.tests.get(usize::from(test.test)).copied().unwrap_or_default();
        let key = if all.passed + all.broken == 0 && all.runs() > test.runs {
            key!("runs-never-pass")
        } else if test.passed == test.runs {
            key!("runs-still-pass")
        } else {
            key!("runs-fail")
        };
        let schedules =
            test.schedules.iter().take(MAX_SCHEDULES_SHOWN).map(|number| format!("#{number}"));
        let more = (test.schedules.len() > MAX_SCHEDULES_SHOWN).then(|| "…".to_owned());
        let runs = message!(
            key,
            count = Arg::Count(test.runs.into()),
            all = Arg::Count(all.runs().into()),
            schedules = Arg::join(key!("text-list"), schedules.chain(more))
        );
        match test.failed_without_delays {
            0 => runs,
            count => message!("runs-without-delays", runs, count = Arg::Count(count.into())),
        }
    }

    /// What the search has covered, and the violations that have no card.
    pub fn notes(&self, program: &Program) -> impl Iterator<Item = Message> {
        let unblamed = self
            .unblamed
            .iter()
            .filter(|violation| self.bugs.iter().all(|bug| bug.cause.kind() != violation.summary()))
            .map(|violation| {
                let event = with_place(violation.title(), violation.location());
                message!("report-note", event, rule = violation.advice())
            });
        self.describe_coverage(program).into_iter().chain(unblamed)
    }
}

fn with_place(text: Message, code: Option<&Code>) -> Message {
    match code {
        Some(code) => {
            let place = code.known_place().unwrap_or_else(|| code.function.clone());
            message!("report-place", text, place)
        }
        None => text,
    }
}

/// Bugs that lose data come first, and then those that fail the course's tests without delays. Each
/// group follows the order of the tests in the lab, and so do the tests of each bug.
pub(crate) fn rank_bugs(bugs: &mut [Bug], order: &[TestOrder]) {
    let position = |test: &BugTest| {
        let part = order.get(usize::from(test.test)).map(|order| order.part);
        (test.failed_without_delays == 0, part, test.test)
    };
    for bug in bugs.iter_mut() {
        // The first message on a card must belong to the line above it.
        let quoted = bug.quoted_test();
        bug.tests.sort_by_key(|test| (Some(test.test) != quoted, position(test)));
    }
    bugs.sort_by_key(|bug| (!bug.loses_data, bug.tests.iter().map(position).min()));
}
