close = 关闭

cancel = 取消

show-more = 显示更多
