package shardkv

import (
	"testing"

	kvsrv "lab/kvsrv1"
	"lab/labrpc"
	"lab/shardkv1/shardgrp"
	tester "lab/tester1"
)

// makeTest starts the kvsrv of the controller.
func makeTest(t *testing.T) *tester.Config {
	start := func([]*labrpc.ClientEnd, tester.Tgid, int, *tester.Persister) []any {
		return []any{kvsrv.MakeKVServer()}
	}
	return tester.MakeConfig(t, 1, start)
}

func startGroup(cfg *tester.Config, gid tester.Tgid) {
	cfg.MakeGroupStart(gid, 3, shardgrp.StartServerShardGrp)
}
