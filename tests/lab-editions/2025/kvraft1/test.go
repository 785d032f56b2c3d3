package kvraft

import (
	"testing"

	"lab/labrpc"
	tester "lab/tester1"
)

func makeTest(t *testing.T, n, maxRaftState int) *tester.Config {
	start := func(ends []*labrpc.ClientEnd, _ tester.Tgid, me int, disk *tester.Persister) []any {
		return StartKVServer(ends, me, disk, maxRaftState)
	}
	return tester.MakeConfig(t, n, start)
}
