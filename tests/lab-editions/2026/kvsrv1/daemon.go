package kvsrv

import (
	"lab/labrpc"
	tester "lab/tester1"
)

// StartKVServer starts the server of kvsrv1d.
func StartKVServer(*tester.TesterClnt, []*labrpc.ClientEnd, tester.Tgid, int,
	*tester.Persister) []any {
	return []any{MakeKVServer()}
}
