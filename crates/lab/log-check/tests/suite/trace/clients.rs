//! Linearizability tests: incorrect responses are explained, and valid histories are accepted.

use log_check::trace::BrokenRule;
use types::verdict::Invariant;

use super::support::{Server, Trace, assert_explanation, cluster};
use crate::support::{en, zh};

/// Builds a trace of client operations.
#[derive(Default)]
struct Clients {
    trace: Trace,
    asked: u64,
}

impl Clients {
    /// Records a request. `rest` holds the value and an optional version.
    fn ask(&mut self, client: u32, call: &str, rest: &str) -> u64 {
        self.asked += 1;
        let ask = self.asked;
        self.trace.wait(1).line(&format!(
            "\"ask\":{ask},\"client\":{client},\"call\":\"{call}\",\"key\":\"x\"{rest}"
        ));
        ask
    }

    fn answer(&mut self, ask: u64, rest: &str) {
        self.trace.wait(1).line(&format!("\"answer\":{ask}{rest}"));
    }

    /// Records a completed write.
    fn write(&mut self, client: u32, call: &str, value: &str) {
        let ask = self.ask(client, call, &format!(",\"value\":\"{value}\""));
        self.answer(ask, "");
    }

    fn get(&mut self, client: u32, value: &str) -> u64 {
        let ask = self.ask(client, "Get", "");
        self.answer(ask, &format!(",\"value\":\"{value}\""));
        ask
    }

    /// Records a put with an expected version, as in the labs since 2025.
    fn put_at(&mut self, client: u32, value: &str, version: u64, error: &str) {
        let rest = format!(",\"value\":\"{value}\",\"version\":{version}");
        let ask = self.ask(client, "Put", &rest);
        self.answer(ask, &format!(",\"error\":\"{error}\""));
    }

    fn get_at(&mut self, client: u32, value: &str, version: u64) {
        let ask = self.ask(client, "Get", "");
        let rest = format!(",\"value\":\"{value}\",\"version\":{version},\"error\":\"OK\"");
        self.answer(ask, &rest);
    }

    fn broken(&self) -> Option<BrokenRule> {
        self.trace.broken()
    }

    fn assert_no_violation(&self) {
        assert_eq!(self.broken(), None);
    }
}

#[test]
fn stale_read_cites_missed_write() {
    let mut clients = Clients::default();
    clients.write(1, "Put", "13");
    clients.write(1, "Put", "14");
    clients.get(3, "13");
    assert_explanation(
        &clients.trace,
        "Get(x) by client 3 misses an earlier put by client 1",
        "",
        &[
            "Client 1 has put 14 at x",
            "Client 3 requests x",
            "Client 3 gets 13 for x",
        ],
    );
    let broken = clients.broken().expect("a wrong answer");
    assert_eq!(broken.rule, Invariant::Linearizable);
    assert_eq!(en(&broken.kind()), "A client reads stale data");
    assert!(zh(&broken.title()).contains("Get(x)") && broken.line().is_none());
    let proofs: Vec<bool> = broken.moments.iter().map(|one| one.is_proof).collect();
    assert_eq!(proofs, [true, false, true]);
}

#[test]
fn detects_lost_and_duplicated_appends() {
    let mut clients = Clients::default();
    clients.write(1, "Put", "");
    clients.write(1, "Append", "a1");
    clients.write(2, "Append", "b1");
    clients.get(2, "a1b1");
    clients.assert_no_violation();
    let mut twice = Clients {
        trace: clients.trace.clone(),
        ..clients
    };
    clients.get(1, "a1");
    assert_explanation(
        &clients.trace,
        "Get(x) by client 1 misses an earlier append by client 2",
        "",
        &[
            "Client 2 has appended b1 to x",
            "Client 1 requests x",
            "Client 1 gets a1 for x",
        ],
    );
    twice.get(1, "a1b1a1");
    let title = twice.trace.explanation().0;
    assert_eq!(
        title,
        "Get(x) by client 1 returns a duplicate of a value that client 1 appended once"
    );
}

#[test]
fn detects_non_monotonic_reads() {
    let mut clients = Clients::default();
    clients.write(1, "Put", "13");
    // The outcome of this put is unknown until client 2 reads its value.
    clients.ask(1, "Put", ",\"value\":\"14\"");
    clients.get(2, "14");
    clients.assert_no_violation();
    clients.get(3, "13");
    let title = clients.trace.explanation().0;
    assert_eq!(
        title,
        "Get(x) by client 3 misses a value that client 2 had already read"
    );
}

#[test]
fn pending_request_may_or_may_not_take_effect() {
    for read in ["a", "ab", "abc", "acb"] {
        let mut clients = Clients::default();
        clients.write(1, "Append", "a");
        clients.ask(2, "Append", ",\"value\":\"b\"");
        clients.ask(3, "Append", ",\"value\":\"c\"");
        clients.get(1, read);
        clients.assert_no_violation();
        // The append may still take effect later, but only once.
        clients.get(1, &format!("{read}b"));
        assert_eq!(clients.broken().is_some(), read.contains('b'), "{read}");
    }
}

#[test]
fn checks_versioned_puts() {
    let mut clients = Clients::default();
    clients.put_at(1, "a", 0, "OK");
    clients.put_at(2, "b", 0, "ErrVersion");
    clients.put_at(2, "b", 1, "ErrMaybe");
    clients.put_at(1, "c", 1, "ErrMaybe");
    clients.get_at(3, "b", 2);
    clients.put_at(3, "d", 2, "OK");
    clients.assert_no_violation();
    let all = clients.trace.clone();
    let after = |change: &dyn Fn(&mut Clients)| {
        let mut clients = Clients {
            trace: all.clone(),
            asked: 100,
        };
        change(&mut clients);
        clients.trace.explanation().0
    };
    assert_eq!(
        after(&|clients| clients.put_at(1, "e", 2, "OK")),
        "Put(x) succeeds twice at version 2: for client 3 and for client 1"
    );
    assert_eq!(
        after(&|clients| clients.put_at(1, "e", 3, "ErrVersion")),
        "Put(x) by client 1 is rejected, although no other put replaced version 3"
    );
    assert_eq!(
        after(&|clients| {
            clients.put_at(1, "e", 3, "ErrVersion");
            clients.get_at(2, "e", 4);
        }),
        "Get(x) by client 2 returns the value of a rejected put by client 1"
    );
    assert_eq!(
        after(&|clients| clients.get_at(2, "b", 2)),
        "Get(x) by client 2 misses an earlier put by client 3"
    );
}

#[test]
fn missing_key_is_not_an_unwritten_value() {
    let mut clients = Clients::default();
    clients.put_at(1, "a", 0, "ErrMaybe");
    clients.get_at(3, "", 0);
    clients.put_at(2, "b", 0, "ErrVersion");
    clients.get_at(3, "", 0);
    let title = clients.trace.explanation().0;
    assert_eq!(
        title,
        "No ordering of the requests explains the result of Get(x) for client 3"
    );
}

/// Taken from a real solution, in which a retried put caused one wrong response out of 883.
#[test]
fn detects_read_of_rejected_put() {
    let mut clients = Clients::default();
    clients.put_at(1, "a", 0, "OK");
    let put = clients.ask(1, "Put", ",\"value\":\"b\",\"version\":1");
    clients.put_at(2, "c", 1, "ErrVersion");
    clients.answer(put, ",\"error\":\"ErrVersion\"");
    clients.get_at(3, "b", 2);
    assert_explanation(
        &clients.trace,
        "Get(x) by client 3 returns the value of a rejected put by client 1",
        "",
        &[
            "Client 1 puts b at x, but the put is rejected",
            "Client 3 requests x",
            "Client 3 gets b for x",
        ],
    );
}

#[test]
fn decodes_prefix_compressed_values() {
    let mut clients = Clients::default();
    clients.write(1, "Append", "%22long%22");
    let read = clients.get(1, "%22long%22");
    clients.write(2, "Append", "er");
    let ask = clients.ask(1, "Get", "");
    clients.answer(ask, &format!(",\"after\":[{read},10],\"value\":\"er\""));
    clients.assert_no_violation();
    let ask = clients.ask(1, "Get", "");
    clients.answer(ask, &format!(",\"after\":[{read},10],\"value\":\"ere\""));
    let last = clients.trace.explanation().2.pop();
    assert_eq!(last.as_deref(), Some("Client 1 gets \"long\"ere for x"));
}

#[test]
fn ignores_keys_with_unknown_values() {
    let mut clients = Clients::default();
    clients.write(1, "Put", "a");
    let ask = clients.ask(2, "Put", "");
    clients.answer(ask, ",\"value\":null");
    let ask = clients.ask(2, "Get", "");
    clients.answer(ask, ",\"value\":null");
    clients.get(1, "never written");
    clients.assert_no_violation();
    // Malformed lines are ignored.
    for wrong in [
        "\"answer\":99",
        "\"ask\":7",
        "\"answer\":1,\"after\":[1],\"value\":\"\"",
    ] {
        clients.trace.line(wrong);
    }
    clients.assert_no_violation();
}

#[test]
fn new_cluster_resets_client_history() {
    let mut clients = Clients {
        trace: cluster(3),
        ..Clients::default()
    };
    clients.trace.elect(0, &[1, 2]);
    clients.trace.replicate(0, &[1, 2]);
    clients.write(1, "Put", "a");
    for id in 0..3 {
        clients.trace.restart(id, |_| {});
    }
    clients.get(1, "a");
    clients.assert_no_violation();
    for id in 0..3 {
        clients.trace.servers[id] = Server::default();
        clients.trace.start(id);
    }
    clients.get(1, "");
    clients.assert_no_violation();
    clients.trace.print("=== RUN   TestOther");
    clients.get(1, "");
    clients.assert_no_violation();
}

#[test]
fn truncated_history_is_not_a_violation() {
    let mut clients = Clients {
        trace: cluster(3),
        ..Clients::default()
    };
    clients.write(1, "Put", "a");
    clients.write(1, "Put", "a");
    for _ in 2..50_000 {
        clients.ask(2, "Put", ",\"value\":\"b\"");
    }
    // This request exceeds the limit and is dropped.
    clients.ask(1, "Put", ",\"value\":\"c\"");
    for id in 0..3 {
        clients.trace.restart(id, |_| {});
    }
    clients.get(1, "c");
    clients.assert_no_violation();
}

#[test]
fn pending_request_survives_early_restart() {
    let mut clients = Clients {
        trace: cluster(3),
        ..Clients::default()
    };
    let early = clients.ask(1, "Append", ",\"value\":\"a\"");
    for id in 0..3 {
        clients.trace.restart(id, |_| {});
    }
    clients.trace.elect(0, &[1, 2]);
    clients.trace.replicate(0, &[1, 2]);
    clients.answer(early, "");
    clients.get(2, "a");
    clients.assert_no_violation();
    clients.trace.restart(1, |_| {});
    clients.get(2, "");
    assert!(clients.broken().is_some(), "the data are gone");
}

#[test]
fn scan_missing_a_value_reports_key() {
    let mut clients = Clients::default();
    clients.write(1, "Put", "a");
    let scan = clients.ask(2, "Scan", "");
    clients.answer(scan, "");
    let broken = clients.broken().expect("a wrong answer");
    assert_eq!(en(&broken.title()), "A scan misses an earlier put to x");
    assert_eq!(broken.moments.len(), 2);
}
