//! The engine version of a built page. It is stored as an attribute in `index.html`, so that
//! `www/versions.js` of any release can read it.

use anyhow::{Context, Result};

use super::INDEX_HTML;
use crate::files::Files;

const ENGINE_ATTRIBUTE: &str = "data-engine=\"";

impl Files {
    /// The `ENGINE_VERSION` of this page.
    pub(crate) fn engine_version(&self) -> Result<u32> {
        let page = self.text(INDEX_HTML)?;
        let rest = page.split_once(ENGINE_ATTRIBUTE).map(|(_, rest)| rest);
        let engine = rest.and_then(|rest| rest.split('"').next()?.parse().ok());
        engine.context("index.html has no engine version: build it with `cargo xtask build`")
    }

    pub(super) fn set_engine_version(&mut self, engine: u32) -> Result<()> {
        let [old, new] =
            [self.engine_version()?, engine].map(|engine| format!("{ENGINE_ATTRIBUTE}{engine}"));
        self.replace_text(INDEX_HTML, &old, &new)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exec;

    #[test]
    fn page_engine_version_matches_golden_hashes() {
        let mut page = Files::default();
        page.add_file_by_base_name(&exec::root().join(INDEX_HTML))
            .expect("failed to read index.html");
        let golden = exec::root().join("tests/golden/run-hashes.txt");
        let golden = std::fs::read_to_string(golden).expect("failed to read the golden hashes");
        assert_eq!(
            golden.lines().next(),
            Some(&*format!(
                "engine version {}",
                page.engine_version().expect("missing engine version")
            )),
            "update `data-engine` in index.html to match ENGINE_VERSION"
        );
    }
}
