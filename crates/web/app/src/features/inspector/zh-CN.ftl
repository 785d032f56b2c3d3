inspector-label = 检查器
inspector-empty = 选择一个节点，查看它的内部。
inspector-peer = peer { $peer }
inspector-no-peer = 此节点上没有 { $region } 的 Peer。
inspector-last-said = 这是它最后已知的状态。
inspector-disk-left = 它的磁盘仍可读取。

heading-store = 节点
heading-region = Region
heading-regions = Region
heading-apply = 应用状态
heading-peer = Peer 状态
heading-progress = 复制进度
heading-votes = 任期 { $term } 的选票
heading-pre-votes = 任期 { $term } 的预投票
heading-hashes = 哈希
heading-disk = 磁盘
heading-states = 磁盘上的状态
heading-rows = 磁盘上的行
heading-data = 键与值
heading-changes = 操作之后的变化

field-range = 键
field-generation = epoch generation
field-conf-ver = epoch conf_ver
field-version = epoch version
field-voters = 投票者
field-learners = Learner
field-outgoing = 旧配置的投票者
field-term = 任期
field-vote = 投票给
field-role = 角色
field-leader = Leader
field-commit = 已提交
field-applied = 已应用
field-last = 末尾
field-persisted = 已落盘
field-truncated = 截断于
field-flushed = 应用已落盘
field-snapshot = 快照
field-heartbeat = 心跳
field-election = 选举
field-peer = peer
field-of-ticks = / { $ticks } tick
field-on-disk = 已落盘
field-merge = 合并
field-life = 状态
field-incarnation = 启动次数
field-now = 时钟
field-written = 已发起写入
field-durable = 已完成写入
field-tick = tick
field-state-hash = 内存
field-conductor-hash = 引擎
field-run-hash = 运行
field-event = 事件
field-last-on-disk = 日志已落盘
field-rows = 行数

progress-self = 自己
progress-level = 已全部确认
progress-silent = { $seconds } 秒无响应
progress-unknown = 未知
progress-behind = 落后 { $count } 条
progress-quorum = 多数派 { $quorum }/{ $voters }
progress-none = { $store } 没有进展
progress-peer = { $store } 是 { $region } 的成员，但 { $seconds } 秒以来还没有 Peer。
progress-snapshot = { $store } 上的 { $region } 已等待快照 { $seconds } 秒。
progress-snapshot-sent = { $store } 上的 { $region } 已等待快照 { $seconds } 秒。Leader 已发送 { $snapshots } 次，但 { $store } 没有使用。
progress-entries = { $store } 上的 { $region } 已经 { $seconds } 秒没有收到已提交的条目。

vote-self = 自己
vote-granted = 同意
vote-refused = 拒绝
vote-would-grant = 会同意
vote-would-refuse = 会拒绝
vote-silent = 尚无响应

votes-needed = 需要 { $quorum }/{ $voters }

column-store = 节点
column-state = 状态
column-index = 索引
column-term = 任期
column-entry = 内容
column-held = 副本
column-key = 键
column-meaning = 含义
column-bytes = 字节
column-value = 值

rows-counts = 删除 { $deleted }，新增 { $added }，修改 { $changed }
rows-more = 另有 { $count } 行
rows-note = 键与 TinyKV 相同

row-deleted = 已删除
row-added = 已新增
row-changed = 已修改

data-note = 已应用 { $index }
data-empty = 还没有键。
data-more = 共 { $all } 对，显示前 { $shown } 对。

query-no-such-store = 没有 { $store }。
query-silent = { $store } 没有响应。
query-disk = 无法读取磁盘：{ $reason }
