package raftkit

import (
	"runtime"
	"strings"
)

// BeforeFatal is called before log.Fatal, t.Fatal, os.Exit and similar calls. It traces the call
// stack, because these functions end the run without printing one. It must not take kitLock, which
// the kit may hold while it calls the student's code.
func BeforeFatal() {
	var stack [24]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(2, stack[:])])
	site, more := frames.Next()
	var callers []string
	for more {
		var frame runtime.Frame
		frame, more = frames.Next()
		if strings.HasPrefix(frame.Function, "raftkit.(*Peer).") ||
			strings.HasPrefix(frame.Function, "raftkit/contract.") {
			// The kit read the peer's log at a time when the student's code never would. The kit
			// recovers from this panic, whereas an exit would be reported as a bug.
			panic("fatal error while reading a peer")
		}
		if pkg, _, _ := strings.Cut(frame.Function, "."); pkg != "runtime" && pkg != "testing" {
			callers = append(callers, formatLocation(frame))
		}
	}
	function := strings.TrimPrefix(shortFunctionName(stripDirs(site.Function)), "raftkit")
	l := newLine().addInt("fatal", 1).addText("at", formatLocation(site)).addText("in", function)
	l.addCallers(callers).write()
	traceBlockedGoroutines()
}
