//! Decodes the payload of a snapshot chunk by chunk.

use bytes::Bytes;
use types::{
    codec,
    id::ClientId,
    store::{ColumnFamily, Region},
};

use super::Header;
use crate::{data::Data, rows::Session, sessions::Sessions};

/// A decoded snapshot payload: the region's metadata, key-value data and client sessions.
pub(crate) struct Unpacked {
    pub(crate) region: Region,
    pub(crate) data: Data,
    pub(crate) sessions: Sessions,
}

/// A column family, key and value, borrowed from the encoded payload.
type RawPair<'a> = (ColumnFamily, &'a [u8], &'a [u8]);

/// A streaming payload decoder. Each pair is decoded as soon as it is complete, but the checksum
/// can be verified only at the end.
#[derive(Debug, Clone, Default)]
pub(crate) struct Unpacker {
    crc: crc32fast::Hasher,
    /// Received bytes that are not decoded yet.
    unread: Vec<u8>,
    /// The region metadata and the number of pairs left to decode, or `None` until the start of the
    /// payload has been decoded.
    prefix: Option<(Region, u64)>,
    data: Data,
    /// Whether a pair is outside the region's range.
    has_stray_key: bool,
}

impl Unpacker {
    /// Consumes the next bytes of the payload.
    pub(crate) fn feed(&mut self, bytes: &[u8]) {
        self.crc.update(bytes);
        self.unread.extend_from_slice(bytes);
        let unread = std::mem::take(&mut self.unread);
        let read = unread.len() - self.decode_pairs(&unread).len();
        self.unread = unread;
        self.unread.drain(..read);
    }

    /// Decodes all complete pairs and returns the remaining bytes. Invalid bytes are never
    /// consumed, so a corrupt payload never completes.
    fn decode_pairs<'a>(&mut self, mut bytes: &'a [u8]) -> &'a [u8] {
        if self.prefix.is_none() {
            let Ok((prefix, rest)) = postcard::take_from_bytes(bytes) else {
                return bytes;
            };
            self.prefix = Some(prefix);
            bytes = rest;
        }
        let Some((region, left)) = &mut self.prefix else {
            return bytes;
        };
        while *left > 0 {
            let Ok((pair, rest)) = postcard::take_from_bytes::<RawPair<'_>>(bytes) else {
                return bytes;
            };
            let (cf, key, value) = pair;
            self.has_stray_key |= !region.contains(key);
            self.data.load(cf, &Bytes::copy_from_slice(key), Bytes::copy_from_slice(value));
            *left -= 1;
            bytes = rest;
        }
        bytes
    }

    fn sessions(&self) -> Option<Vec<(ClientId, Session)>> {
        let has_all_pairs = matches!(self.prefix, Some((_, 0)));
        if !has_all_pairs {
            return None;
        }
        codec::decode(&self.unread).ok()
    }

    /// Whether the received bytes are the complete payload that `header` describes, and all pairs
    /// are in the region's range.
    pub(crate) fn is_valid(&self, header: &Header) -> bool {
        let Some((region, _)) = &self.prefix else {
            return false;
        };
        let is_nonempty = region.end.is_empty() || region.start < region.end;
        let is_valid_region = *region == header.region && is_nonempty && !self.has_stray_key;
        let is_intact = self.crc.clone().finalize() == header.crc;
        is_intact && is_valid_region && self.sessions().is_some()
    }

    /// Returns the decoded state, or `None` if the payload is incomplete.
    pub(crate) fn finish(self) -> Option<Unpacked> {
        let mut sessions = Sessions::default();
        for (client, session) in self.sessions()? {
            sessions.load(client, session);
        }
        let (region, _) = self.prefix?;
        Some(Unpacked { region, data: self.data, sessions })
    }
}

#[cfg(test)]
mod tests {
    use types::{id::RegionId, store::RegionEpoch};

    use super::{
        super::{Chunks, Packer},
        *,
    };

    fn region(start: &'static str) -> Region {
        Region {
            id: RegionId::new(1),
            start: Bytes::from_static(start.as_bytes()),
            end: Bytes::new(),
            epoch: RegionEpoch::default(),
            peers: Vec::new(),
        }
    }

    fn sample_state() -> (Data, Sessions) {
        let (mut data, mut sessions) = (Data::default(), Sessions::default());
        for n in 0..300_u32 {
            let key = Bytes::from(format!("{n:03}"));
            let value = vec![b'v'; (n as usize * 7) % 400].into();
            data.put(ColumnFamily::Default, &key, value);
            data.put(ColumnFamily::Write, &key, key.clone());
        }
        let result = types::store::CommandResult::Put;
        sessions.record(ClientId::new(4), 9, result);
        (data, sessions)
    }

    /// Encodes a region's payload and returns it with the number of steps taken.
    fn pack(region: &Region, chunk_bytes: u32) -> (Chunks, u32) {
        let (mut data, sessions) = sample_state();
        let mut packer = Packer::new(region, &data, &sessions, chunk_bytes);
        // A change made after the packer was created must not appear in the snapshot.
        data.delete(ColumnFamily::Default, &Bytes::from_static(b"299"));
        let mut steps = 1;
        loop {
            match packer.step(chunk_bytes.into()) {
                Some(chunks) => return (chunks, steps),
                None => steps += 1,
            }
        }
    }

    fn unpack(header: &Header, payload: &Chunks) -> Unpacker {
        let mut unpacker = Unpacker::default();
        for nth in 0..header.chunk_count() {
            let chunk = payload.get(nth).expect("chunk should exist");
            assert_eq!(chunk.crc, crc32fast::hash(&chunk.bytes));
            let chunk = &chunk.bytes;
            assert!(header.is_valid_chunk(nth, chunk));
            assert!(!unpacker.is_valid(header), "before chunk {nth}");
            unpacker.feed(chunk);
        }
        unpacker
    }

    #[test]
    fn incrementally_encoded_payload_round_trips() {
        let (data, sessions) = sample_state();
        for (chunk_bytes, steps) in [(1, 600), (100, 200), (4_096, 12), (1 << 20, 1)] {
            let (payload, steps_taken) = pack(&region(""), chunk_bytes);
            assert!(steps_taken >= steps, "{steps_taken} steps");
            let header = Header::new(region(""), &payload);
            let unpacker = unpack(&header, &payload);
            assert!(unpacker.is_valid(&header));
            let Unpacked { region: found, data: pairs, sessions: clients } =
                unpacker.finish().expect("payload should be complete");
            assert_eq!((found, pairs.hash()), (region(""), data.hash()));
            assert!(pairs.iter().eq(data.iter()));
            assert!(clients.iter().eq(sessions.iter()));
        }
    }

    #[test]
    fn payload_matches_postcard_encoding() {
        let (data, sessions) = sample_state();
        let pairs: Vec<_> = data.iter().collect();
        let sessions: Vec<_> = sessions.iter().collect();
        let expected = codec::encode(&(region(""), pairs, sessions));
        let (payload, _) = pack(&region(""), 1 << 20);
        assert_eq!(payload.single_chunk().expect("payload should be a single chunk"), &expected);
        assert_eq!(payload.crc(), crc32fast::hash(&expected));
    }

    #[test]
    fn corrupt_or_out_of_range_payload_is_rejected() {
        let (payload, _) = pack(&region(""), 1 << 20);
        let header = Header::new(region(""), &payload);
        let intact = payload.single_chunk().expect("payload should be a single chunk").to_vec();
        for at in (0..intact.len()).step_by(101) {
            let mut damaged = intact.clone();
            damaged[at] ^= 1 << (at % 8);
            let mut unpacker = Unpacker::default();
            unpacker.feed(&damaged);
            assert!(!unpacker.is_valid(&header), "byte {at}");
        }
        let (payload, _) = pack(&region("1"), 1 << 20);
        let header = Header::new(region("1"), &payload);
        assert!(!unpack(&header, &payload).is_valid(&header));
    }

    #[test]
    fn trailing_bytes_are_rejected() {
        let (payload, _) = pack(&region(""), 1 << 20);
        let mut longer = payload.single_chunk().expect("payload should be a single chunk").to_vec();
        longer.push(0);
        let payload = Chunks::from_bytes(&longer, 1 << 20);
        let header = Header::new(region(""), &payload);
        assert!(!unpack(&header, &payload).is_valid(&header));
    }
}
