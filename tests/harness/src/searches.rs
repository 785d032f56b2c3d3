//! Helpers for the searches that must detect each injected bug.

#![allow(clippy::disallowed_methods, reason = "tests write report files")]

use std::collections::VecDeque;
use std::sync::Mutex;

/// The store bugs that `mutants/tests/suite/stores.rs` tests.
pub const STORE_BUGS_WITH_OWN_TEST: [&str; 3] =
    ["split_at_start_key", "unlimited_log_compacted", "log_size_not_checked"];

/// Maps `work` over `items` on two threads, preserving the order of results.
pub fn map_on_two_threads<T: Send, R: Send>(items: Vec<T>, work: impl Fn(T) -> R + Sync) -> Vec<R> {
    let items = Mutex::new(items.into_iter().enumerate().collect::<VecDeque<_>>());
    let done = Mutex::new(Vec::new());
    std::thread::scope(|scope| {
        for _ in 0..2 {
            scope.spawn(|| {
                loop {
                    let next = items.lock().expect("mutex poisoned").pop_front();
                    let Some((nth, item)) = next else { break };
                    let result = work(item);
                    done.lock().expect("mutex poisoned").push((nth, result));
                }
            });
        }
    });
    let mut done = done.into_inner().expect("mutex poisoned");
    done.sort_by_key(|(nth, _)| *nth);
    done.into_iter().map(|(_, result)| result).collect()
}

/// Writes a report file to the `target` directory.
pub fn write_report_file(name: &str, text: &str) {
    let target = concat!(env!("CARGO_MANIFEST_DIR"), "/../../target");
    std::fs::create_dir_all(target).expect("failed to create target directory");
    std::fs::write(format!("{target}/{name}"), text).expect("failed to write report");
}
