//! A figure in a share link: the author's captions, followed by the payload of an ordinary link.

use serde::{Deserialize, Serialize};
use types::{codec, release::OtherRelease, time::VirtualTime};

use crate::{
    figure::{FigureStage, FigureStages, Panel},
    lesson::Text,
};

const MAGIC: &[u8] = b"RPf";
/// The byte after [`MAGIC`]. This is the first version.
const VERSION: u8 = b'g';

/// The maximum number of stages.
pub const MAX_STAGES: usize = 50;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SharedFigure {
    pub title: String,
    pub panel: Panel,
    pub stages: Vec<SharedStage>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SharedStage {
    pub at: VirtualTime,
    pub caption: String,
}

/// The parts of a link's payload.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LinkPayload {
    pub figure: Option<SharedFigure>,
    pub recording: Vec<u8>,
}

impl LinkPayload {
    /// Anything but a valid figure is taken for a recording, whose decoder reports the error.
    ///
    /// # Errors
    ///
    /// Fails if a newer release has made the figure.
    pub fn decode(bytes: &[u8]) -> Result<Self, OtherRelease> {
        if let Some([version, rest @ ..]) = bytes.strip_prefix(MAGIC) {
            OtherRelease::check(*version, VERSION..=VERSION)?;
            if let Ok((figure, recording)) = codec::decode::<(SharedFigure, Vec<u8>)>(rest)
                && figure.is_valid()
            {
                return Ok(Self { figure: Some(figure), recording });
            }
        }
        Ok(Self { figure: None, recording: bytes.to_vec() })
    }
}

impl SharedFigure {
    /// The payload of a link that shows `recording` as this figure.
    #[must_use]
    pub fn encode(&self, recording: &[u8]) -> Vec<u8> {
        [MAGIC, &[VERSION], &codec::encode(&(self, recording))].concat()
    }

    fn is_valid(&self) -> bool {
        (1..=MAX_STAGES).contains(&self.stages.len())
            && self.stages.is_sorted_by(|earlier, later| earlier.at < later.at)
    }

    #[must_use]
    pub fn to_stages(&self) -> FigureStages {
        let all = self.stages.iter().map(|stage| FigureStage {
            caption: Text::untranslated(&stage.caption),
            panel: Some(self.panel),
            ..FigureStage::default()
        });
        let mut stages = FigureStages::new(Some(Text::untranslated(&self.title)), all.collect());
        stages.times = self.stages.iter().map(|stage| stage.at).collect();
        stages
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn figure_format_is_unchanged() {
        let schema = format_schema::Schema::default().with::<Panel>().with::<SharedFigure>();
        schema.assert_unchanged("figure", VERSION.into());
    }

    #[test]
    fn later_version_is_from_newer_release() {
        let bytes = [MAGIC, &[VERSION + 1, 0]].concat();
        assert_eq!(LinkPayload::decode(&bytes), Err(OtherRelease::Newer));
    }
}
