use frames::{
    OperationState,
    action::{Action, ActionError, ActionOutcome},
};
use types::{
    settings::SettingError,
    store::{Command, CommandResult, ReplyError},
};

use crate::support::{
    check_agreement, check_replay, cluster_with_leader, commit_index, converge, crash,
    default_cluster, get, isolate, operation_state, put, store, submit, wait_for_leader,
    wait_for_result, write,
};

#[test]
fn requests_to_isolated_leader_time_out_and_never_commit() {
    for seed in 0..20 {
        let (mut sim, old) = cluster_with_leader(seed);
        write(&mut sim, "key", "before");
        sim.run_ms(300);
        isolate(&mut sim, &[old]);
        let old_commit = commit_index(&sim, old);
        let lost = submit(&mut sim, put("key", "cut off"), Some(old));
        let read = submit(&mut sim, get("key"), Some(old));
        let new = wait_for_leader(&mut sim, &[old]);
        write(&mut sim, "key", "after");
        sim.run_ms(3_500);
        for id in [lost, read] {
            let state = operation_state(&mut sim, id);
            assert!(matches!(state, OperationState::Unknown { .. }), "seed {seed}: {state:?}");
        }
        assert_eq!(commit_index(&sim, old), old_commit, "seed {seed}");
        assert!(commit_index(&sim, new) > old_commit, "seed {seed}");
        converge(&mut sim);
        sim.run_ms(1_000);
        assert_eq!(check_agreement(&sim), Ok(()), "seed {seed}");
        // The entries were overwritten, so the late responses report a stale command.
        for id in [lost, read] {
            let state = operation_state(&mut sim, id);
            let error = ReplyError::StaleCommand { term: types::raft::Term::ZERO };
            let stale = matches!(
                &state,
                OperationState::Failed { error: found, .. }
                    if std::mem::discriminant(found) == std::mem::discriminant(&error)
            );
            assert!(stale, "seed {seed}: {state:?}");
        }
        check_replay(&mut sim);
    }
}

#[test]
fn follower_rejects_put_with_leader_hint() {
    let (mut sim, leader) = cluster_with_leader(1);
    let follower = if leader == store(1) { store(2) } else { store(1) };
    sim.run_ms(300);
    let id = submit(&mut sim, put("key", "value"), Some(follower));
    sim.run_ms(200);
    match operation_state(&mut sim, id) {
        OperationState::Failed {
            error: ReplyError::NotLeader { leader: Some(peer), .. }, ..
        } => assert_eq!(peer.store, leader),
        other => panic!("{other:?}"),
    }
}

#[test]
fn client_finds_new_leader_after_crash() {
    for seed in 0..20 {
        let mut sim = default_cluster(seed);
        write(&mut sim, "key", "value");
        let leader = wait_for_leader(&mut sim, &[]);
        crash(&mut sim, leader);
        write(&mut sim, "key", "again");
    }
}

#[test]
fn operation_is_never_sent_if_all_stores_are_down() {
    let mut sim = default_cluster(1);
    sim.run_ms(100);
    for id in 1..=5 {
        crash(&mut sim, store(id));
    }
    let id = submit(&mut sim, put("key", "value"), None);
    sim.run_ms(4_000);
    assert!(matches!(operation_state(&mut sim, id), OperationState::NeverSent { .. }));
}

#[test]
fn scan_is_ordered_and_skips_deleted_key() {
    let mut sim = default_cluster(1);
    for key in ["a", "b", "c"] {
        write(&mut sim, key, key);
    }
    let delete = Command::delete(bytes::Bytes::from_static(b"b"));
    let id = submit(&mut sim, delete, None);
    assert_eq!(wait_for_result(&mut sim, id), CommandResult::Delete);
    let scan = Command::scan(bytes::Bytes::new(), bytes::Bytes::new(), 10);
    let id = submit(&mut sim, scan, None);
    match wait_for_result(&mut sim, id) {
        CommandResult::Scan { pairs } => {
            let keys: Vec<&[u8]> = pairs.iter().map(|(key, _)| key.as_ref()).collect();
            assert_eq!(keys, [b"a".as_ref(), b"c".as_ref()]);
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn invalid_action_has_no_effect() {
    let (mut sim, _) = cluster_with_leader(1);
    let before = sim.segment_end();
    let set = |name: &str, value| Action::Set { name: name.to_owned(), value };
    let submit = |command| Action::Submit { command, via: None };
    let cases = [
        (Action::Crash { store: store(9) }, ActionError::NoSuchStore { store: store(9) }),
        (Action::Start { store: store(1) }, ActionError::AlreadyRunning { store: store(1) }),
        (Action::Partition { groups: vec![] }, ActionError::BadGroups),
        (
            Action::Partition { groups: vec![vec![store(1)], vec![store(2)]] },
            ActionError::BadGroups,
        ),
        (submit(put("", "value")), ActionError::EmptyKey),
        (
            submit(get(&"x".repeat(5_000))),
            ActionError::TooLong { bytes: 5_000, limit: types::store::MAX_KEY_BYTES },
        ),
        (set("stores", 7), ActionError::NotLive { name: "stores".to_owned() }),
        (
            set("nothing", 7),
            ActionError::Setting(SettingError::Unknown { name: "nothing".to_owned() }),
        ),
    ];
    for (action, error) in cases {
        assert_eq!(sim.act(action), Err(error));
    }
    assert_eq!(sim.segment_end(), before);
    assert_eq!(sim.act(set("loss_permille", 10)), Ok(ActionOutcome::Done));
    assert_ne!(sim.segment_end(), before);
}
