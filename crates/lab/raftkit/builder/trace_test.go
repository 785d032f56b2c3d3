package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
)

var allTests = []string{"TestInitialElection3A", "TestReElection3A", "TestManyElections3A",
	"TestBasicAgree3B", "TestFailAgree3B", "TestFailNoAgree3B", "TestConcurrentStarts3B",
	"TestRejoin3B", "TestShortLogs3B", "TestPersist3C", "TestFigure83C", "TestUnreliableAgree3C",
	"TestFigure8Unreliable3C", "TestSnapshotBasic3D", "TestSnapshotInstall3D",
	"TestSnapshotInstallUnreliable3D", "TestSnapshotInstallCrash3D"}

func TestSolutionsPassAndTraceFullState(t *testing.T) {
	for _, solution := range solutions {
		file := buildWasmCached(t, solutionDir(t, solution))
		t.Run(solution, func(t *testing.T) {
			t.Parallel()
			trace := runWasm(t, file, "3[A-D]$", 1)
			passed := strings.Count(trace.output, "--- PASS: ")
			if !trace.passed || passed != len(allTests) {
				t.Fatal(trace.output)
			}
			checkStateLines(t, trace)
			checkTracedLog(t, trace)
			checkRPCLines(t, trace)
		})
	}
}

func checkStateLines(t *testing.T, trace trace) {
	states := trace.linesWith("id")
	if len(states) < 10 {
		t.Fatalf("only %d state lines", len(states))
	}
	fields := strings.Fields("incarnation term vote leads commit applied last log at in")
	for _, line := range states {
		for _, name := range fields {
			if _, ok := line[name]; !ok {
				t.Fatalf("no %s in %v", name, line)
			}
		}
		if intField(t, line, "applied") > intField(t, line, "commit") {
			t.Fatalf("applied, but not committed: %v", line)
		}
	}
}

// checkTracedLog compares the results of Start and the apply messages with the log that the kit
// reads.
func checkTracedLog(t *testing.T, trace trace) {
	if shifts := trace.linesWith("shift"); len(shifts) > 0 {
		t.Fatalf("the kit read wrong indexes: %v", shifts)
	}
	logs := map[int]map[string]interface{}{} // by incarnation
	incarnations := map[int]int{}
	commands := 0
	for _, line := range trace.lines {
		switch {
		case line["id"] != nil:
			incarnation := intField(t, line, "incarnation")
			logs[incarnation], incarnations[intField(t, line, "id")] = line, incarnation
		case line["command"] != nil:
			commands++
			state, index := logs[incarnations[intField(t, line, "to")]], intField(t, line,
				"command")
			term := termAt(state, index)
			isInSnapshot := term == 0 && index <= intField(t, state, "applied")
			if term != intField(t, line, "in") && !isInSnapshot {
				t.Fatalf("%v is not in the log of %v", line, state)
			}
		case line["apply"] != nil:
			message := line["is"].(map[string]interface{})
			state := logs[intField(t, line, "incarnation")]
			if index := intField(t, message, "CommandIndex"); index > intField(t, state,
				"applied") {
				t.Fatalf("%v is not applied in %v", line, state)
			}
		}
	}
	if applied := len(trace.linesWith("apply")); applied < commands {
		t.Fatalf("%d commands, and only %d applied entries", commands, applied)
	}
}

func termAt(state map[string]interface{}, index int) int {
	term := 0
	for _, run := range state["log"].([]interface{}) {
		if begin := run.([]interface{}); int(begin[0].(float64)) <= index {
			term = int(begin[1].(float64))
		}
	}
	return term
}

func checkRPCLines(t *testing.T, trace trace) {
	started, ended := map[int]bool{}, 0
	for _, line := range trace.linesWith("rpc") {
		switch id := intField(t, line, "rpc"); line["is"] {
		case nil:
			started[id] = true
		case "back", "lost":
			ended++
			fallthrough
		default:
			if !started[id] {
				t.Fatalf("event for an unknown request: %v", line)
			}
		}
	}
	if 2*ended < len(started) {
		t.Fatalf("%d messages, but only %d completed", len(started), ended)
	}
}

func TestRequestTraceIncludesCallSites(t *testing.T) {
	dir := solutionDir(t, "modules")
	for _, line := range runWasm(t, buildWasmCached(t, dir), "TestBasicAgree3B", 1).linesWith("call") {
		if line["in"] != "requestVote" {
			continue
		}
		via, _ := line["via"].(map[string]interface{})
		if at, _ := via["at"].(string); !strings.HasPrefix(at, "election.go:") || at == line["at"] {
			t.Fatalf("no caller in %v", line)
		}
		return
	}
	t.Fatal("no vote request was traced")
}

func TestRunsAreDeterministicPerSeed(t *testing.T) {
	file := buildWasmCached(t, solutionDir(t, "mutex"))
	settings := []string{"RAFTKIT_DELAY=20000", "RAFTKIT_SHUFFLE=10"}
	lines := func(seed int) string {
		return fmt.Sprint(runWasm(t, file, "TestPersist3C", seed, settings...).lines)
	}
	first := lines(1)
	if lines(1) != first {
		t.Error("two runs of seed 1 differ")
	}
	if lines(2) == first {
		t.Error("seeds 1 and 2 produced the same run")
	}
}

// TestAssignmentsAreTraced compares the trace with the comments in testdata/assignments/raft.go.
func TestAssignmentsAreTraced(t *testing.T) {
	file := buildWasmCached(t, filepath.Join("testdata", "assignments"))
	got, want := map[string]bool{}, map[string]bool{}
	for _, line := range runWasm(t, file, "TestAssignments", 1).linesWith("by") {
		for part, at := range line["by"].(map[string]interface{}) {
			got[fmt.Sprint("by ", part, " ", at)] = true
		}
		via, _ := line["via"].(map[string]interface{})
		for part, at := range via {
			for _, item := range strings.Fields(at.(string)) {
				got[fmt.Sprint("via ", part, " ", item)] = true
			}
		}
	}
	text, err := os.ReadFile(filepath.Join("testdata", "assignments", "raft.go"))
	if err != nil {
		t.Fatal(err)
	}
	mark := regexp.MustCompile(`(by|via): ([a-z ]+)`)
	for i, line := range strings.Split(string(text), "\n") {
		_, comment, _ := strings.Cut(line, "// ")
		if strings.HasPrefix(line, "//") {
			continue
		}
		for _, found := range mark.FindAllStringSubmatch(comment, -1) {
			for _, part := range strings.Fields(found[2]) {
				want[fmt.Sprintf("%s %s raft.go:%d", found[1], part, i+1)] = true
			}
		}
	}
	for item := range want {
		if !got[item] {
			t.Errorf("missing: %s", item)
		}
	}
	for item := range got {
		if !want[item] && strings.HasPrefix(item, "by") {
			t.Errorf("unexpected: %s", item)
		}
	}
	if len(want) < 25 {
		t.Errorf("found only %d annotations", len(want))
	}
}

// otherPackages holds a student's package that takes locks, and a third-party package that depends
// on the OS.
var otherPackages = map[string]string{
	"locks/locks.go": "package locks\n\nimport \"sync\"\n\n" +
		"func Lock(m *sync.Mutex) { m.Lock() }\n",
	"example.org/terminal/terminal.go": "package terminal\n\nvar Width = width()\n",
	"example.org/terminal/system.go": "//go:build !appengine\n\npackage terminal\n\n" +
		"func width() int { return ask() }\n",
	"example.org/terminal/ask.go": "//go:build !wasip1\n\npackage terminal\n\n" +
		"func ask() int { return 80 }\n",
	"example.org/terminal/none.go": "//go:build appengine\n\npackage terminal\n\n" +
		"func width() int { return 0 }\n",
}

// Before 2021, labs had no go.mod and imported packages through GOPATH or relative paths.
func TestBuildsOldLabEditionsAndUnusualPaths(t *testing.T) {
	for _, edition := range []struct{ name, folder, labrpc, others string }{
		{"GOPATH", "go 2018/src", `"labrpc"`, `"locks"; _ "example.org/terminal"`},
		{"relative", "2020 (my copy)/src", `"../labrpc"`, `"../locks"`},
	} {
		t.Run(edition.name, func(t *testing.T) {
			dest := filepath.Join(t.TempDir(), filepath.FromSlash(edition.folder))
			labtest.CopyLab(t, "mutex", dest, func(path, text string) string {
				text = strings.Replace(text, `"lab/labrpc"`, edition.labrpc, 1)
				if filepath.Base(path) == "raft.go" {
					text = strings.Replace(text, "import (", "import ("+edition.others+";", 1)
					text = strings.Replace(text, "rf.mu.Lock()", "locks.Lock(&rf.mu)", 1)
					text = strings.Replace(text, "defer rf.mu", "mu := &rf.mu; defer mu", 1)
					text = strings.Replace(text, "Kill()                  {",
						"Kill() (isDead bool) { defer func() { isDead = true }();", 1)
					text = strings.Replace(text, "Broadcast() }", "Broadcast(); return }", 1)
					text = strings.Replace(text, "chan ApplyMsg) *Raft", "chan ApplyMsg, _ ...int) *Raft", 1)
				}
				return strings.ReplaceAll(text, "\n", "\r\n")
			})
			for path, text := range otherPackages {
				path = filepath.Join(dest, filepath.FromSlash(path))
				if err := os.MkdirAll(filepath.Dir(path), 0777); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(path, []byte(text), 0666); err != nil {
					t.Fatal(err)
				}
			}
			file := buildWasmCached(t, filepath.Join(dest, "mutex"))
			if starts := len(runWasm(t, file, generatedTestPattern, 1, "@100=end").
				linesWith("start")); starts != 5 {
				t.Errorf("the generated run started %d servers, want 5", starts)
			}
			trace := runWasm(t, file, "TestBasicAgree3B", 1)
			if !trace.passed {
				t.Fatal(trace.output)
			}
			checkStateLines(t, trace)
			checkRPCLines(t, trace)
		})
	}
}
