//! Tests for size-limited pages of committed entries, and for applying them asynchronously.

use bytes::Bytes;
use raft::{Config, Limits, ProposeError, RawNode, Ready, Restored};
use types::raft::{Entry, MessageKind, ReadId, Role};

use crate::harness::{
    Network, append, config, drain_messages, drain_readys, elect_and_commit, hard_state, index,
    new_node, position, read_state, remove_member, restored_with, start, step,
};

fn config_with_page_size(committed_bytes: usize) -> Config {
    Config { limits: Limits { committed_bytes, ..Limits::default() }, ..config(1, 1) }
}

fn entries_with_sizes(sizes: &[usize]) -> Vec<Entry> {
    let with_size =
        |(entry, &size): (Entry, &usize)| Entry { data: Bytes::from(vec![0; size]), ..entry };
    let terms = vec![1; sizes.len()];
    let entries = crate::harness::entries(&terms).into_iter();
    entries.zip(sizes).map(with_size).collect()
}

/// Returns a peer with committed but unapplied entries of the given sizes.
fn node_with_unapplied_entries(sizes: &[usize], committed_bytes: usize) -> RawNode {
    let count = sizes.len() as u64;
    let restored = Restored {
        entries: entries_with_sizes(sizes),
        ..restored_with(hard_state(1, 0, count), &[])
    };
    start(config_with_page_size(committed_bytes), restored)
}

fn drain_committed_pages(node: &mut RawNode) -> Vec<Vec<u64>> {
    let mut pages = Vec::new();
    while let Some(ready) = node.ready() {
        pages.push(committed_indexes(&ready));
    }
    pages
}

fn committed_indexes(ready: &Ready) -> Vec<u64> {
    let committed = ready.committed.iter();
    committed.map(|entry| entry.index.get()).collect()
}

#[test]
fn committed_entries_are_paged_in_order() {
    let mut node = node_with_unapplied_entries(&[4, 4, 4, 1, 1], 9);
    assert_eq!(drain_committed_pages(&mut node), [vec![1, 2], vec![3, 4, 5]]);
    assert!(!node.has_ready());
}

#[test]
fn oversized_entry_gets_its_own_page() {
    let mut node = node_with_unapplied_entries(&[1, 100, 1], 9);
    assert_eq!(drain_committed_pages(&mut node), [[1], [2], [3]]);
}

#[test]
fn next_page_is_returned_before_previous_is_applied() {
    let mut node = node_with_unapplied_entries(&[9, 9, 9], 9);
    assert_eq!(drain_committed_pages(&mut node).len(), 3);
    assert_eq!(node.applied_index(), index(0));
    node.applied(index(2));
    node.applied(index(3));
    node.applied(index(1));
    assert_eq!(node.applied_index(), index(3), "must not decrease");
}

#[test]
fn restart_resumes_after_applied_index() {
    let mut restored = restored_with(hard_state(1, 0, 4), &[1, 1, 1, 1]);
    restored.applied = index(2);
    let mut node = new_node(1, 1, restored);
    assert_eq!(drain_committed_pages(&mut node), [[3, 4]]);
}

#[test]
fn slow_follower_applies_every_entry() {
    let mut network = Network::with_config(3, |config| Config {
        limits: Limits { committed_bytes: 10, append_entries: 3, ..Limits::default() },
        ..config
    });
    network.campaign(1);
    network.isolate(3);
    let commands: Vec<&str> = (0..50).map(|nth| &*format!("entry {nth:03}").leak()).collect();
    for command in &commands {
        network.propose(1, command);
    }
    network.heal();
    network.send_heartbeats(1);
    assert_eq!(network.applied_commands(3), commands);
}

mod async_apply {
    use super::*;

    #[test]
    fn commits_continue_while_apply_lags() {
        let mut network = Network::new(3);
        network.campaign(1);
        for id in 1..=3 {
            network.member(id).defers_apply = true;
        }
        for _ in 0..5 {
            network.propose(1, "some data");
        }
        assert_eq!(network.commit_indexes(), [6; 3]);
        assert_eq!(network.node(1).applied_index(), index(1));
        network.apply_deferred_entries(1);
        assert_eq!(network.node(1).applied_index(), index(6));
        assert_eq!(network.applied_commands(1).len(), 5);
    }

    #[test]
    fn multiple_readys_can_be_applied_together() {
        let mut node = new_node(1, 1, Restored::default());
        elect_and_commit(&mut node, &[]);
        for _ in 0..3 {
            node.propose("some data".into()).expect("propose failed");
            while let Some(ready) = node.ready() {
                node.persisted(ready.number);
            }
        }
        assert_eq!(node.applied_index(), index(1));
        node.applied(index(4));
        assert_eq!(node.applied_index(), index(4));
    }

    #[test]
    fn unpersisted_entries_are_not_applied() {
        let mut node = new_node(2, 3, Restored::default());
        let entries = crate::harness::entries(&[1, 1]);
        step(&mut node, 1, 1, append(position(0, 0), entries.clone(), 2));
        let ready = node.ready().expect("no Ready");
        assert_eq!(node.commit(), index(2));
        assert_eq!(ready.committed, []);
        node.persisted(ready.number);
        let ready = node.ready().expect("no Ready");
        assert_eq!(ready.committed, entries);
    }

    #[test]
    fn persisted_entries_apply_despite_pending_writes() {
        let mut node = new_node(2, 3, Restored::default());
        let entries = crate::harness::entries(&[1, 1]);
        let (first, second) = (entries[..1].to_vec(), entries[1..].to_vec());
        step(&mut node, 1, 1, append(position(0, 0), first.clone(), 2));
        let written = node.ready().expect("no Ready");
        step(&mut node, 1, 1, append(position(1, 1), second, 2));
        node.ready().expect("no Ready");
        node.persisted(written.number);
        let ready = node.ready().expect("no Ready");
        assert_eq!(ready.committed, first);
    }

    #[test]
    fn next_conf_change_waits_for_apply() {
        let mut network = Network::new(3);
        network.campaign(1);
        network.member(1).defers_apply = true;
        network.propose_conf_change(1, &remove_member(3));
        let result = network.node_mut(1).propose_conf_change(&remove_member(2));
        let index = index(2);
        assert_eq!(result, Err(ProposeError::ChangePending { index }));
        network.apply_deferred_entries(1);
        let node = network.node_mut(1);
        assert!(node.propose_conf_change(&remove_member(2)).is_ok());
    }

    #[test]
    fn unapplied_entries_cannot_be_compacted() {
        let mut network = Network::new(3);
        network.campaign(1);
        network.member(1).defers_apply = true;
        network.propose(1, "some data");
        assert!(network.node_mut(1).compact(index(2)).is_err());
        network.apply_deferred_entries(1);
        assert!(network.node_mut(1).compact(index(2)).is_ok());
    }

    #[test]
    fn read_can_be_confirmed_before_apply() {
        let mut network = Network::new(3);
        network.campaign(1);
        network.member(1).defers_apply = true;
        network.propose(1, "some data");
        network.read_index(1, 7);
        assert_eq!(network.member(1).reads, [read_state(7, 2)]);
        assert_eq!(network.node(1).applied_index(), index(1));
    }

    #[test]
    fn peer_with_lagging_apply_can_lead() {
        let mut network = Network::new(3);
        network.campaign(1);
        network.member(2).defers_apply = true;
        network.propose(1, "some data");
        network.campaign(2);
        assert_eq!(network.node(2).role(), Role::Leader);
        network.node_mut(2).read_index(ReadId(1)).expect("read failed");
        network.settle();
        assert_eq!(network.member(2).reads, [read_state(1, 3)]);
        network.apply_deferred_entries(2);
        assert_eq!(network.applied_commands(2), ["some data"]);
        assert_eq!(network.count_sent_messages(MessageKind::Snapshot), 0);
    }

    #[test]
    #[should_panic(expected = "cannot be applied")]
    fn marking_index_applied_before_its_ready_panics() {
        let mut node = new_node(1, 1, Restored::default());
        node.applied(index(1));
    }

    #[test]
    fn apply_only_ready_needs_no_disk_write() {
        let mut node = node_with_unapplied_entries(&[1], 9);
        let ready = node.ready().expect("no Ready");
        assert!(!ready.must_persist());
        assert_eq!(drain_readys(&mut node).committed, []);
        assert_eq!(drain_messages(&mut node), []);
    }
}
