transport-label = Time
transport-play = Play
transport-pause = Pause
transport-step = Next event

speed-label = Speed

clock-virtual = Virtual time in seconds

live-running = Live
live-replay = Replay
live-paused = Paused
live-loading = Loading
live-off = Stopped

run-label = What this run shows

slow = overloaded: { $reached }
slow-explained = This computer cannot keep up, so the speed is { $reached } instead of { $asked }. Lower the speed or the workload rate.

# Run until
until-menu = Run until…
until-leader = Run until a leader is elected
until-vote = Run until a store votes
until-commit = Run until an entry commits
until-snapshot = Run until a snapshot is sent
until-members = Run until membership changes
until-split = Run until a region splits
until-any = any store
until-event-leader = becomes leader
until-event-vote = votes
until-event-term = reaches term
until-event-index = commits index
until-event-sent = sends
until-event-received = receives
until-event-operation = ends an operation
until-event-violation = breaks an invariant
until-last = Back to last match
until-next = Run until it happens

past-label = The past
past-title = You are { $seconds } s in the past.
past-note = The past is read-only.
past-reload = Paused before the reload.
past-reload-note = The stores restart from their disks when you continue.
past-back = Previous event
past-forward = Next event
past-live = Go live
past-ago = −{ $seconds } s
past-file = Recording, { $seconds } s before its end
past-file-end = End of the recording
past-branch = Continue from here
past-branch-more = Starts a new cluster from this moment, with the same leader, timers, logs and messages
past-close = Back to your cluster

job-at = { $at } s replayed.

back-to-leader = Back to the last election
back-to-vote = Back to the last vote
back-to-commit = Back to the last commit
back-to-snapshot = Back to the last snapshot
back-to-members = Back to the last membership change
back-to-split = Back to the last split

chapters-label = Chapters
