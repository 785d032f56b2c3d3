//! The verdict on a trace as a report, for `check-log`.

use i18n::Lang;
use trace::Code;

use crate::finding::Grade;
use crate::report::{Proof, Report, Section, Verdict};
use crate::texts;

use super::outcome::{BrokenRule, Moment, Outcome, Standstill};
use super::texts::{STANDSTILL, STEPS};

/// "raft.go:187 RequestVote".
fn place(code: &Code) -> String {
    match (code.line, code.function.as_str()) {
        (0, function) => function.to_owned(),
        (line, "") => format!("{}:{line}", code.file),
        (line, function) => format!("{}:{line} {function}", code.file),
    }
}

fn step(moment: &Moment, lang: Lang) -> String {
    let (seconds, ms) = (moment.us / 1_000_000, moment.us / 1_000 % 1_000);
    let title = moment.title(lang);
    match &moment.code {
        Some(code) => format!("{seconds}.{ms:03} s  {title}  ({})", place(code)),
        None => format!("{seconds}.{ms:03} s  {title}"),
    }
}

fn section(title: texts::Text, lines: Vec<String>, lang: Lang) -> Option<Section> {
    let title = title.plain(lang).to_owned();
    (!lines.is_empty()).then_some(Section { title, lines })
}

fn proof(broken: &BrokenRule, lang: Lang) -> Proof {
    Proof {
        what: broken.title(lang),
        invariant: broken.rule,
        quotes: Vec::new(),
        cause: broken.advice(lang),
        demo: None,
    }
}

fn stands_still(still: &Standstill, lang: Lang) -> Vec<String> {
    let steps = still.moments.iter().map(|moment| step(moment, lang));
    let words = [still.title(lang), still.detail(lang)];
    words.into_iter().chain(steps).collect()
}

/// What `check-log` shows of a trace. `facts` say how large the log is, and `unbroken` is the
/// verdict if no rule is broken.
pub(crate) fn report(
    outcome: &Outcome,
    files: Vec<String>,
    facts: Vec<String>,
    unbroken: (Verdict, String),
    lang: Lang,
) -> Report {
    let broken = outcome.broken.as_ref();
    let still = outcome.standstill.as_ref().filter(|_| broken.is_none());
    let steps = broken.map(|broken| &broken.moments);
    let steps = steps.into_iter().flatten().map(|moment| step(moment, lang));
    let still = still.map(|still| stands_still(still, lang));
    let (verdict, headline) = match broken {
        Some(_) => {
            let headline = texts::BROKEN.plain(lang).to_owned();
            (Verdict::Broken(Grade::Broken), headline)
        }
        None => unbroken,
    };
    let sections = [
        section(STEPS, steps.collect(), lang),
        section(STANDSTILL, still.unwrap_or_default(), lang),
    ];
    Report {
        verdict,
        headline,
        kit: None,
        files,
        facts,
        proof: broken.map(|broken| proof(broken, lang)),
        run: None,
        reason: None,
        sections: sections.into_iter().flatten().collect(),
    }
}
