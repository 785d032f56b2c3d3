brand-name = Raft Playground

top-bar-menu = Menu
home = Back to your cluster
why-in-the-past = the past is read-only; go back to the present, or continue in a copy
key-live = back to the present
past-act-no-copy = It cannot be changed. Go back to the present, and then try again.
past-live = Back to the present
