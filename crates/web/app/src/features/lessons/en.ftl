

scenario-election = Election
scenario-election-summary = The leader crashes, and a follower takes over.
scenario-split-vote = Split vote
scenario-split-vote-summary = Two candidates tie, so the term has no leader.
scenario-minority = Partition
scenario-minority-summary = A leader without a majority cannot commit.
scenario-longest-log = Longest log
scenario-longest-log-summary = The longest log loses the election.
scenario-figure-7 = Figure 7
scenario-figure-7-summary = A new leader repairs six different logs.
scenario-figure-8 = Figure 8
scenario-figure-8-summary = An entry on a majority is still overwritten.
scenario-joint = Joint consensus
scenario-joint-summary = Several voters change at once.
scenario-snapshot = Snapshot
scenario-snapshot-summary = A follower catches up after compaction.
scenario-region-split = Region split
scenario-region-split-summary = One Raft group becomes two.
scenario-batching = Batching
scenario-batching-summary = Many entries share one disk write.

# Lessons
lessons-title = Lessons
lessons-challenges = Challenges
lessons-instructors = For instructors
lessons-paths = Where to start
lessons-count = { $count ->
    [one] 1 lesson
   *[other] { $count } lessons
}
lessons-gallery = Embed a figure
lessons-gallery-more = Live figures of the Raft paper, with their HTML
lessons-submissions = Check submissions
lessons-submissions-more = Paste the students' links, and get a table of results
lessons-guide = Read the guide for instructors
lessons-find = Find the line
lessons-find-more = Locate a one-line bug in Go Raft code

lesson-label = Lesson
lesson-loading = Loading lesson
lesson-failed = This lesson cannot be shown: { $reason }
lesson-minutes = { $minutes } min
lesson-steps = Steps
lesson-step = Step { $step }
lesson-preparing = Preparing step { $step }…
lesson-predict = What do you think?
lesson-prediction = Your prediction:
lesson-off-script = That was not part of this step, so the text may no longer match the cluster.
lesson-again = Restart this step
lesson-back = Back
lesson-next = Next
lesson-skip = Skip
lesson-field = { $store }: { $value }
lesson-votes = vote in memory
lesson-vote = for { $candidate }
lesson-summary = Summary
lesson-alone = Try it yourself
lesson-show-answer = Show the answer
lesson-after = Next lesson
lesson-right = Correct
lesson-wrong = Incorrect
lesson-resume = Resume
lesson-tasks = What to do
lesson-task-done = Already done.
lesson-task-running = This is running now.
lesson-task-waiting = Finish the earlier tasks first.
lesson-controls = Toolbar

course-title = Course tests
course-running = The test is running. This takes a few seconds.
course-step = Step { $step } of { $steps }
course-fails = The test fails here.
course-bug = Bug that fails this test:
course-summary = Watch a test of TinyKV or MIT 6.5840 step by step.

task-wait = Let time pass
task-crash = Crash { $stores }
task-restart = Restart { $stores }
task-campaign = Start an election on { $stores }
task-partition = Partition { $groups }
task-heal = Heal the network
task-free-disk = Free up the disk of { $stores }
task-send = Send “{ $request }”
task-send-to = Send “{ $request }” to { $store }
task-send-to-leader = Send “{ $request }” to the new leader
task-add-peer = Add a peer on { $stores }
task-remove-peer = Remove { $stores }
task-change-voters = Change the voters to { $stores }
task-add-store = Add a store
task-balance = Switch on balancing
task-split = Split the region
task-merge = Merge the regions
task-inject-bug = Inject the bug into { $stores }
task-drop = Drop the messages from { $from } to { $to }
task-release = Release the message from { $from } to { $to }
task-other = Run “{ $line }”
learn-title = Learn
learn-figures = Figures
debug-title = Debug my lab
debug-finder = Paste the output of a failing test, and see its possible causes
debug-lab-title = Your own Raft
debug-lab = Run your Go lab over many schedules, and watch where it goes wrong
debug-bugs = Bug demos
debug-bugs-summary = Watch what goes wrong when one Raft rule is missing.
lessons-challenge = Try a sample challenge
lessons-challenge-more = Students reach a goal, and submit their run as a link
