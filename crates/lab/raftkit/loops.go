package raftkit

import (
	"runtime"
	"time"

	"raftkit/internal/host"
	"raftkit/internal/sched"
)

// GoroutineStarted is called when a goroutine starts. It simulates the scheduling delay of a busy
// machine.
func GoroutineStarted() {
	if sched.MaxPause > 0 && sched.RandomBelow(800) < sched.YieldPercent {
		sched.SleepMicros(sched.RandomBelow(sched.MaxPause * 12))
	}
	sched.MaybeYield()
}

const (
	// iterationsPerClockCheck is the number of loop iterations between clock checks.
	iterationsPerClockCheck = 256
	// spinThreshold is the busy-wait threshold. A loop is considered to be spinning if less time
	// than this passes between two clock checks.
	spinThreshold = 200 * time.Microsecond
)

var (
	loopIterations int
	lastClockCheck time.Time
)

// OnLoopIteration is called in each iteration of a loop that may busy-wait. On a real machine,
// other CPUs would make progress in the meantime. Here the host has to advance the clock.
func OnLoopIteration() {
	loopIterations++
	if loopIterations%iterationsPerClockCheck != 0 {
		return
	}
	now := time.Now()
	if now.Sub(lastClockCheck) < spinThreshold {
		host.Spin()
	}
	lastClockCheck = now
	runtime.Gosched() // yield even if reading the clock used up the time
}
