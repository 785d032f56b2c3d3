package tinykv

import (
	"bytes"
	"encoding/binary"
	"slices"

	"raftkit/internal/callstack"
	"raftkit/internal/protowire"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

var (
	// stores maps each database to the ID of the store that owns it.
	stores = map[any]int{}
	// raftDatabases is the set of Raft databases, which hold no client data.
	raftDatabases = map[any]bool{}
	// savedRegions holds the encoded regions on each disk, even if they have no peer yet.
	savedRegions = map[storeRegion][]byte{}
)

// RegisterDatabases is called when a store creates a peer with these databases.
func RegisterDatabases(store uint64, data, log any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	stores[data] = int(store)
	stores[log] = int(store)
	raftDatabases[log] = true
}

// A savedPeer is the state that a store has persisted for a peer.
type savedPeer struct {
	hasRaft          bool
	term, vote, last uint64
	applied          uint64
	region           []byte // the latest region metadata, still encoded
	keyRange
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
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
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
		switch r, value := findReplica(store, region), protowire.Decode(row.Value); {
		case isRegion:
			regionSaved(storeRegion{store, region}, value.Get(2).Bytes, value.Get(1).Value)
			if r != nil && r.isRemoved {
				removed = append(removed, r)
			}
		case r == nil:
		case key[1] == raftPrefix && key[10] == raftStateSuffix:
			hard := protowire.Decode(value.Get(1).Bytes)
			r.disk.hasRaft = true
			r.disk.last = value.Get(2).Value
			r.disk.term = hard.Get(1).Value
			r.disk.vote = hard.Get(2).Value
		case key[1] == raftPrefix && key[10] == applyStateSuffix && hasData:
			applied[r] = value.Get(1).Value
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
	removeAmbiguousKeys(applied, data)
	for _, r := range allReplicas {
		index, hasIndex := applied[r]
		// The entry that removes a peer may be marked as applied in the same write.
		isLast := slices.Contains(removed, r)
		hasNewIndex := hasIndex && index != r.disk.applied
		isChanged := data[r] > 0 || hasNewIndex
		if isLast || !isChanged {
			continue
		}
		if r.isUninitialized && index > 0 {
			r.adoptSavedRegion()
		}
		l := r.newTraceLine("wrote").AddInt("incarnation", r.incarnation)
		if hasIndex {
			l = l.AddInt("index", int(index))
			if strays > 0 && !r.disk.hasNewRegion {
				l = l.AddInt("strays", strays)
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
			l = l.AddInt("commit", int(commit))
			// Trace a digest only once all committed entries are applied. Before that, the store
			// may already have persisted data from entries beyond the applied index.
			if hasIndex && index == commit {
				l = appendDigest(l, database, &r.disk)
			}
		}
		appendStoreLocation(l.AddInt("rows", data[r])).Write()
	}
}

// traceIfLogIsBehindApplied is called after a snapshot is persisted. It emits a trace line if the
// persisted log ends before the applied index, because TinyKV refuses to start such a peer.
func (r *replica) traceIfLogIsBehindApplied() {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if disk := &r.disk; disk.hasRaft && !r.isRemoved && disk.last < disk.applied {
		l := r.newTraceLine("wrote").AddInt("incarnation", r.incarnation)
		l = l.AddInt("index", int(disk.applied))
		l.AddInt("last", int(disk.last)).AddInt("rows", 0).Write()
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

// removeAmbiguousKeys removes the keys whose writer is unknown from data. Without an applied index,
// only the range of a key suggests its writer, but any peer that is applying entries can write
// outside its range.
func removeAmbiguousKeys(applied map[*replica]uint64, data map[*replica]int) {
	for owner := range data {
		if _, hasIndex := applied[owner]; hasIndex || owner.awaitsSnapshot() {
			continue
		}
		if slices.ContainsFunc(allReplicas, func(r *replica) bool {
			return r != owner && r.store == owner.store && r.hasEntriesToApply()
		}) {
			delete(data, owner)
		}
	}
}

// regionSortRank returns 1 if row describes a region that the store does not have yet, and 0
// otherwise, so that new regions sort last.
func regionSortRank(store int, row Row) int {
	if len(row.Key) == stateKeyLength && row.Key[0] == 1 && row.Key[1] == regionPrefix {
		r := findReplica(store, int(binary.BigEndian.Uint64(row.Key[2:])))
		if r == nil || len(r.disk.region) == 0 {
			return 1
		}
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
		if r.store != store || r != findReplica(store, r.region) {
			continue
		}
		if r.ownsKey(key) {
			if owner != nil {
				return nil
			}
			owner = r
		}
	}
	return owner
}

// appendStoreLocation appends to l the source location that is currently executing in the student's
// raftstore.
func appendStoreLocation(l trace.Line) trace.Line { return appendStoreFrame(l, callstack.Capture(2)) }

// appendStoreFrame appends to l the innermost frame of stack that is in the student's raftstore.
// It skips the course's constructors of a peer.
func appendStoreFrame(l trace.Line, stack *callstack.Stack) trace.Line {
	for _, pc := range stack.PCs {
		site := callstack.ResolveCallSite(pc)
		if site.IsInRaftstore && site.Function != "NewPeer" && site.Function != "createPeer" {
			return l.AddText("at", site.Line).AddText("in", site.Function)
		}
	}
	return l
}
