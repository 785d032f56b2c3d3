//! Shared test helpers.

#![allow(dead_code, reason = "each test target needs its own part of it")]
#![allow(clippy::disallowed_methods, reason = "reports for people are files")]

use std::collections::VecDeque;
use std::sync::Mutex;

/// Maps `work` over `todo` on two threads, preserving the order of results.
pub(crate) fn on_two_threads<T: Send, R: Send>(
    todo: Vec<T>,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    let todo = Mutex::new(todo.into_iter().enumerate().collect::<VecDeque<_>>());
    let done = Mutex::new(Vec::new());
    std::thread::scope(|scope| {
        for _ in 0..2 {
            scope.spawn(|| {
                loop {
                    let next = todo.lock().expect("no panic").pop_front();
                    let Some((nth, item)) = next else { break };
                    let result = work(item);
                    done.lock().expect("no panic").push((nth, result));
                }
            });
        }
    });
    let mut done = done.into_inner().expect("no panic");
    done.sort_by_key(|(nth, _)| *nth);
    done.into_iter().map(|(_, result)| result).collect()
}

/// Writes a report file to the `target` directory.
pub(crate) fn write_file(name: &str, text: &str) {
    let target = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../target");
    std::fs::create_dir_all(target).expect("a target folder");
    std::fs::write(format!("{target}/{name}"), text).expect("a file");
}
