### Texts of both the page and the programs that read scripts. See `teach_types::texts`.

# Chooses between two texts that are already translated.
by-language = { $zh }

scheduler-name = 调度器

## Rejected actions

rejected-no-such-store = 没有 { $store }。
rejected-not-running = { $store } 没有运行，请先重启它。
rejected-already-running = { $store } 已在运行。
rejected-not-down = { $store } 正在运行，请先让它宕机。
rejected-already-paused = { $store } 已经暂停。
rejected-not-paused = { $store } 没有暂停。
rejected-bad-rate = 时钟的速度须在正常速度的一半到两倍之间。
rejected-no-scheduler = 这个集群没有调度器。
rejected-no-id-left = 没有可用的节点编号了。
rejected-too-many-stores = 一个集群最多 { $limit } 个节点。请先移除一个。
rejected-last-store = { $store } 是最后一个节点。请先添加另一个。
rejected-bad-groups = 网络分区至少需要两组，且每个节点恰好属于一组。
rejected-too-long = 键或值有 { $bytes } 字节，太长；上限是 { $limit }。
rejected-no-such-link = { $store } 没有通向自己的链路。
rejected-no-such-message = 消息 { $message } 不在途中。
rejected-message-held = 消息 { $message } 已被拦截，请放行、丢弃或复制。
rejected-message-not-held = 消息 { $message } 没有被拦截。
rejected-message-doubled = 消息 { $message } 已有两份在途中。
rejected-bad-delay = 消息可推迟 1 到 { $limit } ms，不能是 { $ms }。
rejected-bad-batch = 一个批次有 1 到 { $limit } 项修改，不能是 { $changes } 项。
rejected-batch-too-long = 批次有 { $bytes } 字节，太长；上限是 { $limit }。
rejected-empty-key = 键至少需要一个字节。
rejected-not-live = { $setting } 只能在新集群中设置。
rejected-names-new-ids = 新 Peer 和 Region 的 ID 由集群分配。只需指定节点。
rejected-bad-voters = 请至少选择一个投票成员，且每个节点只能出现一次。
rejected-fixed-membership = 这个集群的成员是固定的。请新建一个 fixed_membership 为 off 的集群。
rejected-under-lease = 读使用租约时，{ $setting } 不能改变。请新建一个以其他方式读的集群。
rejected-no-such-bug = 没有名为“{ $rule }”的缺陷。
rejected-bad-workload = 负载的 { $name } 应在 { $min } 到 { $max } 之间。

## Invalid settings

setting-error-unknown = 没有设置项“{ $setting }”。
setting-error-not-a-number = { $setting }：“{ $text }”不是整数。
setting-error-no-such-choice = { $setting }：“{ $text }”不在 { $choices } 之中。
setting-error-out-of-range = { $setting }：{ $value } 不在 { $min } 到 { $max } 之间。
setting-error-order = 与 { $larger } 相比，{ $smaller } 太大。
