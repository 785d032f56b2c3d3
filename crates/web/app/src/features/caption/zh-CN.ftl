caption-label = 当前情况
caption-expand = 显示完整说明
caption-collapse = 收起
caption-replay-button = 回放
caption-replay-hint = 慢速回放上一个操作
caption-changes = 查看变化
caption-dismiss = 关闭结果
caption-in-region = { $region }：{ $title }

## Leadership

caption-starting = 节点正在启动。
caption-no-leader-yet = 还没有 Leader。
caption-no-leader = 当前没有 Leader。
caption-leader-blocked = Leader 无法联系到多数派。
caption-leader-cut-off = 多数派一侧没有 Leader。
caption-timers = 计时器最先到期的节点会向其他节点请求投票。
caption-pre-candidate = { $store } 正在确认自己能否当选。
caption-pre-votes-needed = 得到{ $quorum }同意后，它才会发起选举。
caption-candidate = { $store } 正在请求投票。
caption-votes-needed = 要成为任期 { $term } 的 Leader，需要得到{ $quorum }的选票。
caption-votes = 目前得到 { $count } 票。
caption-leader = { $store } 是 Leader。
caption-elected = 它赢得了任期 { $term } 的选举。
caption-write-rule = 写入由{ $quorum }保存后即提交。
caption-new-leader = { $store } 现在是 Leader，任期 { $term }。
caption-same-leader = { $store } 仍是 Leader。
caption-later-term = 但 { $store } 的任期更大，这会让 Leader 退位。
caption-stale-leader = { $store } 仍以任期 { $term } 的 Leader 身份运行，但联系不到多数派。
caption-other-leader = { $store } 也仍以 Leader 身份运行，任期 { $term }。
caption-running = { $count ->
        [0] 没有投票者在运行。
       *[other] { $running }正在运行。
    }
caption-still-quorum = 仍构成多数派。
caption-no-quorum = 没有多数派，写入无法提交。
caption-disconnected = 能互相通信的运行中节点太少。
caption-quorum-rule = 选举 Leader 和提交写入都需要{ $quorum }。
caption-of-stores = { " " }{ $total } 个节点中的 { $count } 个
caption-of-voters = { " " }{ $total } 个投票者中的 { $count } 个
caption-both-majorities = 新旧投票者各自的多数派
caption-workload = { $store } 正作为 Leader 处理负载。
caption-workload-rate = 负载设定为每秒 { $rate } 个操作。打开时间线可查看吞吐量和延迟。

## Writes

caption-write-sending = 客户端正在发送 { $write }。
caption-write-to-leader = 只有 Leader 接受写入，Follower 会把客户端转给 Leader。
caption-write-to-stopped = 它在等待 { $store }，但该节点没有运行。
caption-write-waiting = 客户端正在等待 { $write } 的结果。
caption-write-replicating = { $store } 正在复制 { $write }。
caption-write-stuck = { $store } 无法提交 { $write }。
caption-write-needs = 由{ $quorum }保存后即提交。
caption-write-saved = 目前已有 { $count } 个节点保存。
caption-write-acknowledging = 目前已有 { $count } 个节点保存，{ $store } 正在等待它们的回复。
caption-write-committed-by = { $store } 已提交 { $write }。
caption-write-replying = 多数派已保存，客户端正在等待回复。
caption-write-committed = { $write } 已提交。
caption-write-durable = 多数派已保存。每次选举都需要其中某个节点的选票，因此之后的 Leader 都会有它。
caption-write-index = 它的日志索引是 { $index }。
caption-write-failed = { $write } 未写入。
caption-write-not-swapped = 它的条目已提交，但键的值与预期不符。
caption-write-error = 原因：{ $reason }
caption-write-gave-up = 客户端没能及时找到 Leader，已放弃。
caption-write-unknown = { $write } 的结果未知。
caption-write-may-commit = 客户端没有收到明确的回复，这次写入可能生效，也可能不生效。
caption-write-lost = { $write } 在有损恢复中丢失了。

## Results of actions

caption-action = 你{ $what }。
caption-replay = 回放：你{ $what }。
caption-pending = 正在等待结果…
caption-paused = 按播放以完成请求。
caption-failed = 请求未成功。
caption-crashed = { $store } 宕机了。
caption-lost-memory = { $store } 只保留了磁盘上的内容。
caption-restarted = { $store } 已从磁盘重启。
caption-commit-lost = { $store } 最新的提交索引只在内存中，所以日志显示为虚线，直到 Leader 再次确认。
caption-partitioned = 网络已分区：{ $groups }。
caption-healed = 网络已恢复。
caption-store-added = 一个新的空节点已启动。
caption-store-not-member = 它还不参与投票。在“成员”中添加它，它才会有副本。
caption-deposed = { $store } 不再是 Leader。
caption-overwritten = { $store } 从索引 { $index } 起的条目被 Leader 的日志覆盖。
caption-caught-up = { $store } 的提交索引从 { $from } 追到了 { $to }。
caption-installed = { $store } 安装了索引 { $index } 处的快照。
caption-snapshot-replaced = Leader 数据的副本替换了它自己的数据和日志。
caption-snapshot-usual = 通常，只有 Follower 需要的日志已被压缩时，Leader 才发送快照。
caption-compacted = { $store } 把日志压缩到了索引 { $index }。
caption-compact-entry = 该请求是一条日志，因此其他副本也会压缩。
caption-discarded = { $rows ->
        [0] 这些条目已被丢弃，
       *[other] 删除了 { $rows } 行日志，
    }因为数据已包含它们的效果。
caption-rows = { $store } 磁盘上的行：{ $counts }。
caption-voter-added = { $store } 现在是投票者。
caption-voter-removed = { $store } 不再是投票者。
caption-voters = { $region } 的投票者从 { $old } 变为 { $new }，多数派现在是 { $quorum } 个。
caption-recovered = { $region } 已被强制恢复。
caption-recovery-report = 检查面板列出了后果。

## Regions

caption-split = { $region } 分裂为 { $region } 和 { $new }。
caption-split-ranges = { $region } 的键范围：{ $left }；{ $new } 的键范围：{ $right }。
caption-was-split = { $region } 的键范围刚由分裂产生。
caption-independent-regions = 每个 Region 都有自己的日志，并选举自己的 Leader。
caption-frozen = { $region } 正在合并到 { $target }，期间被冻结。
caption-prepare-entry = 它已应用 PrepareMerge，因此在合并结束前拒绝写入。
caption-merged = { $region } 已合并到 { $target }。
caption-merged-range = { $target } 现在的键范围：{ $range }。
caption-took-over = { $region } 接管了左侧相邻 Region 的键。
caption-rolled-back = { $region } 的合并已回滚。
caption-rollback-entry = 它已应用 RollbackMerge，重新接受写入。
caption-joint = 正在通过联合共识变更投票者。
caption-joint-rule = 每个决定都同时需要旧投票者（{ $old }）和新投票者（{ $new }）的多数派。
caption-members-changed = { $region } 的成员已变更。
caption-members = 现在的成员是 { $stores }。
caption-destroyed = { $store } 销毁了它的 { $region } 副本。
caption-not-member = { $store } 已不是该 Region 的成员。
caption-scheduler-destroyed = 调度器让 { $store } 销毁了它的 { $region } 副本。
caption-scheduler-adds = 调度器请求在 { $store } 上添加 { $region } 的副本。
caption-scheduler-removes = 调度器请求把 { $store } 移出 { $region }。
caption-scheduler-transfers = 调度器请求由 { $store } 担任 { $region } 的 Leader。
caption-scheduler-role = 它通过向 Leader 发送命令来补齐副本、均衡各节点。
caption-authored = { $text }


shown-bug-off = 同样的步骤，去掉缺陷
shown-bug-on = 同样的步骤，带上缺陷
shown-bug-schedule = 换一种时序再找一次
shown-bug-look = 看 { $store }。
shown-bug-is-off = 同样的步骤，没有缺陷。

outage-permanent = { $region } 已失去多数派，无法自行恢复。
outage-disks-lost = { $stores } 上的数据已丢失。选举 Leader 和替换投票成员都需要多数派。
outage-temporary = { $region } 没有多数派。
outage-stores-down = 未运行：{ $stores }。重启节点即可继续服务，不会丢失数据。
outage-survivor = 有损恢复将以 { $store } 的日志为准。
outage-others = 其他没有多数派的 Region：{ $count } 个。
