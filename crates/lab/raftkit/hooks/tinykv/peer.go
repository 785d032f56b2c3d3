package tinykv

import (
	"cmp"
	"slices"
	"sort"

	"raftkit/internal/callstack"
	"raftkit/internal/changes"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// A Peer observes the Raft instance of one TinyKV peer. The builder adds it as a field to the
// student's struct. The accessor functions are set on entry to the first hooked function. They read
// log entries in the same way as the course's tests do, because solutions differ in where they
// store entries.
type Peer struct {
	Read          func() PeerState
	First         func() uint64 // calls the student's storage, which may block or read from disk
	Commit        func() uint64 // runs no student code
	Applied       func() uint64 // runs no student code
	TermOf        func(index uint64) (uint64, error)
	Members       func() []uint64 // the peer IDs in its configuration
	QueuedMessage func(nth int) Message

	replica     *replica
	incarnation int
	depth       int // the nesting depth of hooked functions
	traced      PeerState
	line        trace.Line // the last state traced, without the source location
	handled     handledMessage
	// awaitsSnapshot is true until a received snapshot is persisted. Until then, the log may
	// contain stale entries.
	awaitsSnapshot bool
	readyCommit    uint64 // the commit index when the latest Ready was built
	changes        int    // the number of membership changes
	changed        peerChanges
	// senders holds the stack that queued the latest message of each kind to each peer.
	senders map[messageRoute]*callstack.Stack
}

// A messageRoute is the kind of a message and its receiver.
type messageRoute struct {
	kind int
	to   uint64
}

// PeerState holds the parts of a peer's state that the course's tests read, and that every solution
// therefore has.
type PeerState struct {
	ID, Term, Vote, Commit, Applied uint64
	IsLeader                        bool
	// First is the first index in storage, and Last is the last index of the log.
	First, Last uint64
	LastTerm    uint64
	// Changes counts membership changes, and Messages is the number of queued messages.
	Changes, Messages int
}

// Enter is called on entry to each function that can change a peer.
func (p *Peer) Enter() {
	p.depth++
	if p.depth == 1 {
		activePeers = append(activePeers, p)
	}
}

// Leave is called on exit from each function that can change a peer. The state is consistent only
// when the outermost of these functions returns.
func (p *Peer) Leave() {
	p.depth--
	if p.depth > 0 {
		return
	}
	activePeers = slices.DeleteFunc(activePeers, func(other *Peer) bool { return other == p })
	// While a snapshot is pending, reading the log panics in some solutions, and in others the log
	// ends before the commit index. Neither is a bug.
	defer func() { _ = recover() }()
	now := p.Read()
	now.First = p.First()
	now.LastTerm, _ = p.TermOf(now.Last)
	messages := now.Messages
	now.Messages = 0
	now.Changes = p.changes
	if now != p.traced && now.Commit <= now.Last {
		p.traceState(now)
	}
	p.pairRequestWithResponse(messages)
	p.changed = peerChanges{}
}

// OnConfChange is called when a membership change is applied.
func (p *Peer) OnConfChange() { p.changes++ }

// OnQueued is called after a peer queues a message. count is the number of queued messages.
func (p *Peer) OnQueued(count int) {
	if count == 0 || p.QueuedMessage == nil {
		return
	}
	m := p.QueuedMessage(count - 1)
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if p.senders == nil {
		p.senders = map[messageRoute]*callstack.Stack{}
	}
	p.senders[messageRoute{m.Kind, m.To}] = callstack.Capture(1)
}

// appendSender appends to l the source location that queued m, and its callers.
func (p *Peer) appendSender(l trace.Line, m Message) trace.Line {
	if p == nil {
		return l
	}
	stack := p.senders[messageRoute{m.Kind, m.To}]
	if stack == nil {
		return l
	}
	code := callstack.ResolveCallSite(stack.PCs[0])
	via := trace.Line{}.AddText("at", stack.CallSites(code.PkgPrefix))
	return l.AddText("at", code.Line).AddText("in", code.Function).AddObject("via", via)
}

// OnTick is called on each tick of a peer.
func (p *Peer) OnTick() {
	if p.replica != nil && p.incarnation == p.replica.incarnation {
		p.replica.sent = 0
		p.replica.recordProgress()
	}
}

// OnReady is called before a peer builds a Ready.
func (p *Peer) OnReady() { p.readyCommit = p.Commit() }

// OnAdvance is called after a Ready has been persisted and its messages sent. The returned function
// must be called once Advance has updated the applied index.
func (p *Peer) OnAdvance() (advanced func()) {
	hadSnapshot := p.awaitsSnapshot
	before := p.Applied()
	if hadSnapshot && p.replica != nil {
		p.replica.traceIfLogIsBehindApplied()
	}
	p.awaitsSnapshot = false
	return func() {
		// Applying a membership change can commit entries that the Ready did not contain.
		if last := max(before, p.readyCommit); !hadSnapshot && p.replica != nil && p.Applied() > last {
			sched.KitLock.Lock()
			defer sched.KitLock.Unlock()
			p.replica.newTraceLine("skips").AddInt("index", int(last+1)).Write()
		}
	}
}

func (p *Peer) traceState(now PeerState) {
	p.traced = now
	if p.replica == nil {
		p.replica = replicas[now.ID]
		if p.replica == nil {
			return
		}
		p.incarnation = p.replica.incarnation
		p.replica.peer = p
	}
	l := make(trace.Line, 0, 256).AddInt("term", int(now.Term)).AddInt("vote", replicaNumber(now.Vote))
	l = l.AddBool("leads", now.IsLeader).AddInt("commit", int(now.Commit))
	l = l.AddInt("applied", int(now.Applied))
	if !p.awaitsSnapshot {
		l = l.AddInt("last", int(now.Last))
		l = l.AddPairs("log", p.termBoundaries(now))
	}
	l = appendMembers(l, p.Members())
	if string(l) == string(p.line) {
		return
	}
	p.line = append(p.line[:0], l...)
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	p.traceHeartbeat()
	full := p.replica.newTraceLine("id").AddInt("incarnation", p.incarnation)
	full = append(full, l...)
	// Skip the stack frames of Leave and the hook, so that the location is in the student's code.
	if pcs := callstack.Capture(3).PCs; len(pcs) > 0 {
		code := callstack.ResolveCallSite(pcs[0])
		peerPackagePrefix = code.PkgPrefix
		full = full.AddText("at", code.Line).AddText("in", code.Function)
	}
	changes.AddCauses(full, peerPackagePrefix, &p.changed.causes).Write()
}

// appendMembers appends the replica numbers of the given peers. An unknown peer is written as 0.
func appendMembers(l trace.Line, ids []uint64) trace.Line {
	all := make([]int, 0, maxStores)
	for _, id := range ids {
		all = append(all, max(0, replicaNumber(id)))
	}
	slices.Sort(all)
	return l.AddInts("peers", all)
}

// termBoundaries returns the first index of each term, paired with the term. If there is a
// snapshot, the first pair is the snapshot's last index and term 0, which excludes it from log
// comparisons. Terms never decrease, so the boundaries are found by binary search.
func (p *Peer) termBoundaries(now PeerState) (all [][2]int) {
	at := cmp.Or(now.First, now.Last)
	if at > 1 {
		all = append(all, [2]int{int(at) - 1, 0})
	}
	for at <= now.Last {
		term, err := p.TermOf(at)
		if err != nil {
			at++
			continue
		}
		if at > 0 {
			all = append(all, [2]int{int(at), int(term)})
		}
		at += 1 + uint64(sort.Search(int(now.Last-at), func(n int) bool {
			other, err := p.TermOf(at + uint64(n) + 1)
			return err != nil || other != term
		}))
	}
	return all
}
