//! The faults that a test has injected.

use std::collections::BTreeSet;

use i18n::{key, message};
use lab_protocol::{report::TimedText, view::Text};
use trace::Code;
use trace_check::{Fault, TestAction, TestActions};

use crate::view::{server_name, t};

/// Maximum number of faults shown.
const MAX_FAULTS_SHOWN: usize = 4;

/// The last faults up to the time `us`, each with the line of the test that injected it.
pub(super) fn latest(actions: &TestActions, us: u64) -> Vec<TimedText> {
    let describe = |action: &TestAction| {
        let mut text = describe_fault(&action.fault);
        if let Some(place) = action.code.as_ref().and_then(Code::known_place) {
            text = t(message!("report-place", text, place));
        }
        TimedText { us: action.us, text }
    };
    let all = actions.actions_until(us);
    all[all.len().saturating_sub(MAX_FAULTS_SHOWN)..].iter().map(describe).collect()
}

pub(super) fn describe_fault(fault: &Fault) -> Text {
    let (key, servers_text) = match fault {
        Fault::Crash(servers) => (key!("fault-crash"), format_servers(servers.iter().copied())),
        Fault::Restart(servers) => (key!("fault-restart"), format_servers(servers.iter().copied())),
        Fault::Cut(links) => (key!("fault-cut"), format_links(links)),
        Fault::Heal(links) => (key!("fault-heal"), format_links(links)),
        Fault::Unreliable(true) => return t(key!("fault-unreliable")),
        Fault::Unreliable(false) => return t(key!("fault-reliable")),
    };
    t(message!(key, servers = servers_text))
}

fn format_servers(servers: impl Iterator<Item = u32>) -> String {
    let names: Vec<String> = servers.map(server_name).collect();
    names.join(" ")
}

/// Formats links compactly, starting with the server that has the most links: `S1 – S0 S2, S3 –
/// S4`.
fn format_links(links: &BTreeSet<(u32, u32)>) -> String {
    let mut links = links.clone();
    let mut parts = Vec::new();
    let has = |link: &(u32, u32), server: u32| link.0 == server || link.1 == server;
    loop {
        let count = |server: &u32| links.iter().filter(|link| has(link, *server)).count();
        let ends = links.iter().flat_map(|link| [link.0, link.1]);
        let Some(server) = ends.rev().max_by_key(count) else {
            return parts.join(", ");
        };
        let others = links
            .iter()
            .filter(|link| has(link, server))
            .map(|link| if link.0 == server { link.1 } else { link.0 });
        parts.push(format!("S{server} – {}", format_servers(others)));
        links.retain(|link| !has(link, server));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_are_grouped_by_most_connected_server() {
        let links = [(0, 1), (1, 2), (3, 4)].into();
        assert_eq!(format_links(&links), "S1 – S0 S2, S3 – S4");
    }
}
