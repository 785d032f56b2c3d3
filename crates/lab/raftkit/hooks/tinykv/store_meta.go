package tinykv

import (
	"raftkit/internal/callstack"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// A store's Raft worker writes storeMeta while its store worker reads it. Without the lock, Go can
// abort with "concurrent map read and map write". That never happens in WebAssembly, which has one
// thread, so the kit checks the lock instead.

// hasTracedRace is true once an unlocked write has been traced. One per run is enough.
var hasTracedRace bool

// BeforeStoreMetaWrite is called before a peer modifies its store's metadata.
func BeforeStoreMetaWrite(meta any) {
	lock, ok := meta.(interface {
		TryRLock() bool
		RUnlock()
	})
	if !ok || hasTracedRace || !lock.TryRLock() {
		return
	}
	lock.RUnlock()
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	hasTracedRace = true
	appendStoreFrame(trace.NewLine().AddInt("race", 1), callstack.Capture(1)).Write()
}
