# Use sentence case.

brand-name = Raft Playground
embed-summary = { $stores ->
    [one] one store
   *[other] { $stores } stores
}, { $regions ->
    [one] one region
   *[other] { $regions } regions
}
embed-goal-reached = Goal reached
embed-goal-missed = Goal missed
hand-in = Submit
exercise-goal = Goal: { $goal }
exercise-leave = Exit exercise
embed-open-full = Open full
close = Close
nobody = none

# Top bar

transport-label = Time
transport-play = Play
transport-pause = Pause
transport-step = Next event
speed-label = Speed
clock-virtual = Virtual time in seconds
held-answer = waiting for { $store }
held-disk = waiting for { $store }'s disk
held-load = { $store } is loading
live-running = Live
live-replay = Replay
live-paused = Paused
live-loading = Loading
live-off = Stopped
language-label = Language
theme-auto = System
theme-light = Light
theme-dark = Dark

# Stage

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
store-term = , term { $term }
region-all-keys = all keys
region-voters = { $voters ->
    [one] 1 voter
   *[other] { $voters } voters
}, quorum { $quorum }
role-none = No peer
legend-flow = Steady traffic
legend-others = other regions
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
scheduler-title = Scheduler
scheduler-name = the scheduler
scheduler-none = none
scheduler-menu = Scheduler menu
scheduler-cut = isolated
scheduler-balances = balancing
store-card-last = last
store-card-commit = commit
store-card-writes = { $rate } writes/s
store-card-disk-full = disk full
store-card-slow-clock = slow clock
store-card-fast-clock = fast clock
disks-memory = memory only
disks-real = real disks
disks-simulated = simulated
disks-recording = recording
gauge-committed = committed
gauge-starting = starting stores
gauge-holders = on { $holders } of { $voters } disks
role-leader = Leader
role-follower = Follower
role-pre-candidate = Pre-candidate
role-candidate = Candidate
role-learner = Learner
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
tools-label = Operations
tool-select = Select
tool-partition = Partition
tool-heal = Heal
island-name = Group { $letter }
fate-quorum = quorum · { $votes } of { $voters } voters
fate-no-quorum = no quorum · { $votes } of { $voters } voters
fate-quorum-short = quorum
fate-no-quorum-short = no quorum
fate-keeps-leader = { $store } stays leader · { $votes } of { $voters } voters

# Commands

action-crash = Crash
action-start = Restart
action-isolate = Isolate
action-rows = Show the disk
action-pause = Pause
action-resume = Resume
action-inject-bug = Inject a bug…
action-links = Latency, loss and bandwidth…
action-add-store = Add a store
action-remove-store = Remove the store…
action-real-disks = Run on real disks…
action-reset = Reset the cluster…
action-reset-as-asked = Reset to these settings…
commands-store = Actions for { $store }
commands-more = More
menu-is-down = the store is down
menu-is-up = the store is running
menu-no-partition = there is no partition
menu-not-open = the cluster is not open yet
region-here = { $region } on this store
region-lead = Transfer leadership here
region-campaign = Start an election
region-snapshot = Snapshot
region-compact = Compact
region-membership = Membership
region-split = Split
menu-new-cluster = New cluster

# Client

dock-label = Timeline, client, events and log
dock-fold = Hide panels
dock-open = Show panels
client-title = Client
client-sub = every write goes through the log
client-key-hint = key
client-value-hint = value
client-expected-hint = old value
client-end-hint = end key
client-limit-hint = limit
client-put = Put
client-compare-and-set = Compare and set
client-append = Append
client-default-family-only = default column family only
client-get = Get
client-delete = Delete
client-scan = Scan
client-family = Column family
client-via = Send to the leader or to one store
client-via-leader = via leader
client-via-store = via { $store }
client-replica = Replica and consistency for Get and Scan
client-leader-read = leader read
client-follower-read = follower read on { $store }
client-stale-read = stale read on { $store }
operations-label = Operations, newest first
operations-empty = No operations yet. Put a key, then get it.

# Events

feed-title = Events
feed-empty = No events

# Timeline

timeline-title = Timeline
timeline-view = Timeline view
timeline-aria = Role of each store over time
timeline-leads = term { $term } · { $store } leads
timeline-back = Earlier
timeline-smaller = Zoom out
timeline-larger = Zoom in
timeline-live = Live
timeline-end = End
timeline-filter = Filter by message type
timeline-all-messages = all messages
why-ask = Why?
why-label = Why did this happen?
run-label = What this run shows
share-open = Share
share-title = Share this moment

# Log

log-title = Log
log-terms = terms in { $region }
log-values = terms and values in { $region }
log-committed = committed
log-not-committed = pending
log-match = match
log-next = next
log-before = before
log-compacted = Compacted up to { $index }; a snapshot replaces these entries
log-earlier = Earlier entries, up to { $index }
log-empty = No data yet
log-aria = Log entries { $first } to { $last } on each store
entry-normal = command
entry-compact = compact the log up to { $index }
entry-split = split at { $key }, new region { $region }
entry-no-op = no-op
entry-conf-change = membership change

# Inspector

inspector-label = Inspector
inspector-empty = Select a store to inspect it.
inspector-peer = peer { $peer }
tab-store = Store
tab-raft = Raft
tab-log = Log
tab-storage = Storage
tab-data = Data
heading-store = Store
heading-region = Region
inspector-no-peer = This store has no peer of { $region }.
inspector-last-said = Showing the last known state.
inspector-disk-left = You can still read its disk.
heading-regions = Regions
heading-apply = Apply state
regions-led = { $regions } here, leads { $leads }
field-range = keys
field-generation = epoch generation
field-conf-ver = epoch conf_ver
field-version = epoch version
field-voters = voters
field-learners = learners
field-outgoing = outgoing voters
heading-peer = Peer state
heading-progress = Replication progress
heading-votes = Votes in term { $term }
heading-pre-votes = Pre-votes for term { $term }
field-term = term
field-vote = vote
field-role = role
field-leader = leader
field-commit = commit
field-applied = applied
field-last = last
field-persisted = on disk
field-truncated = truncated
field-flushed = applied on disk
field-snapshot = snapshot
snapshot-idle = idle
snapshot-generating = generating
snapshot-sending = sending; chunks: { $of }, receivers: { $done }
snapshot-receiving = receiving: { $done } of { $of } chunks
snapshot-applying = applying: { $done } of { $of } keys
field-heartbeat = heartbeat
field-election = election
field-peer = peer
field-of-ticks = of { $ticks } ticks
field-on-disk = on disk
progress-self = self
progress-level = all acknowledged
progress-silent = no reply for { $seconds } s
progress-unknown = unknown
progress-behind = { $count } behind
progress-quorum = quorum { $quorum } of { $voters }
vote-self = self
vote-granted = granted
vote-refused = refused
vote-would-grant = would grant
vote-would-refuse = would refuse
vote-silent = no reply yet
votes-needed = needs { $quorum } of { $voters }
column-store = store
column-state = state
column-index = index
column-term = term
column-entry = entry
column-held = copies
log-truncated = Compacted up to index { $index }, term { $term }.

# Status bar

status-label = Run status
status-yours = You:
status-yours-last = Your last { $count }:
status-workload = Workload:
status-in-flight = in flight
status-event = event
status-segment = part { $segment }
status-seed = seed
status-hash = hash
status-hash-explained = Hash of the run so far:

# Small screens

panels-label = Panels
panel-inspect = Inspect

# Settings

settings-title = Settings

# Keys

shortcuts-title = Shortcuts
docs-link = Documentation
describe-title = Describe this moment

# Banners and notices

banner-memory = Browser storage is unavailable, so disks are kept in memory.
banner-memory-more = Stores can crash and restart, but closing the tab deletes all data.
banner-settings = This cluster already exists and keeps its settings.
banner-settings-more = The URL has different settings.
banner-setting = { $setting }: { $asked } instead of { $now }
banner-beside = Open another cluster
banner-keep = Keep this cluster
banner-change = Change settings
banner-full = Browser storage is full.
banner-full-real = Writes are blocked until space is freed.
banner-full-memory = You can continue, but changes will be lost when you close the tab.
banner-retry = Try again
banner-save = Download disks
banner-delete = Delete { $cluster }…
banner-delete-yes = Delete { $cluster } and all of its data
banner-stopped = Paused on an invariant violation: { $name }.
banner-stopped-more = Stores are paused until you continue.
banner-why = Details
blocked-elsewhere = This cluster is open in another tab
blocked-elsewhere-text = Taking over stops its stores in that tab and restarts them here from the same disks.
blocked-take-over = Take over
blocked-taken-over = Another tab took over this cluster
blocked-taken-over-text = Its stores now run in that tab. No data was lost.
blocked-take-back = Reopen here
blocked-wrong-build = Page and engine versions do not match
blocked-wrong-build-text = A newer version was published while this page was open. Reload the page.
blocked-reload = Reload
blocked-died = The engine crashed
blocked-died-text = All stores stopped, but their disks are intact. Restart to continue.
blocked-died-unsaved = All stores stopped, and their in-memory disks were lost. Restart to run the cluster again.
blocked-restart = Restart
blocked-cannot-open = This cluster cannot be opened
blocked-cannot-open-text = Its data was not modified.
blocked-new = New cluster
blocked-bad-url = The URL has invalid settings
blocked-bad-url-text = No cluster was started. Correct the URL, or use the default settings.
blocked-plain = Use default settings
blocked-no-worker = The engine did not start
blocked-no-worker-text = The page needs web workers and WebAssembly. In a sandboxed frame, the host must also allow cross-origin requests.
notice-refused = The engine could not read a message from this page: { $reason }
notice-waits = The scheduler is waiting: { $why }.
notice-unreadable = This page could not read a message from the engine: { $reason }
notice-not-allowed = This page does not allow that action.
notice-in-the-past = The past is read-only. Use “Continue from here” to branch from this moment.
notice-other-engine = This is a new cluster. The one that you saved with engine { $engine } is still in this browser, but only a release with that engine can open it.
notice-no-recording = This run cannot be shown: { $reason }.
notice-not-found = No matching event in this part of the run.
notice-host = The host page sent an invalid request: { $reason }
notice-file = The file cannot be used: { $reason }
notice-ignored = These URL parameters were ignored: { $names }.

# Errors

misuse-no-such-store = { $store } does not exist.
misuse-not-running = { $store } is not running. Restart it first.
misuse-already-running = { $store } is already running.
misuse-not-down = { $store } is running. Crash it first.
misuse-already-paused = { $store } is already paused.
misuse-not-paused = { $store } is not paused.
misuse-bad-rate = Clock speed must be between 0.5× and 2×.
misuse-no-scheduler = This cluster has no scheduler.
misuse-no-id-left = No store IDs are left.
misuse-too-many-stores = A cluster has at most { $limit } stores. Remove one first.
misuse-last-store = { $store } is the last store. Add another one first.
misuse-bad-groups = A partition needs at least two groups, with every store in exactly one.
misuse-too-long = A key or value of { $bytes } bytes is too long; the limit is { $limit }.
misuse-no-such-link = { $store } has no link to itself.
misuse-no-such-message = Message { $message } is not in flight.
misuse-message-held = Message { $message } is held. Release, drop or duplicate it.
misuse-message-not-held = Message { $message } is not held.
misuse-message-doubled = Two copies of message { $message } are already in flight.
misuse-bad-delay = The delay must be 1 to { $limit } ms, not { $ms }.
misuse-bad-batch = A batch must have 1 to { $limit } changes, not { $changes }.
misuse-batch-too-long = A batch of { $bytes } bytes is too long; the limit is { $limit }.
misuse-empty-key = The key cannot be empty.
misuse-not-live = { $setting } can only be set for a new cluster.
misuse-own-servers = Not supported with your own servers.
misuse-run-ended = This run has ended. Rewind or start over.
misuse-names-new-ids = The cluster allocates peer and region IDs. Specify only the stores.
misuse-bad-voters = Choose at least one voter, and list each store only once.
misuse-fixed-membership = Membership is fixed. Create a cluster with fixed_membership off.
misuse-under-lease = { $setting } cannot be changed with lease reads. Create a cluster with another read mode.
setting-error-unknown = Unknown setting “{ $setting }”.
setting-error-not-a-number = { $setting }: “{ $text }” is not a whole number.
setting-error-no-such-choice = { $setting }: “{ $text }” is not one of { $choices }.
setting-error-out-of-range = { $setting }: { $value } is not between { $min } and { $max }.
setting-error-order = { $smaller } is too large relative to { $larger }.
setup-bad-cluster = “{ $text }” is not a valid cluster name. Use 1 to 64 characters: a–z, 0–9 and -.
setup-bad-choice = Invalid value “{ $text }” for { $name }. Valid values: { $choices }.
setup-twice = Duplicate parameter “{ $name }”.
setup-without = “{ $name }” requires “{ $needed }”.
setup-not-embedded = “{ $name }” does not work in an embed. Open the run in the playground and use its “Share” link.
setup-misspelt = Unknown setting “{ $name }”. Did you mean “{ $meant }”?
open-newer = This page is out of date: { $reason }.
open-older = The page was updated: { $reason }. Download the cluster's data or start a new cluster.
open-corrupt = The saved data cannot be read: { $reason }
open-browser = Browser error: { $reason }

# Checks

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
progress-none = { $store } is stalled
history-yes = linearizable · { $count } checked
history-behind = { $count ->
    [one] checking 1 event
   *[other] checking { $count } events
}
history-undecided = undecided for { $key }
history-no = not linearizable
history-unwatched = history not checked
history-explained = Whether one ordering of all operations explains every reply. Covers your operations and workloads since the cluster was opened.
verdict-label = Verdict

# Injected bugs

bugs-label = Injected bug
bugs-correct = none
misuse-no-such-bug = Unknown injected bug “{ $rule }”.

# Symptom finder

open-file-title = Open a file
open-file-more = A recording or a scenario
finder-title = My test fails
lab-offline = Could not load this page. Check your network connection.
lab-title = Run your own Raft
lab-more = Stress-test your 6.824 or TinyKV lab

# Welcome

welcome-label = Welcome
welcome-title = A Raft cluster in this tab
welcome-text = { $stores ->
    [3] Three
    [4] Four
    [5] Five
    [6] Six
    [7] Seven
    [8] Eight
    [9] Nine
   *[other] { $stores }
} stores keep the same data, even when some of them crash.
welcome-crash = { $store } leads. Crash it.
welcome-crash-more = The other { $others ->
    [2] two
    [3] three
    [4] four
    [5] five
    [6] six
    [7] seven
    [8] eight
   *[other] { $others }
} elect a new leader.
welcome-finder-more = Look up an error and its possible causes

# Presentation view
present-action = { $who } { $what }.
present-store = { $store } { $what }.
present-leads = { $store } won term { $term } with votes from { $voters }.
present-list = { $rest } and { $last }

# First screen

theme-label = Theme
slow = overloaded: { $reached }
slow-explained = This computer cannot keep up, so the speed is { $reached } instead of { $asked }. Lower the speed or the workload rate.
stage-writes = Every write goes to the leader first
stage-writes-more = It commits once { $quorum } of { $voters } disks have it.
stage-waits = No writes without a leader
stage-waits-more = A store becomes leader with { $quorum } of { $voters } votes.
command-details = Show scheduler and counters
command-fewer-details = Hide scheduler and counters
command-region-menu = Region menu
command-theme = Change theme

# Search

search-title = Search
search-hint = Search or paste an error
search-open = open

# More events

feed-by-store = Filter by store
feed-by-kind = Filter by kind
feed-all-stores = all stores
feed-all-kinds = all events

# Scenarios

scenarios-title = Scenarios
scenario-election = Election
scenario-election-text = After the previous leader, S1, crashed, S3 timed out first and won the election with three of five votes.
scenario-election-next = Press play: the others follow S3, and S1 rejoins as a follower.
scenario-split-vote = Split vote
scenario-split-vote-text = S2 and S4 started elections at the same time. Each has two of five votes, so this term has no leader.
scenario-split-vote-next = Press play: after a random timeout, one store wins a later term.
scenario-minority = Partition
scenario-minority-text = S1 leads a minority of two, so its write cannot commit. S4 leads the other three stores and has committed its write.
scenario-minority-next = Press play: the network heals, and S1's entry is overwritten.
scenario-longest-log = Longest log
scenario-longest-log-text = S2 has the longest log but cannot win. Its last entry is from an earlier term, so S4 and S5 refuse to vote for it.
scenario-longest-log-next = Press play: S4 wins, and S2 drops its extra entries.
scenario-figure-7 = Figure 7
scenario-figure-7-text = S1 has just become leader in term 8. S2 to S7 have logs (a) to (f) from the Raft paper.
scenario-figure-7-next = Press play: S1 makes every log match its own.
scenario-figure-8 = Figure 8
scenario-figure-8-text = Entry 7 (juice) is on four of five disks but not committed. S1, the leader in term 8, counts replicas only for entries from that term. There are none, because no-op entries are disabled here.
scenario-figure-8-next = Press play: S5 returns and overwrites juice with milk. Or continue from here and write a key, which also commits juice.
scenario-joint = Joint consensus
scenario-joint-text = The voters are changing from S1, S2 and S3 to S3, S4 and S5. Meanwhile, each entry needs a majority of both sets. Entry 9 is on all the old voters but only one of the new ones.
scenario-joint-next = Press play: S4 and S5 catch up, the change completes, and the new voters elect a leader.
scenario-snapshot = Snapshot
scenario-snapshot-text = The entries that S3 missed while it was down have been compacted, so the leader sends a snapshot.
scenario-snapshot-next = Press play: S3 installs the snapshot, and its log continues from there.
scenario-region-split = Region split
scenario-region-split-text = A region has split in two at key m. Each half has its own log and leader.
scenario-region-split-next = Press play: each region gets a write.
scenario-batching = Batching
scenario-batching-text = Each disk write takes 50 ms, so a store completes at most 20 per second. At 10 operations per second, most writes contain one entry.
scenario-batching-next = Press play: the rate rises to 2,000 per second.

# Run until
until-menu = Run until…

# Lessons
lessons-title = Lessons
lessons-paths = Where to start
lessons-count = { $count ->
    [one] 1 lesson
   *[other] { $count } lessons
}
lesson-label = Lesson
lesson-leave = Exit lesson
lesson-loading = Loading lesson
lesson-failed = This lesson cannot be shown: { $reason }
lesson-minutes = { $minutes } min
lesson-steps = Steps
lesson-step = Step { $step }
lesson-preparing = Preparing step { $step }…
lesson-predict = What do you think?
lesson-prediction = Your prediction
lesson-do = Do it for me
lesson-did = Done for you
lesson-done = Step done
lesson-go-on = Next step
lesson-late = This step is not complete yet.
lesson-again = Restart this step
lesson-back = Back
lesson-next = Next
lesson-skip = Skip
lesson-alone = Try it yourself
lesson-after = Next: { $title }
welcome-lessons-more = Interactive, 5 to 8 minutes each
