brand-name = Raft Playground

top-bar-lessons = Lessons

top-bar-scenarios = Scenarios

top-bar-lab = Your own Raft

top-bar-menu = Menu
