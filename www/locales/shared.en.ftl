### Texts of both the page and the programs that read scripts. See `teach_types::texts`.

# Chooses between two texts that are already translated.
by-language = { $en }

scheduler-name = the scheduler

## Rejected actions

rejected-no-such-store = { $store } does not exist.
rejected-not-running = { $store } is not running. Restart it first.
rejected-already-running = { $store } is already running.
rejected-not-down = { $store } is running. Crash it first.
rejected-already-paused = { $store } is already paused.
rejected-not-paused = { $store } is not paused.
rejected-bad-rate = Clock speed must be between 0.5× and 2×.
rejected-no-scheduler = This cluster has no scheduler.
rejected-no-id-left = No store IDs are left.
rejected-too-many-stores = A cluster has at most { $limit } stores. Remove one first.
rejected-last-store = { $store } is the last store. Add another one first.
rejected-bad-groups = A partition needs at least two groups, with every store in exactly one.
rejected-too-long = A key or value of { $bytes } bytes is too long; the limit is { $limit }.
rejected-no-such-link = { $store } has no link to itself.
rejected-no-such-message = Message { $message } is not in flight.
rejected-message-held = Message { $message } is held. Release, drop or duplicate it.
rejected-message-not-held = Message { $message } is not held.
rejected-message-doubled = Two copies of message { $message } are already in flight.
rejected-bad-delay = The delay must be 1 to { $limit } ms, not { $ms }.
rejected-bad-batch = A batch must have 1 to { $limit } changes, not { $changes }.
rejected-batch-too-long = A batch of { $bytes } bytes is too long; the limit is { $limit }.
rejected-empty-key = The key cannot be empty.
rejected-not-live = { $setting } can only be set for a new cluster.
rejected-names-new-ids = The cluster allocates peer and region IDs. Specify only the stores.
rejected-bad-voters = Choose at least one voter, and list each store only once.
rejected-fixed-membership = Membership is fixed. Create a cluster with fixed_membership off.
rejected-under-lease = { $setting } cannot be changed with lease reads. Create a cluster with another read mode.
rejected-no-such-bug = Unknown injected bug “{ $rule }”.
rejected-bad-workload = Workload { $name } must be { $min } to { $max }.

## Invalid settings

setting-error-unknown = Unknown setting “{ $setting }”.
setting-error-not-a-number = { $setting }: “{ $text }” is not a whole number.
setting-error-no-such-choice = { $setting }: “{ $text }” is not one of { $choices }.
setting-error-out-of-range = { $setting }: { $value } is not between { $min } and { $max }.
setting-error-order = { $smaller } is too large relative to { $larger }.
