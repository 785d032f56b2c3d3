package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// ownGoroutine sends a snapshot to the service beside the applier, as many students do.
const ownGoroutine = `rf.persist(args.Data)
	rf.lastApplied = index
	go func() {
		rf.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: index}
	}()`

func TestEntriesOvertakeASnapshotOnlyIfItHasItsOwnGoroutine(t *testing.T) {
	const test, late = "TestSnapshotInstall3D", "RAFTKIT_LATE=2000000"
	into := t.TempDir()
	copyLab(t, "mutex", into, func(_, text string) string {
		return strings.Replace(text, "rf.persist(args.Data)", ownGoroutine, 1)
	})
	module := filepath.Join(into, "go.mod")
	copyFile(t, filepath.Join(ourLab, "go.mod"), module, func(_, text string) string { return text })
	// Only one of two snapshots waits, and each change of the kit gives a seed another run.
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
