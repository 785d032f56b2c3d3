//! Concurrent clients that verify their own reads.

use std::ops::Range;

use bytes::Bytes;
use cluster::UI_CLIENT;
use frames::OperationState;
use types::{
    id::{ClientId, OperationId},
    store::{Command, CommandResult},
    time::US_PER_MS,
};

use super::{
    failure::{Failure, LineResult},
    runner::{Runner, TIMEOUT_MS},
};

/// Duration of a round's faults, in virtual milliseconds.
const ROUND_MS: u64 = 5_000;
/// The same for MIT's churn tests, which have a single round.
const CHURN_ROUND_MS: u64 = 14_000;
/// When TinyKV's first round starts, in virtual milliseconds.
const TINYKV_START_MS: u64 = 1_000;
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
}

#[derive(Debug, Clone)]
struct Request {
    command: Command,
    operation: OperationId,
}

impl Client {
    const fn new(index: u64, mix: Mix) -> Self {
        Self { index, mix, written: 0, expected: Vec::new(), in_flight: None }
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

    /// Runs one round of `count` clients under `faults`. Their last requests stay pending.
    pub(super) fn run_workload(&mut self, count: u64, faults: &[&str]) -> LineResult {
        if self.is_tinykv() {
            self.run_tinykv_workload(count, faults)
        } else {
            self.run_mit6824_workload(count, faults)
        }
    }

    fn run_tinykv_workload(&mut self, count: u64, faults: &[&str]) -> LineResult {
        let now_ms = self.now().get() / US_PER_MS;
        self.sleep_ms(TINYKV_START_MS.saturating_sub(now_ms))?;
        let mix = self.choose_workload_mix(faults);
        self.start_clients(count, mix)?;
        if !faults.contains(&"partitions") && !faults.contains(&"unreliable") {
            return self.run_clients(ROUND_MS, faults);
        }
        // The original lets the clients make some progress first.
        self.run_clients(300, &[])?;
        self.run_clients(ROUND_MS, faults)?;
        self.clear_faults()?;
        let election_ms = self.election_timeout_ms();
        self.sleep_ms(election_ms)
    }

    fn run_mit6824_workload(&mut self, count: u64, faults: &[&str]) -> LineResult {
        if faults.contains(&"unreliable") {
            self.make_network_unreliable()?;
        }
        let mix = self.choose_workload_mix(faults);
        self.start_clients(count, mix)?;
        if mix == Mix::OneKey {
            while self.clients.iter().any(|client| client.written < APPENDS_PER_CLIENT) {
                self.run_clients(100, faults)?;
            }
            return Ok(());
        }
        if faults.contains(&"churn") {
            return self.run_clients(CHURN_ROUND_MS, faults);
        }
        if !faults.contains(&"partitions") {
            return self.run_clients(ROUND_MS, faults);
        }
        // The original lets the clients make some progress first.
        self.run_clients(1_000, &[])?;
        self.run_clients(ROUND_MS, faults)?;
        self.set_disconnected_stores(Vec::new())?;
        let election_ms = self.election_timeout_ms();
        self.sleep_ms(election_ms)
    }

    /// For `ms`, each client sends its next request as soon as the previous one has completed.
    fn run_clients(&mut self, ms: u64, faults: &[&str]) -> LineResult {
        let end = self.deadline_in_ms(ms);
        let mut next_network_fault = self.now();
        let mut next_membership_step = self.deadline_in_ms(100);
        while self.now() < end {
            if self.now() >= next_network_fault {
                next_network_fault = self.inject_network_faults(faults)?;
            }
            if faults.contains(&"members") && self.now() >= next_membership_step {
                next_membership_step = self.step_membership_change()?;
            }
            for index in 0..self.clients.len() {
                self.poll_client(index)?;
                if self.clients[index].in_flight.is_none()
                    && let Some(command) = self.next_command(index)
                {
                    self.send_request(index, command)?;
                }
            }
            self.sleep_ms(5)?;
        }
        Ok(())
    }

    fn start_clients(&mut self, count: u64, mix: Mix) -> LineResult {
        self.clients = (0..count).map(|index| Client::new(index, mix)).collect();
        if mix == Mix::Append {
            // Clear the values of the previous round.
            for index in 0..self.clients.len() {
                let command = Command::put(self.clients[index].append_workload_key(), "");
                self.send_request(index, command)?;
            }
        }
        Ok(())
    }

    /// Waits for the pending requests, and verifies each client's writes. TinyKV then deletes them.
    pub(super) fn check_clients(&mut self) -> LineResult {
        self.wait_for_clients()?;
        if self.clients.iter().any(|client| client.mix == Mix::OneKey) {
            return self.check_single_key_appends();
        }
        for index in 0..self.clients.len() {
            let command = self.clients[index].read_back_command();
            self.send_request(index, command)?;
        }
        self.wait_for_clients()?;
        if self.is_tinykv() {
            self.delete_scanned_keys()?;
        }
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
                let client = &mut self.clients[index];
                client.in_flight = None;
                client.on_response(&command, result)
            }
            // Like the TinyKV and MIT 6.824 test clients, retry until the request succeeds.
            Some(_) => self.send_request(index, command),
        }
    }

    /// Picks a client's next command. In mixed workloads, half of the commands are writes.
    fn next_command(&mut self, index: usize) -> Option<Command> {
        let writes = self.rng.chance(500);
        let overwrites = self.rng.chance(100);
        let count = self.clients.len() as u64;
        let shared = Bytes::from(self.rng.below(count).to_string());
        let client = &mut self.clients[index];
        let value = client.next_value();
        Some(match client.mix {
            Mix::Scan if writes => Command::put(client.scan_workload_key(client.written), value),
            Mix::Append if writes => Command::Append { key: client.append_workload_key(), value },
            Mix::Scan | Mix::Append => client.read_back_command(),
            Mix::Shared if writes => Command::Append { key: shared, value },
            Mix::Shared if overwrites => Command::put(shared, value),
            Mix::Shared => Command::get(shared),
            Mix::OneKey if client.written == APPENDS_PER_CLIENT => return None,
            Mix::OneKey => Command::Append { key: Bytes::from_static(b"k"), value },
        })
    }

    pub(super) fn wait_for_clients(&mut self) -> LineResult {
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
