package main

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// handTest is the pattern that selects the interactive test.
const handTest = "^TestByHand$"

// until returns the lines before the given virtual time.
func (tr trace) until(t *testing.T, ms int) []map[string]interface{} {
	for i, line := range tr.lines {
		if number(t, line, "us") >= ms*1000 {
			return tr.lines[:i]
		}
	}
	return tr.lines
}

// leaderAt returns the latest leader before the given virtual time.
func (tr trace) leaderAt(t *testing.T, ms int) int {
	t.Helper()
	leader, newest := -1, 0
	for _, line := range tr.until(t, ms) {
		if line["leads"] == true && number(t, line, "term") > newest {
			leader, newest = number(t, line, "id"), number(t, line, "term")
		}
	}
	if leader < 0 {
		t.Fatalf("nobody leads after %d ms", ms)
	}
	return leader
}

// applied returns the servers that have applied a command.
func (tr trace) applied(t *testing.T, command int) map[int]bool {
	servers := map[int]bool{}
	for _, line := range tr.with("apply") {
		if number(t, line["is"].(map[string]interface{}), "Command") == command {
			servers[number(t, line, "apply")] = true
		}
	}
	return servers
}

// cutOff returns the commands that cut or restore all links to and from a server.
func cutOff(order string, server int) string {
	text := ""
	for other := 0; other < 5; other++ {
		text += fmt.Sprintf("%s %d %d\n%s %d %d\n", order, server, other, order, other, server)
	}
	return text
}

func TestInteractiveServerCommands(t *testing.T) {
	file := buildOnce(t, labFolder(t, "mutex"))
	const delay = "RAFTKIT_DELAY=8000"
	first := run(t, file, handTest, 1, delay, "@1500=end")
	old := first.leaderAt(t, 1500)
	trace := run(t, file, handTest, 1, delay,
		"@1500="+cutOff("cut", old), fmt.Sprintf("@1600=command %d 100", old),
		"@3000=command -1 101", "@4000="+cutOff("mend", old), fmt.Sprintf("@5000=crash %d", old),
		"@6000=command -1 102", fmt.Sprintf("@7000=restart %d", old), "@8500=end")
	if !reflect.DeepEqual(first.lines, trace.until(t, 1500)) {
		t.Error("the same orders give another run")
	}
	if trace.leaderAt(t, 4000) == old {
		t.Errorf("%d leads without the others", old)
	}
	for command, want := range map[int]int{100: 0, 101: 5, 102: 5} {
		if applied := trace.applied(t, command); len(applied) != want {
			t.Errorf("%d is applied by %v", command, applied)
		}
	}
	if kills, starts := trace.with("kill"), trace.with("start"); len(kills) != 1 || len(starts) != 6 {
		t.Errorf("%v, %v", kills, starts)
	}
	checkStates(t, trace)
	checkLog(t, trace)
	checkMessages(t, trace)
}

func TestInteractiveMessageCommands(t *testing.T) {
	file := buildOnce(t, labFolder(t, "mutex"))
	const delay = "RAFTKIT_DELAY=8000"
	// A candidate sends all its vote requests at once.
	asked := run(t, file, handTest, 1, delay, "@800=end").with("rpc")[0]
	ms, first := number(t, asked, "us")/1000+1, number(t, asked, "rpc")
	trace := run(t, file, handTest, 1, delay,
		fmt.Sprintf("@%d=hold %d\ndrop %d\npostpone %d 300000", ms, first, first+1, first+2),
		fmt.Sprintf("@%d=end", ms+500))
	fates := map[int]string{}
	for _, line := range trace.with("is") {
		rpc, late := number(t, line, "rpc")-first, number(t, line, "us") > (ms+300)*1000
		if fates[rpc] == "" || fates[rpc] == "held false" {
			fates[rpc] = fmt.Sprint(line["is"], " ", late)
		}
	}
	want := map[int]string{0: "held false", 1: "lost false", 2: "there true", 3: "there false"}
	for rpc, fate := range want {
		if fates[rpc] != fate {
			t.Errorf("message %d: %q, not %q", rpc, fates[rpc], fate)
		}
	}
}

// The user can take over at any point in a test. Here the tester has disconnected a server.
func TestTakeoverStopsTester(t *testing.T) {
	file := buildOnce(t, labFolder(t, "mutex"))
	const name, ms = "TestFailAgree3B", 1234
	whole := run(t, file, name, 1)
	ours := run(t, file, name, 1, fmt.Sprintf("@%d=take-over", ms), "@3000=command -1 7\ncrash 0",
		"@4000=restart 0", "@5000="+cutOff("mend", 2), "@7000=command -1 8", "@8000=end")
	before := whole.until(t, ms)
	if len(before) < 50 || !reflect.DeepEqual(before, ours.until(t, ms)) {
		t.Errorf("%d lines are not as before", len(before))
	}
	for _, line := range ours.lines[len(before):] {
		if at, _ := line["at"].(string); strings.HasPrefix(at, "test_test.go") {
			t.Errorf("the tester acts: %v", line)
		}
	}
	if len(trace{lines: ours.until(t, 5000)}.applied(t, 7)) != 2 || len(ours.applied(t, 8)) != 3 {
		t.Errorf("%v, %v", ours.applied(t, 7), ours.applied(t, 8))
	}
	if strings.Contains(ours.output, "---") {
		t.Error(ours.output)
	}
}
