inspector-label = Inspector
inspector-empty = Select a store to inspect it.
inspector-no-peer = This store has no replica of { $region }.
inspector-last-said = Showing the last known state.

heading-votes = Votes in term { $term }
heading-pre-votes = Pre-votes for term { $term }
heading-log-rows = Newest log rows
heading-rows = Rows on disk
heading-database = Database
heading-changes = Since your action
heading-pending = Transaction in progress
pending-note = not on disk yet

field-range = keys
field-conf-ver = epoch conf_ver
field-version = epoch version
field-voters = voters
field-learners = learners
field-outgoing = outgoing voters
field-term = term
field-vote = voted for
field-role = role
field-leader = leader
field-commit = commit index
field-applied = applied index
field-last = last index
field-persisted = on disk
field-truncated = truncated
field-flushed = applied on disk
field-snapshot = snapshot
field-heartbeat = heartbeat timer
field-election = election timer
field-peer = peer
field-merge = merge
field-process = state
field-incarnation = starts
field-now = clock
field-tick = tick
field-last-on-disk = log on disk
field-rows = rows

progress-silent = no reply, { $seconds } s
progress-unknown = unknown
progress-match = match { $index } · next { $next }
progress-quorum = quorum { $quorum } of { $voters }

vote-self = self
vote-granted = granted
vote-refused = refused
vote-would-grant = would grant
vote-would-refuse = would refuse
vote-silent = no reply yet

votes-needed = needs { $quorum } of { $voters }

column-index = index
column-key = key
column-meaning = meaning
column-bytes = bytes

rows-counts = { $deleted } deleted, { $added } added, { $changed } changed
rows-more = { $count } more
rows-note = keys as in TinyKV
disk-database = To see the same rows in your browser, open its developer tools, choose Application (Storage in Firefox and Safari), and then the IndexedDB database `{ $name }`.
disk-no-database = This disk is in memory. In the full playground, each store has its own IndexedDB database.

row-deleted = deleted
row-added = added
row-changed = changed

query-no-such-store = { $store } does not exist.
query-silent = { $store } is not responding.
query-disk = The disk cannot be read: { $reason }

inspector-loading = Loading…
inspector-unavailable = This store is not responding. You can still read its disk.
inspector-region = Region { $region }
inspector-all-keys = all keys
badge-worker = web worker
badge-worker-explained = { $store } runs in its own web worker.
badge-indexeddb = IndexedDB
badge-indexeddb-explained = { $store } saves to its own IndexedDB database, which survives a reload.
badge-memory = in memory
badge-memory-explained = The disk of { $store } is kept in memory, not in IndexedDB.
badge-simulated = simulated
badge-simulated-explained = All stores of this cluster run in one web worker.
badge-recording = recording
badge-recording-explained = This is a replay of a recorded run.
section-raft = Raft details
section-regions = Regions
section-process = Process
heading-followers = Followers
field-ticks = { $elapsed } of { $ticks } ticks
field-transactions = disk transactions/s
column-region = region
column-applied = applied
