//! Concurrent clients that verify their own reads, and the faults injected while they run.

use std::ops::Range;

use bytes::Bytes;
use cluster::UI_CLIENT;
use types::{
    action::{Action, OperationId},
    frame::{OperationState, ProcessStatus},
    id::{ClientId, RegionId, StoreId},
    raft::Preset,
    scheduler::OperatorRequest,
    store::{Command, CommandResult},
    time::VirtualTime,
};

use super::runner::{ELECTION_TIMEOUT_MS, Outcome, Runner, TIMEOUT_MS};

/// Duration of the workload and its faults, in virtual milliseconds.
const WORKLOAD_MS: u64 = 5_000;
/// Maximum pause between a client's requests, in virtual milliseconds. It is multiplied by the
/// number of clients to keep the total request rate low enough to follow in the UI.
const MAX_PAUSE_MS: u64 = 20;
/// Scan limit, large enough never to be reached.
const SCAN_LIMIT: u32 = 100_000;
/// Number of appends per client when all clients share one key.
const APPENDS_PER_CLIENT: u64 = 10;
/// Message loss rates of TinyKV's drop filter and of the MIT 6.824 network, in permille.
const LOSS_PERMILLE: (u64, u64) = (101, 100);
/// Maximum extra message delay on the unreliable MIT 6.824 network, in virtual milliseconds.
const MAX_DELAY_MS: u64 = 26;
/// Timeout after which a membership change is canceled, in virtual milliseconds.
const CONF_CHANGE_TIMEOUT_MS: u64 = 5_000;

/// The operations that clients perform.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mix {
    /// Each client writes new keys or scans all of its keys.
    Scan,
    /// Each client appends to or reads its own key.
    Append,
    /// Clients write and read shared keys. Only the linearizability checker can verify the results.
    Shared,
    /// All clients append to a single key.
    OneKey,
}

/// A client and the data it expects to read.
#[derive(Debug)]
pub(super) struct Client {
    index: u64,
    mix: Mix,
    /// Number of values written in this round.
    written: u64,
    /// The concatenation of the written values.
    expected: Vec<u8>,
    in_flight: Option<(Command, OperationId)>,
    /// Earliest time of the next request.
    next_at: VirtualTime,
}

impl Client {
    /// Returns the client's ID. The first client reuses the ID of the UI's client, so its
    /// operations appear in the UI.
    const fn id(&self) -> ClientId {
        ClientId::new(UI_CLIENT.get() + self.index)
    }

    fn scan_workload_key(&self, value: u64) -> Bytes {
        Bytes::from(format!("{} {value:08}", self.index))
    }

    fn append_workload_key(&self) -> Bytes {
        Bytes::from(self.index.to_string())
    }

    fn next_value(&self) -> Bytes {
        Bytes::from(format!("x {} {} y", self.index, self.written))
    }

    /// Returns a command that reads everything this client has written.
    fn read_back_command(&self) -> Command {
        match self.mix {
            Mix::Scan => Command::scan(
                self.scan_workload_key(0),
                self.scan_workload_key(self.written),
                SCAN_LIMIT,
            ),
            Mix::Append | Mix::Shared | Mix::OneKey => Command::get(self.append_workload_key()),
        }
    }

    /// Records a completed write, or checks a read against the expected data.
    fn on_response(&mut self, command: &Command, result: CommandResult) -> Outcome {
        let found = match (command, result) {
            (Command::Put { value, .. } | Command::Append { value, .. }, _) => {
                self.expected.extend_from_slice(value);
                self.written += u64::from(!value.is_empty());
                return Ok(());
            }
            (_, CommandResult::Scan { pairs }) => {
                let values = pairs.into_iter().map(|(_, value)| value);
                values.collect::<Vec<_>>().concat()
            }
            (_, CommandResult::Get { value }) if self.mix == Mix::Append => {
                value.unwrap_or_default().to_vec()
            }
            _ => return Ok(()),
        };
        if found == self.expected {
            return Ok(());
        }
        let (found, expected) =
            (String::from_utf8_lossy(&found), String::from_utf8_lossy(&self.expected));
        let same = found.bytes().zip(expected.bytes());
        let same = same.take_while(|(first, second)| first == second).count();
        let (found, expected) =
            (excerpt_around(&found, same..same), excerpt_around(&expected, same..same));
        let index = self.index;
        Err(format!("client {index} read {found:?}, expected {expected:?}"))
    }
}

/// Returns the byte range `part` of `value`, with enough surrounding text to show a duplicated
/// append in an error message.
fn excerpt_around(value: &str, part: Range<usize>) -> String {
    let (from, to) = (part.start.saturating_sub(24), part.end + 12);
    let shown = value.get(from..to.min(value.len())).unwrap_or(value);
    let before = if from > 0 { "…" } else { "" };
    let after = if to < value.len() { "…" } else { "" };
    format!("{before}{shown}{after}")
}

/// A pending membership change: the region, its previous `conf_ver`, and the deadline.
type Change = (RegionId, u64, VirtualTime);

impl Runner {
    fn choose_workload_mix(&mut self, faults: &[&str]) -> Mix {
        if faults.contains(&"one-key") {
            Mix::OneKey
        } else if faults.contains(&"shared-keys") {
            Mix::Shared
        } else if self.settings().has_sessions() {
            Mix::Append
        } else {
            Mix::Scan
        }
    }

    /// Runs `count` clients for `WORKLOAD_MS` while injecting `faults`.
    pub(super) fn run_workload(&mut self, count: u64, faults: &[&str]) -> Outcome {
        let (mix, now) = (self.choose_workload_mix(faults), self.now());
        let has = |name: &'static str| faults.contains(&name);
        let is_new = self.clients.is_empty();
        let client = |index| Client {
            index,
            mix,
            written: 0,
            expected: Vec::new(),
            in_flight: None,
            next_at: now,
        };
        if is_new {
            self.clients = (0..count).map(client).collect();
        }
        if has("unreliable") {
            self.make_network_unreliable()?;
        }
        // Membership changes and partitions already trigger snapshots. Without them, disconnect a
        // store so that it falls behind.
        if has("snapshots") && !has("members") && !has("partitions") {
            let store = self.random_store();
            self.set_disconnected_stores(vec![store])?;
        }
        if mix == Mix::Append && is_new {
            for index in 0..self.clients.len() {
                let command = Command::put(self.clients[index].append_workload_key(), "");
                self.send_request(index, command)?;
            }
        }
        let end = self.deadline_in_ms(WORKLOAD_MS);
        let (mut network_at, mut members_at) = (self.deadline_in_ms(300), self.deadline_in_ms(400));
        let mut change = None;
        while self.now() < end {
            if self.now() >= network_at {
                network_at = self.inject_network_faults(faults)?;
            }
            if has("members") && self.now() >= members_at {
                members_at = self.step_membership_change(&mut change)?;
            }
            self.poll_clients(true)?;
            self.sleep_ms(5)?;
        }
        Ok(())
    }

    /// Clears all faults and waits for the pending requests to complete.
    pub(super) fn clear_faults(&mut self) -> Outcome {
        self.heal_and_restart_all()?;
        let settings = self.settings();
        self.change_setting("loss_permille", 0)?;
        self.change_setting("latency_ms_max", settings.latency_ms_min)?;
        self.sim().conductor_mut().set_client_loss(0);
        self.sleep_ms(ELECTION_TIMEOUT_MS)?;
        self.wait_for_clients()
    }

    /// Verifies each client's writes and deletes the keys written by the scan workload.
    pub(super) fn check_clients(&mut self) -> Outcome {
        if self.clients.iter().any(|client| client.mix == Mix::OneKey) {
            return self.check_single_key_appends();
        }
        for index in 0..self.clients.len() {
            let command = self.clients[index].read_back_command();
            self.send_request(index, command)?;
        }
        self.wait_for_clients()?;
        if self.clients.iter().any(|client| client.mix != Mix::Scan) {
            self.clients.clear();
            return Ok(());
        }
        let last = self.clients.iter().map(|client| client.written).max();
        for value in 0..last.unwrap_or_default() {
            for index in 0..self.clients.len() {
                let client = &self.clients[index];
                if value < client.written {
                    let command = Command::delete(client.scan_workload_key(value));
                    self.send_request(index, command)?;
                }
            }
            self.wait_for_clients()?;
        }
        self.clients.clear();
        Ok(())
    }

    fn send_request(&mut self, index: usize, command: Command) -> Outcome {
        let request = command.clone();
        let operation = if index == 0 {
            self.submit(request, None)?
        } else {
            let client = self.clients[index].id();
            self.sim().conductor_mut().submit_as_client(client, request)
        };
        self.clients[index].in_flight = Some((command, operation));
        Ok(())
    }

    /// Polls each client's pending request. Idle clients send a new one if `may_send` is set.
    fn poll_clients(&mut self, may_send: bool) -> Outcome {
        let pause = MAX_PAUSE_MS * self.clients.len() as u64;
        for index in 0..self.clients.len() {
            if let Some((command, operation)) = self.clients[index].in_flight.clone() {
                match self.operation_outcome(self.clients[index].id(), operation) {
                    None => continue,
                    Some(OperationState::Done { result, .. }) => {
                        let pause = self.rng.below(pause + 1);
                        let next_at = self.deadline_in_ms(pause);
                        let client = &mut self.clients[index];
                        (client.in_flight, client.next_at) = (None, next_at);
                        client.on_response(&command, result)?;
                    }
                    // Like the TinyKV and MIT 6.824 test clients, retry until the request succeeds.
                    Some(_) => self.send_request(index, command)?,
                }
            }
            let is_idle = self.clients[index].in_flight.is_none()
                && self.now() >= self.clients[index].next_at;
            if may_send
                && is_idle
                && let Some(command) = self.next_command(index)
            {
                self.send_request(index, command)?;
            }
        }
        Ok(())
    }

    /// Picks a client's next command. In mixed workloads, half of the commands are writes.
    fn next_command(&mut self, index: usize) -> Option<Command> {
        let writes = self.rng.chance(500);
        let count = self.clients.len() as u64;
        let shared = Bytes::from(self.rng.below(count).to_string());
        let client = &mut self.clients[index];
        let value = client.next_value();
        Some(match client.mix {
            Mix::Scan if writes => Command::put(client.scan_workload_key(client.written), value),
            Mix::Append if writes => Command::Append { key: client.append_workload_key(), value },
            Mix::Scan | Mix::Append => client.read_back_command(),
            Mix::Shared if writes => Command::Append { key: shared, value },
            Mix::Shared => Command::get(shared),
            Mix::OneKey if client.written == APPENDS_PER_CLIENT => return None,
            Mix::OneKey => Command::Append { key: Bytes::from_static(b"k"), value },
        })
    }

    fn wait_for_clients(&mut self) -> Outcome {
        let end = self.deadline_in_ms(2 * TIMEOUT_MS);
        while self.clients.iter().any(|client| client.in_flight.is_some()) {
            if self.now() >= end {
                return Err("request timeout".to_owned());
            }
            self.sleep_ms(5)?;
            self.poll_clients(false)?;
        }
        Ok(())
    }

    /// Checks that each append appears exactly once and that each client's appends are in order.
    fn check_single_key_appends(&mut self) -> Outcome {
        let CommandResult::Get { value } = self.must_execute(&Command::get("k"))? else {
            return Err("a get returned the wrong type of result".to_owned());
        };
        let value = String::from_utf8_lossy(&value.unwrap_or_default()).into_owned();
        for client in &self.clients {
            let index = client.index;
            let mut last = 0;
            for piece in (0..APPENDS_PER_CLIENT).map(|piece| format!("x {index} {piece} y")) {
                let Some(place) = value.find(&piece) else {
                    return Err(format!("{piece:?} is missing"));
                };
                let again = value.rfind(&piece).filter(|again| *again > place);
                if let Some(again) = again {
                    let shown = excerpt_around(&value, place..again + piece.len());
                    return Err(format!("{piece:?} appears twice: {shown}"));
                }
                if place < last {
                    return Err(format!("{piece:?} appears before an earlier append"));
                }
                last = place;
            }
        }
        Ok(())
    }

    /// Makes the network unreliable, with the message loss and delay of the course (TinyKV or MIT
    /// 6.824) that the test belongs to.
    pub(super) fn make_network_unreliable(&mut self) -> Outcome {
        let settings = self.settings();
        if settings.preset == Preset::TinyKv {
            return self.change_setting("loss_permille", LOSS_PERMILLE.0);
        }
        self.change_setting("loss_permille", LOSS_PERMILLE.1)?;
        self.change_setting("latency_ms_max", settings.latency_ms_min + MAX_DELAY_MS)?;
        self.sim().conductor_mut().set_client_loss(LOSS_PERMILLE.1);
        Ok(())
    }

    /// Injects a random partition or churn, if `faults` enables them. Returns the time at which to
    /// call this again.
    fn inject_network_faults(&mut self, faults: &[&str]) -> Outcome<VirtualTime> {
        if faults.contains(&"partitions") {
            let stores = self.stores().into_iter();
            let (first, second): (Vec<_>, Vec<_>) = stores.partition(|_| self.rng.chance(500));
            let is_healed = first.is_empty() || second.is_empty();
            let groups = vec![first, second];
            self.act(if is_healed { Action::Heal } else { Action::Partition { groups } })?;
        }
        if faults.contains(&"churn") {
            self.inject_churn()?;
        }
        let has_sessions = self.settings().has_sessions();
        let ms = if has_sessions { 1_000 } else { 500 } + self.rng.below(200);
        Ok(self.deadline_in_ms(ms))
    }

    /// Randomly disconnects one store, reconnects one and crashes one. Each of the three happens
    /// with its own probability.
    fn inject_churn(&mut self) -> Outcome {
        let (lost, back, dead) = (self.random_store(), self.random_store(), self.random_store());
        let mut isolated = self.disconnected_stores();
        if self.rng.chance(200) {
            isolated.push(lost);
        }
        if self.rng.chance(500) {
            isolated.retain(|id| *id != back);
            self.start_if_down(back)?;
        }
        self.set_disconnected_stores(isolated)?;
        if self.rng.chance(200) && !self.is_down(dead) {
            self.act(Action::Crash { store: dead })?;
        }
        Ok(())
    }

    fn is_down(&mut self, store: StoreId) -> bool {
        let stores = self.frame().stores;
        stores.iter().any(|item| item.id == store && item.life == ProcessStatus::Crashed)
    }

    fn start_if_down(&mut self, store: StoreId) -> Outcome {
        if self.is_down(store) {
            self.act(Action::Start { store })?;
        }
        Ok(())
    }

    /// Starts adding or removing a random peer, or polls the pending change in `open` if there is
    /// one. Returns the time at which to call this again.
    fn step_membership_change(&mut self, open: &mut Option<Change>) -> Outcome<VirtualTime> {
        let frame = self.frame();
        let version = |id| {
            let mut regions = frame.regions.iter().map(|item| &item.region);
            regions.find(|item| item.id == id).map(|item| item.epoch.conf_ver)
        };
        if let Some((region, before, until)) = *open {
            if version(region) == Some(before) && self.now() < until {
                return Ok(self.deadline_in_ms(20));
            }
            *open = None;
            // Cancel the operator in case a partition has stalled it.
            let request = OperatorRequest::Cancel { region };
            self.act(Action::Operator { request })?;
            let pause = 1 + self.rng.below(200);
            return Ok(self.deadline_in_ms(pause));
        }
        let index = self.rng.below(frame.regions.len() as u64) as usize;
        let (known, store) = (&frame.regions[index].region, self.random_store());
        let region = known.id;
        let request = match known.peer_on(store) {
            Some(_) if known.peers.len() == 1 => return Ok(self.deadline_in_ms(100)),
            Some(_) => OperatorRequest::RemovePeer { region, store },
            None => OperatorRequest::AddPeer { region, store },
        };
        self.act(Action::Operator { request })?;
        *open = Some((region, known.epoch.conf_ver, self.deadline_in_ms(CONF_CHANGE_TIMEOUT_MS)));
        Ok(self.deadline_in_ms(20))
    }

    /// Runs the main loop of the Figure 8 tests. Each round submits a command to the leader and
    /// waits briefly. In `crash` mode, the leader then crashes. Otherwise it is disconnected with
    /// 50% probability. If fewer than three stores remain, a random store is restarted or
    /// reconnected.
    pub(super) fn run_figure_8(&mut self, rounds: u64, mode: &str) -> Outcome {
        let crashes = mode == "crash";
        for round in 0..rounds {
            if !crashes && round == 200 {
                self.change_setting("reorder_permille", 600)?;
            }
            let leader = self.leaders().last().map(|leader| leader.id);
            if let Some(leader) = leader {
                self.submit_commands(1, Some(leader))?;
            }
            let is_long = self.rng.chance(100);
            let ms = self.rng.below(if is_long { ELECTION_TIMEOUT_MS / 2 } else { 13 });
            self.sleep_ms(ms)?;
            let mut isolated = self.disconnected_stores();
            if let Some(store) = leader {
                if crashes {
                    self.act(Action::Crash { store })?;
                } else if self.rng.chance(500) {
                    isolated.push(store);
                    self.set_disconnected_stores(isolated.clone())?;
                }
            }
            let stores = self.frame().stores;
            let is_away = |id: StoreId, life: &ProcessStatus| {
                *life == ProcessStatus::Crashed || isolated.contains(&id)
            };
            let left = stores.iter().filter(|item| !is_away(item.id, &item.life));
            let (left, random) = (left.count(), self.random_store());
            if left < 3 && crashes {
                self.start_if_down(random)?;
            } else if left < 3 {
                isolated.retain(|id| *id != random);
                self.set_disconnected_stores(isolated)?;
            }
        }
        self.change_setting("reorder_permille", 0)
    }
}
