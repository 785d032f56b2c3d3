//! Formats the totals of a soak as a table.

use std::collections::BTreeMap;
use std::fmt::Display;

use soak::Totals;
use types::ENGINE_VERSION;

pub(super) fn format_table(totals: &Totals) -> String {
    let mut text = format!("profile {}, engine version {ENGINE_VERSION}\n", totals.profile);
    text += &format_row(totals.seeds, "seeds");
    text += &format_row(totals.events, "events");
    text += &format_row(totals.virtual_us / 1_000_000, "virtual seconds");
    text += &format_row(totals.operations, "completed operations");
    for (run, activity) in &totals.activity {
        let median = activity.median_acknowledged();
        let leader_permille = activity.leader_permille();
        text += &format_row(median, format!("operations in the median {run} run"));
        text += &format_row(leader_permille, format!("‰ of the time with a leader in {run} runs"));
    }
    text += &format_row(totals.failures.len(), "violations");
    let unknown = &totals.unknown;
    text +=
        &format_row(unknown.len(), format!("inconclusive history checks, in seeds {unknown:?}"));
    text += &format_row(totals.unavailable_seeds, "seeds with expected unavailability");
    text += &format_section("causes of unavailability", &totals.unavailable);
    text += &format_section("faults that had an effect", &totals.faults);
    text + &format_section("rare events", &totals.rare)
}

fn format_section(heading: &str, counts: &BTreeMap<impl Display, u64>) -> String {
    if counts.is_empty() {
        return String::new();
    }
    let rows: String = counts.iter().map(|(label, count)| format_row(count, label)).collect();
    format!("{heading}\n{rows}")
}

fn format_row(count: impl Display, label: impl Display) -> String {
    format!("{count:>14}  {label}\n")
}
