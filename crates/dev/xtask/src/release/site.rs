//! The files of a release: a folder `eN/` for each engine, and the front pages that lead there.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use serde_json::json;

use super::{NAME, VERSION, checksums};
use crate::exec;
use crate::files::Files;

/// The first engine that had a folder. No address names an older one.
const FIRST_ENGINE: u32 = 13;
/// Files of the newest engine that are at the front, too.
const SHARED: [&str; 5] = [
    "embed.d.ts",
    "embed.js",
    "favicon.svg",
    "offline.js",
    "versions.js",
];
/// Files of the repository that are at the front, by their names there.
const OWN: [(&str, &str); 4] = [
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
    /// `page`, and the older engines of earlier sites. A later site overrides an earlier one.
    pub(super) fn new(page: Files, earlier: &[Files]) -> Result<Self> {
        let newest = page.engine()?;
        let mut pages: BTreeMap<u32, Files> = earlier.iter().flat_map(pages_of).collect();
        let last = pages.keys().last().copied().unwrap_or(newest);
        ensure!(
            last <= newest,
            "an earlier release has engine {last}, but this page has {newest}: release a newer page"
        );
        pages.insert(newest, page);
        Ok(Self { pages, newest })
    }

    /// The versions of the engines, oldest first.
    pub(super) fn engines(&self) -> impl DoubleEndedIterator<Item = u32> {
        self.pages.keys().copied()
    }

    /// All files, with their checksums.
    pub(super) fn files(&self) -> Result<Files> {
        let template = exec::root().join("www/front/front.html");
        let template = std::fs::read_to_string(template).context("cannot read front.html")?;
        let mut files = self.front(&template)?;
        for (engine, page) in &self.pages {
            for (name, bytes) in page.iter() {
                files.add(&format!("e{engine}/{name}"), bytes.to_vec());
            }
        }
        // Not every host can answer a missing address with a page of ours.
        for gone in (FIRST_ENGINE..self.newest).filter(|old| !self.pages.contains_key(old)) {
            for name in self.html_pages() {
                let name = format!("e{gone}/{name}");
                let page = self.front_page(&template, &name, &format!("data-gone=\"{gone}\""));
                files.add(&name, page);
            }
            files.add(&format!("e{gone}/embed.js"), self.shared("embed.js")?);
        }
        files.add("package.json", package().into_bytes());
        files.add(checksums::FILE, checksums::of(&files).into_bytes());
        Ok(files)
    }

    /// The files outside of the engines' folders.
    fn front(&self, template: &str) -> Result<Files> {
        let mut files = Files::default();
        for name in self.html_pages() {
            let to = name.strip_suffix("index.html").unwrap_or(name);
            let page = self.front_page(template, name, &format!("data-forward=\"{to}\""));
            files.add(name, page);
        }
        let list = self.front_page(template, "versions.html", "");
        files.add("versions.html", list);
        let engines: Vec<u32> = self.engines().collect();
        let versions = json!({ "release": VERSION, "newest": self.newest, "engines": engines });
        files.add("versions.json", format!("{versions}\n").into_bytes());
        for name in SHARED {
            files.add(name, self.shared(name)?);
        }
        for (name, path) in OWN {
            files.read(name, &exec::root().join(path))?;
        }
        files.add_offline_manifest()?;
        Ok(files)
    }

    /// The page with this name. `purpose` is the attribute that tells `front.js` what to do.
    fn front_page(&self, template: &str, name: &str, purpose: &str) -> Vec<u8> {
        let engines: Vec<String> = self.engines().rev().map(|one| one.to_string()).collect();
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

    fn shared(&self, name: &str) -> Result<Vec<u8>> {
        let bytes = self.pages[&self.newest].get(name).map(<[u8]>::to_vec);
        bytes.with_context(|| format!("the page has no {name}: build it again"))
    }
}

/// The built pages of a site, without the folders that only say that an engine is gone.
fn pages_of(site: &Files) -> BTreeMap<u32, Files> {
    let mut pages = BTreeMap::<u32, Files>::new();
    for (name, bytes) in site.iter() {
        if let Some((folder, name)) = name.split_once('/')
            && let Some(Ok(engine)) = folder.strip_prefix('e').map(str::parse)
        {
            pages.entry(engine).or_default().add(name, bytes.to_vec());
        }
    }
    pages.retain(|engine, page| page.engine().ok() == Some(*engine));
    pages
}

/// The description of the npm package.
fn package() -> String {
    let package = json!({
        "name": NAME,
        "version": VERSION,
        "description": "A real Raft cluster in a browser tab: static files for a course to host",
        "license": env!("CARGO_PKG_LICENSE"),
        "types": "embed.d.ts",
    });
    format!("{package:#}\n")
}
