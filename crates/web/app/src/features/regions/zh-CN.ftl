regions-label = 按键排序的 Region。按 Enter 分裂选中的 Region。
regions-menu = Region 菜单
regions-description = { $region }，键：{ $range }，{ $status }，epoch { $epoch }
regions-range = { $start } 到 { $end }
regions-range-first = 开头到 { $end }
regions-range-last = { $start } 到末尾
regions-leader = Leader { $store }
regions-no-leader = 无 Leader
regions-no-quorum = 无多数派
regions-frozen = 已冻结
regions-epoch = epoch { $epoch }
regions-learners = Learner { $stores }
regions-size-limit = Region 达到 { $size } 时会自动分裂。
regions-split-at = 在 { $key } 处分裂
regions-merge = 合并这两个 Region
split-intro = Region 是一段键范围，拥有自己的 Raft 组。分裂会把范围的后一部分交给新的 Region。
split-key-label = 新 Region 的第一个键
split-new-region = 新 Region
split-keys = 键：{ $keys }
split-no-keys = 没有键
split-key-count = { $count } 个键

region-all-keys = 所有键
region-here = 此节点上的 { $region }
region-lead = 把 Leader 转移到这里
region-campaign = 发起选举
region-snapshot = 快照
region-compact = 压缩日志
region-membership = 成员变更
region-split = 分裂
region-recover = 有损恢复…
# What a click or a replay brings up
region-add = 添加 Peer
region-remove = 移除 Peer
region-move-from = 迁走 Peer…
region-move = 把 Peer 迁移到
region-voters-change = 更改投票成员（联合共识）
region-merge = 与相邻 Region 合并
region-cancel = 取消调度器的 Operator


