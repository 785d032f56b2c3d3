regions-label = Regions in key order. Press Enter to split the selected one.
regions-description = { $region }, keys { $range }, { $status }, { $epoch }
regions-range = { $start } to { $end }
regions-range-first = before { $end }
regions-range-last = { $start } to end
regions-leader = leader { $store }
regions-no-leader = no leader
regions-no-quorum = no quorum
regions-frozen = frozen
regions-learners = learners { $stores }
split-intro = A region is a range of keys with its own Raft group. A split moves the upper part of the range to a new region.
split-key-label = First key of the new region
split-new-region = New region
split-keys = Keys: { $keys }
split-no-keys = No keys
split-key-count = { $count ->
    [one] 1 key
   *[other] { $count } keys
}

region-all-keys = all keys
region-here = { $region } on this store
region-lead = Transfer leadership here
region-campaign = Start an election
region-snapshot = Snapshot
region-compact = Compact
region-membership = Members
region-split = Split
# Menus, panels and replays
region-add = Add a peer
region-remove = Remove the peer
region-move-from = Move the peer away…
region-move = Move the peer to
region-voters-change = Change the voters (joint consensus)
region-merge = Merge with its neighbor
region-cancel = Cancel the scheduler’s operator
