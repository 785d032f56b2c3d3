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

/// Tracks the optional calls (operations without a response) that the search has placed so far, and
/// stores snapshots of that set. Each set is a path in a tree, so sets with a common prefix share
/// memory.
#[derive(Debug)]
pub(crate) struct OptionalCalls {
    nodes: Vec<Node>,
    /// The optional calls placed so far, as `(call, node)` pairs. `node` represents the set of
    /// calls up to and including `call`, and is `None` until `save` stores that set.
    used: Vec<(u32, Option<u32>)>,
}

impl OptionalCalls {
    pub(crate) fn new() -> Self {
        Self { nodes: vec![Node { parent: 0, call: 0, len: 0 }], used: Vec::new() }
    }

    pub(crate) fn push(&mut self, call: usize) {
        let call = u32::try_from(call).expect("call index fits in u32");
        self.used.push((call, None));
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
        let first = self.used.partition_point(|(_, set)| set.is_some());
        for index in first..self.used.len() {
            let parent = self.used[..index].last().and_then(|(_, set)| *set);
            let node = u32::try_from(self.nodes.len()).expect("node index fits in u32");
            self.nodes.push(Node {
                parent: parent.unwrap_or(0),
                call: self.used[index].0,
                len: self.nodes[parent.unwrap_or(0) as usize].len + 1,
            });
            self.used[index].1 = Some(node);
        }
        Set(self.used.last().and_then(|(_, set)| *set).unwrap_or(0))
    }

    /// Whether `set` is a subset of the optional calls that the search has placed so far.
    pub(crate) fn is_subset(&self, set: Set, is_used: impl Fn(usize) -> bool) -> bool {
        let mut at = set.0;
        while at != 0 {
            let Node { parent, call, len } = self.nodes[at as usize];
            if self.used.get(len as usize - 1).is_some_and(|(_, set)| *set == Some(at)) {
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
