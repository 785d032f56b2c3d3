package raftkit

import (
	"sync"
	_ "unsafe" // for linkname
)

// The builder patches Go's scheduler in two places to use these variables. With an unpatched
// scheduler, they have no effect and goroutineID is nil.

// wakeYieldPercent is the probability, in percent, that a goroutine yields after waking another.
//
//go:linkname wakeYieldPercent runtime.raftkitWake
var wakeYieldPercent uint32

// preemptionDisabled is 1 while the scheduler must not preempt the current goroutine.
//
//go:linkname preemptionDisabled runtime.raftkitNoPreempt
var preemptionDisabled uint32

// goroutineID returns the ID of the current goroutine.
//
//go:linkname goroutineID runtime.raftkitGoroutine
var goroutineID func() uint64

// nextGoroutineID returns an ID above those of all existing goroutines, and at most that of the
// next one. It is nil if the scheduler is not patched.
//
//go:linkname nextGoroutineID runtime.raftkitNextGoroutine
var nextGoroutineID func() uint64

// kitLock guards this package's variables and disables preemption. Otherwise another goroutine
// could run while the kit reads a server, and find the server's mutex unlocked.
var kitLock noPreemptLock

type noPreemptLock struct{ mutex sync.Mutex }

func (l *noPreemptLock) Lock() {
	preemptionDisabled = 1
	l.mutex.Lock()
}

func (l *noPreemptLock) Unlock() {
	l.mutex.Unlock()
	preemptionDisabled = 0
}
