//! Builds `docs/` with mdBook, as part of the release page.

use std::path::Path;

use anyhow::Result;

use super::INDEX_HTML;
use crate::files::Files;
use crate::steps::Steps;
use crate::tools::{self, MDBOOK};
use crate::{exec, links};

/// Adds the book to the built page in `dist`.
pub(super) fn build(dist: &Path, steps: &mut Steps) -> Result<()> {
    let docs = Files::from_dir(&exec::root().join("docs"))?;
    let mut sources = docs.clone();
    for name in docs.names().filter(|name| name.ends_with(".md")) {
        sources.add(name, replace_source_links(name, docs.text(name)?).into());
    }
    let staging = exec::report_dir("book-sources")?;
    exec::remove_dir(&staging)?;
    sources.write(&staging)?;
    let mut mdbook = exec::command(tools::prepare(&[MDBOOK], steps)?.program_path("mdbook")?);
    mdbook.arg("build").arg(staging);
    steps
        .run_command("Build the documentation", mdbook.arg("--dest-dir").arg(dist.join("docs")))?;

    // The page shows its link to the documentation only if `<html>` has the `data-docs` attribute.
    let mut page = Files::from_dir(dist)?;
    page.replace_text(INDEX_HTML, "<html ", "<html data-docs ")?;
    page.add_offline_manifest()?;
    page.write(dist)
}

/// Replaces each link to a file outside `docs/` with that file's path as plain text, because the
/// site has no source files.
fn replace_source_links(name: &str, markdown: &str) -> String {
    let to_root = "../".repeat(name.split('/').count());
    let mut result = String::new();
    let mut copied = 0;
    for link in links::relative_links(markdown) {
        let Some(path) = link.path.strip_prefix(&to_root) else {
            continue;
        };
        let is_named_after_file = path.ends_with(link.text.trim_matches('`'));
        let replacement = if is_named_after_file {
            format!("`{path}`")
        } else {
            format!("{} (`{path}`)", link.text)
        };
        result.push_str(&markdown[copied..link.span.start]);
        result.push_str(&replacement);
        copied = link.span.end;
    }
    result + &markdown[copied..]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn source_links_become_code_spans() {
        let page = "[Votes](../../src/a.rs), [`a.rs`](../../src/a.rs), [CLI](../cli.md).";
        let expected = "Votes (`src/a.rs`), `src/a.rs`, [CLI](../cli.md).";
        assert_eq!(replace_source_links("guide/tour.md", page), expected);
    }
}
