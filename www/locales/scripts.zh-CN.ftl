### Texts of scripts that run without the app. `www/texts.js` reads only single-line messages.

## The banner about engine versions (versions.js)

version-made = 这次运行由引擎 { $current } 生成，因此在这里打开。最新版本是 { $engine }。
version-made-by-newest = 这次运行由引擎 { $current } 生成，因此在这里打开。
version-older = 这是引擎 { $current }，它有自己的集群。最新版本是 { $engine }。
version-missing = 这次运行需要引擎 { $engine }，但本站没有该版本。这里是引擎 { $current }。
version-unreachable = 这次运行需要引擎 { $engine }，但现在无法加载它。
version-drop-there = 这次运行需要引擎 { $engine }。请在那里打开该文件。
version-clusters = 你用引擎 { $engine } 保存的集群仍然保留着。
version-all = 所有版本
version-close = 关闭

## The front pages of a release (front/front.js)

front-title = Raft Playground 的版本
front-intro = 链接、录制和已保存的集群都在生成它们的引擎中打开。
front-gone = 此地址需要引擎 { $engine }，但本站没有该版本。
front-gone-help = 请联系本站的维护者，部署包含 e{ $engine } 文件夹的发行版。
front-engine = 引擎 { $engine }
front-newest = （最新）
front-missing = （本站没有）
front-saved = 保存在此浏览器中：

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
builder-copy = 复制
builder-copied = 已复制
