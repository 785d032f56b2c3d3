package shardgrp

import (
	"lab/labrpc"
	tester "lab/tester1"
)

// NewServer starts the server of shardgrp1d.
func NewServer(_ *tester.TesterClnt, ends []*labrpc.ClientEnd, gid tester.Tgid, me int,
	disk *tester.Persister) []any {
	return StartServerShardGrp(ends, gid, me, disk)
}
