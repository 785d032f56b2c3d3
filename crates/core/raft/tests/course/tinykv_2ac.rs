//! Project 2AC: `RawNode` and its Readys.

use raft::Restored;

use crate::harness::{
    apply_only_ready, command, drain_messages, entries, hard_state, index, new_node, no_op,
    restored_with,
};

#[test]
pub(super) fn raw_node_start_persists_then_applies() {
    let mut node = new_node(1, 1, Restored::default());
    node.campaign();
    drain_messages(&mut node);
    assert_eq!(node.log().entry(index(1)), Some(&no_op(1, 1)));
    assert!(!node.has_ready());
    node.propose("foo".into()).expect("propose failed");
    let proposed = command(2, 1, "foo");
    let first = node.ready().expect("no Ready");
    assert_eq!(first.entries, std::slice::from_ref(&proposed));
    // In TinyKV, one Ready returns the entry both for persisting and for applying. Here an entry is
    // applied only after it is persisted locally.
    assert_eq!(first.committed, []);
    assert!(!node.has_ready());
    node.persisted(first.number);
    let second = node.ready().expect("no Ready");
    assert_eq!(second.committed, [proposed]);
    assert_eq!(second.entries, []);
    node.persisted(second.number);
    node.applied(index(2));
    assert!(!node.has_ready());
}

#[test]
pub(super) fn raw_node_restart_returns_unapplied_entries() {
    let mut node = new_node(1, 1, restored_with(hard_state(1, 0, 1), &[1, 1]));
    node.take_facts();
    let ready = node.ready().expect("no Ready");
    assert_eq!(ready, apply_only_ready(entries(&[1])));
    assert!(!ready.must_persist());
    node.persisted(ready.number);
    node.applied(index(1));
    assert!(!node.has_ready());
}
