timeline-title = Timeline
timeline-view = Timeline view
timeline-aria = Role of each store over time
timeline-leads = term { $term } · { $store } leads
timeline-back = Earlier
timeline-smaller = Zoom out
timeline-larger = Zoom in
timeline-live = Live
timeline-end = End
timeline-filter = Filter by message type
timeline-all-messages = all messages
timeline-too-fast = faded: too many messages to show

timeline-bar-leader = Leader in term { $term }
timeline-bar-candidate = Candidate in term { $term }
timeline-bar-pre-candidate = Pre-candidate in term { $term }
timeline-bar-follower = Follower in term { $term }
timeline-bar-learner = Learner in term { $term }
timeline-bar-absent = No replica of this region
timeline-bar-unknown = Unknown: too many events to record
timeline-bar-paused = Paused
timeline-bar-starting = Starting
timeline-bar-down = Down

load-rate-name = throughput
load-latency-name = p99, p50 latency (log)
load-batch-name = batch size
load-rate = Throughput: acknowledged operations per second
load-p99 = p99 latency: 99% of the operations take at most this long (log scale, 1 ms to 4 s)
load-p50 = p50 latency: half of the operations take at most this long (log scale, 1 ms to 4 s)
load-batch = Batch size: log entries per disk write
load-backpressure = backpressure: too many requests in flight
load-overloaded = this computer cannot keep up: lower the rate

picture-title = Image for slides
picture-stage = Cluster
picture-logs = Logs
picture-timeline = Timeline
