//! Totals as a file for machines and as a table for people.

use std::path::Path;

use anyhow::{Context, Result};
use cluster::ClientFeature;
use serde_json::{Value, json};
use simulator::FaultKind;
use simulator::soak::{Failure, Profile, RareEvent, Totals};

/// Writes the totals, with what follows from them.
pub(super) fn write(totals: &Totals, file: &Path) -> Result<()> {
    let text = serde_json::to_string_pretty(&value(totals)?);
    let text = text.context("cannot write the totals")? + "\n";
    std::fs::write(file, text).with_context(|| format!("cannot write {}", file.display()))
}

/// Reads what [`write()`] wrote. What follows from the totals is not looked at.
pub(super) fn read(file: &Path) -> Result<Totals> {
    let shown = file.display();
    let bytes = std::fs::read(file).with_context(|| format!("cannot read {shown}"))?;
    serde_json::from_slice(&bytes).with_context(|| format!("{shown} holds no totals of a soak"))
}

/// A failure in one line, and the command that shows it again.
pub(super) fn failure(failure: &Failure, rule: Option<&str>) -> String {
    format!("{failure}\n  {}", failure.command(rule))
}

pub(super) fn value(totals: &Totals) -> Result<Value> {
    let mut value = serde_json::to_value(totals).context("cannot write the totals")?;
    value["virtual_seconds"] = json!(totals.virtual_us / 1_000_000);
    value["absent"] = json!(absent(totals));
    for (run, activity) in &totals.activity {
        let of_run = &mut value["activity"][run.name()];
        of_run["median_acknowledged"] = json!(activity.median_acknowledged());
        of_run["leader_permille"] = json!(activity.leader_permille());
    }
    for (place, failure) in totals.failures.iter().enumerate() {
        let command = failure.command(totals.rule.as_deref());
        value["failures"][place]["command"] = json!(command);
    }
    Ok(value)
}

/// Every kind that no run of this profile can meet.
fn absent(totals: &Totals) -> Vec<String> {
    let profile = totals.profile;
    if profile == Profile::Page {
        // This profile has faults and rare events, but does not count them.
        return Vec::new();
    }
    let faults = FaultKind::ALL.into_iter();
    let faults = faults.filter(|kind| !profile.has_fault(*kind));
    let rare = RareEvent::ALL.into_iter();
    let rare = rare.filter(|event| !event.is_of(profile));
    let sessions = (!profile.has_regions()).then_some(ClientFeature::Sessions.name());
    let names = faults.map(FaultKind::name);
    let names = names.chain(rare.map(RareEvent::name)).chain(sessions);
    names
        .map(|name| format!("{name}: not in the profile `{profile}`"))
        .collect()
}

/// The totals for people.
pub(super) fn table(totals: &Totals) -> String {
    let ranges: Vec<String> = totals.ranges.iter().map(ToString::to_string).collect();
    let mut lines = vec![format!(
        "profile {}, engine version {}, seeds {}",
        totals.profile,
        totals.engine_version,
        ranges.join(" ")
    )];
    let mut row = |number: u64, what: &str| lines.push(format!("{number:>14}  {what}"));
    row(totals.seeds, "seeds");
    row(totals.events, "events");
    row(totals.virtual_us / 1_000_000, "virtual seconds");
    row(totals.operations, "operations carried out");
    for (run, activity) in &totals.activity {
        let (median, led) = (activity.median_acknowledged(), activity.leader_permille());
        row(median, &format!("operations of the median {run} run"));
        row(
            led,
            &format!("thousandths of the time with a leader in {run} runs"),
        );
    }
    row(totals.violations, "violations");
    row(totals.unknown, "histories without a verdict");
    for seed in &totals.unknown_seeds {
        row(*seed, "is the seed of one");
    }
    row(totals.excused_seeds, "seeds excused");
    for (expected_unavailable, times) in &totals.excused {
        row(*times, &format!("excused: {expected_unavailable}"));
    }
    let absent = absent(totals).into_iter();
    let absent = absent.map(|line| format!("                {line}"));
    for (heading, rows) in [
        (
            "what clients did: operations, and seeds for each habit",
            rows(totals.clients.iter()),
        ),
        ("faults that changed something", rows(totals.faults.iter())),
        ("rare events", rows(totals.rare.iter())),
        ("absent", absent.collect()),
    ] {
        if !rows.is_empty() {
            lines.push(heading.to_owned());
            lines.extend(rows);
        }
    }
    lines.join("\n")
}

fn rows<'a>(counts: impl Iterator<Item = (&'a String, &'a u64)>) -> Vec<String> {
    let row = |(what, number): (&String, &u64)| format!("{number:>14}  {what}");
    counts.map(row).collect()
}
