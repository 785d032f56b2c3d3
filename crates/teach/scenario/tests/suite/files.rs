//! Reads the scenario files of the repository.

use std::fs;

use scenario::Scenario;

/// Returns the content of a file, given its path relative to `www/scenarios`.
pub(crate) fn read(file: &str) -> String {
    let text = fs::read_to_string(format!("../../../www/scenarios/{file}"));
    text.unwrap_or_else(|error| panic!("{file}: {error}"))
}

/// Returns the scenarios in `directory`, relative to `www/scenarios`, sorted by their IDs.
pub(crate) fn load_directory(directory: &str) -> Vec<(String, Scenario)> {
    let paths = glob::glob(&format!("../../../www/scenarios/{directory}/[!.]*.toml"));
    let mut scenarios = Vec::new();
    for path in paths.expect("invalid pattern").flatten() {
        let id = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        let scenario = Scenario::read(&id, &read(&format!("{directory}/{id}.toml")));
        scenarios.push((id, scenario.unwrap_or_else(|error| panic!("{error}"))));
    }
    assert!(!scenarios.is_empty(), "no scenario in {directory}");
    scenarios
}
