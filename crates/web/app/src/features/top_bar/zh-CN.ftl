brand-name = Raft Playground

top-bar-menu = 菜单
home = 返回你的集群
home-present = 回到现在
