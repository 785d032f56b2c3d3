close = 关闭

cancel = 取消

show-more = 显示更多

copy = 复制
copied = 已复制
copy-blocked = 被阻止，请手动复制
