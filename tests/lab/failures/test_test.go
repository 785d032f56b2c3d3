package raft

import "testing"

// withLeader starts a cluster and calls act with its leader.
func withLeader(t *testing.T, act func(*Raft)) {
	cfg := makeConfig(t, 3, true, false)
	defer cfg.cleanup()
	act(cfg.replicas[cfg.checkOneLeader()].raft)
}

// raftkit injects delays into the first run of every second test, and raises that run's timeout to
// five minutes. The tests are ordered so that those that never finish keep the short timeout.

func TestDeadlock3A(t *testing.T) { withLeader(t, (*Raft).applyUnderLock) }
func TestPanic3A(t *testing.T)    { withLeader(t, func(rf *Raft) { rf.readBeyondLog() }) }
func TestTimeout3A(t *testing.T)  { withLeader(t, (*Raft).waitForCommit) }
func TestMemory3B(t *testing.T)   { withLeader(t, (*Raft).copyLog) }

func TestUnlock3A(t *testing.T) {
	withLeader(t, func(rf *Raft) {
		rf.returnLocked()
		rf.GetState()
	})
}

// An old leader rejoins with conflicting entries, and the new leader keeps resending one request.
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
		go r.raft.resetNextIndexForever()
	}
	cfg.disconnect(cfg.checkOneLeader())
	cfg.connect(old)
	cfg.agree(9, 2)
}

// raftkit advances virtual time even during a busy loop, so Go's test timeout ends this test.
func TestSpin3C(t *testing.T) { withLeader(t, (*Raft).spin) }

func TestRecursion3B(t *testing.T) { withLeader(t, func(rf *Raft) { rf.recurseForever(0) }) }

func TestFatal3B(t *testing.T) { withLeader(t, (*Raft).requireEntries) }
