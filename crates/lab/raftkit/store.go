package raftkit

import (
	"bytes"
	"math/rand"
	"reflect"
	"runtime/debug"
)

// Work of a store takes time, in microseconds.
const (
	// requestTime is what a client needs for a request. Without it, a client that is sent away asks
	// a thousand times in a millisecond.
	requestTime = 1_000
	// staleEpochTime is what a client needs after EpochNotMatch. The course's client then repeats the
	// same request for five seconds, although it cannot succeed.
	staleEpochTime = 100_000
	// startTime is what the start of a store takes at most. Stores that start at the same moment
	// would tick in the same order forever.
	startTime = 50_000
)

// writeTime is what a write to a database takes, unless the schedule makes it quicker.
const writeTime = 10_000

// write is 0 if there are no stores.
var write int

// garbage is how many percent the heap may grow before Go collects its garbage. With the usual 100,
// this takes a third of all time. With 200, crowded runs need more than 100 MB.
const garbage = 130

// BeginStores is called at the start of a program with the tests of a TinyKV. In modules of an old
// Go, chance has a fixed start.
func BeginStores() {
	rand.Seed(int64(random))
	debug.SetGCPercent(garbage)
	write = setting("RAFTKIT_WRITE", writeTime)
	markPeerAssignments()
}

// repeatTime is what a write takes that changes nothing. Some stores save all states again and
// again, and with many regions they would do nothing else.
const repeatTime = 100

// WriteToDisk waits as long as a write to a disk. Others run meanwhile.
func WriteToDisk(isNew bool) {
	switch {
	case write == 0:
	case isNew:
		sleep(write)
	default:
		sleep(min(write, repeatTime))
	}
}

// ClientAsks is called when a client sends a request to a store.
func ClientAsks() {
	lookAtWorkers()
	sleep(requestTime)
	TesterWakes()
}

// Random is a number below a limit, for tests of the kit.
func Random(limit int) int { return randomBelow(limit) }

// StoreStarts is called before a store starts, and what it returns afterwards.
func StoreStarts(store uint64) (started func()) {
	isOfTester := storeHand == nil
	isChanging[int(store)] = true
	sleep(randomBelow(startTime))
	return func() {
		kitLock.Lock()
		tellStore(int(store), true)
		kitLock.Unlock()
		if isOfTester {
			TesterWakes()
		}
	}
}

// cutLinks are those between two stores that a filter cuts.
var cutLinks [][2]int

// Partition is called when a filter drops all messages between stores of these two groups.
func Partition(one, other []uint64) {
	kitLock.Lock()
	defer kitLock.Unlock()
	for _, a := range one {
		for _, b := range other {
			if a != b {
				cutLinks = append(cutLinks, [2]int{int(a), int(b)}, [2]int{int(b), int(a)})
			}
		}
	}
	tellLinks(false)
}

// FilterAdded is called for each other filter.
func FilterAdded(filter any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	of, _ := pointedTo(reflect.TypeOf(filter))
	newLine().text("net", of.Name()).boolean("on", true).testLine().write()
}

// FiltersCleared is called when all messages pass again.
func FiltersCleared() {
	kitLock.Lock()
	defer kitLock.Unlock()
	tellLinks(true)
	cutLinks = nil
}

func tellLinks(isUp bool) {
	for _, link := range cutLinks {
		line := newLine().key("link")
		append(pair(line, link[0], link[1]), ',').boolean("up", isUp).testLine().write()
	}
}

// asking has the numbers of the clients that wait for an answer. In the tests of a TinyKV, each
// goroutine is a client.
var asking = map[int]bool{}

// A Question is what a client has asked.
type Question struct {
	ask, client int
	written     *writtenKey // nil unless it changes what scans return
}

// scannedFamily is the column family that the tests use most, and the only one that they scan.
const scannedFamily = "default"

// StoreAsked is called when a client asks the stores.
func StoreAsked(call, family string, key []byte, values ...[]byte) Question {
	kitLock.Lock()
	client := 1
	for asking[client] {
		client++
	}
	asking[client] = true
	var written *writtenKey
	if family == scannedFamily && (call == "Put" || call == "Delete") {
		written = writeBegins(string(key), string(bytes.Join(values, nil)))
	}
	kitLock.Unlock()
	var all []any
	for _, value := range values {
		all = append(all, string(value))
	}
	return Question{Asked(client, call, judgedKey(family, key), all...), client, written}
}

// judgedKey is the name of a key in the history of requests.
func judgedKey(family string, key []byte) string {
	if family != scannedFamily {
		return family + ":" + string(key)
	}
	return string(key)
}

// StoreAnswered is called when the client has its answer.
func StoreAnswered(q Question, values ...[]byte) {
	kitLock.Lock()
	delete(asking, q.client)
	if q.written != nil {
		q.written.writeEnds()
	}
	kitLock.Unlock()
	var all []any
	for _, value := range values {
		all = append(all, string(value))
	}
	Answered(q.ask, all...)
}
