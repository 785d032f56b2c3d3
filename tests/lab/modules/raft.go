// Package raft implements Raft in several files, with a log type, nested structs, and helpers
// that change the state.
package raft

import (
	"sync"
	"sync/atomic"
	"time"

	"lab/labrpc"
)

const none = -1

// hardState is the state that must survive a restart.
type hardState struct {
	Term int
	Vote int
}

type progress struct {
	match, next int
	wake        chan struct{}
}

type Raft struct {
	sync.Mutex
	hard      hardState
	raftLog   *raftLog
	leader    int // none if unknown
	elections elections
	peers     []*labrpc.ClientEnd
	progress  []progress
	me        int
	disk      *Persister
	stopped   atomic.Bool
	applied   chan struct{}
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{hard: hardState{Vote: none}, raftLog: &raftLog{}, leader: none, peers: peers,
		me: me, disk: persister, progress: make([]progress, len(peers)),
		applied: make(chan struct{}, 1)}
	rf.restore()
	rf.elections.postpone()
	for i := range peers {
		rf.progress[i].wake = make(chan struct{}, 1)
		if i != me {
			go rf.replicate(i)
		}
	}
	go rf.watchLeader()
	go rf.apply(applyCh)
	return rf
}

func (rf *Raft) isLeader() bool { return rf.leader == rf.me }

func (rf *Raft) GetState() (term int, isLeader bool) {
	rf.Lock()
	defer rf.Unlock()
	return rf.hard.Term, rf.isLeader()
}

func (rf *Raft) Kill() {
	rf.stopped.Store(true)
	signal(rf.applied)
}

// Start appends a command to the leader's log.
func (rf *Raft) Start(command interface{}) (index, term int, isLeader bool) {
	rf.Lock()
	defer rf.Unlock()
	if !rf.isLeader() {
		return none, rf.hard.Term, false
	}
	index = rf.raftLog.append(rf.hard.Term, command)
	rf.save()
	rf.wakeAll()
	return index, rf.hard.Term, true
}

// Snapshot persists the service's snapshot and discards the entries up to and including index.
func (rf *Raft) Snapshot(index int, data []byte) {
	rf.Lock()
	defer rf.Unlock()
	if rf.raftLog.compact(index) {
		rf.saveWith(data)
	}
}

// observe steps down if term is newer. It returns false if term is stale.
func (rf *Raft) observe(term int) bool {
	if term > rf.hard.Term {
		rf.hard = hardState{Term: term, Vote: none}
		rf.leader = none
		rf.save()
	}
	return term == rf.hard.Term
}

func signal(to chan struct{}) {
	select {
	case to <- struct{}{}:
	default:
	}
}

// waitFor waits for a signal or until the timeout expires.
func waitFor(from chan struct{}, timeout time.Duration) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-from:
	case <-timer.C:
	}
}
