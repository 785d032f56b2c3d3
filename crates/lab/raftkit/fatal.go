package raftkit

import (
	"runtime"
	"strings"

	"raftkit/hooks/mit"
	"raftkit/internal/callstack"
	"raftkit/internal/trace"
)

// BeforeFatal is called before log.Fatal, t.Fatal, os.Exit and similar calls. It traces the call
// stack, because these functions end the run without printing one. It must not take sched.KitLock, which
// the kit may hold while it calls the student's code.
func BeforeFatal() {
	var stack [24]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(2, stack[:])])
	site, more := frames.Next()
	var callers []string
	for more {
		var frame runtime.Frame
		frame, more = frames.Next()
		if strings.HasPrefix(frame.Function, "raftkit/hooks/tinykv.(*Peer).") ||
			strings.HasPrefix(frame.Function, "raftkit/contract.") {
			// The kit read the peer's log at a time when the student's code never would. The kit
			// recovers from this panic, whereas an exit would be reported as a bug.
			panic("fatal error while reading a peer")
		}
		if pkg, _, _ := strings.Cut(frame.Function, "."); pkg != "runtime" && pkg != "testing" {
			callers = append(callers, callstack.FormatLocation(frame))
		}
	}
	function := callstack.OriginalName(site.Function)
	l := trace.NewLine().AddInt("fatal", 1).AddText("at", callstack.FormatLocation(site))
	l.AddText("in", function).AddCallers(callers).Write()
	mit.TraceBlockedGoroutines()
}
