//! Interactive control of the user's servers: translates UI actions into orders for the program.

use lab::{Begin, COMMAND_MAX, Live, Machine, MessageOrder, Order, Program, RefusedOrder, Stopped};
use types::{
    action::{Acted, Action, DELAY_MS_MAX, MessageAction, Misuse, OperationId},
    event::{EventId, MadeBy},
    id::StoreId,
    raft::{LogIndex, Term},
    store::Command,
    time::VirtualTime,
    verdict::{Moment, Violation},
};

use crate::{
    frame::{At, region_id},
    message::{safe, store},
    run::{Place, TraceRun},
};

/// The playground settings that apply to the user's servers: maximum latency and message loss rate.
const LATENCY: &str = "latency_ms_max";
const LOSS: &str = "loss_permille";

/// How long the servers run after an action, so that its first effects are visible.
const AFTER_US: u64 = 1_000;
/// Maximum duration of a step in which nothing happens.
const STEP_US_MAX: u64 = 2_000_000;
/// Timeout for a TinyKV store to start or stop.
const STORE_US_MAX: u64 = 5_000_000;

/// The user's compiled program.
#[derive(Debug)]
pub struct UserProgram {
    /// Executes the program.
    pub machine: Box<dyn Machine>,
    /// The metadata embedded by the kit.
    pub program: Program,
}

/// An interactive session with the user's servers.
#[derive(Debug)]
pub(crate) struct Session {
    live: Live<Box<dyn Machine>>,
    commands: u64,
}

impl Session {
    /// Starts the servers and runs them until they accept orders.
    pub(crate) fn new(program: UserProgram, begin: Begin, run: &mut TraceRun) -> Self {
        let UserProgram { machine, program } = program;
        let stores = match begin {
            Begin::Servers { servers, .. } if program.is_tinykv() => servers as usize,
            _ => 0,
        };
        let mut session = Self {
            live: Live::new(machine, program, begin),
            commands: 0,
        };
        *run = TraceRun::default();
        session.run(run, VirtualTime::new(AFTER_US));
        session.await_stores(run, |run| run.history.lives.len() < stores);
        session
    }

    /// Runs the servers until pending store starts and stops have completed.
    fn await_stores(&mut self, run: &mut TraceRun, is_changing: impl Fn(&TraceRun) -> bool) {
        let until = self.now().plus(STORE_US_MAX);
        while is_changing(run) && self.now() < until && self.stopped().is_none() {
            self.run(run, self.now().plus(AFTER_US));
        }
    }

    /// Ends the session and returns the program for reuse.
    pub(crate) fn end(self) -> UserProgram {
        let (machine, program) = self.live.into_machine();
        UserProgram { machine, program }
    }

    /// The current virtual time of the servers.
    pub(crate) fn now(&self) -> VirtualTime {
        VirtualTime::new(safe(self.live.now_us()))
    }

    /// The latest moment. Some TinyKV trace lines are not indexed, so the clock is used as well.
    pub(crate) fn present(&self, run: &TraceRun) -> At {
        let mut at = run.moment(run.end());
        if run.has_stores() {
            at.now = at.now.max(self.now());
        }
        at
    }

    /// Why the servers have stopped, if they have.
    pub(crate) const fn stopped(&self) -> Option<&Stopped> {
        self.live.stopped()
    }

    /// Runs the servers up to `until`, unless they stop earlier.
    pub(crate) fn run(&mut self, run: &mut TraceRun, until: VirtualTime) {
        while !(self.live.is_taken_over() && self.live.now_us() >= until.get()) && self.live.step()
        {
        }
        run.extend(self.live.take_lines());
    }

    /// Runs the servers until the next visible event, and returns its position.
    pub(crate) fn step(&mut self, run: &mut TraceRun) -> Place {
        let (end, until) = (run.end(), self.now().plus(STEP_US_MAX));
        while self.now() < until && self.stopped().is_none() {
            let next = self.now().plus(1);
            self.run(run, next);
            if let Some(place) = run.next_step(end) {
                return place;
            }
        }
        run.end()
    }

    /// Executes an action at `now`, rewinding first if that is in the past.
    pub(crate) fn act(
        &mut self,
        run: &mut TraceRun,
        now: VirtualTime,
        action: &Action,
    ) -> Result<Acted, Misuse> {
        if now.plus(AFTER_US) < self.now() {
            self.live.rewind(now.get());
            *run = TraceRun::default();
            self.run(run, now);
        }
        let order = order(run, action)?;
        let is_command = matches!(action, Action::Submit { .. });
        self.live.order(order).map_err(misuse)?;
        self.live.ignore_broken_rule();
        self.run(run, self.now().plus(AFTER_US));
        self.await_stores(run, |run| run.awaits_store(action));
        if !is_command {
            return Ok(Acted::Done);
        }
        self.commands += 1;
        Ok(Acted::Submitted(OperationId::new(self.commands)))
    }
}

/// Converts the first invariant violation for the page. Returns `None` if there is none.
pub(crate) fn violation(stopped: Option<&Stopped>) -> Option<Violation> {
    let Some(Stopped::Broken { rule, .. }) = stopped else {
        return None;
    };
    let last = rule.moments.iter().rev().find(|moment| moment.is_proof);
    let last = last.or(rule.moments.last())?;
    Some(Violation {
        invariant: rule.rule,
        store: store(last.server),
        region: region_id(0),
        term: Term::ZERO,
        index: LogIndex::ZERO,
        moment: Moment {
            at: VirtualTime::new(safe(last.us)),
            event: EventId::default(),
        },
        // The page formats the title from the cause itself.
        message: String::new(),
        trace: Vec::new(),
    })
}

/// Translates a UI action into an order for the user's servers.
pub(crate) fn order(run: &TraceRun, action: &Action) -> Result<Order, Misuse> {
    if let Some(order) = run.store_order(action) {
        return order;
    }
    Ok(match action {
        Action::Crash { store } => Order::Crash(server(*store)?),
        Action::Start { store } => Order::Start(server(*store)?),
        Action::Heal => Order::Cut(Vec::new()),
        Action::Block { ways } => {
            let way = |(from, to): &(StoreId, StoreId)| Ok((server(*from)?, server(*to)?));
            Order::Cut(ways.iter().map(way).collect::<Result<_, Misuse>>()?)
        }
        Action::Partition { groups } => Order::Cut(between(groups)?),
        Action::Submit { command, via } => Order::Command {
            server: via.map(server).transpose()?,
            text: text(command)?,
        },
        Action::Set { name, value } if name == LATENCY => {
            let us = u32::try_from(value.saturating_mul(1_000));
            Order::Delay(us.unwrap_or(u32::MAX))
        }
        Action::Set { name, value } if name == LOSS => Order::Unreliable(*value > 0),
        Action::Message {
            id,
            duplicate: false,
            action,
        } => Order::Message {
            request: run
                .request_of(*id)
                .ok_or(Misuse::NoSuchMessage { id: *id })?,
            order: match action {
                MessageAction::Hold => MessageOrder::Hold,
                MessageAction::Release => MessageOrder::Release,
                MessageAction::Drop => MessageOrder::Drop,
                MessageAction::Delay { ms } => {
                    let us = u32::try_from(ms.saturating_mul(1_000));
                    MessageOrder::Delay(us.unwrap_or(u32::MAX))
                }
                MessageAction::Double => return Err(Misuse::OwnServers),
            },
        },
        _ => return Err(Misuse::OwnServers),
    })
}

fn server(store: StoreId) -> Result<u32, Misuse> {
    u32::try_from(store.get()).map_err(|_| Misuse::NoSuchStore { store })
}

/// All directed links between different groups.
fn between(groups: &[Vec<StoreId>]) -> Result<Vec<(u32, u32)>, Misuse> {
    let mut ways = Vec::new();
    for from in groups {
        for to in groups.iter().filter(|to| *to != from) {
            for (from, to) in from
                .iter()
                .flat_map(|from| to.iter().map(move |to| (from, to)))
            {
                ways.push((server(*from)?, server(*to)?));
            }
        }
    }
    Ok(ways)
}

/// The command for the student's `Start`. Raft has no notion of keys, so a key without a value is
/// used as the whole command.
fn text(command: &Command) -> Result<String, Misuse> {
    let Command::Put { key, value, .. } = command else {
        return Err(Misuse::OwnServers);
    };
    let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
    Ok(match value.is_empty() {
        true => text(key),
        false => format!("{}={}", text(key), text(value)),
    })
}

pub(crate) fn misuse(refused: RefusedOrder) -> Misuse {
    match refused {
        RefusedOrder::NoSuchServer(server) => Misuse::NoSuchStore {
            store: store(server),
        },
        RefusedOrder::IsUp(server) => Misuse::AlreadyRunning {
            store: store(server),
        },
        RefusedOrder::IsDown(server) => Misuse::NotRunning {
            store: store(server),
        },
        RefusedOrder::BadCommand { bytes: 0 } => Misuse::EmptyKey,
        RefusedOrder::BadCommand { bytes } => Misuse::TooLong {
            bytes,
            limit: COMMAND_MAX as u64,
        },
        RefusedOrder::BadDelay { ms } => Misuse::BadDelay {
            ms,
            limit: DELAY_MS_MAX,
        },
        RefusedOrder::NoOperation => Misuse::OwnServers,
        RefusedOrder::OfTest | RefusedOrder::Ended => Misuse::RunEnded,
    }
}

impl TraceRun {
    /// The request number of a message, if the message is in flight.
    fn request_of(&self, id: MadeBy) -> Option<u64> {
        let place = usize::try_from(id.event.seq).ok()?;
        let way = self
            .ways
            .binary_search_by_key(&place, |way| way.sent.0)
            .ok()?;
        let way = self.ways.get(way).filter(|way| way.end.is_none())?;
        self.request(way).map(|request| request.rpc)
    }
}
