disks-memory = 内存中
disks-real = IndexedDB
disks-simulated = 模拟
disks-recording = 录制

tab-store = 节点

status-label = 运行状态
status-in-flight = 在途消息
status-event = 事件
status-seed = 种子
status-hash = 哈希

panels-label = 面板

list-comma = { $head }，{ $tail }

tab-start = 开始
tab-logs = 日志
tab-disk = 磁盘
tab-data = 数据
tab-events = 事件
tab-checks = 检查
panel-close = 关闭面板
panel-resize = 调整侧边栏宽度
status-disks = 磁盘
