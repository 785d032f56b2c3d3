package raftkit

import (
	"bytes"
	"encoding/binary"
	"slices"
)

var (
	// stores maps each database to the ID of the store that owns it.
	stores = map[any]int{}
	// raftDatabases is the set of Raft databases, which hold no client data.
	raftDatabases = map[any]bool{}
	// regionsWithoutPeer holds the regions that a store persisted before creating their peers.
	regionsWithoutPeer = map[storeRegion][]byte{}
)

// RegisterDatabases is called when a store creates a peer with these databases.
func RegisterDatabases(store uint64, data, log any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	_, isKnown := stores[data]
	stores[data] = int(store)
	stores[log] = int(store)
	raftDatabases[log] = true
	if !isKnown {
		traceDatabase(data)
		traceDatabase(log)
	}
}

// A savedPeer is the state that a store has persisted for a peer.
type savedPeer struct {
	hasRaft          bool
	term, vote, last uint64
	applied          uint64
	region           []byte // the latest region metadata, still encoded
	start, end       []byte // the region's key range
	// hasNewRegion is true if the store has persisted new region metadata but has not persisted the
	// applied index since. Until it does, it may still write data for the old key range.
	hasNewRegion bool
}

// The layout of TinyKV's local keys. The prefix is the second byte and the suffix is the last. The
// region ID lies between them.
const (
	raftPrefix, regionPrefix          = 2, 3
	raftStateSuffix, applyStateSuffix = 2, 3
	stateKeyLength                    = 11
)

// A Row is a change to one key of a database. A deletion has a nil Value.
type Row struct{ Key, Value []byte }

// RowsCommitted is called when a store writes these rows atomically.
func RowsCommitted(database any, rows []Row) {
	kitLock.Lock()
	defer kitLock.Unlock()
	store, isKnown := stores[database]
	if !isKnown {
		return
	}
	// A split shrinks one region and adds another. Process the existing region first.
	slices.SortStableFunc(rows, func(a, b Row) int {
		return regionSortRank(store, a) - regionSortRank(store, b)
	})
	applied := map[*replica]uint64{}
	data := map[*replica]int{}
	var removed []*replica
	hasData := !raftDatabases[database]
	for _, row := range rows {
		if len(row.Value) == 0 {
			continue
		}
		key := row.Key
		if key[0] != 1 {
			if r := findKeyOwner(store, key); r != nil && hasData {
				data[r]++
			}
			continue
		}
		if len(key) != stateKeyLength {
			continue
		}
		region := int(binary.BigEndian.Uint64(key[2:]))
		// TinyKV reads regions and applied indexes only from the KV database.
		isRegion := key[1] == regionPrefix && hasData
		switch r, value := findReplica(store, region), decodeProto(row.Value); {
		case r == nil && isRegion && value.get(1).value != peerStateTombstone:
			regionsWithoutPeer[storeRegion{store, region}] = slices.Clone(value.get(2).bytes)
		case r == nil:
		case isRegion:
			r.recordSavedRegion(value.get(2).bytes, value.get(1).value)
			if r.isRemoved {
				removed = append(removed, r)
			}
		case key[1] == raftPrefix && key[10] == raftStateSuffix:
			hard := decodeProto(value.get(1).bytes)
			r.disk.hasRaft = true
			r.disk.last = value.get(2).value
			r.disk.term = hard.get(1).value
			r.disk.vote = hard.get(2).value
		case key[1] == raftPrefix && key[10] == applyStateSuffix && hasData:
			applied[r] = value.get(1).value
		}
	}
	traceAppliedWrites(database, applied, data, removed)
}

// traceAppliedWrites traces one database write. For each affected peer, it traces the persisted
// applied index and the number of keys written.
func traceAppliedWrites(database any, applied map[*replica]uint64, data map[*replica]int,
	removed []*replica) {
	if len(applied)+len(data) == 0 {
		return
	}
	strays := countAndRemoveStrayKeys(applied, data)
	for _, r := range allReplicas {
		index, hasIndex := applied[r]
		// The entry that removes a peer may be marked as applied in the same write.
		isLast := slices.Contains(removed, r)
		hasNewIndex := hasIndex && index != r.disk.applied
		isChanged := data[r] > 0 || hasNewIndex
		if isLast || !isChanged {
			continue
		}
		l := r.newTraceLine("wrote").addInt("life", r.incarnation)
		if hasIndex {
			l = l.addInt("index", int(index))
			if strays > 0 && !r.disk.hasNewRegion {
				l = l.addInt("strays", strays)
			}
			r.disk.applied = index
			r.disk.hasNewRegion = false
			// Count applying entries as worker progress, because a store that is catching up may be
			// too busy to tick.
			if w := workers[r.store]; w != nil {
				w.steps++
			}
		}
		if r.peer != nil && !r.peer.awaitsSnapshot {
			commit := r.peer.Commit()
			l = l.addInt("commit", int(commit))
			// Trace a digest only once all committed entries are applied. Before that, the store
			// may already have persisted data from entries beyond the applied index.
			if hasIndex && index == commit {
				l = l.appendDigest(database, &r.disk)
			}
		}
		l.addInt("rows", data[r]).appendStoreLocation().write()
	}
}

// traceIfLogIsBehindApplied is called after a snapshot is persisted. It emits a trace line if the
// persisted log ends before the applied index, because TinyKV refuses to start such a peer.
func (r *replica) traceIfLogIsBehindApplied() {
	kitLock.Lock()
	defer kitLock.Unlock()
	if disk := &r.disk; disk.hasRaft && !r.isRemoved && disk.last < disk.applied {
		l := r.newTraceLine("wrote").addInt("life", r.incarnation)
		l = l.addInt("index", int(disk.applied))
		l.addInt("last", int(disk.last)).addInt("rows", 0).write()
	}
}

// countAndRemoveStrayKeys returns the number of stray keys in a write, and removes them from data.
// If a write contains the applied index of exactly one peer, that peer wrote all of its keys. A key
// is stray if it belongs to the region of a different peer.
func countAndRemoveStrayKeys(applied map[*replica]uint64, data map[*replica]int) (strays int) {
	for owner, keys := range data {
		if _, hasIndex := applied[owner]; !hasIndex && len(applied) == 1 {
			strays += keys
			delete(data, owner)
		}
	}
	return strays
}

// regionSortRank returns 1 if row describes a region that the store does not have yet, and 0
// otherwise, so that new regions sort last.
func regionSortRank(store int, row Row) int {
	if len(row.Key) == stateKeyLength && row.Key[0] == 1 && row.Key[1] == regionPrefix {
		r := findReplica(store, int(binary.BigEndian.Uint64(row.Key[2:])))
		return boolToInt(r == nil || len(r.disk.region) == 0)
	}
	return 0
}

// findReplica returns the latest peer that a store has created for a region, or nil.
func findReplica(store, region int) *replica { return latestReplicas[storeRegion{store, region}] }

// findKeyOwner returns the peer on a store whose range contains key. It returns nil if there is no
// such peer, or more than one. The key includes its column family prefix.
func findKeyOwner(store int, key []byte) (owner *replica) {
	_, key, _ = bytes.Cut(key, []byte("_"))
	for _, r := range allReplicas {
		if r.store != store || len(r.disk.region) == 0 || r != findReplica(store, r.region) {
			continue
		}
		end := r.disk.end
		if bytes.Compare(key, r.disk.start) >= 0 && (len(end) == 0 || bytes.Compare(key, end) < 0) {
			if owner != nil {
				return nil
			}
			owner = r
		}
	}
	return owner
}

// peerStateTombstone is the value of PeerState_Tombstone, which marks a removed peer.
const peerStateTombstone = 2

// recordSavedRegion records and traces a peer's region if it differs from the one persisted before.
func (r *replica) recordSavedRegion(region []byte, state uint64) {
	isRemoved := state == peerStateTombstone
	if !isRemoved && bytes.Equal(region, r.disk.region) {
		return
	}
	r.isRemoved = isRemoved
	r.disk.hasNewRegion = true
	r.disk.region = nil
	if !isRemoved {
		r.disk.region = slices.Clone(region)
	}
	fields := decodeProto(region)
	r.disk.start = slices.Clone(fields.get(2).bytes)
	r.disk.end = slices.Clone(fields.get(3).bytes)
	epoch := decodeProto(fields.get(4).bytes)
	l := r.newTraceLine("region").addInt("life", r.incarnation)
	l = l.addInt("version", int(epoch.get(2).value)).addInt("conf", int(epoch.get(1).value))
	l = l.addHex("from", r.disk.start).addHex("to", r.disk.end)
	l = l.appendRegionPeers(fields).addBool("removed", isRemoved)
	l.appendStoreLocation().write()
}

// appendRegionPeers appends the sorted IDs of a region's peers, and the store of each.
func (l line) appendRegionPeers(region protoFields) line {
	var ids, stores []int
	for _, field := range region {
		if field.number == 5 {
			peer := decodeProto(field.bytes)
			at, _ := slices.BinarySearch(ids, int(peer.get(1).value))
			ids = slices.Insert(ids, at, int(peer.get(1).value))
			stores = slices.Insert(stores, at, int(peer.get(2).value))
		}
	}
	return l.addInts("members", ids).addInts("stores", stores)
}

// appendStoreLocation appends to l the source location that is currently executing in the student's
// raftstore.
func (l line) appendStoreLocation() line { return l.appendStoreFrame(captureStack(2)) }

// appendStoreFrame appends to l the innermost frame of stack that is in the student's raftstore.
func (l line) appendStoreFrame(stack *callStack) line {
	for _, pc := range stack.pcs {
		if site := resolveCallSite(pc); site.isInRaftstore {
			return l.addText("at", site.line).addText("in", site.function)
		}
	}
	return l
}

// A protoField is a field in the protobuf wire format.
type protoField struct {
	number int
	value  uint64
	bytes  []byte
}

type protoFields []protoField

// decodeProto decodes a protobuf message. It stops at the first malformed or unsupported field.
func decodeProto(data []byte) protoFields {
	return appendProtoFields(make(protoFields, 0, 4), data)
}

// appendProtoFields decodes data and appends its fields to all. Passing the slice in lets the
// caller allocate it on the stack.
func appendProtoFields(all protoFields, data []byte) protoFields {
	for len(data) > 0 {
		key, used := binary.Uvarint(data)
		if used <= 0 {
			return all
		}
		value, more := binary.Uvarint(data[used:])
		if more <= 0 {
			return all
		}
		data = data[used+more:]
		field := protoField{number: int(key >> 3), value: value}
		switch key & 7 {
		case 0:
		case 2:
			if value > uint64(len(data)) {
				return all
			}
			field.bytes, data = data[:value], data[value:]
		default:
			return all
		}
		all = append(all, field)
	}
	return all
}

// get returns the first field with this number, or the zero value.
func (f protoFields) get(number int) protoField {
	for _, field := range f {
		if field.number == number {
			return field
		}
	}
	return protoField{}
}
