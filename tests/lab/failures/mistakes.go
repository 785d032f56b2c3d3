package raft

import "time"

// Mistakes that end a run in different ways. A test asks a server for one of them.

// applyUnderLock sends while it holds the lock, and the receiver needs the lock first.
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

// returnLocked has a way out without Unlock.
func (rf *Raft) returnLocked() {
	rf.mu.Lock() // and nobody unlocks
	if rf.state == leader {
		return
	}
	rf.mu.Unlock()
}

// readBeyondLog reads an entry that the log does not have.
func (rf *Raft) readBeyondLog() int {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.log[len(rf.log)+3].Term
}

// waitForCommit waits for a command that nobody has given.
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

// copyLog keeps a copy of the log for each round.
func (rf *Raft) copyLog() {
	var copies [][]Entry
	for {
		copies = append(copies, make([]Entry, 1<<18))
	}
}

// callItself has no end.
func (rf *Raft) callItself(depth int) int { return rf.callItself(depth+1) + 1 }

// spin never lets other goroutines run.
func (rf *Raft) spin() {
	for rf.me >= 0 {
	}
}

// forgetReplies sends the newest entries again and again, whatever a follower answers.
func (rf *Raft) forgetReplies() {
	for !rf.killed() {
		rf.mu.Lock()
		for i := range rf.nextIndex {
			rf.nextIndex[i] = rf.lastIndex()
		}
		rf.mu.Unlock()
		time.Sleep(time.Millisecond)
	}
}
