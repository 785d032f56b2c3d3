package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftkit/builder/internal/compile"
	"raftkit/builder/internal/labtest"
	"raftkit/builder/internal/project"
)

// serviceDir returns the test lab's key/value service, which is built on the mutex solution.
func serviceDir(t *testing.T) string {
	dir, err := filepath.Abs(filepath.Join(labtest.Dir, "kvraft"))
	if err != nil {
		t.Fatal(err)
	}
	return labtest.EvalSymlinks(t, dir)
}

// The trace contains client requests and results as well as the events of the underlying Raft.
func TestServiceTracesClientsAndRaft(t *testing.T) {
	file := buildWasmCached(t, serviceDir(t))
	trace := runWasm(t, file, "TestUnreliable3A", 1, "RAFTKIT_REQUEST_INTERVAL=20000", "RAFTKIT_SHUFFLE=10")
	if !trace.passed {
		t.Fatal(trace.output)
	}
	checkStateLines(t, trace)
	checkRPCLines(t, trace)
	calls := map[interface{}]string{}
	answered := map[string]int{}
	clients := map[int]bool{}
	for _, line := range trace.lines {
		if call, ok := line["call"].(string); ok && line["ask"] != nil {
			calls[line["ask"]] = call
			clients[intField(t, line, "client")] = true
			if value, _ := line["value"].(string); call == "Append" && !strings.HasPrefix(value, "(") {
				t.Errorf("wrong value: %v", line)
			}
			if line["key"] != "x" {
				t.Errorf("wrong key: %v", line)
			}
		}
		if ask := line["answer"]; ask != nil {
			if _, hasValue := line["value"]; hasValue != (calls[ask] == "Get") {
				t.Errorf("unexpected response to %s: %v", calls[ask], line)
			}
			answered[calls[ask]]++
			delete(calls, ask)
		}
	}
	if len(clients) != 4 || len(calls) > 0 || answered["Get"] < 15 || answered["Append"] < 15 {
		t.Errorf("%d clients, responses: %v, unanswered: %v", len(clients), answered, calls)
	}
}

func TestCustomSectionIncludesServiceAndRaft(t *testing.T) {
	want := "client.go config.go server.go test_test.go mutex_config.go persister.go raft.go"
	if got := embeddedFileNames(t, serviceDir(t)); got != want {
		t.Error(got)
	}
}

func TestDetectsServiceDirectories(t *testing.T) {
	parent := labtest.EvalSymlinks(t, t.TempDir())
	write := func(path, text string) string {
		path = filepath.Join(parent, filepath.FromSlash(path))
		if err := os.MkdirAll(filepath.Dir(path), 0777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0666); err != nil {
			t.Fatal(err)
		}
		return filepath.Dir(path)
	}
	for _, name := range []string{"kvraft", "kvraft1/rsm", "shardkv", "shardkv1"} {
		typ := "Clerk"
		if strings.HasSuffix(name, "rsm") {
			typ = "RSM"
		}
		write(name+"/a_test.go", "package a\n")
		dir := write(name+"/a.go", "package a\n\ntype "+typ+" struct{}\n")
		if found, err := project.FindTestDir(dir); err != nil || found != dir {
			t.Errorf("%s: %s, %v", name, found, err)
		}
	}
	err := compile.BuildLab(filepath.Join(parent, "kvraft"), filepath.Join(parent, "raft.wasm"))
	if err == nil || !strings.Contains(err.Error(), "do not use Raft") {
		t.Error(err)
	}
}
