package tinykv

import (
	"bytes"
	"math/rand"
	"reflect"
	"runtime/debug"

	"raftkit/hooks/clients"
	"raftkit/internal/control"
	"raftkit/internal/host"
	"raftkit/internal/inspect"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// Simulated durations, in microseconds.
const (
	// requestLatency is the duration of a client request. Without it, a client would retry a
	// rejected request a thousand times per millisecond.
	requestLatency = 1_000
	// staleEpochBackoff is a client's backoff after EpochNotMatch. A backoff is needed because the
	// course's client retries the same request for five seconds, although it cannot succeed.
	staleEpochBackoff = 100_000
	// maxStartupDelay is the maximum startup time of a store. Without a random delay, the stores
	// would start simultaneously and always tick in the same order.
	maxStartupDelay = 50_000
)

// defaultWriteLatency is the default duration of a database write. The RAFTKIT_WRITE environment
// variable overrides it.
const defaultWriteLatency = 10_000

// writeLatency is the duration of a database write in microseconds, or 0 if there are no stores.
var writeLatency int

// gcPercent is the GOGC percentage. With the default of 100, garbage collection takes a third of
// the run time. With 200, the most demanding tests need more than 100 MB.
const gcPercent = 130

// Init is called at the start of a program that runs the TinyKV tests. It seeds math/rand,
// which has a fixed seed in modules that declare an old Go version.
func Init() {
	rand.Seed(int64(sched.RNGState))
	debug.SetGCPercent(gcPercent)
	writeLatency = host.IntFromEnv("RAFTKIT_WRITE", defaultWriteLatency)
	computePeerAssignmentParts()
}

// noopWriteLatency is the duration of a write that changes nothing. It is short because some
// solutions repeatedly persist unchanged state. With many regions, full-length writes would
// saturate the store.
const noopWriteLatency = 100

// SimulateDiskWrite sleeps for the duration of a disk write. isNew is false if the write changes
// nothing.
func SimulateDiskWrite(isNew bool) {
	switch {
	case writeLatency == 0:
	case isNew:
		sched.SleepMicros(writeLatency)
	default:
		sched.SleepMicros(min(writeLatency, noopWriteLatency))
	}
}

// BeforeStoreRequest is called when a client sends a request to a store.
func BeforeStoreRequest() {
	checkStalledWorkers()
	sched.SleepMicros(requestLatency)
}

// Random returns a random number in [0, limit), for use by the tests that the kit adds to TinyKV.
func Random(limit int) int { return sched.RandomBelow(limit) }

// StoreStarting is called before a store starts. The returned function must be called once the
// store has started.
func StoreStarting(store uint64) (started func()) {
	isChanging[int(store)] = true
	sched.SleepMicros(sched.RandomBelow(maxStartupDelay))
	return func() {
		sched.KitLock.Lock()
		traceStoreStatus(int(store), true)
		sched.KitLock.Unlock()
	}
}

// cutLinks lists the links between stores that a partition filter has cut.
var cutLinks []control.Direction

// Partition is called when a filter starts dropping all messages between two groups of stores.
func Partition(left, right []uint64) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	for _, a := range left {
		for _, b := range right {
			if a != b {
				cutLinks = append(cutLinks,
					control.Direction{From: int(a), To: int(b)},
					control.Direction{From: int(b), To: int(a)})
			}
		}
	}
	traceCutLinks(false)
}

// FilterAdded is called when a test adds a network filter other than a partition.
func FilterAdded(filter any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	filterType, _ := inspect.DerefType(reflect.TypeOf(filter))
	trace.NewLine().AddText("net", filterType.Name()).AddBool("on", true).AddTestLine().Write()
}

// FiltersCleared is called when a test removes all network filters.
func FiltersCleared() {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	traceCutLinks(true)
	cutLinks = nil
}

func traceCutLinks(isUp bool) {
	for _, link := range cutLinks {
		trace.WriteLink(link.From, link.To, isUp)
	}
}

// busyClients is the set of client IDs with a pending request. In the TinyKV tests, each goroutine
// is a client.
var busyClients = map[int]bool{}

// A PendingStoreRequest identifies a TinyKV client request that has not finished yet.
type PendingStoreRequest struct {
	id, client int
	written    *writtenKey // nil unless the request affects scan results
}

// defaultColumnFamily is the column family that the tests use most, and the only one that they
// scan.
const defaultColumnFamily = "default"

// StoreRequestStarted is called when a client starts a request to the cluster.
func StoreRequestStarted(call, family string, key []byte, values ...[]byte) PendingStoreRequest {
	sched.KitLock.Lock()
	client := 1
	for busyClients[client] {
		client++
	}
	busyClients[client] = true
	var written *writtenKey
	if family == defaultColumnFamily && (call == "Put" || call == "Delete") {
		written = recordWriteStart(string(key), string(bytes.Join(values, nil)))
	}
	sched.KitLock.Unlock()
	id := clients.RequestStarted(client, call, clientHistoryKey(family, key), asStrings(values)...)
	return PendingStoreRequest{id, client, written}
}

func asStrings(values [][]byte) (all []any) {
	for _, value := range values {
		all = append(all, string(value))
	}
	return all
}

// clientHistoryKey returns the name of a key in the client history.
func clientHistoryKey(family string, key []byte) string {
	if family != defaultColumnFamily {
		return family + ":" + string(key)
	}
	return string(key)
}

// StoreRequestFinished is called when the client receives its response.
func StoreRequestFinished(q PendingStoreRequest, values ...[]byte) {
	sched.KitLock.Lock()
	delete(busyClients, q.client)
	if q.written != nil {
		q.written.recordWriteEnd()
	}
	sched.KitLock.Unlock()
	clients.RequestFinished(q.id, asStrings(values)...)
}
