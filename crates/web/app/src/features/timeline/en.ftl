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

picture-title = Image for slides
picture-stage = Cluster
picture-dock = Timeline and log
