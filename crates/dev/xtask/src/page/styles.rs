//! `app.css`: the design tokens, followed by the stylesheets of all features.

use std::path::PathBuf;

use anyhow::Result;

use crate::exec;
use crate::files::{Files, find_sources, read_text};

/// Returns the stylesheets of the page, in the order in which they apply.
pub(crate) fn stylesheets() -> Result<Vec<PathBuf>> {
    let mut sheets = find_sources(&exec::root().join("crates/web/app/src"), "css")?;
    sheets.sort();
    sheets.insert(0, exec::root().join("www/styles/tokens.css"));
    Ok(sheets)
}

impl Files {
    /// Adds `app.css`.
    pub(super) fn add_stylesheet(&mut self) -> Result<()> {
        let text: String =
            stylesheets()?.iter().map(|sheet| read_text(sheet)).collect::<Result<_>>()?;
        self.add("app.css", text.into_bytes());
        Ok(())
    }
}
