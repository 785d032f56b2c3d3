//! Builds `www/examples` as a separate course site, for the end-to-end tests of embeds.

use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::exec;
use crate::files::Files;
use crate::steps::Steps;
use crate::tools::InstalledTools;

/// The playground's URL in the examples. The tests replace it with the test server's URL.
const PLAYGROUND_URL: &str = "https://your.host/playground/";
/// The CDN from which the example slides load reveal.js. The tests have no network access, so the
/// test site uses a local copy instead.
const REVEAL_CDN: &str = "https://cdn.jsdelivr.net/npm/reveal.js@6.0.2/dist/";
const REVEAL_FILES: [&str; 3] = ["reveal.js", "reveal.css", "theme/white.css"];

/// Builds the site from the built page in `dist` and returns its directory.
pub(crate) fn build(dist: &Path, tools: &InstalledTools, steps: &mut Steps) -> Result<PathBuf> {
    let dir = exec::report_dir("examples")?;
    exec::remove_dir(&dir)?;
    let mut site = Files::default();
    let mut book = Files::default();
    for (name, bytes) in Files::from_dir(&dist.join("examples"))?.iter() {
        if let Some(name) = name.strip_prefix("book/") {
            book.add(name, bytes.to_vec());
        } else {
            let text = String::from_utf8_lossy(bytes).replace(REVEAL_CDN, "./reveal/");
            site.add(name, text.replace("\"../", &format!("\"{PLAYGROUND_URL}")).into());
        }
    }
    let reveal = tools.program_path("reveal.js")?.with_file_name("");
    for name in REVEAL_FILES {
        site.add_from_disk(&format!("reveal/{name}"), &reveal.join(name))?;
    }
    site.write(&dir.join("site"))?;
    // Only `--all` installs mdBook, because it may have to be compiled.
    if let Ok(mdbook) = tools.program_path("mdbook") {
        book.add_file_by_base_name(&dist.join("embed.js"))?;
        book.write(&dir.join("book"))?;
        let mut command = exec::command(mdbook);
        command.arg("build").arg(dir.join("book"));
        steps.run_command(
            "Build the mdBook example",
            command.arg("--dest-dir").arg(dir.join("site/book")),
        )?;
    }
    // Only `--extended` installs MkDocs, because it needs Python.
    if let Ok(mkdocs) = tools.program_path("mkdocs") {
        mkdocs_sources()?.write(&dir.join("mkdocs"))?;
        let mut command = exec::command(&mkdocs);
        command.envs(mkdocs.ancestors().nth(2).map(|packages| ("PYTHONPATH", packages)));
        command.current_dir(dir.join("mkdocs")).args(["build", "--site-dir", "../site/mkdocs"]);
        steps.run_command("Build the MkDocs example", &mut command)?;
    }
    Ok(dir.join("site"))
}

/// The MkDocs site of the tests, with the first two snippets of the guide in their places.
fn mkdocs_sources() -> Result<Files> {
    let guide = crate::files::read_text(&exec::root().join("docs/guide/embedding.md"))?;
    let snippets = guide.split("```html").skip(1).filter_map(|rest| rest.split("```").next());
    let directory = exec::root().join("tests/e2e/mkdocs");
    let mut page = crate::files::read_text(&directory.join("index.md"))?;
    for (marker, snippet) in ["<!-- element -->", "<!-- iframe -->"].into_iter().zip(snippets) {
        page = page.replace(marker, snippet.trim());
    }

    let mut sources = Files::default();
    sources.add("docs/index.md", page.into());
    sources.add_file_by_base_name(&directory.join("mkdocs.yml"))?;
    Ok(sources)
}
