package raftkit

import (
	"reflect"
	"strings"
	"unsafe"
)

// A Server is one incarnation of a server, from Make to Kill.
type Server struct {
	id, life int
	layout   *layout        // nil until Make returns
	raft     unsafe.Pointer // the student's struct
	// getState is a copy of GetState that the kit may call while the server's lock is held. It is
	// nil if there is no lock, or if GetState waits for other goroutines.
	getState func() (int, bool)
	// getLockedState is another copy, with the locking removed.
	getLockedState func() (int, bool)
	mutexes        []*MutexHook
	// main is the mutex that GetState locks or, failing that, the one held during the most
	// assignments. It is nil if the server never locks.
	main      *MutexHook
	isMain    bool // main was identified through GetState
	isKilled  bool
	isHalted  bool // its process was killed; see HaltProcess
	applyCh   unsafe.Pointer
	disk      unsafe.Pointer // the persister
	persister any
	api       any     // the student's server
	links     []*link // one per server
	snapshot  int     // the index of the service's last snapshot, or 0
	delivered int     // the last index that the service received from the apply channel
	isTouched bool    // an assignment has run since the state was last read
	hasTaught bool    // it took the first snapshot of the run

	log        logView
	savedLog   logView
	savedLine  line // the last persisted state that was traced
	reported   reported
	voteFields voteFields // as of the last read
	changed    changed
	// roleChanges is closed when the term or role changes. It is nil if there are no waiters.
	roleChanges    chan struct{}
	hasLateReply   bool // a reply is held until the server is reelected
	hasLateRequest bool // a request is held until its entries change in the log
	hasLateApply   bool // an apply message is held until another overtakes it
}

var (
	// servers indexes the servers by the address of the student's struct.
	servers = map[unsafe.Pointer]*Server{}
	// appliers indexes the servers by the address of their apply channel.
	appliers = map[unsafe.Pointer]*Server{}
	// savers indexes the servers by the address of their persister.
	savers = map[unsafe.Pointer]*Server{}
	// running holds the latest incarnation of each server.
	running []*Server
	lives   int
	// unused is a GC ballast. Go collects garbage whenever the heap doubles, which would happen
	// constantly with the few megabytes that the servers use. The ballast is never written, so it
	// takes no physical memory.
	unused []byte
)

// unusedSize is the size of the ballast, and so the minimum allocation between collections.
const unusedSize = 16 << 20

// MakeCalled is called before Make.
func MakeCalled(peers any, me int, persister, applyCh any) *Server {
	kitLock.Lock()
	defer kitLock.Unlock()
	if lives++; lives == 1 {
		unused = make([]byte, unusedSize)
		watchHolders()
	}
	// Kill is not hooked if it is promoted from an embedded struct.
	for _, earlier := range running {
		if earlier.id == me {
			earlier.kill()
		}
	}
	s := &Server{id: me, life: lives, applyCh: addressOf(applyCh), disk: addressOf(persister),
		persister: persister}
	appliers[s.applyCh], savers[s.disk] = s, s
	delete(appliers, nil)
	delete(savers, nil)
	ends := endsIn(reflect.ValueOf(peers), structsMax)
	for i := range ends.Len() {
		if link := links[ends.Index(i).Interface()]; link != nil {
			link.from, link.to, link.owner = me, i, s
			s.links = append(s.links, link)
		}
	}
	line := newLine().number("start", me).number("life", s.life).number("of", ends.Len())
	line.testLine().write()
	return s
}

// endsIn finds the slice of a server's RPC endpoints. Some solutions pass Make a transport that
// wraps them. It returns an empty slice if there are none within depth levels of nesting.
func endsIn(peers reflect.Value, depth int) reflect.Value {
	for peers.Kind() == reflect.Pointer || peers.Kind() == reflect.Interface {
		peers = peers.Elem()
	}
	if peers.Kind() == reflect.Slice {
		return peers
	}
	hasFields := depth > 0 && peers.Kind() == reflect.Struct && peers.CanAddr()
	for i := 0; hasFields && i < peers.NumField(); i++ {
		// Going through the address makes unexported fields readable.
		part := reflect.NewAt(peers.Field(i).Type(), peers.Field(i).Addr().UnsafePointer())
		ends := endsIn(part, depth-1)
		if end, _ := pointedTo(ends.Type().Elem()); end.Name() == "ClientEnd" {
			return ends
		}
	}
	return reflect.ValueOf([]any{})
}

// addressOf returns the address of a pointer or channel, and nil for any other value.
func addressOf(value any) unsafe.Pointer {
	v := reflect.ValueOf(value)
	if v.Kind() == reflect.Pointer || v.Kind() == reflect.Chan {
		return v.UnsafePointer()
	}
	return nil
}

// MakeReturned is called after Make.
func (s *Server) MakeReturned(raft any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	value := reflect.ValueOf(raft)
	if value.Kind() != reflect.Pointer || value.Elem().Kind() != reflect.Struct {
		return
	}
	s.raft, s.api = value.UnsafePointer(), raft
	servers[s.raft] = s
	s.hookMutexes(value.Elem(), 0, map[unsafe.Pointer]bool{})
	if with, ok := raft.(interface {
		RaftkitGetState() (int, bool)
		RaftkitGetLockedState() (int, bool)
	}); ok {
		s.getState, s.getLockedState = with.RaftkitGetState, with.RaftkitGetLockedState
	}
	findImplementations(value)
	s.layout = layoutOf(value.Type().Elem())
	s.learnName()
	s.layout.begin(s.raft)
	s.report()
	s.isMain = s.main != nil
	for i, other := range running {
		if other.id == s.id {
			running[i] = s
			return
		}
	}
	running = append(running, s)
}

// depthOfMutexes is the maximum nesting depth of a mutex within a server.
const depthOfMutexes = 6

// hookMutexes associates every mutex reachable from value with the server.
func (s *Server) hookMutexes(value reflect.Value, depth int, seen map[unsafe.Pointer]bool) {
	if value.Kind() == reflect.Interface && value.Elem().Kind() == reflect.Pointer {
		value = value.Elem() // such as a sync.Locker
	}
	if value.Kind() == reflect.Pointer {
		if value.IsNil() || seen[value.UnsafePointer()] {
			return
		}
		seen[value.UnsafePointer()] = true
		value = value.Elem()
	}
	if value.Kind() != reflect.Struct || depth > depthOfMutexes || !isOfStudent(value.Type()) {
		return
	}
	for i := range value.NumField() {
		part := value.Field(i)
		if part.Type() == reflect.TypeFor[MutexHook]() {
			hook := (*MutexHook)(unsafe.Pointer(part.UnsafeAddr()))
			hook.server = s
			s.mutexes = append(s.mutexes, hook)
			continue
		}
		s.hookMutexes(part, depth+1, seen)
	}
}

// A MutexHook is the part of a mutex that links it to its server.
type MutexHook struct {
	server      *Server
	IsHeld      bool
	holder      holder
	assignments int // the number of the server's assignments made while it was held
}

// findMain updates the guess for the server's main mutex after an assignment.
func (s *Server) findMain() {
	if s.isMain {
		return
	}
	for _, m := range s.mutexes {
		if m.IsHeld {
			m.assignments++
			if s.main == nil || m.assignments > s.main.assignments {
				s.main = m
			}
		}
	}
}

// isAsking is true while the kit calls a server's GetState or reads a peer.
var isAsking bool

// Skips reports whether to skip a lock operation because the kit itself is the caller. In that case
// the server's mutex is either already held or free.
func (m *MutexHook) Skips() bool {
	if m.server != nil && m.server.isHalted {
		select {}
	}
	if isAsking && m.server != nil && m.server.main == nil {
		m.server.main = m
	}
	return isAsking
}

// Unlocks is called before a mutex is unlocked, which is when changes become visible.
func (m *MutexHook) Unlocks() {
	s := m.server
	if s == nil || s.isKilled || s.main != nil && s.main != m && s.main.IsHeld {
		return
	}
	kitLock.Lock()
	s.report()
	kitLock.Unlock()
}

// ask calls GetState.
func (s *Server) ask() (term int, leads bool) {
	isAsking = true
	if s.isMain {
		term, leads = s.getLockedState()
	} else {
		term, leads = s.getState()
	}
	isAsking = false
	return term, leads
}

// KillReturned is called after Kill. A killed server is no longer traced.
func KillReturned(raft any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if s := servers[addressOf(raft)]; s != nil {
		s.kill()
	}
}

func (s *Server) kill() {
	if s.isKilled {
		return
	}
	s.isKilled = true
	s.roleChanged()
	newLine().number("kill", s.id).number("life", s.life).testLine().write()
	// Drop all references so that the server can be garbage collected.
	delete(servers, s.raft)
	delete(appliers, s.applyCh)
	if savers[s.disk] == s {
		delete(savers, s.disk)
	}
	s.raft, s.getState, s.getLockedState, s.main, s.mutexes = nil, nil, nil, nil, nil
	s.applyCh, s.disk, s.api = nil, nil, nil
}

// StartReturned is called after Start.
func StartReturned(raft, command any, index, term int, leads bool) {
	kitLock.Lock()
	defer kitLock.Unlock()
	s := servers[addressOf(raft)]
	if s == nil || !leads {
		return
	}
	s.learnRole(true)
	s.reportUnlocked()
	s.checkLog(command, index, term)
	line := newLine().number("command", index).number("to", s.id).number("in", term)
	line.value("is", command).testLine().write()
}

// GetStateReturned is called after GetState.
func GetStateReturned(raft any, leads bool) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if s := servers[addressOf(raft)]; s != nil {
		s.learnRole(leads)
	}
}

// learnRole records whether the current role value means leader, for servers whose GetState the kit
// cannot call.
func (s *Server) learnRole(leads bool) {
	if s.getState == nil && s.layout.role != nil {
		s.layout.leaders[s.layout.roleIn(s.raft)] = leads
		s.layout.knowsLeader = s.layout.knowsLeader || leads
	}
}

// SnapshotCalled is called before Snapshot.
func SnapshotCalled(raft any, index int) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if s := servers[addressOf(raft)]; s != nil {
		s.snapshot = index
	}
}

// SnapshotReturned is called after Snapshot.
func SnapshotReturned(raft any, index int) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if s := servers[addressOf(raft)]; s != nil {
		newLine().number("snapshot", index).number("by", s.id).write()
	}
}

// Applied is called when a message is received from a channel that may be an apply channel.
func Applied(applyCh, message any) {
	if isApplied(applyCh, message) {
		Shuffle() // simulate the service's processing time
	}
}

func isApplied(applyCh, message any) bool {
	kitLock.Lock()
	defer kitLock.Unlock()
	s := appliers[addressOf(applyCh)]
	if s == nil {
		return false
	}
	s.delivered = max(s.delivered, indexOf(message))
	s.reportUnlocked()
	newLine().number("apply", s.id).number("life", s.life).value("is", message).write()
	return true
}

// indexOf returns the index in an apply message. Only one of its index fields is set: CommandIndex
// or SnapshotIndex, or Index before 2018.
func indexOf(message any) (index int) {
	v := reflect.ValueOf(message)
	if v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	for i := 0; v.Kind() == reflect.Struct && i < v.NumField(); i++ {
		if part := v.Field(i); part.CanInt() && strings.HasSuffix(v.Type().Field(i).Name, "Index") {
			index = max(index, int(part.Int()))
		}
	}
	return index
}

// LoopWaits is called in each iteration of an event loop. If the loop, rather than a mutex, owns a
// server's state, that state is consistent at this point.
func LoopWaits() {
	for _, s := range running {
		if s.isTouched && s.main == nil && !s.isKilled {
			kitLock.Lock()
			s.report()
			kitLock.Unlock()
		}
	}
}
