//! The messages and election timers of one frame.

use frames::{
    Frame, LossReason, LostMessage, MessageDetail, MessageFrame, ProcessStatus, Significance,
};
use i18n::{Key, key};
use types::{
    event::EventId,
    id::{RegionId, StoreId},
    raft::{MessageKind, Role, Term},
    time::VirtualTime,
};

use super::{actors::Actor, annotations::Annotations, cargo::Cargo, geometry::Segment};
use crate::{cluster::links::is_cut, run::Playhead};

/// The symbol on a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Glyph {
    /// A routine heartbeat or its reply, which is only a faint dot.
    Routine,
    Heartbeat,
    Append,
    Vote,
    Snapshot,
    /// Any other request, such as a leadership transfer or a read index.
    Other,
    Accepted,
    Refused,
    /// A reply to the client, which may also be a redirect or an error.
    Reply,
    Lost,
    /// Any message of a region that is not displayed, which is only a faint ring.
    OtherRegion,
}

impl Glyph {
    /// The symbol of a message that is drawn in full, unlike a routine heartbeat.
    fn of(message: &MessageFrame) -> Self {
        let is_refusal = message.fields.success == Some(false)
            || message.significance == Significance::Deposing
            || message.kind == MessageKind::ChunkRefused;
        match (message.kind, message.detail) {
            _ if is_refusal => Self::Refused,
            (kind, _) if kind.is_response() => Self::Accepted,
            (MessageKind::Append, MessageDetail::Entries(..)) => Self::Append,
            (MessageKind::Heartbeat | MessageKind::Append, _) => Self::Heartbeat,
            (MessageKind::PreVote | MessageKind::RequestVote, _) => Self::Vote,
            (MessageKind::Snapshot | MessageKind::ChunkRequest | MessageKind::Chunk, _) => {
                Self::Snapshot
            }
            _ => Self::Other,
        }
    }

    /// Whether the message is drawn small, without a symbol or a trail.
    #[must_use]
    pub const fn is_faint(self) -> bool {
        matches!(self, Self::Routine | Self::OtherRegion)
    }

    /// Requests are filled with the color of their term. Everything else is hollow.
    #[must_use]
    pub const fn is_filled(self) -> bool {
        !matches!(self, Self::Accepted | Self::Refused | Self::Reply | Self::Lost)
    }

    /// SVG path data for the symbol's strokes, in a box of 16 by 16.
    #[must_use]
    pub const fn path_data(self) -> &'static str {
        match self {
            Self::Routine | Self::OtherRegion => "",
            Self::Heartbeat => "M1.6 8.4h3.2L6.4 4l3 8 1.7-3.6h3.3",
            Self::Append => "M3 4h10M3 8h10M3 12h6.4",
            Self::Vote => "M2.8 7h10.4v6.2H2.8zM5 7V2.8h6V7",
            Self::Snapshot => "M8 2l5.4 2.9v6.2L8 14l-5.4-2.9V4.9zM2.8 5 8 7.9 13.2 5M8 7.9V14",
            Self::Other | Self::Reply => "M2.5 4h11v8h-11zM2.5 4 8 9l5.5-5",
            Self::Accepted => "M3 8.4 6.4 12 13 4.6",
            Self::Refused => "M3.5 8h9",
            Self::Lost => "M4 4l8 8M12 4l-8 8",
        }
    }

    /// The locale key of the glyph's entry in the legend, or `None` if it explains itself.
    #[must_use]
    pub const fn legend_key(self) -> Option<Key> {
        match self {
            Self::Routine | Self::Heartbeat => Some(key!("message-heartbeat")),
            Self::Append => Some(key!("message-append")),
            Self::Vote => Some(key!("message-request-vote")),
            Self::Refused => Some(key!("legend-refusal")),
            Self::Lost => Some(key!("legend-lost")),
            Self::OtherRegion => Some(key!("legend-minor")),
            Self::Snapshot | Self::Other | Self::Accepted | Self::Reply => None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fate {
    InFlight,
    /// In flight on a link that is cut.
    Blocked,
    Arrived,
    Lost {
        at: VirtualTime,
        reason: LossReason,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Flight {
    pub message: MessageFrame,
    pub fate: Fate,
    pub glyph: Glyph,
    pub(super) cargo: Option<Cargo>,
}

impl Flight {
    fn new(frame: &Frame, message: &MessageFrame, fate: Fate) -> Self {
        let glyph = if message.region != frame.region.id {
            Glyph::OtherRegion
        } else if message.significance == Significance::Routine {
            Glyph::Routine
        } else {
            Glyph::of(message)
        };
        Self { message: message.clone(), fate, glyph, cargo: Cargo::of(frame, message) }
    }

    /// When the message arrived or was lost, or `None` while it is in flight.
    #[must_use]
    pub const fn end(&self) -> Option<VirtualTime> {
        match self.fate {
            Fate::InFlight | Fate::Blocked => None,
            Fate::Arrived => Some(self.message.due),
            Fate::Lost { at, .. } => Some(at),
        }
    }

    /// The fraction of `path` that the message has covered at `time`.
    #[must_use]
    pub fn progress(&self, time: VirtualTime, path: Segment, annotations: &Annotations) -> f64 {
        let message = &self.message;
        let moved_until = message.held.map_or(time, |held| held.since.min(time));
        fraction(message.sent, message.due, moved_until).min(self.stop(path, annotations))
    }

    /// The fraction of `path` beyond which the message does not travel.
    #[must_use]
    pub fn stop(&self, path: Segment, annotations: &Annotations) -> f64 {
        match self.fate {
            Fate::Blocked | Fate::Lost { reason: LossReason::Cut, .. } => {
                annotations.blocked_at(path)
            }
            Fate::InFlight | Fate::Arrived | Fate::Lost { reason: LossReason::Down, .. } => 1.0,
            Fate::Lost { reason: LossReason::Full, .. } => 0.0,
            Fate::Lost { reason: LossReason::Random | LossReason::User, .. } => 0.5,
        }
    }
}

/// A message between a store and the client or the scheduler.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ActorMessage {
    pub actor: Actor,
    pub store: StoreId,
    pub is_reply: bool,
    pub sent: VirtualTime,
    pub due: VirtualTime,
}

/// A running election timer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timer {
    pub store: StoreId,
    pub term: Term,
    pub started: VirtualTime,
    pub due: VirtualTime,
}

impl Timer {
    pub(super) fn all(frame: &Frame) -> Vec<Self> {
        frame
            .stores
            .iter()
            .filter(|store| matches!(store.status, ProcessStatus::Up | ProcessStatus::Late))
            .filter(|store| store.peer.is_some() && store.role != Role::Leader)
            .filter_map(|store| {
                let (started, due) = store.timer?;
                Some(Self { store: store.id, term: store.term, started, due })
            })
            .collect()
    }
}

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Traffic {
    /// How the picture gets to `now`.
    pub playhead: Playhead,
    pub now: VirtualTime,
    pub event: EventId,
    pub region: RegionId,
    pub is_running: bool,
    /// The speed at which messages travel, in thousandths of real time.
    pub speed_permille: u32,
    pub flights: Vec<Flight>,
    pub actor_messages: Vec<ActorMessage>,
    pub timers: Vec<Timer>,
}

impl Traffic {
    #[must_use]
    pub fn new(frame: &Frame, is_running: bool, speed_permille: u32) -> Self {
        let flight = |message: &MessageFrame, fate| Flight::new(frame, message, fate);
        let arrived = frame.arrived.iter().map(|message| flight(message, Fate::Arrived));
        let lost = frame
            .lost
            .iter()
            .filter(|lost| is_loss_current(frame, lost, is_running))
            .map(|lost| flight(&lost.message, Fate::Lost { at: lost.at, reason: lost.reason }));
        let in_flight = frame.messages.iter().map(|message| {
            let is_blocked = is_cut(frame, message.from, message.to);
            flight(message, if is_blocked { Fate::Blocked } else { Fate::InFlight })
        });
        Self {
            playhead: Playhead::default(),
            now: frame.now,
            event: frame.event,
            region: frame.region.id,
            is_running,
            speed_permille,
            flights: arrived.chain(lost).chain(in_flight).collect(),
            actor_messages: actor_messages(frame).collect(),
            timers: Timer::all(frame),
        }
    }

    /// Gives routine heartbeats their full marks, for a text that is about them.
    pub(super) fn highlight_heartbeats(&mut self) {
        for flight in self.flights.iter_mut().filter(|flight| flight.glyph == Glyph::Routine) {
            flight.glyph = Glyph::of(&flight.message);
        }
    }

    /// The glyphs that need an entry in the legend. A message with cargo says what it is.
    pub fn unexplained_glyphs(&self) -> impl Iterator<Item = Glyph> {
        let glyphs = self.flights.iter().filter_map(|flight| match flight.fate {
            Fate::Lost { .. } if flight.glyph != Glyph::OtherRegion => Some(Glyph::Lost),
            _ if flight.cargo.is_some() => None,
            _ => Some(flight.glyph),
        });
        glyphs.filter(|glyph| glyph.legend_key().is_some())
    }

    /// The messages of the displayed region that stand still, and so can be buttons.
    pub fn resting(&self) -> impl Iterator<Item = &Flight> {
        self.flights
            .iter()
            .filter(|flight| flight.end().is_none() && flight.message.region == self.region)
            .filter(|flight| !self.is_running || flight.message.held.is_some())
    }
}

fn actor_messages(frame: &Frame) -> impl Iterator<Item = ActorMessage> {
    let client =
        frame.client_messages.iter().filter(|message| message.operation.is_some()).map(|message| {
            ActorMessage {
                actor: Actor::Client,
                store: message.store,
                is_reply: message.is_reply,
                sent: message.sent,
                due: message.due,
            }
        });
    let scheduler = frame.scheduler_commands.iter().map(|command| ActorMessage {
        actor: Actor::Scheduler,
        store: command.store,
        is_reply: false,
        sent: command.sent,
        due: command.due,
    });
    client.chain(scheduler).filter(|message| message.due > frame.now)
}

/// Whether a lost message still says something about the cluster. Frames keep it for much longer
/// than it took to travel, which is many seconds at a slow speed.
fn is_loss_current(frame: &Frame, lost: &LostMessage, is_running: bool) -> bool {
    let has_cause = match lost.reason {
        LossReason::Cut => is_cut(frame, lost.message.from, lost.message.to),
        LossReason::Down => !frame.stores.iter().any(|store| {
            store.id == lost.message.to
                && matches!(store.status, ProcessStatus::Up | ProcessStatus::Late)
        }),
        LossReason::Random | LossReason::Full | LossReason::User => true,
    };
    // While time runs, the animation needs all losses since the previous frame, and fades them out.
    let travel_us = lost.message.due.since(lost.message.sent);
    has_cause && (is_running || frame.now.since(lost.at) <= travel_us)
}

/// How much of the interval from `from` to `to` has elapsed at `time`, from 0 to 1.
#[must_use]
pub(super) fn fraction(from: VirtualTime, to: VirtualTime, time: VirtualTime) -> f64 {
    (time.since(from) as f64 / to.since(from).max(1) as f64).clamp(0.0, 1.0)
}
