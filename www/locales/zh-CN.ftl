# Leader、Follower、Candidate、Learner、Region、Peer 保留英文，其余全部翻译。

brand-name = Raft Playground
embed-summary = { $stores } 个节点，{ $regions } 个 Region
embed-goal-reached = 已达成目标
embed-goal-missed = 未达成目标
hand-in = 提交
exercise-goal = 目标：{ $goal }
exercise-leave = 退出练习
embed-open-full = 完整打开
close = 关闭
nobody = 无

# 顶栏

transport-label = 时间
transport-play = 播放
transport-pause = 暂停
transport-step = 前进一个事件
speed-label = 速度
clock-virtual = 虚拟时间（秒）
held-answer = 等待 { $store } 响应
held-disk = 等待 { $store } 的磁盘
held-load = 等待 { $store } 加载
live-running = 实时
live-replay = 重放
live-paused = 已暂停
live-loading = 加载中
live-off = 已停止
language-label = 语言
theme-auto = 跟随系统
theme-light = 浅色
theme-dark = 深色

# 集群

stage-label = 集群
stage-summary = { $stores } 个节点，{ $down ->
    [0] 全部运行中。
   *[other] { $down } 个未运行。
}
stage-leader = { $store } 是任期 { $term } 的 Leader。
stage-no-leader = 当前没有 Leader。
stage-cut = 网络被分成 { $groups } 组。
store-term = ，任期 { $term }
region-all-keys = 所有键
region-voters = { $voters } 个投票者，多数派 { $quorum }
role-none = 无 Peer
legend-flow = 持续流量
legend-others = 其他 Region
ruler-title = 键空间
ruler-label = 按键排序的 Region。按 Enter 分裂。
ruler-menu = Region 菜单
ruler-count = { $count } 个 Region
ruler-limit = 上限 { $size }
ruler-region = { $region }，键从 { $start } 到 { $end }，Leader { $leader }，epoch { $epoch }
ruler-no-leader = 无 Leader
ruler-split = 点击以分裂
scheduler-title = 调度器
scheduler-name = 调度器
scheduler-none = 无
scheduler-menu = 调度器菜单
scheduler-cut = 已隔离
scheduler-balances = 均衡中
store-card-last = 末尾
store-card-commit = 提交
store-card-writes = 写 { $rate } 次/秒
store-card-disk-full = 磁盘已满
store-card-slow-clock = 时钟慢
store-card-fast-clock = 时钟快
disks-memory = 仅内存
disks-real = 真实磁盘
disks-simulated = 模拟
disks-recording = 录制
gauge-committed = 已提交
gauge-starting = 节点启动中
gauge-holders = 已落盘 { $holders }/{ $voters }
role-leader = Leader
role-follower = Follower
role-pre-candidate = Pre-Candidate
role-candidate = Candidate
role-learner = Learner
life-starting = 启动中
life-up = 运行中
life-late = 响应慢
life-paused = 已暂停
life-crashed = 已宕机
life-stopped = 已停止
message-append = Append
message-append-response = Append 响应
message-heartbeat = 心跳
message-heartbeat-response = 心跳响应
message-pre-vote = 预投票
message-pre-vote-response = 预投票响应
message-request-vote = 投票
message-request-vote-response = 投票响应
message-snapshot = 快照
message-timeout-now = 发起选举
message-transfer-leader = 转移 Leader
message-read-index = ReadIndex
message-read-index-response = ReadIndex 响应
message-tombstone = 移除通知
message-chunk-request = 快照分块请求
message-chunk = 快照分块
message-chunk-refused = 快照分块被拒绝
message-hibernate-request = 休眠请求
message-hibernate-response = 休眠响应
message-wake-up = 唤醒
message-merge = 合并
message-yes = 同意
message-no = 拒绝
message-now = 选举
tools-label = 操作
tool-select = 选择
tool-partition = 网络分区
tool-heal = 恢复网络
island-name = 组 { $letter }
fate-quorum = 有多数派 · { $votes }/{ $voters } 票
fate-no-quorum = 无多数派 · { $votes }/{ $voters } 票
fate-quorum-short = 有多数派
fate-no-quorum-short = 无多数派
fate-keeps-leader = { $store } 仍是 Leader · { $votes }/{ $voters } 票

# 对节点的操作

action-crash = 宕机
action-start = 重启
action-isolate = 隔离
action-rows = 查看磁盘
action-pause = 暂停
action-resume = 继续
action-inject-bug = 注入缺陷…
action-links = 延迟、丢包与带宽…
action-add-store = 添加节点
action-remove-store = 移除节点…
action-real-disks = 在真实磁盘上运行…
action-reset = 重置集群…
action-reset-as-asked = 用这些设置重置…
commands-store = 对 { $store } 的操作
commands-more = 更多
menu-is-down = 节点未运行
menu-is-up = 节点正在运行
menu-no-partition = 现在没有网络分区
menu-not-open = 集群尚未打开
region-here = 此节点上的 { $region }
region-lead = 把 Leader 转移到这里
region-campaign = 发起选举
region-snapshot = 快照
region-compact = 压缩日志
region-membership = 成员变更
region-split = 分裂
menu-new-cluster = 新建集群

# 客户端

dock-label = 时间线、客户端、事件与日志
dock-fold = 收起面板
dock-open = 展开面板
client-title = 客户端
client-sub = 每次写入都经过日志
client-key-hint = 键
client-value-hint = 值
client-expected-hint = 旧值
client-end-hint = 结束键
client-limit-hint = 上限
client-put = 写入
client-compare-and-set = 比较并写入
client-append = 追加
client-default-family-only = 只能用于列族 default
client-get = 读取
client-delete = 删除
client-scan = 扫描
client-family = 列族
client-via = 发送给 Leader 或某个节点
client-via-leader = 发给 Leader
client-via-store = 发给 { $store }
client-replica = 读取和扫描所用的副本与一致性
client-leader-read = Leader 读
client-follower-read = { $store } 上的 Follower Read
client-stale-read = { $store } 上的 Stale Read
operations-label = 操作，最新的在前
operations-empty = 还没有操作。先写入一个键，再读取它。

# 事件

feed-title = 事件
feed-empty = 没有事件

# 时间线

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
why-ask = 为什么？
why-label = 为什么会这样？
run-label = 这次运行展示什么
share-open = 分享
share-title = 分享这一刻

# 日志

log-title = 日志
log-terms = { $region } 的任期
log-values = { $region } 的任期和值
log-committed = 已提交
log-not-committed = 未提交
log-match = match
log-next = next
log-before = 之前
log-compacted = 已压缩到 { $index }，由快照代替
log-earlier = 更早的条目，到 { $index } 为止
log-empty = 还没有数据
log-aria = 各节点的日志条目 { $first } 到 { $last }
entry-normal = 命令
entry-compact = 压缩日志到 { $index }
entry-split = 在 { $key } 处分裂，新 Region { $region }
entry-no-op = no-op
entry-conf-change = 成员变更

# 检查器

inspector-label = 检查器
inspector-empty = 选择一个节点，查看它的内部。
inspector-peer = peer { $peer }
tab-store = 节点
tab-raft = Raft
tab-log = 日志
tab-storage = 存储
tab-data = 数据
heading-store = 节点
heading-region = Region
inspector-no-peer = 此节点上没有 { $region } 的 Peer。
inspector-last-said = 这是它最后已知的状态。
inspector-disk-left = 它的磁盘仍可读取。
heading-regions = Region
heading-apply = 应用状态
regions-led = 共 { $regions } 个，{ $leads } 个是 Leader
field-range = 键
field-generation = epoch generation
field-conf-ver = epoch conf_ver
field-version = epoch version
field-voters = 投票者
field-learners = Learner
field-outgoing = 旧配置的投票者
heading-peer = Peer 状态
heading-progress = 复制进度
heading-votes = 任期 { $term } 的选票
heading-pre-votes = 任期 { $term } 的预投票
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
snapshot-idle = 空闲
snapshot-generating = 生成中
snapshot-sending = 发送中；分块：{ $of }，接收方：{ $done }
snapshot-receiving = 接收中：{ $done }/{ $of } 个分块
snapshot-applying = 应用中：{ $done }/{ $of } 个键
field-heartbeat = 心跳
field-election = 选举
field-peer = peer
field-of-ticks = / { $ticks } tick
field-on-disk = 已落盘
progress-self = 自己
progress-level = 已全部确认
progress-silent = { $seconds } 秒无响应
progress-unknown = 未知
progress-behind = 落后 { $count } 条
progress-quorum = 多数派 { $quorum }/{ $voters }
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
log-truncated = 已压缩到索引 { $index }，任期 { $term }。

# 状态条

status-label = 运行状态
status-yours = 你：
status-yours-last = 你最近的 { $count } 次：
status-workload = 负载：
status-in-flight = 在途
status-event = 事件
status-segment = 第 { $segment } 段
status-seed = 种子
status-hash = 哈希
status-hash-explained = 迄今运行的哈希：

# 窄屏

panels-label = 面板
panel-inspect = 检查

# 设置

settings-title = 设置

# 按键

shortcuts-title = 快捷键
docs-link = 文档（英文）
describe-title = 用文字描述此刻

# 意外情况

banner-memory = 浏览器不允许本页保存数据，因此磁盘只在内存中。
banner-memory-more = 宕机与重启仍然可用，但关闭标签页会删除一切。
banner-settings = 此集群已经存在，仍使用原来的设置。
banner-settings-more = 网址要求的是另一些设置。
banner-setting = { $setting }：要求 { $asked }，当前为 { $now }
banner-beside = 打开另一个集群
banner-keep = 保留此集群
banner-change = 修改设置
banner-full = 浏览器的存储空间已满。
banner-full-real = 有空间之前，写入会一直等待。
banner-full-memory = 可以查看全部内容，但关闭标签页后，所做的改动会丢失。
banner-retry = 重试
banner-save = 下载磁盘
banner-delete = 删除 { $cluster }…
banner-delete-yes = 删除 { $cluster } 及其全部数据
banner-stopped = 时间已暂停，因为违反了不变量：{ $name }。
banner-stopped-more = 继续之前，没有节点会响应。
banner-why = 详情
blocked-elsewhere = 此集群已在另一个标签页中打开
blocked-elsewhere-text = 接管后，它的节点会在那里停止，并用同样的磁盘在这里启动。
blocked-take-over = 接管
blocked-taken-over = 此集群已被另一个标签页接管
blocked-taken-over-text = 它的节点现在用同样的磁盘在那里运行。没有丢失任何数据。
blocked-take-back = 在这里重新打开
blocked-wrong-build = 页面与引擎的版本不一致
blocked-wrong-build-text = 页面打开期间发布了新版本。请重新加载。
blocked-reload = 重新加载
blocked-died = 引擎崩溃了
blocked-died-text = 所有节点随之停止，但磁盘完好。重启即可继续。
blocked-died-unsaved = 所有节点已停止，内存中的磁盘已丢失。重启即可再次运行集群。
blocked-restart = 重启
blocked-cannot-open = 无法打开此集群
blocked-cannot-open-text = 它的磁盘没有改动。
blocked-new = 新建集群
blocked-bad-url = 网址中的设置无效
blocked-bad-url-text = 没有启动集群。请改正网址，或使用默认设置。
blocked-plain = 使用默认设置
blocked-no-worker = 引擎没有启动
blocked-no-worker-text = 本页需要 Web Worker 和 WebAssembly。在沙箱 iframe 中，外层页面还必须允许跨域请求。
notice-refused = 引擎无法读取本页的消息：{ $reason }
notice-waits = 调度器需要等待：{ $why }。
notice-unreadable = 本页无法读取引擎的消息：{ $reason }
notice-not-allowed = 本页面不允许此操作。
notice-in-the-past = 过去无法更改。“从这里继续”会用这一刻创建集群。
notice-other-engine = 这是一个新集群。你用引擎 { $engine } 保存的集群仍在此浏览器中，但只有使用该引擎的版本才能打开。
notice-no-recording = 无法显示这次运行：{ $reason }。
notice-not-found = 这段运行中没有发生过。
notice-host = 宿主页面发送了无效请求：{ $reason }
notice-file = 无法使用此文件：{ $reason }
notice-ignored = 网址中的这些参数没有作用：{ $names }。

# 错误

misuse-no-such-store = 没有 { $store }。
misuse-not-running = { $store } 没有运行，请先重启它。
misuse-already-running = { $store } 已在运行。
misuse-not-down = { $store } 正在运行，请先让它宕机。
misuse-already-paused = { $store } 已经暂停。
misuse-not-paused = { $store } 没有暂停。
misuse-bad-rate = 时钟的速度须在正常速度的一半到两倍之间。
misuse-no-scheduler = 这个集群没有调度器。
misuse-no-id-left = 没有可用的节点编号了。
misuse-too-many-stores = 一个集群最多 { $limit } 个节点。请先移除一个。
misuse-last-store = { $store } 是最后一个节点。请先添加另一个。
misuse-bad-groups = 网络分区至少需要两组，且每个节点恰好属于一组。
misuse-too-long = 键或值有 { $bytes } 字节，太长；上限是 { $limit }。
misuse-no-such-link = { $store } 没有通向自己的链路。
misuse-no-such-message = 消息 { $message } 不在途中。
misuse-message-held = 消息 { $message } 已被拦截，请放行、丢弃或复制。
misuse-message-not-held = 消息 { $message } 没有被拦截。
misuse-message-doubled = 消息 { $message } 已有两份在途中。
misuse-bad-delay = 消息可推迟 1 到 { $limit } ms，不能是 { $ms }。
misuse-bad-batch = 一个批次有 1 到 { $limit } 项修改，不能是 { $changes } 项。
misuse-batch-too-long = 批次有 { $bytes } 字节，太长；上限是 { $limit }。
misuse-empty-key = 键至少需要一个字节。
misuse-not-live = { $setting } 只能在新集群中设置。
misuse-own-servers = 你自己的服务器不支持此操作。
misuse-run-ended = 这次运行已经结束。请回到之前的时刻，或重新开始。
misuse-names-new-ids = 新 Peer 和 Region 的 ID 由集群分配。只需指定节点。
misuse-bad-voters = 请至少选择一个投票成员，且每个节点只能出现一次。
misuse-fixed-membership = 这个集群的成员是固定的。请新建一个 fixed_membership 为 off 的集群。
misuse-under-lease = 读使用租约时，{ $setting } 不能改变。请新建一个以其他方式读的集群。
setting-error-unknown = 没有设置项“{ $setting }”。
setting-error-not-a-number = { $setting }：“{ $text }”不是整数。
setting-error-no-such-choice = { $setting }：“{ $text }”不在 { $choices } 之中。
setting-error-out-of-range = { $setting }：{ $value } 不在 { $min } 到 { $max } 之间。
setting-error-order = 与 { $larger } 相比，{ $smaller } 太大。
setup-bad-cluster = “{ $text }”不是有效的集群名。请用 1 到 64 个 a–z、0–9 和 -。
setup-bad-choice = { $name } 没有“{ $text }”这个值。可用的有：{ $choices }。
setup-twice = “{ $name }”出现了两次。
setup-without = “{ $name }”需要“{ $needed }”。
setup-not-embedded = “{ $name }”不能用于嵌入页面。请在 Playground 中打开该运行，并使用其“分享”链接。
setup-misspelt = 没有设置项“{ $name }”。是指“{ $meant }”吗？
open-newer = 本页不是最新版本：{ $reason }。
open-older = 本页已更新：{ $reason }。可以下载它的数据，或新建集群。
open-corrupt = 保存的数据无法读取：{ $reason }
open-browser = 浏览器错误：{ $reason }

# 检查

checks-label = 检查
checks-pass = 检查通过
checks-hold-short = 不变量成立
checks-hold = 不变量成立 · 检查了 { $count } 次
checks-begin = 尚未检查
checks-broken = 违反了：{ $name }
checks-explained = 检查节点报告、发送和写入的内容
history-none = 没有新的操作可检查
progress-none = { $store } 没有进展
history-yes = 线性一致 · { $count } 次操作
history-behind = 正在检查 { $count } 个事件
history-undecided = { $key } 未能判定
history-no = 非线性一致
history-unwatched = 历史未检查
history-explained = 是否有一个操作顺序能解释每个响应。统计集群打开以来你和负载的操作。
verdict-label = 检查结果

# 注入的缺陷

bugs-label = 注入的缺陷
bugs-correct = 无
misuse-no-such-bug = 没有名为“{ $rule }”的缺陷。

# 故障查找

open-file-title = 打开文件
open-file-more = 运行记录或场景文件
finder-title = 测试没通过
lab-offline = 无法加载这一页，它需要网络连接。
lab-title = 运行自己的 Raft
lab-more = 反复运行 6.824 或 TinyKV 的测试

# 欢迎

welcome-label = 欢迎
welcome-title = 标签页里的 Raft 集群
welcome-text = { $stores } 个节点保存同一份数据，有节点宕机也不受影响。
welcome-crash = { $store } 是 Leader，试试让它宕机。
welcome-crash-more = 其余 { $others } 个节点会选出新的 Leader。
welcome-finder-more = 查询报错及可能的原因

# 演示视图
present-action = { $who }{ $what }。
present-store = { $store } { $what }。
present-leads = { $store } 成为任期 { $term } 的 Leader，因为 { $voters } 投票给它。
present-list = { $rest } 和 { $last }

# 首屏

theme-label = 主题
slow = 过载：{ $reached }
slow-explained = 这台电脑跟不上：时间只能以 { $reached } 的速度前进，达不到 { $asked }。请降低速度或负载的每秒操作数。
stage-writes = 每次写入都先到 Leader
stage-writes-more = { $voters } 块磁盘中有 { $quorum } 块存下它，写入就成功。
stage-waits = 没有 Leader，就无法写入
stage-waits-more = 在 { $voters } 票中获得 { $quorum } 票的节点会成为 Leader。
command-details = 显示调度器和计数
command-fewer-details = 隐藏调度器和计数
command-region-menu = Region 菜单
command-theme = 切换主题

# 搜索

search-title = 搜索
search-hint = 搜索，或粘贴报错
search-open = 打开

# 更多事件

feed-by-store = 按节点筛选
feed-by-kind = 按类型筛选
feed-all-stores = 所有节点
feed-all-kinds = 所有事件

# 场景

scenarios-title = 场景
scenario-election = 选举
scenario-election-text = 五票中的三票使 S3 成为 Leader。S1 之前是 Leader，后来宕机；S3 最先发起选举。
scenario-election-next = 按播放：其他节点跟随 S3，S1 以 Follower 的身份回来。
scenario-split-vote = 选票瓜分
scenario-split-vote-text = 两个 Candidate 在五票中各得两票，所以这个任期没有 Leader。S2 和 S4 同时发起了选举。
scenario-split-vote-next = 按播放：一个节点随机等待一段时间，赢得更晚的任期。
scenario-minority = 网络分区
scenario-minority-text = S1 仍带领着两个节点，它的写入一直在等待。S4 带领另外三个节点，写入已完成。
scenario-minority-next = 按播放：网络恢复，S1 的条目被替换。
scenario-longest-log = 最长的日志
scenario-longest-log-text = S2 的日志最长，却无法当选。它的最后一个条目来自更早的任期，所以 S4 和 S5 拒绝投票给它。
scenario-longest-log-next = 按播放：S4 当选，S2 丢弃多出的部分。
scenario-figure-7 = 图 7
scenario-figure-7-text = S1 刚成为任期 8 的 Leader。S2 到 S7 的日志就是论文中的 (a) 到 (f)。
scenario-figure-7-next = 按播放：S1 让它们都和自己的日志一样。
scenario-figure-8 = 图 8
scenario-figure-8-text = 条目 7（juice）已在五块磁盘中的四块上，却没有提交。S1 是任期 8 的 Leader，只为自己任期的条目计算磁盘数。它还没有这样的条目：新 Leader 的空条目在这里被关掉了。
scenario-figure-8-next = 按播放：S5 回来，用 milk 替换 juice。或者从这里继续，写入任意内容：juice 也会随之提交。
scenario-joint = 联合共识
scenario-joint-text = 投票成员从 S1、S2、S3 变为 S3、S4、S5。变更完成之前，每个条目都需要两个多数派。条目 9 在全部旧成员上，但新成员中只有一个有它。
scenario-joint-next = 按播放：S4 和 S5 赶上，变更完成，新成员选出 Leader。
scenario-snapshot = 快照
scenario-snapshot-text = S3 停机期间日志被压缩了。它错过的条目已不存在，所以它收到一份快照。
scenario-snapshot-next = 按播放：S3 装入快照，日志从快照之后开始。
scenario-region-split = Region 分裂
scenario-region-split-text = 一个 Region 在键 m 处变成了两个，各有自己的日志和 Leader。
scenario-region-split-next = 按播放：两个 Region 各收到一次写入。
scenario-batching = 批处理
scenario-batching-text = 每次磁盘写入耗时 50 ms，所以每个节点每秒最多写盘 20 次。每秒 10 个操作时，大多数写入只包含一个条目。
scenario-batching-next = 按播放：负载升至每秒 2000 个操作。

# 运行到
until-menu = 运行到…

# 课程
lessons-title = 教程
lessons-paths = 从哪里开始
lessons-count = { $count } 课
lesson-label = 教程
lesson-leave = 离开教程
lesson-loading = 正在加载教程
lesson-failed = 无法显示这一课：{ $reason }
lesson-minutes = { $minutes } 分钟
lesson-steps = 步骤
lesson-step = 第 { $step } 步
lesson-preparing = 正在准备第 { $step } 步 …
lesson-predict = 你觉得会怎样？
lesson-prediction = 你的预测
lesson-do = 帮我完成
lesson-did = 已帮你完成
lesson-done = 这一步已完成
lesson-go-on = 下一步
lesson-late = 这一步的目标还没有达到。
lesson-again = 重新开始这一步
lesson-back = 上一步
lesson-next = 下一步
lesson-skip = 跳过
lesson-alone = 自己试试
lesson-after = 下一课：{ $title }
welcome-lessons-more = 互动课程，每课 5 到 8 分钟
