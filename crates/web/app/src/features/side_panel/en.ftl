disks-memory = in memory
disks-real = IndexedDB
disks-simulated = simulated
disks-recording = recording

tab-store = Store

status-label = Run status
status-in-flight = messages in flight
status-event = event
status-seed = seed
status-hash = hash

panels-label = Panels

list-comma = { $head }, { $tail }

tab-start = Start
tab-logs = Logs
tab-disk = Disk
tab-data = Data
tab-events = Events
tab-checks = Checks
panel-close = Close the panel
panel-resize = Resize the side panel
status-disks = disks
