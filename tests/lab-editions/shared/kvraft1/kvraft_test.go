package kvraft

import (
	"testing"

	tester "lab/tester1"
)

func checkRestart(t *testing.T, maxRaftState int) {
	cfg := makeTest(t, 3, maxRaftState)
	group := cfg.Group(tester.GRP0)
	ck := &Clerk{cfg.MakeClient(), group.SrvNames()}
	ck.Put("x", "a", 0)
	ck.Put("x", "b", 1)
	group.Shutdown()
	group.StartServers()
	if value, version, _ := ck.Get("x"); value != "b" || version != 2 {
		t.Fatalf("got %q at version %d", value, version)
	}
}

func TestRestart4B(t *testing.T) { checkRestart(t, tester.NoSnapshots) }

func TestSnapshotRPC4C(t *testing.T) { checkRestart(t, 1) }
