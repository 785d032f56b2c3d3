close = 关闭

cancel = 取消

show-more = 显示更多

copy = 复制
copied = 已复制
copy-blocked = 被阻止，请手动复制

language-label = 语言
theme-auto = 跟随系统
theme-light = 浅色
theme-dark = 深色
theme-label = 主题
