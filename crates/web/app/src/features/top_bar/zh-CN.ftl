brand-name = Raft Playground

top-bar-menu = 菜单
home = 返回你的集群
why-in-the-past = 过去是只读的；请回到现在，或在拷贝中继续
key-live = 回到现在
past-act-no-copy = 它无法更改。请先回到现在，然后重试。
past-live = 回到现在
