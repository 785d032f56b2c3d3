package main

import (
	"path/filepath"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
)

// asyncSnapshotSource delivers a snapshot from a goroutine other than the applier, as many students
// do.
const asyncSnapshotSource = `rf.persist(args.Data)
	rf.lastApplied = index
	go func() {
		rf.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: index}
	}()`

func TestEntriesOvertakeSnapshotOnlyIfSentAsynchronously(t *testing.T) {
	const test, late = "TestSnapshotInstall3D", "RAFTKIT_LATE=2000000"
	dest := t.TempDir()
	labtest.CopyLab(t, "mutex", dest, func(_, text string) string {
		return strings.Replace(text, "rf.persist(args.Data)", asyncSnapshotSource, 1)
	})
	module := filepath.Join(dest, "go.mod")
	labtest.CopyFile(t, filepath.Join(labtest.Dir, "go.mod"), module,
		func(_, text string) string { return text })
	// Only half of the snapshots are delayed, and any change to the kit changes the schedule that a
	// seed produces, so try several seeds.
	wrong := buildWasmCached(t, filepath.Join(dest, "mutex"))
	isReordered := func(seed int) bool {
		run := runWasm(t, wrong, test, seed, late)
		isTraced := false
		for _, line := range run.lines {
			isTraced = isTraced || line["what"] == "apply"
		}
		return isTraced && strings.Contains(run.output, " applies ")
	}
	for seed := 1; !isReordered(seed); seed++ {
		if seed == 6 {
			t.Fatal("no entry overtook the snapshot with any seed")
		}
	}
	if right := runWasm(t, buildWasmCached(t, solutionDir(t, "mutex")), test, 1, late); !right.passed {
		t.Error(right.output)
	}
}
