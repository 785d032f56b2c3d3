package mit

import (
	"fmt"
	"reflect"
	"time"

	"raftkit/internal/changes"
	"raftkit/internal/control"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// A Lab provides the operations that depend on the lab's types. The builder adds it to the tests.
type Lab struct {
	MakeNetwork func() any
	// StartServer calls Make and adds the server to the network. The endpoint ends[i] connects to
	// the server named servers[i]. If disk is nil, the server gets an empty persister.
	StartServer func(network any, me int, ends, servers []any, disk any) (raft any)
}

// CurrentLab holds the operations of the lab under test. It is set before the tests start.
var CurrentLab Lab

// A network is the subset of labrpc.Network that all editions of the lab share.
type network interface {
	Enable(end any, isUp bool)
	DeleteServer(server any)
	Reliable(value bool)
}

const (
	// maxLostReplyWait is the maximum time that a server waits for a lost reply, in microseconds.
	maxLostReplyWait = 100_000
	// leaderTimeout is how long a command waits for a leader.
	leaderTimeout = 10 * time.Second
)

// serverSession is the cluster of a generated run.
type serverSession struct {
	network     network
	servers     []*sessionServer
	tracedLinks map[control.Direction]bool // the links that are up according to the trace
	isCut       map[control.Direction]bool
}

// A sessionServer is the state of a server that survives restarts.
type sessionServer struct {
	isUp bool
	disk any // the state persisted by the previous incarnation
}

// session is nil in the course's own tests.
var session *serverSession

// StartGeneratedRun starts a cluster that follows the commands of a fault plan.
func StartGeneratedRun() {
	// The plan decides when messages are late.
	sched.MaxExtraDelay, sched.MaxPause = 0, 0
	h := &serverSession{servers: make([]*sessionServer, control.RequestedServers()),
		tracedLinks: map[control.Direction]bool{}, isCut: map[control.Direction]bool{}}
	h.network, _ = CurrentLab.MakeNetwork().(network)
	for id := range h.servers {
		h.servers[id] = &sessionServer{}
	}
	session = h
	for id := range h.servers {
		h.prepareServerStart(id)()
	}
	h.traceLinkChanges()
}

// ExecuteCommand runs one command against the servers.
func ExecuteCommand(c control.Command) {
	switch {
	case c.Name == "snapshots":
		snapshotInterval = c.First
	case c.Name == "finish":
		control.EndRun(func() string { return awaitAgreement(c.Arguments != "") })
	case session == nil:
	case c.Name == "command":
		go session.propose(c.First, c.Second)
	case c.Name == "delay":
		sched.MaxLatency = c.First
	case c.Name == "unreliable":
		session.network.Reliable(c.First == 0)
	case c.Name == "cut" || c.Name == "heal":
		session.isCut[control.Direction{From: c.First, To: c.Second}] = c.Name == "cut"
		session.traceLinkChanges()
	case c.First < 0 || c.First >= len(session.servers):
	case c.Name == "crash":
		session.crashServer(c.First)
	case c.Name == "restart" && !session.servers[c.First].isUp:
		go session.prepareServerStart(c.First)()
	}
}

// prepareServerStart prepares a new incarnation of a server. The returned function calls Make and
// may block for a long time.
func (h *serverSession) prepareServerStart(id int) func() {
	s := h.servers[id]
	s.isUp = true
	ends, servers := make([]any, len(h.servers)), make([]any, len(h.servers))
	for to := range h.servers {
		ends[to] = fmt.Sprintf("generated %d %d %d", trace.LastIncarnation, id, to)
		servers[to] = to
	}
	disk := s.disk
	return func() {
		CurrentLab.StartServer(h.network, id, ends, servers, disk)
		for _, end := range ends {
			h.network.Enable(end, true)
		}
	}
}

// crashServer stops a server the way the labs do: it disconnects the server and copies its
// persister for the next incarnation.
func (h *serverSession) crashServer(id int) {
	s := findServerOrLeader(id)
	if s == nil || !h.servers[id].isUp {
		return
	}
	raft := s.api
	// Disconnect first, so that the server cannot acknowledge state that the copy lacks.
	for _, l := range s.links {
		h.network.Enable(l.name, false)
	}
	h.network.DeleteServer(id)
	h.servers[id].isUp = false
	h.servers[id].disk = copyPersister(s.persister)
	sched.KitLock.Lock()
	s.kill()
	sched.KitLock.Unlock()
	if impl, ok := raft.(interface{ Kill() }); ok {
		go impl.Kill()
	} else {
		s.isHalted = true
	}
}

// copyPersister copies a persister with its Copy or Checkpoint method, depending on the edition of
// the lab. If it has neither, the original is returned.
func copyPersister(persister any) any {
	for _, name := range []string{"Copy", "Checkpoint"} {
		method := reflect.ValueOf(persister).MethodByName(name)
		if method.IsValid() && method.Type().NumIn() == 0 && method.Type().NumOut() == 1 {
			return method.Call(nil)[0].Interface()
		}
	}
	return persister
}

// traceLinkChanges traces the links whose state has changed.
func (h *serverSession) traceLinkChanges() {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	for from := range h.servers {
		for to := range h.servers {
			pair := control.Direction{From: from, To: to}
			if isUp := !h.isCut[pair]; isUp != h.tracedLinks[pair] {
				h.tracedLinks[pair] = isUp
				trace.WriteLink(from, to, isUp)
			}
		}
	}
}

// propose submits a command to a server, or to the latest leader if id is negative.
func (h *serverSession) propose(id, command int) {
	for end := time.Now().Add(leaderTimeout); ; time.Sleep(control.PollInterval) {
		if s := findServerOrLeader(id); s != nil {
			if raft, ok := s.api.(interface{ Start(any) (int, int, bool) }); ok {
				raft.Start(command)
			}
			return
		}
		if id >= 0 || time.Now().After(end) {
			return
		}
	}
}

// findServerOrLeader returns the server with this ID, or the latest leader if id is negative. It
// returns nil if no such server is running.
func findServerOrLeader(id int) (found *Server) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	for _, s := range Running {
		now := &s.reported.numbers
		isLeader := id < 0 && now[changes.LeaderPart] == 1 &&
			(found == nil || now[changes.TermPart] > found.reported.numbers[changes.TermPart])
		if !s.isKilled && (s.id == id || isLeader) {
			found = s
		}
	}
	return found
}

// awaitDelivery reports whether a message is delivered. If not, it first waits, as labrpc does.
func (h *serverSession) awaitDelivery(call int, isReply bool) bool {
	if h == nil {
		return true
	}
	r := calls[call]
	if r == nil {
		return true
	}
	pair := control.Direction{From: r.sender.id, To: r.to}
	if isReply {
		pair = control.Direction{From: r.to, To: r.sender.id}
	}
	if !h.isCut[pair] && !(isReply && control.IsReplyLost()) {
		return true
	}
	sched.SleepMicros(sched.RandomBelow(maxLostReplyWait))
	return false
}

// IsSnapshotMsg reports whether an apply message has SnapshotValid set.
func IsSnapshotMsg(message any) bool {
	_, isSnapshot := validIndex(reflect.Indirect(reflect.ValueOf(message)), "Snapshot")
	return isSnapshot
}

// HandleApplyMsg handles an apply message on behalf of a minimal service. raft is nil until Make
// has returned.
func HandleApplyMsg(raft, applyCh, message any) {
	Applied(applyCh, message)
	// In the 2021 and 2022 labs, a server installs a snapshot only when the service calls
	// CondInstallSnapshot.
	impl, ok := raft.(interface {
		CondInstallSnapshot(term, index int, snapshot []byte) bool
	})
	m := reflect.Indirect(reflect.ValueOf(message))
	isRejected := ok && m.FieldByName("SnapshotValid").Bool() &&
		!impl.CondInstallSnapshot(int(m.FieldByName("SnapshotTerm").Int()),
			int(m.FieldByName("SnapshotIndex").Int()), m.FieldByName("Snapshot").Bytes())
	switch s := serversByApplyCh[addressOf(applyCh)]; {
	case s == nil:
	case isRejected:
		s.serviceIndex = 0 // a later edition's server may have installed it by itself
	default:
		s.applyToService(m, ok)
	}
}
