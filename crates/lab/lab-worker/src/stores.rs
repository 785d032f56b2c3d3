//! What only the run of a TinyKV has: a scheduler, stores without peers, and operations.

use lab::Order;
use types::{
    action::{Action, Misuse},
    frame::{Frame, Happening, Life},
    raft::Preset,
    time::VirtualTime,
    verdict::{Invariant, Violation},
};

use crate::{
    live::misuse,
    message::{QUICK_US, event, safe, store},
    run::{MessageWay, TraceRun},
    world::{Group, World},
};

impl TraceRun {
    /// Whether it is a run of a TinyKV.
    pub(crate) fn has_stores(&self) -> bool {
        !self.history.lives.is_empty()
    }

    /// Completes a frame of a TinyKV. A store runs or not, whichever peers it has.
    pub(crate) fn draw_stores(&self, frame: &mut Frame, world: &World) {
        if !self.has_stores() {
            return;
        }
        frame.scheduler = Some(Life::Up);
        frame.settings.preset = Preset::TinyKv;
        // The trace does not tell at which size a region splits.
        frame.settings.region_max_bytes = 0;
        let regions = &mut frame.regions;
        regions.sort_by(|one, other| one.region.start.cmp(&other.region.start));
        for (id, shown) in self.stores().iter().zip(&mut frame.stores) {
            let runs_peer = |group: &Group| {
                let peer = group.servers.get(*id as usize);
                peer.is_some_and(|peer| peer.is_up)
            };
            let is_up = match world.groups.values().any(runs_peer) {
                true => Some(true),
                false => self.history.is_up(*id, frame.now.get()),
            };
            let life = match is_up {
                Some(true) => Life::Up,
                Some(false) => Life::Crashed,
                None => continue,
            };
            if shown.life != life {
                (shown.life, shown.peer) = (life, None);
            }
        }
    }

    /// Whether a message is still between two stores. A store discards some messages before a peer
    /// sees them, and the trace does not tell that.
    pub(crate) fn is_on_its_way(&self, way: &MessageWay, now: VirtualTime) -> bool {
        let due = way.sent.1 + way.takes_us.unwrap_or(QUICK_US);
        !self.has_stores() || way.end.is_some() || now.get() <= due
    }

    /// The crashes and restarts of stores, and what the user asked of regions, in no order.
    pub(crate) fn store_actions(&self) -> impl Iterator<Item = Happening> {
        let lives = self.history.lives.iter().filter_map(|change| {
            let before = self
                .history
                .is_up(change.store, change.us.saturating_sub(1));
            let store = store(change.store);
            let action = match change.is_up {
                true => before.map(|_| Action::Start { store })?,
                false => Action::Crash { store },
            };
            Some((change.us, action))
        });
        let operations = self.history.operations.iter();
        let operations = operations.filter(|one| !matches!(one.action, Action::Submit { .. }));
        let operations = operations.map(|one| (one.begun_us, one.action.clone()));
        lives.chain(operations).map(|(us, action)| {
            let at = VirtualTime::new(safe(us));
            let event = event(self.after(at));
            Happening::Act { at, event, action }
        })
    }

    /// The order for an action that a TinyKV takes in another way than the servers of a lab.
    pub(crate) fn store_order(&self, action: &Action) -> Option<Result<Order, Misuse>> {
        match action {
            _ if !self.has_stores() => None,
            Action::Submit { .. } | Action::Operator { .. } | Action::Admin { .. } => {
                Some(Order::operation(action).map_err(misuse))
            }
            _ => None,
        }
    }

    /// Whether a store has yet to stop or to start after this action.
    pub(crate) fn awaits_store(&self, action: &Action) -> bool {
        let (store, is_up) = match action {
            Action::Crash { store } => (store, false),
            Action::Start { store } => (store, true),
            _ => return false,
        };
        let store = u32::try_from(store.get()).unwrap_or(u32::MAX);
        self.history.is_up(store, u64::MAX) == Some(!is_up)
    }

    /// Names the store that gave a wrong answer. The judge knows only the client that got it.
    pub(crate) fn blame_store(&self, mut violation: Violation) -> Violation {
        let is_it = |us: u64| us == violation.moment.at.get();
        let mut operations = self.history.operations.iter();
        let wrong = operations.rfind(|one| one.end.as_ref().is_some_and(|end| is_it(end.us)));
        if violation.invariant == Invariant::Linearizable
            && let Some((_, asked)) = wrong.and_then(|one| one.sendings.last())
        {
            violation.store = store(*asked);
        }
        violation
    }
}
