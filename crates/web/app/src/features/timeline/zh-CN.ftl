timeline-title = 时间线
timeline-view = 时间线的视图
timeline-aria = 各节点的角色随时间的变化
timeline-leads = 任期 { $term } · { $store } 是 Leader
timeline-back = 更早
timeline-smaller = 缩小
timeline-larger = 放大
timeline-live = 实时
timeline-end = 结尾
timeline-filter = 按消息类型筛选
timeline-all-messages = 所有消息
timeline-too-fast = 淡色：消息太多，无法全部显示

timeline-bar-leader = 任期 { $term } 的 Leader
timeline-bar-candidate = 任期 { $term } 的 Candidate
timeline-bar-pre-candidate = 任期 { $term } 的 Pre-candidate
timeline-bar-follower = 任期 { $term } 的 Follower
timeline-bar-learner = 任期 { $term } 的 Learner
timeline-bar-absent = 没有该 Region 的副本
timeline-bar-unknown = 未知：事件太多，未能记录
timeline-bar-paused = 已暂停
timeline-bar-starting = 启动中
timeline-bar-down = 已宕机

load-rate-name = 吞吐量
load-latency-name = p99、p50 延迟（对数）
load-batch-name = 批大小
load-rate = 吞吐量：每秒得到确认的操作数
load-p99 = p99 延迟：99% 的操作不超过此时长。对数刻度，从 1 ms 到 4 s。
load-p50 = p50 延迟：一半的操作不超过此时长。对数刻度，从 1 ms 到 4 s。
load-batch = 批大小：每次磁盘写入包含的日志条目数
load-backpressure = 背压：未完成的请求过多
load-overloaded = 这台电脑跟不上：请降低每秒操作数

picture-title = 用于幻灯片的图片
picture-stage = 集群
picture-logs = 日志
picture-timeline = 时间线
