// Package raft is not a real Raft. It modifies a server with every form of assignment in Go.
//
// "by: vote" means that the next state line must attribute the vote to this line. "via: vote" means
// that it must list this line as a caller. TestAssignmentsAreTraced checks both.
package raft

import (
	"sync"
	"sync/atomic"
)

type Entry struct {
	Term    int
	Command interface{}
}

type list[T any] struct{ items []T }

func (l *list[T]) add(items ...T) {
	l.items = append(l.items, items...) // by: log
}

type hardState struct {
	currentTerm int
	votedFor    int
}

func (p *hardState) follow(term int) {
	p.currentTerm = term // by: term
	p.votedFor = -1
}

type Raft struct {
	mu sync.RWMutex
	*hardState
	role        string
	log         list[Entry]
	commitIndex atomic.Int64
	lastApplied int32
	matchIndex  []int
	votes       map[int]bool
}

func Make(peers []int, me int, persister *int, applyCh chan int) *Raft {
	return &Raft{hardState: &hardState{votedFor: -1}, matchIndex: make([]int, 3),
		votes: map[int]bool{}, log: list[Entry]{make([]Entry, 1)}}
}

func (rf *Raft) Start(command interface{}) (int, int, bool) { return 0, 0, false }

func (rf *Raft) GetState() (int, bool) {
	rf.mu.RLock()
	defer rf.mu.RUnlock()
	return rf.currentTerm, rf.isLeader()
}

func (rf *Raft) isLeader() bool { return rf.role == "leader" }

func (rf *Raft) locked(change func()) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	change()
}

func setInt(to *int, value int) bool {
	*to = value
	return true
}

func (rf *Raft) nextTerm() int { rf.currentTerm++; return rf.currentTerm } // by: term

func (rf *Raft) changeAll() {
	rf.locked(func() { rf.votedFor = 1 }) // by: vote
	rf.locked(func() {
		rf.currentTerm, rf.votedFor = rf.currentTerm+1, 2 // by: term vote
		rf.votedFor = 2
		rf.matchIndex[0]++
		rf.votes[1] = true
	})
	rf.locked(func() {
		rf.hardState.follow(10) // via: term
		rf.votedFor = 0         // by: vote
	})
	rf.locked(func() {
		*rf.hardState = hardState{currentTerm: 11, votedFor: 1} // by: term vote
	})
	rf.locked(func() {
		part := rf.hardState
		part.votedFor = 2 // by: vote
		copied := *part
		copied.votedFor = 3
	})
	rf.locked(func() {
		rf.votedFor = -1 // by: clear
		rf.votedFor = 1  // by: vote
	})
	rf.changeInHeaders()
	rf.changeInSwitches()
	rf.changeNumbers()
	rf.changeLog()
	rf.locked(func() { rf.votedFor = rf.nextTerm() }) // by: vote; via: term
}

// changeInHeaders modifies a server in conditions and in the headers of if and for statements.
func (rf *Raft) changeInHeaders() {
	rf.locked(func() {
		if setInt(&rf.votedFor, 5) && rf.currentTerm > 0 { // by: vote
			rf.matchIndex[1] = 5
		}
	})
	rf.locked(func() {
		if rf.votedFor = 6; rf.votedFor > 9 { // by: vote
			return
		} else if rf.currentTerm++; rf.currentTerm > 99 { // by: term
			return
		}
	})
	rf.locked(func() {
		for i := 0; i < 2; rf.votedFor++ { // by: vote
			i++
		}
	})
	rf.locked(func() {
		for ; ; rf.votedFor-- { // by: vote
			if rf.votedFor < 3 {
				break
			}
		}
	})
}

func (rf *Raft) changeInSwitches() {
	rf.locked(func() {
		switch {
		case rf.currentTerm > 0:
			rf.role = "leader" // by: leads
			fallthrough
		default:
			rf.currentTerm = 20 // by: term
		}
	})
	rf.locked(func() {
		numbers := make(chan int, 1)
		numbers <- 8
		select {
		case rf.votedFor = <-numbers: // by: vote
		}
	})
}

func (rf *Raft) changeNumbers() {
	rf.locked(func() {
	again:
		rf.lastApplied++
		if rf.lastApplied < 3 {
			goto again
		}
		atomic.AddInt32(&rf.lastApplied, 2) // by: applied
		rf.commitIndex.Store(5)             // by: commit
	})
	rf.locked(func() {
		for range 3 {
			rf.commitIndex.Add(1) // by: commit
		}
	})
	rf.locked(func() {
		applied := (*int32)(&rf.lastApplied)
		atomic.StoreInt32(applied, 6) // by: applied
		again := (*int32)(&rf.lastApplied)
		atomic.LoadInt32(again)
	})
	rf.locked(func() { atomic.StoreInt32((*int32)(&rf.lastApplied), 7) }) // by: applied
	rf.locked(func() {
		rf.lastApplied = 6 // by: back
		rf.lastApplied++
	})
	rf.locked(func() {
		vote := &rf.votedFor
		*vote = 4 // by: vote
	})
}

func (rf *Raft) changeLog() {
	rf.locked(func() { rf.log.add(Entry{Term: 1}, Entry{Term: 2}, Entry{Term: 2}) }) // via: log
	rf.locked(func() {
		rf.log.items[3].Term = 3 // by: log
	})
	rf.locked(func() {
		rf.log.items[1] = Entry{ // by: log
			Term: 2,
		}
	})
	rf.locked(func() {
		rf.log.items = rf.log.items[:2]     // by: cut
		rf.log.items = append(rf.log.items, // by: log
			Entry{Term: 5})
	})
	rf.locked(func() { copy(rf.log.items[1:], []Entry{{Term: 4}}) }) // by: log
	rf.locked(func() {
		last := &rf.log.items[2]
		last.Term = 6 // by: log
	})
}
