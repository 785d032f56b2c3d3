headline-label = Result of your last action
headline-action = You { $what }.
headline-replay = Replay: you { $what }.
headline-pending = Waiting for the result…
headline-paused = The request is not complete yet. Press play to continue.
headline-crashed = { $store } crashed and lost everything that was not on its disk.
headline-restarted = { $store } restarted from its disk.
headline-compacted = { $rows ->
        [0] { $store } compacted its log of { $region } up to index { $index }.
        [one] { $store } compacted its log of { $region } up to index { $index } and deleted { $rows } row.
       *[other] { $store } compacted its log of { $region } up to index { $index } and deleted { $rows } rows.
    }
headline-snapshot = { $store } replaced its log and data of { $region } with a snapshot at index { $index }.
headline-split = { $region } split into { $region } { $left } and { $new } { $right }.
headline-merged = { $region } merged into { $target }, which now covers { $range }.
headline-voters = The voters of { $region } changed from { $old } to { $new }.
headline-deposed = { $store } stepped down as leader.
headline-installed = { $store } installed a snapshot at index { $index }.
headline-caught-up = { $store } caught up from commit index { $from } to { $to }.
headline-rows = Rows on the disk of { $store }: { $counts }.
headline-running = Running voters: { $running } of { $voters }.
headline-no-quorum = { $region } has no quorum and cannot commit writes.
headline-no-leader = { $region } has no leader that can reach a quorum.
headline-new-leader = { $store } is now the leader of { $region }, in term { $term }.
headline-same-leader = { $store } is still the leader of { $region }, in term { $term }.
headline-changes = Show changes
headline-replay-slowly = Replay slowly

shown-bug-off = Same run without the bug
shown-bug-on = Same run with the bug
shown-bug-schedule = Find another schedule
shown-bug-look = Look at { $store }.
shown-bug-is-off = The same steps without the bug.
