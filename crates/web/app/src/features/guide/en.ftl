welcome-label = Welcome
welcome-title = A Raft cluster in this tab
welcome-text = { $stores ->
    [3] Three
    [4] Four
    [5] Five
    [6] Six
    [7] Seven
    [8] Eight
    [9] Nine
   *[other] { $stores }
} stores keep the same data, even when some of them crash.
welcome-crash = { $store } leads. Crash it.
welcome-crash-more = The other { $others ->
    [2] two
    [3] three
    [4] four
    [5] five
    [6] six
    [7] seven
    [8] eight
   *[other] { $others }
} elect a new leader.
welcome-finder-more = Look up an error and its possible causes
welcome-lessons-more = Interactive, 5 to 8 minutes each
welcome-wait = The stores are electing a leader.
welcome-wait-more = This takes about a second.
welcome-play = Time is paused.
welcome-play-more = Press play to deliver messages.
welcome-restart = { $store } is down. Restart it.
welcome-restart-more = Too few stores are running to elect a leader.
