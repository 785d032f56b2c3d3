package tinykv

import (
	"slices"
	"strings"
	"time"

	"raftkit/internal/control"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// A Cluster provides the operations that depend on TinyKV's types. The builder adds an
// implementation to the tests.
type Cluster interface {
	// Start starts a store from its databases.
	Start(store uint64)
	// Disconnect removes a store from the network. The returned function stops the store and may
	// block.
	Disconnect(store uint64) (stop func())
	// ReplaceFilters replaces the tester's filters with one that calls AllowMessage.
	ReplaceFilters()
	// RegionByKey and RegionByID query the scheduler. They return nil if the region is unknown.
	RegionByKey(key []byte) *Region
	RegionByID(id uint64) *Region
	AllocID() uint64
	// Schedule submits an operator for the given peer to the scheduler. verb is "add", "remove" or
	// "transfer".
	Schedule(verb string, region, store, peer uint64)
	Send(request StoreRequest) StoreReply
}

// WrapCluster wraps the tester's own cluster. It is set before the TinyKV tests start.
var WrapCluster func(cluster any) Cluster

const (
	// stopTimeout is how long crashStore waits for a store's goroutines to exit. They may be
	// stalled and never exit.
	stopTimeout = 500 * time.Millisecond
	// snapshotLatency is the latency of a snapshot in interactive mode, long enough to be visible.
	snapshotLatency = 200 * time.Millisecond
	// lossPercent is the message loss rate of an unreliable network, as in the course.
	lossPercent = 10
)

// storeSession is the state of interactive mode for TinyKV.
type storeSession struct {
	cluster      Cluster
	isUnreliable bool
	isAfterTest  bool
	operations   int // the number of operations started
	// isChangeDone reports whether the latest membership change has taken effect. It may be nil.
	isChangeDone func() bool
	// latestOperators holds the latest operation on the scheduler for each region.
	latestOperators map[uint64]*operation
	control.Messages
}

var (
	// activeStoreSession is the active interactive session, or nil while the tester is in control.
	activeStoreSession *storeSession
	// testCluster is the most recently started cluster.
	testCluster any
	// isRunning is the set of running stores, and isChanging is the set of stores that are starting
	// or stopping.
	isRunning, isChanging = map[int]bool{}, map[int]bool{}
)

// ClusterStarting is called before a cluster starts its stores.
func ClusterStarting(cluster any) { testCluster = cluster }

// RequestedStoreCount returns the number of stores that the user requested.
func RequestedStoreCount() int { return control.RequestedServers() }

// RunStoresInteractive puts a running cluster into interactive mode.
func RunStoresInteractive(cluster any) {
	testCluster = cluster
	takeOverStores(false)
}

// takeOverStores hands the tester's stores over to the user. Partitions remain, but random message
// loss stops.
func takeOverStores(isAfterTest bool) {
	h := &storeSession{cluster: WrapCluster(testCluster), Messages: control.NewMessages(),
		isAfterTest: isAfterTest, latestOperators: map[uint64]*operation{}}
	for _, link := range cutLinks {
		h.IsCut[link] = true
	}
	h.cluster.ReplaceFilters()
	activeStoreSession = h
	for store := range maxStores {
		// The tester is now blocked and cannot complete a power failure. Crash the stores that have
		// already lost power, and cancel pending failures.
		if left, fails := writesLeft[store]; fails && left == 0 {
			h.crashStore(store)
		} else {
			delete(writesLeft, store)
		}
	}
}

// BlockIfTakenOver is called after the tester waits. It blocks the tester forever if the user has
// taken control of the cluster.
func BlockIfTakenOver() {
	if activeStoreSession != nil {
		select {}
	}
}

// ExecuteCommand runs one command against the cluster.
func ExecuteCommand(c control.Command) {
	switch h := activeStoreSession; {
	case control.IsGenerated && c.Name == "drop-kind":
		DroppedKind = c.First
	case c.Name == "take-over" && h == nil && testCluster != nil:
		takeOverStores(true)
	case h == nil:
	case control.IsGenerated && c.Name == "finish":
		control.EndRun(func() string { return h.awaitService(strings.Fields(c.Arguments)) })
	case control.IsGenerated && (c.Name == "crash" || c.Name == "restart"):
		shouldStop[c.First] = c.Name == "crash"
		go h.stopOrStart(c.First)
	case c.Name == "operation":
		h.startOperation(c.Arguments)
	case c.Name == "delay":
		sched.MaxLatency = c.First
	case c.Name == "unreliable":
		h.isUnreliable = c.First != 0
	case c.Name == "cut" || c.Name == "heal":
		h.setLinkState(c.First, c.Second, c.Name == "heal")
	case control.IsMessageCommand(c.Name):
		h.ApplyCommand(c.Name, c.First, c.Second)
	case c.Name == "crash":
		h.crashStore(c.First)
	case c.Name == "restart":
		h.startStore(c.First)
	}
}

func (h *storeSession) setLinkState(from, to int, isUp bool) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	link := control.Direction{From: from, To: to}
	if h.IsCut[link] == isUp {
		h.IsCut[link] = !isUp
		trace.WriteLink(from, to, isUp)
	}
}

// crashStore cuts the power of a store, so that it can no longer write or send.
func (h *storeSession) crashStore(store int) {
	if !isRunning[store] || isChanging[store] {
		return
	}
	isChanging[store] = true
	writesLeft[store] = 0
	stop := h.cluster.Disconnect(uint64(store))
	done := make(chan struct{})
	go func() {
		defer close(done)
		stop()
	}()
	go func() {
		select {
		case <-done:
		case <-time.After(stopTimeout):
		}
		StoreStopped(uint64(store))
	}()
}

func (h *storeSession) startStore(store int) {
	if hasStarted[store] && !isRunning[store] && !isChanging[store] {
		isChanging[store] = true
		RestorePower(uint64(store))
		go h.cluster.Start(uint64(store))
	}
}

// traceStoreStatus traces that a store has started or stopped. Peer events are not enough, because
// a store may have no peers.
func traceStoreStatus(store int, isUp bool) {
	isRunning[store] = isUp
	isChanging[store] = false
	trace.NewLine().AddInt("store", store).AddBool("up", isUp).AddTestLine().Write()
}

// AllowMessage reports whether a message between two stores gets through in interactive mode.
func AllowMessage(from, to uint64) bool {
	h := activeStoreSession
	isLost := h.isUnreliable && sched.RandomBelow(100) < lossPercent
	return !h.IsCut[control.Direction{From: int(from), To: int(to)}] && !isLost
}

// consumeDropRequest reports whether the user has dropped this message, and clears the flag.
func (h *storeSession) consumeDropRequest(call int) bool {
	if h == nil || !h.IsDropped[call] {
		return false
	}
	delete(h.IsDropped, call)
	return true
}

// deferIfDelayed schedules a message for later delivery if the user has held or delayed it, and
// reports whether it did so. Subsequent messages overtake the deferred one.
func (h *storeSession) deferIfDelayed(m Message, sent sentMessage, deliver func() error) bool {
	if h == nil || !h.IsDelayed(sent.call) {
		return false
	}
	// Stop tracking this message while it is delayed, so that an equal message is not mistaken for
	// it.
	inFlight[m] = slices.DeleteFunc(inFlight[m],
		func(other sentMessage) bool { return other == sent })
	go func() {
		h.WaitWhileDelayed(sent.call)
		inFlight[m] = slices.Insert(inFlight[m], 0, sent)
		_ = deliver()
	}()
	return true
}

// traceArrival traces when a message will arrive, so that the UI can animate it.
func (sent sentMessage) traceArrival(m Message, arrival time.Time) {
	if sender := replicas[m.From]; sent.call > 0 && !sent.since.IsZero() && sender != nil {
		l := trace.NewLine().AddInt("group", sender.region).AddInt("rpc", sent.call)
		l.AddInt("takes", int(arrival.Sub(sent.since).Microseconds())).Write()
	}
}

// deliverSnapshot delivers a snapshot after snapshotLatency without blocking other messages. This
// simulates the separate connection that real stores use for snapshots.
func deliverSnapshot(m Message, sent sentMessage, deliver func() error) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	sent.traceArrival(m, time.Now().Add(snapshotLatency))
	time.AfterFunc(snapshotLatency, func() { _ = deliver() })
}
