exercise-goal = Goal: { $goal }
exercise-leave = Exit exercise

scenarios-title = Scenarios

scenario-election = Election
scenario-election-text = After the previous leader, S1, crashed, S3 timed out first and won the election with three of five votes.
scenario-election-next = Press play: the others follow S3, and S1 rejoins as a follower.
scenario-split-vote = Split vote
scenario-split-vote-text = S2 and S4 started elections at the same time. Each has two of five votes, so this term has no leader.
scenario-split-vote-next = Press play: after a random timeout, one store wins a later term.
scenario-minority = Partition
scenario-minority-text = S1 leads a minority of two, so its write cannot commit. S4 leads the other three stores and has committed its write.
scenario-minority-next = Press play: the network heals, and S1's entry is overwritten.
scenario-longest-log = Longest log
scenario-longest-log-text = S2 has the longest log but cannot win. Its last entry is from an earlier term, so S4 and S5 refuse to vote for it.
scenario-longest-log-next = Press play: S4 wins, and S2 drops its extra entries.
scenario-figure-7 = Figure 7
scenario-figure-7-text = S1 has just become leader in term 8. S2 to S7 have logs (a) to (f) from the Raft paper.
scenario-figure-7-next = Press play: S1 makes every log match its own.
scenario-figure-8 = Figure 8
scenario-figure-8-text = Entry 7 (juice) is on four of five disks but not committed. S1, the leader in term 8, counts replicas only for entries from that term. There are none, because no-op entries are disabled here.
scenario-figure-8-next = Press play: S5 returns and overwrites juice with milk. Or continue from here and write a key, which also commits juice.
scenario-joint = Joint consensus
scenario-joint-text = The voters are changing from S1, S2 and S3 to S3, S4 and S5. Meanwhile, each entry needs a majority of both sets. Entry 9 is on all the old voters but only one of the new ones.
scenario-joint-next = Press play: S4 and S5 catch up, the change completes, and the new voters elect a leader.
scenario-snapshot = Snapshot
scenario-snapshot-text = The entries that S3 missed while it was down have been compacted, so the leader sends a snapshot.
scenario-snapshot-next = Press play: S3 installs the snapshot, and its log continues from there.
scenario-region-split = Region split
scenario-region-split-text = A region has split in two at key m. Each half has its own log and leader.
scenario-region-split-next = Press play: each region gets a write.
scenario-batching = Batching
scenario-batching-text = Each disk write takes 50 ms, so a store completes at most 20 per second. At 10 operations per second, most writes contain one entry.
scenario-batching-next = Press play: the rate rises to 2,000 per second.
scenario-election-after = The others follow S3. S1 rejoins as a follower.
scenario-split-vote-after = Each store waits for a random timeout. The first to start another election wins a later term.
scenario-minority-after = The network heals. S1 sees the higher term and follows S4. Its entry is overwritten, so its write never takes effect.
scenario-longest-log-after = S4 wins, and S2 drops its extra entries, which were never committed.
scenario-figure-7-after = S1 finds the last entry that it shares with each follower and overwrites the rest, so all logs match.
scenario-figure-8-after = S5 returns, wins term 9 and overwrites juice with milk. Had S1 committed juice, a committed write would have been lost.
scenario-joint-after = S4 and S5 catch up. Both majorities have the entry, so the change completes. S1 is no longer a member, and the new voters elect a leader.
scenario-snapshot-after = S3 installs the snapshot, and its log continues from there.
scenario-region-split-after = Each region handles its write with its own leader and log.
scenario-batching-after = Entries that arrive during a disk write share the next one. Each store still writes at most 20 times per second, but batch size and throughput grow.

# Lessons
lessons-title = Lessons
lessons-paths = Where to start
lessons-count = { $count ->
    [one] 1 lesson
   *[other] { $count } lessons
}
lessons-submissions = For instructors: check submissions
lessons-find = Find the line
lessons-find-more = Locate a one-line bug in Go Raft code

lesson-label = Lesson
lesson-leave = Exit lesson
lesson-loading = Loading lesson
lesson-failed = This lesson cannot be shown: { $reason }
lesson-minutes = { $minutes } min
lesson-steps = Steps
lesson-step = Step { $step }
lesson-preparing = Preparing step { $step }…
lesson-predict = What do you think?
lesson-prediction = Your prediction
lesson-do = Do it for me
lesson-did = Done for you
lesson-done = Step done
lesson-go-on = Next step
lesson-late = This step is not complete yet.
lesson-again = Restart this step
lesson-back = Back
lesson-next = Next
lesson-skip = Skip
lesson-alone = Try it yourself
lesson-after = Next: { $title }

step-crash = Crash { $store }
step-restart = Restart { $store }
step-crash-leader = Crash the leader
step-isolate = Isolate { $store }
step-heal = Heal the network
step-write = Write 3 keys
step-write-here = Write 6 keys on { $store }
step-read-here = Read a key on { $store }
step-compact = Compact the log
step-lead = Make { $store } the leader
step-campaign = Start an election on { $store }
step-hold-vote = Have { $store } request only the leader's vote, and delay the reply
step-remove = Remove the peer on { $store }
step-remove-leader = Remove the leader’s peer
step-remove-two = Remove both followers at once
step-remove-and-isolate-leader = Remove the leader and drop its last message
step-fill-disk = Fill the disk of { $store }
step-free-disk = Free space on { $store }
step-add = Add a peer on { $store }
step-split = Split the region

course-title = Course tests
course-tab = Test
course-running = The test is running. This takes a few seconds.
course-step = Step { $step } of { $steps }
course-fails = The test fails here.
course-bug = Bug that fails this test:
