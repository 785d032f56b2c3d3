package raftkit

import (
	"runtime"
	"slices"
	"sort"
	"strings"
)

// A Peer is a Raft of TinyKV, which belongs to a region. The student's struct has it in a field.
// The functions are set when the first hooked function begins. They can ask for entries as the
// course's tests do, because some keep them elsewhere.
type Peer struct {
	Read    func() PeerNumbers
	First   func() uint64 // asks the student's storage, which may wait for a lock or read its disk
	Commit  func() uint64 // runs no code of the student
	TermOf  func(index uint64) (uint64, error)
	Members func() []uint64 // of its configuration
	Sends   func(nth int) Message

	replica *replica
	life    int
	depth   int // how many hooked functions run
	told    PeerNumbers
	line    line // what was told last, without the line of code
	handled handledMessage
	// awaitsSnapshot is true until a snapshot is saved. Meanwhile, a log can show old entries.
	awaitsSnapshot bool
	changes        int // of its members
	changed        peerChanges
}

// PeerNumbers are what the course's own tests know of a peer.
type PeerNumbers struct {
	ID, Term, Vote, Commit, Applied uint64
	Leads                           bool
	// First is the first entry that its storage has, and Last the last one of all.
	First, Last uint64
	LastTerm    uint64
	// Changes is how often its members have changed, and Messages how many messages wait.
	Changes, Messages int
}

// Enter is called at the begin of each function that can change a peer.
func (p *Peer) Enter() {
	if p.depth++; p.depth == 1 {
		entered = append(entered, p)
	}
}

// Leave is called at its end. The state is whole when the outermost function ends.
func (p *Peer) Leave() {
	if p.depth--; p.depth > 0 {
		return
	}
	for i, other := range entered {
		if other == p {
			entered = append(entered[:i], entered[i+1:]...)
			break
		}
	}
	// While a snapshot waits to be applied, some logs have no answer, and others end before the commit
	// index. That breaks nothing.
	defer func() { _ = recover() }()
	now := p.Read()
	now.First = p.First()
	now.LastTerm, _ = p.TermOf(now.Last)
	messages := now.Messages
	now.Messages, now.Changes = 0, p.changes
	if now != p.told && now.Commit <= now.Last {
		p.tell(now)
	}
	p.answer(messages)
	p.changed = peerChanges{}
}

// ChangesMembers is called when a change of the members is applied.
func (p *Peer) ChangesMembers() { p.changes++ }

// Ticks is called when time goes on for a peer.
func (p *Peer) Ticks() {
	if p.replica != nil && p.life == p.replica.life {
		p.replica.sent = 0
		p.replica.works()
	}
}

// Advances is called when everything is saved and sent.
func (p *Peer) Advances() {
	if p.awaitsSnapshot && p.replica != nil {
		p.replica.tellShortLog()
	}
	p.awaitsSnapshot = false
}

func (p *Peer) tell(now PeerNumbers) {
	p.told = now
	if p.replica == nil {
		if p.replica = replicas[now.ID]; p.replica == nil {
			return
		}
		p.life, p.replica.peer = p.replica.life, p
	}
	l := make(line, 0, 256).number("term", int(now.Term)).number("vote", numberOf(now.Vote))
	l = l.boolean("leads", now.Leads).number("commit", int(now.Commit))
	l = l.number("applied", int(now.Applied))
	if !p.awaitsSnapshot {
		l = l.number("last", int(now.Last))
		l = append(pairs(l.key("log"), p.terms(now)), ',')
	}
	l = l.members(p.Members())
	if string(l) == string(p.line) {
		return
	}
	p.line = append(p.line[:0], l...)
	kitLock.Lock()
	defer kitLock.Unlock()
	p.tellHeartbeat()
	full := p.replica.begin("id").number("life", p.life)
	full = append(full, l...)
	// This function was called by Leave, the hook, and the student's function.
	if pcs := stackAbove(3).pcs; len(pcs) > 0 {
		code := callerOf(pcs[0])
		peerHome = code.home
		full = full.text("at", code.line).text("in", code.function)
	}
	full.causes(peerHome, &p.changed.by).write()
}

// A caller is a line that has changed a peer, with the path of its package and a dot.
type caller struct{ line, function, home string }

// knownCallers has that of each program counter that was asked for.
var knownCallers = map[uintptr]caller{}

func callerOf(pc uintptr) caller {
	code, isKnown := knownCallers[pc]
	if !isKnown {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		name := afterSlash(frame.Function)
		home := strings.TrimSuffix(frame.Function, name) + name[:strings.IndexByte(name, '.')+1]
		code = caller{place(frame), functionName(name), home}
		knownCallers[pc] = code
	}
	return code
}

// members writes the numbers of peers. One that nobody has named yet has none.
func (l line) members(ids []uint64) line {
	all := make([]int, 0, storesMax)
	for _, id := range ids {
		all = append(all, max(0, numberOf(id)))
	}
	slices.Sort(all)
	return l.numbers("peers", all)
}

// terms gives where each term begins, and first the last entry of the snapshot, whose term is not
// compared. Terms only rise, so a search finds the places.
func (p *Peer) terms(now PeerNumbers) (all [][2]int) {
	at := now.First
	if at == 0 {
		at = now.Last
	}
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
