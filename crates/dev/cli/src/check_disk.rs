//! `cargo xtask check-disk FILE`: checks exported disks for consistency.
//!
//! Reads the file that the page exports and runs `raftstore`'s audit on it offline. The audit
//! covers row checksums, log continuity, and agreement between stores.

use std::collections::BTreeSet;
use std::path::PathBuf;

use anyhow::{Context, Result, bail};
use clap::Args;
use raftstore::audit::{self, Report, StoreSummary};

/// Options of `check-disk`.
#[derive(Debug, Args)]
pub(crate) struct CheckDisk {
    /// The file with the exported disks.
    file: PathBuf,
}

/// Audits the exported disks and prints a report. Returns an error if the audit finds a problem.
pub(crate) fn run(options: &CheckDisk) -> Result<()> {
    let report = audit_file(options)?;
    print_report(&report);
    if report.is_clean() {
        return Ok(());
    }
    bail!("{} has {} problems", options.file.display(), report.findings.len());
}

fn audit_file(options: &CheckDisk) -> Result<Report> {
    let read_error = || format!("cannot read {}", options.file.display());
    let bytes = crate::input::read(&options.file)?;
    let disks = types::export::decode(&bytes).with_context(read_error)?;
    if disks.iter().all(|(_, disk)| disk.rows.is_empty()) {
        bail!("{} has no disk rows to check", options.file.display());
    }
    Ok(audit::check(&disks))
}

fn print_report(report: &Report) {
    println!("{} disks", report.stores.len());
    for store in &report.stores {
        print_store(store);
    }
    if report.is_clean() {
        println!(
            "all rows are intact, all logs are contiguous, and {}",
            describe_replica_comparison(report)
        );
    }
    for finding in &report.findings {
        println!("problem: {finding}");
    }
}

/// Describes the outcome of comparing replicas across disks, for a report without findings. The
/// comparison is only possible if at least two disks share a region.
fn describe_replica_comparison(report: &Report) -> &'static str {
    let mut seen = BTreeSet::new();
    let mut replicas = report.stores.iter().flat_map(|store| &store.regions);
    let has_shared_region = replicas.any(|replica| !seen.insert(replica.region));
    if has_shared_region {
        "the disks agree"
    } else {
        "agreement was not checked because no two disks share a region"
    }
}

fn print_store(summary: &StoreSummary) {
    let StoreSummary { store, rows, last_write, pairs, .. } = summary;
    println!("  {store}: {rows} rows after write {last_write}, {pairs} keys");
    for region in &summary.regions {
        println!(
            "      {}: term {}, commit {}, last {}, applied {}; {} entries in {} runs",
            region.region,
            region.hard_state.term.get(),
            region.hard_state.commit.get(),
            region.last.index.get(),
            region.applied.get(),
            region.entries,
            region.runs
        );
    }
}

#[cfg(test)]
mod tests {
    use cluster::simulator::{Simulation, SimulationConfig};
    use types::disk::{DiskImage, Row, RowKey, RowValue};
    use types::id::StoreId;

    use super::*;

    fn write_temp_file(name: &str, bytes: &[u8]) -> PathBuf {
        let file = std::env::temp_dir().join(format!("xtask-{}-{name}", std::process::id()));
        std::fs::write(&file, bytes).expect("failed to write temp file");
        file
    }

    fn run_check_disk_on(name: &str, bytes: &[u8]) -> Result<()> {
        let file = write_temp_file(name, bytes);
        let options = CheckDisk { file: file.clone() };
        let result = run(&options);
        std::fs::remove_file(file).expect("failed to remove temp file");
        result
    }

    fn simulated_disks() -> Vec<(StoreId, DiskImage)> {
        let mut sim = Simulation::new(SimulationConfig::without_faults(5));
        sim.run_ms(3_000);
        let stores = (1..=9).map(StoreId::new);
        let disk = |store| sim.disk(store).map(|disk| (store, disk.image()));
        stores.filter_map(disk).collect()
    }

    #[test]
    fn healthy_disks_pass_audit() {
        let disks = simulated_disks();
        assert!(disks.len() >= 3, "{} disks", disks.len());
        run_check_disk_on("correct", &types::export::encode(&disks))
            .expect("healthy disks should pass");
    }

    #[test]
    fn audit_fails_when_all_disks_are_empty() {
        let disks = [(StoreId::new(1), DiskImage { rows: Vec::new() })];
        assert!(run_check_disk_on("blank", &types::export::encode(&disks)).is_err());
    }

    #[test]
    fn replica_comparison_is_skipped_for_single_disk() {
        let disks = simulated_disks();
        assert_eq!(describe_replica_comparison(&audit::check(&disks)), "the disks agree");
        assert!(describe_replica_comparison(&audit::check(&disks[..1])).contains("not checked"));
    }

    #[test]
    fn missing_log_row_fails_audit() {
        let mut disks = simulated_disks();
        let rows = &mut disks[0].1.rows;
        let log = rows.iter().position(|row| matches!(row.key, RowKey::RaftLog { .. }));
        rows.remove(log.expect("disk should have a log row"));
        assert!(run_check_disk_on("lost", &types::export::encode(&disks)).is_err());
    }

    #[test]
    fn corrupt_row_fails_audit() {
        let row = Row { key: RowKey::LastWrite, value: RowValue { bytes: vec![1].into(), crc: 7 } };
        let disks = [(StoreId::new(1), DiskImage { rows: vec![row] })];
        let error =
            run_check_disk_on("damaged", &types::export::encode(&disks)).expect_err("must fail");
        assert!(error.to_string().contains("problems"), "{error:#}");
    }

    #[test]
    fn empty_or_invalid_export_fails() {
        let error = run_check_disk_on("empty", &types::export::encode(&[])).expect_err("must fail");
        assert!(error.to_string().contains("no disk"), "{error:#}");
        let error = run_check_disk_on("other", b"not an export").expect_err("must fail");
        assert!(format!("{error:#}").contains("not a disk export file"), "{error:#}");
    }
}
