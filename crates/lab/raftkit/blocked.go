package raftkit

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A server can stop making progress while its main mutex is free, because one of its loops is
// blocked on a channel. The test then fails without a goroutine dump.

// traceBlockedGoroutines traces the goroutines of the running servers that are blocked on a channel
// send, a lock or an election. It is called when the test fails. A service's apply loop comes
// first, because it blocks Raft's.
func traceBlockedGoroutines() {
	if len(running) == 0 {
		return
	}
	stacks := goroutineStacks()
	for _, s := range running {
		if s.isKilled {
			continue
		}
		s.traceIfBlocked(stacks[s.applier])
		for _, id := range slices.Sorted(maps.Keys(stacks)) {
			if id != s.applier && s.dependsOn(id, stacks[id]) {
				s.traceIfBlocked(stacks[id])
			}
		}
	}
}

// dependsOn reports whether a goroutine is one of the server's loops, or a call from outside. The
// goroutines that it starts for single requests do not count: correct servers often leave them
// blocked, for example with a vote that arrived after the election.
func (s *Server) dependsOn(id uint64, stack string) bool {
	if s.loops.first <= id && id < s.loops.end {
		return true
	}
	isInServer := strings.Contains(stack, fmt.Sprintf("(%p", s.raft))
	return isInServer && !strings.Contains(stack, "\ncreated by "+s.packagePrefix())
}

func (s *Server) traceIfBlocked(stack string) {
	state := strings.TrimSuffix(goroutineState(stack), " (nil chan)")
	// A loop that waits for every vote cannot start another election. A leader's loops wait for
	// replies all the time.
	isElection := strings.Contains(stack, "Vote") || strings.Contains(stack, "Election")
	if isElection && (strings.Contains(stack, ").Call(") || state == "sync.WaitGroup.Wait") {
		state = "vote replies"
	} else if state != "chan send" && !isLockWait(state) {
		return
	}
	for _, frame := range parseFrames(stack) {
		pkg, _, _ := strings.Cut(stripDirs(frame.function), ".")
		name := strings.TrimPrefix(shortFunctionName(stripDirs(frame.function)), "raftkit")
		isHelper := name == "sendRequestVote" || strings.Contains(LockFunctions, " "+name+" ")
		if !isHelper && !slices.Contains([]string{"sync", "runtime", "raftkit", "labrpc"}, pkg) {
			line := newLine().addInt("blocked", s.id).addText("state", state)
			line.addText("at", frame.line).addText("in", name).write()
			return
		}
	}
}
