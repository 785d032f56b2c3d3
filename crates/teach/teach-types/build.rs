//! Finds the built-in figures, bug demos and challenges, and lists them in `OUT_DIR`. Lessons are
//! fetched at run time, so editing one compiles nothing.

use std::{env, error::Error, fs, path::Path};

const DIRECTORY: &str = "../../../www/scenarios";

struct Scenario {
    /// The value of the file's `order` key. Scenarios without one come last.
    order: u32,
    id: String,
    text: String,
}

fn main() -> Result<(), Box<dyn Error>> {
    let directory = Path::new(DIRECTORY);
    let out = env::var("OUT_DIR")?;
    let out = Path::new(&out);
    let scenarios = read_scenarios(&directory.join("figures"))?;
    fs::write(out.join("built_in.rs"), list(&scenarios, "BUILT_IN_SCENARIOS", "BUILT_IN_FILES"))?;
    let demos = read_scenarios(&directory.join("bugs"))?;
    fs::write(out.join("bug_demos.rs"), list(&demos, "BUG_DEMOS", "BUG_DEMO_FILES"))?;
    let challenges = read_scenarios(&directory.join("challenges"))?;
    fs::write(out.join("challenges.rs"), list(&challenges, "CHALLENGES", "CHALLENGE_FILES"))?;
    Ok(())
}

fn read_scenarios(directory: &Path) -> Result<Vec<Scenario>, Box<dyn Error>> {
    println!("cargo::rerun-if-changed={}", directory.display());
    let mut scenarios = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name();
        let Some(id) = name.to_str().and_then(|name| name.strip_suffix(".toml")) else {
            continue;
        };
        // Editors and macOS put hidden files with the same extension beside the real ones.
        if id.starts_with('.') {
            continue;
        }
        let text = fs::read_to_string(entry.path())?;
        let order = text.lines().find_map(|line| line.strip_prefix("order = "));
        let order = order.map_or(Ok(u32::MAX), str::parse)?;
        scenarios.push(Scenario { order, id: id.to_owned(), text });
    }
    scenarios.sort_by_key(|scenario| (scenario.order, scenario.id.clone()));
    Ok(scenarios)
}

/// Returns the source code of two constants: the IDs, and the IDs with their files.
fn list(scenarios: &[Scenario], ids_name: &str, files_name: &str) -> String {
    let count = scenarios.len();
    let ids: Vec<_> = scenarios.iter().map(|scenario| &scenario.id).collect();
    let files: Vec<_> = scenarios.iter().map(|scenario| (&scenario.id, &scenario.text)).collect();
    format!(
        "/// The file names without `.toml`, in display order.
        pub const {ids_name}: [&str; {count}] = {ids:?};
        /// Each of [`{ids_name}`] with the content of its file.
        pub const {files_name}: [(&str, &str); {count}] = {files:?};"
    )
}
