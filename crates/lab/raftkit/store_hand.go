package raftkit

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Cluster provides the operations that depend on TinyKV's types. The builder adds an
// implementation to the tests.
type Cluster interface {
	// Start starts a store from its databases.
	Start(store uint64)
	// Disconnect removes a store from the network. The returned function stops the store and may
	// block.
	Disconnect(store uint64) (stop func())
	// ReplaceFilters replaces the tester's filters with one that calls Passes.
	ReplaceFilters()
	// RegionWith and RegionByID query the scheduler. They return nil if the region is unknown.
	RegionWith(key []byte) *Region
	RegionByID(id uint64) *Region
	AllocID() uint64
	// Schedule adds an operator for a peer to the scheduler: "add", "remove" or "transfer".
	Schedule(verb string, region, store, peer uint64)
	Send(request StoreRequest) StoreReply
}

// ClusterOf wraps the tester's own cluster. It is set before the TinyKV tests start.
var ClusterOf func(cluster any) Cluster

const (
	// stopWait is how long a crash waits for a store's goroutines, which may be stalled.
	stopWait = 500 * time.Millisecond
	// snapshotTime is the latency of a snapshot in interactive mode, long enough to be visible.
	snapshotTime = 200 * time.Millisecond
	// lossPercent is the message loss rate of an unreliable network, as in the course.
	lossPercent = 10
)

// storesByHand is the state of interactive mode for TinyKV.
type storesByHand struct {
	cluster      Cluster
	isCut        map[[2]int]bool // keyed by sending and receiving store
	isUnreliable bool
	isAfterTest  bool
	operations   int // the number of operations started
	messageOrders
}

var (
	// storeHand is nil while the tester is in control.
	storeHand *storesByHand
	// testCluster is the most recently started cluster.
	testCluster any
	// isRunning is the set of running stores, and isChanging of those that are starting or
	// stopping.
	isRunning, isChanging = map[int]bool{}, map[int]bool{}
)

// ClusterStarts is called before a cluster starts its stores.
func ClusterStarts(cluster any) { testCluster = cluster }

// StoresWanted returns the number of stores that the user requested.
func StoresWanted() int { return min(max(setting("RAFTKIT_SERVERS", 5), 1), serversMax) }

// StoresByHand puts a running cluster into interactive mode.
func StoresByHand(cluster any) {
	testCluster = cluster
	takeOverStores(false)
}

// takeOverStores hands the tester's stores over to the user. Partitions remain, but random message
// loss stops.
func takeOverStores(isAfterTest bool) {
	h := &storesByHand{cluster: ClusterOf(testCluster), isCut: map[[2]int]bool{},
		messageOrders: newMessageOrders(), isAfterTest: isAfterTest}
	for _, link := range cutLinks {
		h.isCut[link] = true
	}
	h.cluster.ReplaceFilters()
	storeHand = h
	for store := range storesMax {
		// The tester will not complete a power failure that is in progress.
		if left, fails := writesLeft[store]; fails && left == 0 {
			h.crash(store)
		} else {
			delete(writesLeft, store)
		}
	}
}

// executeInStores runs one user command against the TinyKV cluster.
func executeInStores(order string) {
	name, rest, _ := strings.Cut(order, " ")
	first, second, _ := strings.Cut(rest, " ")
	a, _ := strconv.Atoi(first)
	b, _ := strconv.Atoi(second)
	switch h := storeHand; {
	case name == "take-over" && h == nil && testCluster != nil:
		takeOverStores(true)
	case h == nil:
	case name == "operation":
		h.begin(rest)
	case name == "delay":
		delay = a
	case name == "unreliable":
		h.isUnreliable = a != 0
	case name == "cut" || name == "mend":
		h.setLink(a, b, name == "mend")
	case isMessageOrder(name):
		h.handle(name, a, b)
	case name == "crash":
		h.crash(a)
	case name == "restart":
		h.start(a)
	}
}

func (h *storesByHand) setLink(from, to int, isUp bool) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if way := [2]int{from, to}; h.isCut[way] == isUp {
		h.isCut[way] = !isUp
		showLink(from, to, isUp)
	}
}

// crash cuts the power of a store, so that it can no longer write or send.
func (h *storesByHand) crash(store int) {
	if !isRunning[store] || isChanging[store] {
		return
	}
	isChanging[store], writesLeft[store] = true, 0
	stop, ended := h.cluster.Disconnect(uint64(store)), make(chan struct{})
	go func() {
		defer close(ended)
		stop()
	}()
	go func() {
		select {
		case <-ended:
		case <-time.After(stopWait):
		}
		StoreStopped(uint64(store))
	}()
}

func (h *storesByHand) start(store int) {
	if hasStarted[store] && !isRunning[store] && !isChanging[store] {
		isChanging[store] = true
		PowerReturns(uint64(store))
		go h.cluster.Start(uint64(store))
	}
}

// tellStore traces that a store has started or stopped. Peer events are not enough, because a store
// may have no peers.
func tellStore(store int, isUp bool) {
	isRunning[store], isChanging[store] = isUp, false
	newLine().number("store", store).boolean("up", isUp).testLine().write()
}

// Passes reports whether a message between two stores gets through in interactive mode.
func Passes(from, to uint64) bool {
	h := storeHand
	isLost := h.isUnreliable && randomBelow(100) < lossPercent
	return !h.isCut[[2]int{int(from), int(to)}] && !isLost
}

// drops reports whether the user has dropped this message.
func (h *storesByHand) drops(call int) bool {
	if h == nil || !h.isDropped[call] {
		return false
	}
	delete(h.isDropped, call)
	return true
}

// setAside reports whether a message is held or postponed and, if so, delivers it later. Subsequent
// messages overtake it.
func (h *storesByHand) setAside(m Message, one sentMessage, deliver func() error) bool {
	if h == nil || !h.detains(one.call) {
		return false
	}
	// In the meantime, an equal message must not be mistaken for this one.
	inFlight[m] = slices.DeleteFunc(inFlight[m], func(other sentMessage) bool { return other == one })
	go func() {
		h.await(one.call)
		inFlight[m] = slices.Insert(inFlight[m], 0, one)
		_ = deliver()
	}()
	return true
}

// tellArrival traces when a message will arrive, so that the UI can animate it.
func (one sentMessage) tellArrival(m Message, arrival time.Time) {
	if sender := replicas[m.From]; one.call > 0 && !one.since.IsZero() && sender != nil {
		l := newLine().number("group", sender.region).number("rpc", one.call)
		l.number("takes", int(arrival.Sub(one.since).Microseconds())).write()
	}
}

// deliverSnapshot sends a snapshot over a separate connection, as real stores do.
func deliverSnapshot(m Message, one sentMessage, deliver func() error) {
	kitLock.Lock()
	defer kitLock.Unlock()
	one.tellArrival(m, time.Now().Add(snapshotTime))
	time.AfterFunc(snapshotTime, func() { _ = deliver() })
}
