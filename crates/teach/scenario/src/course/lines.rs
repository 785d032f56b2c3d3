//! Interprets course test scripts. Unrecognized lines are treated as scenario lines.

use bytes::Bytes;
use cluster::UI_CLIENT;
use frames::OperationState;
use types::{
    id::{ClientId, StoreId},
    raft::LogIndex,
    store::{Command, CommandResult},
    verdict::HistoryVerdict,
};

use super::{
    failure::{Failure, LineResult},
    runner::{Agreement, BackgroundRequest, LogUnit, Runner, TIMEOUT_MS},
};
use crate::parse::{parse_number, parse_store};

/// First ID of the background clients, whose requests stay pending while the test continues.
const FIRST_BACKGROUND_CLIENT: u64 = UI_CLIENT.get() + 50;
/// How long TinyKV's tests wait for a store's data, in virtual milliseconds.
const DATA_TIMEOUT_MS: u64 = 6_000;

fn parse_store_list(texts: &[&str]) -> LineResult<Vec<StoreId>> {
    texts.iter().map(|text| Ok(parse_store(text)?)).collect()
}

fn to_bytes(text: &str) -> Bytes {
    Bytes::copy_from_slice(text.as_bytes())
}

fn check_count_at_most(count: u64, max: &str) -> LineResult {
    let max = parse_number(max)?;
    if count > max {
        return Err(Failure::OverLimit { count, max });
    }
    Ok(())
}

/// Parses what follows `agree on`: the number of stores, and then any options.
fn parse_agreement(stores: &str, mut options: &[&str]) -> LineResult<Agreement> {
    let mut agreement = Agreement::on(parse_number(stores)?);
    loop {
        match *options {
            [] => return Ok(agreement),
            ["without", "retry"] => return Ok(Agreement { retries: false, ..agreement }),
            ["with", count, "commands", ..] => agreement.commands = parse_number(count)?,
            ["with", count, "bytes", ..] => agreement.value_bytes = parse_number(count)? as usize,
            _ => return Err(Failure::UnknownInstruction(options.join(" "))),
        }
        options = &options[3..];
    }
}

impl Runner {
    /// Executes a line. An error fails the test.
    pub(super) fn execute(&mut self, line: &str) -> LineResult {
        if let Some((role @ ("leader" | "follower"), name)) = line.split_once(' ') {
            let leader = self.find_leader()?;
            let store = if role == "leader" { leader } else { self.follower_of(leader)? };
            self.aliases.insert(name.to_owned(), store);
            return Ok(());
        }
        let line = self.expand_aliases(line)?;
        let tokens: Vec<&str> = line.split(' ').collect();

        match tokens[..] {
            ["disconnect", ref more @ ..] => {
                let isolated = [self.disconnected_stores(), parse_store_list(more)?].concat();
                self.set_disconnected_stores(isolated)
            }
            ["connect", ref stores @ ..] => {
                let reconnected = parse_store_list(stores)?;
                let mut isolated = self.disconnected_stores();
                isolated.retain(|id| !reconnected.contains(id));
                self.set_disconnected_stores(isolated)
            }
            ["heal"] => self.set_disconnected_stores(Vec::new()),
            ["start", "all"] => self.heal_and_restart_all(),
            ["start", count] => {
                let leader = self.latest_leader();
                self.submit_commands(parse_number(count)?, leader.as_slice())
            }
            ["start", count, "via", ref stores @ ..] => {
                self.submit_commands(parse_number(count)?, &parse_store_list(stores)?)
            }
            ["agree", "on", stores, ref options @ ..] => {
                self.reach_agreement(parse_agreement(stores, options)?)
            }
            ["agree", times, "times", "on", stores, ref options @ ..] => {
                let agreement = parse_agreement(stores, options)?;
                (0..parse_number(times)?).try_for_each(|_| self.reach_agreement(agreement))
            }
            ["must", ref rest @ ..] => self.execute_must(rest),
            ["another", "client", ref rest @ ..] => self.submit_in_background(rest),
            ["background", "requests", "complete"] => self.wait_for_background_requests(),
            ["unreliable", "network"] => self.make_network_unreliable(),
            ["clients", count, ref faults @ ..] => self.run_workload(parse_number(count)?, faults),
            ["wait", "for", "clients"] => self.wait_for_clients(),
            ["membership", "change", "completes"] => self.wait_for_membership_change(),
            ["stop", "faults"] => self.clear_faults(),
            ["figure", "8", rounds, "rounds", mode] => {
                self.run_figure_8(parse_number(rounds)?, mode)
            }
            _ => self.execute_assertion(&line, &tokens),
        }
    }

    /// Evaluates an assertion. Any other line is executed as a scenario line.
    fn execute_assertion(&mut self, line: &str, tokens: &[&str]) -> LineResult {
        match *tokens {
            ["no", "leader"] => match self.latest_leader() {
                Some(leader) => Err(Failure::UnexpectedLeader(leader)),
                None => Ok(()),
            },
            ["terms", "agree"] => self.check_terms(),
            ["split", "between", left, "and", right] => self.check_split(left, right),
            [store, "has", key, "=", value] => {
                let store = parse_store(store)?;
                self.wait_until(line, DATA_TIMEOUT_MS, |runner| {
                    Ok(runner.has_value(store, key, Some(value)))
                })
            }
            [store, "lacks", key] => {
                let store = parse_store(store)?;
                self.wait_until(line, DATA_TIMEOUT_MS, |runner| {
                    Ok(runner.has_value(store, key, None))
                })
            }
            ["logs", "<=", max, "entries"] => {
                self.check_log_sizes(parse_number(max)?, LogUnit::Entries)
            }
            ["logs", "<=", max, "bytes"] => {
                self.check_log_sizes(parse_number(max)?, LogUnit::Bytes)
            }
            ["logs", "start", "after", index] => {
                self.check_logs_start_after(LogIndex::new(parse_number(index)?))
            }
            ["snapshots", "only", "if", "enabled"] => self.check_snapshots_enabled(),
            ["states", "<=", max, "bytes"] => self.check_state_sizes(parse_number(max)?),
            ["messages", "<=", max] => check_count_at_most(self.step_counts().messages, max),
            ["entries", "<=", max] => check_count_at_most(self.step_counts().entries, max),
            ["time", "<=", max, "ms"] => check_count_at_most(self.step_counts().ms, max),
            ["background", "requests", "pending"] => self.check_background_requests_pending(),
            ["each", "client", "finds", "its", "writes"] => self.check_clients(),
            ["linearizable"] => self.check_linearizable(),
            _ => self.execute_scenario_line(line),
        }
    }

    fn check_linearizable(&mut self) -> LineResult {
        match self.frame().checks.history.verdict {
            HistoryVerdict::Linearizable => Ok(()),
            HistoryVerdict::Broken(unplaced) => {
                Err(Failure::NotLinearizable(format!("{:?}", unplaced.operation)))
            }
            HistoryVerdict::Undecided { .. } | HistoryVerdict::Unchecked => {
                Err(Failure::LinearizabilityUndecided)
            }
        }
    }

    /// Replaces the store aliases in `line` with store IDs. The aliases are `A`, `A+1` (the store
    /// after `A`), `any` and `all`.
    fn expand_aliases(&mut self, line: &str) -> LineResult<String> {
        let is_separator = |ch: char| !ch.is_ascii_alphanumeric() && ch != '+';
        // `start all` is an instruction of its own.
        let keeps_all = line.starts_with("start");
        let mut expanded = String::new();
        for piece in line.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(is_separator);
            if word == "all" && keeps_all {
                expanded.push_str(word);
            } else {
                expanded.push_str(&self.expand_word(word)?);
            }
            expanded.push_str(&piece[word.len()..]);
        }
        Ok(expanded)
    }

    fn expand_word(&mut self, word: &str) -> LineResult<String> {
        let (name, offset) = word.split_once('+').unwrap_or((word, "0"));
        if let Some(&store) = self.aliases.get(name) {
            let index = (store.get() - 1 + parse_number(offset)?) % self.settings().stores;
            return Ok(StoreId::new(index + 1).to_string());
        }
        Ok(match word {
            "any" => self.random_store().to_string(),
            "all" => self.stores().iter().map(ToString::to_string).collect::<Vec<_>>().join(" "),
            _ => word.to_owned(),
        })
    }

    /// Executes a `must` line, which corresponds to one of TinyKV's `Must*` test helpers, such as
    /// `MustPut`.
    fn execute_must(&mut self, tokens: &[&str]) -> LineResult {
        match *tokens {
            ["put", key, "=", value] => {
                let command = Command::put(to_bytes(key), to_bytes(value));
                self.must_execute(&command).map(drop)
            }
            // `k100 to k199` writes `v100` to `k100`, `v101` to `k101`, and so on.
            ["put", first, "to", last] => {
                let first = parse_number(first.trim_start_matches('k'))?;
                let last = parse_number(last.trim_start_matches('k'))?;
                (first..=last).try_for_each(|nth| {
                    let command = Command::put(format!("k{nth}"), format!("v{nth}"));
                    self.must_execute(&command).map(drop)
                })
            }
            ["append", count, "times", "to", key] => {
                let pieces: Vec<String> =
                    (0..parse_number(count)?).map(|nth| format!("x {nth} y")).collect();
                for piece in &pieces {
                    self.must_execute(&Command::Append {
                        key: to_bytes(key),
                        value: to_bytes(piece),
                    })?;
                }
                self.must_get(key, &pieces.concat())
            }
            ["get", key, "=", value] => self.must_get(key, value),
            ["delete", key] => self.must_execute(&Command::delete(to_bytes(key))).map(drop),
            ["add", ref stores @ ..] => {
                parse_store_list(stores)?.into_iter().try_for_each(|store| self.add_peer(store))
            }
            ["remove", ref stores @ ..] => {
                parse_store_list(stores)?.into_iter().try_for_each(|store| self.remove_peer(store))
            }
            ["lead", ref stores @ ..] => parse_store_list(stores)?
                .into_iter()
                .try_for_each(|store| self.transfer_leader(store)),
            _ => Err(Failure::UnknownInstruction(format!("must {}", tokens.join(" ")))),
        }
    }

    fn must_get(&mut self, key: &str, expected: &str) -> LineResult {
        match self.must_execute(&Command::get(to_bytes(key)))? {
            CommandResult::Get { value } if value.as_deref() == Some(expected.as_bytes()) => Ok(()),
            other => Err(Failure::WrongValue {
                key: key.to_owned(),
                expected: expected.to_owned(),
                found: Box::new(other),
            }),
        }
    }

    /// Sends a request from a background client without waiting for the response.
    fn submit_in_background(&mut self, tokens: &[&str]) -> LineResult {
        let (command, via) = match *tokens {
            ["puts", key, "=", value, "via", via] => {
                (Command::put(to_bytes(key), to_bytes(value)), via)
            }
            ["gets", key, "via", via] => (Command::get(to_bytes(key)), via),
            _ => {
                return Err(Failure::UnknownInstruction(format!(
                    "another client {}",
                    tokens.join(" ")
                )));
            }
        };
        let via = parse_store(via)?;
        let client = ClientId::new(FIRST_BACKGROUND_CLIENT + self.background_requests.len() as u64);
        let operation = self.sim().conductor_mut().submit_as_client_via(client, command, Some(via));
        self.background_requests.push(BackgroundRequest { client, operation });
        Ok(())
    }

    fn check_background_requests_pending(&mut self) -> LineResult {
        for request in self.background_requests.clone() {
            if let Some(state) = self.operation_outcome(request.client, request.operation) {
                return Err(Failure::CompletedWithoutQuorum(Box::new(state)));
            }
        }
        Ok(())
    }

    /// Lets the background clients retry on any store and waits for their requests to succeed.
    fn wait_for_background_requests(&mut self) -> LineResult {
        let requests = std::mem::take(&mut self.background_requests);
        for request in &requests {
            self.sim().conductor_mut().allow_any_store(request.client, request.operation);
        }
        for BackgroundRequest { client, operation } in requests {
            self.wait_until("a response", TIMEOUT_MS, |runner| {
                match runner.operation_outcome(client, operation) {
                    None => Ok(false),
                    Some(OperationState::Done { .. }) => Ok(true),
                    Some(state) => Err(Failure::RequestFailed(Box::new(state))),
                }
            })?;
        }
        Ok(())
    }
}
