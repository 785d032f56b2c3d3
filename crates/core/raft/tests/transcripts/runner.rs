//! Runs the commands of a transcript on the test network.

use std::error::Error;

use raft::Restored;
use types::raft::{Preset, ReadId, SingleChange, Transition};

use super::format;
use crate::harness::{Network, conf_change, peer, preset_config};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// A line of a script. Peers are given by number. Messages stay in flight until `deliver`.
#[derive(goldenscript::Command)]
pub(super) enum Command {
    /// Starts this many voters with empty disks. The default preset is `tinykv`.
    Group(u64, #[arg(key = "preset")] Option<String>),
    /// Starts a peer that is not a member yet.
    Start(u64),
    /// Advances the clocks of these peers until their next timer fires: the heartbeat timer of a
    /// leader, or the election timer of another peer.
    Timeout(Vec<u64>),
    Propose(u64, String),
    /// Proposes a membership change, such as `change 1 add_voter=4 add_learner=5 remove=2`.
    Change(u64, Vec<(String, u64)>),
    /// Requests a read index on a peer, with this read ID.
    Read(u64, u64),
    /// Asks a peer to transfer leadership to another.
    Transfer(u64, #[arg(key = "to")] u64),
    /// Compacts a peer's log up to its applied index.
    Compact(u64),
    /// Delivers messages in order, until none are left.
    Deliver,
    /// Drops all messages to and from a peer.
    Isolate(u64),
    Heal,
    /// Crashes a peer and restarts it from its disk.
    Restart(u64),
    /// Keeps the writes of these peers from completing.
    StallDisk(Vec<u64>),
    ResumeDisk(u64),
    /// Prints the role, indexes and membership of each peer.
    Status,
    /// Prints the log of each peer.
    Logs,
    /// Prints what a leader knows about its followers.
    Progress(u64),
}

pub(super) struct Runner {
    network: Network,
    /// The output of the current command.
    lines: Vec<String>,
}

impl Default for Runner {
    fn default() -> Self {
        let network = Network::from_initial_states(Vec::new());
        Self { network, lines: Vec::new() }
    }
}

impl goldenscript::Runner for Runner {
    type Command = Command;

    fn run(&mut self, command: &Command, _context: &goldenscript::Context) -> Result<String> {
        self.execute(command)?;
        self.network.process_all_readys();
        self.print_decisions("");
        Ok(std::mem::take(&mut self.lines).join("\n"))
    }
}

impl Runner {
    fn execute(&mut self, command: &Command) -> Result<()> {
        let network = &mut self.network;
        match command {
            Command::Group(voters, preset) => self.start_group(*voters, preset.as_deref())?,
            Command::Start(id) => network.add_empty_peer(*id),
            Command::Timeout(ids) => {
                for &id in ids {
                    let node = network.node_mut(id);
                    node.advance_ticks(node.ticks_to_deadline());
                }
            }
            Command::Propose(id, data) => {
                let position = network.node_mut(*id).propose(data.clone().into())?;
                self.lines.push(format!("{} appends {position}", peer(*id)));
            }
            Command::Change(id, steps) => {
                let steps: Vec<_> = steps.iter().map(parse_step).collect::<Result<_>>()?;
                let change = conf_change(Transition::Auto, &steps);
                let position = network.node_mut(*id).propose_conf_change(&change)?;
                self.lines.push(format!("{} appends {position}", peer(*id)));
            }
            Command::Read(id, read) => network.node_mut(*id).read_index(ReadId(*read))?,
            Command::Transfer(id, to) => network.node_mut(*id).transfer_leader(peer(*to))?,
            Command::Compact(id) => network.compact(*id),
            Command::Deliver => self.deliver_all(),
            Command::Isolate(id) => network.isolate(*id),
            Command::Heal => network.heal(),
            Command::Restart(id) => network.crash_and_restart(*id),
            Command::StallDisk(ids) => {
                for &id in ids {
                    network.member(id).is_slow = true;
                }
            }
            Command::ResumeDisk(id) => {
                while !network.member(*id).writing.is_empty() {
                    network.finish_write(*id);
                }
                network.member(*id).is_slow = false;
            }
            Command::Status => {
                let members = network.members.values();
                self.lines.extend(members.map(|member| format::status(&member.node)));
            }
            Command::Logs => {
                self.lines.extend(network.members.values().map(|member| format::log(&member.node)));
            }
            Command::Progress(id) => {
                self.lines.extend(network.node(*id).progress().map(format::progress));
            }
        }
        Ok(())
    }

    fn start_group(&mut self, voters: u64, preset: Option<&str>) -> Result<()> {
        let name = preset.unwrap_or("tinykv");
        let preset = Preset::ALL
            .into_iter()
            .find(|preset| preset.name() == name)
            .ok_or_else(|| format!("unknown preset {name}"))?;
        let peers = (1..=voters).map(|id| (preset_config(preset, id, voters), Restored::default()));
        self.network = Network::from_initial_states(peers.collect());
        Ok(())
    }

    fn deliver_all(&mut self) {
        while let Some(message) = self.network.in_transit.pop_front() {
            let suffix = if self.network.is_lost(&message) { " (lost)" } else { "" };
            self.lines.push(format!("{}{suffix}", format::message(&message)));
            self.network.deliver(message);
            self.print_decisions("    ");
        }
        self.network.assert_raft_safety();
    }

    /// Prints what the peers have decided since the last call.
    fn print_decisions(&mut self, indent: &str) {
        for member in self.network.members.values_mut() {
            let id = member.node.id();
            for fact in member.facts.drain(..) {
                self.lines.extend(format::fact(&fact).map(|text| format!("{indent}{id} {text}")));
            }
            for read in member.reads.drain(..) {
                let text = format!("may serve read {} at index {}", read.id.0, read.index);
                self.lines.push(format!("{indent}{id} {text}"));
            }
        }
    }
}

fn parse_step((name, id): &(String, u64)) -> Result<SingleChange> {
    match name.as_str() {
        "add_voter" => Ok(SingleChange::AddVoter(peer(*id))),
        "add_learner" => Ok(SingleChange::AddLearner(peer(*id))),
        "remove" => Ok(SingleChange::Remove(peer(*id))),
        _ => Err(format!("unknown membership change {name}").into()),
    }
}
