//! The cluster that a submission is replayed on. It uses the same [`MemoryHost`] as an embed, so
//! the same actions give the same run.

use cluster::{Conductor, HistoryJudge, MemoryHost, Server, check_rules, replay::Continued};
use mutants::RULE_REGISTRIES;
use types::{
    action::{Action, Misuse},
    frame::Frame,
    id::{Cycle, StoreId},
    time::VirtualTime,
};

/// A cluster with its stores and disks.
#[derive(Debug, Clone)]
pub(crate) struct Host {
    pub(crate) conductor: Conductor,
    stores: MemoryHost<Server>,
    judge: HistoryJudge,
}

impl Host {
    /// Starts the stores of a conductor that has not run yet.
    pub(crate) fn start(mut conductor: Conductor) -> Self {
        conductor.watch();
        conductor.record_ui_client();
        Self::new(conductor, MemoryHost::new(RULE_REGISTRIES))
    }

    /// Continues the lecturer's own recorded run.
    pub(crate) fn take_over(run: Continued<Server>) -> Self {
        Self::new(run.conductor, run.host)
    }

    fn new(mut conductor: Conductor, mut stores: MemoryHost<Server>) -> Self {
        stores.settle(&mut conductor);
        Self {
            judge: HistoryJudge::new(conductor.event().segment == 1),
            conductor,
            stores,
        }
    }

    /// What the embed would show now.
    pub(crate) fn frame(&mut self) -> Frame {
        for event in self.conductor.take_history().events {
            self.judge.take(&event);
        }
        let mut frame = self.conductor.frame();
        frame.checks.history = self.judge.check();
        frame
    }

    pub(crate) fn act(&mut self, action: Action) -> Result<(), Misuse> {
        check_rules::<Server>(&RULE_REGISTRIES, &action)?;
        self.conductor.act(action)?;
        self.stores.settle(&mut self.conductor);
        Ok(())
    }

    /// Opens the next round up to `until`. Returns false if there is none. Then the clock shows
    /// `until`.
    pub(crate) fn open_round(&mut self, until: VirtualTime) -> bool {
        let next = |conductor: &mut Conductor| conductor.next(until);
        self.stores.open_round(&mut self.conductor, next)
    }

    /// Opens a round with a single event. Returns false if there is none.
    pub(crate) fn step(&mut self) -> bool {
        self.stores
            .open_round(&mut self.conductor, Conductor::step_one)
    }

    /// The last write on a store's disk.
    pub(crate) fn last_write(&mut self, store: StoreId) -> Cycle {
        self.stores.open_disk(store).cycle()
    }

    /// Gives the conductor all answers of the open round.
    pub(crate) fn close_round(&mut self) {
        self.stores.close_round(&mut self.conductor);
    }

    /// Gives the conductor the answer of one store, if the open round waits for it.
    pub(crate) fn answer(&mut self, store: StoreId) {
        self.stores.deliver_from(&mut self.conductor, store);
    }
}
