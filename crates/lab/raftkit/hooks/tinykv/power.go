package tinykv

import (
	"runtime"
	"slices"
	"time"

	"raftkit/internal/sched"
)

// maxWritesBeforeFailure is the maximum number of writes that a store completes before its power
// fails.
const maxWritesBeforeFailure = 6

// writesLeft holds the number of remaining writes for each store whose power is failing.
var writesLeft = map[int]int{}

// isDown is the set of stores that have lost power and not restarted yet. Clients must not contact
// them, because TinyKV's tester would abort.
var isDown = map[int]bool{}

// CutPower simulates a power failure of a store after a random number of writes, or after 100 ms at
// the latest. It blocks until the power has failed.
func CutPower(store uint64) {
	isDown[int(store)] = true
	writesLeft[int(store)] = 1 + sched.RandomBelow(maxWritesBeforeFailure)
	for range 100 {
		if writesLeft[int(store)] == 0 {
			return
		}
		time.Sleep(time.Millisecond)
	}
	writesLeft[int(store)] = 0
}

// RestorePower cancels a simulated power failure. It is called before the store restarts.
func RestorePower(store uint64) { delete(writesLeft, int(store)) }

// MarkStoreUp is called after a store has restarted.
func MarkStoreUp(store uint64) { delete(isDown, int(store)) }

// IsDown reports whether a store is down. If so, it sleeps briefly to keep the client from retrying
// in a busy loop.
func IsDown(store uint64) bool {
	if isDown[int(store)] {
		time.Sleep(20 * time.Millisecond)
	}
	return isDown[int(store)]
}

// ExitIfPoweredOff is called before each write. It exits the goroutine if the store has lost power.
func ExitIfPoweredOff(database any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	store, isKnown := stores[database]
	left, fails := writesLeft[store]
	switch {
	case !isKnown || !fails || isApplyingSnapshot(store):
	case left > 0:
		writesLeft[store]--
	default:
		runtime.Goexit()
	}
}

// isApplyingSnapshot reports whether a store is applying a snapshot. Power failures are deferred
// during that time, because TinyKV cannot recover from a partially applied snapshot. Also, the Raft
// worker would wait forever for the goroutine that writes the snapshot data.
func isApplyingSnapshot(store int) bool {
	return slices.ContainsFunc(allReplicas, func(r *replica) bool {
		return r.store == store && r.awaitsSnapshot()
	})
}

// hasPower reports whether a peer's store still has power, and so can send and receive messages.
func hasPower(peer uint64) bool {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	r := replicas[peer]
	if r == nil {
		return true
	}
	left, fails := writesLeft[r.store]
	return !fails || left > 0
}
