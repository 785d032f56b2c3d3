hand-in = 提交
hand-in-text = 把这个链接发给老师。它包含你在这里做过的全部操作，不会上传任何内容。

held-answer = 等待 { $store } 响应
held-disk = 等待 { $store } 的磁盘
held-load = 等待 { $store } 加载

stage-label = 集群
stage-summary = { $stores } 个节点，{ $down ->
    [0] 全部运行中。
   *[other] { $down } 个未运行。
}
stage-leader = { $store } 是任期 { $term } 的 Leader。
stage-no-leader = 当前没有 Leader。
stage-cut = 网络被分成 { $groups } 组。
stage-writes = 每次写入都先到 Leader
stage-writes-more = { $voters } 块磁盘中有 { $quorum } 块存下它，写入就成功。
stage-waits = 没有 Leader，就无法写入
stage-waits-more = 在 { $voters } 票中获得 { $quorum } 票的节点会成为 Leader。

store-term = ，任期 { $term }
store-card-last = 末尾
store-card-commit = 提交
store-card-writes = 写 { $rate } 次/秒
store-card-disk-full = 磁盘已满
store-card-slow-clock = 时钟慢
store-card-fast-clock = 时钟快
store-card-crash-planned = 将宕机
store-card-crash-vote = 投票时将宕机
store-card-crash-append = 追加时将宕机
store-card-crash-snapshot = 快照中将宕机

role-none = 无 Peer
role-leader = Leader
role-follower = Follower
role-pre-candidate = Pre-Candidate
role-candidate = Candidate
role-learner = Learner

legend-flow = 持续流量
legend-others = 其他 Region

gauge-committed = 已提交
gauge-starting = 节点启动中
gauge-holders = 已落盘 { $holders }/{ $voters }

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
message-entry = 条目 { $index }
message-entries = 条目 { $first }–{ $last }
message-matched = 日志匹配到 { $index }
message-rejected = 日志不匹配
message-commit = 提交 { $index }
message-nth-chunk = 第 { $nth } 块
message-times = 发出 { $sent }，到达 { $due }

tool-select = 选择
tool-partition = 网络分区
tool-heal = 恢复网络

island-name = 组 { $letter }

partition-hint = 点击其中一侧的节点，或在两侧之间划一条线。
partition-apply = 分区
partition-one-way = 单向
partition-one-way-explained = 所选节点仍能收到消息，但发出的消息会丢失。
partition-cancel = 取消
partition-release = 松开即切断 { $links } 条链路
partition-release-one-way = 单向
partition-release-cancel = 取消

link-slow = 减慢消息
link-lossy = 丢失消息
link-one-way = 单向
link-usual = 与设置相同
link-latency = 延迟
link-loss = 丢失
link-reorder = 乱序
link-bandwidth = 带宽（KB/s）
link-lost = 丢失 { $share }
link-disordered = 乱序 { $share }
link-clogged = 堵塞

links-title = 链路
links-of = { $store } 的全部

lab-hand-label = 你的服务器
lab-hand-command = 命令
lab-hand-broken = { $store } 违反了规则：{ $rule }
