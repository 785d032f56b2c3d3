//! Tests of the sharding labs: separate Raft groups, configurations and shard ownership.

use trace_check::TraceOutcome;

use crate::support::{Trace, assert_explanation, check_trace, new_cluster};
use crate::support::{en, zh};

const TWO_OWNERS: &str = "Group 100 still serves shard 0 after group 101 has taken it over";

/// Builds a trace of client requests for shard 0.
struct Sharded {
    trace: Trace,
    newest: u64,
    requests: u64,
}

impl Sharded {
    /// Creates a trace whose configurations, from number 1, assign the shard to `owners`.
    fn new(owners: &[u32]) -> Self {
        let mut sharded = Self { trace: Trace::default(), newest: 0, requests: 0 };
        sharded.emit(r#""group":1,"sharded":true"#);
        for owner in owners {
            sharded.reconfigure(*owner);
        }
        sharded
    }

    /// The clock stands still, because a client's next request often has the same timestamp.
    fn emit(&mut self, event: &str) {
        self.trace.emit_event(event);
    }

    fn reconfigure(&mut self, owner: u32) {
        self.newest += 1;
        self.emit(&format!(r#""config":{},"owners":[{owner},7]"#, self.newest));
    }

    fn start(&mut self, call: &str, value: &str) -> u64 {
        self.requests += 1;
        let id = self.requests;
        self.emit(&format!(r#""ask":{id},"client":{id},"call":"{call}","key":"x"{value}"#));
        id
    }

    /// Completes a request. `gid` is `None` if the client sent it to several groups.
    fn finish(&mut self, id: u64, gid: Option<u32>) {
        let newest = self.newest;
        if let Some(gid) = gid {
            self.emit(&format!(r#""shard":0,"gid":{gid},"request":{id},"newest":{newest}"#));
        }
        self.emit(&format!(r#""answer":{id}"#));
    }

    /// Records a read that returns no value.
    fn serve(&mut self, gid: u32) {
        let id = self.start("Get", "");
        self.finish(id, Some(gid));
    }
}

#[test]
fn old_owner_must_not_serve_after_new_owner() {
    let mut run = Sharded::new(&[100, 101]);
    run.serve(101);
    run.serve(100);
    // The shard returns too late to explain the request.
    run.reconfigure(100);
    let steps = [
        "Query returns configuration 2, which assigns shard 0 to group 101",
        "Group 101 completes a request of client 1 for shard 0",
        "Group 100 completes a request of client 2 for shard 0",
    ];
    assert_explanation(&run.trace, TWO_OWNERS, "", &steps);
    let violation = run.trace.violation().expect("expected a violation");
    assert_eq!(violation.group(), Some(100));
    assert_eq!(zh(&violation.summary()), "两个副本组同时服务一个分片");
}

#[test]
fn old_owner_may_serve_until_it_learns_the_configuration() {
    let mut run = Sharded::new(&[100, 101]);
    for gid in [100, 100, 101] {
        run.serve(gid);
    }
    run.trace.assert_no_violation();
}

#[test]
fn old_owner_may_respond_late() {
    let mut run = Sharded::new(&[100, 101]);
    let slow = run.start("Get", "");
    run.serve(101);
    run.finish(slow, Some(100));
    run.serve(101);
    run.trace.assert_no_violation();
    run.serve(100);
    assert_eq!(run.trace.explanation().0, TWO_OWNERS);
}

#[test]
fn request_sent_to_several_groups_proves_nothing() {
    let mut run = Sharded::new(&[100, 101]);
    let retried = run.start("Get", "");
    run.finish(retried, None);
    run.serve(100);
    run.trace.assert_no_violation();
}

#[test]
fn shard_may_return_to_its_old_owner() {
    let mut run = Sharded::new(&[100, 101, 100]);
    for gid in [100, 101, 100] {
        run.serve(gid);
    }
    run.trace.assert_no_violation();
    run.serve(101);
    assert!(run.trace.violation().is_some());
}

#[test]
fn unobserved_configuration_may_have_any_owner() {
    let mut run = Sharded::new(&[100, 101]);
    run.serve(101);
    run.newest = u64::MAX;
    run.serve(100);
    run.trace.assert_no_violation();
}

#[test]
fn write_lost_in_migration_is_not_linearizable() {
    let mut run = Sharded::new(&[100, 101]);
    let put = run.start("Put", r#","value":"a""#);
    run.finish(put, Some(100));
    run.serve(101);
    let violation = run.trace.violation().expect("expected a violation");
    assert_eq!(en(&violation.summary()), "A client reads stale data");
}

#[test]
fn two_owners_are_reported_instead_of_the_stale_read() {
    let mut run = Sharded::new(&[100, 101]);
    let put = run.start("Put", r#","value":"a""#);
    run.finish(put, Some(101));
    run.serve(100);
    assert_eq!(run.trace.explanation().0, TWO_OWNERS);
    assert_eq!(run.trace.outcome().later.len(), 1);
}

#[test]
fn configuration_must_not_differ_between_queries() {
    let mut trace = new_cluster(3);
    for owners in ["[1,2]", "[1,2]", "[1,3]"] {
        trace.wait(1).emit_event(&format!(r#""config":4,"owners":{owners}"#));
    }
    let title = "Two queries for configuration 4 disagree about the owner of shard 1";
    let steps = [
        "Query returns configuration 4, which assigns shard 1 to group 2",
        "Query returns configuration 4, which assigns shard 1 to group 3",
    ];
    assert_explanation(&trace, title, "", &steps);
}

/// Checks the traces as the groups 100, 101 and so on of one run.
fn check_groups(traces: &[&Trace]) -> TraceOutcome {
    check_numbered_groups(100.., traces)
}

fn check_numbered_groups(numbers: impl Iterator<Item = u32>, traces: &[&Trace]) -> TraceOutcome {
    let mut lines = Vec::new();
    for (group, trace) in numbers.zip(traces) {
        let start = format!(r#"{{"group":{group},"#);
        lines.push(format!(r#"{start}"us":0,"sharded":true}}"#));
        lines.extend(trace.lines().iter().map(|line| line.replacen('{', &start, 1)));
    }
    check_trace(&lines)
}

fn cluster_led_by(leader: usize, voter: usize) -> Trace {
    let mut trace = new_cluster(3);
    trace.elect(leader, &[voter]);
    trace.commit_new_entry(leader, &[voter]);
    trace.apply_command(leader, 1, 40 + leader as u64);
    trace
}

#[test]
fn groups_have_independent_leaders_and_logs() {
    let outcome = check_groups(&[&cluster_led_by(0, 1), &cluster_led_by(2, 1)]);
    assert_eq!(outcome.broken, None);
}

#[test]
fn raft_violation_names_its_group() {
    let mut faulty = cluster_led_by(0, 1);
    faulty.wait(1).apply_command(0, 1, 40);
    let outcome = check_groups(&[&cluster_led_by(2, 1), &faulty]);
    let violation = outcome.broken.expect("expected a violation");
    let title = format!("Group 101: {}", faulty.explanation().0);
    assert_eq!((en(&violation.title()), violation.group()), (title, Some(101)));
}

#[test]
fn reused_group_id_starts_a_new_group() {
    let check = |first| check_numbered_groups([1, 1].into_iter(), &[first, &cluster_led_by(2, 1)]);
    let correct = cluster_led_by(0, 1);
    assert_eq!(check(&correct).broken, None);

    let mut faulty = cluster_led_by(0, 1);
    faulty.wait(1).apply_command(0, 1, 40);
    let violation = check(&faulty).broken.expect("the old group's violation should remain");
    assert!(en(&violation.title()).starts_with("Group 1: "));
}

#[test]
fn idle_group_is_not_a_stall() {
    let mut idle = new_cluster(3);
    idle.wait(20_000).kill_server(0);
    assert!(idle.outcome().standstill.is_some());
    assert_eq!(check_groups(&[&idle]).standstill, None);
}
