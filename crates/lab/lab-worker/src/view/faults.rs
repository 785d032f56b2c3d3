//! The faults that the test injected before the shown moment.

use std::collections::BTreeSet;

use lab::Program;
use lab_protocol::view::{Panel, Step, Text};
use log_check::trace::{Fault, TestAction};

use super::{event, quote, server_name, t, tr};
use crate::state::Shown;

/// Maximum number of faults shown.
const ACTIONS: usize = 4;

pub(super) fn faults(shown: &Shown, program: &Program) -> Option<Panel> {
    let all = shown.actions.until(shown.stage_us.unwrap_or(0));
    let step = |action: &TestAction| Step {
        quote: action.code.as_ref().map(|code| quote(program, code, "", 0)),
        ..event(sentence(&action.fault), Some(action.us), None)
    };
    let newest = all[all.len().saturating_sub(ACTIONS)..].iter();
    (!all.is_empty()).then(|| Panel::Faults(newest.map(step).collect()))
}

fn sentence(fault: &Fault) -> Text {
    let (key, who) = match fault {
        Fault::Crash(servers) => ("fault-crash", names(servers.iter().copied())),
        Fault::Restart(servers) => ("fault-restart", names(servers.iter().copied())),
        Fault::Cut(links) => ("fault-cut", between(links)),
        Fault::Heal(links) => ("fault-heal", between(links)),
        Fault::Unreliable(true) => return t("fault-unreliable"),
        Fault::Unreliable(false) => return t("fault-reliable"),
    };
    tr(key, [("servers", who.into())])
}

fn names(servers: impl Iterator<Item = u32>) -> String {
    let names: Vec<String> = servers.map(server_name).collect();
    names.join(" ")
}

/// Formats links grouped by the server that has the most: `S1 – S0 S2, S3 – S4`.
fn between(links: &BTreeSet<(u32, u32)>) -> String {
    let (mut links, mut parts) = (links.clone(), Vec::new());
    let has = |link: &(u32, u32), server: u32| link.0 == server || link.1 == server;
    loop {
        let count = |server: &u32| links.iter().filter(|link| has(link, *server)).count();
        let ends = links.iter().flat_map(|link| [link.0, link.1]);
        let Some(server) = ends.rev().max_by_key(count) else {
            return parts.join(", ");
        };
        let own = links.iter().filter(|link| has(link, server));
        let others = own.map(|link| if link.0 == server { link.1 } else { link.0 });
        parts.push(format!("S{server} – {}", names(others)));
        links.retain(|link| !has(link, server));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_are_grouped_by_most_connected_server() {
        let links = [(0, 1), (1, 2), (3, 4)].into();
        assert_eq!(between(&links), "S1 – S0 S2, S3 – S4");
    }
}
