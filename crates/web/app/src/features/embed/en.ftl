embed-summary = { $stores ->
    [one] one store
   *[other] { $stores } stores
}, { $regions ->
    [one] one region
   *[other] { $regions } regions
}
embed-goal-reached = Goal reached
embed-goal-missed = Goal missed
embed-open-full = Open full
