//! The layout of a release: an `eN/` directory per engine version, and top-level redirect pages.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use serde_json::json;

use super::{PACKAGE_NAME, VERSION, checksums};
use crate::exec;
use crate::files::{Files, read_text};

/// The first engine version with its own directory. No published URL refers to an older version.
const FIRST_ENGINE_VERSION: u32 = 13;
/// Files of the newest engine that are also copied to the site root.
const SHARED_FILES: [&str; 8] = [
    "embed.d.ts",
    "embed.js",
    "favicon.svg",
    "offline.js",
    "scripts.en.ftl",
    "scripts.zh-CN.ftl",
    "texts.js",
    "versions.js",
];
/// Repository files copied to the site root, as `(destination, source)`.
const REPOSITORY_FILES: [(&str, &str); 4] = [
    ("front.js", "www/front/front.js"),
    ("LICENSE-APACHE", "LICENSE-APACHE"),
    ("LICENSE-MIT", "LICENSE-MIT"),
    ("README.md", "www/front/README.md"),
];

/// The built pages of a release.
#[derive(Debug)]
pub(super) struct Site {
    pages: BTreeMap<u32, Files>,
    newest: u32,
}

impl Site {
    /// Combines `page` with the older engine versions from the `earlier` sites. If several sites
    /// have the same engine version, the last one is used.
    pub(super) fn new(page: Files, earlier: &[Files]) -> Result<Self> {
        let newest = page.engine_version()?;
        let mut pages: BTreeMap<u32, Files> = earlier.iter().flat_map(extract_pages).collect();
        let last = pages.keys().last().copied().unwrap_or(newest);
        ensure!(
            last <= newest,
            "an earlier release has engine {last}, but this page has {newest}: release a newer page"
        );
        pages.insert(newest, page);
        Ok(Self { pages, newest })
    }

    /// Returns the engine versions, oldest first.
    pub(super) fn engine_versions(&self) -> impl DoubleEndedIterator<Item = u32> {
        self.pages.keys().copied()
    }

    /// Returns all files of the site, including the checksum file.
    pub(super) fn files(&self) -> Result<Files> {
        let template = read_text(&exec::root().join("www/front/front.html"))?;
        let mut files = self.root_files(&template)?;
        for (engine, page) in &self.pages {
            for (name, bytes) in page.iter() {
                files.add(&format!("e{engine}/{name}"), bytes.to_vec());
            }
        }
        // Add placeholders for missing engines, because not every host supports a custom 404 page.
        for missing in
            (FIRST_ENGINE_VERSION..self.newest).filter(|old| !self.pages.contains_key(old))
        {
            for name in self.html_pages() {
                let name = format!("e{missing}/{name}");
                let page = self.render_redirect_page(
                    &template,
                    &name,
                    &format!("data-gone=\"{missing}\""),
                );
                files.add(&name, page);
            }
            files.add(&format!("e{missing}/embed.js"), self.read_newest_engine_file("embed.js")?);
        }
        files.add("package.json", package_json().into_bytes());
        files.add(checksums::FILE_NAME, checksums::generate(&files).into_bytes());
        Ok(files)
    }

    /// Returns the files outside the engine directories.
    fn root_files(&self, template: &str) -> Result<Files> {
        let mut files = Files::default();
        for name in self.html_pages() {
            let target = name.strip_suffix("index.html").unwrap_or(name);
            let page =
                self.render_redirect_page(template, name, &format!("data-forward=\"{target}\""));
            files.add(name, page);
        }
        let list = self.render_redirect_page(template, "versions.html", "");
        files.add("versions.html", list);
        let engines: Vec<u32> = self.engine_versions().collect();
        let versions = json!({ "release": VERSION, "newest": self.newest, "engines": engines });
        files.add("versions.json", format!("{versions}\n").into_bytes());
        for name in SHARED_FILES {
            files.add(name, self.read_newest_engine_file(name)?);
        }
        for (name, path) in REPOSITORY_FILES {
            files.add_from_disk(name, &exec::root().join(path))?;
        }
        files.add_offline_manifest()?;
        Ok(files)
    }

    /// Renders the template for page `name`. `purpose` is the HTML attribute that selects what
    /// `front.js` does: `data-forward` redirects, and `data-gone` reports a missing engine version.
    fn render_redirect_page(&self, template: &str, name: &str, purpose: &str) -> Vec<u8> {
        let engines: Vec<String> =
            self.engine_versions().rev().map(|engine| engine.to_string()).collect();
        let root = match name.matches('/').count() {
            0 => "./".to_owned(),
            depth => "../".repeat(depth),
        };
        let page = template.replace("{root}", &root);
        let page = page.replace("{purpose}", purpose);
        page.replace("{engines}", &engines.join(" ")).into_bytes()
    }

    fn html_pages(&self) -> impl Iterator<Item = &str> {
        let names = self.pages[&self.newest].names();
        names.filter(|name| name.ends_with(".html"))
    }

    fn read_newest_engine_file(&self, name: &str) -> Result<Vec<u8>> {
        let bytes = self.pages[&self.newest].get(name).map(<[u8]>::to_vec);
        bytes.with_context(|| format!("the page has no {name}: build it again"))
    }
}

/// Extracts the built pages from a site, skipping placeholders for missing engines.
fn extract_pages(site: &Files) -> BTreeMap<u32, Files> {
    let mut pages = BTreeMap::<u32, Files>::new();
    for (name, bytes) in site.iter() {
        if let Some((dir, name)) = name.split_once('/')
            && let Some(Ok(engine)) = dir.strip_prefix('e').map(str::parse)
        {
            pages.entry(engine).or_default().add(name, bytes.to_vec());
        }
    }
    pages.retain(|engine, page| page.engine_version().ok() == Some(*engine));
    pages
}

/// Returns the contents of `package.json`.
fn package_json() -> String {
    let package = json!({
        "name": PACKAGE_NAME,
        "version": VERSION,
        "description": "A real Raft cluster in a browser tab: static files for a course to host",
        "license": env!("CARGO_PKG_LICENSE"),
        "types": "embed.d.ts",
    });
    format!("{package:#}\n")
}
