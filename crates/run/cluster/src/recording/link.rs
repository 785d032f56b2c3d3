//! A compact recording format for share links. It contains the compressed settings, seed and
//! external inputs, but no output hashes. The final run hash verifies the replay.

use std::borrow::Cow;

use frames::action::Action;
use miniz_oxide::{deflate::compress_to_vec, inflate::decompress_to_vec_with_limit};

use super::{
    ExternalInput, MAX_CHUNK_BYTES, Record, RecordedInput, Recording, RecordingError,
    RecordingIndex, encode_chunk,
};

const MAGIC: [u8; 4] = *b"RPln";
/// The maximum compression level.
const COMPRESSION_LEVEL: u8 = 10;

pub(crate) fn compress_link(bytes: &[u8]) -> Vec<u8> {
    [&MAGIC[..], &compress_to_vec(bytes, COMPRESSION_LEVEL)].concat()
}

impl Recording {
    /// Encodes the recording for a share link. Decode it with [`Recording::decode_any`].
    #[must_use]
    pub fn encode_link(&self) -> Vec<u8> {
        compress_link(&self.encode())
    }

    /// Encodes the recording as chunks, omitting the output hashes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        let mut index = RecordingIndex::default();
        for segment in &self.segments {
            let mut records =
                vec![Record::start(segment.engine_version, segment.start_hash, &segment.saved)];
            records.extend(segment.inputs.iter().cloned().map(Record::Input));
            records.push(Record::Checkpoint(segment.end));
            bytes.extend(encode_chunk(segment.segment, 0, &index.share(segment.segment, records)));
        }
        bytes
    }

    /// Appends actions to the end of the recording. They must be valid in the final state of the
    /// cluster.
    #[must_use]
    pub fn append_actions(mut self, actions: Vec<Action>) -> Self {
        if let Some(segment) = self.segments.last_mut() {
            let at = segment.end.position();
            segment.inputs.extend(
                actions
                    .into_iter()
                    .map(|action| RecordedInput { at, input: ExternalInput::Act(action) }),
            );
        }
        self
    }

    /// Decodes a recording in either the chunk format or the share link format.
    pub fn decode_any(bytes: &[u8]) -> Result<Self, RecordingError> {
        Self::decode(&Self::decompress_link(bytes, MAX_CHUNK_BYTES)?)
    }

    /// Converts a recording from the compressed share link format to the chunk format. The result
    /// may be at most `limit` bytes. Input in any other format is returned unchanged.
    pub fn decompress_link(bytes: &[u8], limit: usize) -> Result<Cow<'_, [u8]>, RecordingError> {
        let Some(packed) = bytes.strip_prefix(&MAGIC) else {
            return Ok(Cow::Borrowed(bytes));
        };
        let unpacked = decompress_to_vec_with_limit(packed, limit)
            .map_err(|_| RecordingError::NotARecording { at: 0 })?;
        Ok(Cow::Owned(unpacked))
    }
}
