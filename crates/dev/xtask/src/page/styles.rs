//! `app.css`: the design tokens, the styles of the shared widgets, and those of a page.

use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::exec;
use crate::files::{Files, find_sources, read_text};

/// Returns the stylesheets of the page in the crate `app`, in the order in which they apply.
pub(crate) fn stylesheets(app: &Path) -> Result<Vec<PathBuf>> {
    let ui = exec::root().join("crates/web/ui/src");
    let mut sheets = vec![exec::root().join("www/styles/tokens.css"), ui.join("base.css")];
    sheets.extend(find_sources(app, "css")?);
    sheets.push(ui.join("style.css"));
    Ok(sheets)
}

impl Files {
    /// Adds `app.css`.
    pub(crate) fn add_stylesheet(&mut self, app: &Path) -> Result<()> {
        let text: String =
            stylesheets(app)?.iter().map(|sheet| read_text(sheet)).collect::<Result<_>>()?;
        self.add("app.css", text.into_bytes());
        Ok(())
    }
}
