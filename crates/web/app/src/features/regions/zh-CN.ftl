region-all-keys = 所有键
region-voters = { $voters } 个投票者，多数派 { $quorum }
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

ruler-title = 键空间
ruler-label = 按键排序的 Region。按 Enter 分裂。
ruler-menu = Region 菜单
ruler-count = { $count } 个 Region
ruler-limit = 上限 { $size }
ruler-region = { $region }，键从 { $start } 到 { $end }，Leader { $leader }，epoch { $epoch }
ruler-no-leader = 无 Leader
ruler-split = 点击以分裂
ruler-merge = 合并这两个 Region

regions-led = 共 { $regions } 个，{ $leads } 个是 Leader
