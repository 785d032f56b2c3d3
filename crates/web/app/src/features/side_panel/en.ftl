
tab-store = Store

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
