//! Notices changed sources of the page by the modification times of the files.

use std::collections::hash_map::DefaultHasher;
use std::hash::{Hash, Hasher};
use std::path::Path;
use std::time::SystemTime;

use super::WatchSection;

/// A number that changes with the times, sizes and names of all sources below `root`.
pub(crate) fn fingerprint(root: &Path, watch: &WatchSection) -> u64 {
    let mut hasher = DefaultHasher::new();
    let ignored: Vec<_> = watch.ignore.iter().map(|path| root.join(path)).collect();
    for path in &watch.watch {
        add(&root.join(path), &ignored, &mut hasher);
    }
    hasher.finish()
}

fn add(path: &Path, ignored: &[std::path::PathBuf], hasher: &mut DefaultHasher) {
    // A file that disappears now is noticed by the next call.
    let Ok(metadata) = path.metadata() else {
        return;
    };
    if ignored.iter().any(|ignored| ignored == path) {
        return;
    }
    if metadata.is_dir() {
        let entries = std::fs::read_dir(path).into_iter().flatten().flatten();
        let mut paths: Vec<_> = entries.map(|entry| entry.path()).collect();
        paths.sort();
        for path in paths {
            add(&path, ignored, hasher);
        }
    } else {
        let time = metadata.modified().unwrap_or(SystemTime::UNIX_EPOCH);
        (path, metadata.len(), time).hash(hasher);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_a_changed_and_a_lost_source_are_noticed_and_ignored_ones_are_not() {
        let root = std::env::temp_dir().join(format!("xtask-watch-{}", std::process::id()));
        let write = |name: &str, text: &str| {
            std::fs::create_dir_all(root.join(name).parent().expect("a folder")).expect("made");
            std::fs::write(root.join(name), text).expect("written");
        };
        write("src/a", "a");
        write("src/tool/b", "b");
        let watch = WatchSection {
            watch: vec!["src".into(), "absent".into()],
            ignore: vec!["src/tool".into()],
        };
        let first = fingerprint(&root, &watch);
        write("src/tool/b", "longer");
        assert_eq!(fingerprint(&root, &watch), first);
        write("src/a", "longer");
        let second = fingerprint(&root, &watch);
        write("src/c", "");
        let third = fingerprint(&root, &watch);
        std::fs::remove_file(root.join("src/a")).expect("it was there");
        let all = [first, second, third, fingerprint(&root, &watch)];
        std::fs::remove_dir_all(&root).expect("it was there");
        for (at, one) in all.iter().enumerate() {
            assert!(!all[..at].contains(one), "{all:?}");
        }
    }
}
