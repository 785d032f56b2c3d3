package tinykv

import (
	"bytes"
	"encoding/hex"
	"strconv"
	"strings"
	"time"

	"raftkit/hooks/clients"
	"raftkit/internal/control"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// A Region is the scheduler's view of a region.
type Region struct {
	ID, Version, ConfVer uint64
	Start, End           []byte
	Peers                map[uint64]uint64 // peer IDs by store ID
}

// A StoreRequest is a command for the peer of a region on a store.
type StoreRequest struct {
	Verb    string // "put", "get", "delete", "scan", "split" or "compact"
	Region  *Region
	Store   uint64
	Timeout time.Duration // how long to wait for the reply

	Family     string
	Key, Value []byte   // for a scan: the start and end keys
	Limit      int      // for a scan: the maximum number of rows
	IDs        []uint64 // for a split: the new region's ID, then its peer IDs
	Index      uint64   // for a compaction, together with Term
	Term       uint64
}

// A StoreReply is the result of a StoreRequest.
type StoreReply struct {
	Outcome string
	Error   string // the store's error message
	Details any    // a pointer to the store's error, or nil
	Rows    []Row  // the rows that were read
	End     []byte // the end key of the scanned region
}

// checkRange rejects a scan whose region ends before key. Its lack of rows does not mean that the
// key is missing.
func (r StoreReply) checkRange(key []byte) StoreReply {
	if !(keyRange{end: r.End}).contains(key) {
		return StoreReply{Outcome: Malformed}
	}
	return r
}

// The outcomes of a request or operation. The UI displays a localized message for each outcome.
const (
	Done      = "done"
	Refused   = "refused"
	Unknown   = "unknown"
	Malformed = "malformed" // the reply lacks the requested result
	NoPeer    = "no-peer"
	StoreDown = "down"
	noLeader  = "no-leader"
	noKeys    = "no-keys"    // too few keys to split the region
	noEntries = "no-entries" // no entries to compact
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
	// maxScanRows is the maximum number of rows per scan, and maxErrorLen the maximum error length
	// in bytes.
	maxScanRows, maxErrorLen = 1_000, 200
)

// An operation is a user's request to the stores or the scheduler.
type operation struct {
	*storeSession
	number   int
	deadline time.Time
	isFinal  bool // whether it checks that a generated run has recovered

	verb, family string
	region       uint64
	store        uint64 // for a client request: the only store to contact, or 0
	other        uint64 // the limit of a scan, or the destination store of a move
	key, value   []byte
}

// startOperation starts an operation of the form "VERB REGION STORE OTHER FAMILY KEY VALUE". KEY
// and VALUE are hex-encoded.
func (h *storeSession) startOperation(command string) {
	parts := strings.Split(command, " ")
	if len(parts) != 7 {
		return
	}
	h.operations++
	o := &operation{storeSession: h, number: h.operations, verb: parts[0], family: parts[4],
		deadline: time.Now().Add(operationTimeout)}
	o.region, _ = strconv.ParseUint(parts[1], 10, 64)
	o.store, _ = strconv.ParseUint(parts[2], 10, 64)
	o.other, _ = strconv.ParseUint(parts[3], 10, 64)
	o.key, _ = hex.DecodeString(parts[5])
	o.value, _ = hex.DecodeString(parts[6])
	o.traceProgress(trace.Line{}.AddPercentEncoded("order", command))
	go func() {
		reply := o.execute()
		l := trace.Line{}.AddText("outcome", reply.Outcome)
		l = l.AddHex("error", []byte(reply.Error[:min(len(reply.Error), maxErrorLen)]))
		o.traceProgress(appendRows(l, reply.Rows))
	}()
}

func (o *operation) traceProgress(fields trace.Line) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	append(trace.NewLine().AddInt("operation", o.number), fields...).Write()
}

func (o *operation) execute() StoreReply {
	switch o.verb {
	case "put", "delete":
		return o.sendWithRetry(StoreRequest{Verb: o.verb, Key: o.key, Value: o.value,
			Timeout: operationTimeout})
	case "get":
		return o.sendWithRetry(StoreRequest{Verb: o.verb, Key: o.key, Timeout: readTimeout})
	case "scan":
		return o.scan(o.key, o.value, int(min(o.other, maxScanRows)))
	case "split":
		return o.splitRegion()
	case "compact":
		return o.compactLog()
	case "move":
		if added := o.scheduleOperator("add", o.other); added.Outcome != Done {
			return added
		}
		o.deadline = time.Now().Add(operationTimeout)
		return o.scheduleOperator("remove", o.store)
	}
	return o.scheduleOperator(o.verb, o.store)
}

// sendWithRetry sends r to the leader of the key's region, retrying until it is no longer rejected
// or the operation times out.
func (o *operation) sendWithRetry(r StoreRequest) StoreReply {
	reply := StoreReply{Outcome: noLeader}
	r.Family = o.family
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
	case control.IsGenerated && r.Verb == "split" && bytes.Equal(r.Key, r.Region.Start):
		return StoreReply{Outcome: Done} // TinyKV's split checker picks a key inside the region
	}
	if r.Verb == "split" {
		for range 1 + len(r.Region.Peers) {
			r.IDs = append(r.IDs, o.cluster.AllocID())
		}
	}
	o.traceProgress(trace.Line{}.AddInt("sent", int(r.Store)))
	// A test may have written this key without tracing the write. Reads of such a key are omitted
	// from the client history, because the checker could not explain their result.
	isTraced := clients.HasTracedValue(clientHistoryKey(r.Family, r.Key))
	call := historyCallNames[r.Verb]
	isUnexplainedRead := call == "Get" && o.isAfterTest && !isTraced
	if call == "" || isUnexplainedRead {
		return o.cluster.Send(r).checkRange(r.Key)
	}
	var values [][]byte
	if call == "Put" {
		values = append(values, r.Value)
	}
	pending := StoreRequestStarted(call, r.Family, r.Key, values...)
	if control.IsGenerated && call == "Get" {
		// The course neither defines nor tests Get for a missing key, so a solution may reject it
		// or panic. TinyKV's own server reads through Snap.
		r.Verb = "scan"
		r.Value = append(bytes.Clone(r.Key), 0)
		r.Limit = 1
	}
	reply := o.cluster.Send(r).checkRange(r.Key)
	if o.isFinal {
		hasResponse := reply.Outcome == Done || reply.Outcome == Refused
		trackOutage(r.Store, r.Region.ID, hasResponse, errorName(reply.Details))
	}
	switch {
	case reply.Outcome != Done:
	case call != "Get":
		StoreRequestFinished(pending)
	case len(reply.Rows) == 0:
		StoreRequestFinished(pending, nil)
	default:
		StoreRequestFinished(pending, reply.Rows[0].Value)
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

// scan reads a key range one region at a time. If end is empty, it continues through the last
// region.
func (o *operation) scan(start, end []byte, limit int) StoreReply {
	all := StoreReply{Outcome: Done}
	for len(all.Rows) < limit && (len(end) == 0 || bytes.Compare(start, end) < 0) {
		part := o.sendWithRetry(StoreRequest{Verb: "scan", Key: start, Value: end,
			Limit: limit - len(all.Rows), Timeout: readTimeout})
		if part.Outcome != Done {
			return part
		}
		all.Rows = append(all.Rows, part.Rows...)
		if len(part.End) == 0 {
			break
		}
		start = part.End
	}
	return all
}

// splitRegion splits a region at o.key, or at its median key if o.key is empty.
func (o *operation) splitRegion() StoreReply {
	key := o.key
	if region := o.cluster.RegionByID(o.region); len(key) == 0 {
		if region == nil {
			return StoreReply{Outcome: noLeader}
		}
		all := o.scan(region.Start, region.End, maxScanRows)
		if all.Outcome != Done {
			return all
		}
		if len(all.Rows) < 2 {
			return StoreReply{Outcome: noKeys}
		}
		key = all.Rows[len(all.Rows)/2].Key
	}
	reply := o.sendWithRetry(StoreRequest{Verb: "split", Key: key, Timeout: adminTimeout})
	return o.waitForEffect(reply, func() bool {
		region := o.cluster.RegionByKey(key)
		return region != nil && bytes.Equal(region.Start, key)
	})
}

// compactLog discards all applied entries except the last, like TinyKV's own log GC.
func (o *operation) compactLog() StoreReply {
	leader, region := findLeader(o.region), o.cluster.RegionByID(o.region)
	if leader == nil || region == nil {
		return StoreReply{Outcome: noLeader}
	}
	peer := leader.peer
	if leader.disk.applied <= peer.traced.First {
		return StoreReply{Outcome: noEntries}
	}
	index := leader.disk.applied - 1
	term, err := peer.TermOf(index)
	if err != nil {
		return StoreReply{Outcome: noEntries}
	}
	reply := o.sendOnce(StoreRequest{Verb: "compact", Region: region, Store: uint64(leader.store),
		Index: index, Term: term, Timeout: adminTimeout})
	return o.waitForEffect(reply, func() bool { return peer.traced.First > index })
}

// scheduleOperator adds an operator to the scheduler, which resends it on each heartbeat from the
// leader.
func (o *operation) scheduleOperator(verb string, store uint64) StoreReply {
	if control.IsGenerated && !o.awaitTurn() {
		return StoreReply{Outcome: Refused, Error: "the previous membership change is pending"}
	}
	region := o.cluster.RegionByID(o.region)
	if region == nil {
		return StoreReply{Outcome: noLeader}
	}
	if control.IsGenerated && verb == "remove" && len(region.Peers) == 1 {
		return StoreReply{Outcome: Refused, Error: "the region has too few peers"}
	}
	peer := region.Peers[store]
	if peer == 0 && verb != "add" {
		return StoreReply{Outcome: NoPeer}
	}
	if peer == 0 {
		peer = o.cluster.AllocID()
	}
	o.cluster.Schedule(verb, o.region, store, peer)
	o.latestOperators[o.region] = o
	switch {
	case control.IsGenerated && verb == "transfer":
		o.expireTransfer()
	case control.IsGenerated && verb == "remove" && len(region.Peers) == 2:
		monitorLastRemoval(replicas[peer])
	}
	hasEffect := func() bool {
		region := o.cluster.RegionByID(o.region)
		switch verb {
		case "add":
			r := replicas[peer]
			hasLog := r != nil && r.peer != nil && r.peer.traced.Commit > 0
			return region != nil && region.Peers[store] == peer && hasLog
		case "remove":
			return region != nil && region.Peers[store] != peer
		}
		leader := findLeader(o.region)
		return leader != nil && leader.store == int(store)
	}
	o.isChangeDone = nil
	if verb != "transfer" {
		o.isChangeDone = hasEffect
	}
	return o.waitForEffect(StoreReply{Outcome: Unknown}, hasEffect)
}

// waitForEffect polls until a request that was not rejected takes effect, or the operation times
// out.
func (o *operation) waitForEffect(reply StoreReply, hasEffect func() bool) StoreReply {
	if reply.Outcome != Done && reply.Outcome != Unknown {
		return reply
	}
	for ; time.Now().Before(o.deadline); time.Sleep(pollInterval) {
		if hasEffect() {
			return StoreReply{Outcome: Done}
		}
	}
	return StoreReply{Outcome: Unknown}
}
