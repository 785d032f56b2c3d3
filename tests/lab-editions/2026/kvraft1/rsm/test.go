package rsm

import (
	"testing"

	"lab/labrpc"
	tester "lab/tester1"
)

// NewRSMSrv starts the server of rsm1d.
func NewRSMSrv(_ *tester.TesterClnt, ends []*labrpc.ClientEnd, _ tester.Tgid, me int,
	disk *tester.Persister) []any {
	return newRSMSrv(ends, me, disk, tester.MaxRaftState)
}

func makeTest(t *testing.T, n, maxRaftState int) *tester.Config {
	return tester.MakeConfig(t, n, "rsm1d", tester.Options(maxRaftState))
}
