### Check submissions: the page and `cargo xtask check-links`.

## The form

submissions-title = Check submissions
submissions-intro = Paste your students' links to see who reached the goal.
submissions-list = Names and links
submissions-list-example = Group 01, https://…
submissions-list-help = One submission per line. Paste from a spreadsheet, or drop a CSV file.
submissions-embed = Exercise
submissions-embed-example = <raft-playground scenario="figure-8" …>
submissions-embed-help = Choose the scenario file, or paste the element from your course page. Each link is replayed from this start.
submissions-choose = Choose file
submissions-remove = Remove
submissions-goal = Goal
submissions-allow = Allowed actions
submissions-inherited = Same as in the exercise
submissions-goal-help = For example, “leads(S3); always up(S1)” and “crash restart”.
submissions-check = Check links
# The encoding of CSV files that are not Unicode, as a `TextDecoder` label.
submissions-legacy-encoding = windows-1252

## Errors

submissions-no-links = The list contains no link to a run. Such a link contains #run=.
submissions-failed = The check failed. Check your network connection and try again.
submissions-no-goal = The exercise has no goal. Enter one, such as leads(S3).
submissions-needs-file = The exercise starts from the file { $file }. Choose that file too.
submissions-invalid = Invalid exercise: { $reason }

## The report

submissions-progress = Checking: { $done } of { $lines }
submissions-summary = { $reached } of { $total } reached the goal
submissions-summary-unchecked = { $reached } of { $total } reached the goal, { $unchecked } not checked
submissions-privacy = Each link is replayed in this browser. Nothing is uploaded.
submissions-copy = Copy as a table
submissions-copied = Copied
submissions-copy-manually = The browser blocked copying. Copy the selected text below.
submissions-everything = everything
submissions-change = Change
submissions-add = Add links
submissions-name = Name
submissions-at = At
submissions-at-seconds = At (s)
submissions-details = What happened
submissions-open = Open
submissions-waiting = Waiting
submissions-reached = Reached
submissions-missed = Not reached
submissions-refused = Does not count
submissions-unchecked = Not checked

## A run of the exercise

submissions-join-items = { $head }; { $tail }
submissions-join-sentences = { $head } { $tail }
submissions-broke = At { $at } s, this stopped holding: { $conditions }.
submissions-lacks = The run ends at { $at } s without { $conditions }.
submissions-leader = { $store } is the leader in term { $term }.
submissions-no-leader = There is no leader.
submissions-no-actions = No actions.
submissions-actions = Actions: { $actions }.
submissions-last-actions = The last of { $count } actions: { $actions }.
submissions-bug = A bug was injected.
submissions-duplicate = Same actions at the same moments as { $name }.
submissions-duplicates = Same actions at the same moments as { $name } and { $more } more.
submissions-row = row { $number }

## A link that does not count

submissions-setting = The link has { $name } = { $found }, but the exercise has { $wanted }.
submissions-other-start = The run starts differently from the exercise.
submissions-ends-early = The run ends before the exercise begins.
submissions-forbidden = At { $at } s: { $action }. The exercise does not allow “{ $permission }”.
submissions-other-run = Replaying the actions gives a different run. The link was edited, or created with real disks.

## A link that cannot be checked

submissions-no-link = This line has no link to a run.
submissions-several-links = This line has several links. Put each on its own line.
submissions-damaged = The link is damaged, or cut off after { $length } characters of its run.
submissions-other-engine = The link was created with engine { $found }, and this is engine { $current }. Check it with engine { $found }.
submissions-too-long = The run is too long to check.
submissions-panicked = A store panicked or ran out of memory in this run.
