//! Queues of calls, as linked lists in one array. A call can be removed from the middle, and put
//! back later at the same place.

#[derive(Debug, Clone, Copy)]
struct Link {
    before: usize,
    after: usize,
}

/// Several queues. Each call is in at most one of them.
#[derive(Debug)]
pub(crate) struct Queues {
    /// The links of all calls, then one head for each queue. A head is before the first call and
    /// after the last one. A call without a queue points to itself.
    links: Vec<Link>,
    calls: usize,
}

impl Queues {
    /// Makes queues for calls with numbers below `calls`. `members` are pairs of a queue and a
    /// call, in the order in which the calls are queued.
    pub(crate) fn new(
        calls: usize,
        queues: usize,
        members: impl IntoIterator<Item = (usize, usize)>,
    ) -> Self {
        let alone = |link| Link {
            before: link,
            after: link,
        };
        let mut links: Vec<Link> = (0..calls + queues).map(alone).collect();
        for (queue, call) in members {
            let head = calls + queue;
            let last = links[head].before;
            links[call] = Link {
                before: last,
                after: head,
            };
            links[last].after = call;
            links[head].before = call;
        }
        Self { links, calls }
    }

    pub(crate) fn first(&self, queue: usize) -> Option<usize> {
        self.after(self.calls + queue)
    }

    /// The next call in the queue. For a call that was taken out, this is its successor at that
    /// time.
    pub(crate) fn after(&self, call: usize) -> Option<usize> {
        let after = self.links[call].after;
        (after < self.calls).then_some(after)
    }

    pub(crate) fn iter(&self, queue: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(self.first(queue), |&call| self.after(call))
    }

    /// Removes a call from its queue.
    pub(crate) fn take(&mut self, call: usize) {
        let Link { before, after } = self.links[call];
        self.links[before].after = after;
        self.links[after].before = before;
    }

    /// Puts a call back. Calls must come back in the reverse order of [`Self::take`].
    pub(crate) fn put_back(&mut self, call: usize) {
        let Link { before, after } = self.links[call];
        self.links[before].after = call;
        self.links[after].before = call;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_removed_call_comes_back_at_its_place() {
        let mut queues = Queues::new(6, 2, [(0, 3), (1, 0), (0, 1), (0, 5), (1, 2)]);
        let all = |queues: &Queues| [0, 1].map(|queue| queues.iter(queue).collect::<Vec<_>>());
        assert_eq!(all(&queues), [vec![3, 1, 5], vec![0, 2]]);
        for call in [1, 3, 4, 0] {
            queues.take(call);
        }
        assert_eq!(all(&queues), [vec![5], vec![2]]);
        assert_eq!(queues.after(1), Some(5));
        for call in [0, 4, 3, 1] {
            queues.put_back(call);
        }
        assert_eq!(all(&queues), [vec![3, 1, 5], vec![0, 2]]);
        assert_eq!(queues.after(5), None);
    }
}
