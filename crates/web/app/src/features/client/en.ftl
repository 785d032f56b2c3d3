client-title = Client
client-key-hint = key
client-value-hint = value
client-expected-hint = old value
client-end-hint = end key
client-limit-hint = limit
client-put = Put
client-compare-and-set = Compare and set
client-append = Append
client-default-family-only = This works only in the default column family.
client-get = Get
client-delete = Delete
client-scan = Scan
client-family = Column family
client-via = Send to
client-via-leader = the leader
client-replica = Serve Get and Scan by
client-leader-read = leader read
client-follower-read = follower read on { $store }
client-stale-read = stale read on { $store }

workload-title = Workload
workload-explained = Simulated clients read and write continuously, and their results are checked. The timeline shows how faults affect throughput, latency and batch size.
workload-per-second = Operations per second
workload-write-percent = Writes (%)
workload-keys = Keys
workload-value-bytes = Value size (B)
workload-clients = Clients
workload-done = { $count } acknowledged

operation-open = waiting
operation-done = done
operation-failed = failed
operation-unknown = unknown
operation-never-sent = not accepted
operation-twice = { $part } twice:
operation-nothing-there = no value
operation-empty-value = an empty value
operation-swapped = written; the old value matched
operation-not-swapped = not written; found { $value }
operation-unknown-explained = no definite reply; the operation may still take effect
operation-never-sent-explained = the client gave up; nothing was changed
operation-looks-for-leader = looking for the leader
operation-paused = time is paused
operation-queued = waiting for the previous operation
operation-asked = sent to { $store }
operation-asked-often = sent { $times } times, last to { $store }
operation-cost = { $how }, { $count ->
    [one] 1 Raft message
   *[other] { $count } Raft messages
}

served-by-log = through the log
served-by-read-index = ReadIndex
served-by-lease = lease read
served-by-follower-read = follower read
served-by-stale-read = stale read

reply-not-leader = not the leader; no leader is known
reply-not-leader-hint = not the leader; try { $store }
reply-epoch-not-match = the region was split or its membership changed
reply-key-not-in-region = the key is not in { $region }
reply-region-not-found = { $region } is not on this store
reply-stale-command = not executed; another leader replaced the entry in term { $term }
reply-busy-dirty-data = too much applied data is waiting to be flushed
reply-busy-uncommitted = too many commands are uncommitted
reply-busy-merging = the region is being merged
reply-value-too-long = the value would be { $bytes } bytes long; the limit is { $limit }
reply-awaiting-snapshot = this replica has no data until its snapshot is installed
reply-no-read-index = no leader confirmed the read; retry, or choose a stale read
reply-lagging = this replica did not catch up in time; retry, or choose another one
reply-undetermined = { $region }: the peer was removed or got a snapshot, so the result is unknown
reply-session-ahead = this session has already executed a later operation ({ $seq })

client-more = More
client-not-open = The cluster is not open yet.
client-not-allowed = This page does not allow client operations.
client-options-active = Options under More apply to these commands.
result-committed = committed at index { $index }
result-committed-in = committed at index { $index } of { $region }
result-waiting = waiting for { $store }
result-merging = retrying: { $region } is merging
result-started = started at { $seconds } s
workload-acknowledged = acknowledged operations
workload-throughput = operations per second
workload-latency = latency, p50 / p99
