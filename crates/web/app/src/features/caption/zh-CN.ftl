headline-label = 上一个操作的结果
headline-action = 你{ $what }。
headline-replay = 回放：你{ $what }。
headline-pending = 正在等待结果…
headline-paused = 请求尚未完成。按播放继续。
headline-crashed = { $store } 宕机了，丢失了所有不在磁盘上的状态。
headline-restarted = { $store } 已从磁盘重启。
headline-compacted = { $rows ->
        [0] { $store } 把 { $region } 的日志压缩到了索引 { $index }。
       *[other] { $store } 把 { $region } 的日志压缩到了索引 { $index }，删除了 { $rows } 行。
    }
headline-snapshot = { $store } 用索引 { $index } 处的快照替换了 { $region } 的日志和数据。
headline-split = { $region } 分裂为 { $region } { $left } 和 { $new } { $right }。
headline-merged = { $region } 已合并到 { $target }，后者现在覆盖 { $range }。
headline-voters = { $region } 的投票者从 { $old } 变为 { $new }。
headline-deposed = { $store } 不再是 Leader。
headline-installed = { $store } 安装了索引 { $index } 处的快照。
headline-caught-up = { $store } 的提交索引从 { $from } 追到了 { $to }。
headline-rows = { $store } 磁盘上的行：{ $counts }。
headline-running = 运行中的投票者：{ $running }/{ $voters }。
headline-no-quorum = { $region } 没有多数派，无法提交写入。
headline-no-leader = { $region } 没有能联系到多数派的 Leader。
headline-new-leader = { $store } 现在是 { $region } 的 Leader，任期 { $term }。
headline-same-leader = { $store } 仍是 { $region } 的 Leader，任期 { $term }。
headline-changes = 查看变化
headline-replay-slowly = 慢速回放

shown-bug-off = 同样的步骤，去掉缺陷
shown-bug-on = 同样的步骤，带上缺陷
shown-bug-schedule = 换一种时序再找一次
shown-bug-look = 看 { $store }。
shown-bug-is-off = 同样的步骤，没有缺陷。
