//! One assignment of a key's reads to its writes.

use serde::{Deserialize, Serialize};

use super::{Time, Value, order::Order};

/// A value that the key held.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum State {
    Is(Value),
    /// The unknown initial value, possibly with bytes appended to it.
    Unknown,
    /// The result of appending these bytes to a value that no response has revealed yet.
    Appended(Vec<u8>),
}

/// A write and the reads that observed it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Version {
    pub(super) state: State,
    /// The first response among the later versions of the block. Only reads invoked before then can
    /// observe this version.
    pub(super) until: Time,
    pub(super) operations: Order,
}

impl Version {
    pub(super) fn new(state: State, writer: Option<u64>) -> Self {
        Self {
            state,
            until: Time::MAX,
            operations: Order { newest: writer.into_iter().collect(), earlier: 0 },
        }
    }
}

impl PartialEq for Version {
    /// Ignores `operations`, which do not affect later verdicts.
    fn eq(&self, other: &Self) -> bool {
        self.until == other.until && self.state == other.state
    }
}

/// The two times that determine how a block can be ordered relative to other blocks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Zone {
    pub(super) first_response: Time,
    pub(super) last_invocation: Time,
}

impl Zone {
    pub(super) const fn of_operation(invoked: Time, returned: Time) -> Self {
        Self { first_response: returned, last_invocation: invoked }
    }

    pub(super) fn merge(self, other: Self) -> Self {
        Self {
            first_response: self.first_response.min(other.first_response),
            last_invocation: self.last_invocation.max(other.last_invocation),
        }
    }

    pub(super) const fn must_precede(self, other: Self) -> bool {
        self.first_response < other.last_invocation
    }

    fn start(self) -> Time {
        self.first_response.min(self.last_invocation)
    }

    fn end(self) -> Time {
        self.first_response.max(self.last_invocation)
    }
}

/// Operations that are contiguous in the order: a write, the appends and compare-and-sets that
/// build on it, and the reads of each resulting version.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Block {
    pub(super) zone: Zone,
    /// Oldest first, and never empty.
    pub(super) versions: Vec<Version>,
}

impl Block {
    /// Returns the appended bytes if this block is an append that no response has observed. Such a
    /// block can still become part of another block.
    pub(super) fn unobserved_append(&self) -> Option<&[u8]> {
        match &self.versions[0].state {
            State::Appended(bytes) => Some(bytes),
            State::Is(_) | State::Unknown => None,
        }
    }

    /// Whether a read invoked at `invoked` cannot observe any block that precedes this one.
    fn hides_earlier_blocks(&self, invoked: Time) -> bool {
        self.zone.first_response < invoked && self.unobserved_append().is_none()
    }

    /// Drops the versions that no read invoked at or after `horizon` can observe.
    fn prune(&mut self, horizon: Time) {
        let obsolete = self.versions.partition_point(|version| version.until < horizon);
        if obsolete > 0 {
            let mut order = Order::default();
            for version in &self.versions[..=obsolete] {
                order.append(&version.operations);
            }
            self.versions.drain(..obsolete);
            self.versions[0].operations = order;
        }
    }
}

/// An assignment of reads to writes that is consistent with all responses so far.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Configuration {
    /// Sorted by the end of their zones, so that a check can stop at the first block that is too
    /// old to matter.
    pub(super) blocks: Vec<Block>,
    /// The pending writes that have taken effect, sorted.
    pub(super) applied: Vec<Time>,
    /// The operations of the pruned blocks.
    pruned: Order,
}

impl Configuration {
    pub(super) fn new(initial: State) -> Self {
        Self {
            blocks: vec![Block {
                zone: Zone::of_operation(0, 0),
                versions: vec![Version::new(initial, None)],
            }],
            applied: Vec::new(),
            pruned: Order::default(),
        }
    }

    pub(super) fn is_applied(&self, write: Time) -> bool {
        self.applied.binary_search(&write).is_ok()
    }

    pub(super) fn mark_applied(&mut self, write: Time) {
        let at = self.applied.partition_point(|other| *other < write);
        self.applied.insert(at, write);
    }

    /// Forgets a write that is no longer pending. Returns whether it had taken effect.
    pub(super) fn take_applied(&mut self, write: Time) -> bool {
        self.applied.binary_search(&write).map(|at| self.applied.remove(at)).is_ok()
    }

    pub(super) fn insert(&mut self, block: Block) {
        let end = block.zone.end();
        let at = self.blocks.partition_point(|other| other.zone.end() < end);
        self.blocks.insert(at, block);
    }

    /// Returns an index before which no block can be observed by a read invoked at `invoked`.
    pub(super) fn first_visible(&self, invoked: Time) -> usize {
        let mut cutoff = 0;
        for (index, block) in self.blocks.iter().enumerate().rev() {
            if block.zone.end() < cutoff {
                return index + 1;
            }
            if block.hides_earlier_blocks(invoked) {
                cutoff = cutoff.max(block.zone.last_invocation);
            }
        }
        0
    }

    /// Whether some block would have to both precede and follow a block with `zone`. `is_part`
    /// selects the indexes of the blocks that the new block would replace.
    pub(super) fn conflicts_with(&self, zone: Zone, is_part: impl Fn(usize) -> bool) -> bool {
        self.blocks
            .iter()
            .map(|block| block.zone)
            .enumerate()
            .rev()
            .take_while(|(_, other)| other.end() > zone.first_response)
            .any(|(at, other)| other.must_precede(zone) && zone.must_precede(other) && !is_part(at))
    }

    /// Drops everything that no read invoked at or after `horizon` can observe.
    pub(super) fn prune(&mut self, horizon: Time) {
        let newest = self
            .blocks
            .iter()
            .filter(|block| block.hides_earlier_blocks(horizon))
            .map(|block| block.zone)
            .max_by_key(|zone| zone.last_invocation);
        let Some(newest) = newest else {
            return;
        };
        let is_obsolete =
            |block: &mut Block| block.zone != newest && block.zone.must_precede(newest);
        let obsolete: Vec<Block> = self.blocks.extract_if(.., is_obsolete).collect();
        append_in_order(&mut self.pruned, &obsolete);
        for block in &mut self.blocks {
            block.prune(horizon);
        }
    }

    /// Returns a linearization of the responses so far.
    pub(super) fn order(&self) -> Order {
        let mut order = self.pruned.clone();
        append_in_order(&mut order, &self.blocks);
        order
    }
}

/// Appends the operations of `blocks` in a valid order. If one block must precede another and the
/// two do not conflict, its zone starts earlier.
fn append_in_order(order: &mut Order, blocks: &[Block]) {
    let mut sorted: Vec<&Block> = blocks.iter().collect();
    sorted.sort_unstable_by_key(|block| block.zone.start());
    for version in sorted.iter().flat_map(|block| &block.versions) {
        order.append(&version.operations);
    }
}
