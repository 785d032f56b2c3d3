package mit

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftkit/internal/callstack"
	"raftkit/internal/trace"
)

// A server can stop making progress while its main mutex is free, because one of its loops is
// blocked on a channel. The test then fails without a goroutine dump.

// TraceBlockedGoroutines traces the goroutines of the running servers that are blocked on a channel
// send, a lock or an election. It is called when the test fails. A service's apply loop comes
// first, because it blocks Raft's.
func TraceBlockedGoroutines() {
	if len(Running) == 0 {
		return
	}
	stacks := callstack.GoroutineStacks()
	for _, s := range Running {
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

// libraryPackages lists the packages whose frames are above the student's blocked code.
var libraryPackages = []string{"sync", "runtime", "labrpc"}

// isKitFunction reports whether a function, given with its package's path, belongs to the kit.
func isKitFunction(name string) bool {
	return strings.HasPrefix(name, "raftkit.") || strings.HasPrefix(name, "raftkit/")
}

func (s *Server) traceIfBlocked(stack string) {
	state := strings.TrimSuffix(callstack.GoroutineState(stack), " (nil chan)")
	// A loop that waits for every vote cannot start another election. A leader's loops wait for
	// replies all the time.
	isElection := strings.Contains(stack, "Vote") || strings.Contains(stack, "Election")
	if isElection && (strings.Contains(stack, ").Call(") || state == "sync.WaitGroup.Wait") {
		state = "vote replies"
	} else if state != "chan send" && !callstack.IsLockWait(state) {
		return
	}
	for _, frame := range callstack.ParseFrames(stack) {
		pkg, _, _ := strings.Cut(callstack.StripDirs(frame.Function), ".")
		name := callstack.OriginalName(frame.Function)
		isHelper := name == "sendRequestVote" || strings.Contains(callstack.LockFunctions, " "+name+" ")
		if !isHelper && !isKitFunction(frame.Function) && !slices.Contains(libraryPackages, pkg) {
			line := trace.NewLine().AddInt("blocked", s.id).AddText("state", state)
			line.AddText("at", frame.Line).AddText("in", name).Write()
			return
		}
	}
}
