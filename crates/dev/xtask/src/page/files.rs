//! The files of a built page, in memory. A server can only serve these.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::{Context, Result};

/// Files by their path relative to the page's address, with `/` between folders.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Files(BTreeMap<String, Vec<u8>>);

impl Files {
    /// Adds a file, or replaces it.
    pub(crate) fn add(&mut self, name: &str, bytes: Vec<u8>) {
        self.0.insert(name.to_owned(), bytes);
    }

    /// One file's bytes.
    pub(crate) fn get(&self, name: &str) -> Option<&[u8]> {
        self.0.get(name).map(Vec::as_slice)
    }

    /// The names of all files, in order.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// All files with their names, in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.0.iter().map(|(name, bytes)| (&**name, &**bytes))
    }

    /// The names of files that differ, or that only one side has.
    pub(crate) fn differences(&self, other: &Self) -> Vec<String> {
        let names: BTreeSet<&String> = self.0.keys().chain(other.0.keys()).collect();
        let differ = |name: &&&String| self.0.get(**name) != other.0.get(**name);
        names
            .iter()
            .filter(differ)
            .map(|name| (*name).clone())
            .collect()
    }

    /// Adds a file under its own name.
    pub(crate) fn copy_file(&mut self, path: &Path) -> Result<()> {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        self.read(&name, path)
    }

    /// Adds a folder under its own name.
    pub(crate) fn copy_folder(&mut self, path: &Path) -> Result<()> {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        self.read_folder(&format!("{name}/"), path)
    }

    /// Adds everything in a folder.
    pub(crate) fn copy_all(&mut self, path: &Path) -> Result<()> {
        self.read_folder("", path)
    }

    /// Writes all files into an empty or new folder.
    pub(crate) fn write(&self, folder: &Path) -> Result<()> {
        for (name, bytes) in &self.0 {
            let path = folder.join(name);
            let parent = path.parent().unwrap_or(folder);
            std::fs::create_dir_all(parent)
                .and_then(|()| std::fs::write(&path, bytes))
                .with_context(|| format!("cannot write {}", path.display()))?;
        }
        Ok(())
    }

    fn read_folder(&mut self, prefix: &str, folder: &Path) -> Result<()> {
        let cannot = || format!("cannot read {}", folder.display());
        for entry in std::fs::read_dir(folder).with_context(cannot)? {
            let entry = entry.with_context(cannot)?;
            let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
            if entry.path().is_dir() {
                self.read_folder(&format!("{name}/"), &entry.path())?;
            } else {
                self.read(&name, &entry.path())?;
            }
        }
        Ok(())
    }

    /// Adds a file under another name.
    pub(crate) fn read(&mut self, name: &str, path: &Path) -> Result<()> {
        let bytes =
            std::fs::read(path).with_context(|| format!("cannot read {}", path.display()))?;
        self.add(name, bytes);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_that_differ_or_that_one_side_lacks_are_named() {
        let of = |files: &[(&str, &str)]| {
            let mut all = Files::default();
            for (name, text) in files {
                all.add(name, text.as_bytes().to_vec());
            }
            all
        };
        let ours = of(&[("a", "1"), ("b", "1"), ("c", "1")]);
        let theirs = of(&[("a", "1"), ("b", "2"), ("d", "1")]);
        assert_eq!(ours.differences(&theirs), ["b", "c", "d"]);
        assert!(ours.differences(&ours).is_empty());
    }
}
