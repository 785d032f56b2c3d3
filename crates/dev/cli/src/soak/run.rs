//! Runs seeds on a thread pool and aggregates the results in seed order.

use std::collections::BTreeMap;
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;
use std::thread;

use simulator::soak::{self, Profile, SeedReport, Totals};

use super::{Soak, build_injected_bug, page, shrink};
use crate::progress::Progress;

/// Runs every seed and returns the totals. Failures are printed as they occur, in seed order.
pub(super) fn run_seeds(options: &Soak) -> Totals {
    let seeds = &options.seeds;
    let jobs = options.jobs.or_else(|| thread::available_parallelism().ok());
    let next = AtomicU64::new(seeds.start);
    let mut totals = Totals::new(options.profile);
    let progress = Progress::new(seeds.end - seeds.start);
    let (sender, receiver) = mpsc::channel::<SeedReport>();
    let hook = panic::take_hook();
    if !options.trace || options.shrink {
        // Silence the panic hook, because store panics are reported as failures.
        panic::set_hook(Box::new(|_| {}));
    }
    thread::scope(|scope| {
        for _ in 0..jobs.map_or(1, usize::from) {
            let (sender, next) = (sender.clone(), &next);
            scope.spawn(move || {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= seeds.end || sender.send(run_seed(options, seed)).is_err() {
                        return;
                    }
                }
            });
        }
        drop(sender);
        let mut waiting = BTreeMap::new();
        let mut next_seed = seeds.start;
        for report in receiver {
            progress.inc();
            waiting.insert(report.seed, report);
            while let Some(report) = waiting.remove(&next_seed) {
                for failure in &report.failures {
                    progress
                        .println(&format!("{failure}\n  {}", failure.repro_command(options.rule)));
                    for step in failure.trace.iter().filter(|_| options.trace) {
                        progress.println(&format!("    {step}"));
                    }
                    if options.shrink {
                        let bug = options.rule.map(build_injected_bug);
                        progress.println(&shrink::shrink_and_describe(failure, bug));
                    }
                }
                if options.trace {
                    for reason in &report.excused {
                        progress.println(&format!("seed {}: {reason} (expected)", report.seed));
                    }
                }
                totals.add(&report);
                next_seed += 1;
            }
        }
    });
    panic::set_hook(hook);
    progress.finish();
    totals
}

/// Runs one seed. A panic outside a store is reported as a failure of the simulator itself.
fn run_seed(options: &Soak, seed: u64) -> SeedReport {
    let run = AssertUnwindSafe(|| match options.profile {
        Profile::Page => page::run(seed),
        profile => soak::run(seed, profile, options.rule.map(build_injected_bug)),
    });
    panic::catch_unwind(run).unwrap_or_else(|payload| {
        let message = payload.downcast_ref::<String>().map(String::as_str);
        let message = message.or_else(|| payload.downcast_ref::<&str>().copied());
        let message = message.and_then(|message| message.lines().next());
        SeedReport::panicked(seed, options.profile, message.unwrap_or("unknown panic"))
    })
}
