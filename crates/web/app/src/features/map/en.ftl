map-label = Replicas, by store and region
map-switch = View of the cluster
map-switch-ring = Ring
map-switch-map = Map
map-keys = keys →
map-list = { $head }, { $tail }
map-cell = { $region } on { $store }: { $details }
map-replicas = { $count ->
        [one] { $count } replica
       *[other] { $count } replicas
    }
map-empty = no keys
map-contents = { $count ->
        [one] { $count } key, { $size }
       *[other] { $count } keys, { $size }
    }
map-blocked = links cut
map-side = Side { $side } of the partition
map-pending = No data yet
map-unsplit = Not split yet
map-on-disk = On disk
map-missing = Unavailable
map-cut-off = cut off
map-joining = joining
map-leaving = leaving
map-removed = removed
map-range = { $name }: { $range }
map-record = { $record }, version { $version }
map-route = { $region } at { $store }
map-route-no-leader = { $region }, leader unknown
map-no-record = unknown
map-attempt = version { $version } → { $reply }
map-lookup = leader lookup → { $reply }
map-snapshot = receiving a snapshot from { $store } ({ $contents })
map-outage = No quorum: { $regions }
map-outage-count = No quorum in { $count } regions
map-legend-count = Numbers count keys
map-regions = { $count } regions
map-regions-current = { $count } regions, up to date
map-legend-move = Click an empty cell to move a replica there
map-add-store = Add a store
map-store = Store
map-balance = Balance
map-repair = Repair
map-scheduler = Scheduler: { $status }
map-no-replica = { $store } has no replica of { $region }
map-move-here = Move here from { $store }
