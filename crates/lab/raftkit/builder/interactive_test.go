package main

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
)

// interactiveTestPattern is the pattern that selects the interactive test.
const interactiveTestPattern = "^TestByHand$"

// linesBefore returns the trace lines before the given virtual time.
func (tr trace) linesBefore(t *testing.T, ms int) []map[string]interface{} {
	for i, line := range tr.lines {
		if intField(t, line, "us") >= ms*1000 {
			return tr.lines[:i]
		}
	}
	return tr.lines
}

// leaderAt returns the latest leader before the given virtual time.
func (tr trace) leaderAt(t *testing.T, ms int) int {
	t.Helper()
	leader, newest := -1, 0
	for _, line := range tr.linesBefore(t, ms) {
		if line["leads"] == true && intField(t, line, "term") > newest {
			leader, newest = intField(t, line, "id"), intField(t, line, "term")
		}
	}
	if leader < 0 {
		t.Fatalf("no leader after %d ms", ms)
	}
	return leader
}

// serversThatApplied returns the servers that have applied a command.
func (tr trace) serversThatApplied(t *testing.T, command int) map[int]bool {
	servers := map[int]bool{}
	for _, line := range tr.linesWith("apply") {
		if intField(t, line["is"].(map[string]interface{}), "Command") == command {
			servers[intField(t, line, "apply")] = true
		}
	}
	return servers
}

// linkCommands returns the commands that cut or restore all links to and from a server.
func linkCommands(command string, server int) string {
	text := ""
	for other := 0; other < 5; other++ {
		text += fmt.Sprintf("%s %d %d\n%s %d %d\n", command, server, other, command, other, server)
	}
	return text
}

func TestInteractiveServerCommands(t *testing.T) {
	file := buildWasmCached(t, solutionDir(t, "mutex"))
	const delay = "RAFTKIT_DELAY=8000"
	first := runWasm(t, file, interactiveTestPattern, 1, delay, "@1500=end")
	old := first.leaderAt(t, 1500)
	trace := runWasm(t, file, interactiveTestPattern, 1, delay,
		"@1500="+linkCommands("cut", old), fmt.Sprintf("@1600=command %d 100", old),
		"@3000=command -1 101", "@4000="+linkCommands("heal", old), fmt.Sprintf("@5000=crash %d",
			old),
		"@6000=command -1 102", fmt.Sprintf("@7000=restart %d", old), "@8500=end")
	if !reflect.DeepEqual(first.lines, trace.linesBefore(t, 1500)) {
		t.Error("the same commands produced a different run")
	}
	if trace.leaderAt(t, 4000) == old {
		t.Errorf("isolated server %d is still the latest leader", old)
	}
	for command, want := range map[int]int{100: 0, 101: 5, 102: 5} {
		if applied := trace.serversThatApplied(t, command); len(applied) != want {
			t.Errorf("command %d was applied by %v", command, applied)
		}
	}
	if kills, starts := trace.linesWith("kill"), trace.linesWith("start"); len(kills) != 1 ||
		len(starts) != 6 {
		t.Errorf("%v, %v", kills, starts)
	}
	checkStateLines(t, trace)
	checkTracedLog(t, trace)
	checkRPCLines(t, trace)
}

func TestInteractiveMessageCommands(t *testing.T) {
	file := buildWasmCached(t, solutionDir(t, "mutex"))
	const delay = "RAFTKIT_DELAY=8000"
	// A candidate sends all its vote requests at once.
	request := runWasm(t, file, interactiveTestPattern, 1, delay, "@800=end").linesWith("rpc")[0]
	ms, first := intField(t, request, "us")/1000+1, intField(t, request, "rpc")
	trace := runWasm(t, file, interactiveTestPattern, 1, delay,
		fmt.Sprintf("@%d=hold %d\ndrop %d\npostpone %d 300000", ms, first, first+1, first+2),
		fmt.Sprintf("@%d=end", ms+500))
	statuses := map[int]string{}
	for _, line := range trace.linesWith("is") {
		rpc, late := intField(t, line, "rpc")-first, intField(t, line, "us") > (ms+300)*1000
		if statuses[rpc] == "" || statuses[rpc] == "held false" {
			statuses[rpc] = fmt.Sprint(line["is"], " ", late)
		}
	}
	want := map[int]string{0: "held false", 1: "lost false", 2: "there true", 3: "there false"}
	for rpc, status := range want {
		if statuses[rpc] != status {
			t.Errorf("message %d: got %q, want %q", rpc, statuses[rpc], status)
		}
	}
}

// The user can take over at any point in a test. Here the tester has disconnected a server.
func TestTakeoverStopsTester(t *testing.T) {
	file := buildWasmCached(t, solutionDir(t, "mutex"))
	const name, ms = "TestFailAgree3B", 1234
	baseline := runWasm(t, file, name, 1)
	actual := runWasm(t, file, name, 1, fmt.Sprintf("@%d=take-over", ms),
		"@3000=command -1 7\ncrash 0",
		"@4000=restart 0", "@5000="+linkCommands("heal", 2), "@7000=command -1 8", "@8000=end")
	before := baseline.linesBefore(t, ms)
	if len(before) < 50 || !reflect.DeepEqual(before, actual.linesBefore(t, ms)) {
		t.Errorf("the %d lines before the takeover differ from the original run", len(before))
	}
	for _, line := range actual.lines[len(before):] {
		if at, _ := line["at"].(string); strings.HasPrefix(at, "test_test.go") {
			t.Errorf("tester is still active after the takeover: %v", line)
		}
	}
	if len(trace{lines: actual.linesBefore(t, 5000)}.serversThatApplied(t, 7)) != 2 ||
		len(actual.serversThatApplied(t, 8)) != 3 {
		t.Errorf("%v, %v", actual.serversThatApplied(t, 7), actual.serversThatApplied(t, 8))
	}
	if strings.Contains(actual.output, "---") {
		t.Error(actual.output)
	}
}

func TestInteractiveMakeMaySendToApplyChannel(t *testing.T) {
	root := t.TempDir()
	labtest.CopyLab(t, "mutex", root, func(_, text string) string {
		return strings.Replace(text, "go rf.ticker()", "applyCh <- ApplyMsg{}; go rf.ticker()", 1)
	})
	labtest.CopyFile(t, filepath.Join(labtest.Dir, "go.mod"), filepath.Join(root, "go.mod"),
		labtest.Unchanged)
	file := buildWasmCached(t, filepath.Join(root, "mutex"))
	trace := runWasm(t, file, interactiveTestPattern, 1, "@100=end")
	if starts := trace.linesWith("start"); len(starts) != 5 {
		t.Errorf("started servers: %v", starts)
	}
}
