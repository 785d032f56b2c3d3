transport-label = 时间
transport-play = 播放
transport-pause = 暂停
transport-step = 前进一个事件

speed-label = 速度

clock-virtual = 虚拟时间（秒）

live-running = 实时
live-replay = 重放
live-paused = 已暂停
live-loading = 加载中
live-off = 已停止

run-label = 这次运行展示什么

slow = 过载：{ $reached }
slow-explained = 这台电脑跟不上：时间只能以 { $reached } 的速度前进，达不到 { $asked }。请降低速度或负载的每秒操作数。

# 运行到
until-menu = 运行到…
until-leader = 运行到选出 Leader
until-vote = 运行到有节点投票
until-commit = 运行到有条目提交
until-snapshot = 运行到发出快照
until-members = 运行到成员变更
until-split = 运行到 Region 分裂
until-any = 任一节点
until-event-leader = 成为 Leader
until-event-vote = 投票
until-event-term = 进入任期
until-event-index = 提交索引
until-event-sent = 发送
until-event-received = 收到
until-event-operation = 结束一个操作
until-event-violation = 违反不变量
until-last = 回到上一次
until-next = 运行到发生为止

past-label = 过去
past-title = 这是 { $seconds } 秒前。
past-note = 查看过去不会改变任何东西。
past-reload = 刷新前暂停的时刻。
past-reload-note = 继续时，节点会从磁盘重启。
past-back = 后退一个事件
past-forward = 前进一个事件
past-live = 回到实时
past-ago = −{ $seconds } 秒
past-file = 录制，距结尾 { $seconds } 秒
past-file-end = 录制的结尾
past-branch = 从这里继续
past-branch-more = 从这一刻起作为新集群继续，Leader、计时器、日志和消息都保持原样
past-close = 回到你的集群

job-at = 已完成 { $at } 秒。

back-to-leader = 回到上一次选出 Leader
back-to-vote = 回到上一次投票
back-to-commit = 回到上一次提交
back-to-snapshot = 回到上一次快照
back-to-members = 回到上一次成员变更
back-to-split = 回到上一次分裂

chapters-label = 章节
