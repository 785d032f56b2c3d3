package raftkit

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Lab provides the operations that depend on the lab's types. The builder adds it to the tests.
type Lab struct {
	MakeNetwork func() any
	// StartServer calls Make and adds the server to the network. Each of ends connects to the
	// corresponding name in servers. If disk is nil, the server gets an empty persister.
	StartServer func(network any, me int, ends, servers []any, disk any) (raft any)
}

// OfLab is set before the tests start.
var OfLab Lab

// A network is the subset of labrpc.Network that all editions of the lab share.
type network interface {
	Enable(end any, isUp bool)
	DeleteServer(server any)
	Reliable(yes bool)
}

const (
	// serversMax is the maximum number of servers in interactive mode.
	serversMax = 9
	// giveUpMax is the maximum time that a server waits for a lost reply, in microseconds.
	giveUpMax = 100_000
	// leaderWait is how long a command waits for a leader, and leaderStep is the polling interval.
	leaderWait, leaderStep = 10 * time.Second, 20 * time.Millisecond
)

// byHand is the state of interactive mode. Links are directed and keyed by sender and receiver.
type byHand struct {
	network network
	servers []*handServer
	isCut   map[[2]int]bool
	shown   map[[2]int]bool // the links that are up according to the trace
	messageOrders
}

// A handServer is the state of a server that survives restarts.
type handServer struct {
	name any // its name in the network
	isUp bool
	disk any // the state persisted by the previous incarnation
}

// hand is nil while the tester is in control.
var hand *byHand

// handFile is the generated file with the interactive test. It is not student code.
const handFile = "raftkit_hand_test.go"

func handOver(servers int) *byHand {
	// In interactive mode, the user decides what is delayed.
	late, pause = 0, 0
	return &byHand{servers: make([]*handServer, servers), isCut: map[[2]int]bool{},
		shown: map[[2]int]bool{}, messageOrders: newMessageOrders()}
}

// ByHand starts a cluster in interactive mode. It never returns.
func ByHand() {
	h := handOver(min(max(setting("RAFTKIT_SERVERS", 5), 1), serversMax))
	h.network, _ = OfLab.MakeNetwork().(network)
	for id := range h.servers {
		h.servers[id] = &handServer{name: id}
	}
	hand = h
	for id := range h.servers {
		h.start(id)()
	}
	h.showLinks()
	select {}
}

// TesterWakes is called after the tester sleeps. It blocks forever if the user has taken over.
func TesterWakes() {
	if hand != nil || storeHand != nil {
		select {}
	}
}

// takeOver hands the tester's servers over to the user, preserving the state of all links.
func takeOver() {
	kitLock.Lock()
	var ends []*link
	h := handOver(len(running))
	for _, s := range running {
		if s.id >= len(h.servers) {
			kitLock.Unlock()
			return // the tester has not started all servers yet
		}
		h.servers[s.id] = &handServer{isUp: !s.isKilled, disk: s.persister}
		ends = append(ends, s.links...)
	}
	for _, l := range ends {
		way := [2]int{l.from, l.to}
		if l.to >= len(h.servers) || l.owner == nil {
			continue
		}
		h.network, _ = l.network.(network)
		h.servers[l.to].name = l.server
		h.shown[way] = l.isUp
		// The tester also cuts the links of a crashed server. That is not a partition.
		h.isCut[way] = !l.isUp && h.servers[l.from].isUp && h.servers[l.to].isUp
	}
	hand = h
	kitLock.Unlock()
	for _, l := range ends {
		h.network.Enable(l.name, !l.owner.isKilled)
	}
	h.showLinks()
}

// executeOrders runs the user's commands, one per line.
func executeOrders(orders string) {
	for _, order := range strings.Split(orders, "\n") {
		name, rest, _ := strings.Cut(order, " ")
		first, text, _ := strings.Cut(rest, " ")
		a, _ := strconv.Atoi(first)
		b, _ := strconv.Atoi(text)
		switch {
		case ClusterOf != nil:
			executeInStores(order)
		case name == "take-over" && hand == nil:
			takeOver()
		case hand == nil:
		case name == "command":
			go hand.propose(a, text)
		case name == "delay":
			delay = a
		case name == "unreliable":
			hand.network.Reliable(a == 0)
		case name == "cut" || name == "mend":
			hand.isCut[[2]int{a, b}] = name == "cut"
			hand.showLinks()
		case isMessageOrder(name):
			if calls[a] != nil {
				hand.handle(name, a, b)
			}
		case a < 0 || a >= len(hand.servers):
		case name == "crash":
			hand.crash(a)
		case name == "restart" && !hand.servers[a].isUp:
			go hand.start(a)()
		}
	}
}

// start prepares a new incarnation of a server. The returned function calls Make and may block for
// a long time.
func (h *byHand) start(id int) func() {
	s := h.servers[id]
	s.isUp = true
	ends, servers := make([]any, len(h.servers)), make([]any, len(h.servers))
	for to, other := range h.servers {
		ends[to], servers[to] = fmt.Sprintf("by hand %d %d %d", lives, id, to), other.name
	}
	disk := s.disk
	return func() {
		OfLab.StartServer(h.network, id, ends, servers, disk)
		for _, end := range ends {
			h.network.Enable(end, true)
		}
	}
}

// crash stops a server the way the labs do: it disconnects the server and copies its persister for
// the next incarnation.
func (h *byHand) crash(id int) {
	at := slices.IndexFunc(running, func(s *Server) bool { return s.id == id && !s.isKilled })
	if at < 0 || !h.servers[id].isUp {
		return
	}
	s := running[at]
	h.servers[id].isUp, h.servers[id].disk = false, copyOf(s.persister)
	raft, ends := s.api, s.links
	kitLock.Lock()
	s.kill()
	kitLock.Unlock()
	for _, l := range ends {
		h.network.Enable(l.name, false)
	}
	h.network.DeleteServer(h.servers[id].name)
	if with, ok := raft.(interface{ Kill() }); ok {
		go with.Kill()
	} else {
		s.isHalted = true
	}
}

// copyOf copies a persister.
func copyOf(persister any) any {
	for _, name := range []string{"Copy", "Checkpoint"} {
		method := reflect.ValueOf(persister).MethodByName(name)
		if method.IsValid() && method.Type().NumIn() == 0 && method.Type().NumOut() == 1 {
			return method.Call(nil)[0].Interface()
		}
	}
	return persister
}

// showLinks traces the links whose state has changed.
func (h *byHand) showLinks() {
	kitLock.Lock()
	defer kitLock.Unlock()
	for from := range h.servers {
		for to := range h.servers {
			way := [2]int{from, to}
			if isUp := !h.isCut[way]; isUp != h.shown[way] {
				h.shown[way] = isUp
				showLink(from, to, isUp)
			}
		}
	}
}

// propose submits a command to a server, or to the latest leader if id is negative.
func (h *byHand) propose(id int, text string) {
	var command any = text
	if number, err := strconv.Atoi(text); err == nil {
		command = number // the lab's tests use integer commands
	}
	for end := time.Now().Add(leaderWait); ; time.Sleep(leaderStep) {
		if s := serverFor(id); s != nil {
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

// serverFor returns the server with this ID, or the latest leader if id is negative. It returns nil
// if no such server is running.
func serverFor(id int) (found *Server) {
	kitLock.Lock()
	defer kitLock.Unlock()
	for _, s := range running {
		now := &s.reported.numbers
		isLeader := id < 0 && now[leadsPart] == 1 &&
			(found == nil || now[termPart] > found.reported.numbers[termPart])
		if !s.isKilled && (s.id == id || isLeader) {
			found = s
		}
	}
	return found
}

// arrives blocks while a message is held or postponed, and reports whether it is delivered.
func (h *byHand) arrives(call int, isReply bool) bool {
	if h == nil {
		return true
	}
	h.await(call)
	r := calls[call]
	if r == nil {
		return true
	}
	way := [2]int{r.sender.id, r.to}
	if isReply {
		way[0], way[1] = way[1], way[0]
	}
	if !h.isCut[way] && !h.isDropped[call] {
		return true
	}
	delete(h.isDropped, call)
	sleep(randomBelow(giveUpMax))
	return false
}

// Serve handles an apply message on behalf of a minimal service that keeps no state.
func Serve(raft, applyCh, message any) {
	Applied(applyCh, message)
	// In the 2021 and 2022 labs, a server installs a snapshot only when the service tells it to.
	with, ok := raft.(interface {
		CondInstallSnapshot(term, index int, snapshot []byte) bool
	})
	m := reflect.Indirect(reflect.ValueOf(message))
	if ok && m.FieldByName("SnapshotValid").Bool() {
		with.CondInstallSnapshot(int(m.FieldByName("SnapshotTerm").Int()),
			int(m.FieldByName("SnapshotIndex").Int()), m.FieldByName("Snapshot").Bytes())
	}
}
