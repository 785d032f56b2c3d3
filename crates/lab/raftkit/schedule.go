package raftkit

import (
	"math/rand/v2"
	"os"
	"runtime"
	"strconv"
	"time"
)

// These parameters control message delays and goroutine scheduling. The host passes them as
// environment variables.
var (
	// maxLatency is the maximum normal message latency, in microseconds. One in eight messages
	// takes 12 times as long, which reorders messages. If maxLatency is 0, the lab's reliable
	// network delivers instantly.
	maxLatency = intFromEnv("RAFTKIT_DELAY", 0)
	// maxExtraDelay is the maximum extra delay of a reply, in microseconds, which simulates a busy
	// machine. One in eight messages is delayed. For requests, the maximum is an eighth of this
	// value.
	maxExtraDelay = intFromEnv("RAFTKIT_LATE", 0)
	// yieldPercent is the probability, in percent, of yielding at a lock or request. If it is 0,
	// goroutines run in nearly the same order every time.
	yieldPercent = intFromEnv("RAFTKIT_SHUFFLE", 0)
	// maxPause is the maximum time that a goroutine sleeps when it yields, in microseconds. If it
	// is 0, no time passes between two critical sections.
	maxPause = intFromEnv("RAFTKIT_PAUSE", 0)

	rngState = rand.Uint64()
)

func init() { wakeYieldPercent = uint32(intFromEnv("RAFTKIT_WAKE", 50)) }

func intFromEnv(name string, fallback int) int {
	if n, err := strconv.Atoi(os.Getenv(name)); err == nil {
		return n
	}
	return fallback
}

// randomBelow returns a random number in [0, limit), using a generator that is independent of the
// student's code.
func randomBelow(limit int) int {
	rngState = rngState*6364136223846793005 + 1442695040888963407
	return int(rngState>>33) % limit
}

// simulateLatency sleeps for a random network latency on behalf of the given RPC. In interactive
// mode, it also traces the latency so that the UI can animate the message.
func simulateLatency(call int) {
	if maxLatency <= 0 {
		return
	}
	latency := randomLatency()
	if session != nil {
		kitLock.Lock()
		newLine().addInt("rpc", call).addInt("takes", int(latency.Microseconds())).write()
		kitLock.Unlock()
	}
	time.Sleep(latency)
}

// randomLatency returns a random latency for the next message.
func randomLatency() time.Duration {
	latency := maxLatency/4 + randomBelow(maxLatency*3/4+1)
	if randomBelow(8) == 0 {
		latency *= 12
	}
	return time.Duration(latency) * time.Microsecond
}

func sleepMicros(microseconds int) { time.Sleep(time.Duration(microseconds) * time.Microsecond) }

// MaybeYield randomly yields to other goroutines. It is called before a lock or a request, and
// after a service receives an apply message.
func MaybeYield() {
	switch {
	case yieldPercent <= 0 || randomBelow(100) >= yieldPercent:
	case maxPause > 0:
		sleepMicros(randomBelow(maxPause))
	default:
		runtime.Gosched()
	}
}

// StartCalled delays commands of at least longCommandLen bytes. The delay is one microsecond of
// virtual time per commandBytesPerMicrosecond bytes.
const longCommandLen, commandBytesPerMicrosecond = 1000, 100

// StartCalled is called before Start. It simulates the time that a test needs to build a long
// command. This lets timers that expired at the same time as the test's sleep fire before the entry
// is appended. Otherwise each of those timers would send the new entry again.
func StartCalled(command any) {
	if text, ok := command.(string); ok && len(text) >= longCommandLen {
		sleepMicros(len(text) / commandBytesPerMicrosecond)
	}
}

// GoroutineStarted is called when a goroutine starts. It simulates the scheduling delay of a busy
// machine.
func GoroutineStarted() {
	if maxPause > 0 && randomBelow(800) < yieldPercent {
		sleepMicros(randomBelow(maxPause * 12))
	}
	MaybeYield()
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
		hostSpin()
	}
	lastClockCheck = now
	runtime.Gosched() // yield even if reading the clock used up the time
}

// Discard is a no-op that replaces the print calls in GetState.
func Discard(...any) {}
