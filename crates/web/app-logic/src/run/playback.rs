//! Plays a run: from waypoint to waypoint, with time to read each one.

use frames::Pace;
use protocol::{Goal, Run};
use types::time::VirtualTime;

use crate::{
    Effect,
    run::{Player, Session, backlog::Transition, player::Cursor, speed::Speed},
};

/// At the automatic speed, the longest real time from one waypoint to the next, in milliseconds.
const MAX_TRANSITION_MS: u64 = 6_000;

/// The slowest automatic speed between waypoints, in thousandths of real time. A message then takes
/// about half a second.
const MIN_TRANSITION_SPEED: u32 = 20;

/// The range of real time that one step of playback covers, in milliseconds. The upper limit makes
/// a busy computer slow down instead of skipping ahead.
const MIN_STEP_MS: f64 = 16.0;
const MAX_STEP_MS: f64 = 300.0;

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Playing {
    /// The real time of the last step, in milliseconds.
    last_ms: f64,
    /// The real time until which the player stays at a waypoint, in milliseconds.
    reading_until_ms: f64,
    /// Whether an `Effect::AdvancePlayback` is pending.
    is_scheduled: bool,
    /// Whether playback ends at the next waypoint, as it does for *Next*.
    stops_at_next: bool,
}

impl Playing {
    const fn new(real_ms: f64) -> Self {
        Self {
            last_ms: real_ms,
            reading_until_ms: real_ms,
            is_scheduled: false,
            stops_at_next: false,
        }
    }
}

impl Player {
    /// The next waypoint, if playback stops there. *Play* stops only for texts.
    pub(super) fn target_waypoint(&self) -> Option<usize> {
        self.next_waypoint().filter(|_| self.is_narrated() || self.stops_at_next())
    }

    pub(super) fn stops_at_next(&self) -> bool {
        self.playing.is_some_and(|playing| playing.stops_at_next)
    }

    /// Whether playback continues past the next waypoint, as it does for *Play*.
    pub(crate) fn plays_to_end(&self) -> bool {
        self.playing.is_some_and(|playing| !playing.stops_at_next)
    }

    fn is_narrated(&self) -> bool {
        self.waypoints().iter().any(|waypoint| waypoint.text.is_some())
    }

    /// The speed in thousandths of real time, at a frame with `pace`.
    pub(super) fn permille(&self, pace: &Pace) -> u32 {
        let Some(target) = self.target_waypoint().filter(|_| self.speed == Speed::Auto) else {
            return self.speed.permille(pace);
        };
        let waypoints = self.waypoints();
        let start = target.checked_sub(1).map_or(self.begin(), |previous| waypoints[previous].at);
        let permille = waypoints[target].at.since(start) / MAX_TRANSITION_MS;
        u32::try_from(permille).unwrap_or(u32::MAX).max(MIN_TRANSITION_SPEED)
    }
}

impl Session {
    /// Whether the player is playing, as opposed to the cluster.
    pub fn is_playing(&self) -> bool {
        self.player().is_some_and(|player| player.playing.is_some())
    }

    pub(crate) fn stop_playing(&mut self) {
        if let Some(player) = self.player_mut() {
            player.playing = None;
        }
    }

    /// Starts or pauses whatever is displayed. In the plain past, returns to the present first.
    pub(crate) fn play_or_pause(&mut self, real_ms: f64) {
        if self.is_playing() {
            self.stop_playing();
        } else if self.player().is_some_and(Player::is_playback) {
            self.play(real_ms);
        } else if self.is_present() {
            self.run(if self.is_running() { Run::Pause } else { Run::Play });
        } else {
            self.set_resumes(true);
            self.go_live();
        }
    }

    /// Plays from the displayed moment, or from the start if that moment is the end.
    fn play(&mut self, real_ms: f64) {
        let end = self.newest_frame().map(|newest| newest.now);
        let Some(player) = self.player_mut() else {
            return;
        };
        let mut playing = Playing::new(real_ms);
        let starts_over = player.is_narrated() && player.next_waypoint().is_none();
        if starts_over {
            playing.reading_until_ms += player.waypoints()[0].reading_ms();
        }
        player.playing = Some(playing);
        if starts_over {
            self.arrive_at_waypoint(0, Transition::Jump);
        } else if !player.is_narrated() && end.is_some_and(|end| player.frame.now >= end) {
            let begin = player.begin();
            self.seek(Goal::Time(begin), None);
        } else {
            self.schedule_playback();
        }
    }

    /// Plays to the waypoint `index`, which is the next one, and stops there.
    pub(super) fn play_to_waypoint(&mut self, index: usize, real_ms: f64) {
        if let Some(player) = self.player_mut() {
            player.cursor = Some(Cursor { index, has_arrived: false });
            player.playing = Some(Playing { stops_at_next: true, ..Playing::new(real_ms) });
        }
        self.schedule_playback();
    }

    pub(super) fn schedule_playback(&mut self) {
        if let Some(Player { playing: Some(playing), .. }) = self.player_mut()
            && !std::mem::replace(&mut playing.is_scheduled, true)
        {
            self.effects.push(Effect::AdvancePlayback);
        }
    }

    /// Advances by the real time that has passed since the previous step.
    pub(crate) fn advance_playback(&mut self, real_ms: f64) {
        let end = self.newest_frame().map(|newest| newest.now);
        let Some(player) = self.player_mut() else {
            return;
        };
        let Some(playing) = &mut player.playing else {
            return;
        };
        playing.is_scheduled = false;
        if player.pending_seek.is_some() {
            return;
        }
        let elapsed_ms = real_ms - std::mem::replace(&mut playing.last_ms, real_ms);
        if real_ms < playing.reading_until_ms {
            return self.schedule_playback();
        }

        let pace = &player.frame.pace;
        let permille = player.permille(pace);
        let elapsed_us = elapsed_ms.clamp(MIN_STEP_MS, MAX_STEP_MS) * f64::from(permille);
        let mut next = player.frame.now.plus(elapsed_us as u64);
        if let Some(index) = player.target_waypoint() {
            return self.advance_toward_waypoint(index, next, real_ms);
        }
        if player.is_narrated() {
            return self.stop_playing();
        }
        // The automatic speed holds only until the next event, which may send a message.
        let next_event =
            pace.next_event.filter(|at| player.speed == Speed::Auto && *at > player.frame.now);
        for limit in [end, next_event].into_iter().flatten() {
            next = next.min(limit);
        }
        player.cursor = None;
        self.queue_seek(Goal::Time(next), None, Transition::Play);
    }

    fn advance_toward_waypoint(&mut self, index: usize, next: VirtualTime, real_ms: f64) {
        let Some(player) = self.player_mut() else {
            return;
        };
        let waypoint = &player.waypoints()[index];
        if next < waypoint.at {
            player.cursor = Some(Cursor { index, has_arrived: false });
            return self.queue_seek(Goal::Time(next), None, Transition::Play);
        }
        let reading_until_ms = real_ms + waypoint.reading_ms();
        if player.stops_at_next() || index + 1 == player.waypoints().len() {
            player.playing = None;
        } else if let Some(playing) = &mut player.playing {
            playing.reading_until_ms = reading_until_ms;
        }
        self.arrive_at_waypoint(index, Transition::Play);
    }
}
