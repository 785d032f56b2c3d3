package main

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"raftkit/builder/internal/labtest"
)

// generatedTestPattern is the pattern that selects the generated test.
const generatedTestPattern = "^TestFaultPlan$"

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

func TestGeneratedServerCommands(t *testing.T) {
	file := buildWasmCached(t, solutionDir(t, "mutex"))
	const delay = "RAFTKIT_DELAY=8000"
	first := runWasm(t, file, generatedTestPattern, 1, delay, "@1500=end")
	old := first.leaderAt(t, 1500)
	trace := runWasm(t, file, generatedTestPattern, 1, delay,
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

func TestGeneratedMakeMaySendToApplyChannel(t *testing.T) {
	root := t.TempDir()
	labtest.CopyLab(t, "mutex", root, func(_, text string) string {
		return strings.Replace(text, "go rf.ticker()", "applyCh <- ApplyMsg{}; go rf.ticker()", 1)
	})
	labtest.CopyFile(t, filepath.Join(labtest.Dir, "go.mod"), filepath.Join(root, "go.mod"),
		labtest.Unchanged)
	file := buildWasmCached(t, filepath.Join(root, "mutex"))
	trace := runWasm(t, file, generatedTestPattern, 1, "@100=end")
	if starts := trace.linesWith("start"); len(starts) != 5 {
		t.Errorf("started servers: %v", starts)
	}
}
