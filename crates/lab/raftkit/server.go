package raftkit

import (
	"reflect"
	"strings"
	"unsafe"
)

// A Server is one life of a server, from Make to Kill.
type Server struct {
	id, life int
	layout   *layout        // nil until Make returns
	raft     unsafe.Pointer // the student's struct
	// getState is a copy of GetState which the kit may call under the server's lock. It is nil if
	// there is no lock, or if GetState waits for others.
	getState func() (int, bool)
	// getLockedState is another copy, which does not lock.
	getLockedState func() (int, bool)
	mutexes        []*MutexHook
	// main is the mutex that GetState locks. If it locks none, it is the one under which most
	// assignments happen. It is nil if the server does not lock.
	main      *MutexHook
	isMain    bool // GetState has told it
	isKilled  bool
	isHalted  bool // its process was killed, see HaltProcess
	applyCh   unsafe.Pointer
	disk      unsafe.Pointer // the persister
	persister any
	api       any     // the student's server
	links     []*link // to each server
	snapshot  int     // the index of the last snapshot that the service made, or 0
	delivered int     // the last index that the service took from the apply channel
	isTouched bool    // an assignment came after the last look at the state
	hasTaught bool    // its snapshot was the first of all

	log        logView
	savedLog   logView
	savedLine  line // what it saved last
	reported   reported
	voteFields voteFields // at the last look
	changed    changed
	// roleChanges closes when the term or the role changes. It is nil if nobody waits for it.
	roleChanges    chan struct{}
	hasLateReply   bool // one of its replies waits until it leads again
	hasLateRequest bool // one of its requests waits until its entries change in the log
	hasLateApply   bool // one of its messages to the service waits until another one overtakes it
}

var (
	// servers has each server by the address of the student's struct.
	servers = map[unsafe.Pointer]*Server{}
	// appliers has each server by the address of its apply channel.
	appliers = map[unsafe.Pointer]*Server{}
	// savers has each server by the address of its persister.
	savers = map[unsafe.Pointer]*Server{}
	// running has the newest life of each server.
	running []*Server
	lives   int
	// unused is never written, so it takes no real memory. But Go collects garbage when the memory
	// has doubled. Without it, the few megabytes of the servers double all the time.
	unused []byte
)

// unusedSize is how much memory the tests may fill, at least, before garbage is collected.
const unusedSize = 16 << 20

// MakeCalled is called before Make.
func MakeCalled(peers any, me int, persister, applyCh any) *Server {
	kitLock.Lock()
	defer kitLock.Unlock()
	if lives++; lives == 1 {
		unused = make([]byte, unusedSize)
		watchHolders()
	}
	// Kill has no hook if it is the method of an embedded struct.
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

// endsIn finds the ends of a server's connections. Some give Make a transport that holds them. The
// slice is empty if there are none within so many structs.
func endsIn(peers reflect.Value, depth int) reflect.Value {
	for peers.Kind() == reflect.Pointer || peers.Kind() == reflect.Interface {
		peers = peers.Elem()
	}
	if peers.Kind() == reflect.Slice {
		return peers
	}
	hasFields := depth > 0 && peers.Kind() == reflect.Struct && peers.CanAddr()
	for i := 0; hasFields && i < peers.NumField(); i++ {
		// Through its address, a field that is not exported can be read, too.
		part := reflect.NewAt(peers.Field(i).Type(), peers.Field(i).Addr().UnsafePointer())
		ends := endsIn(part, depth-1)
		if end, _ := pointedTo(ends.Type().Elem()); end.Name() == "ClientEnd" {
			return ends
		}
	}
	return reflect.ValueOf([]any{})
}

// addressOf gives nil for everything but pointers and channels.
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

// depthOfMutexes is how many structs and pointers may lie between a server and a mutex.
const depthOfMutexes = 6

// hookMutexes tells all mutexes of a server whose they are.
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

// A MutexHook is the part of a mutex that knows its server.
type MutexHook struct {
	server      *Server
	IsHeld      bool
	holder      holder
	assignments int // how many of the server's happened under it
}

// findMain is called after an assignment.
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

// isAsking is true while the kit calls a server's GetState, or reads a peer.
var isAsking bool

// Skips tells whether the kit itself locks. Then the server's mutex is locked already, or free.
func (m *MutexHook) Skips() bool {
	if m.server != nil && m.server.isHalted {
		select {}
	}
	if isAsking && m.server != nil && m.server.main == nil {
		m.server.main = m
	}
	return isAsking
}

// Unlocks is called before a mutex opens. Then others can see what changed.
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

// KillReturned is called after Kill. A killed server is not shown.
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
	// The kit must not keep the memory of a server that nobody uses.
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

// learnRole remembers what a role means, for servers that the kit cannot ask.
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

// Applied is called when somebody takes a message from a channel that may be an apply channel.
func Applied(applyCh, message any) {
	if isApplied(applyCh, message) {
		Shuffle() // a service needs time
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

// indexOf gives the index in a message of the apply channel. It has several numbers, of which only
// one is set: CommandIndex or SnapshotIndex, and Index before 2018.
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

// LoopWaits is called in each turn of a loop that waits for events. Where such a loop owns the
// state of a server, and no mutex does, the state is whole now.
func LoopWaits() {
	for _, s := range running {
		if s.isTouched && s.main == nil && !s.isKilled {
			kitLock.Lock()
			s.report()
			kitLock.Unlock()
		}
	}
}
