package raft

import (
	"testing"

	tester "lab/tester1"
)

const servers = 3

// count returns the number of servers whose status matches.
func count(cfg *tester.Config, matches func(Status) bool) (n int) {
	for i := range servers {
		var status Status
		if cfg.Group(tester.GRP0).Server(i).Call("rfsrv.StatusRPC", new(bool), &status) &&
			matches(status) {
			n++
		}
	}
	return n
}

func agree(cfg *tester.Config, command int) {
	cfg.Eventually("reach agreement", func() bool {
		if count(cfg, func(status Status) bool { return status.Last == command }) == servers {
			return true
		}
		for i := range servers {
			submit(cfg, i, command)
		}
		return false
	})
}

func TestElection3A(t *testing.T) {
	cfg := makeTest(t, servers, tester.NoSnapshots)
	cfg.Eventually("elect a leader", func() bool {
		return count(cfg, func(status Status) bool { return status.IsLeader }) == 1
	})
}

func TestAgree3B(t *testing.T) { agree(makeTest(t, servers, tester.NoSnapshots), 1) }

// checkRestart restarts all servers, and checks whether they had taken a snapshot.
func checkRestart(t *testing.T, maxRaftState int) {
	cfg := makeTest(t, servers, maxRaftState)
	group := cfg.Group(tester.GRP0)
	for command := 1; command <= 2*snapshotInterval; command++ {
		agree(cfg, command)
	}
	group.Shutdown()
	if size := group.SnapshotSize(0); (size == 0) != (maxRaftState == tester.NoSnapshots) {
		t.Fatalf("the snapshot has %d bytes", size)
	}
	group.StartServers()
	agree(cfg, 100)
}

func TestSnapshot3D(t *testing.T) { checkRestart(t, 1) }

// TestPersist3C follows TestSnapshot3D, whose options must not apply to its processes.
func TestPersist3C(t *testing.T) { checkRestart(t, tester.NoSnapshots) }
