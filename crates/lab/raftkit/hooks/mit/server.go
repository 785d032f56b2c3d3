package mit

import (
	"reflect"
	"strings"
	"unsafe"

	"raftkit/internal/changes"
	"raftkit/internal/inspect"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// A Server is one incarnation of a server, from Make to Kill.
type Server struct {
	id, incarnation int
	group           int             // the Raft group, or 0 if the lab has only one; see groupOf
	layout          *inspect.Layout // nil until Make returns
	raft            unsafe.Pointer  // the student's struct
	// stateGetter is nil if there is no lock, or if GetState waits for other goroutines.
	stateGetter stateGetter
	mutexes     []*MutexHook
	// main is the mutex that GetState locks or, if that is unknown, the mutex held during the most
	// assignments. It is nil if the server never locks.
	main              *MutexHook
	isMainKnown       bool // main was identified through GetState
	isKilled          bool
	isHalted          bool // its process was killed; see HaltProcess
	applyCh           unsafe.Pointer
	persister         any
	api               any            // the student's server
	links             []*link        // one per server
	snapshot          int            // the index of the service's last snapshot, or 0
	savedSnapshot     int            // the index of the persisted snapshot at startup, or -1 if unknown
	delivered         int            // the last index that the service received from the apply channel
	serviceIndex      int            // the last index that the kit's own service applied, or 0 if unknown
	applier           uint64         // the goroutine that last received from the apply channel, or 0
	loops             goroutineRange // the goroutines that Make started
	isDirty           bool           // an assignment has run since the state was last read
	tookFirstSnapshot bool           // it took the first snapshot of the run

	log        inspect.LogView
	savedLog   inspect.LogView
	savedLine  trace.Line // the last persisted state that was traced
	reported   reportedState
	voteFields voteFields // as of the last read
	changed    changeTracker
	// roleChanges is closed when the term or role changes. It is nil if there are no waiters.
	roleChanges    chan struct{}
	hasLateReply   bool // a reply is held until the server is reelected
	hasLateRequest bool // a request is held until its entries change in the log
	hasLateApply   bool // an apply message is held until another overtakes it
}

// A goroutineRange is a half-open range of goroutine IDs.
type goroutineRange struct{ first, end uint64 }

// A stateGetter has the copies of GetState that the builder adds to the student's server.
type stateGetter interface {
	// RaftkitGetState may be called while the server's lock is held.
	RaftkitGetState() (int, bool)
	// RaftkitGetLockedState has its lock calls removed.
	RaftkitGetLockedState() (int, bool)
}

var (
	// servers indexes the servers by the address of the student's struct.
	servers = map[unsafe.Pointer]*Server{}
	// serversByApplyCh indexes the servers by the address of their apply channel.
	serversByApplyCh = map[unsafe.Pointer]*Server{}
	// serversByPersister indexes the servers by the address of their persister.
	serversByPersister = map[unsafe.Pointer]*Server{}
	// Running holds the latest incarnation of each server.
	Running []*Server
	// ballast is a GC ballast. Go collects garbage whenever the heap doubles, which would happen
	// constantly with the few megabytes that the servers use. The ballast is never written, so it
	// takes no physical memory.
	ballast []byte
)

// ballastSize is the size of the ballast, and therefore the minimum number of bytes allocated
// between two garbage collections.
const ballastSize = 16 << 20

// MakeCalled is called before Make. It registers a new incarnation of the server.
func MakeCalled(peers any, me int, persister, applyCh any) *Server {
	savedSnapshot := savedSnapshotIndex(persister)
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	trace.LastIncarnation++
	if trace.LastIncarnation == 1 {
		ballast = make([]byte, ballastSize)
		pollLockHolders()
	}
	ends := findEndpoints(reflect.ValueOf(peers), inspect.MaxStructDepth)
	group := groupOf(ends)
	// Mark the previous incarnation as killed. Its Kill method is not hooked if it is promoted from
	// an embedded struct.
	for _, earlier := range Running {
		if earlier.id == me && earlier.group == group {
			earlier.kill()
		}
	}
	s := &Server{id: me, group: group, incarnation: trace.LastIncarnation, applyCh: addressOf(applyCh),
		persister: persister, savedSnapshot: savedSnapshot}
	if sched.NextGoroutineID != nil {
		s.loops.first = sched.NextGoroutineID()
	}
	serversByApplyCh[s.applyCh] = s
	serversByPersister[addressOf(persister)] = s
	delete(serversByApplyCh, nil)
	delete(serversByPersister, nil)
	for i := range ends.Len() {
		if link := links[ends.Index(i).Interface()]; link != nil {
			link.from = me
			link.to = i
			link.owner = s
			s.links = append(s.links, link)
		}
	}
	line := s.newLine().AddInt("start", me).AddInt("incarnation", s.incarnation).AddInt("of", ends.Len())
	line.AddTestLine().Write()
	return s
}

// findEndpoints finds the slice of a server's RPC endpoints. Some solutions wrap the endpoints in a
// transport struct. The result is empty if no endpoints are found within depth levels of nesting.
func findEndpoints(peers reflect.Value, depth int) reflect.Value {
	peers = inspect.DerefValue(peers)
	if peers.Kind() == reflect.Slice {
		return peers
	}
	hasFields := depth > 0 && peers.Kind() == reflect.Struct && peers.CanAddr()
	for i := 0; hasFields && i < peers.NumField(); i++ {
		// Access the field through its address, because reflection cannot otherwise read unexported
		// fields.
		part := reflect.NewAt(peers.Field(i).Type(), peers.Field(i).Addr().UnsafePointer())
		ends := findEndpoints(part, depth-1)
		if end, _ := inspect.DerefType(ends.Type().Elem()); end.Name() == "ClientEnd" {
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

// MakeReturned is called after Make. It locates the server's state and mutexes, and traces the
// initial state.
func (s *Server) MakeReturned(raft any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	value := reflect.ValueOf(raft)
	if value.Kind() != reflect.Pointer || value.Elem().Kind() != reflect.Struct {
		return
	}
	s.raft = value.UnsafePointer()
	s.api = raft
	if sched.NextGoroutineID != nil {
		s.loops.end = sched.NextGoroutineID()
	}
	servers[s.raft] = s
	s.hookMutexes(value.Elem(), 0, map[unsafe.Pointer]bool{})
	s.stateGetter, _ = raft.(stateGetter)
	inspect.RecordLogImplementations(value)
	s.layout = inspect.LayoutOf(value.Type().Elem())
	s.recordServerName()
	s.layout.Initialize(s.raft)
	s.traceState()
	s.isMainKnown = s.main != nil
	for i, other := range Running {
		if other.id == s.id && other.group == s.group {
			s.traceUnsavedSnapshot(other)
			Running[i] = s
			return
		}
	}
	Running = append(Running, s)
}

// callGetState calls the kit's copy of GetState with lock operations and hooks disabled.
func (s *Server) callGetState() (term int, isLeader bool) {
	changes.IsInspecting = true
	if s.isMainKnown {
		term, isLeader = s.stateGetter.RaftkitGetLockedState()
	} else {
		term, isLeader = s.stateGetter.RaftkitGetState()
	}
	changes.IsInspecting = false
	return term, isLeader
}

// KillReturned is called after Kill. A killed server is no longer traced.
func KillReturned(raft any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if s := servers[addressOf(raft)]; s != nil {
		s.kill()
	}
}

func (s *Server) kill() {
	if s.isKilled {
		return
	}
	s.isKilled = true
	s.NotifyRoleChange()
	s.newLine().AddInt("kill", s.id).AddInt("incarnation", s.incarnation).AddTestLine().Write()
	// Drop all references so that the server can be garbage collected.
	delete(servers, s.raft)
	delete(serversByApplyCh, s.applyCh)
	if disk := addressOf(s.persister); serversByPersister[disk] == s {
		delete(serversByPersister, disk)
	}
	s.raft = nil
	s.api = nil
	s.stateGetter = nil
	s.applyCh = nil
	s.main = nil
	s.mutexes = nil
}

// StartReturned is called after Start. It traces the command if the server accepted it as leader.
func StartReturned(raft, command any, index, term int, isLeader bool) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	s := servers[addressOf(raft)]
	if s == nil || !isLeader {
		return
	}
	s.recordRoleValue(true)
	s.traceStateIfUnlocked()
	s.calibrateLogIndexes(command, index, term)
	line := s.newLine().AddInt("command", index).AddInt("to", s.id).AddInt("in", term)
	addValue(line, "is", command).AddTestLine().Write()
}

// GetStateReturned is called after GetState. It records whether the current value of the server's
// role field represents the leader role.
func GetStateReturned(raft any, isLeader bool) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if s := servers[addressOf(raft)]; s != nil {
		s.recordRoleValue(isLeader)
	}
}

// recordRoleValue records whether the current value of the server's role field represents the
// leader role. This is only needed if the kit cannot call the server's GetState.
func (s *Server) recordRoleValue(isLeader bool) {
	if s.stateGetter == nil && s.layout.Role != nil {
		s.layout.Leaders[s.layout.ReadRole(s.raft)] = isLeader
		s.layout.KnowsLeader = s.layout.KnowsLeader || isLeader
	}
}

// SnapshotCalled is called before Snapshot. It records the snapshot and its index.
func SnapshotCalled(raft any, index int, arguments ...any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	recordSnapshot(index, arguments)
	if s := servers[addressOf(raft)]; s != nil {
		s.snapshot = index
	}
}

// SnapshotReturned is called after Snapshot. It traces the snapshot.
func SnapshotReturned(raft any, index int) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if s := servers[addressOf(raft)]; s != nil {
		s.newLine().AddInt("snapshot", index).AddInt("by", s.id).Write()
	}
}

// Applied is called when a message is received from a channel that may be an apply channel.
func Applied(applyCh, message any) {
	if traceApplyMsg(applyCh, message) {
		sched.MaybeYield() // simulate the service's processing time
	}
}

func traceApplyMsg(applyCh, message any) bool {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	s := serversByApplyCh[addressOf(applyCh)]
	if s == nil {
		return false
	}
	s.delivered = max(s.delivered, applyMsgIndex(message))
	if sched.GoroutineID != nil {
		s.applier = sched.GoroutineID()
	}
	s.traceStateIfUnlocked()
	line := s.newLine().AddInt("apply", s.id).AddInt("incarnation", s.incarnation)
	addValue(line, "is", message).Write()
	return true
}

// applyMsgIndex returns the index in an apply message. Only one of its index fields is set:
// CommandIndex or SnapshotIndex, or Index before 2018.
func applyMsgIndex(message any) (index int) {
	v := reflect.Indirect(reflect.ValueOf(message))
	for i := 0; v.Kind() == reflect.Struct && i < v.NumField(); i++ {
		if part := v.Field(i); part.CanInt() && strings.HasSuffix(v.Type().Field(i).Name, "Index") {
			index = max(index, int(part.Int()))
		}
	}
	return index
}

// OnEventLoopIteration is called in each iteration of an event loop. It traces the state of servers
// that use an event loop instead of a mutex, because their state is consistent at this point.
func OnEventLoopIteration() {
	for _, s := range Running {
		if s.isDirty && s.main == nil && !s.isKilled {
			sched.KitLock.Lock()
			s.traceState()
			sched.KitLock.Unlock()
		}
	}
}

// newLine starts a line about the server.
func (s *Server) newLine() trace.Line {
	if s.group == 0 {
		return trace.NewLine()
	}
	return trace.NewLine().AddInt("group", s.group)
}

// StartCalled delays commands of at least longCommandLen bytes. The delay is one microsecond of
// virtual time per commandBytesPerMicrosecond bytes.
const longCommandLen, commandBytesPerMicrosecond = 1000, 100

// StartCalled is called before Start. It simulates the time that a test needs to build a long
// command. This lets timers that expired at the same time as the test's sleep fire before the entry
// is appended. Otherwise each of those timers would send the new entry again.
func StartCalled(command any) {
	if text, ok := command.(string); ok && len(text) >= longCommandLen {
		sched.SleepMicros(len(text) / commandBytesPerMicrosecond)
	}
}

// Discard is a no-op that replaces the print calls in GetState.
func Discard(...any) {}
