//! The description of the page: `index.html` with its `data-trunk` links, and `Trunk.toml`. Trunk
//! reads the same files, so the page has only one list of its parts.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use serde::Deserialize;

/// The start of each link that is replaced.
const LINK: &str = "<link data-trunk ";

/// The settings in `Trunk.toml` that we need. Only trunk reads the others.
#[derive(Debug, Deserialize)]
pub(crate) struct Settings {
    pub(crate) build: BuildSection,
    pub(crate) watch: WatchSection,
    pub(crate) serve: ServeSection,
}

/// The section `[build]`.
#[derive(Debug, Deserialize)]
pub(crate) struct BuildSection {
    /// The prefix of each address in the page.
    pub(crate) public_url: String,
    /// The template that replaces the link to the main program.
    pub(crate) pattern_script: String,
    /// The template at the end of the head.
    pub(crate) pattern_preload: String,
}

/// The section `[watch]`.
#[derive(Debug, Deserialize)]
pub(crate) struct WatchSection {
    /// Files and folders with sources.
    pub(crate) watch: Vec<PathBuf>,
    /// Those of them that do not belong to the page.
    pub(crate) ignore: Vec<PathBuf>,
}

/// The section `[serve]`.
#[derive(Debug, Deserialize)]
pub(crate) struct ServeSection {
    /// Headers of every answer.
    pub(crate) headers: BTreeMap<String, String>,
}

/// One `data-trunk` link.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Link {
    /// A style sheet, which becomes a part of the page.
    Style(PathBuf),
    /// A file that is copied.
    File(PathBuf),
    /// A folder that is copied with its content.
    Folder(PathBuf),
    /// A program that is compiled to WebAssembly.
    Program(Program),
}

/// A program of the page.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Program {
    /// The package. Its folder has the same name.
    pub(crate) package: String,
    /// The name of the binary, and of its files.
    pub(crate) name: String,
    /// The cargo profile of quick builds.
    pub(crate) quick_profile: String,
    /// Whether the page starts it directly. The page's scripts start the workers.
    pub(crate) is_main: bool,
    /// The arguments of `wasm-opt` in a release build.
    pub(crate) optimise: Vec<String>,
}

/// The source of the page: text with links in between.
#[derive(Debug)]
pub(crate) struct Html<'a> {
    /// Each link, with the text before it.
    pub(crate) links: Vec<(&'a str, Link)>,
    /// The text after the last link.
    pub(crate) rest: &'a str,
}

impl Settings {
    /// Reads the text of `Trunk.toml`.
    pub(crate) fn parse(text: &str) -> Result<Self> {
        toml::from_str(text).context("cannot read Trunk.toml")
    }
}

impl<'a> Html<'a> {
    /// Finds the links of `index.html`.
    pub(crate) fn parse(mut text: &'a str) -> Result<Self> {
        let mut links = Vec::new();
        while let Some(at) = text.find(LINK) {
            let (before, link) = text.split_at(at);
            let (link, rest) = link.split_once('>').context("a link does not end")?;
            let attributes = attributes(&link[LINK.len()..]);
            let link = Link::of(&attributes).with_context(|| format!("in `{link}>`"))?;
            links.push((before, link));
            text = rest;
        }
        Ok(Self { links, rest: text })
    }

    /// The programs of the page.
    pub(crate) fn programs(&self) -> Vec<&Program> {
        let links = self.links.iter();
        links
            .filter_map(|(_, link)| match link {
                Link::Program(program) => Some(program),
                _ => None,
            })
            .collect()
    }

    /// The final page, as trunk writes it. `read` returns the content of a file.
    pub(crate) fn finished(
        &self,
        build: &BuildSection,
        read: impl Fn(&Path) -> Result<String>,
    ) -> Result<String> {
        let base = build.public_url.as_str();
        let mut page = String::new();
        let mut preload = String::new();
        for (before, link) in &self.links {
            page += before;
            match link {
                Link::Style(path) => page += &format!("<style>{}</style>", read(path)?),
                Link::Program(program) if program.is_main => {
                    page += &program.fill(&build.pattern_script, base);
                    preload = program.fill(&build.pattern_preload, base);
                }
                Link::File(_) | Link::Folder(_) | Link::Program(_) => {}
            }
        }
        let end = "</head>";
        ensure!(
            self.rest.contains(end),
            "index.html has no `{end}` after its links"
        );
        page += &self.rest.replacen(end, &(preload + end), 1);
        Ok(page)
    }
}

impl Link {
    fn of(attributes: &BTreeMap<&str, &str>) -> Result<Self> {
        let get = |name: &str| attributes.get(name).copied();
        let wants = |name: &str| get(name).with_context(|| format!("`{name}` is missing"));
        let path = PathBuf::from(wants("href")?);
        Ok(match wants("rel")? {
            "inline" if path.extension().is_some_and(|kind| kind == "css") => Self::Style(path),
            "copy-file" => Self::File(path),
            "copy-dir" => Self::Folder(path),
            "rust" => {
                let mut optimise = vec![format!("-O{}", wants("data-wasm-opt")?)];
                let more = get("data-wasm-opt-params").unwrap_or_default();
                optimise.extend(more.split_whitespace().map(str::to_owned));
                let package = path.parent().and_then(Path::file_name).unwrap_or_default();
                Self::Program(Program {
                    package: package.to_string_lossy().into_owned(),
                    name: wants("data-bin")?.to_owned(),
                    quick_profile: wants("data-cargo-profile-dev")?.to_owned(),
                    is_main: get("data-type") == Some("main"),
                    optimise,
                })
            }
            other => bail!("`cargo xtask` does not know `rel=\"{other}\"` yet"),
        })
    }
}

impl Program {
    fn fill(&self, pattern: &str, base: &str) -> String {
        let name = &self.name;
        pattern
            .replace("{base}", base)
            .replace("{js}", &format!("{name}.js"))
            .replace("{wasm}", &format!("{name}_bg.wasm"))
    }
}

/// The attributes of a link. Attributes without a value have an empty one.
fn attributes(text: &str) -> BTreeMap<&str, &str> {
    let mut all = BTreeMap::new();
    let mut rest = text.trim_end_matches('/').trim();
    while !rest.is_empty() {
        let end = rest.find([' ', '=']).unwrap_or(rest.len());
        let (name, after) = rest.split_at(end);
        let value = after
            .strip_prefix("=\"")
            .and_then(|after| after.split_once('"'));
        let (value, after) = value.unwrap_or(("", after));
        all.insert(name, value);
        rest = after.trim_start_matches(['=']).trim_start();
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exec;

    const BUILD: &str = "[build]\npublic_url = './'\npattern_script = '<script src=\"{base}b\">'\n\
        pattern_preload = '{base}{js} {wasm}'\n[watch]\nwatch = ['www']\nignore = []\n\
        [serve]\nport = 8080\n[serve.headers]\nA = 'b'\n";

    #[test]
    fn links_become_what_trunk_makes_of_them() {
        let text = "<head>\n<link data-trunk rel=\"inline\" href=\"www/a.css\">\n\
            <link data-trunk rel=\"copy-file\" href=\"www/b.svg\">\n\
            <link data-trunk rel=\"rust\" href=\"x/Cargo.toml\" data-bin=\"w\" \
            data-wasm-opt=\"3\" data-wasm-opt-params=\"--a --b\" \
            data-cargo-profile-dev=\"quick\">\n\
            <link data-trunk rel=\"rust\" href=\"y/Cargo.toml\" data-bin=\"p\" data-type=\"main\" \
            data-wasm-opt=\"s\" data-cargo-profile-dev=\"quick\">\n</head><body>";
        let html = Html::parse(text).expect("all known");
        let settings = Settings::parse(BUILD).expect("a file");
        let read = |path: &Path| Ok(format!("{{{}}}", path.display()));
        assert_eq!(
            html.finished(&settings.build, read).expect("a head"),
            "<head>\n<style>{www/a.css}</style>\n\n\n<script src=\"./b\">\n\
            ./p.js p_bg.wasm</head><body>"
        );
        let programs = html.programs();
        assert_eq!(programs[0].optimise, ["-O3", "--a", "--b"]);
        assert!(!programs[0].is_main && programs[1].is_main);
    }

    #[test]
    fn the_page_of_this_tree_can_be_read() {
        let read = |name| std::fs::read_to_string(exec::root().join(name)).expect(name);
        let settings = Settings::parse(&read("Trunk.toml")).expect("known settings");
        let text = read("index.html");
        let html = Html::parse(&text).expect("known links");
        let style = |path: &Path| Ok(std::fs::read_to_string(exec::root().join(path))?);
        let page = html.finished(&settings.build, style).expect("a head");
        assert!(!page.contains("data-trunk"), "{page}");
        let profiles = html.programs().into_iter().map(|one| &one.quick_profile);
        assert!(profiles.clone().count() > 1);
        // One call of cargo compiles all programs, so they need the same profile.
        assert!(
            profiles
                .clone()
                .all(|one| Some(one) == profiles.clone().next())
        );
    }

    #[test]
    fn an_unknown_link_is_an_error_that_names_it() {
        for (link, word) in [
            ("rel=\"sass\" href=\"a\"", "sass"),
            ("rel=\"inline\"", "href"),
            ("rel=\"rust\" href=\"a\" data-bin=\"b\"", "data-wasm-opt"),
        ] {
            let error = Html::parse(&format!("{LINK}{link}>")).map(|_| ());
            let words = format!("{:#}", error.expect_err(link));
            assert!(words.contains(word), "{words}");
        }
    }
}
