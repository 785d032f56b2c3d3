//! Measures and kills browser processes.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use sysinfo::{Pid, Process, ProcessRefreshKind, ProcessesToUpdate, System};

/// Kills all descendants of `ancestor` and returns how many were killed.
pub(crate) fn kill_below(ancestor: u32) -> usize {
    below(ancestor, Process::kill)
        .into_values()
        .filter(|killed| *killed)
        .count()
}

/// Measures the CPU usage of the descendants of `ancestor` over `time`, in percent of one core.
pub(crate) async fn load_below(ancestor: u32, time: Duration) -> f64 {
    let before = below(ancestor, Process::accumulated_cpu_time);
    let began = Instant::now();
    tokio::time::sleep(time).await;
    let passed = began.elapsed().as_secs_f64() * 1_000.0;
    let after = below(ancestor, Process::accumulated_cpu_time);
    let spent = after.iter().map(|(pid, now)| {
        let before = before.get(pid).copied().unwrap_or_default();
        now.saturating_sub(before)
    });
    spent.sum::<u64>() as f64 / passed * 100.0
}

/// Returns the private memory of the page's renderer process in MB, which is the amount freed by
/// closing the tab. The largest renderer is assumed to be ours. Returns `None` if the system does
/// not report it.
pub(crate) fn page_memory_below(ancestor: u32) -> Option<f64> {
    let own = below(ancestor, |process| {
        let read = |name| std::fs::read_to_string(format!("/proc/{}/{name}", process.pid())).ok();
        let shows_pages = read("cmdline")?.contains("--type=renderer");
        let memory = read("smaps_rollup").filter(|_| shows_pages)?;
        let lines = memory.lines().filter(|line| line.starts_with("Private_"));
        let sizes = lines.filter_map(|line| line.split_whitespace().nth(1)?.parse::<f64>().ok());
        Some(sizes.sum::<f64>() / 1_024.0)
    });
    own.into_values().flatten().max_by(f64::total_cmp)
}

/// Calls `ask` for each descendant of `ancestor`.
fn below<T>(ancestor: u32, ask: impl Fn(&Process) -> T) -> BTreeMap<Pid, T> {
    let Ok(mut system) = System::new() else {
        return BTreeMap::new();
    };
    let kind = ProcessRefreshKind::nothing().with_cpu().without_tasks();
    system.refresh_processes_specifics(ProcessesToUpdate::All, true, kind);
    let mut family = vec![Pid::from_u32(ancestor)];
    let mut next = 0;
    while let Some(parent) = family.get(next).copied() {
        let processes = system.processes().values();
        let children = processes.filter(|child| child.parent() == Some(parent));
        family.extend(children.map(Process::pid));
        next += 1;
    }
    let family = family.into_iter().skip(1);
    family
        .filter_map(|pid| Some((pid, ask(system.process(pid)?))))
        .collect()
}
