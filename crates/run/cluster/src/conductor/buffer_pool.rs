//! Pools allocations, because the conductor runs thousands of rounds per second.

use types::io::{Delivered, Output};

use crate::round::{Delivery, Round, StoreRequest};

/// The maximum number of pooled buffers of each kind. Most rounds involve fewer stores than this.
const MAX_POOLED_BUFFERS: usize = 8;

/// Empty buffers available for reuse.
#[derive(Debug, Clone, Default)]
pub(super) struct BufferPool {
    #[expect(clippy::vec_box, reason = "the boxes are what is being reused")]
    outputs: Vec<Box<Output>>,
    inputs: Vec<Vec<Delivered>>,
    deliveries: Vec<Delivery>,
}

impl BufferPool {
    pub(super) fn take_output(&mut self) -> Box<Output> {
        self.outputs.pop().unwrap_or_default()
    }

    pub(super) fn take_inputs(&mut self) -> Vec<Delivered> {
        self.inputs.pop().unwrap_or_default()
    }

    pub(super) fn take_deliveries(&mut self) -> Vec<Delivery> {
        std::mem::take(&mut self.deliveries)
    }

    pub(super) fn recycle_output(&mut self, mut output: Box<Output>) {
        if self.outputs.len() < MAX_POOLED_BUFFERS {
            output.clear();
            self.outputs.push(output);
        }
    }

    pub(super) fn recycle_round(&mut self, round: Round) {
        self.deliveries = round.deliveries;
        for delivery in self.deliveries.drain(..) {
            if let StoreRequest::Handle(envelope) = delivery.request
                && self.inputs.len() < MAX_POOLED_BUFFERS
            {
                let mut inputs = envelope.inputs;
                inputs.clear();
                self.inputs.push(inputs);
            }
        }
    }
}
