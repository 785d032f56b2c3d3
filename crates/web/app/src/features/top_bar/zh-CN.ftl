brand-name = Raft Playground

top-bar-lessons = 教程

top-bar-scenarios = 场景

top-bar-lab = 你自己的 Raft

top-bar-menu = 菜单
