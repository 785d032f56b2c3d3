//! Faults that target individual in-flight messages.

use std::collections::BTreeMap;

use cluster::rng::Rng;
use frames::{
    MessageFrame,
    action::{Action, MessageAction},
};
use types::{
    event::OutputId,
    time::{US_PER_MS, VirtualTime},
};

use super::{Reason, SoakRun};
use faults::FaultKind;

/// The `(min, max)` interval between message faults.
const FAULT_INTERVAL_RANGE_MS: (u64, u64) = (40, 400);
/// The `(min, max)` time for which a message is held or delayed.
const DELAY_RANGE_MS: (u64, u64) = (1, 1_500);

/// Identifies an in-flight message. A duplicate has the ID of its original.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct MessageKey {
    id: OutputId,
    duplicate: bool,
}

/// Holds, drops, delays and duplicates single messages.
#[derive(Debug)]
pub(super) struct MessageFaults {
    rng: Rng,
    kinds: Vec<FaultKind>,
    /// Held messages, and when to release them.
    held: BTreeMap<MessageKey, VirtualTime>,
    /// Number of times each kind of fault was injected.
    pub(super) counts: BTreeMap<FaultKind, u64>,
}

impl MessageFaults {
    pub(super) fn new(seed: u64, kinds: Vec<FaultKind>) -> Self {
        Self {
            rng: Rng::new(&("hands", seed)),
            kinds,
            held: BTreeMap::new(),
            counts: BTreeMap::new(),
        }
    }

    fn random_in_range(&mut self, range: (u64, u64)) -> u64 {
        let (min, max) = range;
        self.rng.between(min, max)
    }
}

impl SoakRun {
    /// Runs the fault phase, injecting message faults in addition to the planned ones. A simulated
    /// operator also sends commands to the regions.
    pub(super) fn run_faults(&mut self) -> Result<(), Reason> {
        if let Some(steps) = self.plan.fixed_steps.take() {
            return self.run_steps(steps);
        }
        let is_idle = self.message_faults.kinds.is_empty() && self.operator.has_no_commands();
        while !is_idle && self.now() < self.plan.until {
            let pause = self.message_faults.random_in_range(FAULT_INTERVAL_RANGE_MS) * US_PER_MS;
            self.advance_to(self.now().plus(pause).min(self.plan.until))?;
            self.chosen_steps.push((self.now(), None));
            self.inject_message_fault();
            self.end_leader_fault_if_due();
            self.issue_random_command();
            // An action can violate an invariant before time passes.
            self.check_invariants()?;
        }
        self.advance_to(self.plan.until)
    }

    /// Releases held messages that are due, and injects one new message fault.
    fn inject_message_fault(&mut self) {
        let now = self.now();
        let due: Vec<MessageKey> = self
            .message_faults
            .held
            .extract_if(.., |_, until| *until <= now)
            .map(|(key, _)| key)
            .collect();
        for key in due {
            self.act_on_message(key, MessageAction::Release);
        }
        let kind = self.message_faults.rng.pick(&self.message_faults.kinds);
        let mut messages = self.sim.conductor_mut().frame().messages;
        messages.retain(|message: &MessageFrame| message.held.is_none());
        let message = self.message_faults.rng.pick(&messages);
        let ms = self.message_faults.random_in_range(DELAY_RANGE_MS);
        let (Some(kind), Some(message)) = (kind, message) else {
            return;
        };
        let key = MessageKey { id: message.id, duplicate: message.duplicate };
        let action = match kind {
            FaultKind::HoldMessage => MessageAction::Hold,
            FaultKind::DropMessage => MessageAction::Drop,
            FaultKind::DelayMessage => MessageAction::Delay { ms },
            _ => MessageAction::Double,
        };
        if self.act_on_message(key, action) {
            *self.message_faults.counts.entry(kind).or_default() += 1;
            if action == MessageAction::Hold {
                let until = now.plus(ms * US_PER_MS);
                self.message_faults.held.insert(key, until);
            }
        }
    }

    fn act_on_message(&mut self, key: MessageKey, action: MessageAction) -> bool {
        self.try_act(Action::Message { id: key.id, duplicate: key.duplicate, action })
    }
}
