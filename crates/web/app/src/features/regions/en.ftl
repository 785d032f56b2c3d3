region-all-keys = all keys
region-voters = { $voters ->
    [one] 1 voter
   *[other] { $voters } voters
}, quorum { $quorum }
region-here = { $region } on this store
region-lead = Transfer leadership here
region-campaign = Start an election
region-snapshot = Snapshot
region-compact = Compact
region-membership = Membership
region-split = Split
region-recover = Unsafe recovery…
# Menus, panels and replays
region-add = Add a peer
region-remove = Remove the peer
region-move-from = Move the peer away…
region-move = Move the peer to
region-voters-change = Change the voters (joint consensus)
region-merge = Merge with its neighbor
region-cancel = Cancel the scheduler’s operator

ruler-title = Key space
ruler-label = Regions by key. Press Enter to split.
ruler-menu = Region menu
ruler-count = { $count ->
    [one] 1 region
   *[other] { $count } regions
}
ruler-limit = size limit { $size }
ruler-region = { $region }, keys { $start } to { $end }, leader { $leader }, epoch { $epoch }
ruler-no-leader = no leader
ruler-split = click to split
ruler-merge = Merge these two regions

regions-led = { $regions } here, leads { $leads }
