//! `cargo xtask soak`: runs seeds on all cores, judges each, and says what was seen.
//!
//! The same seeds give the same totals on any number of threads and machines: every run is a
//! function of its seed, and results are added up in the order of seeds. `docs/soak.md` says how
//! to read them and how to spread a soak over many machines.

mod document;
mod page;
mod run;
mod shard;

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow, bail};
use clap::Args;
use mutants::RULE_REGISTRIES;
use simulator::soak::{self, InjectedBug, InjectedRaftBug, Profile, Range, Totals, coverage};

use self::shard::Shard;

/// Options of `soak`.
#[derive(Debug, Args)]
pub(crate) struct Soak {
    /// Which seeds: `A..B`, without B.
    #[arg(long, value_name = "A..B", value_parser = parse_range, required_unless_present = "merge")]
    seeds: Option<Range>,
    /// What each seed runs: `store`, `raft`, `multiraft`, `page`, or `all` for the first three.
    #[arg(long, value_name = "NAME", default_value = "all", value_parser = Profile::named)]
    profile: Profile,
    /// On how many threads; all cores unless said otherwise.
    #[arg(long, value_name = "COUNT")]
    jobs: Option<NonZeroUsize>,
    /// Where the totals go; `target/soak.json` unless said otherwise.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Run only part I of N of the seeds, counted from 0. Slurm arrays and Kubernetes Indexed
    /// Jobs are recognised by themselves.
    #[arg(long, value_name = "I/N", value_parser = Shard::parse)]
    shard: Option<Shard>,
    /// Print the slice of the trace that leads to each failure.
    #[arg(long)]
    trace: bool,
    /// Run one seed of `store` or `multiraft` up to this event, and print how each peer stands.
    #[arg(long, value_name = "EVENT", conflicts_with_all = ["merge", "trace", "shard"])]
    until: Option<u64>,
    /// Break a rule on purpose, to see it found: a name of `docs/mutations.md` (raft) or
    /// `docs/pitfalls.md` (stores and the scheduler).
    #[arg(long, value_name = "NAME", value_parser = find_rule)]
    rule: Option<&'static str>,
    /// Write what the peers of each seed hold into this folder, one file for each seed, and judge
    /// nothing (`docs/logs.md`). Only raw groups write such lines.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["merge", "trace", "shard"])]
    state_lines: Option<PathBuf>,
    /// Run nothing; add up what other machines came to.
    #[arg(long, value_name = "FILE", num_args = 1..)]
    #[arg(conflicts_with_all = ["seeds", "shard", "rule"])]
    merge: Vec<PathBuf>,
}

/// Runs or merges. Fails if an invariant was violated or a threshold was missed.
pub(crate) fn run(options: &Soak) -> Result<()> {
    if let Some(event) = options.until {
        return seek(options, event);
    }
    if let Some(folder) = &options.state_lines {
        return write_state_lines(options, folder);
    }
    let (totals, out) = if options.merge.is_empty() {
        soak_seeds(options)?
    } else {
        let out = options.out.clone().map_or_else(|| default_out(None), Ok)?;
        let totals = merge(&options.merge)?;
        for failure in &totals.failures {
            println!("{}", document::failure(failure, totals.rule.as_deref()));
        }
        (totals, out)
    };
    document::write(&totals, &out)?;
    println!("\n{}", document::table(&totals));
    println!("written to {}", out.display());
    if !options.merge.is_empty() {
        must_be_whole(&totals)?;
    }
    judge(&totals)
}

fn soak_seeds(options: &Soak) -> Result<(Totals, PathBuf)> {
    let whole = options.seeds.context("say which --seeds")?;
    let bug = injected_bug(options)?;
    let shard = match options.shard {
        Some(shard) => Some(shard),
        None => Shard::of_environment(|name| std::env::var(name).ok())?,
    };
    let range = shard.map_or(whole, |shard| shard.of(whole));
    let out = options.out.clone().map_or_else(|| default_out(shard), Ok)?;
    let wanted = run::Wanted {
        whole,
        range,
        profile: options.profile,
        bug,
        jobs: options.jobs.map_or_else(run::all_cores, NonZeroUsize::get),
        trace: options.trace,
    };
    Ok((run::all(&wanted), out))
}

/// Prints how the peers of one seed stand at an event.
fn seek(options: &Soak, event: u64) -> Result<()> {
    let range = options.seeds.context("say which --seeds")?;
    let bug = injected_bug(options)?;
    let lines = soak::seek(range.from, options.profile, bug, event);
    if range.len() != 1 || lines.is_empty() {
        bail!("--until takes one seed, and the profile `store` or `multiraft`");
    }
    for line in lines {
        println!("{line}");
    }
    Ok(())
}

/// Writes the state lines of every seed.
fn write_state_lines(options: &Soak, folder: &Path) -> Result<()> {
    let range = options.seeds.context("say which --seeds")?;
    if !options.profile.has_groups() {
        bail!("only raw groups write state lines: use the profile `raft`");
    }
    let bug = injected_bug(options)?;
    std::fs::create_dir_all(folder)
        .with_context(|| format!("cannot create {}", folder.display()))?;
    for seed in range.from..range.to {
        let file = folder.join(format!("raft-{seed}.jsonl"));
        let lines = soak::state_lines(seed, bug);
        std::fs::write(&file, lines).with_context(|| format!("cannot write {}", file.display()))?;
        println!("{}", file.display());
    }
    Ok(())
}

/// The root of this working tree. Asked at run time, because clones may share a target folder.
fn root() -> PathBuf {
    let package = std::env::var_os("CARGO_MANIFEST_DIR")
        .map_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")), PathBuf::from);
    package.join("../../..")
}

fn default_out(shard: Option<Shard>) -> Result<PathBuf> {
    let folder = root().join("target");
    std::fs::create_dir_all(&folder)
        .with_context(|| format!("cannot create {}", folder.display()))?;
    Ok(folder.join(match shard {
        Some(Shard { nth, of }) => format!("soak-{nth}-of-{of}.json"),
        None => "soak.json".to_owned(),
    }))
}

fn merge(files: &[PathBuf]) -> Result<Totals> {
    let mut files = files.iter();
    let first = files.next().context("there is nothing to merge")?;
    let mut totals = document::read(first)?;
    for file in files {
        let other = document::read(file)?;
        let merged = totals.merge(other);
        merged.with_context(|| format!("cannot add {}", file.display()))?;
    }
    Ok(totals)
}

/// What a part that is not there would have found, nobody knows.
fn must_be_whole(totals: &Totals) -> Result<()> {
    let missing: Vec<String> = totals.missing().iter().map(ToString::to_string).collect();
    if !missing.is_empty() {
        bail!(
            "parts are missing: those of the seeds {}",
            missing.join(", ")
        );
    }
    Ok(())
}

fn judge(totals: &Totals) -> Result<()> {
    let missed = coverage::missed(totals);
    for miss in &missed {
        println!("threshold missed: {miss}");
    }
    if totals.violations > 0 {
        bail!("{} runs broke something", totals.violations);
    }
    if !missed.is_empty() {
        bail!("{} thresholds were missed", missed.len());
    }
    Ok(())
}

fn parse_range(text: &str) -> Result<Range> {
    let (from, to) = text.split_once("..").context("two numbers: A..B")?;
    let number = |text: &str| {
        text.parse::<u64>()
            .with_context(|| format!("`{text}` is no seed"))
    };
    let (from, to) = (number(from)?, number(to)?);
    if from >= to {
        bail!("there is no seed in {text}");
    }
    Ok(Range { from, to })
}

fn find_rule(name: &str) -> Result<&'static str> {
    mutants::name(name).ok_or_else(|| {
        anyhow!(
            "no injected bug is called `{name}`; docs/mutations.md has those of Raft, \
             docs/pitfalls.md those of stores and of the scheduler"
        )
    })
}

/// The injected bug that was asked for, which some run must know.
fn injected_bug(options: &Soak) -> Result<Option<InjectedBug>> {
    let bug = options.rule.map(bug);
    if let Some(bug) = &bug {
        must_run_in(options.profile, bug)?;
    }
    Ok(bug)
}

/// Fails if no run of the profile can have the bug.
fn must_run_in(profile: Profile, bug: &InjectedBug) -> Result<()> {
    if bug.runs_in(profile) {
        return Ok(());
    }
    let fit = Profile::ALL.into_iter().filter(|it| bug.runs_in(*it));
    let fit: Vec<&str> = fit.map(Profile::name).collect();
    let (name, fit) = (bug.name, fit.join(", "));
    bail!("the profile `{profile}` cannot have the bug `{name}`; use one of: {fit}")
}

/// The injected bug of that name. A bug of Raft is also one of stores.
fn bug(name: &'static str) -> InjectedBug {
    let raft = mutants::find(name).map(|broken| InjectedRaftBug {
        preset: broken.preset,
        rules: broken.rules,
    });
    InjectedBug {
        name,
        raft,
        rule_registries: RULE_REGISTRIES,
    }
}

#[cfg(test)]
mod tests;
