//! Actions that the page has sent and that no frame shows yet. If the user presses two keys
//! quickly, the second one must apply to the result of the first.

use frames::{ProcessStatus, StoreFrame, action::Action};
use protocol::{RequestId, Run, ToConductor};
use types::{
    id::StoreId,
    settings::{SettingSpec, Settings},
};

use crate::{
    Effect,
    cluster::Cluster,
    session::{Phase, Session, notices::PageNotice, speed::Speed},
};

/// An action that the conductor has not acknowledged, or that was applied after the latest frame.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PendingAction {
    pub(crate) request_id: RequestId,
    action: Action,
    is_done: bool,
}

/// The most recently requested speed, kept until a frame reflects it. The next frame may have been
/// sent before the request arrived, so only the second frame is guaranteed to reflect it.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub(crate) struct PendingSpeed {
    running: Option<bool>,
    speed: Option<Speed>,
    is_next_frame_late: bool,
}

impl Session {
    fn set_pending_speed(&mut self, run: Run) {
        match run {
            Run::Play | Run::Until(_) => self.requests.pending_speed.running = Some(true),
            Run::Pause => self.requests.pending_speed.running = Some(false),
            Run::Speed(_) | Run::AutoSpeed => {
                self.requests.pending_speed.speed = Speed::requested_by(run);
            }
            Run::Step => return,
        }
        self.requests.pending_speed.is_next_frame_late = true;
    }

    /// Whether virtual time is running.
    #[must_use]
    pub fn is_running(&self) -> bool {
        let shown = match &self.past {
            // The page drives the playback of a recording, so the frame's pace does not apply.
            Some(past) if past.is_playback() => Some(past.played_ms.is_some()),
            _ => self.frame.as_ref().map(|frame| frame.pace.running),
        };
        self.phase == Phase::Open && self.requests.pending_speed.running.or(shown).unwrap_or(false)
    }

    /// The speed that the user has chosen.
    #[must_use]
    pub fn chosen_speed(&self) -> Speed {
        let playback = self.past.as_ref().and_then(|past| past.speed);
        let shown = self.frame.as_ref().map(|frame| Speed::of(&frame.pace));
        self.requests.pending_speed.speed.or(playback).or(shown).unwrap_or(Speed::Auto)
    }

    #[must_use]
    pub fn is_auto_speed(&self) -> bool {
        self.chosen_speed() == Speed::Auto
    }

    /// The current rate, in thousandths of real time. At the automatic speed, it changes often.
    #[must_use]
    pub fn speed(&self) -> u32 {
        self.frame.as_ref().map_or(1_000, |frame| self.chosen_speed().permille(&frame.pace))
    }

    /// Clears the pending speed on the second call after it was requested, because the first frame
    /// may predate the request. Called once per frame, or once per frame interval while paused.
    pub(crate) fn expire_pending_speed(&mut self) {
        if !std::mem::take(&mut self.requests.pending_speed.is_next_frame_late) {
            self.requests.pending_speed = PendingSpeed::default();
        }
    }

    pub(crate) fn add_pending_action(&mut self, id: RequestId, action: &Action) {
        let action = action.clone();
        let is_done = false;
        self.requests.pending_actions.push(PendingAction { request_id: id, action, is_done });
    }

    /// Handles the conductor's response to an action. The next frame shows its result.
    pub(crate) fn acknowledge_action(&mut self, id: RequestId, is_accepted: bool) {
        self.requests.pending_actions.retain(|pending| is_accepted || pending.request_id != id);
        self.requests
            .pending_actions
            .iter_mut()
            .filter(|pending| pending.request_id == id)
            .for_each(|pending| pending.is_done = true);
    }

    /// Drops the pending actions that a new frame reflects.
    pub(crate) fn drop_applied_actions(&mut self) {
        self.requests.pending_actions.retain(|pending| !pending.is_done);
        self.expire_pending_speed();
    }

    pub(crate) fn run(&mut self, run: Run) -> Vec<Effect> {
        if self.phase != Phase::Open || self.is_preparing_scenario() {
            return Vec::new();
        }
        if let (Some(past), Some(speed)) = (&mut self.past, Speed::requested_by(run))
            && past.is_playback()
        {
            // Change only the playback speed. The live cluster keeps its own speed.
            past.speed = Some(speed);
            return Vec::new();
        }
        self.set_pending_speed(run);
        match run {
            Run::Until(until) => self.requests.awaited = Some(until),
            Run::Play | Run::Pause => self.requests.awaited = None,
            Run::Step | Run::Speed(_) | Run::AutoSpeed => {}
        }
        if matches!(run, Run::Until(_) | Run::Play | Run::Pause) {
            self.requests.deferred_run = None;
        }
        vec![Effect::send(ToConductor::Run(run))]
    }

    /// Adds an action that is about to be sent to the history. Returns the update of the URL, if
    /// the action changes a setting that the URL names.
    pub(crate) fn record_action(&mut self, action: &Action) -> Option<Effect> {
        // After a user action, the run no longer follows the scenario's script.
        self.startup.part = None;
        if let Some(frame) = &self.frame {
            let blocked = self.cluster().blocked_links().to_vec();
            self.history.feed.record_action(frame.now, action, &blocked);
            self.history.timeline.add_marks(&self.history.feed);
        }
        match action {
            Action::Set { name, value } => self.update_url_setting(name, *value),
            Action::Operator { request } => {
                self.track_draining(request);
                if let Err(reason) = self.cluster().ensure_scheduler_can_act() {
                    self.notify(PageNotice::Waits(reason));
                }
                None
            }
            _ => None,
        }
    }
}

impl<'a> Cluster<'a> {
    /// Applies `read` to the pending actions, newest first, and returns the first `Some` result.
    pub(crate) fn find_pending_action<T>(
        self,
        read: impl Fn(&'a Action) -> Option<T>,
    ) -> Option<T> {
        self.requests.pending_actions.iter().rev().find_map(|pending| read(&pending.action))
    }

    /// The process state of a store or the scheduler, or `None` if it does not exist. A slow
    /// process is reported as `Up` until its delay is long enough to be shown.
    #[must_use]
    pub fn process_state(self, machine: StoreId) -> Option<ProcessStatus> {
        // In a student's cluster, the first server has the same id as the scheduler.
        let status = match self.store(machine) {
            Some(store) => &store.status,
            None => self.scheduler_status().filter(|_| machine == StoreId::SCHEDULER)?,
        };
        let is_late = self.history.late_stores.get(&machine).is_some_and(|late| late.is_shown);
        let status = match status {
            ProcessStatus::Late if !is_late => &ProcessStatus::Up,
            status => status,
        };
        let pending = self.find_pending_action(|action| match action {
            Action::Crash { store } if *store == machine => Some(ProcessStatus::Crashed),
            Action::Start { store } if *store == machine => Some(ProcessStatus::Starting),
            Action::Pause { store } if *store == machine => Some(ProcessStatus::Paused),
            Action::Resume { store } if *store == machine => Some(ProcessStatus::Up),
            _ => None,
        });
        Some(pending.unwrap_or_else(|| status.clone()))
    }

    /// Whether the store is running and not paused.
    pub(crate) fn is_up(self, store: StoreId) -> bool {
        let status = self.process_state(store);
        matches!(status, Some(ProcessStatus::Up | ProcessStatus::Late))
    }

    /// Whether the store has crashed or stopped itself.
    pub(crate) fn is_down(self, store: StoreId) -> bool {
        use ProcessStatus::{Crashed, Stopped};
        matches!(self.process_state(store), Some(Crashed | Stopped(_)))
    }

    /// The name of the bug injected into a store, if any.
    #[must_use]
    pub fn injected_bug(self, shown: &'a StoreFrame) -> Option<&'a str> {
        let pending = self.find_pending_action(|action| match action {
            Action::Rule { store, name } if *store == shown.id => Some(name.as_deref()),
            _ => None,
        });
        pending.unwrap_or(shown.rules.as_deref())
    }

    /// Returns `settings` with the pending changes applied.
    pub(crate) fn with_pending_settings(self, mut settings: Settings) -> Settings {
        for pending in &self.requests.pending_actions {
            if let Action::Set { name, value } = &pending.action
                && let Ok(spec) = SettingSpec::by_name(name)
            {
                // The cluster refuses values out of range, so they are ignored here, too.
                let _ = spec.set(&mut settings, *value);
            }
        }
        settings
    }
}
