package mit

import (
	"cmp"
	"runtime/debug"
	"strings"
	"time"

	"raftkit/internal/callstack"
	"raftkit/internal/sched"
)

// The other servers keep sending requests to a deadlocked server, so Go's own deadlock detection
// never triggers, and blocked goroutines pile up until the test times out. The kit therefore ends
// the run as soon as nothing can release a server's main mutex.

// deadlockTimeout is how long a server must make no progress with its main mutex held.
const deadlockTimeout = 10 * time.Second

// deadlockMessage is matched by the runner, in lab/src/go_output.rs.
const deadlockMessage = "test timed out early because a server is deadlocked"

// A stall describes a period in which a mutex is held and its server makes no progress.
type stall struct {
	duration    time.Duration
	delivered   int           // Server.delivered during the period
	lastAttempt time.Duration // the duration when a goroutine last tried to lock the mutex
}

// BeforeLock is called before a goroutine tries to lock a mutex.
func (m *MutexHook) BeforeLock() {
	m.stall.lastAttempt = m.stall.duration
	if m.IsHeld && sched.GoroutineID != nil && m.holder.goroutine == sched.GoroutineID() {
		relocked = cmp.Or(relocked, &relock{mutex: m})
	}
}

// A relock is a goroutine's attempt to lock a mutex that it already holds. This is a deadlock
// unless the goroutine has left the unlocking to another one, which Go allows.
type relock struct {
	mutex    *MutexHook
	duration time.Duration
}

// relocked is the oldest relock that is still blocked, or nil. It covers any mutex, such as a
// key/value server's.
var relocked *relock

func reportDeadlock(h holder, server int) {
	sched.KitLock.Lock()
	h.trace(server)
	debug.SetTraceback("all")
	panic(deadlockMessage)
}

// CheckDeadlocks panics with a dump of all goroutines if a server is deadlocked. It is called after
// each step of virtual time, so it needs neither a timer nor the clock.
func CheckDeadlocks(elapsed time.Duration) {
	if sched.GoroutineID == nil {
		return
	}
	checkRelock(elapsed)
	for _, s := range Running {
		if s.isMainKnown && s.isMainHeld() {
			s.checkStall(elapsed)
		}
	}
}

func checkRelock(elapsed time.Duration) {
	if relocked == nil || !relocked.mutex.IsHeld {
		relocked = nil
		return
	}
	relocked.duration += elapsed
	if relocked.duration >= deadlockTimeout {
		reportDeadlock(relocked.mutex.holder, 0)
	}
}

// checkStall extends or restarts the stall of a server whose main mutex is held.
func (s *Server) checkStall(elapsed time.Duration) {
	m := s.main
	if s.delivered != m.stall.delivered || s.mayReceiveReply(map[*Server]bool{}) {
		m.stall = stall{delivered: s.delivered}
		return
	}
	m.stall.duration += elapsed
	if m.stall.duration < deadlockTimeout {
		return
	}
	if s.isDeadlocked(callstack.GoroutineStacks()) {
		reportDeadlock(m.holder, s.id)
	}
	m.stall = stall{delivered: s.delivered}
}

// mayReceiveReply reports whether the server has a request in flight that can still be answered.
// A handler that needs a held mutex cannot answer, unless its own server may receive a reply. A
// server without known links uses a network that the kit cannot observe.
func (s *Server) mayReceiveReply(visited map[*Server]bool) bool {
	visited[s] = true
	for _, r := range calls {
		if r.sender != s {
			continue
		}
		to := r.lockedReceiver()
		if to == nil || !visited[to] && to.mayReceiveReply(visited) {
			return true
		}
	}
	return s.hasLateRequest || len(s.links) == 0
}

// lockedReceiver returns the server that is handling the request, if its main mutex is held.
func (r *request) lockedReceiver() *Server {
	if !r.isInHandler || isSharded {
		return nil
	}
	for _, s := range Running {
		isReceiver := s.id == r.to && !s.isKilled
		if isReceiver && s.isMainKnown && s.isMainHeld() {
			return s
		}
	}
	return nil
}

// isDeadlocked decides whether a server that has stalled for deadlockTimeout can never recover.
func (s *Server) isDeadlocked(stacks map[uint64]string) bool {
	// The holder may be sending to a service that is busy with something else.
	isSending := callstack.GoroutineState(stacks[s.main.holder.goroutine]) == "chan send"
	if applier, exists := stacks[s.applier]; isSending && exists {
		state := callstack.GoroutineState(applier)
		isIdle := (state == "chan receive" || state == "select") &&
			!strings.Contains(applier, ").Call(")
		if !isIdle && !callstack.IsLockWait(state) {
			return false
		}
	}
	// The kit can miss a crash, and a crashed server may keep its mutex. A server is certainly
	// running if goroutines keep arriving at its mutex, or if the test waits for a mutex.
	for _, stack := range stacks {
		if callstack.IsLockWait(callstack.GoroutineState(stack)) && strings.Contains(stack, "_test.go:") {
			return true
		}
	}
	return s.main.stall.lastAttempt > deadlockTimeout/2
}
