//! The invariant checker detects the injected merge bugs.

use harness::store::merge::{MergeSteps, member, two_regions};
use harness::store::{R1, R2, TestEnv};
use raftstore::RuleRegistry;
use types::{scheduler::OperatorStep, view::RegionChange::PrepareMerge};

type Script = fn(&mut TestEnv);

/// Each case is the name of a bug, and a script in which it violates M11.
const BUG_CASES: [(&str, Script); 2] = [
    ("merge_without_epoch_check", |env| {
        env.propose_prepare_merge();
        // The probe gets through, so that the removal is in the log before `CommitMerge`.
        env.drop_messages(|message| message.region == R1 || carries_conf_change(message));
        env.run_step(R2, OperatorStep::RemovePeer { peer: member(13, 3) });
        env.drop_messages(|message| message.region == R2);
        env.run_ms(200);
        env.heal();
    }),
    ("merge_rolled_back_without_proof", |env| {
        env.propose_prepare_merge();
        env.drop_messages(|message| message.region == R2);
        env.run_ms(300);
        env.heal();
    }),
];

fn carries_conf_change(message: &types::store::StoreMessage) -> bool {
    use types::{
        raft::{EntryKind, Message, MessageBody},
        store::PeerMessage,
    };
    let PeerMessage::Raft(Message { body: MessageBody::Append { entries, .. }, .. }) =
        &message.body
    else {
        return false;
    };
    entries.iter().any(|entry| entry.kind == EntryKind::ConfChange)
}

#[test]
fn injected_merge_bugs_are_detected() {
    let all = mutants::STORES.iter().filter(|bug| bug.name.starts_with("merge_"));
    assert_eq!(all.count(), BUG_CASES.len());
    for (bug, script) in BUG_CASES {
        let mut env = two_regions(|_| {});
        script(&mut env);
        assert!(env.count(2, PrepareMerge) > 0, "{bug}");
        let panic = std::panic::catch_unwind(|| {
            let mut env = two_regions(|_| {});
            env.rules = Some((RuleRegistry::new(mutants::store_rules), bug));
            for n in 1..=3 {
                env.restart(n);
            }
            env.make_leader(R1, 1);
            env.make_leader(R2, 1);
            script(&mut env);
        });
        let panic = panic.expect_err(bug);
        let message = panic.downcast_ref::<String>().expect("a formatted message");
        assert!(message.starts_with("merge: M11"), "{bug}: {message}");
    }
}
