//! Who has the lock that others wait for. Go lists only those who wait, so the kit tells it.

use trace::{Code, Line, Timed};

use crate::go_output::{KEEPS_LOCK, Waiting};

/// The kit looks at all locks after each such time, in microseconds.
const LOOK_US: u64 = 20_000_000;
/// A server has few locks, and a test has few servers.
const HOLDERS_MAX: usize = 16;

/// A goroutine that keeps a lock.
#[derive(Debug)]
pub(crate) struct Holder {
    goroutine: u64,
    /// Where it took the lock.
    locked: Code,
    /// Where it waits at the end; absent if it has ended.
    waits: Option<Waiting>,
    /// Whether it is still in the function that took the lock.
    is_inside: bool,
}

impl Holder {
    /// Its stack has this function.
    pub(crate) fn is_in(&mut self, function: &str) {
        self.is_inside |= function == self.locked.function;
    }

    pub(crate) fn waits_in(&mut self, place: &Waiting) {
        self.waits.get_or_insert_with(|| place.clone());
    }

    /// Why it keeps the lock: it waits, or it has returned without unlocking.
    fn places(self) -> impl Iterator<Item = Waiting> {
        let keeps = Waiting {
            state: KEEPS_LOCK.to_owned(),
            code: self.locked,
            count: 1,
            is_test: false,
        };
        let waits = self.waits.filter(|_| self.is_inside);
        waits.into_iter().chain([keeps])
    }
}

/// Those who had a lock at the kit's newest look.
#[derive(Debug, Default)]
pub(crate) struct Holders {
    us: u64,
    all: Vec<Holder>,
}

impl Holders {
    /// Applies the next event of a run.
    pub(crate) fn take(&mut self, timed: &Timed<'_>) {
        let (us, Line::LockHeld { goroutine, causes }) = (timed.us, &timed.line) else {
            return;
        };
        if us > self.us.saturating_add(LOOK_US / 2) {
            (self.us, self.all) = (us, Vec::new());
        }
        if self.all.len() < HOLDERS_MAX {
            self.all.extend(causes.place().map(|locked| Holder {
                goroutine: *goroutine,
                locked,
                waits: None,
                is_inside: false,
            }));
        }
    }

    pub(crate) fn get(&mut self, goroutine: u64) -> impl Iterator<Item = &mut Holder> {
        let all = self.all.iter_mut();
        all.filter(move |holder| holder.goroutine == goroutine)
    }

    /// The places that explain a run that has ended at `end_us`, the best first. A lock that the
    /// last look did not find was opened after all.
    pub(crate) fn places(self, end_us: u64) -> impl Iterator<Item = Waiting> {
        // A test can end right before the next look.
        let is_kept = end_us <= self.us.saturating_add(LOOK_US + LOOK_US / 10);
        let all = self.all.into_iter().filter(move |_| is_kept);
        all.flat_map(Holder::places)
    }
}
