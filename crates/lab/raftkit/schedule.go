package raftkit

import (
	"math/rand/v2"
	"os"
	"runtime"
	"strconv"
	"time"
)

// Schedule parameters, which the host passes as environment variables.
var (
	// delay is the maximum normal message latency, in microseconds. One in eight messages takes 12
	// times as long, which reorders messages. With a delay of 0, the lab's reliable network
	// delivers instantly.
	delay = setting("RAFTKIT_DELAY", 0)
	// late is the maximum extra delay of one in eight replies, in microseconds. One in eight
	// requests is also delayed, by up to an eighth of this time. Both simulate a busy machine.
	late = setting("RAFTKIT_LATE", 0)
	// shuffle is the probability, in percent, of yielding at a lock or request. Without it,
	// goroutines run in nearly the same order every time.
	shuffle = setting("RAFTKIT_SHUFFLE", 0)
	// pause is the maximum time that a goroutine sleeps when it yields, in microseconds. Without
	// it, no time passes between two critical sections.
	pause = setting("RAFTKIT_PAUSE", 0)

	random = rand.Uint64()
)

func init() { wake = uint32(setting("RAFTKIT_WAKE", 50)) }

func setting(name string, otherwise int) int {
	if n, err := strconv.Atoi(os.Getenv(name)); err == nil {
		return n
	}
	return otherwise
}

// randomBelow returns a random number in [0, limit), from a generator that the student's code does
// not share.
func randomBelow(limit int) int {
	random = random*6364136223846793005 + 1442695040888963407
	return int(random>>33) % limit
}

// travel sleeps for the latency of one message of this call. In interactive mode, it also traces
// the latency so that the UI can animate the message.
func travel(call int) {
	if delay <= 0 {
		return
	}
	way := delayNow()
	if hand != nil {
		kitLock.Lock()
		newLine().number("rpc", call).number("takes", int(way.Microseconds())).write()
		kitLock.Unlock()
	}
	time.Sleep(way)
}

// delayNow returns a random latency for the next message.
func delayNow() time.Duration {
	way := delay/4 + randomBelow(delay*3/4+1)
	if randomBelow(8) == 0 {
		way *= 12
	}
	return time.Duration(way) * time.Microsecond
}

// delaySome sleeps for up to the given time in one out of eight calls.
func delaySome(microseconds int) {
	if microseconds > 0 && randomBelow(8) == 0 {
		sleep(randomBelow(microseconds))
	}
}

func sleep(microseconds int) { time.Sleep(time.Duration(microseconds) * time.Microsecond) }

// Shuffle randomly yields to other goroutines. It is called before a lock or a request, and after a
// service receives an apply message.
func Shuffle() {
	switch {
	case shuffle <= 0 || randomBelow(100) >= shuffle:
	case pause > 0:
		sleep(randomBelow(pause))
	default:
		runtime.Gosched()
	}
}

// Building a command of at least longCommand bytes takes virtual time, at this rate.
const longCommand, commandBytesPerMicrosecond = 1000, 100

// StartCalled is called before Start. It simulates the time that a test needs to build a long
// command, so that servers whose timers expired along with the test's sleep run first. Otherwise
// each of those timers would find the new entry and send it again.
func StartCalled(command any) {
	if text, ok := command.(string); ok && len(text) >= longCommand {
		sleep(len(text) / commandBytesPerMicrosecond)
	}
}

// GoroutineBegins is called when a goroutine starts. It simulates the scheduling delay of a busy
// machine.
func GoroutineBegins() {
	if pause > 0 && randomBelow(800) < shuffle {
		sleep(randomBelow(pause * 12))
	}
	Shuffle()
}

const (
	// turnsPerLook is the number of loop iterations between clock checks.
	turnsPerLook = 256
	// spinTime is the minimum duration of those iterations if any of them sleeps.
	spinTime = 200 * time.Microsecond
)

var (
	turns    int
	lastTurn time.Time
)

// LoopTurned is called in each iteration of a loop that may busy-wait. On a real machine, other
// CPUs would make progress in the meantime. Here the host has to advance the clock.
func LoopTurned() {
	if turns++; turns%turnsPerLook != 0 {
		return
	}
	now := time.Now()
	if now.Sub(lastTurn) < spinTime {
		hostSpin()
	}
	lastTurn = now
	runtime.Gosched() // yield even if reading the clock used up the time
}

// Nothing is a no-op that replaces the print calls in GetState.
func Nothing(...any) {}
