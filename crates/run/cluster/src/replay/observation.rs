//! What the stores do during a replay. It is collected only while an operation is being traced.

use types::{
    id::StoreId,
    io::{Delivered, Output},
};

use super::Replayer;
use crate::round::{Delivery, StoreRequest};

#[derive(Debug)]
pub(super) enum Observation {
    Call(Box<Call>),
    Crash(StoreId),
}

/// The inputs that a store handled in one round, and its output.
#[derive(Debug)]
pub(super) struct Call {
    pub(super) store: StoreId,
    pub(super) is_boot: bool,
    pub(super) inputs: Vec<Delivered>,
    pub(super) output: Output,
}

impl Call {
    pub(super) fn new(delivery: &Delivery, output: &Output) -> Self {
        let inputs = match &delivery.request {
            StoreRequest::Boot { .. } => Vec::new(),
            StoreRequest::Handle(envelope) => envelope.inputs.clone(),
        };
        Self {
            store: delivery.store,
            is_boot: matches!(delivery.request, StoreRequest::Boot { .. }),
            inputs,
            output: output.clone(),
        }
    }
}

impl Replayer<'_> {
    pub(super) fn start_observing(&mut self) {
        self.observations.get_or_insert_default();
    }

    /// Takes the observations whose round is over. A call whose output is overdue stays.
    pub(super) fn take_observations(&mut self) -> Vec<Observation> {
        let is_open = self.conductor.is_round_open();
        let Some(observations) = self.observations.as_mut().filter(|_| !is_open) else {
            return Vec::new();
        };
        observations
            .extract_if(.., |observation| match observation {
                Observation::Call(call) => !self.late.contains_key(&call.store),
                Observation::Crash(_) => true,
            })
            .collect()
    }

    /// Notes a crash. If it discards the store's last output, that call had no effect.
    pub(super) fn observe_crash(&mut self, store: StoreId, discards_output: bool) {
        let Some(observations) = &mut self.observations else {
            return;
        };
        if discards_output {
            observations.retain(|observation| match observation {
                Observation::Call(call) => call.store != store,
                Observation::Crash(_) => true,
            });
        }
        observations.push(Observation::Crash(store));
    }
}
