package mit

import (
	"reflect"
	"runtime"

	"raftkit/internal/callstack"
	"raftkit/internal/changes"
	"raftkit/internal/sched"
)

var (
	// handlers maps the name of each RPC handler to whether it handles vote requests.
	handlers = map[string]bool{}
	// pendingVoteRequests is the set of vote requests currently being handled.
	pendingVoteRequests = map[int]bool{}
	// electionTimers is the set of timers that are reset by messages from a leader.
	electionTimers = map[string]bool{}
)

// framesBelowHandler is the minimum number of stack frames below an RPC handler. They exist because
// labrpc calls handlers through reflection.
const framesBelowHandler = 3

// TimerRestarted is called after a server resets a timer or records the current time. Resets in the
// vote handler are traced, because a rejected vote request must not reset the election timer.
func TimerRestarted(to any, timer string) {
	if changes.IsInspecting {
		return
	}
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if len(pendingVoteRequests) == 0 && electionTimers[timer] {
		return
	}
	s := servers[addressOf(to)]
	if s == nil {
		// Qualify the timer with its field name, because a server can have several timers of one
		// type.
		var part string
		s, part = findServerWithField(to)
		timer = part + " " + timer
	}
	if s == nil || s.layout == nil {
		return
	}
	var stack [16 + framesBelowHandler]uintptr
	// Skip the outermost frames so that a goroutine started by a handler is not mistaken for the
	// handler. Such a goroutine has the handler's name, but can run during a different request.
	for _, pc := range stack[:max(0, runtime.Callers(2, stack[:])-framesBelowHandler)] {
		code := callstack.ResolvePC(s.packagePrefix(), pc)
		isVoteRequest, isHandler := handlers[code.Function]
		switch {
		case !isHandler:
			continue
		case !isVoteRequest:
			electionTimers[timer] = true
		case electionTimers[timer]:
			line := s.newLine().AddInt("timer", s.id).AddInt("incarnation", s.incarnation)
			line.AddText("at", code.Line).AddText("in", code.Function).Write()
		}
		return
	}
}

// findServerWithField returns the server with a field that holds or points to part, and the field's
// name.
func findServerWithField(part any) (owner *Server, name string) {
	goType, address := reflect.TypeOf(part), addressOf(part)
	for _, s := range Running {
		if s.isKilled || address == nil {
			continue
		}
		server := reflect.NewAt(s.layout.GoType, s.raft).Elem()
		for i := range server.NumField() {
			field := server.Field(i)
			if field.Kind() == reflect.Struct {
				field = field.Addr()
			}
			if field.Type() == goType && field.UnsafePointer() == address {
				return s, s.layout.GoType.Field(i).Name
			}
		}
	}
	return nil, ""
}
