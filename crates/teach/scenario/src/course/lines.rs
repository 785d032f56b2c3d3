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
use crate::parse::{number, store};

/// First ID of the background clients, whose requests stay pending while the test continues.
const OTHER_CLIENT: u64 = UI_CLIENT.get() + 50;

fn stores(texts: &[&str]) -> Outcome<Vec<StoreId>> {
    texts.iter().map(|text| store(text)).collect()
}

fn bytes(text: &str) -> Bytes {
    Bytes::copy_from_slice(text.as_bytes())
}

fn is_at_most(count: u64, most: &str) -> Outcome {
    let is_few = count <= number(most)?;
    is_few.then_some(()).ok_or(format!("it was {count}"))
}

impl Runner {
    /// Executes a line. An error fails the test.
    pub(super) fn carry_out(&mut self, line: &str) -> Outcome {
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
        let words: Vec<&str> = line.split(' ').collect();
        if let Some(outcome) = self.check(&words) {
            return outcome;
        }
        match words[..] {
            ["disconnect", ref more @ ..] => {
                let away = [self.away(), stores(more)?].concat();
                self.disconnect(away)
            }
            ["connect", ref back @ ..] => {
                let (mut away, back) = (self.away(), stores(back)?);
                away.retain(|id| !back.contains(id));
                self.disconnect(away)
            }
            ["heal"] => self.disconnect(Vec::new()),
            ["start", "all"] => self.restart_all(),
            ["start", count] => self.start(number(count)?, None),
            ["start", count, "via", via] => self.start(number(count)?, Some(store(via)?)),
            ["agree", "on", count] => self.agree(number(count)?, VALUE_BYTES),
            ["agree", "on", count, "with", bytes, "bytes"] => {
                self.agree(number(count)?, number(bytes)? as usize)
            }
            ["agree", times, "times", "on", count] => {
                let count = number(count)?;
                (0..number(times)?).try_for_each(|_| self.agree(count, VALUE_BYTES))
            }
            ["must", ref rest @ ..] => self.must(rest),
            ["another", "client", ref rest @ ..] => self.submit_in_background(rest),
            ["they", "are", "answered"] => self.answer_waiting(),
            ["unreliable", "network"] => self.make_unreliable(),
            ["clients", count, ref faults @ ..] => self.work(number(count)?, faults),
            ["calm"] => self.clear_faults(),
            ["figure", "8", rounds, "rounds", how] => self.figure_8(number(rounds)?, how),
            _ => self.scenario_line(&line),
        }
    }

    /// Evaluates an assertion, or returns `None` if the line is not an assertion.
    fn check(&mut self, words: &[&str]) -> Option<Outcome> {
        let outcome = match *words {
            ["no", "leader"] => match self.leaders().last() {
                Some(leader) => Err(format!("{} leads", leader.id)),
                None => Ok(()),
            },
            [at, "has", key, "=", value] => store(at).and_then(|at| {
                let (what, value) = (format!("{at} has {key} = {value}"), bytes(value));
                self.wait(&what, |runner| {
                    Ok(runner.held(at, key.as_bytes()).as_ref() == Some(&value))
                })
            }),
            [at, "lacks", key] => store(at).and_then(|at| {
                let what = format!("{at} lacks {key}");
                self.wait(&what, |runner| Ok(runner.lacks(at, key.as_bytes())))
            }),
            ["logs", "<=", most, unit] => number(most).and_then(|most| self.check_logs(most, unit)),
            ["states", "<=", most, "bytes"] => {
                number(most).and_then(|most| self.check_states(most))
            }
            ["messages", "<=", most] => is_at_most(self.step_counts().messages, most),
            ["entries", "<=", most] => is_at_most(self.step_counts().entries, most),
            ["time", "<=", most, "ms"] => is_at_most(self.step_counts().ms, most),
            ["they", "wait"] => self.check_waiting(),
            ["each", "client", "finds", "its", "writes"] => self.check_clients(),
            ["linearizable"] => match self.frame().checks.history.verdict {
                HistoryVerdict::Broken(unplaced) => {
                    Err(format!("nothing explains {:?}", unplaced.operation))
                }
                HistoryVerdict::Linearizable => Ok(()),
                HistoryVerdict::Undecided { .. } | HistoryVerdict::Unwatched => {
                    Err("inconclusive: the linearizability check reached no verdict".to_owned())
                }
            },
            _ => return None,
        };
        Some(outcome)
    }

    /// Expands store aliases: `A`, `A+1` (the store after `A`), `any` and `all`.
    fn expand_aliases(&mut self, line: &str) -> Outcome<String> {
        let count = self.settings().stores;
        let mut out = String::new();
        let is_part = |sign: char| sign.is_ascii_alphanumeric() || sign == '+';
        let mut rest = line;
        while let Some(at) = rest.find(is_part) {
            let (before, from) = rest.split_at(at);
            let end = from.find(|sign| !is_part(sign)).unwrap_or(from.len());
            let (word, after) = from.split_at(end);
            out.push_str(before);
            rest = after;
            let (name, offset) = word.split_once('+').unwrap_or((word, "0"));
            let known = self.names.iter().find(|(known, _)| known == name);
            if let Some((_, store)) = known {
                let place = (store.get() - 1 + number(offset)?) % count;
                out.push_str(&StoreId::new(place + 1).to_string());
            } else if word == "any" {
                out.push_str(&self.any_store().to_string());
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

    /// Implements the equivalents of the course's `Must*` helpers.
    fn must(&mut self, words: &[&str]) -> Outcome {
        match *words {
            ["put", key, "=", value] => {
                let command = Command::put(bytes(key), bytes(value));
                self.must_execute(&command).map(drop)
            }
            // `k100 to k199` writes `v100` to `k100`, `v101` to `k101`, and so on.
            ["put", first, "to", last] => {
                let (first, last) = (number(&first[1..])?, number(&last[1..])?);
                (first..=last).try_for_each(|nth| {
                    let command = Command::put(format!("k{nth}"), format!("v{nth}"));
                    self.must_execute(&command).map(drop)
                })
            }
            ["append", count, "times", "to", key] => {
                let pieces: Vec<String> = (0..number(count)?)
                    .map(|nth| format!("x {nth} y"))
                    .collect();
                for piece in &pieces {
                    let (key, value) = (bytes(key), bytes(piece));
                    self.must_execute(&Command::Append { key, value })?;
                }
                self.must_get(key, &pieces.concat())
            }
            ["get", key, "=", value] => self.must_get(key, value),
            ["delete", key] => self.must_execute(&Command::delete(bytes(key))).map(drop),
            ["add", ref on @ ..] => stores(on)?.into_iter().try_for_each(|on| self.add_peer(on)),
            [what @ ("remove" | "lead"), ref on @ ..] => {
                let mut on = stores(on)?.into_iter();
                on.try_for_each(|on| self.ask_leader(what, on))
            }
            _ => Err("unknown instruction".to_owned()),
        }
    }

    fn must_get(&mut self, key: &str, wanted: &str) -> Outcome {
        match self.must_execute(&Command::get(bytes(key)))? {
            CommandResult::Get { value } if value.as_deref() == Some(wanted.as_bytes()) => Ok(()),
            other => Err(format!("{key} should be {wanted}: {other:?}")),
        }
    }

    /// Sends a request from a background client without waiting for the response.
    fn submit_in_background(&mut self, words: &[&str]) -> Outcome {
        let (command, via) = match *words {
            ["puts", key, "=", value, "via", via] => (Command::put(bytes(key), bytes(value)), via),
            ["gets", key, "via", via] => (Command::get(bytes(key)), via),
            _ => return Err("unknown instruction".to_owned()),
        };
        let (client, via) = (
            ClientId::new(OTHER_CLIENT + self.waiting.len() as u64),
            store(via)?,
        );
        let conductor = self.sim().conductor_mut();
        let operation = conductor.drive_via(client, command, Some(via));
        self.waiting.push((client, operation));
        Ok(())
    }

    fn check_waiting(&mut self) -> Outcome {
        let waiting = self.waiting.clone();
        let mut states = waiting
            .into_iter()
            .map(|(client, it)| self.outcome(client, it));
        match states.find_map(|state| state) {
            Some(state) => Err(format!("a request ended without a quorum: {state:?}")),
            None => Ok(()),
        }
    }

    /// Lets the background clients retry on any store and waits for their requests to succeed.
    fn answer_waiting(&mut self) -> Outcome {
        let waiting = std::mem::take(&mut self.waiting);
        for (client, operation) in &waiting {
            self.sim()
                .conductor_mut()
                .allow_any_store(*client, *operation);
        }
        for (client, operation) in waiting {
            self.wait("an answer", |runner| {
                match runner.outcome(client, operation) {
                    None => Ok(false),
                    Some(OperationState::Done { .. }) => Ok(true),
                    Some(state) => Err(format!("a request ended as {state:?}")),
                }
            })?;
        }
        Ok(())
    }
}
