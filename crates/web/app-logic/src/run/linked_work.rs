//! The work that an embed passes to a full page which cannot read its storage. It is in the URL's
//! fragment, which no server sees.

use protocol::{lesson::Progress, link::encode_fragment};

use crate::run::memory::{decode, encode};

const PROGRESS_PREFIX: &str = "#progress=";

/// The state of a challenge, as in `#run=…&moves=3&hints=1`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LinkedMoves {
    pub(crate) recording: Vec<u8>,
    pub(crate) count: usize,
    pub(crate) hints: usize,
}

impl LinkedMoves {
    pub(crate) fn parse(recording: Vec<u8>, fragment: &str) -> Option<Self> {
        let number = |name: &str| {
            let text = fragment.split('&').find_map(|pair| pair.strip_prefix(name))?;
            text.parse::<u16>().ok().map(usize::from)
        };
        Some(Self { recording, count: number("moves=")?, hints: number("hints=").unwrap_or(0) })
    }

    pub(crate) fn to_fragment(&self) -> String {
        format!("{}&moves={}&hints={}", encode_fragment(&self.recording), self.count, self.hints)
    }
}

/// The fragment with the reader's progress in a lesson. It is empty if the step says it all.
pub(crate) fn progress_fragment(progress: &Progress) -> String {
    if progress.answers.is_empty() && progress.tasks_done == 0 {
        return String::new();
    }
    format!("{PROGRESS_PREFIX}{}", encode(progress))
}

pub(crate) fn parse_progress(fragment: &str) -> Option<Progress> {
    decode(fragment.strip_prefix(PROGRESS_PREFIX)?)
}
