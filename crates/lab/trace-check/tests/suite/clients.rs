//! Linearizability tests: incorrect responses are explained, and valid histories are accepted.

use trace_check::TraceViolation;
use types::verdict::Invariant;

use crate::support::{Server, Trace, assert_explanation, new_cluster};
use crate::support::{en, zh};

/// Builds a trace of client operations.
#[derive(Default)]
struct Clients {
    trace: Trace,
    last_id: u64,
}

impl Clients {
    /// Records a request and returns its ID. `rest` contains any further JSON fields, such as the
    /// value and the version.
    fn record_request(&mut self, client: u32, call: &str, rest: &str) -> u64 {
        self.last_id += 1;
        let id = self.last_id;
        self.trace.wait(1).emit_event(&format!(
            "\"ask\":{id},\"client\":{client},\"call\":\"{call}\",\"key\":\"x\"{rest}"
        ));
        id
    }

    fn record_response(&mut self, id: u64, rest: &str) {
        self.trace.wait(1).emit_event(&format!("\"answer\":{id}{rest}"));
    }

    /// Records a completed write.
    fn record_write(&mut self, client: u32, call: &str, value: &str) {
        let id = self.record_request(client, call, &format!(",\"value\":\"{value}\""));
        self.record_response(id, "");
    }

    fn record_get(&mut self, client: u32, value: &str) -> u64 {
        let id = self.record_request(client, "Get", "");
        self.record_response(id, &format!(",\"value\":\"{value}\""));
        id
    }

    /// Records a put with an expected version, as in the MIT 6.5840 labs since 2025.
    fn record_versioned_put(&mut self, client: u32, value: &str, version: u64, error: &str) {
        let rest = format!(",\"value\":\"{value}\",\"version\":{version}");
        let id = self.record_request(client, "Put", &rest);
        self.record_response(id, &format!(",\"error\":\"{error}\""));
    }

    fn record_versioned_get(&mut self, client: u32, value: &str, version: u64) {
        let id = self.record_request(client, "Get", "");
        let rest = format!(",\"value\":\"{value}\",\"version\":{version},\"error\":\"OK\"");
        self.record_response(id, &rest);
    }

    fn violation(&self) -> Option<TraceViolation> {
        self.trace.violation()
    }

    fn assert_no_violation(&self) {
        assert_eq!(self.violation(), None);
    }
}

#[test]
fn stale_read_cites_missed_write() {
    let mut clients = Clients::default();
    clients.record_write(1, "Put", "13");
    clients.record_write(1, "Put", "14");
    clients.record_get(3, "13");
    assert_explanation(
        &clients.trace,
        "A read of x by client 3 misses an earlier put by client 1",
        "",
        &["Client 1 has set x to 14", "Client 3 requests x", "Client 3 gets 13 for x"],
    );
    let violation = clients.violation().expect("expected a linearizability violation");
    assert_eq!(violation.rule, Invariant::Linearizable);
    assert_eq!(en(&violation.summary()), "A client reads stale data");
    assert!(zh(&violation.title()).contains("对 x 的读取") && violation.location().is_none());
    let proofs: Vec<bool> = violation.moments.iter().map(|moment| moment.is_proof).collect();
    assert_eq!(proofs, [true, false, true]);
}

#[test]
fn detects_lost_and_duplicated_appends() {
    let mut clients = Clients::default();
    clients.record_write(1, "Put", "");
    clients.record_write(1, "Append", "a1");
    clients.record_write(2, "Append", "b1");
    clients.record_get(2, "a1b1");
    clients.assert_no_violation();
    let mut twice = Clients { trace: clients.trace.clone(), ..clients };
    clients.record_get(1, "a1");
    assert_explanation(
        &clients.trace,
        "A read of x by client 1 misses an earlier append by client 2",
        "",
        &["Client 2 has appended b1 to x", "Client 1 requests x", "Client 1 gets a1 for x"],
    );
    twice.record_get(1, "a1b1a1");
    let title = twice.trace.explanation().0;
    assert_eq!(
        title,
        "A read of x by client 1 returns two copies of a value that client 1 appended once"
    );
}

#[test]
fn detects_non_monotonic_reads() {
    let mut clients = Clients::default();
    clients.record_write(1, "Put", "13");
    // The outcome of this put is unknown until client 2 reads its value.
    clients.record_request(1, "Put", ",\"value\":\"14\"");
    clients.record_get(2, "14");
    clients.assert_no_violation();
    clients.record_get(3, "13");
    let title = clients.trace.explanation().0;
    assert_eq!(title, "A read of x by client 3 misses a value that client 2 had already read");
}

#[test]
fn pending_request_may_or_may_not_take_effect() {
    for read in ["a", "ab", "abc", "acb"] {
        let mut clients = Clients::default();
        clients.record_write(1, "Append", "a");
        clients.record_request(2, "Append", ",\"value\":\"b\"");
        clients.record_request(3, "Append", ",\"value\":\"c\"");
        clients.record_get(1, read);
        clients.assert_no_violation();
        // The append may still take effect later, but only once.
        clients.record_get(1, &format!("{read}b"));
        assert_eq!(clients.violation().is_some(), read.contains('b'), "{read}");
    }
}

#[test]
fn checks_versioned_puts() {
    let mut clients = Clients::default();
    clients.record_versioned_put(1, "a", 0, "OK");
    clients.record_versioned_put(2, "b", 0, "ErrVersion");
    clients.record_versioned_put(2, "b", 1, "ErrMaybe");
    clients.record_versioned_put(1, "c", 1, "ErrMaybe");
    clients.record_versioned_get(3, "b", 2);
    clients.record_versioned_put(3, "d", 2, "OK");
    clients.assert_no_violation();
    let all = clients.trace.clone();
    let after = |change: &dyn Fn(&mut Clients)| {
        let mut clients = Clients { trace: all.clone(), last_id: 100 };
        change(&mut clients);
        clients.trace.explanation().0
    };
    assert_eq!(
        after(&|clients| clients.record_versioned_put(1, "e", 2, "OK")),
        "Put(x) succeeds twice at version 2: for client 3 and for client 1"
    );
    assert_eq!(
        after(&|clients| clients.record_versioned_put(1, "e", 3, "ErrVersion")),
        "Put(x) by client 1 is rejected, although no other put replaced version 3"
    );
    assert_eq!(
        after(&|clients| {
            clients.record_versioned_put(1, "e", 3, "ErrVersion");
            clients.record_versioned_get(2, "e", 4);
        }),
        "A read of x by client 2 returns the value of a rejected put by client 1"
    );
    assert_eq!(
        after(&|clients| clients.record_versioned_get(2, "b", 2)),
        "A read of x by client 2 misses an earlier put by client 3"
    );
}

#[test]
fn read_of_missing_key_is_not_reported_as_unwritten_value() {
    let mut clients = Clients::default();
    clients.record_versioned_put(1, "a", 0, "ErrMaybe");
    clients.record_versioned_get(3, "", 0);
    clients.record_versioned_put(2, "b", 0, "ErrVersion");
    clients.record_versioned_get(3, "", 0);
    let title = clients.trace.explanation().0;
    assert_eq!(title, "No ordering of the requests explains the result that client 3 gets for x");
}

/// This history comes from a real student solution, in which a retried put caused one wrong
/// response out of 883.
#[test]
fn detects_read_of_rejected_put() {
    let mut clients = Clients::default();
    clients.record_versioned_put(1, "a", 0, "OK");
    let put = clients.record_request(1, "Put", ",\"value\":\"b\",\"version\":1");
    clients.record_versioned_put(2, "c", 1, "ErrVersion");
    clients.record_response(put, ",\"error\":\"ErrVersion\"");
    clients.record_versioned_get(3, "b", 2);
    assert_explanation(
        &clients.trace,
        "A read of x by client 3 returns the value of a rejected put by client 1",
        "",
        &[
            "Client 1 tries to set x to b but is rejected",
            "Client 3 requests x",
            "Client 3 gets b for x",
        ],
    );
}

#[test]
fn decodes_prefix_compressed_values() {
    let mut clients = Clients::default();
    clients.record_write(1, "Append", "%22long%22");
    let read = clients.record_get(1, "%22long%22");
    clients.record_write(2, "Append", "er");
    let id = clients.record_request(1, "Get", "");
    clients.record_response(id, &format!(",\"after\":[{read},10],\"value\":\"er\""));
    clients.assert_no_violation();
    let id = clients.record_request(1, "Get", "");
    clients.record_response(id, &format!(",\"after\":[{read},10],\"value\":\"ere\""));
    let last = clients.trace.explanation().2.pop();
    assert_eq!(last.as_deref(), Some("Client 1 gets \"long\"ere for x"));
}

#[test]
fn ignores_keys_with_unknown_values() {
    let mut clients = Clients::default();
    clients.record_write(1, "Put", "a");
    let id = clients.record_request(2, "Put", "");
    clients.record_response(id, ",\"value\":null");
    let id = clients.record_request(2, "Get", "");
    clients.record_response(id, ",\"value\":null");
    clients.record_get(1, "never written");
    clients.assert_no_violation();
    // Malformed lines are ignored.
    for wrong in ["\"answer\":99", "\"ask\":7", "\"answer\":1,\"after\":[1],\"value\":\"\""] {
        clients.trace.emit_event(wrong);
    }
    clients.assert_no_violation();
}

#[test]
fn new_cluster_resets_client_history() {
    let mut clients = Clients { trace: new_cluster(3), ..Clients::default() };
    clients.trace.elect(0, &[1, 2]);
    clients.trace.commit_new_entry(0, &[1, 2]);
    clients.record_write(1, "Put", "a");
    for id in 0..3 {
        clients.trace.restart(id, |_| {});
    }
    clients.record_get(1, "a");
    clients.assert_no_violation();
    for id in 0..3 {
        clients.trace.servers[id] = Server::default();
        clients.trace.start_server(id);
    }
    clients.record_get(1, "");
    clients.assert_no_violation();
    clients.trace.print_output("=== RUN   TestOther");
    clients.record_get(1, "");
    clients.assert_no_violation();
}

#[test]
fn truncated_history_is_not_a_violation() {
    let mut clients = Clients { trace: new_cluster(3), ..Clients::default() };
    clients.record_write(1, "Put", "a");
    clients.record_write(1, "Put", "a");
    for _ in 2..50_000 {
        clients.record_request(2, "Put", ",\"value\":\"b\"");
    }
    // This request exceeds the limit and is dropped.
    clients.record_request(1, "Put", ",\"value\":\"c\"");
    for id in 0..3 {
        clients.trace.restart(id, |_| {});
    }
    clients.record_get(1, "c");
    clients.assert_no_violation();
}

#[test]
fn pending_request_survives_restart_of_empty_cluster() {
    let mut clients = Clients { trace: new_cluster(3), ..Clients::default() };
    let early = clients.record_request(1, "Append", ",\"value\":\"a\"");
    for id in 0..3 {
        clients.trace.restart(id, |_| {});
    }
    clients.trace.elect(0, &[1, 2]);
    clients.trace.commit_new_entry(0, &[1, 2]);
    clients.record_response(early, "");
    clients.record_get(2, "a");
    clients.assert_no_violation();
    clients.trace.restart(1, |_| {});
    clients.record_get(2, "");
    assert!(clients.violation().is_some(), "lost data should be reported");
}

#[test]
fn scan_violation_names_the_missed_key() {
    let mut clients = Clients::default();
    clients.record_write(1, "Put", "a");
    let scan = clients.record_request(2, "Scan", "");
    clients.record_response(scan, "");
    let violation = clients.violation().expect("expected a linearizability violation");
    assert_eq!(en(&violation.title()), "A scan misses an earlier put to x");
    assert_eq!(violation.moments.len(), 2);
}
