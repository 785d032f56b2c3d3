package raftkit

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Lab does what needs the types of a lab. The builder adds it to the tests.
type Lab struct {
	MakeNetwork func() any
	// StartServer calls Make, and puts the server into the network. All ends lead to the servers with
	// these names. Without a disk, the server gets an empty one.
	StartServer func(network any, me int, ends, servers []any, disk any) (raft any)
}

// OfLab is set before the tests begin.
var OfLab Lab

// A network has the same methods in all labs.
type network interface {
	Enable(end any, isUp bool)
	DeleteServer(server any)
	Reliable(yes bool)
}

const (
	// serversMax is how many servers a person can start.
	serversMax = 9
	// giveUpMax is how many microseconds a server waits at most for a lost reply.
	giveUpMax = 100_000
	// leaderWait is how long a command waits for a leader, and leaderStep how often it looks.
	leaderWait, leaderStep = 10 * time.Second, 20 * time.Millisecond
)

// byHand is what a person has changed. Each way is a direction between two servers.
type byHand struct {
	network network
	servers []*handServer
	isCut   map[[2]int]bool
	shown   map[[2]int]bool // the ways that are open, as the trace says
	messageOrders
}

// A handServer is one of the servers in all of its lives.
type handServer struct {
	name any // in the network
	isUp bool
	disk any // what the last life has saved
}

// hand is nil while the tester acts.
var hand *byHand

// handFile is the file with the test for a person. It is none of the student's.
const handFile = "raftkit_hand_test.go"

func handOver(servers int) *byHand {
	// A person decides what is late.
	late, pause = 0, 0
	return &byHand{servers: make([]*handServer, servers), isCut: map[[2]int]bool{},
		shown: map[[2]int]bool{}, messageOrders: newMessageOrders()}
}

// ByHand starts servers that a person drives.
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

// TesterWakes is called when a tester has slept. If a person has taken over, it never acts again.
func TesterWakes() {
	if hand != nil || storeHand != nil {
		select {}
	}
}

// takeOver gives the servers of a tester to a person, with all links as they are.
func takeOver() {
	kitLock.Lock()
	var ends []*link
	h := handOver(len(running))
	for _, s := range running {
		if s.id >= len(h.servers) {
			kitLock.Unlock()
			return // the tester has not started all of them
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
		// The tester cuts the links of a server that is down, too.
		h.isCut[way] = !l.isUp && h.servers[l.from].isUp && h.servers[l.to].isUp
	}
	hand = h
	kitLock.Unlock()
	for _, l := range ends {
		h.network.Enable(l.name, !l.owner.isKilled)
	}
	h.showLinks()
}

// executeOrders carries out orders of a person, each in a line.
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

// start gives a server a new life. What it returns may wait for long: it calls Make.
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

// crash ends a server as the labs do: it is cut off, and gets a copy of its disk for the next life.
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

// showLinks tells which ways have changed.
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

// propose gives a command to a server, or to the newest leader if the number is negative.
func (h *byHand) propose(id int, text string) {
	var command any = text
	if number, err := strconv.Atoi(text); err == nil {
		command = number // as the tests have them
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

// serverFor gives the server with this number, or the newest leader. It gives nil if it is down.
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

// arrives waits until a message is there. It tells whether that ever happens.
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

// Serve does the work of a service that only listens.
func Serve(raft, applyCh, message any) {
	Applied(applyCh, message)
	// In 2021 and 2022, a server takes a snapshot only if the service wants it.
	with, ok := raft.(interface {
		CondInstallSnapshot(term, index int, snapshot []byte) bool
	})
	m := reflect.Indirect(reflect.ValueOf(message))
	if ok && m.FieldByName("SnapshotValid").Bool() {
		with.CondInstallSnapshot(int(m.FieldByName("SnapshotTerm").Int()),
			int(m.FieldByName("SnapshotIndex").Int()), m.FieldByName("Snapshot").Bytes())
	}
}
