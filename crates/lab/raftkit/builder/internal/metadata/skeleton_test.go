package metadata

import (
	"strings"
	"testing"
)

// A skeletonStep implements one more function, and lists the parts that then remain.
type skeletonStep struct{ function, body, remaining string }

// checkSkeletonSteps starts with empty functions and implements them one at a time.
func checkSkeletonSteps(t *testing.T, d Program, isService bool, steps []skeletonStep) {
	t.Helper()
	for done := range steps {
		source := "package raft\n"
		for i, step := range steps {
			body := "// Your code here."
			if i <= done {
				body = step.body
			}
			source += "func (r *Raft) " + step.function + "(arg int) {\n" + body + "\n}\n"
		}
		d.Files = map[string]string{"raft.go": source,
			"config.go": "package raft\nimport \"testing\"\nfunc start() { p.Save(); rf.Snapshot() }"}
		if got := strings.Join(d.skeletonParts(isService), " "); got != steps[done].remaining {
			t.Errorf("after %s: got %q, want %q", steps[done].function, got, steps[done].remaining)
		}
	}
}

func TestSkeletonPartsOfRaftLab(t *testing.T) {
	checkSkeletonSteps(t, Program{}, false, []skeletonStep{
		{"Kill", "", "A B C D"},
		{"RequestVote", "r.vote = arg", "B C D"},
		{"Start", "r.log = append(r.log, arg)", "C D"},
		{"saveElsewhere", "r.persister.Save()", "D"},
		{"persist", "", "D"},
		{"Snapshot", "r.trim(arg)", ""},
	})
}

func TestSkeletonPartsOfService(t *testing.T) {
	d := Program{Tests: []string{"TestBasic4B", "TestSnapshotRPC4C"}}
	checkSkeletonSteps(t, d, true, []skeletonStep{
		{"Snapshot", "", "C"},
		{"apply", "kv.rf.Snapshot(arg)", ""},
	})
}

func TestSkeletonPartsOfTinyKV(t *testing.T) {
	checkSkeletonSteps(t, Program{Course: "tinykv"}, false, []skeletonStep{
		{"removeNode", "", "2A 2B 2C 3A 3B"},
		{"tick", "r.elapsed++", "2B 2C 3A 3B"},
		{"HandleRaftReady", "r.Ready()", "2C 3A 3B"},
		{"handleSnapshot", "r.restore()", "2C 3A 3B"},
		{"ApplySnapshot", "", "2C 3A 3B"},
		{"SaveReadyState", "r.ApplySnapshot()", "3A 3B"},
		{"addNode", "r.add()", "3B"},
		{"apply", "r.ApplyConfChange()", ""},
	})
}

func TestUnknownCodeIsNotSkeleton(t *testing.T) {
	for _, course := range []string{"", "tinykv"} {
		d := Program{Course: course, Files: map[string]string{"raft.go": "package raft"}}
		if parts := d.skeletonParts(false); parts != nil {
			t.Errorf("course %q: %v", course, parts)
		}
	}
}
