//! Tracks lock holders. Go's goroutine dump shows only waiters, so raftkit reports the holders in
//! the trace.

use trace::{Code, Line, Timed};

use crate::go_output::{HOLDS_LOCK_STATE, Waiting};

/// Interval at which raftkit reports the holders of all locks, in microseconds.
const POLL_INTERVAL_US: u64 = 20_000_000;
/// Maximum number of lock holders tracked. A test has only a few servers with a few locks each.
const MAX_HOLDERS: usize = 16;

/// A goroutine that holds a lock.
#[derive(Debug)]
pub(crate) struct Holder {
    goroutine: u64,
    /// Where the goroutine acquired the lock.
    locked: Code,
    /// Where the goroutine is blocked at the end of the run, or `None` if it has exited.
    blocked_at: Option<Waiting>,
    /// Whether the goroutine is still in the function that acquired the lock.
    is_inside: bool,
}

impl Holder {
    /// Records that `function` is on the goroutine's stack.
    pub(crate) fn record_stack_frame(&mut self, function: &str) {
        self.is_inside |= function == self.locked.function;
    }

    pub(crate) fn record_blocked_location(&mut self, place: &Waiting) {
        self.blocked_at.get_or_insert_with(|| place.clone());
    }

    /// Returns the source locations that explain why the lock is still held: where the goroutine is
    /// blocked, if it is still in the locking function, and where it acquired the lock.
    fn locations(self) -> impl Iterator<Item = Waiting> {
        let lock_site = Waiting::new(HOLDS_LOCK_STATE.to_owned(), self.locked);
        let blocked_at = self.blocked_at.filter(|_| self.is_inside);
        blocked_at.into_iter().chain([lock_site])
    }
}

/// The lock holders that raftkit reported in its most recent poll.
#[derive(Debug, Default)]
pub(crate) struct Holders {
    us: u64,
    all: Vec<Holder>,
}

impl Holders {
    /// Records the lock holder that a trace event reports, if any. The first event of a new poll
    /// discards the holders from the previous poll.
    pub(crate) fn apply(&mut self, timed: &Timed<'_>) {
        let Line::LockHeld { goroutine, causes } = &timed.line else {
            return;
        };
        if timed.us > self.us.saturating_add(POLL_INTERVAL_US / 2) {
            self.us = timed.us;
            self.all.clear();
        }
        if self.all.len() < MAX_HOLDERS
            && let Some(locked) = causes.location()
        {
            self.all.push(Holder {
                goroutine: *goroutine,
                locked,
                blocked_at: None,
                is_inside: false,
            });
        }
    }

    pub(crate) fn for_goroutine(&mut self, goroutine: u64) -> impl Iterator<Item = &mut Holder> {
        self.all.iter_mut().filter(move |holder| holder.goroutine == goroutine)
    }

    /// Returns the source locations of the lock holders for a run that ended at `end_us`. Returns
    /// nothing if no holder was reported in the last poll interval, because the locks have then
    /// been released.
    pub(crate) fn locations(self, end_us: u64) -> impl Iterator<Item = Waiting> {
        // A test can end just before the next poll, so allow one interval plus a margin.
        let is_still_held =
            end_us <= self.us.saturating_add(POLL_INTERVAL_US + POLL_INTERVAL_US / 10);
        let held = if is_still_held { self.all } else { Vec::new() };
        held.into_iter().flat_map(Holder::locations)
    }
}
