package tinykv

import (
	"bytes"
	"slices"

	"raftkit/internal/protowire"
	"raftkit/internal/trace"
)

// peerStateTombstone is the value of PeerState_Tombstone, which marks a removed peer.
const peerStateTombstone = 2

// A keyRange is the keys of a region. An empty end means that there is no upper bound.
type keyRange struct{ start, end []byte }

func decodeKeyRange(region []byte) keyRange {
	fields := protowire.Decode(region)
	return keyRange{slices.Clone(fields.Get(2).Bytes), slices.Clone(fields.Get(3).Bytes)}
}

func (k keyRange) contains(key []byte) bool {
	return bytes.Compare(key, k.start) >= 0 && (len(k.end) == 0 || bytes.Compare(key, k.end) < 0)
}

// ownsKey reports whether key is in the peer's region, which may exist only in memory.
func (r *replica) ownsKey(key []byte) bool {
	if r.unsavedRange != nil {
		return r.isRunning && r.unsavedRange.contains(key)
	}
	return len(r.disk.region) > 0 && r.disk.contains(key)
}

// regionSaved handles a write of a region's state.
func regionSaved(place storeRegion, region []byte, state uint64) {
	savedRegions[place] = slices.Clone(region)
	if state == peerStateTombstone {
		delete(savedRegions, place)
	}
	r := latestReplicas[place]
	// The new region of a split is traced once the split has created its peer, which may replace an
	// uninitialized one.
	if r != nil && (!r.isUninitialized || r.awaitsSnapshot() || state == peerStateTombstone) {
		r.recordSavedRegion(region, state)
	}
}

// adoptSavedRegion traces the region that the store persisted before the peer was initialized.
func (r *replica) adoptSavedRegion() {
	if region, ok := savedRegions[storeRegion{r.store, r.region}]; ok {
		r.recordSavedRegion(region, 0)
	}
}

// recordCreatedRegion records and traces the region that a new peer has in memory.
func (r *replica) recordCreatedRegion(region []byte) {
	keys := decodeKeyRange(region)
	r.unsavedRange = &keys
	r.traceRegion("creates", region)
}

// recordSavedRegion records and traces a peer's region if it differs from the one persisted before.
func (r *replica) recordSavedRegion(region []byte, state uint64) {
	isRemoved := state == peerStateTombstone
	if !isRemoved && bytes.Equal(region, r.disk.region) {
		return
	}
	r.isRemoved = isRemoved
	r.isUninitialized = false
	r.unsavedRange = nil
	r.disk.hasNewRegion = true
	r.disk.region = nil
	if !isRemoved {
		r.disk.region = slices.Clone(region)
	}
	r.disk.keyRange = decodeKeyRange(region)
	r.traceRegion("region", region)
}

func (r *replica) traceRegion(event string, region []byte) {
	fields := protowire.Decode(region)
	epoch := protowire.Decode(fields.Get(4).Bytes)
	l := r.newTraceLine(event).AddInt("incarnation", r.incarnation)
	l = l.AddInt("version", int(epoch.Get(2).Value)).AddInt("conf", int(epoch.Get(1).Value))
	l = l.AddHex("from", fields.Get(2).Bytes).AddHex("to", fields.Get(3).Bytes)
	l = appendRegionPeers(l, fields).AddBool("removed", r.isRemoved)
	appendStoreLocation(l).Write()
}

// appendRegionPeers appends the sorted IDs of a region's peers, and the store of each.
func appendRegionPeers(l trace.Line, region protowire.Fields) trace.Line {
	var ids, stores []int
	for _, field := range region {
		if field.Number == 5 {
			peer := protowire.Decode(field.Bytes)
			at, _ := slices.BinarySearch(ids, int(peer.Get(1).Value))
			ids = slices.Insert(ids, at, int(peer.Get(1).Value))
			stores = slices.Insert(stores, at, int(peer.Get(2).Value))
		}
	}
	return l.AddInts("members", ids).AddInts("stores", stores)
}
