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

/// The CPU time that each of a browser's processes has used, in milliseconds.
#[derive(Debug)]
pub struct CpuTimes(BTreeMap<Pid, u64>);

impl CpuTimes {
    pub(crate) fn of_descendants(ancestor: u32) -> Self {
        Self(map_descendants(ancestor, Process::accumulated_cpu_time))
    }

    /// The total since `earlier`, without the processes that have exited.
    #[must_use]
    pub fn ms_since(&self, earlier: &Self) -> f64 {
        let before = |pid| earlier.0.get(pid).copied().unwrap_or_default();
        self.0.iter().map(|(pid, now)| now.saturating_sub(before(pid))).sum::<u64>() as f64
    }
}

/// Measures the CPU usage of the descendants of `ancestor` over `duration`, in percent of one core.
pub(crate) async fn descendant_cpu_usage(ancestor: u32, duration: Duration) -> f64 {
    let before = CpuTimes::of_descendants(ancestor);
    let started = Instant::now();
    tokio::time::sleep(duration).await;
    let elapsed_ms = started.elapsed().as_secs_f64() * 1_000.0;
    CpuTimes::of_descendants(ancestor).ms_since(&before) / elapsed_ms * 100.0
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
    let lineage = |process: &Process| Lineage {
        parent: process.parent().map(Pid::as_u32),
        started_s: process.start_time(),
    };
    let processes =
        system.processes().iter().map(|(pid, process)| (pid.as_u32(), lineage(process)));
    let pids = find_descendants(ancestor, processes.collect()).into_iter().map(Pid::from_u32);
    pids.filter_map(|pid| Some((pid, f(system.process(pid)?)))).collect()
}

/// The parent of a process, and when the process started.
#[derive(Debug, Clone, Copy)]
pub struct Lineage {
    pub parent: Option<u32>,
    /// In seconds since the epoch, or 0 if the system denies access to the process.
    pub started_s: u64,
}

/// Returns the IDs of the descendants of `ancestor`. On Windows, an orphan keeps the ID of its dead
/// parent, which a later process can get. So no process is a child of one that started after it.
#[must_use]
pub fn find_descendants(ancestor: u32, mut processes: BTreeMap<u32, Lineage>) -> Vec<u32> {
    let mut descendants = Vec::new();
    let mut parents = Vec::from_iter(processes.remove_entry(&ancestor));
    while let Some((id, parent)) = parents.pop() {
        let is_child = |_: &u32, process: &mut Lineage| {
            process.parent == Some(id) && process.started_s >= parent.started_s
        };
        for (child, lineage) in processes.extract_if(.., is_child) {
            descendants.push(child);
            parents.push((child, lineage));
        }
    }
    descendants
}
