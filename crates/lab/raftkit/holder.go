package raftkit

import "time"

// If a test does not end, Go lists the goroutines that wait for a lock. It does not tell who has
// that lock. After a return without Unlock, this goroutine does not even exist any more.

// A holder has locked a mutex.
type holder struct {
	goroutine      uint64
	line, function string // of the student's call; empty if it has no hook
	wasSeen        bool   // it had the mutex at the last look, too
}

// lockedLast is the mutex that was locked last, until LockedAt is called.
var lockedLast *MutexHook

// Locked is called after a mutex has closed.
func (m *MutexHook) Locked() {
	m.IsHeld = true
	if goroutine != nil {
		m.holder, lockedLast = holder{goroutine: goroutine()}, m
	}
}

// LockedAt is called after a statement that locks. A look at the stack would be too slow.
func LockedAt(line, function string) {
	if m := lockedLast; m != nil && m.holder.goroutine == goroutine() {
		m.holder.line, m.holder.function, lockedLast = line, function, nil
	}
}

// lookPause is the time between two looks at the mutexes. No correct server holds one for so long.
const lookPause = 20 * time.Second

// watchHolders tells who holds a mutex at two looks in a row, from now on.
func watchHolders() {
	time.AfterFunc(lookPause, func() {
		kitLock.Lock()
		defer kitLock.Unlock()
		for _, s := range running {
			for _, m := range s.mutexes {
				if h := &m.holder; m.IsHeld && h.wasSeen && h.line != "" {
					line := newLine().number("holds", s.id).number("goroutine", int(h.goroutine))
					line.text("at", h.line).text("in", h.function).write()
				}
				m.holder.wasSeen = true
			}
		}
		watchHolders()
	})
}
