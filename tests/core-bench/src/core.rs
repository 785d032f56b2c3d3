//! The interface between the benchmark loop and a Raft implementation.

/// Election timeout for both implementations, in ticks.
pub const ELECTION_TICKS: u32 = 10;
/// Heartbeat interval for both implementations, in ticks.
pub const HEARTBEAT_TICKS: u32 = 1;
/// Maximum number of in-flight appends per follower, for both implementations.
pub const MAX_INFLIGHT_APPENDS: usize = 64;
/// Maximum size of the entries in one append for both implementations, in bytes.
pub const MAX_APPEND_BYTES: u64 = 1 << 20;

/// A Raft peer and its storage.
pub trait Core {
    /// The type of the messages exchanged between peers.
    type Message;
    /// Scratch buffers shared by all peers on a host.
    type Host: Default;

    /// Creates a peer with empty storage. The voter IDs are `1..=voters`.
    fn new(id: u64, voters: u64, seed: u64) -> Self;
    /// Starts an election.
    fn campaign(&mut self);
    /// Returns whether this peer is the leader.
    fn is_leader(&self) -> bool;
    /// Proposes commands on a leader, in order.
    fn propose(&mut self, batch: impl ExactSizeIterator<Item = Vec<u8>>);
    /// Advances the peer's time by one tick.
    fn tick(&mut self);
    /// Handles a message.
    fn step(&mut self, message: Self::Message);
    /// Processes all pending work: persists state, sends messages and applies committed entries.
    fn drain(&mut self, host: &mut Self::Host, out: &mut Vec<Self::Message>, applied: &mut Applied);
    /// Returns the ID of the message's recipient.
    fn recipient(message: &Self::Message) -> u64;
    /// Compacts the log and the storage down to the last `keep` entries. The removed entries must
    /// have been applied.
    fn compact(&mut self, keep: u64);
}

/// Moves all messages to the end of `out`. If `out` is empty, swaps the vectors to avoid a copy.
pub(crate) fn move_messages<T>(messages: &mut Vec<T>, out: &mut Vec<T>) {
    if out.is_empty() {
        std::mem::swap(messages, out);
    } else {
        out.append(messages);
    }
}

/// A state machine that counts the applied commands and hashes them in order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Applied {
    /// The number of applied commands.
    pub count: u64,
    /// The hash of all commands with their indexes.
    pub hash: u64,
}

impl Applied {
    /// Counts one command and adds it to the hash. The hash is cheap both natively and in
    /// WebAssembly, because a slower one would mask the difference between the implementations.
    pub fn apply(&mut self, index: u64, data: &[u8]) {
        self.count += 1;
        let mut lanes = [self.hash, index, data.len() as u64, 0];
        let blocks = data.chunks_exact(32);
        for &byte in blocks.remainder() {
            lanes[3] = mix_into_hash(lanes[3], u64::from(byte));
        }
        for block in blocks {
            for (lane, word) in lanes.iter_mut().zip(block.chunks_exact(8)) {
                let word = word.try_into().map_or(0, u64::from_le_bytes);
                *lane = mix_into_hash(*lane, word);
            }
        }
        self.hash = lanes.into_iter().fold(0, mix_into_hash);
    }
}

/// Mixes `word` into `hash`. Multiplying by an odd factor loses no information, and the rotation
/// moves high bits down.
fn mix_into_hash(hash: u64, word: u64) -> u64 {
    (hash.rotate_left(29) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}
