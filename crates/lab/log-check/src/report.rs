//! Builds the report that the web app and the CLI display.

use i18n::{Arg, Lang, Message, format::truncate};
use serde::{Deserialize, Serialize};
use symptoms::Demo;
use types::{codec, verdict::Invariant};

use crate::checker::{Ambiguity, Counts, Group, Progress};
use crate::describe::message;
use crate::finding::{Finding, Grade};
use crate::logged_run::LoggedRun;
use crate::place::Place;
use crate::run::Run;
use crate::{LogCheck, MAX_FILES};

/// Maximum characters quoted per line.
const MAX_QUOTE_CHARS: usize = 400;
/// Maximum lines shown per section.
const MAX_SECTION_LINES: usize = 40;
/// Maximum items in short lists, such as additional findings.
const MAX_SHORT_LIST_ITEMS: usize = 8;

/// The verdict on a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// A definite or possible violation was found.
    Violation(Grade),
    /// No violation was found and no test failed.
    Clean,
    /// No violation was proved, but a test failed, part of the log was not checked, or two servers
    /// that may belong to different groups contradict each other.
    Inconclusive,
    /// The log contains nothing that can be checked.
    NoData,
}

/// A log line quoted as evidence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quote {
    /// The file name, or empty if there is only one file.
    pub file: String,
    /// One-based line number.
    pub line: u32,
    /// The text of the line, possibly truncated.
    pub text: String,
}

/// The first violation and its evidence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proof {
    /// A description of the violation, without final punctuation.
    pub what: Message,
    /// The violated invariant.
    pub invariant: Invariant,
    /// One invalid line or two contradictory lines.
    pub quotes: Vec<Quote>,
    /// The likely cause.
    pub cause: Message,
    /// A demo of a similar bug, with one element per language in [`Lang::ALL`]. Empty if there is
    /// no such demo.
    pub demos: Vec<Demo>,
}

/// A titled section of the report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    pub title: Message,
    /// The content of the section, which always has at least one line.
    pub lines: Vec<Message>,
}

/// The result of checking a log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub verdict: Verdict,
    /// The verdict as a sentence without final punctuation. For a clean log, it summarizes what was
    /// checked.
    pub headline: Message,
    /// A suggestion to use the *Run your own Raft* feature, or `None` if the log was conclusive.
    pub kit: Option<Message>,
    /// The names of the input files.
    pub files: Vec<String>,
    /// Statistics about the log, such as its line count, and the name of the reported test.
    pub facts: Vec<Message>,
    /// The first violation, if any.
    pub proof: Option<Proof>,
    /// The encoded [`LoggedRun`] to replay, if any. The main web app does not decode it, but passes
    /// it to a module that is loaded on demand.
    pub run: Option<Vec<u8>>,
    /// The log line with the reason for the test failure, if any.
    pub reason: Option<String>,
    /// Further sections, such as other findings and what was not checked.
    pub sections: Vec<Section>,
}

/// Callback that rereads the log line at a given position.
type Reread<'a> = &'a mut dyn FnMut(Place) -> Vec<u8>;

impl LogCheck {
    /// Builds a report on the input so far. `reread` must return the bytes of the given line.
    pub fn report(&self, reread: &mut dyn FnMut(Place) -> Vec<u8>) -> Report {
        if let Some(checker) = &self.trace {
            return self.report_on_trace(checker);
        }
        let runs: Vec<&Run> = self.runs.runs_with_servers().collect();
        let findings: Vec<Vec<GroupFinding<'_>>> =
            runs.iter().map(|run| sorted_findings(run)).collect();
        let first = findings.iter().position(|found| !found.is_empty());
        let failed = || runs.iter().position(|run| run.has_passed() == Some(false));
        let nth = first.or_else(failed).or(runs.len().checked_sub(1));
        let found = first.map(|nth| findings[nth].as_slice()).unwrap_or_default();
        let mut writer = Writer { check: self, reread, sections: Vec::new() };
        let (verdict, headline) = writer.decide_verdict(&runs, found.first());
        let proof = found.first().map(|found| writer.build_proof(found));
        let proved = found.first().zip(proof.as_ref());
        let run = nth.and_then(|nth| build_logged_run(runs[nth], proved, &headline));
        let reason = nth.and_then(|nth| runs[nth].reason);
        let reason = reason.or_else(|| self.runs.failure_reason());
        if let Some(run) = nth.map(|nth| runs[nth]) {
            writer.add_other_findings(run, found);
            writer.add_progress_section(run);
            writer.add_coverage_sections(run);
        }
        writer.add_tests_section(&runs, &findings);
        writer.add_remarks_section(&runs);
        let is_clear = matches!(verdict, Verdict::Violation(_) | Verdict::Clean);
        Report {
            verdict,
            headline,
            kit: (!is_clear).then(|| message!("report-use-lab")),
            files: self.file_names(),
            facts: writer.build_log_statistics(&runs, nth),
            proof,
            run: run.map(|run| codec::encode(&run)),
            reason: reason.map(|place| writer.quote_line(place).text),
            sections: writer.sections,
        }
    }

    /// Whether some input exceeded a limit, or could not be attributed to one Raft group.
    pub(crate) fn is_partially_checked(&self) -> bool {
        let has_unchecked_group = |run: &Run| {
            let mut groups = run.groups();
            groups.any(|group| group.has_too_many_servers || run.ambiguity(group).is_some())
        };
        self.skipped > 0
            || self.runs.skipped > 0
            || self.files.iter().any(|file| file.is_truncated)
            || self.runs.runs_with_servers().any(has_unchecked_group)
    }

    pub(crate) fn file_names(&self) -> Vec<String> {
        self.files.iter().map(|file| file.name.clone()).collect()
    }
}

/// Builds the headline for a log without violations, with counts such as "3 servers, 12 terms".
/// Counts of zero are omitted.
pub(crate) fn no_violation_headline(values: &[(&'static str, u64)]) -> Message {
    let values = values.iter().filter(|(_, count)| *count > 0);
    let counts = values.map(|&(key, count)| message!(key, count = Arg::Count(count)));
    message!("report-no-violation", counts = Arg::join("text-list", counts))
}

/// Builds the replay of a run. If the run has several groups, returns `None` unless one of them has
/// a finding.
fn build_logged_run(
    run: &Run,
    found: Option<(&GroupFinding<'_>, &Proof)>,
    title: &Message,
) -> Option<LoggedRun> {
    let group = found.map(|(found, _)| found.group).or(run.only_group())?;
    let found = found.map(|(found, proof)| (&found.finding, proof));
    LoggedRun::new(group, found, title).filter(|_| run.ambiguity(group).is_none())
}

/// Whether both lines of `finding` are known to come from the same Raft group.
fn is_proved(run: &Run, group: &Group, finding: &Finding) -> bool {
    run.has_one_group() || group.is_within_one_group(finding)
}

/// Returns the violations in a run, sorted by confidence and then by position.
fn sorted_findings(run: &Run) -> Vec<GroupFinding<'_>> {
    let mut found = Vec::new();
    for group in run.unambiguous_groups() {
        let proved = group.reliable_findings().filter(|it| is_proved(run, group, it));
        found.extend(proved.map(|finding| GroupFinding { group, finding }));
    }
    // Definite violations sort before possible ones.
    found.sort_by_key(|found| (found.finding.grade, found.finding.places.1));
    found
}

/// Returns the first contradiction between servers that may belong to different groups.
fn ambiguous_finding<'a>(run: &Run, group: &'a Group) -> Option<GroupFinding<'a>> {
    let open = group.reliable_findings().filter(|it| !is_proved(run, group, it));
    let finding = open.min_by_key(|finding| finding.places.1)?;
    Some(GroupFinding { group, finding })
}

/// Whether the run has a contradiction between servers that may belong to different groups.
fn has_ambiguous_finding(run: &Run) -> bool {
    run.unambiguous_groups().any(|group| ambiguous_finding(run, group).is_some())
}

/// A finding with its group.
struct GroupFinding<'a> {
    group: &'a Group,
    finding: Finding,
}

/// Returns the groups in a run that were actually checked.
fn checked_groups(run: &Run) -> impl Iterator<Item = &Group> {
    let has_checks = |it: Counts| it.votes + it.wins + it.logs + it.sums > 0;
    run.unambiguous_groups().filter(move |it| has_checks(it.counts))
}

/// Truncates a line to `max_chars` characters and replaces control characters with spaces.
fn truncate_line(text: &[u8], max_chars: usize) -> String {
    let text = String::from_utf8_lossy(text);
    let printable = |ch: char| if ch.is_control() { ' ' } else { ch };
    let short = truncate(text.trim(), max_chars);
    short.chars().map(printable).collect()
}

/// Formats a server name: "S2" for a short numeric ID, otherwise unchanged.
fn format_server(group: &Group, id: usize) -> String {
    let name = String::from_utf8_lossy(group.server_name(id));
    let is_number = name.len() <= 3 && name.bytes().all(|byte| byte.is_ascii_digit());
    let name = if is_number { format!("S{name}") } else { name.into_owned() };
    match group.name.is_empty() {
        true => name,
        false => format!("{name} ({})", String::from_utf8_lossy(&group.name)),
    }
}

/// Wraps `text` in a message that is displayed without translation.
fn verbatim_message(text: &str) -> Message {
    message!("text-verbatim", text)
}

impl GroupFinding<'_> {
    fn title(&self) -> Message {
        let name = |id| format_server(self.group, id);
        let (one, other) = self.finding.servers;
        let title = self.finding.anomaly.title(name);
        title.with("server", name(one)).with("other", name(other))
    }
}

/// Writes the parts of a report.
struct Writer<'a> {
    check: &'a LogCheck,
    reread: Reread<'a>,
    sections: Vec<Section>,
}

impl Writer<'_> {
    fn add_section(&mut self, title: &'static str, mut lines: Vec<Message>) {
        if lines.len() > MAX_SECTION_LINES {
            lines.truncate(MAX_SECTION_LINES);
            lines.push(verbatim_message("…"));
        }
        if !lines.is_empty() {
            let title = Message::new(title);
            self.sections.push(Section { title, lines });
        }
    }

    fn decide_verdict(
        &self,
        runs: &[&Run],
        found: Option<&GroupFinding<'_>>,
    ) -> (Verdict, Message) {
        let plain = |verdict, key: &'static str| (verdict, Message::new(key));
        let groups = || runs.iter().flat_map(|run| checked_groups(run));
        match found.map(|found| found.finding.grade) {
            Some(Grade::Definite) => plain(Verdict::Violation(Grade::Definite), "report-violation"),
            Some(grade) => plain(Verdict::Violation(grade), "report-possible-violation"),
            None if groups().next().is_none() => plain(Verdict::NoData, "report-no-data"),
            None if self.check.runs.has_failed() => {
                plain(Verdict::Inconclusive, "report-test-failed")
            }
            None if runs.iter().any(|run| has_ambiguous_finding(run)) => {
                plain(Verdict::Inconclusive, "report-inconclusive")
            }
            None if self.check.is_partially_checked() => {
                plain(Verdict::Inconclusive, "report-partial")
            }
            None => {
                let sum = |get: fn(&Group) -> u64| groups().map(get).sum::<u64>();
                let checked = runs.iter().filter(|run| checked_groups(run).next().is_some());
                let tests = checked.count() as u64;
                let values = [
                    ("report-test-count", if tests > 1 { tests } else { 0 }),
                    ("report-servers", sum(|group| group.size() as u64)),
                    ("report-terms", sum(|group| group.progress.term_count() as u64)),
                    ("report-state-lines", sum(|group| group.counts.states)),
                    ("report-core-lines", sum(|group| group.counts.events)),
                ];
                (Verdict::Clean, no_violation_headline(&values))
            }
        }
    }

    fn quote_line(&mut self, place: Place) -> Quote {
        let files = &self.check.files;
        let file = files.get(usize::from(place.file)).filter(|_| files.len() > 1);
        Quote {
            file: file.map(|file| file.name.clone()).unwrap_or_default(),
            line: place.line,
            text: truncate_line(&(self.reread)(place), MAX_QUOTE_CHARS),
        }
    }

    fn build_proof(&mut self, found: &GroupFinding<'_>) -> Proof {
        let (first, second) = found.finding.places;
        let mut quotes = vec![self.quote_line(first)];
        if first != second {
            quotes.push(self.quote_line(second));
        }
        let demo = |lang| symptoms::demo(found.finding.anomaly.mutant_name()?, lang);
        Proof {
            what: found.title(),
            invariant: found.finding.anomaly.invariant(),
            quotes,
            cause: Message::new(found.finding.anomaly.hint_key()),
            demos: Lang::ALL.into_iter().filter_map(demo).collect(),
        }
    }

    /// Adds the run's remaining findings and the reason for the test failure.
    fn add_other_findings(&mut self, run: &Run, found: &[GroupFinding<'_>]) {
        let mut kinds = Vec::new();
        let mut lines = Vec::new();
        for found in found {
            let kind = std::mem::discriminant(&found.finding.anomaly);
            if kinds.contains(&kind) {
                continue;
            }
            kinds.push(kind);
            if kinds.len() > 1 && lines.len() < MAX_SHORT_LIST_ITEMS {
                let line = found.finding.places.1.line.to_string();
                lines.push(message!("report-at-line", line, text = found.title()));
            }
        }
        if let Some(place) = run.reason {
            let Quote { line, text, .. } = self.quote_line(place);
            lines.push(message!("report-at-line", line = line.to_string(), text));
        }
        self.add_section("report-other-findings", lines);
    }

    /// Adds a summary of the run's progress. Runs with several groups are skipped, because the
    /// summary would be too long.
    fn add_progress_section(&mut self, run: &Run) {
        let Some(group) = run.only_group() else {
            return;
        };
        let Progress { commit, led, end, .. } = &group.progress;
        let seconds = |us: u64| format!("{}.{}", us / 1_000_000, us / 100_000 % 10);
        let mut lines = Vec::new();
        if let Some((index, moment)) = commit {
            let (index, line) = (index.to_string(), moment.place.line.to_string());
            lines.push(match end.since(*moment).filter(|us| *us > 1_000_000) {
                Some(us) => message!("report-commit-before", index, line, seconds = seconds(us)),
                None => message!("report-commit", index, line),
            });
        }
        let (wins, terms) = (group.counts.wins, group.progress.term_count() as u64);
        if wins > 0 {
            let none = terms.saturating_sub(wins).to_string();
            lines.push(message!("report-elections", won = wins.to_string(), lost = none));
        }
        // Report a missing leader only if none was seen for over a second, because shorter gaps
        // between a leader's lines are normal.
        if let Some(us) = led.and_then(|led| end.since(led)).filter(|us| *us > 1_000_000) {
            lines.push(message!("report-no-leader", seconds = seconds(us)));
        }
        for (id, last) in group.progress.lagging_servers().take(MAX_SHORT_LIST_ITEMS) {
            lines.push(message!(
                "report-behind",
                server = format_server(group, id),
                last = last.to_string()
            ));
        }
        self.add_section("report-stopped", lines);
    }

    /// Adds sections that list what was and was not checked in a run.
    fn add_coverage_sections(&mut self, run: &Run) {
        let (mut checked, mut unchecked) = (Vec::new(), Vec::new());
        for group in run.groups() {
            if unchecked.len() >= MAX_SHORT_LIST_ITEMS {
                break;
            }
            if let Some(ambiguity) = run.ambiguity(group) {
                unchecked.push(Self::describe_ambiguity(ambiguity, group));
            } else if let Some(open) = ambiguous_finding(run, group) {
                unchecked.push(message!("report-two-groups", finding = open.title()));
            }
        }
        let clear = || run.unambiguous_groups();
        if clear().next().is_some() {
            let sum = |get: fn(Counts) -> u64| clear().map(|it| get(it.counts)).sum::<u64>();
            let (votes, wins, logs) = (sum(|it| it.votes), sum(|it| it.wins), sum(|it| it.logs));
            let rows = [
                (votes, "report-checked-votes", Some("report-no-votes")),
                (wins, "report-checked-wins", Some("report-no-wins")),
                (sum(|it| it.sums), "report-checked-sums", None),
                (logs, "report-checked-logs", Some("report-no-logs")),
                (sum(|it| it.commits), "report-checked-commits", None),
            ];
            let is_renumbered = clear().any(|group| group.is_renumbered);
            // Omit the last two rows if entries were renumbered, because those checks depend on log
            // indexes.
            let rows = rows.into_iter().take(if is_renumbered { 3 } else { 5 });
            for (number, text, missing) in rows {
                if number > 0 {
                    checked.push(message!(text, count = Arg::Count(number)));
                } else {
                    unchecked.extend(missing.map(Message::new));
                }
            }
            if is_renumbered {
                unchecked.push(message!("report-renumbered"));
            }
        }
        self.add_section("report-checked", checked);
        self.add_section("report-not-checked", unchecked);
    }

    fn describe_ambiguity(ambiguity: Ambiguity, group: &Group) -> Message {
        let name = |id| format_server(group, id);
        match ambiguity {
            Ambiguity::TermDecreased { server, from, to } => {
                message!("report-ambiguous-term", server = name(server), from, to)
            }
            Ambiguity::SameName { server } => {
                message!("report-ambiguous-name", server = name(server))
            }
            Ambiguity::SeveralGroups => message!("report-ambiguous-groups"),
            Ambiguity::SeveralTests => message!("report-ambiguous-tests"),
        }
    }

    /// Adds a section that lists each test with its pass or fail result and the checker's verdict.
    fn add_tests_section(&mut self, runs: &[&Run], findings: &[Vec<GroupFinding<'_>>]) {
        if runs.len() < 2 {
            return;
        }
        let test = |(run, found): (&&Run, &Vec<GroupFinding<'_>>)| {
            let result = match run.has_passed() {
                Some(true) => "report-passed",
                Some(false) => "report-failed",
                None => "report-no-result",
            };
            let ours = match found.first() {
                Some(found) => found.title(),
                None if run.has_passed() == Some(false) => message!("report-unexplained"),
                None if has_ambiguous_finding(run) || checked_groups(run).next().is_none() => {
                    message!("report-unchecked")
                }
                None => message!("report-no-finding"),
            };
            message!(
                "report-test",
                name = Self::test_name(run),
                result = Message::new(result),
                finding = ours
            )
        };
        let lines = runs.iter().zip(findings).map(test).collect();
        self.add_section("report-tests", lines);
    }

    fn test_name(run: &Run) -> Message {
        match run.name.is_empty() {
            true => message!("report-unnamed"),
            false => verbatim_message(&run.name),
        }
    }

    fn add_remarks_section(&mut self, runs: &[&Run]) {
        let check = self.check;
        let mut lines = Vec::new();
        if check.counts.no_incarnation > 0 {
            lines.push(message!(
                "report-missing-incarnation",
                count = Arg::Count(check.counts.no_incarnation)
            ));
        }
        for (name, times) in check.unknown.iter().filter(|(_, times)| **times > 1) {
            let name = String::from_utf8_lossy(name).into_owned();
            lines.push(message!("report-unknown-field", name, count = Arg::Count(*times)));
        }
        for file in check.files.iter().filter(|file| file.is_truncated) {
            lines.push(message!("report-file-truncated", file = file.name.as_str()));
        }
        if runs.iter().any(|run| run.groups().any(|group| group.has_too_many_servers)) {
            lines.push(message!("report-too-many-servers"));
        }
        if check.runs.skipped > 0 {
            lines.push(message!("report-too-many-tests"));
        }
        if check.runs.late > 0 {
            lines.push(message!("report-late-lines", count = Arg::Count(check.runs.late)));
        }
        self.add_section("report-remarks", lines);
    }

    fn build_log_statistics(&self, runs: &[&Run], shown: Option<usize>) -> Vec<Message> {
        let mut facts = vec![message!("report-lines", count = Arg::Count(self.check.counts.all))];
        if self.check.skipped > 0 {
            facts.push(message!(
                "report-files-skipped",
                count = self.check.skipped,
                limit = MAX_FILES
            ));
        }
        if let Some(run) = shown.map(|nth| runs[nth]) {
            let groups = run.groups().count();
            let servers: usize = run.groups().map(Group::size).sum();
            facts.push(message!("report-servers", count = servers));
            if groups > 1 {
                facts.push(message!("report-groups", count = groups));
            }
            if runs.len() > 1 {
                facts.push(message!("report-test-count", count = runs.len()));
            }
            if !run.name.is_empty() {
                facts.push(verbatim_message(&run.name));
            }
        }
        facts
    }
}
