//! The snapshot payload: a region's metadata, key-value pairs and sessions at one log index. The
//! payload is transferred in chunks.
//!
//! * [`pack`] encodes the payload incrementally.
//! * [`unpack`] decodes it as the chunks arrive.

mod pack;
mod unpack;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use types::{
    codec,
    id::PeerId,
    raft::{Message, MessageBody, Snapshot},
    store::Region,
};

pub(crate) use self::{
    pack::{Chunk, Chunks, Packer},
    unpack::{Unpacked, Unpacker},
};

/// The maximum size of a payload sent inline with its Raft message. Heartbeats queue behind that
/// message, and the leader resends it if unanswered, so larger payloads are fetched in chunks.
const MAX_INLINE_BYTES: usize = 1 << 10;

/// The header stored in a Raft [`Snapshot`]. It describes the payload so that the receiver can
/// fetch it in chunks and verify it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Header {
    /// The region at the snapshot's index.
    pub(crate) region: Region,
    /// The payload size, in bytes.
    bytes: u64,
    /// The chunk size, in bytes. The last chunk may be shorter.
    chunk_bytes: u32,
    /// CRC-32 (IEEE) over the payload.
    crc: u32,
    /// The payload itself, if it is a single chunk small enough to send inline.
    inline: Option<Bytes>,
}

/// The size of a snapshot's data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SnapshotSize {
    pub chunks: u32,
    pub bytes: u64,
}

impl SnapshotSize {
    /// The size of the snapshot that `message` offers, or `None` for any other message.
    #[must_use]
    pub fn of(message: &Message) -> Option<Self> {
        let header = Header::from_message(message)?;
        Some(Self { chunks: header.chunk_count(), bytes: header.bytes() })
    }
}

impl Header {
    pub(crate) fn new(region: Region, payload: &Chunks) -> Self {
        Self {
            region,
            bytes: payload.bytes(),
            chunk_bytes: payload.chunk_bytes(),
            crc: payload.crc(),
            inline: payload.single_chunk().filter(|bytes| bytes.len() <= MAX_INLINE_BYTES).cloned(),
        }
    }

    pub(crate) fn encode(&self) -> Bytes {
        codec::encode(self).into()
    }

    /// Decodes a header. Returns `None` if it is malformed or inconsistent.
    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        let header: Self = codec::decode(bytes).ok()?;
        if header.bytes == 0 || header.chunk_bytes == 0 {
            return None;
        }
        if header.chunk_count_u64() >= u64::from(u32::MAX) {
            return None;
        }
        let is_inline_valid = header
            .inline
            .as_ref()
            .is_none_or(|inline| header.is_valid_chunk(0, inline) && header.chunk_count() == 1);
        is_inline_valid.then_some(header)
    }

    /// Decodes the header in a Raft snapshot message.
    pub(crate) fn from_message(message: &Message) -> Option<Self> {
        match &message.body {
            MessageBody::Snapshot { snapshot } => Self::decode(&snapshot.data),
            _ => None,
        }
    }

    pub(crate) const fn bytes(&self) -> u64 {
        self.bytes
    }

    const fn chunk_count_u64(&self) -> u64 {
        self.bytes.div_ceil(self.chunk_bytes as u64)
    }

    pub(crate) fn chunk_count(&self) -> u32 {
        u32::try_from(self.chunk_count_u64()).unwrap_or(u32::MAX)
    }

    /// Takes the inline payload, if there is one.
    pub(crate) fn take_inline(&mut self) -> Option<Bytes> {
        self.inline.take()
    }

    /// Whether `bytes` has the expected length for the `nth` chunk.
    pub(crate) fn is_valid_chunk(&self, nth: u32, bytes: &[u8]) -> bool {
        let begin = u64::from(nth) * u64::from(self.chunk_bytes);
        let end = self.bytes.min(begin + u64::from(self.chunk_bytes));
        begin < end && end - begin == bytes.len() as u64
    }

    /// Whether the receiver `to` is a peer of the header's region, and all of that region's peers
    /// are in `snapshot`'s configuration.
    pub(crate) fn matches_membership(&self, snapshot: &Snapshot, to: PeerId) -> bool {
        let conf_state = &snapshot.conf_state;
        self.region.peer(to).is_some()
            && self.region.peers.iter().all(|peer| conf_state.contains(peer.id))
            && conf_state.contains(to)
    }
}

#[cfg(test)]
mod tests {
    use types::{id::RegionId, store::RegionEpoch};

    use super::*;

    fn header(bytes: usize, chunk_bytes: u32) -> Header {
        let region = Region {
            id: RegionId::new(1),
            start: Bytes::new(),
            end: Bytes::new(),
            epoch: RegionEpoch::default(),
            peers: Vec::new(),
        };
        Header::new(region, &Chunks::from_bytes(&vec![7; bytes], chunk_bytes))
    }

    #[test]
    fn chunk_with_wrong_index_or_length_is_invalid() {
        for (bytes, chunk_bytes, lengths) in
            [(1, 1, vec![1]), (10, 4, vec![4, 4, 2]), (8, 4, vec![4, 4]), (3, 4, vec![3])]
        {
            let header = header(bytes, chunk_bytes);
            assert_eq!(header.chunk_count() as usize, lengths.len());
            for nth in 0..5 {
                let is_chunk = |len: &usize| header.is_valid_chunk(nth, &vec![7; *len]);
                let found: Vec<usize> = (0..6).filter(is_chunk).collect();
                let expected = lengths.get(nth as usize).copied();
                assert_eq!(found, Vec::from_iter(expected), "{nth} of {bytes}");
            }
        }
    }

    #[test]
    fn small_single_chunk_payload_is_inlined() {
        assert!(header(8, 8).inline.is_some());
        assert!(header(9, 8).inline.is_none());
        assert!(header(MAX_INLINE_BYTES + 1, 1 << 20).inline.is_none());
    }

    #[test]
    fn inconsistent_header_is_rejected() {
        let valid = header(9, 8);
        let read = |header: &Header| Header::decode(&header.encode());
        assert_eq!(read(&valid), Some(valid.clone()));
        let changes: [fn(&mut Header); 6] = [
            |header| header.bytes = 0,
            |header| header.chunk_bytes = 0,
            |header| (header.bytes, header.chunk_bytes) = (u64::MAX, 1),
            |header| (header.bytes, header.chunk_bytes) = (u32::MAX.into(), 1),
            |header| header.inline = Some(vec![7; 8].into()),
            |header| header.inline = Some(vec![7; 9].into()),
        ];
        for (nth, change) in changes.iter().enumerate() {
            let mut changed = valid.clone();
            change(&mut changed);
            assert_eq!(read(&changed), None, "{nth}");
        }
    }
}
