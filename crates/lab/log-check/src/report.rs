//! What was found, ready to be shown: on the page and in a terminal.

use std::fmt;

use i18n::Lang;
use serde::{Deserialize, Serialize};
use symptoms::Demo;
use types::{codec, verdict::Invariant};

use crate::finding::{Broken, Finding, Grade};
use crate::judge::{Counts, Doubt, Group, Progress};
use crate::logged_run::LoggedRun;
use crate::place::Place;
use crate::run::Run;
use crate::texts::{self, Text};
use crate::{FILES_MAX, LogCheck, trace};

/// So many characters of a line are quoted.
const QUOTE_MAX: usize = 400;
/// So many lines of a section are shown.
const SECTION_MAX: usize = 40;
/// So many later findings.
const FEW: usize = 8;

/// The verdict on a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// A rule is broken, or it looks so.
    Broken(Grade),
    /// No line breaks a rule, and no test failed.
    Sound,
    /// No line certainly breaks a rule. But a test failed, part of the log was not checked, or two
    /// servers disagree that may belong to two groups.
    Unclear,
    /// There is nothing to judge.
    Nothing,
}

/// A line that proves something.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quote {
    /// The name of the file; empty if there is only one.
    pub file: String,
    /// The number of the line, from 1.
    pub line: u32,
    /// The line as it stands, shortened.
    pub text: String,
}

/// The first contradiction.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proof {
    /// What is wrong, as a sentence without its end.
    pub what: String,
    /// The rule that it breaks.
    pub invariant: Invariant,
    /// One line, or two that cannot both be true.
    pub quotes: Vec<Quote>,
    /// What is often behind it.
    pub cause: String,
    /// A run with such a bug; absent if none shows it.
    pub demo: Option<Box<Demo>>,
}

/// A list with a title.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// The title.
    pub title: String,
    /// The lines; never empty.
    pub lines: Vec<String>,
}

/// What was found in a log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The verdict.
    pub verdict: Verdict,
    /// The verdict as a sentence without its end. If no rule is broken, it says what was judged.
    pub headline: String,
    /// Leads to *Run your own Raft*; absent if the log tells enough.
    pub kit: Option<String>,
    /// The names of the files.
    pub files: Vec<String>,
    /// How large the log is, and the test that the report is about.
    pub facts: Vec<String>,
    /// The first contradiction; absent if there is none.
    pub proof: Option<Proof>,
    /// The [`LoggedRun`] for the stage; absent if there is none. It is encoded, because the page
    /// only passes it on to a program that it fetches later.
    pub run: Option<Vec<u8>>,
    /// The line that says why the test failed; absent if there is none.
    pub reason: Option<String>,
    /// What else is known.
    pub sections: Vec<Section>,
}

/// Reads a line again.
type Reread<'a> = &'a mut dyn FnMut(Place) -> Vec<u8>;

impl LogCheck {
    /// What is known so far. `reread` gives the bytes of a line, from `at` on.
    pub fn report(&self, lang: Lang, reread: &mut dyn FnMut(Place) -> Vec<u8>) -> Report {
        if let Some(judge) = &self.trace {
            return self.report_on_trace(judge, lang);
        }
        let runs: Vec<&Run> = self.runs.all().collect();
        let findings: Vec<Vec<Found<'_>>> = runs.iter().map(|run| findings(run)).collect();
        let first = findings.iter().position(|found| !found.is_empty());
        let failed = || runs.iter().position(|run| run.has_passed() == Some(false));
        let nth = first.or_else(failed).or(runs.len().checked_sub(1));
        let found = first
            .map(|nth| findings[nth].as_slice())
            .unwrap_or_default();
        let mut writer = Writer {
            check: self,
            lang,
            reread,
            sections: Vec::new(),
        };
        let (verdict, headline) = writer.verdict(&runs, found.first());
        let proof = found.first().map(|found| writer.proof(found));
        let proved = found.first().zip(proof.as_ref());
        let run = nth.and_then(|nth| logged_run(runs[nth], proved, &headline));
        let reason = nth.and_then(|nth| runs[nth].reason);
        let reason = reason.or_else(|| self.runs.reason());
        if let Some(run) = nth.map(|nth| runs[nth]) {
            writer.after(run, found);
            writer.stopped(run);
            writer.judged(run);
        }
        writer.tests(&runs, &findings);
        writer.remarks(&runs);
        let is_clear = matches!(verdict, Verdict::Broken(_) | Verdict::Sound);
        Report {
            verdict,
            headline,
            kit: (!is_clear).then(|| texts::KIT.plain(lang).to_owned()),
            files: self.file_names(),
            facts: writer.facts(&runs, nth),
            proof,
            run: run.map(|run| codec::encode(&run)),
            reason: reason.map(|place| writer.quote(place).text),
            sections: writer.sections,
        }
    }

    fn report_on_trace(&self, judge: &trace::Judge, lang: Lang) -> Report {
        let outcome = judge.outcome();
        let (servers, terms) = judge.size();
        let values = [
            (texts::SERVERS, servers as u64),
            (texts::TERMS, terms as u64),
            (texts::TRACED_LINES, self.counts.traced),
        ];
        let plain = |text: Text| text.plain(lang).to_owned();
        let unbroken = match (&outcome.standstill, self.runs.has_failed()) {
            (_, false) if !judge.has_states => (Verdict::Nothing, plain(texts::NOTHING)),
            (_, false) if judge.is_partial || self.is_partial() => {
                (Verdict::Unclear, plain(texts::PARTIAL))
            }
            (_, false) => (Verdict::Sound, sound(&values, lang)),
            (None, true) => (Verdict::Unclear, plain(texts::TEST_FAILED)),
            (Some(still), true) => {
                let title = still.title(lang);
                (Verdict::Unclear, texts::STOOD_STILL.with(lang, &[&title]))
            }
        };
        let lines = texts::LINES.with(lang, &[&count(self.counts.all)]);
        trace::report(&outcome, self.file_names(), vec![lines], unbroken, lang)
    }

    /// Whether some input exceeded a limit, or could not be attributed to one Raft group.
    fn is_partial(&self) -> bool {
        let has_unchecked_group = |run: &Run| {
            let mut groups = run.groups();
            groups.any(|group| group.is_crowded || run.doubt(group).is_some())
        };
        self.left_out > 0
            || self.runs.left_out > 0
            || self.files.iter().any(|file| file.is_cut)
            || self.runs.all().any(has_unchecked_group)
    }

    fn file_names(&self) -> Vec<String> {
        self.files.iter().map(|file| file.name.clone()).collect()
    }
}

/// "No rule is broken in what was judged: 3 servers, 12 terms". Zeros are left out.
fn sound(values: &[(Text, u64)], lang: Lang) -> String {
    let values = values.iter().filter(|(_, number)| *number > 0);
    let parts = values.map(|(text, number)| text.with(lang, &[&count(number)]));
    let parts: Vec<String> = parts.collect();
    texts::SOUND.with(lang, &[&parts.join(texts::COMMA.plain(lang))])
}

/// Of many groups, only one in which something was found can be shown.
fn logged_run(run: &Run, found: Option<(&Found<'_>, &Proof)>, title: &str) -> Option<LoggedRun> {
    let mut groups = run.groups();
    let group = match (found, groups.next(), groups.next()) {
        (Some((found, _)), ..) => found.group,
        (None, Some(group), None) => group,
        _ => return None,
    };
    let found = found.map(|(found, proof)| (&found.finding, proof));
    LoggedRun::new(group, found, title).filter(|_| run.doubt(group).is_none())
}

/// What is proved in a run, the first contradiction first.
fn findings(run: &Run) -> Vec<Found<'_>> {
    let groups = run.groups().filter(|group| run.doubt(group).is_none());
    let found = groups.flat_map(|group| {
        let findings = group.findings(run.has_one_group()).into_iter();
        findings.map(move |finding| Found { group, finding })
    });
    let mut found: Vec<Found<'_>> = found.collect();
    // What is certain comes before what only looks so.
    found.sort_by_key(|found| (found.finding.grade, found.finding.places.1));
    found
}

/// The first contradiction of a group whose servers may belong to two groups.
fn open_finding<'a>(run: &Run, group: &'a Group) -> Option<Found<'a>> {
    let is_clear = run.doubt(group).is_none();
    let finding = group
        .open_finding(run.has_one_group())
        .filter(|_| is_clear)?;
    Some(Found { group, finding })
}

/// Whether a run has such a contradiction.
fn is_open(run: &Run) -> bool {
    run.groups().any(|group| open_finding(run, group).is_some())
}

/// A finding with its group.
struct Found<'a> {
    group: &'a Group,
    finding: Finding,
}

fn is_judged(run: &Run, group: &Group) -> bool {
    let counts = group.counts;
    run.doubt(group).is_none() && counts.votes + counts.wins + counts.logs + counts.sums > 0
}

/// What was judged in a run.
fn judged_groups(run: &Run) -> impl Iterator<Item = &Group> {
    run.groups().filter(|group| is_judged(run, group))
}

/// A number with spaces between its thousands.
fn count(number: impl fmt::Display) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (nth, digit) in digits.chars().enumerate() {
        if nth > 0 && (digits.len() - nth).is_multiple_of(3) {
            text.push('\u{a0}');
        }
        text.push(digit);
    }
    text
}

/// The first characters of a line, without what cannot be seen.
fn shortened(text: &[u8], most: usize) -> String {
    let text = String::from_utf8_lossy(text);
    let seen = |sign: char| if sign.is_control() { ' ' } else { sign };
    let mut short: String = text.trim().chars().take(most).map(seen).collect();
    if text.trim().chars().nth(most).is_some() {
        short.push('…');
    }
    short
}

/// "S2" for a number, and any other name as it is.
fn server(group: &Group, id: usize) -> String {
    let name = String::from_utf8_lossy(group.server(id));
    let is_number = name.len() <= 3 && name.bytes().all(|byte| byte.is_ascii_digit());
    let name = if is_number {
        format!("S{name}")
    } else {
        name.into_owned()
    };
    match group.name.is_empty() {
        true => name,
        false => format!("{name} ({})", String::from_utf8_lossy(&group.name)),
    }
}

/// What is wrong, and what is often behind it.
pub(crate) const fn texts_of(broken: Broken) -> (Text, Text) {
    match broken {
        Broken::TwoLeaders { .. } => (texts::TWO_LEADERS, texts::CAUSE_LEADERS),
        Broken::VotedTwice { .. } => (texts::VOTED_TWICE, texts::CAUSE_VOTES),
        Broken::VoteForgotten { .. } => (texts::VOTE_FORGOTTEN, texts::CAUSE_VOTES),
        Broken::LeadsOnOthersVotes { .. } => (texts::OTHERS_VOTES, texts::CAUSE_OTHERS_VOTES),
        Broken::VotedForOlderLog { .. } => (texts::OLDER_LOG, texts::CAUSE_OLDER_LOG),
        Broken::LeaderChangedLog { .. } => (texts::LEADER_CHANGED_LOG, texts::CAUSE_LEADER_LOG),
        Broken::TermBeginsTwice { .. } => (texts::TERM_BEGINS_TWICE, texts::CAUSE_PREV),
        Broken::LeaderLacksCommitted { .. } => (texts::LACKS_COMMITTED, texts::CAUSE_OLDER_LOG),
        Broken::CommittedTwice { .. } => (texts::COMMITTED_TWICE, texts::CAUSE_COMMIT),
        Broken::CommittedReplaced { .. } => (texts::COMMITTED_REPLACED, texts::CAUSE_REPLACED),
        Broken::CommittedLost { .. } => (texts::COMMITTED_LOST, texts::CAUSE_CUT),
        Broken::OldTermCommitted { .. } => (texts::OLD_TERM, texts::CAUSE_OLD_TERM),
        Broken::TermFell { .. } => (texts::TERM_FELL, texts::CAUSE_FELL),
        Broken::CommitFell { .. } => (texts::COMMIT_FELL, texts::CAUSE_FELL),
        Broken::CommitBeyondLog { .. } => (texts::BEYOND_LOG, texts::CAUSE_BEYOND),
        Broken::AppliedBeyondCommit { .. } => (texts::APPLIED_BEYOND, texts::CAUSE_BEYOND),
        Broken::DataDiffer { .. } => (texts::DATA_DIFFER, texts::CAUSE_APPLY),
        _ => traced_texts_of(broken),
    }
}

/// The same for what only a trace proves.
const fn traced_texts_of(broken: Broken) -> (Text, Text) {
    match broken {
        Broken::StaysLeader { .. } => (texts::STAYS_LEADER, texts::CAUSE_STAYS_LEADER),
        Broken::SendsWithoutLeading { .. } => (texts::SENDS_WITHOUT_LEADING, texts::CAUSE_DEPOSED),
        Broken::SentNewerEntry { .. } => (texts::SENT_NEWER, texts::CAUSE_SLICE),
        Broken::CommittedByFew { .. } => (texts::FEW_HOLDERS, texts::CAUSE_FEW_HOLDERS),
        Broken::CommittedAfterOldAnswer { .. } => (texts::OLD_ANSWER, texts::CAUSE_FEW_HOLDERS),
        Broken::OutdatedAnswer { .. } => (texts::OUTDATED_ANSWER, texts::CAUSE_FEW_HOLDERS),
        Broken::TimerRestarted { .. } => (texts::TIMER_RESTARTED, texts::CAUSE_TIMER),
        Broken::OthersCommittedLost { .. } => (texts::OTHERS_LOST, texts::CAUSE_CUT),
        Broken::VoteUnsaved { .. } => (texts::VOTE_UNSAVED, texts::CAUSE_NOT_SAVED),
        Broken::EntryUnsaved { .. } => (texts::ENTRY_UNSAVED, texts::CAUSE_NOT_SAVED),
        Broken::TermNotSaved { .. } => (texts::TERM_NOT_SAVED, texts::CAUSE_NOT_SAVED),
        Broken::LeadsWithoutRegion { .. } => (texts::WITHOUT_REGION, texts::CAUSE_OUTSIDER),
        Broken::TermNotRestored { .. } => (texts::TERM_NOT_RESTORED, texts::CAUSE_NOT_RESTORED),
        Broken::VoteNotRestored { .. } => (texts::VOTE_NOT_RESTORED, texts::CAUSE_NOT_RESTORED),
        Broken::VoteNotSaved { .. } => (texts::VOTE_NOT_SAVED, texts::CAUSE_NOT_SAVED),
        Broken::EntryNotSaved { .. } => (texts::ENTRY_NOT_SAVED, texts::CAUSE_NOT_SAVED),
        Broken::AppliedAgain { .. } => (texts::APPLIED_AGAIN, texts::CAUSE_APPLY),
        Broken::AppliedGap { .. } => (texts::APPLIED_GAP, texts::CAUSE_APPLY),
        Broken::AppliedAfterSnapshot { .. } => (texts::APPLIED_AFTER_SNAPSHOT, texts::CAUSE_APPLY),
        Broken::AppliedBeforeSnapshot { .. } => {
            (texts::APPLIED_BEFORE_SNAPSHOT, texts::CAUSE_APPLY)
        }
        Broken::OldSnapshot { .. } => (texts::OLD_SNAPSHOT, texts::CAUSE_FELL),
        Broken::CommandsDiffer { .. } => (texts::COMMANDS_DIFFER, texts::CAUSE_APPLY),
        Broken::Store(fault) => (fault.title(), texts::CAUSE_APPLY),
        _ => (texts::FEW_VOTES, texts::CAUSE_FEW_VOTES),
    }
}

/// The values of these texts, after the two servers. `name` gives the name of a server.
pub(crate) fn values_of(broken: Broken, name: impl Fn(usize) -> String) -> Vec<String> {
    let numbers = |all: &[u64]| all.iter().map(ToString::to_string).collect();
    match broken {
        Broken::TwoLeaders { term } | Broken::LeadsWithoutRegion { term } => numbers(&[term]),
        Broken::VotedTwice { term, to, then } => vec![term.to_string(), name(to), name(then)],
        Broken::VoteForgotten { term, to } | Broken::LeadsOnOthersVotes { term, to } => {
            vec![term.to_string(), name(to)]
        }
        Broken::VotedForOlderLog { own, candidate } => {
            numbers(&[own.0, own.1, candidate.0, candidate.1])
        }
        Broken::LeaderChangedLog { term, index } => numbers(&[term, index]),
        Broken::TermBeginsTwice { term, at } => numbers(&[term, at.0, at.1]),
        Broken::LeaderLacksCommitted {
            term,
            index,
            leader,
            before,
        } => vec![
            name(leader),
            term.to_string(),
            index.to_string(),
            name(before),
        ],
        Broken::CommittedTwice { index, terms } | Broken::CommittedReplaced { index, terms } => {
            numbers(&[index, terms.0, terms.1])
        }
        Broken::CommittedLost { index } => numbers(&[index]),
        Broken::OldTermCommitted { term, index, of } => numbers(&[term, index, of]),
        Broken::TermFell { from, to } | Broken::CommitFell { from, to } => numbers(&[from, to]),
        Broken::CommitBeyondLog { commit, last } => numbers(&[commit, last]),
        Broken::AppliedBeyondCommit { applied, commit } => numbers(&[applied, commit]),
        Broken::DataDiffer { applied } => numbers(&[applied]),
        _ => values_of_trace(broken, name),
    }
}

/// The same for rules that only the trace of a student's own Raft can prove.
fn values_of_trace(broken: Broken, name: impl Fn(usize) -> String) -> Vec<String> {
    let numbers = |all: &[u64]| all.iter().map(ToString::to_string).collect();
    match broken {
        Broken::OthersCommittedLost { index, by } => vec![index.to_string(), name(by)],
        Broken::VoteNotRestored { term, to }
        | Broken::VoteNotSaved { term, to }
        | Broken::VoteUnsaved { term, to } => {
            vec![term.to_string(), name(to)]
        }
        Broken::LeadsWithoutVotes { term, votes, size } => numbers(&[term, votes, size]),
        Broken::SendsWithoutLeading { term } => numbers(&[term]),
        Broken::CommittedByFew {
            index,
            holders,
            size,
        } => numbers(&[index, holders, size]),
        Broken::CommittedAfterOldAnswer {
            index,
            holders,
            size,
            of,
        } => numbers(&[index, holders, size, of]),
        Broken::Store(fault) => fault.values(),
        Broken::CommandsDiffer { index: one } | Broken::TimerRestarted { term: one } => {
            numbers(&[one])
        }
        Broken::StaysLeader {
            from: one,
            term: two,
        }
        | Broken::SentNewerEntry { term: one, of: two }
        | Broken::OutdatedAnswer { term: one, of: two }
        | Broken::TermNotSaved { from: one, to: two }
        | Broken::TermNotRestored { from: one, to: two }
        | Broken::EntryNotSaved {
            index: one,
            term: two,
        }
        | Broken::EntryUnsaved {
            index: one,
            term: two,
        }
        | Broken::OldSnapshot {
            index: one,
            commit: two,
        }
        | Broken::AppliedAgain {
            index: one,
            last: two,
        }
        | Broken::AppliedGap {
            index: one,
            next: two,
        }
        | Broken::AppliedAfterSnapshot {
            index: one,
            snapshot: two,
        }
        | Broken::AppliedBeforeSnapshot {
            index: one,
            snapshot: two,
        } => numbers(&[one, two]),
        _ => Vec::new(),
    }
}

/// Writes the parts of a report.
struct Writer<'a> {
    check: &'a LogCheck,
    lang: Lang,
    reread: Reread<'a>,
    sections: Vec<Section>,
}

impl Writer<'_> {
    fn say(&self, text: Text, values: &[&str]) -> String {
        text.with(self.lang, values)
    }

    fn section(&mut self, title: String, mut lines: Vec<String>) {
        if lines.len() > SECTION_MAX {
            lines.truncate(SECTION_MAX);
            lines.push("…".to_owned());
        }
        if !lines.is_empty() {
            self.sections.push(Section { title, lines });
        }
    }

    fn verdict(&self, runs: &[&Run], found: Option<&Found<'_>>) -> (Verdict, String) {
        let plain = |verdict, text: Text| (verdict, text.plain(self.lang).to_owned());
        let groups = || runs.iter().flat_map(|run| judged_groups(run));
        match found.map(|found| found.finding.grade) {
            Some(Grade::Broken) => plain(Verdict::Broken(Grade::Broken), texts::BROKEN),
            Some(grade) => plain(Verdict::Broken(grade), texts::LOOKS_BROKEN),
            None if groups().next().is_none() => plain(Verdict::Nothing, texts::NOTHING),
            None if self.check.runs.has_failed() => plain(Verdict::Unclear, texts::TEST_FAILED),
            None if runs.iter().any(|run| is_open(run)) => plain(Verdict::Unclear, texts::OPEN),
            None if self.check.is_partial() => plain(Verdict::Unclear, texts::PARTIAL),
            None => {
                let sum = |of: fn(&Group) -> u64| groups().map(of).sum::<u64>();
                let judged = runs
                    .iter()
                    .filter(|run| judged_groups(run).next().is_some());
                let tests = judged.count() as u64;
                let values = [
                    (texts::RUNS, if tests > 1 { tests } else { 0 }),
                    (texts::SERVERS, sum(|group| group.size() as u64)),
                    (texts::TERMS, sum(|group| group.progress.terms() as u64)),
                    (texts::STATE_LINES, sum(|group| group.counts.states)),
                    (texts::CORE_LINES, sum(|group| group.counts.events)),
                ];
                (Verdict::Sound, sound(&values, self.lang))
            }
        }
    }

    fn quote(&mut self, place: Place) -> Quote {
        let files = &self.check.files;
        let file = files
            .get(usize::from(place.file))
            .filter(|_| files.len() > 1);
        Quote {
            file: file.map(|file| file.name.clone()).unwrap_or_default(),
            line: place.line,
            text: shortened(&(self.reread)(place), QUOTE_MAX),
        }
    }

    fn what(&self, found: &Found<'_>) -> (String, Text) {
        let Found { group, finding } = found;
        let (text, cause) = texts_of(finding.broken);
        let (one, other) = finding.servers;
        let mut all = vec![server(group, one), server(group, other)];
        all.extend(values_of(finding.broken, |id| server(group, id)));
        let all: Vec<&str> = all.iter().map(String::as_str).collect();
        (self.say(text, &all), cause)
    }

    fn proof(&mut self, found: &Found<'_>) -> Proof {
        let (what, cause) = self.what(found);
        let (first, second) = found.finding.places;
        let mut quotes = vec![self.quote(first)];
        if first != second {
            quotes.push(self.quote(second));
        }
        let bug = found.finding.broken.bug();
        Proof {
            what,
            invariant: found.finding.broken.invariant(),
            quotes,
            cause: cause.plain(self.lang).to_owned(),
            demo: bug
                .and_then(|bug| symptoms::demo(bug, self.lang))
                .map(Box::new),
        }
    }

    /// The later findings of the same run, and why the test failed.
    fn after(&mut self, run: &Run, found: &[Found<'_>]) {
        let mut kinds = Vec::new();
        let mut lines = Vec::new();
        for found in found {
            let kind = std::mem::discriminant(&found.finding.broken);
            if kinds.contains(&kind) {
                continue;
            }
            kinds.push(kind);
            if kinds.len() > 1 && lines.len() < FEW {
                let (what, _) = self.what(found);
                let line = found.finding.places.1.line.to_string();
                lines.push(self.say(texts::AT_LINE, &[&line, &what]));
            }
        }
        if let Some(place) = run.reason {
            let Quote { line, text, .. } = self.quote(place);
            lines.push(self.say(texts::AT_LINE, &[&line.to_string(), &text]));
        }
        self.section(self.say(texts::AFTER, &[]), lines);
    }

    /// Where a run stopped. With many groups, this would be too long to read.
    fn stopped(&mut self, run: &Run) {
        let mut groups = run.groups();
        let (Some(group), None) = (groups.next(), groups.next()) else {
            return;
        };
        let Progress {
            commit, led, end, ..
        } = &group.progress;
        let seconds = |us: u64| format!("{}.{}", us / 1_000_000, us / 100_000 % 10);
        let mut lines = Vec::new();
        if let Some((index, moment)) = commit {
            let (index, line) = (index.to_string(), moment.place.line.to_string());
            lines.push(match end.since(*moment).filter(|us| *us > 1_000_000) {
                Some(us) => self.say(texts::COMMIT_BEFORE, &[&index, &line, &seconds(us)]),
                None => self.say(texts::COMMIT, &[&index, &line]),
            });
        }
        let (wins, terms) = (group.counts.wins, group.progress.terms() as u64);
        if wins > 0 {
            let none = terms.saturating_sub(wins).to_string();
            lines.push(self.say(texts::ELECTIONS, &[&wins.to_string(), &none]));
        }
        // Leaders write often, so a short pause means nothing.
        if let Some(us) = led
            .and_then(|led| end.since(led))
            .filter(|us| *us > 1_000_000)
        {
            lines.push(self.say(texts::NO_LEADER, &[&seconds(us)]));
        }
        for (id, last) in group.progress.behind().take(FEW) {
            let values = [&*server(group, id), &*last.to_string()];
            lines.push(self.say(texts::BEHIND, &values));
        }
        self.section(self.say(texts::STOPPED, &[]), lines);
    }

    /// What was judged in a run, and what was not.
    fn judged(&mut self, run: &Run) {
        let (mut judged, mut not) = (Vec::new(), Vec::new());
        let groups: Vec<&Group> = run.groups().collect();
        for group in &groups {
            if not.len() >= FEW {
                break;
            }
            if let Some(doubt) = run.doubt(group) {
                not.push(self.doubt(doubt, group));
            } else if let Some(open) = open_finding(run, group) {
                not.push(self.say(texts::TWO_GROUPS, &[&self.what(&open).0]));
            }
        }
        let clear = groups.iter().filter(|group| run.doubt(group).is_none());
        let clear: Vec<_> = clear
            .map(|group| (group.counts, group.is_renumbered))
            .collect();
        if !clear.is_empty() {
            let sum =
                |of: fn(&Counts) -> u64| clear.iter().map(|(counts, _)| of(counts)).sum::<u64>();
            let rows = [
                (
                    sum(|it| it.votes),
                    texts::JUDGED_VOTES,
                    Some(texts::NO_VOTES),
                ),
                (sum(|it| it.wins), texts::JUDGED_WINS, Some(texts::NO_WINS)),
                (sum(|it| it.sums), texts::JUDGED_SUMS, None),
                (sum(|it| it.logs), texts::JUDGED_LOGS, Some(texts::NO_LOGS)),
                (sum(|it| it.commits), texts::JUDGED_COMMITS, None),
            ];
            let is_renumbered = clear.iter().any(|(_, is_renumbered)| *is_renumbered);
            // The last two rest on the indexes of entries.
            let rows = rows.into_iter().take(if is_renumbered { 3 } else { 5 });
            for (number, text, missing) in rows {
                if number > 0 {
                    judged.push(self.say(text, &[&count(number)]));
                } else {
                    not.extend(missing.map(|text| self.say(text, &[])));
                }
            }
            if is_renumbered {
                not.push(self.say(texts::RENUMBERED, &[]));
            }
        }
        self.section(self.say(texts::JUDGED, &[]), judged);
        self.section(self.say(texts::NOT_JUDGED, &[]), not);
    }

    fn doubt(&self, doubt: Doubt, group: &Group) -> String {
        match doubt {
            Doubt::TermFell {
                server: id,
                from,
                to,
            } => {
                let values = [&*server(group, id), &*from.to_string(), &*to.to_string()];
                self.say(texts::DOUBT_TERM, &values)
            }
            Doubt::SameName { server: id } => self.say(texts::DOUBT_NAME, &[&server(group, id)]),
            Doubt::SeveralGroups => self.say(texts::DOUBT_GROUPS, &[]),
            Doubt::SeveralTests => self.say(texts::DOUBT_TESTS, &[]),
        }
    }

    /// The tests of the log, with the tester's result and ours.
    fn tests(&mut self, runs: &[&Run], findings: &[Vec<Found<'_>>]) {
        if runs.len() < 2 {
            return;
        }
        let test = |(run, found): (&&Run, &Vec<Found<'_>>)| {
            let result = match run.has_passed() {
                Some(true) => texts::PASSED,
                Some(false) => texts::FAILED,
                None => texts::ENDED,
            };
            let ours = match found.first() {
                Some(found) => self.what(found).0,
                None if run.has_passed() == Some(false) => self.say(texts::UNEXPLAINED, &[]),
                None if is_open(run) || judged_groups(run).next().is_none() => {
                    self.say(texts::UNJUDGED, &[])
                }
                None => self.say(texts::NO_FINDING, &[]),
            };
            self.say(
                texts::TEST,
                &[&self.name(run), result.plain(self.lang), &ours],
            )
        };
        let lines = runs.iter().zip(findings).map(test).collect();
        self.section(self.say(texts::TESTS, &[]), lines);
    }

    fn name(&self, run: &Run) -> String {
        match run.name.is_empty() {
            true => self.say(texts::UNNAMED, &[]),
            false => run.name.to_string(),
        }
    }

    fn remarks(&mut self, runs: &[&Run]) {
        let check = self.check;
        let mut lines = Vec::new();
        if check.counts.lifeless > 0 {
            lines.push(self.say(texts::LIFELESS, &[&count(check.counts.lifeless)]));
        }
        for (name, times) in check.unknown.iter().filter(|(_, times)| **times > 1) {
            let name = String::from_utf8_lossy(name);
            lines.push(self.say(texts::FIELD, &[&name, &count(times)]));
        }
        for file in check.files.iter().filter(|file| file.is_cut) {
            lines.push(self.say(texts::CUT, &[&file.name]));
        }
        if runs
            .iter()
            .any(|run| run.groups().any(|group| group.is_crowded))
        {
            lines.push(self.say(texts::CROWDED, &[]));
        }
        if check.runs.left_out > 0 {
            lines.push(self.say(texts::TOO_MANY, &[]));
        }
        if check.runs.late > 0 {
            lines.push(self.say(texts::LATE, &[&count(check.runs.late)]));
        }
        self.section(self.say(texts::REMARKS, &[]), lines);
    }

    fn facts(&self, runs: &[&Run], shown: Option<usize>) -> Vec<String> {
        let mut facts = vec![self.say(texts::LINES, &[&count(self.check.counts.all)])];
        if self.check.left_out > 0 {
            let (read, left_out) = (FILES_MAX.to_string(), self.check.left_out.to_string());
            facts.push(self.say(texts::LEFT_OUT, &[&left_out, &read]));
        }
        if let Some(run) = shown.map(|nth| runs[nth]) {
            let groups = run.groups().count();
            let servers: usize = run.groups().map(Group::size).sum();
            facts.push(self.say(texts::SERVERS, &[&count(servers)]));
            if groups > 1 {
                facts.push(self.say(texts::GROUPS, &[&count(groups)]));
            }
            if runs.len() > 1 {
                facts.push(self.say(texts::RUNS, &[&count(runs.len())]));
            }
            if !run.name.is_empty() {
                facts.push(run.name.to_string());
            }
        }
        facts
    }
}
