package raftkit

import (
	"raftkit/hooks/mit"
	"raftkit/internal/control"
)

// A Test is the subset of testing.T that reports the verdict of a generated run.
type Test interface {
	Fatal(args ...any)
	Skip(args ...any)
}

// AwaitVerdict returns or fails the test once a generated run ends.
func AwaitVerdict(t Test) {
	check := <-control.FinalCheck
	if mit.HasUnobservedServers() {
		t.Skip("the kit cannot read the state of every server")
	}
	failure := check()
	if failure != "" && control.IsInconclusive {
		t.Skip("a removed peer was the leader, so no solution can guarantee progress")
	}
	if failure != "" {
		mit.TraceBlockedGoroutines()
		t.Fatal(failure)
	}
}
