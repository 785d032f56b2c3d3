package raftkit

import (
	"sync"
	_ "unsafe" // for linkname
)

// The builder patches Go's scheduler in two places to use these variables. With an unpatched
// scheduler, they have no effect and goroutine is nil.

// wake is the probability, in percent, that a goroutine yields after waking another.
//
//go:linkname wake runtime.raftkitWake
var wake uint32

// isKept is 1 while no other goroutine may run.
//
//go:linkname isKept runtime.raftkitKept
var isKept uint32

// goroutine returns the ID of the current goroutine.
//
//go:linkname goroutine runtime.raftkitGoroutine
var goroutine func() uint64

// kitLock guards this package's variables and disables preemption. Otherwise another goroutine
// could run while the kit reads a server, and find the server's mutex unlocked.
var kitLock processorLock

type processorLock struct{ mutex sync.Mutex }

func (l *processorLock) Lock() {
	isKept = 1
	l.mutex.Lock()
}

func (l *processorLock) Unlock() {
	l.mutex.Unlock()
	isKept = 0
}
