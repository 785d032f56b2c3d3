embed-summary = { $stores } 个节点，{ $regions } 个 Region
embed-goal-reached = 已达成目标
embed-goal-missed = 未达成目标
embed-open-full = 完整打开
