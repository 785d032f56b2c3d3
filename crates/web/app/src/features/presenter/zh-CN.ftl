present-previous = 上一个事件（PageUp）
present-next = 下一个事件（PageDown）
present-leave = 退出演示视图（Esc）
