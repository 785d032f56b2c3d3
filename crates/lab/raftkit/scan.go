package raftkit

import (
	"slices"
	"strings"
)

// Most reads in TinyKV's tests are scans, each of which returns hundreds of values without their
// keys. A scan is therefore traced only if it misses a value, and then as a read of that key.

// A writtenKey is a key that clients have written in the column family that the tests scan.
type writtenKey struct {
	key, value string // value is empty for a deleted key
	open       int    // the number of pending writes
	isCertain  bool   // false if the latest writes overlapped
	answered   int    // answeredWrites when the latest write completed
}

var (
	// writtenKeys is sorted by key.
	writtenKeys    []*writtenKey
	answeredWrites int
)

func placeOfKey(key string) (at int, isThere bool) {
	return slices.BinarySearchFunc(writtenKeys, key, func(one *writtenKey, key string) int {
		return strings.Compare(one.key, key)
	})
}

func writeBegins(key, value string) *writtenKey {
	at, isThere := placeOfKey(key)
	if !isThere {
		writtenKeys = slices.Insert(writtenKeys, at, &writtenKey{key: key})
	}
	w := writtenKeys[at]
	w.value, w.isCertain = value, w.open == 0
	w.open++
	return w
}

func (w *writtenKey) writeEnds() {
	answeredWrites++
	w.open, w.answered = w.open-1, answeredWrites
}

// ScanBegins is called before a client scans. The returned function must be called with the result.
func ScanBegins(start, end []byte) (ends func(values [][]byte)) {
	kitLock.Lock()
	defer kitLock.Unlock()
	from, to, before := string(start), string(end), answeredWrites
	return func(values [][]byte) {
		if key, isMissing := missingKey(from, to, before, values); isMissing {
			StoreAnswered(StoreAsked("Scan", scannedFamily, []byte(key)))
		}
	}
}

// missingKey finds a key in the range whose value is missing from a scan's result. It ignores keys
// that have been written since the scan started.
func missingKey(from, to string, before int, values [][]byte) (key string, isMissing bool) {
	kitLock.Lock()
	defer kitLock.Unlock()
	first, _ := placeOfKey(from)
	next := 0 // values are sorted by key
	for _, w := range writtenKeys[first:] {
		if w.key >= to {
			break // even if to is empty: the tester then reads only part of the range
		}
		if w.value == "" || !w.isCertain || w.open > 0 || w.answered > before {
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
