package raftkit

import (
	"runtime"
	"slices"
	"time"
)

// writesMax is how many writes a store makes at most before its power fails.
const writesMax = 6

// writesLeft has the stores whose power fails, and how many writes each may still make.
var writesLeft = map[int]int{}

// isDown has the stores that clients cannot ask. The course ends the program if one does.
var isDown = map[int]bool{}

// PowerFails cuts the power of a store between two writes. If it writes nothing, this is soon.
func PowerFails(store uint64) {
	isDown[int(store)] = true
	writesLeft[int(store)] = 1 + randomBelow(writesMax)
	for range 100 {
		if writesLeft[int(store)] == 0 {
			return
		}
		time.Sleep(time.Millisecond)
	}
	writesLeft[int(store)] = 0
}

// PowerReturns is called before the store starts again.
func PowerReturns(store uint64) { delete(writesLeft, int(store)) }

// StoreAnswers is called when it has started.
func StoreAnswers(store uint64) { delete(isDown, int(store)) }

// IsDown tells whether a client asks in vain. This takes a while.
func IsDown(store uint64) bool {
	if isDown[int(store)] {
		time.Sleep(20 * time.Millisecond)
	}
	return isDown[int(store)]
}

// NeedsPower is called before each write. Without power, the goroutine ends here.
func NeedsPower(database any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	store, isKnown := stores[database]
	left, fails := writesLeft[store]
	switch {
	case !isKnown || !fails || awaitsSnapshot(store):
	case left > 0:
		writesLeft[store]--
	default:
		runtime.Goexit()
	}
}

// awaitsSnapshot tells whether a store replaces a region by a snapshot. In the course's design, no
// store can restart from a part of that. Also, its worker waits until another goroutine has written
// the data, so the store could never stop if that one ended.
func awaitsSnapshot(store int) bool {
	return slices.ContainsFunc(made, func(r *replica) bool {
		return r.store == store && r.peer != nil && r.peer.awaitsSnapshot
	})
}

// hasPower tells whether the store of a peer can send and receive.
func hasPower(peer uint64) bool {
	kitLock.Lock()
	defer kitLock.Unlock()
	r := replicas[peer]
	if r == nil {
		return true
	}
	left, fails := writesLeft[r.store]
	return !fails || left > 0
}
