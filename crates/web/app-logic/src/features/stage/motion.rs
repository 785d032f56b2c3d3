//! Animation of messages and timers between two frames. All positions are a function of virtual
//! time, and the page never shows an instant after the newest frame.
//!
//! Frames arrive a few times per second. For each frame, the displayed time advances linearly to
//! the frame's time. A frame contains every message delivered since the previous frame, so even
//! messages with a short latency are visible.
//!
//! Redrawing the window is most of the cost of an idle page. While the stage shows nothing that a
//! person could follow, the cluster is *steady*, and each frame is drawn once without animation.

use std::{
    collections::{BTreeMap, HashMap},
    rc::Rc,
};

use types::{
    event::OutputId,
    frame::{Frame, MAX_FRAME_ARRIVALS, MAX_FRAME_FACTS, MessageFrame, ProcessStatus, StoreFrame},
    id::StoreId,
    time::VirtualTime,
};

use crate::features::stage::flow::{Flows, Traffic};

/// How long the animation of one frame lasts, in real milliseconds. This is longer than the
/// interval between frames, so the animation does not stall.
pub const FRAME_PLAYBACK_MS: f64 = 185.0;
/// The interval between frame requests while the cluster is steady, in real milliseconds.
pub const STEADY_FRAME_INTERVAL_MS: i32 = 330;
/// Messages whose animation would be shorter than this many real milliseconds are drawn as a flash
/// instead of a moving dot.
const FLASH_MS: u64 = 100;
/// Maximum number of messages drawn as moving dots. If there are more, the routine messages are
/// drawn as flashes or flows, and so are the rare ones if they alone exceed the limit.
const MAX_DOTS: usize = 40;
/// Above this speed, in thousandths of real time, messages are shown as flashes instead of moving
/// dots.
const MAX_DOT_SPEED: u32 = 4_000;
/// An election timer that has run for this many real milliseconds is worth animating. A timer that
/// heartbeats reset sooner only jitters.
const VISIBLE_TIMER_MS: u64 = 250;
/// How long animation continues after the last thing worth following, in real milliseconds.
const SETTLE_MS: f64 = 1_500.0;

/// An interval of virtual time that is played at constant speed.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Play {
    /// The start of the interval.
    pub from: VirtualTime,
    /// The end of the interval.
    pub to: VirtualTime,
    /// How long the interval takes to play, in real milliseconds.
    pub ms: f64,
}

impl Play {
    /// The fraction of the interval that has elapsed at `at`, from 0 to 1.
    #[must_use]
    pub fn fraction_at(&self, at: VirtualTime) -> f64 {
        fraction_at(self.from, self.to, at)
    }

    /// The virtual time after `ms` real milliseconds.
    fn time_after(&self, ms: f64) -> VirtualTime {
        if ms >= self.ms {
            return self.to;
        }
        let total = self.to.since(self.from) as f64;
        self.from.plus((total * ms.max(0.0) / self.ms) as u64)
    }
}

/// A message that is animated along its link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Flight {
    /// The message data from the frame.
    pub message: MessageFrame,
    /// When the message arrived or was lost, or `None` while it is in flight.
    pub end: Option<VirtualTime>,
    /// Whether the message was lost at `end`.
    pub is_lost: bool,
}

impl Flight {
    /// All messages in a frame, in flight, arrived or lost.
    pub fn all_in(frame: &Frame) -> impl Iterator<Item = Self> {
        let flight =
            |message: &MessageFrame, end, is_lost| Self { message: message.clone(), end, is_lost };
        let arrived = frame.arrived.iter();
        let arrived = arrived.map(move |item| flight(item, Some(item.due), false));
        let lost = frame.lost.iter();
        let lost = lost.map(move |item| flight(&item.message, Some(item.at), true));
        let flying = frame.messages.iter().map(move |item| flight(item, None, false));
        arrived.chain(lost).chain(flying)
    }
}

/// The animation state: in-flight messages, election timers and the playback position.
#[derive(Debug, Default)]
pub struct Motion {
    newest: Option<Rc<Frame>>,
    flights: BTreeMap<MessageKey, Flight>,
    /// The election timers of the previous frame.
    timers: HashMap<StoreId, Timer>,
    play: Play,
    started_ms: f64,
    flows: Flows,
    /// The number of `flights` that are not routine traffic.
    rare_count: usize,
    /// The real time until which frames are animated.
    animated_until_ms: f64,
    /// The real time between the last two frames.
    interval_ms: f64,
}

/// When an election timer started and when it is due.
type Timer = (VirtualTime, VirtualTime);

impl Motion {
    /// Starts playing the next frame at real time `real_ms`.
    pub fn push_frame(&mut self, frame: Rc<Frame>, real_ms: f64) {
        let last = self.newest.take();
        let is_continuation =
            last.as_ref().is_some_and(|last| last.now <= frame.now && last.event <= frame.event);
        let from = if is_continuation {
            self.remaining_interval(real_ms).from
        } else {
            self.flights.clear();
            self.flows.clear();
            self.wake(real_ms);
            frame.now
        };
        // Keep drawing earlier messages that arrive or are lost after `from`.
        self.flights.retain(|_, flight| flight.end.is_some_and(|end| end > from));
        let visible =
            Flight::all_in(&frame).filter(|flight| flight.end.is_none_or(|end| end > from));
        self.flights.extend(visible.map(|flight| (key(&flight.message), flight)));
        let timers = last.iter().flat_map(|last| &last.stores);
        self.timers = timers.filter_map(|store| Some((store.id, store.timer?))).collect();
        let (to, ms) = (frame.now, FRAME_PLAYBACK_MS);
        self.play = Play { from, to, ms };
        let frame = Rc::clone(self.newest.insert(frame));
        self.interval_ms = real_ms - self.started_ms;
        self.started_ms = real_ms;
        self.update_flows(&frame, last.map_or(to, |last| last.now));
        if self.has_motion_to_follow(&frame) {
            self.wake(real_ms);
        } else if self.is_steady() {
            (self.play.from, self.play.ms) = (to, 0.0);
        }
    }

    /// Counts the messages sent after `since` that would otherwise be drawn as flashes.
    fn update_flows(&mut self, frame: &Frame, since: VirtualTime) {
        let flights = self.flights.values();
        self.rare_count = flights.filter(|flight| is_rare(&flight.message)).count();
        for flight in self.flights.values() {
            if !flight.is_lost && flight.message.sent > since && self.is_flash(&flight.message) {
                self.flows.count(&flight.message, frame.region.id);
            }
        }
        self.flows.advance(self.interval_ms);
        if !frame.pace.running {
            self.flows.clear();
        }
    }

    fn has_motion_to_follow(&self, frame: &Frame) -> bool {
        let speed = u64::from(frame.pace.requested_permille);
        let is_timer_visible = |store: &StoreFrame| {
            let is_old = |(started, _): Timer| frame.now.since(started) > VISIBLE_TIMER_MS * speed;
            matches!(store.status, ProcessStatus::Up) && store.timer.is_some_and(is_old)
        };
        // Wait for a flash's delivery, so that heartbeats to a crashed store do not count.
        let is_delivered_alone = |message| !self.is_in_flow(message);
        !frame.pace.running
            || speed < 1_000
            || frame.stores.iter().any(is_timer_visible)
            || self.dots(self.play).any(|dot| dot.message.held.is_none())
            || frame.arrived.iter().any(is_delivered_alone)
    }

    /// Animates the next frames even if the cluster is steady, for example after a user action.
    pub const fn wake(&mut self, real_ms: f64) {
        self.animated_until_ms = real_ms + SETTLE_MS;
    }

    /// Whether the newest frame is drawn without animation, because there is nothing to follow.
    #[must_use]
    pub fn is_steady(&self) -> bool {
        self.started_ms > self.animated_until_ms
    }

    /// Whether the next frame can wait for [`STEADY_FRAME_INTERVAL_MS`]. At the current rates, it
    /// must stay well within its limits, or the timeline would have gaps.
    #[must_use]
    pub fn allows_slow_frames(&self) -> bool {
        let fits = |count: usize, limit: usize| {
            count as f64 * f64::from(STEADY_FRAME_INTERVAL_MS)
                < 0.75 * limit as f64 * self.interval_ms
        };
        self.is_steady()
            && self.newest.as_ref().is_some_and(|frame| {
                fits(frame.facts.len(), MAX_FRAME_FACTS)
                    && fits(frame.arrived.len(), MAX_FRAME_ARRIVALS)
            })
    }

    #[must_use]
    pub const fn flows(&self) -> &Flows {
        &self.flows
    }

    pub fn reset(&mut self) {
        *self = Self::default();
    }

    #[must_use]
    pub fn newest_frame(&self) -> Option<&Rc<Frame>> {
        self.newest.as_ref()
    }

    /// The interval that remains to be played at real time `real_ms`.
    #[must_use]
    pub fn remaining_interval(&self, real_ms: f64) -> Play {
        let elapsed = (real_ms - self.started_ms).max(0.0).min(self.play.ms);
        Play { from: self.play.time_after(elapsed), to: self.play.to, ms: self.play.ms - elapsed }
    }

    /// The messages drawn as dots during `play`, ordered by id.
    pub fn dots(&self, play: Play) -> impl Iterator<Item = &Flight> {
        let visible = move |flight: &&Flight| flight.end.is_none_or(|end| end > play.from);
        let is_dot = |flight: &&Flight| !self.is_flash(&flight.message);
        self.flights.values().filter(visible).filter(is_dot)
    }

    /// The messages sent after `since` that are drawn as flashes, ordered by id. Excludes lost
    /// messages, which are marked separately, and messages that are part of a flow.
    pub fn flashes(&self, since: VirtualTime) -> impl Iterator<Item = &MessageFrame> {
        let delivered = self.flights.values().filter(|flight| !flight.is_lost);
        let messages = delivered.map(|flight| &flight.message);
        let is_new = move |message: &&MessageFrame| message.sent > since;
        messages
            .filter(is_new)
            .filter(|message| self.is_flash(message) && !self.is_in_flow(message))
    }

    fn is_in_flow(&self, message: &MessageFrame) -> bool {
        let frame = self.newest.as_ref();
        frame.is_some_and(|frame| self.flows.includes(message, frame.region.id))
    }

    /// Whether `message` is drawn as a flash or a flow instead of a moving dot. Always `false`
    /// while virtual time is paused, so that the user can select the message.
    fn is_flash(&self, message: &MessageFrame) -> bool {
        let pace = self.newest.as_ref().map(|frame| &frame.pace);
        let Some(pace) = pace.filter(|pace| pace.running) else {
            return false;
        };
        let speed = pace.requested_permille.max(1);
        let travel_ms = message.due.since(message.sent) / u64::from(speed);
        let count = if is_rare(message) { self.rare_count } else { self.flights.len() };
        let is_crowded = speed > MAX_DOT_SPEED || count > MAX_DOTS;
        is_crowded || (travel_ms < FLASH_MS && message.held.is_none())
    }

    /// Keyframes for a store's election timer during `play`, as `(fraction of play, fraction of
    /// timer)`. Values in between are interpolated linearly.
    #[must_use]
    pub fn timer_keyframes(&self, store: &StoreFrame, play: Play) -> Vec<(f64, f64)> {
        let Some((started, due)) = store.timer else {
            return Vec::new();
        };
        let mut keyframes = Vec::new();
        if started > play.from {
            let reset = play.fraction_at(started);
            let previous = self.timers.get(&store.id);
            let elapsed = |at| previous.map_or(0.0, |&(from, to)| fraction_at(from, to, at));
            keyframes.extend([(0.0, elapsed(play.from)), (reset, elapsed(started))]);
        }
        let start = started.max(play.from);
        keyframes.push((play.fraction_at(start), fraction_at(started, due, start)));
        keyframes.push((1.0, fraction_at(started, due, play.to)));
        keyframes
    }
}

/// Whether `message` remains a dot when routine traffic crowds the stage.
fn is_rare(message: &MessageFrame) -> bool {
    message.held.is_some() || Traffic::of(message, message.region).is_none()
}

/// Identifies a message in flight. The flag is true for the second copy of a duplicated message.
pub type MessageKey = (OutputId, bool);

/// The [`MessageKey`] that identifies `message`.
#[must_use]
pub const fn key(message: &MessageFrame) -> MessageKey {
    (message.id, message.duplicate)
}

/// The fraction of its path that `message` has covered at time `shown`, from 0 to 1. A message on
/// hold does not move.
#[must_use]
pub fn progress(message: &MessageFrame, shown: VirtualTime) -> f64 {
    let moved_until = message.held.map_or(shown, |held| held.since.min(shown));
    fraction_at(message.sent, message.due, moved_until)
}

/// The fraction of the interval from `from` to `to` that has elapsed at `shown`, from 0 to 1.
#[must_use]
pub fn fraction_at(from: VirtualTime, to: VirtualTime, shown: VirtualTime) -> f64 {
    let total = to.since(from).max(1) as f64;
    (shown.since(from) as f64 / total).clamp(0.0, 1.0)
}

/// Snaps `progress` to one of three fixed positions, for users who prefer reduced motion.
#[must_use]
pub fn snap_progress(progress: f64) -> f64 {
    match progress {
        p if p < 1.0 / 3.0 => 0.15,
        p if p < 2.0 / 3.0 => 0.5,
        _ => 0.85,
    }
}

#[cfg(test)]
mod tests {
    use types::{
        frame::{Held, HoldReason, LossReason, LostMessage},
        raft::MessageKind,
    };

    use super::*;
    use crate::fixtures::{frame, message};

    fn visible_dots(motion: &Motion, real_ms: f64) -> Vec<MessageFrame> {
        let dots = motion.dots(motion.remaining_interval(real_ms));
        dots.map(|flight| flight.message.clone()).collect()
    }

    /// Builds a frame at 0.01× speed, which is slow enough for messages to be drawn as dots.
    fn slow_frame(now: u64) -> Frame {
        let mut frame = frame(now);
        frame.pace.requested_permille = 10;
        frame
    }

    /// The frame at `ms` of a cluster at 1× speed that has just delivered a heartbeat.
    fn heartbeat_frame(ms: u32) -> Frame {
        let now = u64::from(ms) * 1_000;
        let mut frame = frame(now);
        frame.arrived = vec![message(ms, now - 20_000, now - 5_000)];
        for store in &mut frame.stores {
            store.timer = Some((VirtualTime::new(now - 5_000), frame.now.plus(500_000)));
        }
        frame
    }

    /// Plays ten heartbeats per second for five seconds.
    fn steady_motion() -> Motion {
        let mut motion = Motion::default();
        for ms in (100..=5_000).step_by(100) {
            motion.push_frame(Rc::new(heartbeat_frame(ms)), ms.into());
        }
        motion
    }

    #[test]
    fn fast_heartbeats_are_flow_without_animation() {
        let motion = steady_motion();
        assert!(motion.is_steady());
        assert_eq!(motion.flows().lines().count(), 1);
        assert_eq!(motion.flashes(VirtualTime::ZERO).count(), 0);
        let play = motion.remaining_interval(5_000.0);
        assert_eq!((play.from.get(), play.ms), (5_000_000, 0.0));
    }

    #[test]
    fn heartbeat_to_crashed_store_does_not_resume_animation() {
        let (mut motion, mut next) = (steady_motion(), heartbeat_frame(5_100));
        next.messages = vec![message(1, 5_090_000, 5_110_000)];
        next.messages[0].to = StoreId::new(3);
        motion.push_frame(Rc::new(next), 5_100.0);
        assert!(motion.is_steady());
    }

    #[test]
    fn slow_frames_require_room_for_all_messages() {
        let mut motion = steady_motion();
        assert!(motion.allows_slow_frames());
        let mut busy = heartbeat_frame(5_100);
        busy.arrived = (0..99).map(|n| message(n, 5_080_000, 5_095_000)).collect();
        motion.push_frame(Rc::new(busy), 5_100.0);
        assert!(motion.is_steady() && !motion.allows_slow_frames());
    }

    #[test]
    fn anything_to_follow_resumes_animation() {
        let changes: [fn(&mut Frame); 6] = [
            |frame| frame.arrived[0].kind = MessageKind::Append,
            |frame| frame.arrived[0].kind = MessageKind::RequestVote,
            |frame| frame.messages = vec![message(1, 5_050_000, 5_500_000)],
            |frame| frame.stores[0].timer = Some((VirtualTime::new(4_800_000), frame.now)),
            |frame| frame.pace.requested_permille = 500,
            |frame| frame.pace.running = false,
        ];
        for (nth, change) in changes.into_iter().enumerate() {
            let (mut motion, mut next) = (steady_motion(), heartbeat_frame(5_100));
            change(&mut next);
            motion.push_frame(Rc::new(next), 5_100.0);
            let play = motion.remaining_interval(5_100.0);
            assert_eq!(play.ms, FRAME_PLAYBACK_MS, "change {nth}");
        }
    }

    #[test]
    fn pause_replaces_flow_with_dots() {
        let (mut motion, mut next) = (steady_motion(), frame(5_010_000));
        next.pace.running = false;
        next.messages = vec![message(1, 5_005_000, 5_020_000)];
        motion.push_frame(Rc::new(next.clone()), 5_010.0);
        assert_eq!(motion.flows().lines().count(), 0);
        assert_eq!(visible_dots(&motion, 6_000.0), next.messages);
    }

    #[test]
    fn vote_remains_dot_in_crowd() {
        let (mut motion, mut crowded) = (Motion::default(), slow_frame(1_000_000));
        crowded.messages = (0..99).map(|n| message(n, 990_000, 1_010_000)).collect();
        crowded.messages[0].kind = MessageKind::RequestVote;
        motion.push_frame(Rc::new(crowded.clone()), 0.0);
        assert_eq!(visible_dots(&motion, 0.0), crowded.messages[..1]);
    }

    #[test]
    fn playback_stops_at_latest_frame() {
        let mut motion = Motion::default();
        motion.push_frame(Rc::new(frame(1_000_000)), 0.0);
        motion.push_frame(Rc::new(frame(1_100_000)), 100.0);
        let play = motion.remaining_interval(5_000.0);
        assert_eq!((play.from.get(), play.to.get()), (1_100_000, 1_100_000));
    }

    #[test]
    fn playback_advances_linearly() {
        let mut motion = Motion::default();
        motion.push_frame(Rc::new(frame(1_000_000)), 0.0);
        motion.push_frame(Rc::new(frame(1_185_000)), 1_000.0);
        assert_eq!(motion.remaining_interval(1_030.0).from.get(), 1_030_000);
        assert_eq!(motion.remaining_interval(1_184.0).from.get(), 1_184_000);
        // If a frame arrives early, playback continues from the currently displayed time.
        motion.push_frame(Rc::new(frame(1_285_000)), 1_100.0);
        assert_eq!(motion.remaining_interval(1_100.0).from.get(), 1_100_000);
        assert_eq!(motion.remaining_interval(1_137.0).from.get(), 1_137_000);
    }

    #[test]
    fn paused_playback_ends_with_messages_of_latest_frame() {
        let mut motion = Motion::default();
        let mut first = frame(1_000_000);
        first.messages = vec![message(1, 990_000, 1_010_000)];
        motion.push_frame(Rc::new(first), 0.0);
        let mut second = frame(1_020_000);
        second.arrived = vec![message(1, 990_000, 1_010_000)];
        second.messages = vec![message(2, 1_015_000, 1_030_000)];
        second.pace.running = false;
        motion.push_frame(Rc::new(second.clone()), 100.0);
        assert_eq!(visible_dots(&motion, 100.0).len(), 2, "first message is still in flight");
        assert_eq!(visible_dots(&motion, 100.0 + FRAME_PLAYBACK_MS), second.messages);
    }

    #[test]
    fn message_delivered_between_frames_is_shown() {
        let mut motion = Motion::default();
        motion.push_frame(Rc::new(slow_frame(1_000_000)), 0.0);
        let mut next = slow_frame(1_010_000);
        next.arrived = vec![message(1, 1_002_000, 1_008_000)];
        motion.push_frame(Rc::new(next.clone()), 100.0);
        assert_eq!(visible_dots(&motion, 100.0), next.arrived);
        next.pace.requested_permille = 1_000;
        motion.push_frame(Rc::new(next), 100.0);
        assert_eq!(visible_dots(&motion, 100.0), []);
        assert_eq!(motion.flashes(VirtualTime::new(1_001_000)).count(), 1);
        assert_eq!(motion.flashes(VirtualTime::new(1_002_000)).count(), 0);
    }

    #[test]
    fn lost_message_is_drawn_as_dot_until_dropped() {
        let mut motion = Motion::default();
        motion.push_frame(Rc::new(slow_frame(1_000_000)), 0.0);
        let mut next = slow_frame(1_010_000);
        next.lost = vec![LostMessage {
            message: message(1, 1_002_000, 1_008_000),
            at: VirtualTime::new(1_005_000),
            reason: LossReason::Random,
        }];
        motion.push_frame(Rc::new(next.clone()), 100.0);
        assert_eq!(visible_dots(&motion, 100.0).len(), 1);
        assert_eq!(visible_dots(&motion, 100.0 + 0.6 * FRAME_PLAYBACK_MS).len(), 0);
        next.pace.requested_permille = 1_000;
        motion.push_frame(Rc::new(next), 100.0);
        assert_eq!(motion.flashes(VirtualTime::ZERO).count(), 0);
    }

    #[test]
    fn held_message_stays_in_place_past_due_time() {
        let mut motion = Motion::default();
        let mut now = frame(1_200_000);
        let mut held = message(1, 990_000, 1_090_000);
        let (since, by) = (VirtualTime::new(1_015_000), HoldReason::User);
        held.held = Some(Held { since, by });
        now.messages = vec![held.clone()];
        motion.push_frame(Rc::new(now), 0.0);
        assert_eq!(visible_dots(&motion, 0.0), [held.clone()]);
        assert!((progress(&held, VirtualTime::new(1_200_000)) - 0.25).abs() < 1e-9);
        motion.push_frame(Rc::new(frame(1_201_000)), 100.0);
        assert_eq!(visible_dots(&motion, 100.0), [], "released message has arrived");
    }

    #[test]
    fn timer_keyframes_restart_at_timer_reset() {
        let mut motion = Motion::default();
        let timer = |started, due| Some((VirtualTime::new(started), VirtualTime::new(due)));
        let mut first = frame(1_000_000);
        first.stores[0].timer = timer(900_000, 1_400_000);
        motion.push_frame(Rc::new(first), 0.0);
        let mut next = frame(1_100_000);
        next.stores[0].timer = timer(1_050_000, 1_550_000);
        let store = next.stores[0].clone();
        motion.push_frame(Rc::new(next), 1_000.0);
        let keyframes = motion.timer_keyframes(&store, motion.remaining_interval(1_000.0));
        assert_eq!(keyframes, [(0.0, 0.2), (0.5, 0.3), (0.5, 0.0), (1.0, 0.1)]);
    }
}
