brand-name = Raft Playground

top-bar-menu = Menu
home = Back to your cluster
home-present = Back to the present
