package raftkit

import (
	"sync"
	_ "unsafe" // for linkname
)

// The builder changes Go's scheduler in two places, which use these variables. With the scheduler
// as it is, nobody reads them, and there is no function goroutine.

// wake is how many of 100 times whoever wakes a goroutine lets it run before he goes on.
//
//go:linkname wake runtime.raftkitWake
var wake uint32

// isKept is 1 while no other goroutine may run.
//
//go:linkname isKept runtime.raftkitKept
var isKept uint32

// goroutine gives the number of the goroutine that runs.
//
//go:linkname goroutine runtime.raftkitGoroutine
var goroutine func() uint64

// kitLock protects the variables of this package, and keeps the processor. Otherwise another
// goroutine could run while the kit reads a server, and find the server's mutex open.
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
