package raftkit

import (
	"bytes"
	"encoding/binary"
	"runtime"
	"slices"
	"strings"
)

var (
	// stores has the store of each database.
	stores = map[any]int{}
	// logs has the databases without data of clients.
	logs = map[any]bool{}
	// regionsWithoutPeer has the regions that a store has saved before it made their peers, by store
	// and region.
	regionsWithoutPeer = map[[2]int][]byte{}
)

// DisksOf is called when a store makes a peer with these databases.
func DisksOf(store uint64, data, log any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	_, isKnown := stores[data]
	stores[data], stores[log], logs[log] = int(store), int(store), true
	if !isKnown {
		tellDatabase(data)
		tellDatabase(log)
	}
}

// A savedPeer is what a store has on its disk about a peer.
type savedPeer struct {
	hasRaft          bool
	term, vote, last uint64
	applied          uint64
	region           []byte // its newest state, as it was written
	start, end       []byte // of this region
	// hasNewRegion is true from a write of the region until the next one of an applied index. Data
	// of earlier entries may still follow.
	hasNewRegion bool
}

// The second byte and the last one of the course's keys. Between them stands the region.
const (
	raftPrefix, regionPrefix = 2, 3
	raftState, applyState    = 2, 3
	stateKeyLength           = 11
)

// A Row is a change of a database. A deleted row has no value.
type Row struct{ Key, Value []byte }

// Commits is called when one write of a store changes all these rows.
func Commits(database any, rows []Row) {
	kitLock.Lock()
	defer kitLock.Unlock()
	store, isKnown := stores[database]
	if !isKnown {
		return
	}
	// A split makes one region smaller, and adds another one.
	slices.SortStableFunc(rows, func(a, b Row) int { return isNew(store, a) - isNew(store, b) })
	applied := map[*replica]uint64{}
	data := map[*replica]int{}
	var removed []*replica
	hasData := !logs[database]
	for _, row := range rows {
		if len(row.Value) == 0 {
			continue
		}
		key := row.Key
		if key[0] != 1 {
			if r := ownerOf(store, key); r != nil && hasData {
				data[r]++
			}
			continue
		}
		if len(key) != stateKeyLength {
			continue
		}
		region := int(binary.BigEndian.Uint64(key[2:]))
		// The course reads regions and applied indexes only from the database with the data.
		isRegion := key[1] == regionPrefix && hasData
		switch r, value := replicaOn(store, region), messageOf(row.Value); {
		case r == nil && isRegion && value.number(1) != tombstone:
			regionsWithoutPeer[[2]int{store, region}] = slices.Clone(value.bytes(2))
		case r == nil:
		case isRegion:
			r.saveRegion(value.bytes(2), value.number(1))
			if r.isRemoved {
				removed = append(removed, r)
			}
		case key[1] == raftPrefix && key[10] == raftState:
			hard := messageOf(value.bytes(1))
			r.disk.hasRaft, r.disk.last = true, value.number(2)
			r.disk.term, r.disk.vote = hard.number(1), hard.number(2)
		case key[1] == raftPrefix && key[10] == applyState && hasData:
			applied[r] = value.number(1)
		}
	}
	tellApplied(database, applied, data, removed)
}

// tellApplied writes which peers have saved an applied index, or how many keys, in one write.
func tellApplied(database any, applied map[*replica]uint64, data map[*replica]int,
	removed []*replica) {
	if len(applied)+len(data) == 0 {
		return
	}
	strays := takeStrays(applied, data)
	for _, r := range made {
		index, hasIndex := applied[r]
		// The entry that removes a peer may count as applied in the same write.
		isLast := slices.Contains(removed, r)
		if isLast || data[r] == 0 && (!hasIndex || index == r.disk.applied) {
			continue
		}
		l := r.begin("wrote").number("life", r.life)
		if hasIndex {
			l = l.number("index", int(index))
			if strays > 0 && !r.disk.hasNewRegion {
				l = l.number("strays", strays)
			}
			r.disk.applied, r.disk.hasNewRegion = index, false
			// A store that catches up has no time to tick, and does not stand still.
			if w := workers[r.store]; w != nil {
				w.steps++
			}
		}
		if r.peer != nil && !r.peer.awaitsSnapshot {
			commit := r.peer.Commit()
			l = l.number("commit", int(commit))
			// Before that, a store may have saved data of later entries already.
			if hasIndex && index == commit {
				l = l.digest(database, &r.disk)
			}
		}
		l.number("rows", data[r]).storeLine().write()
	}
}

// tellShortLog is called after a snapshot is saved. It tells if the saved log ends before the
// applied index: the course refuses to start such a peer.
func (r *replica) tellShortLog() {
	kitLock.Lock()
	defer kitLock.Unlock()
	if disk := &r.disk; disk.hasRaft && !r.isRemoved && disk.last < disk.applied {
		l := r.begin("wrote").number("life", r.life).number("index", int(disk.applied))
		l.number("last", int(disk.last)).number("rows", 0).write()
	}
}

// takeStrays counts the keys of other regions in a write with the applied index of one peer. Their
// owners have not written them.
func takeStrays(applied map[*replica]uint64, data map[*replica]int) (strays int) {
	for owner, keys := range data {
		if _, hasIndex := applied[owner]; !hasIndex && len(applied) == 1 {
			strays += keys
			delete(data, owner)
		}
	}
	return strays
}

// isNew is 1 for rows about a region that the store does not have yet.
func isNew(store int, row Row) int {
	if len(row.Key) == stateKeyLength && row.Key[0] == 1 && row.Key[1] == regionPrefix {
		r := replicaOn(store, int(binary.BigEndian.Uint64(row.Key[2:])))
		return toNumber(r == nil || len(r.disk.region) == 0)
	}
	return 0
}

// replicaOn gives the newest peer that a store has made for a region.
func replicaOn(store, region int) *replica { return newest[[2]int{store, region}] }

// ownerOf gives the peer on a store with this key, or nil if none or several have it. The key
// begins with the name of a column family.
func ownerOf(store int, key []byte) (owner *replica) {
	_, key, _ = bytes.Cut(key, []byte("_"))
	for _, r := range made {
		if r.store != store || len(r.disk.region) == 0 || r != replicaOn(store, r.region) {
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

// tombstone is the state of a peer that was removed.
const tombstone = 2

// saveRegion tells the region of a peer, if it differs from what was saved before.
func (r *replica) saveRegion(region []byte, state uint64) {
	if state != tombstone && bytes.Equal(region, r.disk.region) {
		return
	}
	r.disk.region, r.isRemoved = nil, state == tombstone
	r.disk.hasNewRegion = true
	if state != tombstone {
		r.disk.region = slices.Clone(region)
	}
	fields := messageOf(region)
	r.disk.start, r.disk.end = slices.Clone(fields.bytes(2)), slices.Clone(fields.bytes(3))
	epoch := messageOf(fields.bytes(4))
	l := r.begin("region").number("life", r.life)
	l = l.number("version", int(epoch.number(2))).number("conf", int(epoch.number(1)))
	l = l.hex("from", r.disk.start).hex("to", r.disk.end)
	l.peersOf(fields).boolean("removed", state == tombstone).storeLine().write()
}

// peersOf adds the ids of a region's peers in their order, and the store of each.
func (l line) peersOf(region protoFields) line {
	var ids, stores []int
	for _, field := range region {
		if field.number == 5 {
			peer := messageOf(field.bytes)
			at, _ := slices.BinarySearch(ids, int(peer.number(1)))
			ids = slices.Insert(ids, at, int(peer.number(1)))
			stores = slices.Insert(stores, at, int(peer.number(2)))
		}
	}
	return l.numbers("members", ids).numbers("stores", stores)
}

// storeLine adds the line of the student's store that runs now.
func (l line) storeLine() line { return l.storeCode(stackAbove(2)) }

// storeCode adds the newest line of the student's store in a stack.
func (l line) storeCode(stack *callStack) line {
	for _, pc := range stack.pcs {
		if code := storeCodeOf(pc); code.line != "" {
			return l.text("at", code.line).text("in", code.function)
		}
	}
	return l
}

// storeLines has the line of each program counter that storeCodeOf was asked for.
var storeLines = map[uintptr]codeLine{}

// storeCodeOf is empty outside of the student's store.
func storeCodeOf(pc uintptr) codeLine {
	code, isKnown := storeLines[pc]
	if !isKnown {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		if _, name, ok := strings.Cut(frame.Function, "/kv/raftstore."); ok {
			code = codeLine{line: place(frame), function: functionName(name)}
		}
		storeLines[pc] = code
	}
	return code
}

// A protoField is a field of a message as protocol buffers write it.
type protoField struct {
	number int
	value  uint64
	bytes  []byte
}

type protoFields []protoField

// messageOf reads a message. It stops at what it does not know.
func messageOf(data []byte) protoFields {
	return appendFields(make(protoFields, 0, 4), data)
}

// appendFields lets its caller keep a few fields on the stack.
func appendFields(all protoFields, data []byte) protoFields {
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

func (f protoFields) number(number int) uint64 {
	for _, field := range f {
		if field.number == number {
			return field.value
		}
	}
	return 0
}

func (f protoFields) bytes(number int) []byte {
	for _, field := range f {
		if field.number == number {
			return field.bytes
		}
	}
	return nil
}
