challenges-title = Break a Raft that lacks one rule
challenges-moves = { $count } moves

challenge-label = Challenge
challenge-rule = Missing rule:
challenge-goal = Goal
challenge-met = Met
challenge-unmet = Not met
challenge-elections = Timers are very slow. Start an election on
challenge-hint = Hint ({ $left } left)
challenge-hint-number = Hint { $number }:
challenge-reset = Start over
challenge-replay = Replay your moves on correct Raft
challenge-correct = Your moves, with the rule restored.
challenge-harmless = No check fails, and the run ends short of the goal:
challenge-harmful = They still reach the goal or fail a check, so the missing rule was not the cause:
challenge-skipped = { $count ->
    [one] One move was not possible in this run and was skipped.
   *[other] { $count } moves were not possible in this run and were skipped.
}
challenge-next = Next challenge
challenge-raw-goal = Goal: { $goal }
