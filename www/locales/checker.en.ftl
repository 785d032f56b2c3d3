# Messages of the log and trace checkers. The page fetches this file on demand.

## Building blocks

text-verbatim = { $text }
text-list = { $head }, { $tail }
text-and = { $head } and { $tail }
text-sentences = { $head } { $tail }
text-clauses = { $head }. { $tail }

## Violations of Raft rules in one run

rule-two-leaders = { $server } and { $other } both lead term { $term }
rule-voted-twice = { $server } votes twice in term { $term }: for { $first }, then for { $second }
rule-vote-lost = { $server } voted for { $candidate } in term { $term }, and forgets it in the same term
rule-leader-voted-for-other = { $server } leads term { $term }, but its vote of that term went to { $candidate }
rule-older-log = { $server } votes for a log that ends before its own: term { $term }, index { $index }, not term { $own_term }, index { $own_index }
rule-leader-changed-log = { $server } leads term { $term }, and its own entry { $index } is lost or changed
rule-term-begins-twice = the entries of term { $term } begin at index { $first } on { $server }, and at { $second } on { $other }
rule-lacks-committed = { $leader } leads term { $term } without entry { $index }, which { $by } had committed before
rule-committed-twice = entry { $index } is committed twice: with term { $first } on { $server }, with term { $second } on { $other }
rule-committed-replaced = { $server } replaces entry { $index }, which it had committed: first of term { $first }, then of term { $second }
rule-committed-lost = { $server } loses entry { $index }, which it had committed
rule-others-lost = { $other } loses entry { $index }, which { $by } had committed
rule-commit-in-old-term = { $server } leads term { $term } and commits up to entry { $index }, which is of term { $of }
rule-term-decreased = the term of { $server } falls from { $from } to { $to }
rule-commit-decreased = the commit index of { $server } falls from { $from } to { $to }
rule-beyond-log = { $server } has committed up to { $commit }, but its log ends at { $last }
rule-applied-beyond = { $server } has applied up to { $applied }, but committed only up to { $commit }
rule-data-mismatch = { $server } and { $other } have both applied { $applied } { $applied ->
    [one] entry
   *[other] entries
}, and their data differ
rule-too-few-votes = { $server } leads term { $term } with at most { $votes } of { $size } votes
rule-stays-leader = { $server } leads term { $from }, enters term { $term }, and goes on to lead
rule-sends-without-leading = { $server } sends as the leader of term { $term }, which it does not lead
rule-sent-newer = { $server } sends an entry of term { $of } as the leader of term { $term }
rule-commit-without-quorum = { $server } commits entry { $index }, which only { $holders } of { $size } servers have
rule-stale-response = { $server } gets an answer of term { $of }, and commits entry { $index }, which only { $holders } of { $size } servers have
rule-outdated-response = { $server } leads term { $term }, and counts an answer of { $other } to a request of term { $of }
rule-timer-restarted = { $server } refuses to vote for { $other } in term { $term }, and restarts its election timer
rule-vote-unsaved = { $server } votes for { $candidate } in term { $term }, and answers without saving the vote
rule-entry-unsaved = { $server } accepts entry { $index } of term { $term }, and answers without saving it
rule-term-not-saved = { $server } forgets its term in a restart: { $from }, then { $to }
rule-without-region = { $server } is a new peer without a region, and leads term { $term }
rule-term-not-restored = { $server } saved its state in term { $from }, and restarts in term { $to }
rule-vote-not-saved = { $server } voted for { $candidate } in term { $term }, and forgets it in a restart
rule-vote-not-restored = { $server } voted for { $candidate } in term { $term }, saved its state, and restarts without the vote
rule-entry-not-saved = { $server } accepted entry { $index } of term { $term }, and forgets it in a restart
rule-applied-again = { $server } applies entry { $index } twice: it had applied up to { $last }
rule-applied-gap = { $server } applies entry { $next } without entry { $index }
rule-applied-after-snapshot = { $server } applies entry { $index } after a snapshot that ends at { $snapshot }
rule-applied-before-snapshot = { $server } applies entry { $index } before the snapshot that ends at { $snapshot }
rule-stale-snapshot = { $server } goes back to a snapshot that ends at { $index }, and had reached entry { $commit }
rule-commands-mismatch = { $server } and { $other } apply different commands at index { $index }
rule-term-twice-in-log = The entries of term { $term } begin twice in the log of { $server }: at index { $first }, and at { $second }
rule-commit-decreased-to-none = the commit index of { $server } falls from { $from } to before the first entry

## Summaries, which are the same for all runs of one bug

summary-two-leaders = Two servers lead one term
summary-voted-twice = A server votes twice in one term
summary-leader-voted-for-other = A server leads a term in which it voted for another
summary-too-few-votes = A server leads without a majority of the votes
summary-without-region = A new peer elects itself
summary-stays-leader = A leader goes on to lead in a newer term
summary-sends-without-leading = A server sends a leader's message in a term that it does not lead
summary-sent-newer = A message of an old term has newer entries
summary-older-log = A server votes for an older log
summary-lacks-committed = A leader lacks a committed entry
summary-leader-changed-log = A leader removes its own entries
summary-term-begins-twice = Two logs differ in the entries of one term
summary-committed-twice = Two entries are committed at one index
summary-committed-lost = A server loses a committed entry
summary-commit-without-quorum = A leader commits an entry without a majority
summary-stale-response = A leader counts an answer of an older term
summary-timer-restarted = A refused request restarts the election timer
summary-commit-in-old-term = A leader commits an entry of an older term by counting
summary-term-decreased = A term falls
summary-commit-decreased = A commit index falls
summary-beyond-log = A server commits more than it has
summary-applied-early = A server applies an entry before it is committed
summary-vote-unsaved = A server answers before it saves its vote
summary-entry-unsaved = A server answers before it saves new entries
summary-term-not-saved = A server forgets its term in a restart
summary-term-not-restored = A server restarts without the term that it saved
summary-vote-not-saved = A server forgets its vote in a restart
summary-vote-not-restored = A server restarts without the vote that it saved
summary-entry-not-saved = A server forgets entries in a restart
summary-applied-again = A server applies an entry twice
summary-applied-gap = A server leaves out an entry
summary-applied-after-snapshot = A snapshot overtakes entries
summary-applied-before-snapshot = Entries overtake a snapshot
summary-stale-snapshot = A server takes an old snapshot
summary-commands-mismatch = Two servers apply different commands at one index

## What to change

advice-count-votes = Count a vote only if the answer grants it. Count and begin to lead only while you are the candidate of the term in which you asked.
advice-keep-vote = Clear the vote only when the term grows. Compare and clear under one lock.
advice-save-ready = A restart reads `RaftLocalState`. Write it for each new vote and last index, also without a new `HardState`. Send the messages of a `Ready` after that.
advice-check-vote = Vote only if you have not voted in this term, or for the same candidate. Look and vote under one lock.
advice-vote-for-self = A candidate votes for itself. Write this vote down, and keep it in its term.
advice-step-down = Become a follower whenever a message has a newer term. Change term and role under one lock.
advice-check-role = Send only while you lead this term. If you wait for a lock or an answer, look again afterwards.
advice-copy-entries = A slice shares its memory with the log, so `copy` the entries. Do that only while you still lead this term.
advice-compare-logs = Vote only if the candidate's last term is larger, or equal with a log that is not shorter.
advice-leader-appends = A leader only appends to its own log.
advice-compare-previous = Take entries only if the index and the term of the entry before them match.
advice-compare-and-truncate = Take entries only if the entry before them matches. If one conflicts, remove it and all that follow.
advice-commit-proved = Commit at most the last entry that this message compared.
advice-truncate-conflicts = Remove entries only if one of them conflicts with the message.
advice-count-copies = Count a copy only if the answer belongs to this term, and never lower what a follower has.
advice-count-new-responds = After an answer, look whether you still lead the term in which you asked.
advice-restart-for-votes = Restart the timer only if you vote for the candidate, hear the leader, or ask for votes yourself.
advice-count-own-term = The entry at the new commit index must have the leader's own term (figure 8 of the paper).
advice-drop-stale-term = A term only grows. Refuse a message of an older term. Compare and set the term under one lock.
advice-take-larger = Keep the larger commit index. A message can be late or short, and a new leader can know less.
advice-apply-committed = Apply entries only up to the commit index.
advice-save-and-restore = Save term, vote and log before you answer or ask for votes, and restore them at the start.
advice-restore-term = Write the term with the state, read it back, and do not overwrite it at the start.
advice-restore-vote = Write the vote with the state, read it back, and do not clear it at the start.
advice-save-first = Save the state before you answer.
advice-apply-once = Apply each entry once and in order. Send entries and snapshots from one goroutine.
advice-skip-stale-snapshot = Install a snapshot only if it ends after the commit index. Send snapshots from one goroutine, in their order.
advice-snapshot-in-order = Send snapshots and entries from one goroutine, in their order.
advice-apply-snapshot = After a snapshot, go on with the entry after it.
advice-only-members-campaign = A new peer has no members until its snapshot comes. Let only members campaign, and do not add a peer to its own `Prs`.

## Likely causes of a violation in a log

hint-votes = The vote is cleared without a new term. Or the code lets go of the lock between looking at the vote and giving it.
hint-leaders = Votes of an older term are counted, or a server votes twice in one term.
hint-older-log = The vote compares lengths of logs only. The last term comes first, and then the last index.
hint-leader-voted-for-other = Votes that were won in an older term make a leader of the new one. The code lets go of the lock between counting a vote and becoming the leader.
hint-leader-log = A deposed leader sends its entries with the new term, and the new leader takes them. Or a late reply cuts its log.
hint-replaced = A deposed leader sends its entries with the new term. Or a follower takes entries without comparing the one before.
hint-prev = A follower appends without comparing the term of the entry before, or a deposed leader sends its entries with the new term.
hint-commit = A follower commits up to the leader's commit index, although its own entries there were never compared.
hint-truncate = A late, short append cuts the log. Only a conflicting entry may do that.
hint-commit-in-old-term = A leader may count replicas only for entries of its own term (figure 8 of the paper).
hint-decreased = A late message overwrites a newer value. Take the larger one.
hint-beyond = Commit at most the last entry that the leader's message proved. If only the line is wrong, print true indexes after a snapshot.
hint-apply = Entries are skipped or applied twice, or the data depends on more than the log.

## The report on a log

report-file-truncated = { $file } is longer than 256 MiB. Only its beginning was read
report-violation = This log breaks a rule
report-possible-violation = This log looks as if it breaks a rule
report-no-violation = No rule is broken in what was judged: { $counts }
report-test-failed = A test failed, and this log does not show why
report-stalled = A test failed: { $stall }
report-inconclusive = This log does not tell whether a rule is broken
report-partial = Inconclusive: part of this log was not checked
report-no-data = This log cannot be judged
report-use-lab = “Run your own Raft” tests your code itself, and names the line behind each bug.
report-lines = { $count } { $count ->
    [one] line
   *[other] lines
}
report-state-lines = { $count } state { $count ->
    [one] line
   *[other] lines
}
report-core-lines = { $count } { $count ->
    [one] line
   *[other] lines
} of etcd or TiKV
report-traced-lines = { $count } { $count ->
    [one] line
   *[other] lines
} of the kit
report-terms = { $count } { $count ->
    [one] term
   *[other] terms
}
report-servers = { $count } { $count ->
    [one] server
   *[other] servers
}
report-groups = { $count } Raft { $count ->
    [one] group
   *[other] groups
}
report-test-count = { $count } { $count ->
    [one] test
   *[other] tests
}
report-other-findings = Also in this log
report-at-line = line { $line }: { $text }
report-stopped = Where it stopped
report-commit = the last new commit is entry { $index }, in line { $line }
report-commit-before = the last new commit is entry { $index }, { $seconds } s before the end, in line { $line }
report-elections = terms with a leader: { $won }, without one: { $lost }
report-no-leader = nobody leads in the last { $seconds } s
report-behind = the log of { $server } ends at { $last }, before the last commit
report-checked = Judged
report-checked-votes = one vote per term: { $count } { $count ->
    [one] vote
   *[other] votes
}
report-checked-wins = one leader per term: { $count } { $count ->
    [one] term
   *[other] terms
}
report-checked-logs = log matching: { $count } { $count ->
    [one] log
   *[other] logs
}
report-checked-commits = committed entries stay: { $count } { $count ->
    [one] entry
   *[other] entries
}
report-checked-sums = equal entries, equal data: { $count } { $count ->
    [one] state
   *[other] states
}
report-not-checked = Not judged
report-no-votes = one vote per term: no line tells a vote with its term
report-no-wins = one leader per term: no line tells a leader with its term
report-no-logs = log matching, and what is committed: no line tells a whole log. Print state lines to judge it
report-renumbered = entries: the log of a server ends before its commit index. Either its indexes begin anew after a snapshot, or it lost committed entries. Print true indexes to judge it
report-ambiguous-term = anything: the term of { $server } falls from { $from } to { $to }. Either it lost its disk, or two clusters write into this file
report-ambiguous-name = anything: two servers called { $server } write at the same time. Add `group` to the lines, or run one test at a time
report-ambiguous-tests = anything: two tests ran at the same time. Run one at a time
report-two-groups = { $finding }. But they may belong to two Raft groups: add `group` to the lines
report-ambiguous-groups = anything: this test has several Raft groups. Add `group` to the lines
report-tests = Tests in this log
report-test = { $name }: { $result }, { $finding }
report-passed = passed
report-failed = failed
report-no-result = no result
report-unnamed = a run without a name
report-no-finding = no broken rule found
report-unexplained = its lines do not show why
report-unchecked = not judged
report-remarks = Remarks
report-missing-incarnation = { $count } state { $count ->
    [one] line has
   *[other] lines have
} no `life`, and { $count ->
    [one] was
   *[other] were
} not judged
report-unknown-field = the field `{ $name }` has no meaning here ({ $count } { $count ->
    [one] time
   *[other] times
})
report-files-skipped = { $count } { $count ->
    [one] file was
   *[other] files were
} not read: the limit is { $limit }
report-too-many-tests = the log has too many tests or groups. The later ones were not checked
report-too-many-servers = a group has more than 64 servers. The others were left out
report-late-lines = { $count } { $count ->
    [one] line comes
   *[other] lines come
} from servers of a test that was over
report-steps = Step by step
report-stall = Where it stands still
report-step = { $seconds } s  { $event }
report-step-at = { $seconds } s  { $event }  ({ $place })

## Events that lead to a violation

trigger-heartbeat = A heartbeat of { $from }
trigger-append = An append of { $from }
trigger-vote-request = A vote request of { $from }
trigger-snapshot = A snapshot of { $from }
trigger-message = A message of { $from }
event-votes = { $server } votes for { $to }
event-clears-vote = { $subject } clears its vote
event-lost-vote = { $server } has no such vote in term { $term }
event-responds-unsaved = { $server } says yes to { $to }, and has not saved it
event-leads = { $server } leads term { $term }
event-still-leads = { $server } enters term { $term } and still leads
event-ignores-newer-term = { $subject } brings term { $term }, and { $server } still leads
event-steps-down = { $server } is no leader any more
event-deposes = { $subject } deposes { $server }
event-sends = { $server } sends as the leader of term { $term }
event-has-response = { $server } gets an answer of { $from }
event-has-response-of = { $server } gets the answer of { $from } to a request of term { $term }
event-sets-match-index = { $server } writes down that { $of } has the entries up to { $index }
event-restarts-timer = { $server } restarts its election timer
event-rejects-vote = { $server } refuses to vote for { $to }
event-enters-term = { $subject } sets the term to { $term }
event-has-own-term = { $server } is in term { $term }
event-rejoins = { $server } comes back in term { $term }
event-restarts = { $server } restarts
event-log-ends = { $server } asks for votes. Its log ends with entry { $index } of term { $term }
event-log-empty = { $server } asks for votes. Its log is empty
event-log-ends-at = The log of { $server } ends at { $index }
event-has-term = { $server } has an entry of term { $term }
event-has-entry = { $server } has entry { $index } of term { $term }
event-loses = { $server } no longer has entry { $index }
event-removes = { $subject } removes entry { $index } of { $server }
event-commits = { $server } commits entry { $index }
event-commit-decreases = { $server } lowers its commit index to { $to }
event-commit-decreases-to-none = { $server } lowers its commit index to before the first entry
event-applied-decreases = { $server } lowers its applied index to { $to }
event-applies = { $server } applies entry { $index }
event-takes-snapshot = { $server } replaces its log by a snapshot that ends at { $index }
event-applies-snapshot = { $server } applies a snapshot that ends at { $index }
event-rejects = { $server } refuses what { $from } sends
event-rejects-after = { $server } refuses what { $from } sends after entry { $previous }

## Runs that stop making progress

summary-stall-no-candidate = Nobody who could win asks for votes
summary-stall-winner-inactive = The winner of an election does not act as the leader
summary-stall-voters-never-campaign = Voters refuse and never ask for votes themselves
summary-stall-no-winner = Nobody wins an election
summary-stall-needs-removed = A candidate needs the vote of a removed peer
summary-stall-leaders-change = Leaders change all the time
summary-stall-leader-rejected = Followers refuse the same entries again and again
summary-stall-no-responses = A leader gets no answers
summary-stall-nothing-committed = A leader commits nothing
summary-stall-worker-blocked = The worker of a store stands still
summary-stall-not-applied = Committed entries are not applied
stall-worker-blocked = { $store } stands still and answers nobody
stall-done-twice = It calls `Callback.Done` a second time for one request, and nobody takes the answer.
stall-channel-send = It sends to a channel, and nobody receives.
stall-channel-receive = It waits for a channel, and nobody sends.
stall-lock = It waits for a lock that stays locked.
stall-waits = Go says that it waits: { $state }.
stall-no-leader = Nobody leads
stall-no-candidate = No server that reaches a majority asks for votes.
stall-winner-inactive = { $candidate } wins the election of term { $term } in vain
stall-sends-nothing = { $candidate } has a majority of the votes, and sends no heartbeat with term { $term }. Lead as soon as a majority has voted, and do not wait for the other answers.
stall-voters-never-campaign = { $candidate } asks for votes in { $times } { $times ->
    [one] term
   *[other] terms
}. { $servers } { $count ->
    [one] refuses
   *[other] refuse
}, and never { $count ->
    [one] asks
   *[other] ask
}. A refused request must not restart the election timer.
stall-no-winner = { $servers } { $count ->
    [one] asks
   *[other] ask
} for votes in { $terms } { $terms ->
    [one] term
   *[other] terms
}, and nobody gets enough.
stall-needs-removed = { $candidate } needs the vote of { $removed }. { $removed } has left the region, and { $candidate } has not applied that. A leader should hand over the lead before it is removed.
stall-leaders-change = { $count } leaders in 5 seconds
stall-leaders-detail = Each one is soon followed by the next.
stall-commits-nothing = { $leader } leads and commits nothing
stall-same-previous = { $servers } { $count ->
    [one] refuses
   *[other] refuse
} what it sends, { $times } { $times ->
    [one] time
   *[other] times
}. The entry before it stays { $previous }.
stall-same-entries = { $servers } { $count ->
    [one] refuses
   *[other] refuse
} what it sends, { $times } { $times ->
    [one] time
   *[other] times
}.
stall-no-responses = { $leader } gets no answer.
stall-accepted-only = { $servers } { $count ->
    [one] accepts
   *[other] accept
} what it sends, and its commit index stays { $commit }.
stall-commit-stays = Its commit index stays { $commit }.
stall-not-applied = { $server } does not apply what it has committed
stall-not-applied-detail = It has committed up to entry { $commit }, and applied up to { $applied }.
summary-stall-store-unresponsive = A store does not answer its clients
summary-stall-store-rejects = A store refuses its clients again and again
stall-store-unresponsive = { $store } does not answer the clients of region { $region }
stall-store-rejects = { $store } refuses the clients of region { $region }
stall-store-no-responses = Requests without an answer: { $times }.
stall-store-leader-unresponsive = { $store } is the newest leader. Requests without an answer: { $times }. Propose each request, and call `Done` when its entry is applied or replaced.
stall-store-other-leads = { $leader } is the newest leader, but clients still ask { $store }. Requests without an answer: { $times }.
stall-store-same-error = No request succeeds. Answers with `{ $error }`: { $times }.
summary-stall-lagging = A leader waits for followers that do not catch up
stall-lagging = { $leader } leads, and no majority gets entry { $index }
stall-lagging-no-peer = { $store } has not made its peer.
stall-lagging-removed = { $store } has destroyed its peer.
stall-lagging-no-snapshot = { $store } waits for its first snapshot.
stall-lagging-log-ends = The log of { $store } ends at entry { $last }.
advice-create-peer = A store makes a peer for a heartbeat with `Commit` 0, unless `regionRanges` has an overlapping region.
advice-catch-up = Look at what the leader sends after a refusal, a heartbeat or a snapshot.

## Violations in a TinyKV store

rule-store-overlap = { $server } keeps regions { $region } and { $second }, which own the same keys
rule-store-mismatch = { $server } and { $other } disagree about a region in epoch { $version }, { $conf }
rule-store-epoch = the epoch on { $server } falls from { $version }, { $conf } to { $new_version }, { $new_conf }
rule-store-early = { $server } applies entry { $index }, and has committed only up to { $commit }
rule-store-index = the applied index that { $server } has saved falls from { $index } to { $to }
rule-store-late-data = { $server } saves that it has applied entry { $index }, and saves the data later
rule-store-removed = { $server } applies entries for a peer that was removed
rule-store-other-data = { $server } and { $other } have both applied entry { $index }, and hold different data
rule-store-again = { $server } has applied up to entry { $index }, restarts, and applies some of them again
rule-store-key-outside-region = { $server } applies entries of region { $region }, and writes a key of another region
rule-store-other-epoch = { $server } and { $other } have both applied entry { $index }, and have saved different epochs
rule-store-twice = { $server } answers one request twice
rule-store-no-header = { $server } answers without a header
rule-store-other-results = { $server } answers with results that do not fit the request
rule-store-no-txn = { $server } answers a scan, and has not set its transaction
rule-store-no-change = { $server } raises ConfVer to { $conf }, and the peers stay the same
rule-store-two-peers = { $server } saves region { $region } with two peers on one store
rule-store-empty = { $server } saves region { $region } with an empty range
rule-store-stale-log = after a snapshot, { $server } has applied entry { $index }, and its saved log ends at { $last }
rule-store-other-members = { $server } counts other members than it has saved: { $counted } in Raft, { $saved } in the region
summary-store-overlap = Two regions on a store own the same keys
summary-store-mismatch = Two stores disagree about a region in the same epoch
summary-store-epoch = The epoch of a region falls
summary-store-early = A store applies an entry before it is committed
summary-store-index = A saved applied index falls
summary-store-late-data = A store saves the applied index before the data
summary-store-removed = A removed peer still applies entries
summary-store-other-data = Two stores hold different data after the same entries
summary-store-again = A store applies entries again after a restart
summary-store-other-epoch = Two stores have different epochs after the same entries
summary-store-key-outside-region = A peer writes a key of another region
summary-store-twice = A store answers one request twice
summary-store-incomplete = An answer is incomplete
summary-store-other-results = An answer does not fit its request
summary-store-no-change = An epoch rises without a change
summary-store-two-peers = A region has two peers on one store
summary-store-stale-log = A snapshot leaves the old last index behind
summary-store-empty = A region has an empty range
summary-store-other-members = A Raft and its region have different members
advice-store-no-overlap = Save both regions of a split together. Keep `storeMeta` up to date, and refuse snapshots that overlap another region.
advice-store-same-on-all = Take keys and peers from the command, in its order. Raise the epoch with each change.
advice-store-keep-epoch = Skip a command whose epoch is older than the region.
advice-store-apply-committed = Apply only what `CommittedEntries` has.
advice-store-apply-once = Apply each entry once, and never save a lower index. After a restart, begin after `Config.Applied`.
advice-store-start-at-applied = In `newRaft`, take the applied index from `Config.Applied`.
advice-store-save-together = Write an applied index in the same `WriteBatch` as the data of its entry, and never before.
advice-store-stop-removed = After `destroyPeer`, skip the other entries, and write nothing more.
advice-store-same-data = Apply every committed entry on every store, in order. With a snapshot, wait until `RegionTaskApply` has replaced the data, and clear only the keys of this region.
advice-store-same-changes = Carry out each split and each change of the members once on every store, and save the region together with the applied index.
advice-store-check-key = Check the key again when you apply the entry. A split can come between.
advice-store-respond-once = Return after `Done`, and remove the proposal. If the client has given up, a second `Done` blocks the store for ever.
advice-store-set-header = Give each response a `Header`, as `newCmdResp` does.
advice-store-match-proposal = Answer only the proposal with the index and the term of the entry. Give one result for each command, with its `CmdType`.
advice-store-set-txn = For `CmdType_Snap`, set `cb.Txn` before you call `Done`.
advice-store-skip-repeated = The scheduler repeats its requests. When you apply a change, skip it if the region has it already.
advice-store-check-split = When you apply a split, check its epoch, and that its key lies after the start and before the end.
advice-store-set-last = Take `LastIndex` and `LastTerm` from the snapshot, and save `RaftLocalState`. Otherwise the store cannot restart.
advice-store-members-of-disk = In `newRaft`, fill `Prs` from the `ConfState` of the storage.
advice-store-members-of-snapshot = Replace `Prs` by the `ConfState` of the snapshot, and save its region.
advice-store-change-both = For each change, call `ApplyConfChange` and save the region. If you skip a change, skip both.
event-store-owns-other = { $server } saves region { $second }
event-store-owns = { $server } saves region { $region }
event-store-saves-region = { $server } saves the region
event-store-has-epoch = { $server } saves epoch { $version }, { $conf }
event-store-has-stale-epoch = { $server } saves epoch { $new_version }, { $new_conf }
event-store-saves-index = { $server } saves that entry { $index } is applied
event-store-saves-stale-index = { $server } saves that entry { $to } is applied
event-store-saves-data = { $server } saves data
event-store-holds = { $server } has applied entry { $index }. Keys in the region: { $keys }
event-store-holds-others = { $server } has applied entry { $index }, and has other data. Keys in the region: { $other_keys }
event-store-is-in-epoch = { $server } has applied entry { $index }, and has epoch { $version }, { $conf }
event-store-is-in-other-epoch = { $server } has applied entry { $index }, and has epoch { $other_version }, { $other_conf }
event-store-responds = { $server } answers a client
event-store-responds-again = { $server } answers the same request again
event-store-saves-same-peers = { $server } saves the same peers with ConfVer { $conf }
event-store-has-peers = { $server } saves the region. Peers: { $saved }
event-store-counts-peers = The Raft of { $server } goes on. Members: { $counted }
event-store-is-removed = { $server } saves that the peer is removed
event-store-still-saves = { $server } saves an applied index or data

## Responses to clients that are not linearizable

rule-client-misses-put = { $request } by client { $client } misses what client { $other } had put before
rule-client-scan-misses = A scan misses what was put at { $key } before
rule-client-misses-append = { $request } by client { $client } misses what client { $other } had appended before
rule-client-misses-read = { $request } by client { $client } misses what client { $other } had read before
rule-client-appended-twice = { $request } by client { $client } has twice what client { $other } appended once
rule-client-unwritten = { $request } by client { $client } returns what nobody has written
rule-client-rejected-put = { $request } by client { $client } returns what client { $other } put, but that put was refused
rule-client-two-puts = { $request } succeeds twice at version { $version }: for client { $other } and for client { $client }
rule-client-valid-put-rejected = { $request } by client { $client } is refused, though no other put replaced version { $version }
rule-client-not-linearizable = No order of the requests explains what { $request } answers client { $client }
summary-client-misses = A client misses what was written before
summary-client-twice = A request of a client happens twice
summary-client-unwritten = A client reads what nobody has written
summary-client-rejected = A put takes effect, but its client hears that it was refused
summary-client-two-puts = Two puts succeed at one version
summary-client-valid-put-rejected = A put is refused although its version fits
summary-client-not-linearizable = The answers to clients fit no order
advice-client-read-by-log = Send each Get through the log. Answer a request only if the entry at its index is this request, and keep all data in each snapshot.
advice-client-scan-after-writes = Before you answer a `Snap`, write all earlier entries and check the epoch again. Answer with a copy of the region. Answer a request only if the entry has its index and its term.
advice-client-deduplicate = Remember the newest request of each client, also in each snapshot, and apply it only once.
advice-client-match-request = Answer a request only if the entry that was applied at its index is this request.
advice-client-return-maybe = After a request was sent again, ErrVersion may mean that the first one has happened: return ErrMaybe.
advice-client-compare-version = Compare the version when the entry is applied, and raise it by one with each put.
event-client-requests = Client { $client } asks for { $key }
event-client-reads = Client { $client } gets { $value } for { $key }
event-client-reads-nothing = Client { $client } gets nothing for { $key }
event-client-scan-lacks = Client { $client } has scanned a range with { $key }, and did not get its value
event-client-puts = Client { $client } puts { $value } at { $key }
event-client-has-put = Client { $client } has put { $value } at { $key }
event-client-is-rejected = Client { $client } puts { $value } at { $key }, and is refused
event-client-appends = Client { $client } appends { $value } to { $key }
event-client-has-appended = Client { $client } has appended { $value } to { $key }
event-client-deletes = Client { $client } deletes { $key }

## Why a server has its role, vote or commit index

explain-no-state = The trace tells no state of { $server } before this moment.
explain-is-down = { $server } is down, because it was crashed and has not started since.
explain-crashes = { $server } crashes.
explain-leads-by-votes = { $server } leads because { $voters } voted for it.
explain-leads-alone = { $server } leads because it is the only voter.
explain-leads-without-quorum = { $server } leads term { $term } with at most { $votes } of { $size } votes. That is no majority.
explain-leads-unknown = { $server } leads term { $term }. Which votes it counted is unknown.
explain-leads-unelected = { $server } leads term { $term } without an election. It had won term { $won } or an older one.
explain-keeps-role = { $server } enters term { $term } and keeps its role.
explain-begins-to-lead = { $server } becomes the leader of term { $term }.
explain-late-vote = A vote of { $server } arrives, but it is one for term { $term }. Whether it counts is unknown.
explain-gets-newer-term = { $server } gets term { $term } in a message of { $other }, and has not stepped down since.
explain-misses-newer-term = { $server } enters term { $term }. No message with a newer term has reached { $other }.
explain-has-votes = { $server } asks for votes in term { $term }. It has { $votes } { $votes ->
    [one] vote
   *[other] votes
}, its own included.
explain-last-contact = { $server } hears { $leader } for the last time so far.
explain-campaigns = { $server } begins an election in term { $term }. Its timer is unknown: a trace has none.
explain-to-crashed = { $from } gets no answer: { $to } is down.
explain-link-down = { $from } gets no answer of { $to }: the link is cut.
explain-request-lost = The request of { $from } to { $to } is lost.
explain-response-lost = The answer of { $to } to { $from } is lost.
explain-no-response-yet = { $from } has no answer of { $to } yet.
explain-follows = { $server } follows { $leader }, because it has a message of this leader from term { $term }.
explain-no-leader = { $server } is in term { $term }, and no leader of this term has reached it.
explain-starts-in = The first known state of { $server } in this life has term { $term }.
explain-term-by-request = { $server } takes term { $term } from a request of { $other }.
explain-term-by-response = { $server } takes term { $term } from an answer of { $other }.
explain-enters-term = { $server } enters term { $term }.
explain-steps-down = { $server } stops to lead.
explain-voted-for = In term { $term }, { $server } voted for { $candidates }.
explain-no-vote-request = No request for a vote in term { $term } has reached { $server }.
explain-rejected-all = In term { $term }, { $server } has refused all who asked.
explain-vote-unknown = What { $server } answered in term { $term } is unknown.
explain-votes = { $voter } votes for { $candidate }.
explain-votes-although = { $voter } votes for { $candidate }, although { $reason }.
explain-rejects = { $voter } refuses { $candidate }: { $reason }.
explain-rejects-unknown = { $voter } refuses { $candidate }. The reason is unknown.
explain-response-unknown = { $voter } answers { $candidate }. Whether it says yes is unknown.
explain-has-newer-term = it is in term { $term } already
explain-has-voted = it has voted for { $candidate } in this term
explain-has-newer-log = its log is newer. It ends with entry { $own_index } of term { $own_term }, and that of { $candidate } with entry { $index } of term { $term }
explain-commit-unknown = The commit index of { $server } is unknown.
explain-all-committed = { $server } has committed up to index { $index }, and its log has nothing after it.
explain-waits-for-leader = { $server } has committed up to index { $index }. It does not lead, so it must learn more from a leader.
explain-no-majority = { $server } cannot commit entry { $index }: it is only on { $holders }.
explain-older-term = { $server } cannot commit entry { $index }, which is on { $holders }. It is of term { $term }, and must wait for an entry of the leader's own term.
explain-not-committed-yet = Entry { $index } is on { $holders }, and { $server } has not committed it yet. What it has counted is unknown.
explain-starts-with = The first known state of { $server } in this life has the commit index { $index }.
explain-commits = { $server } leads term { $term } and commits entry { $index } of term { $of }, which is on { $holders }.
explain-takes-commit = { $server } sets its commit index to { $index } while it handles a request of { $leader }.
explain-sets-commit = { $server } sets its commit index to { $index }.
explain-rejects-entries = { $to } refuses the newest request of { $from }.
explain-not-sent = { $to } answers the newest request of { $from }, and still lacks the entry.

## Crashes, timeouts and other failures of a run

failure-network = The program asks for a real network, and there is none here
failure-panic = The program panics
failure-server-panic = A server panics
failure-out-of-memory = The servers take all memory
failure-deadlock = A server waits for a lock for ever
failure-timeout = The test does not end
failure-conf-ver = A store reports a higher ConfVer with the same peers
failure-flood = A server sends requests without a pause
failure-recursion = A function calls itself without an end
failure-infinite-loop = A goroutine runs without an end
failure-test = The test fails
failure-output = The program prints too much
failure-network-detail = This says nothing about your Raft. Take out what opens a port, for example a profiler, and build again.
failure-timeout-detail = It is unknown in which line the test waits.
failure-out-of-memory-detail = A run may take 512 MB, and correct solutions need at most 150. Look for a list that only grows, or for goroutines that never end.
failure-recursion-detail = Look for a function that calls itself, also through another one.
failure-infinite-loop-detail = Somewhere a loop never waits. Look for a `for` without a sleep, a lock or a channel in it.
failure-conf-ver-detail = The scheduler repeats its requests. Raise `ConfVer` only if a peer comes or goes.
failure-output-detail = It printed more than 64 MB at once. This says nothing about your Raft. Turn off the debug output, and build again.
goroutine-lock = { $function } waits for a lock
goroutine-holds-lock = { $function } takes a lock, and never unlocks it
goroutine-send = { $function } sends to a channel, and nobody receives
goroutine-receive = { $function } waits for a channel, and nobody sends
goroutine-select = { $function } waits in a select
goroutine-sleep = { $function } sleeps, again and again
goroutine-cond = { $function } waits for a condition
goroutine-wait-group = { $function } waits for other goroutines
goroutine-running = { $function } does not end
failure-flood-tinykv = { $call } leaves more than 20,000 times a second. Clear `msgs` with each `Ready`. Look for an answer after which the leader sends again, although nothing is new.
failure-flood-detail = { $call } leaves more than 20,000 times a second. Look for a loop that sends again at once, or for `time.Sleep(150)`: these are nanoseconds.
failure-goroutines = { $goroutines }.
goroutine-at = { $place } { $goroutine }

## `cargo xtask check-raft`

cli-passed = passed
cli-failed = failed
cli-inconclusive = inconclusive
cli-not-run = not run
cli-totals = Tests: { $totals }
