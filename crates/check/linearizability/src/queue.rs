//! Queues of calls, stored as doubly linked lists in one array. A call can be removed from the
//! middle and later reinserted at the same position.

#[derive(Debug, Clone, Copy)]
struct Link {
    before: usize,
    after: usize,
}

/// A set of doubly linked queues of call indexes. Each call is in at most one queue.
#[derive(Debug)]
pub(crate) struct Queues {
    /// The links of all calls, followed by one sentinel per circular queue. A call that is in no
    /// queue links to itself.
    links: Vec<Link>,
    calls: usize,
}

impl Queues {
    /// Creates queues for the calls `0..calls`. `members` yields `(queue, call)` pairs in queue
    /// order.
    pub(crate) fn new(
        calls: usize,
        queues: usize,
        members: impl IntoIterator<Item = (usize, usize)>,
    ) -> Self {
        let self_link = |link| Link { before: link, after: link };
        let mut links: Vec<Link> = (0..calls + queues).map(self_link).collect();
        for (queue, call) in members {
            let head = calls + queue;
            let last = links[head].before;
            links[call] = Link { before: last, after: head };
            links[last].after = call;
            links[head].before = call;
        }
        Self { links, calls }
    }

    pub(crate) fn first(&self, queue: usize) -> Option<usize> {
        self.successor(self.calls + queue)
    }

    /// Returns the next call in the queue. For a removed call, this is its successor at the time of
    /// removal.
    pub(crate) fn successor(&self, call: usize) -> Option<usize> {
        let after = self.links[call].after;
        (after < self.calls).then_some(after)
    }

    pub(crate) fn iter(&self, queue: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(self.first(queue), |&call| self.successor(call))
    }

    /// Removes a call from its queue.
    pub(crate) fn remove(&mut self, call: usize) {
        let Link { before, after } = self.links[call];
        self.links[before].after = after;
        self.links[after].before = before;
    }

    /// Reinserts a call. Calls must be reinserted in the reverse order of [`Self::remove`].
    pub(crate) fn reinsert(&mut self, call: usize) {
        let Link { before, after } = self.links[call];
        self.links[before].after = call;
        self.links[after].before = call;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reinsert_restores_original_position() {
        let mut queues = Queues::new(6, 2, [(0, 3), (1, 0), (0, 1), (0, 5), (1, 2)]);
        let all = |queues: &Queues| [0, 1].map(|queue| queues.iter(queue).collect::<Vec<_>>());
        assert_eq!(all(&queues), [vec![3, 1, 5], vec![0, 2]]);
        for call in [1, 3, 4, 0] {
            queues.remove(call);
        }
        assert_eq!(all(&queues), [vec![5], vec![2]]);
        assert_eq!(queues.successor(1), Some(5));
        for call in [0, 4, 3, 1] {
            queues.reinsert(call);
        }
        assert_eq!(all(&queues), [vec![3, 1, 5], vec![0, 2]]);
        assert_eq!(queues.successor(5), None);
    }
}
