package tinykv

import (
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// maxStores is the number of stores that the trace can distinguish. A reader computes the store ID as
// replica.number modulo maxStores.
const maxStores = 16

// A replica is a peer's identity in the trace. A restarted store creates new Raft instances for the
// same replicas.
type replica struct {
	region, store int
	// number is the store ID, plus maxStores for each earlier peer of the region on this store. A
	// new peer has a different ID and inherits none of its predecessor's votes or entries.
	number      int
	incarnation int
	isRunning   bool
	// isRemoved is true once the peer has been removed from its region.
	isRemoved bool
	// isUninitialized is true if a message created the peer, and it has no region yet.
	isUninitialized bool
	// unsavedRange is the range of a region that a split has created but not persisted, or nil.
	unsavedRange *keyRange
	peer         *Peer // its latest Raft instance, once that has reported a state
	disk         savedPeer
	sent         int // messages sent since its last tick
}

// A storeRegion identifies the place of a region on a store.
type storeRegion struct{ store, region int }

var (
	// replicas indexes the replicas by peer ID.
	replicas = map[uint64]*replica{}
	// allReplicas lists all replicas in order of creation.
	allReplicas []*replica
	// latestReplicas holds the most recently started replica for each store and region.
	latestReplicas = map[storeRegion]*replica{}
)

// isLeader reports whether the replica is running and was leader in its last traced state.
func (r *replica) isLeader() bool {
	return r.isRunning && !r.isRemoved && r.peer != nil && r.peer.traced.IsLeader
}

func (r *replica) awaitsSnapshot() bool { return r.peer != nil && r.peer.awaitsSnapshot }

// hasEntriesToApply reports whether the replica may be writing the data of entries or a snapshot.
func (r *replica) hasEntriesToApply() bool {
	return r.isRunning && !r.isRemoved && r.peer != nil && r.peer.Commit() > r.disk.applied
}

// hasStarted is the set of stores that have created a peer.
var hasStarted = map[int]bool{}

// RegisterPeer is called for each peer listed in a region, before the peer is created.
func RegisterPeer(region, store, peer uint64) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if replicas[peer] == nil {
		addReplica(region, store, peer)
	}
}

func addReplica(region, store, peer uint64) {
	r := &replica{region: int(region), store: int(store), number: int(store)}
	for _, other := range allReplicas {
		if other.region == r.region && other.store == r.store {
			r.number += maxStores
		}
	}
	replicas[peer] = r
	allReplicas = append(allReplicas, r)
}

// PeerCreated is called when a store creates a peer. saved is the encoded region metadata. members
// is the number of peers in the region, or 0 if the peer is uninitialized.
func PeerCreated(region, store, peer uint64, members int, saved []byte) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if r := replicas[peer]; r == nil || r.isRemoved {
		// Some tests re-add a peer with its old ID.
		addReplica(region, store, peer)
	} else if r.store != int(store) {
		// TestBasicConfChange3B reuses a peer ID on another store while the old peer may still be
		// running, so trace the ID as shared. This only applies to uninitialized peers. An
		// initialized peer comes from a split, where a duplicate ID means that the stores disagree.
		if members == 0 {
			trace.NewLine().AddInt("group", int(region)).AddInt("shared", int(peer)).Write()
		}
		addReplica(region, store, peer)
	}
	r := replicas[peer]
	trace.LastIncarnation++
	r.incarnation = trace.LastIncarnation
	r.isRunning = true
	r.peer = nil
	r.isUninitialized = members == 0
	r.unsavedRange = nil
	latestReplicas[storeRegion{r.store, r.region}] = r
	r.newTraceLine("start").AddInt("incarnation", r.incarnation).AddInt("of", members).
		AddTestLine().Write()
	if members > 0 && !hasStarted[r.store] {
		// This region existed before the store first started, so trace it now. Later regions are
		// traced when they are persisted.
		r.recordSavedRegion(saved, 0)
	} else if members > 0 && len(r.disk.region) == 0 {
		r.recordCreatedRegion(saved)
		r.adoptSavedRegion()
	}
	hasStarted[r.store] = true
}

// StoreStopped is called after a store has stopped.
func StoreStopped(store uint64) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	delete(workers, int(store))
	for _, r := range allReplicas {
		if r.store == int(store) && r.isRunning {
			r.isRunning = false
			r.tracePersistedState()
			r.newTraceLine("kill").AddInt("incarnation", r.incarnation).AddTestLine().Write()
		}
	}
	traceStoreStatus(int(store), false)
}

// tracePersistedState traces the persisted state that a peer will find after a restart.
func (r *replica) tracePersistedState() {
	if disk := &r.disk; disk.hasRaft {
		l := r.newTraceLine("saved").AddInt("incarnation", r.incarnation).AddInt("term", int(disk.term))
		l.AddInt("vote", replicaNumber(disk.vote)).AddInt("last", int(disk.last)).Write()
	}
}

// newTraceLine starts a trace line about a replica.
func (r *replica) newTraceLine(what string) trace.Line {
	return trace.NewLine().AddInt("group", r.region).AddInt(what, r.number)
}

// replicaNumber returns the replica number of a peer, or -1 if the peer is unknown.
func replicaNumber(peer uint64) int {
	if r := replicas[peer]; r != nil {
		return r.number
	}
	return -1
}
