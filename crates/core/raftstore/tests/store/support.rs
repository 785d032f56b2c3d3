//! A cluster with a known leader, for the tests of splits and membership changes.

use types::{
    io::Input,
    raft::{Entry, EntryKind, LogIndex, LogPosition, MessageBody},
};

use harness::store::merge::MergeSteps;
use harness::store::{R1, TestEnv, config};

/// Four stores. S1 leads R1, which has replicas on the first three, and the key `a`.
pub(crate) fn one_region() -> TestEnv {
    let mut env = TestEnv::with_options(4, 3, config(1, 1, 1).options);
    env.make_leader(R1, 1);
    env.write(R1, "a", "1");
    env
}

pub(crate) fn last_index_on_s1(env: &mut TestEnv) -> LogIndex {
    env.node(1).view().last.index
}

/// Makes S2 apply an entry of R1 that a correct leader would not propose.
pub(crate) fn apply_forged_entry(env: &mut TestEnv, kind: EntryKind, data: Vec<u8>) {
    let view = env.node(2).view();
    let prev = LogPosition { index: view.applied, term: view.hard_state.term };
    let (index, term) = (prev.index.next(), prev.term.next());
    let entries = vec![Entry { index, term, kind, data: data.into() }].into();
    let append = MessageBody::Append { prev, entries, commit: index };
    env.drop_messages(|_| true);
    env.deliver(2, Input::Message(TestEnv::store_message(3, 2, term.get(), append)));
    env.settle();
    assert_eq!(env.node(2).view().applied, index);
}
