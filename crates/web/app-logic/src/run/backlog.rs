//! Holds a frame back until the playhead reaches its last event. A label, a log or a caption then
//! changes when the message that causes the change arrives on the stage, and not before.

use std::{collections::VecDeque, rc::Rc};

use frames::Frame;

use crate::{
    Effect,
    run::{Playhead, Session},
};

/// How the picture gets to a new frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Transition {
    Jump,
    Play,
}

#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct Backlog {
    playhead: Playhead,
    /// The frames before the session's current one, oldest first. The first one is displayed.
    earlier: VecDeque<Rc<Frame>>,
}

impl Session {
    /// The displayed frame, or `None` until the conductor has sent one.
    pub fn frame(&self) -> Option<&Rc<Frame>> {
        self.backlog.earlier.front().or(self.target_frame())
    }

    /// The frame toward which the playhead moves. It has the messages that are in flight.
    pub(crate) fn target_frame(&self) -> Option<&Rc<Frame>> {
        self.player().map(|player| &player.frame).or(self.live.newest.as_ref())
    }

    pub(crate) const fn playhead(&self) -> &Playhead {
        &self.backlog.playhead
    }

    /// Whether a frame has arrived that is not displayed yet.
    pub(crate) fn has_backlog(&self) -> bool {
        !self.backlog.earlier.is_empty()
    }

    /// Keeps the frames so far on screen. Call this just before `next` becomes the target.
    pub(super) fn approach(&mut self, next: &Frame, transition: Transition, real_ms: f64) {
        let Some(previous) = self.target_frame().cloned() else {
            return;
        };
        let is_continuation = previous.region.id == next.region.id
            && previous.now <= next.now
            && previous.event <= next.event;
        if self.has_motion && is_continuation && transition == Transition::Play {
            self.backlog.playhead.play(previous.now, next.now, real_ms);
        } else {
            self.backlog.playhead = Playhead::default();
        }
        self.backlog.earlier.push_back(previous);
    }

    /// Displays the next frame if the playhead has reached it, and returns the one that it
    /// replaces. Otherwise, asks to be called again at that moment.
    pub(crate) fn display_next_frame(&mut self, real_ms: f64) -> Option<Rc<Frame>> {
        self.backlog.earlier.front()?;
        let next = self.backlog.earlier.get(1).or(self.target_frame())?;
        let Some(ms) = self.backlog.playhead.ms_until(next.pace.last_change, real_ms) else {
            return self.backlog.earlier.pop_front();
        };
        self.effects.push(Effect::AwaitPlayhead { ms: ms.ceil() as u32 });
        None
    }

    /// Displays the target frame at once.
    pub(super) fn skip_backlog(&mut self) {
        self.backlog = Backlog::default();
    }
}
