package main

import (
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestShardedLabTracesGroupsAndOwners(t *testing.T) {
	file := buildWasmCached(t, filepath.Join(filepath.Dir(serviceDir(t)), "shardkv"))
	trace := runWasm(t, file, "TestMove", 1)
	if !trace.passed {
		t.Fatal(trace.output)
	}
	checkStateLines(t, trace)
	checkRPCLines(t, trace)
	for _, event := range []string{"start", "id", "rpc", "saved", "command", "apply"} {
		groups := map[int]bool{}
		for _, line := range trace.linesWith(event) {
			groups[intField(t, line, "group")] = true
		}
		if !reflect.DeepEqual(groups, map[int]bool{100: true, 101: true, 1_000_000: true}) {
			t.Errorf("groups of %s lines: %v", event, groups)
		}
	}
	if kills := trace.linesWith("kill"); len(kills) > 0 {
		t.Errorf("a server replaced one of another group: %v", kills)
	}
	var served []int
	for _, line := range trace.linesWith("shard") {
		served = append(served, intField(t, line, "gid"))
	}
	// The first request after each move goes to both groups, so it is not attributed.
	if !reflect.DeepEqual(served, []int{100, 100, 101, 100}) {
		t.Errorf("serving groups: %v", served)
	}
	if configs := trace.linesWith("config"); len(configs) != 3 {
		t.Errorf("configurations: %v", configs)
	}
}

func TestSecondShardedClusterSkipsTest(t *testing.T) {
	file := buildWasmCached(t, filepath.Join(filepath.Dir(serviceDir(t)), "shardkv"))
	trace := runWasm(t, file, "TestTwoClusters", 1)
	if !strings.Contains(trace.output, "--- SKIP: Test") || len(trace.linesWith("start")) != 9 {
		t.Fatal(trace.output)
	}
}
