checks-label = Checks
checks-pass = checks pass
checks-hold-short = invariants hold
checks-hold = invariants hold · { $count ->
    [one] 1 check
   *[other] { $count } checks
}
checks-begin = no checks yet
checks-broken = violated: { $name }
checks-explained = Checks each store's state, messages and disk writes

history-none = no new operations to check
history-yes = linearizable · { $count } checked
history-behind = { $count ->
    [one] checking 1 event
   *[other] checking { $count } events
}
history-undecided = undecided for { $key }
history-no = not linearizable
history-unwatched = history not checked
history-explained = Whether one ordering of all operations explains every reply. Covers your operations and workloads since the cluster was opened.
history-undecided-explained = A response for this key exceeded the limits of the check. Checking continues.
history-unwatched-explained = The history is unavailable or too long to check.
history-attributed = not linearizable, as requested

verdict-label = Verdict
verdict-at = Invariant violated at { $at } s
verdict-history = No ordering of operations explains the replies
verdict-requested = You asked for this. It is not a Raft bug.
verdict-who = store
verdict-invariant = invariant
verdict-key = key
verdict-client = client
verdict-culprit = { $store } has an injected bug: { $rule }
verdict-show = Show the violation
verdict-rule = Rule: { $rule }
verdict-steps = What led to this
verdict-details = All details
verdict-steps-shown = the last { $shown } of { $all } steps
verdict-order = A valid order of the other operations
verdict-order-earlier = { $count } earlier
verdict-not-placed = No ordering explains this reply
verdict-stopped = You can continue, but invariant checks are off, because this violation could cause others.
verdict-go-on = Continue

outage-permanent = { $region } has lost its quorum and cannot recover by itself.
outage-disks-lost = The data on { $stores } is gone. Electing a leader and replacing a voter both need a majority of the voters.
outage-temporary = { $region } has no quorum.
outage-stores-down = Not running: { $stores }. Restart stores to resume without losing data.
outage-survivor = An unsafe recovery would continue from the log of { $store }.
outage-others = Other regions without a quorum: { $count }.

recovery-done = Recovered { $regions } from { $store }.
recovery-lost = Acknowledged writes lost: { $count }.
recovery-committed = Unacknowledged writes committed: { $count }.
recovery-writes = ({ $writes })
recovery-writes-more = ({ $writes }, and { $count } earlier)
recovery-inexact = These lists may be incomplete or include acknowledged writes, because the page did not track all earlier writes, for example before a reload.
recovery-split-brain = Split brain: the old replicas have formed a second quorum, led by { $store }. Every write that it acknowledges will be lost.
recovery-stale = Replicas from before the recovery remain on { $stores }.
recovery-tombstoned = The old replicas on { $stores } received the new epoch and were tombstoned.

broke-two-leaders = { $store } and { $other } both became leader in term { $term }.
broke-leader = { $store } illegally became leader in term { $term }.
broke-vote = { $store } changed its vote in term { $term }.
broke-promise = { $store } sent or counted a vote or entry before persisting it.
broke-own-log = { $store } changed entry { $index } of its own log while leader in term { $term }.
broke-log = The log of { $store } differs from other logs at or before entry { $index }.
broke-lacks = { $store } is leader in term { $term } but is missing committed entry { $index }.
broke-data = After applying entry { $index }, { $store } has different data from the other stores.
broke-quorum = { $store } committed entry { $index }, but { $holders ->
    [0] none of { $voters } disks has it.
    [one] only 1 of { $voters } disks has it.
   *[other] only { $holders } of { $voters } disks have it.
}
broke-early = { $store } committed entry { $index } too early.
broke-committed = Entry { $index } on { $store } is not the one that was committed.
broke-old-term = { $store }, the leader in term { $term }, committed old-term entry { $index } by counting replicas.
broke-monotonic = The state of { $store } regressed at entry { $index }.
broke-at-entry = { $store } violated a rule at entry { $index } in term { $term }.
broke-in-region = { $store } violated a rule in { $region }.

invariant-election-safety = Election safety
    .rule = A term has at most one leader.
invariant-leader-append-only = Leader append-only
    .rule = A leader never deletes or overwrites entries in its own log.
invariant-log-matching = Log matching
    .rule = If two logs agree on the index and term of an entry, they agree on all entries before it.
invariant-leader-completeness = Leader completeness
    .rule = A new leader has every entry that was committed in earlier terms.
invariant-state-machine-safety = State machine safety
    .rule = Stores that applied the same entries have the same data.
invariant-committed-on-quorum = Committed on a quorum
    .rule = Committed entries are on the disks of a majority.
invariant-committed-immutable = Committed entries never change
    .rule = A committed entry is the same on every store and across restarts.
invariant-monotonic = Monotonic
    .rule = The term, commit index and applied index never decrease, and persisted state is never lost.
invariant-one-vote-per-term = One vote per term
    .rule = A store votes for at most one candidate in a term.
invariant-order = Index order
    .rule = Truncated ≤ applied ≤ committed ≤ last. A store applies only entries on its own disk.
invariant-current-term-commit = Commit in the current term
    .rule = A leader counts replicas only for entries from its own term.
invariant-persist-before-promise = Persist first
    .rule = A store persists votes and entries before acting on them.
invariant-membership = Membership
    .rule = Membership changes run one at a time, quorums overlap, and only voters count.
invariant-read-safety = Read safety
    .rule = A read sees all writes committed before the read began.
invariant-progress = Replication progress
    .rule = A leader tracks its followers’ logs correctly and obeys flow control limits.
invariant-linearizable = Linearizable
    .rule = A single ordering of all operations explains every reply and respects real time.
invariant-ranges-apart = Regions on a store do not overlap
invariant-epoch-names-shape = The epoch determines the range and peers
invariant-split-tiles = A split covers the whole range
invariant-gone-for-good = Removed peers stay removed
invariant-keys-tiled = Regions cover all keys
    .rule = The latest region ranges have no gaps or overlaps.
invariant-served-in-range = Commands stay in range
    .rule = A region executes only commands for its own keys.
invariant-epoch-checked = Region version is checked
    .rule = A region rejects commands whose epoch version differs from its own.
invariant-split-too-late = Late splits do not revive peers
    .rule = If a store applies a split late, peers that were removed meanwhile stay removed.
invariant-install-whole = Snapshots are installed atomically
    .rule = Data, log, indexes and region state are updated in one transaction.
invariant-data-in-range = Stored keys belong to a region
    .rule = Removing a peer deletes all of its keys and no others.
invariant-leavers-gone = Removed peers are destroyed
    .rule = A peer that is no longer a member is eventually destroyed.
invariant-routes-forward = Routes never regress
    .rule = Region epochs returned by the scheduler never decrease.
invariant-batch-whole = Write batches are atomic
    .rule = If a crash loses a write batch, it is lost for every region in the batch.
invariant-pairs-conserved = Splits and merges keep all data
    .rule = Together, the two regions hold exactly the original keys and values.
invariant-merge-safety = A merge has one outcome
    .rule = A merge joins a frozen region to its neighbor, and is never both committed and rolled back.
invariant-liveness = Liveness
    .rule = Once faults stop, a region has one leader and matching logs, and accepts writes.
