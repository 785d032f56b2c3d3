package sched

import (
	"sync"
	_ "unsafe" // for linkname
)

// The builder patches Go's scheduler in two places to use these variables. With an unpatched
// scheduler, they have no effect and GoroutineID is nil.

// wakeYieldPercent is the probability, in percent, that a goroutine yields after waking another.
//
//go:linkname wakeYieldPercent runtime.raftkitWake
var wakeYieldPercent uint32

// PreemptionDisabled is 1 while the scheduler must not preempt the current goroutine.
//
//go:linkname PreemptionDisabled runtime.raftkitNoPreempt
var PreemptionDisabled uint32

// GoroutineID returns the ID of the current goroutine.
//
//go:linkname GoroutineID runtime.raftkitGoroutine
var GoroutineID func() uint64

// NextGoroutineID returns an ID above those of all existing goroutines, and at most that of the
// next one. It is nil if the scheduler is not patched.
//
//go:linkname NextGoroutineID runtime.raftkitNextGoroutine
var NextGoroutineID func() uint64

// KitLock guards this package's variables and disables preemption. Otherwise another goroutine
// could run while the kit reads a server, and find the server's mutex unlocked.
var KitLock noPreemptLock

type noPreemptLock struct{ mutex sync.Mutex }

func (l *noPreemptLock) Lock() {
	PreemptionDisabled = 1
	l.mutex.Lock()
}

func (l *noPreemptLock) Unlock() {
	l.mutex.Unlock()
	PreemptionDisabled = 0
}
