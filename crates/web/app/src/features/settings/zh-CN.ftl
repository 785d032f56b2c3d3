

menu-is-down = 节点未运行
menu-is-up = 节点正在运行
menu-no-partition = 现在没有网络分区
menu-not-open = 集群尚未打开
menu-new-cluster = 新建集群
menu-download-recording = 下载录制
menu-download-disks = 下载磁盘

settings-title = 设置
settings-live-explained = 离开输入框后，更改立即生效，并会记入录制。
settings-projector = 更大的字和更粗的线，适合投影
settings-in-force = 当前：{ $value }
settings-stores = 节点数
settings-preset = 预设
settings-seed = 种子
    .help = 相同的种子和操作产生相同的运行。
settings-tick-ms = Raft tick
    .help = Raft 以 tick 计时，下面的超时都以它为单位。
settings-heartbeat-ticks = 心跳间隔
    .help = Leader 每隔多久发送心跳。
settings-election-ticks = 最短选举超时
    .help = Follower 超过这段时间没有收到 Leader 的消息，就发起选举。实际超时还会加上一段随机时间，最多与它等长。
settings-latency-ms-min = 最短延迟
    .help = 消息从发送到收到的最短时间。
settings-latency-ms-max = 最长延迟
    .help = 消息从发送到收到的最长时间。
settings-latency-shape = 延迟分布
    .help = 延迟在最短与最长之间如何分布。
settings-loss-permille = 丢失的消息
    .help = 每 1000 条消息中丢失的条数。
settings-duplicate-permille = 重复的消息
    .help = 每 1000 条消息中重复送达的条数。
settings-reorder-permille = 乱序的消息
    .help = 每 1000 条消息中晚于后续消息到达的条数。
settings-bytes-per-ms = 链路带宽；0 为不限
    .help = 链路越慢，大消息耗时越长。
settings-disk-ms-min = 最短写盘时间
    .help = 写入落盘的最短时间。
settings-disk-ms-max = 最长写盘时间
    .help = 写入落盘的最长时间。
settings-client-timeout-ms = 客户端超时
    .help = 超时之后，客户端无法知道写入是否生效。
settings-scheduler = 调度器
    .help = 像 TiKV 的 PD 那样在节点间安排 Region，分裂需要它。
settings-replicas = 每个 Region 的副本数
    .help = 多少个节点拥有一个 Region 的数据。
settings-log-gc-entries = 日志超过多少个条目后压缩；0 为从不
    .help = 即 TinyKV 的 RaftLogGcCountLimit。需要更早日志的 Follower 会收到快照。
settings-max-raft-state-bytes = 自己的日志超过多少字节后压缩；0 为从不
    .help = 即 MIT 的 maxraftstate，仅在每个 Peer 自行压缩时有效。
settings-region-max-bytes = Region 超过多少字节后分裂；0 为从不
    .help = 超过此大小的 Region 会一分为二。
settings-merge-max-bytes = 合计不超过多少字节时合并；0 为从不
    .help = 调度器会合并合计不超过此大小的相邻 Region。
settings-split-merge-interval-ms = 合并前的等待时间
    .help = Region 分裂或合并后，这段时间内不会自动合并。
settings-region-split-bytes = Region 分裂大小
    .help = 分裂后留在第一部分的数据量。
settings-split-check-ticks = 检查大小的间隔
    .help = Leader 每隔多久测量一次 Region 的大小。
settings-region-heartbeat-ticks = Region 心跳间隔
    .help = Leader 每隔多久向调度器报告 Region。
settings-store-heartbeat-ticks = 节点心跳间隔
    .help = 节点每隔多久向调度器报告。
settings-hibernate-above = Region 超过多少个时，空闲的进入休眠；0 为从不
    .help = 节点上的 Region 超过此数后，空闲的会停止心跳。
settings-read-mode = 读的方式
    .help = Leader 处理读请求前，如何确认自己仍是 Leader。
settings-sessions = 客户端会话
    .help = 客户端为写入编号，重试只生效一次。
settings-no-op-on-election = 新 Leader 追加 no-op 条目
    .help = 之前任期的条目随之提交。见 Raft 博士论文 6.4。
settings-heartbeat-as-append = 心跳是空的 Append
    .help = 它们同时核对日志，也能携带提交索引。
settings-pre-vote = 预投票（Pre-Vote）
    .help = 节点先询问自己能否当选，再发起选举。见 Raft 博士论文 9.6。
settings-check-quorum = 失去多数派的 Leader 退位
    .help = 一个选举超时内没有收到多数派的响应，它就退位。
settings-step-down-on-removal = 被移除的 Leader 退位
    .help = 移除它的变更一提交，它就退位。
settings-fixed-membership = 成员固定
    .help = 没有节点加入或离开 Region。
settings-own-compaction = 每个 Peer 压缩自己的日志
    .help = 如 MIT 课程所要求；否则由 Leader 为所有 Peer 决定。
settings-empty-log-at-start = 从任期 0 和空日志开始
    .help = 如论文所述；TinyKV 从任期 5、索引 5 开始。
settings-balance-region = 均衡 Region
    .help = 调度器让各节点的 Region 数量趋于相同。
settings-balance-leader = 均衡 Leader
    .help = 调度器让各节点的 Leader 数量趋于相同。
settings-repair = 替换丢失的副本
    .help = 调度器会在其他节点上重建它们。
settings-via-learner = 新副本先作为 Learner
    .help = 追上日志后才有投票权。副本修复和均衡始终先添加 Learner。
settings-store-down-ms = 节点失联超时
    .help = 超过这段时间没有心跳，它的副本就可以被替换。
settings-snapshot-chunk-bytes = 快照分块大小
    .help = 快照按此大小分块发送。
settings-cluster = 集群
settings-cluster-title = 集群设置
settings-others = 其他设置只能在新建集群时选择。
settings-cancel = 取消
settings-invalid = 请先更正无效的设置。
settings-invalid-name = 不能使用这个名称。请换一个，或者留空。

shortcuts-title = 快捷键

docs-link = 文档（英文）

setting-error-unknown = 没有设置项“{ $setting }”。
setting-error-not-a-number = { $setting }：“{ $text }”不是整数。
setting-error-no-such-choice = { $setting }：“{ $text }”不在 { $choices } 之中。
setting-error-out-of-range = { $setting }：{ $value } 不在 { $min } 到 { $max } 之间。
setting-error-order = 与 { $larger } 相比，{ $smaller } 太大。

open-newer = 本页不是最新版本：{ $reason }。
open-older = 本页已更新：{ $reason }。可以下载它的数据，或新建集群。
open-corrupt = 保存的数据无法读取：{ $reason }
open-browser = 浏览器错误：{ $reason }
open-file-title = 打开文件

preset-raft = 与 Raft 论文一样，从任期 0 和空日志开始。其余与 TinyKV 相同。
preset-tinykv = 新 Leader 先追加一个 no-op 条目。Region 可以分裂和迁移。日志从任期 5、索引 5 开始，这样新副本总是先收到快照。
preset-mit6824 = 新 Leader 不追加 no-op 条目。成员固定，客户端有会话。
preset-etcd = 选举之前，节点先询问自己能否当选。失去多数派的 Leader 会退位。
preset-name-raft = Raft 论文
preset-name-tinykv = TinyKV
preset-name-mit6824 = MIT 6.5840（6.824）
preset-name-etcd = etcd

group-links = 链路
group-disk = 磁盘
group-clock = 时钟
group-crash-later = 计划宕机
group-machine = 下线
group-network = 网络
group-disks = 磁盘
group-disks-holds = 一次写入需要 { $min }–{ $max } ms
group-elections = 选举
group-elections-holds = { $min }–{ $max } ms 没有收到 Leader 的消息就发起
group-log = 日志与快照
group-log-holds = 超过 { $entries } 条后压缩
group-log-holds-own = 每个 Peer 超过 { $bytes } B 后压缩
group-log-never = 从不压缩
group-regions = Region 与调度器
group-regions-everywhere = 每个节点一个副本
group-regions-holds = 每个 Region { $replicas } 个副本
group-clients = 客户端
group-clients-holds = { $seconds } 秒超时
group-run = 随机性
group-run-holds = 种子 { $seed }
group-network-holds = { $min }–{ $max } ms，{ $loss ->
    [0] 不丢消息
   *[other] 丢失 { $loss } ‰
}

unit-ticks = tick
unit-bytes = 字节
unit-entries = 个
unit-bytes-per-ms = B/ms

dialog-more = 更多设置
dialog-start = 启动
dialog-wipe-and-start = 清空并启动
dialog-keep = 在此浏览器中保留当前集群
dialog-separate = 作为另一个集群打开
dialog-name = 名称
dialog-name-help = 网址中带有此名称，便于再次打开。
dialog-stores-down = { $down ->
    [0] 所有节点都运行时才能工作。
   *[other] { $down } 个节点宕机时仍能工作。
}

choice-off = 关
choice-on = 开
choice-preset = 按预设
choice-log = 经过日志
choice-read-index = ReadIndex
choice-lease = Leader 租约
choice-uniform = 均匀
choice-long-tail = 多数短，少数长

key-letters = 字母、数字和符号用作快捷键
key-pick = 选择节点
key-partition = 按所划的线分区
key-region = 上一个或下一个 Region
key-message = 下一个途中的消息；加 Shift 为上一个
key-message-deliver = 立即送达该消息
key-message-double = 复制它
key-message-drop = 丢弃它
key-close = 关闭、取消、回到选择
key-mouse = 双击节点可让它宕机或重启；右键或长按打开它的菜单。
key-present = 演示视图（演讲、投影）
key-present-steps = 上一个或下一个事件（演示视图中）
