//! Concurrent clients that verify their own reads.

use std::ops::Range;

use bytes::Bytes;
use cluster::UI_CLIENT;
use frames::OperationState;
use types::{
    id::{ClientId, OperationId},
    store::{Command, CommandResult},
    time::VirtualTime,
};

use super::{
    failure::{Failure, LineResult},
    runner::{ELECTION_TIMEOUT_MS, Runner, TIMEOUT_MS},
};

/// Duration of the workload and its faults, in virtual milliseconds.
const WORKLOAD_MS: u64 = 5_000;
/// Maximum pause between a client's requests, in virtual milliseconds. It is multiplied by the
/// number of clients to keep the total request rate low enough to follow in the UI.
const MAX_PAUSE_MS: u64 = 20;
/// Scan limit, large enough never to be reached.
const SCAN_LIMIT: u32 = 100_000;
/// Number of appends per client when all clients share one key.
const APPENDS_PER_CLIENT: u64 = 10;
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
    in_flight: Option<Request>,
    /// Earliest time of the next request.
    next_at: VirtualTime,
}

#[derive(Debug, Clone)]
struct Request {
    command: Command,
    operation: OperationId,
}

impl Client {
    const fn new(index: u64, mix: Mix, now: VirtualTime) -> Self {
        Self { index, mix, written: 0, expected: Vec::new(), in_flight: None, next_at: now }
    }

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
    fn on_response(&mut self, command: &Command, result: CommandResult) -> LineResult {
        let found = match (command, result) {
            (Command::Put { value, .. } | Command::Append { value, .. }, _) => {
                self.expected.extend_from_slice(value);
                self.written += u64::from(!value.is_empty());
                return Ok(());
            }
            (_, CommandResult::Scan { pairs }) => {
                pairs.into_iter().flat_map(|(_, value)| value).collect()
            }
            (_, CommandResult::Get { value }) if self.mix == Mix::Append => {
                value.unwrap_or_default().to_vec()
            }
            _ => return Ok(()),
        };
        if found == self.expected {
            return Ok(());
        }
        let found = String::from_utf8_lossy(&found);
        let expected = String::from_utf8_lossy(&self.expected);
        let common =
            found.bytes().zip(expected.bytes()).take_while(|(left, right)| left == right).count();
        Err(Failure::WrongRead {
            client: self.index,
            found: excerpt_around(&found, common..common),
            expected: excerpt_around(&expected, common..common),
        })
    }
}

/// Returns the byte range `part` of `value`, with enough surrounding text to show a duplicated
/// append in an error message.
fn excerpt_around(value: &str, part: Range<usize>) -> String {
    let from = part.start.saturating_sub(24);
    let to = part.end + 12;
    let shown = value.get(from..to.min(value.len())).unwrap_or(value);
    let before = if from > 0 { "…" } else { "" };
    let after = if to < value.len() { "…" } else { "" };
    format!("{before}{shown}{after}")
}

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
    pub(super) fn run_workload(&mut self, count: u64, faults: &[&str]) -> LineResult {
        if faults.contains(&"unreliable") {
            self.make_network_unreliable()?;
        }
        // Membership changes and partitions already trigger snapshots. Without them, disconnect a
        // store so that it falls behind.
        let changes_members = faults.contains(&"members");
        let has_lagging_peers = changes_members || faults.contains(&"partitions");
        if faults.contains(&"snapshots") && !has_lagging_peers {
            let store = self.random_store();
            self.set_disconnected_stores(vec![store])?;
        }
        if self.clients.is_empty() {
            let mix = self.choose_workload_mix(faults);
            self.start_clients(count, mix)?;
        }
        let end = self.deadline_in_ms(WORKLOAD_MS);
        let mut next_network_fault = self.deadline_in_ms(300);
        let mut next_membership_step = self.deadline_in_ms(400);
        let mut pending_change = None;
        while self.now() < end {
            if self.now() >= next_network_fault {
                next_network_fault = self.inject_network_faults(faults)?;
            }
            if changes_members && self.now() >= next_membership_step {
                next_membership_step = self.step_membership_change(&mut pending_change)?;
            }
            for index in 0..self.clients.len() {
                self.poll_client(index)?;
                self.send_next_request_if_due(index)?;
            }
            self.sleep_ms(5)?;
        }
        Ok(())
    }

    fn start_clients(&mut self, count: u64, mix: Mix) -> LineResult {
        let now = self.now();
        self.clients = (0..count).map(|index| Client::new(index, mix, now)).collect();
        if mix == Mix::Append {
            // Clear the values of the previous round.
            for index in 0..self.clients.len() {
                let command = Command::put(self.clients[index].append_workload_key(), "");
                self.send_request(index, command)?;
            }
        }
        Ok(())
    }

    /// Clears all faults and waits for the pending requests to complete.
    pub(super) fn clear_faults(&mut self) -> LineResult {
        self.heal_and_restart_all()?;
        let settings = self.settings();
        self.change_setting("loss_permille", 0)?;
        self.change_setting("latency_ms_max", settings.latency_ms_min)?;
        self.sim().conductor_mut().set_client_loss(0);
        self.sleep_ms(ELECTION_TIMEOUT_MS)?;
        self.wait_for_clients()
    }

    /// Verifies each client's writes and deletes the keys written by the scan workload.
    pub(super) fn check_clients(&mut self) -> LineResult {
        if self.clients.iter().any(|client| client.mix == Mix::OneKey) {
            return self.check_single_key_appends();
        }
        for index in 0..self.clients.len() {
            let command = self.clients[index].read_back_command();
            self.send_request(index, command)?;
        }
        self.wait_for_clients()?;
        if self.clients.iter().all(|client| client.mix == Mix::Scan) {
            self.delete_scanned_keys()?;
        }
        self.clients.clear();
        Ok(())
    }

    fn delete_scanned_keys(&mut self) -> LineResult {
        let most_written = self.clients.iter().map(|client| client.written).max().unwrap_or(0);
        for value in 0..most_written {
            for index in 0..self.clients.len() {
                let client = &self.clients[index];
                if value < client.written {
                    let command = Command::delete(client.scan_workload_key(value));
                    self.send_request(index, command)?;
                }
            }
            self.wait_for_clients()?;
        }
        Ok(())
    }

    fn send_request(&mut self, index: usize, command: Command) -> LineResult {
        let request = command.clone();
        let operation = if index == 0 {
            self.submit(request, None)?
        } else {
            let client = self.clients[index].id();
            self.sim().conductor_mut().submit_as_client(client, request)
        };
        self.clients[index].in_flight = Some(Request { command, operation });
        Ok(())
    }

    /// Handles the response to a client's pending request, if it has arrived.
    fn poll_client(&mut self, index: usize) -> LineResult {
        let Some(Request { command, operation }) = self.clients[index].in_flight.clone() else {
            return Ok(());
        };
        match self.operation_outcome(self.clients[index].id(), operation) {
            None => Ok(()),
            Some(OperationState::Done { result, .. }) => {
                let max_pause_ms = MAX_PAUSE_MS * self.clients.len() as u64;
                let pause_ms = self.rng.below(max_pause_ms + 1);
                let next_at = self.deadline_in_ms(pause_ms);
                let client = &mut self.clients[index];
                client.in_flight = None;
                client.next_at = next_at;
                client.on_response(&command, result)
            }
            // Like the TinyKV and MIT 6.824 test clients, retry until the request succeeds.
            Some(_) => self.send_request(index, command),
        }
    }

    fn send_next_request_if_due(&mut self, index: usize) -> LineResult {
        let now = self.now();
        let client = &self.clients[index];
        let is_due = client.in_flight.is_none() && now >= client.next_at;
        if is_due && let Some(command) = self.next_command(index) {
            self.send_request(index, command)?;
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

    fn wait_for_clients(&mut self) -> LineResult {
        let end = self.deadline_in_ms(2 * TIMEOUT_MS);
        while self.clients.iter().any(|client| client.in_flight.is_some()) {
            if self.now() >= end {
                return Err(Failure::RequestTimeout);
            }
            self.sleep_ms(5)?;
            for index in 0..self.clients.len() {
                self.poll_client(index)?;
            }
        }
        Ok(())
    }

    /// Checks that each append appears exactly once and that each client's appends are in order.
    fn check_single_key_appends(&mut self) -> LineResult {
        let CommandResult::Get { value } = self.must_execute(&Command::get("k"))? else {
            return Err(Failure::WrongResultType);
        };
        let value = String::from_utf8_lossy(&value.unwrap_or_default()).into_owned();
        self.clients.iter().try_for_each(|client| check_appends(&value, client.index))
    }
}

/// Checks that `value` contains the appends of the client `index` exactly once and in order.
fn check_appends(value: &str, index: u64) -> LineResult {
    let mut previous = 0;
    for number in 0..APPENDS_PER_CLIENT {
        let append = format!("x {index} {number} y");
        let (Some(first), Some(last)) = (value.find(&append), value.rfind(&append)) else {
            return Err(Failure::AppendMissing(append));
        };
        if first != last {
            let excerpt = excerpt_around(value, first..last + append.len());
            return Err(Failure::AppendDuplicated { append, excerpt });
        }
        if first < previous {
            return Err(Failure::AppendOutOfOrder(append));
        }
        previous = first;
    }
    Ok(())
}
