package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftkit/builder/internal/instrument"
	"raftkit/builder/internal/labtest"
	"raftkit/builder/internal/metadata"
	"raftkit/builder/internal/project"
)

// forEachEdition builds a lab of each edition in crates/lab/fixtures/lab-editions, and tests its program. With
// -short, it uses only the latest edition.
func forEachEdition(t *testing.T, lab string, test func(t *testing.T, program string)) {
	editions := labtest.Editions
	if testing.Short() {
		editions = editions[len(editions)-1:]
	}
	for _, edition := range editions {
		t.Run(edition, func(t *testing.T) {
			src := labtest.CopyEdition(t, edition, t.TempDir())
			test(t, buildWasmCached(t, filepath.Join(src, lab)))
		})
	}
}

// runPassing runs the tests that match pattern, which must pass and trace the servers' Raft.
func runPassing(t *testing.T, program, pattern string) trace {
	t.Helper()
	trace := runWasm(t, program, pattern, 1)
	if !trace.passed || !strings.Contains(trace.output, "--- PASS") {
		t.Fatal(trace.output)
	}
	checkStateLines(t, trace)
	checkRPCLines(t, trace)
	for _, event := range []string{"link", "saved", "command", "apply"} {
		isSharded := len(trace.linesWith("sharded")) > 0
		if len(trace.linesWith(event)) == 0 && (event != "link" || !isSharded) {
			t.Errorf("no %s lines", event)
		}
	}
	// Each crash must be traced when it happens, and the tests end by crashing all servers.
	if starts, kills := trace.linesWith("start"), trace.linesWith("kill"); len(starts) != len(kills) {
		t.Errorf("%d servers started, but %d crashed", len(starts), len(kills))
	}
	for _, line := range trace.linesWith("call") {
		if args, _ := line["args"].(map[string]interface{}); line["rpc"] != nil && args["Term"] == nil {
			t.Fatalf("no arguments in %v", line)
		}
	}
	return trace
}

// valuesOf formats a field of all lines that have the field event.
func (tr trace) valuesOf(event, field string) string {
	var values []string
	for _, line := range tr.linesWith(event) {
		values = append(values, fmt.Sprint(line[field]))
	}
	return strings.Join(values, " ")
}

func TestEditionsRunRaftLab(t *testing.T) {
	// The kit must find raft1 by itself.
	forEachEdition(t, "..", func(t *testing.T, program string) {
		trace := runPassing(t, program, "3[A-D]$")
		if len(trace.linesWith("snapshot")) == 0 {
			t.Error("no snapshot was traced")
		}
		generated := runWasm(t, program, generatedTestPattern, 1, "@100=end")
		if starts := generated.linesWith("start"); len(starts) != 5 {
			t.Errorf("the generated run started %d servers, want 5", len(starts))
		}
	})
}

func TestEditionsRunRSMLab(t *testing.T) {
	forEachEdition(t, "kvraft1/rsm", func(t *testing.T, program string) {
		if trace := runPassing(t, program, "4[AC]$"); len(trace.linesWith("snapshot")) == 0 {
			t.Error("no snapshot was traced")
		}
	})
}

func TestEditionsRunKeyValueLab(t *testing.T) {
	forEachEdition(t, "kvraft1", func(t *testing.T, program string) {
		trace := runPassing(t, program, "TestSnapshotRPC4C")
		got := trace.valuesOf("ask", "call") + ", " + trace.valuesOf("answer", "error") + ", " +
			trace.valuesOf("answer", "version")
		if got != "Put Put Get, OK OK OK, <nil> <nil> 2" {
			t.Errorf("client history: %s", got)
		}
	})
}

func TestEditionsRunShardedLab(t *testing.T) {
	forEachEdition(t, "shardkv1", func(t *testing.T, program string) {
		rejoin := runPassing(t, program, "TestRejoin5A")
		stale := runPassing(t, program, "TestStaleClient5A")
		for _, check := range []struct{ name, got, want string }{
			{"new groups", rejoin.valuesOf("sharded", "group"), "1 2 2"},
			{"configurations", rejoin.valuesOf("config", "owners"), "[1 1] [1 2] [1 1] [1 2] [1 1]"},
			// The first request after each move goes to both groups, so it is not attributed.
			{"serving groups", rejoin.valuesOf("shard", "gid"), "1 2 2"},
			// The last put ends with ErrMaybe, which proves nothing.
			{"serving groups of a stale client", stale.valuesOf("shard", "gid"), "1 2 1"},
			{"newest configurations", stale.valuesOf("shard", "newest"), "1 2 3"},
		} {
			if check.got != check.want {
				t.Errorf("%s: got %q, want %q", check.name, check.got, check.want)
			}
		}
	})
}

// clearBody makes a function of a solution look like the skeleton's. The result need not compile.
func clearBody(t *testing.T, src, file, function string) {
	path := filepath.Join(src, filepath.FromSlash(file))
	labtest.CopyFile(t, path, path, func(_, text string) string {
		start := strings.Index(text, ") "+function+"(")
		body := start + strings.Index(text[start:], "{\n")
		return text[:body+1] + text[body+strings.Index(text[body:], "\n}"):]
	})
}

// The tester's server.go and proxy.go call Start, Save and Snapshot, and declare their own Start.
func TestEditionsSkipUnstartedParts(t *testing.T) {
	steps := []struct{ file, function, lab, want string }{
		{"", "", "raft1", ""},
		{"", "", "kvraft1", ""},
		{"", "", "shardkv1", "5B 5C"},
		{"shardkv1/shardctrler/shardctrler.go", "InitConfig", "shardkv1", "5A 5B 5C"},
		{"kvraft1/rsm/rsm.go", "compact", "kvraft1", "C"},
		{"", "", "kvraft1/rsm", "C"},
		{"kvraft1/server.go", "DoOp", "kvraft1", "4B C"},
		{"kvraft1/rsm/rsm.go", "Submit", "kvraft1/rsm", "4A 4B C"},
		{"raft1/raft.go", "Snapshot", "raft1", "D"},
		{"raft1/raft.go", "persist", "raft1", "C D"},
		{"raft1/raft.go", "Start", "raft1", "B C D"},
	}
	for _, edition := range labtest.Editions {
		src := labtest.CopyEdition(t, edition, t.TempDir())
		for _, step := range steps {
			if step.file != "" {
				clearBody(t, src, step.file, step.function)
			}
			program := describeProgram(t, openTestLab(t, filepath.Join(src, step.lab)))
			if got := strings.Join(program.Skeleton, " "); got != step.want {
				t.Errorf("%s, %+v: got %q", edition, step, got)
			}
		}
	}
}

func TestUnknownTesterIsRejected(t *testing.T) {
	for _, change := range []struct{ file, old, replacement, want string }{
		{"tester1/daemonclnt.go", "runDaemon", "spawn", "runDaemon"},
		{"tester1/daemonsrv.go", "flag.Parse()", "parseOptions()", "flag.Parse()"},
		{"tester1/daemonsrv.go", "SetCall(ds.forward)", "SetCall(ds.relay)", "SetCall"},
		{"tester1/sockrpc/sockrpc.go", `"net"`, `net "syscall"`, "sockets"},
		{"tester1/persister.go", ") Save(", ") Store(", "Persister.Save"},
		{"tester1/group.go", ") MakeGroup(", ") NewGroup(", "MakeGroup"},
		{"tester1/config.go", `"server-`, `"node-`, "ServerName"},
		{"labrpc/labrpc.go", ") Enable(", ") SetUp(", "Network.Enable"},
		{"labrpc/processes.go", ") LookupEnd(", ") FindEnd(", "Network.LookupEnd"},
		{"main/shardgrp1d.go", "InitDaemon", "Serve", "main/shardgrp1d.go"},
		{"shardkv1/shardctrler/shardctrler.go", ") ChangeConfigTo(", ") Join(", "ChangeConfigTo"},
	} {
		src := labtest.CopyEdition(t, "2026", t.TempDir())
		labtest.Replace(t, src, change.file, change.old, change.replacement)
		lab := openTestLab(t, filepath.Join(src, "shardkv1"))
		_, err := instrument.WriteOverlay(lab, instrument.DisabledHooks{})
		var unknown *instrument.UnknownTesterError
		if !errors.As(err, &unknown) || !strings.Contains(err.Error(), change.want) ||
			strings.Count(err.Error(), "\n  - ") != 1 {
			t.Errorf("without %s: %v", change.old, err)
		}
	}
}

// Without processes or groups, the kit can do without the network, but not with a part of it.
func TestUnknownNetworkIsNotTraced(t *testing.T) {
	src := labtest.CopyEdition(t, "2025", t.TempDir())
	labtest.Replace(t, src, "labrpc/labrpc.go", ") Enable(", ") SetUp(")
	lab := openTestLab(t, filepath.Join(src, "raft1"))
	overlay, err := instrument.WriteOverlay(lab, instrument.DisabledHooks{})
	if err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(overlay.Copies[filepath.Join(src, "labrpc", "labrpc.go")])
	if !strings.Contains(strings.Join(overlay.Notes, ""), "Network.Enable") ||
		strings.Contains(string(text), "raftkitMIT") || lab.CanGenerate {
		t.Errorf("notes: %q, labrpc: %s", overlay.Notes, text)
	}
}

func TestUnknownProgramSkipsTest(t *testing.T) {
	src := labtest.CopyEdition(t, "2026", t.TempDir())
	labtest.Replace(t, src, "raft1/test.go", `"raft1d"`, `"raft" + "2d"`)
	trace := runWasm(t, buildWasmCached(t, src), "TestElection3A", 1)
	if !strings.Contains(trace.output, "--- SKIP: Test starts the program raft2d") {
		t.Error(trace.output)
	}
}

func TestFindsLabWithoutArgument(t *testing.T) {
	root := t.TempDir()
	src := labtest.CopyEdition(t, "2026", root)
	labtest.CopyLab(t, "mutex", src, labtest.Unchanged) // a Raft without the course's name
	for from, want := range map[string]string{
		"..": "raft1", ".": "raft1", "raft1": "raft1", "main": "raft1", "kvraft1": "kvraft1",
		"kvraft1/rsm": "kvraft1/rsm", "shardkv1/shardgrp": "shardkv1",
	} {
		t.Run(from, func(t *testing.T) {
			t.Chdir(filepath.Join(src, from))
			if got, err := project.FindTestDir(""); got != filepath.Join(src, want) {
				t.Errorf("got %s, %v", got, err)
			}
		})
	}
	t.Chdir(src)
	hint := filepath.ToSlash(project.OtherLabsHint(filepath.Join(src, "raft1")))
	if !strings.HasSuffix(hint, ": ./kvraft1/rsm, ./kvraft1, ./shardkv1\n") {
		t.Error(hint)
	}
}

func TestSourceFilesHaveDistinctNamesAndOmitKit(t *testing.T) {
	src := labtest.CopyEdition(t, "2026", t.TempDir())
	kit := []byte("//go:build ignore\n\npackage main\n")
	if err := os.WriteFile(filepath.Join(src, "shardkv1", "raftkit.go"), kit, 0666); err != nil {
		t.Fatal(err)
	}
	names := strings.Fields(embeddedFileNames(t, filepath.Join(src, "shardkv1")))
	slices.Sort(names)
	if len(slices.Compact(slices.Clone(names))) != len(names) || slices.Contains(names, "raftkit.go") {
		t.Error(names)
	}
}

func describeProgram(t *testing.T, lab *project.Lab) (program metadata.Program) {
	t.Helper()
	section, _, err := metadata.BuildSection(lab)
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(section), metadata.SectionName)
	if err := json.Unmarshal([]byte(text), &program); err != nil {
		t.Fatal(err)
	}
	return program
}
