package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
)

// lockMistakes selects a way to block in Start with the environment variable MISTAKE.
const lockMistakes = `switch os.Getenv("MISTAKE") {
	case "twice":
		rf.GetState()
	case "other":
		var other sync.Mutex
		rf.mu.Unlock()
		other.Lock()
		other.Lock()
	case "apply":
		for i := 1; i <= 2*snapshotInterval; i++ {
			rf.applyCh <- ApplyMsg{CommandValid: true, Command: i, CommandIndex: i}
		}
	case "blocked":
		rf.applyCh = nil
		go func(*Raft) { make(chan int) <- 1 }(rf)
	case "slow":
		for end := time.Now().Add(25 * time.Second); len(rf.log) == 1 && time.Now().Before(end); {
			rf.peers[(rf.me+1)%3].Call("Raft.RequestVote", &RequestVoteArgs{}, &RequestVoteReply{})
		}
	}; rf.log = append(rf.log, Entry{rf.currentTerm, command})`

func TestOnlyDeadlockEndsRunEarly(t *testing.T) {
	root := t.TempDir()
	labtest.CopyLab(t, "mutex", root, func(path, text string) string {
		if filepath.Base(path) != "raft.go" {
			return text
		}
		return strings.NewReplacer(`"sync"`, `"sync"; "os"`,
			"rf.log = append(rf.log, Entry{rf.currentTerm, command})", lockMistakes).Replace(text)
	})
	labtest.CopyFile(t, filepath.Join(labtest.Dir, "go.mod"), filepath.Join(root, "go.mod"),
		labtest.Unchanged)
	file := buildWasmCached(t, filepath.Join(root, "mutex"))
	const message = "panic: test timed out early"
	for _, mistake := range []string{"twice", "other", "apply"} {
		trace := runWasm(t, file, "TestSnapshotBasic3D", 1, "MISTAKE="+mistake)
		holders := trace.linesWith("holds")
		if !strings.Contains(trace.output, message) || len(holders) != 1 ||
			holders[0]["in"] != "Start" || intField(t, holders[0], "us") > 15e6 {
			t.Errorf("%s: %v\n%.600s", mistake, holders, trace.output)
		}
	}
	// The applier is blocked without the lock. The goroutine that Start leaks is harmless.
	blocked := runWasm(t, file, "TestSnapshotBasic3D", 1, "MISTAKE=blocked").linesWith("blocked")
	if len(blocked) != 1 || blocked[0]["in"] != "applier" {
		t.Errorf("blocked: %v", blocked)
	}
	if testing.Short() {
		return
	}
	// The lock is held for longer than the timeout, but each reply could have released it.
	trace := runWasm(t, file, "TestSnapshotBasic3D", 1, "MISTAKE=slow", "RAFTKIT_DELAY=100000")
	last := trace.lines[len(trace.lines)-1]
	if strings.Contains(trace.output, message) || intField(t, last, "us") < 25e6 {
		t.Errorf("slow: ended at %v\n%.600s", last, trace.output)
	}
}

func TestServiceDeadlockReportsHolder(t *testing.T) {
	root := t.TempDir()
	labtest.CopyLab(t, "mutex", root, labtest.Unchanged)
	if err := os.Mkdir(filepath.Join(root, "kvraft"), 0777); err != nil {
		t.Fatal(err)
	}
	lockTwice := func(_, text string) string {
		const start = "index, _, isLeader := kv.rf.Start(*args)"
		return strings.Replace(text, start, "kv.mu.Lock(); "+start, 1)
	}
	paths, _ := filepath.Glob(filepath.Join(labtest.Dir, "kvraft", "*.go"))
	for _, path := range paths {
		labtest.CopyFile(t, path, filepath.Join(root, "kvraft", filepath.Base(path)), lockTwice)
	}
	labtest.CopyFile(t, filepath.Join(labtest.Dir, "go.mod"), filepath.Join(root, "go.mod"),
		labtest.Unchanged)
	file := buildWasmCached(t, filepath.Join(root, "kvraft"))
	trace := runWasm(t, file, "TestUnreliable3A", 1)
	if holders := trace.linesWith("holds"); len(holders) != 1 || holders[0]["in"] != "Execute" {
		t.Errorf("%v\n%.600s", holders, trace.output)
	}
}
