package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftkit/builder/internal/compile"
	"raftkit/builder/internal/instrument"
	"raftkit/builder/internal/labtest"
	"raftkit/builder/internal/project"
	"raftkit/builder/internal/stdpatch"
)

func tinykvDir(t *testing.T) string {
	dir, err := filepath.Abs(filepath.Join("..", "..", "fixtures", "tinykv"))
	if err != nil {
		t.Fatal(err)
	}
	return labtest.EvalSymlinks(t, dir)
}

// TinyKV builds into two programs, because its tests are in two packages.
func TestBothTinyKVProgramsBuildAndPass(t *testing.T) {
	module, output := tinykvDir(t), t.TempDir()
	raft := filepath.Join(output, "raft.wasm")
	if err := compile.BuildLab(module, raft); err != nil {
		t.Fatal(err)
	}
	program, _ := os.ReadFile(filepath.Join(output, project.StoreOutputFile))
	if !bytes.Contains(program, []byte(stdpatch.StackHashFile)) {
		t.Error("the stack hash patch does not compile with this Go version, which slows down all runs")
	}
	alone := runWasm(t, raft, "2AA", 1)
	if !alone.passed || len(alone.lines) > 0 {
		t.Errorf("%s, with %d lines of trace", alone.output, len(alone.lines))
	}
	stores := runWasm(t, filepath.Join(output, project.StoreOutputFile), "2B", 1, "RAFTKIT_DELAY=5000")
	if !stores.passed {
		t.Fatal(stores.output)
	}
	checkPeerStates(t, stores)
	checkDataDigests(t, stores)
	t.Run("generated", func(t *testing.T) {
		checkGeneratedStores(t,
			filepath.Join(output, project.StoreOutputFile))
	})
	t.Run("regions", func(t *testing.T) {
		checkGeneratedRegions(t,
			filepath.Join(output, project.StoreOutputFile))
	})
	t.Run("restored state", func(t *testing.T) {
		checkRestoredStateIsTraced(t, filepath.Join(output, project.StoreOutputFile))
	})
}

func TestDuplicateResponseTracesBothLocations(t *testing.T) {
	module := labtest.EvalSymlinks(t, t.TempDir())
	if err := os.CopyFS(module, os.DirFS(tinykvDir(t))); err != nil {
		t.Fatal(err)
	}
	router, output := filepath.Join(module, "kv/raftstore/router.go"), filepath.Join(module, "s.wasm")
	text, _ := os.ReadFile(router)
	text = bytes.Replace(text, []byte("\t}()"), []byte("cb.Done(cb.Resp) }()"), 1)
	if err := os.WriteFile(router, text, 0666); err != nil {
		t.Fatal(err)
	}
	if err := compile.BuildLab(filepath.Join(module, "kv"), output); err != nil {
		t.Fatal(err)
	}
	tr := runWasm(t, output, generatedTestPattern, 1, "RAFTKIT_SERVERS=3",
		operationCommand(1000, "get", 0, "a", ""), "@2000=end")
	responses := tr.linesWith("responds")
	if len(responses) != 2 || responses[0]["at"] != "router.go:15" ||
		responses[1]["at"] != "router.go:17" ||
		responses[1]["flaw"] != "second" {
		t.Error(responses)
	}
}

func TestUnitTestTracesBrokenRuleAndEndsIfNoElectionStarts(t *testing.T) {
	module := labtest.EvalSymlinks(t, t.TempDir())
	if err := os.CopyFS(module, os.DirFS(tinykvDir(t))); err != nil {
		t.Fatal(err)
	}
	raft, output := filepath.Join(module, "raft/raft.go"), filepath.Join(module, "r.wasm")
	text, _ := os.ReadFile(raft)
	changes := strings.NewReplacer("Reject: !granted", "Reject: granted", "r.elapsed++", "")
	test := "package raft\nimport \"testing\"\nfunc TestTicks(*testing.T) {\n" +
		"for r := newRaft(1, nil, emptyStorage{}); r.Term == 0; {\nr.tick()\n}\n}\n"
	if err := errors.Join(os.WriteFile(raft, []byte(changes.Replace(string(text))), 0666),
		os.WriteFile(filepath.Join(module, "raft/ticks_test.go"), []byte(test), 0666),
		compile.BuildLab(filepath.Dir(raft), output)); err != nil {
		t.Fatal(err)
	}
	for test, want := range map[string]string{
		"2AA": "votes-grant handleRequestVote", "Ticks": "timer-fires tick",
	} {
		broken := runWasm(t, output, test, 1).linesWith("breaks")
		if len(broken) != 1 || fmt.Sprint(broken[0]["breaks"], " ", broken[0]["in"]) != want {
			t.Errorf("%s: got %v, want %s", test, broken, want)
		}
	}
}

// checkPeerStates verifies that the traced peer states have all fields, and that they show three
// stores, leader changes and restarts.
func checkPeerStates(t *testing.T, tr trace) {
	t.Helper()
	terms := map[int]int{}
	incarnations := map[int]int{}
	attributed := map[string]bool{}
	for _, line := range tr.linesWith("id") {
		term, last := intField(t, line, "term"), intField(t, line, "last")
		if intField(t, line, "group") != 1 || intField(t, line, "commit") > last {
			t.Fatalf("wrong state: %v", line)
		}
		if runs := line["log"].([]interface{}); last > 0 && len(runs) == 0 {
			t.Fatalf("log has no terms: %v", line)
		}
		if peers := line["peers"].([]interface{}); len(peers) != 3 || peers[0] != 1.0 {
			t.Fatalf("wrong members: %v", line)
		}
		if at, _ := line["at"].(string); !strings.Contains(at, ".go:") {
			t.Fatalf("missing source location: %v", line)
		}
		by, _ := line["by"].(map[string]interface{})
		for part := range by {
			attributed[part] = true
		}
		id := intField(t, line, "id")
		incarnations[id] = intField(t, line, "incarnation")
		if line["leads"] == true {
			if other, known := terms[term]; known && other != id {
				t.Errorf("%d and %d are both leaders in term %d", other, id, term)
			}
			terms[term] = id
		}
	}
	starts, kills := len(tr.linesWith("start")), len(tr.linesWith("kill"))
	if len(incarnations) != 3 || len(terms) < 4 || starts != 12 || kills != 12 {
		t.Errorf("%d peers, %d leaders, %d starts, %d kills", len(incarnations), len(terms), starts,
			kills)
	}
	if len(attributed) < 6 {
		t.Errorf("assignments were traced only for %v", attributed)
	}
	if links := len(tr.linesWith("link")); links != 24 {
		t.Errorf("got %d link changes, want 24", links)
	}
	checkPeerMessages(t, tr)
}

// checkDataDigests verifies that all stores have the same data digest at the same applied index,
// and that the digest changes as entries are applied.
func checkDataDigests(t *testing.T, tr trace) {
	t.Helper()
	sums, different := map[int]int{}, map[int]bool{}
	for _, line := range tr.linesWith("sum") {
		index, sum := intField(t, line, "index"), intField(t, line, "sum")
		if first, ok := sums[index]; ok && first != sum {
			t.Errorf("digest differs from %d at the same index: %v", first, line)
		}
		sums[index], different[sum] = sum, true
	}
	if len(different) < 3 {
		t.Errorf("want at least three distinct digests, got %v", sums)
	}
}

// In some solutions, RaftLog.Term queries storage first and so returns the term of an entry that
// has been overwritten in memory.
func TestTermsAreReadFromMemoryBeforeStorage(t *testing.T) {
	module := tinykvDir(t)
	files := instrumentedFiles(t, filepath.Join(module, "kv", "test_raftstore"), instrument.DisabledHooks{})
	if !strings.Contains(files[filepath.Join(module, "raft", "raft.go")], "return all[at].Term") {
		t.Error("terms should be read from RaftLog.entries first")
	}
}

func TestTinyKVTesterIsHooked(t *testing.T) {
	dir := filepath.Join(tinykvDir(t), "kv", "test_raftstore")
	files := instrumentedFiles(t, dir, instrument.DisabledHooks{})
	for name, hook := range map[string]string{
		"cluster.go": "raftkitTinyKV.ScanStarted", "node.go": `is dropped", "of Raft")`,
	} {
		if !strings.Contains(files[filepath.Join(dir, name)], hook) {
			t.Errorf("%s lacks %s", name, hook)
		}
	}
}

// checkPeerMessages verifies that requests are paired with responses, as in the MIT labs.
func checkPeerMessages(t *testing.T, tr trace) {
	t.Helper()
	calls := map[int]string{}
	ends := map[string]int{}
	for _, line := range tr.linesWith("rpc") {
		rpc := intField(t, line, "rpc")
		if call, ok := line["call"].(string); ok {
			calls[rpc] = call
			// The fixture queues all messages in one helper, so the trace must name its caller.
			if via, _ := line["via"].(map[string]interface{}); line["in"] != "send" ||
				!strings.HasPrefix(fmt.Sprint(via["at"]), "raft.go:") {
				t.Fatalf("no sender in %v", line)
			}
		} else if reply, ok := line["reply"].(map[string]interface{}); ok {
			ends[calls[rpc]]++
			if reply["VoteGranted"] == true || reply["Success"] == true {
				ends[calls[rpc]+" yes"]++
			}
		} else if line["is"] == "lost" {
			ends["lost"]++
		}
	}
	for _, end := range []string{"MsgRequestVote yes", "MsgAppend", "MsgAppend yes", "lost"} {
		if ends[end] == 0 {
			t.Errorf("no %s in %v", end, ends)
		}
	}
}

func TestFindsTinyKVRoot(t *testing.T) {
	module := tinykvDir(t)
	for _, below := range []string{".", "raft", "kv/raftstore", "kv/raftstore/peer.go"} {
		found := project.FindTinyKVRoot(filepath.Join(module, filepath.FromSlash(below)))
		if found != module {
			t.Errorf("%s: %q", below, found)
		}
	}
	if found := project.FindTinyKVRoot(solutionDir(t, "mutex")); found != "" {
		t.Errorf("an MIT lab was detected as TinyKV at %q", found)
	}
}

// The program embeds the student's source files for display in the browser, but not the files that
// the course provides.
func TestOnlyStudentFilesAreEmbedded(t *testing.T) {
	got := embeddedFileNames(t, filepath.Join(tinykvDir(t), "kv", "test_raftstore"))
	want := "test_test.go callback.go keys.go log.go raft.go rawnode.go " +
		"peer.go region.go router.go store.go"
	if got != want {
		t.Error(got)
	}
}

// A panic in the course's log.go must not be attributed to the student's log.go.
func TestDuplicateFileNamesAreDisambiguated(t *testing.T) {
	tinykv, lab := tinykvDir(t), filepath.Dir(serviceDir(t))
	for _, test := range []struct{ tests, file, begin string }{
		{filepath.Join(tinykv, "kv", "test_raftstore"), filepath.Join(tinykv, "log", "log.go"),
			"//line log_log.go:1\n"},
		{filepath.Join(tinykv, "kv", "test_raftstore"), filepath.Join(tinykv, "raft", "log.go"),
			"package raft"},
		{filepath.Join(lab, "kvraft"), filepath.Join(lab, "mutex", "config.go"),
			"//line mutex_config.go:1\n"},
		{filepath.Join(lab, "kvraft"), filepath.Join(lab, "mutex", "raft.go"), "// Package raft"},
	} {
		if text := instrumentedFiles(t, test.tests,
			instrument.DisabledHooks{})[test.file]; !strings.HasPrefix(text, test.begin) {
			t.Errorf("%s begins with %.40q", test.file, text)
		}
	}
}
