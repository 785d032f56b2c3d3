package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func tinykvFolder(t *testing.T) string {
	folder, err := filepath.Abs(filepath.Join("..", "..", "..", "..", "tests", "tinykv"))
	if err != nil {
		t.Fatal(err)
	}
	return resolved(t, folder)
}

// TinyKV builds into two programs, because its tests are in two packages.
func TestTinyKVRunsItsTests(t *testing.T) {
	module, output := tinykvFolder(t), t.TempDir()
	raft := filepath.Join(output, "raft.wasm")
	if err := build(module, raft); err != nil {
		t.Fatal(err)
	}
	program, _ := os.ReadFile(filepath.Join(output, storeOutput))
	if !bytes.Contains(program, []byte(stackFile)) {
		t.Error("the hash of stacks does not compile with this Go, so all runs are slower")
	}
	alone := run(t, raft, "2AA", 1)
	if !alone.passed || len(alone.lines) > 0 {
		t.Errorf("%s, with %d lines of trace", alone.output, len(alone.lines))
	}
	stores := run(t, filepath.Join(output, storeOutput), "2B", 1, "RAFTKIT_DELAY=5000")
	if !stores.passed {
		t.Fatal(stores.output)
	}
	checkPeers(t, stores)
	checkDigests(t, stores)
	t.Run("by hand", func(t *testing.T) { checkStoresByHand(t, filepath.Join(output, storeOutput)) })
	t.Run("regions", func(t *testing.T) { checkRegionsByHand(t, filepath.Join(output, storeOutput)) })
	t.Run("held messages", func(t *testing.T) {
		checkStoreMessagesByHand(t, filepath.Join(output, storeOutput))
	})
	t.Run("from a test", func(t *testing.T) {
		checkStoreTesterFallsSilent(t, filepath.Join(output, storeOutput))
	})
}

func TestDuplicateResponseTracesBothLines(t *testing.T) {
	module := resolved(t, t.TempDir())
	if err := os.CopyFS(module, os.DirFS(tinykvFolder(t))); err != nil {
		t.Fatal(err)
	}
	router, output := filepath.Join(module, "kv/raftstore/router.go"), filepath.Join(module, "s.wasm")
	text, _ := os.ReadFile(router)
	text = bytes.Replace(text, []byte("\t}()"), []byte("cb.Done(cb.Resp) }()"), 1)
	if err := os.WriteFile(router, text, 0666); err != nil {
		t.Fatal(err)
	}
	if err := build(filepath.Join(module, "kv"), output); err != nil {
		t.Fatal(err)
	}
	tr := run(t, output, handTest, 1, "RAFTKIT_SERVERS=3", ask(1000, "scan", 0, "", ""), "@2000=end")
	told := tr.with("responds")
	if len(told) != 2 || told[0]["at"] != "router.go:15" || told[1]["at"] != "router.go:17" ||
		told[1]["flaw"] != "second" {
		t.Error(told)
	}
}

// checkPeers verifies that the states are complete and show three stores that take turns as leader
// and restart.
func checkPeers(t *testing.T, tr trace) {
	t.Helper()
	terms := map[int]int{}
	lives := map[int]int{}
	named := map[string]bool{}
	for _, line := range tr.with("id") {
		term, last := number(t, line, "term"), number(t, line, "last")
		if number(t, line, "group") != 1 || number(t, line, "commit") > last {
			t.Fatalf("wrong state: %v", line)
		}
		if runs := line["log"].([]interface{}); last > 0 && len(runs) == 0 {
			t.Fatalf("no terms: %v", line)
		}
		if peers := line["peers"].([]interface{}); len(peers) != 3 || peers[0] != 1.0 {
			t.Fatalf("wrong members: %v", line)
		}
		if at, _ := line["at"].(string); !strings.Contains(at, ".go:") {
			t.Fatalf("no line of code: %v", line)
		}
		by, _ := line["by"].(map[string]interface{})
		for part := range by {
			named[part] = true
		}
		id := number(t, line, "id")
		lives[id] = number(t, line, "life")
		if line["leads"] == true {
			if other, known := terms[term]; known && other != id {
				t.Errorf("%d and %d lead in term %d", other, id, term)
			}
			terms[term] = id
		}
	}
	starts, kills := len(tr.with("start")), len(tr.with("kill"))
	if len(lives) != 3 || len(terms) < 4 || starts != 12 || kills != 12 {
		t.Errorf("%d peers, %d leaders, %d starts, %d kills", len(lives), len(terms), starts, kills)
	}
	if len(named) < 6 {
		t.Errorf("assignments are named only for %v", named)
	}
	if links := len(tr.with("link")); links != 24 {
		t.Errorf("%d links were cut and mended", links)
	}
	checkPeerMessages(t, tr)
}

// checkDigests verifies that digests are equal at the same index and vary across indexes.
func checkDigests(t *testing.T, tr trace) {
	t.Helper()
	sums, different := map[int]int{}, map[int]bool{}
	for _, line := range tr.with("sum") {
		index, sum := number(t, line, "index"), number(t, line, "sum")
		if first, ok := sums[index]; ok && first != sum {
			t.Errorf("other data than %d: %v", first, line)
		}
		sums[index], different[sum] = sum, true
	}
	if len(different) < 3 {
		t.Errorf("three keys were written, and the data are %v", sums)
	}
}

// Some solutions query storage first, and get the term of an overwritten entry.
func TestTermsAreReadFromEntries(t *testing.T) {
	module := tinykvFolder(t)
	files := hooked(t, filepath.Join(module, "kv", "test_raftstore"), missing{})
	if !strings.Contains(files[filepath.Join(module, "raft", "raft.go")], termInMemory) {
		t.Error("only the student's Term is asked")
	}
	if entriesField.MatchString("type RaftLog struct {\n\tentries map[uint64]pb.Entry\n}") {
		t.Error("a map is taken for the course's entries")
	}
}

func TestTinyKVTesterIsHooked(t *testing.T) {
	folder := filepath.Join(tinykvFolder(t), "kv", "test_raftstore")
	files := hooked(t, folder, missing{})
	for name, hook := range map[string]string{
		"cluster.go": "raftkit.ScanBegins", "node.go": `is dropped", "of Raft")`,
	} {
		if !strings.Contains(files[filepath.Join(folder, name)], hook) {
			t.Errorf("%s lacks %s", name, hook)
		}
	}
}

// checkPeerMessages verifies that requests are paired with responses, as in the MIT labs.
func checkPeerMessages(t *testing.T, tr trace) {
	t.Helper()
	calls := map[int]string{}
	ends := map[string]int{}
	for _, line := range tr.with("rpc") {
		rpc := number(t, line, "rpc")
		if call, ok := line["call"].(string); ok {
			calls[rpc] = call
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
	module := tinykvFolder(t)
	for _, below := range []string{".", "raft", "kv/raftstore", "kv/raftstore/peer.go"} {
		if found := findTinyKV(filepath.Join(module, filepath.FromSlash(below))); found != module {
			t.Errorf("%s: %q", below, found)
		}
	}
	if found := findTinyKV(labFolder(t, "mutex")); found != "" {
		t.Errorf("a lab is no TinyKV, but %q", found)
	}
}

// The page must show the student's code, not the course's.
func TestOnlyStudentFilesArePacked(t *testing.T) {
	got := packedFiles(t, filepath.Join(tinykvFolder(t), "kv", "test_raftstore"))
	want := "test_test.go callback.go keys.go log.go raft.go rawnode.go " +
		"peer.go region.go router.go store.go"
	if got != want {
		t.Error(got)
	}
}

// A panic in the course's log.go must not be attributed to the student's log.go.
func TestDuplicateFileNamesAreDisambiguated(t *testing.T) {
	tinykv, lab := tinykvFolder(t), filepath.Dir(serviceFolder(t))
	for _, test := range []struct{ tests, file, begin string }{
		{filepath.Join(tinykv, "kv", "test_raftstore"), filepath.Join(tinykv, "log", "log.go"),
			"//line log_log.go:1\n"},
		{filepath.Join(tinykv, "kv", "test_raftstore"), filepath.Join(tinykv, "raft", "log.go"),
			"package raft"},
		{filepath.Join(lab, "kvraft"), filepath.Join(lab, "mutex", "config.go"),
			"//line mutex_config.go:1\n"},
		{filepath.Join(lab, "kvraft"), filepath.Join(lab, "mutex", "raft.go"), "// Package raft"},
	} {
		if text := hooked(t, test.tests, missing{})[test.file]; !strings.HasPrefix(text, test.begin) {
			t.Errorf("%s begins with %.40q", test.file, text)
		}
	}
}
