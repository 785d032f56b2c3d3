package callstack

import (
	"runtime"
	"strconv"
	"strings"
)

// GoroutineStacks returns the stack of each goroutine by ID.
func GoroutineStacks() map[uint64]string {
	dump := make([]byte, 1<<20)
	size := runtime.Stack(dump, true)
	for ; size == len(dump); size = runtime.Stack(dump, true) {
		dump = make([]byte, 4*len(dump))
	}
	stacks := map[uint64]string{}
	for _, stack := range strings.Split(string(dump[:size]), "\n\n") {
		id, _ := ParseGoroutineHeader(stack)
		stacks[id] = stack
	}
	return stacks
}

// ParseGoroutineHeader parses a stack header such as "goroutine 7 [chan send, 2 minutes]:".
func ParseGoroutineHeader(stack string) (id uint64, state string) {
	number, rest, _ := strings.Cut(strings.TrimPrefix(stack, "goroutine "), " ")
	id, _ = strconv.ParseUint(number, 10, 64)
	state, _, _ = strings.Cut(strings.TrimPrefix(rest, "["), "]")
	state, _, _ = strings.Cut(state, ",")
	return id, state
}

// GoroutineState returns the state in the header of a stack, such as "chan send".
func GoroutineState(stack string) string {
	_, state := ParseGoroutineHeader(stack)
	return state
}

// IsLockWait reports whether a goroutine in this state is waiting for a mutex.
func IsLockWait(state string) bool { return strings.HasSuffix(state, "Lock") }

// ParseFrames returns the frames of a goroutine's stack, innermost first. Function names include
// the package's path.
func ParseFrames(stack string) (frames []Location) {
	lines := strings.Split(stack, "\n")
	for i := 1; i+1 < len(lines); i += 2 {
		function := lines[i][:max(0, strings.LastIndexByte(lines[i], '('))]
		line, _, _ := strings.Cut(strings.TrimSpace(StripDirs(lines[i+1])), " ")
		frames = append(frames, Location{Line: line, Function: function})
	}
	return frames
}
