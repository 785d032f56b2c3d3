hand-in = Submit
hand-in-text = Send this link to your instructor. It contains all your actions. Nothing is uploaded.

held-answer = waiting for { $store }
held-disk = waiting for { $store }'s disk
held-load = { $store } is loading

stage-label = Cluster
stage-summary = { $stores ->
    [one] 1 store
   *[other] { $stores } stores
}, { $down ->
    [0] all running.
    [one] one down.
   *[other] { $down } down.
}
stage-leader = { $store } is the leader of term { $term }.
stage-no-leader = There is no leader.
stage-cut = The network is partitioned into { $groups } groups.
stage-writes = Every write goes to the leader first
stage-writes-more = It commits once { $quorum } of { $voters } disks have it.
stage-waits = No writes without a leader
stage-waits-more = A store becomes leader with { $quorum } of { $voters } votes.

store-term = , term { $term }
store-card-last = last
store-card-commit = commit
store-card-writes = { $rate } writes/s
store-card-disk-full = disk full
store-card-slow-clock = slow clock
store-card-fast-clock = fast clock
store-card-crash-planned = will crash
store-card-crash-vote = crashes on vote
store-card-crash-append = crashes on append
store-card-crash-snapshot = crashes on snapshot

role-none = No peer
role-leader = Leader
role-follower = Follower
role-pre-candidate = Pre-candidate
role-candidate = Candidate
role-learner = Learner

legend-flow = Steady traffic
legend-others = other regions

gauge-committed = committed
gauge-starting = starting stores
gauge-holders = on { $holders } of { $voters } disks

life-starting = starting
life-up = running
life-late = slow
life-paused = paused
life-crashed = crashed
life-stopped = stopped

message-append = Append
message-append-response = Append reply
message-heartbeat = Heartbeat
message-heartbeat-response = Heartbeat reply
message-pre-vote = Pre-vote
message-pre-vote-response = Pre-vote reply
message-request-vote = Vote
message-request-vote-response = Vote reply
message-snapshot = Snapshot
message-timeout-now = Start an election
message-transfer-leader = Transfer leadership
message-read-index = Read index
message-read-index-response = Read index reply
message-tombstone = Removal notice
message-chunk-request = Snapshot chunk request
message-chunk = Snapshot chunk
message-chunk-refused = Snapshot chunk refused
message-hibernate-request = Hibernate request
message-hibernate-response = Hibernate reply
message-wake-up = Wake-up
message-merge = Merge
message-yes = granted
message-no = refused
message-now = election
message-entry = entry { $index }
message-entries = entries { $first }–{ $last }
message-matched = log matches up to { $index }
message-rejected = log does not match
message-commit = commit { $index }
message-nth-chunk = chunk { $nth }
message-times = sent { $sent }, arrives { $due }

tool-select = Select
tool-partition = Partition
tool-heal = Heal

island-name = Group { $letter }

partition-hint = Click the stores on one side, or draw a line between the sides.
partition-apply = Partition
partition-one-way = One way
partition-one-way-explained = The selected stores can receive messages but not send them.
partition-cancel = Cancel
partition-release = Release to cut { $links ->
    [one] 1 link
   *[other] { $links } links
}
partition-release-one-way = one way
partition-release-cancel = cancel

link-slow = Add latency
link-lossy = Drop messages
link-one-way = One way
link-usual = Use defaults
link-latency = Latency
link-loss = Lost
link-reorder = Out of order
link-bandwidth = Bandwidth, KB/s
link-lost = { $share } lost
link-disordered = { $share } out of order
link-clogged = clogged

links-title = Links
links-of = all of { $store }

lab-hand-label = Your servers
lab-hand-command = Command
lab-hand-broken = { $store } violates a rule: { $rule }
