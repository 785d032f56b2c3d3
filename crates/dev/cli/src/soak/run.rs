//! Runs seeds on a thread pool and aggregates the results in seed order.

use std::collections::BTreeMap;
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;
use std::thread;

use soak::{Profile, SeedReport, Totals};

use super::{Soak, build_injected_bug, shrink};
use crate::progress::ProgressReporter;

/// Runs every seed and returns the totals. Failures are printed as they occur, in seed order.
pub(super) fn run_seeds(options: &Soak) -> Totals {
    let seeds = &options.seeds;
    let jobs = options.jobs.or_else(|| thread::available_parallelism().ok());
    let next = AtomicU64::new(seeds.start);
    let mut totals = Totals::new(options.profile);
    let progress = ProgressReporter::new(seeds.end - seeds.start);
    let (sender, receiver) = mpsc::channel::<SeedReport>();
    let hook = panic::take_hook();
    if !options.trace || options.shrink {
        // Silence the panic hook, because store panics are reported as failures.
        panic::set_hook(Box::new(|_| {}));
    }
    thread::scope(|scope| {
        for _ in 0..jobs.map_or(1, usize::from) {
            let sender = sender.clone();
            let next = &next;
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
                print_report(&report, options, &progress);
                totals.add(&report);
                next_seed += 1;
            }
        }
    });
    panic::set_hook(hook);
    progress.finish();
    totals
}

/// Prints the failures of one seed, with the details that `options` asks for.
fn print_report(report: &SeedReport, options: &Soak, progress: &ProgressReporter) {
    for failure in &report.failures {
        progress.println(&format!("{failure}\n  {}", failure.repro_command(options.rule)));
        if options.trace {
            for step in &failure.trace {
                progress.println(&format!("    {step}"));
            }
        }
        if options.shrink {
            let bug = options.rule.map(build_injected_bug);
            progress.println(&shrink::shrink_and_describe(failure, bug));
        }
    }
    if options.trace {
        for reason in &report.unavailable {
            progress.println(&format!("seed {}: {reason} (expected)", report.seed));
        }
    }
}

/// Runs one seed. A panic outside a store is reported as a failure of the simulator itself.
fn run_seed(options: &Soak, seed: u64) -> SeedReport {
    let run = AssertUnwindSafe(|| match options.profile {
        Profile::Page => page_soak::run(seed),
        profile => soak::run(seed, profile, options.rule.map(build_injected_bug)),
    });
    panic::catch_unwind(run).unwrap_or_else(|payload| {
        let message = payload
            .downcast_ref::<String>()
            .map(String::as_str)
            .or_else(|| payload.downcast_ref::<&str>().copied())
            .and_then(|message| message.lines().next());
        SeedReport::panicked(seed, options.profile, message.unwrap_or("unknown panic"))
    })
}
