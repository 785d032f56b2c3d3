package raftkit

import (
	"reflect"
	"runtime"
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
	if isInspecting {
		return
	}
	kitLock.Lock()
	defer kitLock.Unlock()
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
		code := resolvePC(s.packagePrefix(), pc)
		isVoteRequest, isHandler := handlers[code.function]
		switch {
		case !isHandler:
			continue
		case !isVoteRequest:
			electionTimers[timer] = true
		case electionTimers[timer]:
			line := s.newLine().addInt("timer", s.id).addInt("life", s.incarnation)
			line.addText("at", code.line).addText("in", code.function).write()
		}
		return
	}
}

// findServerWithField returns the server with a field that holds or points to part, and the field's
// name.
func findServerWithField(part any) (owner *Server, name string) {
	goType, address := reflect.TypeOf(part), addressOf(part)
	for _, s := range running {
		if s.isKilled || address == nil {
			continue
		}
		server := reflect.NewAt(s.layout.goType, s.raft).Elem()
		for i := range server.NumField() {
			field := server.Field(i)
			if field.Kind() == reflect.Struct {
				field = field.Addr()
			}
			if field.Type() == goType && field.UnsafePointer() == address {
				return s, s.layout.goType.Field(i).Name
			}
		}
	}
	return nil, ""
}
