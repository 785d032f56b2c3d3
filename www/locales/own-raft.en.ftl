# The page “Run your own Raft”. It is fetched when somebody opens it.

# How to build the program

start-title = Run your own Raft
start-intro = Your Go code of MIT 6.5840, 6.824 or TinyKV runs here, with the tests of the lab, hundreds of times. Each time, messages and goroutines come in another order. You see which rule breaks first, and in which line.
start-save = Save the kit next to your `raft` folder
start-download = Download raftkit.go
start-run = Run it there
start-copy = Copy
start-copied = Copied
start-run-more = It writes `raft.wasm` and changes nothing in your folder. For the key/value lab, use `./kvraft` instead.
start-run-tinykv = TinyKV: `go run raftkit.go .` also writes `store.wasm`, for 2B, 2C and 3B.
start-bring = Bring the file here
start-choose = Choose the .wasm file
start-drop = or drop it anywhere on this page
start-private = Your code stays in this browser.
start-opening = Opening { $file }
help-title = If step 2 prints an error
help-no-go = Go is missing.
help-no-go-more = Install it, then open a new terminal:
help-old-go = Install a newer Go.
help-old-go-more = The lab works with it, too.
help-compile = Your code does not compile.
help-compile-more = Correct this line, then run the command again.
help-folder = This is another folder.
help-folder-more = Name the one that holds `raft.go` and the tests, for example `./src/raft`. For a TinyKV, name the one with `go.mod`.
example-label = An example of what it finds
example-title = S1 votes twice in term 1: for S2, then for S0
example-first = S1 votes for S2
example-clear = A heartbeat from S2 clears its vote
example-second = S1 votes for S0

# Files that are not run

refused-no-module = { $file } is no WebAssembly file
refused-no-kit = { $file } is not from the kit
refused-other-kit = { $file } is from another version of the kit
refused-forbidden = { $file } was not started
refused-steps = Do steps 1 and 2, then choose `raft.wasm`.
refused-again = Download raftkit.go again, and run it again.
refused-import = It asks for `{ $name }`. A program of the kit may use only a clock, random numbers and its own output.
no-worker = Your program cannot run in this browser
no-worker-more = The browser started no worker: { $reason }

# All tests

tests-label = Tests of your Raft
tests-first = Running the first schedules
tests-bugs = { $count ->
    [one] 1 bug found
   *[other] { $count } bugs found
}
tests-none-yet = No bug so far
tests-none = { $count ->
    [one] No bug in 1 schedule
   *[other] No bug in { $count } schedules
}
tests-inconclusive = { $count ->
    [one] 1 test is inconclusive
   *[other] { $count } tests are inconclusive
}
tests-not-run = { $count ->
    [one] 1 test has not run yet
   *[other] { $count } tests have not run yet
}
tests-time = With `go test`, this much testing takes { $time }.
time-ms = { $count } ms
time-hours = { $count ->
    [one] 1 hour
   *[other] { $count } hours
}
time-minutes = { $count ->
    [one] 1 minute
   *[other] { $count } minutes
}
time-seconds = { $count ->
    [one] 1 second
   *[other] { $count } seconds
}
tests-progress = { $done } of { $all } schedules
tests-left = { $time } left
tests-stopped = stopped
tests-shorter = looking for shorter ones
tests-stop = Stop
tests-go-on = Go on
tests-more = Run { $count } more
memory-full = Memory is full.
memory-full-more = Fewer schedules run at once, so it takes longer. Close other tabs to free some.
bug-watch = Watch it happen
bug-later = Later in one of these runs:
bug-fails = fails in { $count } of { $all } schedules
bug-breaks = passes, and breaks the rule in { $count } of { $all } schedules
bug-both = fails in { $count } of { $all } schedules, and breaks the rule in { $passed } that pass
schedule-label = Schedule { $number } of { $test }
more-schedules = { $count } more
more-tests = { $count ->
    [one] 1 more test
   *[other] { $count } more tests
}
all-tests = { $count ->
    [one] 1 test
   *[other] All { $count } tests
}
all-tests-more = with the number of schedules that passed
inconclusive-explained = A schedule is inconclusive if the test was skipped, or if it failed under injected delays that can also make a correct Raft fail. A test is inconclusive until one of its schedules passes or shows a bug.
part-election = Leader election
part-log = Log
part-service = Key/value service
part-persistence = Persistence
part-snapshots = Snapshots
part-other = Other tests
part-beyond = Power failures
project-raft = Raft
project-store = Key/value store
project-members = Members
project-regions = Regions
tinykv-files = Tests of Raft alone (2A, 3A) are in `raft.wasm`, and those of stores (2B, 2C, 3B) in `store.wasm`. The test of power failures is not of the course. It runs when all others pass. Projects 1, 3C and 4 are not searched: their tests run the same way each time.
part-passes = { $count ->
    [one] passes
   *[other] all { $count } pass
}
part-fails = { $count ->
    [one] 1 of { $all } shows a bug
   *[other] { $count } of { $all } show a bug
}
part-inconclusive = { $count } of { $all } inconclusive
part-not-run = { $count } of { $all } not run yet
test-passes = passes
test-passes-partly = passes, { $count } inconclusive
test-inconclusive = inconclusive
test-fails = { $count ->
    [one] 1 fails
   *[other] { $count } fail
}
test-breaks = { $count ->
    [one] 1 breaks a rule
   *[other] { $count } break a rule
}
test-waits = not run yet
load = Load a new build
file-built = { $file }, built at { $time }. It stays in this browser.

# The bugs of the build before

earlier-title = Since your last build
earlier-gone = { $count ->
    [one] repaired: the schedule that showed it passes
   *[other] repaired: all { $count } schedules that showed it pass
}
earlier-stays = still fails in { $count } of { $all } schedules
earlier-inconclusive = inconclusive: { $count } of { $all } schedules neither passed nor showed a bug
earlier-open = its schedules run first

# One run

run-back = All tests
run-label = What went wrong
run-of = { $test }, schedule { $number }
run-next = Next failure
run-shorter = { $count ->
    [0] Shorter: { $time }, no fault
    [one] Shorter: { $time }, 1 fault
   *[other] Shorter: { $time }, { $count } faults
}
run-stops = { $time } later the test stops:
run-fails = The test fails:
run-passes = The test passes all the same.
run-passed = The test passed
run-plain = A run without a verdict
run-again = This schedule runs again, to show what happened.
run-called = called in { $lines }
run-no-time = On the lab's network messages take no time. If you play slowly, the stage shows one after the other, and the clock waits.
moment-label = Go to second { $time }
facts-label = The numbered moments, as the trace tells them
fact-gets = gets
fact-changes = sets
fact-log = log
fact-saved = on disk
fact-applies = applies
fact-does = then
fact-sends = sends
fact-from = { $message } from { $server }
fact-to = { $message } to { $server }
fact-answer = a reply
fact-answer-to = { $call } reply
fact-asked = request sent at { $time }
fact-leader = leader
fact-no-leader = not leader
fact-term = term { $term }
fact-wins = becomes leader
fact-steps-down = steps down
fact-left = reply made at { $time }
fact-last = last entry
fact-no-entries = no entries
fact-snapshot = snapshot up to { $index }
fact-entry = entry { $index }
fact-earlier = (applied before: { $messages })
fact-next = (applied afterwards: { $messages })
fact-starts = restarts
fact-timer = resets election timer
fact-not-saved = has not saved it yet
fact-counts = notes: { $server } has entry { $index }
fact-writes = saves applied index { $index }, rows of data: { $rows }
fact-writes-rows = saves no applied index, rows of data: { $rows }
fact-region = saves its region with conf { $conf }, version { $version }
fields-title = Fields of { $server }
fields-name = Field
fields-value = Value
fields-line = Set in line
fields-since = Since second
fields-entries = The newest entries: index, term and command
save = Save this run
save-output = with what your program printed
save-more = The file has states, messages and line numbers, but none of your code. It opens wherever this page is open.
bad-run = { $file } cannot be opened
bad-run-version = Another version of the playground has saved it.
bad-run-damaged = The file is damaged.
output-title = Your output
output-at = Your output at { $time }
output-none = Your code prints nothing here.
fixed = Fixed it?
fixed-more = Drop the new build. This schedule runs first.

# Servers without a test

hand-open = Play with your servers by hand
hand-title = Your servers, live
hand-title-more = Click a server to crash it or to cut it off. The first broken rule stops all of them.
hand-since = You have acted on these servers. From there on the test does nothing more, and the run is yours.

# Why?

ask-title = Why? { $server }:
ask-role = its role
ask-vote = its vote
ask-commit = its commit index
ask-at = Why? At second { $time }
ask-close = Close the answer
ask-evidence = { $count ->
    [one] 1 line of the trace
   *[other] { $count } lines of the trace
}

# What the test did

faults-title = The last faults before this moment
fault-crash = Crash of { $servers }
fault-restart = Restart of { $servers }
fault-cut = Links cut: { $servers }
fault-mend = Links mended: { $servers }
fault-unreliable = The network loses and delays messages
fault-reliable = The network is reliable again

# The run in a log

logged-label = Your log
logged-back = Back to your log
logged-line = { $server } in line { $line }
logged-states = A log has states and no messages. The stage shows what each server wrote last.
logged-no-times = This log has no times. The clock counts its lines: 0.007 is line 7.

# The lesson

find-label = Lesson: find the line
find-task = This Raft has one wrong line. Watch its run, and ask why the servers vote as they do. Then choose the line below.
find-choose = Which line is wrong?
find-answer = Show the line
find-missed = This line is right.
find-missed-more = Click the voter on the stage, and ask about its vote. What does it have that the candidate lacks?
find-near = Near, but this line is right.
find-near-more = It acts on a decision. Which line decides that the log of the candidate is good enough?
find-found = This is the line.
find-found-more = It takes a longer log for a newer one. But an old leader that is cut off can make its log as long as it likes. So the terms of the last entries decide first, and the length only if they are equal (paper, section 5.4.1):

# The stores of a TinyKV

stores-title = Your stores, live
stores-title-more = Click a store to see its rows, to crash it, or to change its peer. The first broken rule stops all stores.
stores-ended = Your program has ended. Go back in time to act in another way.
stores-client = Client
stores-key = key
stores-value = value
stores-put = Put
stores-get = Get
stores-delete = Delete
stores-scan = Scan
stores-via = Send to the leader or to one store
stores-via-leader = via leader
stores-via-store = via { $store }
stores-operations = Operations, newest first
stores-open = waiting
stores-done = done
stores-unknown = unknown
stores-failed = failed
stores-sent = { $count ->
    [one] sent to { $store }
   *[other] { $count } requests, the last to { $store }
}
stores-needs-time = goes on while the run plays
stores-no-value = no value
stores-refused = Your store answers: { $error }
stores-no-reply = No reply came in time. It may or may not take effect.
stores-no-effect = It has not happened in time. It may still happen.
stores-malformed = Your store's response does not have what was asked for.
stores-no-peer = This store has no peer of the region.
stores-down = This store does not run.
stores-no-leader = The region has no known leader.
stores-no-keys = The region has fewer than two keys. Name the key of the split.
stores-no-entries = The log has no applied entries to remove.
stores-disk = Disk of { $store } at { $time }
stores-rows = Rows on disk
stores-rows-count = { $count } in both databases
stores-meaning = meaning
stores-bytes = bytes

# Separators

pair-space = { $head } { $tail }
pair-comma = { $head }, { $tail }
pair-dot = { $head } · { $tail }
