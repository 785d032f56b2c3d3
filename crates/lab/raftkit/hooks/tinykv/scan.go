package tinykv

import (
	"slices"
	"strings"

	"raftkit/internal/sched"
)

// Most reads in TinyKV's tests are scans, each of which returns hundreds of values without their
// keys. A scan is therefore traced only if a value is missing from its result. It is then traced as
// a read of the missing key.

// A writtenKey is a key that clients have written in the column family that the tests scan.
type writtenKey struct {
	key, value  string // value is empty for a deleted key
	pending     int    // the number of pending writes
	isCertain   bool   // false if the latest writes overlapped
	completedAt int    // completedWrites when the latest write completed
}

var (
	// writtenKeys is sorted by key.
	writtenKeys     []*writtenKey
	completedWrites int
)

func searchWrittenKeys(key string) (at int, found bool) {
	return slices.BinarySearchFunc(writtenKeys, key, func(w *writtenKey, key string) int {
		return strings.Compare(w.key, key)
	})
}

func recordWriteStart(key, value string) *writtenKey {
	at, found := searchWrittenKeys(key)
	if !found {
		writtenKeys = slices.Insert(writtenKeys, at, &writtenKey{key: key})
	}
	w := writtenKeys[at]
	w.value = value
	w.isCertain = w.pending == 0
	w.pending++
	return w
}

func (w *writtenKey) recordWriteEnd() {
	completedWrites++
	w.pending--
	w.completedAt = completedWrites
}

// ScanStarted is called before a client scans. The returned function must be called with the
// result.
func ScanStarted(start, end []byte) (finish func(values [][]byte)) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	from, to := string(start), string(end)
	before := completedWrites
	return func(values [][]byte) {
		if key, isMissing := findMissingKey(from, to, before, values); isMissing {
			StoreRequestFinished(StoreRequestStarted("Scan", defaultColumnFamily, []byte(key)))
		}
	}
}

// findMissingKey finds a key in [from, to) whose value is missing from a scan's result. It ignores
// keys that have been written since the scan started.
func findMissingKey(from, to string, before int, values [][]byte) (key string, isMissing bool) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	first, _ := searchWrittenKeys(from)
	next := 0 // values are sorted by key
	for _, w := range writtenKeys[first:] {
		if w.key >= to {
			break // even if to is empty: the tester then reads only part of the range
		}
		if w.value == "" || !w.isCertain || w.pending > 0 || w.completedAt > before {
			continue
		}
		isValue := func(value []byte) bool { return string(value) == w.value }
		if found := slices.IndexFunc(values[next:], isValue); found >= 0 {
			next += found + 1
		} else if !slices.ContainsFunc(values, isValue) {
			return w.key, true
		}
	}
	return "", false
}
