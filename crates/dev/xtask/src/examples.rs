//! The pages of `www/examples`, each built by its real tool, for another site than the playground
//! (`cargo xtask serve --examples`). So they meet the same rules of browsers as a course page.

use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use crate::exec;
use crate::page::{Files, Site};
use crate::steps::{Progress, Steps};
use crate::tools::{self, MDBOOK, REVEAL, Ready};

/// The folder of the pages in the built playground.
const FOLDER: &str = "examples/";
/// The folder of the book among them.
const BOOK: &str = "book/";
/// Stands for the playground in the examples of other tools, and in what the tests get.
const YOURS: &str = "https://your.host/playground/";
/// Where the slides load reveal.js from, unless this program serves it.
const REVEAL_FROM: &str = "https://cdn.jsdelivr.net/npm/reveal.js@6.0.2/dist/";
const REVEAL_FILES: [&str; 3] = ["reveal.js", "reveal.css", "theme/white.css"];

/// The second site.
#[derive(Debug)]
pub(crate) struct Examples {
    pub(crate) site: Site,
    pub(crate) listener: TcpListener,
    playground: String,
    tools: Ready,
}

impl Examples {
    /// Takes the next free port after that of the playground.
    pub(crate) fn new(port: u16, steps: &mut Steps) -> Result<Self> {
        let headers = [("Cache-Control".to_owned(), "no-store".to_owned())];
        let mut ports = port.saturating_add(1)..=u16::MAX;
        let listener = ports.find_map(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, port)).ok());
        Ok(Self {
            site: Site::new(Files::default(), headers.into()),
            listener: listener.context("no port is free for the examples")?,
            playground: format!("http://127.0.0.1:{port}/"),
            tools: tools::prepare(&[REVEAL, MDBOOK], steps)?,
        })
    }

    /// The address of the second site.
    pub(crate) fn address(&self) -> Result<String> {
        let address = self.listener.local_addr().context("no address")?;
        Ok(format!("http://{address}/"))
    }

    /// Serves the examples of a new build.
    pub(crate) fn update(&self, playground: &Files, steps: &mut Steps) -> Result<()> {
        let pages = build(playground, &self.playground, &self.tools, steps)?;
        self.site.end_build(Ok(pages));
        Ok(())
    }
}

/// Builds the examples for the end-to-end tests, and returns their folder. The tests put the
/// address of their server in the place of [`YOURS`].
pub(crate) fn for_tests(dist: &Path, tools: &Ready, steps: &mut Steps) -> Result<PathBuf> {
    let mut playground = Files::default();
    playground.copy_all(dist)?;
    let folder = empty("site")?;
    build(&playground, YOURS, tools, steps)?.write(&folder)?;
    Ok(folder)
}

fn build(playground: &Files, address: &str, tools: &Ready, steps: &mut Steps) -> Result<Files> {
    steps.run("examples", |progress| {
        let mut pages = pages(playground, address);
        let reveal = tools.program("reveal.js")?.with_file_name("");
        for name in REVEAL_FILES {
            pages.read(&format!("reveal/{name}"), &reveal.join(name))?;
        }
        // Most tests do without the book, because mdBook is compiled for minutes.
        let book = match tools.program("mdbook") {
            Ok(mdbook) => book(playground, &mdbook, progress)?,
            Err(_) => Files::default(),
        };
        for name in book.names() {
            let bytes = book.get(name).unwrap_or_default();
            let bytes = match name.ends_with(".html") {
                true => String::from_utf8_lossy(bytes)
                    .replace(YOURS, address)
                    .into_bytes(),
                false => bytes.to_vec(),
            };
            pages.add(&format!("{BOOK}{name}"), bytes);
        }
        Ok(pages)
    })
}

/// The pages that need no tool, with the address of the playground, and a list of all examples.
fn pages(playground: &Files, address: &str) -> Files {
    let mut pages = Files::default();
    let mut list = format!("<li><a href=\"{BOOK}index.html\">{BOOK}</a></li>");
    for (page, bytes) in examples(playground) {
        if page.starts_with(BOOK) {
            continue;
        }
        let text = String::from_utf8_lossy(bytes);
        let text = text.replace("\"../", &format!("\"{address}"));
        pages.add(page, text.replace(REVEAL_FROM, "./reveal/").into_bytes());
        if page.ends_with(".html") {
            list += &format!("<li><a href=\"{page}\">{page}</a></li>");
        }
    }
    let list = format!("<!doctype html><title>Examples</title><ul>{list}</ul>");
    pages.add("index.html", list.into_bytes());
    pages
}

/// The book, built by mdBook.
fn book(playground: &Files, mdbook: &Path, progress: &Progress) -> Result<Files> {
    let mut source = Files::default();
    for (name, bytes) in examples(playground) {
        if let Some(name) = name.strip_prefix(BOOK) {
            source.add(name, bytes.to_vec());
        }
    }
    let script = playground.get("embed.js").context("there is no embed.js")?;
    source.add("embed.js", script.to_vec());
    let folder = empty("book")?;
    source.write(&folder)?;
    let log = exec::report_dir("logs")?.join("book.log");
    let mut command = exec::command(mdbook);
    exec::logged(command.arg("build").arg(&folder), &log, progress)?;
    let mut built = Files::default();
    built.copy_all(&folder.join("book"))?;
    Ok(built)
}

/// The files of all examples, by their names in [`FOLDER`].
fn examples(playground: &Files) -> impl Iterator<Item = (&str, &[u8])> {
    let names = playground.names();
    names.filter_map(|name| Some((name.strip_prefix(FOLDER)?, playground.get(name)?)))
}

/// An empty folder for this part of the examples.
fn empty(part: &str) -> Result<PathBuf> {
    let folder = exec::report_dir("examples")?.join(part);
    exec::remove(&folder)?;
    Ok(folder)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exec;

    #[test]
    fn examples_name_the_playground_on_the_other_site() {
        let mut playground = Files::default();
        let folder = exec::root().join("www/examples");
        playground.copy_folder(&folder).expect("the examples");
        playground.add("index.html", Vec::new());
        let pages = pages(&playground, "http://127.0.0.1:1/");
        let text = |name| String::from_utf8_lossy(pages.get(name).expect(name)).into_owned();
        assert!(text("index.html").contains("course.html"));
        assert!(text("course.html").contains("src=\"http://127.0.0.1:1/embed.js\""));
        assert!(text("slides.html").contains("src=\"./reveal/reveal.js\""));
        assert!(!text("slides.html").contains("https://"));
    }
}
