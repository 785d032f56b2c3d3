package contract

import (
	"slices"
	"testing"
)

// These types have the field names of TinyKV's skeleton.
type (
	entry    struct{ Index, Term uint64 }
	metadata struct {
		Index, Term uint64
		ConfState   struct{ Nodes []uint64 }
	}
	msg struct {
		MsgType                                int32
		From, To, Term, Index, LogTerm, Commit uint64
		Entries                                []entry
		Snapshot                               struct{ Metadata metadata }
		Reject                                 bool
	}
	testLog struct {
		committed, applied, stabled uint64
		entries                     []entry
		lastError, termError        uint64 // added to the results of the accessors
	}
	peer struct{ Match, Next uint64 }
	raft struct {
		id, Term, Vote, Lead, State, leadTransferee uint64
		RaftLog                                     *testLog
		Prs                                         map[uint64]*peer
		msgs                                        []msg
	}
)

func (l *testLog) last() entry       { return l.entries[len(l.entries)-1] }
func (l *testLog) LastIndex() uint64 { return l.last().Index + l.lastError }

func (l *testLog) Term(uint64) (uint64, error) { return l.last().Term + l.termError, nil }

// newPeer returns peer 1 of 3 in term 2, with entries 1 and 2 from terms 1 and 2.
func newPeer(role uint64) *raft {
	return &raft{id: 1, Term: 2, State: role,
		RaftLog: &testLog{stabled: 2, entries: []entry{{1, 1}, {2, 2}}},
		Prs:     map[uint64]*peer{1: {2, 3}, 2: {0, 1}, 3: {0, 1}}}
}

func (r *raft) send(m msg, to ...uint64) {
	for _, m.To = range to {
		m.From, m.Term = r.id, r.Term
		r.msgs = append(r.msgs, m)
	}
}

func (r *raft) replicate(to ...uint64) {
	r.send(msg{MsgType: msgAppend, Index: 1, LogTerm: 1, Commit: r.RaftLog.committed,
		Entries: slices.Clone(r.RaftLog.entries[1:])}, to...)
}

func (r *raft) appendEntry() {
	r.RaftLog.entries = append(r.RaftLog.entries, entry{3, 2})
	r.Prs[1] = &peer{3, 4}
}

// firstBrokenRule returns the first rule that f reports, or "".
func firstBrokenRule(f func()) (first string) {
	report = func(rule, _, _, _ string) {
		if first == "" {
			first = rule
		}
	}
	f()
	return first
}

// mistakes maps a rule to a change that breaks it.
type mistakes map[string]func(r *raft)

func dropMessages(r *raft) { r.msgs = nil }
func invertReply(r *raft)  { r.msgs[0].Reject = !r.msgs[0].Reject }

var calls = []struct {
	name, function string
	role           uint64
	message        msg
	// handle is the correct effect of the call. Each mistake is made after it.
	handle   func(r *raft)
	mistakes mistakes
}{
	{"old append", "Step", follower, msg{MsgType: msgAppend, From: 2, Term: 1}, func(*raft) {},
		mistakes{"terms-old": func(r *raft) { r.Term = 1 }}},
	{"heartbeat", "Step", candidate, msg{MsgType: msgHeartbeat, From: 2, Term: 2, Commit: 2},
		func(r *raft) { r.State = follower },
		mistakes{
			"terms-step-down":   func(r *raft) { r.State = candidate },
			"commits-heartbeat": func(r *raft) { r.RaftLog.committed = 1 },
			"log-last-index":    func(r *raft) { r.RaftLog.lastError = 1 },
			"log-term":          func(r *raft) { r.RaftLog.termError = 1 },
		}},
	{"campaign", "Step", follower, msg{MsgType: msgHup},
		func(r *raft) {
			r.Term, r.State = 3, candidate
			r.send(msg{MsgType: msgRequestVote, Index: 2, LogTerm: 2}, 2, 3)
		},
		mistakes{
			"campaigns-start":   dropMessages,
			"campaigns-count":   func(r *raft) { r.State = leader },
			"campaigns-request": func(r *raft) { r.msgs[1].LogTerm = 3 },
			"terms-header":      func(r *raft) { r.msgs[0].Term = 0 },
		}},
	{"leader's timeout", "Step", leader, msg{MsgType: msgHup}, func(*raft) {},
		mistakes{"campaigns-needless": func(r *raft) { r.Term++ }}},
	{"deciding vote", "Step", candidate, msg{MsgType: msgRequestVoteResponse, From: 2, Term: 2},
		func(r *raft) { r.State = leader; r.replicate(2, 3) },
		mistakes{
			"campaigns-count":       func(r *raft) { r.State = candidate },
			"replication-broadcast": dropMessages,
		}},
	{"due vote", "Step", follower,
		msg{MsgType: msgRequestVote, From: 2, Term: 3, Index: 2, LogTerm: 2},
		func(r *raft) { r.Term, r.Vote = 3, 2; r.send(msg{MsgType: msgRequestVoteResponse}, 2) },
		mistakes{
			"votes-response": dropMessages,
			"votes-grant":    invertReply,
			"terms-lead":     func(r *raft) { r.Lead = 2 },
		}},
	{"older log", "Step", follower,
		msg{MsgType: msgRequestVote, From: 2, Term: 2, Index: 9, LogTerm: 1},
		func(r *raft) { r.send(msg{MsgType: msgRequestVoteResponse, Reject: true}, 2) },
		mistakes{"votes-refuse": invertReply}},
	{"beat", "Step", leader, msg{MsgType: msgBeat},
		func(r *raft) { r.send(msg{MsgType: msgHeartbeat}, 2, 3) },
		mistakes{"heartbeats-sent": func(r *raft) { r.msgs = r.msgs[:1] }}},
	{"conflict", "handleAppendEntries", follower,
		msg{MsgType: msgAppend, Term: 2, Index: 1, LogTerm: 1, Commit: 9, Entries: []entry{{2, 1}}},
		func(r *raft) {
			r.RaftLog.entries[1], r.RaftLog.stabled, r.RaftLog.committed = entry{2, 1}, 1, 2
			r.send(msg{MsgType: msgAppendResponse}, 2)
		},
		mistakes{
			"appends-response": dropMessages,
			"appends-match":    invertReply,
			"appends-store":    func(r *raft) { r.appendEntry() },
			"appends-stabled":  func(r *raft) { r.RaftLog.stabled = 2 },
			"appends-commit":   func(r *raft) { r.RaftLog.committed = 9 },
		}},
	{"proposal", "Step", leader, msg{MsgType: msgPropose, Entries: []entry{{}}},
		func(r *raft) { r.appendEntry(); r.replicate(2, 3) },
		mistakes{
			"replication-propose":   func(r *raft) { r.RaftLog.entries[2].Term = 0 },
			"replication-progress":  func(r *raft) { r.Prs[1].Match = 2 },
			"replication-broadcast": dropMessages,
			"replication-request":   func(r *raft) { r.msgs[0].Index = 2 },
		}},
	{"old entry on a majority", "Step", leader,
		msg{MsgType: msgAppendResponse, From: 2, Term: 2, Index: 1},
		func(r *raft) { r.Prs[2] = &peer{1, 2} },
		mistakes{
			"replication-progress": func(r *raft) { r.Prs[2].Next = 1 },
			"commits-majority":     func(r *raft) { r.RaftLog.committed = 1 },
		}},
	{"rejection", "Step", leader, msg{MsgType: msgAppendResponse, From: 2, Term: 2, Reject: true},
		func(r *raft) { r.replicate(2) }, mistakes{"replication-retry": dropMessages}},
	{"transfer", "Step", leader, msg{MsgType: msgTransferLeader, From: 2},
		func(r *raft) { r.replicate(2) }, mistakes{"transfer-started": dropMessages}},
	{"snapshot", "handleSnapshot", follower,
		msg{Snapshot: struct{ Metadata metadata }{metadata{Index: 7, Term: 2}}},
		func(r *raft) { r.RaftLog.entries, r.Prs = []entry{{7, 2}}, nil },
		mistakes{
			"snapshots-installed": func(r *raft) { r.Prs = newPeer(follower).Prs },
			"log-term":            func(r *raft) { r.RaftLog.termError = 1 },
		}},
	{"candidate", "becomeCandidate", follower, msg{}, func(r *raft) { r.Term, r.State = 3, candidate },
		mistakes{"campaigns-start": func(r *raft) { r.Term = 2 }}},
	{"leader", "becomeLeader", candidate, msg{}, (*raft).appendEntry,
		mistakes{"campaigns-no-op": func(r *raft) { r.RaftLog = newPeer(leader).RaftLog }}},
}

func TestCorrectCallsPassAndEachMistakeBreaksItsRule(t *testing.T) {
	for _, call := range calls {
		call.mistakes[""] = func(*raft) {}
		for want, mistake := range call.mistakes {
			got := firstBrokenRule(func() {
				r := newPeer(call.role)
				check := Before(Site{Function: call.function}, r, call.message)
				call.handle(r)
				mistake(r)
				check(nil)
			})
			if got != want {
				t.Errorf("%s: broke rule %q, want %q", call.name, got, want)
			}
		}
	}
}

func TestNewPeerMustRestoreItsStorage(t *testing.T) {
	type hardState struct{ Term, Vote, Commit uint64 }
	storage := &struct {
		hardState hardState
		ents      []entry
	}{hardState{Term: 2}, []entry{{}, {1, 1}, {2, 2}}}
	config := &struct {
		peers   []uint64
		Storage any
	}{[]uint64{1, 2, 3}, storage}
	for want, mistake := range (mistakes{
		"":              func(*raft) {},
		"restart-peers": func(r *raft) { delete(r.Prs, 3) },
		"restart-state": func(r *raft) { r.RaftLog.applied = 1 },
	}) {
		r := newPeer(follower)
		mistake(r)
		got := firstBrokenRule(func() { Before(Site{Function: "newRaft"}, nil, config)(r) })
		if got != want {
			t.Errorf("broke rule %q, want %q", got, want)
		}
	}
}

func TestLogMustReturnTheRightEntries(t *testing.T) {
	log := &testLog{applied: 1, stabled: 1, committed: 2, entries: []entry{{1, 1}, {2, 2}}}
	for function, rule := range map[string]string{
		"nextEnts": "log-next", "unstableEntries": "log-unstable",
	} {
		after := func(result []entry) string {
			return firstBrokenRule(func() { Before(Site{Function: function}, log, nil)(result) })
		}
		if after(log.entries[1:]) != "" || after(log.entries) != rule || after(nil) != rule {
			t.Errorf("%s is not checked", function)
		}
	}
}

func TestLogRulesWaitForPart2AB(t *testing.T) {
	defer func() { checksLog = true }()
	checksLog = false
	check := Before(Site{Function: "becomeLeader"}, newPeer(candidate), nil)
	if rule := firstBrokenRule(func() { check(nil) }); rule != "" {
		t.Errorf("broke rule %q", rule)
	}
}
