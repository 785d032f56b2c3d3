package kvraft

import (
	"testing"

	"lab/labrpc"
	tester "lab/tester1"
)

// NewServer starts the server of kvraft1d.
func NewServer(_ *tester.TesterClnt, ends []*labrpc.ClientEnd, _ tester.Tgid, me int,
	disk *tester.Persister) []any {
	return StartKVServer(ends, me, disk, tester.MaxRaftState)
}

func makeTest(t *testing.T, n, maxRaftState int) *tester.Config {
	return tester.MakeConfig(t, n, "kvraft1d", tester.Options(maxRaftState))
}
