//! Sets of optional calls: operations without a response, which an order may include or omit.

/// A handle to a set stored in [`OptionalCalls`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Set(pub(crate) u32);

#[derive(Debug, Clone, Copy)]
struct Node {
    /// The index of the node for the same set without `call`.
    parent: u32,
    call: u32,
    /// The number of calls in the set.
    len: u32,
}

/// The index of the node for the empty set.
const ROOT_NODE: u32 = 0;

/// An optional call that the search has placed.
#[derive(Debug, Clone, Copy)]
struct PlacedCall {
    call: u32,
    /// The node for the set of calls up to and including this one, or `None` until
    /// [`OptionalCalls::save`] stores that set.
    node: Option<u32>,
}

/// Tracks the optional calls (operations without a response) that the search has placed so far, and
/// stores snapshots of that set. Each set is a path in a tree, so sets with a common prefix share
/// memory.
#[derive(Debug)]
pub(crate) struct OptionalCalls {
    nodes: Vec<Node>,
    used: Vec<PlacedCall>,
}

impl OptionalCalls {
    pub(crate) fn new() -> Self {
        Self { nodes: vec![Node { parent: ROOT_NODE, call: 0, len: 0 }], used: Vec::new() }
    }

    pub(crate) fn push(&mut self, call: usize) {
        let call = u32::try_from(call).expect("call index fits in u32");
        self.used.push(PlacedCall { call, node: None });
    }

    pub(crate) fn pop(&mut self) {
        self.used.pop();
    }

    /// Returns the number of optional calls that the search has placed so far.
    pub(crate) fn len(&self) -> usize {
        self.used.len()
    }

    /// Saves the set of optional calls placed so far and returns a handle to it.
    pub(crate) fn save(&mut self) -> Set {
        let saved_count = self.used.partition_point(|placed| placed.node.is_some());
        let (saved, unsaved) = self.used.split_at_mut(saved_count);
        let mut parent = saved.last().and_then(|placed| placed.node).unwrap_or(ROOT_NODE);
        for placed in unsaved {
            let node = u32::try_from(self.nodes.len()).expect("node index fits in u32");
            let len = self.nodes[parent as usize].len + 1;
            self.nodes.push(Node { parent, call: placed.call, len });
            placed.node = Some(node);
            parent = node;
        }
        Set(parent)
    }

    /// Whether `set` is a subset of the optional calls that the search has placed so far.
    pub(crate) fn is_subset(&self, set: Set, is_used: impl Fn(usize) -> bool) -> bool {
        let mut at = set.0;
        while at != ROOT_NODE {
            let Node { parent, call, len } = self.nodes[at as usize];
            if self.used.get(len as usize - 1).is_some_and(|placed| placed.node == Some(at)) {
                return true;
            }
            if !is_used(call as usize) {
                return false;
            }
            at = parent;
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn is_subset_ignores_order_of_calls() {
        let mut optional = OptionalCalls::new();
        let none = optional.save();
        optional.push(7);
        optional.push(3);
        let both = optional.save();
        assert_eq!(optional.save(), both);
        assert!(optional.is_subset(both, |_| unreachable!("the current set needs no lookup")));
        optional.pop();
        let seven = optional.save();
        optional.pop();
        optional.push(3);
        optional.push(7);
        optional.push(9);
        let is_used = |call| [3, 7, 9].contains(&call);
        assert!(
            optional.is_subset(both, is_used)
                && optional.is_subset(seven, is_used)
                && optional.is_subset(none, is_used)
        );
        let all = optional.save();
        optional.pop();
        assert!(!optional.is_subset(all, |call| call != 9));
    }
}
