//! Sentences and lines that depend on what came first.

use super::support::{Trace, cluster};
use crate::support::en;

/// S0 leads term 1, all servers have three entries, and S0 has applied so many.
fn applied(count: usize) -> Trace {
    let mut trace = cluster(3);
    trace.elect(0, &[1, 2]);
    for _ in 0..3 {
        trace.replicate(0, &[1, 2]);
    }
    for index in 1..=count {
        trace.apply(0, index, 100);
    }
    trace
}

const OLD: &str = "S0 goes back to a snapshot that ends at 2, and had reached entry 3";
const TESTER: &str = "server 0 apply out of order, expected index 3, got 4";

#[test]
fn a_snapshot_that_is_taken_after_newer_entries_were_applied_is_old_and_not_overtaken() {
    let mut trace = applied(3);
    trace.wait(5).apply_snapshot(0, 2);
    trace.set(0, ("raft.go:520", "InstallSnapshot"), |it| it.snapshot = 2);
    trace.print(TESTER);
    let (title, line, _) = trace.story();
    assert_eq!((title.as_str(), line.as_str()), (OLD, "InstallSnapshot"));
}

#[test]
fn a_snapshot_that_comes_again_is_old_and_not_overtaken() {
    let mut trace = applied(0);
    trace.set(0, ("raft.go:520", "InstallSnapshot"), |it| it.snapshot = 2);
    trace.apply_snapshot(0, 2);
    trace.apply(0, 3, 100);
    trace.wait(5).apply_snapshot(0, 2);
    trace.print(TESTER);
    assert_eq!(trace.story().0, OLD);
}

#[test]
fn an_entry_after_its_snapshot_is_marked_where_the_snapshot_moved_the_applied_index() {
    let mut trace = applied(1);
    let sets_applied = |trace: &mut Trace, line: &str| {
        let life = trace.servers[0].life;
        trace.line(&format!(
            r#""id":0,"life":{life},"term":1,"vote":0,"applied":3,"by":{{"applied":"{line}"}}"#
        ));
    };
    sets_applied(&mut trace, "raft.go:520 InstallSnapshot");
    trace.apply_snapshot(0, 3);
    sets_applied(&mut trace, "raft.go:700 applier");
    trace.apply(0, 2, 100);
    trace.print("server 0 apply out of order, expected index 4, got 2");
    assert_eq!(trace.story().1, "raft.go:520 InstallSnapshot");
}

#[test]
fn the_first_entry_of_a_life_is_not_applied_twice_if_a_snapshot_overtakes_it() {
    let mut trace = applied(1);
    trace.restart(0, |it| it.snapshot = 1);
    trace.apply_snapshot(0, 3);
    trace.apply(0, 2, 100);
    trace.print("server 0 apply out of order, expected index 4, got 2");
    let title = trace.story().0;
    assert!(
        title.contains("snapshot") && !title.contains("twice"),
        "{title}"
    );
}

#[test]
fn an_append_that_lowers_the_commit_index_to_that_of_the_snapshot_takes_no_snapshot() {
    let mut trace = applied(0);
    trace.set(1, ("raft.go:250", "AppendEntries"), |it| it.commit = 3);
    trace.wait(5).apply_snapshot(1, 2);
    let rpc = trace.append_only(0, 1, 3);
    trace.set(1, ("raft.go:250", "AppendEntries"), |it| it.commit = 2);
    trace.answer(rpc, r#""Term":1,"Success":true"#);
    assert_eq!(trace.story().0, "the commit index of S1 falls from 3 to 2");
}

#[test]
fn a_snapshot_that_is_only_delivered_late_is_not_old() {
    let mut trace = applied(0);
    trace.set(1, ("raft.go:520", "InstallSnapshot"), |it| it.snapshot = 2);
    trace.wait(5).apply_snapshot(1, 2);
    trace.set(1, ("raft.go:865", "applier"), |it| it.commit = 2);
    assert_eq!(trace.story().0, "the commit index of S1 falls from 3 to 2");
}

#[test]
fn a_refused_candidate_that_is_written_down_later_got_no_vote() {
    let mut trace = cluster(5);
    trace.stand(0);
    trace.ask(0, 2, true);
    trace.stand(1);
    trace.ask(1, 0, false);
    trace.set(0, ("raft.go:177", "setVotedFor"), |it| it.vote = 1);
    trace.accuses_nobody();
}

#[test]
fn two_votes_are_told_in_their_order_if_the_second_answer_arrives_first() {
    let mut trace = cluster(3);
    trace.stand(0);
    trace.stand(2);
    let slow = trace.ask_only(0, 1);
    trace.set(1, ("raft.go:187", "RequestVote"), |it| {
        (it.term, it.vote) = (1, 0);
    });
    trace.line(&format!(r#""rpc":{slow},"is":"answered""#));
    trace.ask(2, 1, true);
    trace.line(&format!(
        r#""rpc":{slow},"is":"back","reply":{{"Term":1,"VoteGranted":true}}"#
    ));
    let title = "S1 votes twice in term 1: for S0, then for S2";
    assert_eq!(trace.story().0, title);
    let advice = en(&trace.broken().expect("a rule").advice());
    assert!(advice.starts_with("Vote only if"), "{advice}");
}

#[test]
fn a_saved_term_that_is_gone_after_a_restart_is_not_hidden_by_the_vote() {
    let mut trace = applied(0);
    let life = trace.servers[1].life;
    trace.line(&format!(r#""saved":1,"life":{life},"term":1,"vote":0"#));
    trace.restart(1, |it| it.term = 0);
    let (title, line, _) = trace.story();
    let expected = "S1 saved its state in term 1, and restarts in term 0";
    assert_eq!((title.as_str(), line.as_str()), (expected, "Make"));
}

#[test]
fn a_server_that_never_led_was_not_deposed() {
    let mut trace = applied(0);
    trace.wait(5).append_only(1, 2, 3);
    trace.set(1, ("raft.go:100", "ticker"), |it| it.term = 2);
    let (_, _, moments) = trace.story();
    let expected = [
        "A vote request of S0 sets the term to 1",
        "S1 sends as the leader of term 1",
    ];
    assert_eq!(moments, expected);
}

#[test]
fn only_a_follower_that_had_an_entry_and_lacks_it_has_lost_it() {
    let mut trace = cluster(5);
    trace.elect(0, &[1, 2, 3, 4]);
    trace.replicate(0, &[1, 2, 3, 4]);
    trace.elect(4, &[0, 1, 2, 3]);
    trace.elect(0, &[1, 2, 3]);
    trace.command(0);
    trace.append(0, 1);
    trace.append(0, 2);
    let rpc = trace.append_only(0, 1, 1);
    trace.set(1, ("raft.go:94", "AppendEntries"), |it| it.log.truncate(1));
    trace.answer(rpc, r#""Term":3,"Success":true"#);
    // The old leader has other entries there, and S2 keeps its own.
    (0..2).for_each(|_| trace.command(4));
    trace.command(0);
    trace.append(0, 2);
    trace.commit(0, 2);
    trace.restart(1, |_| {});
    let (_, line, moments) = trace.story();
    assert_eq!((&*line, moments.len()), ("raft.go:94 AppendEntries", 2));
    let advice = en(&trace.broken().expect("a rule").advice());
    assert!(advice.starts_with("Remove entries only"), "{advice}");
}

#[test]
fn a_term_that_falls_is_marked_where_it_falls_and_not_at_a_change_right_after() {
    let mut trace = applied(0);
    trace.set(1, ("raft.go:100", "ticker"), |it| it.term = 5);
    trace.wait(5);
    trace.set(1, ("raft.go:643", "AppendEntries"), |it| it.term = 4);
    trace.set(1, ("raft.go:177", "setVote"), |it| it.vote = 2);
    assert_eq!(trace.story().1, "raft.go:643 AppendEntries");
}

#[test]
fn a_term_that_begins_twice_is_marked_where_its_later_beginning_came() {
    let mut trace = applied(0);
    trace.set(2, ("raft.go:100", "ticker"), |it| it.term = 3);
    trace.set(2, ("raft.go:660", "AppendEntries"), |it| it.log.push(2));
    trace.wait(5);
    trace.set(1, ("raft.go:100", "ticker"), |it| it.term = 3);
    trace.set(1, ("raft.go:673", "AppendEntries"), |it| {
        it.log.extend([1, 2]);
    });
    trace.set(1, ("raft.go:177", "setVote"), |it| it.vote = 2);
    assert_eq!(trace.story().1, "raft.go:673 AppendEntries");
}

#[test]
fn a_cut_below_the_commit_index_is_named_although_that_server_leads_later() {
    let mut trace = applied(0);
    let rpc = trace.append_only(0, 1, 1);
    trace.set(1, ("raft.go:94", "AppendEntries"), |it| it.log.truncate(1));
    trace.answer(rpc, r#""Term":1,"Success":true"#);
    trace.wait(5).stand(1);
    trace.win(1);
    assert_eq!(trace.story().1, "raft.go:94 AppendEntries");
}

#[test]
fn a_cut_that_was_repaired_explains_no_commit() {
    let mut trace = cluster(5);
    trace.elect(0, &[1, 2, 3, 4]);
    trace.replicate(0, &[1, 2, 3, 4]);
    trace.command(0);
    trace.append(0, 1);
    let rpc = trace.append_only(0, 1, 1);
    trace.set(1, ("raft.go:94", "AppendEntries"), |it| it.log.truncate(1));
    trace.answer(rpc, r#""Term":1,"Success":true"#);
    trace.append(0, 1);
    trace.commit(0, 2);
    assert_eq!(trace.story().1, "raft.go:350 advanceCommit");
}

#[test]
fn of_two_snapshots_in_the_wrong_order_the_second_is_old_and_its_handler_is_marked() {
    let mut trace = applied(0);
    trace.set(1, ("raft.go:520", "InstallSnapshot"), |it| it.snapshot = 3);
    trace.send((0, 1), "InstallSnapshot", r#""Term":1"#);
    trace.apply_snapshot(1, 3);
    trace.apply_snapshot(1, 2);
    trace.apply(1, 4, 100);
    trace.print("server 1 apply out of order, expected index 3, got 4");
    let moments = [3, 2].map(|index| format!("S1 applies a snapshot that ends at {index}"));
    let (title, handler) = (OLD.replace("S0", "S1"), "InstallSnapshot".to_owned());
    assert_eq!(trace.story(), (title, handler, moments.into()));
}

#[test]
fn an_old_snapshot_that_the_tester_accepted_hides_no_other() {
    let mut trace = applied(3);
    (1..=3).for_each(|index| trace.apply(1, index, 100));
    trace.apply_snapshot(1, 2);
    trace.apply(1, 3, 100);
    trace.apply_snapshot(0, 2);
    trace.apply(0, 4, 100);
    trace.print(TESTER);
    assert_eq!(trace.story().0, OLD);
}

#[test]
fn votes_that_nobody_writes_down_are_told_as_they_left_and_nothing_clears_them() {
    let mut trace = cluster(3);
    let granted = r#""Term":1,"VoteGranted":true"#;
    trace.stand(0);
    trace.stand(2);
    let slow = trace.ask_only(0, 1);
    trace.set(1, ("raft.go:180", "RequestVote"), |it| it.term = 1);
    trace.line(&format!(r#""rpc":{slow},"is":"answered""#));
    trace.set(1, ("raft.go:240", "AppendEntries"), |it| it.log.push(1));
    let quick = trace.wait(5).ask_only(2, 1);
    trace.answer(quick, granted);
    trace.line(&format!(
        r#""rpc":{slow},"is":"back","reply":{{{granted}}}"#
    ));
    assert_eq!(trace.story().2, ["S1 votes for S0", "S1 votes for S2"]);
}

#[test]
fn a_leader_that_gives_its_vote_away_is_marked_where_it_votes() {
    let mut trace = cluster(5);
    trace.set(0, ("raft.go:210", "startElection"), |it| it.term = 1);
    trace.stand(4);
    (1..=2).for_each(|voter| trace.ask(0, voter, true));
    trace.win(0);
    trace.append(0, 1);
    trace.ask(4, 0, true);
    let (_, line, moments) = trace.story();
    assert_eq!(line, "raft.go:187 RequestVote");
    assert_eq!(moments, ["S0 leads term 1", "S0 votes for S4"]);
}

#[test]
fn one_field_for_commit_and_applied_index_falls_as_the_commit_index_and_maybe_below_0() {
    let mut trace = applied(0);
    let life = trace.servers[0].life;
    for index in [1, 0, 1] {
        trace.wait(5).line(&format!(
            "\"id\":0,\"life\":{life},\"term\":1,\"commit\":{index},\"applied\":{index},\
             \"by\":{{\"commit\":\"raft.go:59{index} AppendEntries\"}}"
        ));
        if index == 1 {
            trace.apply(0, 1, 100);
        }
    }
    let (_, line, moments) = trace.story();
    assert_eq!(line, "raft.go:590 AppendEntries");
    assert_eq!(
        moments[1],
        "S0 lowers its commit index to before the first entry"
    );
}
