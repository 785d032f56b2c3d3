package tinykv

import (
	"bytes"
	"strconv"
	"strings"
	"time"
)

// A Region is the scheduler's view of a region.
type Region struct {
	ID, Version, ConfVer uint64
	Start, End           []byte
	Peers                map[uint64]uint64 // peer IDs by store ID
}

// A StoreRequest is a command for the peer of a region on a store.
type StoreRequest struct {
	Verb    string // "put", "get", "delete", "split" or "compact"
	Region  *Region
	Store   uint64
	Timeout time.Duration // how long to wait for the reply

	Family     string
	Key, Value []byte
	IDs        []uint64 // for a split: the new region's ID, then its peer IDs
	Index      uint64   // for a compaction, together with Term
	Term       uint64
}

// A StoreReply is the result of a StoreRequest.
type StoreReply struct {
	Outcome string
	Error   string // the store's error message
	Details any    // a pointer to the store's error, or nil
	Value   []byte // the value that was read, or nil
	End     []byte // the end key of the region that was read
}

// checkRange rejects a read whose region ends before key. Its lack of a value does not mean that
// the key is missing.
func (r StoreReply) checkRange(key []byte) StoreReply {
	if !(keyRange{end: r.End}).contains(key) {
		return StoreReply{Outcome: Malformed}
	}
	return r
}

// The outcomes of a request.
const (
	Done      = "done"
	Refused   = "refused"
	Unknown   = "unknown"
	Malformed = "malformed" // the reply lacks the requested result
	NoPeer    = "no-peer"
	StoreDown = "down"
	noLeader  = "no-leader"
)

const (
	// operationTimeout is the timeout of an operation, as in the course's tests.
	operationTimeout = 5 * time.Second
	// readTimeout is how long a read waits for a response before it is retried. A write waits for
	// the whole operationTimeout.
	readTimeout = time.Second
	// adminTimeout is how long an admin request waits for a rejection. Many solutions never respond
	// to a successful admin request.
	adminTimeout = 200 * time.Millisecond
	// retryInterval is the interval between retries, and pollInterval is the polling interval.
	retryInterval, pollInterval = 100 * time.Millisecond, 10 * time.Millisecond
)

// An operation is a plan's request to the stores or the scheduler.
type operation struct {
	*storeSession
	deadline time.Time
	isFinal  bool // whether it checks that a generated run has recovered

	verb       string
	region     uint64
	store      uint64 // for a client request: the only store to contact, or 0
	key, value []byte
}

// startOperation starts an operation of the form "VERB REGION STORE KEY VALUE".
func (h *storeSession) startOperation(command string) {
	parts := strings.Split(command, " ")
	if len(parts) != 5 {
		return
	}
	o := &operation{storeSession: h, verb: parts[0], key: []byte(parts[3]), value: []byte(parts[4]),
		deadline: time.Now().Add(operationTimeout)}
	o.region, _ = strconv.ParseUint(parts[1], 10, 64)
	o.store, _ = strconv.ParseUint(parts[2], 10, 64)
	go o.execute()
}

func (o *operation) execute() {
	switch o.verb {
	case "put", "delete", "get":
		o.sendClientRequest()
	case "split":
		o.sendWithRetry(StoreRequest{Verb: o.verb, Key: o.key, Timeout: adminTimeout})
	case "compact":
		o.compactLog()
	case "add", "remove", "transfer":
		o.scheduleOperator()
	}
}

func (o *operation) sendClientRequest() StoreReply {
	timeout := operationTimeout
	if o.verb == "get" {
		timeout = readTimeout
	}
	return o.sendWithRetry(StoreRequest{Verb: o.verb, Key: o.key, Value: o.value, Timeout: timeout})
}

// sendWithRetry sends r to the leader of the key's region, retrying until it is no longer rejected
// or the operation times out.
func (o *operation) sendWithRetry(r StoreRequest) StoreReply {
	reply := StoreReply{Outcome: noLeader}
	r.Family = defaultColumnFamily
	for ; time.Now().Before(o.deadline); time.Sleep(retryInterval) {
		r.Region = o.cluster.RegionByKey(r.Key)
		if r.Region == nil {
			continue
		}
		r.Store = o.store
		if leader := findLeader(r.Region.ID); r.Store == 0 && leader != nil {
			r.Store = uint64(leader.store)
		}
		if r.Store == 0 {
			continue
		}
		reply = o.sendOnce(r)
		isLostWrite := reply.Outcome == Unknown && r.Timeout != readTimeout
		if reply.Outcome == Done || reply.Outcome == Malformed || isLostWrite || o.store != 0 {
			break
		}
	}
	return reply
}

// historyCallNames maps verbs to their names in the client history that the checker reads.
var historyCallNames = map[string]string{"put": "Put", "delete": "Delete", "get": "Get"}

// sendOnce makes one attempt on one store. The checker sees each attempt as a separate request,
// because a store may apply a write that it has rejected.
func (o *operation) sendOnce(r StoreRequest) StoreReply {
	switch {
	case !isRunning[int(r.Store)] || isChanging[int(r.Store)]:
		return StoreReply{Outcome: StoreDown}
	case r.Region.Peers[r.Store] == 0:
		return StoreReply{Outcome: NoPeer}
	case r.Verb == "split" && bytes.Equal(r.Key, r.Region.Start):
		return StoreReply{Outcome: Done} // TinyKV's split checker picks a key inside the region
	}
	if r.Verb == "split" {
		for range 1 + len(r.Region.Peers) {
			r.IDs = append(r.IDs, o.cluster.AllocID())
		}
	}
	call := historyCallNames[r.Verb]
	if call == "" {
		return o.cluster.Send(r)
	}
	var values [][]byte
	if call == "Put" {
		values = append(values, r.Value)
	}
	pending := StoreRequestStarted(call, r.Family, r.Key, values...)
	reply := o.cluster.Send(r).checkRange(r.Key)
	if o.isFinal {
		hasResponse := reply.Outcome == Done || reply.Outcome == Refused
		trackOutage(r.Store, r.Region.ID, hasResponse, errorName(reply.Details))
	}
	switch {
	case reply.Outcome != Done:
	case call != "Get":
		StoreRequestFinished(pending)
	default:
		StoreRequestFinished(pending, reply.Value)
	}
	return reply
}

// findLeader returns the region's leader with the highest term, or nil.
func findLeader(region uint64) (leader *replica) {
	for _, r := range allReplicas {
		if r.region != int(region) || !r.isLeader() {
			continue
		}
		if leader == nil || r.peer.traced.Term > leader.peer.traced.Term {
			leader = r
		}
	}
	return leader
}

// compactLog discards all applied entries except the last, like TinyKV's own log GC.
func (o *operation) compactLog() {
	leader, region := findLeader(o.region), o.cluster.RegionByID(o.region)
	if leader == nil || region == nil || leader.disk.applied <= leader.peer.traced.First {
		return
	}
	index := leader.disk.applied - 1
	if term, err := leader.peer.TermOf(index); err == nil {
		o.sendOnce(StoreRequest{Verb: "compact", Region: region, Store: uint64(leader.store),
			Index: index, Term: term, Timeout: adminTimeout})
	}
}

// scheduleOperator adds an operator to the scheduler, which resends it on each heartbeat from the
// leader.
func (o *operation) scheduleOperator() {
	if !o.awaitTurn() {
		return
	}
	region := o.cluster.RegionByID(o.region)
	if region == nil || o.verb == "remove" && len(region.Peers) == 1 {
		return
	}
	peer := region.Peers[o.store]
	if peer == 0 && o.verb != "add" {
		return
	}
	if peer == 0 {
		peer = o.cluster.AllocID()
	}
	o.cluster.Schedule(o.verb, o.region, o.store, peer)
	o.latestOperators[o.region] = o
	if o.verb == "transfer" {
		o.isChangeDone = nil
		o.expireTransfer()
		return
	}
	if o.verb == "remove" && len(region.Peers) == 2 {
		monitorLastRemoval(replicas[peer])
	}
	o.isChangeDone = func() bool { return o.hasChanged(peer) }
}

// hasChanged reports whether the operation has added or removed the peer with this ID.
func (o *operation) hasChanged(peer uint64) bool {
	region := o.cluster.RegionByID(o.region)
	if region == nil {
		return false
	}
	if o.verb == "remove" {
		return region.Peers[o.store] != peer
	}
	r := replicas[peer]
	hasLog := r != nil && r.peer != nil && r.peer.traced.Commit > 0
	return region.Peers[o.store] == peer && hasLog
}
