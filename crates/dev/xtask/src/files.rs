//! A directory tree in memory, and a search for source files.

use std::collections::BTreeMap;
use std::path::{MAIN_SEPARATOR, Path, PathBuf};

use anyhow::{Context, Result, ensure};
use sha2::{Digest, Sha256};

/// Directories that contain only generated or third-party files.
const SKIPPED_DIRS: [&str; 3] = ["dist", "node_modules", "target"];
/// Files that Windows Explorer adds to a directory.
const WINDOWS_METADATA: [&str; 2] = ["Thumbs.db", "desktop.ini"];

/// Returns the sorted paths of the source files below `dir` that have the given extension.
pub(crate) fn find_sources(dir: &Path, extension: &str) -> Result<Vec<PathBuf>> {
    let mut files = list_files(dir, &SKIPPED_DIRS)?;
    files.retain(|path| path.extension().is_some_and(|found| found == extension));
    files.sort();
    Ok(files)
}

/// Returns the paths of all files below `dir`, except stray ones and those in directories named in
/// `skipped`.
fn list_files(dir: &Path, skipped: &[&str]) -> Result<Vec<PathBuf>> {
    let read_error = || format!("cannot read {}", dir.display());
    let mut files = Vec::new();
    for entry in std::fs::read_dir(dir).with_context(read_error)? {
        let path = entry.with_context(read_error)?.path();
        if is_stray(&path) {
            continue;
        }
        if !path.is_dir() {
            files.push(path);
        } else if !skipped.iter().any(|name| path.ends_with(name)) {
            files.extend(list_files(&path, skipped)?);
        }
    }
    Ok(files)
}

/// Whether a file is hidden, or was left behind by an editor or a file manager.
fn is_stray(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    name.starts_with(['.', '#']) || name.ends_with('~') || WINDOWS_METADATA.contains(&&*name)
}

/// Returns `path` relative to `dir`, with `/` as the separator on every system.
pub(crate) fn relative_name(path: &Path, dir: &Path) -> Result<String> {
    Ok(path.strip_prefix(dir)?.to_string_lossy().replace(MAIN_SEPARATOR, "/"))
}

/// Reads a text file. The error includes the path.
pub(crate) fn read_text(path: &Path) -> Result<String> {
    std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))
}

/// File contents keyed by relative path, with `/` as the separator.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Files(BTreeMap<String, Vec<u8>>);

impl Files {
    /// Recursively reads all files in `dir`.
    pub(crate) fn from_dir(dir: &Path) -> Result<Self> {
        let mut files = Self::default();
        files.add_dir(dir, dir)?;
        Ok(files)
    }

    /// Adds the files below `dir`, named by their paths relative to `base`.
    pub(crate) fn add_dir(&mut self, dir: &Path, base: &Path) -> Result<()> {
        for path in list_files(dir, &[])? {
            self.add_from_disk(&relative_name(&path, base)?, &path)?;
        }
        Ok(())
    }

    /// Adds or replaces a file.
    pub(crate) fn add(&mut self, name: &str, bytes: Vec<u8>) {
        self.0.insert(name.to_owned(), bytes);
    }

    pub(crate) fn get(&self, name: &str) -> Option<&[u8]> {
        self.0.get(name).map(Vec::as_slice)
    }

    /// Returns the contents of a file that must exist.
    pub(crate) fn bytes(&self, name: &str) -> Result<&[u8]> {
        self.get(name).with_context(|| format!("{name} is missing"))
    }

    /// Returns the contents of a text file that must exist.
    pub(crate) fn text(&self, name: &str) -> Result<&str> {
        str::from_utf8(self.bytes(name)?).with_context(|| format!("{name} is not valid UTF-8"))
    }

    /// Replaces the first occurrence of `old` in a text file, which must contain it.
    pub(crate) fn replace_text(&mut self, name: &str, old: &str, new: &str) -> Result<()> {
        let text = self.text(name)?;
        ensure!(text.contains(old), "{name} does not contain `{old}`");
        self.add(name, text.replacen(old, new, 1).into_bytes());
        Ok(())
    }

    /// Returns the file names in sorted order.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// Returns the names and contents of all files, sorted by name.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.0.iter().map(|(name, bytes)| (&**name, &**bytes))
    }

    /// Lists the checksums of all files, in the format of `sha256sum --check`.
    pub(crate) fn list_checksums(&self) -> String {
        self.iter().map(|(name, bytes)| format!("{}  {name}\n", hex_digest(bytes))).collect()
    }

    /// Adds the file at `path` under its base name.
    pub(crate) fn add_file_by_base_name(&mut self, path: &Path) -> Result<()> {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        self.add_from_disk(&name, path)
    }

    /// Writes all files to `dir`, creating directories as needed.
    pub(crate) fn write(&self, dir: &Path) -> Result<()> {
        for (name, bytes) in &self.0 {
            let path = dir.join(name);
            let parent = path.parent().unwrap_or(dir);
            std::fs::create_dir_all(parent)
                .and_then(|()| std::fs::write(&path, bytes))
                .with_context(|| format!("cannot write {}", path.display()))?;
        }
        Ok(())
    }

    /// Adds the file at `path` as `name`.
    pub(crate) fn add_from_disk(&mut self, name: &str, path: &Path) -> Result<()> {
        let bytes =
            std::fs::read(path).with_context(|| format!("cannot read {}", path.display()))?;
        self.add(name, bytes);
        Ok(())
    }
}

/// Returns the hex-encoded SHA-256 digest of `bytes`.
pub(crate) fn hex_digest(bytes: &[u8]) -> String {
    let digest = Sha256::digest(bytes);
    digest.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exec;

    #[test]
    fn stray_files_are_ignored() -> Result<()> {
        let mut files = Files::default();
        for name in ["a.md", ".DS_Store", "._a.md", ".#a.md", "#a.md#", "a.md~", "Thumbs.db"] {
            files.add(&format!("课程 notes/{name}"), Vec::new());
        }
        files.add(".trunk-lock", Vec::new());
        let dir = exec::report_dir("stray-files")?;
        files.write(&dir)?;
        assert_eq!(Vec::from_iter(Files::from_dir(&dir)?.names()), ["课程 notes/a.md"]);
        Ok(())
    }
}
