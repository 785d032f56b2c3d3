package raft

import (
	"log"
	"time"
)

// Bugs that make a run fail in different ways. Each test triggers one of them.

// applyUnderLock deadlocks: it sends on a channel while holding the lock that the receiver needs.
func (rf *Raft) applyUnderLock() {
	applied := make(chan int)
	go func() {
		rf.mu.Lock()
		defer rf.mu.Unlock()
		<-applied
	}()
	rf.mu.Lock()
	defer rf.mu.Unlock()
	applied <- rf.commitIndex
}

// returnLocked leaks the mutex: on a leader, it returns without unlocking.
func (rf *Raft) returnLocked() {
	rf.mu.Lock() // never unlocked
	if rf.state == leader {
		return
	}
	rf.mu.Unlock()
}

// readBeyondLog indexes past the end of the log.
func (rf *Raft) readBeyondLog() int {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.log[len(rf.log)+3].Term
}

// requireEntries exits the program if the log is empty, which is a valid state.
func (rf *Raft) requireEntries() {
	if rf.lastIndex() == 0 {
		log.Fatalf("server %d has no entries", rf.me)
	}
}

// waitForCommit waits for an index that is never committed.
func (rf *Raft) waitForCommit() {
	for !rf.hasCommitted(100) {
		time.Sleep(50 * time.Millisecond)
	}
}

func (rf *Raft) hasCommitted(index int) bool {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.commitIndex >= index
}

// copyLog allocates log copies until memory runs out.
func (rf *Raft) copyLog() {
	var copies [][]Entry
	for {
		copies = append(copies, make([]Entry, 1<<18))
	}
}

// recurseForever overflows the stack.
func (rf *Raft) recurseForever(depth int) int { return rf.recurseForever(depth+1) + 1 }

// spin loops forever without yielding.
func (rf *Raft) spin() {
	for rf.me >= 0 {
	}
}

// resetNextIndexForever overwrites nextIndex, so the leader never backs up after a rejection.
func (rf *Raft) resetNextIndexForever() {
	for !rf.killed() {
		rf.mu.Lock()
		for i := range rf.nextIndex {
			rf.nextIndex[i] = rf.lastIndex()
		}
		rf.mu.Unlock()
		time.Sleep(time.Millisecond)
	}
}
