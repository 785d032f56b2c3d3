//! Hashes crate sources. Build scripts use the hash as a compatibility version.

use std::{
    fs,
    hash::Hasher,
    path::{Path, PathBuf},
};

/// An FNV-1a hasher, used because it is simple and gives the same result on every machine.
struct Fnv(u64);

impl Hasher for Fnv {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3);
        }
    }
}

fn collect_source_paths(dir: &Path, paths: &mut Vec<PathBuf>) -> std::io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path.is_dir() {
            collect_source_paths(&path, paths)?;
        } else if path.extension().is_some_and(|extension| extension == "rs" || extension == "toml")
        {
            paths.push(path);
        }
    }
    Ok(())
}

/// Sets the compile-time environment variable `variable` to the source hash of `crates`, which are
/// paths under `crates/`.
pub(crate) fn export_hash_as_env(variable: &str, crates: &[&str]) -> std::io::Result<()> {
    let mut paths = Vec::new();
    for name in crates {
        let dir = Path::new("../..").join(name);
        println!("cargo::rerun-if-changed={}", dir.display());
        collect_source_paths(&dir, &mut paths)?;
    }
    paths.sort();
    let mut hasher = Fnv(0xcbf2_9ce4_8422_2325);
    for path in paths {
        hasher.write(path.to_string_lossy().as_bytes());
        hasher.write(&fs::read(&path)?);
    }
    println!("cargo::rustc-env={variable}={:016x}", hasher.finish());
    Ok(())
}
