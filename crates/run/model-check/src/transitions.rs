//! Runs the steps of single peers, and caches their results.
//!
//! A peer is deterministic, and the same step of the same peer occurs in thousands of states of the
//! group. The cache lets the search run the Raft code only once for all of them.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use ahash::AHashMap;
use raft::ReadState;
use types::codec;
use types::raft::{Message, ReadId, SingleChange};

use crate::host::{Host, Output};
use crate::interner::Interner;
use crate::violation::Violation;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct HostId(u32);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct MessageId(u32);

/// Something that happens to one peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Event {
    Receive(MessageId),
    CompleteWrite,
    ElectionTimeout,
    HeartbeatTimeout,
    Propose,
    ProposeChange(&'static [SingleChange]),
    Read(ReadId),
    Crash,
}

/// The result of an [`Event`].
pub(crate) struct Transition {
    /// The peer after the event.
    pub(crate) host: HostId,
    pub(crate) sent: Vec<MessageId>,
    pub(crate) reads: Vec<ReadState>,
}

pub(crate) struct Transitions {
    hosts: Interner<Host>,
    messages: Interner<Message>,
    cache: AHashMap<(HostId, Event), Result<Arc<Transition>, Violation>>,
}

impl Transitions {
    pub(crate) fn new() -> Self {
        Self { hosts: Interner::new(), messages: Interner::new(), cache: AHashMap::new() }
    }

    pub(crate) fn host(&self, id: HostId) -> &Host {
        &self.hosts[id.0]
    }

    pub(crate) fn message(&self, id: MessageId) -> &Message {
        &self.messages[id.0]
    }

    pub(crate) fn add_host(&mut self, host: Host) -> HostId {
        HostId(self.hosts.intern(host.hash(), host))
    }

    fn add_message(&mut self, message: Message) -> MessageId {
        MessageId(self.messages.intern(codec::hash_of(&message), message))
    }

    /// Returns the result of `event` on the peer `host`.
    pub(crate) fn get(&mut self, host: HostId, event: Event) -> Result<Arc<Transition>, Violation> {
        if let Some(result) = self.cache.get(&(host, event)) {
            return result.clone();
        }
        // A failed assertion in the Raft code should produce a counterexample too.
        let result = catch_unwind(AssertUnwindSafe(|| self.run(host, event).map(Arc::new)))
            .unwrap_or(Err(Violation::Panic));
        self.cache.insert((host, event), result.clone());
        result
    }

    fn run(&mut self, before: HostId, event: Event) -> Result<Transition, Violation> {
        let mut host = self.host(before).clone();
        let mut output = Output::default();
        match event {
            Event::Receive(message) => host.receive(self.message(message).clone())?,
            Event::CompleteWrite => host.complete_write(&mut output),
            Event::ElectionTimeout | Event::HeartbeatTimeout => host.fire_timer(),
            Event::Propose => host.propose(),
            Event::ProposeChange(steps) => host.propose_change(steps),
            Event::Read(id) => host.read(id),
            Event::Crash => host.crash()?,
        }
        host.process_readys(&mut output)?;
        match event {
            Event::Crash => {}
            Event::Receive(message) => {
                host.check_step(self.host(before), Some(self.message(message)), &output)?;
            }
            _ => host.check_step(self.host(before), None, &output)?,
        }
        Ok(Transition {
            host: self.add_host(host),
            sent: output.messages.into_iter().map(|message| self.add_message(message)).collect(),
            reads: output.reads,
        })
    }
}
