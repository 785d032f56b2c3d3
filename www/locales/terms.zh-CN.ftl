# 页面术语的含义：一句话，以及 Raft 论文、TinyKV 等来源中的名称。键与 `zh-CN.ftl` 中的术语相同。

# 角色

role-leader = 接收命令，追加到自己的日志并发送给其他副本。每个任期最多一个。
    .source = Raft §5.1, §5.2 · StateLeader
role-follower = 接收 Leader 的日志条目，并在选举中投票。
    .source = Raft §5.1, §5.2 · StateFollower
role-candidate = 在选举超时内没有收到 Leader 的消息，于是开始新任期并请求投票。
    .source = Raft §5.2 · StateCandidate
role-pre-candidate = 在开始新任期之前，先询问谁会投票给它。
    .source = Raft thesis §9.6 · StatePreCandidate (etcd)
role-learner = 接收日志，但没有投票权，也不计入多数派。
    .source = Raft thesis §4.2.1 · Learner (TiKV)
role-none = 所选 Region 在此节点上没有 Peer。
    .source = TinyKV: metapb.Peer

links-title = 两个节点之间的每个方向是一条链路。它的延迟、丢失和带宽与设置相同，除非你更改它。
    .source = Raft §5.5, §5.6
joint-consensus = 一次更改多个投票成员。变更完成之前，条目和选举都需要旧成员和新成员各自的多数派。
    .source = Raft §6 · ConfChangeV2（etcd）

# 消息

message-append = Leader 发送日志条目，并附上前一条目的索引和任期。
    .source = Raft §5.3 AppendEntries · MsgAppend
message-append-response = 说明 Follower 的日志匹配到哪个索引，或者并不匹配。
    .source = Raft §5.3 · MsgAppendResponse
message-heartbeat = Leader 定期发送，以免 Follower 发起选举。
    .source = Raft §5.2 · MsgHeartbeat
message-heartbeat-response = 表明 Follower 可达。Leader 随后重发丢失的条目。
    .source = MsgHeartbeatResponse
message-pre-vote = 询问接收者是否会在下一任期投票给发送者。
    .source = Raft thesis §9.6 · MsgPreVote (etcd)
message-pre-vote-response = 说明是否会投票给对方。这还不是选票。
    .source = Raft thesis §9.6 · MsgPreVoteResp (etcd)
message-request-vote = Candidate 请求投票，并说明自己的日志在哪里结束。
    .source = Raft §5.2, §5.4.1 RequestVote · MsgRequestVote
message-request-vote-response = 同意或拒绝投票。每个节点在一个任期内只有一票。
    .source = Raft §5.2 · MsgRequestVoteResponse
message-snapshot = 包含完整状态，因为 Leader 已删除接收者所需的条目。
    .source = Raft §7 InstallSnapshot · MsgSnapshot
message-timeout-now = Leader 让接收者立即发起选举，以接替自己。
    .source = Raft thesis §3.10 · MsgTimeoutNow
message-transfer-leader = 请求 Leader 把领导权转移给另一个节点。
    .source = Raft thesis §3.10 · MsgTransferLeader
message-read-index = 询问 Leader：读取之前必须应用到哪个索引。
    .source = Raft thesis §6.4 · MsgReadIndex (etcd)
message-read-index-response = 给出读取之前必须应用到的索引。
    .source = Raft thesis §6.4 · MsgReadIndexResp (etcd)
message-tombstone = 告诉某个 Peer 它已从 Region 中移除，应当自行销毁。
    .source = TiKV: gc_peer_msg, PeerState::Tombstone
message-chunk-request = 快照的接收者请求下一个分块，直到收到为止。
    .source = TiKV: SnapshotChunk
message-chunk = 快照的一个分块。丢失的分块会被再次请求。
    .source = TiKV: SnapshotChunk
message-chunk-refused = 发送者已发送过这个分块，或者已没有这个快照。
    .source = TiKV: SnapManager
message-hibernate-request = 空闲 Region 的 Leader 询问是否可以停止心跳。
    .source = TiKV: hibernate regions
message-hibernate-response = Follower 同意在 Region 无人使用时停止心跳。
    .source = TiKV: hibernate regions
message-wake-up = 让休眠的 Region 重新开始计时。
    .source = TiKV: hibernate regions
message-merge = 在合并前检查副本，或报告合并的结果。
    .source = TiKV: region merge

# 各节点的日志

log-committed = 已提交的条目不会丢失或被替换，每个节点都会应用它。
    .source = Raft §5.3, §5.4 · committed
log-not-committed = 节点尚不知道该条目是否已提交。新的 Leader 可能替换它。
    .source = Raft §5.3
log-match = Leader 确知 Follower 的日志到此与自己一致。
    .source = Raft figure 2: matchIndex · Progress.Match
log-next = Leader 接下来从此条目开始发送给 Follower。
    .source = Raft figure 2: nextIndex · Progress.Next
entry-no-op = 新 Leader 会追加这个空条目。它一旦提交，之前的所有条目也随之提交。
    .source = Raft §8 · no-op entry
entry-conf-change = 添加或移除一个副本。它与其他条目一样需要多数派。
    .source = Raft §6 · EntryConfChange

# 检查器的字段

field-life = 节点是在运行、响应慢、已暂停还是已宕机。
    .source = TinyKV: one tinykv-server
field-incarnation = 此节点启动过多少次。重启保留磁盘，丢失内存。
    .source = Raft §5.5
field-now = 节点自己的时钟。它可能快于或慢于其他时钟。
    .source = Raft §5.6
field-written = 最近一次开始的磁盘写入的编号。
    .source = TinyKV: SaveReadyState
field-durable = 最近一次完成的磁盘写入的编号。投票和响应都要等待它。
    .source = Raft figure 2: persistent state
field-tick = Raft 以此长度的 tick 计算超时。
    .source = TinyKV: RaftBaseTickInterval
field-generation = 每次有损恢复时递增。无论其他部分如何，代数更大的 epoch 总是更新。
    .source = TiKV: online unsafe recovery
field-conf-ver = epoch 的一部分，每次成员变更时递增。
    .source = TinyKV: RegionEpoch.ConfVer
field-version = epoch 的一部分，键范围改变时递增。节点拒绝带有旧 epoch 的命令。
    .source = TinyKV: RegionEpoch.Version
field-state-hash = 节点全部内存状态的哈希。相同的运行有相同的哈希。
    .source = xxHash (XXH3)
field-conductor-hash = 模拟的时钟、网络和客户端的哈希。
    .source = xxHash (XXH3)
field-run-hash = 迄今所有事件的哈希。重放必须得到相同的值。
    .source = xxHash (XXH3)
field-event = 此次运行中最新事件的编号。
    .source = discrete-event simulation
field-term = 随每次选举增长的编号。较高的任期优先。
    .source = Raft §5.1: currentTerm · Raft.Term
field-vote = 此 Peer 在本任期中投票给的节点。
    .source = Raft figure 2: votedFor · Raft.Vote
field-role = Peer 在本任期中是 Leader、Follower 还是 Candidate。
    .source = Raft §5.1 · Raft.State
field-leader = 此 Peer 所知的本任期 Leader 所在节点。
    .source = Raft §5.2 · Raft.Lead
field-commit = 此 Peer 确知已提交的最后一个条目。
    .source = Raft figure 2: commitIndex · RaftLog.committed
field-applied = 已应用到状态机的最后一个条目。
    .source = Raft figure 2: lastApplied · RaftLog.applied
field-last = 日志最后一个条目的索引和任期。投票者会比较它们。
    .source = Raft §5.4.1 · RaftLog.LastIndex
field-persisted = 此 Peer 磁盘上的最后一个条目。
    .source = TinyKV: RaftLog.stabled
field-truncated = 到此为止的条目已删除，由快照代替。
    .source = Raft §7 · RaftTruncatedState
field-flushed = 磁盘上的数据包含到此为止已应用的全部内容。重启后会重新应用其余部分。
    .source = TinyKV: RaftApplyState.AppliedIndex
field-merge = Peer 已应用 PrepareMerge，在合并提交或回滚之前不处理请求。
    .source = TiKV: region merge
field-snapshot = Peer 是否正在生成、发送、接收或安装快照。
    .source = Raft §7 · SnapState
field-heartbeat = 自 Leader 上次发送心跳以来的 tick 数。
    .source = TinyKV: heartbeatElapsed, heartbeatTimeout
field-election = 选举计时器重置以来的 tick 数。达到随机上限时，Peer 发起选举。
    .source = Raft §5.2 · electionElapsed, electionTimeout
field-peer = 此 Peer 的 ID。重新加入的 Peer 会得到新的 ID。
    .source = TinyKV: metapb.Peer.Id
field-on-disk = 磁盘上的数据包含到此为止已应用的全部内容。
    .source = TinyKV: RaftApplyState.AppliedIndex
field-last-on-disk = 磁盘上的最后一个日志条目。
    .source = TinyKV: RaftLocalState.LastIndex
field-rows = 节点数据库中所有 Region 的键总数。
    .source = TinyKV: raftdb and kvdb
field-range = Region 包含从第一个键（含）到第二个键（不含）的所有键。
    .source = TinyKV: Region.StartKey, EndKey
field-voters = 此 Peer 所知的有投票权的节点。联合共识期间为新配置的投票者。
    .source = etcd/raft: ConfState.Voters
field-learners = 此 Peer 所知的接收日志但没有投票权的节点。
    .source = etcd/raft: ConfState.Learners
field-outgoing = 联合共识期间旧配置的投票者。条目和选举也需要它们的多数派。
    .source = etcd/raft: ConfState.VotersOutgoing

# 列

column-store = Peer 所在的节点。
    .source = TinyKV: metapb.Store
column-state = Peer 的日志是否已追平。
    .source = TinyKV: Progress
column-index = 条目在日志中的位置。
    .source = Raft §5.3 · Entry.Index
column-term = 最先追加该条目的 Leader 的任期。
    .source = Raft §5.3 · Entry.Term
column-entry = 条目应用后的作用。
    .source = Raft §5.3 · Entry.Data
column-held = 已提交的条目显示勾号，否则显示此 Leader 所知的持有者数量。
    .source = Raft §5.3, §5.4.2
column-key = 此行的键。
    .source = TinyKV: meta.RaftLogKey and others
column-meaning = 此行的内容。
    .source = TinyKV: kv/raftstore/meta
column-bytes = 值的长度。
    .source = bytes
column-value = 此节点上的当前值。
    .source = TinyKV: kvdb

# 运行

status-in-flight = 已发送但尚未到达的消息。
    .source = Raft §5.5
status-event = 此次运行中最新事件的编号。
    .source = discrete-event simulation
status-seed = 一切随机性都来自此数。相同的种子和操作产生相同的运行。
    .source = deterministic simulation
status-hash = 迄今所有事件的哈希。重放必须得到相同的值。
    .source = xxHash (XXH3)

# 设置：说明就在旁边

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
