//! Benchmarks of the built page in Chromium. They are written as exclusive tests, so they run one
//! at a time. `cargo xtask figures` runs them and prints the results next to their targets.

mod page;
mod transfer;

use anyhow::{Context, Result};
use serde_json::{Value, json};
use tests::harness::{Fixture, log_line, target_dir};

/// A named benchmark result.
struct Measurement {
    name: &'static str,
    value: f64,
    unit: &'static str,
}

impl Measurement {
    const fn ms(name: &'static str, value: f64) -> Self {
        Self::new(name, value, "ms")
    }

    const fn new(name: &'static str, value: f64, unit: &'static str) -> Self {
        Self { name, value, unit }
    }
}

/// Prints the measurements and saves them to a file. `suffix` distinguishes the file from those of
/// other benchmarks.
fn save_measurements(fixture: &Fixture, suffix: &str, figures: &[Measurement]) -> Result<()> {
    let list: Vec<Value> = figures
        .iter()
        .map(|Measurement { name, value, unit }| {
            let value = (value * 10.0).round() / 10.0;
            json!({ "name": name, "value": value, "unit": unit, "reference": null, "ratio": null })
        })
        .collect();
    for Measurement { name, value, unit } in figures {
        log_line(&format!(
            "{}: {name}: {value:.1} {unit}",
            fixture.kind.name()
        ));
    }
    let file = target_dir("bench")?.join(format!("{}{suffix}.json", fixture.kind.name()));
    let text = serde_json::to_string_pretty(&list)?;
    std::fs::write(&file, text).with_context(|| format!("cannot write {}", file.display()))
}
