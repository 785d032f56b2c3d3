//! The threads of a soak: each takes the next seed, and results are added up in order.

use std::collections::BTreeMap;
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;
use std::thread;

use simulator::soak::{self, Failure, InjectedBug, Profile, Range, SeedReport, Totals};

use super::{document, page};
use crate::progress::Progress;

/// What to run.
pub(super) struct Wanted {
    /// The seeds of the whole soak.
    pub(super) whole: Range,
    /// Those of this part.
    pub(super) range: Range,
    pub(super) profile: Profile,
    pub(super) bug: Option<InjectedBug>,
    pub(super) jobs: usize,
    /// Whether failures are printed with what leads there.
    pub(super) trace: bool,
}

/// How many threads this machine runs at once.
pub(super) fn all_cores() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

/// Runs every seed and adds up. Failures are printed as they are found, in the order of seeds.
pub(super) fn all(wanted: &Wanted) -> Totals {
    let range = wanted.range;
    let next = AtomicU64::new(range.from);
    let mut totals = Totals::new(wanted.profile, range);
    totals.whole = vec![wanted.whole];
    totals.rule = wanted.bug.map(|bug| bug.name.to_owned());
    let progress = Progress::new(range.len());
    let (sender, receiver) = mpsc::channel::<SeedReport>();
    let hook = panic::take_hook();
    if !wanted.trace {
        // A store that panics is a failure with a line of its own.
        panic::set_hook(Box::new(|_| {}));
    }
    thread::scope(|scope| {
        for _ in 0..wanted.jobs {
            let (sender, next) = (sender.clone(), &next);
            scope.spawn(move || {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= range.to || sender.send(one(wanted, seed)).is_err() {
                        return;
                    }
                }
            });
        }
        drop(sender);
        let mut waiting = BTreeMap::new();
        let mut wants = range.from;
        for report in receiver {
            progress.one_more();
            waiting.insert(report.seed, report);
            while let Some(report) = waiting.remove(&wants) {
                for failure in &report.failures {
                    progress.say(&in_words(failure, wanted));
                }
                if wanted.trace {
                    for reason in &report.excused {
                        progress.say(&format!("seed {} is excused: {reason}", report.seed));
                    }
                }
                totals.add(&report);
                wants += 1;
            }
        }
    });
    panic::set_hook(hook);
    progress.finish();
    totals
}

/// One seed. What panics outside of a store is a failure of the simulator itself.
fn one(wanted: &Wanted, seed: u64) -> SeedReport {
    let run = AssertUnwindSafe(|| match wanted.profile {
        Profile::Page => page::run(seed),
        profile => soak::run(seed, profile, wanted.bug),
    });
    panic::catch_unwind(run).unwrap_or_else(|payload| {
        let words = payload.downcast_ref::<String>().map(String::as_str);
        let words = words.or_else(|| payload.downcast_ref::<&str>().copied());
        let words = words.and_then(|words| words.lines().next());
        SeedReport::panicked(seed, wanted.profile, words.unwrap_or("no words"))
    })
}

/// A failure in one line, the command that shows it again, and what led there where wanted.
fn in_words(failure: &Failure, wanted: &Wanted) -> String {
    let rule = wanted.bug.map(|bug| bug.name);
    let mut words = document::failure(failure, rule);
    if wanted.trace {
        for step in &failure.trace {
            words += &format!("\n    {step}");
        }
    }
    words
}
