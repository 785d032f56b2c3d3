# One sentence for each term of `en.ftl`, and its name in the Raft paper, TinyKV or another source.

# Roles

role-leader = Accepts commands, appends them to its log and replicates them to followers. Each term has at most one leader.
    .source = Raft §5.1, §5.2 · StateLeader
role-follower = Receives entries from the leader and votes in elections.
    .source = Raft §5.1, §5.2 · StateFollower
role-candidate = Starts a new term and requests votes after its election timer expires.
    .source = Raft §5.2 · StateCandidate
role-pre-candidate = Checks whether it could win an election before starting a new term.
    .source = Raft thesis §9.6 · StatePreCandidate (etcd)
role-learner = Receives the log but has no vote and does not count toward a quorum.
    .source = Raft thesis §4.2.1 · Learner (TiKV)
role-none = This store has no peer of the selected region.
    .source = TinyKV: metapb.Peer

links-title = A one-way connection between two stores. You can override its default latency, loss and bandwidth.
    .source = Raft §5.5, §5.6
joint-consensus = Changes several voters at once. Until the change is complete, entries and elections need majorities of both the old and the new voters.
    .source = Raft §6 · ConfChangeV2 (etcd)

# Messages

message-append = Carries log entries from the leader, with the index and term of the preceding entry.
    .source = Raft §5.3 AppendEntries · MsgAppend
message-append-response = Reports how far the follower's log matches the leader's, or rejects the append.
    .source = Raft §5.3 · MsgAppendResponse
message-heartbeat = Sent periodically by the leader to keep followers from starting an election.
    .source = Raft §5.2 · MsgHeartbeat
message-heartbeat-response = Confirms that the follower is reachable. The leader then resends any lost entries.
    .source = MsgHeartbeatResponse
message-pre-vote = Asks whether the receiver would vote for the sender in the next term.
    .source = Raft thesis §9.6 · MsgPreVote (etcd)
message-pre-vote-response = Reports whether the sender would vote for the receiver, without casting a vote.
    .source = Raft thesis §9.6 · MsgPreVoteResp (etcd)
message-request-vote = Requests a vote. Includes the index and term of the candidate's last entry.
    .source = Raft §5.2, §5.4.1 RequestVote · MsgRequestVote
message-request-vote-response = Grants or rejects the vote. Each store has one vote per term.
    .source = Raft §5.2 · MsgRequestVoteResponse
message-snapshot = Contains the full state. Sent when the leader has compacted the entries that the receiver needs.
    .source = Raft §7 InstallSnapshot · MsgSnapshot
message-timeout-now = Sent by the leader to make the receiver start an election immediately.
    .source = Raft thesis §3.10 · MsgTimeoutNow
message-transfer-leader = Asks the leader to transfer leadership to another store.
    .source = Raft thesis §3.10 · MsgTransferLeader
message-read-index = Asks the leader which entries must be applied before a read.
    .source = Raft thesis §6.4 · MsgReadIndex (etcd)
message-read-index-response = Returns the index of the last entry that must be applied before the read.
    .source = Raft thesis §6.4 · MsgReadIndexResp (etcd)
message-tombstone = Notifies a peer that it was removed from its region. The peer then destroys itself.
    .source = TiKV: gc_peer_msg, PeerState::Tombstone
message-chunk-request = Requests the next chunk of a snapshot. The receiver retries until the chunk arrives.
    .source = TiKV: SnapshotChunk
message-chunk = One part of a snapshot. A lost chunk is requested again.
    .source = TiKV: SnapshotChunk
message-chunk-refused = The sender has already sent this chunk, or no longer has the snapshot.
    .source = TiKV: SnapManager
message-hibernate-request = The leader of an idle region proposes to stop sending heartbeats.
    .source = TiKV: hibernate regions
message-hibernate-response = The follower agrees to hibernate until the region is used again.
    .source = TiKV: hibernate regions
message-wake-up = Restarts the timers of a hibernated region.
    .source = TiKV: hibernate regions
message-merge = Checks the replicas before a merge, or reports its outcome.
    .source = TiKV: region merge

# Log grid

log-committed = A committed entry is never lost or replaced, and every store will apply it.
    .source = Raft §5.3, §5.4 · committed
log-not-committed = The store does not know whether this entry is committed. A new leader may replace it.
    .source = Raft §5.3
log-match = The highest index at which the follower's log is known to match the leader's.
    .source = Raft figure 2: matchIndex · Progress.Match
log-next = The next entry that the leader will send to the follower.
    .source = Raft figure 2: nextIndex · Progress.Next
entry-no-op = An empty entry that a new leader appends. Committing it also commits all earlier entries.
    .source = Raft §8 · no-op entry
entry-conf-change = Adds or removes a replica. Like any entry, it needs a quorum to commit.
    .source = Raft §6 · EntryConfChange

# Fields of the inspector

field-life = Whether the store is running, slow, paused or crashed.
    .source = TinyKV: one tinykv-server
field-incarnation = How many times this store has started. A restart keeps the disk but clears memory.
    .source = Raft §5.5
field-now = The store's local clock, which can drift from other stores' clocks.
    .source = Raft §5.6
field-written = The sequence number of the last disk write issued.
    .source = TinyKV: SaveReadyState
field-durable = The sequence number of the last completed disk write. Votes and replies are sent only after their write completes.
    .source = Raft figure 2: persistent state
field-tick = Raft measures timeouts in ticks of this length.
    .source = TinyKV: RaftBaseTickInterval
field-generation = Increases with every unsafe recovery. An epoch of a later generation is newer, whatever its other parts.
    .source = TiKV: online unsafe recovery
field-conf-ver = Part of the epoch. It increases with every membership change.
    .source = TinyKV: RegionEpoch.ConfVer
field-version = Part of the epoch. It increases when the key range changes. Stores reject commands with a stale epoch.
    .source = TinyKV: RegionEpoch.Version
field-state-hash = A hash of the store's in-memory state. Identical runs have identical hashes.
    .source = xxHash (XXH3)
field-conductor-hash = A hash of the simulated clock, network and clients.
    .source = xxHash (XXH3)
field-run-hash = A hash of all events so far. A replay must produce the same hash.
    .source = xxHash (XXH3)
field-event = The sequence number of the latest event in the run.
    .source = discrete-event simulation
field-term = The peer's current term, which increases with every election. A higher term takes precedence.
    .source = Raft §5.1: currentTerm · Raft.Term
field-vote = The store that this peer voted for in the current term.
    .source = Raft figure 2: votedFor · Raft.Vote
field-role = Whether the peer is a leader, follower or candidate in its current term.
    .source = Raft §5.1 · Raft.State
field-leader = The leader of the current term, as known to this peer.
    .source = Raft §5.2 · Raft.Lead
field-commit = The last entry that this peer knows to be committed.
    .source = Raft figure 2: commitIndex · RaftLog.committed
field-applied = The last entry that was applied to the state machine.
    .source = Raft figure 2: lastApplied · RaftLog.applied
field-last = Index and term of the last log entry. Voters use them to check that a candidate is up to date.
    .source = Raft §5.4.1 · RaftLog.LastIndex
field-persisted = The last entry on this peer's disk.
    .source = TinyKV: RaftLog.stabled
field-truncated = Entries up to this index were compacted and replaced by a snapshot.
    .source = Raft §7 · RaftTruncatedState
field-flushed = The last applied index flushed to disk. Later entries are reapplied after a restart.
    .source = TinyKV: RaftApplyState.AppliedIndex
field-merge = The peer has applied PrepareMerge and serves no requests until the merge commits or is rolled back.
    .source = TiKV: region merge
field-snapshot = Whether the peer is generating, sending, receiving or installing a snapshot.
    .source = Raft §7 · SnapState
field-heartbeat = Ticks since the leader last sent heartbeats.
    .source = TinyKV: heartbeatElapsed, heartbeatTimeout
field-election = Ticks since the election timer was reset. The peer starts an election at its randomized timeout.
    .source = Raft §5.2 · electionElapsed, electionTimeout
field-peer = The ID of this peer. A peer that is removed and added again gets a new ID.
    .source = TinyKV: metapb.Peer.Id
field-on-disk = The last applied index flushed to disk.
    .source = TinyKV: RaftApplyState.AppliedIndex
field-last-on-disk = The last log entry on the disk.
    .source = TinyKV: RaftLocalState.LastIndex
field-rows = The number of keys in the store's database, across all regions.
    .source = TinyKV: raftdb and kvdb
field-range = The region's key range. The start key is inclusive and the end key is exclusive.
    .source = TinyKV: Region.StartKey, EndKey
field-voters = The stores that vote, as known to this peer. During joint consensus, these are the new voters.
    .source = etcd/raft: ConfState.Voters
field-learners = The stores that receive the log but do not vote, as known to this peer.
    .source = etcd/raft: ConfState.Learners
field-outgoing = The old voters during joint consensus. Entries and elections need a majority of them, too.
    .source = etcd/raft: ConfState.VotersOutgoing

# Columns

column-store = The store that hosts the peer.
    .source = TinyKV: metapb.Store
column-state = Whether the peer's log is up to date.
    .source = TinyKV: Progress
column-index = The position of an entry in the log.
    .source = Raft §5.3 · Entry.Index
column-term = The term in which a leader created the entry.
    .source = Raft §5.3 · Entry.Term
column-entry = What the entry does once it is applied.
    .source = Raft §5.3 · Entry.Data
column-held = A check mark if the entry is committed. Otherwise, the number of voters known to have it.
    .source = Raft §5.3, §5.4.2
column-key = The key of the row.
    .source = TinyKV: meta.RaftLogKey and others
column-meaning = What the row contains.
    .source = TinyKV: kv/raftstore/meta
column-bytes = The value's size in bytes.
    .source = bytes
column-value = The current value on this store.
    .source = TinyKV: kvdb

# The run

status-in-flight = Messages that were sent and have not arrived yet.
    .source = Raft §5.5
status-event = The sequence number of the latest event in the run.
    .source = discrete-event simulation
status-seed = Determines all random choices. The same seed and actions produce the same run.
    .source = deterministic simulation
status-hash = A hash of all events so far. A replay must produce the same hash.
    .source = xxHash (XXH3)

# Settings: sources only, because the form shows the descriptions

settings-stores = TinyKV: test_raftstore.NewTestCluster
settings-preset = TinyKV · MIT 6.824 · etcd
settings-seed = deterministic simulation
settings-tick-ms = TinyKV: RaftBaseTickInterval
settings-heartbeat-ticks = Raft §5.6 · RaftHeartbeatTicks
settings-election-ticks = Raft §5.2 · RaftElectionTimeoutTicks
settings-latency-ms-min = Raft §5.6: broadcast time
settings-latency-ms-max = Raft §5.6: broadcast time
settings-latency-shape = network simulation
settings-loss-permille = Raft §5.5
settings-duplicate-permille = Raft §5.5: idempotent RPCs
settings-reorder-permille = Raft §5.5
settings-bytes-per-ms = network simulation
settings-disk-ms-min = Raft §5.6 · fsync
settings-disk-ms-max = Raft §5.6 · fsync
settings-client-timeout-ms = Raft §8
settings-scheduler = TinyKV: scheduler · TiKV: PD
settings-replicas = TinyKV: MaxReplicas
settings-log-gc-entries = TinyKV: RaftLogGcCountLimit
settings-max-raft-state-bytes = MIT 6.824: maxraftstate
settings-region-max-bytes = TinyKV: RegionMaxSize
settings-region-split-bytes = TinyKV: RegionSplitSize
settings-merge-max-bytes = PD: max-merge-region-size
settings-split-merge-interval-ms = PD: split-merge-interval
settings-split-check-ticks = TinyKV: SplitRegionCheckTickInterval
settings-region-heartbeat-ticks = TinyKV: SchedulerHeartbeatTickInterval
settings-store-heartbeat-ticks = TinyKV: SchedulerStoreHeartbeatTickInterval
settings-hibernate-above = TiKV: hibernate-regions
settings-read-mode = Raft thesis §6.4
settings-sessions = Raft §8 · thesis §6.3
settings-no-op-on-election = Raft §8, §5.4.2
settings-heartbeat-as-append = Raft figure 2 · MIT 6.824
settings-pre-vote = Raft thesis §9.6 · PreVote (etcd)
settings-check-quorum = Raft thesis §6.2 · CheckQuorum (etcd)
settings-step-down-on-removal = Raft thesis §4.2.2
settings-fixed-membership = MIT 6.824
settings-own-compaction = Raft §7 · CompactLogRequest
settings-empty-log-at-start = TinyKV: RaftInitLogIndex, RaftInitLogTerm
settings-balance-region = TinyKV: balance-region-scheduler
settings-balance-leader = TiKV: balance-leader-scheduler
settings-repair = PD: replica checker
settings-via-learner = Raft thesis §4.2.1
settings-store-down-ms = TinyKV: MaxStoreDownTime
settings-snapshot-chunk-bytes = TiKV: SnapshotChunk
