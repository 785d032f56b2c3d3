data-label = Keys and values of each replica
data-explained = Each store applies its log to its own copy of the data.
data-one-region = These are the keys of { $region }. Choose another region to see its keys.
data-differs = An amber cell differs from the newest replica.
data-unsplit = Not split yet on { $stores }: the old region has these keys.
data-unmerged = Not merged yet on { $stores }: the old regions have these keys.
data-is-unmerged = Not merged yet
data-behind = { $count ->
    [one] { $store } is 1 entry behind.
   *[other] { $store } is { $count } entries behind.
}
data-several-behind = { $stores } are behind.
data-diverged = { $stores } applied an entry that conflicts with a newer log.
data-down = { $count ->
    [one] { $stores } is down, so its row shows the data on its disk.
   *[other] { $stores } are down, so their rows show the data on their disks.
}
data-window = Showing { $shown } of { $all } keys ({ $size })
data-missing = none
data-no-keys = no keys
data-awaits-snapshot = empty: waiting for a snapshot
data-unknown = unknown until the store starts
data-installing = deleted: installing a snapshot
data-from-disk = down; data on disk
data-is-behind = behind:
data-of-store = Data on { $store }
data-of-replica = { $region } on { $store }
