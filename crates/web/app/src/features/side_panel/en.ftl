disks-memory = in memory
disks-real = IndexedDB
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
status-in-flight = messages in flight
status-event = event
status-segment = part { $segment }
status-seed = seed
status-hash = hash
status-hash-explained = Hash of the run so far:

panels-label = Panels

panel-inspect = Inspect

list-comma = { $head }, { $tail }

tab-start = Start
tab-logs = Logs
tab-disk = Disk
tab-client = Client
tab-events = Events
tab-checks = Checks
panel-close = Close the panel
panel-resize = Resize the side panel
status-disks = disks
