//! A single-threaded event loop for Raft groups. A peer is scheduled when it receives input.

use std::collections::VecDeque;

use crate::cases::{Case, Work};
use crate::core::{Applied, Core};

/// The size of a command in bytes.
const COMMAND_BYTES: usize = 128;
/// Number of entries between log compactions.
const COMPACTION_INTERVAL: usize = 1_024;
/// Number of entries retained after a compaction.
const RETAINED_ENTRIES: u64 = 64;

/// The peers of a benchmark case, ordered by Raft group. The first peer of a group is its leader.
pub struct Cluster<C: Core> {
    case: &'static Case,
    peers: Vec<C>,
    applied: Vec<Applied>,
    /// Indexes of the peers that have pending work. Each peer appears at most once.
    run_queue: VecDeque<usize>,
    is_queued: Vec<bool>,
    /// Outgoing message buffer, reused to avoid an allocation per peer.
    out: Vec<C::Message>,
    host: C::Host,
    proposed: u64,
    /// The number of entries proposed per group since the last compaction.
    uncompacted: usize,
}

impl<C: Core> Cluster<C> {
    /// Starts all peers and makes the first one of each group its leader.
    ///
    /// # Panics
    ///
    /// Panics if the first peer of a group does not become its leader.
    #[must_use]
    pub fn new(case: &'static Case) -> Self {
        let count = case.groups * case.voters;
        let peer = |index: usize| {
            let id = (index % case.voters) as u64 + 1;
            C::new(id, case.voters as u64, index as u64 + 1)
        };
        let mut cluster = Self {
            case,
            peers: (0..count).map(peer).collect(),
            applied: vec![Applied::default(); count],
            run_queue: VecDeque::with_capacity(count),
            is_queued: vec![false; count],
            out: Vec::new(),
            host: C::Host::default(),
            proposed: 0,
            uncompacted: 0,
        };
        for leader in cluster.leader_indexes() {
            cluster.peers[leader].campaign();
            cluster.schedule_peer(leader);
        }
        cluster.run_until_idle();
        let elected = cluster.leader_indexes().all(|leader| cluster.peers[leader].is_leader());
        assert!(elected, "the first peer of each group should be the leader");
        cluster
    }

    fn leader_indexes(&self) -> impl Iterator<Item = usize> + use<C> {
        (0..self.peers.len()).step_by(self.case.voters)
    }

    /// Runs one pass: submits each group's work and runs until all peers are idle.
    pub fn run_pass(&mut self) {
        match self.case.work {
            Work::Propose(batch) => {
                for leader in self.leader_indexes() {
                    let first = self.proposed;
                    self.proposed += batch as u64;
                    self.peers[leader].propose(Commands { next: first, remaining: batch });
                    self.schedule_peer(leader);
                }
                self.uncompacted += batch;
            }
            Work::Tick => self.tick_all(),
        }
        self.run_until_idle();
        if self.uncompacted >= COMPACTION_INTERVAL {
            self.uncompacted = 0;
            for peer in &mut self.peers {
                peer.compact(RETAINED_ENTRIES);
            }
        }
    }

    fn tick_all(&mut self) {
        for index in 0..self.peers.len() {
            self.peers[index].tick();
            self.schedule_peer(index);
        }
    }

    fn schedule_peer(&mut self, index: usize) {
        if !std::mem::replace(&mut self.is_queued[index], true) {
            self.run_queue.push_back(index);
        }
    }

    fn run_until_idle(&mut self) {
        let mut out = std::mem::take(&mut self.out);
        while let Some(index) = self.run_queue.pop_front() {
            self.is_queued[index] = false;
            let applied = &mut self.applied[index];
            self.peers[index].drain(&mut self.host, &mut out, applied);
            let group = index - index % self.case.voters;
            for message in out.drain(..) {
                let to = group + C::recipient(&message) as usize - 1;
                self.peers[to].step(message);
                self.schedule_peer(to);
            }
        }
        self.out = out;
    }

    /// Ticks once more, so that a heartbeat carries the last commit index to raft-rs's followers.
    /// Returns the total number of applied commands, counted once per group, and their hash.
    ///
    /// # Panics
    ///
    /// Panics if two peers of a group applied different commands.
    #[must_use]
    pub fn finish(mut self) -> Applied {
        self.tick_all();
        self.run_until_idle();
        let mut total = Applied::default();
        for group in self.applied.chunks(self.case.voters) {
            let first = group[0];
            assert!(group.iter().all(|peer| *peer == first), "{group:?}");
            let count = total.count + first.count;
            total.apply(first.count, &first.hash.to_le_bytes());
            total.count = count;
        }
        total
    }
}

/// An iterator of distinct commands.
struct Commands {
    next: u64,
    remaining: usize,
}

impl Iterator for Commands {
    type Item = Vec<u8>;

    fn next(&mut self) -> Option<Vec<u8>> {
        self.remaining = self.remaining.checked_sub(1)?;
        let mut command = vec![0x5a; COMMAND_BYTES];
        command[..8].copy_from_slice(&self.next.to_le_bytes());
        self.next += 1;
        Some(command)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.remaining, Some(self.remaining))
    }
}

impl ExactSizeIterator for Commands {}
