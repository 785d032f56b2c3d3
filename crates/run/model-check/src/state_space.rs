//! The states of a group and the steps between them, as a Stateright model.

use std::sync::{Mutex, MutexGuard};

use raft::{Config, Restored, Rules};
use stateright::{Model as _, Path, Property};
use types::id::PeerId;
use types::raft::{Role, Term};

use crate::Counterexample;
use crate::history::History;
use crate::host::Host;
use crate::model::{Bounds, Model, PEERS, Start, position_of};
use crate::reduction::is_obsolete;
use crate::transitions::{Event, HostId, MessageId, Transition, Transitions};
use crate::violation::Violation;

/// The name of the only property. With one property for all invariants, Stateright stops at the
/// first violation.
pub(crate) const SAFETY: &str = "safety";

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) struct State {
    hosts: [HostId; PEERS.len()],
    /// The messages in flight, which can arrive in any order or never. Sorted, so that the order in
    /// which they were sent does not distinguish two states.
    network: Vec<MessageId>,
    /// The events that may still happen.
    remaining: Bounds,
    history: History,
    /// The invariant that the last step violated.
    violation: Option<Violation>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Step {
    peer: PeerId,
    event: Event,
    /// Whether a copy of the received message stays in flight.
    is_duplicated: bool,
}

pub(crate) struct StateSpace {
    model: Model,
    rules: &'static Rules,
    transitions: Mutex<Transitions>,
}

impl StateSpace {
    pub(crate) fn new(model: Model, rules: &'static Rules) -> Self {
        Self { model, rules, transitions: Mutex::new(Transitions::new()) }
    }

    fn transitions(&self) -> MutexGuard<'_, Transitions> {
        self.transitions.lock().expect("the search has not panicked")
    }

    fn empty_state(&self) -> State {
        let hosts = PEERS.map(|id| {
            let mut config = Config::from_preset(self.model.preset, id, self.model.voters.to_vec());
            config.pre_vote |= self.model.pre_vote;
            config.trace = false;
            let host = Host::start(config, self.rules, Restored::default());
            self.transitions().add_host(host.expect("an empty disk is valid"))
        });
        State {
            hosts,
            network: Vec::new(),
            remaining: self.model.bounds,
            history: History::default(),
            violation: None,
        }
    }

    /// Lets P1 time out, and then takes the first possible step until there is none.
    fn elected_state(&self) -> State {
        let mut state =
            State { remaining: Bounds { timeouts: 1, ..Bounds::NONE }, ..self.empty_state() };
        while state.violation.is_none()
            && let Some(next) = self.next_states(&state).into_iter().next()
        {
            state = next;
        }
        // The remaining messages have no effect.
        State { network: Vec::new(), remaining: self.model.bounds, ..state }
    }

    /// Adds the events that may happen to a peer, other than receiving a message.
    fn add_local_steps(&self, state: &State, host: &Host, steps: &mut Vec<Step>) {
        let peer = host.node.id();
        let remaining = state.remaining;
        let mut add_if = |is_possible: bool, event: Event| {
            if is_possible {
                steps.push(Step { peer, event, is_duplicated: false });
            }
        };
        add_if(host.is_writing(), Event::CompleteWrite);
        if host.is_leader() {
            add_if(remaining.heartbeats > 0, Event::HeartbeatTimeout);
            add_if(remaining.proposals > 0, Event::Propose);
            for change in self.model.changes {
                add_if(remaining.changes > 0, Event::ProposeChange(change));
            }
        } else {
            add_if(remaining.timeouts > 0, Event::ElectionTimeout);
        }
        add_if(remaining.reads > 0, Event::Read(state.history.next_read_id()));
        add_if(remaining.crashes > 0, Event::Crash);
    }

    /// Updates `state` with the result of a step of `peer`.
    fn apply(
        &self,
        state: &mut State,
        peer: PeerId,
        transition: &Transition,
        transitions: &Transitions,
    ) -> Result<(), Violation> {
        let before = std::mem::replace(&mut state.hosts[position_of(peer)], transition.host);
        let group = state.hosts.map(|id| transitions.host(id));
        state.network.extend(&transition.sent);
        state.network.sort_unstable();
        let may_time_out = state.remaining.timeouts > 0;
        state
            .network
            .retain(|&id| !is_obsolete(transitions.message(id), &group, may_time_out, self.rules));
        for read in &transition.reads {
            state.history.check_read(*read)?;
        }
        state.history.record_step(transitions.host(before), group[position_of(peer)], &group)
    }

    fn check(&self, state: &State) -> Result<(), Violation> {
        if let Some(violation) = state.violation {
            return Err(violation);
        }
        let transitions = self.transitions();
        state.history.check_logs(&state.hosts.map(|id| transitions.host(id)))
    }

    pub(crate) fn explain(&self, path: Path<State, Step>) -> Counterexample {
        Counterexample {
            violation: self.check(path.last_state()).expect_err("the path ends in a violation"),
            steps: path.into_actions().into_iter().map(|step| self.describe(step)).collect(),
        }
    }

    fn describe(&self, Step { peer, event, is_duplicated }: Step) -> String {
        match event {
            Event::Receive(id) => {
                let message = self.transitions().message(id).clone();
                let (from, term) = (message.from, message.term);
                let verb = if is_duplicated { "receives a copy" } else { "receives" };
                format!("{peer} {verb} from {from} in {term}: {:?}", message.body)
            }
            Event::CompleteWrite => format!("{peer} completes a disk write"),
            Event::ElectionTimeout => format!("{peer} reaches its election timeout"),
            Event::HeartbeatTimeout => format!("{peer} sends heartbeats"),
            Event::Propose => format!("{peer} proposes a command"),
            Event::ProposeChange(steps) => format!("{peer} proposes {steps:?}"),
            Event::Read(_) => format!("{peer} requests a read index"),
            Event::Crash => format!("{peer} crashes and restarts"),
        }
    }
}

impl State {
    /// Takes the message of `step` from the network, or counts the step against its bound.
    fn consume(&mut self, step: Step) {
        match step.event {
            Event::Receive(_) if step.is_duplicated => self.remaining.duplicates -= 1,
            Event::Receive(message) => {
                let at = self.network.binary_search(&message).expect("the message is in flight");
                self.network.remove(at);
            }
            Event::CompleteWrite => {}
            Event::ElectionTimeout => self.remaining.timeouts -= 1,
            Event::HeartbeatTimeout => self.remaining.heartbeats -= 1,
            Event::Propose => self.remaining.proposals -= 1,
            Event::ProposeChange(_) => self.remaining.changes -= 1,
            Event::Read(_) => {
                self.remaining.reads -= 1;
                self.history.record_read();
            }
            Event::Crash => self.remaining.crashes -= 1,
        }
    }
}

impl stateright::Model for StateSpace {
    type State = State;
    type Action = Step;

    fn init_states(&self) -> Vec<State> {
        match self.model.start {
            Start::Empty => vec![self.empty_state()],
            Start::Elected => vec![self.elected_state()],
        }
    }

    fn actions(&self, state: &State, steps: &mut Vec<Step>) {
        let transitions = self.transitions();
        let group = state.hosts.map(|id| transitions.host(id));
        let is_initial =
            |host: &&Host| host.node.term() == Term::ZERO && host.node.role() == Role::Follower;
        if state.network.is_empty() && group.iter().all(is_initial) {
            // The voters are still interchangeable, so one of them can stand for all.
            self.add_local_steps(state, group[0], steps);
            return;
        }
        for &message in &state.network {
            let peer = transitions.message(message).to;
            let step = Step { peer, event: Event::Receive(message), is_duplicated: false };
            steps.push(step);
            if state.remaining.duplicates > 0 {
                steps.push(Step { is_duplicated: true, ..step });
            }
        }
        for host in group {
            self.add_local_steps(state, host, steps);
        }
    }

    fn next_state(&self, state: &State, step: Step) -> Option<State> {
        let Step { peer, event, .. } = step;
        let mut transitions = self.transitions();
        let host = state.hosts[position_of(peer)];
        let transition = match transitions.get(host, event) {
            Ok(transition) => transition,
            Err(violation) => return Some(State { violation: Some(violation), ..state.clone() }),
        };
        if transition.host == host && transition.sent.is_empty() && transition.reads.is_empty() {
            // Whatever can follow a step without an effect can also happen without that step.
            return None;
        }
        let mut next = state.clone();
        next.consume(step);
        next.violation = self.apply(&mut next, peer, &transition, &transitions).err();
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always(SAFETY, |space: &Self, state| space.check(state).is_ok())]
    }
}
