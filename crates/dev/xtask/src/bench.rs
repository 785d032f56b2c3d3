//! `cargo xtask bench`: benchmarks our Raft core against raft-rs, prints a table and saves the
//! results to `target/bench/core.json`.

mod core;
mod program;

use anyhow::Result;
use clap::Args;

use crate::figures::{self, Figure};
use crate::steps::Steps;

/// Options of `bench`.
#[derive(Debug, Args)]
pub(crate) struct Bench {
    /// The number of rounds per benchmark case. The median is reported.
    #[arg(long, default_value_t = 7, value_parser = clap::value_parser!(u32).range(5..))]
    rounds: u32,
}

/// Runs the benchmarks, then prints and saves the results.
pub(crate) fn run(options: &Bench, steps: &mut Steps) -> Result<()> {
    let figures = core::run(options, steps)?;
    let path = figures::save_figures("core", &figures)?;
    println!("\n{}", format_table(&figures));
    println!("written to {}", path.display());
    Ok(())
}

/// Formats the results as a table of our value, the reference value and their ratio.
fn format_table(figures: &[Figure]) -> String {
    let width = figures.iter().map(|figure| figure.name.len()).max();
    let width = width.unwrap_or_default();
    let format_optional = |value: Option<f64>| value.map_or_else(String::new, format_number);
    let mut lines = vec![format!(
        "{:width$}  {:>12}  {:>12}  {:>7}  unit",
        "", "ours", "reference", "ratio"
    )];
    for figure in figures {
        let ratio = figure.ratio.map(|ratio| format!("{ratio:.2} x"));
        lines.push(format!(
            "{:width$}  {:>12}  {:>12}  {:>7}  {}",
            figure.name,
            format_number(figure.value),
            format_optional(figure.reference),
            ratio.unwrap_or_default(),
            figure.unit
        ));
    }
    lines.join("\n")
}

/// Formats a number for display: `1 234 567`, `12.34`.
fn format_number(value: f64) -> String {
    if value.abs() < 1_000.0 {
        return format!("{value:.2}");
    }
    let digits = format!("{value:.0}");
    let mut grouped = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            grouped.push(' ');
        }
        grouped.push(digit);
    }
    grouped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_large_and_small_numbers() {
        assert_eq!(format_number(1_234_567.8), "1 234 568");
        assert_eq!(format_number(1_000.0), "1 000");
        assert_eq!(format_number(7.126), "7.13");
    }
}
