### Texts of scripts that run without the app. `www/texts.js` reads only single-line messages.

## The embed builder (examples/build.html)

builder-title = 制作嵌入代码
builder-intro = 选好读者要看到什么，再把这几行复制到你的网页里。
builder-scenario = 显示什么
builder-scenarios = 场景
builder-election = 选举
builder-split-vote = 选票瓜分
builder-minority = 分区
builder-longest-log = 最长的日志
builder-figure-7 = 论文图 7
builder-figure-8 = 论文图 8
builder-joint = 联合共识
builder-snapshot = 快照
builder-region-split = Region 分裂
builder-batching = 批处理
builder-custom = 自己的
builder-moment = 自己集群的某个时刻
builder-new = 新集群
builder-link = “分享”里的链接
builder-stores = Store 数量
builder-show-stage = 集群图
builder-show-timeline = 时间线
builder-show-log = 日志
builder-show-client = 客户端
builder-show-inspector = 检查器
builder-show-operations = 操作
builder-show-controls = 控制栏
builder-speed = 速度
builder-default = 默认
builder-paused = 先暂停
builder-more = 更多
builder-heading = 标题
builder-caption = 说明
builder-goal = 读者的目标
builder-until = 停在第一次
builder-never = 不停
builder-until-leader = 选出 Leader
builder-until-vote = 投票
builder-until-commit = 提交
builder-lang = 语言
builder-auto = 跟随读者
builder-theme = 颜色
builder-light = 浅色
builder-dark = 深色
builder-allow = 读者可以：
builder-allow-crash = 让 Store 宕机
builder-allow-restart = 重启 Store
builder-allow-pause = 暂停 Store
builder-allow-partition = 分区
builder-allow-client = 读写
builder-allow-campaign = 发起选举
builder-allow-transfer = 转移 Leader
builder-allow-messages = 操纵消息
builder-allow-regions = 改变 Region
builder-allow-disks = 弄坏磁盘
builder-allow-stores = 增减 Store
builder-allow-settings = 改设置
builder-allow-bugs = 注入 Bug
builder-gallery = 也可以从图库中选择。

## The HTML to copy (examples/snippets.js)

snippet-title = Raft Playground：{ $name }
snippet-iframe = 适用于任何页面，包括 Canvas 和 Moodle：
snippet-script = 适用于允许脚本的页面，高度会自动调整：
snippet-copy-iframe = 复制 iframe
snippet-copy-script = 复制脚本和元素
snippet-copied = 已复制
snippet-selected = 无法使用剪贴板，请复制选中的文本。

## The gallery (examples/gallery.html)

gallery-title = 图库
gallery-intro = 每幅图都运行着真实的 Raft 集群。把它的 HTML 复制到你的课程页面即可。
gallery-builder = 也可以自己制作。
gallery-paper = Raft 论文
gallery-operations = 操作
gallery-html = 可复制的 HTML
gallery-terms = 任期
gallery-first-election = Leader 选举
gallery-figure-7 = 日志复制（图 7）
gallery-longest-log = 选举限制
gallery-figure-8 = 之前任期的条目（图 8）
gallery-figure-8e = 图 8 的另一种结局
gallery-follower-crash = Follower 宕机
gallery-split-vote = 时序与选票瓜分
gallery-joint = 联合共识（图 10 和图 11）
gallery-install-snapshot = 日志压缩与 InstallSnapshot
gallery-deposed-leader-read = 客户端交互
gallery-minority = 网络分区
gallery-election = 宕机与重启
gallery-snapshot = 快照
gallery-compaction = 日志压缩
gallery-replace-member = 成员变更
gallery-region-split = Region 分裂
