package raftkit

import (
	"bytes"
	"math/rand"
	"reflect"
	"runtime/debug"
)

// Simulated durations, in microseconds.
const (
	// requestTime is the duration of a client request. Without it, a rejected client would retry a
	// thousand times per millisecond.
	requestTime = 1_000
	// staleEpochTime is a client's backoff after EpochNotMatch. The course's client retries the
	// same request for five seconds, although it cannot succeed.
	staleEpochTime = 100_000
	// startTime is the maximum startup time of a store. Stores that started simultaneously would
	// tick in the same order forever.
	startTime = 50_000
)

// writeTime is the default duration of a database write. A schedule can shorten it.
const writeTime = 10_000

// write is the duration of a database write in microseconds, or 0 if there are no stores.
var write int

// garbage is the GOGC percentage. With the default of 100, garbage collection takes a third of the
// run time. With 200, heavy runs need more than 100 MB.
const garbage = 130

// BeginStores is called at the start of a program that runs the TinyKV tests. It seeds math/rand,
// which has a fixed seed in modules that declare an old Go version.
func BeginStores() {
	rand.Seed(int64(random))
	debug.SetGCPercent(garbage)
	write = setting("RAFTKIT_WRITE", writeTime)
	markPeerAssignments()
}

// repeatTime is the duration of a write that changes nothing. Some solutions persist all state
// repeatedly, and with many regions they would have no time for anything else.
const repeatTime = 100

// WriteToDisk sleeps for the duration of a disk write. isNew is false if the write changes nothing.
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

// Random returns a random number in [0, limit), for the kit's own tests.
func Random(limit int) int { return randomBelow(limit) }

// StoreStarts is called before a store starts. The returned function must be called afterward.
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

// cutLinks lists the links between stores that a partition filter has cut.
var cutLinks [][2]int

// Partition is called when a filter starts dropping all messages between two groups of stores.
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

// FilterAdded is called when any filter other than a partition is added.
func FilterAdded(filter any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	of, _ := pointedTo(reflect.TypeOf(filter))
	newLine().text("net", of.Name()).boolean("on", true).testLine().write()
}

// FiltersCleared is called when all filters are removed.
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

// asking is the set of client IDs with a pending request. In the TinyKV tests, each goroutine is a
// client.
var asking = map[int]bool{}

// A Question is a pending client request.
type Question struct {
	ask, client int
	written     *writtenKey // nil unless the request affects scan results
}

// scannedFamily is the column family that the tests use most, and the only one that they scan.
const scannedFamily = "default"

// StoreAsked is called when a client starts a request to the cluster.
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

// judgedKey returns the name of a key in the client history.
func judgedKey(family string, key []byte) string {
	if family != scannedFamily {
		return family + ":" + string(key)
	}
	return string(key)
}

// StoreAnswered is called when the client receives its response.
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
