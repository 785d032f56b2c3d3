caption-label = What is happening
caption-expand = Show the whole caption
caption-collapse = Show less
caption-replay-button = Replay
caption-replay-hint = Replay your last action slowly
caption-changes = Show changes
caption-dismiss = Dismiss the result
caption-in-region = { $region }: { $title }

## Leadership

caption-starting = The stores are starting.
caption-no-leader-yet = There is no leader yet.
caption-no-leader = There is no leader.
caption-leader-blocked = The leader cannot reach a majority.
caption-leader-cut-off = The majority has no leader.
caption-timers = The first store whose timer runs out asks the others for their votes.
caption-pre-candidate = { $store } is checking whether it could win an election.
caption-pre-votes-needed = It starts one if { $quorum } agree.
caption-candidate = { $store } is asking for votes.
caption-votes-needed = To lead term { $term }, it needs the votes of { $quorum }.
caption-votes = So far, it has { $count }.
caption-leader = { $store } is the leader.
caption-elected = It was elected in term { $term }.
caption-write-rule = A write commits when { $quorum } have saved it.
caption-new-leader = { $store } is now the leader, in term { $term }.
caption-same-leader = { $store } is still the leader.
caption-later-term = But { $store } is in a later term, which will make the leader step down.
caption-stale-leader = { $store } still acts as the leader of term { $term }, but it cannot reach a majority.
caption-other-leader = { $store } also still acts as a leader, in term { $term }.
caption-running = { $count ->
        [0] No voter is running.
        [one] { $running } is running.
       *[other] { $running } are running.
    }
caption-still-quorum = That is still a majority.
caption-no-quorum = No quorum, so no write can commit.
caption-disconnected = Too few of the running stores can reach each other.
caption-quorum-rule = Electing a leader and committing a write both take { $quorum }.
caption-of-stores = { $count } of the { $total } stores
caption-of-voters = { $count } of the { $total } voters
caption-both-majorities = a majority of the old voters and a majority of the new voters
caption-workload = { $store } is leading under a workload.
caption-workload-rate = The workload is set to { $rate } operations per second. Open the timeline to see its throughput and latency.

## Writes

caption-write-sending = The client is sending { $write }.
caption-write-to-leader = Only the leader accepts writes. A follower redirects the client.
caption-write-to-stopped = It is waiting for { $store }, which is not running.
caption-write-waiting = The client is waiting for the result of { $write }.
caption-write-replicating = { $store } is replicating { $write }.
caption-write-stuck = { $store } cannot commit { $write }.
caption-write-needs = It commits when { $quorum } have saved it.
caption-write-saved = { $count ->
        [0] So far, none has.
        [one] So far, 1 has.
       *[other] So far, { $count } have.
    }
caption-write-acknowledging = So far, { $count } have, and { $store } is waiting for their replies.
caption-write-committed-by = { $store } has committed { $write }.
caption-write-replying = A majority has saved it. The client is waiting for the reply.
caption-write-committed = { $write } is committed.
caption-write-durable = A majority saved it. Every election needs a vote from one of these stores, so no later leader can lack it.
caption-write-index = Its log index is { $index }.
caption-write-failed = { $write } was not written.
caption-write-not-swapped = Its entry is committed, but the key did not have the expected value.
caption-write-error = Reason: { $reason }
caption-write-gave-up = The client found no leader in time, and gave up.
caption-write-unknown = The result of { $write } is unknown.
caption-write-may-commit = The client received no definite reply. The write may or may not take effect.
caption-write-lost = { $write } was lost in an unsafe recovery.

## Results of actions

caption-action = You { $what }.
caption-replay = Replay: you { $what }.
caption-pending = Waiting for the result…
caption-paused = Press play to complete the request.
caption-failed = The request did not succeed.
caption-crashed = { $store } crashed.
caption-lost-memory = { $store } kept only what was on its disk.
caption-restarted = { $store } restarted from its disk.
caption-commit-lost = The latest commit index of { $store } was only in memory, so entries are dashed until a leader confirms them.
caption-partitioned = The network was cut: { $groups }.
caption-healed = The network is healed.
caption-store-added = A new, empty store has started.
caption-store-not-member = It does not vote yet. Add it under Members to give it a replica.
caption-deposed = { $store } stepped down as leader.
caption-overwritten = The leader's log replaced the entries of { $store } from index { $index } on.
caption-caught-up = { $store } caught up from commit index { $from } to { $to }.
caption-installed = { $store } installed a snapshot at index { $index }.
caption-snapshot-replaced = A copy of the leader’s data replaced its own data and log.
caption-snapshot-usual = Normally, a leader sends one only after it has compacted entries that the follower needs.
caption-compacted = { $store } compacted its log up to index { $index }.
caption-compact-entry = The request is a log entry, so the other replicas do the same.
caption-discarded = { $rows ->
        [0] It discarded these entries,
        [one] It deleted 1 log row,
       *[other] It deleted { $rows } log rows,
    } because the data already includes their effect.
caption-rows = Rows on the disk of { $store }: { $counts }.
caption-voter-added = { $store } is now a voter.
caption-voter-removed = { $store } is no longer a voter.
caption-voters = The voters of { $region } changed from { $old } to { $new }. A majority is now { $quorum }.
caption-recovered = { $region } was recovered by force.
caption-recovery-report = The checks panel lists the consequences.

## Regions

caption-split = { $region } split into { $region } and { $new }.
caption-split-ranges = { $region } has the keys from { $left }, and { $new } those from { $right }.
caption-was-split = The key range of { $region } comes from a split.
caption-independent-regions = Each region has its own log and elects its own leader.
caption-frozen = { $region } is frozen while it merges into { $target }.
caption-prepare-entry = It has applied PrepareMerge, so it rejects writes until the merge ends.
caption-merged = { $region } merged into { $target }.
caption-merged-range = The range of { $target } is now: { $range }.
caption-took-over = { $region } took over the keys of its left neighbor.
caption-rolled-back = The merge of { $region } was rolled back.
caption-rollback-entry = It has applied RollbackMerge, so it accepts writes again.
caption-joint = The voters are changing by joint consensus.
caption-joint-rule = Every decision needs a majority of the old voters ({ $old }) and of the new ones ({ $new }).
caption-members-changed = The members of { $region } changed.
caption-members = Its members are now { $stores }.
caption-destroyed = { $store } destroyed its replica of { $region }.
caption-not-member = { $store } is no longer a member of the region.
caption-scheduler-destroyed = The scheduler had { $store } destroy its replica of { $region }.
caption-scheduler-adds = The scheduler requested a replica of { $region } on { $store }.
caption-scheduler-removes = The scheduler requested to remove { $store } from { $region }.
caption-scheduler-transfers = The scheduler requested that { $store } lead { $region }.
caption-scheduler-role = It replaces lost replicas and balances the stores by sending commands to leaders.
caption-authored = { $text }


shown-bug-off = Same run without the bug
shown-bug-on = Same run with the bug
shown-bug-schedule = Find another schedule
shown-bug-look = Look at { $store }.
shown-bug-is-off = The same steps without the bug.

outage-permanent = { $region } has lost its quorum and cannot recover by itself.
outage-disks-lost = The data on { $stores } is gone. Electing a leader and replacing a voter both need a majority of the voters.
outage-temporary = { $region } has no quorum.
outage-stores-down = Not running: { $stores }. Restart stores to resume without losing data.
outage-survivor = An unsafe recovery would continue from the log of { $store }.
outage-others = Other regions without a quorum: { $count }.
