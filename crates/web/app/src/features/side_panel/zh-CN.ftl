disks-memory = 内存中
disks-real = IndexedDB
disks-simulated = 模拟
disks-recording = 录制

dock-label = 时间线、客户端、事件与日志
dock-fold = 收起面板
dock-open = 展开面板

tab-store = 节点
tab-raft = Raft
tab-log = 日志
tab-storage = 存储
tab-data = 数据

status-label = 运行状态
status-yours = 你：
status-yours-last = 你最近的 { $count } 次：
status-workload = 负载：
status-in-flight = 在途消息
status-event = 事件
status-segment = 第 { $segment } 段
status-seed = 种子
status-hash = 哈希
status-hash-explained = 迄今运行的哈希：

panels-label = 面板

panel-inspect = 检查

list-comma = { $head }，{ $tail }

tab-start = 开始
tab-logs = 日志
tab-disk = 磁盘
tab-client = 客户端
tab-events = 事件
tab-checks = 检查
panel-close = 关闭面板
panel-resize = 调整侧边栏宽度
status-disks = 磁盘
