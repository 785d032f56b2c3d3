//! A run in a file, to show it to others. It has the states and messages of the run, and which
//! lines of the code were at work, but neither the code nor where it lies. What the program printed
//! is in it only if its owner wants that.

use serde::{Deserialize, Serialize};
use trace::Timed;
use types::codec;

use crate::{RunResult, SourceFile};

/// How such a file begins.
pub const RUN_MAGIC: &[u8] = b"RPrn";
/// The version of the format.
const VERSION: u8 = 1;

/// A run from a file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedRun {
    /// The name of the test.
    pub test: String,
    /// The run, with its trace.
    pub result: RunResult,
    /// The code. Empty, unless the run is an example for everybody.
    pub files: Vec<SourceFile>,
}

/// Why a file with a run cannot be opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum UnreadableRun {
    /// Another version of the playground has saved it.
    #[error("another version of the playground has saved this run")]
    OtherVersion,
    /// The file is damaged.
    #[error("the file is damaged")]
    Damaged,
}

impl SavedRun {
    /// The content of the file.
    #[must_use]
    pub fn write(&self, has_output: bool) -> Vec<u8> {
        let mut run = self.clone();
        if !has_output {
            let lines = run.result.lines.split_inclusive(|byte| *byte == b'\n');
            run.result.lines = lines
                .filter(|line| Timed::read(line).is_some())
                .flatten()
                .copied()
                .collect();
            run.result.reason = None;
        }
        [RUN_MAGIC, &[VERSION], &codec::encode(&run)].concat()
    }

    /// Reads a file.
    ///
    /// # Errors
    ///
    /// [`UnreadableRun`].
    pub fn read(bytes: &[u8]) -> Result<Self, UnreadableRun> {
        let rest = bytes
            .strip_prefix(RUN_MAGIC)
            .ok_or(UnreadableRun::Damaged)?;
        match rest.split_first() {
            Some((&VERSION, run)) => codec::decode(run).map_err(|_| UnreadableRun::Damaged),
            Some(_) => Err(UnreadableRun::OtherVersion),
            None => Err(UnreadableRun::Damaged),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Schedule;

    #[test]
    fn a_saved_run_has_no_output_unless_its_owner_wants_that() {
        let mut result = RunResult::of_hanging(Schedule { test: 3, number: 2 }, 500);
        result.lines = b"=== RUN TestA\n{\"us\":5,\"kill\":1}\nmy secret\n".to_vec();
        result.reason = Some("my secret".to_owned());
        let run = SavedRun {
            test: "TestA".to_owned(),
            result,
            files: Vec::new(),
        };
        let file = run.write(false);
        let text = String::from_utf8_lossy(&file);
        assert!(!text.contains("secret") && text.contains("kill"));
        let read = SavedRun::read(&file).expect("a run");
        assert_eq!(
            (read.test, read.result.schedule),
            (run.test.clone(), run.result.schedule)
        );
        assert_eq!(SavedRun::read(&run.write(true)), Ok(run));
    }

    #[test]
    fn a_damaged_or_foreign_file_is_refused() {
        assert_eq!(SavedRun::read(b"RPrn"), Err(UnreadableRun::Damaged));
        assert_eq!(
            SavedRun::read(b"RPrn\x01\xff\xff"),
            Err(UnreadableRun::Damaged)
        );
        assert_eq!(
            SavedRun::read(b"RPrn\x07"),
            Err(UnreadableRun::OtherVersion)
        );
        assert_eq!(SavedRun::read(b"other"), Err(UnreadableRun::Damaged));
    }
}
