start-title = Run your own Raft
start-failing = This works for failing tests, too. Or look up the error message:
start-finder = My test fails
start-intro = Find the bugs that your passing Raft still has, before the later labs do. Your MIT 6.5840, 6.824 or TinyKV code runs hundreds of times under new delays and faults, and every step is checked against the rules of Raft.
start-save = Save the kit in your lab's directory
start-download = Download raftkit.go
start-run = Run it there
start-run-more = The kit finds your Raft and does not modify your code. For a later lab, add its directory, such as `./kvraft1` or `./shardkv1`.
start-run-tinykv = TinyKV: add `./kv` for 2B, 2C and 3B.
start-bring = See the results
start-bring-more = The kit opens them in your browser and retests on every save.
start-manual = If the page cannot connect to the kit, open the `.wasm` file that the kit wrote.
start-choose = Choose the .wasm file
start-drop = or drop it anywhere on this page
start-private = Your code never leaves your computer.
start-opening = Opening { $file }

help-title = If step 2 prints an error
help-no-go = Go is not installed.
help-no-go-more = Install it, then open a new terminal:
help-old-go = Upgrade Go.
help-old-go-more = The lab also works with newer Go versions.
help-compile = Your code does not compile.
help-compile-more = Fix this line, then run the command again.
help-folder = Wrong directory.
help-folder-more = Run the command in your lab's directory, or add the directory with `raft.go` and the tests. For TinyKV, run it next to `go.mod`.

example-label = Example result
example-title = S0 votes twice in term 1: for S2, then for S1
example-first = S0 votes for S2
example-clear = A heartbeat from S2 clears its vote
example-second = S0 votes for S1

refused-no-module = { $file } is not a WebAssembly module
refused-no-kit = { $file } was not built with the kit
refused-too-large = { $file } is larger than { $limit } MB
refused-other-kit = { $file } was built with a different version of the kit
refused-forbidden = { $file } was blocked
refused-steps = Follow steps 1 and 2, then choose `raft.wasm`.
refused-again = Download the latest raftkit.go and run it again.
refused-import = The file imports `{ $name }`. Programs built with the kit may only use the clock, random numbers and console output.

no-worker = Your program cannot run in this browser
no-worker-more = The browser could not start a worker: { $reason }
worker-failed = The worker that runs your tests has stopped
worker-failed-more = Reload the page, or open your file again. The error was: { $reason }

kit-missing = raftkit.go could not be downloaded
kit-missing-more = Check your connection and try again.
kit-connecting = Connecting to the kit
kit-building = Building your code
kit-first-build = The tests start when the kit has built your code. The first build can take a few minutes.
kit-ready = Save a file to rebuild and retest.
kit-failed = Build failed
kit-offline = Not connected to the kit
kit-offline-more = Run the `-watch` command again, and this page reconnects. If it is running, open the link that it printed, and allow this site to access your local network.

select-label = Tests to run
select-started = Parts you have started
select-all = All tests
select-part = Part { $part }
select-skipped = Skipping { $parts }, where the code is still the skeleton.

tests-label = Test results
tests-first = Running the first schedules
tests-bugs = { $count ->
    [one] 1 bug found
   *[other] { $count } bugs found
}
tests-all-skipped = No part to test yet
tests-none-yet = No bugs yet
tests-none = { $count ->
    [one] No bugs in at least 1 schedule of each test
   *[other] No bugs in at least { $count } schedules of each test
}
tests-none-selected = { $count ->
    [one] No bugs in at least 1 schedule of each selected test
   *[other] No bugs in at least { $count } schedules of each selected test
}
tests-inconclusive = { $count ->
    [one] 1 test is inconclusive
   *[other] { $count } tests are inconclusive
}
tests-not-run = { $count ->
    [one] 1 test has not run yet
   *[other] { $count } tests have not run yet
}
tests-time = The same runs would take { $time } with `go test`.
tests-progress = { $done } of { $all } schedules
tests-left = { $time } left
tests-stopped = stopped
tests-shorter = minimizing failures
tests-stop = Stop
tests-go-on = Resume
tests-more = Run { $count } more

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

memory-full = Low on memory.
memory-full-more = Fewer schedules run in parallel, so testing takes longer. Close other tabs to free memory.

bug-open = Open the report
bug-checklist = See the likely causes

more-tests = { $count ->
    [one] 1 more test
   *[other] { $count } more tests
}

all-tests = { $count ->
    [one] 1 test
   *[other] All { $count } tests
}
all-tests-more = with passing schedule counts

inconclusive-runs = Inconclusive schedules in { $tests }: { $reason }

part-election = Leader election
part-log = Replication
part-service = Key/value service
part-persistence = Persistence
part-snapshots = Snapshots
part-other = Other tests
part-beyond = Power failures
part-passes = { $count ->
    [one] passes
   *[other] all { $count } pass
}
part-passes-partly = { $count } of { $all } passed
part-fails = { $count ->
    [one] 1 of { $all } shows a bug
   *[other] { $count } of { $all } show a bug
}
part-inconclusive = { $count } of { $all } inconclusive
part-not-run = { $count } of { $all } not run yet

project-raft = Raft
project-store = Key/value store
project-members = Membership
project-regions = Regions

tinykv-files = The Raft tests (2A, 3A) are in `raft.wasm`, and the store tests (2B, 2C, 3B) are in `store.wasm`. The power failure test is not part of the course and runs once the other selected tests pass. Projects 1, 3C and 4 are skipped because their tests are deterministic.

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
test-skipped = skipped
test-waits = not run yet

load = Load a new build

file-built = { $file }, built at { $time }. It stays in this browser.

earlier-title = Since your last build
earlier-gone = { $count ->
    [one] fixed: the affected schedule passes
   *[other] fixed: all { $count } affected schedules pass
}
earlier-gone-mostly = fixed: { $count } of { $all } affected schedules pass, and none shows this bug
earlier-stays = still fails in { $count } of { $all } schedules
earlier-inconclusive = inconclusive: { $count } of { $all } schedules neither passed nor showed a bug
earlier-elsewhere = still fails, in other schedules
earlier-hidden = unconfirmed: { $count } of { $all } schedules now fail with another bug
earlier-skipped = unconfirmed: { $count } of { $all } schedules belong to skipped tests
earlier-open = retesting: { $count } of { $all } schedules passed so far
earlier-new = new: not seen in the previous build

run-back = All tests
run-of = { $test }, schedule { $number }
run-next = Next failure
run-shorter = { $count ->
    [0] Shorter: { $time }, no faults
    [one] Shorter: { $time }, 1 fault
   *[other] Shorter: { $time }, { $count } faults
}
run-stops = { $time } later, the test stops:
run-fails = A test fails here:
run-passes = The test still passes.
run-passed = The test passed
run-plain = Inconclusive run
run-again = Running this schedule again to collect its events.

fact-gets = gets
fact-changes = sets
fact-log = log
fact-saved = on disk
fact-applies = applies
fact-does = then
fact-sends = sends
fact-from = { $message } from { $server }
fact-to = { $message } to { $server }
fact-answer-to = { $call } reply
fact-asked = request sent at { $time }
fact-leader = leader
fact-no-leader = not leader
fact-left = reply created at { $time }
fact-no-entries = no entries
fact-snapshot = snapshot up to { $index }
fact-entry = entry { $index }
fact-earlier = (applied earlier: { $messages })
fact-next = (applied later: { $messages })
fact-starts = restarts
fact-timer = resets election timer
fact-not-saved = not persisted yet
fact-counts = records that { $server } has entry { $index }
fact-writes = saves applied index { $index }, data rows: { $rows }
fact-writes-rows = saves no applied index, data rows: { $rows }
fact-region = saves its region with ConfVer { $conf }, version { $version }

save = Save this run
save-output = include program output
save-more = A saved run contains its title, states, messages and line numbers, but none of your code. Anyone can open it on this page.

bad-run = { $file } cannot be opened
bad-run-older = It was saved by an older version of the playground.
bad-run-newer = It was saved by a newer version of the playground.
bad-run-damaged = The file is corrupt.

output-at = Your output at { $time }

fixed = Fixed it?
fixed-more = Drop the new build here to rerun this schedule first.

faults-title = Faults before this point

story-copy = Copy the steps

fault-crash = { $servers } crashed
fault-restart = { $servers } restarted
fault-cut = Links cut: { $servers }
fault-heal = Links healed: { $servers }
fault-unreliable = The network drops and delays messages
fault-reliable = The network is reliable again

pair-comma = { $head }, { $tail }
pair-dot = { $head } · { $tail }

events-proof = What happened
events-last = The last events
event-campaign = { $server } starts an election in term { $term }
event-elected = { $server } becomes the leader in term { $term }
event-deposed = { $server } steps down in term { $term }
event-committed = { $server } commits entry { $index }
event-end = The run ends
events-shutdown = The test then stops all servers. The tables show the state before that.
servers-after = After event { $number }
servers-server = Server
servers-role = Role
servers-term = Term
servers-commit = Commit
servers-log = Log
servers-unknown = unknown
role-leader = leader
role-candidate = candidate
role-follower = follower
role-starting = starting
role-down = down

messages-title = The last messages, from { $start } to { $end } s
messages-servers = Servers
messages-type = Request
messages-result = Result
messages-last = Last sent
# The spaces around the arrow are no-break spaces.
messages-route = { $from } → { $to }
messages-cut = link cut
messages-lost = { $count } lost
messages-pending = { $count } not delivered
messages-unanswered = { $count } delivered without a reply
messages-delivered = { $count } delivered
messages-answered = { $count } answered
messages-answered-with = { $count } answered ({ $flags })
messages-waiting = { $text }, still waiting after { $time }
messages-waited = { $text }, blocking for up to { $time }
messages-request = Last request:
messages-reply = Reply:
messages-mit = `Call` blocks its goroutine until the reply arrives, or the network reports a loss.
messages-tinykv = Heartbeats and empty appends may be missing if they changed nothing.
messages-earlier = If one server sent another nothing in this period, a dimmed row shows its last earlier request.
messages-omitted = Rows not shown: { $count }.
