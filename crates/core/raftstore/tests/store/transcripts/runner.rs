//! Runs the commands of a transcript on the test cluster.

use std::{cell::RefCell, error::Error, rc::Rc, str::FromStr};

use types::{
    admin::AdminState,
    id::{PeerId, RegionId, StoreId},
    io::{Input, Output},
    scheduler::OperatorStep,
    store::{
        self, AdminCommand, AdminRequest, CommandResult, PeerMeta, RegionEpoch, ReplyError, Request,
    },
};

use super::format;
use harness::store::{Observer, R1, StoreEvent, TestEnv, config, get, put, request, to_bytes};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// How long the cluster runs after a restart, a heal or an admin command. Covers an election.
const SETTLE_MS: u64 = 2_000;

/// A line of a script. Stores are given by number, and regions by name, such as `R1`. Requests go
/// to the region's leader.
#[derive(goldenscript::Command)]
pub(super) enum Command {
    /// Starts this many stores, and elects S1 as the leader of R1. By default, every store has a
    /// replica.
    Cluster(u64, #[arg(key = "replicas")] Option<u64>),
    Put(RegionName, String, String),
    Delete(RegionName, String),
    /// Reads a key. By default, the request has the region's current version.
    Get(RegionName, String, #[arg(key = "version")] Option<u64>),
    Split(RegionName, String, #[arg(key = "into")] RegionName),
    Merge(RegionName, #[arg(key = "into")] RegionName),
    AddLearner(RegionName, u64),
    Promote(RegionName, u64),
    Remove(RegionName, u64),
    /// Compacts all applied entries.
    Compact(RegionName),
    /// Drops all messages to and from a store.
    Isolate(u64),
    Heal,
    /// Crashes these stores and restarts them from their disks.
    Restart(Vec<u64>),
    /// Runs the cluster for this many seconds.
    Wait(u64),
    /// Prints the range, epoch and data of each peer.
    Status,
}

#[derive(Clone, Copy)]
pub(super) struct RegionName(RegionId);

impl FromStr for RegionName {
    type Err = String;

    fn from_str(name: &str) -> std::result::Result<Self, String> {
        let number = name.strip_prefix('R').and_then(|number| number.parse().ok());
        let number = number.ok_or_else(|| format!("{name} is not a region, such as R1"))?;
        Ok(Self(RegionId::new(number)))
    }
}

pub(super) struct Runner {
    env: TestEnv,
    /// The output of the current command, which the cluster's observer adds to.
    lines: Rc<RefCell<Vec<String>>>,
    requests: u64,
}

impl Default for Runner {
    fn default() -> Self {
        Self { env: TestEnv::new(0), lines: Rc::default(), requests: 0 }
    }
}

impl goldenscript::Runner for Runner {
    type Command = Command;

    fn run(&mut self, command: &Command, _context: &goldenscript::Context) -> Result<String> {
        self.execute(command)?;
        Ok(self.lines.take().join("\n"))
    }

    fn end_script(&mut self) -> Result<()> {
        self.env.assert_consistent();
        Ok(())
    }
}

impl Runner {
    fn execute(&mut self, command: &Command) -> Result<()> {
        match command {
            Command::Cluster(stores, replicas) => self.start(*stores, replicas.unwrap_or(*stores)),
            Command::Put(region, key, value) => self.call(region.0, put(key, value), None)?,
            Command::Delete(region, key) => {
                self.call(region.0, store::Command::delete(to_bytes(key)), None)?;
            }
            Command::Get(region, key, version) => self.call(region.0, get(key), *version)?,
            Command::Split(region, key, new_region) => self.split(region.0, key, new_region.0),
            Command::Merge(source, target) => {
                self.run_step(source.0, OperatorStep::Merge { target: target.0 });
            }
            Command::AddLearner(region, store) => {
                let peer = peer_on(region.0, *store);
                self.run_step(region.0, OperatorStep::AddLearner { peer });
            }
            Command::Promote(region, store) => {
                let peer = peer_on(region.0, *store);
                self.run_step(region.0, OperatorStep::PromoteLearner { peer });
            }
            Command::Remove(region, store) => {
                let peer = peer_on(region.0, *store);
                self.run_step(region.0, OperatorStep::RemovePeer { peer });
            }
            Command::Compact(region) => {
                self.run_admin(region.0, AdminCommand::CompactLog { keep: 0 });
            }
            Command::Isolate(store) => {
                self.env.isolated.insert(StoreId::new(*store));
            }
            Command::Heal => {
                self.env.isolated.clear();
                self.env.run_ms(SETTLE_MS);
            }
            Command::Restart(stores) => {
                for &store in stores {
                    self.env.restart(store);
                }
                self.env.run_ms(SETTLE_MS);
            }
            Command::Wait(seconds) => self.env.run_ms(seconds * 1_000),
            Command::Status => self.print_status(),
        }
        Ok(())
    }

    fn start(&mut self, stores: u64, replicas: u64) {
        let lines = Rc::clone(&self.lines);
        let observer: Observer = Box::new(move |_, _, store, event| {
            if let StoreEvent::Output(output) = event {
                print_output(store, output, &mut lines.borrow_mut());
            }
        });
        self.env =
            TestEnv::with_observer(stores, replicas, config(1, 1, 1).options, Some(observer));
        let campaign = AdminRequest { region: R1, command: AdminCommand::Campaign };
        self.env.deliver(1, Input::Admin(campaign));
        self.env.settle();
    }

    fn call(
        &mut self,
        region: RegionId,
        command: store::Command,
        version: Option<u64>,
    ) -> Result<()> {
        let leader = self.env.wait_for_leader_of(region);
        let current = self.env.region_on(leader, region).epoch;
        let epoch = RegionEpoch { version: version.unwrap_or(current.version), ..current };
        self.requests += 1;
        let request = Request { region, epoch, ..request(self.requests, command) };
        let id = request.id;
        self.env.deliver(leader, Input::Request(request));
        self.env.settle();
        let reply = *self.env.replies_to(id).first().ok_or("no reply")?;
        let line = match &reply.result {
            Ok(CommandResult::Get { value: Some(value) }) => {
                format!("value={}", format::text(value))
            }
            Ok(CommandResult::Get { value: None }) => "not found".to_owned(),
            Ok(_) => "ok".to_owned(),
            Err(ReplyError::EpochNotMatch { current }) => {
                let regions: Vec<String> = current.iter().map(format::region).collect();
                return Err(format!("epoch mismatch: {}", regions.join(", ")).into());
            }
            Err(error) => return Err(error.to_string().into()),
        };
        self.lines.borrow_mut().push(line);
        Ok(())
    }

    fn split(&mut self, region: RegionId, key: &str, new_region: RegionId) {
        let leader = self.env.wait_for_leader_of(region);
        let peers = self.env.region_on(leader, region).peers;
        let new_peers = peers.iter().map(|old| peer_on(new_region, old.store.get()).id).collect();
        self.run_admin(region, AdminCommand::Split { key: to_bytes(key), new_region, new_peers });
    }

    fn run_step(&mut self, region: RegionId, step: OperatorStep) {
        self.run_admin(region, AdminCommand::Step(step));
    }

    fn run_admin(&mut self, region: RegionId, command: AdminCommand) {
        self.env.run_admin(region, command);
        self.env.run_ms(SETTLE_MS);
    }

    fn print_status(&self) {
        let mut lines = self.lines.borrow_mut();
        for node in &self.env.nodes {
            let peers = node.store.as_ref().expect("the store is running").view().peers;
            if peers.is_empty() {
                lines.push(format!("{} has no peers", node.id));
            }
            lines.extend(peers.iter().map(|peer| format!("{} {}", node.id, format::peer(peer))));
        }
    }
}

fn print_output(store: StoreId, output: &Output, lines: &mut Vec<String>) {
    let facts = output.facts.iter().filter_map(format::fact);
    lines.extend(facts.map(|text| format!("{store} {text}")));
    for reply in &output.admin_replies {
        if let AdminState::Failed(error) = &reply.state {
            lines.push(format!("{store} rejects the request: {error}"));
        }
    }
}

/// The peer of `region` on a store. R1 has the peers 1, 2, ..., and R2 has 11, 12, and so on.
fn peer_on(region: RegionId, store: u64) -> PeerMeta {
    PeerMeta { id: PeerId::new(10 * (region.get() - 1) + store), store: StoreId::new(store) }
}
