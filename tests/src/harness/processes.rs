//! Measures the CPU and memory usage of browser processes, and kills them.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use sysinfo::{Pid, Process, ProcessRefreshKind, ProcessesToUpdate, System};

/// Kills all descendants of `ancestor` and returns how many were killed.
pub(crate) fn kill_descendants(ancestor: u32) -> usize {
    kill_descendants_named(ancestor, "")
}

/// Like [`kill_descendants`], but only for processes whose name starts with `prefix`.
pub(crate) fn kill_descendants_named(ancestor: u32, prefix: &str) -> usize {
    let kill =
        |process: &Process| process.name().to_string_lossy().starts_with(prefix) && process.kill();
    map_descendants(ancestor, kill).into_values().filter(|killed| *killed).count()
}

/// Measures the CPU usage of the descendants of `ancestor` over `duration`, in percent of one core.
pub(crate) async fn descendant_cpu_usage(ancestor: u32, duration: Duration) -> f64 {
    let before = map_descendants(ancestor, Process::accumulated_cpu_time);
    let started = Instant::now();
    tokio::time::sleep(duration).await;
    let elapsed_ms = started.elapsed().as_secs_f64() * 1_000.0;
    let after = map_descendants(ancestor, Process::accumulated_cpu_time);
    let cpu_ms = after.iter().map(|(pid, now)| {
        let before = before.get(pid).copied().unwrap_or_default();
        now.saturating_sub(before)
    });
    cpu_ms.sum::<u64>() as f64 / elapsed_ms * 100.0
}

/// Returns the private memory of the page's renderer process in MB, which is the amount freed by
/// closing the tab. The largest renderer is assumed to be ours. Returns `None` if the system does
/// not report it.
pub(crate) fn renderer_memory_mb(ancestor: u32) -> Option<f64> {
    map_descendants(ancestor, private_renderer_mb).into_values().flatten().max_by(f64::total_cmp)
}

/// Returns the private memory of `process` in MB, or `None` if it is not a renderer.
fn private_renderer_mb(process: &Process) -> Option<f64> {
    let read = |name| std::fs::read_to_string(format!("/proc/{}/{name}", process.pid())).ok();
    if !read("cmdline")?.contains("--type=renderer") {
        return None;
    }
    let kilobytes: f64 = read("smaps_rollup")?
        .lines()
        .filter(|line| line.starts_with("Private_"))
        .filter_map(|line| line.split_whitespace().nth(1)?.parse::<f64>().ok())
        .sum();
    Some(kilobytes / 1_024.0)
}

/// Calls `f` for each descendant of the process `ancestor`, and returns the results by PID.
fn map_descendants<T>(ancestor: u32, f: impl Fn(&Process) -> T) -> BTreeMap<Pid, T> {
    let Ok(mut system) = System::new() else {
        return BTreeMap::new();
    };
    let kind = ProcessRefreshKind::nothing().with_cpu().without_tasks();
    system.refresh_processes_specifics(ProcessesToUpdate::All, true, kind);
    let mut pids = vec![Pid::from_u32(ancestor)];
    let mut next = 0;
    while let Some(parent) = pids.get(next).copied() {
        let children = system.processes().values().filter(|child| child.parent() == Some(parent));
        pids.extend(children.map(Process::pid));
        next += 1;
    }
    pids.into_iter().skip(1).filter_map(|pid| Some((pid, f(system.process(pid)?)))).collect()
}
