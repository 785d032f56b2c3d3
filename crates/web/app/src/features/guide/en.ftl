guide-first-steps = First steps
guide-write = Write a value
guide-write-hint = Watch it travel to the leader and into each log.
guide-crash = Crash the leader
guide-crash-hint = Its heartbeats stop, so a timer runs out and an election starts.
guide-partition = Cut the network in two
guide-partition-hint = Only a side with a majority can elect a leader and commit.
guide-done = Done
guide-unavailable = Not possible now: { $reason }.
guide-finished = That is the core of Raft. The lessons show why it is safe.
guide-real = This is a real cluster. Each store runs in its own web worker and saves to its own IndexedDB database.
guide-real-memory = This is a real cluster, and each store runs in its own web worker. Browser storage is unavailable, so the disks are in memory.
guide-real-simulated = The stores run real Raft code. In this cluster, they share one web worker, and their disks are in memory.
guide-lessons = Take a lesson
guide-lab = Debug your own Raft
guide-dismiss = Hide this guide

} stores keep the same data, even when some of them crash.
} elect a new leader.
