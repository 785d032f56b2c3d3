# The texts that a visitor does not see at first. They are fetched after the first frame.

# Top bar

preset-tinykv = A new leader appends a no-op entry. Regions can split and move.
preset-mit6824 = A new leader appends no entry. Members are fixed. Clients have sessions.
preset-etcd = Before an election, a store asks whether it would win. A leader without a quorum steps down.

# Commands

group-links = Links
group-disk = Disk
group-clock = Clock
group-crash-later = Crash at a moment
action-crash-before-vote = Crash before its vote is on disk
action-crash-after-append = Crash after an append, before the commit
action-crash-in-snapshot = Crash in the midst of a snapshot
action-cancel-crash = Call the crash off
why-crash-planned = this crash already waits for its moment
why-no-crash-planned = no crash waits for a moment
store-card-crash-vote = crashes at its vote
store-card-crash-append = crashes at an append
store-card-crash-snapshot = crashes in a snapshot
action-workload = Workload…
action-start-workload = Start the workload
action-stop-workload = Stop the workload
why-no-workload = no workload runs
workload-title = Workload
workload-explained = Clients read and write by themselves. The timeline shows their throughput and latency, so you see what a fault costs. Their answers are checked like yours.
workload-per-second = Operations per second
workload-write-percent = Writes, in percent
workload-keys = Keys
workload-value-bytes = Bytes of a value
workload-clients = Clients
workload-done = { $count } acknowledged
workload-rate-name = throughput
workload-latency-name = latency, logarithmic
workload-rate = Throughput: acknowledged operations per second
workload-latency = Mean latency. The scale is logarithmic, from 1 ms to 4 s.
group-machine = Removal
confirm-wipe = This deletes everything on the disk of { $store }. The store returns with a new ID.
confirm-remove-store = This removes { $store } and deletes its disk.
confirm-real-disks = This restarts all stores from copies of their disks, as a new cluster in your browser. Messages in flight are lost, and the stores elect a new leader.
confirm-reset = This wipes every disk of “{ $cluster }”. The cluster starts again with its current settings and original stores.
confirm-reset-as-asked = This wipes every disk of “{ $cluster }”. The cluster starts again with the settings in the URL.
split-title = Split { $region }
split-explained = The region has { $range }. The new region starts at this key. Leave it empty to split in the middle.
split-key-hint = key, or empty for the middle
split-apply = Split

# Client

operation-open = waiting
operation-done = done
operation-failed = failed
operation-unknown = unknown
operation-never-sent = not sent
operation-twice = { $part } twice:
operation-nothing-there = no value
operation-swapped = the old value matched; written
operation-not-swapped = not written; found { $value }
operation-unknown-explained = no reply in time; it may or may not take effect
operation-never-sent-explained = no store accepted it; it has no effect
operation-looks-for-leader = looking for the leader
operation-paused = time is paused
operation-asked = sent to { $store }
operation-asked-often = sent { $times } times, last to { $store }

# Events

done-crash = crashed { $store }
done-start = restarted { $store }
done-partition = partitioned the network: { $groups }
done-heal = healed the network
done-submit = sent { $command }
done-set = set { $setting } to { $value }
done-block = blocked { $ways }
done-unblock = unblocked all links
done-cut-scheduler = isolated the scheduler
done-join-scheduler = reconnected the scheduler
done-link = changed the link { $way }
done-link-clogged = clogged the link { $way }
done-link-usual = reset the link { $way }
done-message-hold = held message { $message }
done-message-release = released message { $message }
done-message-drop = dropped message { $message }
done-message-delay = delayed message { $message } by { $ms } ms
done-message-double = duplicated message { $message }
done-transfer = asked { $store } to transfer leadership to { $peer }
done-change-peers = asked { $store } to change the members of its region
done-compact = asked { $store } to compact its log and keep { $keep } applied entries
done-campaign = asked { $store } to start an election
done-operator-add = asked the scheduler to add a peer of { $region } on { $store }
done-operator-remove = asked the scheduler to remove the peer of { $region } on { $store }
done-operator-move = asked the scheduler to move { $region } from { $from } to { $store }
done-operator-transfer = asked the scheduler to transfer leadership of { $region } to { $store }
done-operator-split = asked the scheduler to split { $region } at { $key }
done-operator-split-halves = asked the scheduler to split { $region } in the middle
done-operator-cancel = asked the scheduler to cancel its operator for { $region }
done-operator-offline = asked the scheduler to move all replicas away from { $store }
done-operator-online = asked the scheduler to allow replicas on { $store } again
done-forget-leader = asked { $store } to forget its leader
done-add-peer = asked { $store } to add { $peer } on { $on }
done-promote-peer = asked { $store } to make { $peer } on { $on } a voter
done-remove-peer = asked { $store } to remove { $peer } on { $on }
done-split = asked { $store } to split its region at { $key }
done-split-halves = asked { $store } to split its region in the middle
done-send-snapshot = asked { $store } to send { $peer } a snapshot
done-pause = paused { $store }
done-resume = resumed { $store }
done-drift = set the clock speed of { $store } to { $ahead }/{ $of }
done-crash-before-vote = told { $store } to crash before its next vote is on disk
done-crash-after-append = told { $store } to crash after its next append, before the commit
done-crash-in-snapshot = told { $store } to crash in the midst of its next snapshot
notice-crashed-vote = { $store } has voted, and crashed before the vote was on its disk. It will start without this vote.
notice-crashed-append = { $store } has crashed after an append. The entries are on its disk, but it has not acknowledged them.
notice-crashed-snapshot = { $store } has crashed in the midst of a snapshot. It will complete it when it starts.
done-cancel-crash = called off the crash of { $store }
done-start-workload = started a workload of { $rate } operations per second
done-stop-workload = stopped the workload
misuse-bad-workload = { $name } of a workload is { $min } to { $max }.
done-fill-disk = filled the disk of { $store }
done-stall-disk = stalled the disk of { $store } for 3 s
done-make-room = freed disk space on { $store }
done-corrupt-row = flipped a bit on the disk of { $store }
done-wipe = wiped the disk of { $store }
done-add-store = added a store
done-remove-store = removed { $store }
done-forget-routes = started a new client, which has to ask where keys are
fact-started = started with term { $term } and { $entries ->
    [0] no entries
    [one] one entry
   *[other] { $entries } entries
} on disk (start { $life })
fact-applied = applied entries up to { $index }
fact-flushed = wrote applied data up to { $index } to disk
fact-proposed = received a command and appended it as entry { $index }
fact-timer-reset = reset its election timer
fact-timer-stopped = stopped its election timer
fact-term-changed = entered term { $term }
fact-leads = became leader of term { $term }
fact-campaigns = heard no leader for { $ms } ms and started an election in term { $term }
fact-campaigns-asked = started an election in term { $term } on request
fact-campaigns-pre-vote-won = won the pre-vote and started an election in term { $term }
fact-campaigns-transfer = started an election in term { $term } to take over from its leader
fact-asks-first = heard no leader for { $ms } ms and started a pre-vote; its term stays { $term }
fact-asks-first-asked = started a pre-vote on request; its term stays { $term }
fact-follows = accepted { $leader } as leader of term { $term }
fact-follows-nobody = is a follower in term { $term } and knows no leader yet
fact-follows-higher-term = saw the higher term { $term } and is now a follower
fact-follows-start = started as a follower in term { $term }
fact-follows-lost = was refused by a majority and is a follower again in term { $term }
fact-follows-change-learned = stopped its election in term { $term } because of a newer membership change
fact-follows-quorum-lost = stepped down in term { $term }: it heard from no quorum
fact-follows-removed = stepped down in term { $term }: it is no longer a voter
fact-follows-forgotten = forgot the leader of term { $term } on request
fact-vote-granted = voted for { $candidate } in term { $term }
fact-vote-already = refused { $candidate }: it voted for { $other } in term { $term }
fact-vote-has-leader = refused { $candidate }: { $other } leads term { $term }
fact-vote-log-behind = refused { $candidate } in term { $term }: its own last entry { $own } is newer than { $theirs }
fact-vote-stale-term = refused { $candidate }: term { $term } is old, and { $newer } is the term now
fact-vote-leader-lives = ignored { $candidate }: { $other } is still its leader
fact-vote-just-started = ignored { $candidate }: a leader’s lease may still be valid
fact-pre-vote-granted = would vote for { $candidate } in term { $term }
fact-pre-vote-already = would refuse { $candidate }: it voted for { $other } in term { $term }
fact-pre-vote-has-leader = would refuse { $candidate }: { $other } leads term { $term }
fact-pre-vote-log-behind = would refuse { $candidate } in term { $term }: its own last entry { $own } is newer than { $theirs }
fact-append-stale-term = refused entries of { $store }: term { $term } is old, and { $newer } is the term now
fact-append-mismatch = refused entries of { $store }: they follow { $theirs }, but its own log has { $own }
fact-vote-counted-yes = got the vote of { $voter }: { $yes } of { $needed } needed
fact-vote-counted-no = was refused by { $voter }
fact-pre-vote-counted-yes = got the pre-vote of { $voter }: { $yes } of { $needed } needed
fact-pre-vote-counted-no = was refused by { $voter } in the pre-vote
fact-appended = appended { $range } to its log
fact-conflicts-deleted = deleted its entries from { $index } on
fact-durable = wrote its log up to { $index } to disk
fact-committed-quorum = committed entries up to { $index }: { $count } of { $voters } voters acknowledged them
fact-committed-beyond = committed entries up to { $index }, but its leader only up to { $commit }
fact-committed-leader = learned that entries up to { $index } are committed
fact-committed-vote = learned in an election from { $store } that entries up to { $index } are committed
fact-committed-restart = restored commit index { $index } from disk
fact-progressed = recorded for { $store }: match { $match }, next { $next }
fact-progressed-probe = probes the log of { $store }: match { $match }, next { $next }
fact-progressed-snapshot = waits for { $store } to get a snapshot: match { $match }, next { $next }
fact-conf-changed = updated its members: voters { $voters }
fact-conf-changed-learners = updated its members: voters { $voters }, learners { $learners }
fact-conf-changed-joint = entered joint consensus: { $voters } and { $outgoing } each need a majority
fact-snapshot-sent = sent { $store } a snapshot up to { $index }
fact-snapshot-restored = replaced its log with a snapshot up to { $index }
fact-compacted = compacted its log up to { $index }
fact-transfer-started = transfers leadership to { $store } and accepts no commands meanwhile
fact-transfer-deposed = is no longer leader; it had asked { $store } to take over
fact-transfer-timed-out = stays leader: { $store } did not take over in time
fact-transfer-cancelled = stays leader: the transfer to { $store } was cancelled
fact-transfer-removed = stays leader: { $store } is no longer a voter
fact-read-asked = received a read from { $store } at commit index { $index }
fact-read-confirmed-round = confirmed a read from { $store } at { $index }: { $count } of { $voters } voters replied since
fact-read-confirmed-lease = confirmed a read from { $store } at { $index }: its lease is valid
fact-read-confirmed-no-lease = confirmed a read from { $store } at { $index } without a valid lease

# Timeline

compare-open = Compare
compare-bug = With the bug
compare-correct = Same run, correct rules
compare-first = First difference at { $at } s
compare-nothing = Nothing happens at this moment.
compare-same = Both runs are the same.

# Settings

choice-off = off
choice-on = on
choice-preset = preset default
settings-live-explained = Changes take effect when you leave a field. They are recorded.
settings-projector = Larger text and lines for a projector
settings-in-force = now: { $value }
settings-stores = Stores
settings-preset = Behaves like
settings-seed = Seed
    .help = The same seed and actions give the same run.
settings-tick-ms = Raft tick
    .help = Raft counts time in ticks. The timeouts below are in ticks.
settings-heartbeat-ticks = Heartbeat interval
    .help = How often a leader sends heartbeats.
settings-election-ticks = Minimum election timeout
    .help = A follower starts an election after this time without a leader. A random time is added, up to the same length.
settings-latency-ms-min = Minimum latency
    .help = The shortest time from sender to receiver.
settings-latency-ms-max = Maximum latency
    .help = The longest time from sender to receiver.
settings-latency-shape = Latency distribution
    .help = How latencies vary between minimum and maximum.
settings-loss-permille = Messages lost
    .help = This many of 1000 messages never arrive.
settings-duplicate-permille = Messages duplicated
    .help = This many of 1000 messages arrive twice.
settings-reorder-permille = Messages reordered
    .help = This many of 1000 messages arrive late, after newer ones.
settings-bytes-per-ms = Bandwidth of a link; 0 for no limit
    .help = Large messages take longer on a slow link.
settings-disk-ms-min = Minimum write time
    .help = The shortest time until a write is on disk.
settings-disk-ms-max = Maximum write time
    .help = The longest time until a write is on disk.
settings-client-timeout-ms = Client timeout
    .help = After that, the client does not know whether its write happened.
settings-scheduler = Scheduler
    .help = Places regions on stores, like PD in TiKV. Splits need it.
settings-replicas = Replicas per region
    .help = How many stores have the data of a region.
settings-log-gc-entries = Log length before compaction; 0 for never
    .help = TinyKV’s RaftLogGcCountLimit. A follower that needs older entries gets a snapshot.
settings-max-raft-state-bytes = Own log size before compaction; 0 for never
    .help = MIT’s maxraftstate. Only used if each peer compacts its own log.
settings-region-max-bytes = Region size before a split; 0 for never
    .help = A larger region is split in two.
settings-region-split-bytes = Size of the first part
    .help = How much of a split region stays in its first part.
settings-split-check-ticks = Size check interval
    .help = How often a leader measures its region.
settings-region-heartbeat-ticks = Region heartbeat interval
    .help = How often a leader reports its region to the scheduler.
settings-store-heartbeat-ticks = Store heartbeat interval
    .help = How often a store reports to the scheduler.
settings-hibernate-above = Regions before idle ones hibernate; 0 for never
    .help = If a store has more regions than this, idle ones stop their heartbeats.
settings-read-mode = Reads
    .help = How a leader checks that it still leads before it answers a read.
settings-sessions = Client sessions
    .help = Clients number their writes, so that a retry takes effect only once.
settings-no-op-on-election = A new leader appends a no-op
    .help = This also commits entries of earlier terms. Thesis, 6.4.
settings-heartbeat-as-append = Heartbeats are empty appends
    .help = They also check the log and can carry a commit index.
settings-pre-vote = Pre-vote
    .help = A store asks whether it would win before it starts an election. Thesis, 9.6.
settings-check-quorum = A leader without a quorum steps down
    .help = It does so after an election timeout without replies from a quorum.
settings-step-down-on-removal = A removed leader steps down
    .help = It does so once its removal is committed.
settings-fixed-membership = Fixed members
    .help = No store joins or leaves a region.
settings-own-compaction = Each peer compacts its own log
    .help = As in the MIT course. Otherwise the leader decides for all peers.
settings-empty-log-at-start = Start at term 0 with an empty log
    .help = As in the paper. TinyKV starts at term 5 and index 5.
settings-balance-region = Balance regions
    .help = The scheduler gives each store equally many regions.
settings-balance-leader = Balance leaders
    .help = The scheduler gives each store equally many leaders.
settings-repair = Replace lost replicas
    .help = The scheduler creates them again on other stores.
settings-via-learner = New replicas start as learners
    .help = They get a vote once they have caught up.
settings-store-down-ms = A store counts as lost after
    .help = After this long without a heartbeat, its replicas can be replaced.
settings-snapshot-chunk-bytes = Snapshot chunk size
    .help = A snapshot is sent in chunks of this size.

# Keys

key-letters = Use letters, digits and signs as shortcuts
key-live = go live
key-pick = select a store
key-partition = partition the network as drawn
key-region = previous or next region
key-message = next message in flight; with Shift the previous one
key-message-deliver = deliver that message now
key-message-double = duplicate it
key-message-drop = drop it
key-close = close, cancel, back to select
key-mouse = Double-click a store to crash or restart it. Right-click or long-press it for its menu.

# Errors

election-too-slow = There may never be a leader: an election can take { $vote } ms, but stores wait only { $timeout } ms for it.
election-too-lossy = There may never be a leader: { $loss } of 1000 messages are lost, including votes.
election-too-seldom = The first leader may come late: the election timeout can be { $timeout } ms.
reply-not-leader = this store is not the leader and knows none
reply-not-leader-hint = this store is not the leader; { $store } is
reply-epoch-not-match = the region was split or changed its members
reply-key-not-in-region = the key is not in { $region }
reply-region-not-found = { $region } is not on this store
reply-stale-command = another leader replaced the entry in term { $term }; it has no effect
reply-busy-dirty-data = too much applied data waits for the disk
reply-busy-uncommitted = too many commands wait to be committed
reply-value-too-long = the value would be { $bytes } bytes long; the limit is { $limit }
reply-undetermined = { $region }: the peer was removed or got a snapshot, so the result is unknown
reply-session-ahead = this session has already executed the later operation { $seq }

# Checks

broke-two-leaders = { $store } became leader in term { $term }, but { $other } already was.
broke-leader = { $store } became leader in term { $term }, but it must not.
broke-vote = { $store } changed its vote in term { $term }.
broke-promise = { $store } used a vote or an entry that was not on its disk yet.
broke-own-log = { $store } leads term { $term } and changed its own log at entry { $index }.
broke-log = The log of { $store } differs from other logs at entry { $index } or before it.
broke-lacks = { $store } leads term { $term }, but it lacks entry { $index }, which is committed.
broke-data = { $store } applied entry { $index } and has other data now than the other stores.
broke-quorum = { $store } committed entry { $index }, but { $holders ->
    [0] none of { $voters } disks has it.
    [one] only 1 of { $voters } disks has it.
   *[other] only { $holders } of { $voters } disks have it.
}
broke-early = { $store } committed entry { $index } too early.
broke-committed = Entry { $index } on { $store } is not the one that was committed.
broke-old-term = { $store } leads term { $term } and committed entry { $index } of an earlier term by counting disks.
broke-monotonic = { $store } went back at entry { $index }: it knows less than before.
broke-at-entry = { $store } broke a rule at entry { $index } in term { $term }.
broke-in-region = { $store } broke a rule in { $region }.
seen-started = started in term { $term } with a log up to { $index }
seen-down = process ended
seen-voted = voted for { $store } in term { $term }
seen-refused = refused { $store } in term { $term }
seen-counted-yes = got the vote of { $store }
seen-counted-no = was refused by { $store }
seen-appended = appended entries up to { $index }
seen-committed = committed entries up to { $index }
seen-membership = has { $voters ->
    [one] 1 voter
   *[other] { $voters } voters
}
seen-membership-joint = entered joint consensus with { $voters } new voters
seen-transfer-ended = ended the leadership transfer to { $store }
seen-read-asked = received a read from { $store }
seen-read-confirmed = confirmed a read from { $store } at { $index }
seen-disk = wrote to its disk: { $what }
seen-disk-term = term { $term }
seen-disk-vote = vote for { $store }
seen-disk-log = log up to { $index }
seen-sent = sent { $store }: { $kind }, term { $term }, index { $index }
seen-candidate = started an election in term { $term }
seen-pre-candidate = started a pre-vote; its term stays { $term }
seen-follower = is a follower in term { $term }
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
    .rule = They stay the same on every store and after every restart.
invariant-monotonic = Monotonic
    .rule = Terms, commit index and applied index never decrease, and a disk loses nothing.
invariant-one-vote-per-term = One vote per term
    .rule = A store votes for at most one candidate in a term.
invariant-order = Order of indexes
    .rule = Truncated ≤ applied ≤ committed ≤ last. A store applies only entries on its own disk.
invariant-current-term-commit = Commit in the current term
    .rule = A leader counts replicas only for entries of its own term.
invariant-persist-before-promise = Disk before reply
    .rule = Votes and entries are on a store’s disk before it sends or counts them.
invariant-membership = Membership
    .rule = Members change one step at a time, quorums overlap, and only voters count.
invariant-read-safety = Read safety
    .rule = A read sees everything that was committed before it was sent.
invariant-progress = Replication progress
    .rule = A leader knows its followers’ logs correctly and keeps its send limits.
invariant-linearizable = Linearizable
    .rule = One order of all operations explains every reply and respects real time.
invariant-ranges-apart = Regions on a store do not overlap
invariant-epoch-names-shape = An epoch has one range and one set of peers
invariant-split-tiles = A split keeps the whole range
invariant-gone-for-good = Removed peers stay removed
invariant-keys-tiled = Regions cover all keys
    .rule = The newest regions have no gaps and do not overlap.
invariant-served-in-range = Commands stay in range
    .rule = A region executes only commands for its own keys.
invariant-epoch-checked = Region version is checked
    .rule = A region refuses commands for an older or newer version of itself.
invariant-split-too-late = A late split restores no removed peer
    .rule = If a store applies a split late, peers that were removed meanwhile stay removed.
invariant-install-whole = Snapshots are installed atomically
    .rule = Log, indexes and region change in one transaction with the data.
invariant-data-in-range = Disks have only keys of their regions
    .rule = Removing a peer deletes all its keys and none of other regions.
invariant-leavers-gone = Removed peers are destroyed
    .rule = A peer that is no longer a member is destroyed in the end.
invariant-routes-forward = Routes never get older
    .rule = The scheduler never returns an older epoch of a region than before.
invariant-batch-whole = A lost write is lost for all regions
    .rule = If a crash loses a disk write, no region in it counts it as saved.
invariant-pairs-conserved = A split keeps all data
    .rule = Both parts together have exactly the keys and values from before.
invariant-liveness = Liveness
    .rule = After all faults end, a region has one leader and equal logs, and accepts writes.

# Injected bugs

done-rule = injected a bug into { $store }: { $rule }
done-rule-correct = removed the bug from { $store }
fact-bug-injected = has an injected bug from now on: { $rule }
fact-bug-removed = has no injected bug any more
fact-region-split = split: { $region } now has [{ $start }, { $end }), epoch { $epoch }
fact-region-membership = changed the members: { $region } is now on { $stores }, epoch { $epoch }
fact-region-snapshot = got { $region } from a snapshot: [{ $start }, { $end }), epoch { $epoch }
fact-peer-removed = destroyed its peer { $peer }
bug-stale-requests-unanswered = old requests get no reply
    .symptom = An old leader never steps down, and a candidate of a higher term never follows.
bug-vote-cleared-in-the-same-term = vote forgotten in the same term
    .symptom = A candidate that steps down votes a second time in the same term.
bug-outsiders-campaign = non-voters start elections
    .symptom = A learner or a removed peer raises terms and deposes leaders of a group in which it has no vote.
bug-campaigns-with-a-change-unapplied = election before a membership change is applied
    .symptom = A candidate counts votes by a membership that is no longer valid.
bug-votes-for-everybody = votes for every candidate
    .symptom = A voter votes for every candidate of a term, and two of them become leader.
bug-logs-not-compared = logs not compared
    .symptom = A candidate without the committed entries wins and overwrites them.
bug-longer-log-wins = longer log wins
    .symptom = A long log of an old term beats a short one that holds the committed entries.
bug-equal-log-loses = equal log loses
    .symptom = A candidate with a log as good as the voter's is refused, and nobody is elected.
bug-every-request-resets-the-timer = every vote request resets the timer
    .symptom = A candidate that cannot win keeps the others from starting an election.
bug-half-is-a-majority = half of the votes is enough
    .symptom = Half of the voters elect one leader, the other half another.
bug-more-yes-than-no-wins = first votes decide
    .symptom = The first reply decides, and one term can have two leaders.
bug-one-half-of-a-joint-group-elects = new members elect alone
    .symptom = In a joint phase the new voters elect a leader without the old ones.
bug-old-votes-count = old votes count
    .symptom = Votes that were won in an older term make a leader of the new one.
bug-own-vote-counts-before-it-is-durable = own vote counted before it is on disk
    .symptom = A leader is elected with its own vote, which it then forgets in a crash.
bug-deposed-leader-sends = deposed leader still sends
    .symptom = A deposed leader sends its entries in the new term, and followers overwrite the new leader's.
bug-next-starts-at-zero = nextIndex starts at 0
    .symptom = A new leader tries to send entries from before the start of the log.
bug-prev-not-checked = prevLogIndex not checked
    .symptom = A follower appends entries after a gap or after conflicting entries.
bug-conflicts-kept = conflicting entries kept
    .symptom = A follower keeps entries that conflict with the leader's and acknowledges them.
bug-truncates-always = every append truncates the log
    .symptom = A late, short append deletes acknowledged entries.
bug-acknowledges-its-last-index = acknowledges its last index
    .symptom = A follower acknowledges old entries of its own that the leader does not have.
bug-commits-to-its-last-index = commits to its last index
    .symptom = A follower commits entries that were never compared with the leader's log.
bug-snapshot-ignored = snapshot ignored
    .symptom = A follower that is too far behind never catches up.
bug-snapshot-keeps-the-old-log = snapshot keeps the old log
    .symptom = A snapshot raises the commit index, but conflicting old entries stay in the log.
bug-snapshot-always-taken = old snapshots accepted
    .symptom = A late snapshot deletes entries that were acknowledged after it was made.
bug-refusal-goes-nowhere = nextIndex not decreased
    .symptom = A leader sends a follower the same append again and again.
bug-refusal-goes-below-the-match = nextIndex below matchIndex
    .symptom = After a late refusal, a leader sends entries that the follower already has.
bug-half-commits = half of the voters commit
    .symptom = An entry on half of the voters counts as committed, and the other half never saw it.
bug-one-half-of-a-joint-group-commits = new members commit alone
    .symptom = In a joint phase the new voters commit without the old ones.
bug-old-terms-are-counted = entries of old terms counted
    .symptom = An entry of an earlier term is committed by counting and lost again (figure 8 of the paper).
bug-nothing-commits = nothing commits
    .symptom = A leader replicates and never commits.
bug-heartbeat-tells-the-raw-commit = heartbeat commits unmatched entries
    .symptom = A heartbeat makes a follower commit entries that conflict with the leader's.
bug-lost-news-not-repaired = lost commit index not sent again
    .symptom = A follower that missed the last commit index stays behind until the next write.
bug-transfer-never-ends = transfer never ends
    .symptom = A transfer to a peer that never replies blocks every write.
bug-learners-count = learners count as voters
    .symptom = Entries commit with replies of learners, although learners have no vote.
bug-changes-overtake-each-other = two membership changes at once
    .symptom = A second membership change starts before the first is applied, and two quorums do not overlap.
bug-inherited-change-forgotten = earlier membership change ignored
    .symptom = A new leader starts a change while one of its predecessor's is not applied.
bug-disk-membership-ignored = members on disk ignored
    .symptom = A restarted peer uses its first members instead of the latest ones.
bug-snapshot-membership-ignored = members in a snapshot ignored
    .symptom = A peer that got a snapshot does not know the members of its group.
bug-reads-without-a-commit-of-its-own = reads before the first commit of the term
    .symptom = A new leader answers reads without the last writes of earlier leaders.
bug-read-trusts-an-old-round = old heartbeat replies confirm reads
    .symptom = A leader that was replaced in the meantime answers reads.
bug-reads-without-a-lease = reads without a lease
    .symptom = An isolated leader answers reads with old data.
bug-lease-without-a-margin = a lease without a margin
    .symptom = If clocks drift, the voters stop to wait before the lease ends.
bug-voters-forget-the-lease = voters ignore the lease
    .symptom = A new leader is elected while the old one still trusts its lease.
bug-vote-given-before-it-is-durable = vote sent before it is on disk
    .symptom = A voter forgets its vote in a crash and votes again.
bug-vote-asked-before-it-is-durable = vote request sent before it is on disk
    .symptom = A candidate claims entries that it loses in a crash.
bug-entries-accepted-before-they-are-durable = entries acknowledged before they are on disk
    .symptom = Entries that a quorum acknowledged are lost in a crash.
bug-own-entries-count-before-they-are-durable = own entries counted before they are on disk
    .symptom = A leader commits entries that its own disk does not have yet.
bug-late-write-marks-newer-entries = late write confirms newer entries
    .symptom = A write that finishes late marks newer entries as saved, although they are not.
bug-applied-before-it-is-durable = entries applied before they are on disk
    .symptom = A store applies entries that its own disk does not have yet.
bug-entries-skipped-when-handed-over = committed entries skipped
    .symptom = Entries that commit while others are handed over are never applied.

# Symptom finder

own-log-explained = Finds the first two lines of a log that cannot both be true. It reads state lines, and the logs of etcd, TiKV and TinyKV. Drop files anywhere on the page. They stay in this browser.
own-log-choose = Choose files
own-log-example = Try an example log
own-log-reading = Reading the log
own-log-failed = The log cannot be read: { $reason }
own-log-run = Watch your run
own-log-back = Back to your log
own-log-watch = Watch such a bug in our Raft
own-log-finder = Find out why the test failed
lessons-find = Find the line
lessons-find-more = The run of a Raft in Go with one wrong line
finder-explained = Paste an error line or the whole output, or describe what happens. The text stays in this browser.
finder-label = Error text, or what happens
finder-hint = panic: …
finder-examples-title = Examples
finder-examples = find no region | request timeout | lastIndex 9 < appliedIndex 26 | logs were not trimmed | pendingConfIndex | failed to reach agreement | TestFigure8Unreliable3C | history is not linearizable | a snapshot that never arrives | a removed peer that comes back | two members, and the leader is to go | an append applied twice
finder-searching = Searching…
finder-none = Nothing fits this text well.
finder-none-more = Paste the line that begins with “panic”, or say what you see.
finder-failed = The finder could not be loaded: { $reason }
finder-sample = A test prints, for example:
finder-cause = Cause
finder-order = Most likely first
finder-fits = matches your text
finder-bug = In the menu of a store, you can inject this bug: “{ $bug }”.
finder-guess = Quiz: which cause is it?
finder-others = Similar problems
finder-check = How to check
finder-fix = Fix
finder-code = The fix as code
finder-watch = Show me
finder-show = Try it yourself
finder-shows = injects this bug into a store and lists the steps to see its effect.
finder-shows-all = injects this bug into every store and lists the steps to see its effect.
finder-waits = has to wait: { $why }.

# Injected bugs of the symptom finder

bug-results-not-told = results not reported
bug-losses-not-told = lost commands not reported
bug-leaves-the-other-alone = last peer not told of the removal
bug-snapshot-without-data = snapshot without data
bug-compaction-not-carried-out = log not compacted
bug-apply-state-outlives-its-peer = apply state not deleted
bug-only-leaders-change = only leaders change members
bug-range-not-claimed = range of a new region not registered
bug-changes-counted-twice = membership changes counted twice
bug-changes-replayed = membership changes applied again
bug-peers-in-the-order-of-a-map = peers in another order
bug-old-tail-stays = old entries stay on the disk
bug-log-emptied-at-start = log emptied at start
bug-applies-once-more = entries applied twice
bug-applies-out-of-order = entries applied out of order
bug-subtracts-below-its-base = index below the first entry
bug-missing-term-is-fatal = missing entry stops the store
bug-members-not-read = members not read from disk
bug-vote-requests-not-sent = vote requests not sent
    .symptom = Nobody is asked for a vote, so nobody leads.
bug-every-operation-is-new = retried operations executed again
    .symptom = A repeated append takes effect twice.
bug-last-term-stays = term of the last entry not saved
    .symptom = After a restart, the disk names an old term for the last entry.
bug-length-not-checked = size of the log not checked
    .symptom = The log grows far beyond its limit.
bug-operations-forgotten = finished operations forgotten
    .symptom = A repeated append takes effect twice.
bug-snapshot-without-sessions = snapshot without client sessions
    .symptom = After a snapshot, a repeated append takes effect twice.
bug-no-limit-is-a-limit = no limit taken for a small one
    .symptom = A snapshot is made after each command.
bug-splits-at-the-start = split at the start of a region
    .symptom = A split leaves an empty region.

# Presentation view

key-present = Presentation view
key-present-steps = previous or next event, in the presentation view

# Why an entry is committed or not

about-entry = Entry { $index } of term { $term } is on { $holders } of { $voters } disks.
about-entry-joint = Entry { $index } of term { $term } is on { $old } of { $ofold } old voters, and on { $new } of { $ofnew } new ones.
about-entry-needs-both = It will be committed once a majority of each has it.
about-entry-committed = It is committed.
about-entry-unheard = It is committed, but this store does not know that yet.
about-entry-no-leader = There is no leader, and only a leader commits entries.
about-entry-contradicted = { $store } leads term { $term } without it, so another entry may replace it.
about-entry-few-disks = That is too few, and { $store } counts disks only for entries of its own term { $term }.
about-entry-earlier-term = { $store } counts disks only for entries of its own term { $term }. Once one of them is committed, so is this entry.
about-entry-needs-disks = It will be committed once { $quorum } disks have it.
about-entry-needs-answers = { $store } commits it after replies from { $quorum } disks.

# Links by hand

link-slow = Slow messages
link-lossy = Lose messages
link-one-way = One way
link-usual = As in the settings
links-title = Links
links-of = all of { $store }
link-latency = Latency
link-loss = Lost
link-reorder = Out of order
link-bandwidth = Bandwidth, KB/s
link-lost = { $share } lost
link-disordered = { $share } out of order
link-clogged = clogged

# Joint consensus

joint-old = old
joint-new = new
joint-both = both
joint-lacks = lacks
joint-majorities = a majority of old and new
fate-joint = quorum · old { $old } · new { $new }
fate-no-joint = no quorum · old { $old } · new { $new }
joint-entry-needs = Entry { $index } needs two majorities
joint-election-needs = { $store } needs two majorities to lead
joint-needs-more = { $needold } of the old voters { $old }, and { $neednew } of the new voters { $new }.
joint-entry-on = entry { $index } is on
joint-votes-for = votes for { $store }
joint-enough = enough
joint-missing = { $count } more
joint-consensus = Joint consensus
voters-hint = Click a store to add it to the voters, or to take it out.
voters-in = { $joins } in
voters-out = { $leaves } out
voters-in-and-out = { $joins } in, { $leaves } out
voters-apply = Start

# New cluster

preset-name-tinykv = TinyKV
preset-name-mit6824 = MIT 6.5840 (6.824)
preset-name-etcd = etcd
group-network = Network
group-disks = Disks
group-disks-holds = a write takes { $min }–{ $max } ms
group-elections = Elections
group-elections-holds = after { $min }–{ $max } ms without a leader
group-log = Log and snapshots
group-log-holds = compacted after { $entries } entries
group-log-holds-own = each peer compacts after { $bytes } B
group-log-never = never compacted
group-regions = Regions and scheduler
group-regions-everywhere = one region, on every store
group-regions-holds = one region, on { $replicas } stores
group-clients = Clients
group-clients-holds = timeout { $seconds } s
group-run = Randomness
group-run-holds = seed { $seed }
settings-live = While the cluster runs
choice-log = through the log
choice-read-index = read index
choice-lease = leader lease
choice-uniform = uniform
choice-long-tail = mostly short, some long
group-network-holds = { $min }–{ $max } ms, { $loss ->
    [0] no message lost
   *[other] { $loss } ‰ lost
}

# Lessons

course-title = Course tests
course-tab = Test
course-running = The test is running. This takes some seconds.
course-step = Step { $step } of { $steps }
course-fails = The test fails here.
course-bug = It fails with this bug:

# The user's own servers on the stage

own-hand-label = Your servers
own-hand-command = Command
own-hand-broken = { $store } breaks a rule: { $rule }

## A lecturer's files

hand-in-text = Send this link to your teacher. It contains all that you did here. Nothing is uploaded.
chapters-label = Chapters
