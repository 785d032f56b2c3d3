package mit

import (
	"time"

	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// When a test times out, Go lists the goroutines that are waiting for a lock, but not the one that
// holds it. That goroutine may even have exited without calling Unlock. The kit therefore records
// the holder of each mutex.

// A holder identifies the goroutine that locked a mutex.
type holder struct {
	goroutine      uint64
	line, function string // the student's call site; empty if it has no hook
	wasSeen        bool   // it also held the mutex at the previous check
}

// trace reports that the goroutine holds a mutex of the server, if the call site is known.
func (h *holder) trace(server int) {
	if h.line != "" {
		line := trace.NewLine().AddInt("holds", server).AddInt("goroutine", int(h.goroutine))
		line.AddText("at", h.line).AddText("in", h.function).Write()
	}
}

// lastLockedMutex is the most recently locked mutex. LockedAt clears it after recording the
// location.
var lastLockedMutex *MutexHook

// Locked is called after a mutex is locked.
func (m *MutexHook) Locked() {
	m.IsHeld = true
	m.stall = stall{}
	if relocked != nil && relocked.mutex == m {
		relocked = nil
	}
	if sched.GoroutineID != nil {
		m.holder = holder{goroutine: sched.GoroutineID()}
		lastLockedMutex = m
	}
}

// LockedAt is called after a statement that locks a mutex. The builder passes in the statement's
// location, because walking the stack would be too slow.
func LockedAt(line, function string) {
	if m := lastLockedMutex; m != nil && m.holder.goroutine == sched.GoroutineID() {
		m.holder.line = line
		m.holder.function = function
		lastLockedMutex = nil
	}
}

// lockPollInterval is the interval between checks of the mutexes. No correct server holds a mutex
// for that long.
const lockPollInterval = 20 * time.Second

// pollLockHolders periodically traces the goroutines that hold a mutex across two consecutive
// checks.
func pollLockHolders() {
	time.AfterFunc(lockPollInterval, func() {
		sched.KitLock.Lock()
		defer sched.KitLock.Unlock()
		for _, s := range Running {
			for _, m := range s.mutexes {
				if m.IsHeld && m.holder.wasSeen {
					m.holder.trace(s.id)
				}
				m.holder.wasSeen = true
			}
		}
		pollLockHolders()
	})
}
