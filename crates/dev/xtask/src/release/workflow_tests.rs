//! Tests the scripts of `release.yml` and `pages.yml` against a stand-in for GitHub's CLI.

use std::path::PathBuf;

use anyhow::Result;

use crate::files::Files;
use crate::{exec, stand_in};

/// A `gh` for a repository with immutable releases. Each release is a directory in `releases/`,
/// with its files and the marker `published`. The command named in `FAILS` fails.
const GH: &str = r#"
set -e
command=$2 release=releases/$3
[ "$command" != "$FAILS" ] || exit 1
attach() { for file; do [ ! -f "$file" ] || cp "$file" "$release"; done; }
case $command in
  list) for dir in releases/*; do [ ! -f "$dir/published" ] || basename "$dir"; done ;;
  view) ls "$release" ;;
  create) mkdir "$release"; attach "$@"; touch "$release/published" ;;
  upload) [ ! -f "$release/published" ] || exit 1; attach "$@" ;;
  edit) [ "$4" = --draft=false ]; touch "$release/published" ;;
  download) cp "$release"/*.tar.gz "$5" ;;
  *) exit 2 ;;
esac"#;

const RELEASE_FILES: [&str; 3] = ["SHA256SUMS", "new.tar.gz", "new.tgz"];

struct Repository(PathBuf);

impl Repository {
    /// Creates a repository with these files in `releases/`, and a release to publish in `built/`.
    fn new(name: &str, releases: &[&str]) -> Result<Self> {
        let dir = exec::report_dir(&format!("workflow tests/{name}"))?;
        exec::remove_dir(&dir)?;
        let mut files = Files::default();
        for name in releases {
            files.add(&format!("releases/{name}"), Vec::new());
        }
        for name in RELEASE_FILES {
            files.add(&format!("built/{name}"), Vec::new());
        }
        files.write(&dir)?;
        stand_in::write_script(&dir.join("bin/gh"), GH)?;
        Ok(Self(dir))
    }

    fn run(&self, script: &str, arguments: &[&str], failing_command: &str) -> Result<()> {
        let mut command = exec::command(exec::root().join(".ci").join(script));
        command.args(arguments).current_dir(&self.0).env("FAILS", failing_command);
        exec::run(command.env("PATH", exec::prepend_to_path(&[self.0.join("bin")])?))?;
        Ok(())
    }

    fn list(&self, dir: &str) -> Result<Vec<String>> {
        Ok(Files::from_dir(&self.0.join(dir))?.names().map(str::to_owned).collect())
    }
}

#[test]
fn release_is_published_with_its_files() -> Result<()> {
    // Without a release, and with a draft.
    for existing in ["v1/published", "v2/SHA256SUMS"] {
        let repository = Repository::new("publish", &[existing])?;
        repository.run("publish", &["v2", "built"], "")?;
        assert_eq!(repository.list("releases/v2")?, [&RELEASE_FILES[..], &["published"]].concat());
    }
    Ok(())
}

#[test]
fn failed_upload_publishes_nothing() -> Result<()> {
    let repository = Repository::new("failed upload", &["v1/published", "v2/notes"])?;
    assert!(repository.run("publish", &["v2", "built"], "upload").is_err());
    assert_eq!(repository.list("releases/v2")?, ["notes"]);

    let result = repository.run("publish", &["v1", "built"], "");
    assert!(result.is_err_and(|error| error.to_string().contains("push a new tag")));
    Ok(())
}

#[test]
fn pages_skip_drafts_and_empty_releases_but_not_errors() -> Result<()> {
    let releases = ["v1/published", "v1/old.tar.gz", "v2/published", "v3/draft.tar.gz"];
    let repository = Repository::new("pages", &releases)?;
    repository.run("publish", &["v4", "built"], "")?;
    repository.run("download-releases", &["site archives"], "")?;
    assert_eq!(repository.list("site archives")?, ["new.tar.gz", "old.tar.gz"]);

    for command in ["list", "view", "download"] {
        assert!(repository.run("download-releases", &["failed"], command).is_err(), "{command}");
    }
    Ok(())
}
