timeline-title = 时间线
timeline-view = 时间线的视图
timeline-aria = 各节点的角色随时间的变化
timeline-leads = 任期 { $term } · { $store } 是 Leader
timeline-back = 更早
timeline-smaller = 缩小
timeline-larger = 放大
timeline-live = 实时
timeline-end = 结尾
timeline-filter = 按消息类型筛选
timeline-all-messages = 所有消息
timeline-too-fast = 淡色：速度太快，无法显示每条消息

picture-title = 用于幻灯片的图片
picture-stage = 集群
picture-dock = 时间线和日志
