//! Tests on TinyKV traces, which have multiple regions and membership changes.

use super::support::{Trace, cluster};
use crate::support::en;

/// Creates a region on stores 1 to `size`. Every state line includes the membership.
fn region(size: usize) -> Trace {
    let mut trace = cluster(size + 1);
    trace.members = Some((1..=size).collect());
    trace
}

#[test]
fn election_quorum_uses_known_members() {
    let with_members = |members: &[usize]| {
        let mut trace = region(5);
        trace.members = Some(members.to_vec());
        trace.campaign(1);
        trace.ask(1, 2, true);
        trace.win(1);
        trace.append(1, 2);
        trace.wait(10);
        trace
    };
    with_members(&[1, 2, 3]).assert_no_violation();
    let (title, ..) = with_members(&[1, 2, 3, 4, 5]).explanation();
    assert_eq!(
        title,
        "S1 becomes leader in term 1 with at most 2 of 5 votes"
    );
    // The trace omits the votes of a store's fifth peer.
    with_members(&[1, 2, 3, 4, 69]).assert_no_violation();
}

#[test]
fn commit_quorum_excludes_removed_members() {
    let commit_with = |members: Vec<usize>| {
        let mut trace = region(5);
        trace.elect(1, &[2, 3, 4, 5]);
        trace.replicate(1, &[2, 3, 4, 5]);
        trace.command(1);
        trace.append(1, 2);
        trace.members = Some(members);
        trace.commit(1, 2);
        trace.wait(10);
        trace
    };
    commit_with(vec![1, 2, 3]).assert_no_violation();
    let (title, ..) = commit_with(vec![1, 2, 3, 4, 5]).explanation();
    assert_eq!(title, "S1 commits entry 2, which only 2 of 5 servers have");
}

#[test]
fn compaction_does_not_disable_quorum_check() {
    let mut trace = region(5);
    trace.elect(1, &[2, 3, 4, 5]);
    trace.replicate(1, &[2, 3, 4, 5]);
    trace.replicate(1, &[2, 3, 4, 5]);
    trace.set(3, ("log.go:9", "Advance"), |server| server.snapshot = 1);
    trace.command(1);
    trace.append(1, 2);
    trace.commit(1, 3);
    trace.wait(10);
    assert!(trace.broken().is_some());
}

/// Checks the given store writes. Returns the violation's title and number of moments.
fn saved(lines: &[&str]) -> Option<(String, usize)> {
    let mut trace = region(3);
    for line in lines {
        trace.wait(1);
        trace.line(&format!(
            "{line},\"at\":\"peer_msg_handler.go:7\",\"in\":\"process\""
        ));
    }
    let broken = trace.broken()?;
    let line = broken.line().map(|code| code.line);
    assert_eq!(line, Some(7), "{broken:?}");
    Some((en(&broken.title()), broken.moments.len()))
}

fn keys(region: u32, store: u32, epoch: (u32, u32), from: &str, to: &str) -> String {
    let (version, conf) = epoch;
    format!(
        "\"group\":{region},\"region\":{store},\"life\":1,\"version\":{version},\"conf\":{conf},\
        \"from\":\"{from}\",\"to\":\"{to}\",\"members\":[1,2,3],\"removed\":false"
    )
}

fn wrote(what: &str) -> String {
    format!("\"group\":0,\"wrote\":1,\"life\":1,{what}")
}

#[test]
fn detects_overlapping_regions_on_one_store() {
    let first = keys(0, 1, (1, 1), "", "");
    let split = keys(0, 1, (2, 1), "", "6b35");
    let new = |store, from| keys(4, store, (1, 1), from, "");
    let start = "\"group\":4,\"start\":1,\"life\":9,\"of\":3";
    assert_eq!(saved(&[&first, start, &split, &new(1, "6b35")]), None);
    assert_eq!(
        saved(&[&first, start, &new(2, "6b35")]),
        None,
        "S2 is ahead"
    );
    let found = saved(&[&first, start, &new(1, "6b35")]);
    let title = "S1 has regions 4 and 0, whose key ranges overlap".to_owned();
    assert_eq!(found, Some((title, 2)));
    let found = saved(&[&split, start, &new(1, "6b34")]);
    assert_eq!(found.map(|(_, moments)| moments), Some(2));
}

#[test]
fn detects_region_mismatch_and_epoch_decrease() {
    let all = keys(0, 1, (2, 5), "", "");
    assert_eq!(saved(&[&all, &keys(0, 2, (1, 5), "", "6b")]), None);
    let differ = saved(&[&all, &keys(0, 2, (2, 5), "", "6b")]).expect("a broken rule");
    assert_eq!(differ.0, "S1 and S2 disagree about a region in epoch 2, 5");
    let on = |store, stores| format!("{},\"stores\":{stores}", keys(0, store, (2, 5), "", ""));
    assert_eq!(saved(&[&on(1, "[1,2,3]"), &on(2, "[1,2,3]")]), None);
    assert!(saved(&[&on(1, "[1,2,3]"), &on(2, "[3,2,1]")]).is_some());
    let fell = saved(&[&all, &keys(0, 1, (2, 4), "", "")]).expect("a broken rule");
    assert_eq!(fell.0, "the epoch on S1 decreases from 2, 5 to 2, 4");
}

#[test]
fn checks_applied_index_against_data_and_commit() {
    let together = wrote("\"index\":7,\"commit\":7,\"rows\":1");
    let data = wrote("\"commit\":8,\"rows\":1");
    assert_eq!(
        saved(&[&together, &data]),
        None,
        "they may belong to entry 8"
    );
    let late = saved(&[&together, &wrote("\"commit\":7,\"rows\":1")]).expect("a broken rule");
    assert_eq!(
        late.0,
        "S1 persists applied index 7 before the data of that entry"
    );
    let early = saved(&[&wrote("\"index\":9,\"commit\":8,\"rows\":0")]).expect("a broken rule");
    assert_eq!(early.0, "S1 applies entry 9 but has committed only up to 8");
    let again = saved(&[&together, &wrote("\"index\":6,\"commit\":7,\"rows\":1")]);
    assert_eq!(again.map(|(_, moments)| moments), Some(2));
}

#[test]
fn detects_reapply_after_restart() {
    let applied = wrote("\"index\":7,\"commit\":7,\"rows\":1");
    let start = "\"group\":0,\"start\":1,\"life\":9,\"of\":3";
    let mut trace = region(3);
    for line in [&applied, start, &wrote("\"commit\":7,\"rows\":1")] {
        trace.wait(1).line(line);
    }
    let title = "S1 has applied up to entry 7, restarts, and applies some of them again";
    assert_eq!(trace.explanation().0, title);
    let mut broken = trace.broken().expect("a broken rule");
    let source = "func newRaft(c *Config) *Raft {\n}\n".to_owned();
    broken.resolve_locations(&[("raft.go".to_owned(), source)]);
    assert_eq!(broken.line().map(|code| &*code.function), Some("newRaft"));
}

#[test]
fn commit_decrease_during_apply_is_not_early_apply() {
    let mut trace = region(3);
    trace.elect(1, &[2, 3]);
    (0..2).for_each(|_| trace.replicate(1, &[2, 3]));
    trace.line(&wrote("\"index\":2,\"commit\":1,\"rows\":0"));
    trace.commit(1, 1);
    assert_eq!(
        trace.explanation().0,
        "the commit index of S1 decreases from 2 to 1"
    );
}

#[test]
fn detects_uninitialized_peer_becoming_leader() {
    let wins = |members: usize| {
        let mut trace = region(3);
        trace.servers[2].life = 9;
        trace.line(&format!("\"start\":2,\"life\":9,\"of\":{members}"));
        trace.members = Some(vec![2]);
        trace.campaign(2);
        trace.win(2);
        trace
    };
    wins(1).assert_no_violation();
    let title = "S2 is an uninitialized peer but becomes leader in term 1";
    assert_eq!(wins(0).explanation().0, title);
}

#[test]
fn reports_candidate_blocked_by_removed_peer() {
    let said = |size: usize| {
        let mut trace = region(size);
        trace.elect(1, &[2]);
        trace.replicate(1, &[2]);
        trace.line(&keys(0, 1, (1, 2), "", "").replace("false", "true"));
        (0..9).for_each(|_| trace.wait(500).campaign(2));
        trace.line("\"unserved\":1,\"since\":3000000,\"times\":4,\"error\":\"\"");
        standstill(&trace).expect("nobody leads")
    };
    assert!(said(2).starts_with("No leader is elected. S2 needs a vote from S1,"));
    assert!(said(3).starts_with("No leader is elected") && !said(3).contains("needs"));
}

#[test]
fn detects_epoch_and_data_divergence() {
    let holds = |store: u32, index: u32, sum: u32| {
        let digest = format!("\"index\":{index},\"commit\":{index},\"keys\":4,\"sum\":{sum}");
        format!("\"group\":0,\"wrote\":{store},\"life\":1,{digest},\"rows\":1")
    };
    let (one, other) = (keys(0, 1, (1, 1), "", ""), keys(0, 2, (1, 1), "", ""));
    let first = holds(1, 7, 50);
    assert_eq!(saved(&[&one, &other, &first, &holds(2, 7, 50)]), None);
    assert_eq!(saved(&[&one, &other, &first, &holds(2, 8, 51)]), None);
    let split = keys(0, 2, (2, 1), "", "6b");
    let title = "S1 and S2 have both applied entry 7 but have saved different epochs".to_owned();
    let found = saved(&[&one, &split, &first, &holds(2, 7, 50)]);
    assert_eq!(found, Some((title, 2)));
    let title = "S1 and S2 have both applied entry 7 but have different data".to_owned();
    let found = saved(&[&one, &other, &first, &holds(2, 7, 51)]);
    assert_eq!(found, Some((title, 2)));
    let rest = "\"group\":0,\"wrote\":2,\"life\":1,\"commit\":7,\"rows\":1";
    let found = saved(&[&one, &other, &first, &holds(2, 7, 51), rest]);
    let title = "S2 persists applied index 7 before the data of that entry".to_owned();
    assert_eq!(found, Some((title, 2)));
}

#[test]
fn allows_snapshot_data_ahead_of_its_index() {
    let differs_at = |index: u64| {
        let mut trace = region(3);
        trace.elect(1, &[2, 3]);
        (0..3).for_each(|_| trace.replicate(1, &[2, 3]));
        for store in [1, 2] {
            let wrote = format!("\"group\":0,\"wrote\":{store},\"life\":1,\"rows\":0");
            trace.line(&keys(0, store, (1, 1), "", ""));
            if store == 2 {
                trace.line(&format!("{wrote},\"index\":1"));
            }
            let digest = format!("\"commit\":{index},\"keys\":4,\"sum\":{store}");
            trace.line(&format!("{wrote},\"index\":{index},{digest}"));
        }
        trace.broken().is_some()
    };
    assert!(!differs_at(2));
    assert!(differs_at(3));
}

#[test]
fn detects_write_outside_region() {
    let found = saved(&[&wrote("\"index\":7,\"strays\":1,\"commit\":7,\"rows\":0")]);
    let title = "S1 writes a key outside region 0 while applying its entries";
    assert_eq!(found, Some((title.to_owned(), 1)));
}

#[test]
fn detects_apply_on_removed_peer() {
    let removed = keys(0, 1, (1, 4), "", "").replace("false", "true");
    let applied = wrote("\"index\":7,\"commit\":7,\"rows\":0");
    assert_eq!(saved(&[&applied, &removed]), None);
    let found = saved(&[&removed, &applied]).expect("a broken rule");
    assert_eq!(found.0, "S1 applies entries for a peer that was removed");
}

#[test]
fn recreated_peer_starts_with_fresh_state() {
    let all = keys(0, 1, (1, 1), "", "");
    let applied = wrote("\"index\":7,\"commit\":7,\"rows\":0");
    let removed = all.replace("false", "true");
    let start = "\"group\":0,\"start\":1,\"life\":9,\"of\":3";
    let first = wrote("\"index\":0,\"rows\":0");
    assert_eq!(saved(&[&applied, &removed, start, &first]), None);
    // The region's second peer on S1 replaces the first and has a smaller key range.
    let next = keys(0, 17, (2, 3), "", "6b35");
    let split = keys(4, 1, (2, 3), "6b35", "");
    let start = "\"group\":4,\"start\":1,\"life\":9,\"of\":3";
    let early = wrote("\"index\":5,\"commit\":5,\"rows\":0").replace(":1,", ":17,");
    assert_eq!(saved(&[&all, &applied, &next, &early, start, &split]), None);
}

#[test]
fn blocked_worker_reports_source_line() {
    let still = "\"still\":2,\"since\":3000,\"state\":\"chan send\",\"calls\":\"Done\",\
        \"at\":\"peer_msg_handler.go:143\",\"in\":\"process\"";
    let mut trace = region(3);
    trace.wait(5).line(still);
    let found = trace.outcome().standstill;
    let found = found.expect("a store that stands still");
    assert_eq!(en(&found.title()), "S2 is blocked and does not respond");
    assert!(en(&found.detail()).contains("twice for the same request"));
    assert_eq!(found.line().map(|code| code.line), Some(143));
    assert!(found.is_certain());
    // The stall ends if the worker resumes or the store stops.
    let mut stopped = trace.clone();
    stopped.kill(2);
    trace.line("\"moves\":2");
    for trace in [trace, stopped] {
        assert_eq!(trace.outcome().standstill, None);
    }
}

/// Returns the title and details of the stall, if any.
fn standstill(trace: &Trace) -> Option<String> {
    let found = trace.outcome().standstill?;
    Some(format!("{}. {}", en(&found.title()), en(&found.detail())))
}

#[test]
fn outage_reports_unresponsive_store() {
    let asks = |store: u32, error: &str| {
        let mut trace = region(3);
        trace.elect(1, &[2, 3]);
        trace.replicate(1, &[2, 3]);
        trace.wait(4_000).line(&format!(
            "\"unserved\":{store},\"since\":3000000,\"times\":4,\"error\":\"{error}\""
        ));
        trace
    };
    let said = |store, error| standstill(&asks(store, error)).expect("an outage");
    assert!(
        said(1, "").starts_with("S1 does not respond to requests for region 0. S1 is the most")
    );
    assert!(
        said(2, "").contains("S1 is the most recent leader, but clients still send requests to S2")
    );
    assert!(said(1, "EpochNotMatch").ends_with("Responses with `EpochNotMatch`: 4."));
    let mut served = asks(1, "");
    served.line("\"served\":1");
    assert_eq!(standstill(&served), None);
}

#[test]
fn proposals_to_old_leader_are_not_a_stall() {
    let mut trace = region(5);
    trace.elect(1, &[2, 3, 4, 5]);
    trace.replicate(1, &[2, 3, 4, 5]);
    trace.elect(2, &[3, 4]);
    trace.replicate(2, &[3, 4]);
    (0..3).for_each(|_| trace.command(1));
    trace.wait(5_000).line("\"net\":\"DropFilter\",\"on\":true");
    assert_eq!(standstill(&trace), None);
    trace.command(2);
    assert_eq!(standstill(&trace), None, "its own entry is new");
}

#[test]
fn idle_leader_is_not_a_stall() {
    let mut trace = region(3);
    trace.elect(1, &[2, 3]);
    trace.replicate(1, &[2, 3]);
    trace.wait(5_000).kill(1);
    trace.wait(500).kill(2);
    assert_eq!(standstill(&trace), None);
}

#[test]
fn untraced_heartbeats_are_not_missing_responses() {
    let mut trace = region(3);
    trace.elect(1, &[2, 3]);
    trace.command(1);
    trace.append(1, 2);
    trace.wait(2_000).kill(1);
    let said = standstill(&trace).expect("nothing is committed");
    assert!(said.ends_with("its commit index stays at 0."), "{said}");
}

#[test]
fn lone_or_untracked_leader_is_not_a_stall() {
    let after = |leads: fn(&mut Trace)| {
        let mut trace = region(3);
        trace.elect(1, &[2, 3]);
        trace.kill(1);
        leads(trace.wait(100));
        trace.wait(3_000).kill(3);
        standstill(&trace)
    };
    assert!(after(|_| {}).is_some_and(|said| said.starts_with("No leader is elected")));
    let alone = after(|trace| {
        trace.members = Some(vec![2]);
        trace.campaign(2);
        trace.win(2);
    });
    let fifth = after(|trace| trace.line(r#""id":67,"life":9,"term":2,"leads":true"#));
    assert_eq!((alone, fifth), (None, None));
}

/// Returns a line in which store 1 persists the only region with peers on `stores`.
fn peers(conf: u32, stores: &str) -> String {
    let region = keys(0, 1, (1, conf), "", "").replace("[1,2,3]", stores);
    format!("{region},\"stores\":{stores}")
}

fn title(lines: &[&str]) -> String {
    saved(lines).unwrap_or_default().0
}

#[test]
fn detects_conf_change_applied_twice() {
    let first = peers(3, "[1,2,3]");
    assert_eq!(title(&[&first, &peers(4, "[1,2]")]), "");
    assert_eq!(title(&[&first, &peers(5, "[1,2,3]")]), "", "a snapshot");
    assert_eq!(
        title(&[&first, &peers(4, "[1,2,3]")]),
        "S1 increases ConfVer to 4 without changing the peers"
    );
    assert_eq!(
        title(&[&first, &peers(4, "[1,2,3,3]")]),
        "S1 saves region 0 with two peers on one store"
    );
}

#[test]
fn detects_empty_region_range() {
    let ending = |end| title(&[&keys(0, 1, (2, 1), "6b", end)]);
    assert_eq!([ending(""), ending("6b00")], ["", ""]);
    assert_eq!(ending("6b"), "S1 saves region 0 with an empty range");
}

#[test]
fn duplicate_response_does_not_mask_worse_violation() {
    let first = "\"responds\":1,\"ago\":500";
    let flawed = |flaw| format!("\"responds\":1,\"flaw\":\"{flaw}\"");
    let second = flawed("second");
    let twice = "S1 responds to the same request twice".to_owned();
    assert_eq!(saved(&[first, &second]), Some((twice, 2)));
    for (flaw, words) in [
        ("header", "header"),
        ("results", "do not match"),
        ("txn", "scan"),
    ] {
        let worse = flawed(flaw);
        let mut lines = [first, &second].repeat(5);
        lines.push(&worse);
        assert!(title(&lines).contains(words), "{flaw}");
    }
}

#[test]
fn detects_membership_mismatch_with_region() {
    let state =
        |log: &str, peers: &str| format!("\"id\":1,\"life\":1,\"term\":1,{log}\"peers\":{peers}");
    let blamed = |before: &[String], lag_ms| {
        let mut trace = region(3);
        trace.line(&(peers(3, "[1,2,3]") + ",\"at\":\"peer.go:7\",\"in\":\"change\""));
        for line in before {
            trace.line(line);
        }
        for _ in 0..2 {
            trace.line(&state("\"last\":0,", "[1,2]"));
            trace.wait(lag_ms);
        }
        Some(trace.broken()?.line()?.function.clone())
    };
    let (agrees, installs) = ([state("\"last\":0,", "[1,2,3]")], [state("", "[1,2]")]);
    assert_eq!(blamed(&agrees, 1_000), None);
    assert_eq!(blamed(&agrees, 3_000).as_deref(), Some("change"));
    assert_eq!(blamed(&installs, 3_000).as_deref(), Some("handleSnapshot"));
    assert_eq!(blamed(&[], 3_000).as_deref(), Some("newRaft"));
    let knows_nobody = [state("", "[]"), state("\"last\":5,", "[]")];
    assert_eq!(blamed(&knows_nobody, 0).as_deref(), Some("handleSnapshot"));
}

#[test]
fn allows_members_tracked_outside_progress() {
    let is_accused = |first: &[usize], later: &[usize]| {
        let mut trace = region(3);
        trace.line(&peers(1, "[1,2,3]"));
        for members in [first, later, later] {
            trace.members = Some(members.to_vec());
            trace.wait(3_000).campaign(1);
        }
        trace.broken().is_some()
    };
    assert!(!is_accused(&[2, 3], &[2, 3]), "without itself");
    assert!(!is_accused(&[1, 2, 3], &[]), "only as the leader");
    assert!(is_accused(&[1, 2, 3], &[1, 2]), "a change is not saved");
}

#[test]
fn outage_line_advances_idle_region_clock() {
    let mut trace = region(3);
    trace.elect(1, &[2, 3]);
    trace.replicate(1, &[2, 3]);
    trace.kill(1);
    trace
        .wait(5_000)
        .line("\"unserved\":1,\"since\":3000000,\"times\":4,\"error\":\"\"");
    assert!(standstill(&trace).is_some_and(|said| said.starts_with("No leader is elected")));
}

#[test]
fn stall_with_retries_lists_lagging_followers() {
    let mut trace = region(3);
    trace.elect(1, &[2, 3]);
    trace.replicate(1, &[2, 3]);
    trace.members = Some(vec![1, 2, 3, 4]);
    for _ in 0..5 {
        trace.wait(500).command(1);
        trace.append(1, 2);
    }
    let said = standstill(&trace).expect("nothing is committed");
    let wanted = "S1 is leader, but entry 2 never reaches a majority. The log of S3 ends at entry \
        1. S4 has not created its peer.";
    assert!(said.starts_with(wanted), "{said}");
    trace.append(1, 3);
    assert!(standstill(&trace).is_some_and(|said| said.contains("commits nothing")));
}

#[test]
fn unpersisted_vote_blames_save_ready_state() {
    let mut trace = region(3);
    trace.campaign(1);
    let rpc = trace.ask_only(1, 2);
    trace.line(&format!("\"rpc\":{rpc},\"is\":\"there\""));
    trace.set(2, ("raft.go:9", "Step"), |it| (it.term, it.vote) = (1, 1));
    trace.line(&format!("\"rpc\":{rpc},\"is\":\"answered\""));
    trace.line(&format!("\"rpc\":{rpc},\"is\":\"unsaved\""));
    trace.line(&format!(
        "\"rpc\":{rpc},\"is\":\"back\",\"reply\":{{\"Term\":1,\"VoteGranted\":true}}"
    ));
    let mut broken = trace.broken().expect("a broken rule");
    let source = "\nfunc (ps *PeerStorage) SaveReadyState() {\n}".to_owned();
    broken.resolve_locations(&[("peer_storage.go".to_owned(), source)]);
    assert_eq!(broken.line().map(|code| code.line), Some(2));
    assert!(en(&broken.advice()).contains("`Ready`"));
}

#[test]
fn detects_stale_last_index_after_snapshot() {
    let mut trace = region(3);
    trace.line(&wrote("\"index\":9,\"last\":6,\"rows\":0"));
    let title = "after a snapshot, S1 has applied entry 9, but its persisted log ends at 6";
    assert_eq!(trace.explanation().0, title);
    let broken = trace.broken().expect("a broken rule");
    assert_eq!(
        broken.line().map(|code| &*code.function),
        Some("ApplySnapshot")
    );
}

#[test]
fn newly_split_region_is_not_a_stall() {
    let mut trace = region(3);
    trace.elect(1, &[2, 3]);
    trace.replicate(1, &[2, 3]);
    trace
        .wait(9_000)
        .line("\"group\":4,\"start\":1,\"life\":9,\"of\":3");
    assert_eq!(standstill(&trace), None);
}

#[test]
fn shared_peer_id_stops_region_checks() {
    let (early, shared) = (wrote("\"index\":9,\"commit\":8,\"rows\":0"), "\"shared\":4");
    assert!(saved(&[&early, shared]).is_some());
    assert_eq!(saved(&[shared, &early]), None);
}
