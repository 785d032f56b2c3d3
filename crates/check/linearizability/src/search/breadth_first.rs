//! Breadth-first search. It expands the configuration with the fewest placed calls first, so each
//! configuration is first reached with the fewest optional calls.

use std::collections::BTreeSet;

use crate::optional::Set;
use crate::search::Search;
use crate::search::moves::Move;

/// A move in the search tree.
#[derive(Debug, Clone, Copy)]
struct Node {
    parent: usize,
    /// Number of moves from the root, including this one.
    depth: usize,
    mv: Move,
}

/// A configuration that the search has yet to expand. The smallest `Candidate` is expanded first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Candidate {
    done: usize,
    optional: usize,
    node: usize,
    set: Set,
}

#[derive(Debug)]
struct Tree {
    nodes: Vec<Node>,
    /// The nodes on the path from the root to the search's current position.
    path: Vec<usize>,
}

const ROOT_NODE: usize = 0;

impl Search<'_> {
    /// Returns whether an order exists, or `None` if the budget ran out.
    pub(super) fn search_breadth_first(&mut self) -> Option<bool> {
        let mut tree = Tree::new();
        let mut frontier = BTreeSet::new();
        let is_viable = self.make_forced_moves();
        if self.is_budget_exhausted() {
            return None;
        }
        if self.remaining.required_reads == 0 {
            return Some(true);
        }
        if is_viable {
            frontier.insert(self.add_candidate(&mut tree));
        }
        while let Some(candidate) = frontier.pop_first() {
            self.move_to_node(candidate.node, &mut tree);
            if self.is_subsumed(candidate.set) {
                continue;
            }
            let mut last = None;
            while let Some(mv) = self.next_move(last) {
                let is_viable = self.make_move(mv, false) && self.make_forced_moves();
                let is_out_of_memory = self.seen.is_full() || tree.nodes.len() > self.seen.limit();
                if self.is_budget_exhausted() || is_out_of_memory {
                    return None;
                }
                if self.remaining.required_reads == 0 {
                    return Some(true);
                }
                if is_viable {
                    frontier.insert(self.add_candidate(&mut tree));
                }
                self.save_prefix_if_longer();
                self.undo_moves_to_depth(tree.path.len());
                last = Some(mv);
            }
            self.save_prefix_if_longer();
        }
        Some(false)
    }

    /// Adds a tree node for each move that is not yet in `tree.path`, and returns the resulting
    /// configuration as a candidate to expand.
    fn add_candidate(&mut self, tree: &mut Tree) -> Candidate {
        let mut parent = tree.path.last().copied().unwrap_or(ROOT_NODE);
        for frame in &self.frames[tree.path.len()..] {
            let depth = tree.nodes[parent].depth + 1;
            tree.nodes.push(Node { parent, depth, mv: frame.mv });
            parent = tree.nodes.len() - 1;
        }
        Candidate {
            done: self.done,
            optional: self.optional.len(),
            node: parent,
            set: self.optional.save(),
        }
    }

    /// Moves the search to `node` by undoing and replaying moves.
    fn move_to_node(&mut self, node: usize, tree: &mut Tree) {
        let mut ahead = Vec::new();
        let mut at = node;
        while at != ROOT_NODE && tree.path.get(tree.nodes[at].depth - 1) != Some(&at) {
            ahead.push(at);
            at = tree.nodes[at].parent;
        }
        self.undo_moves_to_depth(tree.nodes[at].depth);
        tree.path.truncate(tree.nodes[at].depth);
        while let Some(next) = ahead.pop() {
            self.make_move(tree.nodes[next].mv, true);
            tree.path.push(next);
        }
    }

    fn undo_moves_to_depth(&mut self, moves: usize) {
        while self.frames.len() > moves {
            self.undo_move();
        }
    }
}

impl Tree {
    fn new() -> Self {
        Self {
            nodes: vec![Node { parent: ROOT_NODE, depth: 0, mv: Move::EndSegment }],
            path: Vec::new(),
        }
    }
}
