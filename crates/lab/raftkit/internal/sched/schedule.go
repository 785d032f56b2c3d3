package sched

import (
	"math/rand/v2"
	"runtime"
	"time"

	"raftkit/internal/host"
)

// These parameters control message delays and goroutine scheduling. The host passes them as
// environment variables.
var (
	// MaxLatency is the maximum normal message latency, in microseconds. One in eight messages
	// takes 12 times as long, which reorders messages. If MaxLatency is 0, the lab's reliable
	// network delivers instantly.
	MaxLatency = host.IntFromEnv("RAFTKIT_DELAY", 0)
	// MaxExtraDelay is the maximum extra delay of a reply, in microseconds, which simulates a busy
	// machine. One in eight messages is delayed. For requests, the maximum is an eighth of this
	// value.
	MaxExtraDelay = host.IntFromEnv("RAFTKIT_LATE", 0)
	// YieldPercent is the probability, in percent, of yielding at a lock or request. If it is 0,
	// goroutines run in nearly the same order every time.
	YieldPercent = host.IntFromEnv("RAFTKIT_SHUFFLE", 0)
	// MaxPause is the maximum time that a goroutine sleeps when it yields, in microseconds. If it
	// is 0, no time passes between two critical sections.
	MaxPause = host.IntFromEnv("RAFTKIT_PAUSE", 0)

	RNGState = rand.Uint64()
)

func init() { wakeYieldPercent = uint32(host.IntFromEnv("RAFTKIT_WAKE", 50)) }

// RandomBelow returns a random number in [0, limit), using a generator that is independent of the
// student's code.
func RandomBelow(limit int) int {
	RNGState = RNGState*6364136223846793005 + 1442695040888963407
	return int(RNGState>>33) % limit
}

// RandomLatency returns a random latency for the next message.
func RandomLatency() time.Duration {
	latency := MaxLatency/4 + RandomBelow(MaxLatency*3/4+1)
	if RandomBelow(8) == 0 {
		latency *= 12
	}
	return time.Duration(latency) * time.Microsecond
}

// SleepMicros sleeps for a number of microseconds.
func SleepMicros(microseconds int) { time.Sleep(time.Duration(microseconds) * time.Microsecond) }

// MaybeYield randomly yields to other goroutines. It is called before a lock or a request, and
// after a service receives an apply message.
func MaybeYield() {
	switch {
	case YieldPercent <= 0 || RandomBelow(100) >= YieldPercent:
	case MaxPause > 0:
		SleepMicros(RandomBelow(MaxPause))
	default:
		runtime.Gosched()
	}
}
