//! Interprets course test scripts. Unrecognized lines are treated as scenario lines.

use bytes::Bytes;
use cluster::UI_CLIENT;
use types::{
    frame::OperationState,
    id::{ClientId, StoreId},
    store::{Command, CommandResult},
    verdict::HistoryVerdict,
};

use super::runner::{Outcome, Runner, VALUE_BYTES};
use crate::parse::{parse_number, parse_store};

/// First ID of the background clients, whose requests stay pending while the test continues.
const FIRST_BACKGROUND_CLIENT: u64 = UI_CLIENT.get() + 50;

fn parse_store_list(texts: &[&str]) -> Outcome<Vec<StoreId>> {
    texts.iter().map(|text| parse_store(text)).collect()
}

fn to_bytes(text: &str) -> Bytes {
    Bytes::copy_from_slice(text.as_bytes())
}

fn check_count_at_most(count: u64, max: &str) -> Outcome {
    let is_within_limit = count <= parse_number(max)?;
    is_within_limit.then_some(()).ok_or(format!("got {count}"))
}

impl Runner {
    /// Executes a line. An error fails the test.
    pub(super) fn execute(&mut self, line: &str) -> Outcome {
        if let Some((role @ ("leader" | "follower"), name)) = line.split_once(' ') {
            let leader = self.find_leader()?;
            let store = match role {
                "leader" => leader,
                _ => self.follower_of(leader)?,
            };
            self.names.retain(|(known, _)| known != name);
            self.names.push((name.to_owned(), store));
            return Ok(());
        }
        let line = self.expand_aliases(line)?;
        let tokens: Vec<&str> = line.split(' ').collect();
        if let Some(outcome) = self.check_assertion(&tokens) {
            return outcome;
        }
        match tokens[..] {
            ["disconnect", ref more @ ..] => {
                let isolated = [self.disconnected_stores(), parse_store_list(more)?].concat();
                self.set_disconnected_stores(isolated)
            }
            ["connect", ref back @ ..] => {
                let (mut isolated, back) = (self.disconnected_stores(), parse_store_list(back)?);
                isolated.retain(|id| !back.contains(id));
                self.set_disconnected_stores(isolated)
            }
            ["heal"] => self.set_disconnected_stores(Vec::new()),
            ["start", "all"] => self.heal_and_restart_all(),
            ["start", count] => self.submit_commands(parse_number(count)?, None),
            ["start", count, "via", via] => {
                self.submit_commands(parse_number(count)?, Some(parse_store(via)?))
            }
            ["agree", "on", count] => self.replicate_new_command(parse_number(count)?, VALUE_BYTES),
            ["agree", "on", count, "with", bytes, "bytes"] => {
                self.replicate_new_command(parse_number(count)?, parse_number(bytes)? as usize)
            }
            ["agree", times, "times", "on", count] => {
                let count = parse_number(count)?;
                (0..parse_number(times)?)
                    .try_for_each(|_| self.replicate_new_command(count, VALUE_BYTES))
            }
            ["must", ref rest @ ..] => self.execute_must(rest),
            ["another", "client", ref rest @ ..] => self.submit_in_background(rest),
            ["background", "requests", "complete"] => self.wait_for_background_requests(),
            ["unreliable", "network"] => self.make_network_unreliable(),
            ["clients", count, ref faults @ ..] => self.run_workload(parse_number(count)?, faults),
            ["stop", "faults"] => self.clear_faults(),
            ["figure", "8", rounds, "rounds", mode] => {
                self.run_figure_8(parse_number(rounds)?, mode)
            }
            _ => self.execute_scenario_line(&line),
        }
    }

    /// Evaluates an assertion, or returns `None` if the line is not an assertion.
    fn check_assertion(&mut self, tokens: &[&str]) -> Option<Outcome> {
        let outcome = match *tokens {
            ["no", "leader"] => match self.leaders().last() {
                Some(leader) => Err(format!("{} leads", leader.id)),
                None => Ok(()),
            },
            [at, "has", key, "=", value] => parse_store(at).and_then(|at| {
                let (what, value) = (format!("{at} has {key} = {value}"), to_bytes(value));
                self.wait_until(&what, |runner| {
                    Ok(runner.value_on_store(at, key.as_bytes()).as_ref() == Some(&value))
                })
            }),
            [at, "lacks", key] => parse_store(at).and_then(|at| {
                let what = format!("{at} lacks {key}");
                self.wait_until(&what, |runner| Ok(runner.lacks_key(at, key.as_bytes())))
            }),
            ["logs", "<=", max, unit] => {
                parse_number(max).and_then(|max| self.check_log_sizes(max, unit))
            }
            ["states", "<=", max, "bytes"] => {
                parse_number(max).and_then(|max| self.check_state_sizes(max))
            }
            ["messages", "<=", max] => check_count_at_most(self.step_counts().messages, max),
            ["entries", "<=", max] => check_count_at_most(self.step_counts().entries, max),
            ["time", "<=", max, "ms"] => check_count_at_most(self.step_counts().ms, max),
            ["background", "requests", "pending"] => self.check_background_requests_pending(),
            ["each", "client", "finds", "its", "writes"] => self.check_clients(),
            ["linearizable"] => match self.frame().checks.history.verdict {
                HistoryVerdict::Broken(unplaced) => {
                    Err(format!("cannot linearize {:?}", unplaced.operation))
                }
                HistoryVerdict::Linearizable => Ok(()),
                HistoryVerdict::Undecided { .. } | HistoryVerdict::Unchecked => {
                    Err("the linearizability check was inconclusive".to_owned())
                }
            },
            _ => return None,
        };
        Some(outcome)
    }

    /// Replaces the store aliases in `line` with store IDs. The aliases are `A`, `A+1` (the store
    /// after `A`), `any` and `all`.
    fn expand_aliases(&mut self, line: &str) -> Outcome<String> {
        let count = self.settings().stores;
        let mut out = String::new();
        let is_part = |ch: char| ch.is_ascii_alphanumeric() || ch == '+';
        let mut rest = line;
        while let Some(at) = rest.find(is_part) {
            let (before, from) = rest.split_at(at);
            let end = from.find(|ch| !is_part(ch)).unwrap_or(from.len());
            let (word, after) = from.split_at(end);
            out.push_str(before);
            rest = after;
            let (name, offset) = word.split_once('+').unwrap_or((word, "0"));
            let known = self.names.iter().find(|(known, _)| known == name);
            if let Some((_, store)) = known {
                let place = (store.get() - 1 + parse_number(offset)?) % count;
                out.push_str(&StoreId::new(place + 1).to_string());
            } else if word == "any" {
                out.push_str(&self.random_store().to_string());
            } else if word == "all" && !line.starts_with("start") {
                let all: Vec<String> = self.stores().iter().map(ToString::to_string).collect();
                out.push_str(&all.join(" "));
            } else {
                out.push_str(word);
            }
        }
        out.push_str(rest);
        Ok(out)
    }

    /// Executes a `must` line, which corresponds to one of TinyKV's `Must*` test helpers, such as
    /// `MustPut`.
    fn execute_must(&mut self, tokens: &[&str]) -> Outcome {
        match *tokens {
            ["put", key, "=", value] => {
                let command = Command::put(to_bytes(key), to_bytes(value));
                self.must_execute(&command).map(drop)
            }
            // `k100 to k199` writes `v100` to `k100`, `v101` to `k101`, and so on.
            ["put", first, "to", last] => {
                let (first, last) = (parse_number(&first[1..])?, parse_number(&last[1..])?);
                (first..=last).try_for_each(|nth| {
                    let command = Command::put(format!("k{nth}"), format!("v{nth}"));
                    self.must_execute(&command).map(drop)
                })
            }
            ["append", count, "times", "to", key] => {
                let pieces: Vec<String> =
                    (0..parse_number(count)?).map(|nth| format!("x {nth} y")).collect();
                for piece in &pieces {
                    let (key, value) = (to_bytes(key), to_bytes(piece));
                    self.must_execute(&Command::Append { key, value })?;
                }
                self.must_get(key, &pieces.concat())
            }
            ["get", key, "=", value] => self.must_get(key, value),
            ["delete", key] => self.must_execute(&Command::delete(to_bytes(key))).map(drop),
            ["add", ref on @ ..] => {
                parse_store_list(on)?.into_iter().try_for_each(|on| self.add_peer(on))
            }
            [what @ ("remove" | "lead"), ref on @ ..] => {
                let mut on = parse_store_list(on)?.into_iter();
                on.try_for_each(|on| self.remove_peer_or_transfer_leader(what, on))
            }
            _ => Err("unknown instruction".to_owned()),
        }
    }

    fn must_get(&mut self, key: &str, expected: &str) -> Outcome {
        match self.must_execute(&Command::get(to_bytes(key)))? {
            CommandResult::Get { value } if value.as_deref() == Some(expected.as_bytes()) => Ok(()),
            other => Err(format!("{key} should be {expected}: {other:?}")),
        }
    }

    /// Sends a request from a background client without waiting for the response.
    fn submit_in_background(&mut self, tokens: &[&str]) -> Outcome {
        let (command, via) = match *tokens {
            ["puts", key, "=", value, "via", via] => {
                (Command::put(to_bytes(key), to_bytes(value)), via)
            }
            ["gets", key, "via", via] => (Command::get(to_bytes(key)), via),
            _ => return Err("unknown instruction".to_owned()),
        };
        let (client, via) =
            (ClientId::new(FIRST_BACKGROUND_CLIENT + self.waiting.len() as u64), parse_store(via)?);
        let conductor = self.sim().conductor_mut();
        let operation = conductor.submit_as_client_via(client, command, Some(via));
        self.waiting.push((client, operation));
        Ok(())
    }

    fn check_background_requests_pending(&mut self) -> Outcome {
        let waiting = self.waiting.clone();
        let mut states = waiting.into_iter().map(|(client, it)| self.operation_outcome(client, it));
        match states.find_map(|state| state) {
            Some(state) => Err(format!("a request completed without a quorum: {state:?}")),
            None => Ok(()),
        }
    }

    /// Lets the background clients retry on any store and waits for their requests to succeed.
    fn wait_for_background_requests(&mut self) -> Outcome {
        let waiting = std::mem::take(&mut self.waiting);
        for (client, operation) in &waiting {
            self.sim().conductor_mut().allow_any_store(*client, *operation);
        }
        for (client, operation) in waiting {
            self.wait_until("a response", |runner| {
                match runner.operation_outcome(client, operation) {
                    None => Ok(false),
                    Some(OperationState::Done { .. }) => Ok(true),
                    Some(state) => Err(format!("a request ended as {state:?}")),
                }
            })?;
        }
        Ok(())
    }
}
