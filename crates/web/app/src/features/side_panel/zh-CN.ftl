
tab-store = 节点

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
