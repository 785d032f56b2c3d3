//! Reads the files that the user names.

use std::{fs::File, io::Read as _, path::Path};

use anyhow::{Context, Result};

/// The page cannot write a larger file, because WebAssembly has 32-bit addresses.
const MAX_GIBIBYTES: u64 = 2;

/// Reads a recording, a scenario or exported disks.
pub(crate) fn read(path: &Path) -> Result<Vec<u8>> {
    let bytes = read_up_to(path, MAX_GIBIBYTES << 30)?;
    let file = path.display();
    bytes.with_context(|| format!("{file} is too large; the limit is {MAX_GIBIBYTES} GiB"))
}

/// Returns `None` if the file has more than `limit` bytes.
pub(crate) fn read_up_to(path: &Path, limit: u64) -> Result<Option<Vec<u8>>> {
    let read = || {
        let file = File::open(path)?;
        if file.metadata()?.len() > limit {
            return Ok(None);
        }
        // A pipe has no length.
        let mut bytes = Vec::new();
        let length = file.take(limit + 1).read_to_end(&mut bytes)?;
        anyhow::Ok((length as u64 <= limit).then_some(bytes))
    };
    read().with_context(|| format!("cannot read {}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_past_the_limit_is_refused() {
        let file = tempfile::NamedTempFile::new().expect("failed to create temp file");
        let resize = |bytes| file.as_file().set_len(bytes).expect("failed to resize temp file");
        resize(10);
        assert_eq!(read_up_to(file.path(), 10).ok(), Some(Some(vec![0; 10])));
        assert_eq!(read_up_to(file.path(), 9).ok(), Some(None));
        resize((MAX_GIBIBYTES << 30) + 1);
        let error = read(file.path()).map(|bytes| bytes.len()).expect_err("must fail");
        assert!(error.to_string().ends_with("the limit is 2 GiB"), "{error}");
    }
}
