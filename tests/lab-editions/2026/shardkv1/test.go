package shardkv

import (
	"testing"

	tester "lab/tester1"
)

// makeTest starts the kvsrv of the controller.
func makeTest(t *testing.T) *tester.Config { return tester.MakeConfig(t, 1, "kvsrv1d", nil) }

func startGroup(cfg *tester.Config, gid tester.Tgid) {
	cfg.MakeGroupStart("shardgrp1d", nil, gid, 3)
}
