package raft

import (
	"testing"

	"lab/labrpc"
	tester "lab/tester1"
)

// NewRfsrv starts the server of raft1d.
func NewRfsrv(_ *tester.TesterClnt, ends []*labrpc.ClientEnd, _ tester.Tgid, me int,
	disk *tester.Persister) []any {
	return newRfsrv(ends, me, disk, tester.MaxRaftState > 0)
}

func makeTest(t *testing.T, n, maxRaftState int) *tester.Config {
	return tester.MakeConfig(t, n, "raft1d", tester.Options(maxRaftState))
}

func submit(cfg *tester.Config, server, command int) {
	proxy := &Rfproxy{cfg.Group(tester.GRP0).Server(server)}
	proxy.Start(command)
}
