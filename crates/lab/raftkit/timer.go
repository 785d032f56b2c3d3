package raftkit

import (
	"reflect"
	"runtime"
)

var (
	// handlers are the functions that handle requests, and whether these ask for votes.
	handlers = map[string]bool{}
	// openVotes are the requests for votes that somebody handles now.
	openVotes = map[int]bool{}
	// electionTimers are those that the messages of a leader restart.
	electionTimers = map[string]bool{}
)

// framesBelowHandler is how many callers a handler has at least: labrpc calls it by reflection.
const framesBelowHandler = 3

// TimerRestarted is called after a server has restarted a timer, or has written down the time. A
// refused request for a vote must not restart the election timer, so these moments are shown.
func TimerRestarted(to any, timer string) {
	if isAsking {
		return
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	if len(openVotes) == 0 && electionTimers[timer] {
		return
	}
	s := servers[addressOf(to)]
	if s == nil {
		// Several timers of a server can have the same type.
		var part string
		s, part = serverWith(to)
		timer = part + " " + timer
	}
	if s == nil || s.layout == nil {
		return
	}
	var stack [16 + framesBelowHandler]uintptr
	// The last frames begin a goroutine. One that a handler has started has its name, too, and can
	// run while another request is handled.
	for _, pc := range stack[:max(0, runtime.Callers(2, stack[:])-framesBelowHandler)] {
		code := codeOf(s.home(), pc)
		isForVote, isHandler := handlers[code.function]
		switch {
		case !isHandler:
			continue
		case !isForVote:
			electionTimers[timer] = true
		case electionTimers[timer]:
			line := newLine().number("timer", s.id).number("life", s.life)
			line.text("at", code.line).text("in", code.function).write()
		}
		return
	}
}

// serverWith finds the server with a field that holds this part, or points to it.
func serverWith(part any) (owner *Server, name string) {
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
