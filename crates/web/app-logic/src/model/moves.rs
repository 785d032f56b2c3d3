//! Keeps the moves of a challenge in the browser, until the user starts over.

use frames::Frame;
use protocol::{Query, challenge::ChallengeVerdict};
use serde::{Deserialize, Serialize};
use types::{event::EventId, time::VirtualTime};

use crate::{
    Model, Msg, Page,
    features::challenges::{Attempt, ChallengeMsg},
    model::{
        navigation::Route,
        view::{View, actions_key},
    },
    run::{
        ChallengeRun, RunId, Standing,
        memory::work_key,
        opening::{self, Resumed},
        queries::Purpose,
    },
};

/// How often a running challenge is saved while the user is idle, in real milliseconds.
const SAVE_INTERVAL_MS: f64 = 2_000.0;
/// The space for the moves of all challenges, in bytes.
const BUDGET_BYTES: usize = 1_000_000;
/// The size of the largest recording that is saved, in bytes. Base64 adds a third.
const MAX_RECORDING_BYTES: usize = 300_000;

/// What the browser stores about a challenge.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct SavedMoves {
    /// Empty before the first move.
    pub(super) recording: Vec<u8>,
    pub(super) moves: usize,
    pub(super) is_won: Option<bool>,
    pub(super) hints: usize,
    /// Higher for a challenge that was played later.
    pub(super) order: u64,
}

#[derive(Debug, Clone, PartialEq, Default)]
pub(super) struct Autosave {
    /// The last request for the recording, or `None` if the user has acted since.
    request: Option<SaveRequest>,
    /// The number of hints that is saved.
    hints: usize,
    order: u64,
    /// Whether another tab has saved this challenge since the user's last move here. Time that
    /// merely passes in this tab must not replace those moves.
    is_superseded: bool,
    /// The message that leaves the challenge, while it waits for the last move to be saved.
    pub(super) exit: Option<Msg>,
}

/// The state of a challenge when the page requested its recording.
#[derive(Debug, Clone, Copy, PartialEq)]
struct SaveRequest {
    moment: (EventId, VirtualTime),
    standing: Standing,
    real_ms: f64,
}

impl Autosave {
    pub(super) const fn on_move(&mut self) {
        self.request = None;
        self.is_superseded = false;
    }

    fn is_due(&self, next: SaveRequest, frame: &Frame) -> bool {
        self.request.is_none_or(|last| {
            let is_recent = frame.pace.running && next.real_ms < last.real_ms + SAVE_INTERVAL_MS;
            last.standing != next.standing || (last.moment != next.moment && !is_recent)
        })
    }
}

impl Model {
    fn challenge_id(&self) -> Option<RunId> {
        self.session.id.clone().filter(|id| matches!(id, RunId::Challenge(_)))
    }

    /// The moves in a link become those of the challenge `run`, unless that would replace others.
    /// Then they are a second attempt, to which only the link leads.
    pub(super) fn choose_attempt(&mut self, run: RunId, route: Route) -> RunId {
        let Some(linked) = &self.session.setup.moves else {
            return run;
        };
        let second = RunId::of_second_attempt(&self.session, linked);
        let saved = |run| self.memory.get::<SavedMoves>(&work_key(run));
        let is_taken = saved(&run).is_some_and(|saved| saved.moves > 0);
        if saved(&second).is_some() || is_taken && route == Route::Link {
            return second;
        }
        if route == Route::Link {
            self.forget(work_key(&run));
        }
        run
    }

    /// Loads what is saved about the challenge `run`. Returns whether it has moves to replay.
    pub(super) fn restore_moves(&mut self, run: &RunId) -> bool {
        let Page { session, memory, .. } = &mut self.page;
        let linked = session.setup.moves.clone().map(|linked| SavedMoves {
            recording: linked.recording,
            moves: linked.count,
            hints: linked.hints,
            ..SavedMoves::default()
        });
        let saved: SavedMoves = memory.get(&work_key(run)).or(linked).unwrap_or_default();
        let others = memory.challenges().filter_map(|(key, _)| memory.get::<SavedMoves>(key));
        let order = others.map(|other| other.order.saturating_add(1)).max().unwrap_or(0);
        let SavedMoves { recording, moves, is_won, hints, .. } = saved;
        self.autosave = Autosave { hints, order, ..Autosave::default() };
        let has_moves = moves > 0 || is_won.is_some();
        session.saved_moves = has_moves.then_some(ChallengeRun { recording, moves, is_won });
        self.request(ChallengeMsg::Restored { hints, moves });
        has_moves
    }

    /// Requests the recording of a challenge if the saved one is outdated. A page that is being
    /// unloaded cannot wait for a worker, so it needs the recording in advance.
    pub(super) fn autosave_challenge(&mut self) {
        let is_ready = self.session.is_open() && self.session.opening.is_ready();
        if self.challenge_id().is_none() || !is_ready {
            return;
        }
        if self.attempt.hints != self.autosave.hints {
            self.autosave.on_move();
            self.store_moves();
        }
        let Self { page: Page { session, real_ms, .. }, autosave, .. } = self;
        let Some(frame) = session.live.newest.as_ref() else {
            return;
        };
        let standing = session.challenge;
        let has_moved = standing != Standing::default() || session.saved_moves.is_some();
        let request = SaveRequest { moment: (frame.event, frame.now), standing, real_ms: *real_ms };
        let is_busy = session.queries.is_pending(&Purpose::Autosave)
            || session.queries.is_pending(&Purpose::Undo);
        if has_moved && !is_busy && autosave.is_due(request, frame) {
            autosave.request = Some(request);
            session.query(Purpose::Autosave, Query::Moves);
        }
    }

    /// Whether leaving the challenge now could lose a move.
    pub(super) fn is_saving_move(&self) -> bool {
        let is_unsaved = |purpose: &Purpose| {
            matches!(
                purpose,
                Purpose::Act | Purpose::Submit | Purpose::Setting(_) | Purpose::Autosave
            )
        };
        self.challenge_id().is_some()
            && self.session.is_open()
            && self.session.queries.pending.values().any(is_unsaved)
    }

    /// Leaves the challenge, if the user has only been waiting for its moves to be saved.
    pub(super) fn finish_exit(&mut self) {
        if !self.is_saving_move() {
            self.requests.extend(self.autosave.exit.take().map(Into::into));
        }
    }

    /// The conductor answers in order, so `recording` has exactly the moves that it has accepted.
    pub(super) fn on_moves_recorded(&mut self, recording: Vec<u8>) {
        let session = &mut self.page.session;
        let Standing { verdict, moves } = session.challenge;
        // A restored result stands while the checker confirms it.
        let earlier = session.saved_moves.as_ref().and_then(|run| run.is_won);
        let is_won = verdict.map(ChallengeVerdict::is_won).or(earlier);
        session.saved_moves = Some(ChallengeRun { recording, moves, is_won });
        self.store_moves();
    }

    /// Continues the challenge from `recording`, which lacks the last move.
    pub(super) fn on_move_undone(&mut self, recording: Vec<u8>) {
        let Standing { verdict, moves } = self.session.challenge;
        if let Some(mut view) = View::of(self) {
            view.moment = None;
            // After a verdict, it was not the user who paused the cluster.
            view.is_paused &= verdict.is_none();
            self.start_restoring(view);
        }
        if let Some(run) = self.challenge_id() {
            let mut actions = self.session.live.history.feed.saved_actions();
            actions.drain(..actions.len().min(1));
            self.remember(actions_key(&run), &actions);
        }
        let session = &mut self.page.session;
        session.saved_moves =
            Some(ChallengeRun { recording, moves: moves.saturating_sub(1), is_won: None });
        session.notices.clear();
        opening::resume(session, Some(Resumed::Moves));
        self.autosave.on_move();
        self.store_moves();
    }

    /// Forgets the moves and the hints, so that the next user of the computer sees neither.
    pub(super) fn forget_moves(&mut self) {
        self.page.session.saved_moves = None;
        self.page.session.queries.discard(&Purpose::Autosave);
        self.page.session.queries.discard(&Purpose::Undo);
        self.page.attempt = Attempt::default();
        self.autosave.on_move();
        self.store_moves();
    }

    /// Another tab has changed the entry `key`.
    pub(super) fn on_stored_elsewhere(&mut self, key: String, value: Option<String>) {
        if let Some(run) = self.challenge_id().filter(|run| work_key(run) == key) {
            self.autosave.is_superseded = true;
            self.forget(actions_key(&run));
        }
        self.page.memory.set(key, value);
    }

    fn store_moves(&mut self) {
        let hints = self.attempt.hints;
        self.autosave.hints = hints;
        let Some(run) = self.challenge_id().filter(|_| !self.autosave.is_superseded) else {
            return;
        };
        let key = work_key(&run);
        let mut saved = SavedMoves { hints, order: self.autosave.order, ..SavedMoves::default() };
        if let Some(ChallengeRun { recording, moves, is_won }) = self.session.saved_moves.clone() {
            saved = SavedMoves { recording, moves, is_won, ..saved };
        }
        if saved.recording.len() > MAX_RECORDING_BYTES {
            self.page.memory.unsaved.insert(key);
            return;
        }
        self.remember(key.clone(), &saved);
        while self.memory.challenges().map(|(_, bytes)| bytes).sum::<usize>() > BUDGET_BYTES {
            let order = |key: &&String| self.memory.get::<SavedMoves>(key).map(|saved| saved.order);
            let others = self.memory.challenges().map(|(other, _)| other);
            let Some(oldest) = others.filter(|other| **other != key).min_by_key(order) else {
                return;
            };
            self.forget(oldest.clone());
        }
    }
}
