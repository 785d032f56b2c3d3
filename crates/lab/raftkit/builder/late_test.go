package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// ownGoroutine delivers a snapshot from a goroutine other than the applier, as many students do.
const ownGoroutine = `rf.persist(args.Data)
	rf.lastApplied = index
	go func() {
		rf.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: index}
	}()`

func TestEntriesOvertakeOnlyAsyncSnapshots(t *testing.T) {
	const test, late = "TestSnapshotInstall3D", "RAFTKIT_LATE=2000000"
	into := t.TempDir()
	copyLab(t, "mutex", into, func(_, text string) string {
		return strings.Replace(text, "rf.persist(args.Data)", ownGoroutine, 1)
	})
	module := filepath.Join(into, "go.mod")
	copyFile(t, filepath.Join(ourLab, "go.mod"), module, func(_, text string) string { return text })
	// Only half of the snapshots are delayed, and any change to the kit changes a seed's run, so
	// try several seeds.
	wrong := buildOnce(t, filepath.Join(into, "mutex"))
	for seed := 1; !strings.Contains(run(t, wrong, test, seed, late).output, " applies "); seed++ {
		if seed == 6 {
			t.Fatal("no entry overtakes the snapshot")
		}
	}
	if right := run(t, buildOnce(t, labFolder(t, "mutex")), test, 1, late); !right.passed {
		t.Error(right.output)
	}
}
