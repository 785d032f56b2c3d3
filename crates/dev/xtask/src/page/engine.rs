//! The engine version of a built page. It is stored as an attribute in `index.html`, where the
//! scripts of every release read it (`www/versions.js`).

use anyhow::{Context, Result};

use crate::files::Files;

const PAGE: &str = "index.html";
const ATTRIBUTE: &str = "data-engine=\"";

impl Files {
    /// The `ENGINE_VERSION` of this page.
    pub(crate) fn engine(&self) -> Result<u32> {
        let page = self.page()?;
        let rest = page.split_once(ATTRIBUTE).map(|(_, rest)| rest);
        let engine = rest.and_then(|rest| rest.split('"').next()?.parse().ok());
        engine.context("index.html names no engine: this is no page of `cargo xtask build`")
    }

    pub(super) fn set_engine(&mut self, engine: u32) -> Result<()> {
        let [old, new] = [self.engine()?, engine].map(|engine| format!("{ATTRIBUTE}{engine}"));
        self.add(PAGE, self.page()?.replacen(&old, &new, 1).into_bytes());
        Ok(())
    }

    pub(super) fn page(&self) -> Result<&str> {
        let page = self.get(PAGE).context("there is no index.html")?;
        str::from_utf8(page).context("index.html is no text")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exec;

    #[test]
    fn page_engine_version_matches_golden_hashes() {
        let mut page = Files::default();
        page.copy_file(&exec::root().join(PAGE)).expect("the page");
        let golden = exec::root().join("tests/golden/run-hashes.txt");
        let golden = std::fs::read_to_string(golden).expect("the golden hashes");
        assert_eq!(
            golden.lines().next(),
            Some(&*format!("engine version {}", page.engine().expect("one"))),
            "raise `data-engine` in index.html with ENGINE_VERSION"
        );
    }
}
