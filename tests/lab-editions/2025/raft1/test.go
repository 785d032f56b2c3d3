package raft

import (
	"testing"

	"lab/labrpc"
	tester "lab/tester1"
)

func makeTest(t *testing.T, n, maxRaftState int) *tester.Config {
	start := func(ends []*labrpc.ClientEnd, _ tester.Tgid, me int, disk *tester.Persister) []any {
		return newRfsrv(ends, me, disk, maxRaftState > 0)
	}
	return tester.MakeConfig(t, n, start)
}

func submit(cfg *tester.Config, server, command int) {
	cfg.Group(tester.GRP0).Server(server).Call("rfsrv.StartRPC", &command, new(bool))
}
