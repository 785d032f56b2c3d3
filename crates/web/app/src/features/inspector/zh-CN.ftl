inspector-label = 检查器
inspector-empty = 选择一个节点，查看它的内部。
inspector-no-peer = 此节点上没有 { $region } 的副本。
inspector-last-said = 这是它最后已知的状态。

heading-votes = 任期 { $term } 的选票
heading-pre-votes = 任期 { $term } 的预投票
heading-log-rows = 最新的日志条目
heading-rows = 磁盘上的行
heading-database = 数据库
heading-changes = 操作之后的变化
heading-pending = 进行中的事务
pending-note = 尚未写入磁盘

field-range = 键
field-conf-ver = epoch conf_ver
field-version = epoch version
field-voters = 投票者
field-learners = Learner
field-outgoing = 旧配置的投票者
field-term = 任期
field-vote = 投票给
field-role = 角色
field-leader = Leader
field-commit = 提交索引
field-applied = 应用索引
field-last = 最后索引
field-persisted = 已落盘
field-truncated = 截断于
field-flushed = 应用已落盘
field-snapshot = 快照
field-heartbeat = 心跳计时器
field-election = 选举计时器
field-peer = peer
field-merge = 合并
field-process = 状态
field-incarnation = 启动次数
field-now = 时钟
field-tick = tick
field-last-on-disk = 日志已落盘
field-rows = 行数

progress-silent = { $seconds } 秒无响应
progress-unknown = 未知
progress-match = match { $index } · next { $next }
progress-quorum = 多数派 { $quorum }/{ $voters }

vote-self = 自己
vote-granted = 同意
vote-refused = 拒绝
vote-would-grant = 会同意
vote-would-refuse = 会拒绝
vote-silent = 尚无响应

votes-needed = 需要 { $quorum }/{ $voters }

column-index = 索引
column-key = 键
column-meaning = 含义
column-bytes = 字节

rows-counts = 删除 { $deleted }，新增 { $added }，修改 { $changed }
rows-more = 另有 { $count } 行
rows-note = 键与 TinyKV 相同
disk-database = 要在浏览器中查看同样的行，请打开开发者工具，选择“应用”（Firefox 和 Safari 中为“存储”），再选择 IndexedDB 数据库 `{ $name }`。
disk-no-database = 这个磁盘在内存中。在完整的页面里，每个节点都有自己的 IndexedDB 数据库。

row-deleted = 已删除
row-added = 已新增
row-changed = 已修改

query-no-such-store = 没有 { $store }。
query-silent = { $store } 没有响应。
query-disk = 无法读取磁盘：{ $reason }

inspector-loading = 加载中…
inspector-unavailable = 此节点没有响应，但仍可读取它的磁盘。
inspector-region = Region { $region }
inspector-all-keys = 所有键
badge-worker = Web Worker
badge-worker-explained = { $store } 在独立的 Web Worker 中运行。
badge-indexeddb = IndexedDB
badge-indexeddb-explained = { $store } 写入独立的 IndexedDB 数据库，刷新页面后数据仍在。
badge-memory = 内存中
badge-memory-explained = { $store } 的磁盘保存在内存中，而不是 IndexedDB 中。
badge-simulated = 模拟
badge-simulated-explained = 此集群的所有节点都在同一个 Web Worker 中运行。
badge-recording = 录制
badge-recording-explained = 这是一次已录制运行的回放。
section-raft = Raft 详情
section-regions = Region
section-process = 进程
heading-followers = Follower
field-ticks = { $elapsed } / { $ticks } tick
field-transactions = 磁盘事务/秒
column-region = Region
column-applied = 已应用
