package tinykv

import (
	"sync"
	"testing"
)

func TestStoreMetaWriteNeedsWriteLock(t *testing.T) {
	defer func() { hasTracedRace = false }()
	var locked, readLocked, unlocked sync.RWMutex
	locked.Lock()
	readLocked.RLock()
	for meta, isRace := range map[any]bool{
		&locked: false, &readLocked: true, &unlocked: true, "an edition without a lock": false,
	} {
		hasTracedRace = false
		if BeforeStoreMetaWrite(meta); hasTracedRace != isRace {
			t.Errorf("%v: race should be %t", meta, isRace)
		}
	}
	if !unlocked.TryLock() {
		t.Error("the check kept the lock")
	}
}
