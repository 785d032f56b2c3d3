//! The flight of a message from its sender to its outcome.

use frames::{Frame, MessageFrame};
use types::time::VirtualTime;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Flight {
    pub message: MessageFrame,
    /// When the message arrived or was lost, or `None` while it is in flight.
    pub end: Option<VirtualTime>,
    pub is_lost: bool,
}

impl Flight {
    /// The messages of a frame that have arrived, were lost or are still in flight.
    pub fn all_in(frame: &Frame) -> impl Iterator<Item = Self> {
        let arrived = frame.arrived.iter().map(|message| Self {
            message: message.clone(),
            end: Some(message.due),
            is_lost: false,
        });
        let lost = frame.lost.iter().map(|lost| Self {
            message: lost.message.clone(),
            end: Some(lost.at),
            is_lost: true,
        });
        let in_flight = frame.messages.iter().map(|message| Self {
            message: message.clone(),
            end: None,
            is_lost: false,
        });
        arrived.chain(lost).chain(in_flight)
    }
}
