start-title = 运行自己的 Raft
start-failing = 测试没通过时同样适用。也可以直接查询报错信息：
start-finder = 测试没通过
start-intro = 在后续实验暴露问题之前，找出已通过测试的 Raft 中仍有的 bug。你为 MIT 6.5840、6.824 或 TinyKV 写的代码会在不同的延迟和故障下运行数百次，每一步都按 Raft 的规则接受检查。
start-save = 把工具包保存到实验目录中
start-download = 下载 raftkit.go
start-run = 在那里运行它
start-run-more = 工具包会自动找到你的 Raft，不改动你的代码。后续实验请在命令后加上目录，例如 `./kvraft1` 或 `./shardkv1`。
start-run-tinykv = TinyKV：测试 2B、2C 和 3B 时请加上 `./kv`。
start-bring = 查看结果
start-bring-more = 工具包会在浏览器中打开结果，并在每次保存后重新测试。
start-manual = 如果页面无法连接到工具包，请打开工具包生成的 `.wasm` 文件。
start-choose = 选择 .wasm 文件
start-drop = 或把它拖到页面任意处
start-private = 你的代码不会离开你的电脑。
start-opening = 正在打开 { $file }

help-title = 如果第 2 步报错
help-no-go = 没有安装 Go。
help-no-go-more = 请先安装，再打开新的终端：
help-old-go = 请安装更新的 Go。
help-old-go-more = 实验也兼容更新的版本。
help-compile = 你的代码无法编译。
help-compile-more = 请改正这一行，再运行一次命令。
help-folder = 目录不正确。
help-folder-more = 请在实验目录中运行命令，或在命令后加上含有 `raft.go` 和测试的目录。TinyKV 请在 `go.mod` 所在的目录运行。

example-label = 结果示例
example-title = S0 在任期 1 投了两次票：先给 S2，再给 S1
example-first = S0 投票给 S2
example-clear = S2 的心跳清除了它的投票记录
example-second = S0 投票给 S1

refused-no-module = { $file } 不是 WebAssembly 文件
refused-no-kit = { $file } 不是由工具包生成的
refused-too-large = { $file } 超过了 { $limit } MB
refused-other-kit = { $file } 来自另一版本的工具包
refused-forbidden = { $file } 已被阻止运行
refused-steps = 请完成第 1、2 步，再选择 `raft.wasm`。
refused-again = 请重新下载 raftkit.go，再运行一次。
refused-import = 它导入了 `{ $name }`。工具包生成的程序只能使用时钟、随机数和自己的输出。

no-worker = 你的程序无法在此浏览器中运行
no-worker-more = 浏览器没有启动 Worker：{ $reason }
worker-failed = 运行测试的 Worker 已停止
worker-failed-more = 请重新加载页面，或再次打开文件。错误信息：{ $reason }

kit-missing = 无法下载 raftkit.go
kit-missing-more = 请检查网络连接后重试。
kit-connecting = 正在连接工具包
kit-building = 正在构建你的代码
kit-first-build = 工具包构建完你的代码后，测试就会开始。首次构建可能需要几分钟。
kit-ready = 保存文件后会自动重新构建并测试。
kit-failed = 构建失败
kit-offline = 未连接到工具包
kit-offline-more = 再次运行 `-watch` 命令后，本页会自动重连。如果它正在运行，请打开它输出的链接，并允许本站访问本地网络。

select-label = 要运行的测试
select-started = 已开始实现的部分
select-all = 全部测试
select-part = { $part } 部分
select-skipped = 已跳过 { $parts }：相关代码仍是框架代码。

tests-label = 你的 Raft 的测试
tests-first = 正在运行最初的调度
tests-bugs = 发现 { $count } 个 bug
tests-all-skipped = 还没有可测试的部分
tests-none-yet = 目前没有发现 bug
tests-none = 每个测试至少通过 { $count } 种调度，未发现 bug
tests-none-selected = 每个所选测试至少通过 { $count } 种调度，未发现 bug
tests-inconclusive = { $count } 个测试无结论
tests-not-run = { $count } 个测试尚未运行
tests-time = 用 `go test` 做同样多的测试需要 { $time }。
tests-progress = { $done } / { $all } 种调度
tests-left = 还需 { $time }
tests-stopped = 已停止
tests-shorter = 正在寻找更短的调度
tests-stop = 停止
tests-go-on = 继续
tests-more = 再运行 { $count } 种

time-ms = { $count } 毫秒
time-hours = { $count } 小时
time-minutes = { $count } 分钟
time-seconds = { $count } 秒

memory-full = 内存不足。
memory-full-more = 同时运行的调度变少，所以需要更久。关闭其他标签页可以腾出内存。

bug-open = 打开报告
bug-checklist = 查看可能的原因

more-tests = 还有 { $count } 个测试

all-tests = 全部 { $count } 个测试
all-tests-more = 以及各自通过的调度数

inconclusive-runs = { $tests } 中有无结论的调度：{ $reason }

part-election = 选举
part-log = 日志
part-service = 键值服务
part-persistence = 持久化
part-snapshots = 快照
part-other = 其他测试
part-beyond = 断电
part-passes = { $count } 个全部通过
part-passes-partly = { $all } 个中 { $count } 个通过
part-fails = { $all } 个中 { $count } 个有 bug
part-inconclusive = { $all } 个中 { $count } 个无结论
part-not-run = { $all } 个中 { $count } 个尚未运行

project-raft = Raft
project-store = 键值存储
project-members = 成员与 Leader 变更
project-regions = Region 与成员变更

tinykv-files = 只涉及 Raft 的测试（2A、3A）在 `raft.wasm` 中，store 的测试（2B、2C、3B）在 `store.wasm` 中。断电测试不属于课程，其他选中的测试都通过后才运行。项目 1、3C 和 4 不做搜索：它们的测试每次运行都一样。

test-passes = 通过
test-passes-partly = 通过，{ $count } 次无结论
test-inconclusive = 无结论
test-fails = { $count } 次失败
test-breaks = { $count } 次违反规则
test-skipped = 已跳过
test-waits = 尚未运行

load = 载入新的构建

file-built = { $file }，构建于 { $time }。它只留在此浏览器中。

earlier-title = 与上一次构建相比
earlier-gone = 已修复：曾经出错的 { $count } 种调度全部通过
earlier-gone-mostly = 已修复：曾经出错的 { $all } 种调度中有 { $count } 种通过，且都不再出现此 bug
earlier-stays = { $all } 种调度中仍有 { $count } 种失败
earlier-inconclusive = 无结论：{ $all } 种调度中有 { $count } 种既未通过，也未暴露 bug
earlier-elsewhere = 仍然失败，出现在其他调度中
earlier-hidden = 未确认：{ $all } 种调度中有 { $count } 种现在因其他 bug 失败
earlier-skipped = 未确认：{ $all } 种调度中有 { $count } 种属于已跳过的测试
earlier-open = 正在重测：{ $all } 种调度中已通过 { $count } 种
earlier-new = 新增：上一次构建中未出现

run-back = 全部测试
run-of = { $test }，调度 { $number }
run-next = 下一次失败
run-shorter = 更短的一次：{ $time }，{ $count } 次故障
run-stops = { $time }后测试停止：
run-fails = 有测试在这里失败：
run-passes = 测试仍然通过。
run-passed = 测试通过
run-plain = 一次没有结论的运行
run-again = 正在重新运行此调度以收集事件。

fact-gets = 收到
fact-changes = 修改
fact-log = 日志
fact-saved = 磁盘上
fact-applies = 应用
fact-does = 随后
fact-sends = 发送
fact-from = 来自 { $server } 的 { $message }
fact-to = { $message }，发给 { $server }
fact-answer-to = { $call } 回复
fact-asked = 请求发于 { $time }
fact-leader = Leader
fact-no-leader = 非 Leader
fact-left = 回复生成于 { $time }
fact-no-entries = 没有条目
fact-snapshot = 止于 { $index } 的快照
fact-entry = 条目 { $index }
fact-earlier = （之前已应用：{ $messages }）
fact-next = （之后应用：{ $messages }）
fact-starts = 重启
fact-timer = 重置选举计时器
fact-not-saved = 尚未保存
fact-counts = 记下 { $server } 已有条目 { $index }
fact-writes = 保存应用索引 { $index }，数据行数：{ $rows }
fact-writes-rows = 未保存应用索引，数据行数：{ $rows }
fact-region = 保存 Region：conf { $conf }，version { $version }

save = 保存这次运行
save-output = 包括程序的输出
save-more = 保存的运行包含标题、状态、消息和行号，但不包含你的代码。任何人都可以在本页打开它。

bad-run = 无法打开 { $file }
bad-run-older = 它由较旧版本的 Playground 保存。
bad-run-newer = 它由较新版本的 Playground 保存。
bad-run-damaged = 文件已损坏。

output-at = 你在 { $time } 的输出

fixed = 改好了？
fixed-more = 把新构建的文件拖到这里，这种调度会最先运行。

faults-title = 此刻之前最近的故障

story-copy = 复制步骤

fault-crash = { $servers } 崩溃
fault-restart = { $servers } 重启
fault-cut = 链路断开：{ $servers }
fault-heal = 链路恢复：{ $servers }
fault-unreliable = 网络开始丢失和延迟消息
fault-reliable = 网络恢复可靠

pair-comma = { $head }, { $tail }
pair-dot = { $head } · { $tail }

events-proof = 发生了什么
events-last = 最后的事件
event-campaign = { $server } 在任期 { $term } 发起选举
event-elected = { $server } 成为任期 { $term } 的 Leader
event-deposed = { $server } 在任期 { $term } 卸任
event-committed = { $server } 提交了条目 { $index }
event-end = 运行结束
events-shutdown = 测试随后停止了所有服务器。表格显示的是此前的状态。
servers-after = 事件 { $number } 之后
servers-server = 服务器
servers-role = 角色
servers-term = 任期
servers-commit = 已提交
servers-log = 日志
servers-unknown = 未知
role-leader = Leader
role-candidate = Candidate
role-follower = Follower
role-starting = 启动中
role-down = 已宕机

messages-title = 最后的消息（{ $start } 至 { $end } 秒）
messages-servers = 服务器
messages-type = 请求
messages-result = 结果
messages-last = 最后发送
# The spaces around the arrow are no-break spaces.
messages-route = { $from } → { $to }
messages-cut = 链路断开
messages-lost = { $count } 条丢失
messages-pending = { $count } 条未送达
messages-unanswered = { $count } 条送达但没有回复
messages-delivered = { $count } 条已送达
messages-answered = { $count } 条已回复
messages-answered-with = { $count } 条已回复（{ $flags }）
messages-waiting = { $text }，{ $time }后仍在等待
messages-waited = { $text }，最长阻塞 { $time }
messages-request = 最后的请求：
messages-reply = 回复：
messages-mit = `Call` 会阻塞所在的 goroutine，直到收到回复或网络报告消息丢失。
messages-tinykv = 没有改变任何状态的心跳和空的追加消息可能不会列出。
messages-earlier = 如果一台服务器在这段时间内没有向另一台发送请求，灰色的行显示它此前的最后一个请求。
messages-omitted = 未显示的行数：{ $count }。
