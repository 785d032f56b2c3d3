//! `cargo xtask soak`: runs seeds on all cores, checks each run, and reports the coverage.
//!
//! A run depends only on its seed, and reports are added in seed order, so the totals do not
//! depend on the number of threads. See `docs/internals/soak.md`.

mod document;
mod run;
mod shrink;

use std::num::NonZeroUsize;
use std::ops::Range;

use anyhow::{Context, Result, anyhow, bail};
use clap::Args;
use mutants::RULE_REGISTRIES;
use soak::{InjectedBug, Profile, Totals, coverage};
use strum::VariantArray;

/// Options of `soak`.
#[derive(Debug, Args)]
pub(crate) struct Soak {
    /// The seeds from A up to, but not including, B.
    #[arg(long, value_name = "A..B", value_parser = parse_seed_range)]
    seeds: Range<u64>,
    /// What each seed runs: `store`, `multiraft`, `liveness`, `page`, or `all` for the first two.
    #[arg(long, value_name = "NAME", default_value = "all", value_parser = parse_profile)]
    profile: Profile,
    /// The number of threads. Defaults to the number of cores.
    #[arg(long, value_name = "COUNT")]
    jobs: Option<NonZeroUsize>,
    /// Print the events that led to each failure.
    #[arg(long)]
    trace: bool,
    /// Shrink each failing run, and print the remaining steps.
    #[arg(long)]
    shrink: bool,
    /// Inject a bug from `docs/reference/injected-bugs.md` (Raft) or
    /// `crates/run/mutants/PITFALLS.md` (stores and the scheduler).
    #[arg(long, value_name = "NAME", value_parser = parse_bug_name)]
    rule: Option<&'static str>,
}

/// Runs the soak and prints its totals. Fails if an invariant was violated or a coverage threshold
/// was missed.
pub(crate) fn run(options: &Soak) -> Result<()> {
    if let Some(name) = options.rule {
        ensure_profile_supports(options.profile, &build_injected_bug(name))?;
    }
    let totals = run::run_seeds(options);
    println!("\n{}", document::format_table(&totals));
    check_totals(&totals)
}

fn parse_profile(name: &str) -> Result<Profile> {
    name.parse().ok().context("use store, multiraft, liveness, page or all")
}

fn check_totals(totals: &Totals) -> Result<()> {
    let missed = coverage::find_gaps(totals);
    for miss in &missed {
        println!("threshold not met: {miss}");
    }
    if !totals.failures.is_empty() {
        bail!("{} runs failed", totals.failures.len());
    }
    if !missed.is_empty() {
        bail!("{} thresholds were not met", missed.len());
    }
    Ok(())
}

fn parse_seed_range(text: &str) -> Result<Range<u64>> {
    let (from, to) = text.split_once("..").context("expected a range such as 0..100")?;
    let seeds = parse_seed(from)?..parse_seed(to)?;
    if seeds.is_empty() {
        bail!("the seed range {text} is empty");
    }
    Ok(seeds)
}

fn parse_seed(text: &str) -> Result<u64> {
    text.parse::<u64>().with_context(|| format!("`{text}` is not a valid seed"))
}

fn parse_bug_name(name: &str) -> Result<&'static str> {
    mutants::static_bug_name(name).ok_or_else(|| {
        anyhow!(
            "unknown injected bug `{name}`; see docs/reference/injected-bugs.md for Raft bugs and \
             crates/run/mutants/PITFALLS.md for store and scheduler bugs"
        )
    })
}

/// Fails if `profile` does not run the code that `bug` is injected into.
fn ensure_profile_supports(profile: Profile, bug: &InjectedBug) -> Result<()> {
    if bug.can_run_in(profile) {
        return Ok(());
    }
    let profiles: Vec<String> = Profile::VARIANTS
        .iter()
        .filter(|other| bug.can_run_in(**other))
        .map(Profile::to_string)
        .collect();
    let name = bug.name;
    let supported = profiles.join(", ");
    bail!("the profile `{profile}` does not support the bug `{name}`; use one of: {supported}")
}

/// Returns the injected bug with this name.
fn build_injected_bug(name: &'static str) -> InjectedBug {
    let preset = mutants::find_raft_bug(name).map(|bug| bug.preset);
    InjectedBug { name, preset, rule_registries: RULE_REGISTRIES }
}

#[cfg(test)]
mod tests;
