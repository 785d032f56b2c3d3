package raft

import "testing"

// withLeader gives a leader to a test.
func withLeader(t *testing.T, act func(*Raft)) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	act(cfg.replicas[cfg.checkOneLeader()].raft)
}

// Every second test begins with delays, and may then take five minutes. Those that never end have
// the other places.

func TestDeadlock3A(t *testing.T) { withLeader(t, (*Raft).applyUnderLock) }
func TestPanic3A(t *testing.T)    { withLeader(t, func(rf *Raft) { rf.readBeyondLog() }) }
func TestNoEnd3A(t *testing.T)    { withLeader(t, (*Raft).waitForCommit) }
func TestMemory3B(t *testing.T)   { withLeader(t, (*Raft).copyLog) }

func TestUnlock3A(t *testing.T) {
	withLeader(t, func(rf *Raft) {
		rf.returnLocked()
		rf.GetState()
	})
}

// An old leader comes back with entries of its own. The new one sends it the same again and again.
func TestStandstill3B(t *testing.T) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	old := cfg.checkOneLeader()
	cfg.disconnect(old)
	for i := 1; i <= 4; i++ {
		cfg.replicas[old].raft.Start(i)
	}
	for i := 5; i <= 8; i++ {
		cfg.agree(i, 2)
	}
	for _, r := range cfg.replicas {
		go r.raft.forgetReplies()
	}
	cfg.disconnect(cfg.checkOneLeader())
	cfg.connect(old)
	cfg.agree(9, 2)
}

// The kit lets time pass in such a loop, so Go's own limit ends the test.
func TestSpin3C(t *testing.T) { withLeader(t, (*Raft).spin) }

func TestRecursion3B(t *testing.T) { withLeader(t, func(rf *Raft) { rf.callItself(0) }) }
