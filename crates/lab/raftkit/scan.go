package raftkit

import (
	"slices"
	"strings"
)

// Most reads of TinyKV's tests are scans, and each one returns hundreds of values without their
// keys. So the trace tells only of a scan that lacks a value, as a read of this key.

// A writtenKey is a key that clients have written, in the column family that the tests scan.
type writtenKey struct {
	key, value string // a deleted key has no value
	open       int    // how many writes have no answer yet
	isCertain  bool   // false if the newest writes overlapped
	answered   int    // how many writes of all keys had an answer after the newest one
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

// ScanBegins is called before a client scans, and what it returns with the values.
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

// missingKey finds a key in a range with a value that is not among those of a scan. Only keys count
// that nobody has written since the scan began.
func missingKey(from, to string, before int, values [][]byte) (key string, isMissing bool) {
	kitLock.Lock()
	defer kitLock.Unlock()
	first, _ := placeOfKey(from)
	next := 0 // values come in the order of their keys
	for _, w := range writtenKeys[first:] {
		if w.key >= to {
			break // also without an end: the course's tester then reads only a part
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
