package tinykv

import (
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

const (
	// snapshotLatency is the latency of a snapshot in a generated run. Other messages overtake it.
	snapshotLatency = 200 * time.Millisecond
	// lossPercent is the message loss rate of an unreliable network, as in the course.
	lossPercent = 10
)

// storeSession is the TinyKV cluster of a generated run.
type storeSession struct {
	cluster      Cluster
	isUnreliable bool
	// isChangeDone reports whether the latest membership change has taken effect. It may be nil.
	isChangeDone func() bool
	// latestOperators holds the latest operation on the scheduler for each region.
	latestOperators map[uint64]*operation
	isCut           map[control.Direction]bool
}

var (
	// activeStoreSession is nil in the course's own tests.
	activeStoreSession *storeSession
	// isRunning is the set of running stores, and isChanging is the set of stores that are starting
	// or stopping.
	isRunning, isChanging = map[int]bool{}, map[int]bool{}
)

// RequestedStoreCount returns the number of stores that the plan requested.
func RequestedStoreCount() int { return control.RequestedServers() }

// StartGeneratedRun makes a running cluster follow the commands of a fault plan.
func StartGeneratedRun(cluster Cluster) {
	cluster.ReplaceFilters()
	activeStoreSession = &storeSession{cluster: cluster, isCut: map[control.Direction]bool{},
		latestOperators: map[uint64]*operation{}}
}

// IsGeneratedRun reports whether a TinyKV cluster follows a fault plan.
func IsGeneratedRun() bool { return activeStoreSession != nil }

// ExecuteCommand runs one command against the cluster.
func ExecuteCommand(c control.Command) {
	switch h := activeStoreSession; c.Name {
	case "drop-kind":
		droppedKind = c.First
	case "finish":
		control.EndRun(func() string { return h.awaitService(strings.Fields(c.Arguments)) })
	case "crash", "restart":
		shouldStop[c.First] = c.Name == "crash"
		go h.stopOrStart(c.First)
	case "operation":
		h.startOperation(c.Arguments)
	case "delay":
		sched.MaxLatency = c.First
	case "unreliable":
		h.isUnreliable = c.First != 0
	case "cut", "heal":
		h.setLinkState(c.First, c.Second, c.Name == "heal")
	}
}

func (h *storeSession) setLinkState(from, to int, isUp bool) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	link := control.Direction{From: from, To: to}
	if h.isCut[link] == isUp {
		h.isCut[link] = !isUp
		trace.WriteLink(from, to, isUp)
	}
}

func (h *storeSession) startStore(store int) {
	if hasStarted[store] && !isRunning[store] && !isChanging[store] {
		isChanging[store] = true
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

// AllowMessage reports whether a message between two stores gets through in a generated run.
func AllowMessage(from, to uint64) bool {
	h := activeStoreSession
	isLost := h.isUnreliable && sched.RandomBelow(100) < lossPercent
	return !h.isCut[control.Direction{From: int(from), To: int(to)}] && !isLost
}

// deliverSnapshot delivers a snapshot after snapshotLatency without blocking other messages. This
// simulates the separate connection that real stores use for snapshots.
func deliverSnapshot(deliver func() error) {
	time.AfterFunc(snapshotLatency, func() { _ = deliver() })
}
