//! Finds the built-in scenarios in `www/scenarios`, and lists them in `OUT_DIR`.

use std::{env, error::Error, fs, path::Path};

const DIRECTORY: &str = "../../../www/scenarios";

struct Scenario {
    /// The value of the file's `order` key. Scenarios without one come last.
    order: u32,
    id: String,
    text: String,
}

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={DIRECTORY}");
    let mut scenarios = Vec::new();
    for entry in fs::read_dir(DIRECTORY)? {
        let entry = entry?;
        let name = entry.file_name();
        let Some(id) = name.to_str().and_then(|name| name.strip_suffix(".toml")) else {
            continue;
        };
        // This is the list of lessons.
        if id == "index" {
            continue;
        }
        let text = fs::read_to_string(entry.path())?;
        let order = text.lines().find_map(|line| line.strip_prefix("order = "));
        let order = order.map_or(Ok(u32::MAX), str::parse)?;
        scenarios.push(Scenario { order, id: id.to_owned(), text });
    }
    scenarios.sort_by_key(|scenario| (scenario.order, scenario.id.clone()));

    let count = scenarios.len();
    let ids: Vec<_> = scenarios.iter().map(|scenario| &scenario.id).collect();
    let files: Vec<_> = scenarios.iter().map(|scenario| (&scenario.id, &scenario.text)).collect();
    let code = format!(
        "/// IDs of the built-in scenarios, in display order.
        pub const BUILT_IN_SCENARIOS: [&str; {count}] = {ids:?};
        /// The built-in scenarios as pairs of ID and file contents, in display order.
        pub const BUILT_IN_FILES: [(&str, &str); {count}] = {files:?};"
    );
    fs::write(Path::new(&env::var("OUT_DIR")?).join("built_in.rs"), code)?;
    Ok(())
}
