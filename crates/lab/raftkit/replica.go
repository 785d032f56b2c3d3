package raftkit

// storesMax is how many stores the trace can tell apart, see replica.number. The page takes the
// rest of a division by it.
const storesMax = 16

// A replica is a peer as the trace names it. A store that is started again has new Rafts for the
// same replicas.
type replica struct {
	region, store int
	// number is that of the store. If the region had peers there before, 16 is added for each one: it
	// has another id, and knows nothing of its promises.
	number  int
	life    int
	isAlive bool
	// isRemoved is true once it has left its region.
	isRemoved bool
	peer      *Peer // its newest Raft, once that has told a state
	disk      savedPeer
	sent      int // messages since its last tick
}

var (
	// replicas has each one by the id of its peer.
	replicas = map[uint64]*replica{}
	// made has all of them, in the order of their first starts.
	made []*replica
	// newest has the one that started last, by store and region.
	newest = map[[2]int]*replica{}
)

// hasStarted has the stores that made a peer.
var hasStarted = map[int]bool{}

// PeerKnown is called for each peer that a region names, before the peer is made.
func PeerKnown(region, store, peer uint64) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if replicas[peer] == nil {
		addReplica(region, store, peer)
	}
}

func addReplica(region, store, peer uint64) {
	r := &replica{region: int(region), store: int(store), number: int(store)}
	for _, other := range made {
		if other.region == r.region && other.store == r.store {
			r.number += storesMax
		}
	}
	replicas[peer] = r
	made = append(made, r)
}

// PeerMade is called when a store makes a peer. "saved" is its region. One that the store only
// knows by name has no members yet.
func PeerMade(region, store, peer uint64, members int, saved []byte) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if r := replicas[peer]; r == nil || r.isRemoved {
		// Some tests add a peer again with its old id.
		addReplica(region, store, peer)
	} else if r.store != int(store) {
		// TestBasicConfChange3B even does so on another store, while the old peer may still run.
		// A peer with members comes from a split. Then the stores disagree, which the judge must see.
		if members == 0 {
			newLine().number("group", int(region)).number("shared", int(peer)).write()
		}
		addReplica(region, store, peer)
	}
	r := replicas[peer]
	lives++
	r.life, r.isAlive = lives, true
	place := [2]int{r.store, r.region}
	r.peer, newest[place] = nil, r
	r.begin("start").number("life", r.life).number("of", members).testLine().write()
	if members > 0 && !hasStarted[r.store] {
		// It was there before the first start. Later ones are told when they are saved.
		r.saveRegion(saved, 0)
	} else if region, ok := regionsWithoutPeer[place]; ok {
		r.saveRegion(region, 0)
	}
	delete(regionsWithoutPeer, place)
	hasStarted[r.store] = true
}

// StoreStopped is called when a store has ended its work.
func StoreStopped(store uint64) {
	kitLock.Lock()
	defer kitLock.Unlock()
	delete(workers, int(store))
	for _, r := range made {
		if r.store == int(store) && r.isAlive {
			r.isAlive = false
			r.tellDisk()
			r.begin("kill").number("life", r.life).testLine().write()
		}
	}
	tellStore(int(store), false)
}

// tellDisk writes what a peer finds after a restart.
func (r *replica) tellDisk() {
	if disk := &r.disk; disk.hasRaft {
		l := r.begin("saved").number("life", r.life).number("term", int(disk.term))
		l.number("vote", numberOf(disk.vote)).number("last", int(disk.last)).write()
	}
}

// begin begins a line about a replica.
func (r *replica) begin(what string) line {
	return newLine().number("group", r.region).number(what, r.number)
}

// numberOf gives the number of a peer, or -1 for nobody.
func numberOf(peer uint64) int {
	if r := replicas[peer]; r != nil {
		return r.number
	}
	return -1
}
