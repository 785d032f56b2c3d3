disks-memory = memory only
disks-real = real disks
disks-simulated = simulated
disks-recording = recording

dock-label = Timeline, client, events and log
dock-fold = Hide panels
dock-open = Show panels

tab-store = Store
tab-raft = Raft
tab-log = Log
tab-storage = Storage
tab-data = Data

status-label = Run status
status-yours = You:
status-yours-last = Your last { $count }:
status-workload = Workload:
status-in-flight = in flight
status-event = event
status-segment = part { $segment }
status-seed = seed
status-hash = hash
status-hash-explained = Hash of the run so far:

panels-label = Panels

panel-inspect = Inspect

list-comma = { $head }, { $tail }
