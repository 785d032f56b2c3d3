package raftkit

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Cluster does what needs the types of a TinyKV. The builder adds it to the tests.
type Cluster interface {
	// Start starts a store from its databases.
	Start(store uint64)
	// Disconnect takes a store out of the network. The result ends the store, and may block.
	Disconnect(store uint64) (stop func())
	// ReplaceFilters removes the tester's filters. From then on, the network asks Passes.
	ReplaceFilters()
	// RegionWith and RegionByID ask the scheduler. They give nil if it knows no such region.
	RegionWith(key []byte) *Region
	RegionByID(id uint64) *Region
	AllocID() uint64
	// Schedule gives the scheduler an operator for a peer: "add", "remove" or "transfer".
	Schedule(verb string, region, store, peer uint64)
	Send(request StoreRequest) StoreReply
}

// ClusterOf is set before the tests of a TinyKV begin. It gets the tester's own cluster.
var ClusterOf func(cluster any) Cluster

const (
	// stopWait is how long a crash waits for the goroutines of a store. One may stand still.
	stopWait = 500 * time.Millisecond
	// snapshotTime is how long a snapshot travels by hand, so that a person can see it.
	snapshotTime = 200 * time.Millisecond
	// lossPercent is how many of 100 messages an unreliable network loses, as in the course.
	lossPercent = 10
)

// storesByHand is what a person has changed in a TinyKV.
type storesByHand struct {
	cluster      Cluster
	isCut        map[[2]int]bool // by the stores that send and receive
	isUnreliable bool
	isAfterTest  bool
	operations   int // how many there were
	messageOrders
}

var (
	// storeHand is nil while the tester acts.
	storeHand *storesByHand
	// testCluster is the cluster that was started last.
	testCluster any
	// isRunning has the stores that have started, and isChanging those that start or stop now.
	isRunning, isChanging = map[int]bool{}, map[int]bool{}
)

// ClusterStarts is called before a cluster starts its stores.
func ClusterStarts(cluster any) { testCluster = cluster }

// StoresWanted is how many stores a person has asked for.
func StoresWanted() int { return min(max(setting("RAFTKIT_SERVERS", 5), 1), serversMax) }

// StoresByHand lets a person drive a cluster that has started.
func StoresByHand(cluster any) {
	testCluster = cluster
	takeOverStores(false)
}

// takeOverStores gives the stores of a tester to a person. Partitions stay, and random losses end.
func takeOverStores(isAfterTest bool) {
	h := &storesByHand{cluster: ClusterOf(testCluster), isCut: map[[2]int]bool{},
		messageOrders: newMessageOrders(), isAfterTest: isAfterTest}
	for _, link := range cutLinks {
		h.isCut[link] = true
	}
	h.cluster.ReplaceFilters()
	storeHand = h
	for store := range storesMax {
		// The tester does not finish a power failure that he has begun.
		if left, fails := writesLeft[store]; fails && left == 0 {
			h.crash(store)
		} else {
			delete(writesLeft, store)
		}
	}
}

// executeInStores carries out an order of a person.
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

// crash cuts the power of a store: it writes and sends nothing more.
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

// tellStore writes that a store has started or stopped. It may have no peers that tell it.
func tellStore(store int, isUp bool) {
	isRunning[store], isChanging[store] = isUp, false
	newLine().number("store", store).boolean("up", isUp).testLine().write()
}

// Passes tells whether a person lets a message go from one store to another.
func Passes(from, to uint64) bool {
	h := storeHand
	isLost := h.isUnreliable && randomBelow(100) < lossPercent
	return !h.isCut[[2]int{int(from), int(to)}] && !isLost
}

// drops tells whether a person has dropped this message.
func (h *storesByHand) drops(call int) bool {
	if h == nil || !h.isDropped[call] {
		return false
	}
	delete(h.isDropped, call)
	return true
}

// setAside delivers a held or postponed message later, and tells whether it is one. Those behind it
// overtake it.
func (h *storesByHand) setAside(m Message, one sentMessage, deliver func() error) bool {
	if h == nil || !h.detains(one.call) {
		return false
	}
	// Meanwhile an equal message must not be taken for this one.
	inFlight[m] = slices.DeleteFunc(inFlight[m], func(other sentMessage) bool { return other == one })
	go func() {
		h.await(one.call)
		inFlight[m] = slices.Insert(inFlight[m], 0, one)
		_ = deliver()
	}()
	return true
}

// tellArrival writes when a message will arrive. A person sees it on its way.
func (one sentMessage) tellArrival(m Message, arrival time.Time) {
	if sender := replicas[m.From]; one.call > 0 && !one.since.IsZero() && sender != nil {
		l := newLine().number("group", sender.region).number("rpc", one.call)
		l.number("takes", int(arrival.Sub(one.since).Microseconds())).write()
	}
}

// deliverSnapshot sends a snapshot over a connection of its own, as real stores do.
func deliverSnapshot(m Message, one sentMessage, deliver func() error) {
	kitLock.Lock()
	defer kitLock.Unlock()
	one.tellArrival(m, time.Now().Add(snapshotTime))
	time.AfterFunc(snapshotTime, func() { _ = deliver() })
}
