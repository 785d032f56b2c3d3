package raftkit

import (
	"math/rand/v2"
	"os"
	"runtime"
	"strconv"
	"time"
)

// What a schedule can change. The host sets it in the environment.
var (
	// delay is how many microseconds a message travels at most. One message of eight takes up to 12
	// times as long, so others overtake it. Without a delay, the lab's reliable network takes no
	// time.
	delay = setting("RAFTKIT_DELAY", 0)
	// late is how many microseconds a reply can be late: one of eight is. One request of eight leaves
	// late, too, by an eighth of this time. Both happen on a busy machine.
	late = setting("RAFTKIT_LATE", 0)
	// shuffle is at how many of 100 locks and requests another goroutine goes first. Without it,
	// goroutines run in nearly the same order each time.
	shuffle = setting("RAFTKIT_SHUFFLE", 0)
	// pause is how many microseconds a goroutine waits at most when another one goes first. Without
	// it, everything between two locks happens at one moment.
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

// randomBelow does not share its numbers with the student's code.
func randomBelow(limit int) int {
	random = random*6364136223846793005 + 1442695040888963407
	return int(random>>33) % limit
}

// travel takes as long as a message of this request. A person sees it on its way, so he must know
// when it will arrive.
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

// delayNow is how long the next message travels.
func delayNow() time.Duration {
	way := delay/4 + randomBelow(delay*3/4+1)
	if randomBelow(8) == 0 {
		way *= 12
	}
	return time.Duration(way) * time.Microsecond
}

// delaySome waits for one message of eight.
func delaySome(microseconds int) {
	if microseconds > 0 && randomBelow(8) == 0 {
		sleep(randomBelow(microseconds))
	}
}

func sleep(microseconds int) { time.Sleep(time.Duration(microseconds) * time.Microsecond) }

// Shuffle is called before a lock or a request, and when a service has taken a message. Sometimes
// it lets others go first.
func Shuffle() {
	switch {
	case shuffle <= 0 || randomBelow(100) >= shuffle:
	case pause > 0:
		sleep(randomBelow(pause))
	default:
		runtime.Gosched()
	}
}

// A test makes a text of at least longCommand bytes at so many bytes a microsecond.
const longCommand, commandBytesPerMicrosecond = 1000, 100

// StartCalled is called before Start. A test needs time to make a long command, and servers whose
// timers ended with its sleep go on meanwhile. Otherwise each such timer would find the new entry,
// and send it once more.
func StartCalled(command any) {
	if text, ok := command.(string); ok && len(text) >= longCommand {
		sleep(len(text) / commandBytesPerMicrosecond)
	}
}

// GoroutineBegins is called when a goroutine begins. On a busy machine, it can wait for long.
func GoroutineBegins() {
	if pause > 0 && randomBelow(800) < shuffle {
		sleep(randomBelow(pause * 12))
	}
	Shuffle()
}

const (
	// turnsPerLook is how many turns of loops pass between two looks at the clock.
	turnsPerLook = 256
	// spinTime is how much time these turns take at least if one of them sleeps.
	spinTime = 200 * time.Microsecond
)

var (
	turns    int
	lastTurn time.Time
)

// LoopTurned is called in each turn of a loop that may wait for others without sleeping. On a real
// machine, another processor works meanwhile. Here the host must let time pass.
func LoopTurned() {
	if turns++; turns%turnsPerLook != 0 {
		return
	}
	now := time.Now()
	if now.Sub(lastTurn) < spinTime {
		hostSpin()
	}
	lastTurn = now
	runtime.Gosched() // also if looks at the clock have taken the time
}

// Nothing stands where GetState prints.
func Nothing(...any) {}
