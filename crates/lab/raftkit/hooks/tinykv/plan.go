package tinykv

import (
	"fmt"
	"slices"
	"time"

	"raftkit/internal/control"
)

// transferLifetime is how long the scheduler resends a leadership transfer. Like TinyKV's real
// scheduler, it then gives up, so the leader must abort a failed transfer by itself.
const transferLifetime = 300 * time.Millisecond

// commitKind stands for any message without entries that would advance a commit index.
const commitKind = 100

// droppedKind is the type of the TinyKV messages that are all lost, or 0 for none.
var droppedKind int

// shouldStop is the set of TinyKV stores that the plan has stopped.
var shouldStop = map[int]bool{}

// isKindDropped reports whether the plan currently drops all messages like m.
func (m Message) isKindDropped() bool {
	if droppedKind != commitKind {
		return droppedKind != 0 && m.Kind == droppedKind
	}
	to := replicas[m.To]
	return m.isHeartbeatLike() && to != nil && to.peer != nil && m.Commit > to.peer.traced.Commit
}

// stopOrStart brings a store into the state that the plan last asked for. It stops the store
// gracefully, as the course's tests do, rather than cutting its power.
func (h *storeSession) stopOrStart(store int) {
	for isChanging[store] {
		time.Sleep(pollInterval)
	}
	if !shouldStop[store] {
		h.startStore(store)
	} else if isRunning[store] {
		StoreStopping(uint64(store))
		h.cluster.Disconnect(uint64(store))()
		StoreStopped(uint64(store))
	}
}

// awaitTurn waits until the previous membership change has taken effect, and reports whether it
// has. The course's scheduler panics if two changes happen between two heartbeats.
func (h *storeSession) awaitTurn() bool {
	return control.Poll(operationTimeout, func() bool { return h.isChangeDone == nil || h.isChangeDone() })
}

// expireTransfer cancels the region's latest operator soon, unless another one has replaced it.
func (o *operation) expireTransfer() {
	time.AfterFunc(transferLifetime, func() {
		if o.latestOperators[o.region] == o {
			// The course's scheduler cannot cancel an operator, but this one is already finished.
			o.cluster.Schedule("remove", o.region, 0, 0)
		}
	})
}

// monitorLastRemoval makes the run inconclusive if one of two peers is elected while its removal is
// pending. That peer may then commit its own removal without the other peer receiving it,
// whichever peer proposed the change.
func monitorLastRemoval(removed *replica) {
	if removed == nil || removed.peer == nil {
		return
	}
	term := removed.peer.traced.Term
	go control.Poll(time.Hour, func() bool {
		if peer := removed.peer; peer != nil && peer.traced.IsLeader && peer.traced.Term > term {
			control.IsInconclusive = true
		}
		return removed.isRemoved
	})
}

// isRemovedLeader reports whether a peer was removed while it was a partitioned leader. TinyKV's
// skeleton notifies a removed peer only if it campaigns, so this one keeps its key range forever.
func (h *storeSession) isRemovedLeader(r *replica) bool {
	region := h.cluster.RegionByID(uint64(r.region))
	return r.isLeader() && region != nil && replicas[region.Peers[uint64(r.store)]] != r
}

// awaitService waits until each key can be read and written.
func (h *storeSession) awaitService(keys []string) (failure string) {
	for _, key := range keys {
		for _, verb := range []string{"get", "put"} {
			var reply StoreReply
			succeeds := func() bool {
				checkStalledWorkers()
				o := operation{storeSession: h, verb: verb,
					key: []byte(key), value: []byte("final"),
					deadline: time.Now().Add(operationTimeout), isFinal: true}
				reply = o.sendClientRequest()
				return reply.Outcome == Done
			}
			if !control.Poll(control.RecoveryTimeout, succeeds) {
				if slices.ContainsFunc(allReplicas, h.isRemovedLeader) {
					control.IsInconclusive = true
				}
				outcome := reply.Outcome
				if outcome == Unknown {
					outcome = "no response"
				}
				return fmt.Sprintf("%s %q still fails %v after the last fault: %s %s", verb, key,
					control.RecoveryTimeout, outcome, reply.Error)
			}
		}
	}
	time.Sleep(control.SettleTime)
	return ""
}
